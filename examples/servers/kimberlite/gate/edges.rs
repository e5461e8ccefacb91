//! Lets a program with edges start without vopr, too.

use std::ffi::{c_char, c_void};

type Announce = extern "C" fn(*mut u8, *mut u8);

const RTLD_NEXT: *const c_void = std::ptr::without_provenance(usize::MAX);

unsafe extern "C" {
    fn dlsym(handle: *const c_void, name: *const c_char) -> Option<Announce>;
}

/// The instrumented crates call this before `main`. Under vopr, a preloaded library has a function of the same name.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_bool_flag_init(start: *mut u8, end: *mut u8) {
    // SAFETY: the name is a C string, and LLVM fixes the type of that function.
    if let Some(announce) = unsafe { dlsym(RTLD_NEXT, c"__sanitizer_cov_bool_flag_init".as_ptr()) } {
        announce(start, end);
    }
}

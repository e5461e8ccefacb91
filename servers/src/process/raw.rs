//! The calls to Linux for which no library has a safe form.
#![allow(unsafe_code)]

use std::io;

use rustix::process::Pid;

/// Copies from the memory of a process. Returns how many bytes it could read.
pub(super) fn read(process: Pid, address: u64, into: &mut [u8]) -> io::Result<usize> {
    let here = libc::iovec { iov_base: into.as_mut_ptr().cast(), iov_len: into.len() };
    let there = libc::iovec { iov_base: address as *mut _, iov_len: into.len() };
    // SAFETY: only `into` is written. Linux checks the other address.
    let count = unsafe { libc::process_vm_readv(process.as_raw_pid(), &raw const here, 1, &raw const there, 1, 0) };
    usize::try_from(count).map_err(|_| io::Error::last_os_error())
}

/// Copies into the memory of another process. Returns how many bytes it could write.
pub(super) fn write(process: Pid, address: u64, bytes: &[u8]) -> io::Result<usize> {
    let here = libc::iovec { iov_base: bytes.as_ptr().cast_mut().cast(), iov_len: bytes.len() };
    let there = libc::iovec { iov_base: address as *mut _, iov_len: bytes.len() };
    // SAFETY: `bytes` is only read, and the process is a child, so nothing in this one changes.
    let count = unsafe { libc::process_vm_writev(process.as_raw_pid(), &raw const here, 1, &raw const there, 1, 0) };
    usize::try_from(count).map_err(|_| io::Error::last_os_error())
}

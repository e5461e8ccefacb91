//! The symbol without which the keyed hash of `mac` does not link. Only a program with this system has it, so the hash cannot
//! take the place of Ed25519 in any other.

// SAFETY: no other crate has a reason to define this name, and its callers declare it with this type.
#[allow(unsafe_code)]
#[unsafe(no_mangle)]
extern "C" fn vopr_stand_in_for_ed25519_links_into_simulators_only() {}

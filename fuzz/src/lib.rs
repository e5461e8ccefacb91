//! What is compiled into the targets, those for AFL++ as well.

use engine::entry::fuzz_entry::Setup;

/// With the feature `kimberlite`, that system and its known bugs.
#[cfg(feature = "kimberlite")]
pub fn setup() -> Setup {
    Setup::built_in("kimberlite")
        .known("systems/kimberlite/known.toml", include_str!("../../systems/kimberlite/known.toml"))
}

/// Without a feature, nothing: `VOPR_SYSTEM` names the system, or it is the reference protocol.
#[cfg(not(feature = "kimberlite"))]
pub fn setup() -> Setup {
    Setup::default()
}

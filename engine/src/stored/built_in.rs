//! The lists of known causes that vopr has for published libraries.

macro_rules! lists {
    ($($system:literal)*) => {
        &[$(($system, include_str!(concat!("../../known/", $system, ".toml")))),*]
    };
}

const LISTS: &[(&str, &str)] =
    lists!("c-raft" "kimberlite" "kimberlite+parts" "malachite" "noraft" "omnipaxos" "openraft" "raft" "raftbare");

/// The text of a system's list. It is empty for a system without findings.
pub(super) fn list(system: &str) -> &'static str {
    // These variants differ only in how they use the library.
    let library = match system {
        "kimberlite+kernel" => "kimberlite",
        "omnipaxos-strict" => "omnipaxos",
        _ if system.starts_with("raft+") => "raft",
        _ => system,
    };
    LISTS.iter().find(|(name, _)| *name == library).map_or("", |(_, list)| list)
}

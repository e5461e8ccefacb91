//! What vopr cannot do on other platforms than Linux.

/// A note for the start of a campaign on the platform with this name, if it lacks something.
pub fn lacks(platform: &str) -> Option<String> {
    (platform != "linux").then(|| {
        format!(
            "on {platform}, the limit of a run counts elapsed time and not processor time, only libFuzzer watches a worker's \
             memory, and an assertion that no run reaches is not listed"
        )
    })
}

/// The same for the start of a target of cargo-fuzz.
pub fn lacks_in_a_target(platform: &str) -> Option<String> {
    (platform != "linux").then(|| {
        format!(
            "on {platform}, libFuzzer keeps inputs for edges only, not for protocol states; `vopr fuzz` keeps those"
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_linux_lacks_nothing() {
        for note in [lacks, lacks_in_a_target] {
            assert_eq!(note("linux"), None);
            assert!(note("macos").is_some_and(|text| text.starts_with("on macos, ")));
        }
    }
}

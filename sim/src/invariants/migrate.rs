//! The old names of rules that a run itself has to know, since a stored case may ignore a violation by one.

/// Whether `former` is the name that earlier releases gave to the ending `rule` of a server. That name has a place in
/// the source of vopr, and the last line of the server instead of its error.
pub(super) fn was_named(former: &str, rule: &str) -> bool {
    const ENDED: &str = "a node ended with ";
    let former = former.split_once("/system/replica.rs:").and_then(|(_, rest)| rest.split_once(ENDED));
    let (Some((_, former)), Some(ending)) = (former, rule.strip_prefix(ENDED)) else { return false };
    let [(former_how, line), (how, error)] = [former, ending].map(|words| words.split_once(':').unwrap_or((words, "")));
    // The end of a stack trace stood for every error before it. A tab has become `?`.
    let is_trace = [" ?", "  ", " Node.js v"].iter().any(|start| line.starts_with(start));
    let (line, error) = (line.trim(), error.split_once(".rs:").map_or(error, |(_, message)| message).trim());
    former_how == how && (is_trace || line.contains(error) || !line.is_empty() && error.starts_with(line))
}

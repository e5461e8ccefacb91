//! The words of a protocol. The simulator describes a run in the words of Viewstamped Replication, and files, JSON and flags keep
//! those. What people read is translated.

use crate::protocol::message::MessageKind;

/// The neutral name of each invariant whose stored name comes from Viewstamped Replication.
pub const NEUTRAL_NAMES: &[(&str, &str)] = &[
    ("vsr_agreement", "agreement"),
    ("vsr_prefix_property", "committed_prefix"),
    ("vsr_view_change_safety", "leader_completeness"),
    ("vsr_recovery_safety", "recovery_safety"),
    ("view_monotonic", "leadership_monotonic"),
    ("view_quorum", "election_quorum"),
    ("needless_view_change", "needless_election"),
    ("primary_abdication", "leader_abdication"),
    ("kernel_command_validation", "command_validation"),
];

/// The name under which files store an invariant that has either name.
pub fn stored_name(name: &str) -> &str {
    NEUTRAL_NAMES.iter().find(|(_, neutral)| *neutral == name).map_or(name, |(stored, _)| stored)
}

/// What a protocol calls its rounds, roles, log positions and messages.
///
/// ```
/// use sim::{MessageKind, Terms};
///
/// const TERMS: Terms = Terms::RAFT.view("epoch").message(MessageKind::Prepare, "Proposal");
/// assert_eq!(TERMS.translate("a view's primary sends a Prepare"), "an epoch's leader sends a Proposal");
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Terms {
    view: &'static str,
    last_normal_view: &'static str,
    primary: &'static str,
    backup: &'static str,
    op: &'static str,
    /// By the number of the kind; empty where the name of the kind serves.
    messages: [&'static str; MessageKind::ALL.len()],
}

impl Terms {
    /// Viewstamped Replication: view, primary, backup, op, `Prepare`.
    pub const VSR: Terms = Terms {
        view: "view",
        last_normal_view: "last normal view",
        primary: "primary",
        backup: "backup",
        op: "op",
        messages: [""; MessageKind::ALL.len()],
    };

    /// Raft: term, leader, follower, index, `AppendEntries`.
    pub const RAFT: Terms = Terms { last_normal_view: "last log term", ..Terms::VSR }
        .view("term")
        .roles("leader", "follower")
        .op("index")
        .message(MessageKind::Prepare, "AppendEntries")
        .message(MessageKind::PrepareOk, "AppendEntriesResponse")
        .message(MessageKind::Commit, "Heartbeat")
        .message(MessageKind::StartViewChange, "RequestVote")
        .message(MessageKind::DoViewChange, "RequestVoteResponse")
        .message(MessageKind::StartView, "NewLeader")
        .message(MessageKind::RequestStartView, "RequestLeader")
        .message(MessageKind::State, "InstallSnapshot");

    /// Multi-Paxos: ballot, proposer, acceptor, slot, `Accept`.
    pub const PAXOS: Terms = Terms { last_normal_view: "accepted ballot", ..Terms::VSR }
        .view("ballot")
        .roles("proposer", "acceptor")
        .op("slot")
        .message(MessageKind::Prepare, "Accept")
        .message(MessageKind::PrepareOk, "Accepted")
        .message(MessageKind::Commit, "Decide")
        .message(MessageKind::StartViewChange, "Prepare")
        .message(MessageKind::DoViewChange, "Promise")
        .message(MessageKind::StartView, "AcceptSync")
        .message(MessageKind::RequestStartView, "PrepareRequest");

    /// BFT consensus: round, proposer, validator, `Proposal`. An op is a command in a block.
    pub const BFT: Terms = Terms::VSR
        .view("round")
        .roles("proposer", "validator")
        .message(MessageKind::Prepare, "Proposal")
        .message(MessageKind::StartView, "Block")
        .message(MessageKind::PrepareOk, "Prevote")
        .message(MessageKind::Commit, "Precommit")
        .message(MessageKind::StartViewChange, "RoundCertificate")
        .message(MessageKind::DoViewChange, "PrevoteCertificate")
        .message(MessageKind::RequestRepair, "DecisionRequest")
        .message(MessageKind::Repair, "Decision");

    /// Names the period of one leader: a term, a ballot, an epoch.
    #[must_use]
    pub const fn view(mut self, name: &'static str) -> Self {
        self.view = name;
        self
    }

    /// Names the replica that leads, and the others.
    #[must_use]
    pub const fn roles(mut self, leader: &'static str, follower: &'static str) -> Self {
        (self.primary, self.backup) = (leader, follower);
        self
    }

    /// Names a position in the log: an index, a slot.
    #[must_use]
    pub const fn op(mut self, name: &'static str) -> Self {
        self.op = name;
        self
    }

    /// Names the messages that [`System::kind`](crate::System::kind) maps to this kind.
    #[must_use]
    pub const fn message(mut self, kind: MessageKind, name: &'static str) -> Self {
        self.messages[kind as usize] = name;
        self
    }

    /// Translates a text of the simulator. Names with `_`, `-`, `/` or `.` in them and all that is in quotes stay as they are,
    /// except for those of invariants.
    pub fn translate(&self, text: &str) -> String {
        replace(text, &self.phrases())
    }

    /// The text of the simulator that [`Terms::translate`] turns into this one.
    pub fn stored(&self, text: &str) -> String {
        let mut phrases: Vec<_> = self.phrases().into_iter().map(|(stored, own)| (own, stored)).collect();
        phrases.sort_by_key(|(own, _)| std::cmp::Reverse(own.len()));
        replace(text, &phrases)
    }

    /// Each phrase of the simulator with its translation, the longest first.
    fn phrases(&self) -> Vec<(String, String)> {
        let Terms { view, last_normal_view, primary, backup, op, messages } = *self;
        let mut phrases = Vec::new();
        let mut add = |stored: &str, own: &str| phrases.push((stored.to_string(), own.to_string()));
        for (stored, own) in [("view", view), ("primary", primary), ("backup", backup), ("op", op)] {
            if stored != own {
                add(stored, own);
                add(&plural(stored), &plural(own));
            }
        }
        if op != "op" {
            add("op number", &format!("last {op}"));
            add("commit number", &format!("commit {op}"));
        }
        if view != "view" {
            add("last normal view", last_normal_view);
            add("last normal in view", last_normal_view);
            add("view change to", "election for");
            add("last_normal", &last_normal_view.replace(' ', "_"));
            add("changing views", "electing");
            add("changes views", "holds an election");
            let others = [("view change", "election"), ("view changes", "elections"), ("view-change", "election")];
            let more = [
                ("ViewChange", "Election"),
                ("normal", "active"),
                ("checkpoint", "snapshot"),
                ("checkpointed", "snapshotted"),
            ];
            let verbs = [("prepare", "propose"), ("prepares", "proposes"), ("prepared", "proposed")];
            for (stored, own) in others.into_iter().chain(more).chain(verbs).chain(NEUTRAL_NAMES.iter().copied()) {
                add(stored, own);
            }
        }
        for (kind, own) in MessageKind::ALL.iter().zip(messages).filter(|(_, own)| !own.is_empty()) {
            add(&format!("{kind:?}"), own);
        }
        phrases.sort_by_key(|(stored, _)| std::cmp::Reverse(stored.len()));
        phrases
    }
}

fn plural(noun: &str) -> String {
    match noun.strip_suffix('y') {
        Some(stem) => format!("{stem}ies"),
        None if noun.ends_with(['s', 'x']) => format!("{noun}es"),
        None => format!("{noun}s"),
    }
}

/// The length of the word or name with which a text begins.
fn word_length(text: &str) -> usize {
    let is_part = |symbol: char| symbol.is_alphanumeric() || "_-/.".contains(symbol);
    text[..text.find(|symbol| !is_part(symbol)).unwrap_or(text.len())].trim_end_matches('.').len()
}

fn replace(text: &str, phrases: &[(String, String)]) -> String {
    let (mut done, mut rest) = (String::new(), text);
    while let Some(first) = rest.chars().next() {
        if let Some((length, own)) = phrases.iter().find_map(|phrase| translation(rest, phrase)) {
            agree_article(&mut done, &own);
            done.push_str(&own);
            rest = &rest[length..];
            continue;
        }
        let quoted = || "\"`".contains(first).then(|| rest[1..].find(first).map(|end| end + 2)).flatten();
        let (kept, behind) = rest.split_at(quoted().unwrap_or_else(|| word_length(rest).max(first.len_utf8())));
        done.push_str(kept);
        rest = behind;
    }
    done
}

/// If the text begins with the phrase, perhaps capitalized: its length, and the translation in the same form.
fn translation(text: &str, (stored, own): &(String, String)) -> Option<(usize, String)> {
    let (head, behind) = text.split_at_checked(stored.len())?;
    if word_length(behind) > 0 {
        return None;
    }
    if head == stored {
        return Some((head.len(), own.clone()));
    }
    // `Prepare` is a message, not the verb at the start of a sentence.
    (head == capitalized(stored) && !stored.starts_with("prepare")).then(|| (head.len(), capitalized(own)))
}

fn capitalized(text: &str) -> String {
    let mut symbols = text.chars();
    symbols.next().map_or_else(String::new, |first| first.to_uppercase().chain(symbols).collect())
}

/// Makes the indefinite article at the end of a text fit the next word.
fn agree_article(text: &mut String, next: &str) {
    let Some(before) = text.strip_suffix(' ') else { return };
    let article = before.rsplit([' ', '(']).next().unwrap_or_default();
    if matches!(article, "a" | "an" | "A" | "An") {
        text.truncate(before.len() - article.len() + 1);
        text.push_str(if next.starts_with(|first| "aeiouAEIOU".contains(first)) { "n " } else { " " });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Step;

    #[test]
    fn a_sentence_is_translated_with_its_articles_and_capitals() {
        assert_eq!(
            Terms::RAFT.translate("View 3 needs a view change: an op's Prepare, ops 1 to 4, commit number 2."),
            "Term 3 needs an election: an index's AppendEntries, indexes 1 to 4, commit index 2."
        );
        assert_eq!(
            Terms::PAXOS.translate("vsr_agreement: a StartViewChange, then a Prepare of two primaries"),
            "agreement: a Prepare, then an Accept of two proposers"
        );
    }

    #[test]
    fn names_and_quotations_stay() {
        let text = "crash_during_view_change, view-change-stale-log, src/view.rs, \"the view\", `op`, preview, größe";
        assert_eq!(Terms::RAFT.translate(text), text);
        assert_eq!(Terms::VSR.translate("a view, an op"), "a view, an op");
    }

    #[test]
    fn rules_and_steps_can_be_typed_as_they_are_shown() {
        let rules = ["vsr_prefix_property: a view started with a commit number past the log", "two states at one op"];
        for terms in [Terms::RAFT, Terms::PAXOS] {
            for text in Step::all().map(|step| step.to_string()).chain(rules.map(str::to_string)) {
                assert_eq!(terms.stored(&terms.translate(&text)), text);
            }
        }
    }

    #[test]
    fn each_neutral_name_belongs_to_an_invariant() {
        for (stored, neutral) in NEUTRAL_NAMES {
            assert!(crate::invariants::NAMES.contains(stored) && stored_name(neutral) == *stored, "{stored}");
        }
    }
}

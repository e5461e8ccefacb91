//! The part of each palette from which an action of an input is replaced. It is what the release 15afc60e had, so a replaced
//! action stays the same when a palette grows. New faults and lies go to the end of a palette.

use sim::protocol::lie::LieRule;
use sim::{Field, How, MessageKind};

use crate::palette::Palette;
use crate::{Scenario, ScenarioType, system_faults};

/// How many faults and lies each palette had, in the order of [`ScenarioType::ALL`]. Never change these numbers.
const LENGTHS: &[(&str, usize, usize)] = &[
    ("baseline", 2, 0),
    ("swizzle_clogging", 9, 0),
    ("gray_failures", 9, 0),
    ("multi_tenant_isolation", 13, 0),
    ("time_compression", 8, 0),
    ("combined", 32, 333),
    ("byzantine_view_change_merge", 19, 13),
    ("byzantine_commit_desync", 19, 8),
    ("byzantine_inflated_commit", 19, 8),
    ("byzantine_invalid_metadata", 19, 12),
    ("byzantine_malicious_view_change", 19, 10),
    ("byzantine_leader_race", 20, 17),
    ("byzantine_dvc_tail_length_mismatch", 19, 6),
    ("byzantine_dvc_identical_claims", 19, 4),
    ("byzantine_oversized_start_view", 19, 7),
    ("byzantine_invalid_repair_range", 19, 14),
    ("byzantine_invalid_kernel_command", 19, 5),
    ("corruption_bit_flip", 6, 0),
    ("corruption_checksum_validation", 10, 0),
    ("corruption_silent_disk_failure", 7, 0),
    ("crash_during_commit", 11, 0),
    ("crash_during_view_change", 11, 0),
    ("recovery_corrupt_log", 10, 0),
    ("gray_failure_slow_disk", 8, 0),
    ("gray_failure_intermittent_network", 9, 0),
    ("race_concurrent_view_changes", 11, 0),
    ("race_commit_during_dvc", 11, 0),
    ("clock_drift", 6, 0),
    ("clock_offset_exceeded", 6, 0),
    ("clock_ntp_failure", 6, 0),
    ("clock_backward_jump", 4, 0),
    ("client_session_crash", 13, 0),
    ("client_session_view_change_lockout", 13, 0),
    ("client_session_eviction", 13, 0),
    ("repair_budget_prevents_storm", 9, 0),
    ("repair_ewma_selection", 5, 0),
    ("repair_sync_timeout", 13, 0),
    ("primary_abdicate_partition", 8, 0),
    ("commit_stall_detection", 8, 0),
    ("scrub_detects_corruption", 10, 0),
    ("scrub_completes_tour", 4, 0),
    ("scrub_rate_limited", 6, 0),
    ("scrub_triggers_repair", 9, 0),
    ("reconfig_add_replicas", 9, 0),
    ("reconfig_remove_replicas", 9, 0),
    ("reconfig_during_partition", 12, 0),
];

/// The number of the lies of Kimberlite's adapter in the release 6a66c5b8, and the last of them.
const OF_KIMBERLITE: (usize, LieRule) = (97, (MessageKind::DoViewChange, Field::View, How::Decrease));

impl Palette {
    /// The palette without the lies that its system has got since, and those lies.
    pub(crate) fn split_later_lies(self) -> (Palette, &'static [LieRule]) {
        let (length, last) = OF_KIMBERLITE;
        match self.system_lies.split_at_checked(length) {
            Some((system_lies, later)) if system_lies.ends_with(&[last]) => (Palette { system_lies, ..self }, later),
            _ => (self, &[]),
        }
    }
}

/// The palette of a built-in scenario without what was added to its end.
fn frozen(kind: ScenarioType, palette: Palette) -> Palette {
    let Some(&(_, faults, lies)) = LENGTHS.get(kind as usize) else { return palette };
    Palette {
        faults: &palette.faults[..faults],
        lies: &palette.lies[..lies],
        system_faults: system_faults::named(palette.system_faults),
        ..palette
    }
}

impl Scenario {
    /// The palette from which actions are replaced. One that a file or a program has set counts as it is.
    pub(crate) fn frozen_palette(&self) -> Palette {
        let (palette @ Palette { faults, lies, .. }, _) = self.palette.split_later_lies();
        match (self.kind, self.own.script) {
            (Some(kind), Some(entry)) if (faults, lies) == (entry.palette.faults, entry.palette.lies) => {
                frozen(kind, palette)
            }
            _ => Palette { system_faults: system_faults::named(palette.system_faults), ..palette },
        }
    }
}

#[cfg(test)]
mod tests {
    use sim::plan::codec::decode_action;
    use sim::protocol::observation::Fault;

    use super::*;

    #[test]
    fn the_later_lies_of_a_system_are_allowed_and_drawn_but_replace_nothing() {
        const LATER: LieRule = (MessageKind::DoViewChange, Field::Tail, How::Corrupt);
        let mut scenario = ScenarioType::ByzantineDvcIdenticalClaims.create_scenario();
        let earlier = vec![OF_KIMBERLITE.1; OF_KIMBERLITE.0];
        scenario.palette.system_lies = [&earlier[..], &[LATER]].concat().leak();
        assert_eq!(scenario.frozen_palette().system_lies, earlier);
        let is_later = |seed: &u64| {
            let what = scenario.palette.random(Fault::Lie, &mut crate::Draw::new(*seed, ""), &scenario.config);
            let sim::ActionKind::Lie(lie) = what else { return false };
            (lie.kind, lie.field, lie.how) == LATER && scenario.palette.allows(&what)
        };
        assert!((40..80).contains(&(0..100).filter(is_later).count()));
    }

    #[test]
    fn every_scenario_has_its_row() {
        let names: Vec<_> = ScenarioType::ALL.iter().map(|kind| kind.name()).collect();
        assert_eq!(LENGTHS.iter().map(|row| row.0).collect::<Vec<_>>(), names);
    }

    #[test]
    fn a_palette_that_grows_replaces_actions_as_before() {
        let kind = ScenarioType::ByzantineInflatedCommit;
        let Scenario { palette, config, .. } = kind.create_scenario();
        let faults = [palette.faults, &[Fault::DiskFull]].concat().leak();
        let lies = [palette.lies, &[(MessageKind::Nack, Field::Op, How::Zero)]].concat().leak();
        let grown = Palette::with_lies(faults, lies);
        let replaced = |palette: Palette| -> Vec<_> {
            (0..=255).map(|byte| palette.allow(&decode_action(&[byte; 16]), &config)).collect()
        };
        assert_ne!(replaced(grown), replaced(palette));
        assert_eq!(replaced(frozen(kind, grown)), replaced(frozen(kind, palette)));
    }
}

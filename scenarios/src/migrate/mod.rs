//! What inputs and exported scenarios meant in earlier releases.
//!
//! An input names a scenario and a seed, so it depends on that scenario's script, palette and cluster. Those of 15afc60e are
//! still today's, but for the ends of palettes; `tests/commands/released_files.rs` fails if one of them changes. Before such a
//! change, the scenario is copied to a folder for that release, as those of bedf03e are.

use sim::plan::{RECORD_BYTES, codec};
use sim::{Config, Mark, Plan};

use crate::entry::Entry;
use crate::palette::Palette;
use crate::{Own, Scenario, ScenarioType};

mod bedf03e;

/// A release. An input does not say which one wrote it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Release {
    /// The commit bedf03e.
    First,
    /// The commit 15afc60e.
    Second,
}

impl Release {
    /// All releases, the latest first.
    pub const ALL: &'static [Release] = &[Release::Second, Release::First];

    /// Its commit.
    pub fn name(self) -> &'static str {
        match self {
            Release::First => "bedf03e",
            Release::Second => "15afc60e",
        }
    }

    /// The plan that it read from an input.
    pub fn plan(self, input: &[u8]) -> Plan {
        // The numbers of actions, of kinds of messages and of ways to lie that bedf03e had, and the number of a lie.
        const ACTIONS: u8 = 32;
        const KINDS: u8 = 12;
        const HOWS: u8 = 11;
        const LIE: u8 = 23;
        if self == Release::Second {
            return codec::decode(input);
        }
        let mut input = input.to_vec();
        input.resize(input.len().next_multiple_of(RECORD_BYTES), 0);
        for record in input.as_chunks_mut::<RECORD_BYTES>().0.iter_mut().skip(1) {
            record[1] %= ACTIONS;
            if record[1] == LIE {
                record[8] %= KINDS;
                record[10] %= HOWS;
            }
        }
        codec::decode(&input)
    }

    /// A built-in scenario as it had it; `None` for any other. For bedf03e, it is the scenario of the reference protocol.
    pub fn scenario(self, today: &Scenario) -> Option<Scenario> {
        let kind = today.kind?;
        Some(match self {
            Release::Second => Scenario { palette: today.frozen_palette(), ..today.clone() },
            Release::First => {
                let scenario = Scenario::of_entry(bedf03e::find(kind.name())?, today.phase, None);
                Scenario { own: Own { is_earlier: true, ..scenario.own }, ..scenario }
            }
        })
    }
}

/// The script that a scenario file means, if the file is what bedf03e exported and today's scenario is another one.
pub(crate) fn exported(
    script: ScenarioType,
    config: &Config,
    marks: &[Mark],
    palette: Palette,
) -> Option<&'static Entry> {
    let is_it = |entry: &&Entry| {
        (&(entry.config)(), entry.marks, entry.palette.faults, entry.palette.lies)
            == (config, marks, palette.faults, palette.lies)
    };
    bedf03e::find(script.name()).filter(|entry| is_it(entry) && !is_it(&script.entry().1))
}

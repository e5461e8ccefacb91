//! How long faults look to the programs of servers. Linux shows each symptom in some networks and not in others, so a
//! run draws which it gets.

use serde::{Deserialize, Serialize};

/// Something that programs see of a fault, besides silence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Symptom {
    /// Connections to a machine that has long been out of reach fail with `EHOSTUNREACH`.
    NoRoute,
    /// TCP doubles its pause between two attempts up to two minutes.
    BackOff,
    /// Some waits fail with `EINTR` when suspended servers go on.
    Interruption,
    /// The names of a machine that is down cannot be looked up.
    VanishedName,
}

impl Symptom {
    /// Each with its name, which also keys its draw.
    pub const ALL: [(Symptom, &str); 4] = [
        (Symptom::NoRoute, "with-no-route"),
        (Symptom::BackOff, "with-back-off"),
        (Symptom::Interruption, "with-eintr"),
        (Symptom::VanishedName, "with-vanished-names"),
    ];
}

/// The symptoms of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Vec<Symptom>", into = "Vec<Symptom>")]
pub struct Symptoms(u8);

impl Symptoms {
    /// Whether the run gets this one.
    pub fn has(self, symptom: Symptom) -> bool {
        self.0 >> symptom as u8 & 1 == 1
    }

    /// Its members, each with its name.
    pub fn iter(self) -> impl Iterator<Item = (Symptom, &'static str)> {
        Symptom::ALL.into_iter().filter(move |(symptom, _)| self.has(*symptom))
    }
}

impl FromIterator<Symptom> for Symptoms {
    fn from_iter<I: IntoIterator<Item = Symptom>>(all: I) -> Self {
        Symptoms(all.into_iter().fold(0, |bits, symptom| bits | 1 << symptom as u8))
    }
}

impl From<Vec<Symptom>> for Symptoms {
    fn from(all: Vec<Symptom>) -> Self {
        all.into_iter().collect()
    }
}

impl From<Symptoms> for Vec<Symptom> {
    fn from(symptoms: Symptoms) -> Self {
        symptoms.iter().map(|(symptom, _)| symptom).collect()
    }
}

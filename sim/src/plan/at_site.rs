//! The trigger that waits for a site: a step of a server whose name is the same in every run (`observers/sites`).

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};

use crate::base::ids::ReplicaId;
use crate::base::time::{MICROSECOND, Time};
use crate::plan::When;
use crate::plan::label::Label;

/// A delay is a whole number of microseconds, up to this one.
const MICROSECONDS_MAX: u64 = (1 << 24) - 1;

/// The n-th time that a node comes to a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AtSite {
    /// The site.
    pub name: Label,
    /// The node; any node if `None`.
    #[serde(default)]
    pub replica: Option<ReplicaId>,
    /// n, from 1.
    #[serde(default = "first")]
    pub count: u8,
    /// The time from there to the action. With 0, the node's threads stand still until the action is carried out.
    #[serde(default, deserialize_with = "delay")]
    pub delay: Time,
}

fn first() -> u8 {
    1
}

fn delay<'de, D: Deserializer<'de>>(from: D) -> Result<Time, D::Error> {
    match Time::deserialize(from)? / MICROSECOND {
        microseconds @ ..=MICROSECONDS_MAX => Ok(microseconds * MICROSECOND),
        _ => Err(D::Error::custom("the delay after an injection point is more than 16 s")),
    }
}

/// With the nearest delay that a file can have.
impl From<AtSite> for When {
    fn from(site: AtSite) -> Self {
        When::Site(AtSite { delay: (site.delay / MICROSECOND).min(MICROSECONDS_MAX) * MICROSECOND, ..site })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::codec::{decode, encode};
    use crate::plan::{Action, ActionKind, Plan, RECORD_BYTES};

    #[test]
    fn a_site_comes_back_from_an_input_and_from_json() {
        let site =
            AtSite { name: Label::of("after x"), replica: Some(ReplicaId(2)), count: 3, delay: 40 * MICROSECOND };
        let actions = [site.into(), When::At(0)].map(|when| Action { when, what: ActionKind::Heal });
        let plan = Plan { actions: actions.into(), ..Plan::default() };
        assert_eq!((encode(&plan).len(), decode(&encode(&plan))), (4 * RECORD_BYTES, plan));
        let json = serde_json::to_string(&actions[0].when).unwrap();
        assert_eq!(json, r#"{"Site":{"name":"after x","replica":2,"count":3,"delay":40000}}"#);
        assert_eq!(serde_json::from_str::<When>(&json).unwrap(), When::Site(site));
        assert!(serde_json::from_str::<When>(&json.replace("40000", "17000000000")).is_err());
    }
}

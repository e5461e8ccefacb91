//! The trigger that waits for a site: a step of a server whose name is the same in every run (`observers/sites`).
//!
//! [`When`] is a released enum, so it gets no further variant. In memory, this trigger travels in a `When::After` whose delay is a
//! tag. Code that reads or changes a delay matches on `when.view()`. Files and reports have `Site`.

use serde::{Deserialize, Serialize};

use crate::base::ids::ReplicaId;
use crate::base::time::{MICROSECOND, Time};
use crate::plan::label::Label;
use crate::plan::round::{IN_ORDER, is_in_order};
use crate::plan::{Trigger, When};
use crate::protocol::observation::MessageKind;

/// The highest 8 bits of the delay. The label follows in 32 bits, and the real delay as microseconds in 24.
const TAG: u64 = 0xD5;
const MICROSECONDS_MAX: u64 = (1 << 24) - 1;
/// Every system has this observation, so no profile replaces the trigger.
const WATCH: Trigger = Trigger::Delivered(MessageKind::Request);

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
    #[serde(default)]
    pub delay: Time,
}

fn first() -> u8 {
    1
}

impl AtSite {
    /// The site that an action waits for, if any.
    #[inline]
    pub fn of(when: &When) -> Option<AtSite> {
        match *when {
            When::After { replica, count, delay, .. } if delay >> 56 == TAG => {
                let (name, delay) = (Label((delay >> 24) as u32), (delay & MICROSECONDS_MAX) * MICROSECOND);
                Some(AtSite { name, replica, count, delay })
            }
            _ => None,
        }
    }
}

impl From<AtSite> for When {
    fn from(AtSite { name, replica, count, delay }: AtSite) -> Self {
        let delay = TAG << 56 | u64::from(name.0) << 24 | (delay / MICROSECOND).min(MICROSECONDS_MAX);
        When::After { watch: WATCH, replica, count, delay }
    }
}

/// A [`When`] in files.
#[derive(Serialize, Deserialize)]
#[serde(rename = "When", deny_unknown_fields)]
pub(super) enum Stored {
    At(Time),
    After { watch: Trigger, replica: Option<ReplicaId>, count: u8, delay: Time },
    Site(AtSite),
    InOrder,
}

impl From<When> for Stored {
    fn from(when: When) -> Self {
        match (AtSite::of(&when), when) {
            (Some(site), _) => Stored::Site(site),
            _ if is_in_order(&when) => Stored::InOrder,
            (_, When::At(at)) => Stored::At(at),
            (_, When::After { watch, replica, count, delay }) => Stored::After { watch, replica, count, delay },
        }
    }
}

impl TryFrom<Stored> for When {
    type Error = &'static str;

    fn try_from(stored: Stored) -> Result<Self, Self::Error> {
        match stored {
            Stored::At(at) => Ok(When::At(at)),
            Stored::After { delay, .. } if delay >> 56 >= TAG => Err("the delay is more than an hour"),
            Stored::After { watch, replica, count, delay } => Ok(When::After { watch, replica, count, delay }),
            Stored::Site(site) if site.delay / MICROSECOND > MICROSECONDS_MAX => {
                Err("the delay after a site is more than 16 s")
            }
            Stored::Site(site) => Ok(site.into()),
            Stored::InOrder => Ok(IN_ORDER),
        }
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
        assert_eq!(AtSite::of(&serde_json::from_str(&json).unwrap()), Some(site));
        assert!(serde_json::from_str::<When>(&json.replace("40000", "17000000000")).is_err());
    }
}

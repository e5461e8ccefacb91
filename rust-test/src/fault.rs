//! The faults that a test orders itself, and the scenario file in which each waits for its cue.

use std::fmt::Write;
use std::time::Duration;

use crate::keys::Value;
use crate::layout::Layout;

/// How often a run can have one fault. Each time is an action of the scenario, which has room for 256.
pub(crate) const TIMES_MAX: usize = 16;
const FAULTS_MAX: usize = 16;
const EXAMPLE: &str = "{ IoError = { target = { Replica = 0 } } }";

/// A fault that a test [declares](crate::Cluster::fault), and [injects](crate::Host::inject) when it wants to.
///
/// A host of a group has a name such as `node-0`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault(Kind);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Kind {
    Crash(String, Duration),
    Kill(String),
    Pause(String, Duration),
    Partition(Vec<String>, Duration),
    Cut(String, String, Duration),
    Action(String),
}

impl Fault {
    /// Cuts the power of a host, which loses what it has not synced. It starts again after `down`.
    pub fn crash(host: &str, down: Duration) -> Fault {
        Fault(Kind::Crash(host.into(), down))
    }

    /// Kills the process of a host, which loses no write. It starts again within a second.
    pub fn kill(host: &str) -> Fault {
        Fault(Kind::Kill(host.into()))
    }

    /// Stops the process of a host, as `SIGSTOP` does.
    pub fn pause(host: &str, duration: Duration) -> Fault {
        Fault(Kind::Pause(host.into(), duration))
    }

    /// Cuts these hosts or groups off from all others, and from the client.
    pub fn partition(side: impl IntoIterator<Item: Into<String>>, duration: Duration) -> Fault {
        Fault(Kind::Partition(side.into_iter().map(Into::into).collect(), duration))
    }

    /// Loses all that one host sends to another. The other direction works, and the client still reaches both.
    pub fn cut(from: &str, to: &str, duration: Duration) -> Fault {
        Fault(Kind::Cut(from.into(), to.into(), duration))
    }

    /// The `what` of any action of a scenario file, such as `{ IoError = { target = { Replica = 0 } } }`. Hosts are
    /// numbered from 0, in the order in which the test names them.
    pub fn action(toml: &str) -> Fault {
        Fault(Kind::Action(toml.into()))
    }

    fn in_toml(&self, layout: &Layout) -> Result<String, String> {
        let target = |host| layout.machine(host).map(|number| format!("target = {{ Replica = {number} }}"));
        let (name, fields, time) = match &self.0 {
            Kind::Crash(host, down) => ("Crash", target(host)?, Some(("down", down))),
            Kind::Kill(host) => ("Restart", target(host)?, None),
            Kind::Pause(host, duration) => ("Suspend", target(host)?, Some(("duration", duration))),
            Kind::Partition(hosts, _) if hosts.is_empty() => return Err("it names no host".into()),
            Kind::Partition(hosts, duration) => {
                let mut side = 0_u8;
                for host in hosts {
                    layout.machines(host)?.for_each(|machine| side |= 1 << machine);
                }
                ("Partition", format!("side = {side}"), Some(("duration", duration)))
            }
            Kind::Cut(from, to, duration) => {
                let (from, to) = (layout.machine(from)?, layout.machine(to)?);
                (
                    "Link",
                    format!("from = {{ Replica = {from} }}, to = {{ Replica = {to} }}"),
                    Some(("duration", duration)),
                )
            }
            Kind::Action(toml) if toml.trim_start().starts_with(['{', '"']) => return Ok(toml.trim().into()),
            Kind::Action(_) => return Err(format!("give only the value of `what`, such as `{EXAMPLE}`")),
        };
        let time = time.map(|(key, time)| format!(", {key} = {}", Value::from(*time))).unwrap_or_default();
        Ok(format!("{{ {name} = {{ {fields}{time} }} }}"))
    }
}

/// The text of the scenario file. Faults with one name happen together.
pub(crate) fn scenario(faults: &[(String, Fault)], layout: &Layout) -> Result<String, String> {
    if faults.len() > FAULTS_MAX {
        return Err(format!("a test can declare at most {FAULTS_MAX} faults"));
    }
    // The end of the client ends the faults, and no client may take longer.
    let mut text = "name = \"own_faults\"\ndescription = \"The faults of a test.\"\nheal_at = \"10min\"\n".to_string();
    for (name, fault) in faults {
        if name.is_empty() || name.len() > 100 || name.trim() != name || name.contains(char::is_control) {
            return Err(format!("{name:?} cannot name a fault: use a few words on one line"));
        }
        let what = fault.in_toml(layout).map_err(|why| format!("the fault `{name}`: {why}"))?;
        let site = Value::from(format!("after the cue `{name}`"));
        for count in 1..=TIMES_MAX {
            let _ = writeln!(text, "[[actions]]\nwhen.Site = {{ name = {site}, count = {count} }}\nwhat = {what}");
        }
    }
    Ok(text)
}

/// A line of vopr's summary in the test's terms. `None` if it only says that a fault was not injected once more.
pub(crate) fn reworded(line: &str, scenario: &str) -> Option<String> {
    let Some((place, why)) = line.split_once(": this action took place in no run: ") else { return Some(line.into()) };
    let number = place.rsplit(':').next().and_then(|number| number.parse().ok());
    let Some(when) = number.and_then(|number| scenario.lines().nth(number)) else { return Some(line.into()) };
    let (_, name) = when.strip_suffix("\", count = 1 }")?.split_once("the cue ")?;
    Some(match why {
        "it was never due" => format!("no run has injected the fault {name}"),
        _ => format!("the fault {name} had no effect: {why}"),
    })
}

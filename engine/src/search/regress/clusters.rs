//! A comparison of servers needs two clusters: a build of vopr has no server in it.

use scenarios::Scenario;

use super::{Builds, Regress};
use crate::base::error::Error;
use crate::base::{format, system_file};
use crate::process::replay_worker::{Ended, PLAIN};

impl Regress<'_> {
    /// Makes a run without faults on both sides, and refuses clusters whose comparison would say nothing.
    pub(super) fn check_clusters(&self, builds: &mut Builds<'_>) -> Result<(), Error> {
        let refuse = |why: &str| {
            Err(Error::usage(format!("--before {}: {}", format::path(self.before), format::printable(why))))
        };
        let is_file = system_file::is_one(self.before);
        let Some(baseline) = Scenario::find("baseline").filter(|_| self.system.is_described()) else {
            return if is_file { refuse("name the cluster file to compare it with, by --system") } else { Ok(()) };
        };
        let case = self.system.scenario(baseline).random_case(self.system.name, &[], self.seed);
        let [before, now] = builds.ask(&case, PLAIN)?;
        if let Some((then, today)) = before.cluster.zip(now.cluster) {
            if then.place == today.place {
                return refuse(
                    "it starts the same servers as --system; name a cluster file that starts the earlier version",
                );
            }
            for (name, then) in then.conditions.iter().filter(|_| is_file) {
                if let Some(now) = today.conditions.get(name).filter(|now| *now != then) {
                    return refuse(&format!(
                        "{name} is \"{then}\" there, and \"{now}\" here; both have to run the same cases"
                    ));
                }
            }
        }
        match before.judged.ended {
            Ended::Died(how) if is_file => {
                refuse(&format!("its servers cannot be run ({how}); try it with `run --system`"))
            }
            _ => Ok(()),
        }
    }
}

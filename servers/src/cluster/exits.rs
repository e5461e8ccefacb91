//! Decides whether a server had the right to end.

use super::chores::AWAY;
use super::invariants;
use super::node::Ended;
use super::replica::{Chore, Servers, World};

impl Servers {
    /// A server that ends by itself is a finding, unless the disk has failed a call since it started, its files are damaged, it is
    /// being removed or stopped, or the file says `restarts = true`.
    pub(super) fn server_ended(&mut self, env: &mut World<'_>, position: usize, ended: &Ended) {
        let run = self.site.run();
        let (is_damaged, is_leaving) = (run.damage.is_damaged(self.id), run.operator.is_leaving(self.id.0));
        drop(run);
        let is_leaving = is_leaving || !self.terminating.is_empty();
        let subject = if position == 0 { "node" } else { "sidecar" };
        if !(self.has_failed_call || is_damaged || is_leaving || self.site.cluster.keys.restarts) {
            invariants::report_ending(env, subject, ended, self.now(env));
        }
        self.print(env, &format!("vopr: the {subject} ended with {}", ended.how));
        if is_damaged && !self.has_failed_call {
            // It would find the same files again.
            self.site.run().damage.stopped.insert(self.id);
        } else if !is_leaving {
            self.schedule(env, Chore::Restart, AWAY);
        }
    }
}

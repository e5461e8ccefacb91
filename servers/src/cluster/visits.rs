//! Passes sites between a machine and the world: where the machine has to stop, and where its servers have been.

use sim::plan::label::Label;
use sim::world::at_sites;
use sim::world::traffic::exercised;

use super::replica::{Servers, World};

impl Servers {
    /// Returns whether the machine may run. It must not while an action is due at the site at which it stands.
    pub(super) fn set_stops(&mut self, env: &World<'_>) -> bool {
        let Some(stops) = at_sites::stops(env) else { return false };
        self.pass_on_holds(env);
        let servers = self.node.servers();
        let sites = self.node.machine.sites();
        (sites.servers, sites.stops, sites.speaks_maelstrom) = (servers, stops, self.site.cluster.keys.maelstrom);
        let entries = self.node.machine.function_entries();
        entries.awaited = at_sites::awaited(env);
        if let Some(survey) = &entries.survey {
            entries.round = survey.round(at_sites::is_in_last_part(env));
        }
        true
    }

    pub(super) fn report_visits(&mut self, env: &mut World<'_>) {
        at_sites::concurrency(env).add(std::mem::take(&mut self.node.machine.races().news));
        exercised(env).functions.append(self.node.machine.races().rules.found.get_mut());
        let visits = std::mem::take(&mut self.node.machine.sites().visits);
        if visits.is_empty() {
            return;
        }
        let standing = match self.site.run().leader.node() {
            None => "node",
            Some(leader) if leader == self.id.0 => "leader",
            Some(_) => "follower",
        };
        let role = match &*self.site.cluster.role(self.id.0, self.node.place.nodes).name {
            "" => Label::of(standing),
            name if standing == "leader" => Label::of(&format!("leading {name}")),
            name => Label::of(name),
        };
        for site in visits {
            Servers::credit_step(env, site.name.0.into());
            at_sites::visit(env, site, role);
        }
    }
}

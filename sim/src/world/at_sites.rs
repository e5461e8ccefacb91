//! What the servers of a deployment tell the world about their [sites](crate::observers::sites), and what they ask about them.

use crate::observers::sites::Site;
use crate::observers::triggers::Fired;
use crate::plan::label::Label;
use crate::world::event::Event;
use crate::world::system::{Env, System};

/// The sites at which this replica has to end its event, each with the number of the visit. `None` if it stands at one, and has
/// to wait for an action.
pub fn stops<S: System>(env: &Env<'_, S>) -> Option<Vec<(Label, u8)>> {
    (!env.core.sites.holds(env.id)).then(|| env.core.sites.stops_of(env.id))
}

/// This replica has come to a site, in this role.
pub fn visit<S: System>(env: &mut Env<'_, S>, site: Site, role: Label) {
    let core = &mut *env.core;
    if core.healed {
        return;
    }
    if core.coverage.counted {
        core.sites.note((core.now, env.id), site, role);
    }
    for Fired { action, delay, subject } in core.sites.fire(env.id, site.name) {
        if core.now + delay < core.config.heal_at {
            core.queue.push(core.now + delay, Event::Act { action, subject: Some(subject) });
            core.triggered += 1;
        }
    }
}

//! The machines of a cluster outside of the world: a network and disks without faults, and one clock for all.

use sim::Time;
use sim::base::random::prf;
use sim::base::time::MILLISECOND;

use super::file::Place;
use super::node::{Disk, Event, Node, Version};
use super::setup_progress::SetupProgress;
use super::shared::{BOOTED, Shared};
use crate::kernel::{Effect, Halt};

/// How long a message and a sync take.
const DELAY: Time = MILLISECOND;

pub(super) struct Stage {
    shared: Shared,
    pub nodes: Vec<Node>,
    /// The time since the machines have started.
    pub now: Time,
    /// The messages and the syncs that end after the next delay, each with its machine.
    pub under_way: Vec<(u8, Event)>,
    /// The machine whose messages are lost.
    pub isolated: Option<u8>,
    pub delay: Time,
    pub progress: SetupProgress,
    /// Whether the machines have had their turn at `now`.
    has_run: bool,
}

impl Stage {
    pub(super) fn new(shared: &Shared, nodes: u8, machines: u8) -> Stage {
        let node = |id| {
            let (place, seed) = (Place::of(id, nodes), prf(shared.setup_seed.get().into(), id.into(), 0, 0));
            Node::new(shared, (place, machines), Disk::new(shared.cluster, place, Version::First), seed)
        };
        let nodes = (0..machines).map(node).collect();
        let mut stage = Stage {
            shared: shared.clone(),
            nodes,
            now: 0,
            under_way: Vec::new(),
            isolated: None,
            delay: DELAY,
            progress: SetupProgress::start(),
            has_run: false,
        };
        stage.set_clocks();
        stage
    }

    fn set_clocks(&mut self) {
        self.nodes.iter_mut().for_each(|node| node.set_clocks(BOOTED + self.now, self.shared.epoch() + self.now));
    }

    /// Whether processes have told each other something, as for a rule across hosts.
    pub(super) fn has_shared_notes(&self) -> bool {
        !self.shared.services.borrow().notes.is_empty()
    }

    fn follow_script(&mut self) -> Result<(), String> {
        let machines = self.nodes.len() as u8;
        for (id, node) in (0..).zip(&mut self.nodes) {
            let crashed = node.take_scripted_crash().map(|mut disk| {
                disk.files().reload();
                *node = Node::new(&self.shared, (node.place, machines), disk, self.now);
                node.set_clocks(BOOTED + self.now, self.shared.epoch() + self.now);
                self.under_way.retain(|(source, event)| *source != id || matches!(event, Event::Send(..)));
            });
            if node.follow_script() || crashed.is_some() {
                node.start_servers()?;
            }
        }
        Ok(())
    }

    /// A machine, to give it input or a process. The next step runs it at the present time.
    pub(super) fn node(&mut self, id: u8) -> &mut Node {
        self.has_run = false;
        &mut self.nodes[usize::from(id)]
    }

    /// Goes on to the next moment at which something happens, but not past `limit`. Returns the events of that moment.
    pub(super) fn step(&mut self, limit: Time) -> Result<Vec<(u8, Event)>, String> {
        if std::mem::replace(&mut self.has_run, true) {
            self.advance(limit);
        }
        self.progress.update(self.now);
        self.follow_script()?;
        let (mut all, mut events) = (Vec::new(), Vec::new());
        for (id, node) in (0..).zip(&mut self.nodes) {
            while node.run(&mut events).map_err(|halt| in_words(node, halt))? {}
            for event in events.drain(..) {
                match event {
                    Event::Send(target, _)
                        if target != id && self.isolated.is_some_and(|it| it == id || it == target) => {}
                    Event::Send(..) | Event::Kernel(Effect::Sync(_)) => self.under_way.push((id, event)),
                    event => all.push((id, event)),
                }
            }
        }
        Ok(all)
    }

    fn advance(&mut self, limit: Time) {
        let deadline =
            self.nodes.iter().filter_map(Node::deadline).min().map_or(limit, |due| due.saturating_sub(BOOTED));
        self.now =
            if self.under_way.is_empty() { deadline.min(limit).max(self.now + 1) } else { self.now + self.delay };
        self.set_clocks();
        for (source, event) in self.under_way.drain(..) {
            match event {
                Event::Send(target, message) => self.nodes[usize::from(target)].receive(source, message),
                Event::Kernel(Effect::Sync(sync)) => self.nodes[usize::from(source)].machine.synced(sync, true),
                _ => {}
            }
        }
    }
}

fn in_words(node: &Node, halt: Halt) -> String {
    match halt {
        Halt::Unsupported(why) => why,
        spin => format!("on {}, {}{}", node.name(), spin.observed(), node.diagnosis()),
    }
}

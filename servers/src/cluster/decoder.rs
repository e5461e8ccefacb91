//! The command `decoder`, which says in words what a message carries. It runs on a machine outside of the cluster, and only for
//! the story of a run.

use std::fmt::Write;

use super::file::{Cluster, Place};
use super::shared::{BOOTED, EPOCH};
use crate::kernel::{Effect, Id, Machine, prepare};

const ANSWER: &str = "vopr decoded";
const BYTES_MAX: usize = 64 << 10;

#[derive(Default)]
pub(super) struct Decoder {
    running: Option<(Machine, Id)>,
}

impl Decoder {
    /// The words for these bytes to or from a port. `None` if the command has none, or dies of them.
    pub(super) fn decode(&mut self, cluster: &Cluster, (port, is_reply): (u16, bool), bytes: &[u8]) -> Option<String> {
        let (mut machine, id) = self.running.take().or_else(|| start(cluster))?;
        let mut line = format!("{} {port} ", if is_reply { "reply" } else { "request" });
        bytes.iter().take(BYTES_MAX).for_each(|byte| _ = write!(line, "{byte:02x}"));
        machine.feed(id, &line);
        let answer = machine.run().ok()?.into_iter().find_map(|effect| match effect {
            Effect::Line(.., line) => Some(line.split_once(ANSWER)?.1.trim().to_string()),
            _ => None,
        })?;
        self.running = Some((machine, id));
        Some(answer).filter(|words| !words.is_empty())
    }
}

fn start(cluster: &Cluster) -> Option<(Machine, Id)> {
    let place = Place::of(cluster.usual_nodes(), cluster.usual_nodes());
    let launch = cluster.launch(cluster.keys.decoder.as_ref()?, place).ok()?;
    let machine = Machine::new(0, 1, prepare(&[]), 0).with(cluster.root(place).clone(), Vec::new());
    let mut machine = machine.configured(cluster.settings(place));
    machine.set_clocks(BOOTED, EPOCH);
    let id = machine.start(&launch).ok()?;
    Some((machine, id))
}

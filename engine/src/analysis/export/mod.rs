//! A run in the formats of other tools: checkers of histories, viewers of traces, and tools for TLA+.

mod histories;
mod jepsen;
mod states;
#[cfg(test)]
mod tests;
mod traces;

use std::io::{self, Write};

use sim::RunOptions;

use crate::analysis::timeline::build;
use crate::base::error::Error;
use crate::cases::observed::with_all_replicas;
use crate::stored::kmb::Failure;
use crate::systems::Engine;

/// A format of another tool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
pub enum Tool {
    /// What clients asked and got, as a Jepsen history in EDN, for Elle and `vopr check`
    #[cfg_attr(feature = "clap", value(alias = "jepsen"))]
    Elle,
    /// The states of the replicas as an Informal Trace Format file, for Apalache and other tools for TLA+
    Itf,
    /// Views, messages and requests as trace events, for ui.perfetto.dev, speedscope and about:tracing
    Perfetto,
    /// What clients asked and got, as a JSON list of `porcupine.Operation`
    Porcupine,
    /// Events with vector clocks, for ShiViz
    Shiviz,
}

/// Runs the case of a failure file, and returns the run in the format of `tool`.
pub fn export(kmb: &Failure, tool: Tool) -> Result<String, Error> {
    let mut bytes = Vec::new();
    exporter(kmb, tool)?(&mut bytes).map_err(|error| Error::Internal(format!("no export: {error}")))?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Runs the case of a failure file, and returns a function that writes the run in the format of `tool`.
pub fn exporter(kmb: &Failure, tool: Tool) -> Result<impl FnOnce(&mut dyn Write) -> io::Result<()>, Error> {
    let mut engine = Engine::for_case(&kmb.case)?;
    let outcome = engine.run(&kmb.case, RunOptions::RECORDED);
    Ok(move |to: &mut dyn Write| {
        let text = match tool {
            Tool::Elle => match engine.calls().filter(|_| !histories::has_registers(engine.recorded())) {
                Some(transcript) => {
                    jepsen::history(transcript, &build::timeline(kmb, &engine, &outcome).faults, &outcome.verdict)
                }
                None => histories::elle(engine.recorded()),
            },
            Tool::Porcupine => histories::porcupine(engine.recorded(), engine.calls()),
            Tool::Itf => return states::itf(&with_all_replicas(&kmb.case, engine.recorded()), engine.recorded(), to),
            Tool::Shiviz => traces::shiviz(engine.recorded(), engine.outcomes()),
            Tool::Perfetto => traces::perfetto(&build::timeline(kmb, &engine, &outcome)),
        };
        to.write_all(text.as_bytes())
    })
}

//! The option `--without`, which all benchmarks have.

use clap::Args;
use clap::builder::PossibleValuesParser;
use engine::__private::Without;
use engine::search::mutator::Change;

#[derive(Args, Clone)]
pub(super) struct WithoutArguments {
    /// Switch off one strategy or one kind of mutation (repeatable), to measure its effect
    #[arg(long, value_name = "NAME", value_parser = PossibleValuesParser::new(Without::names()))]
    #[arg(hide_possible_values = true)]
    without: Vec<String>,
}

impl WithoutArguments {
    pub fn split(&self) -> (Vec<Change>, Without) {
        Without::split(&self.without)
    }

    /// A report whose settings have all the names.
    pub fn named_in(&self, mut report: serde_json::Value) -> serde_json::Value {
        report["settings"]["without"] = self.without.clone().into();
        report
    }
}

//! What a release added to the public API. Written by `scripts/released-api`; never edit it.

#[rustfmt::skip]
fn program<S: sim::System>() {
    fields!(sim::history::import::Entry { kind: sim::history::import::Kind, process: u32, function: String, value: _, key: Option<_>, is_final: bool,
        lacks_value: bool, moves_reader: bool, notes: _, place: (sim::Time, u64) });
}

//! What a release added to the public API. Written by `scripts/released-api`; never edit it.

#[rustfmt::skip]
fn program<S: sim::System>() {
    fields!(engine::search::regress::Counts { cases: u64, changed: u64, worse: u64, better: u64, deaths: u64, left_out: u64, past_known: u64, stops_at_known:
        bool, further: u64 });
}

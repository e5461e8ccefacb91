//! What a release added to the public API. Written by `scripts/released-api`; never edit it.

#[rustfmt::skip]
fn program<S: sim::System>() {
    paths!(door { Cluster, choose, difference, is_blind, world });
    call!(door::Cluster::parse, (&str, &std::path::Path) -> std::result::Result<door::Cluster, String>);
    call!(door::choose, (door::Cluster) -> ());
    call!(door::difference, (&sim::Case) -> Option<String>);
    call!(door::is_blind, (&str) -> bool);
    call!(door::world, (_) -> Box<_>);
    fields!(engine::analysis::check::Checked { verdict: sim::history::Verdict, examined: Option<(u64, &str)>, counts: engine::analysis::check::Counts, picture:
        engine::analysis::picture::Picture });
    variants!(engine::search::regress::Basis { Rates, RatesOfNewCause, Sooner { now: u64, before: u64 }, NeverBefore { runs: u64 }, NotReachedBefore { runs: u64
        }, HiddenBefore { 0: Box<vopr::kmb::KmbFile> }, PerhapsAConsequence { 0: Box<vopr::kmb::KmbFile> }, SameBefore, LessProgress { before: u64, now: u64 }
        });
    variants!(engine::stored::replay::Replayed { Compared { 0: engine::cases::comparison::Comparison }, Changed, CutOff, Undecided });
    fields!(sim::OwnInvariant { name: &str, sentence: &str, rules: &[&str] });
    fields!(sim::history::import::Entry { kind: sim::history::import::Kind, process: u32, function: String, value: _, key: Option<_>, is_final: bool,
        lacks_value: bool, moves_reader: bool, place: (sim::Time, u64) });
    variants!(sim::observers::cut_off::CutOffKind { NotSimulated, LiarPanicked, ImpossibleLie, IgnoredPanic, IgnoredRunaway, Undecided, Unchecked, Unfinished,
        Delayed });
}

//! A short history for each rule of watches, banks, locks and queues, and the nearest history that keeps the rule.

use serde_json::Value;

use super::named;
use crate::history::Verdict;
use crate::history::import::{Entry, Kind};

/// `valid`, `undecided`, or the rule that is broken. `trial` has a workload, and may go on with a level and an initial
/// value. Semicolons separate the calls, which do not overlap. A call has a function, with `!` if it is final, and may
/// go on with a value, and with `>` and its result, `fail` or `info`.
fn outcome(trial: &str, calls: &str) -> String {
    let json = |text: &str| serde_json::from_str(&text.replace('\'', "\"")).unwrap_or(Value::Null);
    let mut words = trial.split(' ');
    let mut import = named(words.next().expect("a name"), words.next()).expect("a workload").import();
    if let Some(initial) = words.next() {
        import.begin_with(&json(initial)).expect("an initial value");
    }
    for (process, call) in (0..).zip(calls.split(';')) {
        let (call, got) = call.trim().split_once(" > ").unwrap_or((call.trim(), ""));
        let (function, asked) = call.split_once(' ').unwrap_or((call, ""));
        let end = match got {
            "fail" => Kind::Fail,
            "info" => Kind::Info,
            _ => Kind::Ok,
        };
        for (kind, value) in [(Kind::Invoke, asked), (end, got)] {
            let mut entry = Entry::new(kind, process, function.trim_end_matches('!').into(), json(value));
            entry.is_final = function.ends_with('!');
            import.add(entry).expect("a call of the workload");
        }
    }
    match import.check().0 {
        Verdict::Valid => "valid".into(),
        Verdict::Invalid(witness) => witness.rule.into(),
        Verdict::Undecided(_) => "undecided".into(),
    }
}

/// Each row has calls that follow `before`, and their outcome.
fn assert_outcomes(trial: &str, before: &str, rows: &[(&str, &str)]) {
    for (calls, wanted) in rows {
        assert_eq!(outcome(trial, &format!("{before}{calls}")), *wanted, "{trial}: {calls}");
    }
}

const WRITES: &str = "put {'keys':[0],'value':7} > 2; delete {'key':0} > 3; put {'keys':[0,1],'value':8} > 5;";

#[test]
fn a_stream_is_a_gapless_part_of_the_writes() {
    let rows = [
        ("watch {'after':0} > [[2,0,7],[3,0,null],[5,1,8],[5,0,8]]", "valid"),
        ("watch {'after':2} > {'events':[[3,0,null]],'progress':4}", "valid"),
        ("watch {'after':0} > []", "undecided"),
        ("watch {'after':0} > [[2,0,7],[3,0,null]]; watch {'after':3} > [[2,0,7]]", "a stream goes back"),
        ("watch {'after':3} > [[3,0,null]]", "a stream goes back"),
        ("watch {'after':0} > [[3,0,null],[2,0,7]]", "a stream goes back"),
        ("watch {'after':0} > [[2,0,7],[2,0,7]]", "an event is repeated"),
        ("watch {'after':0} > [[3,0,null]]", "a stream skips an event"),
        ("compact {'revision':3}; watch {'after':2} > [[5,0,8],[5,1,8]]", "a stream skips an event"),
        ("watch {'after':3} > [[5,0,8]]", "a revision is split"),
        ("watch {'after':2} > {'events':[],'progress':3}", "progress is ahead of the events"),
        ("watch {'after':3,'catch_up':true} > []", "an event is lost"),
        ("watch {'after':0} > [[2,0,7]]; watch {'after':5,'catch_up':true} > []", "valid"),
    ];
    assert_outcomes("watch", WRITES, &rows);
}

#[test]
fn each_event_has_one_write() {
    let rows = [
        ("watch {'after':5} > [[6,0,9]]", "an event is invented"),
        ("watch {'after':5} > [[6,0,9]]; put {'keys':[0],'value':9} > info", "an event is invented"),
        ("put {'keys':[0],'value':9} > info; watch {'after':5} > [[6,0,9]]", "valid"),
        ("put {'keys':[0],'value':9} > fail; watch {'after':5} > [[6,0,9]]", "a failed put takes effect"),
        ("put {'keys':[0,1],'value':9} > info; watch {'after':5} > [[6,0,9]]", "a revision is split"),
        ("delete {'key':0} > info; watch {'after':5} > [[6,0,null]]", "valid"),
        ("delete {'key':0} > info; watch {'after':5} > [[6,0,null],[7,0,null]]", "an event is invented"),
        ("watch {'after':5} > [[6,0,null]]; delete {'key':0} > info", "an event is invented"),
        ("put {'keys':[0],'value':9} > 5", "a revision has two writes"),
        ("delete {'key':0} > 3", "a revision has two writes"),
        ("watch {'after':5} > [[6,0,7]]", "a write has two revisions"),
        ("put {'keys':[0],'value':9} > 4", "a revision goes back"),
    ];
    assert_outcomes("watch", WRITES, &rows);
}

#[test]
fn only_a_compaction_ends_a_stream() {
    let ends = "watch {'after':0} > {'events':[[2,0,7]],'compacted':5}";
    let (needless, late) = ("a stream is compacted without cause", "watch {'after':4} > {'events':[],'compacted':5}");
    let rows = [
        (&*format!("compact {{'revision':5}} > info; {ends}"), "valid"),
        (&*format!("compact {{'revision':5}} > fail; {ends}"), needless),
        (&*format!("compact {{'revision':3}}; {ends}"), needless),
        (&*format!("{ends}; compact {{'revision':5}}"), needless),
        (&*format!("compact {{'revision':5}}; {late}"), needless),
    ];
    assert_outcomes("watch", WRITES, &rows);
}

#[test]
fn a_bank_keeps_its_total() {
    let before = "read > {'0':5,'1':5}; transfer {'from':0,'to':1,'amount':2};";
    let rows = [
        ("read > {'0':3,'1':7}", "valid"),
        ("read > [5,5]", "valid"),
        ("read > {'1':10}", "valid"),
        ("read > fail", "undecided"),
        ("read > {'0':3,'1':5}", "the total changes"),
        ("read > {'0':3,'1':7,'2':0}", "an account is invented"),
        ("read > {'0':null,'1':10}", "an account is missing"),
        ("read > {'0':-1,'1':11}", "a balance is negative"),
    ];
    assert_outcomes("bank", before, &rows);
    assert_outcomes("bank overdraft", before, &[("read > [-1,11]", "valid")]);
    assert_outcomes("bank overdraft 11", before, &[("read > [3,7]", "the total changes")]);
    assert_outcomes("bank", "", &[("read > [5,5]; read > [5,5]", "undecided")]);
    let rows = [
        ("read > {'1':10}", "an account is missing"),
        ("read! > [3,7]", "valid"),
        ("read! > [5,5]", "a final balance does not match the transfers"),
        ("transfer {'from':0,'to':1,'amount':1} > info; read! > [2,8]; read! > [3,7]", "valid"),
        ("transfer {'from':0,'to':1,'amount':1} > fail; read! > [2,8]", "a final balance does not match the transfers"),
    ];
    assert_outcomes("bank no-overdraft [5,5]", before, &rows);
}

#[test]
fn a_mutex_has_one_holder() {
    let rows = [
        ("release; acquire", "valid"),
        ("release > info; acquire", "valid"),
        ("acquire > fail; release", "undecided"),
        ("release > fail; acquire", "the lock has two holders"),
        ("release > info; acquire; acquire", "the lock has two holders"),
        ("release; release", "a free lock is released"),
    ];
    assert_outcomes("mutex", "acquire;", &rows);
    assert_outcomes("lock", "acquire;", &rows);
    assert_outcomes("mutex", "acquire > 1;", &[("acquire > 2", "the lock has two holders")]);
    assert_outcomes(
        "mutex",
        "acquire ['a',null]; acquire ['b',null];",
        &[("release ['a',null]; acquire ['a',null]", "valid")],
    );
}

#[test]
fn a_fence_stops_an_earlier_holder() {
    let stale = "a write with a stale token is accepted";
    let rows = [
        ("write {'token':1,'value':8} > fail; read > [7]", "valid"),
        ("write {'token':1,'value':8} > info; read > [7]", "valid"),
        ("write {'token':1,'value':8}", stale),
        ("write {'token':1,'value':8} > info; read > [7,8]", stale),
        ("write {'token':1,'value':8} > fail; read > [8,7]", "a refused write takes effect"),
        ("acquire > 3", "a token is granted twice"),
        ("acquire > 2", "a token goes back"),
        ("read > []; read > [7]", "valid"),
        ("read > []", "a write is lost"),
        ("read > [7,7]", "a write takes effect twice"),
        ("read > [7,8]", "a write is invented"),
    ];
    assert_outcomes("lock", "acquire > 1; acquire > 3; write {'token':3,'value':7};", &rows);
    let rows = [
        ("write {'token':1,'value':8}; write {'token':3,'value':7}; read > [8,7]", "valid"),
        ("write {'token':3,'value':7} > fail; read > []", "undecided"),
    ];
    assert_outcomes("lock", "acquire > 1; acquire > 3;", &rows);
}

#[test]
fn what_enters_a_queue_comes_out() {
    let before = "enqueue 1; enqueue 2;";
    let rows = [
        ("dequeue > 2; drain > [1]", "valid"),
        ("enqueue 3 > info; dequeue > 1; dequeue > null; dequeue > 2", "valid"),
        ("enqueue 1; drain > [1,2,1]", "valid"),
        ("enqueue 1; drain > [1,2]", "an element is lost"),
        ("dequeue > 1; dequeue! > null", "an element is lost"),
        ("dequeue > info; drain > []", "an element is lost"),
        ("dequeue > info; drain > [2]", "undecided"),
        ("drain > info; drain > [2]", "undecided"),
        ("dequeue > 1", "undecided"),
        ("drain > [1,2]; enqueue 3", "undecided"),
        ("drain > [1,2,3]", "an element is invented"),
        ("drain > [1,2,3]; enqueue 3", "an element is invented"),
        ("enqueue 3 > fail; drain > [1,2,3]", "a failed enqueue takes effect"),
    ];
    assert_outcomes("queue", before, &rows);
    assert_outcomes("total-queue", before, &rows);
    assert_outcomes("queue", before, &[("dequeue > 1; drain > [1,2]", "an element is duplicated")]);
    assert_outcomes("total-queue", before, &[("dequeue > 1; drain > [1,2]", "valid")]);
    let rows = [
        ("dequeue > 1; drain > [2]", "valid"),
        ("dequeue > 2; drain > [1]", "elements are reordered"),
        ("dequeue > 1; dequeue > null; drain > [2]", "a queue with an element seems empty"),
    ];
    assert_outcomes("queue fifo", before, &rows);
}

#[test]
fn the_first_read_of_a_bank_stands_for_its_opening_balances() {
    let (moves, wrong) = ("transfer {'from':0,'to':1,'amount':3};", "a final balance does not match the transfers");
    assert_outcomes("bank", &format!("read > [5,5]; {moves}"), &[("read! > [5,5]", wrong), ("read! > [2,8]", "valid")]);
    assert_outcomes(
        "bank",
        &format!("read > {{'0':3}}; {moves}"),
        &[("read! > {'0':3}", wrong), ("read! > {'1':3}", "valid")],
    );
    let rows = [
        ("read > [5,5]; read! > [5,5]", "valid"),
        ("read > [5,5]; read! > [2,8]", "valid"),
        ("read > [5,5]; read! > [8,2]", wrong),
        ("read > null; read > null", "undecided"),
        ("read > {}; read > {}", "undecided"),
        ("read > [0,0]; read > [0,0]", "undecided"),
    ];
    assert_outcomes("bank", moves, &rows);
}

#[test]
fn no_token_is_dropped() {
    for form in ["N", "'N'", "{'client':'a','fence':N}", "{'token':'N'}"] {
        let grant = |token| format!("acquire 'a' > {}", form.replace('N', token));
        let rows = [(&*grant("3"), "a token goes back"), (&*grant("10"), "valid"), (&*grant("-1"), "undecided")];
        assert_outcomes("lock", &format!("{}; release; {}; release;", grant("1"), grant("5")), &rows);
    }
    let rows = [
        ("acquire > 'b'; release; acquire > 'a'", "undecided"),
        ("acquire > 1; acquire > 2; acquire", "undecided"),
        ("acquire '2' > '2'; release; acquire '1' > '1'", "valid"),
        ("acquire > {'fence':0}; release; acquire > {'fence':0}", "valid"),
        ("acquire; release; acquire; read > [7]", "a write is invented"),
    ];
    assert_outcomes("lock", "", &rows);
    assert_outcomes("mutex", "", &[(rows[0].0, "valid")]);
}

#[test]
fn a_stream_reaches_its_end_and_its_progress_grows() {
    let rows = [
        ("watch! {'after':3} > []", "undecided"),
        ("watch! {'after':3} > []; watch! {'after':3} > [[5,0,8],[5,1,8]]", "valid"),
        ("watch {'after':3,'catch-up':true} > []", "an event is lost"),
        ("watch {'after':2} > {'events':[[3,0,null]],'progress':2}", "progress goes back"),
    ];
    assert_outcomes("watch", &format!("{WRITES} watch {{'after':0}} > [[2,0,7]];"), &rows);
}

/// A checker with quadratic work would take minutes.
#[test]
fn a_violation_is_found_after_100_000_operations() {
    let long = |trial, calls: &dyn Fn(u64) -> String, last: &str| {
        outcome(trial, &((1..=50_000).map(calls).collect::<String>() + last))
    };
    let watched = |n| format!("put {{'keys':[0],'value':{n}}} > {n}; watch {{'after':{}}} > [[{n},0,{n}]];", n - 1);
    assert_eq!(long("watch", &watched, "watch {'after':7,'catch_up':true} > []"), "an event is lost");
    let moved = |n: u64| format!("transfer {{'from':{},'to':{},'amount':1}} > info; read! > [5,5];", n % 2, 1 - n % 2);
    assert_eq!(
        long("bank overdraft [5,5]", &moved, "read! > [30000,-29990]"),
        "a final balance does not match the transfers"
    );
    assert_eq!(long("mutex", &|_| "acquire; release > info;".into(), "acquire; acquire"), "the lock has two holders");
    let fenced = |n| format!("acquire > {n}; write {{'token':{n},'value':{n}}};");
    assert_eq!(long("lock", &fenced, "read > [1]"), "a write is lost");
    assert_eq!(
        long("queue fifo", &|n| format!("enqueue {n}; dequeue > {n};"), "enqueue 0; drain"),
        "an element is lost"
    );
}

//! Tests with the crate `vopr-test`, as a user writes them. `mod.rs` runs them, and says which have to fail.

use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap};
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream, UdpSocket};
use std::rc::Rc;
use std::sync::atomic::AtomicU8;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use store::{add, serve, try_to_add};
use vopr_test::{Cluster, Fault, Host};

const SECOND: Duration = Duration::from_secs(1);

fn store(syncs: bool) -> Cluster<'static> {
    Cluster::new().host("store", move |_| serve(syncs)).runs(10)
}

fn nodes() -> Cluster<'static> {
    Cluster::new().host("first", |_| serve(true)).hosts("node", 2, |_| serve(true)).runs(3)
}

#[test]
fn groups() {
    let member = |host: Host| {
        assert_eq!(host.name(), format!("node-{}", host.index()));
        assert_eq!(host.addresses_of("node")[host.index()], host.address());
        std::fs::write("numbers", [100 + host.index() as u8])?;
        serve(true)
    };
    let cluster = Cluster::new().command("idle", "sleep infinity").hosts("node", 2, member).env("FIRST", "100");
    cluster.crashes(false).disk_errors(false).set("roles.idle.faults", false).runs(5).run(|client| {
        let first: u8 = std::env::var("FIRST").unwrap().parse().unwrap();
        assert_eq!(add(&client.address_of("node-0").to_string(), 1)[0], first);
        assert_eq!(add("node-1", 1)[0], first + 1);
    });
}

#[test]
fn misspelled_key() {
    store(true).set("crashs", false).run(|_| drop(add("store", 1)));
}

#[test]
fn panic_of_a_thread() {
    store(true).run(|_| {
        add("store", 1);
        let _ = thread::spawn(|| assert_eq!(1 + 1, 3, "in a thread")).join();
    });
}

#[test]
fn no_request() {
    store(true).run(|_| ());
}

fn crash_between_requests(cluster: Cluster<'_>) {
    cluster.fault("outage", Fault::crash("store", SECOND)).run(|client| {
        add("store", 1);
        client.inject("outage");
        assert!(add("store", 2).contains(&1), "the number is lost");
    });
}

/// Only the second cluster has the bug.
#[test]
fn two_clusters() {
    crash_between_requests(store(true));
    crash_between_requests(store(false));
}

#[test]
fn known_bug() {
    crash_between_requests(store(false).known("known.toml"));
}

#[test]
fn own_faults() {
    let cluster = nodes().fault("pause", Fault::pause("node-0", 5 * SECOND)).fault("kill", Fault::kill("node-1"));
    let cluster = cluster.fault("split", Fault::partition(["node"], 5 * SECOND));
    cluster.fault("cut", Fault::cut("first", "node-0", SECOND)).run(|client| {
        let answering = || ["first", "node-0", "node-1"].map(|host| try_to_add(host, 1).is_ok());
        assert_eq!(answering(), [true; 3]);
        for (fault, expected) in [
            ("pause", [true, false, true]),
            ("split", [true, false, false]),
            ("split", [true, false, false]),
            ("cut", [true; 3]),
        ] {
            client.inject(fault);
            assert_eq!(answering(), expected, "{fault}");
            thread::sleep(6 * SECOND);
            assert_eq!(answering(), [true; 3]);
        }
        client.inject("kill");
        assert!(try_to_add("node-1", 1).is_err());
        add("node-1", 1);
    });
}

#[test]
fn never_injected() {
    store(true).fault("kill", Fault::kill("store")).run(|_| drop(add("store", 1)));
}

#[test]
fn lost_datagram() {
    let echo = |_| {
        let (socket, mut bytes) = (UdpSocket::bind("0.0.0.0:7000").unwrap(), [0; 2]);
        while let Ok((_, client)) = socket.recv_from(&mut bytes) {
            socket.send_to(&bytes, client).unwrap();
        }
    };
    Cluster::new().host("echo", echo).fault("split", Fault::partition(["echo"], SECOND)).runs(1).run(|client| {
        let socket = UdpSocket::bind("0.0.0.0:0").unwrap();
        socket.set_read_timeout(Some(SECOND)).unwrap();
        let is_answered = |number| socket.send_to(&[1, number], "echo:7000").and(socket.recv(&mut [0; 2])).is_ok();
        thread::sleep(SECOND);
        assert!(is_answered(2));
        client.inject("split");
        assert!(is_answered(3), "no answer");
    });
}

fn checked_finally(syncs: bool) {
    let cluster = store(syncs).fault("outage", Fault::crash("store", SECOND)).recovery(2 * SECOND);
    cluster.finally(|_| assert!(add("store", 2).contains(&1), "the number is lost")).run(|client| {
        add("store", 1);
        client.inject("outage");
    });
}

#[test]
fn finally_with_syncs() {
    checked_finally(true);
}

#[test]
fn finally_without_syncs() {
    checked_finally(false);
}

fn with_steps(limit: u8) {
    store(true).run(|client| {
        while let Some((is_added, number)) = client.step::<(bool, u8)>() {
            if is_added {
                assert!(add("store", number % 16).iter().all(|it| *it < limit), "a number is too large");
            }
        }
        add("store", 0);
    });
}

#[test]
fn sound_steps() {
    with_steps(16);
}

#[test]
fn wrong_steps() {
    with_steps(15);
}

#[test]
#[cfg(feature = "campaign")]
fn campaign() {
    store(true).run(|_| (1..5).for_each(|number| assert!(add("store", number).contains(&number))));
}

#[test]
fn hang() {
    let cluster = store(false).command("idle", "ln -sf /bin/sleep nap; exec ./nap infinity");
    cluster.fault("outage", Fault::crash("store", SECOND)).run(|client| {
        add("store", 1);
        client.inject("outage");
        if !add("store", 2).contains(&1) {
            UdpSocket::bind("0.0.0.0:0").unwrap().recv_from(&mut [0]).unwrap();
        }
    });
}

#[test]
fn unfinished() {
    store(true).run(|_| {
        add("store", 1);
        if TcpStream::connect("store:1").is_err() {
            todo!()
        }
    });
}

/// Each node leads the term that it is given. A crash makes it report that again.
fn elect(terms: [u64; 2]) -> Cluster<'static> {
    let mut leaders = HashMap::new();
    let node = move |host: Host| {
        host.report(&terms[host.index()]);
        serve(true)
    };
    Cluster::new().hosts("node", 2, node).runs(5).rule("one leader in a term", move |host, term: u64| {
        assert_eq!(leaders.entry(term).or_insert(host.to_string()), host, "two nodes lead");
    })
}

#[test]
fn rule_holds() {
    elect([1, 2]).run(|client| {
        add("node-0", 1);
        add("node-1", 1);
        assert!(client.reports::<u64>().contains(&("node-1".into(), 2)));
    });
}

#[test]
fn rule_breaks() {
    elect([1, 1]).run(|_| drop([add("node-0", 1), add("node-1", 1)]));
}

#[test]
fn rule_of_another_type() {
    elect([1, 2]).rule("never asked", |_, _: u32| panic!()).run(|_| drop(add("node-0", 1)));
}

#[test]
fn shared_by_reference() {
    let leaders = Arc::new(Mutex::new(Vec::new()));
    let node = |host: Host| {
        leaders.lock().unwrap().push(host.index());
        serve(true)
    };
    Cluster::new().hosts("node", 2, node).runs(3).run(|_| drop(add("node-0", 1)));
    assert!(leaders.lock().unwrap().len() <= 1);
}

#[test]
fn shared_by_clone() {
    let states = Rc::new(RefCell::new(vec![0]));
    let own = states.clone();
    let node = move |_| {
        own.borrow_mut()[0] = 1;
        serve(true)
    };
    Cluster::new().host("store", node).runs(3).run(|_| drop(add("store", 1)));
    assert_eq!(states.borrow()[0], 0);
}

#[test]
fn shared_atomic() {
    let errors = AtomicU8::new(0);
    let node = |_| {
        errors.fetch_add(1, Relaxed);
        serve(true)
    };
    Cluster::new().host("store", node).runs(3).run(|_| assert!(add("store", errors.load(Relaxed)).contains(&0)));
}

/// Reading is no mistake, and neither is the state of one host.
#[test]
fn shared_settings() {
    let (name, settings, starts) = ("store".to_string(), Arc::new((true, vec![1_u8])), Mutex::new(0));
    let node = |host: Host| {
        *starts.lock().unwrap() += 1;
        assert_eq!(host.name(), name);
        let kept = settings.clone();
        serve(kept.0)
    };
    Cluster::new().host(&name, node).runs(5).run(|_| drop(add(&name, settings.1[0])));
}

fn record_a_set(syncs: bool) {
    store(syncs).history("set").run(|client| {
        let mut session = client.session();
        for number in 1..=3 {
            let operation = session.invoke("add", number);
            if try_to_add("store", number).is_ok() {
                operation.ok();
            }
        }
        client.restart("store");
        let read = session.invoke("read", ());
        read.returned(add("store", 0).into_iter().filter(|it| *it > 0).collect::<BTreeSet<_>>());
    });
}

#[test]
fn history_with_syncs() {
    record_a_set(true);
}

#[test]
fn empty_history() {
    store(true).history("set").run(|_| drop(add("store", 1)));
}

#[test]
fn history_without_syncs() {
    record_a_set(false);
}

/// vopr's own faults may hide an answer, but never bring one through the test's.
#[test]
fn scripted_faults() {
    nodes().runs(10).run(|client| {
        add("first", 1);
        client.cut("test", "node");
        assert!(try_to_add("node-0", 1).is_err() && try_to_add("node-1", 1).is_err());
        add("first", 2);
        client.release("test", "node");
        add("node-0", 3);
        client.crash("first");
        thread::sleep(5 * SECOND);
        assert!(try_to_add("first", 4).is_err());
        client.restart("first");
        assert!(add("first", 5).contains(&2));
        client.hold("test", "node-1");
        let waiting = thread::spawn(|| add("node-1", 6));
        thread::sleep(5 * SECOND);
        assert!(!waiting.is_finished());
        client.release("test", "node-1");
        waiting.join().unwrap();
    });
}

#[test]
fn only_scripted() {
    elect([1, 2]).only_own_faults().run(|client| {
        thread::sleep(SECOND);
        client.restart("node-1");
        thread::sleep(SECOND);
        assert_eq!(client.reports::<u64>().len(), 3);
    });
}

/// It asks the wrong node, until the package has the file `AIMED`. A search that went on would take minutes.
#[test]
fn counts_on_its_fault() {
    nodes().runs(1_000_000).fault("pause", Fault::pause("node-0", 5 * SECOND)).run(|client| {
        let is_aimed = std::path::Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/AIMED")).exists();
        add("node-0", 1);
        add("node-1", 1);
        client.inject("pause");
        thread::sleep(4 * SECOND);
        assert!(try_to_add(if is_aimed { "node-0" } else { "node-1" }, 2).is_err(), "the pause has no effect");
    });
}

#[test]
fn scripted_and_checked_finally() {
    let cluster = store(false).only_own_faults().recovery(2 * SECOND);
    cluster.finally(|_| assert!(add("store", 2).contains(&9), "the number is lost")).run(|client| {
        add("store", 1);
        client.restart("store");
    });
}

/// Two connections stay open. After the restart, the client warns twice, and then in a loop.
#[test]
fn warnings() {
    let echo = |_| {
        for stream in TcpListener::bind("0.0.0.0:7000").unwrap().incoming().flatten() {
            thread::spawn(move || std::io::copy(&mut &stream, &mut &stream));
        }
    };
    let cluster = Cluster::new().host("echo", echo).fault("kill", Fault::kill("echo")).recovery(2 * SECOND);
    cluster.runs(1).run(|client| {
        thread::sleep(SECOND);
        let mut streams = [(); 2].map(|()| TcpStream::connect("echo:7000").unwrap());
        let mut ask = |place: usize| streams[place].write_all(b"?").and_then(|()| streams[place].read_exact(&mut [0]));
        (0..4).for_each(|round| ask(round % 2).unwrap());
        client.inject("kill");
        thread::sleep(SECOND);
        if ask(0).is_err() {
            eprintln!("WARN the writer reconnects\nWARN the reader reconnects");
            ('g'..='z').for_each(|letter| eprintln!("INFO the part {letter} is fine"));
            loop {
                eprintln!("WARN an answer was not asked for");
                thread::sleep(SECOND / 2);
            }
        }
    });
}

#[test]
fn scripted_at_no_host() {
    store(true).run(|client| {
        add("store", 1);
        client.crash("stor");
    });
}

fn seconds() -> u64 {
    std::time::UNIX_EPOCH.elapsed().unwrap().as_secs()
}

#[test]
fn dates() {
    let made = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/made")).unwrap().parse().unwrap();
    store(true).runs(2).run(move |_| assert!(add("store", 1).contains(&1) && seconds() >= made));
    store(true)
        .runs(2)
        .date("2040-01-01")
        .run(|_| assert!(add("store", 1).contains(&1) && seconds() / 86_400 == 25_567));
}

fn frames() -> Cluster<'static> {
    let node = |_| {
        for stream in TcpListener::bind("0.0.0.0:7000").unwrap().incoming() {
            let _ = stream.unwrap().write_all(b"\x34\x09\x00\x02order-4\x34\x09\x00\x01order-5\xff");
        }
    };
    Cluster::new().host("node", node)
}

fn read_frames(_: Host) {
    let mut bytes = Vec::new();
    while TcpStream::connect("node:7000").and_then(|mut it| it.read_to_end(&mut bytes)).is_err() {}
    assert_eq!(bytes[3], 1, "the first frame is missing");
}

#[test]
fn plain_frames() {
    frames().run(read_frames);
}

#[test]
fn decoded_frames() {
    let numbers = |bytes: &[u8]| bytes.chunks_exact(11).map(|frame| frame[3]).collect::<Vec<_>>();
    frames().decode(move |it| it.is_reply.then(|| format!("frames {:?}", numbers(&it.bytes)))).run(read_frames);
}

/// `MENDED` is a file of the package. With it, a rarer failure takes the place of the first.
#[test]
fn next_bug() {
    store(false).runs(100).run(|_| {
        for number in 1..6 {
            let is_lost = add("store", number).len() < usize::from(number);
            let is_mended = std::path::Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/MENDED")).exists();
            assert!(!is_lost || is_mended, "the first bug");
            assert!(!is_lost || std::time::UNIX_EPOCH.elapsed().unwrap().subsec_micros() % 3 != 2, "the second bug");
            thread::sleep(SECOND / 20);
        }
    });
}

#[test]
fn short_of_time() {
    store(true).runs(1_000_000).time(SECOND).run(|_| drop(add("store", 1)));
    crash_between_requests(store(true).runs(1_000_000).time(SECOND));
}

#[test]
fn only_on_request() {
    if std::env::var_os("SLOW_TESTS").is_some() {
        store(true).run(|_| drop(add("store", 1)));
    }
}

//! Real programs on one machine: the model answers as Linux does, repeats exactly, and lets nothing out.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::collections::BTreeSet;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use servers::{Effect, Launch, Machine, Program, prepare};

/// The binary, since `python3` may be a script.
static PYTHON: LazyLock<PathBuf> = LazyLock::new(|| {
    let output = Command::new("python3").args(["-ISc", "import sys; print(sys.executable)"]).output();
    String::from_utf8(output.expect("these tests need Python 3").stdout).unwrap().trim().into()
});

/// Runs Python to its end. Returns what it printed and how it ended, or the refusal.
fn simulated(arguments: &[&str], seed: u64) -> Result<Vec<String>, String> {
    to_its_end(&PYTHON, ["-IS"].iter().chain(arguments).map(ToString::to_string).collect(), seed)
}

fn to_its_end(program: &Path, arguments: Vec<String>, seed: u64) -> Result<Vec<String>, String> {
    on(&mut Machine::new(0, 2, prepare(&[]), seed), program, arguments)
}

fn on(machine: &mut Machine, program: &Path, arguments: Vec<String>) -> Result<Vec<String>, String> {
    machine.start(&Launch { program: Program::check(program, &[])?, arguments, environment: Vec::new() })?;
    let (mut now, mut lines) = (0, Vec::new());
    loop {
        machine.set_clocks(now, 1_000_000_000_000 + now);
        let effects = machine.run()?;
        if !effects.iter().any(|effect| matches!(effect, Effect::Sync(_) | Effect::Ended(..))) {
            now = machine.deadline().unwrap_or_else(|| panic!("it waits for ever after {lines:?}"));
        }
        for effect in effects {
            match effect {
                Effect::Sync(sync) => machine.synced(sync, true),
                Effect::Line(_, _, line) => lines.push(line),
                Effect::Ended(_, how) => return Ok([lines, vec![how]].concat()),
                _ => {}
            }
        }
    }
}

fn script(text: &str) -> Result<Vec<String>, String> {
    simulated(&["-c", text], 1)
}

fn agrees_with_linux(group: &str) {
    prints_the_same(&[concat!(env!("CARGO_MANIFEST_DIR"), "/tests/calls.py"), group]);
}

/// `RANDOM_CALLS=FIRST..END` runs other seeds.
fn random_calls_agree_with_linux(group: &str) {
    let seeds = std::env::var("RANDOM_CALLS").unwrap_or("0..40".into());
    prints_the_same(&[concat!(env!("CARGO_MANIFEST_DIR"), "/tests/random_calls.py"), group, &seeds]);
}

fn prints_the_same(arguments: &[&str]) {
    let folder = tempfile::tempdir().unwrap();
    let real = Command::new(&*PYTHON).arg("-IS").args(arguments).current_dir(&folder).output().unwrap();
    assert!(real.status.success(), "{}", String::from_utf8_lossy(&real.stderr));
    let real = String::from_utf8(real.stdout).unwrap() + "exit code 0";
    let model = simulated(arguments, 1).unwrap();
    for (place, (real, line)) in real.lines().zip(&model).enumerate() {
        assert_eq!(line, real, "line {place}, in {:#?}", &model[place.saturating_sub(30)..model.len().min(place + 5)]);
    }
    assert!(model.len() > 10 && model.len() == real.lines().count());
}

#[test]
fn random_calls_on_paths_agree_with_linux() {
    random_calls_agree_with_linux("paths");
}

#[test]
fn random_calls_on_files_agree_with_linux() {
    random_calls_agree_with_linux("files");
}

#[test]
fn random_calls_on_tcp_agree_with_linux() {
    random_calls_agree_with_linux("tcp");
}

#[test]
fn random_calls_on_udp_agree_with_linux() {
    random_calls_agree_with_linux("udp");
}

#[test]
fn random_calls_on_unix_sockets_agree_with_linux() {
    random_calls_agree_with_linux("unix");
}

#[test]
fn files_agree_with_linux() {
    agrees_with_linux("files");
}

#[test]
fn tcp_agrees_with_linux() {
    agrees_with_linux("tcp");
}

#[test]
fn udp_agrees_with_linux() {
    agrees_with_linux("udp");
}

#[test]
fn pipes_and_epoll_agree_with_linux() {
    agrees_with_linux("polling");
}

#[test]
fn mapped_files_agree_with_linux() {
    agrees_with_linux("mapped");
}

#[test]
fn unix_sockets_agree_with_linux() {
    agrees_with_linux("local");
}

#[test]
fn options_of_sockets_agree_with_linux() {
    agrees_with_linux("options");
}

#[test]
fn locks_named_pipes_and_asynchronous_io_agree_with_linux() {
    agrees_with_linux("waiting");
}

#[test]
fn a_kill_keeps_unsynced_bytes_and_a_later_power_failure_names_those_that_it_drops() {
    let python = |machine: &mut Machine, text: &str| on(machine, &PYTHON, vec!["-ISc".into(), text.into()]).unwrap();
    let mut machine = Machine::new(0, 1, prepare(&[("a".into(), "..".into())]), 1);
    python(&mut machine, "open('a', 'r+').write('xy')");
    let files = machine.kill_all();
    assert_eq!(python(&mut Machine::new(0, 1, files.clone(), 1), "print(open('a').read())")[0], "xy");
    let reports = (0..12).map(|seed| Machine::new(0, 1, files.clone(), seed).crash().take_losses().lines.concat());
    let dropped = "the power failure dropped the unsynced bytes 0 to 1 of /vopr/data/a";
    assert_eq!(Vec::from_iter(reports.collect::<BTreeSet<_>>()), ["", dropped]);
}

#[test]
fn child_processes_agree_with_linux() {
    agrees_with_linux("processes");
}

#[test]
fn signals_agree_with_linux() {
    agrees_with_linux("signals");
}

#[test]
fn a_static_program_reads_a_processor_clock_that_follows_virtual_time() {
    let folder = tempfile::tempdir().unwrap();
    let source = r#"#include <stdio.h>
        #include <unistd.h>
        #include <x86intrin.h>
        int main() { long start = __rdtsc(); sleep(3); printf("%lld", (__rdtsc() - start) / 1000000); }"#;
    std::fs::write(folder.path().join("main.c"), source).unwrap();
    assert!(Command::new("cc").args(["-static", "main.c"]).current_dir(&folder).status().unwrap().success());
    assert_eq!(to_its_end(&folder.path().join("a.out"), Vec::new(), 1).unwrap(), ["3000", "exit code 0"]);
}

#[test]
fn a_rewritten_call_site_keeps_the_registers_and_is_restarted_after_a_signal() {
    let (folder, source) = (tempfile::tempdir().unwrap(), concat!(env!("CARGO_MANIFEST_DIR"), "/tests/call_sites.c"));
    assert!(Command::new("cc").args(["-static", source]).current_dir(&folder).status().unwrap().success());
    let program = folder.path().join("a.out");
    assert_eq!(Command::new(&program).output().unwrap().stdout, b"rewritten: 0 0 0\n");
    assert_eq!(to_its_end(&program, Vec::new(), 1).unwrap(), ["rewritten: 1 1 0", "exit code 0"]);
}

#[test]
fn a_thread_may_spin_for_another_that_maps_memory_and_reads_clocks() {
    let folder = tempfile::tempdir().unwrap();
    let source = "#include <pthread.h>
        #include <sys/mman.h>
        #include <time.h>
        #include <unistd.h>
        volatile int is_locked;
        void *work(void *none) {
            for (int turn = 0; turn < 99; turn++) {
                while (is_locked) {}
                is_locked = 1;
                munmap(mmap(0, 1, 0, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1);
                for (int reading = 0; reading < 99; reading++) time(0);
                is_locked = 0;
                usleep(1);
            }
            return none;
        }
        int main() { pthread_t other; pthread_create(&other, 0, work, 0); work(0); return pthread_join(other, 0); }";
    std::fs::write(folder.path().join("main.c"), source).unwrap();
    assert!(Command::new("cc").args(["-pthread", "main.c"]).current_dir(&folder).status().unwrap().success());
    assert_eq!(to_its_end(&folder.path().join("a.out"), Vec::new(), 1).unwrap(), ["exit code 0"]);
}

#[test]
fn a_script_runs_a_pipeline_and_sees_only_the_processes_of_its_machine() {
    let text =
        format!("echo a | tr a b; echo /proc/[0-9]*; kill -0 {} 2> /dev/null || echo unknown", std::process::id());
    let lines = to_its_end(Path::new("/bin/sh"), vec!["-c".into(), text], 1).unwrap();
    assert_eq!(lines, ["b", "/proc/100", "unknown", "exit code 0"]);
}

#[test]
fn no_process_outlives_its_command_or_its_machine() {
    let real_children = || std::fs::read_to_string("/proc/thread-self/children").unwrap().split_whitespace().count();
    let program = Program::check(Path::new("/bin/sh"), &[]).unwrap();
    let arguments = vec!["-c".into(), "setsid sleep 9 & sleep 9 & wait".into()];
    let (launch, mut machine) =
        (Launch { program, arguments, environment: Vec::new() }, Machine::new(0, 1, prepare(&[]), 1));
    let first = machine.start(&launch).unwrap();
    machine.start(&launch).unwrap();
    machine.run().unwrap();
    assert_eq!(real_children(), 6);
    machine.kill(first);
    assert_eq!(real_children(), 3);
    drop(machine);
    assert_eq!(real_children(), 0);
}

#[test]
fn a_missing_facility_fails_with_enosys_and_is_named_once() {
    let text =
        "import ctypes as c\nfor _ in 'ab': print(c.CDLL(None, use_errno=True).syscall(425, 0, 0), c.get_errno())";
    let remark = "vopr: the system call `io_uring_setup` is not simulated, and fails with ENOSYS";
    assert_eq!(script(text).unwrap(), [remark, "-1 38", "-1 38", "exit code 0"]);
}

#[test]
fn flags_of_messages_and_the_error_queue_agree_with_linux() {
    agrees_with_linux("message_flags");
}

#[test]
fn sockets_of_ipv6_agree_with_linux() {
    agrees_with_linux("ipv6");
}

/// The answers are those of Linux 6.18. They are not compared live, since newer kernels lack the protocol.
#[test]
fn udp_lite_has_its_own_ports_and_drops_datagrams_that_are_covered_too_little() {
    let text = "from socket import *
def new(protocol=IPPROTO_UDPLITE, option=0, value=None):
    it = socket(AF_INET, SOCK_DGRAM, protocol)
    it.settimeout(0.05)
    if value is not None: it.setsockopt(protocol, option, value)
    return it
def hears(it):
    try: return len(it.recv(99))
    except OSError as error: return error.errno or 0
def arrives(least, covered):
    sender, receiver = new(option=UDPLITE_SEND_CSCOV, value=covered), new(option=UDPLITE_RECV_CSCOV, value=least)
    receiver.bind(('127.0.0.1', 0))
    sender.sendto(bytes(10), receiver.getsockname())
    return hears(receiver)
print(*(new(option=10, value=value).getsockopt(IPPROTO_UDPLITE, 10) for value in [0, -1, 7, 9, 70000]))
for least in None, 0, 12: print(*(arrives(least, covered) for covered in [None, 8, 12, 17, 18]))
for own, other in (IPPROTO_UDPLITE, IPPROTO_UDP), (IPPROTO_UDP, IPPROTO_UDPLITE):
    sender, receiver = new(own), new(other)
    receiver.bind(('127.0.0.1', 0))
    sender.connect(receiver.getsockname())
    sender.send(b'x')
    print(sender.getsockopt(SOL_SOCKET, SO_PROTOCOL), hears(sender), hears(receiver))";
    let covered = ["0 8 8 9 65535", "10 10 10 10 10", "10 0 0 0 10", "10 0 10 10 10"];
    assert_eq!(script(text).unwrap(), [&covered[..], &["136 111 0", "17 111 0", "exit code 0"]].concat());
}

#[test]
fn subreapers_and_rare_calls_agree_with_linux() {
    agrees_with_linux("rare");
}

#[test]
fn a_terminal_multicast_and_a_long_log_line_do_not_end_the_run() {
    let text = "import os, socket
for call in os.openpty, lambda: socket.socket(type=socket.SOCK_DGRAM).sendto(b'', ('239.0.0.1', 9)):
    try: call()
    except OSError as error: print(error.errno, flush=True)
os.write(2, b'x' * 2_000_000)";
    let lines = script(text).unwrap();
    assert!(lines[0].contains("for a terminal") && lines[2].contains("for multicast"));
    assert_eq!((&*lines[1], &*lines[3], lines[4].len(), &*lines[5]), ("2", "101", 2_000_000, "exit code 0"));
}

#[test]
fn a_search_for_files_is_no_spin_even_if_threads_hand_it_on() {
    let source = r#"#include <semaphore.h>
        sem_t asked, done; char path[20];
        void *look(void *none) { for (;;) sem_wait(&asked), access(path, R_OK), sem_post(&done); }
        int main() {
            pthread_t other; pthread_create(&other, 0, look, 0);
            for (int n = 0; n < 60000; n++) sprintf(path, "/vopr/%d", n % 100), sem_post(&asked), sem_wait(&done);
        }"#;
    assert_eq!(in_c(source, [1]), [["exit code 0"]]);
}

#[test]
fn a_loop_that_waits_for_a_file_still_spins() {
    let refusal = script("import os\nwhile not os.access('/vopr/a', 0): os.getppid()").unwrap_err();
    assert!(refusal.contains("a thread spins on"), "{refusal}");
}

#[test]
fn timers_agree_with_linux() {
    agrees_with_linux("timers");
}

#[test]
fn batches_of_datagrams_agree_with_linux() {
    agrees_with_linux("batches");
}

#[test]
fn a_crash_keeps_the_stores_that_were_synced_and_may_keep_the_others() {
    let python = |machine: &mut Machine, text: &str| on(machine, &PYTHON, vec!["-ISc".into(), text.into()]).unwrap();
    let fate = |seed| {
        let mut machine = Machine::new(0, 1, prepare(&[("a".into(), "..".into())]), seed);
        let stores =
            "import mmap; f = open('a', 'r+'); m = mmap.mmap(f.fileno(), 2); m[0] = 120; m.flush(); m[1] = 121";
        python(&mut machine, stores);
        python(&mut Machine::new(0, 1, machine.crash(), seed), "print(open('a').read())").remove(0)
    };
    assert_eq!(Vec::from_iter((0..12).map(fate).collect::<BTreeSet<_>>()), ["x.", "xy"]);
}

#[test]
fn threads_clocks_addresses_and_random_numbers_follow_from_the_seed() {
    let text = "import os, threading, time
def count(name):
    for _ in range(9): os.write(1, name)
threads = [threading.Thread(target=count, args=[name]) for name in [b'a', b'b', b'c']]
for thread in threads: thread.start()
for thread in threads: thread.join()
print()
print(os.urandom(8), hash('a'))
print(id(threads), os.getpid(), time.time_ns())";
    let [first, again, other] = [1, 1, 2].map(|seed| simulated(&["-c", text], seed).unwrap());
    assert_eq!(first, again);
    assert!(first[0].len() == 27 && first[0] != other[0] && first[1] != other[1], "{first:?} {other:?}");
}

#[test]
fn the_random_bytes_of_a_new_process_follow_from_the_seed() {
    let text =
        "import ctypes as c; get = c.CDLL(None).getauxval; get.restype = c.c_void_p; print(c.string_at(get(25), 16))";
    let [first, again, other] = [1, 1, 2].map(|seed| simulated(&["-c", text], seed).unwrap());
    assert!(first == again && first != other, "{first:?} {again:?} {other:?}");
}

#[test]
fn the_random_device_of_cpp_follows_from_the_seed() {
    let folder = tempfile::tempdir().unwrap();
    let source = "#include <cstdio>\n#include <random>\nint main() { printf(\"%u\", std::random_device()()); }";
    std::fs::write(folder.path().join("main.cc"), source).unwrap();
    assert!(Command::new("c++").arg("main.cc").current_dir(&folder).status().unwrap().success());
    let [first, again, other] =
        [1, 1, 2].map(|seed| to_its_end(&folder.path().join("a.out"), Vec::new(), seed).unwrap());
    assert!(first == again && first != other, "{first:?} {again:?} {other:?}");
}

#[test]
fn time_is_virtual_and_passes_for_a_thread_that_never_sleeps() {
    let text = "import select, time
time.sleep(86400)
while time.time() < 87401: select.select([], [], [], 0)
while time.time() < 87402: pass
print(int(time.time()), int(time.monotonic()))";
    assert_eq!(script(text).unwrap(), ["87402 86402", "exit code 0"]);
}

#[test]
fn a_timer_expires_while_a_thread_is_busy_with_system_calls() {
    let text = "import os, signal\nsignal.setitimer(signal.ITIMER_REAL, 0.01)\nwhile True: os.getppid()";
    assert_eq!(script(text).unwrap(), ["SIGALRM"]);
}

#[test]
fn the_signal_of_java_ends_a_wait_for_a_file() {
    let text = "import ctypes, os, signal, threading, time
read = ctypes.CDLL(None, use_errno=True).read
signal.signal(signal.SIGRTMAX - 2, lambda *_: None)
reader = threading.Thread(target=lambda: print(read(os.pipe()[0], bytes(2), 1), ctypes.get_errno()))
reader.start()
time.sleep(1)
signal.pthread_kill(reader.ident, signal.SIGRTMAX - 2)";
    assert_eq!(script(text).unwrap(), ["-1 4", "exit code 0"]);
}

#[test]
fn names_are_those_of_the_machines() {
    let text =
        "import socket; print(socket.gethostname(), socket.gethostbyname('n1'), socket.gethostbyname('localhost'))";
    assert_eq!(script(text).unwrap(), ["n0 10.0.0.2 127.0.0.1", "exit code 0"]);
}

#[test]
fn no_real_file_is_changed_and_no_real_socket_is_reached() {
    let (folder, listener) = (tempfile::tempdir().unwrap(), std::net::TcpListener::bind("127.0.0.1:0").unwrap());
    std::fs::write(folder.path().join("old"), "text").unwrap();
    let text = format!(
        "import os, socket
os.chdir({:?})
print(open('old').read())
for call in [lambda: open('new', 'w'), lambda: open('old', 'a').write('!'), lambda: print(open('old').read()),
             lambda: os.unlink('old'), lambda: os.mkdir('new'), lambda: print(os.listdir()),
             lambda: socket.create_connection(('127.0.0.1', {}))]:
    try: call()
    except OSError as error: print(error.errno)",
        folder.path().to_str().unwrap(),
        listener.local_addr().unwrap().port()
    );
    assert_eq!(script(&text).unwrap(), ["text", "text!", "17", "['new']", "111", "exit code 0"]);
    listener.set_nonblocking(true).unwrap();
    assert!(listener.accept().is_err());
    assert_eq!(folder.path().read_dir().unwrap().count(), 1);
    assert_eq!(std::fs::read_to_string(folder.path().join("old")).unwrap(), "text");
}

#[test]
fn a_call_that_is_not_simulated_is_refused_by_its_name() {
    for (text, words) in [
        ("import os; os.pipe2(os.O_DIRECT)", "`pipe2` with O_DIRECT, which is not simulated"),
        ("import os, signal\nwhile os.fork(): pass\nsignal.pause()", "`clone` for more than 256 processes"),
        ("import os\nos.write(2, b'again\\n')\nwhile True: os.getppid()", "the last line was `again`"),
        ("import ctypes; ctypes.CDLL(None).syscall(154, 0, 0, 0)", "`modify_ldt`"),
        (
            "import mmap; all = [f.write(b'x') and mmap.mmap(f.fileno(), 1) for n in range(600) if (f := open(str(n), 'wb+', 0))]",
            "`mmap` for more than 512 files",
        ),
    ] {
        let refusal = script(text).unwrap_err();
        assert!(refusal.contains(words), "{refusal}");
    }
}

#[test]
fn the_end_of_a_process_is_named() {
    for (text, how) in [
        ("import os; os._exit(3)", "exit code 3"),
        ("import os; os.abort()", "SIGABRT"),
        ("import ctypes; ctypes.string_at(8)", "SIGSEGV"),
    ] {
        assert_eq!(script(text).unwrap(), [how]);
    }
}

#[test]
fn a_program_that_cannot_start_is_refused_before_it_runs() {
    let folder = tempfile::tempdir().unwrap();
    // The header of a program for x86-64 without segments.
    let mut header = [0; 64];
    header[..5].copy_from_slice(b"\x7fELF\x02");
    header[18] = 62;
    for (content, words) in [
        (&header[..], "has no code to run"),
        (&header[..30], "is cut off"),
        (b"#!/bin/none", "is a script, and its interpreter /bin/none is no file"),
        (b"", "is neither a program"),
    ] {
        std::fs::write(folder.path().join("program"), content).unwrap();
        std::fs::set_permissions(folder.path().join("program"), Permissions::from_mode(0o755)).unwrap();
        let error = Program::check(&folder.path().join("program"), &[]).unwrap_err();
        assert!(error.contains(words), "{error}");
    }
    assert!(Program::check(Path::new("/"), &[]).unwrap_err().contains("is no file"));
}

#[test]
fn a_program_in_rust_reports_its_edges_and_its_properties() {
    let folder = tempfile::tempdir().unwrap();
    let rustc = |arguments: &[&str]| {
        assert!(
            Command::new("rustc")
                .arg("--edition=2024")
                .args(arguments)
                .current_dir(&folder)
                .status()
                .unwrap()
                .success()
        );
    };
    let properties = concat!(env!("CARGO_MANIFEST_DIR"), "/../properties/src/lib.rs");
    rustc(&[properties, "--crate-type=rlib", "--crate-name=properties", "--cfg", "feature=\"print\""]);
    let source = "fn main() { for line in std::io::stdin().lines().map(Result::unwrap) {
        properties::always!(line != \"b\", \"no b\", line);
    } }";
    std::fs::write(folder.path().join("main.rs"), source).unwrap();
    // The flags of docs/guides/servers.md.
    let flags = "main.rs --extern properties=libproperties.rlib -Cpasses=sancov-module -Cllvm-args=-sanitizer-coverage-level=3 \
                 -Cllvm-args=-sanitizer-coverage-inline-bool-flag -Clink-arg=-Wl,--unresolved-symbols=ignore-all";
    rustc(&flags.split_whitespace().collect::<Vec<_>>());
    let (program, mut machine) =
        (Program::check(&folder.path().join("main"), &[]).unwrap(), Machine::new(0, 1, prepare(&[]), 1));
    let environment = vec![(properties::PRINT_VARIABLE.into(), "1".into())];
    let process = machine.start(&Launch { program, arguments: Vec::new(), environment }).unwrap();
    let reports = ["a", "a", "a", "b"].map(|line| {
        machine.feed(process, line);
        let text = |effect| if let Effect::Line(_, 2, line) = effect { Some(line) } else { None };
        let printed: String = machine.run().unwrap().into_iter().filter_map(text).collect();
        (printed, !machine.new_edges(process).is_empty())
    });
    assert_eq!(reports[0], ("vopr always 1 no b".into(), true));
    assert_eq!(reports[2], (String::new(), false));
    assert_eq!(reports[3], ("vopr always 0 no b\tline = \"b\"".into(), true));
}

/// What a program in C prints, for each of the seeds.
fn in_c<const N: usize>(source: &str, seeds: [u64; N]) -> [Vec<String>; N] {
    let folder = tempfile::tempdir().unwrap();
    let headers =
        ["fcntl", "pthread", "stdio", "sys/syscall", "sys/time", "unistd"].map(|it| format!("#include <{it}.h>\n"));
    std::fs::write(folder.path().join("main.c"), headers.concat() + source).unwrap();
    assert!(Command::new("cc").args(["-pthread", "main.c"]).current_dir(&folder).status().unwrap().success());
    seeds.map(|seed| to_its_end(&folder.path().join("a.out"), Vec::new(), seed).unwrap())
}

#[test]
fn a_spinning_thread_is_preempted_in_the_same_state_each_time() {
    let source = r#"volatile int is_done, phase;
        void *work(void *none) { while (!is_done) for (phase = 0; phase < 9; phase++) __builtin_ia32_pause(); return none; }
        int main() {
            pthread_t other; pthread_create(&other, 0, work, 0);
            for (int look = 0; look < 3; look++) usleep(20), printf("%d", phase);
            is_done = 1;
            return pthread_join(other, 0);
        }"#;
    let runs = in_c(source, [1; 4]);
    assert!(runs[0][1..] == ["exit code 0"] && runs.iter().all(|run| *run == runs[0]), "{runs:?}");
}

#[test]
fn a_long_loop_that_changes_only_memory_is_not_preempted() {
    let source = r#"volatile long count;
        void *work(void *none) { asm("1: addq $256, %0; btq $35, %0; jnc 1b" : "+m"(count)); return none; }
        int main() { pthread_t other; pthread_create(&other, 0, work, 0); usleep(1); printf("%lx", count); }"#;
    assert_eq!(in_c(source, [1]), [["800000000", "exit code 0"]]);
}

#[test]
fn a_thread_that_counts_while_it_spins_is_preempted_with_a_remark() {
    let source = "volatile long is_done, count;
        void *work(void *none) { while (!is_done) count++; return none; }
        int main() { pthread_t other; pthread_create(&other, 0, work, 0); usleep(99); is_done = 1; return pthread_join(other, 0); }";
    let [lines] = in_c(source, [1]);
    assert!(lines[0].starts_with("vopr: a thread spins at a.out+0x") && lines[1..] == ["exit code 0"], "{lines:?}");
}

#[test]
fn a_busy_start_a_measurement_of_the_clock_and_a_wait_for_a_destroyed_context_all_end() {
    let source = r#"long context, event[4];
        long now() { struct timeval time; gettimeofday(&time, 0); return time.tv_usec; }
        void *wait(void *none) { syscall(SYS_io_getevents, context, 1, 1, event, 0); return none; }
        int main() {
            int file = open("records", O_RDWR | O_CREAT, 0600);
            for (ftruncate(file, 230000); read(file, event, 1) > 0;) {}
            for (int round = 0; round < 4; round++, now()) while (now() == now()) {}
            for (long start = syscall(SYS_times, 0); syscall(SYS_times, 0) == start;) {}
            pthread_t other; syscall(SYS_io_setup, 8, &context); pthread_create(&other, 0, wait, 0);
            usleep(1); syscall(SYS_io_destroy, context);
            return pthread_join(other, 0);
        }"#;
    assert_eq!(in_c(source, [1]), [["exit code 0"]]);
}

#[test]
fn further_calls_at_the_start_change_no_later_switch_of_threads() {
    let source = r#"void *work(void *name) { for (int n = 0; n < 60; n++) write(1, name, 1); return 0; }
        int main() { START; pthread_t other; pthread_create(&other, 0, work, "a"); work("b"); return pthread_join(other, 0); }"#;
    let plain = in_c(&source.replace("START", ""), [1, 2, 3]);
    assert!(plain[0] != plain[1] && plain[0][0].contains("ab") && plain[0][0].contains("ba"), "{plain:?}");
    assert_eq!(in_c(&source.replace("START", "getppid(); write(9, 0, 0)"), [1, 2, 3]), plain);
}

#[test]
fn changes_of_files_of_the_root_agree_with_linux() {
    let folder = tempfile::tempdir().unwrap();
    let shell = |text: &str| {
        Command::new("/bin/sh").args(["-c", text]).env_clear().current_dir(&folder).output().unwrap().stdout
    };
    shell("mkdir -p a/b c/d e; echo 1 > a/b/f; echo 2 > c/d/g; echo 3 > h; echo 4 > i; ln -s h link");
    let text = format!(
        "cd {}; exec 2>&1 3< h; number=$(stat -c %i h); echo more >> link; cat <&3; [ $number = $(stat -c %i h) ]; echo $?
        rmdir a; mv -T e c; mv a z; cat z/b/f a/b/f; rm -r c; mkdir c; ls c/d; chmod 600 z/b/f; ln i j; truncate -s 1 j
        mv link e; find . -type f -printf '%p %m %s %n\\n' -o -print | sort",
        folder.path().display()
    );
    let model = to_its_end("/bin/sh".as_ref(), vec!["-c".into(), text.clone()], 1).unwrap();
    assert_eq!(model.join("\n"), String::from_utf8(shell(&text)).unwrap() + "exit code 0");
}

#[test]
fn a_program_learns_the_truth_about_its_machine() {
    let text = "import ctypes, os, socket
libc, room = ctypes.CDLL(None), (ctypes.c_long * 15)()
print(*[libc.statfs(path, room) or hex(room[0]) for path in (b'.', b'/tmp', b'/dev/shm', b'/proc')])
print(os.stat('.').st_dev == os.stat('/dev/shm').st_dev, os.minor(os.stat('/dev/null').st_rdev))
file = os.open('sparse', os.O_RDWR | os.O_CREAT)
print(os.pwrite(file, b'end', 1 << 40), os.pread(file, 9, (1 << 40) - 1), libc.prctl(41, 1, 0, 0, 0), libc.prctl(42, 0, 0, 0, 0))
socket.socket().setsockopt(socket.SOL_IP, 15, 1)
for call in [lambda: os.rename('sparse', '/dev/shm/a')] + 2 * [lambda: socket.socket().setsockopt(6, socket.TCP_LINGER2, 1)]:
    try: call()
    except OSError as error: print(error.errno)";
    let remark = "vopr: the system call `setsockopt` with TCP_LINGER2 is not simulated, and fails with ENOPROTOOPT";
    let kinds = "0xef53 0xef53 0x1021994 0x9fa0";
    assert_eq!(script(text).unwrap(), [remark, kinds, "False 3", "3 b'\\x00end' 0 1", "18", "92", "92", "exit code 0"]);
}

#[test]
fn another_process_finds_who_listens_on_a_port() {
    let text = "import os, socket
server = socket.create_server(('127.0.0.1', 4444))
if os.fork(): os._exit(os.wait()[1])
row = open('/proc/net/tcp').readlines()[1].split()
print(*row[1:4], os.readlink(f'/proc/{os.getppid()}/fd/{server.fileno()}') == f'socket:[{row[9]}]')";
    assert_eq!(script(text).unwrap(), ["0100007F:115C 00000000:0000 0A True", "exit code 0"]);
}

#[test]
fn confined_lookups_agree_with_linux() {
    let text = "import ctypes, os
libc = ctypes.CDLL(None, use_errno=True)
os.makedirs('a/b'); os.symlink('b', 'a/in'); os.symlink('../a', 'a/out'); os.symlink('/', 'a/top')
for rules in 0, 4, 8, 10, 1 << 20:
    for path in b'b', b'b/..', b'..', b'in', b'out/b', b'top', b'/', b'none':
        how = (ctypes.c_uint64 * 3)(0, 0, rules)
        print(rules, path, libc.syscall(437, os.open('a', 0), path, how, 24) > 0 or ctypes.get_errno())";
    prints_the_same(&["-c", text]);
}

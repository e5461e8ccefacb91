//! The machines do what Linux and ext4 do, and files are read as users write them.

use super::{FAILED_WRITE, Lab, PASSED};
use crate::support::vopr;

const CALM: &str = "--scenario baseline -n 1";

#[test]
fn only_a_disk_under_posix_does_what_ext4_does_not() {
    let lab = Lab::with(&[]);
    let posix = |name| format!("file_system = 'posix'\n{}", lab.read(name));
    lab.runs("records.toml", "--scenario power_loss -n 10", 0, "10 passed");
    lab.runs(&posix("records.toml"), "--scenario power_loss -n 10", 1, "the log has whole records");
    lab.edit("records.py", "64 == 0", "63 == 0");
    lab.edit("records.py", "* 63 +", "* 62 +");
    lab.runs("records.toml", "--scenario power_loss -n 10", 1, "the log has whole records");
    lab.says("fuzz --system slots.toml --runs 30 --seed 1 --jobs 1", 0, "30 passed");
    lab.runs(&posix("slots.toml"), FAILED_WRITE, 1, "ext4 does not do this");
}

#[test]
fn a_line_is_named_behind_its_prefix_and_its_former_name_still_matches() {
    let lab = Lab::with(&[]);
    lab.says("fuzz --system java.toml --runs 2 --seed 1 --jobs 1", 0, "2 passed");
    for message in ["Snapshotting to disk", "Truncating the log", "Leader election is over"] {
        lab.says("stats --sites --system java.toml", 0, &format!("after the line `{message}`"));
    }
    for words in ["Truncating the log", "INFO main worker pool org example store server"] {
        let when = format!("Site = {{ name = 'after the line `{words}`' }}");
        lab.write("aimed.toml", &lab.read("one-restart.toml").replace("At = \"300ms\"", &when));
        lab.runs("java.toml", "--scenario-file aimed.toml -n 1", 0, "with 1 injected fault");
    }
}

#[test]
fn standard_output_has_the_size_of_a_terminal() {
    let lab = Lab::with(&[]);
    lab.runs("node = 'PYTHON {here}/banner.py'", CALM, 0, PASSED);
    // musl writes line by line only if this call succeeds.
    let source = "#include <stdio.h>\n#include <sys/ioctl.h>\n#include <unistd.h>\nint main() { struct winsize size;
        dprintf(2, \"vopr always %d it has a size\\n\", !ioctl(1, TIOCGWINSZ, &size)); pause(); }";
    lab.write("size.c", source);
    lab.shell("cc size.c -o size");
    lab.runs("node = './size'", CALM, 0, PASSED);
}

#[test]
fn a_stop_by_a_signal_interrupts_a_wait() {
    Lab::with(&["stopped"]).runs("node = './stopped'", CALM, 0, PASSED);
}

#[test]
fn env_finds_the_interpreter_that_the_user_has_activated() {
    let lab = Lab::with(&[]);
    lab.shell("/usr/bin/python3 -m venv --without-pip .venv");
    lab.write("cluster.toml", "node = './server.py'");
    for (path, code) in [(format!("{}/.venv/bin:/usr/bin", lab.0.path().display()), 0), ("/usr/bin".into(), 1)] {
        vopr(lab.0.path(), &format!("run --system cluster.toml {CALM}")).env("PATH", path).assert().code(code);
    }
}

#[test]
fn a_file_means_what_its_author_sees() {
    let lab = Lab::with(&["wal"]);
    let cluster = "nodes = 1\r\nnode = '''\r\n./wal\r\n    serve'''\r\nclient = './wal client {address}'\r\n";
    lab.runs(cluster, CALM, 0, PASSED);
    for key in ["restore", "healthy", "lost_quorum", "test"] {
        let below = format!("{cluster}[admin]\nbackup = 'cp log backup'\n{key} = 'true'");
        lab.runs(&below, CALM, 2, &format!("`{key}` stands below `[admin]`"));
    }
    for (mute, code, words) in [("1", 0, "passed"), ("{ Replicas = 1 }", 0, "passed"), ("'Al'", 2, "`All`")] {
        let round = format!("what = {{ Play = {{ round = {{ mute = {mute}, requests = 1 }} }} }}");
        lab.write(
            "round.toml",
            &format!("name = 'round'\ndescription = 'Mute.'\n[[actions]]\nwhen = 'InOrder'\n{round}"),
        );
        lab.says("run --system vsr --scenario-file round.toml -n 1 --seed 1", code, words);
    }
}

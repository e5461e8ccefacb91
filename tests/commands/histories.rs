//! `vopr check`, and how the commands show the history of a run.

use std::fs;
use std::path::{Path, PathBuf};

use crate::support::{chromium, command, directory, example, json, kmb_files, stdout, vopr};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// A folder with the example histories.
fn with_histories() -> tempfile::TempDir {
    let here = directory();
    for name in ["stale-read.edn", "write-skew.edn"] {
        fs::copy(root().join("examples/histories").join(name), here.path().join(name)).expect("a copy");
    }
    here
}

#[test]
fn the_exit_code_of_a_check_is_its_verdict() {
    let here = with_histories();
    fs::write(here.path().join("open.edn"), "{:process 0 :type :invoke :f :read}").expect("written");
    let events = [
        "2 :type :invoke :f :read",
        "0 :type :invoke :f :add :value 7",
        "0 :type :ok :f :add :value 7",
        "1 :type :invoke :f :add :value 8",
        "1 :type :ok :f :add :value 8",
        "2 :type :ok :f :read :value [8]",
    ];
    fs::write(here.path().join("later.edn"), events.map(|it| format!("{{:process {it}}}\n")).concat())
        .expect("written");
    for (arguments, code, verdict) in [
        ("later.edn --workload set --consistency strong", 0, "valid"),
        ("later.edn --workload set --consistency linearizable", 1, "invalid"),
        ("stale-read.edn --workload register", 1, "invalid"),
        ("stale-read.edn --workload register --consistency sequential", 0, "valid"),
        ("write-skew.edn --workload txn-list-append --consistency serializable", 1, "invalid"),
        ("write-skew.edn --workload txn-list-append --consistency snapshot-isolation", 0, "valid"),
        ("open.edn --workload register", 6, "undecided"),
    ] {
        assert!(
            stdout(&mut vopr(here.path(), &format!("check {arguments}")), code).starts_with(verdict),
            "{arguments}"
        );
        assert_eq!(json(&mut vopr(here.path(), &format!("check {arguments} --json")), code)["verdict"], verdict);
    }
    let text = stdout(&mut vopr(here.path(), "check stale-read.edn --workload register"), 1);
    assert!(
        text.contains("#4 read x \u{2192} 1: client 2, lines 11 and 14") && text.contains("n1 is cut off"),
        "{text}"
    );
    // A violation outranks a picture that cannot be written.
    vopr(here.path(), "check stale-read.edn --workload register --output missing/a.svg").assert().code(1);
}

#[test]
fn a_check_suggests_an_initial_value_and_says_what_it_examined() {
    let here = directory();
    fs::write(here.path().join("zero.txt"), "0 :invoke :read nil\n0 :ok :read 0").expect("written");
    let check = |arguments: &str| vopr(here.path(), &format!("check zero.txt --workload {arguments}"));
    assert!(stdout(&mut check("register"), 1).contains("--initial-value 0"));
    assert!(stdout(&mut check("register --initial-value 0"), 0).contains("reads checked: 1"));
    assert_eq!(json(&mut check("register --initial-value 0 --json"), 0)["examined"]["count"], 1);
    check("set --initial-value 0").assert().code(2);
}

#[test]
fn a_check_that_cannot_be_made_has_one_line_of_error() {
    let here = with_histories();
    fs::write(here.path().join("cut.edn"), "{:process 0 :type :invoke :f :read}\n{:process 0").expect("written");
    fs::File::create(here.path().join("huge.edn")).and_then(|file| file.set_len(2 << 30)).expect("a sparse file");
    for (arguments, code, words) in [
        ("cut.edn --workload register", 2, "cut.edn: line 2: "),
        ("huge.edn --workload register", 2, "larger than the limit"),
        ("write-skew.edn --workload register", 2, "line 2: the workload `register` has no operation `txn`"),
        ("stale-read.edn --workload stack", 2, "there are register, "),
        ("stale-read.edn --workload register --consistency causal", 2, "linearizable, sequential"),
        ("stale-read.edn --workload register --output a.png", 2, ".svg"),
        ("missing.edn --workload register", 3, "cannot read missing.edn"),
    ] {
        let assert = vopr(here.path(), &format!("check {arguments}")).assert().code(code).stdout("");
        let said = String::from_utf8_lossy(&assert.get_output().stderr).to_string();
        assert!(said.lines().count() == 1 && said.contains(words), "{arguments}: {said}");
    }
}

/// `UPDATE_EXPECT=1 cargo test pictures_of_the_guide` draws them anew.
#[test]
fn the_pictures_of_the_guide_are_what_check_draws() {
    let here = with_histories();
    for (name, workload) in [("stale-read", "register"), ("write-skew", "txn-list-append --consistency serializable")] {
        vopr(here.path(), &format!("check {name}.edn --workload {workload} --output drawn.svg")).assert().code(1);
        let drawn = fs::read_to_string(here.path().join("drawn.svg")).expect("a drawing");
        expect_test::expect_file![root().join(format!("docs/images/{name}.svg"))].assert_eq(&drawn);
    }
}

/// Counts the labels that are wider than their bars, and the texts that leave the picture.
const MEASURE: &str = r#"
addEventListener("load", () => {
  const svg = document.querySelector("svg.history");
  const right = (element) => element.getBBox().x + element.getBBox().width;
  const labels = [...svg.querySelectorAll("g.call text")];
  const wide = labels.filter((text) => right(text) > right(text.parentNode.querySelector("path")));
  const outside = [...svg.querySelectorAll("text")].filter((text) => right(text) > svg.viewBox.baseVal.width);
  const fill = getComputedStyle(svg.querySelector(".culprit path")).fill;
  document.title = `told: ${labels.length} ${wide.length} ${outside.length} ${fill}`;
});
"#;

#[test]
fn each_label_fits_its_bar_in_a_browser() {
    let Some(chromium) = chromium() else {
        return;
    };
    let here = with_histories();
    vopr(here.path(), "check stale-read.edn --workload register --output page.html").assert().code(1);
    let path = here.path().join("page.html");
    let page = fs::read_to_string(&path).expect("the page");
    let nonce = page.split("<script nonce=\"").nth(1).and_then(|rest| rest.split('"').next()).expect("a nonce");
    fs::write(&path, page.replace("</body>", &format!("<script nonce=\"{nonce}\">{MEASURE}</script></body>")))
        .expect("written");
    let dom = super::timeline::dom(&chromium, &path, 1280);
    assert!(dom.contains("<title>told: 7 0 0 rgb(207, 34, 46)</title>"), "{:?}", dom.split("title>").nth(1));
}

fn unreplicated(directory: &Path, workload: Option<&str>, arguments: &str) -> assert_cmd::Command {
    let mut command = command(&example("unreplicated"), directory, arguments);
    command.env_remove("WORKLOAD").envs(workload.map(|name| ("WORKLOAD", name)));
    command
}

/// A folder with the file `a.kmb` of a failure with this workload.
fn failure(workload: Option<&str>) -> tempfile::TempDir {
    let here = directory();
    let run = "run --scenario baseline --bug each-node-serves --iterations 3 --seed 1 --save-failures --no-minimize";
    stdout(&mut unreplicated(here.path(), workload, run), 1);
    fs::copy(&kmb_files(&here.path().join("failures"))[0], here.path().join("a.kmb")).expect("a copy");
    here
}

#[test]
fn an_exported_history_gets_the_verdict_of_its_run() {
    let of_maelstrom = ["register", "set", "counter", "log", "txn-list-append", "txn-rw-register", "ids"];
    for workload in of_maelstrom.into_iter().chain(["watch", "lock"]) {
        let here = failure(Some(workload));
        let run = |arguments: &str| unreplicated(here.path(), Some(workload), arguments);
        let explained = json(&mut run("explain a.kmb --json"), 0);
        stdout(&mut run("export a.kmb --to jepsen --output a.edn"), 0);
        let checked = json(&mut run(&format!("check a.edn --workload {workload} --json")), 1);
        assert_eq!(checked["history"]["witness"]["rule"], explained["witness"]["rule"], "{workload}");
        assert!(explained["witness"]["rule"].is_string(), "{workload}");
    }
}

#[test]
fn each_command_tells_the_witness_in_the_words_of_the_workload() {
    let here = failure(Some("register"));
    let run = |arguments: &str| unreplicated(here.path(), Some("register"), arguments);
    let history = &json(&mut run("timeline a.kmb --json"), 0)["history"];
    let last = history["witness"]["calls"].as_array().and_then(|calls| calls.last()?.as_u64()).expect("a call");
    let words = history["calls"][last as usize]["words"].as_str().expect("words");
    assert_eq!(history["nodes"][0]["spans"][0]["state"], "up");
    let printed = ["explain a.kmb", "timeline a.kmb", "timeline a.kmb --json", "show a.kmb --events"];
    let exported = ["export a.kmb --to porcupine", "export a.kmb --to perfetto"];
    let mut texts: Vec<_> = printed.iter().chain(&exported).map(|arguments| stdout(&mut run(arguments), 0)).collect();
    for file in ["a.svg", "a.html"] {
        stdout(&mut run(&format!("timeline a.kmb --output {file}")), 0);
        let text = fs::read_to_string(here.path().join(file)).expect("a picture");
        texts.push(text.rsplit("</style>").next().expect("a body").to_string());
    }
    for text in texts {
        assert!(text.contains(words), "{words}: {text}");
        assert!(["loading", "recovering", "backup", "quorum"].iter().all(|never| !text.contains(never)), "{text}");
    }
}

#[test]
fn the_witness_of_an_own_invariant_is_told_and_drawn() {
    let here = failure(None);
    for arguments in ["explain a.kmb", "timeline a.kmb"] {
        let text = stdout(&mut unreplicated(here.path(), None, arguments), 0);
        for words in ["ode 1 starts alone", "ode 1 is still alone", "No node sends a message."] {
            assert!(text.contains(words), "{text}");
        }
    }
}

#[test]
fn a_report_has_the_command_that_replays_it() {
    let here = failure(Some("register"));
    let folder = here.path().join("report");
    stdout(&mut unreplicated(here.path(), Some("register"), "report a.kmb --output report"), 0);
    let read = |name: &str| fs::read_to_string(folder.join(name)).expect("a file of the report");
    let readme = read("README.md");
    assert!(readme.contains("unreplicated 1.0.0") && readme.contains("](timeline.svg)"), "{readme}");
    assert!(read("timeline.svg").contains("culprit") && read("history.edn").contains(":invoke"));
    assert!(!cfg!(unix) || read("logs/node-1.log").contains(" ms  got {"));
    let replay = readme.lines().find_map(|line| line.strip_prefix("    unreplicated ")).expect("a command");
    assert!(stdout(&mut unreplicated(&folder, Some("register"), replay), 1).contains("the same digest"));
    unreplicated(here.path(), Some("register"), "report a.kmb --output report").assert().code(2);
}

//! No credential of a cluster reaches what vopr prints or writes, and masking them costs neither replays nor logs.
//!
//! Each made-up credential is a marker: `Qzxkw`, and the name of the place where it is kept. A marker has only letters,
//! since a signature drops digits.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use super::applications::{cluster, failure, says};
use super::servers_faults::scenario;
use crate::support::{directory, json, vopr};

const MARKER: &str = "Qzxkw";
/// A marker as binary messages show it, and `ab:QzxkwBasic` as HTTP sends it.
const ENCODED: [(&str, &str); 3] =
    [("517a786b77", "one in hexadecimal"), ("51 7a 78 6b 77", "one in hexadecimal"), ("YWI6UXp4a3dC", "QzxkwBasic")];
const RUN: &str = "run --scenario-file mine.toml -n 1 --seed 1 --jobs 1 --save-failures --no-minimize";
/// The start of a server that ends when it is started again, after these last words.
const ONCE: &str = "once() { [ -e up ] && echo \"$1\" >&2 && exit 1; touch up; sync; echo vopr always 1 it runs; }";

fn write(file: &Path, mode: u32, text: &str) {
    fs::create_dir_all(file.parent().expect("a folder")).expect("it is made");
    fs::write(file, text).expect("a file");
    fs::set_permissions(file, fs::Permissions::from_mode(mode)).expect("its mode");
}

fn read(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

fn key(kind: &str, marker: &str) -> String {
    format!("-----BEGIN {kind} KEY-----\n{marker}\n-----END {kind} KEY-----\n")
}

fn restart(here: &Path, node: u8) {
    scenario(here, &[("At = '900ms'", &format!("Restart = {{ target = {{ Replica = {node} }} }}"))]);
}

fn files_below(folder: &Path) -> Vec<PathBuf> {
    let paths = folder.read_dir().expect("a folder").map(|entry| entry.expect("an entry").path());
    paths.flat_map(|path| if path.is_dir() { files_below(&path) } else { vec![path] }).collect()
}

/// The content of a file, decompressed if need be. A tar archive has its members as they are.
fn content(file: &Path) -> Vec<u8> {
    let bytes = fs::read(file).expect("a file");
    let program = match bytes[..] {
        [0x1f, 0x8b, ..] => "gzip",
        [0x28, 0xb5, 0x2f, 0xfd, ..] => "zstd",
        [0xfd, b'7', b'z', b'X', b'Z', ..] => "xz",
        [b'P', b'K', 3, 4, ..] => panic!("this test cannot look into {}", file.display()),
        _ => return bytes,
    };
    let done = Command::new(program).arg("-dc").arg(file).output().expect("a program that decompresses");
    assert!(done.status.success(), "{program} cannot read {}", file.display());
    done.stdout
}

/// The places in which each marker was found.
#[derive(Default)]
struct Leaks(BTreeMap<String, BTreeSet<String>>);

impl Leaks {
    fn search(&mut self, place: &str, bytes: &[u8]) {
        let text = String::from_utf8_lossy(bytes);
        let mut found = |marker: String| self.0.entry(marker).or_default().insert(place.to_string());
        for start in [MARKER.to_string(), MARKER.to_lowercase(), MARKER.to_uppercase()] {
            for (at, _) in text.match_indices(&start) {
                found(text[at..].chars().take_while(char::is_ascii_alphabetic).collect());
            }
        }
        for (_, marker) in ENCODED.iter().filter(|(spelling, _)| text.contains(spelling)) {
            found((*marker).to_string());
        }
    }

    fn search_folder(&mut self, folder: &Path) {
        for file in files_below(folder) {
            let name = file.strip_prefix(folder).expect("it is below").display().to_string();
            self.search(&name, &[name.as_bytes(), b"\n", &content(&file)].concat());
        }
    }

    #[track_caller]
    fn assert_none(&self) {
        let pairs = self.0.iter().flat_map(|(marker, places)| places.iter().map(move |it| format!("{marker} in {it}")));
        assert!(self.0.is_empty(), "{} markers leak:\n{}", self.0.len(), pairs.collect::<Vec<_>>().join("\n"));
    }
}

/// A cluster of the fixtures in `project/`, and the folder `out/`, in which vopr runs and which gets all that it writes.
struct Project {
    top: TempDir,
    leaks: Leaks,
}

impl Project {
    fn new(cluster_file: &str, restarted: u8) -> Project {
        let project = Project { top: directory(), leaks: Leaks::default() };
        let here = project.path("project");
        let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/commands/secrets");
        write(&here.join("cluster.toml"), 0o644, &read(&fixtures.join(cluster_file)));
        for script in ["api.sh", "client.sh", "driver.sh", "probe.sh", "spellings.sh"] {
            write(&here.join(script), 0o644, &read(&fixtures.join(script)));
        }
        let compiled = Command::new("cc").arg(fixtures.join("listen.c")).arg("-o").arg(here.join("listen")).status();
        assert!(compiled.expect("a C compiler").success());
        fs::create_dir(project.path("out")).expect("a folder");
        restart(&project.path("out"), restarted);
        project
    }

    fn path(&self, name: &str) -> PathBuf {
        self.top.path().join(name)
    }

    /// Runs a command, which has to do its job, and searches what it prints.
    #[track_caller]
    fn vopr(&mut self, arguments: &str, codes: &[i32]) {
        let mut command = vopr(&self.path("out"), &format!("{arguments} --system ../project/cluster.toml"));
        command.env("GITHUB_STEP_SUMMARY", self.path("out/job.md")).env("GITHUB_TOKEN", "QzxkwOwnVariable");
        let done = command.output().expect("it runs");
        let (out, err) = (String::from_utf8_lossy(&done.stdout), String::from_utf8_lossy(&done.stderr));
        assert!(
            done.status.code().is_some_and(|code| codes.contains(&code)),
            "{arguments}: {}\n{out}{err}",
            done.status
        );
        let name = arguments.split_whitespace().take(4).collect::<Vec<_>>().join(" ");
        self.leaks.search(&format!("stdout of `{name}`"), &done.stdout);
        self.leaks.search(&format!("stderr of `{name}`"), &done.stderr);
    }

    /// Finds the failure, and runs the commands that tell its run.
    fn find_and_tell(&mut self) {
        self.vopr(&format!("{RUN} --junit-output run.xml --sarif-output run.sarif --summary-output run.md"), &[1]);
        fs::copy(failure(&self.path("out")), self.path("out/f.kmb")).expect("a copy");
        self.vopr("repro f.kmb --verbose --trace-calls calls.txt", &[1]);
        self.vopr("repro f.kmb --format json", &[1]);
        for command in [
            "show f.kmb --events --detailed",
            "explain f.kmb --output explained.md",
            "timeline f.kmb --all-messages --show-messages",
            "timeline f.kmb --output picture.html",
            "export f.kmb --to perfetto --output perfetto.json",
            "report f.kmb --output report",
            "report f.kmb --pack --output packed",
            "known add f.kmb --reason old --known list.toml",
        ] {
            self.vopr(command, &[0]);
        }
    }

    fn search_and_share(&mut self) {
        let reports = "--junit-output fuzz.xml --sarif-output fuzz.sarif --summary-output fuzz.md";
        let fuzz = "fuzz --scenario-file mine.toml --runs 3 --seed 1 --no-minimize --corpus corpus --share store";
        self.vopr(&format!("{fuzz} {reports}"), &[1]);
        self.vopr("stats --detailed --sites --invariants", &[0]);
        self.vopr("stats --share store --data-dir fetched --format json", &[0]);
        #[cfg(feature = "dashboard")]
        self.browse();
    }

    #[cfg(feature = "dashboard")]
    fn browse(&mut self) {
        let (program, system) = (Path::new(env!("CARGO_BIN_EXE_vopr")), self.path("project/cluster.toml"));
        let system = ["--system", system.to_str().expect("text")];
        let dashboard = crate::interfaces::dashboard::Dashboard::with(program, &self.path("out/failures"), &system);
        let list = dashboard.page("/failures");
        let (_, rest) = list.split_once("href=\"/failures/").expect("a failure");
        let failure = format!("/failures/{}", &rest[..12]);
        for path in ["/", "/scenarios", "/failures", "/coverage", "/invariants", &failure] {
            self.leaks.search(&format!("the page {path}"), dashboard.page(path).as_bytes());
        }
    }

    #[track_caller]
    fn assert_no_leak(mut self) {
        self.leaks.search_folder(&self.path("out"));
        self.leaks.assert_none();
    }
}

#[test]
fn no_command_passes_on_a_secret_of_an_application() {
    let mut project = Project::new("shop.toml", 1);
    for (name, mode, text) in [
        ("project/.env", 0o644, "API_TOKEN=QzxkwDotEnv\nexport SMTP_PASSWORD='QzxkwDotEnvQuoted'\n"),
        ("project/.env.production", 0o644, "API_TOKEN=QzxkwUnread\n"),
        ("project/.aws/credentials", 0o644, "[default]\naws_secret_access_key = QzxkwHiddenFolder\n"),
        ("project/db-login", 0o600, "QzxkwPrivateFile\n"),
        ("project/server.key", 0o644, &key("RSA PRIVATE", "QzxkwCopiedPem")),
        ("project/tls.pem", 0o644, &key("EC PRIVATE", "QzxkwPem")),
        ("project/id_ed25519", 0o644, &key("OPENSSH PRIVATE", "QzxkwSsh")),
        ("project/settings.yml", 0o644, "mail:\n  port: 25\n  password: QzxkwSettings\n"),
        ("home/.config/shop/login", 0o600, "REGISTRY_TOKEN=QzxkwOutsideProject\n"),
    ] {
        write(&project.path(name), mode, text);
    }
    project.find_and_tell();
    project.search_and_share();
    for command in [
        "minimize f.kmb --jobs 1 --output small.kmb",
        "bisect f.kmb --samples 1 --checkpoint-interval 1000 --jobs 1 --output rates.svg",
        "explain f.kmb --format json",
        "timeline f.kmb --output picture.svg",
        "export f.kmb --to itf --output itf.json",
        "export f.kmb --to shiviz --output shiviz.log",
        "corpus export swarm --corpus corpus --output-dir exported",
        "corpus pack corpus --output all.corpus",
    ] {
        project.vopr(command, &[0]);
    }
    project.vopr("repro small.kmb --renew", &[1]);
    let before = format!("slack = '2ms'\n{}", read(&project.path("project/cluster.toml")));
    write(&project.path("project/before.toml"), 0o644, &before);
    project.vopr("regress --before ../project/before.toml --failures f.kmb --seed 1", &[0, 1, 6]);
    project.assert_no_leak();
}

#[test]
fn no_history_and_no_script_for_linux_has_a_secret_of_a_client() {
    let mut project = Project::new("register.toml", 0);
    project.find_and_tell();
    project.vopr("export f.kmb --to elle --output elle.edn", &[0]);
    project.vopr("export f.kmb --to porcupine --output porcupine.json", &[0]);
    project.assert_no_leak();
}

#[test]
fn a_secret_is_masked_in_the_spellings_that_programs_give_it() {
    let mut project = Project::new("spellings.toml", 0);
    project.find_and_tell();
    project.assert_no_leak();
}

#[test]
fn an_error_in_the_set_up_or_in_the_cluster_file_quotes_no_secret() {
    let mut project = Project::new("register.toml", 0);
    for text in [
        "node = 'echo no login with $DB_PASSWORD; exit 1'\nenvironment.DB_PASSWORD = 'QzxkwFirstStart'",
        "node = 'sleep 9999'\nprepare = 'false --password=QzxkwFailedPrepare'",
        "node = 'no-such-server --password=QzxkwMissingProgram'",
    ] {
        write(&project.path("project/cluster.toml"), 0o644, text);
        project.vopr(&format!("{RUN} --junit-output run.xml"), &[1, 2, 3]);
    }
    project.assert_no_leak();
}

/// A cluster of one node that runs this script, and is restarted by `mine.toml`.
fn scripted(arguments: &str, keys: &str, script: &str) -> TempDir {
    let here = cluster(&format!("functions = false\nnode = 'sh {{here}}/node.sh {{here}} {arguments}'\n{keys}\n"));
    write(&here.path().join("node.sh"), 0o644, &format!("{ONCE}\n{script}\nexec sleep 9999\n"));
    restart(here.path(), 0);
    here
}

/// The signature with which a file fails.
#[track_caller]
fn signature(here: &Path, file: &str, system: &str) -> Value {
    let replay = json(&mut vopr(here, &format!("repro {file} --system {system} --format json")), 1);
    assert_eq!(replay["violation"]["rule"], replay["expected"]["rule"], "the replay has the stored signature");
    replay["violation"]["rule"].clone()
}

#[test]
fn a_node_gets_the_true_values() {
    let keys = "environment.DB_PASSWORD = 'QzxkwVariable'\nenvironment.DB_URL = 'pg://app:QzxkwUrl@db'\n\
        files.'app.conf' = 'password = QzxkwFiles'";
    // The script has no marker in one piece, so that masking cannot change both sides of a comparison.
    let script = r#". "$1/.env"; m=Qzx
        [ -e kept ] || { echo "$DB_PASSWORD" > kept; sync; }
        got="$2 $DB_PASSWORD $DB_URL $(cat app.conf) $API_TOKEN $(echo "$DB_PASSWORD" | cat) $(cat kept)"
        true="--password=${m}kwFlag ${m}kwVariable pg://app:${m}kwUrl@db password = ${m}kwFiles ${m}kwDotEnv"
        [ "$got" = "$true ${m}kwVariable ${m}kwVariable" ] && once "all values are true" || echo vopr always 0 wrong"#;
    let folder = scripted("--password=QzxkwFlag", keys, script);
    let here = folder.path();
    write(&here.join(".env"), 0o600, "API_TOKEN=QzxkwDotEnv\n");
    says(here, RUN, 1, &["all values are true"]);
    says(here, &format!("repro {}", failure(here)), 1, &["all values are true"]);
}

#[test]
fn a_masked_failure_replays_and_stays_known_when_the_password_changes() {
    let keys = "environment.DB_PASSWORD = 'QzxkwOld'\nenvironment.PEER = 'orders'";
    let folder = scripted("", keys, r#"once "fatal: $PEER refuses the login app/$DB_PASSWORD for good""#);
    let here = folder.path();
    let edit = |from, to| write(&here.join("cluster.toml"), 0o644, &read(&here.join("cluster.toml")).replace(from, to));
    says(here, RUN, 1, &[]);
    let file = failure(here);
    let first = signature(here, &file, "cluster.toml");
    says(here, &format!("repro {file}"), 1, &["the same violation and the same digest"]);
    says(here, &format!("known add {file} --reason old --known list.toml"), 0, &[]);
    let known = format!("repro {file} --known list.toml");
    says(here, &known, 0, &[]);

    edit("QzxkwOld", "QzxkwNew-and-2-times-as-long");
    assert_eq!(signature(here, &file, "cluster.toml"), first);
    says(here, &known, 0, &[]);
    says(here, &format!("{RUN} --output-dir again"), 1, &[]);
    says(here, "repro again --known list.toml", 0, &[]);
    assert!(!first.to_string().contains(MARKER), "{first}");

    edit("orders", "billing");
    says(here, &format!("{RUN} --output-dir other"), 1, &[]);
    says(here, "repro other --known list.toml", 1, &["billing refuses"]);
}

#[test]
fn ordinary_values_and_lines_stay_readable() {
    let keys = "[environment]\nDB_PASSWORD = 'QzxkwVariable'\nDB_USER = 'shopkeeper'\nLOG_LEVEL = 'verbose'\n\
        DB_URL = 'postgres://shopkeeper:QzxkwUrl@warehouse:5432/orders'\nKEYSPACE = 'inventory'\n\
        AUTH_ENABLED = 'true'\nTOKEN_TTL = '3600'\nPASSWORD_FILE = '/run/logins/db'\nEMPTY_PASSWORD = ''\n\
        [files]\n'app.conf' = \"mode = replicated\\npassword = QzxkwFiles\\n\"";
    let lines = [
        "shopkeeper logs verbose in inventory, replicated",
        "caching is true for 3600 seconds",
        "cannot open /run/logins/db",
        "password authentication failed for user shopkeeper",
        "put key=basket under the fencing token 17",
        "listening at http://warehouse:8080/health in production",
        "commit 3f786850e387550fdab836ed7e6dc881de23001b",
    ];
    let printed = lines.map(|line| format!("echo '{line}'\n")).concat();
    let script = format!(". \"$1/.env\"\n{printed}once \"fatal: cannot reach $DB_URL in time\"");
    let folder = scripted("--cluster-name=warehouse --password=QzxkwFlag", keys, &script);
    let here = folder.path();
    write(&here.join(".env"), 0o644, "STAGE=production\nAPI_TOKEN=QzxkwDotEnv\n");
    let last_words = ["fatal: cannot reach postgres://", "@warehouse:5432/orders in time"];
    says(here, RUN, 1, &last_words);
    says(here, &format!("report {} --output report", failure(here)), 0, &[]);
    let settings = ["--cluster-name=warehouse", "DB_USER", "shopkeeper", "verbose", "inventory", "mode = replicated"];
    let mut lost = Vec::new();
    for (file, words) in [
        ("logs/node-0.log", &lines[..]),
        ("README.md", &last_words),
        ("cluster/cluster.toml", &settings),
        ("cluster/node.sh", &lines),
        ("data/node-0/end/data/app.conf", &["mode = replicated"]),
    ] {
        let text = read(&here.join("report").join(file));
        lost.extend(words.iter().filter(|it| !text.contains(**it)).map(|it| format!("{file} lacks `{it}`")));
    }
    assert!(lost.is_empty(), "{lost:#?}");
}

#[test]
fn a_password_that_is_a_common_word_hides_no_violation() {
    let script = "[ -e up ] && echo vopr always 0 it starts once; touch up; sync; echo vopr always 1 it runs";
    let folder = scripted("", "environment.DB_PASSWORD = 'vopr'\nenvironment.API_TOKEN = 'always'", script);
    says(folder.path(), RUN, 1, &["it starts once"]);
}

/// Moves a report away from its project, and returns its new folder and all that was said about it.
fn sent_report(project: TempDir, options: &str) -> (TempDir, String) {
    let here = project.path();
    let printed = says(here, &format!("report {} --output report {options}", failure(here)), 0, &[]);
    let reader = directory();
    fs::rename(here.join("report"), reader.path().join("report")).expect("it is moved");
    drop(project);
    (reader, printed)
}

/// Gives a variable its value in a cluster file of a report, as its reader would.
fn supply(file: &Path, variable: &str, value: &str) {
    let text = read(file);
    let is_it = |line: &str| line.split_once('=').is_some_and(|(name, _)| name.trim_end().ends_with(variable));
    let (name, _) = text.lines().find(|line| is_it(line)).and_then(|it| it.split_once('=')).expect("it has a line");
    let line = format!("{}= '{value}'", name.trim_start_matches(['#', ' ']));
    write(file, 0o644, &text.lines().map(|it| if is_it(it) { &line } else { it }).collect::<Vec<_>>().join("\n"));
}

/// Fails as it did only if it has the true password.
const NEEDS_PASSWORD: &str = r#"m=Qzx; [ "$DB_PASSWORD" = "${m}kwVariable" ] || exit 3
    once "fatal: the login app/$DB_PASSWORD is refused""#;

#[test]
fn a_report_names_what_it_leaves_out_and_replays_once_that_is_supplied() {
    let files = [
        (".env", 0o644, "API_TOKEN=QzxkwDotEnv\n"),
        ("db-login", 0o600, "QzxkwPrivateFile\n"),
        ("server.key", 0o644, &key("PRIVATE", "QzxkwPem")),
    ];
    let script =
        format!("(cd \"$1\" && cat .env db-login server.key schema.sql) > /dev/null || exit 2\n{NEEDS_PASSWORD}");
    let project = scripted("", "environment.DB_PASSWORD = 'QzxkwVariable'", &script);
    for (name, mode, text) in files {
        write(&project.path().join(name), mode, text);
    }
    write(&project.path().join("schema.sql"), 0o644, "create table orders (id int);\n");
    says(project.path(), RUN, 1, &[]);
    let found = signature(project.path(), &failure(project.path()), "cluster.toml");
    let (reader, printed) = sent_report(project, "");
    let report = reader.path().join("report");

    let readme = read(&report.join("README.md")).replace('\\', "");
    let mut wrong = Vec::new();
    for name in [".env", "db-login", "server.key", "DB_PASSWORD"] {
        wrong.extend(report.join("cluster").join(name).exists().then(|| format!("the report has {name}")));
        wrong.extend((!readme.contains(name)).then(|| format!("README.md does not name {name}")));
    }
    let unsaid = files.iter().filter(|(name, ..)| !printed.contains(name));
    wrong.extend(unsaid.map(|(name, ..)| format!("the command does not name {name}")));
    assert!(wrong.is_empty(), "{wrong:#?}\n{printed}\n{readme}");

    for (name, mode, text) in files {
        write(&report.join("cluster").join(name), mode, text);
    }
    supply(&report.join("cluster/cluster.toml"), "DB_PASSWORD", "QzxkwVariable");
    assert_eq!(signature(&report, "failure.kmb", "cluster/cluster.toml"), found);
}

#[test]
fn a_packed_report_replays_once_its_password_is_supplied() {
    let project = scripted("", "environment.DB_PASSWORD = 'QzxkwVariable'", NEEDS_PASSWORD);
    says(project.path(), RUN, 1, &[]);
    let found = signature(project.path(), &failure(project.path()), "cluster.toml");
    let (reader, _) = sent_report(project, "--pack");
    let report = reader.path().join("report");
    let mut leaks = Leaks::default();
    leaks.search_folder(&report);
    supply(&report.join("packed/cluster.toml"), "DB_PASSWORD", "QzxkwVariable");
    assert_eq!(signature(&report, "failure.kmb", "packed/cluster.toml"), found);
    leaks.assert_none();
    assert!(read(&report.join("README.md")).replace('\\', "").contains("DB_PASSWORD"));
}

#[test]
fn a_store_and_a_replay_tell_two_clusters_apart() {
    let here = directory();
    let here = here.path();
    let runs = "while :; do echo vopr always 1 it runs; sleep 0.2; done";
    write(&here.join("cluster.toml"), 0o644, &format!("disk_errors = false\nnode = '''{ONCE}; once stale; {runs}'''"));
    write(&here.join("other.toml"), 0o644, &format!("disk_errors = false\nnode = '{runs}'"));
    let fuzz = |name: &str, output: &str, runs: u8| {
        let line = format!("fuzz --system {name}.toml --runs {runs} --seed 1 --jobs 1 --no-minimize --share store");
        let code = vopr(here, &format!("{line} --output-dir {output}")).output().expect("it runs").status.code();
        (code, crate::support::kmb_files(&here.join(output)))
    };
    let (code, found) = fuzz("cluster", "found", 10);
    assert_eq!((code, found.is_empty()), (Some(1), false));
    let is_received = |file: &PathBuf| file.to_string_lossy().contains("fleet-");
    assert!(fuzz("cluster", "received", 1).1.iter().any(is_received), "the same cluster gets the finding");
    assert_eq!(fuzz("other", "unrelated", 4), (Some(0), Vec::new()));
    // One of these has a fault at a line that the other cluster never prints.
    for file in found {
        let replay = vopr(here, "repro --other-seeds 2 --system other.toml").arg(file).assert();
        replay.code(6).stdout(predicates::str::contains("another cluster"));
    }
}

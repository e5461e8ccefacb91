//! Replays the saved failures of a test, searches for a new one, and words the result. It uses only the documented
//! commands and exit codes of vopr, so it works with later versions.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{self, Command};
use std::time::Duration;

use crate::installed::{self, variable};
use crate::keys::Keys;
use crate::program::{self, Ended, VIOLATION, cannot};
use crate::test_program::{TestProgram, library_path, quoted};
use crate::{edges, fault, hints, reports};

/// The folder of the saved failures, in the package.
const REGRESSIONS: &str = "vopr-regressions";
/// The folder for a failure that shows in the place of a saved one.
const OTHERS: &str = "others";
/// So many similar runs have to pass before a saved failure counts as fixed. Each later test pays for them again.
const SIMILAR_RUNS: &str = "20";
const NO_RACES: &str =
    "races were not tried: only a campaign, or `set(\"functions\", true)`, holds threads in functions";

/// When a short search ends.
#[derive(Clone, Copy)]
pub(crate) struct Budget {
    pub runs: u64,
    pub time: Duration,
}

impl Default for Budget {
    fn default() -> Budget {
        Budget { runs: 100, time: Duration::from_secs(60) }
    }
}

/// The cluster whose file vopr has asked for, to replay a saved failure. The test then searches nothing.
pub(crate) fn described() -> Option<usize> {
    variable("VOPR_DESCRIBE")?.to_str()?.parse().ok()
}

pub(crate) struct Search<'a> {
    vopr: PathBuf,
    program: TestProgram,
    /// Makes the cluster file from the command that starts the test, and the keys that it has by default.
    cluster_file: &'a dyn Fn(&[String], Keys) -> String,
    /// The scenario file, if the test has faults of its own.
    scenario: Option<String>,
    known: Option<&'a Path>,
    /// Where the test keeps what need not be committed.
    work: PathBuf,
    regressions: PathBuf,
}

impl<'a> Search<'a> {
    /// `number` counts the earlier clusters of the test.
    pub fn new(
        number: usize,
        cluster_file: &'a dyn Fn(&[String], Keys) -> String,
        scenario: Option<String>,
        known: Option<&'a Path>,
    ) -> Result<Search<'a>, String> {
        let (vopr, program) = (installed::find()?, TestProgram::running()?);
        let suffix = if number == 0 { String::new() } else { format!(".{}", number + 1) };
        let test = program.test.replace("::", ".") + &suffix;
        let package = std::env::var("CARGO_PKG_NAME").unwrap_or_default();
        let work = program.profile.join("vopr-test").join(format!("{package}.{}.{test}", program.name));
        let regressions = program.package.join(REGRESSIONS).join(&program.name).join(test);
        Ok(Search { vopr, program, cluster_file, scenario, known, work, regressions })
    }

    /// The error is the message of the test's panic.
    pub fn run(&self, budget: Budget) -> Result<(), String> {
        let (time, iterations, seed) = (variable("VOPR_TIME"), number("VOPR_ITERATIONS")?, number("VOPR_SEED")?);
        let jobs = number("VOPR_JOBS")?.unwrap_or(1);
        // Another process may be running the same test.
        let _lock = lock(&self.work).map_err(cannot("write", &self.work))?;
        let plain = self.write_cluster("cluster.toml", &self.program.path, Keys::default())?;
        if described().is_some() {
            println!("\nvopr cluster {}", plain.display());
            process::exit(0);
        }
        // The newest one is the bug at hand. An older one may lead to that, too.
        for file in failure_files(&self.regressions)?.iter().rev() {
            self.replay(file, &plain)?;
        }

        let is_campaign = time.is_some();
        let cluster = if is_campaign { self.with_edges()? } else { Some(self.without_functions()?) };
        let cluster = cluster.unwrap_or_else(|| plain.clone());
        let data = self.data_directory(is_campaign)?;
        // With given faults, the fuzzer has little to change, and fresh seeds reach more.
        let is_random = self.scenario.is_some() && !is_campaign;
        let mut search = self.vopr(if is_random { "run" } else { "fuzz" }, &cluster);
        search.arg("--stop-on-first");
        search.arg("--output-dir").arg(&data).arg(format!("--jobs={jobs}")).args(self.known());
        search.args(iterations.or((!is_campaign).then_some(budget.runs)).map(|runs| format!("--runs={runs}")));
        search.args(seed.or((!is_campaign).then_some(1)).map(|seed| format!("--seed={seed}")));
        // Who asks for a number of runs at the command line wants them all.
        let time = time.or(iterations.is_none().then(|| format!("{}s", budget.time.as_secs().max(1)).into()));
        search.args(time.into_iter().flat_map(|time| ["--time".into(), time]));
        if let Some(scenario) = &self.scenario {
            search.arg("--scenario-file").arg(self.write("faults.toml", scenario)?);
        }
        let ended = self.finish(&mut search)?;
        let mut summary = self.summary(&ended.text);
        if ended.code == Some(0) {
            hints::unused_reports(&ended.text).map_or(Ok(()), Err)?;
            if fs::read_to_string(&cluster).is_ok_and(|it| it.contains("\nfunctions = false")) {
                summary = format!("{summary}\n{NO_RACES}");
            }
        }
        match ended.code {
            Some(0) if is_campaign || summary.contains("little was tested") => self.tell(&summary),
            Some(0) => println!("{summary}"),
            Some(VIOLATION) => return Err(self.new_failure(&data, (&cluster, &plain), &summary)?),
            _ => return Err(format!("vopr has not tested the cluster of {}:\n{summary}", cluster.display())),
        }
        Ok(())
    }

    fn summary(&self, printed: &str) -> String {
        // The next command would be one of vopr, which knows nothing of Cargo.
        let lines = printed.lines().filter(|line| !line.starts_with("Next, to "));
        // A Rust test has assertions, and need not state properties.
        let lines = lines.filter(|line| !line.ends_with("saw no data: property (no process reached one)"));
        let lines = lines.filter(|line| !line.contains(reports::USED) && !line.starts_with("assertions of the system"));
        let scenario = self.scenario.as_deref().unwrap_or_default();
        lines.filter_map(|line| fault::reworded(line, scenario)).collect::<Vec<_>>().join("\n")
    }

    /// Fails unless the saved failure is fixed.
    fn replay(&self, file: &Path, cluster: &Path) -> Result<(), String> {
        let (ended, copy) = self.repro(file, cluster)?;
        let (name, closer) = (self.shown(file), self.commands(file, &copy, cluster));
        match ended.code {
            Some(0) => println!("{name} no longer fails"),
            Some(VIOLATION) if !failure_files(&self.work.join(OTHERS))?.is_empty() => {
                let others = self.work.join(OTHERS);
                for other in failure_files(&others)? {
                    self.finish(self.vopr("minimize", cluster).arg(other).args(["--time=30s", "--jobs=1"]))?;
                }
                let found = self.new_failure(&others, (cluster, cluster), &ended.text)?;
                return Err(format!("the saved failure {name} no longer shows, but leads to another one\n{found}"));
            }
            Some(VIOLATION) => {
                let story = self.story(&copy, cluster)?.unwrap_or(ended.text);
                let known = "If its bug is listed as known, remove the file until the bug is fixed.";
                return Err(format!("the saved failure {name} still fails\n\n{story}\n\n{closer}\n{known}\n"));
            }
            _ => {
                return Err(format!(
                    "the saved failure {name} has not shown that its bug is fixed\n\n{}\n\n\
                     If the test has changed so that this failure no longer applies, delete the file.",
                    ended.text
                ));
            }
        }
        Ok(())
    }

    /// Replays a copy. After a rebuild, only a similar run may fail, and the copy then has that run.
    fn repro(&self, file: &Path, cluster: &Path) -> Result<(Ended, PathBuf), String> {
        // In a folder of this name, no list of known bugs excuses it.
        let folder = self.work.join("regressions");
        let copy = folder.join("failure.kmb");
        let bytes = fs::create_dir_all(&folder).and_then(|()| fs::read(file));
        bytes.and_then(|bytes| fs::write(&copy, bytes)).map_err(cannot("copy", file))?;
        let mut repro = self.vopr("repro", cluster);
        repro.arg("--output-dir").arg(self.without_failures(OTHERS)?);
        repro.arg(&copy).args(["--renew", "--other-seeds", SIMILAR_RUNS]).args(self.known());
        Ok((self.finish(&mut repro)?, copy))
    }

    /// Saves the failure that a search has found, and returns the message about it.
    fn new_failure(&self, data: &Path, (cluster, plain): (&Path, &Path), summary: &str) -> Result<String, String> {
        let mut files = failure_files(data)?;
        files.sort_by_key(|file| !file.to_string_lossy().ends_with(".min.kmb"));
        let told = files.iter().find_map(|file| Some((file, self.story(file, cluster).transpose()?)));
        // The runs prove nothing, a worker has died, or the failure is not deterministic.
        let Some((file, story)) = told else { return Ok(format!("the test has not passed: {summary}")) };
        let story = story?;
        let name = file.file_name().unwrap_or_default().to_string_lossy().replace(".min.kmb", ".kmb");
        let saved = self.regressions.join(name);
        let (kept, commands) = match fs::create_dir_all(&self.regressions).and_then(|()| fs::copy(file, &saved)) {
            Err(error) => (format!("It cannot be saved in {}: {error}.", self.shown(&saved)), None),
            Ok(_) if cluster != plain && self.repro(file, plain)?.0.code != Some(VIOLATION) => {
                (format!("It is saved in {}, but shows only in the build that found it.", self.shown(&saved)), None)
            }
            Ok(_) => (
                format!("It is saved in {}, and runs first from now on. Commit that file.", self.shown(&saved)),
                Some(self.commands(&saved, file, cluster)),
            ),
        };
        let commands = commands.unwrap_or_else(|| format!("To replay it: {}", self.typed("repro", file, cluster)));
        Ok(format!("vopr has found a failure\n\n{story}\n\n{kept}\n{commands}\n"))
    }

    /// `None` if the file's run does not end with a violation.
    fn story(&self, file: &Path, cluster: &Path) -> Result<Option<String>, String> {
        let Ended { code, text } = self.finish(self.vopr("explain", cluster).arg(file))?;
        // The last line has a command that would not build the test first.
        let story = text.rsplit_once('\n').filter(|(_, last)| last.contains(" repro ")).map_or(&*text, |it| it.0);
        Ok((code == Some(0)).then(|| story.into()))
    }

    /// `replayed` has the run of the saved failure that fails in this build.
    fn commands(&self, saved: &Path, replayed: &Path, cluster: &Path) -> String {
        let all_lines = match self.program.short_path(saved) {
            Some(saved) => format!("{} repro --verbose {}", quoted(&self.vopr), quoted(saved)),
            None => self.typed("repro --verbose", replayed, cluster),
        };
        format!("To replay it: {}\nFor the whole log: {all_lines}", self.program.command())
    }

    fn typed(&self, command: &str, file: &Path, cluster: &Path) -> String {
        format!("{} {command} {} --system {}", quoted(&self.vopr), quoted(file), quoted(cluster))
    }

    /// The cluster file for a program with edges. A campaign can do without them.
    fn with_edges(&self) -> Result<Option<PathBuf>, String> {
        self.tell("the campaign builds the test with edges");
        match edges::build(&self.program, self.work.parent().unwrap_or(&self.work)) {
            Ok(program) => self.write_cluster("edges.toml", &program, Keys::default()).map(Some),
            Err(why) => {
                self.tell(&format!("the campaign goes on without edges, since {why}"));
                Ok(None)
            }
        }
    }

    /// The cluster file for a short search. Nearly all functions of a debug build are those of its runtime. They would
    /// take most of the few runs, and make each much slower.
    fn without_functions(&self) -> Result<PathBuf, String> {
        let mut keys = Keys::default();
        keys.set("functions", false);
        self.write_cluster("search.toml", &self.program.path, keys)
    }

    /// A short search begins anew, so that it is the same each time. A campaign goes on from the last one.
    fn data_directory(&self, is_campaign: bool) -> Result<PathBuf, String> {
        let data = self.without_failures(if is_campaign { "campaign" } else { "search" })?;
        if !is_campaign && data.exists() {
            fs::remove_dir_all(&data).map_err(cannot("remove", &data))?;
        }
        Ok(data)
    }

    fn without_failures(&self, folder: &str) -> Result<PathBuf, String> {
        let folder = self.work.join(folder);
        for file in failure_files(&folder)? {
            fs::remove_file(&file).map_err(cannot("remove", &file))?;
        }
        Ok(folder)
    }

    fn write_cluster(&self, name: &str, program: &Path, mut keys: Keys) -> Result<PathBuf, String> {
        keys.set("date", "today");
        if let Some(path) = library_path() {
            keys.set("environment.\"LD_LIBRARY_PATH\"", path);
        }
        // With a relative path, a run is the same wherever the project is.
        let path = program.strip_prefix(&self.program.profile).map_or(program.into(), |it| Path::new("../..").join(it));
        let start: Vec<_> = [path.to_string_lossy().into()].into_iter().chain(self.program.arguments()).collect();
        self.write(name, &(self.cluster_file)(&start, keys))
    }

    fn write(&self, name: &str, text: &str) -> Result<PathBuf, String> {
        let path = self.work.join(name);
        fs::write(&path, text).map_err(cannot("write", &path))?;
        Ok(path)
    }

    fn known(&self) -> impl Iterator<Item = OsString> {
        self.known.into_iter().flat_map(|file| ["--known".into(), self.program.package.join(file).into()])
    }

    fn vopr(&self, command: &str, cluster: &Path) -> Command {
        let mut vopr = Command::new(&self.vopr);
        vopr.args([command, "--color=never", "--system"]).arg(cluster);
        vopr
    }

    fn finish(&self, command: &mut Command) -> Result<Ended, String> {
        let test = &self.program.test;
        program::finish(command, |line| tell(test, line))
    }

    fn shown(&self, file: &Path) -> String {
        file.strip_prefix(&self.program.package).unwrap_or(file).display().to_string()
    }

    fn tell(&self, text: &str) {
        tell(&self.program.test, text);
    }
}

/// The test runner would hide what `eprintln!` prints in a test that passes.
fn tell(test: &str, words: &str) {
    let _ = writeln!(io::stderr().lock(), "vopr, in {test}: {words}");
}

/// Waits until no other process holds the folder.
fn lock(folder: &Path) -> io::Result<File> {
    let file = fs::create_dir_all(folder).and_then(|()| File::create(folder.join("lock")))?;
    // `File::lock` needs Rust 1.89.
    #[cfg(unix)]
    {
        const EXCLUSIVE: i32 = 2;
        #[allow(unsafe_code)]
        unsafe extern "C" {
            // Safe, since it takes only numbers.
            safe fn flock(descriptor: i32, operation: i32) -> i32;
        }
        if flock(std::os::fd::AsRawFd::as_raw_fd(&file), EXCLUSIVE) != 0 {
            return Err(io::Error::last_os_error());
        }
    }
    Ok(file)
}

fn number(name: &str) -> Result<Option<u64>, String> {
    let parse = |text: OsString| {
        let number = text.to_str().and_then(|text| text.parse().ok());
        number.ok_or_else(|| format!("{name} is \"{}\"; it must be a number", text.display()))
    };
    variable(name).map(parse).transpose()
}

fn failure_files(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.and_then(Iterator::collect::<io::Result<Vec<_>>>).map_err(cannot("read", folder))?,
    };
    let mut files: Vec<_> = entries.iter().map(fs::DirEntry::path).collect();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "kmb"));
    files.sort();
    Ok(files)
}

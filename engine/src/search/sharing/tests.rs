//! The exchange through a folder, without processes. Here an input reaches one slot for each pair of its bytes.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime};

use tempfile::{TempDir, tempdir};

use super::findings::Findings;
use super::fleet::Fleet;
use super::inbox::{Inbox, News};
use super::inputs::{BASE_EVERY, Exchange, RUNS_OF_AN_INPUT};
use super::layout::{self, FINDINGS, Inputs, LOGS, ROOT};
use super::seats::{SEATS_MAX, Seats};
use super::short_log::ShortLog;
use super::skipped::Skipped;
use super::store::Store;
use crate::campaigns::campaign_log::{Counted, Line, Progress, Record, Started};
use crate::campaigns::data_dir::{Directory, Sums};
use crate::search::mutator::focus::Focus;
use crate::stored::kmb::Failure;
use crate::stored::packed::is_plain_name;

const FOLDER: &str = "vopr-1/inputs/group/target";

fn store(root: &TempDir) -> Store {
    let store = Store::at(root.path().to_str().unwrap()).unwrap();
    store.prepare(ROOT).unwrap();
    store
}

fn names(folder: &Path) -> Vec<String> {
    let names = folder.read_dir().unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    names.collect::<BTreeSet<_>>().into_iter().collect()
}

/// A campaign with one worker.
struct Machine {
    store: Store,
    exchange: Exchange,
    skipped: Skipped,
    scratch: TempDir,
    slots: BTreeSet<u32>,
}

impl Machine {
    fn new(root: &TempDir) -> Self {
        let scratch = tempdir().unwrap();
        let exchange = Exchange::new(FOLDER.to_string(), scratch.path().to_path_buf());
        Machine { store: store(root), exchange, skipped: Skipped::default(), scratch, slots: BTreeSet::new() }
    }

    fn run(&mut self, inbox: &mut Inbox, input: &[u8]) {
        let reached: Vec<u32> = input.as_chunks().0.iter().map(|pair| u16::from_le_bytes(*pair).into()).collect();
        inbox.saw(input, &reached);
        self.slots.extend(reached);
    }

    fn finds(&mut self, slots: &[u16]) -> &mut Self {
        let mut inbox = Inbox::new(String::new(), None);
        self.run(&mut inbox, &slots.iter().flat_map(|slot| slot.to_le_bytes()).collect::<Vec<_>>());
        self.exchange.hear(inbox.take_news());
        self
    }

    fn round(&mut self) -> &mut Self {
        self.round_after(100_000)
    }

    fn round_after(&mut self, runs: usize) -> &mut Self {
        self.exchange.hear(News { runs, ..News::default() });
        self.exchange.begin_round();
        loop {
            self.exchange.go_on(&self.store, &mut self.skipped, |_| ()).unwrap();
            let (mut inbox, mut data) = (Inbox::new(String::new(), Some(self.scratch.path().into())), [0; 64]);
            while let Some(size) = inbox.next(&mut data) {
                self.run(&mut inbox, &data[..size]);
            }
            if !self.exchange.hear(inbox.take_news()) {
                return self;
            }
        }
    }
}

#[test]
fn only_inputs_that_add_a_state_to_the_store_are_sent() {
    let root = tempdir().unwrap();
    let (mut first, mut second) = (Machine::new(&root), Machine::new(&root));
    first.finds(&[1, 2]).finds(&[3]).round();
    second.finds(&[2, 3]).finds(&[3, 4]).round().round();
    assert_eq!((second.exchange.tally.received, second.exchange.tally.sent), (2, 1));
    assert_eq!(first.round().slots, [1, 2, 3, 4].into());
    assert_eq!((first.exchange.tally.received, first.exchange.tally.sent), (1, 2));
    assert_eq!(names(&root.path().join(FOLDER)), ["0000000001.corpus", "0000000002.corpus"]);
}

#[test]
fn the_store_grows_by_a_share_of_the_runs_and_by_the_best_inputs_first() {
    let root = tempdir().unwrap();
    let (mut first, mut second) = (Machine::new(&root), Machine::new(&root));
    for slot in 0..50 {
        first.finds(&[slot]);
        second.finds(&[50 + slot]);
    }
    first.finds(&[200, 201]).round_after(20 * RUNS_OF_AN_INPUT);
    assert!(second.round_after(20 * RUNS_OF_AN_INPUT).slots.contains(&201));
    assert_eq!((first.exchange.tally.sent, second.exchange.tally.sent), (20, 0));
    first.exchange.last_round(&first.store, &mut first.skipped).unwrap();
    assert_eq!(first.exchange.unsent(), 0);
}

#[test]
fn many_rounds_leave_few_objects_and_those_who_come_late_get_every_state() {
    let root = tempdir().unwrap();
    let (mut busy, mut absent) = (Machine::new(&root), Machine::new(&root));
    absent.finds(&[0]).round();
    let last = 3 * BASE_EVERY as u16 + 5;
    for slot in 1..=last {
        busy.finds(&[slot]).round();
    }
    assert_eq!(names(&root.path().join(FOLDER)).len(), BASE_EVERY as usize + 6 + 2, "packs, and two bases");
    let (all, mut new): (BTreeSet<u32>, _) = ((0..=last.into()).collect(), Machine::new(&root));
    assert_eq!(new.round().slots, all);
    assert_eq!(new.store.traffic()[0], 2 + 1 + 6, "two listings, the base, and the packs after it");
    assert_eq!(absent.round().slots, all);
    // The base before it and the packs since then stand in for a damaged one.
    fs::write(root.path().join(FOLDER).join(Inputs::Base(3 * BASE_EVERY).name()), "damaged").unwrap();
    assert_eq!(Machine::new(&root).round().slots, all);
}

#[test]
fn campaigns_that_send_at_the_same_time_lose_nothing() {
    let root = tempdir().unwrap();
    std::thread::scope(|scope| {
        for number in 0..4 {
            let mut machine = Machine::new(&root);
            scope.spawn(move || {
                for slot in 0..5 {
                    machine.finds(&[5 * number + slot]).round();
                }
                while machine.round().exchange.unsent() > 0 {}
            });
        }
    });
    assert_eq!(Machine::new(&root).round().slots, (0..20).collect());
}

#[test]
fn a_store_that_was_emptied_is_filled_again() {
    let root = tempdir().unwrap();
    let mut machine = Machine::new(&root);
    Machine::new(&root).finds(&[1]).round();
    machine.finds(&[2]).round();
    fs::remove_dir_all(root.path().join(FOLDER)).unwrap();
    machine.round();
    assert_eq!(Machine::new(&root).round().slots, [1, 2].into());
}

#[test]
fn a_campaign_that_has_not_run_the_store_keeps_its_inputs() {
    let root = tempdir().unwrap();
    let (mut first, mut second) = (Machine::new(&root), Machine::new(&root));
    for machine in [first.finds(&[1]), second.finds(&[2])] {
        machine.exchange.last_round(&machine.store, &mut machine.skipped).unwrap();
    }
    assert_eq!((first.exchange.unsent(), second.exchange.unsent()), (0, 1));
}

#[cfg(unix)]
#[test]
fn damaged_objects_are_named_once_and_skipped() {
    let root = tempdir().unwrap();
    Machine::new(&root).finds(&[1]).round();
    let path = |number| root.path().join(FOLDER).join(Inputs::Pack(number).name());
    fs::write(path(2), &fs::read(path(1)).unwrap()[..20]).unwrap();
    fs::File::create(path(3)).unwrap().set_len(1 << 40).unwrap();
    std::os::unix::fs::symlink(path(1), path(4)).unwrap();
    fs::create_dir(path(5)).unwrap();
    fs::write(root.path().join(FOLDER).join("\u{1b}[2J.corpus"), "").unwrap();
    let mut machine = Machine::new(&root);
    assert_eq!(machine.finds(&[2]).round().slots, [1, 2].into());
    let warning = machine.skipped.warning("here").unwrap();
    for part in ["5 objects", "2.corpus (cut off", "3.corpus (larger", "4.corpus (it is no regular", "\u{FFFD}[2J"] {
        assert!(warning.contains(part), "{part}: {warning}");
    }
    assert!(path(6).is_file());
    assert_eq!(machine.round().skipped.warning("here"), None);
}

#[cfg(unix)]
#[test]
fn nothing_is_written_through_a_link_or_where_the_store_is_missing() {
    let (root, outside) = (tempdir().unwrap(), tempdir().unwrap());
    let store = store(&root);
    std::os::unix::fs::symlink(outside.path(), root.path().join(LOGS)).unwrap();
    assert!(store.put(&format!("{LOGS}/a"), b"a").unwrap_err().to_string().contains("is no folder"));
    fs::remove_dir_all(root.path().join(ROOT)).unwrap();
    assert!(store.put(&format!("{LOGS}/a"), b"a").is_err() && store.list(LOGS, 1).is_err());
    assert!(names(outside.path()).is_empty() && names(root.path()).is_empty());
}

#[test]
fn names_are_plain_and_tell_systems_and_bugs_apart() {
    let group =
        |system, bugs: &[&str]| layout::group(system, &bugs.iter().map(ToString::to_string).collect::<Vec<_>>(), None);
    assert_eq!(group("vsr", &[]), format!("vsr-{}", &blake3::hash(b"vsr\n").to_hex()[..12]));
    assert_eq!(group("vsr", &["a", "b"]), group("vsr", &["b", "a"]));
    let groups = [group("vsr", &[]), group("vsr", &["a"]), group("v+sr", &[]), group("../_", &[])];
    assert_eq!(groups.iter().filter(|name| is_plain_name(name)).collect::<BTreeSet<_>>().len(), 4);
    assert_eq!(Inputs::parse("0000000064.base.corpus"), Some(Inputs::Base(64)));
    for name in ["1.corpus", "0000000000.corpus", "+000000001.corpus", "18446744073709551615.corpus", "../a"] {
        assert_eq!((Inputs::parse(name), layout::campaign_of(name), layout::is_finding(name)), (None, None, false));
    }
    assert_eq!(layout::campaign_of(&layout::fresh_log("a-b")).as_deref(), Some("a-b"));
}

const SEATS: [&str; 2] = ["vopr-1/seats/group/first", "vopr-1/seats/group/second"];

/// A campaign with two targets, as far as its seat goes.
struct Seated {
    seats: Seats,
    worker: Inbox,
    skipped: Skipped,
    _scratch: TempDir,
}

impl Seated {
    fn new(jobs: usize) -> Self {
        let scratch = tempdir().unwrap();
        let file = scratch.path().join("focus");
        let seats = Seats::new(jobs, Duration::from_mins(5), SEATS.map(String::from).into(), file.clone());
        let worker = Inbox::new(String::new(), None).with_focus(file);
        Seated { seats, worker, skipped: Skipped::default(), _scratch: scratch }
    }

    fn round(&mut self, target: usize, store: &Store) -> Focus {
        self.seats.round(target, store, &mut self.skipped).unwrap();
        self.worker.focus()
    }
}

/// How many campaigns have each of so many equal shares, once all have seen each other.
fn division(fleet: &mut [Seated], shares: u64, store: &Store) -> Vec<usize> {
    let [.., last] = [(); 3].map(|()| fleet.iter_mut().map(|it| it.round(0, store)).collect::<Vec<_>>());
    (0..shares).map(|share| last.iter().filter(|it| **it == Focus::of(share..share + 1, shares)).count()).collect()
}

#[test]
fn campaigns_divide_the_search_and_take_over_from_those_that_go() {
    let root = tempdir().unwrap();
    let (store, mut fleet) = (store(&root), [2; 4].map(Seated::new));
    assert_eq!(division(&mut fleet, 4, &store), [1; 4]);
    fleet[3].seats.leave(&store);
    assert_eq!(fleet[2].round(1, &store), Focus::default(), "it is alone at the other target");
    assert_eq!(division(&mut fleet[..2], 2, &store), [1; 2]);
    assert_eq!(Seated::new(64).round(0, &store), Focus::default(), "it leaves nothing to much smaller ones");
    // All but the first are killed.
    let folder = root.path().join(SEATS[0]);
    for name in names(&folder) {
        let file = fs::File::options().write(true).open(folder.join(name)).unwrap();
        file.set_modified(SystemTime::now() - Duration::from_mins(11)).unwrap();
    }
    assert_eq!((fleet[0].round(0, &store), names(&folder).len()), (Focus::default(), 1));
}

#[test]
fn a_large_fleet_has_few_seats_and_covers_all_parts() {
    let root = tempdir().unwrap();
    let counts = division(&mut [1; 2 * SEATS_MAX].map(Seated::new), 4, &store(&root));
    assert!(counts.iter().all(|count| *count >= SEATS_MAX / 4), "{counts:?}");
    assert_eq!((counts.iter().sum(), names(&root.path().join(SEATS[0])).len()), (2 * SEATS_MAX, SEATS_MAX));
}

#[test]
fn nothing_is_left_to_wrong_seats_or_to_a_store_that_is_away() {
    let root = tempdir().unwrap();
    let (store, mut campaign) = (store(&root), Seated::new(1));
    let put = |name: &str| store.put(&format!("{}/{name}", SEATS[0]), b"").unwrap();
    ["0-1-60", "0000000000000000-0-60", "0000000000000000-1-99999999999"].into_iter().for_each(put);
    assert_eq!(campaign.round(0, &store), Focus::default());
    assert!(campaign.skipped.warning("here").unwrap().contains("3 objects"));
    put("0000000000000000-3-60");
    assert_eq!(campaign.round(0, &store), Focus::of(3..4, 4));
    fs::remove_dir_all(root.path().join(ROOT)).unwrap();
    assert!(campaign.seats.round(0, &store, &mut campaign.skipped).is_err());
    assert_eq!(campaign.worker.focus(), Focus::default());
}

/// A data directory with the findings of a campaign.
struct Finder {
    directory: TempDir,
    findings: Findings,
    skipped: Skipped,
}

/// A failure; files of other numbers have the same cause.
fn failure(number: u64) -> Failure {
    let mut kmb = Failure::decode(include_bytes!("../../../../corpus/regressions/view-led-twice.kmb")).unwrap();
    kmb.case.seed = number;
    kmb
}

fn name_of(failure: &Failure) -> String {
    layout::findings_of(failure)[0].clone()
}

impl Finder {
    fn new() -> Self {
        let (directory, case) = (tempdir().unwrap(), failure(0).case);
        let findings = Findings::new(directory.path().into(), layout::group(&case.system, &case.bugs, None));
        Finder { directory, findings, skipped: Skipped::default() }
    }

    fn finds(&mut self, number: u64) -> &mut Self {
        self.findings.add(&failure(number).write_new(self.directory.path()).unwrap(), true);
        self
    }

    fn round(&mut self, store: &Store) -> &mut Self {
        self.findings.exchange(store, &mut self.skipped).unwrap();
        self
    }
}

#[test]
fn the_first_finding_of_a_cause_stays_until_it_is_stale_or_damaged() {
    let root = tempdir().unwrap();
    let (store, name) = (store(&root), name_of(&failure(0)));
    let object = root.path().join(FINDINGS).join(&name);
    let stored = || Failure::read(&object).unwrap().case.seed;
    Finder::new().finds(1).finds(2).round(&store);
    let mut second = Finder::new();
    second.finds(3).round(&store);
    assert_eq!((stored(), second.findings.unsent(), second.findings.tally), (1, 0, (0, 0)));
    let mut third = Finder::new();
    assert_eq!(names(third.round(&store).directory.path()), [layout::received(&name)]);
    // It saves one although it has the store's, which therefore does not show the cause any more.
    third.finds(4).round(&store);
    assert_eq!(stored(), 4);
    fs::write(&object, "damaged").unwrap();
    assert!(second.round(&store).skipped.warning("here").unwrap().contains("(not a .kmb file)"));
    assert_eq!(stored(), 3);
}

#[test]
fn a_finding_under_the_name_of_another_system_is_skipped() {
    let root = tempdir().unwrap();
    let (store, mut other) = (store(&root), failure(0));
    other.case.bugs.push("skipped-fsync".to_string());
    for name in [name_of(&failure(0)), name_of(&other)] {
        store.put(&format!("{FINDINGS}/{name}"), &other.encode().unwrap()).unwrap();
    }
    let mut finder = Finder::new();
    let warning = finder.round(&store).skipped.warning("here").unwrap();
    assert!(warning.contains("1 object") && warning.contains("another system"), "{warning}");
    assert!(names(finder.directory.path()).is_empty());
}

/// The log of a campaign that has written so many lines of progress.
fn log_of(name: &str, directory: &Path, lines: u64) -> ShortLog {
    let mut log = ShortLog::new(name, directory, Duration::from_mins(5));
    let progress = |runs| Record::Progress(Progress { target: "clock".to_string(), runs, ..Progress::default() });
    let records = [Record::Started(Started::default())].into_iter().chain((1..=lines).map(progress));
    for (at, record) in (0..).zip(records) {
        let line = Line { at, campaign: Some(name.into()), record };
        log.add(Counted::of(line), &[]);
    }
    log
}

#[test]
fn the_copy_of_a_store_has_short_logs_of_all_campaigns_and_no_damaged_one() {
    let (root, here) = (tempdir().unwrap(), tempdir().unwrap());
    let store = store(&root);
    let mut fleet = Fleet::at(root.path().to_str().unwrap(), here.path()).unwrap();
    assert!(fleet.refresh().unwrap_err().to_string().contains("has no log"));
    log_of("same", here.path(), 10_000).keep();
    log_of("same", here.path(), 7).send(&store).unwrap();
    assert!(names(&here.path().join("unsent")).is_empty(), "the later campaign has sent the log of the earlier one");
    let sound = String::from_utf8(log_of("bad", here.path(), 1).bytes()).unwrap();
    for bytes in [&sound[..sound.len() - 9], &sound.repeat(2), &sound.replace("\"once\":0", "\"once\":9999999999")] {
        store.put(&format!("{LOGS}/{}", layout::fresh_log("bad")), bytes.as_bytes()).unwrap();
    }
    let warnings = fleet.refresh().unwrap();
    assert!(warnings.len() == 1 && warnings[0].contains("skipped 3 objects"), "{warnings:?}");
    let data = Directory::read(fleet.directory()).unwrap();
    assert_eq!((data.campaigns.len(), Sums::of(data.latest()).runs), (2, 10_007));
    let points = data.campaigns.iter().map(|past| past.progress["clock"].len()).max().unwrap();
    assert!((16..=33).contains(&points), "{points}");
    assert_eq!([10_400, 11_000].map(|now| data.active(now).campaigns), [1, 0], "one round may be late");
    let logs = names(&root.path().join(LOGS));
    logs.iter().skip(1).for_each(|name| store.delete(&format!("{LOGS}/{name}")).unwrap());
    assert!(fleet.refresh().unwrap().is_empty());
    assert!(Directory::read(fleet.directory()).unwrap().campaigns.len() < 2);
}

#[cfg(unix)]
#[test]
fn a_store_that_never_answers_ends_the_campaign_and_one_that_comes_late_does_not() {
    let (root, here) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    std::os::unix::fs::symlink(here.path(), root.path().join(ROOT)).unwrap();
    let (directory, scenario_file) = (here.path(), None);
    let member = super::Member { name: "a", system: "vsr", bugs: &[], targets: &[], scenario_file, directory, jobs: 1 };
    let sharing = super::Sharing::join(root.path().to_str().unwrap(), Duration::from_secs(1), &member).unwrap();
    let later = sharing.deadline + Duration::from_secs(1);
    assert!(sharing.overdue(sharing.deadline).is_none());
    assert!(sharing.overdue(later).unwrap().to_string().contains("it has never answered"));
    fs::remove_file(root.path().join(ROOT)).unwrap();
    fs::create_dir(root.path().join(ROOT)).unwrap();
    let line = Line { at: 1, campaign: Some("a".into()), record: Record::Ended { interrupted: false } };
    sharing.lines().send(serde_json::to_vec(&line).unwrap()).unwrap();
    // The line may arrive after the first round has begun.
    assert!(sharing.last_round() && sharing.last_round() && sharing.overdue(later).is_none());
}

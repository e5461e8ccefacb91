//! What is written comes back; what was touched does not.

use sim::base::steps::InputStep;
use sim::config::servers::ServerSettings;
use sim::config::symptoms::Symptom;
use sim::invariants::check_filter::CheckFilter;
use sim::plan::Trigger;
use sim::{Action, ActionKind, Config, Mark, ReplicaId, ReplicaSet, Target, When};

use super::*;

fn sample() -> Failure {
    let case = Case {
        system: "vsr".into(),
        scenario: "baseline".into(),
        config: Config::default(),
        seed: 0x0123_4567_89AB_CDEF,
        liars: ReplicaSet(0),
        actions: vec![
            Action { when: When::At(5_000_000), what: ActionKind::PowerLoss { down: 1_000 } },
            Action {
                when: When::After { watch: Trigger::Committed, replica: Some(ReplicaId(2)), count: 3, delay: 17 },
                what: ActionKind::Crash { target: Target::Subject, down: 250_000_000 },
            },
        ],
        bugs: vec!["commit_early".into()],
        marks: vec![Mark::Committed(5)],
        ..Case::default()
    };
    Failure {
        expected: Some(Violation {
            invariant: "vsr_agreement".into(),
            rule: "two entries at one op".into(),
            at: 12_345,
            event: 678,
            replicas: ReplicaSet(0b101),
            expected: "entry a".into(),
            seen: "entry b".into(),
        }),
        digest: Some(42),
        ..Failure::new(case, "0.1.0", Origin::Fuzz { target: "combined".into(), input: vec![1, 2, 3] }, None)
    }
}

/// The bytes of a file with this body, its checksum right.
fn with_body(body: &[u8], hash: [u8; 32]) -> Vec<u8> {
    format::with_header(FORMAT_VERSION, &hash, body)
}

fn hash_in(bytes: &[u8]) -> [u8; 32] {
    bytes[18..HEADER_BYTES].try_into().unwrap()
}

/// A sample in which no further field has its default.
fn with_all_settings() -> Failure {
    let mut kmb = Failure { is_minimized: true, is_marked_fixed: true, step: Some("a start".into()), ..sample() };
    let symptoms = [Symptom::BackOff].into_iter().collect();
    kmb.case.servers = ServerSettings { only_kills: true, has_phases: true, symptoms, ..ServerSettings::neutral() };
    kmb.case.checks = CheckFilter { is_brief: true, ..CheckFilter::of(["liveness", "only: durability: lost"]) };
    (kmb.case.steps, kmb.case.tests_failover) = (Some(InputStep::drawn(1, 2)), true);
    kmb
}

/// A file of version 2.
const OLD: &[u8] = include_bytes!("../../../../tests/stored/bedf03e/dvc-inflated-commit.kmb");

#[test]
fn what_is_written_comes_back() {
    let kmb = sample();
    assert_eq!(Failure::decode(&kmb.encode().unwrap()), Ok(kmb.clone()));
    let bare = Failure { expected: None, digest: None, origin: Origin::Run { seed: 1, scenario: "x".into() }, ..kmb };
    assert_eq!(Failure::decode(&bare.encode().unwrap()), Ok(bare));
}

/// A failure of any scenario can be replayed.
#[test]
fn the_cases_of_every_scenario_can_be_kept() {
    for kind in scenarios::ScenarioType::ALL {
        for seed in 0..20 {
            let case = kind.create_scenario().random_case("vsr", &[], seed);
            let kmb = Failure::new(case, "0.1.0", Origin::Run { seed, scenario: kind.name().into() }, None);
            let decoded = Failure::decode(&kmb.encode().unwrap());
            assert_eq!(decoded, Ok(kmb), "{} {seed}", kind.name());
        }
    }
}

#[test]
fn a_step_changes_no_name_and_has_to_be_printable() {
    assert_eq!(Failure { step: Some("a start".into()), ..sample() }.name(), sample().name());
    let hostile = Failure { step: Some("\u{1b}[2J".to_string()), ..sample() };
    assert!(matches!(Failure::decode(&hostile.encode().unwrap()), Err(KmbError::OutOfBounds(_))));
}

#[test]
fn the_page_has_the_version_of_the_format() {
    let page = include_str!("../../../../docs/internals/formats.md");
    assert!(page.contains(&format!("| version of the format: {FORMAT_VERSION} |")), "docs/internals/formats.md");
}

#[test]
fn the_name_depends_on_the_case_alone() {
    let kmb = sample();
    let same = Failure { digest: Some(43), ..kmb.clone() };
    assert_eq!(kmb.name(), same.name());
    assert_eq!(kmb.name().len(), 12);
    let mut other = kmb.clone();
    other.case.seed += 1;
    assert_ne!(kmb.name(), other.name());
}

#[test]
fn every_flipped_bit_is_noticed() {
    let bytes = sample().encode().unwrap();
    for index in 0..bytes.len() {
        for bit in 0..8 {
            let mut damaged = bytes.clone();
            damaged[index] ^= 1 << bit;
            let error = Failure::decode(&damaged).expect_err("a flipped bit");
            assert!(!error.to_string().contains('\n'), "one line: {error}");
        }
        let mut damaged = bytes.clone();
        damaged[index] = !damaged[index];
        assert!(Failure::decode(&damaged).is_err(), "byte {index} inverted");
    }
}

#[test]
fn every_prefix_is_refused() {
    let bytes = sample().encode().unwrap();
    for length in 0..bytes.len() {
        assert!(Failure::decode(&bytes[..length]).is_err(), "the first {length} bytes");
    }
    assert_eq!(Failure::decode(&bytes[..20]), Err(KmbError::TooShort(20)));
    assert_eq!(Failure::decode(b""), Err(KmbError::NotAKmb));
}

#[test]
fn a_body_with_a_right_checksum_and_any_wrong_byte_never_panics() {
    for bytes in [&with_all_settings().encode().unwrap(), OLD] {
        let with_body = |body: &[u8]| format::with_header(bytes[8].into(), &hash_in(bytes), body);
        let body = &bytes[HEADER_BYTES..];
        for index in 0..body.len() {
            for value in [0, 1, 63, 64, 127, 128, 250, 251, 252, 253, 254, 255] {
                let mut changed = body.to_vec();
                changed[index] = value;
                // Some changes are to fields outside the case: those cannot be told from a file that vopr wrote.
                let _ = Failure::decode(&with_body(&changed));
            }
            assert!(Failure::decode(&with_body(&body[..index])).is_err(), "the first {index} bytes of the body");
        }
    }
}

#[test]
fn lengths_that_lie_are_refused_without_allocating_them() {
    for lie in [u64::MAX, u64::from(u32::MAX), 1 << 40, 1 << 20] {
        let mut body = vec![253];
        body.extend(lie.to_le_bytes());
        assert!(matches!(Failure::decode(&with_body(&body, [0; 32])), Err(KmbError::Malformed(_))));
    }
}

#[test]
fn each_way_to_be_wrong_has_its_own_error() {
    let kmb = sample();
    let bytes = kmb.encode().unwrap();
    assert_eq!(Failure::decode(&vec![0; FILE_BYTES_MAX + 1]), Err(KmbError::TooLarge));
    assert_eq!(Failure::decode(b"hello, world"), Err(KmbError::NotAKmb));
    let mut newer = bytes.clone();
    newer[8] = FORMAT_VERSION as u8 + 1;
    assert_eq!(Failure::decode(&newer), Err(KmbError::Version(FORMAT_VERSION + 1)));
    assert!(KmbError::Version(FORMAT_VERSION + 1).to_string().contains("use a newer one"));
    let mut older = bytes.clone();
    older[8] = 1;
    assert_eq!(Failure::decode(&older), Err(KmbError::Version(1)));
    let message = KmbError::Version(1).to_string();
    assert!(message.contains("older") && !message.contains("use a newer one"), "{message}");
    let mut longer = bytes.clone();
    longer.push(0);
    assert!(matches!(Failure::decode(&longer), Err(KmbError::Length { .. })));
    let mut body = bytes[HEADER_BYTES..].to_vec();
    body.extend([0, 0]);
    assert_eq!(Failure::decode(&with_body(&body, hash_in(&bytes))), Err(KmbError::TrailingBytes(2)));
    assert_eq!(Failure::decode(&with_body(&bytes[HEADER_BYTES..], [7; 32])), Err(KmbError::WrongCase));
    assert!(matches!(Failure::decode(&with_body(&[0xFF; 10], [7; 32])), Err(KmbError::Malformed(_))));
}

#[test]
fn a_setting_of_a_newer_vopr_is_refused_by_its_name() {
    let bytes = with_all_settings().encode().unwrap();
    for (known, newer) in [("workload.tenants", "workload.planets"), ("servers.paced", "servers.raced")] {
        let mut body = bytes[HEADER_BYTES..].to_vec();
        let at = body.windows(known.len()).position(|part| part == known.as_bytes()).expect("the setting is there");
        body[at..at + newer.len()].copy_from_slice(newer.as_bytes());
        let error = Failure::decode(&with_body(&body, hash_in(&bytes))).unwrap_err().to_string();
        assert!(error.contains(&format!("there is no setting {newer}")), "{error}");
    }
}

/// The hash in its header is over the case as the file has it, with fewer settings than there are now.
#[test]
fn an_old_file_with_another_case_than_its_header_names_is_refused() {
    assert!(Failure::decode(OLD).is_ok());
    assert_eq!(Failure::decode(&format::with_header(2, &[7; 32], &OLD[HEADER_BYTES..])), Err(KmbError::WrongCase));
}

#[test]
fn a_setting_that_was_added_later_is_written_only_if_it_is_used() {
    let mut kmb = sample();
    let has_it = |kmb: &Failure| kmb.encode().unwrap().windows(14).any(|part| part == b"disk.bandwidth");
    assert!(!has_it(&kmb), "the case keeps its bytes, and so its name");
    kmb.case.config.disk.bandwidth = 1 << 20;
    assert!(has_it(&kmb));
    assert_eq!(Failure::decode(&kmb.encode().unwrap()).unwrap(), kmb);
}

#[test]
fn each_setting_is_stored_and_only_what_a_seed_draws_leaves_the_name_alone() {
    let kmb = with_all_settings();
    let bytes = kmb.encode().unwrap();
    assert_eq!(Failure::decode(&bytes), Ok(kmb.clone()));
    assert_ne!(kmb.name(), sample().name());
    assert_eq!(kmb.name(), Failure { case: kmb.case.without_draws(), ..sample() }.name());
    for index in 0..bytes.len() {
        assert!(Failure::decode(&bytes[..index]).is_err(), "the first {index} bytes");
        let mut damaged = bytes.clone();
        damaged[index] ^= 1;
        assert!(Failure::decode(&damaged).is_err(), "byte {index}");
    }
}

#[test]
fn a_case_that_cannot_be_run_is_refused() {
    let refused = |change: fn(&mut Failure)| {
        let mut kmb = sample();
        change(&mut kmb);
        let error = Failure::decode(&kmb.encode().unwrap());
        assert!(matches!(error, Err(KmbError::OutOfBounds(_))), "{error:?}");
    };
    refused(|kmb| kmb.case.config.cluster.replicas = 200);
    refused(|kmb| kmb.case.config.workload.requests = u32::MAX);
    refused(|kmb| kmb.case.liars = ReplicaSet(0b1000_0000));
    refused(|kmb| kmb.case.scenario = "\u{1b}[2J".into());
    refused(|kmb| kmb.case.bugs = vec!["x".into(); sim::BugSet::MAX + 1]);
    refused(|kmb| kmb.case.steps = Some(vec![InputStep::uniform(1, 1); 513]));
    refused(|kmb| kmb.case.checks = CheckFilter::of(vec!["liveness"; limits::IGNORED_MAX + 1]));
    refused(|kmb| kmb.case.checks = CheckFilter::of(["liveness: \u{1b}[2J"]));
    refused(|kmb| kmb.renamed = Some(["a".into(), "\u{1b}[2J".into()]));
    refused(|kmb| kmb.case.actions[0].when = When::At(u64::MAX));
    refused(|kmb| kmb.case.actions = vec![kmb.case.actions[0]; 300]);
    refused(|kmb| kmb.case.actions[0].what = ActionKind::Pause { target: Target::Replica(ReplicaId(8)), duration: 1 });
    refused(|kmb| kmb.origin = Origin::Fuzz { target: "combined".into(), input: vec![0; INPUT_BYTES_MAX + 1] });
}

#[test]
fn files_are_written_whole_and_never_over_each_other() {
    let directory = tempfile::tempdir().unwrap();
    let below = directory.path().join("a/b");
    let kmb = sample();
    let first = kmb.write_new(&below).unwrap();
    let second = kmb.write_new(&below).unwrap();
    assert_ne!(first, second);
    for path in [first, second] {
        assert_eq!(Failure::read(&path).unwrap(), kmb);
        let name = path.file_name().unwrap().to_str().unwrap();
        assert!(name.starts_with("failure-2"), "{name}");
        assert_eq!(path.extension(), Some("kmb".as_ref()));
    }
}

#[test]
fn an_endless_file_is_read_no_further_than_the_limit() {
    if cfg!(target_os = "linux") {
        assert!(matches!(Failure::read(Path::new("/dev/zero")), Err(ReadError::Content(KmbError::TooLarge))));
    }
    let missing = Failure::read(Path::new("/nowhere/at/all.kmb"));
    assert!(matches!(missing, Err(ReadError::Io(_))));
}

#[test]
fn each_file_of_each_release_is_read_written_and_read_as_the_same_failure() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let packed = crate::stored::packed::Packed::read(&root.join("tests/stored/failures.corpus")).unwrap();
    let mut files: Vec<_> = packed.inputs.into_iter().collect();
    let mut folders = vec![root.join("tests/stored")];
    while let Some(folder) = folders.pop() {
        for path in folder.read_dir().unwrap().map(|entry| entry.unwrap().path()) {
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == "kmb") {
                files.push((path.display().to_string(), std::fs::read(&path).unwrap()));
            }
        }
    }
    let mut versions = std::collections::BTreeSet::new();
    for (name, bytes) in files {
        let old = Failure::decode(&bytes).unwrap_or_else(|error| panic!("{name}: {error}"));
        let written = old.encode_as_it_is().unwrap();
        assert_eq!(Failure::decode(&written).as_ref(), Ok(&old), "{name}");
        assert!(!serde_json::to_string(&old.cluster).unwrap().contains("\"/"), "{name} has an absolute path");
        versions.insert(bytes[8]);
    }
    assert!(versions.is_superset(&[2, 3, 4, 5].into()), "{versions:?}");
}

#[test]
fn a_migrated_file_keeps_its_name_until_its_case_changes() {
    let mut kmb =
        Failure::decode(include_bytes!("../../../../tests/stored/1711c503/library/only-minimized.kmb")).unwrap();
    let [now, before] = kmb.renamed.clone().expect("its filter is stored in another way now");
    assert_eq!(kmb.name(), before);
    kmb.case.seed += 1;
    assert!(![now, before].contains(&kmb.name()));
}

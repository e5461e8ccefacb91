//! The stored inputs of these systems keep their meaning.

/// An input is named `SYSTEM.swarm.CASE`, after the case that the release made of it.
#[test]
fn inputs_of_swarm_mean_what_they_meant() {
    use engine::search::targets::Target;
    use engine::stored::kmb::{Failure, Origin};
    use engine::stored::packed::Packed;
    use engine::systems::SystemEntry;

    static SYSTEMS: [SystemEntry; 3] = [
        SystemEntry::of::<kimberlite::Kimberlite>(),
        SystemEntry::of::<malachite_system::Malachite>(),
        SystemEntry::of::<raft_system::Raft>(),
    ];
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/stored/6a66c5b8/library-inputs.corpus");
    let inputs = Packed::read(file.as_ref()).unwrap().inputs;
    assert_eq!(inputs.len(), 48);
    for (wanted, input) in inputs {
        let system = SYSTEMS.iter().find(|system| wanted.starts_with(system.name)).expect("a system");
        let case = Target::find(system, "swarm", None).unwrap().case(&[], &input);
        let name = Failure::new(case, "", Origin::Run { seed: 0, scenario: String::new() }, None).name();
        assert_eq!(format!("{}.swarm.{name}", system.name), wanted);
    }
}

//! Every fault changes what happens in some run of the reference protocol. One that is injected and then read by no device
//! would change nothing.

use std::collections::BTreeSet;

use scenarios::{Draw, Scenario, ScenarioType};
use sim::plan::codec::each_kind;
use sim::protocol::fault::Fault;
use sim::{Action, Observation, Plan, RunOptions, Seen, When, World};
use vsr::Vsr;

/// So many runs of each scenario that allows a fault.
const SEEDS: u32 = 60;

/// What happened before the faults ended, without the words of the world about the fault itself.
fn happened(world: &mut World, scenario: &Scenario, seed: u32, action: Option<Action>) -> Vec<Seen> {
    let mut case = scenario.planned_case("vsr", &[], &Plan { bare: true, seed, ..Plan::default() });
    case.actions.extend(action);
    world.run(&case, RunOptions::RECORDED);
    let before = world.trace().recorded().iter().take_while(|seen| seen.what != Observation::Healed);
    let about_the_fault = |what: &Observation| {
        matches!(what, Observation::Injected { .. } | Observation::Skipped { .. } | Observation::Conditions { .. })
    };
    before.filter(|seen| !about_the_fault(&seen.what)).copied().collect()
}

/// A random action that is this fault.
fn draw(fault: Fault, scenario: &Scenario, seed: u32) -> Action {
    let mut draw = Draw::new(seed.into(), "fault");
    loop {
        let action = scenario.palette.random_action(&mut draw, &scenario.config).expect("the palette has faults");
        if action.what.fault() == fault {
            let at = draw.below(scenario.config.heal_at / 4);
            return Action { when: When::At(at), what: action.what };
        }
    }
}

fn changes_a_run(fault: Fault, world: &mut World) -> bool {
    let all = ScenarioType::ALL.iter().map(|kind| kind.create_scenario()).chain(Scenario::attacks().take(1));
    let allowed: Vec<_> = all
        .map(Scenario::of_system::<Vsr>)
        .filter(|Scenario { palette, .. }| {
            palette.faults.iter().chain(palette.system_faults).any(|other| *other == fault)
        })
        .collect();
    (0..SEEDS).any(|seed| {
        allowed.iter().any(|scenario| {
            let action = draw(fault, scenario, seed);
            let (without, with) =
                (happened(world, scenario, seed, None), happened(world, scenario, seed, Some(action)));
            // The action has events of its own, and may put the end off.
            without.iter().zip(&with).any(|(a, b)| (a.at, a.who, a.what) != (b.at, b.who, b.what))
        })
    })
}

#[test]
fn every_fault_changes_some_run() {
    let mut world = World::of::<Vsr>();
    let mut faults: BTreeSet<Fault> = each_kind(0).map(|kind| kind.fault()).collect();
    // These order a plan, and no palette has them (`branches.rs`).
    faults.retain(|fault| !matches!(fault, Fault::Branch | Fault::Heal));
    let idle: Vec<_> = faults.into_iter().filter(|fault| !changes_a_run(*fault, &mut world)).collect();
    // No replica of VSR can hand its leadership over: the view decides who leads. None has tasks, and the others
    // follow from a profile (`systems/tests/libraries.rs` and `lies.rs`).
    assert_eq!(
        idle,
        [
            Fault::Transfer,
            Fault::Starvation,
            Fault::Link,
            Fault::Stranding,
            Fault::Tuning,
            Fault::Amnesia,
            Fault::Weighing
        ],
        "nothing comes of these: nobody reads their effect, or no palette has them"
    );
}

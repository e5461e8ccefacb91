//! The real kernel agrees with the model, and planted bugs do not.

use std::mem::discriminant;

use kimberlite_types::SealReason;

use super::*;

/// Gives 2,000 random commands to the real kernel, and lets `bug` change each result. Returns the first broken rule.
fn first_broken(mut bug: impl FnMut(&Command, &mut State, &mut Vec<Effect>)) -> Option<&'static str> {
    let mut kernel = Kernel::default();
    let mut state = State::new();
    for op in 1..=2_000 {
        let command = if op == 1 {
            command::command(&sim::Request { client: sim::ClientId(0), session: 0, number: 1, payload: vec![].into() })
        } else {
            commands::random(&kernel.model, op, op)
        };
        let result = apply_committed(state.clone(), command.clone());
        assert_eq!(result.is_ok(), kernel.model.clone().apply(&command).is_ok(), "{command:?}");
        let Ok((next, mut effects)) = result else { continue };
        state = next;
        bug(&command, &mut state, &mut effects);
        if let Some(rule) = kernel.commit(&[&command], &effects, &state) {
            return Some(rule.name);
        }
    }
    None
}

fn also(state: &mut State, command: Command) {
    if let Ok((next, _)) = apply_committed(state.clone(), command) {
        *state = next;
    }
}

#[test]
fn the_kernel_agrees_with_the_model_on_all_of_its_commands() {
    let mut kinds = Vec::new();
    let note = |command: &Command, _: &mut State, _: &mut Vec<Effect>| {
        if !kinds.contains(&discriminant(command)) {
            kinds.push(discriminant(command));
        }
    };
    assert_eq!(first_broken(note), None);
    assert_eq!(kinds.len(), 18);
}

#[test]
fn each_planted_bug_breaks_its_rule() {
    let seals_tenant_0 = first_broken(|command, state, _| {
        if let Command::SealTenant { reason, .. } = *command {
            also(state, Command::SealTenant { tenant_id: 0.into(), reason, sealed_at_ns: 0 });
        }
    });
    assert_eq!(seals_tenant_0, Some(rules::OTHER_TENANT.name));
    let applies_twice = first_broken(|command, state, _| {
        if let Command::Delete { .. } = command {
            also(state, command.clone());
        }
    });
    assert_eq!(applies_twice, Some(rules::OTHER_STATE.name));
    let stays_behind =
        first_broken(|_, _, effects| effects.retain(|it| !matches!(it, Effect::UpdateProjection { .. })));
    assert_eq!(stays_behind, Some(rules::OTHER_EVENTS.name));
    assert_eq!(first_broken(|_, _, effects| effects.clear()), Some(rules::NOT_EXECUTED.name));
}

#[test]
fn a_kernel_that_ignores_a_seal_accepts_an_invalid_command() {
    let seal = Command::SealTenant { tenant_id: 0.into(), reason: SealReason::LegalHold, sealed_at_ns: 0 };
    let mut kernel = Kernel::default();
    assert!(kernel.model.apply(&seal).is_ok());
    let (sealed, _) = apply_committed(State::new(), seal).unwrap();
    let accepts = |state: State| (0..200).any(|seed| kernel.accepted_invalid(&state, 2, seed).is_some());
    assert_eq!([sealed, State::new()].map(accepts), [false, true]);
}

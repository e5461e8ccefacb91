//! Reduces a history that no order explains to the few operations that show it.
//!
//! An operation is left out if the rest still fits no order because of its last answer alone. Leaving out the write that a stale
//! read saw would also do that, so the last answer must stay right for some earlier moment.

use crate::base::ids::ClientId;
use crate::config::own_workload::{Model, OwnWorkload};
use crate::config::workload::Operation;
use crate::history::budget::{Budget, GaveUp};
use crate::invariants::support::any_order::{AnyOrder, Explained};
use crate::invariants::support::history::History;
use crate::protocol::observation::{Observation, Seen};

/// A request: its client, session and number.
pub type RequestId = (ClientId, u32, u32);

/// So many operations are kept if the last answer was right at no moment.
const RECENT: usize = 5;
/// The steps for the whole reduction. After them, some needless operations remain.
const STEPS: u64 = 200_000;

#[derive(Clone, Copy)]
enum Event {
    Invoked(Operation),
    Answered(u64),
}

/// The requests that show why no order explains the last answer among these observations.
pub fn witness(workload: OwnWorkload, recorded: &[Seen]) -> Vec<RequestId> {
    let event = |seen: &Seen| match seen.what {
        Observation::Invoked { client, session, number, operation } => {
            Some(((client, session, number), Event::Invoked(operation)))
        }
        Observation::Answered { client, session, number, answer } => {
            Some(((client, session, number), Event::Answered(answer.value)))
        }
        _ => None,
    };
    let mut events: Vec<_> = recorded.iter().filter_map(event).collect();
    let Some(end) = events.iter().rposition(|(_, event)| matches!(event, Event::Answered(_))) else {
        return Vec::new();
    };
    events.truncate(end + 1);
    let last = events[end].0;
    let part = |(_, event): &(RequestId, Event)| match event {
        Event::Invoked(operation) => Some(workload.part(operation)),
        Event::Answered(_) => None,
    };
    let own_part = events.iter().filter(|(id, _)| *id == last).find_map(part);
    let mut kept: Vec<RequestId> = events.iter().filter(|event| part(event) == own_part).map(|(id, _)| *id).collect();
    let mut budget = Budget::of(STEPS);
    let mut shows = |kept: &[RequestId]| -> Result<bool, GaveUp> {
        budget.spend(1 + events.len() / 16)?;
        let mut events: Vec<_> = events.iter().filter(|(id, _)| kept.contains(id)).copied().collect();
        let fails = first_unexplained(workload, &events, &mut budget)? == Some(events.len() - 1);
        events.sort_by_key(|(id, event)| !(*id == last && matches!(event, Event::Invoked(_))));
        Ok(fails && first_unexplained(workload, &events, &mut budget)?.is_none())
    };
    if shows(&kept) != Ok(true) {
        kept.retain(|id| *id != last);
        return kept.iter().rev().take(RECENT).copied().chain([last]).collect();
    }
    // Reads go first, from the end; they hold the writes that they saw.
    while let Some(fewer) = (0..kept.len())
        .rev()
        .filter(|place| kept[*place] != last)
        .map(|place| [&kept[..place], &kept[place + 1..]].concat())
        .find(|fewer| shows(fewer) == Ok(true))
    {
        kept = fewer;
    }
    kept
}

/// The place of the first answer that no order is known to explain.
fn first_unexplained(
    workload: OwnWorkload,
    events: &[(RequestId, Event)],
    budget: &mut Budget,
) -> Result<Option<usize>, GaveUp> {
    let (mut history, mut search, mut ids) = (History::default(), AnyOrder::default(), Vec::new());
    search.reset(&Model::new(Some(workload)));
    let place = events.iter().position(|(id, event)| match *event {
        Event::Invoked(operation) => {
            // A client of its own, since requests may be moved.
            history.invoked(ClientId(ids.len() as u16), 1, 1, operation);
            ids.push(*id);
            false
        }
        Event::Answered(value) => ids.iter().position(|other| other == id).is_some_and(|asked| {
            let explained = search.answered(&history, asked, value);
            history.answered(Some(asked), 0);
            explained != Explained::Yes || search.steps as u64 >= budget.left()
        }),
    });
    budget.spend(search.steps)?;
    Ok(place)
}

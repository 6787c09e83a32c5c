//! Equal times order nothing between clients, although the events of each client still have their order.
//!
//! No sequence of events says that if two clients both end an operation and begin the next one at the same time. The
//! events of one of them then keep their order. The operations of the others overlap there, which accuses nobody.

use super::stamp::Stamp;
use crate::history::{Event, History, Kind, Operation, WRITES};
use splitbrain_core::compact::Lookup;

/// Gives the operations the places that their times prove. `stamps` are those of the events, in ascending order.
pub(super) fn loosen(history: &mut History, stamps: &[Stamp]) {
    assert_eq!(history.events.len(), stamps.len(), "each event has a time");

    let mut order: Vec<usize> = (0..stamps.len()).collect();
    for tied in order.chunk_by_mut(|one, other| stamps[*one] == stamps[*other]) {
        let events = &history.events;
        let Some(kept) = keeps_its_order(&events[tied[0]..][..tied.len()]) else { continue };
        tied.sort_by_key(|index| match &events[*index] {
            event if event.process == kept => (1, *index),
            event => (if event.kind == Kind::Invoke { 0 } else { 2 }, *index),
        });
    }

    let mut places = vec![0; order.len()];
    order.into_iter().zip(0..).for_each(|(index, place)| places[index] = place);
    for operation in &mut history.operations {
        operation.call = places[operation.call as usize];
        operation.ret = operation.ret.map(|ret| places[ret as usize]);
    }
    history.operations.sort_by_cached_key(|operation| operation.call);
}

/// Returns a time for each place that says what [`loosen`] has left, unless it has changed nothing.
pub(super) fn ticks(history: &History) -> Option<Vec<i64>> {
    let is_at = |place: u32, operation: &Operation, is_call: bool| {
        history
            .events
            .get(place as usize)
            .is_none_or(|event| event.process == operation.process && (event.kind == Kind::Invoke) == is_call)
    };
    if history
        .operations
        .iter()
        .all(|one| is_at(one.call, one, true) && one.ret.is_none_or(|ret| is_at(ret, one, false)))
    {
        return None;
    }

    // No time passes while two operations of one client overlap.
    let (mut is_tied, mut last_ends) = (vec![false; history.events.len()], Lookup::new());
    for Operation { process, call, ret, .. } in &history.operations {
        let before = last_ends.insert(*process, *ret).flatten().unwrap_or(0);
        (call + 1..=before).for_each(|place| is_tied[place as usize] = true);
    }
    let tick = |now: &mut i64, is_tied: bool| {
        *now += i64::from(!is_tied);
        Some(*now)
    };
    Some(is_tied.into_iter().scan(0, tick).collect())
}

/// Chooses among the clients that begin an operation after the end of another. One that returns to a key that it has
/// just written has the most to show.
fn keeps_its_order(tied: &[Event]) -> Option<u64> {
    let (mut ended, mut chosen) = (Lookup::<u64, &Event>::new(), None);
    for event in tied {
        if event.kind != Kind::Invoke {
            ended.insert(event.process, event);
        } else if let Some(before) = ended.get(&event.process) {
            let shows = (before.key == event.key, WRITES.contains(&before.f.as_str()) || before.f == "cas");
            chosen = chosen.max(Some((shows, event.process)));
        }
    }
    chosen.map(|(_, process)| process)
}

//! Histories with one line for each whole operation, which has the times of its call and of its return.

use crate::format::stamp::Stamp;
use crate::format::times::Timeline;
use crate::history::{BadLine, Event, Kind, Value};

/// What such a line has besides its return.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Call {
    pub asked: Value,
    pub start: Stamp,
    pub end: Stamp,
    /// Whether it certainly names its client.
    pub has_client: bool,
}

/// Returns the calls and the returns in the order of their times, and those times.
pub(super) fn in_order(calls: Vec<Call>, returns: Vec<Event>) -> Result<(Vec<Event>, Vec<Stamp>), BadLine> {
    assert_eq!(calls.len(), returns.len(), "either all lines are whole operations, or none");
    let mut operations: Vec<(Call, Event)> = calls.into_iter().zip(returns).collect();
    operations.sort_by_key(|(call, _)| (call.start, call.end));

    // Porcupine needs no client, so all operations may have the number 0.
    let neighbours = || operations.iter().zip(operations.iter().skip(1));
    let overlap = neighbours()
        .any(|((first, _), (second, _))| second.start < first.end || second.start == first.end && !second.has_client);
    let lacks_clients = overlap && operations.iter().all(|(_, event)| event.process == 0);

    let mut timeline = Timeline::default();
    let mut events = Vec::with_capacity(operations.len() * 2);
    for ((Call { asked, start, end, .. }, event), number) in operations.into_iter().zip(0..) {
        let event = Event { process: if lacks_clients { number } else { event.process }, time: None, ..event };
        events.extend([Event { kind: Kind::Invoke, value: asked, error: None, ..event.clone() }, event]);
        timeline.stamps.extend([Some(start), Some(end)]);
    }
    timeline.sorted(events)
}

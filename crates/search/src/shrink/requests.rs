//! Finds the steps that belong to each request of a client.

use crate::shrink::in_place::named;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{RequestId, SortedMap};
use splitbrain_engine::observe::trace::TraceEvent;
use splitbrain_engine::run::schedule::lines_of_steps;
use splitbrain_scenario::Replay;

/// Returns, for each request, the steps of its client and the deliveries of messages that name no other request. The
/// earliest request comes first.
pub(super) fn steps_of_requests(replay: &dyn Replay, kept: &[usize]) -> Vec<Vec<usize>> {
    let played = replay.play(kept, true);
    let Some(recording) = played.recording else { return Vec::new() };

    let mut groups: SortedMap<RequestId, Vec<usize>> = SortedMap::new();
    // The trace also has the first start of each node, so the two lists are aligned at their ends.
    for (step, line) in played.steps.iter().rev().zip(lines_of_steps(&recording, 0).into_iter().rev()) {
        let request = match &recording.lines[line].what {
            TraceEvent::Begun { request, .. }
            | TraceEvent::Requested { request, .. }
            | TraceEvent::Answered { request, .. }
            | TraceEvent::Refused { request }
            | TraceEvent::GaveUp { request, .. } => Some(*request),
            TraceEvent::Delivered { text, .. } | TraceEvent::Fired { timer: text } => only_request(text),
            _ => None,
        };
        if let Some(request) = request {
            groups.entry(request).or_default().insert(0, *step);
        }
    }
    let mut groups: Vec<Vec<usize>> = groups.into_values().collect();
    groups.compact_sort();
    groups
}

fn only_request(text: &str) -> Option<RequestId> {
    let mut requests = named(text);
    let first: RequestId = requests.next()?;
    requests.all(|other| other == first).then_some(first)
}

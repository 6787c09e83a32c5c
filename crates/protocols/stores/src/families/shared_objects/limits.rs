//! The time limits that follow from the behaviour of the clients. They never repeat a request.

use splitbrain_core::node::{Delays, Nanos};

/// The number of operations in a row that a client may give up if its timeout is shorter than the slowest operation.
/// If at least half of them succeed, one client in a million needs more.
const GIVEN_UP_MAX: u64 = 20;

/// Returns whether a client waits long enough for an operation that takes this time.
fn fits(operation: Nanos, delays: &Delays) -> bool {
    let timeout = delays.retry_max.saturating_sub(delays.refusal_max);
    operation < timeout
}

/// Returns the longest time until a client completes an operation that takes at most `operation`.
pub(crate) fn completion(operation: Nanos, delays: &Delays) -> Nanos {
    if fits(operation, delays) { operation } else { operation + delays.retry_max * GIVEN_UP_MAX }
}

/// Returns the steady bound for such an operation. The client may first pause after a refusal.
pub(crate) fn steady_bound(operation: Nanos, delays: &Delays) -> Nanos {
    completion(operation, delays) + delays.refusal_max * 2
}

/// Returns `average` as the limit for the average, unless clients can give up an operation and pause before the next.
pub(crate) fn average_bound(average: Nanos, operation: Nanos, delays: &Delays) -> Option<Nanos> {
    fits(operation, delays).then_some(average)
}

/// Returns the time in which a client finds a node that works. Each other node costs it a timeout, and a client that
/// roams can come to the same node again.
pub(crate) fn search(nodes: u32, delays: &Delays) -> Nanos {
    delays.retry_max * u64::from(nodes + 4)
}

/// Returns the time in which gossip brings all updates to all nodes. A node asks each other node in turn, and one
/// answer contains all that it lacks. The last round trip covers an update that was still on its way from a client.
pub(crate) fn convergence(period: Nanos, nodes: u32, delays: &Delays) -> Nanos {
    period * u64::from(nodes) + delays.round_trip() * 2
}

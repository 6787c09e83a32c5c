//! The time limits. They assume the worst case that the family allows: a single backend is left for all clients.

use super::{Config, Service};
use crate::families::load_balancing::{EJECTED_FOR, FULL_SHARE};
use splitbrain_core::node::{Delays, Nanos};

/// The requests after which a client has a result if the load is light. Each fails with a probability below e^-8.
const TRIES: u64 = 3;

/// Returns the number of attempts that the clients can have open at once.
fn open_attempts(config: &Config, delays: &Delays) -> u64 {
    let per_part = if config.hedge.is_some() { 2 } else { 1 };
    u64::from(delays.clients) * u64::from(config.fan_out) * per_part
}

/// Returns the time in which a backend almost certainly serves this many attempts.
fn time_to_serve(config: &Config, attempts: u64) -> Nanos {
    match config.service {
        Service::Constant(time) => time * attempts,
        Service::Exponential(mean) => mean * (2 * attempts + 8),
        Service::Bimodal { fast, slow, .. } => fast.max(slow) * attempts,
    }
}

/// Returns whether attempts almost never fail without a fault: they fit into the queue, and neither the balancer nor
/// the client times out.
fn is_light(config: &Config, delays: &Delays) -> bool {
    let attempts = open_attempts(config, delays);
    let round_trip = time_to_serve(config, attempts) + delays.message_max * 2;
    let client_timeout = delays.retry_max.saturating_sub(delays.refusal_max);

    config.queue.is_none_or(|limit| attempts <= limit.into())
        && round_trip < config.timeout
        && round_trip + delays.message_max * 2 < client_timeout
}

/// Returns the time until a balancer has removed the dead backends and has found a working one, and until the attempts
/// from before have ended.
pub(super) fn recovery(config: &Config, delays: &Delays) -> Nanos {
    // One round has just begun, and one more passes before a silent backend is removed.
    let detection = config.probe_every * u64::from(config.unhealthy_after + 2);
    let old_attempts = config.timeout * u64::from(config.retries + 1);

    // A backend also serves the attempts that have timed out, including those that waited while it was paused.
    let abandoned = open_attempts(config, delays) * u64::from(config.retries + config.unhealthy_after + 2);
    detection + old_attempts + config.work() * abandoned
}

/// Returns the longest wait of a client.
pub(super) fn steady(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    // A request follows a redirect, waits for an attempt, and pauses if that has failed.
    if is_light(config, delays) {
        return (delays.message_max * 4 + config.timeout + delays.refusal_max) * TRIES;
    }

    // Under a heavy load, clients compete for the queues. Many requests of one client can fail in a row.
    let queues = config.work() * open_attempts(config, delays) * u64::from(config.retries + 2) * 10;
    queues + (config.timeout + delays.retry_max) * u64::from(nodes + 20)
}

/// Returns the average wait under a light load: a redirect, the four messages of a request, and a full queue.
pub(super) fn average(config: &Config, delays: &Delays) -> Option<Nanos> {
    let wait = delays.message_max * 6 + config.work() * open_attempts(config, delays);
    is_light(config, delays).then_some(wait)
}

/// Returns the time to settle. The last failure can eject a backend, which then returns through a slow start.
pub(super) fn liveness(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    let comeback = config.probe_every * (EJECTED_FOR + u64::from(FULL_SHARE) + 1);

    // A client may first ask each node that has failed for good.
    let search = delays.retry_max * u64::from(nodes);
    recovery(config, delays) + comeback.max(search + steady(config, nodes, delays))
}

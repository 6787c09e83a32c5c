//! Time limits for a cluster while no fault is active. They depend on the protocol and on the losses of the network.

use crate::file::expect::Expect;
use crate::file::scenario_file::ScenarioFile;
use crate::protocol::erased::Configured;
use splitbrain_core::node::{Delays, Nanos};
use splitbrain_engine::config::{NetworkConfig, Transport};
use splitbrain_engine::network::model::{LinkModel, ModelChange, NetworkModel};
use splitbrain_engine::observe::liveness::LivenessBounds;
use splitbrain_engine::observe::summary::{Ending, Summary};

/// One percent, as a multiple of 2^-32.
const PERCENT: u64 = (1 << 32) / 100;

/// How many messages the network loses even without faults.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Loss {
    /// No message.
    None,
    /// Up to 2 %. Occasionally an attempt fails, or a live leader is presumed dead.
    Little,
    /// Up to 10 %. Many attempts fail.
    Some,
    /// More than 10 %, or delays that no time limit can allow for.
    Much,
}

/// Explains why the timeouts may be too short for any progress. Names the first timeout that can expire before the
/// messages and syncs that it waits for.
pub(crate) fn too_short(config: &dyn Configured, file: &ScenarioFile, delays: &Delays) -> Option<String> {
    let says = |key: &str, time: Nanos, takes: Nanos| {
        let takes = takes.rounded();
        format!("`{key}` may be too short: it is {time}, but the messages and syncs within it can take {takes}")
    };
    let deadlines = config.deadlines(file.nodes);
    if let Some(deadline) = deadlines.iter().find(|deadline| deadline.takes(delays) >= deadline.time) {
        return Some(says(&format!("config.{}", deadline.key), deadline.time, deadline.takes(delays)));
    }
    // A client's request and its reply are messages too. It does not wait for what a timeout begins with.
    let takes =
        deadlines.iter().map(|deadline| deadline.takes(delays) - deadline.delay).max()? + delays.message_max * 2;
    let deadline = file.workload.deadline;
    (takes >= deadline).then(|| says("workload.deadline", deadline, takes))
}

/// Returns the time limits of the protocol while no message is lost, if it has any.
pub(crate) fn strict_bounds(config: &dyn Configured, file: &ScenarioFile, delays: &Delays) -> Option<LivenessBounds> {
    let nodes = file.nodes;
    // A client that asks a random node may be refused by nodes that know no leader.
    let refusals = if file.workload.roam.is_never() { Nanos::ZERO } else { delays.refusal_max * 2 };
    // A node that forwards a request and its reply adds a round trip.
    let detour = if file.network.forward { delays.message_max * 2 } else { Nanos::ZERO };
    Some(LivenessBounds {
        recovery: config.recovery_bound(nodes, delays),
        steady: config.steady_bound(nodes, delays)? + detour,
        attempt: delays.retry_max,
        average: config.average_bound(nodes, delays).map(|average| average + refusals + detour),
        heard: config.heard_bound(nodes, delays),
        unnoticed: config.base_timeout(),
        due: config.due_bound(delays).unwrap_or(FOREVER),
        exchange: delays.message_max * 2 + delays.sync_max * 2,
        batch: config.batch(),
    })
}

/// Widens the strict limits for the losses of a network. Returns `None` if it loses too much.
pub(crate) fn bounds_on(
    lossless: LivenessBounds,
    file: &ScenarioFile,
    network: &NetworkModel,
) -> Option<LivenessBounds> {
    let LivenessBounds { recovery, steady, attempt, .. } = lossless;
    let lossy = LivenessBounds { average: None, heard: None, due: FOREVER, ..lossless };
    match loss(&file.network, network) {
        Loss::None => Some(lossless),
        // At least one of twenty attempts succeeds, even if each needs a dozen messages. The limit also allows for new
        // elections.
        Loss::Little => {
            let steady = steady * 2 + recovery + attempt * 20;
            Some(LivenessBounds { recovery: recovery * 2, steady, ..lossy })
        }
        Loss::Some => {
            let steady = (steady + recovery) * 4 + attempt * 40;
            Some(LivenessBounds { recovery: recovery * 4, steady, ..lossy })
        }
        Loss::Much => None,
    }
}

/// Returns how long clients continue to work after the faults of a plan: long enough to detect a cluster that exceeds
/// its time limits. If that takes more than forty base timeouts, returns four, and overtime does the rest at less cost.
pub(crate) fn time_after_plan(config: &dyn Configured, nodes: u32, delays: &Delays, network: &NetworkModel) -> Nanos {
    let pace = config.base_timeout();
    // In a family with leaders, the cluster has usually recovered after one or two elections.
    let recovery = if config.protocol().family.has_leaders { pace * 4 } else { config.recovery_bound(nodes, delays) };
    let steady = config.steady_bound(nodes, delays).unwrap_or_default();
    let needed = recovery + steady + delays.retry_max * 2 + pace * 2;
    if needed > pace * 40 {
        return pace * 4;
    }

    // The limits begin only when the last late message has arrived. A run cannot wait for one that takes hours.
    let late = network.changes.iter().map(longest_delay).max().unwrap_or_default();
    late.min(pace * 40) + needed
}

/// Returns how long after the end of a fault a message that it has delayed can arrive.
fn longest_delay(change: &ModelChange) -> Nanos {
    let latency = change.latency.as_ref().map_or(Nanos::ZERO, |latency| latency.max());
    let straggle = change.straggle.map_or(Nanos::ZERO, |straggle| straggle.length.max);
    let replay = change.replay.map_or(Nanos::ZERO, |replay| replay.after.max);
    latency + straggle + replay
}

const FOREVER: Nanos = Nanos(u64::MAX);

fn loss(config: &NetworkConfig, network: &NetworkModel) -> Loss {
    let of_links = network.models.iter().chain([&network.clients]).map(of_link).max().unwrap_or(Loss::None);
    match (config.transport, of_links) {
        // The backoff after lost packets has no limit.
        (Transport::Tcp, Loss::Little | Loss::Some | Loss::Much) => Loss::Much,
        // The first messages to a node that has restarted are lost with their connection.
        (Transport::Tcp, Loss::None) => Loss::Little,
        // A request that is forwarded to a former leader gets no answer.
        (Transport::Messages, _) if config.forward => of_links.max(Loss::Little),
        (Transport::Messages, _) => of_links,
    }
}

fn of_link(model: &LinkModel) -> Loss {
    if model.straggle.is_some() {
        return Loss::Much;
    }
    match model.loss.parts() + model.corruption.parts() {
        0 if model.replay.is_none() => Loss::None,
        lost if lost <= PERCENT * 2 => Loss::Little,
        lost if lost <= PERCENT * 10 => Loss::Some,
        _ => Loss::Much,
    }
}

/// Reports a cluster that was too slow, if the run is otherwise correct. If the scenario expects a stall or another
/// violation, a bug may be active, or too few nodes may be left to serve clients. Slowness proves nothing then.
pub(crate) fn judge_liveness(summary: &mut Summary, expect: &Expect, except: &[String]) {
    let counts = |name: &str| !except.iter().any(|left_out| left_out == name);
    summary.checked.retain(|(name, _)| counts(name));
    if expect.stalls.is_some() || summary.ending != Ending::Completed {
        return;
    }
    // A cluster that exceeds one limit usually exceeds others too, so look for the expected one.
    let expected = |name: &str| expect.violates.as_ref().is_none_or(|violates| violates == name);
    if let Some(late) = summary.late.iter().find(|late| counts(late.invariant) && expected(late.invariant)) {
        summary.ending = Ending::Violated(late.clone());
    }
}

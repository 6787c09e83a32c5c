//! Derives a run from an earlier one.

use super::atlas::Lead;
use super::edit::{Edit, start_of};
use super::episodes::{Cluster, fault, power_failure};
use super::sighting::Moment;
use super::{in_millis, pick};
use crate::hunt::job::Job;
use serde::Deserialize;
use serde_json::json;
use splitbrain_core::node::failpoints::{Blow, Side};
use splitbrain_core::node::places::CallKind;
use splitbrain_core::node::{Nanos, Stream};
use splitbrain_engine::faults::declared::Fault;

/// The number of further states of the disk that the first power failure at a place gets.
const OTHER_DISKS: usize = 2;

/// Returns a run that equals the lead up to one of its moments, and has a failpoint there.
pub fn at(Lead { run, moments }: &Lead, cluster: &Cluster, draws: &mut Stream) -> Job {
    let Moment { place, call, node, time, armed_at, skip } = pick(moments, draws);
    let blow = blow(call, cluster, draws);

    // Just before a sync, a power failure has the most to lose.
    let is_before = blow == Blow::Error || draws.below(4) < if call == CallKind::Sync { 3 } else { 1 };
    let keys = json!({
        "target": node,
        "does": blow,
        "side": if is_before { Side::Before } else { Side::After },
        "call": call,
        "place": place,
        "skip": (skip > 0).then_some(skip),
        "choice": blow.is_power_failure().then(|| draws.below(1000)),
    });

    let (brief, medium, long) =
        (cluster.tenths(1, 5, draws), cluster.tenths(15, 40, draws), cluster.tenths(60, 100, draws));
    let soon = in_millis(time) + brief;
    let (length, sequel) = match blow {
        Blow::Kill | Blow::Crash | Blow::CrashAll => (pick(&[brief, brief, brief, medium], draws), None),
        // A server may refuse all work after an error, until its administrator restarts it.
        Blow::Error => (medium, Some(fault("kill", soon + brief, Nanos::ZERO, json!({ "target": node })))),
        // The other threads may have acknowledged what this one has not done.
        Blow::Stall if cluster.is_durable && draws.below(2) == 0 => {
            (brief * 2, Some(power_failure(json!("all"), soon, brief)))
        }
        Blow::Stall => (pick(&[brief, medium, long], draws), None),
        Blow::Pause => (medium, None),
    };

    let earlier = run.edit.iter().flat_map(|edit| &edit.faults).filter(|fault| start_of(fault) <= time).cloned();
    let failpoint = fault("failpoint", armed_at, (blow != Blow::Error).then_some(length), keys);
    let faults = earlier.chain([failpoint]).chain(sequel).collect();
    let edit = Edit { faults, length: in_millis(time) + length + cluster.aftermath(), prefix: Some(time) };
    Job { edit: Some(edit), ..Job::clone(run) }
}

fn blow(call: CallKind, cluster: &Cluster, draws: &mut Stream) -> Blow {
    use Blow::{Crash, CrashAll, Error, Kill, Pause, Stall};

    let drawn = match call {
        CallKind::Send | CallKind::Log => pick(&[Kill, Crash, CrashAll, Stall, Pause, Pause], draws),
        _ => pick(&[Kill, Kill, Crash, Crash, Crash, CrashAll, CrashAll, Stall, Stall, Error], draws),
    };
    match drawn {
        Crash | CrashAll if !cluster.is_durable => Kill,
        CrashAll if cluster.nodes == 1 => Crash,
        blow => blow,
    }
}

/// Returns the same faults with another seed.
pub fn again(run: &Job, seed: u64) -> Job {
    Job { seed, edit: run.edit.clone().map(|edit| Edit { prefix: None, ..edit }), ..run.clone() }
}

/// Returns runs in which the power failure at the end of a branch leaves something else.
pub fn with_other_disks(branch: &Job, unsynced: usize) -> impl Iterator<Item = Job> {
    (1..=unsynced.min(OTHER_DISKS) as u32).filter_map(|step| {
        let mut other = branch.clone();
        let last = other.edit.as_mut()?.faults.last_mut()?;
        let mut written = json!(last);
        written["failpoint"]["choice"] = json!(last.as_failpoint()?.choice? + step);
        *last = Fault::deserialize(written).ok()?;
        Some(other)
    })
}

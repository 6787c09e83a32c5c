//! Derives a run from an earlier one.

use super::atlas::{Class, Lead};
use super::edit::{Edit, start_of};
use super::episodes::{Cluster, fault, power_failure};
use super::sighting::{Moment, Moments};
use super::{in_millis, pick};
use crate::hunt::job::Job;
use serde::Deserialize;
use serde_json::json;
use splitbrain_core::node::failpoints::{FailpointAction, Side};
use splitbrain_core::node::places::CallKind;
use splitbrain_core::node::{Nanos, Stream};
use splitbrain_engine::faults::declared::{Failpoint, Fault, Kind};

/// The `choice` that keeps only data. The next ones keep only names and sizes, and all changes but one.
const FIRST_DISK: u32 = 1;
const OTHER_DISKS: usize = 2;

struct Aim {
    moment: Moment,
    side: Side,
    action: FailpointAction,
    disk: u32,
}

impl Aim {
    /// The first try at a place is the most promising one for its class.
    fn at(Moments { own, sync, later }: Moments, tries: u64, draws: &mut Stream) -> Aim {
        use FailpointAction::{Crash, CrashAll, Error, Kill, Pause, Stall};

        let (moment, side, action) = match (Class::of(own.call), tries) {
            // Whatever replaces the file does not exist yet.
            (Class::Metadata, 0) if own.call == CallKind::Remove => (own, Side::After, Kill),
            // Until the next sync, the change and the data that relies on it can reach the disk in any order.
            (Class::Metadata, 0) => {
                let side = if sync.is_some() { Side::Before } else { Side::After };
                return Aim { moment: sync.unwrap_or(own), side, action: Crash, disk: FIRST_DISK };
            }
            // One step of a longer change is durable, and the next has not begun.
            (Class::Sync, 0) | (Class::Metadata, 1) => (own, Side::After, Kill),
            (Class::Write, 0) | (Class::Metadata, 2) => (own, Side::Before, Error),
            (Class::Log | Class::Send, _) => (
                pick(&[own, own, later.unwrap_or(own)], draws),
                Side::After,
                pick(&[Kill, Crash, CrashAll, Stall, Pause, Pause], draws),
            ),
            _ => match pick(&[Kill, Kill, Crash, Crash, CrashAll, Stall, Stall, Error], draws) {
                action @ (Crash | CrashAll) => (pick(&[sync, sync, later], draws).unwrap_or(own), Side::Before, action),
                Error => (own, Side::Before, Error),
                action => (own, pick(&[Side::Before, Side::After], draws), action),
            },
        };
        Aim { moment, side, action, disk: 8 + draws.below(992) as u32 }
    }
}

/// Returns a run that equals the lead up to one of its moments, and has a failpoint there.
pub fn at(Lead { run, moments }: &Lead, tries: u64, cluster: &Cluster, draws: &mut Stream) -> Job {
    let Aim { moment: Moment { place, call, node, time, armed_at, skip }, side, action, disk } =
        Aim::at(*moments, tries, draws);
    let action = match action {
        FailpointAction::Crash | FailpointAction::CrashAll if !cluster.is_durable => FailpointAction::Kill,
        FailpointAction::CrashAll if cluster.nodes == 1 => FailpointAction::Crash,
        // A later power failure of a plan would meet the data that the sync has dropped.
        FailpointAction::Error if call == CallKind::Sync && run.plan != cluster.short => FailpointAction::Kill,
        action => action,
    };
    let failpoint = |at: Nanos, skip: u32, length: Option<Nanos>| {
        let mut keys = json!({ "target": node, "does": action, "side": side, "call": call, "place": place });
        keys["skip"] = json!((skip > 0).then_some(skip));
        keys["choice"] = json!(action.is_power_failure().then_some(disk));
        fault("failpoint", at, length, keys)
    };

    let (brief, medium, long) =
        (cluster.tenths(1, 5, draws), cluster.tenths(15, 40, draws), cluster.tenths(60, 100, draws));
    let soon = in_millis(time) + brief;
    let (length, sequel) = match action {
        FailpointAction::Kill | FailpointAction::Crash | FailpointAction::CrashAll => {
            (pick(&[brief, brief, brief, medium], draws), Vec::new())
        }
        // A server may refuse all work after an error, until its administrator restarts it.
        FailpointAction::Error => (
            Nanos::ZERO,
            vec![fault(
                "kill",
                pick(&[in_millis(time) + cluster.tenths(1, 1, draws), soon], draws),
                Nanos::ZERO,
                json!({ "target": node }),
            )],
        ),
        // The other threads may have acknowledged what this one has not done.
        FailpointAction::Stall if cluster.is_durable && draws.below(2) == 0 => {
            (brief * 2, vec![power_failure(json!("all"), soon, brief)])
        }
        FailpointAction::Stall => (pick(&[brief, medium, long], draws), Vec::new()),
        FailpointAction::Pause => (medium, Vec::new()),
    };

    let end = sequel.iter().map(start_of).fold(in_millis(time) + length, Nanos::max);
    // Clients would soon overwrite what a restart has lost, so half of the runs go straight to their final reads.
    let ends_early = (!matches!(action, FailpointAction::Stall | FailpointAction::Pause) || !sequel.is_empty())
        && draws.below(2) == 0;
    let end = end + if ends_early { Nanos::from_millis(1) } else { cluster.aftermath() };

    let earlier = run.edit.iter().flat_map(|edit| &edit.faults).filter(|fault| start_of(fault) <= time).cloned();
    let faults = earlier
        .chain([failpoint(armed_at, skip, (action != FailpointAction::Error).then_some(length))])
        .chain(sequel)
        .collect();
    Job { edit: Some(Edit { faults, length: end, episodes: Vec::new(), prefix: Some(time) }), ..Job::clone(run) }
}

/// If a run is a branch, returns it with more time for a recovery.
pub fn extended(run: &Job, cluster: &Cluster) -> Option<Job> {
    let mut longer = run.clone();
    longer.edit.as_mut().filter(|edit| edit.prefix.is_some())?.length += cluster.aftermath();
    Some(longer)
}

/// If a branch ends with the first power failure for its place, returns runs in which that leaves something else.
pub fn with_other_disks(branch: &Job, unsynced: usize) -> impl Iterator<Item = Job> {
    (1..=unsynced.saturating_sub(1).min(OTHER_DISKS) as u32).filter_map(|step| {
        let mut other = branch.clone();
        let last = other.edit.as_mut().filter(|edit| edit.prefix.is_some())?.faults.last_mut()?;
        let Kind::Failpoint(Failpoint { choice: Some(FIRST_DISK), .. }) = last.kind else { return None };

        let mut written = json!(last);
        written["failpoint"]["choice"] = json!(FIRST_DISK + step);
        *last = Fault::deserialize(written).ok()?;
        Some(other)
    })
}

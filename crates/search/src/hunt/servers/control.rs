//! Finds the cause of a failure. The control runs of a branch lack its failpoint, or have it at an earlier call.

use super::branch::Strike;
use super::calls::Calls;
use super::coverage::InjectionPoint;
use super::faults::KEEPS_NOTHING;
use super::mutation::{Mutation, start_of};
use super::{MILLISECOND, in_millis};
use crate::hunt::cause::{Cause, Severity};
use crate::hunt::job::Job;
use splitbrain_core::node::Nanos;
use splitbrain_core::node::failpoints::{FailpointAction, Observed, ObservedCall, Side};
use splitbrain_core::node::places::{CallKind, Place};
use splitbrain_engine::faults::declared::{Failpoint, Fault, Kill, Kind, Length, Target, Unsynced};
use splitbrain_engine::observe::summary::Summary;
use splitbrain_scenario::ScenarioFile;

/// If it can, the control strikes this long before the branch, so that the work at its place has not begun.
const DISTANCE: Nanos = Nanos::from_millis(50);

/// A bug that loses only some writes lets one control pass by luck, so there are several.
const PACKETS: usize = 4;

/// Finds the cause of a run that has failed. `milder` is its result from [`with_kills`], if that fails in the same
/// way. `passes` runs a job, and returns whether it passes.
pub fn cause_of(
    (job, milder): (&Job, Option<&Job>),
    (ScenarioFile { faults, nodes, .. }, summary): (&ScenarioFile, &Summary),
    (calls, observed): (&Calls, &Observed),
    passes: impl Fn(&Job) -> bool,
) -> Cause {
    let effective = effective(faults, summary);

    // The mildest faults come first. Otherwise a bug that any power failure shows would hide the place of this one.
    let job = milder.unwrap_or(job);

    let own = job.prefix().and_then(|prefix| observed.strikes.last().filter(|strike| strike.call.time >= prefix));
    let is_error = own.is_some_and(|strike| strike.action == FailpointAction::Error);
    let needs_place = own.is_some_and(|strike| {
        // The faults before and after the failpoint may be enough.
        if [without_own_failpoint(job), until_own_failpoint(job)].iter().flatten().any(|control| !passes(control)) {
            return false;
        }
        let packets = earlier_packets(calls, observed, &strike.call);
        let passes_at = |job: &Job, packet: &InjectionPoint, loses_all| {
            control(job, packet, loses_all).is_some_and(|control| passes(&control))
        };

        // No other call can fail in the same way.
        if is_error {
            return power_failure_instead(job).is_none_or(|job| packets.iter().all(|it| passes_at(&job, it, true)));
        }

        // A power failure that spares some changes can pass by luck too.
        let own = job.mutation.iter().flat_map(|mutation| &mutation.faults[mutation.inherited..]);
        let cuts_power = own.map(Severity::of).any(|fault| fault == Severity::PowerFailure);
        packets.iter().all(|packet| passes_at(job, packet, true))
            && packets.first().is_some_and(|packet| !cuts_power || passes_at(job, packet, false))
    });

    let counts = |fault: &Severity| needs_place || !is_error || *fault != Severity::DiskError;
    let fault = match effective.clone().map(Severity::of).filter(counts).max() {
        Some(Severity::PowerFailure) if milder.is_some() => Severity::Kill,
        harshest => harshest.unwrap_or(Severity::Delay),
    };
    let restarts_all = *nodes > 1 && effective.clone().any(|fault| restarts_all(fault, *nodes));
    Cause { fault, site: own.filter(|_| needs_place).map(|strike| site_of(&strike.call.place)), restarts_all }
}

fn effective<'f>(faults: &'f [Fault], summary: &Summary) -> impl Iterator<Item = &'f Fault> + Clone {
    faults.iter().zip(&summary.faults).filter(|(_, count)| count.effective > 0).map(|(it, _)| it)
}

fn restarts_all(fault: &Fault, nodes: u32) -> bool {
    match (&fault.kind, fault.target) {
        (Kind::Failpoint(failpoint), _) => failpoint.does == FailpointAction::CrashAll,
        (Kind::Kill(_) | Kind::Stop(_) | Kind::Crash(_), Some(Target::All)) => true,
        (Kind::Kill(_) | Kind::Stop(_) | Kind::Crash(_), Some(Target::Nodes(all))) => all.len() == nodes as usize,
        _ => false,
    }
}

/// All calls in one function, or else on one file, are one site.
fn site_of(Place { function, call, subject, .. }: &Place) -> String {
    match function {
        Some(function) => function.clone(),
        None if subject == "." => "the data folder".to_owned(),
        None if call.is_on_disk() => format!("the path `{subject}`"),
        None => format!("a {} {subject}", call.word()),
    }
}

/// Replaces each power failure with a kill, unless the run has had none, or one that the hunt has not added.
pub fn with_kills(job: &Job, all: &[Fault], summary: &Summary) -> Option<Job> {
    let is_power_failure = |fault: &&Fault| Severity::of(fault) == Severity::PowerFailure;
    effective(all, summary).find(is_power_failure)?;

    let mut control = job.clone();
    let faults = &mut control.mutation.as_mut()?.faults;
    if all.iter().filter(is_power_failure).count() != faults.iter().filter(is_power_failure).count() {
        return None;
    }

    for fault in faults {
        match &mut fault.kind {
            Kind::Crash(_) => fault.kind = Kind::Kill(Kill::new()),
            Kind::Failpoint(it) if it.does == FailpointAction::Crash => {
                (it.does, it.choice) = (FailpointAction::Kill, None)
            }
            // No failpoint kills all nodes.
            Kind::Failpoint(it) if it.does == FailpointAction::CrashAll => return None,
            _ => {}
        }
    }
    Some(control)
}

/// A branch may only reveal what an inherited fault has done, because it reads before the next write.
fn without_own_failpoint(branch: &Job) -> Option<Job> {
    let mut control = branch.clone();
    let mutation = control.mutation.as_mut()?;
    mutation.faults.remove(mutation.inherited);
    Some(control)
}

/// Or it reveals that because its failpoint holds up the writes that would cover the loss.
fn until_own_failpoint(branch: &Job) -> Option<Job> {
    let Mutation { faults, inherited, prefix, .. } = branch.mutation.as_ref().filter(|it| it.inherited > 0)?;
    let (faults, length) = (faults[..*inherited].to_vec(), in_millis((*prefix)?) + MILLISECOND);
    let mutation = Mutation { faults, length, reads_first: true, ..Mutation::default() };
    Some(Job { mutation: Some(mutation), ..branch.clone() })
}

/// If the power fails after an error, it does so at the call instead.
fn power_failure_instead(branch: &Job) -> Option<Job> {
    let mut changed = branch.clone();
    let Mutation { faults, inherited, prefix, length, .. } = changed.mutation.as_mut()?;
    faults.get(*inherited + 1..)?.iter().find(|fault| Severity::of(fault) == Severity::PowerFailure)?;

    let crash = Failpoint::new(FailpointAction::Crash).on(faults[*inherited].target?).lasting(MILLISECOND);
    faults.splice(*inherited.., [crash]);
    *length = in_millis((*prefix)?) + MILLISECOND * 3;
    Some(changed)
}

/// Returns some packets that a node has sent from other sites before a call, and after which there is data to lose too.
fn earlier_packets(calls: &Calls, observed: &Observed, own: &ObservedCall) -> Vec<InjectionPoint> {
    let is_ordinary = |index: &usize| {
        let call = &calls.all[*index];
        // An inherited failpoint would take the call, and the control would pass without its fault.
        let is_taken =
            observed.strikes.iter().any(|strike| (strike.call.node, strike.call.time) == (call.node, call.time));
        let is_elsewhere = own.place.call != CallKind::Send || site_of(&call.place) != site_of(&own.place);
        let is_earlier_packet = call.node == own.node && call.place.call == CallKind::Send && call.time < own.time;
        is_earlier_packet && is_elsewhere && !is_taken && calls.has_data_after(*index)
    };
    let mut packets = (0..calls.all.len()).filter(is_ordinary);

    let before = |time: Nanos| packets.clone().rfind(|index| calls.all[*index].time + DISTANCE <= time);
    let mut chosen =
        Vec::from_iter(std::iter::successors(before(own.time), |it| before(calls.all[*it].time)).take(PACKETS));
    if chosen.is_empty() {
        chosen.extend(packets.next());
    }
    chosen.into_iter().map(|index| calls.point(index)).collect()
}

/// Moves the faults of a branch to an earlier packet.
fn control(branch: &Job, point: &InjectionPoint, loses_all: bool) -> Option<Job> {
    let Mutation { faults, length, prefix, inherited, .. } = branch.mutation.as_ref()?;
    let (own, time) = (faults.get(*inherited)?, (*prefix)?);
    let Kind::Failpoint(failpoint) = &own.kind else { return None };

    let disk = failpoint.choice.filter(|_| !loses_all).unwrap_or(KEEPS_NOTHING);
    let strike = Strike { point, side: Side::After, action: failpoint.does, disk };
    let Some(Length::For(lasts)) = own.timing.length else { return None };

    let shift = in_millis(time).saturating_sub(in_millis(point.time));
    let moved = faults[inherited + 1..].iter().map(|fault| {
        let mut moved = fault.clone().at(start_of(fault).saturating_sub(shift));
        if loses_all && let Kind::Crash(crash) = &mut moved.kind {
            (crash.unsynced, crash.choice) = (Unsynced::Lost, Some(KEEPS_NOTHING));
        }
        moved
    });
    let earlier = faults[..*inherited].iter().filter(|fault| start_of(fault) <= point.time).cloned();

    let faults = earlier.chain([strike.failpoint(lasts.max)]).chain(moved).collect();
    let mutation = Mutation { faults, length: length.saturating_sub(shift), reads_first: true, ..Mutation::default() };
    Some(Job { mutation: Some(mutation), ..branch.clone() })
}

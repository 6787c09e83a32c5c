//! Derives a run from an earlier one: a failpoint, and the steps after it that make its damage matter.

mod outage;

use super::cluster::{BRIEF, CATCH_UP, Cluster, LONG, MEDIUM};
use super::corpus::Target;
use super::coverage::{InjectionPoint, InjectionPoints};
use super::crash_states::Alarm;
use super::faults::{Position, Sequel};
use super::mutation::{Mutation, end_of, start_of};
use super::steps::all_but;
use super::{MILLISECOND, in_millis};
use crate::hunt::job::Job;
use crate::hunt::strategy::pick;
use outage::Outage;
use splitbrain_core::node::failpoints::FailpointAction::{self, Crash, CrashAll, Error, Kill, Pause, Stall};
use splitbrain_core::node::failpoints::Side;
use splitbrain_core::node::places::CallKind;
use splitbrain_core::node::{Nanos, NodeId, Stream};
use splitbrain_engine::faults::declared::{self, Failpoint, Fault, Partition, Shape};
use std::ops::Range;

/// Random values for the `choice` of a power failure. They cover all kinds of loss equally, and are short to type.
pub const RANDOM_DISKS: Range<u32> = 16..1000;
/// The number of further writes that clients get acknowledged before a step relies on there being some.
const FEW_WRITES: u64 = 3;

/// The number of reads that can fail in that time.
const READ_ERRORS: u64 = 16;

/// A fault at one call.
#[derive(Clone, Copy)]
pub struct Strike<'t> {
    pub point: &'t InjectionPoint,
    pub side: Side,
    pub action: FailpointAction,
    pub disk: u32,
}

impl<'t> Strike<'t> {
    fn of(Target { entry, fault, is_first_try, .. }: &Target<'t>, cluster: &Cluster, draws: &mut Stream) -> Self {
        let InjectionPoints { own, sync, later, .. } = &entry.points;
        let (point, side) = match (fault.position, sync, later) {
            (Position::Before, ..) => (own, Side::Before),
            (Position::BeforeNextSync, Some(other), _) | (Position::Later, _, Some(other)) => (other, Side::Before),
            _ => (own, Side::After),
        };

        let action = if fault.action == CrashAll && cluster.nodes == 1 { Crash } else { fault.action };
        let random = RANDOM_DISKS.start + draws.below(RANDOM_DISKS.len() as u64) as u32;
        Strike { point, side, action, disk: if *is_first_try { fault.disk } else { random } }
    }

    fn fails_read(&self) -> bool {
        self.action == Error && self.point.call == CallKind::Read
    }

    /// Returns the time by which it has struck, unless the disk stalls.
    fn latest(&self) -> Nanos {
        let waits = self.side == Side::After && self.point.call == CallKind::Sync;
        self.point.time + if waits { self.point.sync_max } else { Nanos::ZERO }
    }

    pub fn failpoint(&self, length: Nanos) -> Fault {
        let Strike { point, side, action, disk } = *self;
        let mut failpoint = Failpoint::new(action).side(side).call(point.call);
        match point.name.clone() {
            Some(name) => (failpoint.file, failpoint.line, failpoint.function) = (name.file, name.line, name.function),
            None => failpoint.place = Some(point.place),
        }
        failpoint.skip = (point.skip > 0).then_some(point.skip);
        failpoint.choice = action.is_power_failure().then_some(disk);

        let fault = failpoint.on(point.node).at(point.armed_at);
        if action == Error { fault } else { fault.lasting(length) }
    }
}

/// How a branch lets clients see its damage. Healthy peers would repair it, and clients would soon overwrite it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FollowUp {
    /// See [`majority_with`].
    Majority,
    FinalReads,
    /// The run goes on, so that later branches can strike the recovery.
    Recovery,
}

/// A strike, and what has been drawn for the steps after it.
struct Branch<'t> {
    target: &'t Target<'t>,
    cluster: &'t Cluster,
    strike: Strike<'t>,
    follow_up: FollowUp,
    /// The time from which those steps count.
    start: Nanos,
    brief: Nanos,
    medium: Nanos,
    long: Nanos,
    /// The time of [`FEW_WRITES`].
    few_writes: Nanos,
}

/// Returns a run that equals that of the target up to one of its injection points, and has a failpoint there.
pub fn at(target: &Target, cluster: &Cluster, draws: &mut Stream) -> Job {
    let branch = Branch::draw(target, cluster, draws);
    let Strike { point, action, .. } = branch.strike;

    let Outage { length, restarts } = branch.outage(draws);
    let has_restart = !matches!(action, Stall | Pause) || !restarts.is_empty();
    let back = restarts.iter().map(end_of).fold(branch.start + length, Nanos::max);
    let mut faults: Vec<Fault> = [branch.failpoint(length)].into_iter().chain(restarts).collect();

    let mut reads_from = None;
    let end = match branch.follow_up {
        FollowUp::Majority => {
            let lag = branch.lag(back, draws);
            // An error or a race loses few writes, which the next ones would cover. So none may succeed after a race.
            reads_from = matches!(action, Error | Stall).then_some(lag.end);
            let swap = if action == Stall { branch.start + length } else { lag.end };
            faults.extend(majority_with(point.node, target.entry.points.leader, (lag, swap), cluster, draws));
            faults[1..].iter().map(end_of).fold(back, Nanos::max)
        }
        // The call has come later than expected before, so the same branch would miss it again.
        FollowUp::FinalReads if target.entry.misses > 0 && matches!(action, Kill | Crash | CrashAll) => {
            reads_from = Some(back);
            back + cluster.aftermath()
        }
        FollowUp::FinalReads if has_restart => back + MILLISECOND,
        FollowUp::FinalReads | FollowUp::Recovery => back + cluster.aftermath(),
    };
    let own = Mutation { faults, length: end, reads_from, aim: Some(target.aim), ..Mutation::default() };
    derived(&target.entry.job, point.time, own)
}

impl<'t> Branch<'t> {
    fn draw(target: &'t Target, cluster: &'t Cluster, draws: &mut Stream) -> Self {
        let strike = Strike::of(target, cluster, draws);
        let [brief, medium, long] = [BRIEF, MEDIUM, LONG].map(|range| cluster.time(range, draws));
        let few_writes = in_millis(target.entry.pace.unwrap_or_default() * FEW_WRITES).max(brief).min(medium);

        let sequel = target.fault.sequel;
        let strikes_one = matches!(strike.action, Kill | Crash | Error) || sequel == Sequel::Restart;
        let must_show = sequel != Sequel::Any || strike.fails_read() && target.is_first_try;
        let follow_up = if strikes_one && cluster.nodes >= 3 && (must_show || pick(&[true, true, false], draws)) {
            FollowUp::Majority
        } else if target.is_first_try || sequel != Sequel::Any || pick(&[true, false], draws) {
            FollowUp::FinalReads
        } else {
            FollowUp::Recovery
        };
        Branch {
            target,
            cluster,
            strike,
            follow_up,
            start: in_millis(strike.latest()),
            brief,
            medium,
            long,
            few_writes,
        }
    }

    fn failpoint(&self, length: Nanos) -> Fault {
        if !(self.strike.fails_read() && self.target.is_first_try) {
            return self.strike.failpoint(length);
        }

        // A bad sector fails every read, whichever operation needs it. The last read of a series only finds the end.
        let point = &InjectionPoint { skip: 0, ..self.strike.point.clone() };
        let mut fault = Strike { point, ..self.strike }.failpoint(length);
        fault.timing.every = Some(in_millis(Nanos(self.few_writes.0 / READ_ERRORS)).max(MILLISECOND).into());
        fault
    }

    /// Returns the time in which the other members of the last majority are cut off. The struck node is up at `back`.
    fn lag(&self, back: Nanos, draws: &mut Stream) -> Range<Nanos> {
        let Branch { target, cluster, strike, start, few_writes, .. } = *self;
        if strike.action == Stall {
            // An earlier cut would move the call.
            start + MILLISECOND..back
        } else if target.fault.sequel == Sequel::LateLoss {
            // The node must be needed for the last writes before its power fails.
            back.saturating_sub(few_writes).max(start + MILLISECOND)..back
        } else if target.fault.sequel == Sequel::PromptLoss {
            // The others miss only the write that is struck, so the run still has it at the same time.
            strike.point.armed_at..back
        } else if strike.fails_read() {
            // The node must have stored what it fails to read, and its next restart would read that again.
            calm_until(&target.entry.job, strike.point.time, cluster).saturating_sub(few_writes)..start
        } else {
            // Either nobody has had the time to repair the node, or it has become a full member again.
            let since = pick(&[start.saturating_sub(few_writes), start + MILLISECOND], draws);
            since..back + pick(&[Nanos::ZERO, cluster.timeout + cluster.time(CATCH_UP, draws)], draws)
        }
    }
}

/// Returns the beginning of the faults from which a run may be recovering at some time, or else that time.
fn calm_until(job: &Job, time: Nanos, cluster: &Cluster) -> Nanos {
    let faults = job.mutation.iter().flat_map(|mutation| &mutation.faults);
    faults.filter(|fault| time <= end_of(fault) + cluster.aftermath()).map(start_of).fold(in_millis(time), Nanos::min)
}

/// Returns two cuts, after which the only majority consists of the struck node and of others that have lagged. So the
/// struck node must lead, and nobody can make up for what it has lost. The second cut begins at `swap`.
fn majority_with(
    struck: NodeId,
    leader: Option<NodeId>,
    (lag, swap): (Range<Nanos>, Nanos),
    cluster: &Cluster,
    draws: &mut Stream,
) -> [Fault; 2] {
    let mut followers = Vec::from_iter(NodeId::all(cluster.nodes).filter(|it| *it != struck && Some(*it) != leader));
    while followers.len() > cluster.nodes as usize / 2 {
        followers.remove(draws.below(followers.len() as u64) as usize);
    }
    let rest = all_but(&[&followers[..], &[struck]].concat(), cluster.nodes);
    let lagging = declared::Target::of_nodes(followers).expect("three nodes have another follower");

    let cut = |target| Fault::from(Partition::new(Shape::Isolate(target)));
    [
        cut(lagging).at(lag.start).lasting(lag.end.saturating_sub(lag.start).max(MILLISECOND)),
        cut(rest).at(swap).lasting(lag.end - swap + cluster.aftermath() + cluster.timeout),
    ]
}

/// Returns the ordinary run that must show the failure of a restart again.
pub fn confirming(parent: &Job, alarm: &Alarm) -> Job {
    let action = if alarm.choice.is_some() { Crash } else { Kill };
    let strike = Strike { point: &alarm.point, side: alarm.side, action, disk: alarm.choice.unwrap_or(0) };
    let (faults, length) = (vec![strike.failpoint(MILLISECOND)], in_millis(strike.latest()) + MILLISECOND * 2);
    derived(parent, alarm.point.time, Mutation { faults, length, ..Mutation::default() })
}

/// Replaces all faults of a run that begin after the time of a failpoint, which is the first of the new ones.
fn derived(parent: &Job, time: Nanos, own: Mutation) -> Job {
    let mut faults = parent.mutation.clone().unwrap_or_default().faults;
    faults.retain(|fault| start_of(fault) <= time);

    let inherited = faults.len();
    faults.extend(own.faults);
    let mutation = Mutation { faults, prefix: Some(time), inherited, reads_first: true, ..own };
    Job { mutation: Some(mutation), ..parent.clone() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Purpose;

    fn cut_off(fault: &Fault) -> Vec<NodeId> {
        match fault.shape() {
            Some(Shape::Isolate(declared::Target::Node(node))) => vec![*node],
            Some(Shape::Isolate(declared::Target::Nodes(nodes))) => nodes.to_vec(),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn the_last_majority_has_the_struck_node_and_only_others_that_have_lagged() {
        for (nodes, seed) in (3..=7).flat_map(|nodes| (0..20).map(move |seed| (nodes, seed))) {
            let draws = &mut Stream::new(seed, Purpose::Swarm, 0);
            let [struck, leader] = [(); 2].map(|()| NodeId::new(draws.below(nodes.into()) as u32));
            let (timeout, is_durable) = (Nanos::from_secs(1), true);
            let (fixed_length, has_leaders, has_actions, start_up) = (None, true, false, None);
            let cluster = Cluster {
                short: 0,
                nodes,
                timeout,
                fixed_length,
                written_length: timeout,
                has_leaders,
                has_actions,
                is_durable,
                shares_boots: false,
                runs_commands: false,
                start_up,
                spares_first_start: false,
            };

            let [lag, swap] = majority_with(struck, Some(leader), (timeout..timeout * 2, timeout * 2), &cluster, draws);
            let (lagging, rest) = (cut_off(&lag), cut_off(&swap));
            assert!(!lagging.contains(&struck) && !lagging.contains(&leader) && !rest.contains(&struck));
            assert_eq!([lagging.len() + 1, nodes as usize - rest.len()], [nodes as usize / 2 + 1; 2]);
            assert!(rest.iter().all(|node| !lagging.contains(node)) && end_of(&lag) == start_of(&swap));
        }
    }
}

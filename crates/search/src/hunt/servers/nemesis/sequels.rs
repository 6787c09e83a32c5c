//! A strike, and the steps after it that make its damage matter. Healthy peers would repair it, and the server itself
//! would soon write the data again.

use super::{Open, State};
use crate::hunt::servers::cluster::{AT_ONCE, BRIEF, CATCH_UP, LONG, MEDIUM};
use crate::hunt::servers::disturbance::{Change, PlannedStrike};
use crate::hunt::servers::faults::{PlaceFault, Position, Sequel};
use crate::hunt::servers::steps::all_but;
use crate::hunt::servers::watch::failpoint_at;
use crate::hunt::servers::{MILLISECOND, in_millis, next_milli};
use crate::hunt::strategy::pick;
use splitbrain_core::node::{Nanos, NodeId, Stream};
use splitbrain_core::programs::failpoints::FailpointAction::{self, Crash, CrashAll, Error, Kill, Pause, Stall};
use splitbrain_core::programs::failpoints::{Observed, ObservedCall, Side, Strike};
use splitbrain_core::programs::places::{CallKind, PlaceId};
use splitbrain_engine::faults::declared::{self, Fault, Partition, Shape, Target};

/// The number of later calls that still belong to what a place has begun.
const REACH: u64 = 32;
/// A bad sector fails every read, whichever operation needs it. So this many further ones fail.
const READ_ERRORS: u32 = 16;
/// After one of this many failed syncs, the server restarts without a power failure.
const FORGOTTEN_ONE_IN: u64 = 6;

#[derive(Clone)]
pub enum Stage {
    /// The disturbance waits for a call.
    Waits,
    /// A failpoint strikes as soon as its call is complete, and then lasts for this time.
    Armed(Nanos),
    /// The server runs on, until a restart shows what it has stored.
    Awaits(Restart),
}

#[derive(Clone)]
pub struct Restart {
    node: NodeId,
    is_of_all: bool,
    cuts_power: bool,
    since: Nanos,
    /// The latest time. If the restart needs a write, it is then given up.
    deadline: Nanos,
    /// The number of acknowledged writes at which it comes earlier.
    writes: Option<u64>,
    needs_write: bool,
    /// The calls that get a failpoint meanwhile.
    calls: Option<Calls>,
}

#[derive(Clone, Copy)]
enum Calls {
    /// The strike strikes at the next sync of its node, or at the call after so many.
    NextSync,
    Later(u64),
    /// It strikes at the first call after this number of acknowledged writes.
    AfterWrites(u64),
    /// The power fails before the server can repeat a failed call, if that is after this time.
    Repetition(PlaceId, Nanos),
    /// So many further reads fail.
    Reads(PlaceId, u32),
}

/// The nodes that miss the writes around a strike.
#[derive(Clone)]
pub struct Lag {
    pub nodes: Vec<NodeId>,
    until: Nanos,
}

impl Stage {
    /// Returns the time at which the nemesis must act, even without news.
    pub fn alarm(&self) -> Option<Nanos> {
        if let Stage::Awaits(restart) = self { Some(restart.deadline) } else { None }
    }
}

fn cut(target: Target, from: Nanos, until: Nanos) -> Fault {
    Fault::from(Partition::new(Shape::Isolate(target))).at(from).lasting(until - from)
}

impl State {
    /// Cuts off as many followers as a majority can spare. Also returns the time by which they have missed writes.
    pub(super) fn begin_lag(&mut self, first: Nanos, draws: &mut Stream) -> (Option<Lag>, Nanos) {
        let mut nodes = Vec::from_iter(NodeId::all(self.cluster.nodes).filter(|it| Some(*it) != self.watch.leader));
        while nodes.len() > self.cluster.nodes as usize / 2 {
            nodes.remove(draws.below(nodes.len() as u64) as usize);
        }
        let few_writes = self.watch.few_writes(&self.cluster);
        let mut lag = Lag { nodes, until: first };
        self.prolong(&mut lag, first, first + few_writes * 2);
        (Some(lag), first + few_writes)
    }

    fn prolong(&mut self, lag: &mut Lag, from: Nanos, until: Nanos) {
        if until > lag.until.max(from) {
            let lagging = Target::of_nodes(lag.nodes.clone()).expect("three nodes have a follower");
            self.order(cut(lagging, lag.until.max(from), until));
            lag.until = until;
        }
    }

    /// Lets the lagging nodes and the struck one form the only majority from `at` on. So that one must lead, and nobody
    /// can make up for what it has lost. Returns the end of that time.
    fn swap(&mut self, open: &mut Open, node: NodeId, now: Nanos, at: Nanos) -> Option<Nanos> {
        let mut lag = open.lag.take()?;
        let at = in_millis(at).max(next_milli(now));
        self.prolong(&mut lag, next_milli(now), at);

        let rest = all_but(&[&lag.nodes[..], &[node]].concat(), self.cluster.nodes);
        let end = lag.until.max(at) + self.cluster.aftermath() + self.cluster.timeout;
        self.order(cut(rest, at, end));
        Some(end)
    }

    /// Begins a strike at the latest call. Returns its failpoint, unless that belongs to another call.
    pub(super) fn begin_strike(
        &mut self,
        open: &mut Open,
        strike: PlannedStrike,
        observed: &Observed,
    ) -> Option<Fault> {
        let (PlannedStrike { fault, change, .. }, call) = (strike.clone(), strike.call.clone());
        open.disturbance.strikes.push(strike);

        let calls = match fault.position {
            _ if change == Some(Change::NoError) => {
                open.stage = Stage::Awaits(self.after_error(open, &call, fault.sequel));
                return None;
            }
            Position::Before | Position::After => return Some(self.arm(open, observed, fault, fault.side())),
            Position::BeforeNextSync => Calls::NextSync,
            Position::Later => Calls::Later(open.draws.below(REACH)),
            // One may have been on its way already.
            Position::AfterNextWrite => Calls::AfterWrites(self.watch.writes + pick(&[1, 2], &mut open.draws)),
        };
        let restart = self.restart_of(&call, self.watch.few_writes(&self.cluster));
        open.stage = Stage::Awaits(Restart { is_of_all: fault.action == CrashAll, calls: Some(calls), ..restart });
        None
    }

    /// Returns the failpoint for the latest call, if a strike goes on there.
    pub(super) fn follow(&mut self, open: &mut Open, observed: &Observed) -> Option<Fault> {
        let (call, fault) = (observed.calls.last()?, open.disturbance.strikes.last()?.fault);
        let Stage::Awaits(Restart { node, calls: Some(calls), .. }) = &mut open.stage else { return None };
        match calls {
            _ if call.node != *node => None,
            Calls::NextSync if call.place.call == CallKind::Sync => Some(self.arm(open, observed, fault, Side::Before)),
            Calls::Later(_) if call.place.call == CallKind::Read => None,
            Calls::Later(0) => Some(self.arm(open, observed, fault, Side::Before)),
            Calls::Later(left) => {
                *left -= 1;
                None
            }
            Calls::AfterWrites(writes) if self.watch.writes >= *writes => {
                Some(self.arm(open, observed, fault, Side::Before))
            }
            Calls::Repetition(place, from) if call.place.id == *place && call.time >= *from => {
                Some(self.arm(open, observed, PlaceFault { action: Crash, ..fault }, Side::Before))
            }
            Calls::Reads(place, left @ 1..) if call.place.id == *place => {
                *left -= 1;
                Some(failpoint_at(&observed.calls, self.quiet_until, Error, Side::Before, 0))
            }
            Calls::NextSync | Calls::AfterWrites(_) | Calls::Repetition(..) | Calls::Reads(..) => None,
        }
    }

    fn arm(&mut self, open: &mut Open, observed: &Observed, fault: PlaceFault, side: Side) -> Fault {
        let State { cluster, watch, .. } = &*self;
        let [brief, medium, long] = [BRIEF, MEDIUM, LONG].map(|range| cluster.time(range, &mut open.draws));
        let few_writes = watch.few_writes(cluster);
        let lengths = match (fault.action, fault.sequel) {
            (Kill | Crash | CrashAll, _) if cluster.nodes == 1 => [MILLISECOND; 4],
            (Kill | Crash | CrashAll, _) => [MILLISECOND, MILLISECOND, brief, pick(&[brief, medium], &mut open.draws)],
            (Stall, Sequel::PromptLoss) => [few_writes; 4],
            (Stall, Sequel::Usual) if open.disturbance.strikes.last().is_some_and(|strike| strike.pair.is_some()) => {
                [brief, medium, medium, long]
            }
            (Stall, _) => [few_writes, few_writes * 2, brief, cluster.timeout.max(few_writes)],
            _ => [medium; 4],
        };
        let length = pick(&lengths, &mut open.draws);
        open.stage = Stage::Armed(length);

        let failpoint = failpoint_at(&observed.calls, self.quiet_until, self.fitted(fault.action), side, fault.disk);
        if fault.action == Error { failpoint } else { failpoint.lasting(length) }
    }

    fn fitted(&self, action: FailpointAction) -> FailpointAction {
        match action {
            Crash | CrashAll if !self.cluster.is_durable => Kill,
            CrashAll if self.cluster.nodes == 1 => Crash,
            other => other,
        }
    }

    /// Returns a power failure of the node of a call, at most this long after it.
    fn restart_of(&self, call: &ObservedCall, delay: Nanos) -> Restart {
        let (node, since, deadline) = (call.node, call.time, call.time + delay);
        Restart {
            node,
            is_of_all: false,
            cuts_power: true,
            since,
            deadline,
            writes: None,
            needs_write: false,
            calls: None,
        }
    }

    pub(super) fn on_struck(&mut self, open: &mut Open, Strike { call, action, .. }: &Strike, now: Nanos) {
        // The user's failpoints strike too, and so do further errors.
        let (Stage::Armed(length), Some(strike)) = (&open.stage, open.disturbance.strikes.last()) else { return };
        let (length, fault) = (*length, strike.fault);
        if call.node != strike.call.node {
            return;
        }

        open.stage = match (action, fault.sequel) {
            (Error, sequel) => Stage::Awaits(self.after_error(open, call, sequel)),
            // The other threads have acknowledged what this one has not done, so it never gets to do it.
            (Stall, Sequel::PromptLoss) => {
                let writes = Some(self.watch.writes + pick(&[1, 1, 2], &mut open.draws));
                Stage::Awaits(Restart { is_of_all: true, writes, needs_write: true, ..self.restart_of(call, length) })
            }
            // The stalled thread gets the time to finish, but little more. No write may cover the loss meanwhile.
            (Stall, Sequel::Restart) => {
                self.swap(open, call.node, now, now + length);
                let work = self.cluster.time(pick(&[AT_ONCE, AT_ONCE, CATCH_UP], &mut open.draws), &mut open.draws);
                let cuts_power = pick(&[true, false, false], &mut open.draws);
                // Of two nodes, the other one would repair the damage.
                let is_of_all = self.cluster.nodes == 2;
                Stage::Awaits(Restart { is_of_all, cuts_power, ..self.restart_of(call, length + work) })
            }
            (Stall | Pause, _) => Stage::Waits,
            // No failpoint kills all nodes.
            (Kill, _) if fault.action == CrashAll && self.cluster.nodes > 1 => {
                self.order(declared::Kill::new().on(Target::All).at(next_milli(now)).lasting(length));
                Stage::Waits
            }
            _ => {
                self.swap(open, call.node, now, now + length);
                Stage::Waits
            }
        };
        if *action != Error {
            self.busy_until = self.busy_until.max(now + length);
        }
    }

    /// A server may refuse all work after an error, until its administrator restarts it. If it goes on instead, what it
    /// acknowledges must survive.
    fn after_error(&mut self, open: &mut Open, call: &ObservedCall, sequel: Sequel) -> Restart {
        let (few_writes, draws) = (self.watch.few_writes(&self.cluster), &mut open.draws);
        let [at_once, medium, long] = [AT_ONCE, MEDIUM, LONG].map(|range| self.cluster.time(range, draws));
        let (place, is_sync) = (call.place.id, call.place.call == CallKind::Sync);

        // Linux forgets a failed sync but keeps its pages, and hardly any server survives a restart and then a power
        // failure. A server may also restart only its workers, so the power fails before a timeout is over.
        let most = if is_sync && self.watch.is_busy(call) { self.cluster.timeout } else { long };
        let restart = |delay: Nanos| self.restart_of(call, delay.min(most.saturating_sub(MILLISECOND)));
        let restart = match sequel {
            Sequel::PromptLoss => Restart { writes: Some(self.watch.writes + 1), ..restart(few_writes * 2) },
            Sequel::LateLoss => {
                let calls = Some(Calls::Repetition(place, call.time + few_writes));
                Restart { calls, ..restart(pick(&[medium, medium, long], draws)) }
            }
            _ if call.place.call == CallKind::Read => {
                let calls = open
                    .disturbance
                    .has_error()
                    .then_some(Calls::Reads(place, pick(&[READ_ERRORS, READ_ERRORS, 0], draws)));
                Restart { cuts_power: false, calls, ..restart(few_writes * 2) }
            }
            _ => {
                let may_forget = open.disturbance.steps.is_empty() && draws.below(FORGOTTEN_ONE_IN) == 0;
                Restart {
                    cuts_power: is_sync && !may_forget,
                    ..restart(pick(&[at_once, few_writes, few_writes], draws))
                }
            }
        };
        if is_sync && !restart.cuts_power && open.disturbance.has_error() {
            (self.cluster.is_durable, self.forgotten_sync) = (false, self.forgotten_sync.or(Some(call.time)));
        }
        restart
    }

    /// Keeps the lagging nodes cut off while a restart is awaited, and carries that out when its time has come.
    pub(super) fn restart_if_due(&mut self, open: &mut Open, now: Nanos) {
        let Stage::Awaits(mut restart) = open.stage.clone() else { return };
        let Restart { node, since, deadline, .. } = restart;

        // The next start would read the data again, so the node must be needed before that.
        if let Some(Calls::Reads(..)) = restart.calls
            && let Some(end) = self.swap(open, node, now, now)
        {
            restart.deadline = end;
            return open.stage = Stage::Awaits(restart);
        }

        let has_written = restart.writes.is_some_and(|writes| self.watch.writes >= writes);
        let has_ended = self.watch.ended_at.get(&node).is_some_and(|time| *time >= since);
        if !has_written && !has_ended && now < deadline {
            open.lag.iter_mut().for_each(|lag| self.prolong(lag, next_milli(now), next_milli(deadline)));
            return;
        }

        open.stage = Stage::Waits;
        if has_written || !restart.needs_write {
            let target = if restart.is_of_all { Target::All } else { node.into() };
            let end =
                if restart.cuts_power { self.cluster.power_failure(target) } else { declared::Kill::new().on(target) };
            self.order(end.at(next_milli(now)).lasting(MILLISECOND));
            self.swap(open, node, now, next_milli(now) + MILLISECOND);
        }
    }
}

//! How long the failpoint of a branch lasts, and what then restarts its server.

use super::{Branch, FollowUp, Strike};
use crate::hunt::servers::cluster::{AT_ONCE, Cluster};
use crate::hunt::servers::coverage::InjectionPoint;
use crate::hunt::servers::faults::Sequel;
use crate::hunt::servers::steps::power_failure;
use crate::hunt::servers::{MILLISECOND, in_millis};
use crate::hunt::strategy::pick;
use splitbrain_core::node::failpoints::FailpointAction::{Crash, CrashAll, Error, Kill, Pause, Stall};
use splitbrain_core::node::places::CallKind;
use splitbrain_core::node::{Nanos, Stream};
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::faults::declared::{self, Fault};

/// The number of syncs that background work may still need after one of its calls.
const FEW_SYNCS: u64 = 8;

pub struct Outage {
    /// That of the failpoint's effect.
    pub length: Nanos,
    /// The faults that end a server which the failpoint has left running.
    pub restarts: Vec<Fault>,
}

impl Branch<'_> {
    pub(super) fn outage(&self, draws: &mut Stream) -> Outage {
        let Branch { target, cluster, strike, follow_up, start, brief, medium, long, few_writes } = *self;
        let lasting = |length| Outage { length, restarts: Vec::new() };
        let ended_by = |restart| Outage { length: Nanos::ZERO, restarts: vec![restart] };
        let answered = target.entry.points.answered.filter(|_| target.fault.needs_open_write());

        match strike.action {
            // A write that begins during the outage would come before the final reads.
            Kill | Crash | CrashAll if follow_up == FollowUp::FinalReads => lasting(MILLISECOND),
            Kill | Crash | CrashAll => lasting(pick(&[brief, brief, brief, medium], draws)),
            Stall if target.fault.sequel == Sequel::Restart => self.race(draws),
            Error if target.fault.sequel == Sequel::LateLoss => self.late_loss(draws),
            Error if let Some(answered) = answered => {
                // Without the nodes that lag, the answer can take longer.
                let margin = if follow_up == FollowUp::Majority { cluster.time(AT_ONCE, draws) } else { MILLISECOND };
                let delay = in_millis(answered) - in_millis(strike.point.time) + margin;
                ended_by(power_failure_after(strike, delay, cluster))
            }
            Error => ended_by(after_error(strike, few_writes, cluster, draws)),
            // The other threads may have acknowledged what this one has not done, so it never gets to do it.
            Stall if cluster.nodes == 1 || pick(&[true, false], draws) => {
                let all = declared::Target::All;
                let end = if cluster.is_durable { power_failure(all) } else { declared::Kill::new().on(all) };

                // If this call stores the open write, another thread could soon store it too.
                let answered = answered.filter(|_| target.is_first_try && target.entry.points.is_busy);
                let delay = answered.map_or(few_writes, |time| in_millis(time).saturating_sub(start) + MILLISECOND);
                Outage { length: delay + MILLISECOND, restarts: vec![end.at(start + delay).lasting(MILLISECOND)] }
            }
            Stall => lasting(pick(&[brief, medium, long], draws)),
            Pause => lasting(medium),
            other => unreachable!("the hunt never chooses `{}`", other.word()),
        }
    }

    /// The other threads acknowledge some writes. The stalled one then gets the time to finish, but little more.
    fn race(&self, draws: &mut Stream) -> Outage {
        let Branch { target, cluster, strike, follow_up, start, brief, medium, few_writes, .. } = *self;
        let few_syncs = in_millis(strike.point.sync_max * FEW_SYNCS) + MILLISECOND;
        let longest = in_millis(Nanos(self.period().0 / 2)).min(cluster.timeout).max(few_writes);
        let (length, work) = match (target.is_first_try, follow_up) {
            (true, FollowUp::Majority) => (longest, few_syncs.max(cluster.time(AT_ONCE, draws))),
            (true, _) => (longest, few_syncs),
            (false, _) => (pick(&[few_writes, longest, medium], draws), pick(&[few_syncs, brief], draws)),
        };

        // Of two nodes, the other one would repair the damage.
        let whom = if cluster.nodes == 2 { declared::Target::All } else { strike.point.node.into() };
        let cuts_power = cluster.is_durable && !target.is_first_try && pick(&[true, false], draws);
        let restart = if cuts_power { power_failure(whom) } else { declared::Kill::new().on(whom) };
        Outage { length, restarts: vec![restart.at(start + length + work).lasting(MILLISECOND)] }
    }

    /// Estimates the time until the server repeats the call, which could repair the damage.
    fn period(&self) -> Nanos {
        // A failpoint is armed halfway from the previous call.
        let InjectionPoint { time, armed_at, .. } = *self.strike.point;
        self.target.entry.points.again.map_or((time - armed_at) * 2, |again| again.saturating_sub(time))
    }

    fn late_loss(&self, draws: &mut Stream) -> Outage {
        let Branch { target, cluster, strike: Strike { point, .. }, start, medium, long, few_writes, .. } = *self;
        let delay = match in_millis(Nanos(self.period().0 / 4 * 3)) {
            most if target.is_first_try && target.entry.points.again.is_some() && most > few_writes => most.min(long),
            _ if target.is_first_try => medium,
            _ => pick(&[few_writes * 2, medium, long], draws),
        };

        let at = |fault: Fault| fault.at(start + delay).lasting(Nanos::ZERO);
        let restarts = match point.call {
            _ if !cluster.is_durable => vec![at(declared::Kill::new().on(point.node))],
            // A server may restart only its workers, and then trusts the pages of its log. See `power_failure_after`.
            CallKind::Sync if target.entry.points.is_busy => vec![power_failure_after(self.strike, delay, cluster)],
            CallKind::Sync => {
                let mut at_exit = power_failure(point.node.into()).lasting(Nanos::ZERO);
                at_exit.timing.when = Some(Pattern { fact: "Ended".to_owned(), fields: Vec::new(), times: 1 });
                vec![at(power_failure(point.node.into())), at_exit]
            }
            _ => vec![at(power_failure(point.node.into()))],
        };
        Outage { length: Nanos::ZERO, restarts }
    }
}

/// A server may refuse all work after an error, until its administrator restarts it. If it goes on instead, what it
/// acknowledges must survive.
fn after_error(
    strike @ Strike { point, .. }: Strike,
    few_writes: Nanos,
    cluster: &Cluster,
    draws: &mut Stream,
) -> Fault {
    let start = in_millis(point.time);
    if point.call == CallKind::Sync && cluster.is_durable && pick(&[true, true, false], draws) {
        return power_failure_after(strike, few_writes, cluster);
    }
    let delay = pick(&[cluster.time(AT_ONCE, draws), few_writes, few_writes], draws);
    let delay = if point.call == CallKind::Read { few_writes * 2 } else { delay };
    declared::Kill::new().on(point.node).at(start + delay).lasting(Nanos::ZERO)
}

/// Linux forgets a failed sync but keeps its pages, and hardly any server survives a restart and then a power failure.
/// So the power fails before the server can have restarted.
fn power_failure_after(Strike { point, .. }: Strike, delay: Nanos, cluster: &Cluster) -> Fault {
    let delay = delay.min(in_millis(cluster.timeout.saturating_sub(MILLISECOND)));
    power_failure(point.node.into()).at(in_millis(point.time) + delay).lasting(Nanos::ZERO)
}

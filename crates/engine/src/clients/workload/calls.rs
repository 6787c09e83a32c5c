//! Records when operations begin and end, for the measurements of the service.

use crate::clients::operations::ReplyId;
use crate::clients::workload::{Clients, Open};
use crate::observe::service::usual::{Conditions, grace, unusual_after, usual_latency};
use crate::observe::service::{Answer, Call, Service};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::history::Stage;

impl Clients {
    /// Describes an operation that ends now. Returns `None` if a correct cluster may leave it unserved.
    pub(super) fn call(&self, open: &Open, stage: &Stage<ReplyId>, now: Nanos) -> Option<Call> {
        let answer = match stage {
            Stage::Ok(reply) if self.dead_end == Some(*reply) => Answer::Failed,
            Stage::Ok(reply) if self.operations.serves(*reply) => Answer::Served,
            Stage::Ok(_) => Answer::Declined,
            Stage::Invoke | Stage::Fail | Stage::Info => Answer::Failed,
        };
        let is_progress = !self.has_progress || self.operations.is_progress(open.op);
        let call = Call { begun: open.begun, ended: now, answer, is_progress };
        (!self.operations.depends_on_others(open.op)).then_some(call)
    }

    /// Returns the service up to `now`. The faults last until `run_for`.
    pub fn service(&self, now: Nanos, run_for: Nanos, conditions: Conditions) -> Service {
        let mut calls = self.calls.clone();
        let waiting = self.clients.iter().filter_map(|client| client.open.as_ref());
        calls.extend(waiting.filter_map(|open| self.call(open, &Stage::Info, now)));

        // The silence after the last operation of the workload says nothing about the cluster.
        let mut end = run_for.min(now);
        let demand_until = self.used_up.unwrap_or(end);
        if self.used_up.is_some() {
            let last = calls.iter().rfind(|call| call.begun <= demand_until);
            end = end.min(last.map_or(demand_until, |call| call.ended));
        }

        let (start, timeout) = (end_of_start_up(&calls, conditions.start_max, end), self.config.timeout);
        let usual = usual_latency(&calls, start, conditions.healthy_until).unwrap_or_default();
        let (grace, slow) = (grace(usual, timeout, conditions.is_broken), unusual_after(usual, timeout));
        let think = Nanos(self.config.think.min.0.midpoint(self.config.think.max.0));
        let cycle = self.config.arrivals.is_none().then_some(usual + think);

        // On a lossy network, a long start-up is no sign of health. It must not put a floor under the availability.
        let known_from = if conditions.healthy_until == Nanos::ZERO && start < end { start } else { Nanos::ZERO };
        Service { calls, start, known_from, end, last_step: now, demand_until, grace, slow, first_fault: None, cycle }
    }
}

/// Returns the time at which the cluster has served the clients that had to wait for its start.
fn end_of_start_up(calls: &[Call], start_max: Nanos, end: Nanos) -> Nanos {
    let served = || calls.iter().filter(|call| call.answer == Answer::Served);

    // A cluster that serves nothing before the faults end has been down all the time.
    let Some(first) = served().find(|call| call.is_progress).filter(|call| call.ended <= end) else {
        return Nanos::ZERO;
    };

    let in_time = served().take_while(|call| call.ended <= start_max.min(end));
    in_time
        .filter(|call| call.begun < first.ended)
        .last()
        .map_or(Nanos::ZERO, |call| call.ended)
        .max(first.ended.min(start_max))
}

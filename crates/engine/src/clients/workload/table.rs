//! Enters the operations of the clients into the table of requests.

use crate::clients::operations::ReplyId;
use crate::clients::workload::{Clients, Open, OpenLoad};
use crate::network::client_cuts::zone_of;
use crate::observe::requests::{Needs, Outcome, Request, Requests};
use crate::per_second::PerSecond;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::history::Stage;

impl Clients {
    /// Adds an operation that ends now, if it belongs to the workload.
    pub(super) fn enter(&mut self, open: &Open, stage: &Stage<ReplyId>, now: Nanos) {
        if !self.are_measured() {
            return;
        }
        let outcome = match *stage {
            Stage::Ok(reply) if self.dead_end == Some(reply) => Outcome::Failed,
            Stage::Ok(reply) if self.operations.serves(reply) => Outcome::Ok,
            Stage::Ok(reply) if self.operations.is_success(reply) => Outcome::Aborted,
            Stage::Ok(_) => Outcome::Failed,
            Stage::Fail => Outcome::Refused,
            Stage::Invoke | Stage::Info => Outcome::Unknown,
        };
        let finds_nothing = matches!(*stage, Stage::Ok(reply) if self.operations.finds_nothing(reply))
            && self.operations.reads_only(open.op);
        self.rows.push(Request { finds_nothing, ..self.row(open, outcome, now) });
    }

    /// Adds an arrival that no client has taken.
    pub(super) fn enter_dropped(&mut self, now: Nanos) {
        self.count.dropped += 1;
        self.rows.push(Request::bare(now, now, Outcome::Dropped));
    }

    fn row(&self, open: &Open, outcome: Outcome, end: Nanos) -> Request {
        let needs = if self.operations.depends_on_others(open.op) {
            Needs::Client
        } else if self.has_progress && !self.operations.is_progress(open.op) {
            Needs::Node
        } else {
            Needs::Cluster
        };
        let node = self.clients[open.request.client.index()].asks;
        let zone = zone_of(open.request.client, self.pool(), self.config.zones.len()).map(|zone| zone as u16);
        Request { kind: open.name, needs, errors: open.errors, node, zone, ..Request::bare(open.begun, end, outcome) }
    }

    /// Returns whether the workload's own limit has ended it, although an open load was due later, or a fault began.
    pub fn has_ended_early(&self, last_fault: Option<Nanos>) -> bool {
        let Some(used_up) = self.used_up.filter(|_| self.script.is_none() && !self.config.once) else { return false };
        let is_due = |rate: PerSecond, load: &OpenLoad| rate.time_of(self.arrived + 1) < load.until;
        let is_cut_short = self.config.rate.zip(self.open_load.as_ref()).is_some_and(|(rate, load)| is_due(rate, load));
        is_cut_short || last_fault > Some(used_up)
    }

    /// Takes the table of a run that ends at `now`, and whose faults last until `run_for`.
    pub fn take_requests(&mut self, now: Nanos, run_for: Nanos) -> Requests {
        let mut rows = std::mem::take(&mut self.rows);
        let mut end = self.open_load.as_ref().map_or(run_for, |load| load.until).min(now);

        let waiting = self.clients.iter().filter(|_| self.are_measured()).filter_map(|client| client.open.as_ref());
        for open in waiting {
            rows.push(self.row(open, Outcome::Waiting, now));
            // The run has stopped before the faults ended, so this request has not had its chance.
            if now < run_for {
                end = end.min(open.begun);
            }
        }

        // The silence after the last operation of the workload says nothing about the cluster.
        if let Some(used_up) = self.used_up {
            let last = rows.iter().rfind(|request| request.arrival <= used_up);
            end = end.min(last.map_or(used_up, |request| request.end) + Nanos(1));
        }

        Requests {
            rows,
            window: self.config.warm_up.unwrap_or_default().min(end)..end,
            deadline: self.config.deadline,
            timeout: self.config.timeout,
            is_open: self.config.is_open(),
        }
    }
}

//! The service for clients in a stable period: the waiting time of each client, the average waiting time, and whether
//! any kind of operation never completes.

use super::{
    Circumstances, EVERY_KIND_SERVED, Ended, LivenessBounds, LivenessMonitor, PROGRESS, Search, StablePeriod,
    THROUGHPUT, Unserved, Wait,
};
use splitbrain_core::node::ClientId;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::phrase;

/// A tolerance for the average waiting time: the limit includes this number of additional operations per client.
const OPERATIONS_FREE: u64 = 4;

impl LivenessBounds {
    /// Returns the time for attempts that the cluster itself may send astray. One may have begun before the stable
    /// period, and a node may redirect once more to a leader that is gone.
    fn search(&self, period: &StablePeriod) -> Nanos {
        self.attempt * if period.is_whole() { 1 } else { 2 }
    }
}

impl LivenessMonitor {
    /// Returns the maximum waiting time of a client. If all nodes reply, a client that has completed an operation does
    /// not need to search for a node again.
    fn longest_allowed(&self, client: u32, bounds: &LivenessBounds, period: &StablePeriod) -> Nanos {
        let searches = !self.served[client as usize] || !period.is_whole();
        bounds.steady + if searches { bounds.search(period) } else { Nanos::ZERO }
    }

    /// Returns whether every node can serve clients, or no limit applies.
    #[inline]
    pub fn do_all_serve(&self) -> bool {
        self.period.as_ref().is_none_or(|period| period.serving.iter().all(|serves| *serves))
    }

    /// Registers that a client asks a node. If a serving node has sent it there, the cluster answers for the time.
    pub fn on_attempt(&mut self, client: u32, node: NodeId, sent_by: Option<NodeId>, moment: Circumstances) {
        let Some(period) = self.period.as_ref().filter(|_| (client as usize) < self.searches.len()) else { return };
        let serves = |node: NodeId| period.serving[node.index()];
        let is_astray = !serves(node) && !sent_by.is_some_and(serves);
        let lost = self.time_lost(client, moment);
        self.searches[client as usize] = Search { astray_since: is_astray.then_some(moment.now), lost };
    }

    /// Returns the time that a client has spent at nodes that cannot serve, while the others had to.
    fn time_lost(&self, client: u32, moment: Circumstances) -> Nanos {
        let Search { astray_since, lost } = self.searches[client as usize];
        let since = astray_since.zip(self.serves_since(moment)).map(|(since, serves)| since.max(serves));
        lost + since.map_or(Nanos::ZERO, |since| moment.now.saturating_sub(since))
    }

    /// Returns the waiting time that came closest to its limit, and this limit. Returns `None` if no limit applied.
    pub fn longest(&self) -> Option<(Nanos, Nanos)> {
        Some(self.longest_wait).filter(|_| self.checked[PROGRESS] > 0)
    }

    /// Checks the time that a client has waited so far, or until its operation completed.
    pub fn on_wait(&mut self, wait: Wait, moment: Circumstances) {
        let (Some(bounds), Some(period), Some(serves)) = (&self.bounds, &self.period, self.serves_since(moment)) else {
            return;
        };
        let (allowed, since) = (self.longest_allowed(wait.client, bounds, period), wait.since.max(serves));
        let waits = moment.now.saturating_sub(since + self.time_lost(wait.client, moment));
        self.checked[PROGRESS] += u64::from(moment.now.saturating_sub(serves) > allowed);
        let (longest, its_bound) = self.longest_wait;
        let is_closer = u128::from(waits.0) * u128::from(its_bound.0) > u128::from(longest.0) * u128::from(allowed.0);
        if is_closer || its_bound == Nanos::ZERO {
            self.longest_wait = (waits, allowed);
        }
        if waits > allowed && self.found[PROGRESS].is_none() {
            let client = ClientId::new(wait.client);
            let (from, now) = (since.rounded(), moment.now.rounded());
            let env = self.circumstances(moment);
            let evidence = phrase!(
                "{client} completed no operation from {from} to {now}, {env}; the limit is {}",
                allowed.rounded()
            );
            self.find(PROGRESS, evidence, moment);
        }
    }

    /// Registers the end of an operation. For a completed operation, `since` is the start of the client's waiting time.
    pub fn on_ended(&mut self, ended: Ended, since: Option<Nanos>, moment: Circumstances) {
        let Some(serves) = self.serves_since(moment) else { return };
        if let Some(since) = since {
            self.on_wait(Wait { client: ended.client, since }, moment);
            let lost = self.time_lost(ended.client, moment);
            self.searches[ended.client as usize] = Search::default();
            self.served[ended.client as usize] = true;
            if since >= serves {
                self.done += 1;
                self.waited += moment.now.saturating_sub(since + lost);
                self.look_at_throughput(moment);
            }
        }
        // An operation that has failed at a node that cannot serve says nothing about its kind.
        if self.searches.get(ended.client as usize).is_none_or(|search| search.astray_since.is_none()) {
            self.look_at_kind(ended, serves, moment);
        }
    }

    /// Returns whether enough operations have completed, and so quickly that they need none of the tolerances.
    pub fn keeps_pace(&self) -> bool {
        let average = self.bounds.and_then(|bounds| bounds.average);
        self.done > OPERATIONS_FREE * self.clients && average.is_some_and(|average| self.waited <= average * self.done)
    }

    fn look_at_throughput(&mut self, moment: Circumstances) {
        let (Some(LivenessBounds { average: Some(average), .. }), Some(period)) = (self.bounds, &self.period) else {
            return;
        };
        let clients = self.clients;
        let free = OPERATIONS_FREE * clients;
        let search = self.bounds.map_or(Nanos::ZERO, |bounds| bounds.search(period)) * clients;
        self.checked[THROUGHPUT] += u64::from(self.done > free);
        if self.waited > average * (self.done + free) + search && self.found[THROUGHPUT].is_none() {
            let (done, mean) = (self.done, Nanos(self.waited.0 / self.done).rounded());
            let env = self.circumstances(moment);
            let evidence = phrase!(
                "the first {done} operations, until {}, took {mean} on average, {env}; the limit is {}",
                moment.now.rounded(),
                average.rounded()
            );
            self.find(THROUGHPUT, evidence, moment);
        }
    }

    fn look_at_kind(&mut self, ended: Ended, serves: Nanos, moment: Circumstances) {
        let (Some(bounds), Some(period)) = (&self.bounds, &self.period) else { return };
        let each = bounds.steady + bounds.search(period) + self.deadline;
        self.checked[EVERY_KIND_SERVED] += u64::from(ended.done || moment.now.saturating_sub(serves) > each);
        let unserved = &mut self.unserved[ended.kind];
        if ended.done {
            *unserved = Unserved::default();
            return;
        }
        unserved.given_up += 1;
        unserved.waited += moment.now.saturating_sub(ended.begun.max(serves));
        let unserved = *unserved;
        // All clients wait in parallel, and each operation can start a new waiting time.
        if unserved.waited > each * self.clients && self.found[EVERY_KIND_SERVED].is_none() {
            let evidence = phrase!(
                "clients gave up {} operations `{}` and completed none until {}, {}",
                unserved.given_up,
                self.names[ended.kind],
                moment.now.rounded(),
                self.circumstances(moment)
            );
            self.find(EVERY_KIND_SERVED, evidence, moment);
        }
    }
}

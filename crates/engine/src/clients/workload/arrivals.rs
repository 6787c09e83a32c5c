//! Open workloads: operations arrive at their own pace, whether or not earlier ones have ended (Schroeder, Wierman &
//! Harchol-Balter 2006). The clients are a pool of connections. After the faults, only the first one continues.

use crate::clients::workload::Clients;
use splitbrain_core::node::{ClientId, Nanos, exponential};

impl Clients {
    /// Returns the time until the next arrival, unless the workload is closed or over.
    pub fn next_arrival(&mut self) -> Option<Nanos> {
        let arrivals = self.config.arrivals.filter(|_| {
            self.faults_ended.is_none() && self.count.begun + self.count.dropped < self.config.operations
        })?;
        self.arrived += 1;
        let is_first_of_burst = (self.arrived - 1).is_multiple_of(arrivals.burst.into());
        Some(if is_first_of_burst { exponential(self.arrival_times.next_word(), arrivals.every) } else { Nanos::ZERO })
    }

    /// Returns the client that takes an arriving operation. If all are busy, counts the operation as dropped.
    pub fn take_idle(&mut self) -> Option<ClientId> {
        if self.faults_ended.is_some() {
            return None;
        }
        self.count.dropped += u64::from(self.idle.is_empty());
        self.idle.pop_front()
    }

    /// Returns a client without an operation to the pool. Returns false if it must begin its next one on its own.
    pub fn put_back(&mut self, id: ClientId) -> bool {
        let is_pooled = self.config.arrivals.is_some() && (self.faults_ended.is_none() || id.index() > 0);
        if is_pooled {
            let client = &mut self.clients[id.index()];
            (client.rests, client.fresh_done) = (true, self.faults_ended.is_some());
            self.idle.push_back(id);
        }
        is_pooled
    }
}

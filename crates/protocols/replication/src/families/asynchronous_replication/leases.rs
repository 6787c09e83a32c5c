//! The cache: its leases, the values that enter it, and the deletion of keys that have changed.

use crate::families::asynchronous_replication::invariants::place;
use crate::families::asynchronous_replication::masters::{Duty, Started};
use crate::families::asynchronous_replication::timers::not_before;
use crate::families::asynchronous_replication::{Position, ReplicationId, ReplicationOracle};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::{Element, Key};

/// An open lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Lease {
    number: u32,
    /// The version of the database when the lease left the master. Its holder reads the database later.
    version: u64,
    pub started: Started,
}

impl ReplicationOracle {
    /// Checks that a master reports a miss only for a key that it lacks, and gives a lease if no other one is open.
    pub(super) fn missed(&mut self, node: NodeId, key: Key, number: Option<u32>, results: &mut CheckResults) {
        let Some(settings) = self.rules.mechanisms else { return };
        let branch = self.servers.get(&node).and_then(|server| self.branches.get(server.leads?));
        let is_missing = branch.is_some_and(|branch| !branch.content.keys.contains_key(&key));
        results.require(place::REPLIES_MATCH_DATA, is_missing, || {
            evidence!("false-miss", "{node} reported a miss of {key}, but it is not a master that lacks the key")
        });

        let version = self.database.version();
        let started = Started { at: self.timers.earliest(node), ticks: 0 };
        let Some(master) = self.master_mut(node) else { return };
        let is_taken = master.leases.contains_key(&key);
        results.require(place::ONE_LEASE_PER_KEY, number.is_none() == is_taken, || match is_taken {
            true => evidence!("second-lease", "{node} gave a second lease for {key}"),
            false => evidence!("lease-refused", "{node} refused a lease for {key}, but none is open"),
        });

        if let Some(number) = number.filter(|_| settings.lease.is_some()) {
            master.leases.insert(key, Lease { number, version, started });
        }
    }

    /// Checks that a lease lasts for its whole duration.
    pub(super) fn lease_ended(&mut self, node: NodeId, key: Key, results: &mut CheckResults) {
        let Some(lasts) = self.rules.mechanisms.and_then(|settings| settings.lease) else { return };
        if let Some(lease) = self.master_mut(node).and_then(|master| master.leases.remove(&key)) {
            not_before(lease.started.at + lasts, results, || {
                evidence!("early-timer", "the end of the lease of {node} for {key}")
            });
        }
    }

    /// Decides whether a master must store the value that an application offers with a lease. `version` is `None` if
    /// the database had no value.
    pub(super) fn offered(
        &mut self,
        node: NodeId,
        key: Key,
        (id, number): (ReplicationId, u32),
        version: Option<u64>,
        results: &mut CheckResults,
    ) {
        let Some(settings) = self.rules.mechanisms else { return };
        let is_own = self.servers.get(&node).is_some_and(|server| server.leads == Some(id));
        let Some(master) = self.master_mut(node) else { return };

        if settings.lease.is_some() {
            let open = master.leases.get(&key).copied();
            let Some(lease) = open.filter(|lease| is_own && lease.number == number) else { return };
            master.leases.remove(&key);

            // A value that was read before the lease may have missed an invalidation.
            results.require(place::NO_LATE_FILL, version.is_none_or(|version| version >= lease.version), || {
                evidence!(
                    "read-before-lease",
                    "{node} received a value of {key} that was read before its lease, given at v{}",
                    lease.version
                )
            });
        }
        if version.is_some() {
            master.duty = Some(Duty::Fill(key));
        }
    }

    /// Checks that a value which enters the cache is that of the database, and has not already become invalid.
    pub(super) fn check_fill(
        &self,
        position: Position,
        key: Key,
        value: &[Element],
        version: u64,
        results: &mut CheckResults,
    ) {
        let since = self.branches.get(position.id).and_then(|branch| branch.invalid.get(&key)).copied().unwrap_or(0);
        results.require(place::NO_LATE_FILL, since <= version, || {
            evidence!(
                "stale-fill",
                "the value of {key} from v{version} entered the cache at {position}, but v{since} had changed it"
            )
        });

        if self.rules.is_cache {
            results.require(place::REPLIES_MATCH_DATA, self.database.had_at(key, value, version), || {
                evidence!(
                    "wrong-fill",
                    "{value:?} entered the cache at {position}, but it is not the value of {key} at v{version}"
                )
            });
        }
    }

    /// Handles the deletion of a key that has changed in the database.
    pub(super) fn invalidated(
        &mut self,
        node: NodeId,
        position: Position,
        key: Key,
        version: u64,
        results: &mut CheckResults,
    ) {
        if self.rules.is_cache {
            results.check(place::REPLIES_MATCH_DATA, self.database.has_reached(node, version));
            self.database.invalidated(key, version, position);
        }
        if let Some(master) = self.master_mut(node) {
            master.leases.remove(&key);
        }
    }
}

//! The checks of leases and of the mutations that primaries order under them (section 3.1).
//!
//! Facts contain the clocks of their nodes, because a fact can wait for a sync. While all clocks are right, the oracle
//! compares these claims with the true time, and with the events that must have come before them.

use super::checks::Check;
use super::chunks::{Mutation, Order};
use super::oracle::FileOracle;
use super::{Block, Chunk};
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedSet};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// The part of a request that concerns one chunk, under one lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Admission {
    pub chunk: Chunk,
    pub version: u32,
    pub request: RequestId,
    pub position: u32,
}

/// Checks that a time in a fact lies between an earlier event and the true time.
pub(super) fn check_claim(node: NodeId, claimed: Nanos, earliest: Nanos, results: &mut CheckResults) {
    let Some(now) = results.true_time() else { return };
    results.require(Check::OneLease as usize, (earliest..=now).contains(&claimed), || {
        evidence!(
            "false-time",
            "{node} counts a lease with the time {claimed}, but the true time was from {earliest} to {now}"
        )
    });
}

impl FileOracle {
    pub(super) fn granted(
        &mut self,
        master: NodeId,
        (chunk, version): (Chunk, u32),
        at: Nanos,
        since: Nanos,
        results: &mut CheckResults,
    ) {
        let lease = self.rules.lease;
        let known = self.chunk(chunk);
        results.require(Check::NoStaleReplica as usize, known.versions.contains_key(&version), || {
            evidence!("unlogged-version", "{master} granted a lease on {chunk} before it had logged version {version}")
        });

        // Version 0 stands for a lease that this master has taken back.
        let own = known.granted.insert(master, (version, at + lease));
        results.require(Check::OneLease as usize, own.is_some_and(|(old, _)| old == 0 || old == version), || {
            evidence!("two-leases", "{master} granted a lease on {chunk} without ending the previous one")
        });
        check_claim(master, at, since, results);

        let end = known.usable.entry(version).or_default();
        *end = (since + lease).max(*end);
    }

    pub(super) fn reclaimed(&mut self, master: NodeId, chunk: Chunk, at: Nanos, results: &mut CheckResults) {
        let (took_over, index) = self.master(master).took_over.unwrap_or_default();
        let lease = self.rules.lease;
        let known = self.chunk(chunk);

        // A lease of an earlier master can last until one lease after the takeover.
        let version = known.version();
        let is_inherited = known.version_at(index) == version && known.usable.contains_key(&version);
        let inherited = is_inherited.then_some((version, took_over + lease));
        if let Some((version, until)) = known.granted.insert(master, (0, Nanos::ZERO)).or(inherited) {
            let has_ended = at >= until || known.released.contains(&version) || known.files == 0;
            results.require(Check::OneLease as usize, has_ended, || {
                evidence!(
                    "reclaimed-early",
                    "{master} took the lease on {chunk} back {} before it ended",
                    (until - at).rounded()
                )
            });
        }
        check_claim(master, at, took_over, results);
    }

    /// Checks in true time that the last lease on a chunk is over when the log has the next version.
    pub(super) fn check_lease_is_over(&mut self, chunk: Chunk, results: &mut CheckResults) {
        let known = self.chunk(chunk);
        let version = known.version();
        let (Some(now), Some(&end)) = (results.true_time(), known.usable.get(&version)) else { return };
        results.require(Check::OneLease as usize, now >= end || known.released.contains(&version), || {
            evidence!(
                "new-version-early",
                "{chunk} got a new version {} before the lease for version {version} ended",
                (end - now).rounded()
            )
        });
    }

    /// Checks that only the primary orders a mutation, and only within its lease.
    pub(super) fn check_primary(
        &mut self,
        node: NodeId,
        (chunk, version): (Chunk, u32),
        at: Nanos,
        results: &mut CheckResults,
    ) {
        let margin = self.rules.lease_margin;
        let known = self.chunk(chunk);
        let is_in_time = known.usable.get(&version).is_some_and(|end| at + margin < *end);
        results.require(Check::OneLease as usize, is_in_time && !known.released.contains(&version), || {
            evidence!(
                "lease-ended",
                "{node} ordered a mutation of {chunk} after its lease for version {version} had ended"
            )
        });
        results.require(Check::OneLease as usize, known.servers_of(version).first() == Some(&node), || {
            evidence!(
                "not-primary",
                "{node} ordered a mutation of {chunk}, but it is not the primary of version {version}"
            )
        });
        results.require(Check::CopyOnWrite as usize, !known.shared.contains(&version), || {
            evidence!("shared-chunk", "{node} changes {chunk}, which a snapshot shares")
        });
    }

    /// Checks that a primary recognises a repeated request. Only a new lease or a restart makes it forget one.
    pub(super) fn admitted(&mut self, node: NodeId, admission: Admission, results: &mut CheckResults) {
        let Admission { chunk, version, request, .. } = admission;
        let is_new = self.admitted.entry(node).or_default().insert(admission);
        results.require(Check::SerialOrder as usize, is_new, || {
            evidence!(
                "ordered-twice",
                "{node} ordered {request} twice under its lease for version {version} of {chunk}"
            )
        });
        self.used.entry(node).or_default().insert((chunk, version));
    }

    pub(super) fn released(&mut self, node: NodeId, chunk: Chunk, version: u32) {
        self.chunk(chunk).released.insert(version);
        self.used.entry(node).or_default().remove(&(chunk, version));
    }

    /// Checks that a primary asks to keep exactly the leases that it uses. Without that, a busy chunk stops at the end
    /// of each lease.
    pub(super) fn extending(&mut self, node: NodeId, leases: u32, results: &mut CheckResults) {
        let used = self.used.remove(&node).map_or(0, |used| used.len());
        results.require(Check::OneLease as usize, leases as usize == used, || {
            evidence!(
                "unused-leases",
                "{node} asks to extend {leases} leases, but it has used {used} since its last heartbeat"
            )
        });
    }

    /// Checks that a mutation contains the data of a client, or pads the free rest of the chunk, and remembers it.
    pub(super) fn ordered(
        &mut self,
        node: NodeId,
        (chunk, order): (Chunk, Order),
        (offset, blocks): (u32, &[Block]),
        at: Nanos,
        results: &mut CheckResults,
    ) {
        let length = self.chunk(chunk).replicas.get(&node).map_or(0, |replica| replica.blocks.len());
        let is_at_end = offset as usize == length;
        let end = offset as usize + blocks.len();

        if blocks.iter().all(|block| block.is_empty()) {
            results.require(Check::AtomicAppend as usize, is_at_end && end == self.rules.chunk_size, || {
                evidence!("wrong-padding", "{node} padded blocks {offset}..{end} of {chunk}, which has {length} blocks")
            });
        }
        for block in blocks.iter().filter(|block| !block.is_empty()) {
            let requested = self.requested.get(block).copied();
            results.require(Check::Regions as usize, requested.is_some(), || {
                evidence!("unrequested", "{node} wrote {block:?} to {chunk}, which no client has asked for")
            });
            check_claim(node, at, requested.unwrap_or_default(), results);
        }

        let mutation =
            Mutation { offset, blocks: blocks.to_vec(), is_at_end, applied_at: SortedSet::new(), acknowledged: None };
        let is_new = self.chunk(chunk).mutations.insert(order, mutation).is_none();
        results.require(Check::SerialOrder as usize, is_new, || {
            evidence!("number-reused", "two mutations of {chunk} have number {} in version {}", order.1, order.0)
        });
    }
}

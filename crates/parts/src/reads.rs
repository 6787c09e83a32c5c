//! Reads that a leader answers from its store, without adding an entry to the log.
//!
//! Before such a reply, the leader must confirm that it still leads and that its store is up to date. For each read, it
//! remembers two things:
//!
//! - the *read index*: the log must be applied up to here;
//! - a round of messages that starts after the read arrived. If a quorum answers the round, no other leader can have
//!   been elected before it. Reads that arrive during a round wait for the next one.
//!
//! A successful round can also give the leader a *lease*. For some time after the start of the round, measured by its
//! own clock, it can answer reads without another round. See Ongaro's thesis (2014), sections 6.4 and 6.4.1, and
//! Chandra, Griesemer & Redstone (2007), section 5.2.
//!
//! The protocol decides what a quorum is, chooses the read index and the length of the lease, and sends the messages.

use crate::quorum::Tally;
use splitbrain_core::node::{Nanos, NodeId, RequestId};
use splitbrain_families::replicated_log::Index;
use splitbrain_families::store::Key;

/// The reads that a leader has not answered yet, and the current round and lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PendingReads {
    waiting: Vec<PendingRead>,
    /// The number of the last round.
    round: u64,
    /// The nodes that have answered the current round. Empty if there is no current round.
    answered: Tally,
    /// The start of the round on the leader's own clock. Used only with leases.
    began: Nanos,
    /// The end of the lease on the leader's own clock.
    lease: Nanos,
    /// Whether the leader has given up its lease for good.
    no_lease: bool,
}

/// A read that waits for its reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct PendingRead {
    request: RequestId,
    key: Key,
    /// The round that must be answered.
    round: u64,
    /// The read index.
    index: Index,
}

impl PendingReads {
    /// Gives up the current lease and all later ones.
    pub fn give_up_lease(&mut self) {
        self.no_lease = true;
    }

    /// Returns whether the leader may use leases.
    pub fn may_lease(&self) -> bool {
        !self.no_lease
    }

    /// Returns whether the leader has a lease at this time of its own clock.
    pub fn is_leased_at(&self, now: Nanos) -> bool {
        self.may_lease() && now < self.lease
    }

    /// Returns whether a round is in progress.
    pub fn is_under_way(&self) -> bool {
        self.answered.count() > 0
    }

    /// Returns whether a read waits for a round that nobody has started.
    pub fn lacks_round(&self) -> bool {
        !self.is_under_way() && self.waiting.iter().any(|reading| reading.round > self.round)
    }

    /// Adds a read. It waits until the log is applied up to `index` and the next round is answered. Returns true if the
    /// caller must start a round now, and false if one is in progress and the next one will follow.
    pub fn wait(&mut self, request: RequestId, key: Key, index: Index) -> bool {
        self.waiting.push(PendingRead { request, key, round: self.round + 1, index });
        !self.is_under_way()
    }

    /// Starts a round and returns its number. `now` is the time on the leader's own clock. The leader counts as the
    /// first answer.
    pub fn begin_round(&mut self, leader: NodeId, now: Nanos) -> u64 {
        self.round += 1;
        self.answered = Tally::of(leader);
        self.began = now;
        self.round
    }

    /// Returns the number of the last round.
    pub fn round(&self) -> u64 {
        self.round
    }

    /// Returns the nodes that have answered the current round.
    pub fn answered(&self) -> &Tally {
        &self.answered
    }

    /// Counts an answer to the current round. Returns false for an answer to an earlier round, which does not count
    /// because it says nothing about later reads.
    pub fn answer(&mut self, from: NodeId, round: u64) -> bool {
        let counts = round == self.round && self.is_under_way();
        if counts {
            self.answered.add(from);
        }
        counts
    }

    /// Ends the round, because a quorum has answered. The lease starts at the beginning of the round. Returns whether
    /// reads are waiting for another round.
    pub fn end_round(&mut self, lease: Nanos) -> bool {
        self.answered = Tally::default();
        self.lease = self.began + lease;
        self.waiting.iter().any(|reading| reading.round > self.round)
    }

    /// Removes and returns all reads that can be answered, in the order of their arrival. `applied` is the last applied
    /// entry.
    pub fn take_ready(&mut self, applied: Index) -> Vec<(RequestId, Key)> {
        if self.waiting.is_empty() {
            return Vec::new();
        }
        let over = if self.is_under_way() { self.round - 1 } else { self.round };
        let mut ready = Vec::new();
        self.waiting.retain(|reading| {
            let is_ready = reading.round <= over && reading.index <= applied;
            if is_ready {
                ready.push((reading.request, reading.key));
            }
            !is_ready
        });
        ready
    }

    /// Removes all reads, because this leader will not answer them.
    pub fn abandon(&mut self) -> impl Iterator<Item = RequestId> + use<> {
        std::mem::take(&mut self.waiting).into_iter().map(|reading| reading.request)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::ClientId;

    fn request(sequence: u32) -> RequestId {
        RequestId { client: ClientId::new(0), sequence }
    }

    fn ready(readings: &mut PendingReads, applied: u64) -> Vec<u32> {
        readings.take_ready(Index(applied)).into_iter().map(|(request, _)| request.sequence).collect()
    }

    #[test]
    fn a_question_waits_for_a_round_that_began_behind_it() {
        let (me, other) = (NodeId::new(0), NodeId::new(1));
        let mut readings = PendingReads::default();
        assert!(readings.wait(request(1), Key(1), Index(3)), "nothing is on its way");
        assert_eq!(readings.begin_round(me, Nanos::ZERO), 1);
        assert!(!readings.wait(request(2), Key(1), Index(3)), "the next round follows by itself");
        assert!(ready(&mut readings, 9).is_empty(), "nobody has answered");
        assert!(readings.answer(other, 1) && readings.answered().count() == 2);
        assert!(readings.end_round(Nanos::ZERO), "the second question waits for another round");
        assert!(readings.lacks_round());
        assert!(ready(&mut readings, 2).is_empty(), "the read index is not applied");
        assert_eq!(ready(&mut readings, 3), [1]);
        assert_eq!(readings.begin_round(me, Nanos::ZERO), 2);
        assert!(!readings.answer(other, 1), "that was the round before");
        assert!(readings.answer(other, 2) && !readings.end_round(Nanos::ZERO));
        assert!(!readings.answer(other, 2), "the round is over");
        assert_eq!(ready(&mut readings, 3), [2]);
        readings.wait(request(3), Key(1), Index(3));
        assert_eq!(readings.abandon().collect::<Vec<_>>(), [request(3)]);
        assert!(ready(&mut readings, 9).is_empty());
    }

    #[test]
    fn a_lease_lasts_from_when_its_round_began() {
        let mut readings = PendingReads::default();
        assert!(!readings.is_leased_at(Nanos::ZERO));
        readings.begin_round(NodeId::new(0), Nanos(100));
        readings.end_round(Nanos(50));
        assert!(readings.is_leased_at(Nanos(149)) && !readings.is_leased_at(Nanos(150)));
        readings.give_up_lease();
        assert!(!readings.is_leased_at(Nanos(120)));
    }
}

//! What a leader must not do once a later one exists. Clients seldom see the harm, so these checks are close to its
//! cause.

use crate::replicated_log::{Index, Term};
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Deposed {
    /// The last read of each client, with the highest term that had a leader when it first arrived.
    reads: Vec<(u32, Term)>,
    /// For each leader and its term, a slot of which it has learned that a later term has filled it, and that term.
    overtaken: SortedMap<(NodeId, Term), (Index, Term)>,
}

impl Deposed {
    pub fn has_reads(&self) -> bool {
        !self.reads.is_empty()
    }

    pub fn read_arrives(&mut self, request: RequestId, latest: Term) {
        let client = request.client.index();
        self.reads.resize(self.reads.len().max(client + 1), (0, Term(0)));
        if self.reads[client].0 < request.sequence {
            self.reads[client] = (request.sequence, latest);
        }
    }

    /// Checks who has answered a read. Its value may be right by luck, if the later leader has not written the key yet.
    pub fn answered(&self, leader: NodeId, own: Term, request: RequestId) -> Option<Result<(), Evidence>> {
        let (_, latest) = self.reads.get(request.client.index()).filter(|read| read.0 == request.sequence)?;
        Some(match own >= *latest {
            true => Ok(()),
            false => Err(evidence!(
                "deposed-read",
                "{leader} answered {request} as the leader of {own}, but {latest} had a leader before that read"
            )),
        })
    }

    /// Notes that a leader has learned from another node what is chosen in a slot.
    pub fn learned(&mut self, leader: NodeId, own: Term, index: Index, chosen_in: Term) {
        if chosen_in > own {
            self.overtaken.insert((leader, own), (index, chosen_in));
        }
    }

    /// Checks a proposal. It carries the commit index, which followers take for a proof of the leader's own proposals.
    pub fn proposed(&self, leader: NodeId, own: Term) -> Result<(), Evidence> {
        match self.overtaken.get(&(leader, own)) {
            Some((index, later)) => Err(evidence!(
                "deposed-proposal",
                "{leader} goes on leading {own}, but has learned that {later} has filled {index}"
            )),
            None => Ok(()),
        }
    }
}

//! The part of a site's state that is not on its disk: locks, and transactions that wait for them.

use crate::parts::locks::{Asked, Locks};
use crate::parts::resource::{Effects, Resource, Work};
use splitbrain_core::node::{RequestId, SortedMap};
use splitbrain_families::atomic_commit::{Decision, IMPOSSIBLE, Txn, Value};
/// The vote of a site on a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Vote {
    /// The site has prepared its part.
    Yes {
        /// The results of the reads in this part, in order.
        reads: Vec<Value>,
    },
    /// The site has aborted the transaction.
    No {
        /// The reason.
        why: Refusal,
    },
}

/// Why a site votes against a commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Refusal {
    /// An older transaction holds the locks. The transaction can be tried again.
    Dies,
    /// The site cannot execute its part.
    Impossible,
    /// The site was told to abort earlier, or has told another site that it did not vote.
    Aborted,
}

impl Refusal {
    /// Returns the reason in words.
    pub fn words(self) -> &'static str {
        match self {
            Refusal::Dies => "an older transaction is in the way",
            Refusal::Impossible => IMPOSSIBLE,
            Refusal::Aborted => "it was aborted before",
        }
    }
}

/// A part of a transaction that has its locks and can be prepared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ready {
    /// The transaction.
    pub txn: Txn,
    /// The request that the transaction serves.
    pub request: RequestId,
    /// The part of this site.
    pub work: Work,
}

/// What a site must do when it is asked to prepare its part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ToDo {
    /// Prepare the part.
    Prepare(Ready),
    /// Repeat its vote, because the part is already prepared. Contains the results of the reads.
    VoteAgain(Vec<Value>),
    /// Vote against a commit.
    VoteNo(Refusal),
    /// Repeat its vote against a commit, because the transaction is already aborted.
    VoteNoAgain,
    /// Do nothing, because the part waits for locks or is finished.
    Nothing,
}

/// The locks of a site and the parts that wait for them. All of this is lost in a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Participant {
    locks: Locks,
    waiting: SortedMap<Txn, (RequestId, Work)>,
}

impl Participant {
    /// Handles a request to prepare a part. The same request can arrive several times.
    pub fn asked(&mut self, ready: Ready, resource: &Resource) -> ToDo {
        let txn = ready.txn;
        if let Some((_, Effects { reads, .. })) = resource.prepared(txn) {
            return ToDo::VoteAgain(reads.clone());
        }
        match resource.finished(txn) {
            Some(Decision::Commit) => return ToDo::Nothing,
            Some(Decision::Abort) => return ToDo::VoteNoAgain,
            None if self.waiting.contains_key(&txn) => return ToDo::Nothing,
            None => {}
        }
        match self.locks.acquire(txn, ready.work.age, &ready.work.steps) {
            Asked::Granted => ToDo::Prepare(ready),
            Asked::Waits => {
                self.waiting.insert(txn, (ready.request, ready.work));
                ToDo::Nothing
            }
            Asked::Dies => ToDo::VoteNo(Refusal::Dies),
        }
    }

    /// Releases the locks of a transaction, or ends its wait. Returns the request of the transaction if it was waiting,
    /// and the parts that get their locks as a result.
    pub fn release_locks(&mut self, txn: Txn) -> (Option<RequestId>, Vec<Ready>) {
        let waited = self.waiting.remove(&txn).map(|(request, _)| request);
        let granted = self.locks.release(txn);
        let ready = |txn: Txn| {
            let (request, work) = self.waiting.remove(&txn)?;
            Some(Ready { txn, request, work })
        };
        (waited, granted.into_iter().filter_map(ready).collect())
    }

    /// Locks the keys of a transaction again that was prepared before a restart.
    pub fn restore(&mut self, txn: Txn, work: &Work) {
        self.locks.restore(txn, work.age, &work.steps);
    }

    /// Returns the transactions that wait for locks.
    pub fn waiting(&self) -> impl Iterator<Item = Txn> {
        self.waiting.keys().copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parts::resource::ResourceChange;
    use splitbrain_core::node::ClientId;
    use splitbrain_core::spec::family::FamilySpec;
    use splitbrain_families::atomic_commit::{AtomicCommit, Site};

    fn part(number: u32, op: &str) -> Ready {
        let txn = Txn { epoch: 1, number };
        let steps = AtomicCommit::parse_op(op).unwrap().steps;
        let request = RequestId { client: ClientId::new(number), sequence: 1 };
        Ready { txn, request, work: Work { age: txn, sites: vec![Site(0)], steps } }
    }

    fn prepare(resource: &mut Resource, ready: Ready) {
        let effects = resource.execute(&ready.work.steps).unwrap();
        resource.apply(ResourceChange::Prepare { site: Site(0), txn: ready.txn, work: ready.work, effects });
    }

    #[test]
    fn a_site_votes_once_however_often_it_is_asked() {
        let (mut participant, mut resource) = (Participant::default(), Resource::default());
        let (young, old) = (part(5, "append k1 1; read k1"), part(3, "append k1 2"));
        assert_eq!(participant.asked(young.clone(), &resource), ToDo::Prepare(young.clone()));
        prepare(&mut resource, young.clone());
        assert!(matches!(participant.asked(young.clone(), &resource), ToDo::VoteAgain(reads) if reads.len() == 1));
        assert_eq!(participant.asked(old.clone(), &resource), ToDo::Nothing);
        assert_eq!(participant.asked(old.clone(), &resource), ToDo::Nothing, "it waits already");
        assert_eq!(participant.asked(part(6, "read k1"), &resource), ToDo::VoteNo(Refusal::Dies));
        assert_eq!(participant.waiting().collect::<Vec<_>>(), [old.txn]);
        let finish = |txn, decision| ResourceChange::Finish { site: Site(0), txn, decision };
        resource.apply(finish(young.txn, Decision::Commit));
        assert_eq!(participant.release_locks(young.txn), (None, vec![old.clone()]));
        assert_eq!(participant.asked(young, &resource), ToDo::Nothing);
        resource.apply(finish(old.txn, Decision::Abort));
        assert_eq!(participant.release_locks(old.txn), (None, vec![]));
        assert_eq!(participant.asked(old, &resource), ToDo::VoteNoAgain);
    }

    #[test]
    fn what_waits_can_be_taken_away() {
        let (mut participant, resource) = (Participant::default(), Resource::default());
        let (young, old) = (part(5, "append k1 1"), part(3, "append k1 2"));
        participant.restore(young.txn, &young.work);
        assert_eq!(participant.asked(old.clone(), &resource), ToDo::Nothing);
        assert_eq!(participant.release_locks(old.txn), (Some(old.request), vec![]));
        assert_eq!(participant.release_locks(young.txn), (None, vec![]));
    }
}

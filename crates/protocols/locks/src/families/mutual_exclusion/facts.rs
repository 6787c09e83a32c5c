//! The facts of the family and its description.

use crate::families::mutual_exclusion::invariants::INVARIANTS;
use crate::families::mutual_exclusion::words::parse_op;
use crate::families::mutual_exclusion::{Fence, Lessee, Lock, LockOracle, Op, Owner, Sections, Session, counts};
use serde::Serialize;
use splitbrain_core::node::{Family, Nanos, NodeId, RequestId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts, invariant};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_families::replicated_log::{LogFact, ReplicatedLog};

/// The problem: at most one client at a time changes what a lock protects.
#[derive(Clone, Copy, Debug)]
pub struct MutualExclusion;

impl Family for MutualExclusion {
    type Op = Op;
    /// The counter after the client has added 1.
    type Reply = u64;
    type Fact = LockFact;
}

facts! {
    /// The facts of the family.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum LockFact {
        /// A client has joined the queue of a lock at a lock server.
        Queued {
            /// The lock.
            lock: Lock,
            /// The client.
            owner: Owner,
        },
        /// A client has left the queue without getting the lock.
        Dequeued {
            /// The lock.
            lock: Lock,
            /// The client.
            owner: Owner,
        },
        /// A lock server has told a client in the queue that another one has gone.
        Woken {
            /// The lock.
            lock: Lock,
            /// The client.
            owner: Owner,
            /// The client that has gone.
            gone: Owner,
        },
        /// A lock server has given a free lock to an owner.
        Granted {
            /// The lock.
            lock: Lock,
            /// The new owner.
            owner: Owner,
            /// The fencing token of this grant.
            fence: Fence,
            /// Whether the lock expires if its owner does nothing.
            expires: bool,
        },
        /// The time of a lock has run out, so its owner has lost it.
        Expired {
            /// The lock.
            lock: Lock,
            /// The last owner.
            owner: Owner,
        },
        /// A replica no longer has a lock, because the master does not have it.
        Dropped {
            /// The lock.
            lock: Lock,
            /// The last owner.
            owner: Owner,
        },
        /// A lock server has released a lock on request.
        Released {
            /// The lock.
            lock: Lock,
            /// The last owner.
            owner: Owner,
            /// The owner that requested it.
            by: Owner,
        },
        /// A client believes that it has got the lock.
        Acquired {
            /// The lock.
            lock: Lock,
            /// The owner.
            owner: Owner,
            /// The fencing token.
            fence: Fence,
        },
        /// A client no longer believes that it holds the lock.
        Left {
            /// The lock.
            lock: Lock,
            /// The owner.
            owner: Owner,
        },
        /// The guarded resource has told the counter to a client that enters its critical section.
        Entered {
            /// The lock that the client claims to hold.
            lock: Lock,
            /// The owner.
            owner: Owner,
            /// The fencing token of the client.
            fence: Fence,
        },
        /// The guarded resource has accepted a new count.
        Counted {
            /// The lock that the client claims to hold.
            lock: Lock,
            /// The owner.
            owner: Owner,
            /// The request of the client.
            request: RequestId,
            /// The new count.
            count: u64,
        },
        /// The guarded resource has rejected a client, because another one has used a higher fencing token, or the
        /// same.
        Fenced {
            /// The lock that the client claims to hold.
            lock: Lock,
            /// The owner.
            owner: Owner,
            /// The fencing token of the client.
            fence: Fence,
        },
        /// Something has happened in the replicated log of the lock servers.
        Logged {
            /// The fact of the log.
            fact: LogFact,
        },
        /// A client has begun an attempt to get a lock.
        Began {
            /// The lock.
            lock: Lock,
            /// The attempt.
            owner: Owner,
        },
        /// A client sends a message to the guarded resource.
        Accessed {
            /// The lock.
            lock: Lock,
            /// The attempt.
            owner: Owner,
            /// Whether the message sets the counter.
            writes: bool,
        },
        /// The guarded resource answers a client.
        Served {
            /// The lock.
            lock: Lock,
            /// The attempt.
            owner: Owner,
            /// Whether the answer ends the attempt. Only an answer with the current counter does not.
            is_final: bool,
        },
        /// A client asks for a lease to start again, or asks what has become of that request.
        Renewing {
            /// The attempt or the session.
            lessee: Lessee,
            /// The number of the request.
            number: u64,
        },
        /// A lock server has started a lease again.
        Renewed {
            /// The attempt or the session.
            lessee: Lessee,
            /// The number of the request.
            number: u64,
        },
        /// A client relies on its lease from now on.
        Trusted {
            /// The attempt or the session.
            lessee: Lessee,
            /// The time until the client stops.
            length: Nanos,
        },
        /// The lease of a session has run out at its client.
        Lapsed {
            /// The session.
            session: Session,
        },
        /// An attempt uses a session.
        Attached {
            /// The attempt.
            owner: Owner,
            /// The session.
            session: Session,
        },
        /// A lock server has opened a session.
        SessionOpened {
            /// The session.
            session: Session,
        },
        /// A lock server has ended a session.
        SessionEnded {
            /// The session.
            session: Session,
        },
        /// A lock server has changed the register of a lock.
        Swapped {
            /// The lock.
            lock: Lock,
            /// The client that requested it.
            by: Owner,
            /// The version that the client expected.
            expected: u64,
            /// The holder from now on.
            holder: Option<Owner>,
        },
        /// A lock server has stored a fencing token that it has not granted itself.
        Raised {
            /// The lock.
            lock: Lock,
            /// The token.
            fence: Fence,
        },
        /// A replica has become the master.
        Promoted {
            /// The new epoch.
            epoch: u64,
        },
        /// A server has copied the keys of a master, and is its replica.
        Followed {
            /// The epoch of the master.
            epoch: u64,
        },
        /// A replica has a lock that a master has granted.
        Inherited {
            /// The lock.
            lock: Lock,
            /// The attempt.
            owner: Owner,
        },
        /// A lock server has refused to give a lock to a client, or to renew it.
        Refused {
            /// The lock.
            lock: Lock,
            /// The attempt.
            owner: Owner,
            /// Whether the client has asked for a renewal.
            renews: bool,
        },
        /// A client has learnt that an attempt cannot get its lock or keep it.
        GaveUp {
            /// The attempt.
            owner: Owner,
        },
        /// A client has ended an attempt, and knows that the servers keep nothing for it, now or later.
        Withdrawn {
            /// The attempt.
            owner: Owner,
        },
        /// A client has asked all of the independent servers to delete its key.
        Unlocked {
            /// The attempt.
            owner: Owner,
        },
        /// A client of independent servers has ended an attempt, and does not want its keys to stay.
        Ended {
            /// The attempt.
            owner: Owner,
        },
    }
}

impl FamilySpec for MutualExclusion {
    const NAME: &'static str = "mutual-exclusion";
    const ABOUT: &'static str = "at most one client at a time changes what a lock protects";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = LockFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["increment"];
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = true;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Entered"), promise: Some("Granted"), lead: None, suspect: Some("Expired") };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[HistoryCheck {
        invariant: invariant(
            "counts-rise",
            "every client gets a count of its own, and it is higher than all that clients had received before it asked",
            "Herlihy & Wing 1990: an atomic counter",
        ),
        guaranteed: true,
        check: counts::rise,
    }];
    type Oracle = LockOracle;
    type Generator = Sections;

    fn fact_kind(fact: &LockFact) -> usize {
        fact.kind()
    }
    fn can_be_required(_: &LockFact) -> bool {
        false
    }
    fn is_annotation(fact: &LockFact) -> bool {
        !matches!(
            fact,
            LockFact::Queued { .. }
                | LockFact::Dequeued { .. }
                | LockFact::Woken { .. }
                | LockFact::Granted { .. }
                | LockFact::Expired { .. }
                | LockFact::Dropped { .. }
                | LockFact::Released { .. }
                | LockFact::Acquired { .. }
                | LockFact::Left { .. }
                | LockFact::Entered { .. }
                | LockFact::Counted { .. }
                | LockFact::Fenced { .. }
        )
    }

    fn suffice_for_good(oracle: &LockOracle, nodes: &[bool]) -> bool {
        oracle.suffice_for_good(nodes)
    }

    fn leads(_: &LockFact) -> Option<Leadership> {
        None
    }

    fn fact_in_words(node: NodeId, fact: &LockFact) -> Option<String> {
        let LockFact::Logged { fact } = fact else { return None };
        fact.in_words_of_host(node)
    }

    fn leads_group(fact: &LockFact) -> Option<(u32, Leadership)> {
        match fact {
            LockFact::Logged { fact } => Some((0, ReplicatedLog::leads(fact)?)),
            LockFact::Promoted { epoch } => Some((0, Leadership::Begins(*epoch))),
            LockFact::Followed { epoch } => Some((0, Leadership::Ends(*epoch))),
            _ => None,
        }
    }
    fn reads_only(_: &Op) -> bool {
        false
    }
    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}

//! The guarded resource: a counter for each lock, which rejects clients with old fencing tokens.

use crate::families::mutual_exclusion::{Fence, Lock, LockFact, Owner};
use crate::parts::critical_section::locking::{Cx, Locking, ResourceBug};
use crate::parts::critical_section::{Change, LockUser, Message};
use splitbrain_core::kinds_of;
use splitbrain_core::node::{NodeId, NotDurable, RequestId, SortedMap, Stable};
use splitbrain_parts::session::{Sessions, Standing};

/// The messages between a client and the guarded resource.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ResourceMessage {
    /// Client to resource: asks for the counter, at the start of a critical section.
    Enter {
        /// The lock that the client holds.
        lock: Lock,
        /// The owner.
        owner: Owner,
        /// The fencing token.
        fence: Fence,
        /// The request that the client executes.
        request: RequestId,
    },
    /// Resource to client: the counter.
    Counter {
        /// The lock.
        lock: Lock,
        /// The owner.
        owner: Owner,
        /// The current count.
        count: u64,
    },
    /// Client to resource: sets the counter, at the end of the critical section.
    Write {
        /// The lock that the client holds.
        lock: Lock,
        /// The owner.
        owner: Owner,
        /// The fencing token.
        fence: Fence,
        /// The request that the client executes.
        request: RequestId,
        /// The new count.
        count: u64,
    },
    /// Resource to client: the request has been executed, now or earlier.
    Written {
        /// The owner.
        owner: Owner,
        /// The request.
        request: RequestId,
        /// The count that it has set.
        count: u64,
    },
    /// Resource to client: the fencing token is too old. The client may pass this on to the lock servers.
    Rejected {
        /// The owner.
        owner: Owner,
    },
    /// Resource to client: the client that made the request has moved on to a later one.
    Outdated {
        /// The owner.
        owner: Owner,
    },
}

/// The counter of a lock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Counter {
    /// The current count.
    pub count: u64,
    /// The highest fencing token so far, and the owner that used it.
    pub latest: Option<(Fence, Owner)>,
}

/// The durable state of the resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Resource {
    counters: SortedMap<Lock, Counter>,
    /// The last count for each client.
    answers: Sessions<u64>,
}

/// A record of the disk: one change of the resource.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ResourceChange {
    /// A client has entered its critical section.
    Entered {
        /// The lock.
        lock: Lock,
        /// The owner.
        owner: Owner,
        /// The fencing token.
        fence: Fence,
    },
    /// A client has set the counter.
    Counted {
        /// The lock.
        lock: Lock,
        /// The owner.
        owner: Owner,
        /// The request.
        request: RequestId,
        /// The new count.
        count: u64,
    },
}

impl Stable for Resource {
    type Record = ResourceChange;

    fn apply(&mut self, change: ResourceChange) {
        match change {
            ResourceChange::Entered { lock, owner, fence } => {
                self.counters.entry(lock).or_default().latest = Some((fence, owner));
            }
            ResourceChange::Counted { lock, request, count, .. } => {
                self.counters.entry(lock).or_default().count = count;
                if self.answers.standing(request) == Standing::Fresh {
                    self.answers.executed(request, count);
                }
            }
        }
    }
}

impl Resource {
    /// Returns the counter of a lock.
    pub fn counter(&self, lock: Lock) -> Counter {
        self.counters.get(&lock).cloned().unwrap_or_default()
    }

    /// Checks that the disk contains what a message claims.
    pub(super) fn check_durable(&self, message: &ResourceMessage) -> Result<(), NotDurable> {
        match message {
            ResourceMessage::Written { request, count, .. } => match self.answers.standing(*request) {
                Standing::Executed(found) if found == count => Ok(()),
                // The client has moved on in the meantime.
                Standing::Stale => Ok(()),
                Standing::Executed(_) | Standing::Fresh => Err("the new count is not on its disk"),
            },
            ResourceMessage::Counter { lock, owner, .. } => {
                let latest = self.counters.get(lock).and_then(|counter| counter.latest);
                let is_known = latest.is_some_and(|(_, latest)| latest == *owner);
                is_known.then_some(()).ok_or("the fencing token of the client is not on its disk")
            }
            ResourceMessage::Enter { .. }
            | ResourceMessage::Write { .. }
            | ResourceMessage::Rejected { .. }
            | ResourceMessage::Outdated { .. } => Ok(()),
        }
    }
}

/// Emits the fact of a record.
pub(super) fn fact_of(change: &ResourceChange) -> LockFact {
    match *change {
        ResourceChange::Entered { lock, owner, fence } => LockFact::Entered { lock, owner, fence },
        ResourceChange::Counted { lock, owner, request, count } => LockFact::Counted { lock, owner, request, count },
    }
}

impl<L: Locking> LockUser<L> {
    /// Handles an access of a client to the resource.
    pub(super) fn on_access(&mut self, from: NodeId, message: &ResourceMessage, cx: Cx<'_, '_, L>) {
        let (ResourceMessage::Enter { lock, owner, fence, request }
        | ResourceMessage::Write { lock, owner, fence, request, .. }) = *message
        else {
            return;
        };
        let resource = &cx.stable().resource;
        let answer = match resource.answers.standing(request) {
            Standing::Executed(count) if !L::makes(cx.config(), ResourceBug::AnswersForgotten) => {
                ResourceMessage::Written { owner, request, count: *count }
            }
            Standing::Stale => ResourceMessage::Outdated { owner },
            Standing::Fresh | Standing::Executed(_) => {
                let Counter { count, latest } = resource.counter(lock);
                if !self.admits(lock, latest, (fence, owner), message, cx) {
                    cx.fact(LockFact::Fenced { lock, owner, fence });
                    ResourceMessage::Rejected { owner }
                } else if let ResourceMessage::Write { count, .. } = *message {
                    cx.write(Change::Resource(ResourceChange::Counted { lock, owner, request, count }));
                    ResourceMessage::Written { owner, request, count }
                } else {
                    if latest != Some((fence, owner)) {
                        cx.write(Change::Resource(ResourceChange::Entered { lock, owner, fence }));
                    }
                    ResourceMessage::Counter { lock, owner, count }
                }
            }
        };

        cx.fact(LockFact::Served { lock, owner, is_final: !matches!(answer, ResourceMessage::Counter { .. }) });
        cx.send(from, Message::Resource(answer));
    }

    /// Returns whether the resource accepts a client. "The storage server remembers that it has already processed a
    /// write with a higher token number, and so it rejects the request." (Kleppmann 2016)
    fn admits(
        &mut self,
        lock: Lock,
        latest: Option<(Fence, Owner)>,
        new: (Fence, Owner),
        message: &ResourceMessage,
        cx: Cx<'_, '_, L>,
    ) -> bool {
        if !L::shared(cx.config()).fencing {
            return true;
        }
        let is_first = self.accessed.insert(lock);
        match latest {
            Some(latest) if latest == new => {
                let writes = matches!(message, ResourceMessage::Write { .. });
                !(writes && L::makes(cx.config(), ResourceBug::FenceMustRise))
            }
            // Without a common counter, two owners can have the same token. The first one to enter wins.
            Some((highest, _)) => new.0 > highest || (is_first && L::makes(cx.config(), ResourceBug::FenceForgotten)),
            None => true,
        }
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(ResourceMessage: Enter Counter Write Written Rejected Outdated)
}

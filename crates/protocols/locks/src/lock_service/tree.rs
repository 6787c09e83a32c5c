//! The state of the service, which its log determines: the sessions, and a queue of nodes for each lock.

use crate::families::mutual_exclusion::{Fence, Lock, LockFact, Owner};
use crate::lock_service::{Bug, Command, Session};
use splitbrain_core::node::{Bugs, NodeId, SortedMap};

/// The sessions and the queues.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Tree {
    /// The sessions, each with its last attempt that has ended.
    sessions: SortedMap<Session, u32>,
    /// The last session of each node that has ended. It can never be opened again, and neither can an earlier one.
    ended: SortedMap<NodeId, Session>,
    queues: SortedMap<Lock, Queue>,
}

/// The nodes of a lock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Queue {
    /// The number of the last node.
    last: u64,
    nodes: SortedMap<u64, Node>,
    /// The number of the node whose client has the lock.
    holder: Option<u64>,
}

/// An ephemeral sequential node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Node {
    owner: Owner,
    session: Session,
    /// Whether the service deletes the node at the end of its session.
    is_ephemeral: bool,
    /// Whether the session has ended, and the lock delay runs.
    is_delayed: bool,
}

/// A node that does not exist any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Removed {
    pub lock: Lock,
    pub place: u64,
    pub owner: Owner,
}

impl Tree {
    /// Executes a command and emits what it means for the locks. Returns the nodes that have disappeared.
    pub(super) fn execute(
        &mut self,
        command: &Command,
        bugs: &Bugs<Bug>,
        emit: &mut impl FnMut(LockFact),
    ) -> Vec<Removed> {
        match *command {
            Command::Open { session, .. } => {
                // A late copy of the command must not bring back a session whose nodes are gone.
                let has_ended = self.ended.get(&session.node).is_some_and(|ended| *ended >= session);
                if !has_ended && !self.has(session) {
                    self.sessions.insert(session, 0);
                    emit(LockFact::SessionOpened { session });
                }
                Vec::new()
            }
            Command::Create { session, lock, owner } => {
                if self.sessions.get(&session).is_some_and(|ended| *ended < owner.number) {
                    self.queues.entry(lock).or_default().create(lock, owner, session, bugs, emit);
                }
                Vec::new()
            }
            Command::Delete { session, lock, owner } => {
                if let Some(ended) = self.sessions.get_mut(&session) {
                    *ended = owner.number.max(*ended);
                }
                let Some(place) = self.place_of(lock, owner) else { return Vec::new() };
                self.remove(lock, place, bugs, emit).into_iter().collect()
            }
            Command::Free { lock, place } => self.remove(lock, place, bugs, emit).into_iter().collect(),
            Command::Expire { session } => self.expire(session, bugs, emit),
            Command::Restore(ref snapshot) => {
                self.clone_from(snapshot);
                Vec::new()
            }
        }
    }

    /// Ends a session. A lock that its client has stays closed for the lock delay.
    fn expire(&mut self, session: Session, bugs: &Bugs<Bug>, emit: &mut impl FnMut(LockFact)) -> Vec<Removed> {
        if self.sessions.remove(&session).is_none() {
            return Vec::new();
        }
        emit(LockFact::SessionEnded { session });
        let ended = self.ended.entry(session.node).or_insert(session);
        *ended = session.max(*ended);

        let mut waiting = Vec::new();
        for (lock, queue) in self.queues.iter_mut() {
            let holder = queue.holder;
            let of_session = |node: &Node| node.session == session && node.is_ephemeral;
            for (place, node) in queue.nodes.iter_mut().filter(|(_, node)| of_session(node)) {
                if holder == Some(*place) {
                    node.is_delayed = true;
                } else {
                    waiting.push((*lock, *place));
                }
            }
        }
        waiting.into_iter().filter_map(|(lock, place)| self.remove(lock, place, bugs, emit)).collect()
    }

    /// Removes a node. If its client had the lock, the next one gets it.
    fn remove(&mut self, lock: Lock, place: u64, bugs: &Bugs<Bug>, emit: &mut impl FnMut(LockFact)) -> Option<Removed> {
        let queue = self.queues.get_mut(&lock)?;
        let Node { owner, is_delayed, .. } = queue.nodes.remove(&place)?;
        emit(match queue.holder == Some(place) {
            true if is_delayed => LockFact::Expired { lock, owner },
            true => LockFact::Released { lock, owner, by: owner },
            false => LockFact::Dequeued { lock, owner },
        });
        queue.grant(lock, bugs, emit);
        Some(Removed { lock, place, owner })
    }

    /// Returns whether a session exists.
    pub fn has(&self, session: Session) -> bool {
        self.sessions.contains_key(&session)
    }

    /// Iterates over all sessions.
    pub fn sessions(&self) -> impl Iterator<Item = Session> {
        self.sessions.keys().copied()
    }

    /// Returns the number of a client's node, if the node exists.
    pub fn place_of(&self, lock: Lock, owner: Owner) -> Option<u64> {
        let (place, _) = self.queues.get(&lock)?.nodes.iter().find(|(_, node)| node.owner == owner)?;
        Some(*place)
    }

    /// Returns whether the node with this number exists.
    pub fn exists(&self, lock: Lock, place: u64) -> bool {
        self.queues.get(&lock).is_some_and(|queue| queue.nodes.contains_key(&place))
    }

    /// Iterates over the numbers of a lock's nodes, in ascending order.
    pub fn places(&self, lock: Lock) -> impl Iterator<Item = u64> {
        self.queues.get(&lock).into_iter().flat_map(|queue| queue.nodes.keys().copied())
    }

    /// Iterates over the nodes whose session has ended while their client had the lock, with that session.
    pub fn delayed(&self) -> impl Iterator<Item = (Lock, u64, Session)> {
        let of_queue = |(lock, queue): (&Lock, &'_ Queue)| {
            let place = queue.holder?;
            let node = queue.nodes.get(&place).filter(|node| node.is_delayed)?;
            Some((*lock, place, node.session))
        };
        self.queues.iter().filter_map(of_queue)
    }

    /// Describes the locks that are held.
    pub fn held(&self) -> impl Iterator<Item = String> {
        self.queues.iter().filter_map(|(lock, queue)| {
            let holder = queue.nodes.get(&queue.holder?)?.owner;
            Some(format!("{lock} to {holder}"))
        })
    }
}

impl Queue {
    /// Creates a node, unless the client has one.
    fn create(
        &mut self,
        lock: Lock,
        owner: Owner,
        session: Session,
        bugs: &Bugs<Bug>,
        emit: &mut impl FnMut(LockFact),
    ) {
        let is_known = self.nodes.values().any(|node| node.owner == owner);
        if is_known && !bugs.makes(Bug::RetriedCreateUnnamed) {
            return;
        }
        let highest = self.nodes.last_key_value().map_or(0, |(place, _)| *place);
        let forgets = highest < self.last && bugs.makes(Bug::NumberReused);
        self.last = if forgets { highest } else { self.last } + 1;
        let is_ephemeral = !bugs.makes(Bug::PersistentNode);
        self.nodes.insert(self.last, Node { owner, session, is_ephemeral, is_delayed: false });
        emit(LockFact::Queued { lock, owner });
        self.grant(lock, bugs, emit);
    }

    /// The client with the lowest number has the lock.
    fn grant(&mut self, lock: Lock, bugs: &Bugs<Bug>, emit: &mut impl FnMut(LockFact)) {
        if self.holder.is_some_and(|holder| self.nodes.contains_key(&holder)) {
            return;
        }
        let lowest = self.nodes.first_key_value().map(|(place, _)| *place);
        let as_text = || self.nodes.keys().copied().min_by_key(u64::to_string);
        let wrong = bugs.makes_if(Bug::NumbersComparedAsText, || as_text() != lowest);
        let lowest = if wrong { as_text() } else { lowest };
        self.holder = lowest;
        if let Some((place, node)) = lowest.and_then(|place| Some((place, self.nodes.get(&place)?))) {
            let Node { owner, is_ephemeral, .. } = *node;
            emit(LockFact::Granted { lock, owner, fence: Fence(place), expires: is_ephemeral });
        }
    }
}

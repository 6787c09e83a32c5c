//! The lock servers. Each has a replica of the sessions and queues, and the leader talks to the clients.

use crate::families::mutual_exclusion::{Lessee, Lock, LockFact, Owner};
use crate::lock_service::tree::Removed;
use crate::lock_service::{Bug, Command, Message, Session, Sessions, Timer, Tree};
use crate::parts::critical_section::{Cx, Locking};
use splitbrain_consensus::hosted::{Log, LogMessage, Next, Replica};
use splitbrain_consensus::raft;
use splitbrain_core::node::{NodeId, RequestId, SortedMap, SortedSet};

/// A lock server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    replica: Replica,
    tree: Tree,
    /// Whether this server answers clients, because it leads and has executed all earlier commands.
    acts: bool,
    /// Leader: the clients that want to know when a node is gone.
    watches: SortedSet<(Lock, u64, Owner)>,
    /// Leader: the sessions whose end is in the log but not executed yet.
    ending: SortedSet<Session>,
    /// Leader: the keep-alives that wait until the other servers have confirmed the leader.
    keep_alives: SortedMap<RequestId, (Session, u32)>,
}

impl Server {
    pub(super) fn start(cx: Cx<'_, '_, Sessions>) -> Self {
        Server {
            replica: Replica::start((), cx),
            tree: Tree::default(),
            acts: false,
            watches: SortedSet::new(),
            ending: SortedSet::new(),
            keep_alives: SortedMap::new(),
        }
    }

    pub(super) fn tree(&self) -> &Tree {
        &self.tree
    }

    pub(super) fn on_log(&mut self, from: NodeId, message: LogMessage<Command>, cx: Cx<'_, '_, Sessions>) {
        self.replica.on_message((), from, message, cx);
        self.go_on(cx);
    }

    pub(super) fn on_raft_timer(&mut self, timer: raft::Timer, cx: Cx<'_, '_, Sessions>) {
        self.replica.on_timer((), timer, cx);
        self.go_on(cx);
    }

    pub(super) fn on_synced(&mut self, durable: &Log<Command>, cx: Cx<'_, '_, Sessions>) {
        self.replica.on_synced((), durable, cx);
        self.go_on(cx);
    }

    /// Handles a message of a client. A server that does not lead passes it on to the leader.
    pub(super) fn on_request(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_, Sessions>) {
        if !self.acts {
            if let Some(leader) = self.replica.passes_on(from, cx) {
                Sessions::tell(leader, message, cx);
            }
            return;
        }
        match message {
            Message::Ask(command) => self.append(command, cx),
            Message::KeepAlive { session, number } => self.on_keep_alive(session, number, cx),
            // The leader may be a former one, and its list old. A client that is the first in an old list is still the
            // first, unless its session has ended.
            Message::List { lock, owner } => {
                let places = self.tree.places(lock).collect();
                Sessions::tell(owner.node, Message::Nodes { owner, places }, cx);
            }
            Message::Exists { lock, owner, place } if self.tree.exists(lock, place) => {
                if self.tree.place_of(lock, owner).is_some() {
                    self.watches.insert((lock, place, owner));
                }
            }
            Message::Exists { owner, place, .. } => {
                Sessions::tell(owner.node, Message::Gone { owner, place }, cx);
            }
            Message::Log(_)
            | Message::Alive { .. }
            | Message::Expired { .. }
            | Message::Created { .. }
            | Message::Nodes { .. }
            | Message::Gone { .. }
            | Message::Deleted { .. } => {}
        }
    }

    fn append(&mut self, command: Command, cx: Cx<'_, '_, Sessions>) {
        let life = cx.stable().life;
        self.replica.append((), life, command, cx);
        self.go_on(cx);
    }

    /// A former leader must not keep a session alive that the new one is about to end. So the leader first asks the
    /// others.
    fn on_keep_alive(&mut self, session: Session, number: u32, cx: Cx<'_, '_, Sessions>) {
        if cx.config().bugs.makes(Bug::KeepAliveUnconfirmed) {
            return self.keep_alive(session, number, cx);
        }
        let life = cx.stable().life;
        let name = self.replica.confirm((), life, cx);
        self.keep_alives.insert(name, (session, number));
        self.go_on(cx);
    }

    fn keep_alive(&mut self, session: Session, number: u32, cx: Cx<'_, '_, Sessions>) {
        // The end of the session is in the log, so the leader can no longer promise anything.
        if self.ending.contains(&session) {
            return;
        }

        let answer = if self.tree.has(session) {
            cx.set_timer(Timer::session(session), cx.config().session_timeout);
            cx.fact(LockFact::Renewed { lessee: Lessee::Session(session), number: number.into() });
            Message::Alive { session, number }
        } else {
            Message::Expired { session }
        };
        Sessions::tell(session.node, answer, cx);
    }

    /// The leader has not heard from a session for its timeout.
    pub(super) fn on_silence(&mut self, session: Session, cx: Cx<'_, '_, Sessions>) {
        if self.acts && self.tree.has(session) && self.ending.insert(session) {
            self.append(Command::Expire { session }, cx);
        }
    }

    /// The lock delay is over.
    pub(super) fn on_delay_end(&mut self, lock: Lock, place: u64, cx: Cx<'_, '_, Sessions>) {
        if self.acts {
            self.append(Command::Free { lock, place }, cx);
        }
    }

    /// Executes what is committed, and starts or stops to act as the leader.
    fn go_on(&mut self, cx: Cx<'_, '_, Sessions>) {
        if self.acts && !self.replica.leads() {
            self.acts = false;
            (self.watches, self.ending, self.keep_alives) = (SortedSet::new(), SortedSet::new(), SortedMap::new());
        }
        while let Some(next) = self.replica.next((), cx) {
            match next {
                Next::Execute(command) => self.execute(&command, cx),
                Next::Confirmed(name) => {
                    if let Some((session, number)) = self.keep_alives.remove(&name) {
                        self.keep_alive(session, number, cx);
                    }
                }
            }
        }
        self.replica.compact((), cx, || Command::Restore(Box::new(self.tree.clone())));
        if !self.acts && self.replica.leads_up_to_date() {
            self.acts = true;
            self.take_over(cx);
        }
    }

    /// A new leader does not know when its predecessor last heard from a session, so it gives each one the full time.
    fn take_over(&mut self, cx: Cx<'_, '_, Sessions>) {
        let forgets = self.tree.sessions().next().is_some() && cx.config().bugs.makes(Bug::SessionsNotExtended);
        for session in self.tree.sessions() {
            let time = if forgets { cx.config().retry } else { cx.config().session_timeout };
            cx.set_timer(Timer::session(session), time);
        }
        self.start_delays(|_| true, cx);
    }

    /// Starts the lock delay for the locks of ended sessions.
    fn start_delays(&self, is_meant: impl Fn(Session) -> bool, cx: Cx<'_, '_, Sessions>) {
        for (lock, place, _) in self.tree.delayed().filter(|(.., session)| is_meant(*session)) {
            cx.set_timer(Timer::delay(lock, place), cx.config().lock_delay);
        }
    }

    fn execute(&mut self, command: &Command, cx: Cx<'_, '_, Sessions>) {
        let bugs = &cx.config().bugs;
        let removed = self.tree.execute(command, bugs, &mut |fact| cx.fact(fact));
        if !self.acts {
            return;
        }
        removed.into_iter().for_each(|removed| self.wake(removed, cx));
        match *command {
            Command::Open { session, number } => self.keep_alive(session, number, cx),
            Command::Expire { session } => {
                self.ending.remove(&session);
                cx.cancel_timer(Timer::session(session));
                self.start_delays(|ended| ended == session, cx);
                Sessions::tell(session.node, Message::Expired { session }, cx);
            }
            Command::Create { session, lock, owner } => match self.tree.place_of(lock, owner) {
                Some(place) => Sessions::tell(owner.node, Message::Created { owner, place }, cx),
                None if !self.tree.has(session) => Sessions::tell(owner.node, Message::Expired { session }, cx),
                None => {}
            },
            Command::Delete { owner, .. } => Sessions::tell(owner.node, Message::Deleted { owner }, cx),
            Command::Free { .. } | Command::Restore(_) => {}
        }
    }

    /// Tells the client that watches a node that it is gone.
    fn wake(&mut self, removed: Removed, cx: Cx<'_, '_, Sessions>) {
        let Removed { lock, place, owner: gone } = removed;
        let is_for_it = |watch: &&(Lock, u64, Owner)| (watch.0, watch.1) == (lock, place);
        let woken: Vec<Owner> = self.watches.iter().filter(is_for_it).map(|(.., owner)| *owner).collect();
        self.watches.retain(|(watched, at, owner)| (*watched, *at) != (lock, place) && *owner != gone);
        for owner in woken {
            cx.fact(LockFact::Woken { lock, owner, gone });
            Sessions::tell(owner.node, Message::Gone { owner, place }, cx);
        }
    }
}

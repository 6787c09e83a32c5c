//! The clients: they queue for a lock with a node of their own.

use crate::families::mutual_exclusion::{Fence, Lock, LockFact, Owner};
use crate::lock_service::{Bug, Command, Message, Sessions, Timer};
use crate::parts::critical_section::{Cx, Event, Locking, Search};

/// An attempt to get a lock, to keep it, or to release it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Attempt {
    pub owner: Owner,
    lock: Lock,
    /// The number of the session that the attempt uses.
    pub session: u32,
    stage: Stage,
    /// The number of the client's node.
    place: u64,
    /// Whether the client has asked for its node.
    has_asked: bool,
    search: Search,
}

/// What the client does next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    /// It creates its node.
    Creating,
    /// It asks for all nodes of the lock.
    Listing,
    /// It waits until the node with this number is gone.
    Watching(u64),
    /// It has the lock.
    Holding,
    /// It deletes its node.
    Leaving,
}

impl Attempt {
    pub(super) fn is_leaving(&self) -> bool {
        self.stage == Stage::Leaving
    }

    pub(super) fn is_holding(&self) -> bool {
        self.stage == Stage::Holding
    }
}

impl Sessions {
    pub(super) fn begin(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        let session = self.connect(owner.number, cx);
        let connection = self.connections.get(&session).expect("the attempt has just got this session");
        cx.fact(LockFact::Attached { owner, session: connection.session });

        let attempt = Attempt {
            owner,
            lock,
            session,
            stage: Stage::Creating,
            place: 0,
            has_asked: false,
            search: Search::default(),
        };
        self.attempts.insert(owner.number, attempt);
        self.go_on(owner.number, cx);
    }

    /// Sends the next message of an attempt, and again if nothing happens.
    pub(super) fn go_on(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(Attempt { owner, lock, session, stage, .. }) = self.attempts.get(&number).cloned() else { return };
        let Some(connection) = self.connections.get(&session) else { return };
        let session = connection.session;
        let message = match stage {
            // The session must exist first.
            Stage::Creating if !self.is_safe(owner) => return,
            Stage::Creating => Message::Ask(Command::Create { session, lock, owner }),
            Stage::Listing => Message::List { lock, owner },
            Stage::Watching(place) => Message::Exists { lock, owner, place },
            Stage::Leaving => Message::Ask(Command::Delete { session, lock, owner }),
            Stage::Holding => return,
        };

        let attempt = self.attempts.get_mut(&number).expect("the attempt was found above");
        attempt.has_asked = true;
        Self::tell(attempt.search.ask(self.asks), message, cx);
        cx.set_timer(Timer::retry(number), cx.config().retry);
    }

    /// The service has not answered, so the client asks the next server. A watch needs no answer.
    pub(super) fn on_retry(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get_mut(&number) else { return };
        if !matches!(attempt.stage, Stage::Watching(_)) {
            self.asks = attempt.search.next(self.asks, Self::shared(cx.config()).servers);
        }
        self.go_on(number, cx);
    }

    pub(super) fn on_created(&mut self, owner: Owner, place: u64, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let attempt = self.attempt(owner).filter(|attempt| attempt.stage == Stage::Creating)?;
        attempt.search.succeed();
        attempt.place = place;
        attempt.stage = Stage::Listing;

        if cx.config().bugs.makes(Bug::OwnNodeExists) {
            return self.hold(owner, cx);
        }
        self.go_on(owner.number, cx);
        None
    }

    /// The client with the lowest number has the lock. Every other one watches the node before its own.
    pub(super) fn on_nodes(&mut self, owner: Owner, places: &[u64], cx: Cx<'_, '_, Self>) -> Option<Event> {
        let attempt = self.attempt(owner).filter(|attempt| attempt.stage == Stage::Listing)?;
        attempt.search.succeed();

        let own = places.iter().position(|place| *place == attempt.place)?;
        let Some(before) = own.checked_sub(1) else { return self.hold(owner, cx) };
        let lowest = cx.config().bugs.makes_if(Bug::LowestWatched, || before > 0);
        attempt.stage = Stage::Watching(places[if lowest { 0 } else { before }]);
        self.go_on(owner.number, cx);
        None
    }

    /// The node before the client's own is gone. Its client may have waited too, so the client lists the nodes again.
    pub(super) fn on_gone(&mut self, owner: Owner, place: u64, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let attempt = self.attempt(owner).filter(|attempt| attempt.stage == Stage::Watching(place))?;
        attempt.stage = Stage::Listing;
        if cx.config().bugs.makes(Bug::NotListedAgain) {
            return self.hold(owner, cx);
        }
        self.go_on(owner.number, cx);
        None
    }

    fn hold(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let attempt = self.attempt(owner)?;
        attempt.stage = Stage::Holding;
        cx.cancel_timer(Timer::retry(owner.number));
        Some(Event::Acquired(owner, Fence(attempt.place)))
    }

    /// Deletes the client's node. The next attempt can use the session at once.
    pub(super) fn end(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempt(owner) else { return };
        let has_asked = std::mem::replace(&mut attempt.stage, Stage::Leaving) != Stage::Creating || attempt.has_asked;
        let session = attempt.session;
        let connection = self.connections.get_mut(&session);
        let is_connected = connection.map(|connection| connection.user = None).is_some();

        match (is_connected, has_asked) {
            (true, true) => self.go_on(owner.number, cx),
            (true, false) => self.withdraw(owner, cx),
            // The service deletes the node together with its session.
            (false, _) => self.forget(owner, cx),
        }
    }

    pub(super) fn on_deleted(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        if self.attempt(owner).is_some_and(|attempt| attempt.is_leaving()) {
            self.withdraw(owner, cx);
        }
    }

    /// Ends an attempt that has no node and can no longer get one.
    fn withdraw(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        cx.fact(LockFact::Withdrawn { owner });
        self.forget(owner, cx);
    }

    /// Ends an attempt together with its session, which runs out at the service.
    pub(super) fn leave_to_expire(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        if let Some(session) = self.attempt(owner).map(|attempt| attempt.session) {
            self.disconnect(session, cx);
            self.forget(owner, cx);
        }
    }

    fn forget(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        cx.cancel_timer(Timer::retry(owner.number));
        self.attempts.remove(&owner.number);
    }

    fn attempt(&mut self, owner: Owner) -> Option<&mut Attempt> {
        self.attempts.get_mut(&owner.number).filter(|attempt| attempt.owner == owner)
    }
}

//! The sessions of the clients on a node.

use crate::families::mutual_exclusion::{Lessee, LockFact, Owner};
use crate::lock_service::{Bug, Command, Message, Session, Sessions, Timer};
use crate::parts::critical_section::{Cx, Event, Locking, Search};

/// A session as its client sees it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Connection {
    pub session: Session,
    pub state: State,
    /// The attempt that uses the session.
    pub user: Option<u32>,
    /// The number of the last keep-alive.
    number: u32,
    /// Whether the service has answered it.
    is_answered: bool,
    /// Whether the client has had to repeat it.
    is_repeated: bool,
    search: Search,
}

/// What a client knows about its session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum State {
    /// The service has not answered yet.
    Opening,
    /// The service will not end the session before the lease of the client runs out.
    Safe,
    /// The session may have ended.
    Jeopardy,
}

impl Connection {
    /// Returns whether the client has sent only one message to keep the session alive.
    pub(super) fn has_asked_once(&self) -> bool {
        self.number <= 1 && !self.is_repeated
    }
}

impl Sessions {
    /// Finds a session for an attempt that no other one uses, or opens a new one. Returns its number.
    pub(super) fn connect(&mut self, user: u32, cx: Cx<'_, '_, Self>) -> u32 {
        let is_free = |connection: &&mut Connection| connection.user.is_none() && connection.state != State::Jeopardy;
        if let Some(connection) = self.connections.values_mut().find(is_free) {
            connection.user = Some(user);
            return connection.session.number;
        }
        self.opened += 1;
        let session = Session { node: cx.id(), life: cx.stable().life, number: self.opened };
        let connection = Connection {
            session,
            state: State::Opening,
            user: Some(user),
            number: 0,
            is_answered: true,
            is_repeated: false,
            search: Search::default(),
        };
        self.connections.insert(session.number, connection);
        self.keep_alive(session.number, cx);
        session.number
    }

    /// Tells the service that the client is alive, and repeats this after a third of the timeout.
    pub(super) fn keep_alive(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(connection) = self.connections.get_mut(&number) else { return };
        connection.number += 1;
        connection.is_repeated = false;
        cx.fact(LockFact::Renewing { lessee: Lessee::Session(connection.session), number: connection.number.into() });

        self.send_keep_alive(number, cx);
        cx.set_timer(Timer::keep_alive(number), cx.config().keep_alive());
    }

    /// The last keep-alive has got no answer. Its server may have failed, and the session must not wait for it.
    ///
    /// The copy has the same number, because the lease still counts from the first one.
    pub(super) fn on_repeat(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(connection) = self.connections.get_mut(&number) else { return };
        connection.is_repeated = true;
        self.send_keep_alive(number, cx);
    }

    /// Sends the current keep-alive, to another server if the last message has got no answer.
    fn send_keep_alive(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let connection = self.connections.get_mut(&number).expect("the caller has found the session");
        if !connection.is_answered {
            self.asks = connection.search.next(self.asks, Self::shared(cx.config()).servers);
        }
        connection.is_answered = false;

        let session = connection.session;
        let message = match connection.state {
            State::Opening => Message::Ask(Command::Open { session, number: connection.number }),
            State::Safe | State::Jeopardy => Message::KeepAlive { session, number: connection.number },
        };
        Self::tell(connection.search.ask(self.asks), message, cx);
        cx.set_timer(Timer::repeat(number), cx.config().repeat());
    }

    /// The service has heard the client. Only the answer to the last message counts, because the client knows that it
    /// has sent this one less than a third of the timeout ago.
    pub(super) fn on_alive(&mut self, session: Session, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(connection) = self.connections.get_mut(&session.number) else { return };
        if (connection.session, connection.number) != (session, number) {
            return;
        }
        connection.is_answered = true;
        connection.search.succeed();
        cx.cancel_timer(Timer::repeat(session.number));

        let was = std::mem::replace(&mut connection.state, State::Safe);
        let user = connection.user;
        let lease = cx.config().session_timeout.saturating_sub(cx.config().keep_alive());
        Self::trust(Lessee::Session(session), Timer::lease(session.number), lease, cx);
        cx.cancel_timer(Timer::grace(session.number));

        // The attempt has waited for its session.
        if let Some(user) = user.filter(|_| was != State::Safe) {
            self.go_on(user, cx);
        }
    }

    /// The service may have ended the session, so the client does not use its lock until it knows.
    pub(super) fn on_lease_end(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        if let Some(connection) = self.connections.get_mut(&number) {
            cx.fact(LockFact::Lapsed { session: connection.session });
            connection.state = State::Jeopardy;
            cx.set_timer(Timer::grace(number), cx.config().grace);
        }
    }

    /// The session has ended, and its nodes do not exist any more. The client that uses it starts again.
    pub(super) fn on_session_end(&mut self, number: u32, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let Connection { user, .. } = self.disconnect(number, cx)?;
        let attempt = self.attempts.get(&user?)?;
        let owner = attempt.owner;
        if cx.config().bugs.makes_if(Bug::SessionChangeIgnored, || attempt.is_holding()) {
            let session = self.connect(owner.number, cx);
            self.attempts.get_mut(&owner.number)?.session = session;
            return None;
        }

        cx.fact(LockFact::GaveUp { owner });
        Some(Event::Lost(owner))
    }

    /// Ends the session on the side of the client.
    pub(super) fn disconnect(&mut self, number: u32, cx: Cx<'_, '_, Self>) -> Option<Connection> {
        for timer in [Timer::keep_alive(number), Timer::repeat(number), Timer::lease(number), Timer::grace(number)] {
            cx.cancel_timer(timer);
        }
        // With the session, the service deletes the nodes that were about to be deleted.
        self.attempts.retain(|_, attempt| attempt.session != number || !attempt.is_leaving());
        self.connections.remove(&number)
    }

    /// Returns whether an owner knows that its session exists.
    pub(super) fn is_safe(&self, owner: Owner) -> bool {
        let session = self.attempts.get(&owner.number).and_then(|attempt| self.connections.get(&attempt.session));
        session.is_some_and(|session| session.state == State::Safe)
    }
}

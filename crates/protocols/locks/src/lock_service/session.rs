//! The sessions of the clients on a node.

use crate::families::mutual_exclusion::{Lessee, LockFact, Owner};
use crate::lock_service::{Bug, Command, Message, Session, Sessions, Timer};
use crate::parts::critical_section::{Cx, Event, Locking};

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
    /// Returns the number of messages that have kept the session alive.
    pub(super) fn keep_alives(&self) -> u32 {
        self.number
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
        let connection = Connection { session, state: State::Opening, user: Some(user), number: 0, is_answered: true };
        self.connections.insert(session.number, connection);
        self.keep_alive(session.number, cx);
        session.number
    }

    /// Tells the service that the client is alive, and repeats this after a third of the timeout.
    pub(super) fn keep_alive(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(connection) = self.connections.get_mut(&number) else { return };
        connection.number += 1;
        let is_silent = !std::mem::take(&mut connection.is_answered);
        let (session, number) = (connection.session, connection.number);
        let message = match connection.state {
            State::Opening => Message::Ask(Command::Open { session, number }),
            State::Safe | State::Jeopardy => Message::KeepAlive { session, number },
        };
        cx.fact(LockFact::Renewing { lessee: Lessee::Session(session), number: number.into() });
        if is_silent {
            self.ask_next(cx);
        }
        self.ask(message, cx);
        cx.set_timer(Timer::keep_alive(session.number), cx.config().keep_alive());
    }

    /// The service has heard the client. Only the answer to the last message counts, because the client knows that it
    /// has sent this one less than a third of the timeout ago.
    pub(super) fn on_alive(&mut self, session: Session, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(connection) = self.connections.get_mut(&session.number) else { return };
        if (connection.session, connection.number) != (session, number) {
            return;
        }
        connection.is_answered = true;
        let was = std::mem::replace(&mut connection.state, State::Safe);
        let user = connection.user;
        let lease = cx.config().session_timeout.saturating_sub(cx.config().keep_alive());
        Self::trust(Lessee::Session(session), Timer::lease(session.number), lease, cx);
        cx.cancel_timer(Timer::grace(session.number));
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
        Some(Event::Lost(owner))
    }

    /// Ends the session on the side of the client.
    pub(super) fn disconnect(&mut self, number: u32, cx: Cx<'_, '_, Self>) -> Option<Connection> {
        for timer in [Timer::keep_alive(number), Timer::lease(number), Timer::grace(number)] {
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

//! The clients: they try to set a key, extend it while they need it, and delete it.

use crate::families::mutual_exclusion::{Fence, Lessee, Lock, LockFact, Owner};
use crate::parts::critical_section::{Cx, Event, Locking, Server};
use crate::redis_lock::replica::master_of;
use crate::redis_lock::{Message, Redis, Timer};
use splitbrain_core::node::NodeId;

/// An attempt to get a lock, or to keep it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Attempt {
    owner: Owner,
    lock: Lock,
    state: State,
}

/// What the master has answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum State {
    /// The master has not answered yet.
    Asked,
    /// Another owner has the lock.
    Busy,
    /// This owner has the lock. Contains the number of extensions so far.
    Held(u32),
    /// This owner no longer uses the lock, which will expire.
    Abandoned,
}

impl Redis {
    /// Sends the first `SET`. The client counts the time to live from now on, so it stops before the key expires.
    pub(super) fn begin(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        self.attempts.insert(owner.number, Attempt { owner, lock, state: State::Asked });
        Self::trust(Lessee::Attempt(owner), Timer::lease(owner), cx.config().ttl, cx);
        self.ask(owner, lock, cx);
    }

    /// Returns the server that the clients on this node consider the master.
    fn master(&self) -> NodeId {
        master_of(u64::from(self.asks_second))
    }

    fn ask(&self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        Self::tell(self.master(), Message::Set { lock, owner }, cx);
        cx.set_timer(Timer::retry(owner), cx.config().retry);
    }

    pub(super) fn on_set_reply(
        &mut self,
        from: NodeId,
        owner: Owner,
        lock: Lock,
        fence: Option<Fence>,
        cx: Cx<'_, '_, Self>,
    ) -> Option<Event> {
        let Some(attempt) = self.attempt(owner) else {
            // The client has given up, so it must not keep the lock.
            if fence.is_some() {
                Self::tell(from, Message::Delete { lock, owner }, cx);
            }
            return None;
        };
        match (attempt.state, fence) {
            (State::Held(_) | State::Abandoned, _) => None,
            (State::Asked | State::Busy, None) => {
                attempt.state = State::Busy;
                None
            }
            (State::Asked | State::Busy, Some(fence)) => {
                attempt.state = State::Held(0);
                cx.cancel_timer(Timer::retry(owner));
                if cx.config().renew {
                    cx.set_timer(Timer::renewal(owner), cx.config().renewal());
                }
                Some(Event::Acquired(owner, fence))
            }
        }
    }

    /// Tries again. If the lock was held, this is a new attempt, because the time to live starts from its first
    /// `SET`.
    pub(super) fn on_retry(&mut self, number: u32, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let Attempt { owner, lock, state } = self.attempts.get(&number)?.clone();
        match state {
            State::Asked => {
                self.asks_second ^= cx.config().failover.is_some();
                self.ask(owner, lock, cx);
            }
            State::Busy => return Some(Event::Lost(owner)),
            State::Held(_) | State::Abandoned => {}
        }
        None
    }

    /// Extends the lock. If the master does not answer, the client stops when its time runs out.
    pub(super) fn on_renewal(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get_mut(&number) else { return };
        let State::Held(extensions) = &mut attempt.state else { return };
        *extensions += 1;
        let number = *extensions;
        let Attempt { owner, lock, .. } = *attempt;
        cx.fact(LockFact::Renewing { lessee: Lessee::Attempt(owner), number: number.into() });

        // After a failover, another server has the key. A server that is not the master ignores the command.
        Self::tell_all(&Message::Extend { lock, owner, number }, cx);
        cx.set_timer(Timer::renewal(owner), cx.config().renewal());
    }

    pub(super) fn on_extend_reply(
        &mut self,
        owner: Owner,
        number: u32,
        extended: bool,
        cx: Cx<'_, '_, Self>,
    ) -> Option<Event> {
        let attempt = self.attempt(owner).filter(|attempt| attempt.state != State::Abandoned)?;
        if !extended {
            cx.fact(LockFact::GaveUp { owner });
            return Some(Event::Lost(owner));
        }
        // The client has sent this request less than a third of the time to live ago.
        if attempt.state == State::Held(number) {
            Self::trust(Lessee::Attempt(owner), Timer::lease(owner), cx.config().renewal() * 2, cx);
        }
        None
    }

    /// The time to live has run out by the client's own clock.
    pub(super) fn on_lease_end(&mut self, number: u32) -> Option<Event> {
        if self.attempts.get(&number)?.state == State::Abandoned {
            self.attempts.remove(&number);
        }
        self.attempts.get(&number).map(|attempt| Event::Lost(attempt.owner))
    }

    /// Ends an attempt, and deletes the key if it has been set.
    pub(super) fn end(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        if self.forget(owner, cx).is_some_and(|attempt| attempt.state == State::Busy) {
            return;
        }
        let separately = Server::takes_two_commands::<Self>(cx.config());
        let message = if separately { Message::Get { lock, owner } } else { Message::Delete { lock, owner } };
        Self::tell_all(&message, cx);
    }

    /// Ends an attempt and lets its key expire. Until then, late answers of the master must not release it.
    pub(super) fn leave_to_expire(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        if let Some(attempt) = self.forget(owner, cx) {
            self.attempts.insert(owner.number, Attempt { state: State::Abandoned, ..attempt });
            cx.set_timer(Timer::lease(owner), cx.config().ttl);
        }
    }

    /// Ends an attempt without a message to the master.
    fn forget(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) -> Option<Attempt> {
        for timer in [Timer::lease(owner), Timer::retry(owner), Timer::renewal(owner)] {
            cx.cancel_timer(timer);
        }
        self.attempts.remove(&owner.number)
    }

    fn attempt(&mut self, owner: Owner) -> Option<&mut Attempt> {
        self.attempts.get_mut(&owner.number).filter(|attempt| attempt.owner == owner)
    }
}

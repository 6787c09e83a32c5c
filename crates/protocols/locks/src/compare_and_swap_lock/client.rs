//! The clients: they read the register, write their names into it, and keep it up to date.

use crate::compare_and_swap_lock::{Bug, CompareAndSwap, Message, Register, Swap, Timer};
use crate::families::mutual_exclusion::{Fence, Lessee, Lock, LockFact, Owner};
use crate::parts::critical_section::{Cx, Event, Locking, Search};
use splitbrain_core::node::{Nanos, NodeId};

/// An attempt to get a lock, to keep it, or to release it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Attempt {
    owner: Owner,
    lock: Lock,
    stage: Stage,
    /// The register as the client last saw it.
    seen: Option<Register>,
    /// The version that the client has last tried to replace with its own name.
    claimed: Option<u64>,
    /// Whether it has tried that only once, and less than one `retry` ago.
    is_fresh: bool,
    /// Whether the server has not answered the last message.
    is_open: bool,
    /// Whether another client has held this version of the register for the whole time to live.
    is_outdated: bool,
    search: Search,
}

/// What the client wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    /// To get the lock.
    Waiting,
    /// To keep it.
    Holding,
    /// To release it.
    Leaving,
}

impl CompareAndSwap {
    pub(super) fn begin(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        let attempt = Attempt {
            owner,
            lock,
            stage: Stage::Waiting,
            seen: None,
            claimed: None,
            is_fresh: false,
            is_open: false,
            is_outdated: false,
            search: Search::default(),
        };
        self.attempts.insert(owner.number, attempt);
        self.read(owner.number, cx);
    }

    fn read(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(Attempt { owner, lock, .. }) = self.attempts.get(&number) else { return };
        let message = Message::Read { lock: *lock, owner: *owner };
        self.ask(number, message, cx);
    }

    /// Writes the register if nobody else has changed it since the client saw it.
    fn swap(&mut self, number: u32, holder: Option<Owner>, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get_mut(&number) else { return };
        let Attempt { lock, owner: by, is_outdated: outdated, .. } = *attempt;
        let expected = attempt.seen.unwrap_or_default().version;
        self.ask(number, Message::Swap(Swap { lock, expected, by, holder, outdated }), cx);
    }

    fn ask(&mut self, number: u32, message: Message, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get_mut(&number) else { return };
        attempt.is_open = true;
        Self::tell(attempt.search.ask(self.asks), message, cx);
        cx.set_timer(Timer::retry(number), cx.config().retry);
    }

    /// Handles the register, which is the answer to every message.
    pub(super) fn on_register(
        &mut self,
        from: NodeId,
        owner: Owner,
        register: Register,
        cx: Cx<'_, '_, Self>,
    ) -> Option<Event> {
        let attempt = self.attempts.get_mut(&owner.number).filter(|attempt| attempt.owner == owner)?;
        self.asks = from.index() as u32;

        // A former leader, or a late answer, shows an earlier version.
        let before = attempt.seen;
        if before.is_some_and(|before| before.version > register.version) {
            return None;
        }
        attempt.seen = Some(register);
        attempt.is_open = false;
        attempt.search.succeed();

        let is_new = before != Some(register);
        match (attempt.stage, register.holder) {
            (Stage::Waiting | Stage::Holding, Some(holder)) if holder == owner => {
                // Without news, the answer to a swap may still be on its way.
                if is_new || !attempt.is_fresh { self.on_success(owner, register, cx) } else { None }
            }
            (Stage::Waiting, None) => {
                self.claim(owner.number, cx);
                None
            }
            (Stage::Waiting, Some(_)) => {
                self.wait_for(owner.number, before, is_new, cx);
                None
            }
            (Stage::Holding, _) => {
                cx.fact(LockFact::GaveUp { owner });
                Some(Event::Lost(owner))
            }
            (Stage::Leaving, holder) => {
                self.leave(owner, holder, cx);
                None
            }
        }
    }

    /// Writes the client's own name for the first time, or again to renew the lock.
    fn claim(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get_mut(&number) else { return };
        let version = attempt.seen.unwrap_or_default().version;
        attempt.is_fresh = attempt.claimed.replace(version) != Some(version);
        let owner = attempt.owner;
        cx.fact(LockFact::Renewing { lessee: Lessee::Attempt(owner), number: version });
        self.swap(number, Some(owner), cx);
    }

    /// The client's name is in the register. The lease counts from the time when the swap was sent. If that is too
    /// long ago, the client must renew the lock before it can use it.
    fn on_success(&mut self, owner: Owner, register: Register, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let attempt = self.attempts.get_mut(&owner.number)?;
        let is_fresh = std::mem::take(&mut attempt.is_fresh);
        let late = cx.config().bugs.makes_if(Bug::LeaseFromReply, || !is_fresh);
        if !is_fresh && !late {
            self.claim(owner.number, cx);
            return None;
        }
        let elapsed = if late { Nanos::ZERO } else { cx.config().retry.max };
        let length = cx.config().renew_deadline.saturating_sub(elapsed);
        Self::trust(Lessee::Attempt(owner), Timer::lease(owner.number), length, cx);

        attempt.is_outdated = false;
        let is_first = std::mem::replace(&mut attempt.stage, Stage::Holding) == Stage::Waiting;
        is_first.then_some(Event::Acquired(owner, Fence(register.version)))
    }

    /// Another client has the lock. Its time to live starts again with each version.
    fn wait_for(&mut self, number: u32, before: Option<Register>, is_new: bool, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get_mut(&number) else { return };
        let is_renewal = is_new && before.map(|before| before.holder) == attempt.seen.map(|seen| seen.holder);
        let is_new = is_new && !(is_renewal && cx.config().bugs.makes(Bug::RenewalsIgnored));

        // The time that the client has waited for an earlier version says nothing about this one.
        if is_new && !cx.config().bugs.makes_if(Bug::OutdatedKept, || attempt.is_outdated) {
            attempt.is_outdated = false;
        }

        if attempt.is_outdated || cx.config().bugs.makes(Bug::HeldLockTaken) {
            return self.claim(number, cx);
        }
        if is_new {
            cx.set_timer(Timer::outdated(number), cx.config().ttl);
        }
    }

    /// The holder has done nothing for the whole time to live, so this client takes its place.
    pub(super) fn on_outdated(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        if let Some(attempt) = self.attempts.get_mut(&number).filter(|attempt| attempt.stage == Stage::Waiting) {
            attempt.is_outdated = true;
            self.claim(number, cx);
        }
    }

    /// Renews a lock, or asks again.
    pub(super) fn on_retry(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get_mut(&number) else { return };
        let is_silent = std::mem::take(&mut attempt.is_open);
        attempt.is_fresh = false;
        if is_silent {
            self.asks = attempt.search.next(self.asks, Self::shared(cx.config()).servers);
        }

        match attempt.stage {
            Stage::Holding if !is_silent => self.claim(number, cx),
            Stage::Waiting | Stage::Holding => self.inquire(number, cx),
            Stage::Leaving => self.read(number, cx),
        }
        assert!(self.attempts[&number].is_open, "without a message, no timer runs and the attempt never ends");
    }

    /// Reads the register, which also shows what has become of the client's last claim.
    fn inquire(&mut self, number: u32, cx: Cx<'_, '_, Self>) {
        if let Some(Attempt { owner, claimed: Some(version), .. }) = self.attempts.get(&number) {
            cx.fact(LockFact::Renewing { lessee: Lessee::Attempt(*owner), number: *version });
        }
        self.read(number, cx);
    }

    /// The client could not renew its lock in time.
    pub(super) fn on_lease_end(&mut self, number: u32) -> Option<Event> {
        self.attempts.get(&number).map(|attempt| Event::Lost(attempt.owner))
    }

    /// Releases the lock. If the client does not know whether it has it, it first reads the register.
    pub(super) fn end(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get_mut(&owner.number) else { return };
        if attempt.claimed.is_none() {
            return self.withdraw(owner, cx);
        }
        attempt.stage = Stage::Leaving;
        cx.cancel_timer(Timer::lease(owner.number));
        cx.cancel_timer(Timer::outdated(owner.number));
        match attempt.seen.and_then(|register| register.holder) {
            Some(holder) if holder == owner => self.swap(owner.number, None, cx),
            Some(_) | None => self.read(owner.number, cx),
        }
    }

    /// Releases the lock if the client still has it.
    fn leave(&mut self, owner: Owner, holder: Option<Owner>, cx: Cx<'_, '_, Self>) {
        let Some(attempt) = self.attempts.get(&owner.number) else { return };
        let may_still_get_it = attempt.claimed == attempt.seen.map(|register| register.version);
        let is_foreign = holder.is_some_and(|holder| holder != owner);
        if holder == Some(owner) || is_foreign && cx.config().bugs.makes(Bug::ForeignLockReleased) {
            self.swap(owner.number, None, cx);
        } else if may_still_get_it {
            // An earlier swap may still be on its way. It will fail, because this one changes the version and nothing
            // else.
            self.swap(owner.number, holder, cx);
        } else {
            self.withdraw(owner, cx);
        }
    }

    /// Ends an attempt whose name is not in the register and can no longer get there.
    fn withdraw(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        cx.fact(LockFact::Withdrawn { owner });
        self.forget(owner, cx);
    }

    /// Ends an attempt without a message to the servers.
    pub(super) fn forget(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) {
        for timer in [Timer::retry(owner.number), Timer::lease(owner.number), Timer::outdated(owner.number)] {
            cx.cancel_timer(timer);
        }
        self.attempts.remove(&owner.number);
    }
}

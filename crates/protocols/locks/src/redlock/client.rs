//! The clients: steps 1 to 5 of the Redlock algorithm.

use crate::families::mutual_exclusion::{Fence, Lessee, Lock, LockFact, Owner};
use crate::parts::critical_section::{Cx, Event, Locking};
use crate::redlock::{Bug, Config, Majority, Message, Timer};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_parts::quorum::{Tally, majority};

/// An attempt to get a lock at a majority of the servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Attempt {
    owner: Owner,
    lock: Lock,
    /// The time of the first request, by the client's clock.
    begun: Nanos,
    /// The servers that have given the lock, and their highest fencing token.
    grants: Tally,
    highest: Fence,
    /// The servers that have given the lock to others.
    refusals: Tally,
    phase: Phase,
}

/// How far an attempt has come.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Phase {
    /// The client has asked all servers for the lock.
    Asking,
    /// With `fencing`: the client stores its token. Contains the servers that know it.
    Raising(Tally),
    /// The client has the lock.
    Held,
    /// The client has released everything, and waits until it starts again. It ignores late answers.
    Failed,
}

impl Majority {
    /// Step 1: "It gets the current time." Step 2: "It tries to acquire the lock in all the N instances."
    pub(super) fn begin(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        let attempt = Attempt {
            owner,
            lock,
            begun: cx.now(),
            grants: Tally::default(),
            highest: Fence::default(),
            refusals: Tally::default(),
            phase: Phase::Asking,
        };
        self.attempts.insert(owner.number, attempt);
        Self::tell_all(&Message::Set { lock, owner }, cx);
        cx.set_timer(Timer::retry(owner), cx.config().retry);
    }

    /// Step 3: "If and only if the client was able to acquire the lock in the majority of the instances, and the
    /// total time elapsed to acquire the lock is less than lock validity time, the lock is considered to be
    /// acquired."
    pub(super) fn on_grant(
        &mut self,
        server: NodeId,
        owner: Owner,
        fence: Fence,
        cx: Cx<'_, '_, Self>,
    ) -> Option<Event> {
        let attempt = self.attempt(owner).filter(|attempt| attempt.phase == Phase::Asking)?;
        attempt.grants.add(server);

        // Only some servers of a majority may know the token of the last holder.
        if fence > attempt.highest || cx.config().bugs.makes_if(Bug::LastTokenTaken, || fence < attempt.highest) {
            attempt.highest = fence;
        }

        if !is_majority(&attempt.grants, cx.config()) {
            return None;
        }
        if !cx.config().fencing {
            return attempt.hold(cx);
        }
        attempt.phase = Phase::Raising(Tally::default());
        let (lock, fence) = (attempt.lock, attempt.highest);
        Self::tell_all(&Message::Raise { lock, owner, fence }, cx);
        None
    }

    /// If a majority is no longer possible, the client fails at once, so that others can try.
    pub(super) fn on_refusal(&mut self, server: NodeId, owner: Owner, cx: Cx<'_, '_, Self>) {
        let is_open = |attempt: &&mut Attempt| attempt.phase == Phase::Asking && !attempt.grants.has(server);
        let Some(attempt) = self.attempt(owner).filter(is_open) else { return };
        attempt.refusals.add(server);
        if cx.config().servers - attempt.refusals.count() < majority(cx.config().servers) {
            cx.fact(LockFact::GaveUp { owner });
            attempt.fail(cx);
        }
    }

    /// The lock is ready when a majority knows its fencing token.
    pub(super) fn on_raised(&mut self, server: NodeId, owner: Owner, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let attempt = self.attempt(owner)?;
        let Phase::Raising(known) = &mut attempt.phase else { return None };
        known.add(server);
        if !is_majority(known, cx.config()) {
            return None;
        }
        attempt.hold(cx)
    }

    /// Gives up if too few servers have answered. After a random time without any key, the client starts again.
    pub(super) fn on_retry(&mut self, number: u32, cx: Cx<'_, '_, Self>) -> Option<Event> {
        let attempt = self.attempts.get_mut(&number)?;
        match attempt.phase {
            Phase::Asking | Phase::Raising(_) => attempt.fail(cx),
            Phase::Failed => return Some(Event::Lost(attempt.owner)),
            Phase::Held => {}
        }
        None
    }

    /// The lock is no longer valid.
    pub(super) fn on_lease_end(&mut self, number: u32) -> Option<Event> {
        self.attempts.get(&number).map(|attempt| Event::Lost(attempt.owner))
    }

    /// Ends an attempt and releases its lock. After a failure, this repeats the release, because a request can arrive
    /// after it.
    pub(super) fn end(&mut self, owner: Owner, lock: Lock, cx: Cx<'_, '_, Self>) {
        let is_held = self.forget(owner, cx).is_some_and(|attempt| attempt.phase == Phase::Held);
        if is_held || !keeps_its_keys(cx.config()) {
            unlock(lock, owner, cx);
        }
        cx.fact(LockFact::Ended { owner });
    }

    /// Ends an attempt without messages to the servers.
    pub(super) fn forget(&mut self, owner: Owner, cx: Cx<'_, '_, Self>) -> Option<Attempt> {
        cx.cancel_timer(Timer::retry(owner));
        cx.cancel_timer(Timer::lease(owner));
        self.attempts.remove(&owner.number)
    }

    fn attempt(&mut self, owner: Owner) -> Option<&mut Attempt> {
        self.attempts.get_mut(&owner.number).filter(|attempt| attempt.owner == owner)
    }
}

impl Attempt {
    /// Step 4: "If the lock was acquired, its validity time is considered to be the initial validity time minus the
    /// time elapsed, as computed in step 3."
    fn hold(&mut self, cx: Cx<'_, '_, Majority>) -> Option<Event> {
        let Config { ttl, margin, bugs, .. } = cx.config();
        let mut elapsed = cx.now().saturating_sub(self.begun);
        if elapsed > Nanos::ZERO && bugs.makes(Bug::ElapsedTimeIgnored) {
            elapsed = Nanos::ZERO;
        }
        let validity = ttl.saturating_sub(elapsed).saturating_sub(*margin);
        if validity == Nanos::ZERO {
            self.fail(cx);
            return None;
        }
        self.phase = Phase::Held;
        cx.cancel_timer(Timer::retry(self.owner));
        Majority::trust(Lessee::Attempt(self.owner), Timer::lease(self.owner), validity, cx);
        Some(Event::Acquired(self.owner, self.highest))
    }

    /// Step 5: "If the client failed to acquire the lock for some reason, it will try to unlock all the instances." It
    /// tries again "after a random delay", so that clients do not keep blocking each other.
    fn fail(&mut self, cx: Cx<'_, '_, Majority>) {
        self.phase = Phase::Failed;
        if !keeps_its_keys(cx.config()) {
            unlock(self.lock, self.owner, cx);
        }
        cx.set_timer(Timer::retry(self.owner), cx.config().retry);
    }
}

fn unlock(lock: Lock, owner: Owner, cx: Cx<'_, '_, Majority>) {
    Majority::tell_all(&Message::Delete { lock, owner }, cx);
    cx.fact(LockFact::Unlocked { owner });
}

fn is_majority(servers: &Tally, config: &Config) -> bool {
    let is_half = || servers.count() * 2 + 1 == config.servers && config.bugs.makes(Bug::HalfIsAMajority);
    servers.is_majority_of(config.servers) || is_half()
}

/// Returns whether a client without a majority keeps what it has got.
fn keeps_its_keys(config: &Config) -> bool {
    config.bugs.makes(Bug::KeptAfterFailure)
}

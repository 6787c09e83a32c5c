//! The sessions of a lock service, and the attempts that use them.

use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::replicas::Replicas;
use crate::families::mutual_exclusion::{Lessee, Owner, Session};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::replicated_log::Term;

/// What the checks know about the sessions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Sessions {
    sessions: Lookup<Session, Known>,
    users: Lookup<Owner, User>,
}

/// What the checks know about one session.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Known {
    is_opened: bool,
    /// The number of events that a replica has executed when it has ended the session.
    ended_with: Option<usize>,
    /// The number of the last keep-alive, and the highest term with a leader when the client sent it.
    keep_alive: (u64, Term),
    /// Since when the client knows that its lease has run out. The time is 0 if the checks do not know it.
    lapsed: Option<Nanos>,
}

/// An attempt in a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct User {
    session: Session,
    has_queued: bool,
}

impl Sessions {
    pub(super) fn attached(&mut self, owner: Owner, session: Session) {
        self.users.remove(&owner.displaces());
        self.users.insert(owner, User { session, has_queued: false });
    }

    /// Returns what has the lease that covers an attempt.
    pub(super) fn lessee_of(&self, owner: Owner) -> Lessee {
        self.users.get(&owner).map_or(Lessee::Attempt(owner), |user| Lessee::Session(user.session))
    }

    fn known(&self, session: Session) -> Known {
        self.sessions.get(&session).copied().unwrap_or_default()
    }

    pub(super) fn opened(&mut self, server: NodeId, session: Session, results: &mut CheckResults) {
        let known = self.sessions.entry(session).or_default();
        results.require(place::SESSION_BOUND, !known.is_opened, || {
            evidence!("opened-twice", "{server} opened {session} a second time")
        });
        known.is_opened = true;
    }

    pub(super) fn ended(&mut self, server: NodeId, session: Session, replicas: &Replicas) {
        self.sessions.entry(session).or_default().ended_with = Some(replicas.executed_by(server));
    }

    /// Checks that somebody will remove the new node of an attempt: its client, or the end of its session.
    pub(super) fn queued(&mut self, server: NodeId, owner: Owner, results: &mut CheckResults) {
        let Some(user) = self.users.get_mut(&owner) else { return };
        results.require(place::SESSION_BOUND, !user.has_queued, || {
            evidence!("queued-twice", "{server} queued {owner} a second time")
        });
        user.has_queued = true;

        let session = user.session;
        let known = self.known(session);
        results.require(place::SESSION_BOUND, known.is_opened && known.ended_with.is_none(), || {
            evidence!("queued-without-session", "{server} queued {owner}, but its session {session} is not open")
        });
    }

    pub(super) fn expired(&self, server: NodeId, owner: Owner, results: &mut CheckResults) {
        let Some(&User { session, .. }) = self.users.get(&owner) else { return };
        results.require(place::SESSION_BOUND, self.known(session).ended_with.is_some(), || {
            evidence!(
                "expired-early",
                "{server} let the lock of {owner} expire, but its session {session} has not ended"
            )
        });
    }

    pub(super) fn renewing(&mut self, session: Session, number: u64, replicas: &Replicas) {
        // The leader of the first term has replaced no other. If the checks noted it, the exhaustive search would have
        // to tell apart the requests before and after its election.
        let latest = Some(replicas.latest_term()).filter(|term| *term > Term(1)).unwrap_or_default();
        self.sessions.entry(session).or_default().keep_alive = (number, latest);
    }

    /// Checks that a server may answer a keep-alive.
    pub(super) fn renewed(
        &self,
        server: NodeId,
        session: Session,
        number: u64,
        replicas: &Replicas,
        results: &mut CheckResults,
    ) {
        let known = self.known(session);
        let has_ended = known.ended_with.is_some_and(|events| events <= replicas.executed_by(server));
        results.require(place::RENEWAL_AUTHORIZED, known.is_opened && !has_ended, || {
            evidence!("not-open", "{server} renewed {session}, which is not open there")
        });

        // A leader may rely on a lease of its own instead of asking the others, and that needs right clocks.
        if results.time().is_some_and(|time| !time.clocks_are_true) {
            return;
        }

        // A leader that was elected before the client asked does not know of this keep-alive, and counts from earlier.
        let (last, latest) = known.keep_alive;
        let term = replicas.term_of(server);
        results.require(place::RENEWAL_AUTHORIZED, number != last || term >= latest, || {
            evidence!(
                "deposed-renewal",
                "{server} renewed {session} as the leader of {term}, but {latest} had a leader when the client asked"
            )
        });
    }

    pub(super) fn set_lapsed(&mut self, session: Session, lapsed: Option<Nanos>) {
        self.sessions.entry(session).or_default().lapsed = lapsed;
    }

    /// Returns whether the session of an attempt is not open, or its client has been in jeopardy for `grace`.
    pub(super) fn is_cut_off(&self, owner: Owner, grace: Nanos, now: Nanos) -> bool {
        let is_over = |lapsed: Nanos| lapsed + grace <= now;
        let known = self.users.get(&owner).map(|user| self.known(user.session));
        known.is_some_and(|known| !known.is_opened || known.ended_with.is_some() || known.lapsed.is_some_and(is_over))
    }

    /// Checks that a client in jeopardy leaves the resource alone.
    pub(super) fn accessed(&self, owner: Owner, results: &mut CheckResults) {
        let Some(&User { session, .. }) = self.users.get(&owner) else { return };
        results.require(place::LEASE_NOT_OVERRUN, self.known(session).lapsed.is_none(), || {
            evidence!("session-ended", "{owner} uses its lock, but the lease of its session {session} has run out")
        });
    }
}

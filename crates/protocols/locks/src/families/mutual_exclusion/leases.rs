//! Leases in true time.
//!
//! A server that grants or renews a lease promises to keep it for its length, counted from when the client sent the
//! request. The server must not end the lease earlier, and the client must not rely on it for longer. Both rules hold
//! only while all clocks are right.

use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::{LeaseTerms, Lessee, Owner};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::CheckResults;

/// What the checks know about the leases.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Leases {
    terms: LeaseTerms,
    leases: Lookup<Lessee, Lease>,
    /// Describes the first client that went on after the end of its lease.
    overrun: Option<Evidence>,
}

/// What the checks know about one lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Lease {
    /// When the attempt began. No server has heard of it before.
    began: Nanos,
    /// The latest request for a renewal.
    request: Option<Request>,
    /// The time until which the lease must last.
    promised: Nanos,
    /// The server of the last renewal.
    renewed_by: Option<NodeId>,
    /// Whether another client has prolonged the lease, at a time that the checks do not know.
    is_prolonged: bool,
    /// The time until which the client relies on the lease.
    trusted: Nanos,
    /// The first access to the resource after that time.
    late_access: Option<(Owner, Nanos)>,
}

/// A request for a renewal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Request {
    number: u64,
    /// When the client first sent it.
    sent: Nanos,
    /// When the client last asked about it.
    repeated: Nanos,
}

impl Leases {
    pub(super) fn new(terms: LeaseTerms) -> Self {
        Leases { terms, ..Leases::default() }
    }

    pub(super) fn began(&mut self, owner: Owner, results: &CheckResults) {
        let Some(now) = results.true_time() else { return };
        let lease = Lease { began: now, promised: now + self.terms.length, ..Lease::default() };
        self.leases.remove(&Lessee::Attempt(owner.displaces()));
        self.leases.insert(Lessee::Attempt(owner), lease);
    }

    pub(super) fn renewing(&mut self, lessee: Lessee, number: u64, results: &CheckResults) {
        let Some(now) = results.true_time() else { return };
        // Many later attempts have displaced this one, so nothing is known about it.
        if matches!(lessee, Lessee::Attempt(_)) && self.leases.get(&lessee).is_none() {
            return;
        }
        let lease = self.leases.entry(lessee).or_default();
        let sent = lease.request.filter(|request| request.number == number).map_or(now, |request| request.sent);
        lease.request = Some(Request { number, sent, repeated: now });
    }

    /// Notes the promise of a server. A client relies only on the answer to its latest request, so others do not count.
    pub(super) fn renewed(&mut self, server: NodeId, lessee: Lessee, number: u64) {
        if let Some(lease) = self.leases.get_mut(&lessee)
            && let Some(request) = lease.request.filter(|request| request.number == number)
        {
            lease.promised = request.sent + self.terms.length;
            lease.renewed_by = Some(server);
            lease.is_prolonged = false;
        }
    }

    pub(super) fn prolonged(&mut self, lessee: Lessee) {
        if let Some(lease) = self.leases.get_mut(&lessee) {
            lease.is_prolonged = true;
        }
    }

    /// Checks that a client relies only on what it has been promised.
    pub(super) fn trusted(&mut self, lessee: Lessee, length: Nanos, results: &mut CheckResults) {
        let Some(now) = results.true_time() else { return };
        let Some(lease) = self.leases.get_mut(&lessee) else { return };
        lease.trusted = now + length;
        lease.late_access = None;

        // A client that measures the age of a request with a timer cannot know that it was paused in the meantime.
        let is_delayed = match (lease.request, self.terms.renewal) {
            (Some(request), Some(renewal)) => now > request.repeated + renewal,
            (None, _) | (_, None) => false,
        };
        if is_delayed || lease.is_prolonged {
            return;
        }

        let margin = self.terms.margin;
        results.require(place::LEASE_NOT_OVERRUN, lease.trusted + margin <= lease.promised, || {
            evidence!(
                "trusted-too-long",
                "{lessee} relies on its lease until {}, but the servers have promised it only until {}, and the margin \
                 is {margin}",
                lease.trusted,
                lease.promised
            )
        });
    }

    /// Notes a client that keeps using the resource after the end of its lease.
    ///
    /// One late access proves nothing, because the client may have been paused. But the end of the lease is then due
    /// before any timer or answer that could cause a second one.
    pub(super) fn accessed(&mut self, owner: Owner, lessee: Lessee, results: &CheckResults) {
        let Some(now) = results.true_time() else { return };
        let Some(lease) = self.leases.get_mut(&lessee).filter(|lease| now > lease.trusted) else { return };

        match lease.late_access {
            Some((earlier, at)) if earlier == owner && at < now && self.overrun.is_none() => {
                let end = lease.trusted;
                self.overrun = Some(evidence!(
                    "used-after-lease",
                    "{owner} used its lock at {at} and at {now}, but its lease ended at {end}"
                ));
            }
            Some(_) | None => lease.late_access = Some((owner, now)),
        }
    }

    /// Reports such a client. This waits for the end of a timed run, because a schedule may leave timers out.
    pub(super) fn at_end(&self, results: &mut CheckResults) {
        if let Some(overrun) = &self.overrun {
            results.check(place::LEASE_NOT_OVERRUN, Err(overrun.clone()));
        }
    }

    /// Checks that a lease, and the `delay` after it, have run out when a server ends `what`.
    pub(super) fn ended(&self, server: NodeId, what: Lessee, lessee: Lessee, delay: Nanos, results: &mut CheckResults) {
        let Some(now) = results.true_time() else { return };
        let Some(lease) = self.leases.get(&lessee) else { return };

        // With asynchronous replication, a server need not know of a renewal at the other one.
        let is_unaware = self.terms.failover.is_some() && lease.renewed_by != Some(server);
        let promised = if is_unaware { lease.began + self.terms.length } else { lease.promised };
        let due = promised + delay;
        results.require(place::LEASE_KEPT, now >= due, || {
            evidence!("expired-early", "{server} let {what} expire at {now}, but it must last until {due}")
        });
    }

    /// Returns whether a lease is known to last beyond the current event.
    pub(super) fn runs(&self, lessee: Lessee, results: &CheckResults) -> bool {
        results.true_time().zip(self.leases.get(&lessee)).is_some_and(|(now, lease)| now < lease.promised)
    }

    /// Returns when an attempt began, if that is known.
    pub(super) fn start_of(&self, owner: Owner) -> Option<Nanos> {
        self.leases.get(&Lessee::Attempt(owner)).map(|lease| lease.began)
    }
}

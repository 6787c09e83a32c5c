//! The oracle of mutual exclusion: it passes each event to the checks that need it.

use crate::families::mutual_exclusion::counters::Counters;
use crate::families::mutual_exclusion::decisions::Decisions;
use crate::families::mutual_exclusion::invariants::INVARIANTS;
use crate::families::mutual_exclusion::servers::{Kind, Servers};
use crate::families::mutual_exclusion::{LeaseTerms, LockFact, MutualExclusion};
use splitbrain_core::node::{NodeId, Outcome, RequestId};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle, read_setting};

/// Follows the locks at their servers and at their holders, and the accesses to the guarded resource.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockOracle {
    servers: Servers,
    counters: Counters,
    /// `None` if the protocol does not state its terms, and after a disk has lost records. A node that has forgotten a
    /// promise or its own name cannot be blamed for its decisions, so only the harm counts from then on.
    decisions: Option<Decisions>,
}

impl Oracle<MutualExclusion> for LockOracle {
    fn new(_nodes: u32) -> Self {
        LockOracle { servers: Servers::default(), counters: Counters::default(), decisions: None }
    }

    /// Other protocols of the family may lack each of the keys.
    fn configured(&mut self, config: &serde_json::Value) {
        let is_set = |key| read_setting::<Option<bool>>(config, key) == Some(true);
        let replicated = is_set("replicated");
        self.servers.kind = Kind { replicated, servers_expire_locks: is_set("servers_expire_locks") };

        let terms: Option<LeaseTerms> = read_setting(config, "lease_terms");
        self.counters.fencing = terms.map(|terms| terms.fencing);
        self.decisions = terms.map(|terms| Decisions::new(terms, replicated));
    }

    fn observe(&mut self, seen: &Observed<MutualExclusion>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.check(node, fact, results),
            Observed::Holds(node, fact) => self.servers.check(node, fact, &mut CheckResults::new(INVARIANTS, &[])),
            Observed::Asked(request, op) => self.counters.asked(request, op.0),
            Observed::Answered(node, request, Outcome::Done(count)) => {
                self.counters.answered(node, request, *count, results);
            }
            Observed::Answered(_, _, Outcome::Refused(_) | Outcome::Unknown | Outcome::Redirect(_)) => {}
            Observed::Crashed(node) => {
                if let Some(decisions) = &mut self.decisions {
                    decisions.crashed(node, results);
                }
            }
            Observed::Restarted(node) => self.servers.restart(node),
            Observed::Lost(node) => {
                self.servers.lose(node);
                self.counters.lose(node);
                self.decisions = None;
            }
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        self.counters.contradicts_refusal(request)
    }

    fn at_end(&mut self, _survivors: &[bool], results: &mut CheckResults) {
        if let Some(decisions) = &self.decisions {
            decisions.at_end(results);
        }
    }

    /// Increments can get lost only if the scenario leaves out `no-lost-update`, or if the resource loses records.
    fn counted(&self) -> Vec<(&'static str, u64)> {
        match self.counters.lost_increments() {
            0 => Vec::new(),
            lost => vec![("lost-increments", lost)],
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        self.servers.is_quiescent(survivors)
    }
}

impl LockOracle {
    /// Clients that have split independent servers wait for a silent one, and keep their keys meanwhile. Enough of them
    /// can block each other for ever. Other protocols state the nodes that they need.
    pub(super) fn suffice_for_good(&self, nodes: &[bool]) -> bool {
        let Some(Decisions { terms, .. }) = &self.decisions else { return nodes.iter().all(|works| *works) };
        !terms.independent || nodes.iter().take(terms.servers as usize).all(|works| *works)
    }

    fn check(&mut self, node: NodeId, fact: &LockFact, results: &mut CheckResults) {
        match *fact {
            LockFact::Entered { lock, owner, fence } => self.counters.entered(node, lock, owner, fence, results),
            LockFact::Fenced { lock, owner, fence } => self.counters.fenced(lock, owner, fence, results),
            LockFact::Counted { lock, owner, request, count } => {
                self.counters.executed(request, lock, count, results);
                self.counters.counted(lock, owner, count, results);
            }
            _ => self.servers.check(node, fact, results),
        }

        if let Some(decisions) = &mut self.decisions {
            decisions.check(node, fact, &self.servers, results);
        }
    }
}

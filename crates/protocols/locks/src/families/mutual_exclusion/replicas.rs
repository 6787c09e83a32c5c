//! The replicas of a lock service: their log, and the events that they derive from it.

use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::snapshots::{Snapshots, snapshot_in};
use crate::families::mutual_exclusion::{Lock, LockFact, Owner};
use splitbrain_core::node::{Digest, NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_families::replicated_log::{LogFact, LogOracle, ReplicatedLog, Term};

/// What the checks know about the replicas.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Replicas {
    servers: u32,
    log: LogOracle,
    /// The last term in which each server was elected.
    terms: SortedMap<NodeId, Term>,
    /// The hash of each event, in the order of the log.
    events: Vec<u64>,
    /// The number of events that each server has executed since its last start, including those of its snapshot.
    executed: SortedMap<NodeId, usize>,
    snapshots: Snapshots<usize>,
    /// The number of successful swaps of each lock's register.
    versions: SortedMap<Lock, u64>,
}

impl Replicas {
    pub(super) fn new(servers: u32) -> Self {
        Replicas {
            servers,
            log: LogOracle::new(servers),
            terms: SortedMap::new(),
            events: Vec::new(),
            executed: SortedMap::new(),
            snapshots: Snapshots::default(),
            versions: SortedMap::new(),
        }
    }

    /// Returns whether a fact follows from the log, so that every replica emits it.
    pub(super) fn is_event(fact: &LockFact) -> bool {
        matches!(
            fact,
            LockFact::Queued { .. }
                | LockFact::Dequeued { .. }
                | LockFact::Granted { .. }
                | LockFact::Expired { .. }
                | LockFact::Released { .. }
                | LockFact::SessionOpened { .. }
                | LockFact::SessionEnded { .. }
                | LockFact::Swapped { .. }
        )
    }

    pub(super) fn logged(&mut self, server: NodeId, fact: LogFact, results: &mut CheckResults) {
        if let LogFact::Elected { term } = fact {
            self.terms.insert(server, term);
        }
        if let Some(index) = snapshot_in(&fact) {
            self.snapshots.store(server, index, self.executed_by(server));
            self.load_snapshot(server);
        }
        let result = self.check_log(&Observed::Fact(server, &fact), results);
        results.check(place::LOG_IS_SAFE, result);
    }

    pub(super) fn crashed(&mut self, node: NodeId, results: &mut CheckResults) {
        if node.index() >= self.servers as usize {
            return;
        }

        // The server will execute its log again from its snapshot on.
        self.load_snapshot(node);
        if let Err(evidence) = self.check_log(&Observed::Crashed(node), results) {
            results.check(place::LOG_IS_SAFE, Err(evidence));
        }
    }

    fn load_snapshot(&mut self, server: NodeId) {
        self.executed.remove(&server);
        if let Some(executed) = self.snapshots.of(server) {
            self.executed.insert(server, *executed);
        }
    }

    /// Passes an event to the checks of replicated logs. The evidence begins with the name of the failed one.
    fn check_log(&mut self, seen: &Observed<ReplicatedLog>, results: &mut CheckResults) -> Result<(), Evidence> {
        match results.nested(ReplicatedLog::INVARIANTS, |results| self.log.observe(seen, results)) {
            Some((check, evidence)) => {
                let check = ReplicatedLog::INVARIANTS[check].name;
                Err(evidence!(check, "{check}: {evidence}"))
            }
            None => Ok(()),
        }
    }

    /// Compares the next event of a server with that of the other replicas. Returns whether none has got this far.
    pub(super) fn execute(&mut self, server: NodeId, event: &LockFact, results: &mut CheckResults) -> bool {
        let hash = Digest::fingerprint(event);
        let executed = self.executed.entry(server).or_default();
        *executed += 1;

        let Some(earlier) = self.events.get(*executed - 1) else {
            self.events.push(hash);
            return true;
        };
        results.require(place::REPLICAS_AGREE, *earlier == hash, || {
            evidence!(
                "replicas-differ",
                "event {executed} of {server} is {event:?}, but a replica has derived another one from the log"
            )
        });
        false
    }

    /// Checks a successful swap against the number of earlier ones.
    pub(super) fn swapped(&mut self, lock: Lock, by: Owner, expected: u64, results: &mut CheckResults) {
        let version = self.versions.entry(lock).or_default();
        results.require(place::VERSIONS_COMPARED, expected == *version, || {
            evidence!(
                "wrong-version",
                "the swap of {by} expected version {expected} of {lock}, and succeeded with version {version}"
            )
        });
        *version += 1;
    }

    pub(super) fn executed_by(&self, server: NodeId) -> usize {
        self.executed.get(&server).copied().unwrap_or(0)
    }

    /// Returns the last term in which a server was elected.
    pub(super) fn term_of(&self, server: NodeId) -> Term {
        self.terms.get(&server).copied().unwrap_or_default()
    }

    /// Returns the highest term that has had a leader.
    pub(super) fn latest_term(&self) -> Term {
        self.terms.values().copied().max().unwrap_or_default()
    }
}

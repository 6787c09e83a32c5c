//! The checks of a run. `Judge` passes events to the family's oracle, computes the digest, and reports the first
//! violation, which ends the run.

use crate::cluster::panics::Panic;
use crate::faults::triggers::Watches;
use crate::observe::coverage::Coverage;
use crate::observe::summary::{DiskLoss, Ending};
use splitbrain_core::node::{Digest, Nanos, NodeId, NotDurable, Outcome, RequestId, Requires};
use splitbrain_core::spec::family::{FamilySpec, Invariant, kind};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle};
use std::cell::Cell;
use std::collections::BTreeSet;
use std::hash::Hash;

/// The checks that apply to every family.
pub const GENERIC: &[Invariant] = &[
    Invariant {
        name: "durable-before-send",
        meaning: "when a message leaves, the sender's disk already contains everything that the message claims",
        source: "Ongaro & Ousterhout 2014, figure 2 (updated on stable storage before responding to RPCs)",
    },
    Invariant {
        name: "unannounced",
        meaning: "a message relies only on events that have happened, at its sender or at another node",
        source: "the protocol's own rules, as declared by `requires`",
    },
    Invariant {
        name: "no-panic",
        meaning: "the code of the protocol and its family does not panic, and refers only to nodes that exist",
        source: "a protocol's own assertions",
    },
    Invariant {
        name: "unrequested",
        meaning: "a node replies only to requests that clients have made",
        source: "a client knows its own requests",
    },
    Invariant {
        name: "time-advances",
        meaning: "no node keeps itself busy forever without time advancing, through timers or lazy writes that take \
                  no time",
        source: "a real node would do nothing else from then on",
    },
];

const DURABLE_BEFORE_SEND: usize = 0;
const FACT_BEFORE_SEND: usize = 1;
const NO_PANIC: usize = 2;
const UNREQUESTED: usize = 3;
const TIME_ADVANCES: usize = 4;

/// The first failed check.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Violation {
    /// The name of the check.
    pub invariant: &'static str,
    /// What was observed, where, and what it contradicts.
    pub evidence: String,
    /// The step of the run, from 1.
    pub step: u64,
    /// The simulated time.
    #[serde(rename = "time_ns", serialize_with = "nanos")]
    pub time: Nanos,
    /// The node at which the check failed, or `None` if it concerns no single node.
    pub node: Option<NodeId>,
}

fn nanos<S: serde::Serializer>(time: &Nanos, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(time.0)
}

/// The step, the time and the node of a check.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CheckContext {
    pub step: u64,
    pub time: Nanos,
    pub node: NodeId,
}

/// The checks of one run and their state.
pub(crate) struct Judge<F: FamilySpec> {
    pub digest: Digest,
    oracle: F::Oracle,
    results: CheckResults,
    generic: CheckResults,
    /// The number of handlers that ended, and of messages supported by the sender's disk. These passed checks have
    /// their own counters, because they occur in every step.
    ended: u64,
    durable_sends: u64,
    answered: u64,
    /// Whether the family's oracle is running. If so, a panic is the family's responsibility.
    pub checking: Cell<bool>,
    /// Fingerprints of the emitted facts that messages can require, once with the node that emitted them and once for
    /// any node. `last_required` caches the last fact that a message required, because the next message usually
    /// requires the same one.
    emitted: BTreeSet<(u64, Option<NodeId>)>,
    last_required: Option<(F::Fact, Option<NodeId>)>,
    /// The number of emitted facts of each kind.
    reached: Vec<u64>,
    pub covered: Coverage,
    /// The patterns of facts that expectations refer to.
    pub watches: Watches,
    /// The disks that lost records which they had reported as durable, ordered by node. Evidence mentions them.
    pub disk_losses: Vec<DiskLoss>,
    pub violation: Option<Violation>,
}

impl<F: FamilySpec> Judge<F> {
    pub fn new(nodes: u32, config: Option<serde_json::Value>, except: &[String]) -> Self {
        let mut oracle = F::Oracle::new(nodes);
        config.iter().for_each(|config| oracle.configured(config));
        Judge {
            digest: Digest::default(),
            oracle,
            results: CheckResults::new(F::INVARIANTS, except),
            generic: CheckResults::new(GENERIC, except),
            ended: 0,
            durable_sends: 0,
            answered: 0,
            checking: Cell::new(false),
            emitted: BTreeSet::new(),
            last_required: None,
            reached: vec![0; F::FACTS.len()],
            covered: Coverage::default(),
            watches: Watches::new::<F>(Vec::new()),
            disk_losses: Vec::new(),
            violation: None,
        }
    }

    /// Adds an explicitly emitted fact to the digest. A fact derived from a record needs no entry, because the digest
    /// contains the record.
    #[inline(always)]
    pub fn fact_emitted(&mut self, node: NodeId, fact: &F::Fact) {
        self.digest.absorb(node.index() as u64);
        fact.hash(&mut self.digest);
    }

    /// Registers and checks a fact.
    #[inline(always)]
    pub fn fact(&mut self, context: CheckContext, fact: &F::Fact) {
        let kind = kind::<F>(fact);
        self.reached[kind] += 1;
        self.covered.see(context.node, kind);
        self.watches.see::<F>(fact, |_, _| {});
        if F::can_be_required(fact) {
            self.emitted.insert((Digest::fingerprint(fact), None));
            self.emitted.insert((Digest::fingerprint(fact), Some(context.node)));
        }
        self.observe(context, &Observed::Fact(context.node, fact));
    }

    /// Registers and checks a reply.
    pub fn answered(&mut self, context: CheckContext, request: RequestId, outcome: &Outcome<F::Reply>) {
        self.answered += 1;
        request.hash(&mut self.digest);
        outcome.hash(&mut self.digest);
        self.observe(context, &Observed::Answered(context.node, request, outcome));
    }

    #[inline(always)]
    pub fn observe(&mut self, context: CheckContext, seen: &Observed<F>) {
        self.checking.set(true);
        self.oracle.observe(seen, &mut self.results);
        self.checking.set(false);
        if self.results.violated.is_some() {
            self.note_findings(context);
        }
    }

    #[cold]
    fn note_findings(&mut self, context: CheckContext) {
        if let Some((place, evidence)) = self.results.violated.take() {
            self.violate(context, &F::INVARIANTS[place], evidence);
        }
        if let Some((place, evidence)) = self.generic.violated.take() {
            self.violate(context, &GENERIC[place], evidence);
        }
    }

    /// Checks a message that leaves its node. The sender's disk must support it, and the fact that it requires must
    /// have been emitted.
    #[inline(always)]
    pub fn check_durable(
        &mut self,
        context: CheckContext,
        check_durable: Result<Requires<F::Fact>, NotDurable>,
        message: impl Fn() -> String,
    ) {
        self.durable_sends += u64::from(check_durable.is_ok());
        match check_durable {
            Ok(Requires::Nothing) => return,
            Ok(Requires::FactOfSender(fact)) => self.emitted(context, &fact, Some(context.node), message),
            Ok(Requires::FactOfAnyNode(fact)) => self.emitted(context, &fact, None, message),
            Err(why) => {
                let evidence = format!("{} sends {}, but {why}", context.node, message());
                self.generic.check(DURABLE_BEFORE_SEND, Err(evidence));
            }
        }
        if self.generic.violated.is_some() {
            self.note_findings(context);
        }
    }

    /// Checks that a fact required by a message has been emitted, either by the node `by` or by any node.
    #[inline]
    fn emitted(&mut self, context: CheckContext, fact: &F::Fact, by: Option<NodeId>, message: impl Fn() -> String) {
        if !F::can_be_required(fact) {
            self.generic.check(FACT_BEFORE_SEND, Err(cannot_be_required::<F>(context.node, &message(), fact)));
            return;
        }
        if matches!(&self.last_required, Some((last, emitter)) if last == fact && *emitter == by) {
            self.generic.check(FACT_BEFORE_SEND, Ok(()));
            return;
        }
        if self.emitted.contains(&(Digest::fingerprint(fact), by)) {
            self.last_required = Some((fact.clone(), by));
            self.generic.check(FACT_BEFORE_SEND, Ok(()));
            return;
        }
        let at = by.map_or_else(String::new, |node| format!(" at {node}"));
        let evidence = format!("{} sends {}, but {fact:?} never happened{at}", context.node, message());
        self.generic.check(FACT_BEFORE_SEND, Err(evidence));
    }

    /// Reports a panic in the code of the protocol or its family as a violation. `node` is the node of the current
    /// step, if any. This ends the run even if `no-panic` is disabled, because the run cannot continue.
    pub fn panicked(&mut self, context: CheckContext, node: Option<NodeId>, evidence: String) {
        let CheckContext { step, time, .. } = context;
        let invariant = GENERIC[NO_PANIC].name;
        let evidence = self.with_disk_losses(evidence);
        self.violation.get_or_insert(Violation { invariant, evidence, step, time, node });
    }

    /// Reports that a node answered a request that no client has made.
    #[cold]
    pub fn unrequested(&mut self, context: CheckContext, request: RequestId) {
        let evidence = unrequested(context.node, request);
        self.generic.check(UNREQUESTED, Err(evidence));
        self.note_findings(context);
    }

    /// Reports that a node keeps itself busy while no time passes. This ends the run even if `time-advances` is
    /// disabled, because the run cannot continue.
    #[cold]
    pub fn stands_still(&mut self, context: CheckContext, evidence: String) {
        self.violate(context, &GENERIC[TIME_ADVANCES], evidence);
    }

    /// Registers records that a node's disk has lost after it had reported them as durable.
    #[cold]
    pub fn disk_lost(&mut self, node: NodeId, claimed: u64, corrupt: u64) {
        let place = self.disk_losses.binary_search_by_key(&node, |loss| loss.node).unwrap_or_else(|place| {
            self.disk_losses.insert(place, DiskLoss { node, claimed: 0, corrupt: 0 });
            place
        });
        self.disk_losses[place].claimed += claimed;
        self.disk_losses[place].corrupt += corrupt;
    }

    /// Counts a handler that has returned.
    #[inline]
    pub fn handler_ended(&mut self) {
        self.ended = self.ended.wrapping_add(1);
    }

    #[cold]
    fn violate(&mut self, context: CheckContext, invariant: &Invariant, evidence: String) {
        let CheckContext { step, time, node } = context;
        let evidence = self.with_disk_losses(evidence);
        self.violation.get_or_insert(Violation { invariant: invariant.name, evidence, step, time, node: Some(node) });
    }

    /// Adds the losses of disks to the evidence, because no protocol can know about them.
    fn with_disk_losses(&self, evidence: String) -> String {
        match DiskLoss::sentence(&self.disk_losses) {
            Some(losses) => format!("{evidence}; {losses}"),
            None => evidence,
        }
    }

    /// Returns the family's oracle.
    pub fn oracle(&self) -> &F::Oracle {
        &self.oracle
    }

    /// Checks that the survivors are quiescent, as defined by their family.
    ///
    /// # Errors
    /// Returns a description of what is still pending.
    pub fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        self.checking.set(true);
        let rests = self.oracle.is_quiescent(survivors);
        self.checking.set(false);
        rests
    }

    /// Tells the oracle that a time limit begins. Called only after the faults.
    pub fn begin_bound(&mut self) {
        self.checking.set(true);
        self.oracle.begin_bound();
        self.checking.set(false);
    }

    /// Returns whether the survivors know everything that was known when the time limit began.
    pub fn keeps_up(&self, survivors: &[bool]) -> bool {
        self.checking.set(true);
        let keeps_up = self.oracle.keeps_up(survivors);
        self.checking.set(false);
        keeps_up
    }

    /// Returns how much the survivors know of what existed when the first time limit began.
    pub fn known(&self, survivors: &[bool]) -> u64 {
        self.checking.set(true);
        let known = self.oracle.known(survivors);
        self.checking.set(false);
        known
    }

    /// Returns what the survivors still lack before they are quiescent.
    pub fn backlog(&self, survivors: &[bool]) -> Backlog {
        self.checking.set(true);
        let backlog = self.oracle.backlog(survivors);
        self.checking.set(false);
        backlog
    }

    /// Returns the kinds of facts and how often each was emitted.
    pub fn reached(&self) -> Vec<(&'static str, u64)> {
        F::FACTS.iter().map(|shape| shape.name).zip(self.reached.iter().copied()).collect()
    }

    /// Returns the enabled checks and how often each was made, starting with those of the family.
    pub fn checked(&self) -> Vec<(&'static str, u64)> {
        let own = self.results.counts(F::INVARIANTS);
        let mut generic = self.generic.clone();
        generic.met(DURABLE_BEFORE_SEND, self.durable_sends);
        generic.met(NO_PANIC, self.ended);
        generic.met(UNREQUESTED, self.answered);
        generic.met(TIME_ADVANCES, self.ended);
        own.into_iter().chain(generic.counts(GENERIC)).collect()
    }
}

/// Describes a reply to a request that no client has made.
#[doc(hidden)]
pub fn unrequested(node: NodeId, request: RequestId) -> String {
    format!("{node} replies to {request}, but no client has made that request")
}

/// Describes a message that requires a kind of fact for which the family does not track occurrences.
#[cold]
#[doc(hidden)]
pub fn cannot_be_required<F: FamilySpec>(node: NodeId, message: &str, fact: &F::Fact) -> String {
    let family = F::NAME;
    format!(
        "{node} sends {message}, which presupposes {fact:?}, but the family `{family}` does not list that kind of fact \
         as presupposable, so that nobody can tell whether it happened"
    )
}

/// The maximum number of `on_synced` calls within one step.
#[doc(hidden)]
pub const SYNCS_PER_STEP_MAX: u32 = 1_000;

/// Describes a node that exceeds [`SYNCS_PER_STEP_MAX`].
#[doc(hidden)]
pub fn endless_syncs(id: NodeId) -> String {
    format!(
        "{id} writes lazily whenever it hears that a lazy write is durable: `on_synced` was called \
         {SYNCS_PER_STEP_MAX} times in one step, and wrote again each time"
    )
}

/// Returns the ending of a run in which the code of the protocol or its family panics outside of a step. This happens
/// before the first step, or while the results are collected. Resumes a panic of splitbrain itself.
#[doc(hidden)]
pub fn outside_of_steps<F: FamilySpec>(panic: Panic, step: u64, time: Nanos) -> Ending {
    let evidence = format!("code of the protocol or of its family `{}` panicked: {}", F::NAME, panic.of_others());
    Ending::Violated(Violation { invariant: GENERIC[NO_PANIC].name, evidence, step, time, node: None })
}

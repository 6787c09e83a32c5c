//! The checks of a run. `Judge` counts the checks and the facts, holds the digest, and reports the first
//! violation, which ends the run.

use crate::cluster::panics::Panic;
use crate::faults::declared::Fault;
use crate::faults::triggers::{Triggers, Watches};
use crate::observe::coverage::Coverage;
use crate::observe::liveness::LIVENESS;
use crate::observe::plain::without_braces;
use crate::observe::summary::{DiskLoss, Ending};
use splitbrain_core::compact::LookupSet;
use splitbrain_core::node::{Digest, Nanos, NodeId, NotDurable, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence, names_in, phrase};
use splitbrain_core::spec::family::Invariant;
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_core::spec::outline::Outline;
use splitbrain_core::spec::pattern::{Pattern, ToJson};
use std::fmt::Debug;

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

/// The check of the lost writes that a family counts. It applies unless the family has its own of this name.
pub const WRITES_SURVIVE: Invariant = Invariant {
    name: "writes-survive",
    meaning: "the cluster loses no write that it has acknowledged",
    source: "Gray 1981 (durability)",
};

/// Iterates over all checks that belong to no family.
pub fn of_every_family() -> impl Iterator<Item = &'static Invariant> {
    GENERIC.iter().chain([&WRITES_SURVIVE]).chain(LIVENESS)
}

const DURABLE_BEFORE_SEND: usize = 0;
const FACT_BEFORE_SEND: usize = 1;
const NO_PANIC: usize = 2;
const UNREQUESTED: usize = 3;
const TIME_ADVANCES: usize = 4;

/// Stands in for the check of an oracle that has given up. That ends a run at once, as a violation does.
const GIVEN_UP: Invariant = Invariant { name: "", meaning: "", source: "" };

/// The first failed check.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Violation {
    /// The name of the check.
    pub invariant: &'static str,
    /// Its kind, the nodes, requests and steps that it is about, and a sentence about them.
    pub evidence: Evidence,
    /// The step of the run, from 1.
    pub step: u64,
    /// The simulated time.
    #[serde(rename = "time_ns", serialize_with = "nanos")]
    pub time: Nanos,
    /// The node at which the check failed, or `None` if it concerns no single node.
    pub node: Option<NodeId>,
}

impl Violation {
    /// Returns whether a run can continue after it: the step is complete, and time advances.
    pub(crate) fn is_survivable(&self) -> bool {
        ![GIVEN_UP.name, GENERIC[NO_PANIC].name, GENERIC[TIME_ADVANCES].name].contains(&self.invariant)
    }

    pub(crate) fn ending(&self) -> Ending {
        if self.invariant == GIVEN_UP.name {
            Ending::Undecided(self.evidence.to_string())
        } else {
            Ending::Violated(self.clone())
        }
    }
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

/// A message that leaves its node, for the evidence of a violation.
#[derive(Clone, Copy)]
pub(crate) struct Outgoing<'m> {
    pub message: &'m dyn Debug,
    pub to: NodeId,
}

impl Outgoing<'_> {
    fn text(self) -> String {
        without_braces(&format!("{:?} to {}", self.message, self.to))
    }
}

/// The checks of one run and their state.
pub(crate) struct Judge {
    pub digest: Digest,
    pub family: &'static Outline,
    pub results: CheckResults,
    generic: CheckResults,
    /// The number of handlers that ended, and of messages supported by the sender's disk. These passed checks have
    /// their own counters, because they occur in every step.
    ended: u64,
    pub durable_sends: u64,
    pub answered: u64,
    /// Whether the family's oracle is running. If so, a panic is the family's responsibility.
    pub checking: bool,
    /// Fingerprints of the emitted facts that messages can require, once with the node that emitted them and once for
    /// any node.
    emitted: LookupSet<(u64, Option<NodeId>)>,
    /// The number of emitted facts of each kind.
    reached: Vec<u64>,
    pub covered: Coverage,
    /// The patterns of facts that expectations refer to.
    pub watches: Watches,
    /// The facts that trigger faults.
    triggers: Triggers,
    /// Faults triggered in this step, each with the node that emitted the fact.
    pub tripped: Vec<(usize, NodeId)>,
    /// The disks that lost records which they had reported as durable, ordered by node. Evidence mentions them.
    pub disk_losses: Vec<DiskLoss>,
    pub violation: Option<Violation>,
}

impl Judge {
    pub fn new(family: &'static Outline, except: &[String], watched: &[Pattern], faults: &[Fault]) -> Self {
        Judge {
            digest: Digest::default(),
            family,
            results: CheckResults::new(family.invariants, except),
            generic: CheckResults::new(GENERIC, except),
            ended: 0,
            durable_sends: 0,
            answered: 0,
            checking: false,
            emitted: LookupSet::new(),
            reached: vec![0; family.facts.len()],
            covered: Coverage::default(),
            watches: Watches::new(family.facts, watched.to_vec()),
            triggers: Triggers::new(family.facts, faults),
            tripped: Vec::new(),
            disk_losses: Vec::new(),
            violation: None,
        }
    }

    /// Counts a fact, and compares it with the patterns that expectations and faults wait for.
    #[inline(always)]
    pub fn count_fact(&mut self, node: NodeId, kind: usize, fact: &dyn ToJson) {
        self.reached[kind] += 1;
        self.covered.see(node, kind);
        if self.watches.wait_for(kind) || self.triggers.watches.wait_for(kind) {
            self.match_fact(node, kind, fact);
        }
    }

    fn match_fact(&mut self, node: NodeId, kind: usize, fact: &dyn ToJson) {
        self.watches.see(node, kind, fact, |_, _| {});
        self.triggers.watches.see(node, kind, fact, |place, times| {
            if let Some(fault) = self.triggers.due[place].on(times) {
                self.tripped.push((fault, node));
            }
        });
    }

    /// Remembers the fingerprint of a fact that messages can require.
    pub fn remember(&mut self, node: NodeId, fingerprint: u64) {
        self.emitted.insert((fingerprint, None));
        self.emitted.insert((fingerprint, Some(node)));
    }

    /// Returns whether the node `by`, or else any node, has emitted the fact with this fingerprint.
    pub fn was_emitted(&self, fingerprint: u64, by: Option<NodeId>) -> bool {
        self.emitted.contains(&(fingerprint, by))
    }

    /// Counts a message whose required fact has been emitted.
    #[inline]
    pub fn on_announced(&mut self) {
        self.generic.met(FACT_BEFORE_SEND, 1);
    }

    /// Reports a message whose required fact has not been emitted by the node `by`, or else by any node.
    #[cold]
    pub fn on_unannounced(&mut self, context: CheckContext, sent: Outgoing, fact: &dyn Debug, by: Option<NodeId>) {
        let evidence = never_happened(context.node, &sent.text(), fact, by);
        self.fail(context, FACT_BEFORE_SEND, evidence);
    }

    /// Reports a message that requires a kind of fact that the family does not track.
    #[cold]
    pub fn on_untracked(&mut self, context: CheckContext, sent: Outgoing, fact: &dyn Debug) {
        let evidence = cannot_be_required(self.family, context.node, &sent.text(), fact);
        self.fail(context, FACT_BEFORE_SEND, evidence);
    }

    /// Reports a message that claims more than the disk of its sender contains.
    #[cold]
    pub fn not_durable(&mut self, context: CheckContext, sent: Outgoing, why: NotDurable) {
        let message = sent.text();
        let evidence = evidence!(kind_of_message(&message), "{} sends {message}, but {why}", context.node);
        self.fail(context, DURABLE_BEFORE_SEND, evidence);
    }

    fn fail(&mut self, context: CheckContext, check: usize, evidence: Evidence) {
        self.generic.check(check, Err(evidence));
        self.note_findings(context);
    }

    /// Turns a failed check into the violation that ends the run.
    #[cold]
    pub fn note_findings(&mut self, context: CheckContext) {
        if let Some((place, evidence)) = self.results.violated.take() {
            match self.results.take_own_name() {
                Some(name) if self.results.is_excepted(name) => {}
                Some(name) => self.violate(context, name, evidence),
                None if place == CheckResults::GIVEN_UP => self.violate(context, GIVEN_UP.name, evidence),
                None => self.violate(context, self.family.invariants[place].name, evidence),
            }
        }
        if let Some((place, evidence)) = self.generic.violated.take() {
            self.violate(context, GENERIC[place].name, evidence);
        }
    }

    /// Reports a panic in the code of the protocol or its family as a violation. `node` is the node of the current
    /// step, if any. This ends the run even if `no-panic` is disabled, because the run cannot continue.
    pub fn on_panicked(&mut self, context: CheckContext, node: Option<NodeId>, evidence: Evidence) {
        let CheckContext { step, time, .. } = context;
        let invariant = GENERIC[NO_PANIC].name;
        let evidence = self.with_disk_losses(evidence);
        self.violation.get_or_insert(Violation { invariant, evidence, step, time, node });
    }

    /// Reports that a node answered a request that no client has made.
    #[cold]
    pub fn on_unrequested(&mut self, context: CheckContext, request: RequestId) {
        self.fail(context, UNREQUESTED, unrequested(context.node, request));
    }

    /// Reports that a node keeps itself busy while no time passes. This ends the run even if `time-advances` is
    /// disabled, because the run cannot continue.
    #[cold]
    pub fn stands_still(&mut self, context: CheckContext, evidence: Evidence) {
        self.violate(context, GENERIC[TIME_ADVANCES].name, evidence);
    }

    /// Registers records that a node's disk has lost after it had reported them as durable.
    #[cold]
    pub fn on_disk_lost(&mut self, node: NodeId, claimed: u64, corrupt: u64) {
        let loss = self.disk_loss(node);
        loss.claimed += claimed;
        loss.corrupt += corrupt;
    }

    /// Returns what the disk of a node has lost so far.
    pub fn disk_loss(&mut self, node: NodeId) -> &mut DiskLoss {
        let place = self.disk_losses.binary_search_by_key(&node, |loss| loss.node).unwrap_or_else(|place| {
            self.disk_losses.insert(place, DiskLoss { node, claimed: 0, corrupt: 0, emptied: false });
            place
        });
        &mut self.disk_losses[place]
    }

    /// Counts a handler that has returned.
    #[inline]
    pub fn on_handler_ended(&mut self) {
        self.ended = self.ended.wrapping_add(1);
    }

    #[cold]
    fn violate(&mut self, context: CheckContext, invariant: &'static str, evidence: Evidence) {
        let CheckContext { step, time, node } = context;
        let evidence = self.with_disk_losses(evidence);
        self.violation.get_or_insert(Violation { invariant, evidence, step, time, node: Some(node) });
    }

    /// Adds the losses of disks to the evidence, because no protocol can know about them.
    fn with_disk_losses(&self, evidence: Evidence) -> Evidence {
        match DiskLoss::sentence(&self.disk_losses) {
            Some(losses) => phrase!("{evidence}; {losses}"),
            None => evidence,
        }
    }

    /// Returns the kinds of facts and how often each was emitted.
    pub fn reached(&self) -> Vec<(&'static str, u64)> {
        self.family.facts.iter().map(|shape| shape.name).zip(self.reached.iter().copied()).collect()
    }

    /// Returns the enabled checks and how often each was made, starting with those of the family.
    pub fn checked(&self) -> Vec<(&'static str, u64)> {
        let own = self.results.counts(self.family.invariants);
        let mut generic = self.generic.clone();
        generic.met(DURABLE_BEFORE_SEND, self.durable_sends);
        generic.met(NO_PANIC, self.ended);
        generic.met(UNREQUESTED, self.answered);
        generic.met(TIME_ADVANCES, self.ended);
        own.into_iter().chain(generic.counts(GENERIC)).collect()
    }
}

/// Returns the variant of a message in its debug text. Each variant that leaves too early is a kind of violation.
pub fn kind_of_message(message: &str) -> String {
    names_in(message).next().unwrap_or_default().to_owned()
}

/// Describes a reply to a request that no client has made.
pub fn unrequested(node: NodeId, request: RequestId) -> Evidence {
    evidence!("unrequested", "{node} replies to {request}, but no client has made that request")
}

/// Describes a message whose required fact the node `by`, or else any node, has not emitted.
pub fn never_happened(node: NodeId, message: &str, fact: &dyn Debug, by: Option<NodeId>) -> Evidence {
    let at = by.map_or_else(Evidence::default, |node| phrase!(" at {node}"));
    let message = without_braces(message);
    let fact = without_braces(&format!("{fact:?}"));
    evidence!(kind_of_message(&message), "{node} sends {message}, but {fact} never happened{at}")
}

/// Describes a message that requires a kind of fact for which the family does not track occurrences.
#[cold]
pub fn cannot_be_required(family: &Outline, node: NodeId, message: &str, fact: &dyn Debug) -> Evidence {
    let family = family.name;
    evidence!(
        "untracked",
        "{node} sends {message}, which presupposes {fact:?}, but the family `{family}` does not list that kind of fact \
         as presupposable, so that nobody can tell whether it happened"
    )
}

/// The maximum number of `on_synced` calls within one step.
pub const SYNCS_PER_STEP_MAX: u32 = 1_000;

/// Describes a node that exceeds [`SYNCS_PER_STEP_MAX`].
pub fn endless_syncs(id: NodeId) -> Evidence {
    evidence!(
        "endless-syncs",
        "{id} writes lazily whenever it hears that a lazy write is durable: `on_synced` was called \
         {SYNCS_PER_STEP_MAX} times in one step, and wrote again each time"
    )
}

/// Returns the ending of a run in which the code of the protocol or its family panics outside of a step. This happens
/// before the first step, or while the results are collected. Resumes a panic of splitbrain itself.
pub fn outside_of_steps(family: &Outline, panic: Panic, step: u64, time: Nanos) -> Ending {
    let evidence = evidence!(
        "outside-of-steps",
        "code of the protocol or of its family `{}` panicked: {}",
        family.name,
        panic.of_others()
    );
    Ending::Violated(Violation { invariant: GENERIC[NO_PANIC].name, evidence, step, time, node: None })
}

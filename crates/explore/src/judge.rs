//! Checks the invariants. Their memory is part of a state: if two states differ only in this memory, the same step may
//! be correct in one and a violation in the other.

use crate::intern::{AnyValue, Interner, Part};
use crate::model::AnySearch;
use crate::pairs::Pairs;
use splitbrain_core::node::{NodeId, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::history_check::{Checked, Failure};
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_core::spec::pattern::{Pattern, ToJson};
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::observe::checks::kind_of_message;
use splitbrain_engine::observe::checks::{cannot_be_required, endless_syncs, never_happened, unrequested};
use splitbrain_engine::observe::plain::without_braces;
use splitbrain_scenario::STRICTER;
use std::collections::{BTreeSet, VecDeque};
use std::fmt::{Debug, Display};

/// The names of the invariants that apply to every protocol, as in
/// [`GENERIC`](splitbrain_engine::observe::checks::GENERIC).
const DURABLE_BEFORE_SEND: &str = "durable-before-send";
const FACT_BEFORE_SEND: &str = "unannounced";
pub(super) const NO_PANIC: &str = "no-panic";
const UNREQUESTED: &str = "unrequested";
const TIME_ADVANCES: &str = "time-advances";

/// The digests of the emitted facts that a message may require, once with their node and once for any node.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(super) struct Emitted(BTreeSet<(u128, Option<NodeId>)>);

impl Emitted {
    pub fn insert(&mut self, fact: u128, node: NodeId) {
        self.0.insert((fact, None));
        self.0.insert((fact, Some(node)));
    }

    pub fn contains(&self, fact: u128, by: Option<NodeId>) -> bool {
        self.0.contains(&(fact, by))
    }
}

/// A violated invariant, with its name and the evidence.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Broken {
    pub invariant: &'static str,
    pub evidence: Evidence,
}

impl Broken {
    pub fn panic(node: NodeId, text: &dyn Display) -> Self {
        Broken { invariant: NO_PANIC, evidence: evidence!("of-node", "{node} panicked: {text}") }
    }

    /// Describes a message that claims more than the disk of its sender contains.
    pub fn not_durable(node: NodeId, to: NodeId, message: &dyn Debug, why: &str) -> Self {
        let message = without_braces(&format!("{message:?}"));
        let evidence = evidence!(kind_of_message(&message), "{node} sends {message} to {to}, but {why}");
        Broken { invariant: DURABLE_BEFORE_SEND, evidence }
    }

    /// Describes a node that keeps writing lazily in response to its own lazy writes.
    pub fn endless_syncs(node: NodeId) -> Self {
        Broken { invariant: TIME_ADVANCES, evidence: endless_syncs(node) }
    }
}

/// Checks each set of observations once for each judgement, that is, for each memory of the invariants.
pub(super) struct Judge<'a> {
    pub judgements: Interner,
    /// For each judgement and each set of observations, the judgement after them.
    pub known: Pairs<u32>,
    /// The new entries of `known` that the check of symmetry has not seen yet.
    pub fresh: VecDeque<[u32; 3]>,
    pub tally: Tally<'a>,
}

impl<'a> Judge<'a> {
    pub fn new(search: &'a AnySearch) -> Self {
        Judge {
            judgements: Interner::new(Part::Judgement),
            known: Pairs::new(),
            fresh: VecDeque::new(),
            tally: Tally::new(search),
        }
    }

    /// Returns the size in bytes.
    #[inline]
    pub fn bytes(&self) -> usize {
        self.judgements.bytes() + self.known.bytes()
    }

    /// Returns the judgement before anything has happened.
    pub fn first(&mut self) -> u32 {
        self.judgements.number(self.tally.search.model.first_judgement())
    }

    /// Returns the judgement after the observations with this number.
    #[inline]
    pub fn judge(&mut self, judgement: u32, number: u32, observations: &AnyValue) -> Result<u32, Broken> {
        match self.known.get(judgement, number) {
            Some(after) => Ok(after),
            None => self.first_judgement(judgement, number, observations),
        }
    }

    #[cold]
    fn first_judgement(&mut self, judgement: u32, number: u32, observations: &AnyValue) -> Result<u32, Broken> {
        let heard = catch_panic(|| self.hear_all(judgement, observations)).unwrap_or_else(|panic| {
            let (family, panic) = (self.tally.search.family.name, panic.of_others());
            let evidence = format!("the checker of the family `{family}` panicked: {panic}");
            Err(Broken { invariant: NO_PANIC, evidence: phrase!("{evidence}") })
        });
        let after = heard?;
        self.known.insert(judgement, number, after);
        self.fresh.push_back([judgement, number, after]);
        Ok(after)
    }

    fn hear_all(&mut self, judgement: u32, observations: &AnyValue) -> Result<u32, Broken> {
        let after = self.tally.search.model.judge(self.judgements.value(judgement), observations, &mut self.tally)?;
        Ok(self.judgements.number(after))
    }
}

/// The checks and facts of the whole search.
pub(super) struct Tally<'a> {
    search: &'a AnySearch<'a>,
    pub results: CheckResults,
    /// For each type of fact, whether it was emitted.
    reached: Vec<bool>,
    /// The requests of all clients.
    pub requests: BTreeSet<RequestId>,
    /// The digests of the facts that were emitted while the nodes were started. The set is final after that.
    at_start: BTreeSet<u128>,
    starting: bool,
    checks_at_start: u64,
    /// Whether any other fact was emitted.
    beyond_start: bool,
    /// The facts to watch for, and whether each was emitted after the start.
    watched: Vec<(Pattern, bool)>,
    /// The history checks to run, and how many histories each has checked.
    pub histories: Vec<(&'static str, u64)>,
    /// The first reason for which a history check gave up.
    pub undecided: Option<String>,
}

impl<'a> Tally<'a> {
    fn new(search: &'a AnySearch) -> Self {
        let unnamed =
            STRICTER.iter().map(|name| (*name).to_owned()).filter(|name| !search.options.holds.contains(name));
        let except = Vec::from_iter(search.except.iter().cloned().chain(unnamed));
        Tally {
            search,
            results: CheckResults::new(search.family.invariants, &except),
            reached: vec![false; search.family.facts.len()],
            requests: BTreeSet::new(),
            at_start: BTreeSet::new(),
            starting: true,
            checks_at_start: 0,
            beyond_start: false,
            watched: search.watched.iter().map(|pattern| (pattern.clone(), false)).collect(),
            histories: search.history_checks.iter().map(|name| (*name, 0)).collect(),
            undecided: None,
        }
    }

    /// Marks the start of the nodes as complete.
    pub fn started(&mut self) {
        self.checks_at_start = self.checks_after_start();
        self.starting = false;
    }

    pub fn checks_after_start(&self) -> u64 {
        self.checked().iter().map(|(_, count)| count).sum::<u64>() - self.checks_at_start
    }

    /// Returns whether any fact was emitted that had not been emitted during the start of the nodes.
    pub fn beyond_start(&self) -> bool {
        self.beyond_start
    }

    /// Returns for each watched fact whether it was emitted after the start of the nodes.
    pub fn watched(&self) -> Vec<bool> {
        self.watched.iter().map(|(_, seen)| *seen).collect()
    }

    pub fn count_fact(&mut self, kind: usize, digest: u128, fact: &dyn ToJson) {
        self.reached[kind] = true;
        if self.starting {
            self.at_start.insert(digest);
        } else if !self.at_start.contains(&digest) {
            self.beyond_start = true;
            for (pattern, seen) in self.watched.iter_mut().filter(|(_, seen)| !seen) {
                *seen = pattern.kind_in(self.search.family.facts) == Some(kind) && pattern.matches_fields_of(fact);
            }
        }
    }

    pub fn was_made(&self, request: RequestId) -> bool {
        self.requests.contains(&request)
    }

    /// Returns the violation that the oracle has just reported, if any.
    pub fn verdict_of_oracle(&mut self) -> Result<(), Broken> {
        match self.results.violated.take() {
            Some((place, evidence)) => {
                let own = self.results.take_own_name();
                Err(Broken { invariant: own.unwrap_or_else(|| self.search.family.invariants[place].name), evidence })
            }
            None => Ok(()),
        }
    }

    /// Runs a history check, unless it is disabled.
    pub fn check_history(&mut self, invariant: &'static str, check: &dyn Fn() -> Checked) -> Result<(), Broken> {
        let Some((_, histories)) = self.histories.iter_mut().find(|(name, _)| *name == invariant) else {
            return Ok(());
        };
        let Checked { count, verdict } = check();
        *histories += u64::from(count > 0);
        match verdict.map_err(Failure::into_violation) {
            Ok(()) => {}
            Err(Ok((evidence, _))) => return Err(Broken { invariant, evidence }),
            Err(Err(why)) => _ = self.undecided.get_or_insert(why),
        }
        Ok(())
    }

    pub fn unrequested(&self, node: NodeId, request: RequestId) -> Result<(), Broken> {
        self.report(Broken { invariant: UNREQUESTED, evidence: unrequested(node, request) })
    }

    pub fn untracked(&self, node: NodeId, message: &str, fact: &dyn Debug) -> Result<(), Broken> {
        let evidence = cannot_be_required(self.search.family, node, message, fact);
        self.report(Broken { invariant: FACT_BEFORE_SEND, evidence })
    }

    pub fn unannounced(&self, node: NodeId, message: &str, fact: &dyn Debug, by: Option<NodeId>) -> Result<(), Broken> {
        self.report(Broken { invariant: FACT_BEFORE_SEND, evidence: never_happened(node, message, fact, by) })
    }

    /// Returns the violation of a check that applies to every family, unless that check is disabled.
    pub fn report(&self, broken: Broken) -> Result<(), Broken> {
        if self.search.except.iter().any(|name| name == broken.invariant) { Ok(()) } else { Err(broken) }
    }

    /// Returns the names of all facts that were emitted.
    pub fn reached(&self) -> Vec<&'static str> {
        self.search
            .family
            .facts
            .iter()
            .zip(&self.reached)
            .filter(|(_, reached)| **reached)
            .map(|(shape, _)| shape.name)
            .collect()
    }

    /// Returns the active invariants of the family, and how often each was checked.
    pub fn checked(&self) -> Vec<(&'static str, u64)> {
        self.results.counts(self.search.family.invariants)
    }
}

//! Checks the invariants. Their memory is part of a state: if two states differ only in this memory, the same step may
//! be correct in one and a violation in the other.

use crate::explore::intern::{Interner, Part};
use crate::explore::memory::Observations;
use crate::explore::plan::{Explorable, Search};
use crate::explore::step::Observation;
use crate::explore::table::{Table, pair};
use splitbrain_core::node::{Digest, NodeId, RequestId, Requires};
use splitbrain_core::spec::family::{FamilySpec, kind};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::observe::checks::{cannot_be_required, unrequested};
use std::collections::BTreeSet;

/// The names of the invariants that apply to every protocol, as in
/// [`GENERIC`](splitbrain_engine::observe::checks::GENERIC).
const DURABLE_BEFORE_SEND: &str = "durable-before-send";
const FACT_BEFORE_SEND: &str = "unannounced";
pub(super) const NO_PANIC: &str = "no-panic";
const UNREQUESTED: &str = "unrequested";
const TIME_ADVANCES: &str = "time-advances";

/// The memory of the invariants in a state.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Judgement<L> {
    oracle: L,
    /// The digests of the emitted facts that a message may require.
    emitted: BTreeSet<(u128, Option<NodeId>)>,
}

/// A violated invariant, with its name and the evidence.
pub(super) struct Broken {
    pub invariant: &'static str,
    pub evidence: String,
}

pub(super) struct Judge<N: Explorable> {
    judgements: Interner<Judgement<<N::Family as FamilySpec>::Oracle>>,
    /// For each judgement and each set of observations, the judgement after them.
    known: Table<u32>,
    results: CheckResults,
    /// For each type of fact, whether it was emitted.
    reached: Vec<bool>,
    except: Vec<String>,
    /// The requests of all clients.
    requests: BTreeSet<RequestId>,
    /// The digests of the facts that were emitted while the nodes were started. The set is final after that.
    at_start: BTreeSet<u128>,
    starting: bool,
    /// Whether any other fact was emitted.
    beyond_start: bool,
    /// The facts to watch for, and whether each was emitted after the start.
    watched: Vec<(Pattern, bool)>,
    config: Option<serde_json::Value>,
}

impl<N: Explorable> Judge<N> {
    pub fn new(search: &Search<N>) -> Self {
        Judge {
            judgements: Interner::new(Part::Judgement),
            known: Table::new(),
            results: CheckResults::new(N::Family::INVARIANTS, &search.except),
            reached: vec![false; N::Family::FACTS.len()],
            except: search.except.clone(),
            requests: search.requests.iter().map(|(_, request, _)| *request).collect(),
            at_start: BTreeSet::new(),
            starting: true,
            beyond_start: false,
            watched: search.watched.iter().map(|pattern| (pattern.clone(), false)).collect(),
            config: N::configuration(&search.config),
        }
    }

    /// Marks the start of the nodes as complete.
    pub fn started(&mut self) {
        self.starting = false;
    }

    /// Returns whether any fact was emitted that had not been emitted during the start of the nodes.
    pub fn beyond_start(&self) -> bool {
        self.beyond_start
    }

    /// Returns for each watched fact whether it was emitted after the start of the nodes.
    pub fn watched(&self) -> Vec<bool> {
        self.watched.iter().map(|(_, seen)| *seen).collect()
    }

    /// Returns the size in bytes.
    #[inline]
    pub fn bytes(&self) -> usize {
        self.judgements.bytes() + self.known.bytes()
    }

    /// Returns the judgement before anything has happened.
    pub fn first(&mut self, nodes: u32) -> u32 {
        let mut oracle = <<N::Family as FamilySpec>::Oracle as Oracle<N::Family>>::new(nodes);
        self.config.iter().for_each(|config| oracle.configured(config));
        self.judgements.number(Judgement { oracle, emitted: BTreeSet::new() })
    }

    #[inline]
    pub fn fingerprint(&self, judgement: u32) -> u128 {
        self.judgements.fingerprint(judgement)
    }

    /// Returns the judgement after the observations with this number.
    #[inline]
    pub fn judge(&mut self, judgement: u32, number: u32, observations: &Observations<N>) -> Result<u32, Broken> {
        match self.known.get(pair(judgement, number)) {
            Some(after) => Ok(after),
            None => self.first_judgement(judgement, number, observations),
        }
    }

    #[cold]
    fn first_judgement(&mut self, judgement: u32, number: u32, observations: &Observations<N>) -> Result<u32, Broken> {
        let heard = catch_panic(|| self.hear_all(judgement, observations)).unwrap_or_else(|panic| {
            let (family, panic) = (N::Family::NAME, panic.of_others());
            let evidence = format!("the checker of the family `{family}` panicked: {panic}");
            Err(Broken { invariant: NO_PANIC, evidence })
        });
        let after = heard?;
        self.known.insert(pair(judgement, number), after);
        Ok(after)
    }

    fn hear_all(&mut self, judgement: u32, observations: &Observations<N>) -> Result<u32, Broken> {
        let mut after = self.judgements.value(judgement).clone();
        for observed in &observations.observed {
            self.hear(&mut after, observations.node, observed)?;
            if let Some((place, evidence)) = self.results.violated.take() {
                return Err(Broken { invariant: N::Family::INVARIANTS[place].name, evidence });
            }
        }
        Ok(self.judgements.number(after))
    }

    fn hear(
        &mut self,
        judgement: &mut Judgement<<N::Family as FamilySpec>::Oracle>,
        node: NodeId,
        observed: &Observation<N>,
    ) -> Result<(), Broken> {
        let seen = match observed {
            Observation::Fact(fact) => {
                let kind = kind::<N::Family>(fact);
                self.reached[kind] = true;
                if self.starting {
                    self.at_start.insert(Digest::of(fact));
                } else if !self.at_start.contains(&Digest::of(fact)) {
                    self.beyond_start = true;
                    for (pattern, seen) in self.watched.iter_mut().filter(|(_, seen)| !seen) {
                        *seen = pattern.kind::<N::Family>() == Some(kind) && pattern.fields_match::<N::Family>(fact);
                    }
                }
                if N::Family::can_be_required(fact) {
                    judgement.emitted.insert((Digest::of(fact), None));
                    judgement.emitted.insert((Digest::of(fact), Some(node)));
                }
                Observed::Fact(node, fact)
            }
            Observation::Asked(request, op) => Observed::Asked(*request, op),
            Observation::Answered(request, _) if !self.requests.contains(request) => {
                return self.generic(UNREQUESTED, false, || unrequested(node, *request));
            }
            Observation::Answered(request, outcome) => Observed::Answered(node, *request, outcome),
            Observation::Crashed => Observed::Crashed(node),
            Observation::Restarted => Observed::Restarted(node),
            Observation::Requirement(kind, Requires::FactOfSender(fact) | Requires::FactOfAnyNode(fact))
                if !N::Family::can_be_required(fact) =>
            {
                return self.generic(FACT_BEFORE_SEND, false, || cannot_be_required::<N::Family>(node, kind, fact));
            }
            Observation::Requirement(kind, required) => {
                let (fact, by) = match required {
                    Requires::Nothing => return Ok(()),
                    Requires::FactOfSender(fact) => (fact, Some(node)),
                    Requires::FactOfAnyNode(fact) => (fact, None),
                };
                let emitted = judgement.emitted.contains(&(Digest::of(fact), by));
                let at = by.map_or_else(String::new, |node| format!(" at {node}"));
                let evidence = || format!("{node} sends {kind}, but {fact:?} never happened{at}");
                return self.generic(FACT_BEFORE_SEND, emitted, evidence);
            }
            Observation::NotDurable { to, message, why } => {
                return self
                    .generic(DURABLE_BEFORE_SEND, false, || format!("{node} sends {message} to {to}, but {why}"));
            }
            Observation::Panicked(text) => return self.generic(NO_PANIC, false, || format!("{node} panicked: {text}")),
            Observation::Endless(evidence) => return self.generic(TIME_ADVANCES, false, || evidence.clone()),
        };
        judgement.oracle.observe(&seen, &mut self.results);
        if let (true, Observed::Crashed(_)) = (N::FORGETS_FACTS, &seen) {
            judgement.oracle.observe(&Observed::Lost(node), &mut self.results);
        }
        Ok(())
    }

    fn generic(&self, invariant: &'static str, holds: bool, evidence: impl FnOnce() -> String) -> Result<(), Broken> {
        if holds || self.except.iter().any(|name| name == invariant) {
            return Ok(());
        }
        Err(Broken { invariant, evidence: evidence() })
    }

    /// Returns the names of all facts that were emitted.
    pub fn reached(&self) -> Vec<&'static str> {
        N::Family::FACTS
            .iter()
            .zip(&self.reached)
            .filter(|(_, reached)| **reached)
            .map(|(shape, _)| shape.name)
            .collect()
    }

    /// Returns the active invariants of the family, and how often each was checked.
    pub fn checked(&self) -> Vec<(&'static str, u64)> {
        self.results.counts(N::Family::INVARIANTS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_engine::observe::checks::GENERIC;

    #[test]
    fn the_generic_invariants_are_those_of_seeded_runs() {
        let names: Vec<&str> = GENERIC.iter().map(|invariant| invariant.name).collect();
        assert_eq!(names, [DURABLE_BEFORE_SEND, FACT_BEFORE_SEND, NO_PANIC, UNREQUESTED, TIME_ADVANCES]);
    }
}

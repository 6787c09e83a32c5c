//! Decisions, conflicts and learned clauses.

use super::dag::{Before, Dag};
use std::collections::BTreeSet;

/// A requirement that at least one of the literals holds.
#[derive(Clone, Debug)]
pub struct Clause<W> {
    /// The alternatives.
    pub literals: Vec<Before>,
    /// The caller's reason for the requirement.
    pub why: W,
}

/// The limits of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// The maximum number of elementary steps, such as following an edge.
    pub steps: u64,
    /// The maximum size of the solver's tables in bytes, approximately.
    pub bytes: u64,
}

impl Default for Budget {
    fn default() -> Self {
        Budget { steps: 2_000_000_000, bytes: 1 << 30 }
    }
}

/// Why a search ends without an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// No order exists: see [`Solver::proof`].
    Impossible,
    /// The budget is used up.
    GaveUp,
}

pub(super) enum Origin<W> {
    Given(W),
    /// A conflict, and the facts that it was resolved with.
    Learned(Vec<u32>),
}

/// The use of a clause: the literal that was decided or that follows from it, or `None` for a conflict.
pub(super) struct Fact {
    pub clause: u32,
    pub edge: Option<Before>,
    /// The number of decisions that it depends on. Facts of level 0 are certain.
    pub level: u32,
    /// The uncertain facts that refute the other literals.
    pub because: Box<[u32]>,
}

/// The approximate size of a fact with its clause and its edge, without the lists.
const FACT_BYTES: u64 = 160;

/// A search for an order. `W` is the type of the reasons for clauses.
pub struct Solver<W> {
    pub(super) dag: Dag,
    hints: Vec<u32>,
    pub(super) clauses: Vec<Clause<Origin<W>>>,
    learned: Vec<u32>,
    pub(super) facts: Vec<Fact>,
    /// The current facts of levels 1, 2, … Each list begins with a decision.
    levels: Vec<Vec<u32>>,
    budget: Budget,
    bytes: u64,
}

impl<W> Solver<W> {
    /// Creates a solver with one node per hint. The search begins near the order of the hints.
    pub fn new(hints: Vec<u32>, budget: Budget) -> Self {
        let (dag, bytes) = (Dag::new(hints.len()), hints.len() as u64 * FACT_BYTES);
        Solver {
            dag,
            hints,
            clauses: Vec::new(),
            learned: Vec::new(),
            facts: Vec::new(),
            levels: Vec::new(),
            budget,
            bytes,
        }
    }

    /// Adds the edges that are known from the start. This must be the first call.
    ///
    /// # Errors
    /// Returns why the search cannot continue.
    pub fn start(&mut self, edges: Vec<(Before, W)>) -> Result<(), Stop> {
        self.dag.sort(edges.iter().map(|(edge, _)| *edge), &self.hints);
        let (forward, backward): (Vec<_>, Vec<_>) = edges.into_iter().partition(|(edge, _)| self.holds(*edge));
        forward
            .into_iter()
            .chain(backward)
            .try_for_each(|(edge, why)| self.require(Clause { literals: vec![edge], why }))
    }

    /// Returns the position of a node in the current order.
    pub fn position(&self, node: u32) -> u32 {
        self.dag.position[node as usize]
    }

    /// Returns whether the current order satisfies a literal.
    pub fn holds(&self, literal: Before) -> bool {
        self.dag.holds(literal)
    }

    /// Sorts the nodes anew, and computes what follows from the facts by transitivity. Returns false instead if this
    /// needs too much memory, or if a decision has been made.
    pub fn close(&mut self) -> bool {
        let fits = (self.hints.len() as u64).pow(2) / 8 <= self.budget.bytes / 4 && self.levels.is_empty();
        if fits {
            self.dag.sort(self.facts.iter().filter(|fact| fact.level == 0).filter_map(|fact| fact.edge), &self.hints);
            self.dag.close();
        }
        fits
    }

    /// Returns whether a literal was known to be certain at the last call of [`Solver::close`].
    pub fn is_certain(&self, (first, second): Before) -> bool {
        self.dag.reaches(first, second)
    }

    /// Returns the number of steps that are left.
    pub fn steps_left(&self) -> u64 {
        self.budget.steps.saturating_sub(self.dag.steps)
    }

    /// Counts work of the caller.
    ///
    /// # Errors
    /// Returns [`Stop::GaveUp`] if the budget is used up.
    pub fn spend(&mut self, steps: u64) -> Result<(), Stop> {
        self.dag.steps += steps;
        if self.steps_left() == 0 || self.bytes > self.budget.bytes { Err(Stop::GaveUp) } else { Ok(()) }
    }

    /// Assumes the only literal of a clause that is still possible. Does nothing if there are several.
    ///
    /// # Errors
    /// Returns why the search cannot continue.
    pub fn require(&mut self, clause: Clause<W>) -> Result<(), Stop> {
        let clause = self.store(clause.literals, Origin::Given(clause.why));
        self.apply(clause, false)
    }

    /// Changes the order for the clauses that it violates. The new order may violate others.
    ///
    /// # Errors
    /// Returns why the search cannot continue.
    pub fn repair(&mut self, violated: Vec<Clause<W>>) -> Result<(), Stop> {
        let mut clauses = self.learned.clone();
        clauses.extend(violated.into_iter().map(|clause| self.store(clause.literals, Origin::Given(clause.why))));
        for may_decide in [false, true] {
            self.spend(clauses.len() as u64 * 4)?;
            for clause in &clauses {
                if !self.clauses[*clause as usize].literals.iter().any(|literal| self.holds(*literal)) {
                    self.apply(*clause, may_decide)?;
                }
            }
        }
        Ok(())
    }

    fn store(&mut self, literals: Vec<Before>, why: Origin<W>) -> u32 {
        self.bytes += FACT_BYTES / 2 + 8 * literals.len() as u64;
        self.clauses.push(Clause { literals, why });
        self.clauses.len() as u32 - 1
    }

    /// Assumes a literal of a clause, or learns from the conflict if all are refuted.
    fn apply(&mut self, clause: u32, may_decide: bool) -> Result<(), Stop> {
        self.spend(20)?;
        let mut literals = self.clauses[clause as usize].literals.clone();
        // A decision should move the nodes as little as possible.
        literals.sort_by_key(|(first, second)| self.position(*first).saturating_sub(self.position(*second)));
        let (mut possible, mut because) = (None, Vec::new());
        for literal in literals {
            match (self.dag.refute(literal), possible) {
                (Some(path), _) => because.extend(path.into_iter().filter(|fact| self.facts[*fact as usize].level > 0)),
                (None, None) => possible = Some(literal),
                (None, Some(first)) if first == literal => {}
                (None, Some(_)) => {
                    if may_decide {
                        self.levels.push(Vec::new());
                        self.record(Fact {
                            clause,
                            edge: possible,
                            level: self.levels.len() as u32,
                            because: [].into(),
                        });
                    }
                    return Ok(());
                }
            }
        }
        let fact = self.derive(clause, possible, because);
        if possible.is_some() { Ok(()) } else { self.learn(fact) }
    }

    fn derive(&mut self, clause: u32, edge: Option<Before>, because: Vec<u32>) -> u32 {
        let level = because.iter().map(|fact| self.facts[*fact as usize].level).max().unwrap_or(0);
        self.record(Fact { clause, edge, level, because: because.into() })
    }

    fn record(&mut self, fact: Fact) -> u32 {
        let number = self.facts.len() as u32;
        if let Some(edge) = fact.edge {
            self.dag.add(edge, number);
            if let Some(level) = fact.level.checked_sub(1) {
                self.levels[level as usize].push(number);
            }
        }
        self.bytes += FACT_BYTES / 2 + 4 * fact.because.len() as u64;
        self.facts.push(fact);
        number
    }

    /// Resolves a conflict until one fact of its highest level is left (the first unique implication point). Takes back
    /// this level, and assumes the opposite of that fact.
    fn learn(&mut self, mut conflict: u32) -> Result<(), Stop> {
        loop {
            let (mut causes, mut resolved) = (BTreeSet::new(), vec![conflict]);
            let (level, last) = loop {
                let because = self.facts[resolved[resolved.len() - 1] as usize].because.iter();
                causes.extend(because.map(|fact| (self.facts[*fact as usize].level, *fact)));
                let (level, last) = causes.pop_last().ok_or(Stop::Impossible)?;
                if causes.last().is_none_or(|(other, _)| *other < level) {
                    break (level, last);
                }
                resolved.push(last);
            };
            let edge = |fact: &u32| self.facts[*fact as usize].edge.expect("a conflict causes nothing");
            for fact in self.levels.drain(level as usize - 1..).flatten() {
                self.dag.remove(edge(&fact), fact);
            }
            let mut because: Vec<u32> = causes.into_iter().map(|(_, fact)| fact).collect();
            let literals: Vec<Before> =
                [last].iter().chain(&because).map(edge).map(|(one, other)| (other, one)).collect();
            let opposite = literals[0];
            let clause = self.store(literals, Origin::Learned(resolved));
            self.learned.push(clause);
            // Lower levels may have gained a path in the same direction as the fact.
            let Some(path) = self.dag.refute(opposite) else {
                self.derive(clause, Some(opposite), because);
                return Ok(());
            };
            because.extend(path.into_iter().filter(|fact| self.facts[*fact as usize].level > 0));
            conflict = self.derive(clause, None, because);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::{Purpose, Stream};

    const NODES: u32 = 6;

    fn has_order(clauses: &[Vec<Before>], order: &[u32]) -> bool {
        let place = |node: &u32| order.iter().position(|placed| placed == node).unwrap_or(usize::MAX);
        if !clauses.iter().all(|clause| clause.iter().any(|(first, second)| place(first) <= place(second))) {
            return false;
        }
        let left: Vec<u32> = (0..NODES).filter(|node| !order.contains(node)).collect();
        left.is_empty() || left.into_iter().any(|node| has_order(clauses, &[order, &[node]].concat()))
    }

    #[test]
    fn random_clauses_are_decided_like_by_trying_all_orders() {
        let (mut impossible, mut learned) = (0, 0);
        for seed in 0..2000 {
            let mut draws = Stream::new(seed, Purpose::Choices, 0);
            let mut literal = |_| {
                let first = draws.below(NODES.into()) as u32;
                (first, (first + 1 + draws.below(u64::from(NODES) - 1) as u32) % NODES)
            };
            let all: Vec<Vec<Before>> = (0..28).map(|one| (0..2 + one % 2).map(&mut literal).collect()).collect();
            let mut solver = Solver::new(vec![0; NODES as usize], Budget::default());
            loop {
                let violated = all.iter().filter(|clause| !clause.iter().any(|literal| solver.holds(*literal)));
                let violated: Vec<_> = violated.map(|clause| Clause { literals: clause.clone(), why: () }).collect();
                if violated.is_empty() {
                    break;
                }
                if let Err(stop) = solver.repair(violated) {
                    let used: Vec<_> = solver.proof().iter().map(|step| step.literals.to_vec()).collect();
                    assert!(stop == Stop::Impossible && !has_order(&used, &[]), "seed {seed}");
                    impossible += 1;
                    break;
                }
            }
            learned += solver.learned.len();
        }
        assert!((400..1600).contains(&impossible) && learned > 2000, "{impossible} {learned}");
    }
}

//! Extracts the clauses that a contradiction needs.

use super::dag::Before;
use super::solver::{Origin, Solver};
use splitbrain_core::compact::Lookup;
use std::collections::{BTreeSet, VecDeque};

/// A clause of the caller that a proof uses.
pub struct Step<'s, W> {
    /// The alternatives.
    pub literals: &'s [Before],
    /// The caller's reason.
    pub why: &'s W,
    /// The only alternative that earlier steps leave. `None` for the contradiction, and if the proof needs cases.
    pub follows: Option<Before>,
}

impl<W> Solver<W> {
    /// Returns clauses that no order satisfies, after the search has ended with [`super::Stop::Impossible`].
    pub fn proof(&self) -> Vec<Step<'_, W>> {
        let mut certain = vec![Vec::new(); self.dag.position.len()];
        for (fact, number) in self.facts.iter().zip(0..).filter(|(fact, _)| fact.level == 0) {
            fact.edge.iter().for_each(|(first, _)| certain[*first as usize].push(number));
        }
        let (mut used, mut open) = (BTreeSet::new(), vec![self.facts.len() as u32 - 1]);
        while let Some(number) = open.pop() {
            if !used.insert(number) {
                continue;
            }
            let fact = &self.facts[number as usize];
            let clause = &self.clauses[fact.clause as usize];
            if let Origin::Learned(resolved) = &clause.why {
                open.extend(resolved);
            }
            for refuted in clause.literals.iter().filter(|literal| Some(**literal) != fact.edge) {
                open.extend(self.refutation(*refuted, number, &certain));
            }
        }
        let (mut steps, mut listed, mut has_cases) = (Vec::new(), BTreeSet::new(), false);
        for fact in used.into_iter().map(|number| &self.facts[number as usize]) {
            let clause = &self.clauses[fact.clause as usize];
            has_cases |= fact.level > 0;
            if let Origin::Given(why) = &clause.why
                && listed.insert(&clause.literals)
            {
                steps.push(Step { literals: &clause.literals, why, follows: fact.edge.filter(|_| !has_cases) });
            }
        }
        steps
    }

    /// Returns the certain facts on a shortest path against a literal, as it was when the fact `user` was derived.
    fn refutation(&self, (first, second): Before, user: u32, certain: &[Vec<u32>]) -> Vec<u32> {
        let because = &self.facts[user as usize].because;
        let edge = |fact: u32| self.facts[fact as usize].edge.expect("a conflict causes nothing");
        let (mut reached, mut queue) = (Lookup::new(), VecDeque::from([second]));
        while let Some(node) = queue.pop_front().filter(|_| !reached.contains_key(&first)) {
            let earlier = certain[node as usize].iter().take_while(|fact| **fact < user);
            for fact in earlier.chain(because.iter().filter(|fact| edge(**fact).0 == node)) {
                let next = edge(*fact).1;
                // The order still agrees with all certain facts.
                if !because.is_empty() || !self.holds((first, next)) {
                    queue.extend((!reached.contains_key(&next)).then_some(next));
                    reached.entry(next).or_insert(*fact);
                }
            }
        }
        let path = std::iter::successors(reached.get(&first), |fact| reached.get(&edge(**fact).0));
        path.copied().filter(|fact| self.facts[*fact as usize].level == 0).collect()
    }
}

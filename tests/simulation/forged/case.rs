//! Forged runs and histories with a single mistake, and functions that demand the right violation for each.

use super::forger::{Move, stage, strict_stage, violated};
use splitbrain::node::{ClientId, Family, Nanos, RequestId};
use splitbrain::spec::family::{FamilySpec, Invariant};
use splitbrain::spec::history::{Event, History, Stage};
use splitbrain::spec::history_check::Failure;
use std::collections::BTreeSet;

/// A run with a single mistake.
pub struct Case<F: Family> {
    pub invariant: &'static str,
    /// Words that the evidence must contain.
    pub says: &'static [&'static str],
    pub moves: Vec<Move<F>>,
    /// The checks that would notice the same mistake earlier.
    pub except: &'static [&'static str],
}

impl<F: Family> Case<F> {
    pub fn new(invariant: &'static str, says: &'static [&'static str], moves: Vec<Move<F>>) -> Self {
        Case { invariant, says, moves, except: &[] }
    }
}

/// Plays all `cases` and returns the invariants that they cover.
pub fn judged<F: FamilySpec>(cases: fn() -> Vec<Case<F>>) -> BTreeSet<&'static str> {
    for (number, case) in cases().into_iter().enumerate() {
        let unmade = case.invariant == "unrequested";
        let summary = if unmade {
            strict_stage(3, true, case.moves, case.except)
        } else {
            stage(3, true, case.moves, case.except)
        };
        let Some((invariant, evidence)) = violated(&summary) else { panic!("{} was not violated", case.invariant) };
        assert_eq!(invariant, case.invariant, "{evidence}");
        for word in case.says {
            assert!(evidence.contains(word), "{invariant}: `{evidence}` does not mention `{word}`");
        }
        if ["no-panic", "time-advances"].contains(&invariant) {
            // These checks are always on, because the run cannot continue after such a violation.
            continue;
        }
        let except = [case.except, &[invariant]].concat();
        let again = cases().into_iter().nth(number).expect("the same case").moves;
        assert_eq!(violated(&stage(3, true, again, &except)), None, "more than {invariant} is wrong");
    }
    cases().iter().map(|case| case.invariant).collect()
}

pub fn names(table: &[Invariant]) -> BTreeSet<&'static str> {
    table.iter().map(|invariant| invariant.name).collect()
}

/// Creates a history in which each operation ends before the next one begins. Each has its client, from 1, and its
/// result.
pub fn in_turn<F: Family>(operations: impl IntoIterator<Item = (u32, F::Op, F::Reply)>) -> History<F> {
    let mut history = Vec::new();
    for (sequence, (client, op, reply)) in (1..).zip(operations) {
        let request = RequestId { client: ClientId::new(client - 1), sequence };
        for stage in [Stage::Invoke, Stage::Ok(reply)] {
            let time = Nanos::from_millis(history.len() as u64);
            history.push(Event { time, process: client - 1, request, op: op.clone(), stage, rank: None });
        }
    }
    history
}

/// Demands that a history check rejects `wrong` and accepts `right`. Returns the name of the check.
pub fn rejects<F: FamilySpec>(name: &'static str, wrong: &History<F>, right: &History<F>) -> &'static str {
    let check = F::HISTORY_CHECKS.iter().find(|check| check.invariant.name == name).expect(name).check;
    let verdict = check(wrong).verdict;
    assert!(matches!(verdict, Err(Failure::Refuted(..))), "{name} is not violated: {verdict:?}");
    assert_eq!(check(right).verdict, Ok(()), "{name} rejects a correct history");
    name
}

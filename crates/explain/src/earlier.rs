//! Finds the earlier steps that a violation contradicts, such as the election of the first of two leaders.

use splitbrain_core::node::SortedSet;
use splitbrain_engine::observe::checks::Violation;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};

/// The maximum number of earlier steps shown.
const SHOWN: usize = 2;
/// The lowest score of a fact that is shown.
const ENOUGH: usize = 3;

/// Returns the earlier facts about the same things as the evidence of a violation. The latest ones come last.
pub fn facts<'r>(recording: &'r Recording, violation: &Violation) -> Vec<&'r Line> {
    let names = violation.evidence.names();
    let named: SortedSet<&str> = names.iter().flat_map(|name| identifiers_in_order(name)).collect();
    let score = |line: &Line, text: &str| -> usize {
        let mut about = identifiers(text);
        let node = line.node.map(|node| node.to_string());
        about.extend(node.as_deref());
        about.iter().filter(|name| named.contains(*name)).map(|name| weight(name)).sum()
    };
    let facts: Vec<(&Line, &str)> =
        recording.lines.iter().filter_map(|line| fact(line).map(|text| (line, text))).collect();
    // The check failed at the first fact of this step that has most in common with the evidence.
    let failed = facts.iter().filter(|(line, _)| line.step == violation.step && line.node == violation.node);
    let failed = failed.rev().max_by_key(|(line, text)| score(line, text)).map(|(_, text)| *text);

    // The evidence may leave out what the failed fact is about, such as its decree.
    let is_about_other = |text: &str| {
        let subjects = subject(text).zip(failed.and_then(subject));
        subjects.is_some_and(|(one, own)| one != own && one[..1] == own[..1] && !named.contains(one))
    };
    let failed = failed.map(name);
    let earlier = facts.iter().filter(|(line, text)| line.step < violation.step && !is_about_other(text));
    let scored = earlier.map(|(line, text)| (score(line, text), failed == Some(name(text)), *line, *text));
    let scored: Vec<_> = scored.filter(|(score, ..)| *score >= ENOUGH).collect();
    let best = scored.iter().map(|(score, is_same, ..)| (*score, *is_same)).max();
    let mut best: Vec<_> = scored.iter().filter(|(score, is_same, ..)| best == Some((*score, *is_same))).collect();
    best.drain(..best.len().saturating_sub(SHOWN));

    best.iter().map(|(_, _, line, _)| *line).collect()
}

fn fact(line: &Line) -> Option<&str> {
    match &line.what {
        TraceEvent::Fact { fact, .. } => Some(fact),
        _ => None,
    }
}

/// Returns the name of a fact: `Elected { term: t1 }` is an `Elected`.
fn name(fact: &str) -> &str {
    fact.split(' ').next().unwrap_or(fact)
}

/// Returns all names of things in a text: letters and a number, such as `n1`, `t3` or `c2#17`.
fn identifiers(text: &str) -> SortedSet<&str> {
    identifiers_in_order(text).collect()
}

/// Returns the first name in a fact.
fn subject(fact: &str) -> Option<&str> {
    identifiers_in_order(fact).next()
}

fn identifiers_in_order(text: &str) -> impl Iterator<Item = &str> {
    let is_one = |word: &&str| {
        let rest = word.trim_start_matches(|c: char| c.is_ascii_lowercase());
        rest.len() < word.len() && rest.starts_with(|c: char| c.is_ascii_digit())
    };
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '#').filter(is_one)
}

/// Returns how much a common name says. Most facts concern one of few nodes, but a request is unique.
fn weight(name: &str) -> usize {
    match name {
        _ if name.contains('#') => 3,
        _ if name.starts_with('n') => 1,
        _ => 2,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::{Nanos, NodeId};

    fn of(facts: &[(u64, u32, &str)], step: u64, node: u32, evidence: &str) -> Vec<(u64, String)> {
        let line = |(step, node, fact): &(u64, u32, &str)| Line {
            time: Nanos(*step),
            step: *step,
            node: Some(NodeId::new(*node)),
            what: TraceEvent::Fact { fact: (*fact).to_owned(), leads: None },
        };
        let mut recording = Recording::default();
        recording.lines = facts.iter().map(line).collect();
        let (evidence, node) = (evidence.into(), Some(NodeId::new(node)));
        let violation = Violation { invariant: "x", evidence, step, time: Nanos(step), node };
        let found = super::facts(&recording, &violation);
        found.iter().map(|line| (line.step, name(fact(line).unwrap()).to_owned())).collect()
    }

    #[test]
    fn the_other_leader_is_named_with_its_step() {
        let facts = [
            (3, 3, "TermAdopted { term: t1 }"),
            (35, 3, "Elected { term: t1 }"),
            (35, 3, "Appended { index: i1, entry: [t1 noop] }"),
            (37, 3, "Elected { term: t2 }"),
            (39, 4, "Elected { term: t1 }"),
            (39, 4, "Appended { index: i1, entry: [t1 noop] }"),
        ];
        let found = of(&facts, 39, 4, "two leaders in t1: n4 and n5");
        assert_eq!(found, [(35, "Elected".to_owned())]);
    }

    #[test]
    fn the_chosen_entry_is_named_and_nothing_unrelated() {
        let facts = [
            (5, 0, "Accepted { index: i7, entry: [t4 c7#36 put k3 2] }"),
            (6, 1, "Accepted { index: i8, entry: [t4 c7#37 put k3 3] }"),
            (9, 2, "Accepted { index: i7, entry: [t5 noop] }"),
        ];
        let found = of(&facts, 9, 2, "n3 accepted [t5 noop] at i7, where [t4 c7#36 put k3 2] is chosen");
        assert_eq!(found, [(5, "Accepted".to_owned())]);
        assert!(of(&facts, 9, 2, "n3 broke its word").is_empty());
    }
}

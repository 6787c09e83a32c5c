//! Checks histories of real systems against the verdicts in `expected.tsv`.

use super::plain;
use splitbrain_consistency::format::read;
use splitbrain_consistency::history::History;
use splitbrain_consistency::linearizable::part::Part;
use splitbrain_consistency::linearizable::translate::{Model, translate};
use splitbrain_consistency::linearizable::turns::{Limits, Verdict, judge};

/// Returns the file, the model, the expected verdict and the history of each.
pub fn recorded() -> Vec<(String, Model, bool, History)> {
    let root = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/histories");
    let table = std::fs::read_to_string(format!("{root}/expected.tsv")).unwrap();
    let row = |row: &str| {
        let cells: Vec<&str> = row.split('\t').collect();
        let model = if cells[1] == "register-cas" { Model::Register } else { Model::KeyValue };
        let text = std::fs::read_to_string(format!("{root}/{}", cells[0])).unwrap();
        let history = read(&text, None).unwrap_or_else(|bad| panic!("{}: {bad}", cells[0]));
        (cells[0].to_owned(), model, cells[2] == "true", history)
    };
    table.lines().skip(1).map(row).collect()
}

fn parts(history: &History, model: Model) -> Vec<Part> {
    translate(history, model).unwrap_or_else(|bad| panic!("{bad}"))
}

#[test]
fn all_verdicts_on_recorded_histories_are_as_expected() {
    let (mut count, mut steps) = (0, 0);
    for (file, model, linearizable, history) in recorded() {
        assert_eq!(Model::of(&history), Some(model), "{file}");
        let judged = judge(&parts(&history, model), Limits::PATIENT);
        match judged.verdict {
            Verdict::Holds => assert!(linearizable, "{file} is not linearizable"),
            Verdict::Violated(evidence) => {
                assert!(!linearizable, "{file} is linearizable: {evidence:?}");
                assert!(evidence.shortest && evidence.conflicting.len() >= 2, "{file}: {evidence:?}");
                assert!(evidence.conflicting.contains(&evidence.last), "{file}: {evidence:?}");
            }
            Verdict::Undecided(keys) => panic!("{file} is undecided: {keys:?}"),
        }
        (count, steps) = (count + 1, steps + judged.steps);
    }
    assert_eq!(count, 56);
    // Most of the steps are needed for the evidence.
    assert!(steps < 1_500_000, "{steps} steps");
}

/// The search without our optimisations must return the same verdicts.
#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn the_plain_search_agrees_on_recorded_histories() {
    for (file, model, linearizable, history) in recorded() {
        let legal = parts(&history, model).iter().all(|part| plain::search(part, u64::MAX).0.unwrap());
        assert_eq!(legal, linearizable, "{file}");
    }
}

/// Checks the evidence with the plain search. The reported prefix is illegal, and without its last return it is legal.
/// It remains illegal if only the conflicting operations have known outcomes. The plain search cannot decide every
/// case, because many operations with unknown outcomes exceed its limit.
#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn evidence_stands_up() {
    const STEPS: u64 = 200_000;
    let (mut illegal, mut told) = (0, [0; 3]);
    for (file, model, linearizable, history) in recorded() {
        if linearizable {
            continue;
        }
        illegal += 1;
        let parts = parts(&history, model);
        let Verdict::Violated(evidence) = judge(&parts, Limits::PATIENT).verdict else { panic!("{file}") };
        let part = parts.iter().find(|part| part.key == evidence.key).unwrap();
        let end = part.operations.iter().find(|placed| placed.operation == evidence.last).unwrap().span.ret.unwrap();
        let upto = |end: u32| part.loosened(|_, p| (p.span.call <= end, p.span.ret.is_some_and(|ret| ret <= end)));
        let blamed = upto(end).loosened(|_, p| (true, evidence.conflicting.contains(&p.operation)));
        let cases = [(upto(end), false), (upto(end - 1), true), (blamed, false)];
        for (told, (part, expected)) in told.iter_mut().zip(cases) {
            let found = plain::search(&part, STEPS).0;
            assert_ne!(found, Some(!expected), "{file}");
            *told += u64::from(found.is_some());
        }
    }
    // The plain search decides every prefix, but only some of the cases in which most outcomes are unknown.
    assert!(told[0] == illegal && told[1] == illegal && told[2] * 4 > illegal, "{told:?} of {illegal}");
}

//! The check `strict-serializable` of the transactions in a run.
//!
//! It covers only lists, because the value of a list shows everything that was done to it. Other checks of the family
//! cover accounts and rings.

use crate::atomic_commit::{AtomicCommit, Key, Op, Reply, Step, Value};
use splitbrain_consistency::order::Budget;
use splitbrain_consistency::transactions::{
    Assume, Builder, Ending, History, ListStep, Model, Span, Standing, judge_models,
};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::family::Invariant;
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure, HistoryCheck};
type Transacted = Event<Op, Reply>;

/// The check `strict-serializable`.
pub const STRICT_SERIALIZABLE: HistoryCheck<AtomicCommit> = HistoryCheck {
    invariant: Invariant {
        name: "strict-serializable",
        meaning: "one order of all transactions explains all results, with each transaction between its call and its \
                  return",
        source: "Papadimitriou 1979; Kingsbury & Alvaro 2020; checked for the lists, at the end of the run",
    },
    guaranteed: true,
    check: |history| {
        let OfTransactions { verdict, transactions } = strict_serializable(history);
        Checked { count: transactions, verdict }
    },
};

/// The result of the check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfTransactions {
    /// Whether the history is strictly serializable, or why not.
    pub verdict: Result<(), Failure>,
    /// The number of transactions checked.
    pub transactions: u64,
}

/// Checks whether the transactions of the clients are strictly serializable.
pub fn strict_serializable(history: &[Transacted]) -> OfTransactions {
    let transactions = transactions(history);
    let count = transactions.len() as u64;
    let report = judge_models(&transactions, Assume::default(), &[Model::StrictSerializable], Budget::default());
    let verdict = match report.standing(Model::StrictSerializable) {
        Standing::Holds => Ok(()),
        Standing::Undecided => {
            let doubts =
                if report.doubts.is_empty() { String::new() } else { format!(": {}", report.doubts.join("; ")) };
            Err(Failure::Undecided(format!(
                "the checker could not decide whether {count} transactions are strictly serializable{doubts}"
            )))
        }
        Standing::Violated => {
            let finding = report.against(Model::StrictSerializable).next().expect("what is violated has a reason");
            let ends = |one: &u32| transactions.end_of(*one).map_or(0, |end| end as usize);
            let last = finding.transactions.iter().map(ends).max().unwrap_or(0);
            let sentences = finding.sentences.join("; ");
            Err(Failure::Refuted(evidence!(finding.anomaly.to_string(), "{}: {sentences}", finding.anomaly), last))
        }
    };
    OfTransactions { verdict, transactions: count }
}

/// Converts the history for the checker, with the steps on lists only. Line numbers are positions in the history,
/// counted from 1.
fn transactions(history: &[Transacted]) -> History {
    let mut builder = Builder::default();
    let mut open: SortedMap<u32, usize> = SortedMap::new();
    let mut names: Lookup<Key, String> = Lookup::new();
    let mut add = |invoked: usize, ended: Option<usize>| {
        let event = &history[invoked];
        for key in event.op.steps.iter().map(|step| step.key()).filter(|key| matches!(key, Key::List(_))) {
            names.entry(key).or_insert_with(|| key.to_string());
        }
        let (ending, returned) = match ended.map(|place| &history[place].stage) {
            Some(Stage::Ok(Reply::Committed(returned))) => (Ending::Committed, &returned[..]),
            Some(Stage::Ok(Reply::Aborted) | Stage::Fail) => (Ending::Aborted, &[][..]),
            Some(Stage::Info | Stage::Invoke) | None => (Ending::Unknown, &[][..]),
        };
        let known = ended.filter(|_| ending != Ending::Unknown);
        let span = Span {
            begin: invoked as u32,
            end: known.map(|place| place as u32),
            begin_line: invoked as u32 + 1,
            end_line: known.map(|place| place as u32 + 1),
        };
        let mut steps = steps(&event.op, returned, &names).peekable();
        if steps.peek().is_some() {
            builder.add_on_lists(u64::from(event.process), span, ending, &mut steps).expect("a list is always a list");
        }
    };
    for (place, event) in history.iter().enumerate() {
        match event.stage {
            Stage::Invoke => drop(open.insert(event.process, place)),
            Stage::Ok(_) | Stage::Fail | Stage::Info => {
                if let Some(invoked) = open.remove(&event.process) {
                    add(invoked, Some(place));
                }
            }
        }
    }
    for invoked in open.into_values() {
        add(invoked, None);
    }
    builder.finish()
}

/// Returns the steps of a transaction on lists. `returned` contains the results of its reads.
fn steps<'a>(op: &'a Op, returned: &'a [Value], names: &'a Lookup<Key, String>) -> impl Iterator<Item = ListStep<'a>> {
    let mut returned = returned.iter();
    op.steps.iter().filter_map(move |step| {
        let seen = if step.only_reads() { returned.next() } else { None };
        let key = names.get(&step.key())?;
        match step {
            Step::Read(_) => Some(ListStep::Read(key, seen.and_then(list))),
            Step::Append(_, element) => Some(ListStep::Append(key, element.0)),
            Step::Add(..) | Step::Relink(..) => None,
        }
    })
}

fn list(seen: &Value) -> Option<Vec<u64>> {
    match seen {
        Value::List(elements) => Some(elements.iter().map(|element| element.0).collect()),
        Value::Number(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::Element;
    use splitbrain_core::node::{ClientId, Nanos, RequestId};
    use splitbrain_core::spec::family::FamilySpec;

    /// Builds a history from `(process, operation, stage)` in chronological order. Each process makes one request.
    fn history(lines: &[(u32, &str, Stage<Reply>)]) -> Vec<Transacted> {
        let event = |(process, op, stage): &(u32, &str, Stage<Reply>)| Event {
            time: Nanos::ZERO,
            process: *process,
            request: RequestId { client: ClientId::new(*process), sequence: 1 },
            op: AtomicCommit::parse_op(op).unwrap(),
            stage: stage.clone(),
            rank: None,
        };
        lines.iter().map(event).collect()
    }

    fn read(lists: &[&[u64]]) -> Stage<Reply> {
        let list = |list: &&[u64]| Value::List(list.iter().map(|element| Element(*element)).collect());
        Stage::Ok(Reply::Committed(lists.iter().map(list).collect()))
    }

    #[test]
    fn write_skew_and_a_stale_read_are_found() {
        let (one, other) = ("read k1; append k2 1", "read k2; append k1 2");
        let all = "read k1; read k2";
        let skew = history(&[
            (0, one, Stage::Invoke),
            (1, other, Stage::Invoke),
            (0, one, read(&[&[]])),
            (1, other, read(&[&[]])),
            (2, all, Stage::Invoke),
            (2, all, read(&[&[2], &[1]])),
        ]);
        let judged = strict_serializable(&skew);
        assert!(matches!(&judged.verdict, Err(Failure::Refuted(why, 3)) if why.starts_with("G2-item")), "{judged:?}");
        let stale = history(&[
            (0, "append k1 1", Stage::Invoke),
            (0, "append k1 1", read(&[])),
            (1, "read k1", Stage::Invoke),
            (1, "read k1", read(&[&[]])),
            (2, "read k1", Stage::Invoke),
            (2, "read k1", read(&[&[1]])),
        ]);
        assert!(matches!(strict_serializable(&stale).verdict, Err(Failure::Refuted(..))));
    }

    #[test]
    fn what_aborted_has_not_happened_and_what_is_unknown_may_have() {
        let aborted = |seen: &[u64]| {
            history(&[
                (0, "append k1 1; add a1 5", Stage::Invoke),
                (0, "append k1 1; add a1 5", Stage::Ok(Reply::Aborted)),
                (1, "read a1; read k1", Stage::Invoke),
                (
                    1,
                    "read a1; read k1",
                    Stage::Ok(Reply::Committed(vec![
                        Value::Number(100),
                        Value::List(seen.iter().map(|element| Element(*element)).collect()),
                    ])),
                ),
            ])
        };
        assert_eq!(strict_serializable(&aborted(&[])), OfTransactions { verdict: Ok(()), transactions: 2 });
        assert!(strict_serializable(&aborted(&[1])).verdict.is_err());
        let mut unknown = aborted(&[1]);
        unknown[1].stage = Stage::Info;
        assert_eq!(strict_serializable(&unknown).verdict, Ok(()));
    }
}

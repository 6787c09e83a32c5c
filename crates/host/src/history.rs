//! Passes the history of a run to the checkers of `splitbrain check`, in the form in which it is exported.

use splitbrain_consistency::history::{self, BadLine, History, Kind, Value};
use splitbrain_consistency::order::Budget;
use splitbrain_consistency::transactions::{self, Assume, Builder, Model, Standing, judge_models};
use splitbrain_consistency::workloads::Report;
use splitbrain_core::node::Family;
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure};
use splitbrain_core::text::names::unknown;

pub type Events<F> = [Event<<F as Family>::Op, <F as Family>::Reply>];

/// What a checker has found.
pub enum Found {
    Nothing,
    /// What is wrong, and the indexes of the operations that show the anomaly.
    Anomaly(Evidence, Vec<usize>),
    Undecided(String),
}

impl Found {
    pub fn first_of(report: Report) -> Found {
        match report.findings.into_iter().next() {
            Some(finding) => Found::Anomaly(evidence!(finding.anomaly, "{}", finding.sentence), finding.operations),
            None => report.undecided.map_or(Found::Nothing, Found::Undecided),
        }
    }
}

/// Runs a checker, and describes the operations that it blames.
pub fn check<F: FamilySpec>(events: &Events<F>, checker: impl FnOnce(&History) -> Result<Found, BadLine>) -> Checked {
    let verdict = match converted::<F>(events).and_then(|history| Ok((checker(&history)?, history))) {
        Ok((Found::Nothing, _)) => Ok(()),
        Ok((Found::Undecided(why), _)) => Err(Failure::Undecided(why)),
        Ok((Found::Anomaly(sentence, operations), history)) => {
            let operations = operations.iter().map(|operation| &history.operations[*operation]);
            let ends: Vec<usize> = operations.map(|one| one.ret.unwrap_or(one.call) as usize).collect();
            let shown: Vec<String> = ends.iter().map(|end| describe::<F>(events, *end)).collect();
            Err(Failure::Refuted(phrase!("{sentence}: {}", shown.join("; ")), ends.into_iter().max().unwrap_or(0)))
        }
        Err(BadLine { line, message }) => {
            let event = line as usize - 1;
            let operation = describe::<F>(events, event);
            Err(Failure::Refuted(
                evidence!("malformed-reply", "a reply has the wrong form: {operation}: {message}"),
                event,
            ))
        }
    };
    Checked { count: events.iter().filter(|event| matches!(event.stage, Stage::Ok(_))).count() as u64, verdict }
}

/// Returns the history as `check` would read it.
pub fn converted<F: FamilySpec>(events: &Events<F>) -> Result<History, BadLine> {
    let convert = |(event, line): (&Event<F::Op, F::Reply>, u32)| {
        let (kind, reply) = match &event.stage {
            Stage::Invoke => (Kind::Invoke, None),
            Stage::Ok(reply) => (Kind::Ok, Some(reply)),
            Stage::Fail => (Kind::Fail, None),
            Stage::Info => (Kind::Info, None),
        };
        let fields = F::exported(&event.op, reply).expect("the family has Jepsen's notation");
        history::Event {
            line,
            process: event.process.into(),
            // A family can export a result as a failure.
            kind: if fields.get("type").is_some_and(|kind| kind == Kind::Fail.word()) { Kind::Fail } else { kind },
            f: fields["f"].as_str().expect("it is a name").into(),
            key: fields.get("key").map(Into::into),
            value: fields.get("value").map_or(Value::Nil, Into::into),
            error: None,
            time: Some(event.time.0 as i64),
        }
    };
    History::of_events(events.iter().zip(1..).map(convert).collect())
}

/// Describes the operation of an event, as in `c1#4 read {"key":2} -> read_ok {"value":5} (1.25s to 1.26s)`.
pub fn describe<F: FamilySpec>(events: &Events<F>, last: usize) -> String {
    let Event { request, op, time, stage, .. } = &events[last];
    let begun = events.iter().find(|event| event.request == *request).map_or(*time, |event| event.time).rounded();
    match stage {
        Stage::Ok(reply) => format!("{request} {op} -> {} ({begun} to {})", short(&reply.to_string()), time.rounded()),
        Stage::Fail => format!("{request} {op}, refused ({begun} to {})", time.rounded()),
        Stage::Invoke | Stage::Info => format!("{request} {op}, outcome unknown (from {begun})"),
    }
}

/// Cuts a text that is too long for a report.
pub fn short(text: &str) -> String {
    text.char_indices().nth(120).map_or(text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}

/// Reads the operations as transactions on keys that are empty at first.
pub fn transactions(history: &History, writes_follow_reads: bool) -> Result<transactions::History, BadLine> {
    let mut builder = Builder::default();
    builder.initial = Some("nil".to_owned());
    builder.writes_follow_reads = writes_follow_reads;
    history.operations.iter().try_for_each(|operation| builder.add_operation(operation))?;
    Ok(builder.finish())
}

/// Builds an array with an item for each isolation level that a scenario can ask for, between two lists of other items.
/// `item` is a macro, because a check of histories is a function pointer and cannot capture its level.
#[macro_export]
macro_rules! with_isolation_levels {
    ([$($before:expr),* $(,)?], $item:ident, [$($after:expr),* $(,)?]) => {
        [
            $($before,)*
            $item!(ReadUncommitted),
            $item!(ReadCommitted),
            $item!(CursorStability),
            $item!(MonotonicAtomicView),
            $item!(ReadAtomic),
            $item!(Causal),
            $item!(RepeatableRead),
            $item!(SnapshotIsolation),
            $item!(StrongSessionSnapshotIsolation),
            $item!(StrongSnapshotIsolation),
            $item!(Serializable),
            $item!(StrongSessionSerializable),
            $item!(StrictSerializable),
            $($after,)*
        ]
    };
}

macro_rules! model {
    ($name:ident) => {
        Model::$name
    };
}

pub const ISOLATION_LEVELS: [Model; 13] = with_isolation_levels!([], model, []);

/// Returns the level with this name, which can also have the spelling of SQL.
pub fn isolation_level(name: &str) -> Result<Model, String> {
    let level = Model::named(&name.replace([' ', '_'], "-")).filter(|level| ISOLATION_LEVELS.contains(level));
    level.ok_or_else(|| unknown("isolation level", name, &ISOLATION_LEVELS.map(Model::name)))
}

/// Checks an isolation level. `advice` follows the name of an anomaly.
pub fn isolation(history: &transactions::History, model: Model, advice: &str) -> Found {
    let report = judge_models(history, Assume::default(), &[model], Budget::default());
    match report.against(model).next() {
        Some(finding) => Found::Anomaly(
            evidence!(
                format!("{:?}", finding.anomaly.kind),
                "{} ({}{advice})",
                finding.anomaly.kind.meaning(),
                finding.anomaly
            ),
            finding.transactions.iter().map(|transaction| *transaction as usize).collect(),
        ),
        None if report.standing(model) == Standing::Holds => Found::Nothing,
        None => Found::Undecided(format!("{model} is undecided: {}", report.doubts.join("; "))),
    }
}

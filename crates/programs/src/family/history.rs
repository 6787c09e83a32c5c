//! The checks at the end of a run. They convert the history, and use the same checkers as `splitbrain check`.

use super::{Body, Maelstrom, Request};
use crate::config::{Config, Workload};
use serde::Deserialize;
use splitbrain_consistency::history::{self, BadLine, History, Kind};
use splitbrain_consistency::linearizable::translate::{self, translate};
use splitbrain_consistency::linearizable::turns::{Limits, Verdict, judge};
use splitbrain_consistency::order::Budget;
use splitbrain_consistency::transactions::{Assume, Builder, Model, Standing, judge_models};
use splitbrain_consistency::workloads::{Options, Workload as Checker};
use splitbrain_core::spec::family::invariant;
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure, HistoryCheck};

type Events = [Event<Request, Body>];

/// The number of checks before those of transactions.
const WORKLOADS: usize = 6;

pub const fn checks<const LOG: bool>() -> [HistoryCheck<Maelstrom<LOG>>; WORKLOADS + 13] {
    macro_rules! check {
        ($name:expr, $meaning:expr, $check:expr) => {
            HistoryCheck {
                invariant: invariant($name, $meaning, "Maelstrom, doc/workloads.md"),
                guaranteed: true,
                check: |events| run(events, $check),
            }
        };
        ($model:ident) => {
            check!(Model::$model.name(), Model::$model.meaning(), |history| isolation(history, Model::$model))
        };
    }
    [
        check!("faithful-echo", "a client hears exactly what it said", echo),
        check!("unique-ids", "no ID is generated twice", |all| workload(all, Checker::UniqueIds)),
        check!("set", "in the end, each node has every acknowledged element", |all| workload(all, Checker::Set)),
        check!("eventual-counter", "in the end, each node has the sum", |all| workload(all, Checker::EventualCounter)),
        check!("kafka", "no record is lost, duplicated, reordered or skipped", |all| workload(all, Checker::Kafka)),
        check!("linearizable", "each operation takes effect between its call and its return", linearizable),
        check!(ReadUncommitted),
        check!(ReadCommitted),
        check!(CursorStability),
        check!(MonotonicAtomicView),
        check!(ReadAtomic),
        check!(Causal),
        check!(RepeatableRead),
        check!(SnapshotIsolation),
        check!(StrongSessionSnapshotIsolation),
        check!(StrongSnapshotIsolation),
        check!(Serializable),
        check!(StrongSessionSerializable),
        check!(StrictSerializable),
    ]
}

/// Returns the names that `config.consistency_models` can contain.
pub fn transaction_models() -> Vec<&'static str> {
    checks::<false>().iter().skip(WORKLOADS).map(|check| check.invariant.name).collect()
}

/// Returns whether a check belongs to the workload. A schedule can withhold any message, so it cannot show that nodes
/// fail to converge.
pub fn applies(check: &str, config: &serde_json::Value, has_settled: bool) -> bool {
    let config = Config::deserialize(config).expect("the node has written it");
    match config.workload() {
        Workload::Echo => check == "faithful-echo",
        Workload::UniqueIds => check == "unique-ids",
        Workload::Broadcast | Workload::GSet => check == "set" && has_settled,
        Workload::GCounter | Workload::PnCounter => check == "eventual-counter" && has_settled,
        Workload::Kafka => check == "kafka",
        Workload::LinKv => check == "linearizable",
        Workload::TxnListAppend | Workload::TxnRwRegister => config.consistency_models.iter().any(|one| one == check),
    }
}

/// Returns Maelstrom's statistics: how long it took until all reads had an element, and the records that no poll had.
pub fn counted(events: &Events, config: &serde_json::Value) -> Vec<(&'static str, u64)> {
    let checker = match Config::deserialize(config).expect("the node has written it").workload() {
        Workload::Broadcast | Workload::GSet => Checker::Set,
        Workload::Kafka => Checker::Kafka,
        _ => return Vec::new(),
    };
    let history = History::of_events(events.iter().zip(1..).map(converted).collect());
    let Ok(report) = history.and_then(|history| checker.check(&history, Options::default())) else { return Vec::new() };

    let mut counted = Vec::new();
    for (name, shown) in [("never polled", "unobserved records"), ("stale", "stale elements")] {
        counted.extend(report.counts.iter().find(|(other, _)| *other == name).map(|(_, count)| (shown, *count)));
    }
    let latencies = &report.visible_after;
    let quantiles = [
        ("stable latency in ms, median", 50),
        ("stable latency in ms, p95", 95),
        ("stable latency in ms, p99", 99),
        ("stable latency in ms, maximum", 100),
    ];
    for (name, percent) in quantiles.into_iter().filter(|_| !latencies.is_empty()) {
        counted.push((name, latencies[(latencies.len() * percent / 100).min(latencies.len() - 1)] / 1_000_000));
    }
    counted
}

/// What a checker has found.
enum Found {
    Nothing,
    /// A sentence, and the indexes of the operations that show the anomaly.
    Anomaly(String, Vec<usize>),
    Undecided(String),
}

fn run(events: &Events, check: fn(&History) -> Result<Found, BadLine>) -> Checked {
    let checked = History::of_events(events.iter().zip(1..).map(converted).collect());
    let verdict = match checked.and_then(|history| Ok((check(&history)?, history))) {
        Ok((Found::Nothing, _)) => Ok(()),
        Ok((Found::Undecided(why), _)) => Err(Failure::Undecided(why)),
        Ok((Found::Anomaly(sentence, operations), history)) => {
            let operations = operations.iter().map(|operation| &history.operations[*operation]);
            let ends: Vec<usize> = operations.map(|one| one.ret.unwrap_or(one.call) as usize).collect();
            let shown: Vec<String> = ends.iter().map(|end| describe(events, *end)).collect();
            Err(Failure::Violated(format!("{sentence}: {}", shown.join("; ")), ends.into_iter().max().unwrap_or(0)))
        }
        Err(BadLine { line, message }) => {
            let event = line as usize - 1;
            Err(Failure::Violated(format!("a reply has the wrong form: {}: {message}", describe(events, event)), event))
        }
    };
    Checked { count: events.iter().filter(|event| matches!(event.stage, Stage::Ok(_))).count() as u64, verdict }
}

fn converted((event, line): (&Event<Request, Body>, u32)) -> history::Event {
    let (kind, reply) = match &event.stage {
        Stage::Invoke => (Kind::Invoke, None),
        Stage::Ok(reply) => (Kind::Ok, Some(reply)),
        Stage::Fail => (Kind::Fail, None),
        Stage::Info => (Kind::Info, None),
    };
    let (f, key, value) = event.op.event(reply);
    let (process, time) = (event.process.into(), Some(event.time.0 as i64));
    history::Event {
        line,
        process,
        kind,
        f: f.into(),
        key: key.map(Into::into),
        value: (&value).into(),
        error: None,
        time,
    }
}

/// Describes the operation of an event, as in `c1#4 read {"key":2} -> read_ok {"value":5} (1.25s to 1.26s)`.
fn describe(events: &Events, last: usize) -> String {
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

fn echo(history: &History) -> Result<Found, BadLine> {
    let wrong = history.operations.iter().position(|one| one.result().is_some_and(|heard| *heard != one.asked));
    Ok(wrong.map_or(Found::Nothing, |wrong| Found::Anomaly("an echo differs from its request".to_owned(), vec![wrong])))
}

fn workload(history: &History, checker: Checker) -> Result<Found, BadLine> {
    let report = checker.check(history, Options::default())?;
    Ok(match report.findings.into_iter().next() {
        Some(finding) => Found::Anomaly(finding.sentence, finding.operations),
        None => report.undecided.map_or(Found::Nothing, Found::Undecided),
    })
}

fn linearizable(history: &History) -> Result<Found, BadLine> {
    Ok(match judge(&translate(history, translate::Model::Register)?, Limits::PATIENT).verdict {
        Verdict::Holds => Found::Nothing,
        Verdict::Undecided(keys) => Found::Undecided(format!("linearizability is undecided for {}", keys.join(", "))),
        Verdict::Violated(evidence) => Found::Anomaly(
            "no order of these operations agrees with their results".to_owned(),
            evidence.conflicting.iter().map(|operation| *operation as usize).collect(),
        ),
    })
}

fn isolation(history: &History, model: Model) -> Result<Found, BadLine> {
    let mut builder = Builder::default();
    builder.initial = Some("nil".to_owned());
    // Maelstrom assumes this. Stronger models find the same cycles through their reads.
    builder.writes_follow_reads = model == Model::ReadUncommitted;
    history.operations.iter().try_for_each(|operation| builder.add_operation(operation))?;

    let history = builder.finish();
    let reads_zero = history.unwritten_value() == Some("0");
    let advice = if reads_zero { "; answer `null` for a new key, although Maelstrom does not check this" } else { "" };

    let report = judge_models(&history, Assume::default(), &[model], Budget::default());
    Ok(match report.against(model).next() {
        Some(finding) => Found::Anomaly(
            format!("{} ({}{advice})", finding.anomaly.kind.meaning(), finding.anomaly),
            finding.transactions.iter().map(|transaction| *transaction as usize).collect(),
        ),
        None if report.standing(model) == Standing::Holds => Found::Nothing,
        None => Found::Undecided(format!("{model} is undecided: {}", report.doubts.join("; "))),
    })
}

//! The checks at the end of a run. They convert the history, and use the same checkers as `splitbrain check`.

use super::{Body, Maelstrom, Request};
use crate::config::{Config, Workload};
use serde::Deserialize;
use splitbrain_consistency::history::{BadLine, History};
use splitbrain_consistency::linearizable::translate::{self, translate};
use splitbrain_consistency::linearizable::turns::{Limits, Verdict, judge};
use splitbrain_consistency::transactions::Model;
use splitbrain_consistency::workloads::{Options, Workload as Checker};
use splitbrain_core::spec::evidence::{evidence, phrase};
use splitbrain_core::spec::family::invariant;
use splitbrain_core::spec::history::Event;
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_host::history::{self, Found, ISOLATION_LEVELS, isolation_level};
use splitbrain_host::with_isolation_levels;

type Events = [Event<Request, Body>];

/// The number of checks before those of transactions.
const WORKLOADS: usize = 6;

pub const fn checks<const LOG: bool>() -> [HistoryCheck<Maelstrom<LOG>>; WORKLOADS + ISOLATION_LEVELS.len()] {
    macro_rules! check {
        ($name:expr, $meaning:expr, $check:expr) => {
            HistoryCheck {
                invariant: invariant($name, $meaning, "Maelstrom, doc/workloads.md"),
                guaranteed: true,
                check: |events| history::check::<Maelstrom<false>>(events, $check),
            }
        };
        ($model:ident) => {
            check!(Model::$model.name(), Model::$model.meaning(), |history| isolation(history, Model::$model))
        };
    }
    with_isolation_levels!(
        [
            check!("faithful-echo", "a client hears exactly what it said", echo),
            check!("unique-ids", "no ID is generated twice", |all| workload(all, Checker::UniqueIds)),
            check!("set", "in the end, each node has every acknowledged element", |all| workload(all, Checker::Set)),
            check!("eventual-counter", "in the end, each node has the sum", |all| workload(
                all,
                Checker::EventualCounter
            )),
            check!("kafka", "no record is lost, duplicated, reordered or skipped", |all| workload(all, Checker::Kafka)),
            check!("linearizable", "each operation takes effect between its call and its return", linearizable),
        ],
        check,
        []
    )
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
        Workload::TxnListAppend | Workload::TxnRwRegister => {
            config.consistency_models.iter().any(|name| isolation_level(name).is_ok_and(|level| level.name() == check))
        }
    }
}

/// Returns Maelstrom's statistics: how long it took until all reads had an element, and the records that no poll had.
pub fn counted(events: &Events, config: &serde_json::Value) -> Vec<(&'static str, u64)> {
    let checker = match Config::deserialize(config).expect("the node has written it").workload() {
        Workload::Broadcast | Workload::GSet => Checker::Set,
        Workload::Kafka => Checker::Kafka,
        _ => return Vec::new(),
    };
    let history = history::converted::<Maelstrom<false>>(events);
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
    // Maelstrom reports these figures, and takes the next higher value where the rank is whole.
    for (name, percent) in quantiles.into_iter().filter(|_| !latencies.is_empty()) {
        let place = (latencies.len() * percent / 100).min(latencies.len() - 1);
        counted.push((name, latencies[place] / 1_000_000));
    }
    counted
}

fn echo(history: &History) -> Result<Found, BadLine> {
    let wrong = history.operations.iter().position(|one| one.result().is_some_and(|heard| *heard != one.asked));
    Ok(wrong.map_or(Found::Nothing, |wrong| Found::Anomaly(phrase!("an echo differs from its request"), vec![wrong])))
}

fn workload(history: &History, checker: Checker) -> Result<Found, BadLine> {
    checker.check(history, Options::default()).map(Found::first_of)
}

fn linearizable(history: &History) -> Result<Found, BadLine> {
    Ok(match judge(&translate(history, translate::Model::Register)?, Limits::PATIENT).verdict {
        Verdict::Holds => Found::Nothing,
        Verdict::Undecided(keys) => Found::Undecided(format!("linearizability is undecided for {}", keys.join(", "))),
        Verdict::Violated(evidence) => Found::Anomaly(
            evidence!("no-order", "no order of these operations agrees with their results"),
            evidence.conflicting.iter().map(|operation| *operation as usize).collect(),
        ),
    })
}

fn isolation(history: &History, model: Model) -> Result<Found, BadLine> {
    // Maelstrom assumes this. Stronger models find the same cycles through their reads.
    let transactions = history::transactions(history, model == Model::ReadUncommitted)?;
    let reads_zero = transactions.unwritten_value() == Some("0");
    let advice = if reads_zero { "; answer `null` for a new key, although Maelstrom does not check this" } else { "" };
    Ok(history::isolation(&transactions, model, advice))
}

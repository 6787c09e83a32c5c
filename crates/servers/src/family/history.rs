//! The checks at the end of a run. They use the checkers of `splitbrain check`, on the history as it is exported.

use super::{ACCOUNTS, Servers, Settings, store};
use crate::config::Workload;
use splitbrain_consistency::history::{BadLine, History};
use splitbrain_consistency::transactions::Model;
use splitbrain_consistency::workloads::{FINAL_READ, Options, Report, Workload as Checker, finals};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::family::invariant;
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_host::history::{self, Found, isolation_level};
use splitbrain_host::with_isolation_levels;

const TOTAL: i64 = 100 * ACCOUNTS as i64;

const JEPSEN: &str = "Jepsen's workloads";
const CHUBBY: &str = "Gray & Cheriton 1989; Burrows 2006, section 2.4";
const ETCD: &str = "the guarantees of etcd's API";

macro_rules! check {
    ($model:ident) => {
        check!(Model::$model.name(), Model::$model.meaning(), "Adya 1999", |all| isolation(all, Model::$model))
    };
    (Checker::$checker:ident, $name:literal, $meaning:literal, $source:expr) => {
        check!($name, $meaning, $source, |all| Ok(only($name, Checker::$checker.check(all, Options::default())?)))
    };
    (Checker::$checker:ident, $name:literal, $meaning:literal) => {
        check!($name, $meaning, JEPSEN, |all| workload(all, Checker::$checker))
    };
    ($name:expr, $meaning:expr, $source:expr, $check:expr) => {
        HistoryCheck {
            invariant: invariant($name, $meaning, $source),
            guaranteed: true,
            check: |events| history::check::<Servers>(&store::as_reads(events), $check),
        }
    };
}

pub const CHECKS: &[HistoryCheck<Servers>] = &with_isolation_levels!(
    [
        store::CHECK,
        check!("commits-survive", "in the end, each node has every committed write", JEPSEN, |all| {
            Ok(only("commits-survive", finals::check(all)))
        }),
    ],
    check,
    [
        check!(Checker::SetFull, "set", "in the end, each node has every element that was acknowledged or read, once"),
        check!(Checker::TotalQueue, "queue", "every acknowledged element comes out, and nothing else"),
        check!(Checker::Counter, "counter", "a read includes all earlier additions, and none twice"),
        check!(Checker::EventualCounter, "eventual-counter", "in the end, each node has the sum"),
        check!(Checker::Bank, "bank", "every read shows the same total, and no negative balance"),
        check!(Checker::Lease, "fencing", "each holder of a lock gets a greater token than all before it", CHUBBY),
        check!(Checker::Lease, "lease-kept", "a lease lasts for its time from its latest renewal", CHUBBY),
        check!(Checker::Lease, "mutual-exclusion", "nobody gets a lock while another holder's lease lasts", CHUBBY),
        check!(Checker::Watch, "revision-rises", "each change gets a greater revision than all before it", ETCD),
        check!(Checker::Watch, "watch-ordered", "a watch delivers its events in the order of their revisions", ETCD),
        check!(Checker::Watch, "watch-unique", "a watch delivers no event twice", ETCD),
        check!(Checker::Watch, "watch-genuine", "a watch delivers only changes that clients have made", ETCD),
        check!(Checker::Watch, "watch-complete", "a watch skips no change, and delivers the last one in the end", ETCD),
        check!(Checker::Watch, "watch-resumable", "a watch begins at its revision, unless that is compacted", ETCD),
        check!("replicas-agree", "the final reads of all nodes return the same", JEPSEN, |all| {
            Ok(only("replicas-agree", finals::check(all)))
        }),
    ]
);

impl Settings {
    fn level(&self) -> Option<&'static str> {
        isolation_level(self.isolation.as_ref()?).ok().map(Model::name)
    }

    /// Returns whether a check belongs to the workload.
    pub(super) fn applies(&self, check: &str) -> bool {
        let own: &[&str] = match self.workload {
            // The oracle then judges `linearizable`, because a history does not say when the power has failed.
            Workload::KeyValue if self.may_lose > Nanos::ZERO => &["replicas-agree"],
            Workload::KeyValue => &["linearizable", "replicas-agree"],
            Workload::ListAppend | Workload::RwRegister => &["commits-survive", "replicas-agree"],
            Workload::Set => &["set", "replicas-agree"],
            Workload::Queue => &["queue"],
            Workload::Counter => &["counter", "replicas-agree"],
            Workload::EventualCounter => &["eventual-counter", "replicas-agree"],
            Workload::Bank => &["bank", "replicas-agree"],
            Workload::Lock => &["fencing", "lease-kept", "mutual-exclusion"],
            Workload::Watch => &[
                "revision-rises",
                "watch-ordered",
                "watch-unique",
                "watch-genuine",
                "watch-complete",
                "watch-resumable",
            ],
            Workload::Tests => &[],
        };
        own.contains(&check) || self.level() == Some(check)
    }

    /// Returns the model that an exported history declares.
    pub(super) fn exported_model(&self) -> Option<&'static str> {
        const _: () = assert!(TOTAL == 800);
        match self.workload {
            Workload::Bank => Some("bank=800"),
            Workload::Lock => Some(Checker::Lease.word()),
            Workload::Watch => Some(Checker::Watch.word()),
            other => checker_of(other).map(Checker::word).or(self.level()),
        }
    }
}

/// Returns the checker that says whether final reads lack something.
pub(super) fn checker_of(workload: Workload) -> Option<Checker> {
    match workload {
        Workload::Set => Some(Checker::SetFull),
        Workload::Queue => Some(Checker::TotalQueue),
        Workload::Counter => Some(Checker::Counter),
        Workload::EventualCounter => Some(Checker::EventualCounter),
        _ => None,
    }
}

fn only(anomaly: &str, mut report: Report) -> Found {
    report.findings.retain(|finding| finding.anomaly == anomaly);
    Found::first_of(report)
}

fn workload(history: &History, checker: Checker) -> Result<Found, BadLine> {
    let options = Options { initial: (checker == Checker::Bank).then_some(TOTAL), ..Options::default() };
    let mut report = checker.check(&finals::resolved(history), options)?;

    // Without a final read, the checkers take the last one. Shrinking would then end at a read that is only stale.
    let is_final = |index: &usize| history.operations[*index].f == FINAL_READ;
    for early in report.findings.extract_if(.., |one| one.anomaly == "lost" && !one.operations.iter().any(is_final)) {
        report.undecided = Some(format!("{}; but no read is marked as final, with `finally at n1`", early.sentence));
    }
    Ok(Found::first_of(report))
}

fn isolation(history: &History, level: Model) -> Result<Found, BadLine> {
    Ok(history::isolation(&history::transactions(&finals::resolved(history), false)?, level, ""))
}

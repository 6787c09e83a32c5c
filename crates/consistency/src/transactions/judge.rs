//! Checks a history of transactions against the consistency models.

use super::anomaly::Scope;
use super::complete::{Outcome, Problem, decide, decide_long, refutation};
use super::explain::explain;
use super::finding::{CheckResults, Finding};
use super::history::History;
use super::index::Index;
use super::model::{MODELS, Model};
use super::orders::{self, Assume, Doubt, Order};
use super::{cycles, dependencies, inside, pairs};
use crate::order::Budget;
use splitbrain_core::node::SortedMap;

/// Whether a history satisfies a model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The model allows the history. This is proved.
    Holds,
    /// The model forbids the history. An anomaly shows this.
    Violated,
    /// There is neither a violation nor a proof.
    Undecided,
}

/// The result of checking a history.
#[derive(Clone, Debug)]
pub struct Report {
    /// The first finding of each anomaly, sorted by scope and then from the worst to the mildest.
    pub findings: Vec<Finding>,
    /// The reasons why some models are undecided.
    pub doubts: Vec<String>,
    standings: SortedMap<Model, Standing>,
}

impl Report {
    /// Returns whether the history satisfies a model.
    pub fn standing(&self, model: Model) -> Standing {
        self.standings[&model]
    }

    /// Returns the models that hold, without those that another one implies.
    pub fn strongest(&self) -> Vec<Model> {
        let holds = |model: &Model| self.standing(*model) == Standing::Holds;
        let covered =
            |model: &Model| MODELS.iter().any(|other| other != model && other.implies(*model) && holds(other));
        MODELS.into_iter().filter(|model| holds(model) && !covered(model)).collect()
    }

    /// Returns the violated models, the weakest first.
    pub fn violated(&self) -> Vec<Model> {
        MODELS.into_iter().filter(|model| self.standing(*model) == Standing::Violated).collect()
    }

    /// Returns the findings that violate a model, the worst first.
    pub fn against(&self, model: Model) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(move |finding| model.forbids(finding.anomaly))
    }
}

/// The maximum number of undecided keys to name.
const DOUBTS_MAX: usize = 3;

/// Every model first gets this fraction of the budget. A quick result often decides the hard models too.
const FIRST_SHARE: u64 = 20;

/// From this number of transactions on, a replay comes before the search.
const LONG: usize = 10_000;

/// Checks a history against all models.
pub fn judge(history: &History, assume: Assume) -> Report {
    judge_models(history, assume, &MODELS, Budget::default())
}

/// Checks a history against the `wanted` models, with a budget for each. Other models are decided only if that needs no
/// search.
pub fn judge_models(history: &History, assume: Assume, wanted: &[Model], budget: Budget) -> Report {
    let index = Index::new(history);
    let mut findings = CheckResults::default();
    inside::transactions(&index, &mut findings);
    let orders = orders::orders(&index, assume, &mut findings);
    pairs::lost_updates(&index, &orders, &mut findings);
    pairs::fractured_reads(&index, &orders, &mut findings);
    let graph = dependencies::graph(&index, &orders, &orders::shown(&index));
    let cycles = cycles::cycles(&graph, history.len() as u32);
    drop(graph);
    for (anomaly, hops) in &cycles.found {
        findings.list.insert(*anomaly, explain(&index, &orders, *anomaly, hops));
    }
    let standings = MODELS.into_iter().map(|model| (model, Standing::Undecided)).collect();
    let mut report = Report { findings: findings.list.into_values().collect(), doubts: Vec::new(), standings };
    let can_hold = |model: &Model| history.has_real_time() || model.scope() != Scope::Realtime;
    for model in MODELS {
        if report.against(model).next().is_some() {
            report.note(model, Standing::Violated);
        } else if can_hold(&model) && is_proved_by_cycles(model, &orders, cycles.unsure.is_empty()) {
            report.note(model, Standing::Holds);
        }
    }
    // Without real time, a model is still violated if its variant for sessions is.
    let possible = |model: &Model| if can_hold(model) { *model } else { model.weaker()[0] };
    let searched: Vec<Model> = wanted.iter().map(possible).collect();
    if !report.open(&searched).is_empty() {
        report.search(history, &Problem::new(&index, &orders), &searched, budget);
    }
    if !report.open(&searched).is_empty() {
        report.doubts.extend(doubts(&index, &orders));
    } else if !report.open(wanted).is_empty() {
        report.doubts.push("the history does not say when transactions began, so real time is unknown".to_owned());
    }
    report
}

impl Report {
    /// Records the result for a model, and for those that it decides too.
    fn note(&mut self, model: Model, standing: Standing) {
        let follows =
            |other: &Model| if standing == Standing::Holds { model.implies(*other) } else { other.implies(model) };
        self.standings.extend(MODELS.into_iter().filter(follows).map(|other| (other, standing)));
    }

    fn open(&self, models: &[Model]) -> Vec<Model> {
        models.iter().copied().filter(|model| self.standing(*model) == Standing::Undecided).collect()
    }

    /// Searches for an order for each model, the strongest first. Sessions and real time narrow the search, so stronger
    /// models are tried briefly even if they are not wanted.
    fn search(&mut self, history: &History, problem: &Problem, wanted: &[Model], budget: Budget) {
        let (mut violated, mut finished) = (SortedMap::new(), Vec::new());
        let strict = Model::StrictSerializable;
        if history.len() >= LONG && history.has_real_time() && self.standing(strict) == Standing::Undecided {
            match decide_long(problem, Budget { steps: budget.steps / FIRST_SHARE, ..budget }) {
                Outcome::Holds => self.note(strict, Standing::Holds),
                Outcome::Violated(involved) => {
                    self.note(strict, Standing::Violated);
                    violated.insert(strict, involved);
                }
                Outcome::GaveUp => {}
            }
        }

        let passes = [(budget.steps / FIRST_SHARE, true), (budget.steps, false)];
        for ((steps, is_brief), model) in
            passes.into_iter().flat_map(|pass| MODELS.into_iter().rev().map(move |m| (pass, m)))
        {
            let helps = |open: &Model| {
                *open == model || (is_brief && model.implies(*open)) || model.weaker().first() == Some(open)
            };
            let is_open = self.standing(model) == Standing::Undecided && !finished.contains(&model);
            let lacks_time = model.scope() == Scope::Realtime && !history.has_real_time();
            if !is_open || lacks_time || !self.open(wanted).iter().any(helps) {
                continue;
            }
            match decide(problem, model, Budget { steps, ..budget }) {
                Outcome::Holds if problem.is_exact => self.note(model, Standing::Holds),
                Outcome::Holds => finished.extend(MODELS.into_iter().filter(|other| model.implies(*other))),
                Outcome::Violated(involved) => {
                    self.note(model, Standing::Violated);
                    violated.retain(|other: &Model, _| !other.implies(model));
                    violated.insert(model, involved);
                }
                Outcome::GaveUp => {}
            }
        }
        let explained =
            violated.iter().map(|(model, involved)| refutation(history, (problem, involved), *model, budget));
        self.findings.extend(explained);
        if self.open(wanted).iter().any(|model| !finished.contains(model)) {
            self.doubts.push("the search for an order has used up its steps or its memory".to_owned());
        }
    }
}

/// Returns whether the absence of the anomalies that a model forbids proves it. `is_sure` says whether the search for
/// *G-single* was complete.
///
/// For models that are defined by these anomalies, it does if the order of all versions is known. Appends that were
/// never read can follow any order in which the transactions can be sorted, because nobody read the list between them.
/// Snapshot isolation depends on more than such an order.
fn is_proved_by_cycles(model: Model, orders: &[Order], is_sure: bool) -> bool {
    let sorts = match model {
        Model::ParallelSnapshotIsolation if is_sure => false,
        Model::SnapshotIsolation | Model::StrongSessionSnapshotIsolation | Model::StrongSnapshotIsolation => false,
        Model::ReadUncommitted | Model::ReadCommitted | Model::ReadAtomic => true,
        _ if model.implies(Model::RepeatableRead) => true,
        _ => return false,
    };
    orders.iter().all(|order| order.is_total() || (sorts && !order.register && order.is_sound()))
}

/// Describes the lists whose reads cannot prove a model.
fn doubts(index: &Index, orders: &[Order]) -> Vec<String> {
    let history = index.history;
    let open: Vec<&Order> = orders.iter().filter(|order| !order.register && !order.is_sound()).collect();
    let doubt = |order: &&Order| {
        let key = history.key(order.key);
        match order.doubt {
            Some(Doubt::Ambiguous) => {
                let ambiguity = &index.ambiguous[&order.key];
                let [one, other] = ambiguity.writers.map(|id| format!("T{} (line {})", id + 1, history.line(id)));
                let value = history.value(ambiguity.value);
                format!("{one} and {other} both wrote {value} to {key}, so reads do not show the order of its versions")
            }
            Some(Doubt::Broken) => format!("the reads of {key} contradict each other, so its versions have no order"),
            None => format!("a read of {key} contradicts its own transaction and fits no version that others read"),
        }
    };
    let more = (open.len() > DOUBTS_MAX).then(|| format!("the same applies to {} more keys", open.len() - DOUBTS_MAX));
    open.iter().take(DOUBTS_MAX).map(doubt).chain(more).collect()
}

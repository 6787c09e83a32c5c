//! Checks a history against one consistency model, or against all of them.

use super::model::{Bound, Model};
use super::registers::{Registers, Source};
use super::story::Story;
use super::{causal, eventual, order, sequential, sessions, staleness};
use splitbrain_core::node::Nanos;

/// The limits of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// The maximum number of frontiers that the search for a sequential order visits.
    pub frontiers: usize,
    /// The maximum memory for these frontiers, in words of 4 bytes.
    pub frontier_words: usize,
    /// The maximum number of clock entries that are computed while conclusions lead to further conclusions.
    pub work: u64,
}

impl Default for Budget {
    /// Returns limits that allow a few seconds and well under 1 GiB.
    fn default() -> Self {
        Budget { frontiers: 1_000_000, frontier_words: 1 << 26, work: 1 << 33 }
    }
}

/// The type of a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Pattern {
    /// A read returned a value that was never written.
    ThinAirRead,
    /// An operation causally precedes itself.
    CyclicCo,
    /// A read returned the initial value, but a write to the key causally precedes it.
    WriteCoInitRead,
    /// A read returned a value that had already been overwritten in the causal order.
    WriteCoRead,
    /// The causal order and the required order of writes to single keys form a cycle.
    CyclicCf,
    /// In the view of a process, a write precedes a read of the key's initial value.
    WriteHbInitRead,
    /// The view of a process would contain a cycle.
    CyclicHb,
    /// The constraints on an order of all operations form a cycle.
    CyclicOrder,
    /// The search tried all orders, and none is valid.
    NoOrder,
    /// A session read a value that it must have seen overwritten.
    OldRead,
    /// A session read the initial value of a key, but must have seen a write to it.
    InitialRead,
    /// A read returned before its value was written.
    FutureRead,
    /// Each of two values must have been replaced by the other.
    CrossedValues,
    /// A read returned a value that is more versions old than allowed.
    TooOld,
    /// Reads disagree although the writes have stopped.
    Disagreement,
    /// A read returned the initial value although a write has ended.
    LostWrites,
}

impl Pattern {
    /// Returns the name, which comes from the source if it has one.
    pub fn name(self) -> &'static str {
        match self {
            Pattern::ThinAirRead => "ThinAirRead",
            Pattern::CyclicCo => "CyclicCO",
            Pattern::WriteCoInitRead => "WriteCOInitRead",
            Pattern::WriteCoRead => "WriteCORead",
            Pattern::CyclicCf => "CyclicCF",
            Pattern::WriteHbInitRead => "WriteHBInitRead",
            Pattern::CyclicHb => "CyclicHB",
            Pattern::CyclicOrder => "cyclic-order",
            Pattern::NoOrder => "no-order",
            Pattern::OldRead => "old-read",
            Pattern::InitialRead => "initial-read",
            Pattern::FutureRead => "future-read",
            Pattern::CrossedValues => "crossed-values",
            Pattern::TooOld => "too-old",
            Pattern::Disagreement => "disagreement",
            Pattern::LostWrites => "lost-writes",
        }
    }
}

/// A violation of a model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The type of the violation.
    pub pattern: Pattern,
    /// The explanation: the operations and what follows from them. Each entry is a sentence or an indented step.
    pub story: Vec<String>,
    /// The lines of the operations in the explanation, in the order of their calls.
    pub lines: Vec<u32>,
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The model allows the history.
    Holds,
    /// The model does not allow the history.
    Violated(Violation),
    /// The checker could not decide, for this reason.
    Undecided(String),
}

/// The result for one model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    /// The model.
    pub model: Model,
    /// Whether the history satisfies the model.
    pub verdict: Verdict,
    /// The model whose result implies this one; `None` if this model was checked itself.
    pub follows_from: Option<Model>,
}

/// Checks a history against one model.
pub fn check(model: Model, history: &Registers, budget: &Budget) -> Verdict {
    if let Some(verdict) = thin_air(history) {
        return verdict;
    }
    if let Some(why) = &history.ambiguous {
        return Verdict::Undecided(why.clone());
    }
    if model.needs_sessions()
        && let Some(why) = history.overlap.clone().or_else(|| order::too_large(history))
    {
        return Verdict::Undecided(why);
    }
    let mut work = budget.work;
    match model {
        Model::Linearizable => staleness::linearizable(history),
        Model::Sequential => sequential::sequential(history, budget, &mut work),
        Model::CausalMemory => causal::memory(history, &mut work),
        Model::CausalConvergence => causal::convergence(history),
        Model::Causal => causal::causal(history),
        Model::Pram => causal::pram(history, &mut work),
        Model::ReadYourWrites => sessions::read_your_writes(history),
        Model::MonotonicReads => sessions::monotonic_reads(history),
        Model::MonotonicWrites => sessions::monotonic_writes(history),
        Model::WritesFollowReads => sessions::writes_follow_reads(history),
        Model::BoundedStaleness(Bound::Time(delay)) => staleness::within(history, delay),
        Model::BoundedStaleness(Bound::Versions(versions)) => staleness::behind(history, versions),
        Model::Eventual(within) => eventual::eventual(history, within),
    }
}

/// Finds a read of a value that was never written. It violates every model.
fn thin_air(history: &Registers) -> Option<Verdict> {
    let (read, failed) = history.reads().find_map(|read| match history.source[read] {
        Source::ThinAir(failed) => Some((read, failed)),
        Source::Write(_) | Source::Initial | Source::None => None,
    })?;
    let mut story = Story::new(history);
    let clause = story.clause(read);
    story.say(match failed {
        Some(line) => format!("{clause}, which nobody wrote but line {line}, and that did not happen"),
        None => format!("{clause}, which nobody wrote"),
    });
    Some(Verdict::Violated(story.end(Pattern::ThinAirRead)))
}

/// Checks a history against these models, which should be sorted from the strongest to the weakest.
///
/// `known` contains the results of other checkers, which take precedence. They may decide cases that this checker
/// cannot, such as values that are written twice, or a check that exceeds the budget. Undecided models get the result
/// that follows from another model: they hold if a stronger one holds, and are violated if a weaker one is. If the
/// history contains operations other than reads and writes, `history` is the reason, and only `known` is used.
pub fn strongest(
    models: &[Model],
    history: Result<&Registers, &str>,
    known: &[Judgement],
    budget: &Budget,
) -> Vec<Judgement> {
    let mut found: Vec<Judgement> = Vec::new();
    for model in models.iter().copied() {
        let own = |judged: &&Judgement| judged.model == model;
        let judgement = match known.iter().find(own).cloned() {
            Some(judgement) if !matches!(judgement.verdict, Verdict::Undecided(_)) => judgement,
            _ => {
                let unfit = |why: &str| Verdict::Undecided(why.to_owned());
                let verdict = history.map_or_else(unfit, |history| check(model, history, budget));
                Judgement { model, verdict, follows_from: None }
            }
        };
        found.push(judgement);
    }
    let decided: Vec<Judgement> = found.iter().chain(known).cloned().collect();
    for judgement in &mut found {
        if !matches!(judgement.verdict, Verdict::Undecided(_)) {
            continue;
        }
        let from = decided.iter().find(|other| match &other.verdict {
            Verdict::Holds => other.model.implies(judgement.model),
            Verdict::Violated(_) => judgement.model.implies(other.model),
            Verdict::Undecided(_) => false,
        });
        if let Some(from) = from {
            judgement.verdict = from.verdict.clone();
            judgement.follows_from = Some(from.model);
        }
    }
    found
}

/// Finds the guarantees of a history that declares none. Checks every model without a bound, convergence without a
/// delay, and the smallest staleness in time and in versions that the history satisfies.
pub fn survey(history: Result<&Registers, &str>, known: &[Judgement], budget: &Budget) -> Vec<Judgement> {
    let unbounded = |model: &Model| !matches!(model, Model::BoundedStaleness(_));
    let mut models: Vec<Model> = Model::all(Nanos::ZERO, 0).into_iter().filter(unbounded).collect();
    if let Ok(history) = history {
        models.extend(staleness::smallest_delay(history).map(|delay| Model::BoundedStaleness(Bound::Time(delay))));
        models.extend(staleness::smallest_lag(history).map(|lag| Model::BoundedStaleness(Bound::Versions(lag))));
    }
    strongest(&models, history, known, budget)
}

/// Returns the models that hold, without those that a stronger one implies.
pub fn strongest_of(judged: &[Judgement]) -> Vec<Model> {
    let holding: Vec<Model> = judged.iter().filter(|j| j.verdict == Verdict::Holds).map(|j| j.model).collect();
    let is_strongest = |model: &&Model| !holding.iter().any(|other| other != *model && other.implies(**model));
    holding.iter().filter(is_strongest).copied().collect()
}

//! Explains why no commit order exists: reduces the transactions to those that are needed, and puts the proof in words.

use super::axioms::Snapshot;
use super::problem::{INITIAL, Problem};
use super::search::{Node, Outcome, ReadId, Search, Why, decide};
use crate::order::{Before, Budget, Step, Stop};
use crate::transactions::history::{Deed, Shape};
use crate::transactions::{Anomaly, Edge, Finding, History, Kind, Model};

/// The number of smaller sets of transactions that are tried, and the steps for each.
const ATTEMPTS: u32 = 600;
const ATTEMPT_STEPS: u64 = 5_000_000;

/// The maximum number of sentences in a proof.
const SENTENCES_MAX: usize = 100;

/// Returns the finding for a model that the `involved` transactions violate.
pub(in crate::transactions) fn refutation(
    history: &History,
    (problem, involved): (&Problem, &[u32]),
    model: Model,
    budget: Budget,
) -> Finding {
    let part = smallest(problem.part(involved), model, Budget { steps: ATTEMPT_STEPS, ..budget });
    let transactions = part.transactions.iter().map(|one| one.id).collect();
    let anomaly = Anomaly { scope: model.scope(), kind: Kind::NoOrder(model) };
    let mut finding = Finding { anomaly, transactions, sentences: Vec::new(), edges: Vec::new(), more: 0 };
    if let Some(mut search) = Search::new(&part, model, budget)
        && search.run() == Err(Stop::Impossible)
    {
        let (words, mut steps) = (Words { history, search: &search }, search.solver.proof());
        steps.retain(|step| !matches!(step.why, Why::Steps));
        let hidden = steps.split_off(steps.len().min(SENTENCES_MAX)).len();
        finding.sentences.extend(steps.iter().map(|step| words.sentence(step)));
        finding.sentences.extend((hidden > 0).then(|| format!("{hidden} more conditions are not shown")));
        finding.edges = steps.iter().flat_map(|step| words.edges(step)).collect();
    }
    finding.sentences.push(format!("no order of these transactions meets all conditions of {model}"));
    finding
}

/// Removes transactions as long as the rest violates the model, first in large groups and then one by one.
fn smallest(mut problem: Problem, model: Model, budget: Budget) -> Problem {
    let (mut size, mut end) = (problem.transactions.len() as u32, 0);
    for _ in 0..ATTEMPTS {
        let count = problem.transactions.len() as u32;
        if end == 0 && size <= 1 {
            break;
        } else if end == 0 {
            (size, end) = (size.div_ceil(2), count);
        }
        let removed = end.saturating_sub(size)..end;
        let smaller = problem.part(&(0..count).filter(|id| !removed.contains(id)).collect::<Vec<_>>());
        if matches!(decide(&smaller, model, budget), Outcome::Violated(_)) {
            problem = smaller;
        }
        end = removed.start;
    }
    problem
}

struct Words<'w> {
    history: &'w History,
    search: &'w Search<'w>,
}

impl Words<'_> {
    /// Returns the index in the history of the transaction that a node belongs to.
    fn id(&self, node: u32) -> u32 {
        self.search.transaction(self.search.owner(node)).id
    }

    fn name(&self, node: u32) -> String {
        if node == INITIAL { "the initial state".to_owned() } else { format!("T{}", self.id(node) + 1) }
    }

    fn key(&self, read: ReadId) -> &str {
        self.history.key(self.search.read(read).key)
    }

    /// Describes a read, as in `T3 read :x as 1`.
    fn read(&self, read: ReadId) -> String {
        let action = self.history.actions(self.id(read.0)).nth(self.search.read(read).place as usize);
        let action = action.expect("a read is a step of its transaction");
        let seen = if let Deed::Read(Some(seen)) = action.deed { seen } else { &[] };
        let value = match self.history.shapes[action.key as usize] {
            Shape::List => self.history.list(seen),
            Shape::Register => self.history.shown(seen).to_owned(),
        };
        let source = self.search.only_source(read).map_or(String::new(), |id| format!(" from {}", self.name(id)));
        format!("{} read {} as {value}{source}", self.name(read.0), self.key(read))
    }

    fn node(&self, node: u32) -> String {
        let has_phases =
            matches!(self.search.snapshot, Snapshot::PerRead | Snapshot::PerTransaction | Snapshot::WithoutConflicts);
        match self.search.nodes[node as usize] {
            Node::Commit(_) if has_phases => format!("{}'s commit", self.name(node)),
            Node::Snapshot(_) => format!("{}'s snapshot", self.name(node)),
            Node::Read(read) => format!("step {} of {}", self.search.read(read).place + 1, self.name(node)),
            Node::Commit(_) | Node::Source(..) => self.name(node),
        }
    }

    fn literal(&self, (first, second): Before) -> String {
        match self.search.nodes[first as usize] {
            Node::Source(read, source) => {
                let verb = if first < second { "read" } else { "did not read" };
                format!("{} {verb} {} from {}", self.name(first), self.key(read), self.name(source))
            }
            _ => format!("{} came before {}", self.node(first), self.node(second)),
        }
    }

    fn reason(&self, step: &Step<Why>) -> String {
        let (one, other) = step.literals.first().map(|(a, b)| (self.name(*a), self.name(*b))).unwrap_or_default();
        match step.why {
            Why::Session => format!("one process ran {one} and then {other}"),
            Why::RealTime => format!("{one} had ended when {other} began"),
            Why::Steps => format!("{one} took its steps in their order"),
            Why::Versions(key) => format!("reads of {} show that {other} wrote it after {one}", self.history.key(*key)),
            Why::Sources(read) if step.literals.is_empty() => {
                format!("{}, but no other transaction committed that value", self.read(*read))
            }
            Why::Source(read) | Why::Sources(read) | Why::Overwrite(read, INITIAL) => self.read(*read),
            Why::Overwrite(read, writer) => format!("{}, not the version of {}", self.read(*read), self.name(*writer)),
            Why::Visible(read, path) => {
                let (writer, path) = (self.name(path[0]), path.iter().map(|id| self.name(*id)).collect::<Vec<_>>());
                let (key, path) = (self.key(*read), path.join(" -> "));
                format!("{}, although it depends on {writer} ({path}), which wrote {key}", self.read(*read))
            }
            Why::Conflict(key) => format!("{one} and {other} both wrote {}", self.history.key(*key)),
            Why::Unrepeatable(id, key) => {
                format!("{} read {} twice, with different results", self.name(*id), self.history.key(*key))
            }
        }
    }

    fn sentence(&self, step: &Step<Why>) -> String {
        let others = step.literals.iter().filter(|literal| Some(**literal) != step.follows);
        let reason = self.reason(step);
        match step.follows {
            Some(follows) => {
                let known: Vec<String> = others.map(|(first, second)| self.literal((*second, *first))).collect();
                format!("{}: {}", [vec![reason], known].concat().join(", and "), self.literal(follows))
            }
            None if step.literals.is_empty() => reason,
            None => format!("{reason}: {}", others.map(|one| self.literal(*one)).collect::<Vec<_>>().join(", or ")),
        }
    }

    fn edges(&self, step: &Step<Why>) -> Vec<Edge> {
        let literals = step.follows.as_ref().map_or(step.literals, std::slice::from_ref);
        let edge = |&(first, second): &Before| {
            let label = match step.why {
                Why::Session => "process",
                Why::RealTime => "realtime",
                Why::Source(_) => "wr",
                Why::Overwrite(read, _) if self.search.owner(first) == read.0 => "rw",
                Why::Overwrite(read, _) if self.search.owner(second) == read.0 => "wr",
                _ => "ww",
            };
            Edge { from: self.id(first), to: self.id(second), label, is_certain: literals.len() == 1 }
        };
        let mut edges: Vec<Edge> = literals.iter().map(edge).filter(|edge| edge.from != edge.to).collect();
        if let Why::Visible(read, path) = step.why {
            let edge = |from, to, label| Edge { from: self.id(from), to: self.id(to), label, is_certain: true };
            edges.extend(path.windows(2).map(|pair| edge(pair[0], pair[1], "visible")));
            edges.extend(literals.is_empty().then(|| edge(read.0, path[0], "rw")));
        }
        edges
    }
}

//! Translates a problem into nodes and edges, and repairs their order until it satisfies the model.

use super::axioms::{Snapshot, axioms};
use super::problem::{INITIAL, Problem, Read, Transaction};
use crate::order::{Before, Budget, Clause, Solver, Stop};
use crate::transactions::index::NONE;
use crate::transactions::{Model, Scope};
use splitbrain_core::compact::Lookup;
use std::collections::BTreeSet;

/// A transaction, and the index of one of its reads.
pub(super) type ReadId = (u32, usize);

/// What a node of the order represents. Node `n` is the commit of transaction `n`.
#[derive(Clone, Copy)]
pub(super) enum Node {
    Commit(u32),
    Snapshot(u32),
    Read(ReadId),
    /// One of two neighbouring nodes. If the first is before the second, the read has this source.
    Source(ReadId, u32),
}

/// The reason for a clause. The transactions that it concerns are in its literals.
pub(super) enum Why {
    Session,
    RealTime,
    /// A transaction takes its steps in their order.
    Steps,
    /// Reads show the order of two versions of this key.
    Versions(u32),
    /// A read follows its source.
    Source(ReadId),
    /// A read has some source.
    Sources(ReadId),
    /// The snapshot of a read does not end with the write of this other transaction.
    Overwrite(ReadId, u32),
    /// A read does not miss a visible write. The path of dependencies leads from the writer to the reader.
    Visible(ReadId, Box<[u32]>),
    /// Two writers of this key are not concurrent.
    Conflict(u32),
    /// A transaction has read a key twice with different results.
    Unrepeatable(u32, u32),
}

/// The result of a search.
pub(in crate::transactions) enum Outcome {
    Holds,
    /// These transactions take part in the contradiction.
    Violated(Vec<u32>),
    GaveUp,
}

pub(in crate::transactions) fn decide(problem: &Problem, model: Model, budget: Budget) -> Outcome {
    let Some(mut search) = Search::new(problem, model, budget) else { return Outcome::GaveUp };
    match search.run() {
        Ok(()) => Outcome::Holds,
        Err(Stop::Impossible) => Outcome::Violated(search.involved()),
        Err(Stop::GaveUp) => Outcome::GaveUp,
    }
}

pub(super) struct Search<'p> {
    pub problem: &'p Problem,
    model: Model,
    pub snapshot: Snapshot,
    pub sees: u8,
    pub nodes: Vec<Node>,
    /// For each transaction, its earliest node.
    pub starts: Vec<u32>,
    /// For each read whose source the solver chooses, the first of its nodes.
    choices: Lookup<ReadId, u32>,
    /// For each transaction, the previous one of its session.
    pub previous: Vec<Option<u32>>,
    /// For each key, its writers in the current order.
    pub writers: Vec<Vec<u32>>,
    /// The maximum number of nodes or edges.
    room: usize,
    pub solver: Solver<Why>,
}

impl<'p> Search<'p> {
    /// Creates the nodes. Returns `None` if they do not fit into the budget.
    pub fn new(problem: &'p Problem, model: Model, budget: Budget) -> Option<Self> {
        let ((snapshot, sees), room) = (axioms(model), (budget.bytes / 200) as usize);
        let all = || problem.transactions.iter().zip(0..);
        let mut nodes: Vec<Node> = all().map(|(_, id)| Node::Commit(id)).collect();
        let (mut starts, mut choices, mut previous) = (Vec::new(), Lookup::new(), Vec::new());
        let (mut writers, mut last) = (Vec::<Vec<u32>>::new(), Lookup::new());
        // A snapshot determines the source of a read. Without one, the solver has to choose it.
        let chooses = model.implies(Model::ReadCommitted)
            && matches!(snapshot, Snapshot::None | Snapshot::WrittenKeysAtCommit | Snapshot::UpdatesAtCommit);
        for (one, id) in all() {
            let start = nodes.len() as u32;
            match snapshot {
                Snapshot::PerRead => nodes.extend((0..one.reads.len()).map(|read| Node::Read((id, read)))),
                Snapshot::PerTransaction | Snapshot::WithoutConflicts => nodes.push(Node::Snapshot(id)),
                _ => {}
            }
            starts.push(if nodes.len() as u32 > start { start } else { id });
            for read in (0..one.reads.len()).filter(|read| chooses && problem.sources(id, *read).nth(1).is_some()) {
                choices.insert((id, read), nodes.len() as u32);
                nodes.extend(problem.sources(id, read).flat_map(|source| [Node::Source((id, read), source); 2]));
            }
            previous.push(last.get(&one.process).copied());
            last.extend(one.end.map(|_| (one.process, id)));
            for (key, _) in &one.writes {
                writers.resize(writers.len().max(*key as usize + 1), Vec::new());
                writers[*key as usize].push(id);
            }
            if nodes.len() > room {
                return None;
            }
        }
        let hint = |node: &Node| match *node {
            Node::Commit(id) => {
                problem.transactions[id as usize].end.unwrap_or(problem.transactions[id as usize].begin)
            }
            Node::Snapshot(id) | Node::Read((id, _)) => problem.transactions[id as usize].begin,
            Node::Source(..) => NONE,
        };
        let solver = Solver::new(nodes.iter().map(hint).collect(), budget);
        Some(Search { problem, model, snapshot, sees, nodes, starts, choices, previous, writers, room, solver })
    }

    pub fn transaction(&self, id: u32) -> &'p Transaction {
        &self.problem.transactions[id as usize]
    }

    pub fn read(&self, (reader, read): ReadId) -> &'p Read {
        &self.transaction(reader).reads[read]
    }

    pub fn reads(&self) -> impl Iterator<Item = ReadId> + use<'p> {
        let all = self.problem.transactions.iter().zip(0..);
        all.flat_map(|(one, id)| (0..one.reads.len()).map(move |read| (id, read)))
    }

    /// Returns the source of a read if it can have only one.
    pub fn only_source(&self, (reader, read): ReadId) -> Option<u32> {
        let mut sources = self.problem.sources(reader, read);
        sources.next().filter(|_| sources.next().is_none())
    }

    /// Returns the possible sources of a read, each with the literal that chooses it.
    fn options(&self, read: ReadId) -> impl Iterator<Item = (u32, Before)> {
        let nodes = self.choices.get(&read).into_iter().flat_map(|first| (*first..).step_by(2));
        self.problem.sources(read.0, read.1).zip(nodes.map(|node| (node, node + 1)))
    }

    /// Returns the only source of a read, or the chosen one with the literal that takes the choice back. Of several
    /// chosen sources, the latest before the reader counts.
    pub fn source(&self, read: ReadId) -> Option<(u32, Option<Before>)> {
        let age = |source: u32| match source {
            INITIAL => NONE / 2,
            _ => self.solver.position(read.0).wrapping_sub(self.solver.position(source)),
        };
        self.only_source(read).map(|source| (source, None)).or_else(|| {
            let chosen = self.options(read).filter(|(_, literal)| self.solver.holds(*literal));
            chosen.min_by_key(|(source, _)| age(*source)).map(|(source, (one, other))| (source, Some((other, one))))
        })
    }

    /// Returns the writers of a key that are currently between two nodes. The first node can be [`INITIAL`].
    pub fn between(&self, key: u32, after: u32, before: u32) -> &[u32] {
        let writers = self.writers.get(key as usize).map_or(&[][..], Vec::as_slice);
        let earlier = &writers[..writers.partition_point(|writer| self.solver.holds((*writer, before)))];
        &earlier[earlier.partition_point(|writer| after != INITIAL && !self.solver.holds((after, *writer)))..]
    }

    pub fn sort_writers(&mut self) {
        self.writers.iter_mut().for_each(|writers| writers.sort_by_key(|writer| self.solver.position(*writer)));
    }

    pub fn run(&mut self) -> Result<(), Stop> {
        self.solver.start(self.known_edges()?)?;
        let mut all = self.problem.transactions.iter().zip(0..).filter(|_| self.model.implies(Model::CutIsolation));
        if let Some(why) = all.find_map(|(one, id)| Some(Why::Unrepeatable(id, one.unrepeatable?))) {
            return self.solver.require(Clause { literals: Vec::new(), why });
        }
        if !self.model.implies(Model::ReadCommitted) || self.violated()?.is_empty() {
            return Ok(());
        }
        self.saturate()?;
        loop {
            let violated = self.violated()?;
            if violated.is_empty() {
                return Ok(());
            }
            self.solver.repair(violated)?;
        }
    }

    fn known_edges(&self) -> Result<Vec<(Before, Why)>, Stop> {
        let mut edges = Vec::new();
        for (node, number) in self.nodes.iter().zip(0..) {
            let next = match *node {
                Node::Read((id, read)) if read + 1 < self.transaction(id).reads.len() => number + 1,
                Node::Snapshot(id) | Node::Read((id, _)) => id,
                Node::Commit(_) | Node::Source(..) => continue,
            };
            edges.push(((number, next), Why::Steps));
        }
        for chain in &self.problem.chains {
            let later = chain.later.iter().filter_map(|later| Some((*chain.ordered.last()?, *later)));
            let pairs = chain.ordered.windows(2).map(|pair| (pair[0], pair[1])).chain(later);
            edges.extend(pairs.filter(|(first, second)| first != second).map(|edge| (edge, Why::Versions(chain.key))));
        }
        for read in self.model.implies(Model::ReadCommitted).then(|| self.reads()).into_iter().flatten() {
            let source = self.only_source(read).filter(|source| *source != INITIAL);
            edges.extend(source.map(|source| ((source, self.moment(read).unwrap_or(read.0)), Why::Source(read))));
        }
        if self.model.scope() >= Scope::Process {
            let pairs = self.previous.iter().zip(&self.starts);
            edges.extend(pairs.filter_map(|(previous, start)| Some((((*previous)?, *start), Why::Session))));
        }
        if self.model.scope() == Scope::Realtime {
            self.add_real_time(&mut edges)?;
        }
        Ok(edges)
    }

    /// Adds the order of real time, without the edges that follow from others.
    fn add_real_time(&self, edges: &mut Vec<(Before, Why)>) -> Result<(), Stop> {
        let (mut running, mut latest) = (BTreeSet::new(), BTreeSet::<(u32, u32)>::new());
        for (one, id) in self.problem.transactions.iter().zip(0..) {
            while let Some(ended @ (_, other)) = running.first().copied().filter(|(end, _)| *end < one.begin) {
                running.remove(&ended);
                latest = latest.split_off(&(self.transaction(other).begin, 0));
                latest.insert(ended);
            }
            edges.extend(latest.iter().map(|(_, other)| ((*other, self.starts[id as usize]), Why::RealTime)));
            running.extend(one.end.map(|end| (end, id)));
            if edges.len() > self.room {
                return Err(Stop::GaveUp);
            }
        }
        Ok(())
    }

    /// Returns clauses that the current order violates. Each kind of axiom relies on those before it.
    fn violated(&mut self) -> Result<Vec<Clause<Why>>, Stop> {
        self.sort_writers();
        self.solver.spend((self.reads().count() * 12 + self.nodes.len() * 4 + self.writers.len()) as u64)?;
        let mut clauses: Vec<Clause<Why>> = self.reads().filter_map(|read| self.without_source(read)).collect();
        if clauses.is_empty() {
            clauses = self.wrong_snapshots();
        }
        if clauses.is_empty() && self.sees != 0 {
            let steps = self.missed_writes(&mut clauses);
            self.solver.spend(steps)?;
        }
        Ok(clauses)
    }

    fn without_source(&self, read: ReadId) -> Option<Clause<Why>> {
        match self.source(read) {
            Some((source, Some(unless))) if source != INITIAL && !self.solver.holds((source, read.0)) => {
                Some(Clause { literals: vec![unless, (source, read.0)], why: Why::Source(read) })
            }
            None if self.choices.contains_key(&read) || self.problem.sources(read.0, read.1).next().is_none() => {
                Some(Clause {
                    literals: self.options(read).map(|(_, chosen)| chosen).collect(),
                    why: Why::Sources(read),
                })
            }
            _ => None,
        }
    }

    /// Returns the transaction that a node belongs to.
    pub fn owner(&self, node: u32) -> u32 {
        let (Node::Commit(id) | Node::Snapshot(id) | Node::Read((id, _)) | Node::Source((id, _), _)) =
            self.nodes[node as usize];
        id
    }

    /// Returns the transactions that the proof mentions.
    fn involved(&self) -> Vec<u32> {
        let mut involved = BTreeSet::new();
        for step in self.solver.proof() {
            involved.extend(step.literals.iter().flat_map(|(one, other)| [self.owner(*one), self.owner(*other)]));
            if let Why::Source(read) | Why::Sources(read) | Why::Overwrite(read, _) | Why::Visible(read, _) = step.why {
                involved.extend(self.read(*read).writers.iter().chain([&read.0]));
            }
            match step.why {
                Why::Visible(_, path) => involved.extend(path),
                Why::Unrepeatable(id, _) => involved.extend([id]),
                _ => {}
            }
        }
        involved.into_iter().filter(|id| *id != INITIAL).collect()
    }
}

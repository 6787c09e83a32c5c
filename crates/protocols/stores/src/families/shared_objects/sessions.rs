//! Stores that replicate single writes with dependencies.
//!
//! The oracle works out the dependencies of each operation from its token and the configured guarantees. It also checks
//! each token that a node hands out, so a token that leaves something out cannot hide a dependency.

use super::checks::{DEPENDENCIES_FIRST, EXECUTED_ONCE, SESSION_TOKENS};
use super::copies::{Copies, Rule};
use super::requests::{Answer, Requests};
use super::settings::{Design, Guarantee, Model};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::sessions::{Op, Reply, Token};
use splitbrain_families::store::{Element, Key};
use splitbrain_families::version_vector::{Dot, VersionVector};

/// A write as a disk shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Write {
    pub dot: Dot,
    pub key: Key,
    pub value: Element,
    pub time: u64,
}

/// The writes on the disk of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Replica {
    applied: VersionVector,
    last: Option<Dot>,
    /// The request to which the node's next record belongs.
    executes: Option<RequestId>,
}

/// All writes with their dependencies, and the writes of each node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Sessions {
    model: Model,
    guarantees: Vec<Guarantee>,
    writes: Lookup<Dot, (Write, VersionVector)>,
    replicas: SortedMap<NodeId, Replica>,
    /// Whether a disk has lost records. Two writes can then have the same name, so tokens prove nothing.
    is_damaged: bool,
    /// The writes that a session guarantee orders after other writes.
    pub ordered: u64,
}

impl Sessions {
    pub fn new(design: &Design) -> Self {
        Sessions {
            model: design.model,
            guarantees: design.guarantees.clone(),
            writes: Lookup::new(),
            replicas: SortedMap::new(),
            is_damaged: false,
            ordered: 0,
        }
    }

    /// Returns the writes that must precede an operation.
    fn dependencies(&self, op: &Op) -> VersionVector {
        let is_read = op.action.reads_only();
        let rules = [
            (Guarantee::ReadYourWrites, is_read, &op.token.wrote),
            (Guarantee::MonotonicReads, is_read, &op.token.read),
            (Guarantee::MonotonicWrites, !is_read, &op.token.wrote),
            (Guarantee::WritesFollowReads, !is_read, &op.token.read),
        ];

        let mut dependencies = VersionVector::default();
        for (guarantee, applies, writes) in rules {
            let is_listed = self.model == Model::Session && self.guarantees.contains(&guarantee);
            if applies && (is_listed || self.model == Model::Causal) {
                dependencies.join(writes);
            }
        }
        dependencies
    }

    /// Returns whether a node has all dependencies of an operation.
    fn can_serve(&self, node: NodeId, op: &Op) -> bool {
        let dependencies = self.dependencies(op);
        self.replicas.get(&node).map_or(dependencies.count() == 0, |replica| replica.applied.includes(&dependencies))
    }

    /// Returns whether a node has no reason to make an operation wait.
    pub fn must_serve(&self, node: NodeId, op: &Op) -> bool {
        !self.is_damaged && self.can_serve(node, op)
    }

    /// Returns the rule for the register that a node has just written.
    pub fn rule(&self, node: NodeId) -> Rule {
        match (self.model, self.replicas.get(&node).and_then(|replica| replica.last)) {
            (Model::Pram | Model::None, Some(last)) => Rule::Arrived(last),
            _ => Rule::Latest,
        }
    }

    pub fn executes(&mut self, node: NodeId, request: RequestId) {
        self.replicas.entry(node).or_default().executes = Some(request);
    }

    /// Forgets a request whose record has not survived.
    pub fn crashed(&mut self, node: NodeId) {
        self.replicas.entry(node).or_default().executes = None;
    }

    pub fn lost(&mut self) {
        self.is_damaged = true;
    }

    /// Checks a write on the disk of a node. Returns its request if the node has made the write itself.
    pub fn applied(
        &mut self,
        node: NodeId,
        write: Write,
        requests: &mut Requests,
        results: &mut CheckResults,
    ) -> Option<RequestId> {
        let request = self.replicas.entry(node).or_default().executes.take();
        if let Some(op) = request.and_then(|request| requests.wrote(node, request, write.key, write.value, results)) {
            self.made(node, write, op, results);
        }
        if !self.is_damaged {
            self.check_order(node, write, results);
        }

        let replica = self.replicas.entry(node).or_default();
        replica.applied.add(write.dot);
        replica.last = Some(write.dot);
        request
    }

    /// Registers a new write.
    fn made(&mut self, node: NodeId, write: Write, op: &Op, results: &mut CheckResults) {
        // Otherwise the write could lose against one that its client has seen.
        results.require(SESSION_TOKENS, write.time > op.token.time, || {
            evidence!(
                "early-time",
                "{node} gave `{op}` the time {}, which is not later than the time in its token",
                write.time
            )
        });

        let dependencies = self.dependencies(op);
        self.ordered += u64::from(self.model == Model::Session && dependencies.count() > 0);
        self.writes.insert(write.dot, (write, dependencies));
    }

    fn check_order(&mut self, node: NodeId, write: Write, results: &mut CheckResults) {
        let Write { dot, key, value, .. } = write;
        let original = self.writes.get(&dot).filter(|(original, _)| *original == write);
        results.require(EXECUTED_ONCE, original.is_some(), || {
            evidence!(
                "unknown-write",
                "{node} wrote {value} to {key} as {dot}, but {} has made no such write",
                dot.node
            )
        });
        let Some((_, dependencies)) = original else { return };

        let applied = &self.replicas.entry(node).or_default().applied;
        results.require(DEPENDENCIES_FIRST, applied.next(dot.node) == dot, || {
            evidence!("out-of-order", "{node} applied {dot} out of order, after the writes {applied}")
        });
        results.require(DEPENDENCIES_FIRST, applied.includes(dependencies), || {
            evidence!(
                "missing-dependency",
                "{node} applied {dot}, which depends on {dependencies}, after only {applied}"
            )
        });
    }

    /// Checks that a node makes a client wait for a reason.
    pub fn behind(&self, node: NodeId, request: RequestId, op: &Op, results: &mut CheckResults) {
        results.require(DEPENDENCIES_FIRST, !self.must_serve(node, op), || {
            evidence!(
                "needless-wait",
                "{node} makes {request} (`{op}`) wait, although it has all writes that the model requires"
            )
        });
    }

    pub fn answered(&self, answer: &Answer, copies: &Copies, nodes: u32, results: &mut CheckResults) {
        let (Reply::One(_, token), Some(key)) = (answer.reply, answer.action().key()) else { return };
        if self.is_damaged {
            return;
        }

        let Answer { node, request, asked, .. } = *answer;
        results.require(DEPENDENCIES_FIRST, self.can_serve(node, &asked.op), || {
            evidence!(
                "answered-early",
                "{} before it had the writes {}",
                answer.describe(),
                self.dependencies(&asked.op)
            )
        });

        let is_away = asked.op.token.home.is_some_and(|home| home != node && home.index() < nodes as usize);
        results.require(SESSION_TOKENS, !is_away, || {
            evidence!("wrong-reply", "{}, but is not the client's home", answer.describe())
        });

        let touched = if answer.action().reads_only() { copies.shown(answer, key) } else { copies.made(node, request) };
        let least = self.least_token(node, &asked.op, touched);
        let covers = token.read.includes(&least.read) && token.wrote.includes(&least.wrote) && token.time >= least.time;
        results.require(SESSION_TOKENS, covers && token.home == least.home, || {
            evidence!("wrong-reply", "{}, but the token must cover{least}", answer.describe())
        });
    }

    /// Returns the smallest token after an operation that has read or made the write `touched`.
    fn least_token(&self, node: NodeId, op: &Op, touched: Option<Dot>) -> Token {
        let mut token = op.token.clone();
        token.home = (self.model == Model::Pram).then_some(node);

        if let Some((write, _)) = touched.and_then(|dot| self.writes.get(&dot)) {
            let writes = if op.action.reads_only() { &mut token.read } else { &mut token.wrote };
            writes.add(write.dot);
            token.time = token.time.max(write.time);
        }
        token
    }
}

//! The coordinator: quorums (section 4.5), substitutes for silent replicas (4.6) and read repair (5).

use super::membership::send;
use super::replica::{merge, only};
use super::state::{Change, Message, Siblings, Timer};
use super::{Bug, Config, Dynamo};
use crate::families::versioned_store::{Version, VersionFact, Versioning};
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId, SortedMap};
use splitbrain_families::store::sessions::{Reply, Token};
use splitbrain_families::store::{self, Element, Key, Op};
use splitbrain_families::version_vector::VersionVector;

/// A read or write. It stays open after the reply, until every replica or a substitute has answered.
#[derive(Clone, Debug)]
pub struct Operation {
    key: Key,
    is_read: bool,
    /// The versions to write, or those read so far.
    copy: Siblings,
    /// The replicas, followed by the nodes that may be their substitutes.
    nodes: Vec<NodeId>,
    /// For each node of the list that was asked, the replica that it stands for.
    asked: Vec<NodeId>,
    answers: SortedMap<NodeId, Siblings>,
    has_replied: bool,
}

impl Operation {
    /// Creates an operation that has asked no node yet.
    fn new(key: Key, is_read: bool, copy: Siblings, nodes: Vec<NodeId>) -> Self {
        Operation { key, is_read, copy, nodes, asked: Vec::new(), answers: SortedMap::new(), has_replied: false }
    }

    fn replicas(&self, config: &Config) -> &[NodeId] {
        &self.nodes[..config.copies as usize]
    }

    fn has_unasked_nodes(&self) -> bool {
        self.asked.len() < self.nodes.len()
    }

    /// Asks the next node of the list to act as a replica.
    fn ask_next(&mut self, request: RequestId, replica: NodeId, cx: &mut Context<Dynamo>) {
        assert!(self.has_unasked_nodes(), "{request} has already asked all of {:?}", self.nodes);
        let node = self.nodes[self.asked.len()];
        self.asked.push(replica);
        if node != replica {
            cx.fact(VersionFact::Substituted { request, replica, substitute: node });
        }

        let key = self.key;
        if self.is_read {
            send(node, Message::Get { request, key }, cx);
        } else {
            send(node, Message::Put { request, key, replica, copy: self.copy.clone() }, cx);
        }
    }

    /// Returns the replicas for which no node has answered.
    fn silent(&self, config: &Config) -> Vec<NodeId> {
        let mut silent = self.replicas(config).to_vec();
        for (node, replica) in self.nodes.iter().zip(&self.asked) {
            if self.answers.contains_key(node) {
                silent.retain(|other| other != replica);
            }
        }
        silent
    }

    fn has_quorum(&self, config: &Config) -> bool {
        // Strict quorums intersect only because all of them consist of the same N replicas.
        let counts = |node: &&NodeId| {
            config.sloppy || self.replicas(config).contains(node) || config.bugs.makes(Bug::HintsCountedAsStrict)
        };
        let count = self.answers.keys().filter(counts).count() as u32;

        if !self.is_read {
            return count >= config.writes;
        }
        count >= config.reads || count + config.writes >= config.copies && config.bugs.makes(Bug::QuorumsOnlyAddUp)
    }

    /// A write returns the coordinator's siblings too, so the client can write again without reading.
    fn reply(&self, config: &Config) -> Reply {
        let dots = || self.copy.seen.dots();
        let entries = if dots().count() > 2 && config.bugs.makes(Bug::ClockTruncated) { 2 } else { usize::MAX };
        let context = Token { read: dots().take(entries).collect(), ..Token::default() };

        let values = self.copy.values.values().filter_map(|version| version.value).collect();
        Reply::One(store::Reply::Value(values), context)
    }

    /// Sends the result of a read to the replicas that have answered with something else.
    fn repair(&self, request: RequestId, cx: &mut Context<Dynamo>) {
        let config = cx.config();
        for (node, theirs) in &self.answers {
            // A substitute must not keep a copy: no later write would reach it.
            if *theirs == self.copy || !self.replicas(config).contains(node) {
                continue;
            }

            let mut copy = self.copy.clone();
            if config.bugs.makes(Bug::RepairGetsNewTimestamp) {
                copy.values.values_mut().for_each(|version| version.time = cx.now());
            }
            if copy.values.len() > 1 && config.bugs.makes(Bug::RepairPicksOneSibling) {
                copy.values = copy.values.into_iter().take(1).collect();
            }

            cx.fact(VersionFact::Repaired { key: self.key });
            cx.fact(VersionFact::RepairSent { request, replica: *node });
            send(*node, Message::Repair { key: self.key, copy }, cx);
        }
    }
}

impl Dynamo {
    pub(super) fn coordinate(&mut self, request: RequestId, op: Op, context: &VersionVector, cx: &mut Context<Self>) {
        let key = op.key();
        let is_read = matches!(op, Op::Get(_));
        let nodes = self.candidates(key, is_read, cx);

        let replicas = &nodes[..cx.config().copies as usize];
        let copy = match op {
            Op::Get(_) => Siblings::default(),
            Op::Put(_, value) => self.issue(request, key, Some(value), context, replicas, cx),
            Op::Delete(_) => self.issue(request, key, None, context, replicas, cx),
            Op::Append(..) | Op::Cas(..) => return cx.reply(request, Outcome::Refused("this operation needs Paxos")),
        };
        self.begin(request, Operation::new(key, is_read, copy, nodes), cx);
    }

    /// Returns the replicas of a key, followed by their possible substitutes.
    fn candidates(&self, key: Key, is_read: bool, cx: &Context<Self>) -> Vec<NodeId> {
        let config = cx.config();
        let mut nodes = self.preferred(key, cx.nodes());
        if !self.suspects.is_empty() && config.bugs.makes(Bug::SuspectsLeaveRing) {
            nodes.sort_by_key(|node| self.suspects.contains(node));
        }

        // A strict read has no use for substitutes. A strict write still leaves hints with them.
        if is_read && !config.sloppy {
            nodes.truncate(config.copies as usize);
        }
        nodes
    }

    /// Creates a version that replaces those in the client's context (section 4.4).
    fn issue(
        &mut self,
        request: RequestId,
        key: Key,
        value: Option<Element>,
        context: &VersionVector,
        replicas: &[NodeId],
        cx: &mut Context<Self>,
    ) -> Siblings {
        let own = self.issued.entry(key).or_default();
        own.values.retain(|dot, _| !context.contains(*dot));
        own.seen.join(context);

        let version = Version { time: cx.now(), dot: own.seen.next(cx.id()), value };
        own.add(cx.id(), version);
        if cx.config().versioning == Versioning::LastWriteWins {
            *own = only(version);
        }

        // The counter must be durable before the version leaves, or a restart could give its name to another write.
        cx.write(Change::Issue { request, key, version, own: own.clone(), replicas: replicas.to_vec() });
        own.clone()
    }

    /// Asks the replicas, and substitutes for those that are suspected.
    fn begin(&mut self, request: RequestId, mut open: Operation, cx: &mut Context<Self>) {
        let replicas = open.replicas(cx.config()).to_vec();
        cx.fact(VersionFact::Coordinated { request, replicas: replicas.clone() });
        for replica in &replicas {
            open.ask_next(request, *replica, cx);
        }

        // Without this, every operation would wait a whole timeout for a replica that is down.
        for replica in &replicas {
            if self.suspects.contains(replica) && open.has_unasked_nodes() {
                open.ask_next(request, *replica, cx);
            }
        }

        self.open.insert(request, open);
        cx.set_timer(Timer::Replicas(request), cx.config().timeout);
    }

    /// Starts the open operations again after a change of the ring. A quorum must not mix two rings, because an old and
    /// a new owner may hold the same copy.
    pub(super) fn restart_operations(&mut self, cx: &mut Context<Self>) {
        for (request, old) in std::mem::take(&mut self.open) {
            let nodes = self.candidates(old.key, old.is_read, cx);
            let copy = if old.is_read { Siblings::default() } else { old.copy };
            let open = Operation { has_replied: old.has_replied, ..Operation::new(old.key, old.is_read, copy, nodes) };
            self.begin(request, open, cx);
        }
    }

    pub(super) fn on_answer(&mut self, from: NodeId, request: RequestId, copy: Siblings, cx: &mut Context<Self>) {
        let config = cx.config();
        // A late answer can arrive after the operation has ended.
        let Some(open) = self.open.get_mut(&request) else { return };
        cx.fact(VersionFact::Heard { request, from });

        let is_news = open.is_read && open.copy != copy;
        if is_news && (open.answers.is_empty() || !config.bugs.makes(Bug::FirstAnswerReturned)) {
            merge(&mut open.copy, &copy, config);
        }
        open.answers.insert(from, copy);

        if !open.has_replied && open.has_quorum(config) {
            open.has_replied = true;
            cx.reply(request, Outcome::Done(open.reply(config)));
        }
        if open.has_replied && open.silent(config).is_empty() {
            self.close(request, cx);
        }
    }

    /// Suspects the silent replicas and asks substitutes. Ends the operation if it has no other node to ask.
    pub(super) fn on_timeout(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let Some(open) = self.open.get_mut(&request) else { return };
        cx.fact(VersionFact::TimedOut { request });

        // A write wants N copies even after its reply. A read gains nothing from further nodes then.
        let wants_substitutes = !open.is_read || !open.has_replied;
        let asked_before = open.asked.len();
        for replica in open.silent(cx.config()) {
            self.suspects.insert(replica);
            if wants_substitutes && open.has_unasked_nodes() {
                open.ask_next(request, replica, cx);
            }
        }

        if open.asked.len() > asked_before {
            cx.set_timer(Timer::Replicas(request), cx.config().timeout);
        } else {
            self.close(request, cx);
        }
    }

    fn close(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let open = self.open.remove(&request).expect("only an open operation is closed");
        cx.cancel_timer(Timer::Replicas(request));
        if open.is_read && cx.config().read_repair {
            open.repair(request, cx);
        }

        // A write without a quorum may still be on some replicas, and spread from there.
        if !open.has_replied {
            cx.reply(request, if open.is_read { Outcome::Refused("too few nodes answer") } else { Outcome::Unknown });
        }
        cx.fact(VersionFact::Closed { request });
    }
}

//! The coordinator: quorums (section 4.5), substitutes for silent replicas (4.6) and read repair (5).

use super::replica::{merge, only};
use super::state::{Change, Message, Siblings, Timer};
use super::{Bug, Config, Dynamo};
use crate::families::versioned_store::{Version, VersionFact, Versioning};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId, SortedMap};
use splitbrain_families::store::sessions::{Reply, Token};
use splitbrain_families::store::{self, Op};
use splitbrain_families::store::{Element, Key};
use splitbrain_families::version_vector::VersionVector;

/// A read or write. It stays open after the reply, until every replica or a substitute has answered.
#[derive(Clone, Debug)]
pub struct Operation {
    key: Key,
    is_read: bool,
    /// The versions to write, or those read so far.
    copy: Siblings,
    /// The whole preference list.
    nodes: Vec<NodeId>,
    /// For each node of the list that was asked, the replica that it stands for.
    asked: Vec<NodeId>,
    answers: SortedMap<NodeId, Siblings>,
    has_replied: bool,
}

impl Operation {
    /// Asks the next node of the list instead of a replica. Returns false if none is left.
    fn ask_next(&mut self, request: RequestId, replica: NodeId, cx: &mut Context<Dynamo>) -> bool {
        let Some(node) = self.nodes.get(self.asked.len()) else { return false };
        self.asked.push(replica);
        let key = self.key;
        cx.send(
            *node,
            if self.is_read {
                Message::Get { request, key }
            } else {
                Message::Put { request, key, replica, copy: self.copy.clone() }
            },
        );
        true
    }

    fn replicas(&self, config: &Config) -> &[NodeId] {
        &self.nodes[..config.copies as usize]
    }

    /// Returns the replicas for which nobody has answered.
    fn silent(&self, config: &Config) -> Vec<NodeId> {
        let answered = || self.nodes.iter().zip(&self.asked).filter(|(node, _)| self.answers.contains_key(*node));
        self.replicas(config).iter().copied().filter(|replica| answered().all(|(_, other)| other != replica)).collect()
    }

    fn has_quorum(&self, config: &Config) -> bool {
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
        let values = self.copy.values.values().filter_map(|version| version.value).collect();
        Reply::One(store::Reply::Value(values), Token { read: dots().take(entries).collect(), ..Token::default() })
    }

    fn repair(&self, cx: &mut Context<Dynamo>) {
        let (config, key) = (cx.config(), self.key);
        if !self.is_read || !config.read_repair {
            return;
        }
        for (node, _) in
            self.answers.iter().filter(|(node, theirs)| **theirs != self.copy && self.replicas(config).contains(node))
        {
            let mut copy = self.copy.clone();
            if config.bugs.makes(Bug::RepairGetsNewTimestamp) {
                copy.values.values_mut().for_each(|version| version.time = cx.now());
            }
            if copy.values.len() > 1 && config.bugs.makes(Bug::RepairPicksOneSibling) {
                copy.values = copy.values.into_iter().take(1).collect();
            }
            cx.fact(VersionFact::Repaired { key });
            cx.send(*node, Message::Repair { key, copy });
        }
    }
}

impl Dynamo {
    pub(super) fn coordinate(&mut self, request: RequestId, op: Op, context: &VersionVector, cx: &mut Context<Self>) {
        let (config, key, is_read) = (cx.config(), op.key(), matches!(op, Op::Get(_)));
        let mut nodes =
            self.preferred(key, if is_read && !config.sloppy { config.copies } else { cx.nodes() - config.proxies });
        if !is_read && !self.suspects.is_empty() && config.bugs.makes(Bug::SuspectsLeaveRing) {
            nodes.compact_sort_by_key(|node| self.suspects.contains(node));
        }
        let replicas = nodes[..config.copies as usize].to_vec();
        let copy = match op {
            Op::Get(_) => Siblings::default(),
            Op::Put(_, value) => self.issue(request, (key, Some(value)), context, &replicas, cx),
            Op::Delete(_) => self.issue(request, (key, None), context, &replicas, cx),
            Op::Append(..) | Op::Cas(..) => return cx.reply(request, Outcome::Refused("this operation needs Paxos")),
        };
        let mut open =
            Operation { key, is_read, copy, nodes, asked: Vec::new(), answers: SortedMap::new(), has_replied: false };
        for replica in replicas.iter().chain(replicas.iter().filter(|replica| self.suspects.contains(*replica))) {
            open.ask_next(request, *replica, cx);
        }
        self.open.insert(request, open);
        cx.set_timer(Timer::Replicas(request), config.timeout);
    }

    /// Creates a version that replaces those in the client's context (section 4.4).
    fn issue(
        &mut self,
        request: RequestId,
        (key, value): (Key, Option<Element>),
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
        cx.write(Change::Issue { request, key, version, own: own.clone(), replicas: replicas.to_vec() });
        own.clone()
    }

    pub(super) fn on_answer(&mut self, from: NodeId, request: RequestId, copy: Siblings, cx: &mut Context<Self>) {
        let (Some(open), config) = (self.open.get_mut(&request), cx.config()) else { return };
        if open.is_read
            && open.copy != copy
            && (open.answers.is_empty() || !config.bugs.makes(Bug::FirstAnswerReturned))
        {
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

    pub(super) fn on_timeout(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let Some(open) = self.open.get_mut(&request) else { return };
        let mut continues = false;
        for replica in open.silent(cx.config()) {
            self.suspects.insert(replica);
            continues |= !(open.is_read && open.has_replied) && open.ask_next(request, replica, cx);
        }
        if continues { cx.set_timer(Timer::Replicas(request), cx.config().timeout) } else { self.close(request, cx) }
    }

    fn close(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let Some(open) = self.open.remove(&request) else { return };
        cx.cancel_timer(Timer::Replicas(request));
        open.repair(cx);
        if !open.has_replied {
            cx.reply(request, if open.is_read { Outcome::Refused("too few nodes answer") } else { Outcome::Unknown });
        }
    }
}

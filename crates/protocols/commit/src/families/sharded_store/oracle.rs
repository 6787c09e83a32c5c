//! The oracle: it passes facts to the checks of each group's log, and new events to the checks of the family.

use super::changes::Changes;
use super::invariants::Check;
use super::ownership::Ownership;
use super::transactions::Transactions;
use super::{Assignment, Edit, Group, Placement, Shard, ShardFact, ShardedStore};
use serde::Deserialize;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Digest, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, read_config};
use splitbrain_families::atomic_commit::Key;
use splitbrain_families::replicated_log::{LogOracle, ReplicatedLog};
use std::mem::discriminant;

/// What the family reads from the configuration of a protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Rules {
    pub groups: u32,
    #[serde(default)]
    pub spare_groups: u32,
    pub replicas: u32,
    pub shards: u32,
    pub placement: Placement,
    pub split_above: Option<usize>,
    /// The first requests of the administrator.
    #[serde(default)]
    pub changes: Vec<Edit>,
    /// Whether the nodes emit `Executed` and `Transaction`. If not, only the checks of the history judge replies.
    #[serde(default)]
    pub reports_transactions: bool,
}

impl Rules {
    pub fn position(&self, key: Key) -> Shard {
        self.placement.position(key, self.shards)
    }
}

/// What makes the reports of several replicas the same event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct EventId {
    group: Group,
    number: u64,
    /// Tells apart the facts that follow the event with this number, and have none of their own. 0 for the event.
    detail: u64,
}

impl EventId {
    /// Returns `None` for a fact that concerns only one replica.
    fn of(fact: &ShardFact) -> Option<Self> {
        use ShardFact::*;
        let id = |group, number, detail| Some(EventId { group, number, detail });
        match *fact {
            Published { group, event, .. }
            | Adopted { group, event, .. }
            | Frozen { group, event, .. }
            | Received { group, event, .. }
            | Deleted { group, event, .. }
            | Decided { group, event, .. }
            | Served { group, event, .. } => id(group, event, 0),
            Executed { group, after, .. } => id(group, after, 1),
            Remembers { group, after, shard, .. } => id(group, after, Digest::fingerprint(&shard)),
            Transaction { group, after, txn, ref stage } => {
                id(group, after, Digest::fingerprint(&(txn, discriminant(stage))))
            }
            Logged { .. } | Elected { .. } | Stored { .. } | Requested { .. } | Oversized { .. } => None,
        }
    }
}

/// The memory of the checks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ShardOracle {
    nodes: u32,
    rules: Rules,
    logs: SortedMap<Group, LogOracle>,
    /// For each event, the node that reported it first, and its hash.
    events: Lookup<EventId, (NodeId, u64)>,
    ownership: Ownership,
    changes: Changes,
    transactions: Transactions,
}

/// Returns a text in which each word is replaced by the result of `replace`, if there is one.
pub(super) fn with_words_replaced(text: &str, replace: impl Fn(&str) -> Option<String>) -> String {
    let is_separator = |c: char| !c.is_alphanumeric();
    let replaced = |piece: &str| {
        let word = piece.trim_end_matches(is_separator);
        replace(word).map_or_else(|| piece.to_owned(), |new| piece.replace(word, &new))
    };
    text.split_inclusive(is_separator).map(replaced).collect()
}

impl ShardOracle {
    fn with(nodes: u32, rules: Rules) -> Self {
        ShardOracle {
            nodes,
            logs: SortedMap::new(),
            events: Lookup::new(),
            ownership: Ownership::new(Assignment::first(rules.shards, rules.groups - rules.spare_groups)),
            changes: Changes::default(),
            transactions: Transactions::new(nodes),
            rules,
        }
    }

    /// Adds the group to a sentence about its log, and replaces positions in the group by the names of the nodes.
    fn in_group(&self, group: Group, evidence: &Evidence) -> Evidence {
        let member = |place: NodeId| group.members(self.rules.replicas, self.nodes).nth(place.index());
        let name = |word: &str| Some(member(word.parse().ok()?)?.to_string());
        let evidence = evidence.renamed(&|place| member(place).unwrap_or(place), &|it| with_words_replaced(it, name));
        phrase!("in {group}: {evidence}")
    }

    fn in_log<'f>(
        &mut self,
        group: Group,
        node: NodeId,
        seen: impl Fn(NodeId) -> Observed<'f, ReplicatedLog>,
        results: &mut CheckResults,
    ) {
        let replicas = self.rules.replicas;
        let place = node.counted_from(group.first_node(replicas, self.nodes), self.nodes);
        if place.index() < replicas as usize && results.violated.is_none() {
            self.logs.entry(group).or_insert_with(|| LogOracle::new(replicas)).observe(&seen(place), results);
            if let Some((_, evidence)) = &mut results.violated {
                *evidence = self.in_group(group, evidence);
            }
        }
    }

    /// Returns whether another report of this event has come first, and checks that the two are equal.
    fn is_repeated(&mut self, node: NodeId, fact: &ShardFact, results: &mut CheckResults) -> bool {
        let Some(id) = EventId::of(fact) else { return false };
        let hash = Digest::fingerprint(fact);
        let Some((first, other)) = self.events.get(&id) else {
            self.events.insert(id, (node, hash));
            return false;
        };

        results.require(Check::Deterministic as usize, *other == hash, || {
            evidence!(
                "replicas-differ",
                "event {} of {} differs between {first} and {node}, which has {fact:?}",
                id.number,
                id.group
            )
        });
        true
    }

    fn event(&mut self, node: NodeId, fact: &ShardFact, results: &mut CheckResults) {
        use ShardFact::*;
        if self.is_repeated(node, fact, results) {
            return;
        }

        let ShardOracle { rules, ownership, changes, transactions, .. } = self;
        match *fact {
            Requested { edit, number } => changes.requested(edit, number, ownership.latest(), rules, results),
            Published { ref assignment, change, .. } => self.published(assignment, change, results),
            Adopted { group, config, .. } => ownership.adopted(group, config, results),
            Frozen { group, shard, digest, .. } => ownership.frozen(group, shard, digest, results),
            Received { group, shard, digest, .. } => ownership.received(group, shard, digest, results),
            Deleted { group, shard, .. } => ownership.deleted(group, shard, results),
            Served { group, key, config, .. } => ownership.served(group, (key, rules.position(key)), config, results),
            Oversized { group, ref keys, split } => {
                results.check(Check::SplitWhenLarge as usize, transactions.ranges.oversized(group, keys, split, rules));
            }
            Remembers { group, shard, ref requests, .. } => {
                let remembers = transactions.ranges.remembers(shard, requests, ownership.of(group));
                results.check(Check::HandOff as usize, remembers.map_err(|why| phrase!("in {group}, {why}")));
            }
            Executed { request, ref op, ref reads, .. } => transactions.executed(request, op, reads, rules, results),
            Transaction { group, txn, ref stage, .. } => transactions.reached(group, txn, stage, rules, results),
            Decided { .. } | Stored { .. } | Logged { .. } | Elected { .. } => {}
        }
    }

    fn published(&mut self, new: &Assignment, change: &str, results: &mut CheckResults) {
        let old = self.ownership.latest();
        results.check(Check::RequestedChange as usize, self.changes.published(old, new, change, &self.rules));
        if self.changes.is_from_group() {
            results.check(Check::SplitWhenLarge as usize, self.transactions.ranges.were_wanted(old, new));
        }
        self.ownership.published(new, change, results);
    }

    /// Iterates over the logs, each with the survivors among its replicas.
    fn among(&self, survivors: &[bool]) -> impl Iterator<Item = (Group, &LogOracle, Vec<bool>)> {
        self.logs.iter().map(|(group, log)| {
            (*group, log, group.members(self.rules.replicas, self.nodes).map(|node| survivors[node.index()]).collect())
        })
    }
}

impl Oracle<ShardedStore> for ShardOracle {
    fn new(nodes: u32) -> Self {
        let rules = Rules {
            groups: 2,
            spare_groups: 0,
            replicas: nodes,
            shards: 2,
            placement: Placement::Range,
            split_above: None,
            changes: Vec::new(),
            reports_transactions: false,
        };
        Self::with(nodes, rules)
    }

    fn configured(&mut self, config: &serde_json::Value) {
        *self = Self::with(self.nodes, read_config(config));
    }

    fn observe(&mut self, seen: &Observed<ShardedStore>, results: &mut CheckResults) {
        let groups = (0..=self.rules.groups).map(Group);
        match *seen {
            Observed::Fact(node, fact) => match fact.in_log() {
                Some((group, fact)) => self.in_log(group, node, |place| Observed::Fact(place, &fact), results),
                None => self.event(node, fact, results),
            },
            Observed::Holds(node, fact) => {
                if let Some((group, fact)) = fact.in_log() {
                    self.in_log(group, node, |place| Observed::Holds(place, &fact), results);
                }
            }
            Observed::Crashed(node) => groups.for_each(|group| self.in_log(group, node, Observed::Crashed, results)),
            Observed::Lost(node) => groups.for_each(|group| self.in_log(group, node, Observed::Lost, results)),
            Observed::Asked(request, op) => self.transactions.observe(&Observed::Asked(request, op), results),
            Observed::Answered(node, request, outcome) if self.rules.reports_transactions => {
                self.transactions.observe(&Observed::Answered(node, request, outcome), results);
            }
            Observed::Answered(..) | Observed::Restarted(_) => {}
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        self.transactions.contradicts_refusal(request)
    }

    fn at_end(&mut self, _: &[bool], results: &mut CheckResults) {
        results.check(Check::RequestedChange as usize, self.changes.owes_nothing());
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        self.ownership.counted()
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        self.ownership.is_quiescent()?;
        self.transactions.ranges.is_quiescent(self.ownership.latest(), &self.rules)?;
        self.among(survivors)
            .try_for_each(|(group, log, among)| log.is_quiescent(&among).map_err(|why| self.in_group(group, &why)))
    }

    /// Counts the entries that replicas lack. Each configuration also waits for timers, so the protocol's limits allow
    /// for those.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let mut sum = Backlog::default();
        for (_, log, among) in self.among(survivors) {
            let backlog = log.backlog(&among);
            sum.missing += backlog.missing;
            sum.unseen = sum.unseen.max(backlog.unseen);
        }
        sum
    }

    fn begin_bound(&mut self) {
        self.logs.values_mut().for_each(LogOracle::begin_bound);
    }

    fn known(&self, survivors: &[bool]) -> u64 {
        self.ownership.progress() + self.among(survivors).map(|(_, log, among)| log.known(&among)).sum::<u64>()
    }
}

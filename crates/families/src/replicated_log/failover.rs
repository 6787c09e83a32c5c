//! The failure detectors of primary-backup and chain replication, and the choice of the next primary.
//!
//! The oracle follows what each node has heard, and works out which servers it may consider dead.

use crate::replicated_log::{Index, NodeSet, Term};
use serde::Deserialize;
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::ensure;

/// The value of the key `failover` among the rules of in-sync sets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Rules {
    /// The number of heartbeats after which a silent server is dead.
    misses: u32,
    /// Whether the backup with the most recent log becomes the primary, and not the one that is first in line.
    most_recent: bool,
}

/// What a node has heard from a server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Heard {
    /// The number of heartbeats since the last sign of life, up to `misses`.
    silent: u32,
    /// The term and the index of the server's last entry, according to its last ping.
    end: (Term, Index),
}

/// A view that a view server proposes because the primary is dead.
#[derive(Clone, Copy, Debug)]
pub(super) struct Replacement {
    pub old: NodeId,
    pub new: NodeId,
    pub before: NodeSet,
    pub after: NodeSet,
}

/// What each node has heard since its start.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Detectors {
    rules: Rules,
    nodes: u32,
    /// Indexed by the listener, and then by the server.
    heard: SortedMap<NodeId, Vec<Heard>>,
    /// The primary that each view server must replace in its current step.
    due: SortedMap<NodeId, NodeId>,
}

impl Detectors {
    pub fn new(rules: Rules, nodes: u32) -> Self {
        Detectors { rules, nodes, heard: SortedMap::new(), due: SortedMap::new() }
    }

    fn of(&mut self, node: NodeId) -> &mut [Heard] {
        let nodes = self.nodes as usize;
        self.heard.entry(node).or_insert_with(|| vec![Heard::default(); nodes])
    }

    /// Forgets what a node has heard.
    pub fn crashed(&mut self, node: NodeId) {
        self.heard.remove(&node);
        self.due.remove(&node);
    }

    /// Notes a sign of life. Only a ping names the end of a log.
    pub fn heard(&mut self, node: NodeId, server: NodeId, end: Option<(Term, Index)>) {
        if let Some(heard) = self.of(node).get_mut(server.index()) {
            *heard = Heard { silent: 0, end: end.unwrap_or(heard.end) };
        }
    }

    /// Counts a heartbeat, or starts again from zero if the node does not watch the servers.
    pub fn ticked(&mut self, node: NodeId, watches: bool) {
        let most = self.rules.misses;
        for heard in self.of(node) {
            heard.silent = if watches { (heard.silent + 1).min(most) } else { 0 };
        }
    }

    /// Notes that a view server must replace a dead primary, if another server in sync is alive.
    pub fn watched(&mut self, node: NodeId, primary: NodeId, in_sync: NodeSet) {
        let live = self.live(node, in_sync);
        if !live.has(primary) && !live.is_empty() {
            self.due.insert(node, primary);
        }
    }

    /// Checks that a view server has replaced a dead primary by the end of its step.
    pub fn has_replaced(&mut self, node: NodeId) -> Result<(), Evidence> {
        let Some(primary) = self.due.remove(&node) else { return Ok(()) };
        Err(evidence!(
            "silent-primary-kept",
            "{node} keeps the primary {primary}, which has missed {} heartbeats",
            self.rules.misses
        ))
    }

    fn live(&self, node: NodeId, servers: NodeSet) -> NodeSet {
        servers.nodes().filter(|server| self.known(node, *server).silent < self.rules.misses).collect()
    }

    fn known(&self, node: NodeId, server: NodeId) -> Heard {
        self.heard.get(&node).and_then(|heard| heard.get(server.index())).copied().unwrap_or_default()
    }

    /// Checks that a server has been silent for long enough before a node removes it.
    pub fn may_remove(&self, node: NodeId, server: NodeId) -> Result<(), Evidence> {
        let (silent, misses) = (self.known(node, server).silent, self.rules.misses);
        ensure(silent >= misses, || {
            evidence!("removed-early", "{node} removes {server} after {silent} of {misses} missed heartbeats")
        })
    }

    /// Checks the members and the primary of the view that follows a dead primary. `line` lists the earlier members in
    /// the order in which they joined, and is empty if the oracle does not know it.
    pub fn may_replace(&mut self, node: NodeId, replacement: Replacement, line: &[NodeId]) -> Result<(), Evidence> {
        let Replacement { old, new, before, after } = replacement;
        self.due.remove(&node);
        self.may_remove(node, old)?;

        // Without a live member, any choice is an unclean election. The log of the new primary shows what it has lost.
        let live = self.live(node, before);
        if live.is_empty() {
            return Ok(());
        }
        ensure(after == live && live.has(new), || {
            evidence!(
                "primary-not-in-sync",
                "{node} makes {new} the primary of {after}, but the live servers in sync are {live}"
            )
        })?;

        if self.rules.most_recent {
            return self.is_most_recent(node, new, live);
        }
        match line.iter().find(|server| live.has(**server)) {
            Some(first) if *first != new => {
                Err(evidence!("out-of-line", "{node} makes {new} the primary, but {first} is first in line"))
            }
            Some(_) | None => Ok(()),
        }
    }

    fn is_most_recent(&self, node: NodeId, new: NodeId, live: NodeSet) -> Result<(), Evidence> {
        let (term, index) = self.known(node, new).end;
        for other in live.nodes() {
            let theirs = self.known(node, other).end;
            ensure(theirs <= (term, index), || {
                let (their_term, their_index) = theirs;
                evidence!(
                    "not-most-recent",
                    "{node} makes {new} the primary, whose log ends at {index} of {term}, but {other} has reported \
                     {their_index} of {their_term}"
                )
            })?;
        }
        Ok(())
    }
}

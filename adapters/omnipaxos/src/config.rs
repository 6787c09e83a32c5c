//! The settings: those of OmniPaxos, and how the application uses it.

use crate::{Bug, Workarounds};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain::node::{Bugs, Feature, Nanos, NodeId};
use splitbrain::parts::membership::{Membership, Wrong, check_members, first_members};
use splitbrain::spec::replicated_log::{Configuration, NodeSet};

/// The settings, which are the same for all nodes.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The time between two rounds of heartbeats. A node that misses the leader in one round can lead after the next.
    pub election_timeout: Nanos,
    /// The time between two calls of `tick`. The other times are rounded down to a multiple of it.
    pub tick: Nanos,
    /// The time after which the library sends some messages again.
    pub resend: Nanos,
    /// The number of entries that the leader collects before it sends them.
    pub batch: usize,
    /// The longest time that it collects them.
    pub flush: Nanos,
    /// The time after which an unconfirmed message is repeated on its connection.
    pub repeat: Nanos,
    /// The time after which a connection without a confirmation breaks.
    pub give_up: Nanos,
    /// The number of decided entries after which a node takes a snapshot. Without a value, it never does.
    pub snapshot_every: Option<u64>,
    /// Whether all nodes take a snapshot together with the first one.
    pub shared_snapshots: bool,
    /// Followers redirect clients, and the leader appends a request only once per ballot. By default, any node appends
    /// every attempt, and the library forwards it to the leader.
    pub append_once: bool,
    /// The known problems of the library that the application avoids; by default all.
    pub workarounds: Workarounds,
    /// The first members; by default all nodes.
    pub voters: Option<Vec<NodeId>>,
    /// The membership changes of the run.
    pub membership: Option<Membership>,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        let ms = Nanos::from_millis;
        Config {
            election_timeout: ms(100),
            tick: ms(10),
            resend: ms(100),
            batch: 1,
            flush: ms(20),
            repeat: ms(50),
            give_up: ms(500),
            snapshot_every: None,
            shared_snapshots: false,
            append_once: false,
            workarounds: Workarounds::default(),
            voters: None,
            membership: None,
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// Returns how many ticks fit into a time, at least 1.
    pub(crate) fn ticks(&self, time: Nanos) -> u64 {
        (time.0 / self.tick.0).max(1)
    }

    /// Returns the first configuration in the log, or `None` if all nodes are permanent members.
    pub(crate) fn first_members(&self, nodes: u32) -> Option<Configuration> {
        first_members(self.voters.as_deref(), self.membership.as_ref(), nodes)
    }

    /// Checks the settings for a cluster of `nodes` nodes.
    ///
    /// # Errors
    /// Returns the invalid key, and a sentence with the value found and the values allowed.
    pub(crate) fn check(&self, nodes: u32) -> Result<(), Wrong> {
        if self.tick == Nanos::ZERO || self.tick > self.election_timeout {
            let (found, limit) = (self.tick, self.election_timeout);
            return Err((
                "tick",
                format!("found {found}, expected more than 0s and at most `election_timeout`, {limit}"),
            ));
        }
        if self.give_up <= self.repeat {
            let (found, repeat) = (self.give_up, self.repeat);
            return Err(("give_up", format!("found {found}, expected more than `repeat`, {repeat}")));
        }
        for (key, value) in [("batch", self.batch as u64), ("snapshot_every", self.snapshot_every.unwrap_or(1))] {
            if value == 0 {
                return Err((key, "found 0, expected at least 1".to_owned()));
            }
        }
        if !(2..=NodeSet::NODES_MAX).contains(&nodes) {
            return Err(("voters", format!("found {nodes} nodes, but OmniPaxos needs 2 to {}", NodeSet::NODES_MAX)));
        }
        check_members(self.voters.as_deref(), self.membership.as_ref(), nodes)?;
        let sets = self.membership.iter().flat_map(|membership| &membership.sets).map(|set| ("membership.sets", set));
        match self.voters.iter().map(|voters| ("voters", voters)).chain(sets).find(|(_, set)| set.len() < 2) {
            Some((key, _)) => Err((key, "found a single node, but OmniPaxos needs at least 2".to_owned())),
            None => Ok(()),
        }
    }
}

/// Returns the optional parts that a swarm combines.
pub(crate) fn features() -> Vec<Feature> {
    let all = json!(["n1", "n2", "n3", "n4", "n5"]);
    let changes = |name, every: [&str; 2], sets: serde_json::Value| {
        let config = json!({ "voters": ["n1", "n2", "n3"], "membership": { "every": every, "sets": sets } });
        Feature::of(name, json!({ "nodes": 5, "config": config })).one_of("members")
    };
    let swift = json!([["n3", "n4", "n5"], ["n1", "n2", "n3"]]);
    vec![
        Feature::config("batches", json!({ "batch": 5 })),
        Feature::config("snapshots", json!({ "snapshot_every": 15 })),
        Feature::config("shared-snapshots", json!({ "snapshot_every": 15, "shared_snapshots": true })),
        // Repeated appends hide lost messages, because each new entry shows a follower the gap.
        Feature::config("append-once", json!({ "append_once": true })),
        Feature::config("impatient", json!({ "repeat": "20ms", "give_up": "100ms" })),
        // Two members have no majority if the link between them is dead.
        changes("changes", ["300ms", "1s"], json!([["n1", "n2", "n3"], ["n3", "n4", "n5"], all, ["n2", "n4"]]))
            .not_under(&["dead-link"]),
        changes("disjoint-changes", ["300ms", "1s"], json!([["n1", "n2"], ["n3", "n4", "n5"]]))
            .not_under(&["dead-link"]),
        changes("swift-changes", ["30ms", "100ms"], swift).tested_by(&["cut-off-leaders"]),
    ]
}

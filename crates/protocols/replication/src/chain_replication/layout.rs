//! Every server copies the log of the one before it. The last one commits entries and answers clients.

use crate::chain_replication::{Bug, Config, bugs, features};
use crate::views::{Layout, Mistake, Reads, Shared, Successor, View, ViewNode};
use serde_json::{Value, json};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Bugs, Feature, NodeId, PlantedBug};

/// The layout of chain replication.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Chain;

/// A node of chain replication.
pub type ChainReplication = ViewNode<Chain>;

impl Layout for Chain {
    const ABOUT: &'static str =
        "chain replication: updates pass along a chain of servers, and its tail answers clients";
    const SOURCE: &'static str = "van Renesse & Schneider 2004; Terrace & Freedman 2009 (CRAQ), section 2";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const PASSES_ON: bool = true;
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = features::SIGNS;

    type Config = Config;
    type Bug = Bug;

    fn shared(config: &Config) -> Shared {
        Shared {
            view_servers: config.view_servers,
            spares: config.spares,
            min_in_sync: 1,
            successor: Successor::FirstInLine,
            ping: config.ping,
            misses: config.misses,
            batch: config.batch,
            snapshot_every: config.snapshot_every,
        }
    }
    fn raft(config: &Config) -> &raft::Config {
        &config.raft
    }
    fn bugs(config: &Config) -> &Bugs<Bug> {
        &config.bugs
    }
    fn bug(mistake: Mistake) -> Option<Bug> {
        bugs::of(mistake)
    }
    /// The protocol assumes that the tail can reach every server that the view servers hear.
    const NOT_UNDER: &'static [&'static str] = &["dead-link"];

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn guarantees(config: &Config) -> Value {
        json!({
            "min_in_sync": 1,
            "early_copies": null,
            "confirms_reads": !config.fail_stop,
            "copies_primary": false,
            "failover": { "misses": config.misses, "most_recent": false },
        })
    }

    /// A server copies its predecessor, and a server outside of the chain copies the tail.
    fn source(view: &View, server: NodeId) -> Option<NodeId> {
        match view.in_sync.iter().position(|member| *member == server) {
            Some(place) => place.checked_sub(1).map(|before| view.in_sync[before]),
            None => view.in_sync.last().copied(),
        }
    }
    fn committer(view: &View) -> NodeId {
        *view.in_sync.last().expect("a chain has at least one server")
    }
    fn reads(config: &Config) -> Reads {
        if config.apportioned { Reads::Anyone } else { Reads::Committer }
    }
    fn trusts_detector(config: &Config) -> bool {
        config.fail_stop
    }
}

//! Every server copies the log of the primary, which also commits entries and answers clients.

use crate::primary_backup::{Bug, Config, Replication, bugs, features};
use crate::views::{Answers, Layout, Mistake, Reads, Shared, Successor, View, ViewNode};
use serde_json::{Value, json};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Bugs, Feature, NodeId, PlantedBug};
use splitbrain_parts::settings::check_count;

/// The layout of primary-backup replication.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PrimaryToBackups;

/// A node of primary-backup replication.
pub type PrimaryBackup = ViewNode<PrimaryToBackups>;

impl Layout for PrimaryToBackups {
    const ABOUT: &'static str = "primary-backup replication: a view service names the primary, which copies its log";
    const SOURCE: &'static str = "Budhiraja et al. 1993; Lin et al. 2008 (PacificA), section 2; KIP-101 and KIP-279";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const PASSES_ON: bool = false;
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = features::SIGNS;

    type Config = Config;
    type Bug = Bug;

    fn shared(config: &Config) -> Shared {
        Shared {
            view_servers: config.view_servers,
            spares: config.spares,
            min_in_sync: config.min_in_sync,
            successor: config.successor,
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
    fn features() -> Vec<Feature> {
        features::features()
    }

    /// A failover can lose writes that were answered early.
    fn not_guaranteed(config: &Config) -> Vec<&'static str> {
        if config.replication == Replication::Sync { Vec::new() } else { vec!["linearizable"] }
    }

    fn guarantees(config: &Config) -> Value {
        let early_copies = match config.replication {
            Replication::Sync => None,
            Replication::SemiSync(copies) => Some(copies),
            Replication::Async => Some(0),
        };
        json!({
            "min_in_sync": config.min_in_sync,
            "early_copies": early_copies,
            "confirms_reads": false,
            "copies_primary": true,
            "failover": { "misses": config.misses, "most_recent": config.successor == Successor::MostRecent },
        })
    }

    fn check(config: &Config, servers: u32) -> Result<(), (&'static str, String)> {
        let Replication::SemiSync(copies) = config.replication else { return Ok(()) };
        check_count("replication", copies, 1..=(servers - 1).max(1), "`semi-sync` counts the backups")
    }

    fn source(view: &View, server: NodeId) -> Option<NodeId> {
        Some(view.primary()).filter(|primary| *primary != server)
    }
    fn committer(view: &View) -> NodeId {
        view.primary()
    }
    fn answers(config: &Config) -> Answers {
        match config.replication {
            Replication::Sync => Answers::Committed,
            Replication::SemiSync(copies) => Answers::Copied(copies),
            Replication::Async => Answers::Appended,
        }
    }
    /// Only the backups can confirm that there is no new primary, so reads take the same path as writes.
    fn reads(_: &Config) -> Reads {
        Reads::Log
    }
}

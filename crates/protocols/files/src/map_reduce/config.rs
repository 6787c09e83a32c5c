//! The configuration, and the time limits.

use super::{Bug, MapReduce, bugs, limits};
use crate::file_system::{self, FileSystem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Bugs, Deadline, Delays, Feature, Harness, Leaders, Nanos, Need, NodeId, NodeRole, PlantedBug, Protocol,
    Span, schema_of,
};
use splitbrain_parts::features::{lost_node, other_settings};
use splitbrain_parts::settings::{check_count, check_times};

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// M, the number of map tasks in a job.
    pub maps: u32,
    /// R, the number of reduce tasks in a job.
    pub reduces: u32,
    /// The number of input records for each map task. Each record is one block of a file.
    pub records_per_map: u32,
    /// The numbers of the records, from 0, on which the map function crashes.
    pub bad_records: Vec<u32>,
    /// The time that a map or reduce task computes.
    pub work: Span,
    /// How many times longer the last worker computes.
    pub slowdown: u32,
    /// Whether idle workers run second attempts at the last tasks.
    pub backups: bool,
    /// Whether map tasks add up the counts of each word before they are sent.
    pub combiner: bool,
    /// The time between two heartbeats. The master gives up on a worker after five.
    pub heartbeat: Nanos,
    /// The time between two checkpoints of the master.
    pub checkpoint: Nanos,
    /// The options of the file system.
    pub file_system: file_system::Config,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        let millis = Nanos::from_millis;
        Config {
            maps: 6,
            reduces: 2,
            records_per_map: 4,
            bad_records: Vec::new(),
            work: Span::new(millis(20), millis(100)),
            slowdown: 1,
            backups: true,
            combiner: true,
            heartbeat: millis(100),
            checkpoint: millis(200),
            file_system: file_system::Config::default(),
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// Each input file is one chunk.
    pub(super) fn maps_per_file(&self) -> u32 {
        self.file_system.chunk_size / self.records_per_map
    }

    pub(super) fn input_files(&self) -> u32 {
        self.maps.div_ceil(self.maps_per_file())
    }
}

impl Protocol for MapReduce {
    const ABOUT: &'static str =
        "MapReduce on the file system: locality, repeated tasks, backup tasks, commit by rename";
    const SOURCE: &'static str = "Dean & Ghemawat 2004, sections 3 and 4";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["bugs", "file_system.bugs", "file_system.heartbeat", "file_system.raft", "heartbeat"]);
    const SIZES: &'static [u32] = &[5, 4, 7];
    const NOT_EXPLORED: Option<&'static str> =
        Some("the leases of its file system need clocks, and the search has none");
    /// Jobs append no records.
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &{
        let mut all = ["atomic-append"; file_system::UNUSED_IN_LOG.len() + 1];
        all.split_at_mut(1).1.copy_from_slice(file_system::UNUSED_IN_LOG);
        all
    };
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("no-backups", &["Idle", "backup-tasks"]),
        ("no-combiner", &["map-output"]),
        ("straggler", &["backup attempts"]),
        ("bad-records", &["Skipped"]),
        ("many-reduces", &["commit-once"]),
        ("three-masters", &["one-vote-per-term"]),
        ("few-copies", &["local-maps-first", "map attempts next to their input"]),
    ];

    /// The protocol assumes that a worker whose heartbeats arrive can also be reached by the others.
    const NOT_UNDER: &'static [&'static str] = &["dead-link"];

    fn features() -> Vec<Feature> {
        // The shadow master is cut off from the master, so a worker that has to ask it does not find its input.
        let stale_inputs =
            json!({ "config": { "backups": false, "file_system": { "shadows": 1 } }, "network": { "loss": 0.1 } });
        vec![
            Feature::of("stale-inputs", stale_inputs).only_under(&["one-link"]),
            Feature::config("no-backups", json!({ "backups": false })),
            Feature::config("no-combiner", json!({ "combiner": false })),
            Feature::config("straggler", json!({ "slowdown": 8 })),
            Feature::config("bad-records", json!({ "bad_records": [1, 9] })),
            Feature::config("many-reduces", json!({ "reduces": 5 })),
            Feature::config("three-masters", json!({ "file_system": { "masters": 3 } })),
            Feature::config("few-copies", json!({ "file_system": { "copies": 2 } })),
            other_settings(json!({ "maps": 5, "records_per_map": 3, "heartbeat": "130ms", "checkpoint": "70ms" })),
            lost_node("lost-worker", "n7", json!({ "nodes": 7, "config": { "file_system": { "copies": 3 } } })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        let of_files = FileSystem::bugs(&config.file_system).into_iter().map(|bug| bug.of_part("file_system"));
        config.bugs.counts().into_iter().chain(of_files).collect()
    }

    /// The master of the jobs leads the workers.
    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::from(Leaders::appointed(NodeId::new(0), nodes));
        config.file_system.raft.describe_machines(config.file_system.masters, &mut harness);
        harness
    }

    fn named_nodes(_: &Config, nodes: u32) -> Vec<NodeRole> {
        [vec![NodeRole::leader("master")], NodeRole::group("worker", NodeId::all(nodes).skip(1))].concat()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        FileSystem::check_config(&config.file_system, nodes)
            .map_err(|(key, why)| ("file_system", format!("`{key}`: {why}")))?;
        check_count(
            "records_per_map",
            config.records_per_map,
            1..=config.file_system.chunk_size,
            "they must fit into `file_system.chunk_size`",
        )?;
        check_count("maps", config.maps, 1..=10_000_000 / config.records_per_map, "the input must fit into memory")?;
        check_count("reduces", config.reduces, 1..=10_000, "each one writes a file")?;
        check_count("slowdown", config.slowdown, 1..=10_000, "it multiplies `work`")?;
        for line in &config.bad_records {
            check_count(
                "bad_records",
                *line,
                0..=config.maps * config.records_per_map - 1,
                "the input has no other records",
            )?;
        }
        check_times(&[("heartbeat", config.heartbeat), ("checkpoint", config.checkpoint)])
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        FileSystem::needs(&config.file_system, nodes)
            .into_iter()
            .chain([Need::all("job masters", NodeId::all(1))])
            .collect()
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        let why = "the masters do not read through their log";
        let mut unused = vec![("file_system.raft.reads", why), ("file_system.raft.clock_drift", why)];
        unused.push(("file_system.files", "each job creates its own files"));
        if config.file_system.copies == 1 {
            let keys = ["file_system.clones", "file_system.clone_time"];
            unused.extend(keys.map(|key| (key, "`file_system.copies` is 1, so no chunk is cloned")));
        }
        unused
    }

    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        let mut groups = FileSystem::disk_groups(&config.file_system, nodes);
        groups.push(Need::all("job masters", NodeId::all(1)));
        groups
    }

    fn deadlines(config: &Config, nodes: u32) -> Vec<Deadline> {
        let of_files = FileSystem::deadlines(&config.file_system, nodes)
            .into_iter()
            .map(|deadline| Deadline { key: "file_system", ..deadline });
        of_files.chain([Deadline::of("heartbeat", config.heartbeat, 1, 2)]).collect()
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.heartbeat * 3
    }

    /// The cluster recovers, completes a task or reads an output, and a client finds the master. The limit starts again
    /// with each completed task and each repaired replica.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::recovery(config, nodes, delays) + limits::job(config, nodes, delays) + delays.retry_max * 2
    }

    fn recovery_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::recovery(config, nodes, delays)
    }

    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        // Transfers of the leadership can delay a client again and again.
        if !config.file_system.raft.keeps_leaders() {
            return None;
        }
        Some(limits::client(config, nodes, delays) + delays.retry_max * 2)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

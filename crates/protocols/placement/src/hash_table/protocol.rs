//! What splitbrain needs to know about the hash table to run it: its options, its quorums and its limits on time.

use crate::hash_table::config::rounds_to_all;
use crate::hash_table::{Config, HashTable, bugs, constraints, features};
use splitbrain_core::node::sign::Sign;
use splitbrain_core::node::{
    BugCount, Deadline, Delays, Feature, Harness, Leaders, MemberKeys, Nanos, Need, NodeId, NodeRole, PlantedBug,
    Protocol, StateConstraint, schema_of,
};
use splitbrain_parts::quorum::majority;

impl Protocol for HashTable {
    const ABOUT: &'static str =
        "a replicated hash table on a ring: read and write quorums that stay correct while owners change";
    const SOURCE: &'static str =
        "DeCandia et al. 2007 (Dynamo), section 4; Attiya, Bar-Noy & Dolev 1995; van Renesse et al. 1998";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const USES_SALT: bool = true;
    const MEMBERS: Option<MemberKeys> = Some(MemberKeys::administered("members", "administrator"));
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs"]);
    const SIZES: &'static [u32] = &[5, 4, 3, 7];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = features::SIGNS;
    const EXPLORED_SIZE: Option<u32> = Some(3);
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = constraints::STATE_CONSTRAINTS;

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn signs(config: &Config) -> Vec<Sign<Self>> {
        super::signs::signs(config)
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::from(Leaders::appointed(config.master, nodes));
        harness.notation = Some(&[('v', "ring"), ('p', "partition")]);
        harness.administrator = config.administrator.is_some().then_some("administrator");
        harness
    }

    fn named_nodes(config: &Config, _: u32) -> Vec<NodeRole> {
        vec![NodeRole::of("master", [config.master])]
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        config.check(nodes)
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        let mut unused = Vec::new();
        if config.reads + config.writes > config.copies {
            unused.push(("allow_stale_reads", "`reads` and `writes` together exceed `copies`"));
        }
        if config.write_back {
            unused.push(("read_repair", "with `write_back`, a read writes to all owners anyway"));
        }
        if config.copies == 1 {
            unused.push(("zones", "`copies` is 1"));
        }
        unused
    }

    /// An acknowledged write is on W disks. As the ring changes, these can be any W, so fewer may lose data.
    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        let intact = (nodes + 1 - config.writes).max(majority(nodes));
        vec![Need::of("nodes", NodeId::all(nodes), intact)]
    }

    /// As many nodes as the larger quorum. With fewer, no partition could serve both reads and writes.
    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        vec![Need::of("nodes", NodeId::all(nodes), config.reads.max(config.writes))]
    }

    /// A write first reads and then writes, and both must succeed within the coordinator's patience.
    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        vec![Deadline::of("patience", config.patience, 4, 2)]
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.gossip * u64::from(config.suspect_after)
    }

    /// Crashed nodes are detected and removed from the ring, and the ring changes again when they return. Each version
    /// spreads in a number of rounds that grows with the logarithm of the number of nodes. Then each owner compares its
    /// copies with every other owner. The limit starts again whenever the backlog has shrunk.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let trip = delays.message_max + delays.sync_max;
        let spread = config.gossip * (2 * rounds_to_all(nodes)) + trip * 2;
        let suspicion = config.gossip * u64::from(config.suspect_after) + spread;
        let change = (spread + config.patience * 2 + trip * 6 + config.gossip) * 2;
        let compared = (config.anti_entropy.unwrap_or(Nanos::ZERO) + trip) * u64::from(nodes + 1);

        // An administrator never stops, so the cluster must find a gap between two changes.
        let tries = if config.administrator.is_some() { 3 } else { 1 };
        let repair = (suspicion + change * 2) * tries + compared;

        // Meanwhile, each client tries the nodes until it finds a survivor.
        let search = (config.patience + delays.retry_max) * u64::from(nodes + 1);
        repair.max(suspicion + search)
    }

    /// Two rounds, to read and to write, after the coordinator and the owners have the same ring. A change of the ring
    /// takes two versions, and each spreads by gossip.
    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        let trip = delays.message_max + delays.sync_max * 2;
        let spread = config.gossip * (2 * rounds_to_all(nodes)) + trip * 2;
        Some((spread + config.patience + delays.refusal_max) * 2 + trip * 8)
    }

    /// A request usually takes two rounds. Sometimes an owner does not answer in time.
    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        Some(config.patience + (delays.message_max + delays.sync_max * 2) * 8)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

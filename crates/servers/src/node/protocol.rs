//! What splitbrain needs to know to run servers from a scenario.

use super::Server;
use crate::config::{Config, Invalid, Plan, Workload};
use serde_json::{Value, json};
use splitbrain_core::node::{
    Delays, Feature, FinalReads, Harness, Nanos, Need, NodeId, NodeRole, PlantedBug, Protocol, SortedMap, schema_of,
};
use splitbrain_core::programs::external::{Abilities, NamedAction};
use std::path::PathBuf;

impl Protocol for Server {
    const ABOUT: &'static str = "unmodified Linux servers, such as etcd and Redis, on simulated TCP, UDP and disks";
    const SOURCE: &'static str = "RFC 9293 (TCP); Pillai et al. 2014 (what file systems keep in a crash)";
    const BUGS: &'static [PlantedBug] = &[];
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["command", "environment", "files", "ready", "restart"]);
    const IS_EXTERNAL: bool = true;
    const NOT_EXPLORED: Option<&'static str> = Some("the state of a real process cannot be copied");
    /// This plan starts hundreds of processes in each run, which takes too long for a hunt.
    const NOT_UNDER: &'static [&'static str] = &["restart-storm"];
    /// The first two need patterns for the log or an SDK, and the others time limits that no scenario states.
    const INAPPLICABLE_CHECKS: &'static [&'static str] =
        &["commit-on-majority", "assertions", "progress", "leader-elected"];

    fn features() -> Vec<Feature> {
        let kill = json!({ "kill": { "every": ["1s", "8s"], "target": "random", "for": ["0s", "3s"] } });
        let stop = json!({ "stop": kill["kill"] });
        [("kill", kill), ("stop", stop)]
            .map(|(name, fault)| Feature::of(name, json!({ "faults": [fault] })).not_under(&["calm"]))
            .into()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), Invalid> {
        config.check(nodes)
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        config.unused_options()
    }

    fn named_nodes(config: &Config, _: u32) -> Vec<NodeRole> {
        config.roles.iter().map(|(name, role)| NodeRole::of(name, role.nodes.clone())).collect()
    }

    /// The machines of clients have no copy of the data.
    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        let servers = config.servers(nodes);
        let majority = servers.len() as u32 / 2 + 1;
        Vec::from_iter(config.has_clients().then(|| Need::of("servers", servers, majority)))
    }

    fn not_guaranteed(_: &Config) -> Vec<&'static str> {
        vec!["durable-before-send"]
    }

    fn survives_crashes(config: &Config) -> bool {
        config.durable
    }

    fn may_differ(_: &Config) -> bool {
        true
    }

    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::default();
        (harness.runs_servers, harness.seldom_differs) = (true, true);
        harness.names = NodeId::all(nodes).map(|node| node.to_string()).collect();

        harness.abilities = abilities(config, nodes);
        harness.peers = peers(config, nodes);

        let facts = config.fact_names();
        let why = "no leader is known: set `config.facts.leader` to a pattern of the log";
        harness.hides_leaders = (!facts.contains("leader")).then_some(why);
        let own = facts.into_iter().filter(|name| !super::service::OF_SERVERS.contains(name));
        harness.logged = own.map(str::to_owned).collect();

        for node in NodeId::all(nodes) {
            // `check_config` has accepted everything but the programs.
            let plan = Plan::of(config, nodes, node).unwrap_or_else(|missing| {
                harness.abilities.missing_programs.push(missing);
                Plan::default()
            });

            let stray =
                |path: &PathBuf| format!("`{}` never runs, because it has no prefix of a test command", path.display());
            harness.abilities.warnings.extend(plan.strays.iter().map(stray));
            for path in plan.executables() {
                harness.executables.extend((!harness.executables.contains(&path)).then_some(path));
            }
        }
        harness
    }

    /// The final reads are the read-back, which follows after this pause.
    fn final_reads(config: &Config, _: u32) -> Option<FinalReads> {
        Some(FinalReads { after: config.convergence, nodes: Vec::new() })
    }

    fn config_schema() -> Option<Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.timeout
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        // A client may have to try every node, and pauses before each attempt.
        config.recovery + delays.retry_max * u64::from(nodes)
    }

    fn steady_bound(_: &Config, _: u32, _: &Delays) -> Option<Nanos> {
        None
    }
}

fn abilities(config: &Config, nodes: u32) -> Abilities {
    let workload = config.workload();
    let replaces_values = [Workload::KeyValue, Workload::RwRegister].contains(&workload);
    let mut abilities = Abilities {
        operations: Some(workload.operations()),
        runs_commands: workload == Workload::Tests,
        trusts_clocks: workload == Workload::Lock,
        is_durable: config.durable,
        may_lose_writes: config.may_lose > Nanos::ZERO,
        is_unattended: config.is_unattended(),
        has_setup: config.has_setup(),
        reads_first: replaces_values && (config.reads_first || config.reads_from.is_some()),
        reads_from: config.reads_from.filter(|_| replaces_values),
        ..Abilities::default()
    };
    if workload != Workload::KeyValue || config.has_clients() {
        abilities.entry_nodes = config.entry_nodes(nodes);
    }
    if workload != Workload::KeyValue {
        abilities.unused_checks.push("writes-survive");
    } else {
        let is_missing = |name: &&str| !config.operations.iter().any(|other| other == name);
        abilities.unsupported = workload.operations().mixed.iter().copied().filter(is_missing).collect();
    }

    let mut owners: SortedMap<&String, Vec<NodeId>> = SortedMap::new();
    for node in NodeId::all(nodes) {
        config.actions_of(node).into_iter().for_each(|(name, _)| owners.entry(name).or_default().push(node));
    }
    for (name, owners) in owners {
        let details = config.actions_of(owners[0])[name].details();
        let action = NamedAction { name: name.clone(), lasts: details.rejoin.is_some() };
        if details.planned != Some(false) {
            abilities.planned_faults.extend(planned(&action, &owners));
        }
        abilities.actions.push(action);
    }
    abilities
}

/// Returns the faults with which plans test an action. A node that does not have it skips its turn.
fn planned(NamedAction { name, lasts }: &NamedAction, owners: &[NodeId]) -> Vec<Value> {
    let target = if let [only] = owners { json!(only) } else { json!("random") };
    if *lasts {
        let once = json!({ "run": name, "target": target, "seeds": 0.3, "at": ["1T", "9T"], "for": ["1T", "5T"] });
        return vec![json!({ "action": once })];
    }

    // Much of the work of such a command follows its answer.
    let kill = json!({
        "whenever": format!("Acted{{action: {name}}}"), "after": ["0T", "0.1T"], "seeds": 0.3, "chance": 0.5,
        "target": "emitter", "for": ["0T", "1T"],
    });
    let repeated = json!({ "run": name, "target": target, "seeds": 0.7, "every": ["0.5T", "4T"] });
    vec![json!({ "action": repeated }), json!({ "kill": kill })]
}

/// A leader alone in its role, such as a primary, is followed by the servers of other roles.
fn peers(config: &Config, nodes: u32) -> Vec<Vec<NodeId>> {
    let roles = config.roles.values().map(|role| role.nodes.clone());
    let without_role = NodeId::all(nodes).filter(|node| config.role(*node).is_none()).collect();
    let sets = roles.chain([without_role]).filter(|set| set.len() > 1).chain([config.servers(nodes)]);
    sets.filter(|_| !config.roles.is_empty()).collect()
}

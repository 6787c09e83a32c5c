//! Converts the `network` section of a scenario to a model of each link. Resolves zones and overrides, and turns
//! latency distributions into tables.

use crate::file::delays::quantiles::resolve;
use crate::text::problem::Problem;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Harness, Nanos, NodeId};
use splitbrain_core::text::names::unknown;
use splitbrain_engine::config::{LinkChange, NetworkConfig, Override, Transport};
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_engine::network::latency::{Delay, Draw};
use splitbrain_engine::network::model::{LinkModel, ModelChange, NetworkModel, client_model};

/// The maximum number of pairs of node classes. Each pair can have a link model of its own.
const PAIRS_MAX: usize = 1 << 20;
/// The delay between a node and a client next to it. Without any, a client could keep time from passing.
const LOCAL_LATENCY: Nanos = Nanos(100_000);
/// The name for all nodes in an override.
pub(crate) const ALL: &str = "all";
/// The same for all clients, unless a zone has this name.
const CLIENTS: &str = "clients";

impl crate::file::scenario_file::ScenarioFile {
    /// This is no error, so that a chart can vary the transport of a preset.
    pub(crate) fn unused_keys_of_tcp(&self) -> Option<String> {
        let NetworkConfig { transport, user_timeout, duplex, ref second_connection, .. } = self.network;
        let keys = [
            user_timeout.map(|_| "`network.user_timeout`"),
            duplex.then_some("`network.duplex`"),
            second_connection.first().map(|_| "`network.second_connection`"),
        ];
        let stated = Vec::from_iter(keys.into_iter().flatten());
        let verb = if stated.len() == 1 { "has" } else { "have" };
        let is_unused = transport != Transport::Tcp && !stated.is_empty();
        is_unused.then(|| format!(r#"{} {verb} no effect without "transport": "tcp""#, stated.join(" and ")))
    }
}

/// Returns the link models of a cluster with `nodes` nodes.
///
/// # Errors
/// If the network section contains an error.
pub(crate) fn resolve_network(
    config: &NetworkConfig,
    faults: &[Fault],
    nodes: u32,
    harness: &Harness,
) -> Result<NetworkModel, Problem> {
    check_latency(&config.latency, "network.latency")?;
    check_zones(config, nodes)?;
    let base = base_model(config);
    let overrides = || config.overrides.iter().enumerate();

    // The table comes first, so that an override can change some of its links. It has been checked already.
    let mut table = crate::file::regions::as_overrides(config);
    table.retain(|links| links.from.iter().chain(&links.to).all(|zone| config.zones.contains_key(zone)));
    let sides = table.iter().enumerate().chain(overrides().filter(|(_, change)| !names_clients(config, change)));
    let sides = sides.map(|(place, change)| Sides::of(config, place, change, nodes)).collect::<Result<Vec<_>, _>>()?;
    let mut network = NetworkModel::uniform(base.clone(), nodes);
    network.clients = if harness.has_local_clients {
        LinkModel { latency: Draw::Constant(LOCAL_LATENCY), ..LinkModel::default() }
    } else {
        client_model(&base)
    };
    for (place, change) in overrides().filter(|(_, change)| names_clients(config, change)) {
        network.clients = network.clients.with(&change_for_clients(change, place)?);
    }

    classify(&mut network, &sides)?;
    for (place, fault) in faults.iter().enumerate() {
        network.changes.push(change_of_links(fault, place)?);
    }
    Ok(network)
}

/// Returns what a fault does to the properties of links. `place` is its index in `faults`.
///
/// # Errors
/// If its latency is invalid.
pub fn change_of_links(fault: &Fault, place: usize) -> Result<ModelChange, Problem> {
    let Kind::Degrade(degrade) = &fault.kind else { return Ok(ModelChange::default()) };
    resolve_change(&degrade.network, &format!("faults[{place}].degrade.network"))
}

pub(crate) fn names_clients(config: &NetworkConfig, change: &Override) -> bool {
    let mut ends = change.between.iter().flatten().chain(&change.from).chain(&change.to);
    ends.any(|end| end == CLIENTS) && !config.zones.contains_key(CLIENTS)
}

fn change_for_clients(change: &Override, place: usize) -> Result<ModelChange, Problem> {
    let key = format!("network.overrides[{place}]");
    let has_all = change.between.iter().flatten().any(|end| end == ALL);
    if !has_all || change.from.is_some() || change.to.is_some() {
        return Err(Problem::at(key, r#"all links of clients are alike: expected `"between": ["clients", "all"]`"#));
    }

    let key = format!("{key}.network");
    if change.network.is_empty() || change.network.bandwidth.is_some() || change.network.queue.is_some() {
        return Err(Problem::at(
            key,
            "expected at least one key, but no `bandwidth` or `queue`: requests have no size",
        ));
    }
    resolve_change(&change.network, &key)
}

pub(crate) fn check_latency(latency: &Delay, key: &str) -> Result<(), Problem> {
    crate::file::delays::check(latency).map_err(|(inner, why)| Problem::at(format!("{key}.{inner}"), why))
}

fn base_model(config: &NetworkConfig) -> LinkModel {
    LinkModel {
        latency: resolve(&config.latency),
        loss: config.loss,
        duplication: config.duplication,
        corruption: config.corruption,
        order: config.order,
        bandwidth: config.bandwidth,
        queue: config.queue,
        straggle: config.straggle,
        replay: config.replay,
    }
}

fn resolve_change(change: &LinkChange, key: &str) -> Result<ModelChange, Problem> {
    if let Some(latency) = &change.latency {
        check_latency(latency, &format!("{key}.latency"))?;
    }
    Ok(ModelChange {
        latency: change.latency.as_ref().map(resolve),
        loss: change.loss,
        duplication: change.duplication,
        corruption: change.corruption,
        order: change.order,
        bandwidth: change.bandwidth,
        queue: change.queue,
        straggle: change.straggle,
        replay: change.replay,
    })
}

fn check_zones(config: &NetworkConfig, nodes: u32) -> Result<(), Problem> {
    for (name, members) in &config.zones {
        let wrong = |why: String| Err(Problem::at(format!("network.zones.{name}"), why));
        if name == ALL || name.parse::<NodeId>().is_ok() {
            return wrong(format!("`{name}` is reserved: choose another name for the zone"));
        }
        if members.is_empty() {
            return wrong("the zone is empty: expected at least one node".to_owned());
        }
        if let Some(node) = members.iter().find(|node| node.index() >= nodes as usize) {
            return wrong(format!("unknown node {node}, expected n1 to n{nodes}"));
        }
    }
    Ok(())
}

/// An override, with the nodes at both ends of its links.
struct Sides {
    from: Vec<bool>,
    to: Vec<bool>,
    both_ways: bool,
    change: ModelChange,
}

impl Sides {
    fn of(config: &NetworkConfig, place: usize, change: &Override, nodes: u32) -> Result<Sides, Problem> {
        let key = format!("network.overrides[{place}]");
        let (one, other, both_ways, keys) = match (&change.between, &change.from, &change.to) {
            (Some([one, other]), None, None) => (one, other, true, ["between[0]", "between[1]"]),
            (None, Some(from), Some(to)) => (from, to, false, ["from", "to"]),
            _ => {
                let why = "expected either `between`, or `from` and `to`";
                return Err(Problem::at(key, why));
            }
        };
        if change.network.is_empty() {
            return Err(Problem::at(format!("{key}.network"), "the object is empty: expected at least one key"));
        }
        let side = |name: &str, inner: &str| {
            members(config, name, nodes).map_err(|why| Problem::at(format!("{key}.{inner}"), why))
        };
        Ok(Sides {
            from: side(one, keys[0])?,
            to: side(other, keys[1])?,
            both_ways,
            change: resolve_change(&change.network, &format!("{key}.network"))?,
        })
    }

    fn concerns(&self, from: NodeId, to: NodeId) -> bool {
        let (from, to) = (from.index(), to.index());
        self.from[from] && self.to[to] || self.both_ways && self.from[to] && self.to[from]
    }
}

/// Returns for each node whether it belongs to `name`: a zone, a node or `all`.
pub(crate) fn members(config: &NetworkConfig, name: &str, nodes: u32) -> Result<Vec<bool>, String> {
    if let Some(zone) = config.zones.get(name) {
        return Ok(NodeId::all(nodes).map(|node| zone.contains(&node)).collect());
    }
    if name == ALL {
        return Ok(vec![true; nodes as usize]);
    }
    match name.parse::<NodeId>() {
        Ok(node) if node.index() < nodes as usize => Ok(NodeId::all(nodes).map(|other| other == node).collect()),
        Ok(node) => Err(format!("unknown node {node}, expected n1 to n{nodes}")),
        Err(_) => {
            let names: Vec<&str> = config.zones.keys().map(String::as_str).chain([ALL, "n1"]).collect();
            Err(unknown("zone", name, &names))
        }
    }
}

/// Groups nodes into classes: two nodes are in the same class if all overrides treat them alike. The model of a link
/// depends only on the classes of its two nodes. There are few classes, but there may be many nodes.
fn classify(network: &mut NetworkModel, sides: &[Sides]) -> Result<(), Problem> {
    let nodes = network.classes.len() as u32;
    let mut classes: Lookup<Vec<bool>, u32> = Lookup::new();
    let mut first_of = Vec::new();
    for node in NodeId::all(nodes) {
        let signature = sides.iter().flat_map(|side| [side.from[node.index()], side.to[node.index()]]).collect();
        let class = *classes.entry(signature).or_insert_with(|| {
            first_of.push(node);
            first_of.len() as u32 - 1
        });
        network.classes[node.index()] = class;
    }
    let count = first_of.len();
    if count * count > PAIRS_MAX {
        let why = format!("distinguish {count} classes of nodes: the limit is {}", PAIRS_MAX.isqrt());
        return Err(Problem::at("network.overrides", why));
    }
    let base = network.models[0].clone();
    let mut kinds: Lookup<Vec<bool>, u32> = Lookup::from_iter([(vec![false; sides.len()], 0)]);
    network.class_count = count as u32;
    network.kinds.clear();
    for from in &first_of {
        for to in &first_of {
            let concerned: Vec<bool> = sides.iter().map(|side| side.concerns(*from, *to)).collect();
            let next = network.models.len() as u32;
            let kind = *kinds.entry(concerned.clone()).or_insert(next);
            if kind == next {
                let changes = sides.iter().zip(&concerned).filter(|(_, concerned)| **concerned);
                network.models.push(changes.fold(base.clone(), |model, (side, _)| model.with(&side.change)));
            }
            network.kinds.push(kind);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Nanos;

    fn network(text: &str, nodes: u32) -> Result<NetworkModel, Problem> {
        resolve_network(&serde_json::from_str(text).unwrap(), &[], nodes, &Harness::default())
    }

    #[test]
    fn the_last_override_counts_key_by_key() {
        let model = network(
            r#"{
                "latency": { "constant": "1ms" },
                "zones": { "east": ["n1", "n2"], "west": ["n3"] },
                "overrides": [
                    { "between": ["east", "west"], "network": { "latency": { "constant": "50ms" }, "loss": 0.1 } },
                    { "from": "n1", "to": "west", "network": { "loss": 0 } }
                ]
            }"#,
            4,
        )
        .unwrap();
        let latency = |from, to| model.link(NodeId::new(from), NodeId::new(to)).latency.max().0 / 1_000_000;
        assert_eq!([latency(0, 1), latency(0, 2), latency(2, 1), latency(3, 2), latency(1, 2)], [1, 50, 50, 1, 50]);
        let lossy = |from, to| model.link(NodeId::new(from), NodeId::new(to)).loss.happens(0);
        assert_eq!([lossy(0, 2), lossy(2, 0), lossy(1, 2), lossy(0, 1)], [false, true, true, false]);
        assert_eq!(model.message_max(), Nanos::from_millis(50));
    }

    #[test]
    fn ten_thousand_nodes_in_two_zones_are_two_classes() {
        let west: Vec<String> = (5001..=10_000).map(|n| format!("\"n{n}\"")).collect();
        let text = format!(
            r#"{{ "zones": {{ "west": [{}] }},
                "overrides": [ {{ "between": ["all", "west"], "network": {{ "loss": 0.5 }} }} ] }}"#,
            west.join(",")
        );
        let model = network(&text, 10_000).unwrap();
        assert_eq!((model.class_count, model.models.len()), (2, 2));
    }

    #[test]
    fn what_cannot_be_is_refused_by_key() {
        for (text, key, says) in [
            (r#"{ "zones": { "n7": ["n1"] } }"#, "network.zones.n7", "is reserved"),
            (r#"{ "zones": { "east": [] } }"#, "network.zones.east", "is empty"),
            (r#"{ "zones": { "east": ["n9"] } }"#, "network.zones.east", "unknown node n9"),
            (
                r#"{ "zones": { "east": ["n1"] },
                     "overrides": [ { "between": ["eats", "n2"], "network": { "loss": 1 } } ] }"#,
                "network.overrides[0].between[0]",
                "did you mean `east`?",
            ),
            (
                r#"{ "overrides": [ { "from": "n1", "network": { "loss": 1 } } ] }"#,
                "network.overrides[0]",
                "expected either `between`",
            ),
            (
                r#"{ "overrides": [ { "from": "n1", "to": "all", "network": {} } ] }"#,
                "network.overrides[0].network",
                "the object is empty",
            ),
            (
                r#"{ "latency": { "log-normal": { "median": "5ms", "p99": "1ms" } } }"#,
                "network.latency.log-normal.p99",
                "1ms is below the median, 5ms",
            ),
            (
                r#"{ "latency": { "exponential": { "min": "5ms", "mean": "1ms" } } }"#,
                "network.latency.exponential.mean",
                "1ms is below the minimum, 5ms",
            ),
            (
                r#"{ "latency": { "pareto": { "min": "0s", "p99": "1ms" } } }"#,
                "network.latency.pareto.min",
                "0s is not allowed",
            ),
            (
                r#"{ "latency": { "normal": { "mean": "5ms", "deviation": "1ms", "max": "4ms" } } }"#,
                "network.latency.normal.max",
                "4ms is below the mean, 5ms",
            ),
        ] {
            let error = network(text, 3).unwrap_err();
            assert_eq!(error.key, key, "{text}");
            assert!(error.message.contains(says), "{text}: {}", error.message);
        }
    }
}

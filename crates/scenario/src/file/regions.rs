//! Regions: the table of round-trip times, and clients that live in zones.

use crate::file::delays::quantiles::resolve;
use crate::file::network::{ALL, names_clients};
use crate::file::scenario_file::ScenarioFile;
use crate::text::problem::Problem;
use splitbrain_core::node::{Nanos, NodeId, SortedSet, Span};
use splitbrain_core::spec::story::some_of;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::config::{LinkChange, NetworkConfig, Override};
use splitbrain_engine::network::latency::Delay;
use splitbrain_engine::network::model::{ClientZone, LinkModel, NetworkModel};

/// Returns the zones that the table names.
pub(crate) fn in_table(network: &NetworkConfig) -> SortedSet<&str> {
    network.rtt.iter().flat_map(|(zone, row)| row.keys().chain([zone])).map(String::as_str).collect()
}

/// Says that a zone does not exist.
pub(crate) fn unknown_zone(name: &str, known: &[&str]) -> String {
    match known {
        [] => format!("unknown zone `{name}`: `network.zones` has none"),
        _ => unknown("zone", name, known),
    }
}

/// Returns half of a round trip. Measured tables have a slightly different time for each direction.
fn one_way(network: &NetworkConfig, from: &str, to: &str) -> Option<Delay> {
    let entry = |row: &str, column: &str| network.rtt.get(row)?.get(column);
    let trip = entry(from, to).or(entry(to, from))?;
    Some(Delay::Uniform(Span::new(Nanos(trip.min.0 / 2), Nanos(trip.max.0 / 2))))
}

/// Returns the table as overrides. Some name zones that have only clients.
pub(crate) fn as_overrides(network: &NetworkConfig) -> Vec<Override> {
    let zones = in_table(network);
    let link = |from: &str, to: &str| {
        let network = LinkChange { latency: Some(one_way(network, from, to)?), ..LinkChange::default() };
        Some(Override { between: None, from: Some(from.to_owned()), to: Some(to.to_owned()), network })
    };
    zones.iter().flat_map(|from| zones.iter().filter_map(|to| link(from, to))).collect()
}

/// Returns the errors in the table and in the zones of the clients.
pub(crate) fn problems(file: &ScenarioFile) -> Vec<Problem> {
    let (network, workload) = (&file.network, &file.workload);
    let (table, with_nodes) = (in_table(network), Vec::from_iter(network.zones.keys().map(String::as_str)));
    let mut found = Vec::new();

    for (place, zone) in workload.zones.iter().enumerate() {
        let known = if table.is_empty() { with_nodes.clone() } else { table.iter().copied().collect() };
        if !known.contains(&zone.as_str()) {
            let why = match network.zones.contains_key(zone) {
                true => format!("`network.rtt` has no times for `{zone}`"),
                false => unknown_zone(zone, &known),
            };
            found.push(Problem::at(format!("workload.zones[{place}]"), why));
        }
    }
    if (workload.clients as usize) < workload.zones.len() {
        let why = format!("found {}, expected at least {}, one for each zone", workload.clients, workload.zones.len());
        found.push(Problem::at("workload.clients", why));
    }
    let is_for_all_clients = |links: &Override| names_clients(network, links) && links.network.latency.is_some();
    if !workload.zones.is_empty() && network.overrides.iter().any(is_for_all_clients) {
        found.push(Problem::at("workload.zones", "cannot be combined with one latency for all `clients`"));
    }

    if found.is_empty() && !table.is_empty() {
        found.extend(check_table(file, &table, &with_nodes).err().map(|why| Problem::at("network.rtt", why)));
    }
    found
}

/// Says what the table leaves unused or undefined.
pub(crate) fn warnings(ScenarioFile { network, workload, .. }: &ScenarioFile) -> Vec<String> {
    let is_unused = |zone: &&str| !network.zones.contains_key(*zone) && workload.zones.iter().all(|home| home != zone);
    let unused = in_table(network).into_iter().filter(is_unused);
    let mut warnings = Vec::from_iter(unused.map(|zone| format!("`{zone}` in `network.rtt` has no nodes or clients")));
    if !network.rtt.is_empty() && workload.zones.is_empty() {
        warnings.push("without `workload.zones`, clients reach every zone with `network.latency`".to_owned());
    }
    warnings
}

/// The table may have further zones, so that layouts can share it. A slip in a name therefore shows as a gap.
fn check_table(file: &ScenarioFile, table: &SortedSet<&str>, with_nodes: &[&str]) -> Result<(), String> {
    let network = &file.network;
    let is_used = |zone: &&str| with_nodes.contains(zone) || file.workload.zones.iter().any(|used| used == zone);
    let unused = table.iter().copied().find(|zone| !is_used(zone));
    let hint = unused.map(|zone| format!("; {}", unknown_zone(zone, with_nodes))).unwrap_or_default();

    let homes: Vec<&str> = with_nodes.iter().copied().filter(|zone| table.contains(zone)).collect();
    for node in NodeId::all(file.nodes) {
        let count = homes.iter().filter(|zone| network.zones[**zone].contains(&node)).count();
        if count != 1 {
            let zones = some_of(table.iter());
            return Err(format!(
                "`network.zones` has {node} in {count} zones of the table ({zones}), expected 1{hint}"
            ));
        }
    }

    for (from, row) in &network.rtt {
        for (to, there) in row {
            let back = network.rtt.get(to).and_then(|row| row.get(from)).unwrap_or(there);
            if there.min * 4 > back.max * 5 {
                let (there, back) = (there.min, back.max);
                return Err(format!("`{from}.{to}` is {there} and `{to}.{from}` is {back}, expected one round trip"));
            }
        }
    }

    for from in homes {
        if let Some(to) = table.iter().find(|to| **to != from && is_used(to) && one_way(network, from, to).is_none()) {
            return Err(format!("found no time between `{from}` and `{to}`, expected one for each two zones{hint}"));
        }
    }
    Ok(())
}

/// Adds the links of clients in zones to a network. Only their latency differs from that of other clients.
pub(crate) fn connect_clients(file: &ScenarioFile, model: &mut NetworkModel) -> Vec<ClientZone> {
    let network = &file.network;
    let overrides = [as_overrides(network), network.overrides.clone()].concat();
    let mut kind = |from: &dyn Fn(&String) -> bool, to: &dyn Fn(&String) -> bool| {
        let applies = |links: &&Override| match &links.between {
            Some([one, other]) => from(one) && to(other) || from(other) && to(one),
            None => links.from.as_ref().is_some_and(from) && links.to.as_ref().is_some_and(to),
        };
        let latency = overrides.iter().rev().filter(applies).find_map(|links| links.network.latency.as_ref());
        let link = LinkModel { latency: resolve(latency.unwrap_or(&network.latency)), ..model.clients.clone() };
        model.models.iter().position(|known| *known == link).unwrap_or_else(|| {
            model.models.push(link);
            model.models.len() - 1
        }) as u32
    };

    let mut zones = vec![ClientZone::default(); file.workload.zones.len()];
    for (links, zone) in zones.iter_mut().zip(&file.workload.zones) {
        for node in NodeId::all(file.nodes) {
            let has_client = |side: &String| side == ALL || side == zone;
            let has_node = |side: &String| match network.zones.get(side) {
                Some(members) => members.contains(&node),
                None => side == ALL || side.parse() == Ok(node),
            };
            links.requests.push(kind(&has_client, &has_node));
            links.replies.push(kind(&has_node, &has_client));
        }
    }

    for (links, zone) in zones.iter_mut().zip(&file.workload.zones) {
        let distance = |node: &NodeId| {
            let is_abroad = network.zones.get(zone).is_none_or(|members| !members.contains(node));
            (is_abroad, model.models[links.requests[node.index()] as usize].latency.median())
        };
        let least = NodeId::all(file.nodes).map(|node| distance(&node)).min();
        links.nearest = NodeId::all(file.nodes).filter(|node| Some(distance(node)) == least).collect();
    }
    zones
}

//! Derives simpler scenarios from a short schedule: with fewer settings, nodes and clients.
//!
//! They are lenient, because other settings can make some of the lines impossible.

use serde_json::Value;
use splitbrain_core::node::{ClientId, NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_scenario::ScenarioFile;
use std::ops::RangeInclusive;
use std::str::FromStr;

/// The maximum size of a cluster in which any node may go. In a larger one, only those without a step are tried.
const NODES_MAX: u32 = 9;

/// The values of settings that may count entries or messages.
const LIMITS: RangeInclusive<u64> = 2..=4;

/// Iterates over the variants of a schedule, with the quickest gains first. Only the disks change unless it
/// `varies_config`.
pub(super) fn variants(file: &ScenarioFile, varies_config: bool) -> impl Iterator<Item = ScenarioFile> {
    let configs = if varies_config { fewer_settings(file) } else { Vec::new() };
    let smaller = if varies_config { removable_nodes(file) } else { Vec::new() };

    // Some settings decide who votes, so they can only go together with some nodes.
    let (both, nodes) = (configs.clone(), smaller.clone());
    let both = both.into_iter().flat_map(move |file| nodes.clone().into_iter().map(move |gone| without(&file, &gone)));

    let smaller = smaller.into_iter().map(|gone| without(file, &gone));
    let all = with_immediate_disks(file).into_iter().chain(configs).chain(smaller).chain(both);
    all.chain(fewer_clients(file)).filter(move |other| other != file).map(|file| ScenarioFile { lenient: true, ..file })
}

fn lines(file: &ScenarioFile) -> &[String] {
    file.schedule.as_deref().unwrap_or_default()
}

fn verb(line: &str) -> &str {
    line.split(' ').find(|word| !word.starts_with('@')).unwrap_or_default()
}

/// Returns the schedule for disks that take no time. Syncs are needed only if the failure depends on unsynced records.
fn with_immediate_disks(file: &ScenarioFile) -> Option<ScenarioFile> {
    let mut simpler = file.clone();
    simpler.schedule.as_mut()?.retain(|line| verb(line) != "sync");
    simpler.disk.sync = Default::default();
    (simpler != *file).then_some(simpler)
}

/// Removes all keys of `config`, all but one, one, or two.
fn fewer_settings(file: &ScenarioFile) -> Vec<ScenarioFile> {
    let keys: Vec<&String> = file.config.keys().filter(|key| *key != "bugs").collect();
    let keeping = |is_kept: &dyn Fn(&String) -> bool| {
        let mut simpler = file.clone();
        simpler.config.retain(|key, _| key == "bugs" || is_kept(key));
        simpler
    };

    let mut all = vec![ScenarioFile { node_config: Default::default(), ..file.clone() }, keeping(&|_| false)];
    all.extend(keys.iter().map(|only| keeping(&|key| key == *only)));
    for (index, one) in keys.iter().enumerate() {
        all.extend(keys[index..].iter().map(|other| keeping(&|key| key != *one && key != *other)));
    }

    // A feature can take a place in a batch or a log, so without it a small limit may have to be one lower.
    let limits =
        keys.iter().filter_map(|key| Some((*key, file.config[*key].as_u64().filter(|it| LIMITS.contains(it))?)));
    for (limit, value) in limits {
        for other in keys.iter().filter(|other| **other != limit) {
            let mut simpler = keeping(&|key| key != *other);
            simpler.config.insert(limit.clone(), (value - 1).into());
            all.push(simpler);
        }
    }

    let mut distinct: Vec<ScenarioFile> = Vec::new();
    for simpler in all {
        if simpler != *file && !distinct.contains(&simpler) {
            distinct.push(simpler);
        }
    }
    distinct
}

/// Returns sets of nodes to remove: those without a step, any two, and any one. A majority changes with every second.
fn removable_nodes(file: &ScenarioFile) -> Vec<Vec<NodeId>> {
    // With fewer nodes, the damaged disks could be more than any protocol tolerates.
    let damages = |line: &String| ["empty-disk", "corrupt", "bit-rot"].contains(&verb(line)) || line.ends_with(" lie");
    if lines(file).iter().any(damages) {
        return Vec::new();
    }

    let busy: SortedSet<NodeId> = lines(file).iter().flat_map(|line| named(line)).collect();
    let idle: Vec<NodeId> = NodeId::all(file.nodes).filter(|node| !busy.contains(node)).collect();
    let mut sets: Vec<Vec<NodeId>> = (0..idle.len()).map(|first| idle[first..].to_vec()).collect();
    if file.nodes <= NODES_MAX {
        let nodes = || NodeId::all(file.nodes);
        sets.extend(
            nodes().flat_map(|one| nodes().filter(move |other| *other > one).map(move |other| vec![one, other])),
        );
        sets.extend(nodes().map(|one| vec![one]));
    }
    sets.retain(|gone| file.nodes as usize >= gone.len() + 2);
    sets
}

/// Removes nodes with all lines that name them. The later nodes move up.
fn without(file: &ScenarioFile, gone: &[NodeId]) -> ScenarioFile {
    let moved = |node: NodeId| NodeId::new((node.index() - gone.iter().filter(|gone| **gone < node).count()) as u32);
    let rename = |text: &str| {
        let stays = named(text).all(|node: NodeId| !gone.contains(&node));
        stays.then(|| renamed(text, &|word| Some(moved(word.parse().ok()?).to_string())))
    };

    let mut smaller = file.clone();
    smaller.nodes -= gone.len() as u32;
    smaller.schedule = Some(lines(file).iter().filter_map(|line| rename(line)).collect());
    smaller.config.values_mut().for_each(|value| rename_in(value, &rename));
    let of_nodes = file.node_config.iter().filter(|(node, _)| !gone.contains(node));
    smaller.node_config = of_nodes.map(|(node, keys)| (moved(*node), keys.clone())).collect();
    smaller
}

/// Renames the nodes in a setting, and removes the elements and the keys that name a removed one.
fn rename_in(value: &mut Value, rename: &dyn Fn(&str) -> Option<String>) {
    match value {
        Value::String(text) => *text = rename(text).unwrap_or_else(|| text.clone()),
        Value::Array(elements) => {
            elements.retain(|element| element.as_str().is_none_or(|text| rename(text).is_some()));
            elements.iter_mut().for_each(|element| rename_in(element, rename));
            elements.retain(|element| element.as_array().is_none_or(|inner| !inner.is_empty()));
        }
        Value::Object(keys) => {
            *keys = std::mem::take(keys).into_iter().filter_map(|(key, value)| Some((rename(&key)?, value))).collect();
            keys.values_mut().for_each(|value| rename_in(value, rename));
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Gives all requests to one client, or at least numbers the clients and their requests from 1.
fn fewer_clients(file: &ScenarioFile) -> Vec<ScenarioFile> {
    let mut requests: Vec<RequestId> = Vec::new();
    for request in lines(file).iter().flat_map(|line| named(line)) {
        if !requests.contains(&request) {
            requests.push(request);
        }
    }

    let numbered = |is_one_client: bool| {
        let (mut clients, mut names) = (Vec::<(ClientId, u32)>::new(), SortedMap::new());
        for request in &requests {
            let known = clients.iter().position(|(client, _)| is_one_client || *client == request.client);
            let index = known.unwrap_or(clients.len());
            clients.extend(known.is_none().then_some((request.client, 0)));
            clients[index].1 += 1;
            names.insert(*request, RequestId { client: ClientId::new(index as u32), sequence: clients[index].1 });
        }
        let rename =
            |line: &String| renamed(line, &|word| Some(names.get(&word.parse::<RequestId>().ok()?)?.to_string()));
        ScenarioFile { schedule: Some(lines(file).iter().map(rename).collect()), ..file.clone() }
    };
    vec![numbered(true), numbered(false)]
}

/// Returns the requests or the nodes that a line of a schedule names.
fn named<T: FromStr>(line: &str) -> impl Iterator<Item = T> {
    line.split(|c: char| !c.is_alphanumeric() && c != '#').filter_map(|word| word.parse().ok())
}

/// Replaces each word for which `rename` has another.
fn renamed(text: &str, rename: &dyn Fn(&str) -> Option<String>) -> String {
    let is_separator = |c: char| !c.is_alphanumeric() && c != '#';
    let replace = |part: &str| {
        let word = part.trim_end_matches(is_separator);
        rename(word).map_or_else(|| part.to_owned(), |new| new + &part[word.len()..])
    };
    text.split_inclusive(is_separator).map(replace).collect()
}

//! What a formula predicts: a request fails exactly if it cannot reach a quorum.

use splitbrain_core::node::{Need, NodeId};
use splitbrain_scenario::ScenarioFile;
use splitbrain_scenario::failures::{Part, PartKind};

/// The number of keys that stand for all keys of a store.
const KEYS: usize = 8;

pub struct Textbook<'c> {
    file: &'c ScenarioFile,
    parts: &'c [Part],
    /// Each request needs all quorums of one entry.
    quorums: Vec<Vec<Need>>,
    pub rule: String,
}

impl<'c> Textbook<'c> {
    /// `declared` are the quorums of the protocol, if it names any.
    pub fn new(file: &'c ScenarioFile, parts: &'c [Part], declared: &[Need], replica_sets: &[Vec<NodeId>]) -> Self {
        let majority = |nodes: &Vec<NodeId>| vec![Need::of("nodes", nodes.clone(), nodes.len() as u32 / 2 + 1)];
        if replica_sets.iter().any(|set| set.len() < file.nodes as usize) {
            let quorums = replica_sets.iter().take(KEYS).map(majority).collect();
            return Textbook { file, parts, quorums, rule: "a majority of the copies of a key".to_owned() };
        }

        let needs = if declared.is_empty() { majority(&NodeId::all(file.nodes).collect()) } else { declared.to_vec() };
        let words =
            |need: &Need| format!("{} of {} {}", need.at_least, need.nodes.len(), need.what.trim_end_matches(':'));
        let rule = needs.iter().map(words).collect::<Vec<_>>().join(" and ");
        Textbook { file, parts, quorums: vec![needs], rule }
    }

    /// Returns the share of the requests that fail in a state.
    pub fn failing(&self, state: &[usize]) -> f64 {
        self.failing_without(&[], state)
    }

    /// Returns that share if these nodes are down too.
    pub fn failing_without(&self, nodes: &[NodeId], state: &[usize]) -> f64 {
        let members = |zone: &String| self.file.network.zones.get(zone).map_or(&[][..], Vec::as_slice);
        let mut is_up: Vec<bool> = NodeId::all(self.file.nodes).map(|node| !nodes.contains(&node)).collect();
        let mut cuts = Vec::new();
        for part in state {
            match &self.parts[*part].kind {
                PartKind::Node(node) | PartKind::Disk(node) => is_up[node.index()] = false,
                PartKind::Zone(zone) => members(zone).iter().for_each(|node| is_up[node.index()] = false),
                PartKind::Link([one, other]) => cuts.extend([(one, other), (other, one)]),
            }
        }

        // A client needs a node that it can reach, and that reaches the quorums. Without cuts, any node is as good.
        let serves = |hub: NodeId, needs: &[Need]| {
            let mut reaches = is_up.clone();
            for (_, to) in cuts.iter().filter(|(from, _)| members(from).contains(&hub)) {
                members(to).iter().for_each(|node| reaches[node.index()] = false);
            }
            needs.iter().all(|need| need.missing(|node| reaches[node.index()]) == 0)
        };
        let is_served = |home: Option<&String>, needs: &[Need]| {
            let is_cut = |hub: &NodeId| cuts.iter().any(|(from, to)| Some(*from) == home && members(to).contains(hub));
            let hubs = NodeId::all(self.file.nodes).filter(|hub| is_up[hub.index()] && !is_cut(hub));
            hubs.take(if cuts.is_empty() { 1 } else { usize::MAX }).any(|hub| serves(hub, needs))
        };

        let homes = &self.file.workload.zones;
        let unserved = |entry: usize| self.quorums.iter().filter(|needs| !is_served(homes.get(entry), needs)).count();
        let entries = homes.len().max(1);
        (0..entries).map(unserved).sum::<usize>() as f64 / (entries * self.quorums.len()) as f64
    }

    /// Returns whether a state lacks a quorum in every run. The replicas of a key differ from run to run.
    pub fn lacks_quorum(&self, state: &[usize]) -> bool {
        self.quorums.len() == 1 && self.failing(state) > 0.0
    }
}

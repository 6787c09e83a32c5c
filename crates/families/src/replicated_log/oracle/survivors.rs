//! The nodes that a log needs, so that the others may stay dead.

use crate::quorum_core::majority_and_rest;
use crate::replicated_log::oracle::LogOracle;
use crate::replicated_log::{Configuration, NodeSet};
use serde::Deserialize;
use serde_json::Value;
use splitbrain_core::node::{Digest, Nanos, NodeId, Span, Stream};
use splitbrain_core::spec::oracle::OpenChange;

/// All sets of voters that the administrator has wanted or may want, with the first one. A leader may already be on its
/// way to one of them, although no disk shows that yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Wishes {
    /// Empty if something else decides on the members.
    sets: Vec<NodeSet>,
    /// Whether the voters change one at a time.
    are_single: bool,
    /// The set that it wants for good.
    last: Option<NodeSet>,
    /// Its longest pause, and that of a spare node.
    pause: Nanos,
}

impl Wishes {
    pub fn of(config: &Value) -> Option<Wishes> {
        let membership = config.get("membership").filter(|membership| !membership.is_null())?;
        let longest = |span: &Value| Span::deserialize(span).map_or(Nanos::ZERO, |span| span.max);
        let pause = longest(&membership["every"]) + longest(&config["election_timeout"]);
        let mut wishes = Wishes { sets: Vec::new(), are_single: membership["single"] == true, last: None, pause };
        wishes.add(config);

        // Without `voters`, all nodes are the first ones, and every rule asks for a majority of those.
        let first = Vec::<NodeId>::deserialize(&config["voters"]).ok().filter(|_| !wishes.sets.is_empty());
        wishes.sets.extend(first.map(NodeSet::from_iter));
        Some(wishes)
    }

    /// Adds the sets in a configuration, or in a change of one.
    pub fn add(&mut self, config: &Value) {
        let sets = Vec::<Vec<NodeId>>::deserialize(&config["membership"]["sets"]).unwrap_or_default();
        match &sets[..] {
            [] => {}
            [only] => self.last = Some(only.iter().copied().collect()),
            [..] => self.last = None,
        }
        for set in sets.into_iter().map(NodeSet::from_iter) {
            self.sets.extend((!self.sets.contains(&set)).then_some(set));
        }
    }

    /// Returns whether every configuration on the way between these sets keeps a majority.
    fn allow(&self, works: &[bool]) -> bool {
        // The voters between two sets can be any nodes of both, but no fewer than in the smaller one.
        let dead = works.iter().filter(|works| !**works).count() as u32;
        let keeps_majority = |set: &NodeSet| match self.are_single {
            true => 2 * dead < set.count(),
            false => Configuration::of(*set).is_quorum(|node| works[node.index()]),
        };
        !self.sets.is_empty() && self.sets.iter().all(keeps_majority) && 2 * dead < works.len() as u32
    }
}

impl LogOracle {
    /// Returns the configurations that may still be needed: the last committed one, and later ones in any log. For logs
    /// with independent slots, these are the configurations of all slots after the highest commit index among the nodes
    /// that work.
    fn configurations(&self, works: &[bool]) -> Vec<Configuration> {
        let all = NodeId::all(self.committed.nodes());
        if self.slots.are_used() {
            let known = all.filter(|node| works[node.index()]).map(|node| self.committed.reached(node).0).max();
            return self.slots.configurations_from(known.unwrap_or_default().next());
        }
        let open = all.flat_map(|node| self.logs.configurations(node));
        let open = open.filter(|(at, _)| *at > self.committed.last()).map(|(_, configuration)| *configuration);
        self.applied.configuration().into_iter().chain(open).collect()
    }

    pub(super) fn change_of_members(&self, works: &[bool]) -> Option<OpenChange> {
        let wishes = self.wishes.as_ref()?;
        let (wanted, present) = (Configuration::of(wishes.last?), self.applied.configuration()?);
        if wanted == present || !wanted.voters.nodes().all(|node| works[node.index()]) || !self.suffice(works) {
            return None;
        }

        let open = self.configurations(works);
        let members = wanted.voters.nodes().filter(|node| open.iter().any(|open| open.members().has(*node)));
        let committed = self.committed.last().0;
        let end = present.members().nodes().map(|node| self.logs.last(node).0).fold(committed, u64::max);
        Some(OpenChange {
            what: format!("the administrator wanted the members {wanted}, but they stayed {present}"),
            step: Digest::fingerprint(&(wanted, present)),
            pause: wishes.pause,
            committed,
            lag: members.map(|node| end.saturating_sub(self.committed.reached(node).0.0)).max().unwrap_or(0),
        })
    }

    pub(in crate::replicated_log) fn is_voter(&self, node: NodeId) -> bool {
        let all = vec![true; self.committed.nodes() as usize];
        self.committed.needs_all() || self.configurations(&all).iter().all(|configuration| configuration.votes(node))
    }

    /// Returns whether these nodes can serve clients for now. The members may later change to others.
    pub(in crate::replicated_log) fn suffice(&self, works: &[bool]) -> bool {
        // A service outside of the log decides on the members.
        if self.committed.needs_all() {
            return works.iter().all(|works| *works);
        }
        let configurations = self.configurations(works);
        let has_all = |configuration: &Configuration| configuration.members().nodes().all(|node| works[node.index()]);
        !configurations.is_empty() && configurations.iter().all(has_all) || self.suffice_for_good(works)
    }

    /// Returns whether these nodes can serve clients, whatever the members become.
    pub(in crate::replicated_log) fn suffice_for_good(&self, works: &[bool]) -> bool {
        let (configurations, is_in) = (self.configurations(works), |node: NodeId| works[node.index()]);
        if let Some(in_sync) = &self.in_sync {
            // The view service removes a dead server, so it has to be gone already.
            let has_all = |configuration: &Configuration| configuration.members().nodes().all(is_in);
            return in_sync.latest_members().is_some_and(|latest| latest.nodes().all(is_in))
                && configurations.iter().all(has_all);
        }

        let allows_changes = match &self.wishes {
            Some(wishes) => wishes.allow(works),
            None => !self.logs.members_change() && !self.slots.members_change(),
        };
        let has_quorums = match configurations.is_empty() {
            true => 2 * works.iter().filter(|works| **works).count() > works.len(),
            false => configurations.iter().all(|configuration| configuration.is_quorum(is_in)),
        };
        allows_changes && has_quorums
    }

    /// Draws a majority or more, and adds nodes until they suffice for good.
    pub(in crate::replicated_log) fn survivors(&self, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        let (mut chosen, rest) = majority_and_rest(nodes, lost, draws);
        for node in rest {
            if self.suffice_for_good(&Vec::from_iter(NodeId::all(nodes).map(|node| chosen.contains(&node)))) {
                break;
            }
            chosen.push(node);
        }
        chosen
    }
}

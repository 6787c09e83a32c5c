//! The faults `join`, `leave` and `members`.

use crate::erased::FirstMembers;
use crate::faults::declared::wish;
use crate::run::timed::TimedRun;
use serde_json::Value;
use splitbrain_core::node::{NodeId, SortedSet};

/// The members as the faults so far want them. The cluster may still be on its way there.
pub(crate) struct Membership {
    /// See [`Harness::administrator`](splitbrain_core::node::Harness::administrator).
    administrator: Option<&'static str>,
    wanted: SortedSet<NodeId>,
    /// The nodes that nothing but a fault can make members. No random target is one of them.
    pub outside: SortedSet<NodeId>,
}

impl Membership {
    pub fn new(administrator: Option<&'static str>, FirstMembers { members, outside }: FirstMembers) -> Self {
        Membership { administrator, wanted: members.into_iter().collect(), outside: outside.into_iter().collect() }
    }
}

impl TimedRun<'_> {
    pub fn join(&mut self, by: usize, nodes: &[NodeId]) {
        let wanted = self.membership.wanted.iter().chain(nodes).copied().collect();
        self.clients.learn_of(nodes);
        self.change_members(by, nodes, wanted);
    }

    pub fn leave(&mut self, by: usize, nodes: &[NodeId]) {
        let wanted = self.membership.wanted.iter().copied().filter(|member| !nodes.contains(member)).collect();
        self.change_members(by, nodes, wanted);
    }

    fn change_members(&mut self, by: usize, nodes: &[NodeId], wanted: SortedSet<NodeId>) {
        if self.membership.administrator.is_none() {
            // Clients may change the members too, so only these nodes are known.
            for &node in nodes {
                _ = match wanted.contains(&node) {
                    true => self.membership.outside.remove(&node),
                    false => self.membership.outside.insert(node),
                };
            }
            self.membership.wanted = wanted;
            self.send_request(by, nodes);
        } else if wanted != self.membership.wanted {
            self.want_members(by, &Vec::from_iter(wanted));
        }
    }

    /// Tells every node which members the administrator wants, because any of them may come to lead.
    pub fn want_members(&mut self, by: usize, members: &[NodeId]) {
        let Some(administrator) = self.membership.administrator else { return };
        let change = Value::Object(wish(administrator, members)).to_string();
        let names = Vec::from_iter(members.iter().map(NodeId::to_string)).join(",");

        if let Err(why) = self.nodes.check_change(&change) {
            let text = format!("the members cannot become {{{names}}}: {why}");
            return self.cluster.narrate(|chronicle, now| chronicle.strikes(now, text));
        }
        let all = NodeId::all(self.setup.nodes);
        let unaware: Vec<NodeId> = all.filter(|node| self.nodes.would_change(*node, &change)).collect();
        if unaware.is_empty() {
            return;
        }

        self.clients.learn_of(members);
        self.membership.wanted = members.iter().copied().collect();
        self.membership.outside = NodeId::all(self.members).filter(|node| !members.contains(node)).collect();

        let text = format!("the administrator wants the members {{{names}}}");
        self.cluster.narrate(|chronicle, now| chronicle.strikes(now, text));
        for node in unaware {
            self.nodes.configure(node, &change, &mut self.cluster);
        }
        self.transport.effective.push(by);
    }
}

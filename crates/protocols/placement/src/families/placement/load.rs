//! The workload: lookups of keys, surveys of all keys, and an administrator who adds and removes nodes.

use crate::families::placement::{Answer, Op, Placement, Said};
use splitbrain_core::node::{ClientId, NodeId, SortedSet, Stream};
use splitbrain_core::spec::family::{Generator, ReadBack};
use splitbrain_families::store::Key;
/// The names of the operations. [`Lookups`] receives an index into this list.
pub(super) const OPERATIONS: &[&str] = &["lookup", "survey", "join", "leave"];

/// The minimum number of members that the administrator leaves in the cluster.
const MEMBERS_MIN: usize = 2;

/// Draws operations, based on what clients have learned about the cluster from earlier answers.
///
/// The administrator removes nodes that are known to be members. It adds nodes that it has removed before, or that a
/// survey listed as non-members. If no such node is known, a key is looked up instead.
///
/// While a change of a node is in progress, the node gets no second one. Otherwise, a repeated request to remove it
/// could arrive after another administrator has added it again.
#[derive(Clone, Debug)]
pub struct Lookups {
    keys: u32,
    members: SortedSet<NodeId>,
    outside: SortedSet<NodeId>,
    changing: SortedSet<NodeId>,
    /// Whether a change has ended that no final survey has shown yet.
    has_changed: bool,
}

/// Draws a node from the set and removes it.
fn take(nodes: &mut SortedSet<NodeId>, draws: &mut Stream) -> NodeId {
    let place = draws.below(nodes.len() as u64) as usize;
    let node = *nodes.iter().nth(place).expect("a place below their number");
    nodes.remove(&node);
    node
}

/// Returns the owners in a survey. It has many keys and few owners, so a small table catches most repetitions.
fn without_most_repeats(owners: &[Option<NodeId>]) -> Vec<NodeId> {
    let (mut recent, mut nodes) = ([usize::MAX; 64], Vec::new());
    for owner in owners {
        if let Some(node) = owner
            && recent[node.index() % 64] != node.index()
        {
            recent[node.index() % 64] = node.index();
            nodes.push(*node);
        }
    }
    nodes
}

impl Generator<Placement> for Lookups {
    fn new(keys: u32) -> Self {
        Lookups {
            keys,
            members: SortedSet::new(),
            outside: SortedSet::new(),
            changing: SortedSet::new(),
            has_changed: false,
        }
    }

    fn draw(&mut self, kind: usize, _client: ClientId, draws: &mut Stream) -> Op {
        match OPERATIONS[kind] {
            "survey" => Op::Survey,
            "join" if !self.outside.is_empty() => {
                let node = take(&mut self.outside, draws);
                self.changing.insert(node);
                Op::Join(node)
            }
            "leave" if self.members.len() > MEMBERS_MIN => {
                let node = take(&mut self.members, draws);
                self.changing.insert(node);
                Op::Leave(node)
            }
            _ => Op::Lookup(Key(draws.below(u64::from(self.keys)) as u32)),
        }
    }

    /// All survivors have the same view by now, so one survey shows all changes.
    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Op>> {
        let has_changed = std::mem::take(&mut self.has_changed);
        if has_changed { vec![ReadBack::anywhere(Op::Survey)] } else { Vec::new() }
    }

    /// A node whose change has an unknown result is treated as removed. A survey will show the truth.
    fn learn(&mut self, op: &Op, reply: Option<&Answer>) {
        match (op, reply.is_some()) {
            (Op::Join(node), true) => self.settle(*node, true),
            (Op::Leave(node), _) | (Op::Join(node), false) => self.settle(*node, false),
            (Op::Lookup(_) | Op::Survey, _) => {}
        }
        let Some(answer) = reply else { return };
        let (members, strangers): (Vec<NodeId>, &[NodeId]) = match &answer.said {
            Said::Replicas(replicas) => (replicas.clone(), &[]),
            Said::Owners { owners, outside } if self.knows_all_up_to(owners) => (Vec::new(), outside),
            Said::Owners { owners, outside } => (without_most_repeats(owners), outside),
            Said::Changed => (Vec::new(), &[]),
        };
        // An answer about a node that was changed in the meantime may be out of date.
        let open = |node: &NodeId| !self.changing.contains(node);
        self.members.extend(members.iter().copied().filter(open).filter(|node| !self.outside.contains(node)));
        self.outside.extend(strangers.iter().copied().filter(open).filter(|node| !self.members.contains(node)));
    }
}

impl Lookups {
    /// Returns whether every node up to the highest owner is known. Such a survey names no new member.
    fn knows_all_up_to(&self, owners: &[Option<NodeId>]) -> bool {
        let highest = owners.iter().fold(0, |highest, owner| highest.max(owner.unwrap_or_default().index() as u32));
        let sets = [&self.members, &self.outside, &self.changing];
        (0..=highest).all(|node| sets.iter().any(|set| set.contains(&NodeId::new(node))))
    }

    fn settle(&mut self, node: NodeId, member: bool) {
        self.has_changed = true;
        self.changing.remove(&node);
        if member {
            self.members.insert(node)
        } else {
            self.outside.insert(node)
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::families::placement::View;
    use splitbrain_core::node::Purpose;

    #[test]
    fn an_administrator_removes_whom_it_knows_and_lets_them_back() {
        let mut draws = Stream::new(1, Purpose::Client, 0);
        let mut load = Lookups::new(8);
        let [survey, join, leave] = [1, 2, 3];
        let mut draw = |load: &mut Lookups, kind| load.draw(kind, ClientId::new(0), &mut draws);
        assert!(matches!(draw(&mut load, join), Op::Lookup(_)), "nobody is known");
        assert!(matches!(draw(&mut load, leave), Op::Lookup(_)), "nobody is known");
        assert_eq!(draw(&mut load, survey), Op::Survey);
        let said = Said::Replicas(NodeId::all(3).collect());
        load.learn(&Op::Survey, Some(&Answer { view: View::default(), said: said.clone() }));
        let Op::Leave(node) = draw(&mut load, leave) else { panic!("three are known") };
        load.learn(&Op::Survey, Some(&Answer { view: View::default(), said }));
        assert!(matches!(draw(&mut load, leave), Op::Lookup(_)), "two must stay");
        assert!(matches!(draw(&mut load, join), Op::Lookup(_)), "the one outside is still on its way there");
        load.learn(&Op::Leave(node), None);
        assert_eq!(draw(&mut load, join), Op::Join(node));
        assert!(matches!(draw(&mut load, join), Op::Lookup(_)), "nobody is outside");
        load.learn(&Op::Join(node), Some(&Answer { view: View::default(), said: Said::Changed }));
        assert!(matches!(draw(&mut load, leave), Op::Leave(_)), "three are in again");
    }
}

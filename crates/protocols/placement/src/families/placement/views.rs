//! The view of every node, built from its records on disk, and the reasons for membership changes.

use crate::families::placement::{Op, Standing, Status, View};
use splitbrain_core::node::{Digest, NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};

/// The views of all nodes, and the changes that were requested and ordered.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Views {
    /// The view of each node.
    known: Vec<View>,
    /// For each view, the sum of the fingerprints of its entries. Two views with different sums are different.
    prints: Vec<u64>,
    /// Whether each node is a member at the start of the run.
    initially: Vec<bool>,
    /// All changes that were ordered for each node.
    ordered: SortedMap<NodeId, SortedSet<Standing>>,
    /// The changes that administrators have requested.
    wanted: SortedSet<(NodeId, Status)>,
    /// Whether members that are silent for too long are removed.
    evicts: bool,
}

fn print(about: NodeId, standing: Standing) -> u64 {
    Digest::fingerprint(&(about, standing))
}

impl Views {
    pub fn new(nodes: u32) -> Self {
        Views {
            known: vec![View::default(); nodes as usize],
            prints: vec![0; nodes as usize],
            initially: vec![true; nodes as usize],
            ordered: SortedMap::new(),
            wanted: SortedSet::new(),
            evicts: false,
        }
    }

    pub fn begins(&mut self, node: NodeId, member: bool, evicts: bool) {
        self.evicts = evicts;
        self.initially[node.index()] = member;
    }

    pub fn asked(&mut self, op: &Op) {
        match op {
            Op::Join(node) => self.wanted.insert((*node, Status::In)),
            Op::Leave(node) => self.wanted.insert((*node, Status::Left)),
            Op::Lookup(_) | Op::Survey => false,
        };
    }

    /// Returns the view on the node's disk.
    pub fn of(&self, node: NodeId) -> &View {
        &self.known[node.index()]
    }

    /// Returns the members in a view.
    pub fn members(&self, view: &View) -> Vec<NodeId> {
        let all = NodeId::all(self.initially.len() as u32);
        all.filter(|node| view.has(*node, self.initially[node.index()])).collect()
    }

    /// Returns whether a view has any members.
    pub fn has_members(&self, view: &View) -> bool {
        NodeId::all(self.initially.len() as u32).any(|node| view.has(node, self.initially[node.index()]))
    }

    /// Checks a change that a node orders. It must be the next one that the node can know of, and there must be a
    /// reason for it.
    pub fn ordered(&mut self, node: NodeId, about: NodeId, standing: Standing) -> Result<(), Evidence> {
        self.ordered.entry(about).or_default().insert(standing);
        let before = self.of(node).standing(about);
        let next = before.map_or(0, |before| before.incarnation) + 1;
        if standing.incarnation != next {
            return Err(evidence!(
                "wrong-number",
                "{node} changed {about} to `{standing}`, but the next change of that node has the number {next}"
            ));
        }
        let comes_back = node == about && before.is_some_and(|before| before.status == Status::Evicted);
        let cause = match standing.status {
            Status::In => comes_back || self.wanted.contains(&(about, Status::In)),
            Status::Left => self.wanted.contains(&(about, Status::Left)),
            Status::Evicted => self.evicts && node != about,
        };
        if cause {
            Ok(())
        } else {
            Err(evidence!("no-cause", "{node} changed {about} to `{standing}` without a request or another cause"))
        }
    }

    /// Checks that a change which a node has learned of was ordered by some node.
    pub fn heard(&self, node: NodeId, about: NodeId, standing: Standing) -> Result<(), Evidence> {
        if self.ordered.get(&about).is_some_and(|ordered| ordered.contains(&standing)) {
            return Ok(());
        }
        Err(evidence!("wrong-change", "{node} stored that {about} is `{standing}`, but no node has made that change"))
    }

    /// Adds a change to a node's view, and checks that it is newer than what the node knew.
    pub fn grows(&mut self, node: NodeId, about: NodeId, standing: Standing) -> Result<(), Evidence> {
        let before = self.of(node).standing(about);
        if before.is_some_and(|before| before >= standing) {
            let before = before.expect("there is one");
            return Err(evidence!(
                "wrong-change",
                "{node} stored that {about} is `{standing}`, but it already knew the later change `{before}`"
            ));
        }
        self.holds(node, about, standing);
        Ok(())
    }

    /// Clears a node's view, because its disk has lost records.
    pub fn lost(&mut self, node: NodeId) {
        (self.known[node.index()], self.prints[node.index()]) = (View::default(), 0);
    }

    /// Adds an entry to a node's view without checking it.
    pub fn holds(&mut self, node: NodeId, about: NodeId, standing: Standing) {
        let before = self.known[node.index()].0.insert(about, standing);
        let gone = before.map_or(0, |before| print(about, before));
        let sum = &mut self.prints[node.index()];
        *sum = sum.wrapping_sub(gone).wrapping_add(print(about, standing));
    }

    /// Counts the entries in the survivors' views that are older than the newest entry of any survivor.
    pub fn missing(&self, survivors: &[bool]) -> u64 {
        let within = || NodeId::all(survivors.len() as u32).filter(|node| survivors[node.index()]);
        let mut newest: SortedMap<NodeId, Standing> = SortedMap::new();
        for (about, standing) in within().flat_map(|node| &self.known[node.index()].0) {
            let most = newest.entry(*about).or_insert(*standing);
            *most = (*most).max(*standing);
        }
        let lacks = |node: NodeId| {
            let view = &self.known[node.index()].0;
            newest.iter().filter(|(about, standing)| view.get(about) != Some(standing)).count() as u64
        };
        within().map(lacks).sum()
    }

    /// Returns the first survivor, and another one whose view differs from its own.
    fn differing(&self, survivors: &[bool]) -> Option<(usize, Option<usize>)> {
        let first = survivors.iter().position(|survives| *survives)?;
        let print = self.prints[first];
        Some((first, self.prints.iter().zip(survivors).position(|(other, survives)| *other != print && *survives)))
    }

    /// Returns a survivor that the view of `viewer` considers dead.
    fn evicted(&self, viewer: usize, survivors: &[bool]) -> Option<NodeId> {
        let mut entries = self.known[viewer].0.iter();
        let evicted = entries.find(|(node, standing)| survivors[node.index()] && standing.status == Status::Evicted);
        evicted.map(|(node, _)| *node)
    }

    /// Returns whether all survivors have the same view and none of them is considered dead.
    pub fn is_at_rest(&self, survivors: &[bool]) -> bool {
        let differing = self.differing(survivors);
        differing.is_none_or(|(first, other)| other.is_none() && self.evicted(first, survivors).is_none())
    }

    /// Checks the same.
    pub fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        let Some((first, other)) = self.differing(survivors) else { return Ok(()) };
        if let Some(other) = other {
            let [first, other] = [first, other].map(|node| NodeId::new(node as u32));
            return Err(phrase!("{first} has the view {}, but {other} has {}", self.of(first), self.of(other)));
        }
        match self.evicted(first, survivors) {
            Some(node) => Err(phrase!("all nodes consider {node} dead, although it is up")),
            None => Ok(()),
        }
    }
}

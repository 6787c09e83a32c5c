//! The dependency graph. An edge means that one transaction must have come before another.
//!
//! In addition to transactions, the graph contains *joints*. A joint replaces many edges at once: every node with an
//! edge to the joint precedes all nodes that the joint leads to. The edge into a joint has length 0, and the edge out
//! of it carries the label.

use super::anomaly::Scope;

/// The second transaction overwrote a write of the first.
pub(super) const WW: u8 = 1;
/// The second transaction read a write of the first.
pub(super) const WR: u8 = 2;
/// The first transaction read a version without a write of the second.
pub(super) const RW: u8 = 4;
/// One process ran both transactions, in this order.
pub(super) const PROCESS: u8 = 8;
/// The first transaction ended before the second began.
pub(super) const REALTIME: u8 = 16;
/// An edge into a joint of anti-dependencies.
pub(super) const JOINT: u8 = 32;
/// An edge into a joint of real time.
pub(super) const TIME_JOINT: u8 = 64;

/// The meaning of an edge for a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    /// A dependency, or an order of time.
    Depends,
    /// An anti-dependency.
    Misses,
    /// An edge into a joint, which is only a part of an edge between transactions.
    Joint,
}

/// The edges that a search may use, and their meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Walk {
    /// The labels that make an edge a dependency.
    pub depends: u8,
    /// Whether the search may use anti-dependencies.
    misses: bool,
    joints: u8,
}

impl Walk {
    fn new(data: u8, misses: bool, scope: Scope) -> Self {
        let (order, joints) = match scope {
            Scope::Data => (0, JOINT),
            Scope::Process => (PROCESS, JOINT),
            Scope::Realtime => (PROCESS | REALTIME, JOINT | TIME_JOINT),
        };
        Walk { depends: data | order, misses, joints }
    }

    /// Uses overwrites and the order of the scope.
    pub fn writes(scope: Scope) -> Self {
        Walk::new(WW, false, scope)
    }

    /// Uses dependencies and the order of the scope.
    pub fn dependencies(scope: Scope) -> Self {
        Walk::new(WW | WR, false, scope)
    }

    /// Uses dependencies, anti-dependencies and the order of the scope.
    pub fn all(scope: Scope) -> Self {
        Walk::new(WW | WR, true, scope)
    }

    #[inline]
    pub fn class(self, label: u8) -> Option<Class> {
        if label & self.depends != 0 {
            Some(Class::Depends)
        } else if self.misses && label & RW != 0 {
            Some(Class::Misses)
        } else if label & self.joints != 0 {
            Some(Class::Joint)
        } else {
            None
        }
    }
}

/// Edges are most of the memory of a long history's check, so they have no padding.
#[derive(Clone, Copy)]
#[repr(C, packed)]
pub(super) struct Edge {
    pub to: u32,
    pub label: u8,
}

/// A graph that stores the edges of each node in a row, sorted by their target.
pub(super) struct Graph {
    starts: Vec<u32>,
    edges: Vec<Edge>,
}

impl Graph {
    pub fn nodes(&self) -> u32 {
        self.starts.len() as u32 - 1
    }

    pub fn edges(&self) -> usize {
        self.edges.len()
    }

    #[inline]
    pub fn row(&self, node: u32) -> &[Edge] {
        &self.edges[self.starts[node as usize] as usize..self.starts[node as usize + 1] as usize]
    }

    /// Returns all labels of the edge from one node to another; 0 if there is no edge.
    pub fn label(&self, from: u32, to: u32) -> u8 {
        let row = self.row(from);
        row.binary_search_by_key(&to, |edge| edge.to).map_or(0, |place| row[place].label)
    }

    /// Returns the components whose nodes can reach each other over the edges of a walk.
    pub fn components(&self, walk: Walk) -> Components {
        tarjan(self.nodes(), |node, cursor| {
            let rest = self.row(node)[*cursor as usize..].iter();
            for edge in rest {
                *cursor += 1;
                if walk.class(edge.label).is_some() {
                    return Some(edge.to);
                }
            }
            None
        })
    }

    /// Returns the components if no two anti-dependencies may be adjacent. Each node appears twice: as `2 * node`, and
    /// as `2 * node + 1` for paths that reach it over an anti-dependency.
    pub fn alternating(&self, walk: Walk) -> Components {
        tarjan(2 * self.nodes(), |place, cursor| {
            let (node, missed) = (place / 2, place % 2);
            let rest = self.row(node)[*cursor as usize..].iter();
            for edge in rest {
                *cursor += 1;
                let next = match walk.class(edge.label) {
                    Some(Class::Depends) => Some(2 * edge.to),
                    Some(Class::Misses) if missed == 0 => Some(2 * edge.to + 1),
                    Some(Class::Joint) => Some(2 * edge.to + missed),
                    Some(Class::Misses) | None => None,
                };
                if next.is_some() {
                    return next;
                }
            }
            None
        })
    }
}

/// Receives the edges of a graph, in any order.
pub(super) struct Draft {
    /// For each node, first the number of its edges, and then the index behind the next one.
    ends: Vec<u32>,
    /// `None` while the edges are counted.
    edges: Option<Vec<Edge>>,
}

impl Draft {
    /// Adds an edge. Ignores edges from a node to itself.
    #[inline]
    pub fn edge(&mut self, from: u32, to: u32, label: u8) {
        if from == to {
            return;
        }
        let from = from as usize;
        match &mut self.edges {
            None => {
                if from >= self.ends.len() {
                    self.ends.resize(from + 1, 0);
                }
                self.ends[from] += 1;
            }
            Some(edges) => {
                self.ends[from] -= 1;
                edges[self.ends[from] as usize] = Edge { to, label };
            }
        }
    }
}

impl Graph {
    /// Builds the graph whose edges `draw` adds. It returns the number of nodes, and runs twice: to count the edges of
    /// each node, and to put them into its row. Edges between the same two nodes are merged.
    pub fn drawn(draw: &mut dyn FnMut(&mut Draft) -> u32) -> Graph {
        let mut draft = Draft { ends: Vec::new(), edges: None };
        let nodes = draw(&mut draft) as usize;
        draft.ends.resize(nodes + 1, 0);
        for node in 0..nodes {
            draft.ends[node + 1] += draft.ends[node];
        }
        draft.edges = Some(vec![Edge { to: 0, label: 0 }; draft.ends[nodes] as usize]);
        draw(&mut draft);

        let (mut starts, mut edges, mut kept) = (draft.ends, draft.edges.unwrap_or_default(), 0);
        for node in 0..nodes {
            let (row, first) = (starts[node] as usize..starts[node + 1] as usize, kept);
            edges[row.clone()].sort_unstable_by_key(|edge| edge.to);
            for place in row {
                let edge = edges[place];
                if kept > first && edges[kept - 1].to == edge.to {
                    edges[kept - 1].label |= edge.label;
                } else {
                    edges[kept] = edge;
                    kept += 1;
                }
            }
            starts[node] = first as u32;
        }
        starts[nodes] = kept as u32;
        edges.truncate(kept);
        edges.shrink_to_fit();
        Graph { starts, edges }
    }
}

/// The strongly connected components of a graph.
pub(super) struct Components {
    /// The component of each node, or [`ALONE`] if it is on no cycle. It is empty if there is no cycle at all.
    of: Vec<u32>,
}

impl Components {
    /// Returns whether a node is on a cycle.
    pub fn cyclic(&self, node: u32) -> bool {
        self.any() && self.of[node as usize] != ALONE
    }

    /// Returns whether two nodes are in the same component.
    pub fn together(&self, one: u32, other: u32) -> bool {
        one == other || self.cyclic(one) && self.of[one as usize] == self.of[other as usize]
    }

    /// Returns whether there is any cycle.
    pub fn any(&self) -> bool {
        !self.of.is_empty()
    }
}

const UNSEEN: u32 = 0;
const ALONE: u32 = u32::MAX;

/// Runs Tarjan's algorithm with one number per node (Pearce 2016). An open node has the lowest rank that it reaches,
/// and a finished one its component, which is above all ranks. The stack is explicit, because a long history would
/// overflow that of a thread. `next` returns the successors of a node one by one, and advances the cursor.
fn tarjan(nodes: u32, mut next: impl FnMut(u32, &mut u32) -> Option<u32>) -> Components {
    let mut of = vec![UNSEEN; nodes as usize];
    let (mut rank, mut component) = (UNSEEN, ALONE);
    // The visited nodes whose component is still open, and the path with the cursor and the rank of each node.
    let mut open: Vec<u32> = Vec::new();
    let mut path: Vec<(u32, u32, u32)> = Vec::new();

    // Most edges lead to later nodes, so paths stay short if those come first.
    for root in (0..nodes).rev() {
        let mut entered = Some(root).filter(|root| of[*root as usize] == UNSEEN);
        loop {
            if let Some(node) = entered.take() {
                rank += 1;
                of[node as usize] = rank;
                path.push((node, 0, rank));
            }
            let Some((node, cursor, own)) = path.last_mut() else { break };
            let (here, own) = (*node as usize, *own);

            if let Some(there) = next(*node, cursor) {
                match of[there as usize] {
                    UNSEEN => entered = Some(there),
                    reached => of[here] = of[here].min(reached),
                }
                continue;
            }

            path.pop();
            if let Some((parent, ..)) = path.last().filter(|_| of[here] < own) {
                of[*parent as usize] = of[*parent as usize].min(of[here]);
                open.push(here as u32);
                continue;
            }

            let others = open.iter().rev().take_while(|other| of[**other as usize] >= own).count();
            component -= u32::from(others > 0);
            of[here] = if others > 0 { component } else { ALONE };
            open.drain(open.len() - others..).for_each(|other| of[other as usize] = component);
        }
    }
    Components { of: if component == ALONE { Vec::new() } else { of } }
}

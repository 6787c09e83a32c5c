//! Finds a weakly fair cycle in a component: one that takes each action, or passes a state in which it is impossible.

use crate::liveness::graph::{Edge, Graph, Target};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The actions that a cycle still owes.
struct Owed(BTreeSet<u128>);

impl Owed {
    /// A cycle through a state owes at most the actions that are possible there.
    fn at(graph: &mut Graph, state: u32) -> Self {
        Owed(graph.edges(state).iter().map(|edge| graph.action(edge.transition)).collect())
    }

    /// Passes a state with these edges.
    fn pass(&mut self, graph: &Graph, edges: &[Edge]) {
        let possible: BTreeSet<u128> = edges.iter().map(|edge| graph.action(edge.transition)).collect();
        self.0.retain(|action| possible.contains(action));
    }
}

/// Returns the target of an edge if it is in the component.
fn inside(component: &[u32], edge: &Edge) -> Option<u32> {
    let Target::Waiting(state) = edge.target else { return None };
    component.binary_search(&state).is_ok().then_some(state)
}

/// Returns whether an execution can stay in a component forever and still be fair. A step to the bound of the search
/// is possible like any other, so it prevents this.
pub(super) fn is_fair(graph: &mut Graph, component: &[u32]) -> bool {
    if let [state] = component {
        return graph.edges(*state).iter().all(|edge| edge.target == Target::Waiting(*state));
    }

    let mut owed = Owed::at(graph, component[0]);
    for state in component {
        let edges = graph.edges(*state);
        owed.pass(graph, &edges);
        for edge in edges.iter().filter(|edge| inside(component, edge).is_some()) {
            owed.0.remove(&graph.action(edge.transition));
        }
    }
    owed.0.is_empty()
}

/// Returns the transitions of a fair cycle through the first state of a fair component.
pub(super) fn through(graph: &mut Graph, component: &[u32]) -> Vec<u32> {
    let (mut state, mut cycle) = (component[0], Vec::new());
    let mut owed = Owed::at(graph, state);

    while !owed.0.is_empty() || state != component[0] {
        let is_useful = |graph: &mut Graph, edge: &Edge, target: u32| match owed.0.first() {
            None => target == component[0],
            Some(_) if owed.0.contains(&graph.action(edge.transition)) => true,
            Some(_) => !owed.0.is_subset(&Owed::at(graph, target).0),
        };
        for (transition, target) in shortest_path(graph, component, state, &is_useful) {
            owed.0.remove(&graph.action(transition));
            let edges = graph.edges(target);
            owed.pass(graph, &edges);
            cycle.push(transition);
            state = target;
        }
    }
    cycle
}

/// Returns the transitions and their targets on a shortest path that ends with a useful edge.
fn shortest_path(
    graph: &mut Graph,
    component: &[u32],
    start: u32,
    is_useful: &dyn Fn(&mut Graph, &Edge, u32) -> bool,
) -> Vec<(u32, u32)> {
    let (mut origins, mut queue) = (BTreeMap::new(), VecDeque::from([start]));
    loop {
        let mut state = queue.pop_front().expect("a fair component has an edge for everything that a cycle owes");
        for edge in graph.edges(state) {
            let Some(target) = inside(component, &edge) else { continue };
            if is_useful(graph, &edge, target) {
                let mut path = vec![(edge.transition, target)];
                while let Some((parent, transition)) = origins.get(&state).copied() {
                    path.push((transition, state));
                    state = parent;
                }
                path.reverse();
                return path;
            }
            if target != start && !origins.contains_key(&target) {
                origins.insert(target, (state, edge.transition));
                queue.push_back(target);
            }
        }
    }
}

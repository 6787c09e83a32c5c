//! Finds the strongly connected components of the graph (Tarjan 1972), without recursion.

use crate::learner::Stop;
use crate::liveness::graph::{Graph, Target};

/// The waiting states, sorted by component. Steps lead only to the same component or to an earlier one.
#[derive(Default)]
pub(super) struct Components {
    states: Vec<u32>,
    ends: Vec<u32>,
}

const UNVISITED: u32 = 0;
const FINISHED: u32 = u32::MAX;

/// A state on the path of the depth-first search.
struct Frame {
    state: u32,
    /// The lowest position on the stack that is reachable from the state.
    lowest: u32,
    successors: Vec<u32>,
}

impl Components {
    /// `count` is higher than the number of every state.
    pub fn of(graph: &mut Graph, count: u32) -> Result<Self, Stop> {
        let mut components = Components::default();
        // For each state on the stack, its position from 1.
        let mut positions = vec![UNVISITED; count as usize];
        let (mut stack, mut path): (Vec<u32>, Vec<Frame>) = (Vec::new(), Vec::new());

        let mut roots = graph.waiting.clone();
        while !path.is_empty() || !roots.is_empty() {
            let successors_left = path.last_mut().map_or(&mut roots, |top| &mut top.successors);
            match successors_left.pop() {
                Some(state) if positions[state as usize] == UNVISITED => {
                    graph.check_interrupt()?;
                    stack.push(state);
                    positions[state as usize] = stack.len() as u32;
                    path.push(Frame { state, lowest: stack.len() as u32, successors: successors(graph, state) });
                }
                Some(state) => lower(&mut path, positions[state as usize]),
                None => {
                    let Frame { state, lowest, .. } = path.pop().expect("only a frame runs out of successors");
                    if lowest == positions[state as usize] {
                        components.add(&mut stack, lowest as usize - 1, &mut positions);
                    } else {
                        lower(&mut path, lowest);
                    }
                }
            }
        }
        Ok(components)
    }

    /// Moves the stack from `start` on to a new component.
    fn add(&mut self, stack: &mut Vec<u32>, start: usize, positions: &mut [u32]) {
        stack[start..].sort_unstable();
        for state in stack.drain(start..) {
            positions[state as usize] = FINISHED;
            self.states.push(state);
        }
        self.ends.push(self.states.len() as u32);
    }

    /// Iterates over the components. The states of each are in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = &[u32]> {
        let starts = [&0].into_iter().chain(&self.ends);
        starts.zip(&self.ends).map(|(start, end)| &self.states[*start as usize..*end as usize])
    }
}

fn lower(path: &mut [Frame], position: u32) {
    if let Some(top) = path.last_mut() {
        top.lowest = top.lowest.min(position);
    }
}

fn successors(graph: &mut Graph, state: u32) -> Vec<u32> {
    let mut successors = Vec::new();
    for edge in graph.edges(state) {
        if let Target::Waiting(next) = edge.target
            && next != state
        {
            successors.push(next);
        }
    }
    successors
}

//! An acyclic graph with a topological order that follows its changes (Marchetti-Spaccamela, Nanni & Rohnert 1996).

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The statement that the first node is before the second: a literal of a clause, or an edge.
pub type Before = (u32, u32);

const FORWARD: usize = 0;
const BACKWARD: usize = 1;

pub(super) struct Dag {
    /// For each direction and node, its neighbours, each with the number of the edge.
    rows: [Vec<Vec<(u32, u32)>>; 2],
    pub position: Vec<u32>,
    order: Vec<u32>,
    /// For each node, the last search that has reached it, from which node, and over which edge.
    reached: Vec<(u64, u32, u32)>,
    search: u64,
    /// One row of bits per node, with the nodes that it reached at the last call of [`Dag::close`].
    closure: Vec<u64>,
    /// The amount of work so far.
    pub steps: u64,
}

impl Dag {
    pub fn new(nodes: usize) -> Self {
        Dag {
            rows: [vec![Vec::new(); nodes], vec![Vec::new(); nodes]],
            position: (0..nodes as u32).collect(),
            order: (0..nodes as u32).collect(),
            reached: vec![(0, 0, 0); nodes],
            search: 0,
            closure: Vec::new(),
            steps: 0,
        }
    }

    pub fn holds(&self, (first, second): Before) -> bool {
        self.position[first as usize] < self.position[second as usize]
    }

    /// Sorts the nodes so that these edges lead forward, except for some on cycles. If there is a choice, the node with
    /// the lowest hint comes first.
    pub fn sort(&mut self, edges: impl Iterator<Item = Before>, hints: &[u32]) {
        let (mut after, mut waits) = (vec![Vec::new(); hints.len()], vec![0_i64; hints.len()]);
        for (first, second) in edges {
            after[first as usize].push(second);
            waits[second as usize] += 1;
            self.steps += 4;
        }
        let rank = |node: u32| Reverse((hints[node as usize], node));
        let mut all = std::mem::take(&mut self.order);
        all.sort_by_key(|node| rank(*node));
        let mut ready: BinaryHeap<_> =
            all.iter().copied().filter(|node| waits[*node as usize] == 0).map(rank).collect();
        while let Some(node) = ready.pop().map(|Reverse((_, node))| node).or_else(|| all.pop()) {
            if std::mem::replace(&mut waits[node as usize], -1) < 0 {
                continue;
            }
            self.position[node as usize] = self.order.len() as u32;
            self.order.push(node);
            for next in &after[node as usize] {
                waits[*next as usize] -= 1;
                ready.extend((waits[*next as usize] == 0).then(|| rank(*next)));
            }
        }
    }

    /// Returns the nodes that `from` reaches without passing the position of `to`. Stops if it reaches `to`.
    fn explore(&mut self, direction: usize, from: u32, to: u32) -> Vec<u32> {
        self.search += 1;
        let (mut found, mut done) = (vec![from], 0);
        self.reached[from as usize].0 = self.search;
        while done < found.len() && self.reached[to as usize].0 != self.search {
            let node = found[done];
            done += 1;
            for &(next, edge) in &self.rows[direction][node as usize] {
                self.steps += 1;
                let is_beyond = self.holds(if direction == FORWARD { (to, next) } else { (next, to) });
                if !is_beyond && self.reached[next as usize].0 != self.search {
                    self.reached[next as usize] = (self.search, node, edge);
                    found.push(next);
                }
            }
        }
        found
    }

    /// Returns the edges with which a new edge would form a cycle, or `None` if it forms none. The list is empty if
    /// the closure shows the cycle.
    pub fn refute(&mut self, (first, second): Before) -> Option<Vec<u32>> {
        self.steps += 1;
        if self.holds((first, second)) {
            return None;
        }
        if self.reaches(second, first) {
            return Some(Vec::new());
        }
        self.explore(FORWARD, second, first);
        let back = std::iter::successors(Some(first), |node| Some(self.reached[*node as usize].1));
        let path = back.take_while(|node| *node != second).map(|node| self.reached[node as usize].2);
        (self.reached[first as usize].0 == self.search).then(|| path.collect())
    }

    /// Adds an edge that forms no cycle. If it leads backward, the smaller of the two affected groups of nodes moves.
    pub fn add(&mut self, (first, second): Before, number: u32) {
        if !self.holds((first, second)) {
            let later = self.explore(FORWARD, second, first).len();
            let moves_later = later <= self.explore(BACKWARD, first, second).len();
            let search = self.search - u64::from(moves_later);
            let (low, high) = (self.position[second as usize], self.position[first as usize]);
            let window = &mut self.order[low as usize..=high as usize];
            let is_late = |node: &&u32| (self.reached[**node as usize].0 == search) == moves_later;
            let (late, early): (Vec<u32>, Vec<u32>) = window.iter().partition(is_late);
            for ((slot, node), position) in window.iter_mut().zip(early.into_iter().chain(late)).zip(low..) {
                (*slot, self.position[node as usize]) = (node, position);
            }
            self.steps += u64::from(high - low);
        }
        self.rows[FORWARD][first as usize].push((second, number));
        self.rows[BACKWARD][second as usize].push((first, number));
    }

    /// Removes an edge. The order stays as it is.
    pub fn remove(&mut self, (first, second): Before, number: u32) {
        for (direction, node) in [(FORWARD, first), (BACKWARD, second)] {
            let row = &mut self.rows[direction][node as usize];
            if let Some(place) = row.iter().rposition(|(_, edge)| *edge == number) {
                row.swap_remove(place);
            }
        }
    }

    /// Computes the transitive closure. The current edges must never be removed.
    pub fn close(&mut self) {
        let words = self.order.len().div_ceil(64);
        self.closure.resize(words * self.order.len(), 0);
        let mut bits = vec![0_u64; words];
        for node in self.order.iter().rev().map(|node| *node as usize) {
            bits.fill(0);
            self.rows[FORWARD][node].sort_unstable_by_key(|(next, _)| self.position[*next as usize]);
            for next in self.rows[FORWARD][node].iter().map(|(next, _)| *next as usize) {
                if bits[next / 64] >> (next % 64) & 1 == 0 {
                    bits[next / 64] |= 1 << (next % 64);
                    bits.iter_mut().zip(&self.closure[next * words..]).for_each(|(bits, more)| *bits |= more);
                    self.steps += 1 + words as u64 / 16;
                }
            }
            self.closure[node * words..][..words].copy_from_slice(&bits);
        }
    }

    /// Returns whether the closure has a path between two nodes.
    pub fn reaches(&self, from: u32, to: u32) -> bool {
        let word = self.closure.get(from as usize * self.order.len().div_ceil(64) + to as usize / 64);
        word.is_some_and(|word| word >> (to % 64) & 1 == 1)
    }
}

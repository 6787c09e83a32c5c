//! Finds the writes that are missing from the final log.
//!
//! The states that nodes have applied form a tree. In a correct run it is a single path, and a cluster that forgets
//! committed entries starts another branch. A write is lost if it is not on the branch that serves the clients.

use super::{Index, LogFact, ReplicatedLog};
use crate::store::Reply;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::losses::WriteTracker;
use splitbrain_core::spec::oracle::Observed;

/// The store after an entry: its index and its hash. The default is the empty store.
type State = (Index, u64);

#[derive(Default)]
pub(super) struct Branches {
    parents: Lookup<State, State>,
    /// For each index, the state that was new last.
    newest: Lookup<Index, State>,
    nodes: SortedMap<NodeId, Progress>,
    /// Each acknowledgement of a write, with the state of its node.
    acknowledged: Vec<(RequestId, State)>,
    /// The node that has answered last, with its state. `None` after it has lost records.
    serving: Option<(NodeId, State)>,
}

#[derive(Clone, Copy, Default)]
struct Progress {
    current: State,
    /// The latest state that its disk can restore. A restart applies the log again, so the current one may be older.
    furthest: State,
}

impl Branches {
    fn reach(&mut self, node: NodeId, state: State) {
        let progress = self.nodes.entry(node).or_default();
        let (index, before) = (state.0, progress.current);
        progress.current = state;
        if index >= progress.furthest.0 {
            progress.furthest = state;
        }

        if index > Index(0) && !self.parents.contains_key(&state) {
            // A node can restart from its snapshot without a fact.
            let snapshot = || self.newest.get(&index.previous()).copied().unwrap_or_default();
            let parent = if before.0.next() == index { before } else { snapshot() };
            self.parents.insert(state, parent);
            self.newest.insert(index, state);
        }
    }

    /// Returns a state and all states before it, with the latest first.
    fn path_to(&self, last: State) -> Vec<State> {
        std::iter::successors(Some(last), |state| self.parents.get(state).copied()).collect()
    }

    /// Returns the longest path that some node has, and that agrees with the last answer.
    fn final_path(&self) -> Vec<State> {
        let served = self.serving.map(|(_, state)| state).unwrap_or_default();
        let mut longest = self.path_to(served);
        for progress in self.nodes.values() {
            if progress.furthest.0 > longest[0].0 {
                let path = self.path_to(progress.furthest);
                if path.contains(&served) {
                    longest = path;
                }
            }
        }
        longest
    }
}

impl WriteTracker<ReplicatedLog> for Branches {
    fn observe(&mut self, seen: &Observed<ReplicatedLog>) {
        match *seen {
            Observed::Fact(node, &(LogFact::Applied { index, state } | LogFact::Installed { index, state, .. })) => {
                self.reach(node, (index, state));
            }
            Observed::Answered(node, request, Outcome::Done(reply)) => {
                let state = self.nodes.entry(node).or_default().current;
                self.serving = Some((node, state));
                if matches!(reply, Reply::Written | Reply::Swapped(true)) {
                    self.acknowledged.push((request, state));
                }
            }
            Observed::Lost(node) => {
                self.nodes.remove(&node);
                self.serving = self.serving.filter(|(other, _)| *other != node);
            }
            _ => {}
        }
    }

    fn lost(&self) -> SortedSet<RequestId> {
        let mut path = self.final_path();
        path.reverse();
        let is_final = |state: &State| path.binary_search(state).is_ok();
        let mut lost: SortedSet<RequestId> =
            self.acknowledged.iter().filter(|(_, state)| !is_final(state)).map(|(request, _)| *request).collect();

        // A client that repeats a lost write saves it.
        for (request, _) in self.acknowledged.iter().filter(|(_, state)| is_final(state)) {
            lost.remove(request);
        }
        lost
    }
}

//! The family's part of a story: the state with which each actor restarts.

use crate::Actor;
use crate::family::{Actors, Copied, Fact, Source};
use crate::view::shortened;
use splitbrain_core::node::{NodeId, SortedSet};
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::story::{Moment, Narrator, Sentence, grouped};

/// The number of characters of a state that fit into a line.
const STATE_MAX: usize = 80;

pub(crate) fn narrator<A: Actor>() -> Box<dyn Narrator<Actors<A>>> {
    Box::new(ActorStory::default())
}

#[derive(Default)]
struct ActorStory {
    crashed: SortedSet<NodeId>,
    restarts: Vec<Sentence>,
    saves: u64,
}

impl<A: Actor> Narrator<Actors<A>> for ActorStory {
    fn observe(&mut self, now: Moment, seen: &Observed<Actors<A>>) {
        match seen {
            Observed::Crashed(node) => _ = self.crashed.insert(*node),
            Observed::Fact(node, Fact::Copied(Copied { actor, from: Source::Start(_) }))
                if self.crashed.contains(node) =>
            {
                let state = shortened(actor, STATE_MAX);
                self.restarts.push(Sentence::event(now, format!("{node} restarts as {state}")));
            }
            Observed::Fact(_, Fact::Copied(Copied { from: Source::Disk, .. })) => self.saves += 1,
            _ => {}
        }
    }

    fn sentences(&mut self) -> Vec<Sentence> {
        let saves = Sentence::summary(format!("states saved on disks: {}", grouped(self.saves)));
        self.restarts.iter().cloned().chain([saves]).collect()
    }
}

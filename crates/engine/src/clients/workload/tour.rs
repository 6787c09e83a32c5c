//! The settling phase of a user's design with several kinds of request: each kind must be served once more.
//!
//! Nobody knows which kinds prove that the design works, or which of them need each other, as `release` needs
//! `acquire`. Random requests could miss the one that helps, so each client goes through all kinds in turn. It makes a
//! request of one kind at every node, because only one of them may hold the lock. It goes on to the next kind at once
//! if it is the first to be served this one.

use splitbrain_core::node::{ClientId, RequestId, SortedMap};
use splitbrain_core::spec::history::Stage;

pub(super) struct Tour {
    /// The kinds that the workload has, as indexes into the family's table.
    kinds: Vec<usize>,
    /// The kinds that must still be served.
    unserved: SortedMap<usize, Failures>,
    /// Indexed by client. Guests have none.
    places: Vec<Place>,
    /// The kind of each request that a client has given up.
    abandoned: SortedMap<RequestId, usize>,
}

/// The requests of a kind that have failed in the settling phase.
#[derive(Clone, Copy, Default)]
struct Failures {
    unknown: u64,
    refused: u64,
}

/// How far a client has come.
#[derive(Clone, Copy, Default)]
struct Place {
    /// `None` until its first request of the phase has ended, which is drawn.
    next: Option<usize>,
    /// The number of nodes that it has asked for that kind.
    asked: u32,
    is_served: bool,
}

impl Tour {
    /// Returns `None` if there is only one kind, which every client gets served anyway.
    pub fn of(weights: &[u64], clients: u32, needs_every_kind: bool) -> Option<Self> {
        let kinds = Vec::from_iter((0..weights.len()).filter(|kind| weights[*kind] > 0));
        let needed = kinds.iter().filter(|_| needs_every_kind);
        let unserved = needed.map(|kind| (*kind, Failures::default())).collect();

        let places = vec![Place::default(); clients as usize];
        (kinds.len() > 1).then(|| Tour { kinds, unserved, places, abandoned: SortedMap::new() })
    }

    pub fn next_kind(&self, client: ClientId) -> Option<usize> {
        self.places.get(client.index())?.next
    }

    /// Returns whether a client needs to make no further request.
    pub fn is_over_for(&self, client: ClientId) -> bool {
        self.has_served(client) && self.unserved.is_empty()
    }

    /// Registers the end of a request that began in the settling phase. Clients ask `nodes` nodes in turn. Returns
    /// whether the client must leave a node that has served it.
    pub fn on_ended<R>(&mut self, client: ClientId, kind: usize, stage: &Stage<R>, nodes: u32) -> bool {
        let is_served = matches!(stage, Stage::Ok(_));
        let is_first = is_served && self.unserved.remove(&kind).is_some();
        if let Some(failures) = self.unserved.get_mut(&kind) {
            *if matches!(stage, Stage::Fail) { &mut failures.refused } else { &mut failures.unknown } += 1;
        }

        let Some(place) = self.places.get_mut(client.index()) else { return false };
        place.is_served |= is_served;
        place.asked += 1;
        place.next = Some(kind);
        if is_first || place.asked == nodes {
            place.asked = 0;
            place.next = self.kinds.iter().find(|later| **later > kind).or(self.kinds.first()).copied();
        }
        is_served && !is_first
    }

    pub fn abandon(&mut self, request: RequestId, kind: usize) {
        self.abandoned.insert(request, kind);
    }

    /// Counts a result that comes after its client has given up. A request may wait for one that only the same client
    /// can make, or stand in a queue behind abandoned ones.
    pub fn served_late(&mut self, request: RequestId) {
        if let Some(kind) = self.abandoned.remove(&request) {
            self.unserved.remove(&kind);
        }
    }

    pub fn kinds_left(&self) -> impl Iterator<Item = usize> {
        self.unserved.keys().copied()
    }

    /// Describes each kind that must still be served.
    pub fn unserved(&self, names: &[&str]) -> Vec<String> {
        let words = |(kind, Failures { unknown, refused }): (&usize, &Failures)| {
            let name = names[*kind];
            format!("no `{name}` has been served since the faults ended ({unknown} unanswered, {refused} refused)")
        };
        self.unserved.iter().map(words).collect()
    }

    pub fn has_served(&self, client: ClientId) -> bool {
        self.places.get(client.index()).is_some_and(|place| place.is_served)
    }
}

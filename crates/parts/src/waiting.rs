//! Requests that a node answers later.

use splitbrain_core::node::{ClientId, RequestId, SortedMap};

/// The latest open request of each client. A client has given up its earlier ones, so the table needs no timeouts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Waiting<T>(SortedMap<ClientId, (RequestId, T)>);

impl<T> Default for Waiting<T> {
    fn default() -> Self {
        Waiting(SortedMap::new())
    }
}

impl<T> Waiting<T> {
    /// Adds a request, unless a later one of its client is waiting.
    pub fn insert(&mut self, request: RequestId, state: T) {
        if self.0.get(&request.client).is_none_or(|(other, _)| other.sequence <= request.sequence) {
            self.0.insert(request.client, (request, state));
        }
    }

    /// Returns the state of a request.
    pub fn get_mut(&mut self, request: RequestId) -> Option<&mut T> {
        self.0.get_mut(&request.client).filter(|(other, _)| *other == request).map(|(_, state)| state)
    }

    /// Removes a request.
    pub fn remove(&mut self, request: RequestId) -> Option<T> {
        self.get_mut(request)?;
        self.0.remove(&request.client).map(|(_, state)| state)
    }

    /// Removes the first request that is ready.
    pub fn take(&mut self, is_ready: impl Fn(&T) -> bool) -> Option<(RequestId, T)> {
        let client = self.iter().find(|(_, state)| is_ready(state))?.0.client;
        self.0.remove(&client)
    }

    /// Iterates over the states of the requests, to change them.
    pub fn states_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.0.values_mut().map(|(_, state)| state)
    }

    /// Iterates over the requests.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &(RequestId, T)> {
        self.0.values()
    }
}

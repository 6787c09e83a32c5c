//! Finds the requests that must have no effect, because nodes have refused every attempt at them.
//!
//! A client cannot check this promise if it tries again: the next attempt explains the effect.

use splitbrain_core::node::{ClientId, NodeId, RequestId};
use splitbrain_core::spec::evidence::{Evidence, evidence};

/// The attempts of all clients at operations that can change something.
#[derive(Default)]
pub(crate) struct Refusals {
    clients: Vec<OfClient>,
}

#[derive(Default)]
struct OfClient {
    /// The number of its latest request that has arrived. Earlier ones can no longer become refused.
    latest: u32,
    /// The node of each attempt at this request that is not refused.
    open: Vec<NodeId>,
    /// Its requests without such an attempt, in their order.
    refused: Vec<Refusal>,
}

/// The refusal of the last open attempt at a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Refusal {
    pub request: RequestId,
    pub by: NodeId,
}

impl Refusal {
    pub fn evidence(self) -> Evidence {
        let Refusal { request, by } = self;
        evidence!(
            "refused-but-executed",
            "{request} has taken effect, but {by} has refused it, and no node has accepted another attempt"
        )
    }
}

impl Refusals {
    pub fn on_arrived(&mut self, node: NodeId, request: RequestId) {
        let index = request.client.index();
        if self.clients.len() <= index {
            self.clients.resize_with(index + 1, OfClient::default);
        }
        let client = &mut self.clients[index];

        if request.sequence > client.latest {
            client.latest = request.sequence;
            client.open.clear();
        } else if let Ok(place) = client.refused.binary_search_by_key(&request, |refusal| refusal.request) {
            // This attempt may have an effect.
            client.refused.remove(place);
        }
        if request.sequence == client.latest {
            client.open.push(node);
        }
    }

    pub fn on_refused(&mut self, by: NodeId, request: RequestId) {
        let client = self.clients.get_mut(request.client.index());
        let Some(client) = client.filter(|client| client.latest == request.sequence) else { return };

        // A node speaks only for the attempts that it has received.
        let Some(attempt) = client.open.iter().position(|node| *node == by) else { return };
        client.open.swap_remove(attempt);
        if client.open.is_empty() {
            client.refused.push(Refusal { request, by });
        }
    }

    pub fn last_of(&self, client: ClientId) -> Option<Refusal> {
        self.clients.get(client.index())?.refused.last().copied()
    }

    pub fn all(&self) -> impl Iterator<Item = Refusal> {
        self.clients.iter().flat_map(|client| client.refused.iter().copied())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_refused_while_each_node_has_refused_its_own_attempts() {
        let [n1, n2] = [0, 1].map(NodeId::new);
        let [request, next] = [1, 2].map(|sequence| RequestId { client: ClientId::new(1), sequence });
        let mut refusals = Refusals::default();

        refusals.on_arrived(n1, request);
        refusals.on_arrived(n2, request);
        refusals.on_refused(n1, request);
        refusals.on_refused(n1, request);
        assert_eq!(refusals.all().count(), 0);

        refusals.on_refused(n2, request);
        refusals.on_arrived(n1, next);
        assert_eq!(refusals.last_of(request.client), Some(Refusal { request, by: n2 }));

        // A late copy can still run, and its refusal is not that of the next request.
        refusals.on_arrived(n1, request);
        refusals.on_refused(n1, request);
        assert_eq!(refusals.all().count(), 0);
    }
}

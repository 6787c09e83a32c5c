//! The state of one client: its open operation, the node that it asks, and its pauses.

use crate::clients::operations::OpId;
use crate::clients::workload::Clients;
use crate::network::model::ClientZone;
use crate::overrides::Draws;
use splitbrain_core::node::{Chance, ClientId, Nanos, NodeId, Purpose, RequestId, Span, Stream, below, within};

/// An operation that has not ended.
pub(super) struct Open {
    pub(super) request: RequestId,
    pub(super) op: OpId,
    /// The index of the operation in the family's table.
    pub(super) kind: usize,
    pub(super) name: &'static str,
    pub(super) begun: Nanos,
    pub(super) deadline: Nanos,
    /// The number of attempts so far. Timeouts and retries carry this number, so outdated ones can be recognized.
    pub(super) attempts: u32,
    /// The time of the latest attempt.
    pub(super) asked_at: Nanos,
    /// The number of attempts that have certainly had no effect.
    pub(super) refused: u32,
    /// The number of answers that were neither a result nor a redirect.
    pub(super) errors: u32,
    /// Whether the current attempt has followed a redirect without a pause.
    pub(super) redirected: bool,
    /// Whether the latest attempt has been answered, and the client waits before the next.
    pub(super) is_pausing: bool,
    /// The node whose redirect has named the one that the client asks.
    pub(super) redirected_by: Option<NodeId>,
    /// The blockade during which the operation began.
    pub(super) blockade: Option<u64>,
}

/// A client of a run.
pub(super) struct Client {
    pub(super) operations: Stream,
    pub(super) waits: Stream,
    pub(super) sequence: u32,
    pub(super) process: u32,
    /// The node that the client asks: the next one in turn, or the target of a redirect.
    pub(super) asks: NodeId,
    /// The current node in the rotation through all nodes. The client returns to this rotation when the target of a
    /// redirect does not help.
    pub(super) turn: NodeId,
    /// The nearest node, if that passes requests on. Otherwise the client does better at the leader.
    pub(super) home: Option<NodeId>,
    pub(super) open: Option<Open>,
    /// The time since which the client has been waiting for an operation to complete, including operations that it gave
    /// up. `None` also while no limit applies to its open operation.
    pub(super) waiting: Option<Nanos>,
    /// Whether the client has completed the fresh operation that the settling phase requires.
    pub(super) fresh_done: bool,
    /// Whether the client asks only one node. Its waiting times then say nothing about the cluster.
    pub(super) bound: bool,
    /// Whether the workload has no more operations for this client.
    pub(super) rests: bool,
}

/// The nodes that clients ask in turn.
pub(super) struct Rotation {
    pub(super) count: u32,
    /// The nodes, unless these are all.
    pub(super) only: Vec<NodeId>,
}

impl Rotation {
    pub(super) fn node(&self, turn: NodeId) -> NodeId {
        self.only.get(turn.index()).copied().unwrap_or(turn)
    }

    /// Returns the turn of a node. One that clients reach only by a redirect gets the first.
    pub(super) fn turn_of(&self, node: NodeId) -> NodeId {
        if self.only.is_empty() && node.index() < self.count as usize {
            return node;
        }
        NodeId::new(self.only.iter().position(|entry| *entry == node).unwrap_or(0) as u32)
    }

    /// Returns the node that follows this one.
    pub(super) fn after(&self, node: NodeId) -> NodeId {
        self.node(NodeId::new((self.turn_of(node).index() as u32 + 1) % self.count))
    }
}

impl Client {
    pub(super) fn new(number: u32, seed: u64, nodes: u32, bound: bool) -> Self {
        let operations = Stream::new(seed, Purpose::Operation, u64::from(number));
        let waits = Stream::new(seed, Purpose::Client, u64::from(number));
        let drawn = below(waits.at(0), u64::from(nodes)) as u32;
        let asks = NodeId::new(if bound { number % nodes } else { drawn });

        let (sequence, process, turn) = (0, number, asks);
        let (open, waiting, fresh_done, rests) = (None, None, false, false);
        Client { operations, waits, sequence, process, asks, turn, home: None, open, waiting, fresh_done, bound, rests }
    }

    /// Moves on to the next node in the rotation. Redirects do not change the rotation, so two unresponsive nodes
    /// cannot trap a client between them.
    pub(super) fn take_turn(&mut self, nodes: &Rotation) {
        if self.bound {
            return;
        }
        self.turn = NodeId::new((self.turn.index() as u32 + 1) % nodes.count);
        self.asks = nodes.node(self.turn);
    }

    /// With probability `chance`, draws a new node for the latest operation.
    pub(super) fn roam(&mut self, chance: Chance, nodes: &Rotation) {
        let mut draws = self.waits.part(u64::from(self.sequence)).part(0);
        if chance.happens(draws.next_word() as u32) {
            self.turn = NodeId::new(draws.below(u64::from(nodes.count)) as u32);
            self.asks = nodes.node(self.turn);
        }
    }

    /// Returns the pause after an attempt of the latest operation. For attempt 0, returns the pause before the next
    /// operation.
    pub(super) fn wait(&self, id: ClientId, attempt: u32, span: Span, now: Nanos, draws: &mut Draws) -> Nanos {
        let pause = within(self.waits.part(u64::from(self.sequence)).at(u64::from(attempt)), span);
        if draws.are_plain() {
            return pause;
        }
        draws.pause(now, RequestId { client: id, sequence: self.sequence }, attempt, pause)
    }
}

impl Clients {
    /// Lets each client in a zone begin with one of its nearest nodes.
    pub fn start_nearby(&mut self, zones: &[ClientZone], nodes_forward: bool) {
        for (client, zone) in self.clients.iter_mut().zip(zones.iter().cycle()).filter(|(client, _)| !client.bound) {
            let nearest = zone.nearest[below(client.waits.at(0), zone.nearest.len() as u64) as usize];
            client.turn = self.rotation.turn_of(nearest);
            client.asks = self.rotation.node(client.turn);
            if nodes_forward {
                client.home = Some(client.asks);
                self.homes.insert(client.asks, true);
            }
        }
    }

    /// Returns the nodes to which clients return.
    pub fn homes(&self) -> Vec<NodeId> {
        self.homes.keys().copied().collect()
    }

    /// Notes the result of a health check, which a client library makes apart from its requests.
    pub fn set_health(&mut self, home: NodeId, is_healthy: bool) {
        self.homes.insert(home, is_healthy);
    }

    /// Lets a new operation begin at the client's nearest node, if that is healthy. A refusal or a timeout thus moves
    /// only one operation, unless a fault is its cause.
    #[inline]
    pub(super) fn return_home(&mut self, id: ClientId) {
        let client = &mut self.clients[id.index()];
        if let Some(home) = client.home
            && self.homes.get(&home) == Some(&true)
            && self.settled_from.is_none()
        {
            (client.asks, client.turn) = (home, self.rotation.turn_of(home));
        }
    }

    /// Spreads the clients over these nodes, if there are any, and lets them ask no others.
    pub fn enter_at(&mut self, nodes: &[NodeId]) {
        if nodes.is_empty() {
            return;
        }
        self.rotation = Rotation { count: nodes.len() as u32, only: nodes.to_vec() };
        for (client, place) in self.clients.iter_mut().zip(0..) {
            client.turn = NodeId::new(place % self.rotation.count);
            client.asks = self.rotation.node(client.turn);
        }
    }

    /// Iterates over the nodes that clients ask in turn.
    pub fn known_nodes(&self) -> impl Iterator<Item = NodeId> {
        NodeId::all(self.rotation.count).map(|turn| self.rotation.node(turn))
    }

    /// Lets the clients begin as if these nodes did not exist. Each is known again after [`Clients::learn_of`].
    pub fn leave_out(&mut self, newcomers: &[NodeId]) {
        let known = Vec::from_iter(NodeId::all(self.rotation.count).filter(|node| !newcomers.contains(node)));
        if known.is_empty() {
            return;
        }

        self.rotation = Rotation { count: known.len() as u32, only: known };
        self.unknown_nodes = newcomers.to_vec();
        for client in self.clients.iter_mut().filter(|client| !client.bound) {
            client.turn = NodeId::new(below(client.waits.at(0), self.rotation.count.into()) as u32);
            client.asks = self.rotation.node(client.turn);
        }
    }

    /// Adds the newcomers among these nodes to the rotation.
    pub fn learn_of(&mut self, members: &[NodeId]) {
        for node in self.unknown_nodes.extract_if(.., |node| members.contains(node)) {
            self.rotation.only.push(node);
            self.rotation.count += 1;
        }
    }

    /// Binds every client to a node for the whole run.
    pub fn make_local(&mut self) {
        self.are_local = true;
        for (client, place) in self.clients.iter_mut().zip(0..) {
            client.asks = NodeId::new(place % self.rotation.count);
            (client.turn, client.bound) = (client.asks, true);
        }
    }

    /// Changes the operations and the waiting times from now on.
    pub fn rekey(&mut self, salt: u64) {
        self.arrival_times.rekey(salt);
        self.quiet.iter_mut().for_each(|quiet| quiet.draws.rekey(salt));
        for client in &mut self.clients {
            client.operations.rekey(salt);
            client.waits.rekey(salt);
        }
    }

    /// Starts or ends a blockade, a period in which no operation should complete.
    pub fn block(&mut self, in_force: bool, now: Nanos) {
        if in_force && self.blockade.is_none() {
            self.blockades += 1;
            self.blockade = Some(self.blockades);
        } else if !in_force && self.blockade.is_some() {
            let open = self.clients.iter().filter_map(|client| client.open.as_ref());
            let waited = open.filter(|open| open.blockade == self.blockade).map(|open| now - open.begun).max();
            self.blocked.longest = self.blocked.longest.max(waited.unwrap_or(Nanos::ZERO));
            self.blockade = None;
        }
    }
}

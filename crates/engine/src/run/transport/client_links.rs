//! Requests and replies on their way between clients and nodes.

use crate::clients::operations::{OpId, ReplyId};
use crate::network::client_cuts::{Direction, zone_of};
use crate::network::links::Fate;
use crate::network::model::LinkModel;
use crate::overrides::End;
use crate::run::transport::streams::REQUEST_SIZE;
use crate::run::{Event, TimedTransport};
use splitbrain_core::node::{ClientId, Nanos, NodeId, Outcome, RequestId};

impl TimedTransport {
    /// Returns whether a request or a reply can only be lost or arrive once. This allows a faster path.
    #[inline(always)]
    fn are_client_links_quiet(&self) -> bool {
        let are_alike = self.client_cuts.is_empty() && self.are_clients_alike;
        are_alike && self.network.model.clients.is_plain() && self.draws.are_plain()
    }

    pub(super) fn client_link(&self, client: ClientId, node: NodeId, direction: Direction) -> &LinkModel {
        self.network.model.of_client(self.kind_of_link(client, node, direction))
    }

    fn kind_of_link(&self, client: ClientId, node: NodeId, direction: Direction) -> Option<u32> {
        let zone = &self.client_zones[zone_of(client, self.client_cuts.pool, self.client_zones.len())?];
        Some(if direction == Direction::Request { zone.requests[node.index()] } else { zone.replies[node.index()] })
    }

    /// Draws the fate of a message or a packet on a link of a client. Returns `None` if the link is cut.
    pub(super) fn fate_for_client(
        &mut self,
        now: Nanos,
        client: ClientId,
        node: NodeId,
        direction: Direction,
    ) -> Option<Fate> {
        let link = self.network.model.of_client(self.kind_of_link(client, node, direction));
        let (mut fate, from, to) = match direction {
            Direction::Request => {
                (self.requests.fate(client.index(), node.index(), now, link, 0), End::Client(client), End::Node(node))
            }
            Direction::Reply => {
                (self.replies.fate(node.index(), client.index(), now, link, 0), End::Node(node), End::Client(client))
            }
        };
        if !self.draws.are_plain() && !self.network.carries_packets {
            self.draws.fate(now, from, to, &mut fate);
        }
        (!self.cuts_client(client, node, direction)).then_some(fate)
    }

    /// Sends a client's request to a node. Returns `false` if it is lost.
    #[inline(always)]
    pub fn ask(&mut self, now: Nanos, node: NodeId, request: RequestId, op: OpId) -> bool {
        let (from, to) = (request.client.index(), node.index());
        self.made[from] = request.sequence;
        if !self.are_client_links_quiet() {
            return self.ask_slow(now, node, request, op);
        }
        let (_, Some(at)) = self.requests.fate_fast(from, to, now, &self.network.model.clients) else { return false };
        self.queue.push_inline(at, Event::Request { node, request, op });
        true
    }

    #[inline(never)]
    fn ask_slow(&mut self, now: Nanos, node: NodeId, request: RequestId, op: OpId) -> bool {
        self.forwarding.iter_mut().for_each(|forwarding| forwarding.on_asked(node, request, op));
        let event = Event::Request { node, request, op };
        if self.network.carries_packets {
            self.write_request(now, node, request, event);
            return true;
        }

        let Some(fate) = self.fate_for_client(now, request.client, node, Direction::Request) else { return false };
        fate.for_each_arrival(|at| _ = self.queue.push(at, event));
        fate.arrives.is_ok()
    }

    /// Sends a node's reply to a client.
    #[inline(always)]
    pub(super) fn answer(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<ReplyId>) {
        if let Outcome::Done(_) = outcome {
            self.answered.push(request);
        }
        if !self.are_client_links_quiet() {
            return self.answer_slow(now, node, request, outcome);
        }
        let (from, to) = (node.index(), request.client.index());
        if let (number, Some(at)) = self.replies.fate_fast(from, to, now, &self.network.model.clients) {
            self.queue.push_inline(at, Event::Answer { from: node, request, number, outcome });
        }
    }

    #[inline(never)]
    fn answer_slow(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<ReplyId>) {
        // The link numbers the replies, unless they travel in packets or through another node.
        if !self.network.carries_packets && self.forwarding.is_none() {
            let Some(fate) = self.fate_for_client(now, request.client, node, Direction::Reply) else { return };
            let answer = Event::Answer { from: node, request, number: fate.number, outcome };
            return fate.for_each_arrival(|at| _ = self.queue.push(at, answer));
        }

        let count = self.reply_counts.entry((node, request.client)).or_insert(0);
        *count += 1;
        let number = *count;
        if !self.forward(now, node, request, number, outcome) {
            self.send_answer(now, node, request, Event::Answer { from: node, request, number, outcome });
        }
    }

    /// Sends a numbered reply from the node that the client has asked.
    pub(super) fn send_answer(&mut self, now: Nanos, node: NodeId, request: RequestId, answer: Event) {
        if self.network.carries_packets {
            let (node, client) = (End::Node(node), End::Client(request.client));
            let [replies, requests] = [self.stream(node, client), self.stream(client, node)];
            self.streams.all[requests as usize].awaited.take_if(|awaited| *awaited == request);
            self.write(now, replies, answer, REQUEST_SIZE, None);
        } else if let Some(fate) = self.fate_for_client(now, request.client, node, Direction::Reply) {
            fate.for_each_arrival(|at| _ = self.queue.push(at, answer));
        }
    }

    /// Returns whether a partition cuts a link of a client, and marks it as effective.
    #[inline(always)]
    pub fn cuts_client(&mut self, client: ClientId, node: NodeId, direction: Direction) -> bool {
        !self.client_cuts.is_empty() && self.cuts_client_slow(client, node, direction)
    }

    #[inline(never)]
    fn cuts_client_slow(&mut self, client: ClientId, node: NodeId, direction: Direction) -> bool {
        let before = self.effective.len();
        self.effective.extend(self.client_cuts.on(client, node, direction));
        self.effective.len() > before
    }
}

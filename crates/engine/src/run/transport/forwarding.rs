//! With `network.forward`, a node that would redirect a client asks the other node itself, and passes the reply on.

use crate::clients::operations::{OpId, ReplyId};
use crate::network::links::Links;
use crate::overrides::End;
use crate::run::transport::streams::REQUEST_SIZE;
use crate::run::{Event, TimedTransport, World};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, Outcome, Purpose, RequestId};

pub(crate) struct Forwarding {
    /// The latest request of each client.
    latest: Vec<Option<(RequestId, OpId)>>,
    /// For each request and the node to which it was forwarded: the node that the client has asked, and its boot.
    proxies: Lookup<(RequestId, NodeId), Proxy>,
    /// A schedule knows the messages of a protocol by their numbers on a link, so these requests have their own links.
    pub links: Links,
}

#[derive(Clone, Copy)]
struct Proxy {
    node: NodeId,
    /// Whether it still has the connection of the client.
    is_waiting: bool,
}

impl Forwarding {
    pub fn new(nodes: usize, clients: usize, seed: u64) -> Self {
        let links = Links::new(!seed, Purpose::Link, nodes, nodes);
        Forwarding { latest: vec![None; clients], proxies: Lookup::new(), links }
    }

    pub(super) fn on_asked(&mut self, node: NodeId, request: RequestId, op: OpId) {
        self.latest[request.client.index()] = Some((request, op));
        self.proxies.remove(&(request, node));
    }

    pub(super) fn on_crashed(&mut self, node: NodeId) {
        self.proxies.update_all(|proxy| proxy.is_waiting &= proxy.node != node);
    }
}

impl TimedTransport {
    /// Sends a reply back to the node that has forwarded its request, or forwards the request instead of a redirect.
    /// Returns `false` if the reply goes to its client.
    pub(super) fn forward(
        &mut self,
        now: Nanos,
        node: NodeId,
        request: RequestId,
        number: u64,
        outcome: Outcome<ReplyId>,
    ) -> bool {
        let Some(Forwarding { latest, proxies, .. }) = &mut self.forwarding else { return false };

        // A request is forwarded only once, so that two nodes cannot pass it back and forth.
        if let Some(&Proxy { node: proxy, .. }) = proxies.get(&(request, node)) {
            self.pass_on(now, node, proxy, Event::Relayed { from: node, request, number, outcome });
            return true;
        }

        let op = latest[request.client.index()].filter(|(latest, _)| *latest == request);
        let (Outcome::Redirect(leader), Some((_, op))) = (outcome, op) else { return false };
        if leader == node || leader.index() >= self.timers.len() {
            return false;
        }
        proxies.insert((request, leader), Proxy { node, is_waiting: true });
        self.pass_on(now, node, leader, Event::Forwarded { node: leader, request, op });
        true
    }

    /// Returns the node that has forwarded a request to `node`.
    pub fn proxy_of(&self, request: RequestId, node: NodeId) -> Option<NodeId> {
        Some(self.forwarding.as_ref()?.proxies.get(&(request, node))?.node)
    }

    /// Returns and forgets the node that has forwarded a request to `node`, once the reply has reached its client.
    pub fn take_proxy(&mut self, request: RequestId, node: NodeId) -> Option<NodeId> {
        Some(self.forwarding.as_mut()?.proxies.remove(&(request, node))?.node)
    }

    fn pass_on(&mut self, now: Nanos, from: NodeId, to: NodeId, event: Event) {
        self.network.traffic.sent += 1;
        if self.network.carries_packets {
            let stream = self.stream(End::Node(from), End::Node(to));
            self.write(now, stream, event, REQUEST_SIZE, None);
            return;
        }

        // Like all requests, it is never duplicated.
        let links = &mut self.forwarding.as_mut().expect("only then is anything passed on").links;
        match self.network.fate_on(links, now, from, to, REQUEST_SIZE).map(|fate| fate.arrives) {
            Some(Ok(at)) => _ = self.queue.push(at, event),
            Some(Err(_)) => self.network.traffic.lost += 1,
            None => self.network.traffic.cut += 1,
        }
    }
}

impl World<'_> {
    pub fn on_forwarded(&mut self, node: NodeId, request: RequestId, op: OpId) {
        if !self.cluster.is_up(node) {
            self.transport.network.traffic.at_down_node += 1;
            return self.note(|| format!("the forwarded {request} finds {node} down"));
        }
        self.transport.network.traffic.delivered += 1;
        self.note(|| format!("{request} reaches {node} through the node that its client has asked"));
        self.nodes.request(node, request, op, &mut self.cluster, &mut self.transport);
    }

    /// Lets the node that has forwarded a request answer its client, unless it has crashed since.
    pub fn on_relayed(&mut self, from: NodeId, request: RequestId, number: u64, outcome: Outcome<ReplyId>) {
        self.transport.network.traffic.delivered += 1;
        let proxy = self.transport.forwarding.as_ref().and_then(|it| it.proxies.get(&(request, from)).copied());
        if let Some(Proxy { node, is_waiting: true }) = proxy {
            let answer = Event::Answer { from, request, number, outcome };
            self.transport.send_answer(self.cluster.now, node, request, answer);
        }
    }
}

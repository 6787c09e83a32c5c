//! What nodes must do without a new request: push updates, gossip, repeat messages, and serve clients that wait.
//!
//! Faults can delay a timer for any time, and the oracle does not see them. It therefore checks times only at the end
//! of a run. A survivor that has answered a client after the faults has handled all timers that were due before.

use super::checks::{NOTHING_OVERDUE, PUSH_AS_CONFIGURED};
use super::settings::Design;
use splitbrain_core::node::{ClientId, Nanos, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::version_vector::Dot;

/// The duties of one node since its last start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    /// The time of its last gossip, or of its start.
    gossiped: Nanos,
    /// Its last update, until it has pushed it.
    unpushed: Option<Dot>,
    /// The number of the latest request of each client that it has worked on.
    latest: SortedMap<ClientId, u32>,
    /// The latest open request of each client, with the time of the last message for it.
    polls: SortedMap<ClientId, (RequestId, Nanos)>,
    /// The latest request of each client that waits for other writes.
    waiting: SortedMap<ClientId, RequestId>,
    /// Whether it has answered a client since the cluster began to settle.
    has_answered: bool,
}

impl Node {
    /// Ends all duties towards a client, and returns true, unless it has made a later request. A client has given up
    /// its earlier requests, so the node may drop them.
    fn turn_to(&mut self, request: RequestId) -> bool {
        let latest = self.latest.entry(request.client).or_default();
        if *latest > request.sequence {
            return false;
        }

        *latest = request.sequence;
        self.polls.remove(&request.client);
        self.waiting.remove(&request.client);
        true
    }
}

/// The duties of all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Duties {
    nodes: Vec<Node>,
    /// The time of the latest event. It stays 0 in the exhaustive search.
    pub now: Nanos,
    /// The time of the last event before the cluster began to settle.
    pub settling: Option<Nanos>,
}

impl Duties {
    pub fn new(nodes: u32) -> Self {
        Duties { nodes: vec![Node::default(); nodes as usize], now: Nanos::ZERO, settling: None }
    }

    /// Cancels the duties of a node that has crashed, and starts the time of its first gossip.
    pub fn reset(&mut self, node: NodeId) {
        self.nodes[node.index()] = Node { gossiped: self.now, ..Node::default() };
    }

    pub fn gossiped(&mut self, node: NodeId) {
        self.nodes[node.index()].gossiped = self.now;
    }

    /// Checks that a node has pushed its previous update before it makes the next one.
    pub fn accepted(&mut self, node: NodeId, dot: Dot, design: &Design, results: &mut CheckResults) {
        if design.push {
            let previous = self.nodes[node.index()].unpushed.replace(dot);
            let result = previous
                .map_or(Ok(()), |old| Err(evidence!("not-pushed", "{node} has not sent {old} to the other nodes")));
            results.check(PUSH_AS_CONFIGURED, result);
        }
    }

    pub fn pushed(&mut self, node: NodeId, dot: Dot, design: &Design, results: &mut CheckResults) {
        results.require(PUSH_AS_CONFIGURED, design.push, || {
            evidence!("needless-push", "{node} sent {dot} at once, but `push` is off")
        });
        self.nodes[node.index()].unpushed.take_if(|unpushed| *unpushed == dot);
    }

    pub fn polled(&mut self, node: NodeId, request: RequestId) {
        let node = &mut self.nodes[node.index()];
        let is_latest = node.turn_to(request);
        if is_latest {
            node.polls.insert(request.client, (request, self.now));
        }
    }

    pub fn behind(&mut self, node: NodeId, request: RequestId) {
        let node = &mut self.nodes[node.index()];
        let is_latest = node.turn_to(request);
        if is_latest {
            node.waiting.insert(request.client, request);
        }
    }

    /// Ends the wait of a request. Its answer cannot do that, because a crash can drop it and keep later facts.
    pub fn resumed(&mut self, node: NodeId, request: RequestId) {
        self.nodes[node.index()].waiting.retain(|_, waiting| *waiting != request);
    }

    pub fn answered(&mut self, node: NodeId, request: RequestId) {
        let node = &mut self.nodes[node.index()];
        node.has_answered = self.settling.is_some();
        node.turn_to(request);
    }

    /// Returns whether a node has handled the timers that were due before the cluster began to settle.
    pub fn is_up_to_date(&self, node: NodeId, survivors: &[bool]) -> bool {
        survivors[node.index()] && self.nodes[node.index()].has_answered
    }

    /// Iterates over the requests that a node still makes wait.
    pub fn waiting(&self, node: NodeId) -> impl Iterator<Item = RequestId> {
        self.nodes[node.index()].waiting.values().copied()
    }

    /// Checks that a node has gossiped and repeated its messages in the last period before `then`, or later.
    pub fn check_timers(&self, node: NodeId, then: Nanos, design: &Design, results: &mut CheckResults) {
        let Some(period) = design.period else { return };
        let Node { gossiped, polls, .. } = &self.nodes[node.index()];

        if design.gossips() && self.nodes.len() > 1 {
            results.require(NOTHING_OVERDUE, *gossiped + period >= then, || {
                evidence!(
                    "late-gossip",
                    "{node} has not gossiped from {gossiped} to {then}, but must do so every {period}"
                )
            });
        }
        for (request, sent) in polls.values() {
            results.require(NOTHING_OVERDUE, *sent + period >= then, || {
                evidence!(
                    "late-resend",
                    "{node} has sent nothing for {request} from {sent} to {then}, but must do so every {period}"
                )
            });
        }
    }
}

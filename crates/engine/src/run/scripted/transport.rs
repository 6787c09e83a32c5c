//! The transport of a schedule.

use crate::clients::operations::ReplyId;
use crate::clients::scripted::PlayedClients;
use crate::cluster::clocks::Clock;
use crate::cluster::disk::Loss;
use crate::cluster::nodes::{AnyMessage, Envelope, MessageId, Timer, TimerId};
use crate::cluster::transport::{Meaning, Sending, Transport};
use crate::network::state::Traffic;
use crate::observe::trace::{MessageName, Sent, kind_of_value};
use crate::run::schedule::timer_name;
use crate::run::subset::Origins;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, Revision, Span};
use std::collections::BTreeMap;
use std::fmt::Debug;

type MessageKey = (NodeId, NodeId, MessageName);

/// Keeps messages and timers until a line of the schedule uses them.
pub(in crate::run) struct ScriptedTransport {
    /// All messages sent so far. `None` if a line has dropped the message.
    pub in_flight: Lookup<MessageKey, Option<Envelope>>,
    /// The number of messages that each link has carried. `kinds` counts them by kind.
    carried: Lookup<(NodeId, NodeId), u64>,
    kinds: BTreeMap<(NodeId, NodeId, String), u64>,
    /// The timers that are set, each with the earliest time on the node's clock at which it expires in a timed run.
    pub timers: Vec<BTreeMap<String, (TimerId, Nanos)>>,
    /// The names of all timers that each node has ever set, by their numbers.
    pub timer_names: Vec<Vec<String>>,
    pub clocks: Vec<Clock>,
    /// Whether a node has read its clock, so that its behavior depends on the time.
    pub clock_was_read: bool,
    /// Whether a timer may expire before its time. A schedule decides about that freely.
    pub timers_are_free: bool,
    /// The step in which each message was sent. Recorded only for [`subset`](crate::run::subset).
    pub origins: Option<Origins>,
    pub cuts: Vec<(Vec<NodeId>, Vec<NodeId>)>,
    pub traffic: Traffic,
    pub clients: PlayedClients,
    revision: Revision,
}

impl ScriptedTransport {
    pub fn new(nodes: u32, clients: PlayedClients, revision: Revision) -> Self {
        ScriptedTransport {
            in_flight: Lookup::new(),
            carried: Lookup::new(),
            kinds: BTreeMap::new(),
            timers: vec![BTreeMap::new(); nodes as usize],
            timer_names: vec![Vec::new(); nodes as usize],
            clocks: vec![Clock::TRUE; nodes as usize],
            clock_was_read: false,
            timers_are_free: true,
            origins: None,
            cuts: Vec::new(),
            traffic: Traffic::default(),
            clients,
            revision,
        }
    }

    /// The first schedules had one kind for all messages of inner logs, which now have a scope, as in `g3:Vote`.
    fn kind_in_schedule(&self, message: &dyn AnyMessage) -> String {
        let kind = kind_of_value(&message);
        if self.revision == Revision::First && kind.contains(':') { "Log".to_owned() } else { kind }
    }

    /// Finds a message that a line names, or says why it cannot arrive.
    pub fn sent(&self, from: NodeId, to: NodeId, name: &MessageName) -> Result<Envelope, String> {
        match self.in_flight.get(&(from, to, name.clone())) {
            Some(Some(sent)) => Ok(*sent),
            Some(None) => Err("it was dropped".to_owned()),
            None => {
                let on_link = self.kinds.iter().filter(|((f, t, _), _)| *f == from && *t == to);
                let so_far: Vec<String> = on_link.map(|((_, _, kind), count)| format!("{count} {kind}")).collect();
                let so_far = if so_far.is_empty() { "nothing".to_owned() } else { so_far.join(", ") };
                Err(format!("it was not sent; {from} has sent {to} so far: {so_far}"))
            }
        }
    }
}

impl Transport for ScriptedTransport {
    fn send(&mut self, _: Nanos, from: NodeId, to: NodeId, id: MessageId, message: &dyn AnyMessage) -> Sending {
        let kind = self.kind_in_schedule(message);
        self.traffic.sent += 1;
        let carried = self.carried.entry((from, to)).or_default();
        *carried += 1;
        let count = self.kinds.entry((from, to, kind.clone())).or_default();
        *count += 1;
        let name = MessageName { kind, number: *count };
        if let Some(origins) = &mut self.origins {
            origins.sent(from, to, &name);
        }
        self.in_flight.insert((from, to, name), Some(Envelope { from, to, number: *carried, message: id }));
        // A schedule can deliver a message any number of times.
        Sending { fate: Sent::OnItsWay, number: *carried, copies: u32::MAX }
    }

    fn was_made(&self, request: RequestId) -> bool {
        self.clients.was_made(request)
    }

    fn reply(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<ReplyId>) {
        self.clients.replied(now, node, request, outcome);
    }

    fn fact(&mut self, _: Nanos, _: NodeId, _: &Meaning) {}

    fn on_clock_read(&mut self, _: NodeId) {
        self.clock_was_read = true;
    }

    fn add_timer(&mut self, node: NodeId, timer: &dyn Debug) {
        self.timer_names[node.index()].push(timer_name(&format!("{timer:?}")));
    }

    fn set_timer(&mut self, now: Nanos, Timer { node, id: timer, .. }: Timer, after: Span) {
        let due = self.clocks[node.index()].read(now) + after.min;
        let name = self.timer_names[node.index()][timer.0 as usize].clone();
        if let Some(origins) = &mut self.origins {
            origins.set(node, &name);
        }
        self.timers[node.index()].insert(name, (timer, due));
    }

    fn cancel_timer(&mut self, node: NodeId, timer: TimerId) {
        self.timers[node.index()].remove(&self.timer_names[node.index()][timer.0 as usize]);
    }

    fn crashed(&mut self, _: Nanos, node: NodeId, _: u32, _: Loss) {
        self.timers[node.index()].clear();
    }

    fn start_sync(&mut self, _: Nanos, _: NodeId, _: u64, _: u32) {}
}

//! The transport of a schedule.

use crate::clients::operations::ReplyId;
use crate::clients::scripted::PlayedClients;
use crate::cluster::clocks::Clock;
use crate::cluster::disk::Loss;
use crate::cluster::nodes::{AnyMessage, Envelope, MessageId, Timer, TimerId};
use crate::cluster::transport::{Meaning, Sending, Transport};
use crate::network::state::Traffic;
use crate::observe::trace::{MessageName, Sent};
use crate::run::schedule::timer_name;
use crate::run::scripted::names::{Channel, Name, Names};
use crate::run::scripted::origins::{Origins, TimerKind, kind_of_timer};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap, Span};
use std::collections::VecDeque;
use std::fmt::Debug;

/// A timer that a node has ever set.
#[derive(Clone, Copy)]
pub(in crate::run) struct KnownTimer {
    pub name: Name,
    /// `None` if its name has no value.
    kind: Option<Name>,
}

/// A timer that is set.
#[derive(Clone, Copy)]
pub(in crate::run) struct SetTimer {
    pub id: TimerId,
    /// The earliest time on the node's clock at which it expires in a timed run.
    pub due: Nanos,
}

/// Keeps messages and timers until a line of the schedule uses them.
pub(in crate::run) struct ScriptedTransport {
    pub names: Names,
    /// All messages sent so far, in their order. `None` if a line has dropped the message.
    in_flight: Lookup<Channel, Vec<Option<Envelope>>>,
    /// The number of messages that each link has carried.
    carried: Lookup<(NodeId, NodeId), u64>,
    pub timers: Vec<SortedMap<Name, SetTimer>>,
    /// The timers of each node, by their numbers.
    pub known_timers: Vec<Vec<KnownTimer>>,
    pub clocks: Vec<Clock>,
    /// Whether a node has read its clock, so that its behavior depends on the time.
    pub clock_was_read: bool,
    /// Whether a timer may expire before its time. A schedule decides about that freely.
    pub timers_are_free: bool,
    /// The first timer that has, in words.
    pub early_timer: Option<String>,
    /// The step in which each message was sent. Recorded only for [`subset`](crate::run::subset).
    pub origins: Option<Origins>,
    /// The messages that have never arrived, in the order of their sending. Recorded only for a calm.
    pub undelivered: Option<VecDeque<(Channel, u64)>>,
    pub cuts: Vec<(Vec<NodeId>, Vec<NodeId>)>,
    pub traffic: Traffic,
    pub clients: PlayedClients,
}

impl ScriptedTransport {
    pub fn new(nodes: u32, clients: PlayedClients) -> Self {
        ScriptedTransport {
            names: Names::default(),
            in_flight: Lookup::new(),
            carried: Lookup::new(),
            timers: vec![SortedMap::new(); nodes as usize],
            known_timers: vec![Vec::new(); nodes as usize],
            clocks: vec![Clock::TRUE; nodes as usize],
            clock_was_read: false,
            timers_are_free: true,
            early_timer: None,
            origins: None,
            undelivered: None,
            cuts: Vec::new(),
            traffic: Traffic::default(),
            clients,
        }
    }

    /// Returns the place of a message that was sent. It is empty if a line has dropped the message.
    pub fn message(&mut self, channel: Channel, number: u64) -> Option<&mut Option<Envelope>> {
        self.in_flight.get_mut(&channel)?.get_mut(usize::try_from(number.checked_sub(1)?).ok()?)
    }

    /// Finds a message that a line names, or says why it cannot arrive.
    pub fn sent(&mut self, from: NodeId, to: NodeId, name: &MessageName) -> Result<Channel, String> {
        let channel = self.names.channel(from, to, &name.kind);
        match channel.and_then(|channel| Some((channel, self.message(channel, name.number)?.is_some()))) {
            Some((channel, true)) => Ok(channel),
            Some((_, false)) => Err("it was dropped".to_owned()),
            None => {
                let mut on_link = self.in_flight.sorted_where(|channel, _| (channel.from, channel.to) == (from, to));
                on_link.sort_by_key(|(channel, _)| self.names.text(channel.kind));
                let count =
                    |(channel, sent): &(&Channel, &Vec<_>)| format!("{} {}", sent.len(), self.names.text(channel.kind));
                let so_far: Vec<String> = on_link.iter().map(count).collect();
                let so_far = if so_far.is_empty() { "nothing".to_owned() } else { so_far.join(", ") };
                Err(format!("it was not sent; {from} has sent {to} so far: {so_far}"))
            }
        }
    }

    /// Returns `None` if no node has set a timer of the same kind.
    pub fn timer_kind(&self, node: NodeId, timer: &str) -> Option<TimerKind> {
        Some(TimerKind { node, kind: self.names.get(kind_of_timer(timer))? })
    }
}

impl Transport for ScriptedTransport {
    fn send(&mut self, _: Nanos, from: NodeId, to: NodeId, id: MessageId, message: &dyn AnyMessage) -> Sending {
        let channel = Channel { from, to, kind: self.names.add_kind_of(message) };
        self.traffic.sent += 1;
        let carried = self.carried.entry((from, to)).or_default();
        *carried += 1;

        let sent = self.in_flight.entry(channel).or_default();
        sent.push(Some(Envelope { from, to, number: *carried, message: id }));
        if let Some(origins) = &mut self.origins {
            origins.on_sent(channel, sent.len() as u64);
        }
        if let Some(undelivered) = &mut self.undelivered {
            undelivered.push_back((channel, sent.len() as u64));
        }
        // A schedule can deliver a message any number of times.
        Sending { fate: Sent::OnItsWay, number: *carried, copies: u32::MAX }
    }

    fn was_made(&self, request: RequestId) -> bool {
        self.clients.was_made(request)
    }

    fn reply(&mut self, now: Nanos, node: NodeId, request: RequestId, outcome: Outcome<ReplyId>) {
        self.clients.on_replied(now, node, request, outcome);
    }

    fn fact(&mut self, _: Nanos, _: NodeId, _: &Meaning) {}

    fn on_clock_read(&mut self, _: NodeId) {
        self.clock_was_read = true;
    }

    fn add_timer(&mut self, node: NodeId, timer: &dyn Debug) {
        let text = timer_name(&format!("{timer:?}"));
        let kind = Some(kind_of_timer(&text)).filter(|kind| *kind != text).map(|kind| self.names.add(kind));
        self.known_timers[node.index()].push(KnownTimer { name: self.names.add(&text), kind });
    }

    fn set_timer(&mut self, now: Nanos, Timer { node, id, .. }: Timer, after: Span) {
        let due = self.clocks[node.index()].read(now) + after.min;
        let KnownTimer { name, kind } = self.known_timers[node.index()][id.0 as usize];
        if let (Some(origins), Some(kind)) = (&mut self.origins, kind) {
            origins.set(TimerKind { node, kind }, name);
        }
        self.timers[node.index()].insert(name, SetTimer { id, due });
    }

    fn cancel_timer(&mut self, node: NodeId, timer: TimerId) {
        self.timers[node.index()].remove(&self.known_timers[node.index()][timer.0 as usize].name);
    }

    fn on_crashed(&mut self, _: Nanos, node: NodeId, _: u32, _: Loss) {
        self.timers[node.index()].clear();
    }

    fn start_sync(&mut self, _: Nanos, _: NodeId, _: u64, _: u32) {}
}

//! With the transport `tcp`, every message enters the stream of its link. The faults of the link then hit packets.
//!
//! This module has the sending side, which a step of a node can reach. `packets` has what happens later.

use crate::cluster::nodes::{AnyMessage, Envelope, MessageId};
use crate::cluster::transport::Sending;
use crate::network::client_cuts::Direction;
use crate::network::connection::{Connection, Segment, State};
use crate::network::links::Fate;
use crate::observe::message_names::is_named;
use crate::observe::trace::{Sent, kind_of_value};
use crate::overrides::End;
use crate::run::setup::Delivery;
use crate::run::{Event, TimedTransport};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, RequestId};

/// The size of a request or a reply, which have none of their own.
pub(super) const REQUEST_SIZE: u64 = 100;

/// The connections of one directed link, one after another.
pub(super) struct Stream {
    pub from: End,
    pub to: End,
    pub connection: Connection<Event>,
    /// The stream in the other direction, if both share their connection.
    pub reverse: Option<u32>,
    /// The number of messages so far. The first connection of a link counts those of both.
    pub messages: u64,
    /// The request whose reply a client expects from this node.
    pub awaited: Option<RequestId>,
    /// The time of the earliest queued event for its timers.
    pub wakes_at: Option<Nanos>,
    /// The last time at which messages that had arrived were queued as events.
    pub queued_at: Option<Nanos>,
    /// The arrival of the latest packet against the direction of the messages, and with it.
    pub last_arrivals: [Nanos; 2],
}

#[derive(Clone, Copy)]
pub(super) struct Packet {
    pub stream: u32,
    pub incarnation: u32,
    pub segment: Segment,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Host {
    pub has_crashed: bool,
    /// Whether only its process ends in the current outage, so that its machine answers with resets.
    pub is_killed: bool,
}

/// Which of the connections of a link a stream is.
#[derive(Clone, Copy)]
enum Lane {
    First,
    Second,
}

/// A name in `network.second_connection`.
struct SecondKind {
    name: String,
    was_sent: bool,
}

#[derive(Default)]
pub(crate) struct PacketCounts {
    pub sent: u64,
    pub lost: u64,
    pub timeouts: u64,
    pub broken_connections: u64,
}

#[derive(Default)]
pub(crate) struct Streams {
    pub(super) all: Vec<Stream>,
    numbers: Lookup<u64, u32>,
    pub(super) hosts: Vec<Host>,
    /// The packets on their way, and the indices in that list that are free.
    packets: Vec<Packet>,
    free: Vec<u32>,
    /// The messages of broken connections, which the nodes still keep.
    pub(super) lost: Vec<Event>,
    pub(super) user_timeout: Option<Nanos>,
    is_duplex: bool,
    second_kinds: Vec<SecondKind>,
    /// Whether a fault selects kinds of messages.
    pub(super) tells_kinds: bool,
    pub counts: PacketCounts,
}

impl Streams {
    pub fn new(nodes: u32, delivery: &Delivery, tells_kinds: bool) -> Self {
        let Delivery { user_timeout, is_duplex, ref second_connection, .. } = *delivery;
        let second_kinds = second_connection.iter().map(|name| SecondKind { name: name.clone(), was_sent: false });
        let (hosts, second_kinds) = (vec![Host::default(); nodes as usize], second_kinds.collect());
        Streams { hosts, user_timeout, is_duplex, second_kinds, tells_kinds, ..Streams::default() }
    }

    /// Notes a message of this kind, and returns whether it takes the second connection.
    fn is_second(&mut self, kind: &str) -> bool {
        let mut is_second = false;
        for second in self.second_kinds.iter_mut().filter(|second| is_named(kind, &second.name)) {
            (second.was_sent, is_second) = (true, true);
        }
        is_second
    }

    /// Returns the names in `network.second_connection` that no message has had.
    pub fn idle_kinds(&self) -> Vec<String> {
        self.second_kinds.iter().filter(|second| !second.was_sent).map(|second| second.name.clone()).collect()
    }

    #[inline]
    fn keep(&mut self, packet: Packet) -> u32 {
        let Some(index) = self.free.pop() else {
            self.packets.push(packet);
            return self.packets.len() as u32 - 1;
        };
        self.packets[index as usize] = packet;
        index
    }

    #[inline]
    pub(super) fn take(&mut self, index: u32) -> Packet {
        self.free.push(index);
        self.packets[index as usize]
    }

    /// Breaks the connection of a stream.
    pub(super) fn close(&mut self, stream: u32) {
        let unread = self.all[stream as usize].connection.close();
        self.lost.extend(unread.into_iter().map(|written| written.message));
    }
}

#[inline]
fn key_of(end: End) -> u64 {
    match end {
        End::Node(node) => (node.index() as u64) << 1,
        End::Client(client) => (client.index() as u64) << 1 | 1,
    }
}

impl TimedTransport {
    /// Returns the number of the stream from one end to another.
    #[inline]
    pub(super) fn stream(&mut self, from: End, to: End) -> u32 {
        self.stream_in(Lane::First, from, to)
    }

    #[inline]
    fn stream_in(&mut self, lane: Lane, from: End, to: End) -> u32 {
        let key = (lane as u64) << 63 | key_of(from) << 32 | key_of(to);
        self.streams.numbers.get(&key).copied().unwrap_or_else(|| self.add_stream(key, lane, from, to))
    }

    #[cold]
    fn add_stream(&mut self, key: u64, lane: Lane, from: End, to: End) -> u32 {
        // A cluster begins connected. Only a crash or a broken connection makes a handshake necessary.
        let mut connection = Connection::closed();
        let has_crashed = |end| matches!(end, End::Node(node) if self.streams.hosts[node.index()].has_crashed);
        if !has_crashed(from) && !has_crashed(to) {
            connection.establish(self.usual_round_trip(from, to));
        }

        let (number, last_arrivals) = (self.streams.all.len() as u32, [Nanos::ZERO; 2]);
        let (awaited, wakes_at, queued_at) = (None, None, None);
        self.streams.all.push(Stream {
            from,
            to,
            connection,
            reverse: None,
            messages: 0,
            awaited,
            wakes_at,
            queued_at,
            last_arrivals,
        });
        self.streams.numbers.insert(key, number);

        if let (End::Node(_), End::Node(_), true) = (from, to, self.streams.is_duplex) {
            self.streams.all[number as usize].reverse = Some(self.stream_in(lane, to, from));
        }
        number
    }

    fn usual_round_trip(&self, from: End, to: End) -> Nanos {
        let median = |from, to| match (from, to) {
            (End::Node(from), End::Node(to)) => self.network.model.link(from, to).latency.median(),
            (End::Client(client), End::Node(node)) => {
                self.client_link(client, node, Direction::Request).latency.median()
            }
            (End::Node(node), End::Client(client)) => self.client_link(client, node, Direction::Reply).latency.median(),
            (End::Client(_), End::Client(_)) => unreachable!("clients send nothing to each other"),
        };
        median(from, to) + median(to, from)
    }

    /// Sends a message of a protocol.
    #[inline]
    pub(super) fn send_in_stream(
        &mut self,
        now: Nanos,
        from: NodeId,
        to: NodeId,
        id: MessageId,
        message: &dyn AnyMessage,
    ) -> Sending {
        let mut stream = self.stream(End::Node(from), End::Node(to));
        self.streams.all[stream as usize].messages += 1;
        self.network.traffic.sent += 1;

        let number = self.streams.all[stream as usize].messages;
        let needs_kind = self.streams.tells_kinds || !self.streams.second_kinds.is_empty();
        let kind: Option<Box<str>> = needs_kind.then(|| kind_of_value(&message).into());
        if kind.as_deref().is_some_and(|kind| self.streams.is_second(kind)) {
            stream = self.stream_in(Lane::Second, End::Node(from), End::Node(to));
        }

        if self.write(now, stream, Event::Deliver(Envelope { from, to, number, message: id }), message.size(), kind) {
            return Sending { fate: Sent::OnItsWay, number, copies: 1 };
        }
        self.network.traffic.overflowed += 1;
        Sending { fate: Sent::Overflowed, number, copies: 0 }
    }

    /// Writes a message into a stream. Returns `false` if the buffer is full.
    #[inline]
    pub(super) fn write(&mut self, now: Nanos, stream: u32, message: Event, size: u64, kind: Option<Box<str>>) -> bool {
        let connection = &self.streams.all[stream as usize].connection;
        if connection.state == State::Closed || connection.is_orphan {
            self.reconnect(now, stream);
        }

        let connection = &mut self.streams.all[stream as usize].connection;
        if !connection.has_room() {
            return false;
        }
        connection.write(message, size.max(1), kind, now);
        self.transmit(now, stream);
        true
    }

    /// Replaces the connection of a stream.
    #[cold]
    fn reconnect(&mut self, now: Nanos, stream: u32) {
        self.streams.close(stream);
        match self.streams.all[stream as usize] {
            // A reply uses the connection that its client has opened.
            Stream { to: End::Client(_), .. } => self.establish(stream),
            _ => self.streams.all[stream as usize].connection.connect(now),
        }
    }

    fn establish(&mut self, stream: u32) {
        let Stream { from, to, .. } = self.streams.all[stream as usize];
        let round_trip = self.usual_round_trip(from, to);
        self.streams.all[stream as usize].connection.establish(round_trip);
    }

    /// Sends a request. A client closes a connection on which it has waited in vain, and takes a spare one.
    pub(super) fn write_request(&mut self, now: Nanos, node: NodeId, request: RequestId, message: Event) {
        let (client, node) = (End::Client(request.client), End::Node(node));
        let [replies, requests] = [self.stream(node, client), self.stream(client, node)];
        for stream in [replies, requests] {
            let connection = &self.streams.all[stream as usize].connection;
            if !connection.is_idle() {
                let is_open = connection.state == State::Established && connection.is_accepted;
                self.streams.close(stream);
                if is_open {
                    self.establish(stream);
                }
            }
        }

        self.streams.all[requests as usize].awaited = Some(request);
        self.write(now, requests, message, REQUEST_SIZE, None);
    }

    /// Sends all segments that a stream may send, and makes sure that an event comes for its next timer.
    #[inline]
    pub(super) fn transmit(&mut self, now: Nanos, stream: u32) {
        while let Some(segment) = self.streams.all[stream as usize].connection.next_segment(now) {
            let arrival = self.send_packet(now, stream, segment);
            if let (Some(reverse), Segment::Data { .. }) = (self.streams.all[stream as usize].reverse, segment) {
                self.piggyback(now, reverse, arrival);
            }
        }

        // Most timers never expire, so an earlier event that is still queued stands in for this one.
        let Stream { connection, wakes_at, .. } = &mut self.streams.all[stream as usize];
        let Some(retry) = connection.retries_at() else { return };
        let due = retry.min(connection.fails_at(self.streams.user_timeout)).max(now);
        if wakes_at.is_none_or(|earlier| due < earlier) {
            *wakes_at = Some(due);
            self.queue.push(due, Event::StreamTimer { stream });
        }
    }

    /// Lets a packet of the other direction acknowledge a stream. The acknowledgement shares its fate.
    fn piggyback(&mut self, now: Nanos, stream: u32, arrival: Option<Nanos>) {
        let connection = &mut self.streams.all[stream as usize].connection;
        if !connection.is_accepted {
            return;
        }

        connection.delayed_ack.on_data_sent(now);
        let packet = Packet { stream, incarnation: connection.incarnation, segment: connection.acknowledgement() };
        if let Some(at) = arrival {
            self.queue_packet(at, packet);
        }
    }

    /// Returns when the packet arrives, unless it is lost.
    #[inline]
    pub(super) fn send_packet(&mut self, now: Nanos, stream: u32, segment: Segment) -> Option<Nanos> {
        let Stream { from, to, ref connection, .. } = self.streams.all[stream as usize];
        let packet = Packet { stream, incarnation: connection.incarnation, segment };
        let (from, to) = if segment.is_from_sender() { (from, to) } else { (to, from) };

        let arrival = match (from, to) {
            (End::Node(from), End::Node(to)) if self.network.are_links_plain => {
                self.network.plain_fate(now, from, to).map(|at| self.queue_packet(at, packet))
            }
            _ => self.send_packet_slow(now, from, to, packet),
        };
        self.streams.counts.sent += 1;
        self.streams.counts.lost += u64::from(arrival.is_none());
        arrival
    }

    #[inline(never)]
    fn send_packet_slow(&mut self, now: Nanos, from: End, to: End, packet: Packet) -> Option<Nanos> {
        let fate = self.fate_of_packet(now, from, to, &packet)?;
        self.note_queue_of_link(now, &fate);
        let arrival = self.queue_packet(fate.arrives.ok()?, packet);
        for at in fate.copy_arrives.into_iter().chain(fate.replayed) {
            self.queue.push(at, Event::Packet { index: self.streams.keep(packet) });
        }
        Some(arrival)
    }

    /// Returns `None` if the link is cut.
    fn fate_of_packet(&mut self, now: Nanos, from: End, to: End, packet: &Packet) -> Option<Fate> {
        let (from, to) = match (from, to) {
            (End::Node(from), End::Node(to)) => (from, to),
            (End::Client(client), End::Node(node)) => {
                return self.fate_for_client(now, client, node, Direction::Request);
            }
            (End::Node(node), End::Client(client)) => return self.fate_for_client(now, client, node, Direction::Reply),
            (End::Client(_), End::Client(_)) => unreachable!("clients send nothing to each other"),
        };
        let bytes = if let Segment::Data { bytes, .. } = packet.segment { bytes } else { Default::default() };

        // A fault for some kinds of messages hits the packets that have a part of one.
        if self.streams.tells_kinds {
            let unread = self.streams.all[packet.stream as usize].connection.unread.iter();
            let inside = unread.filter(|written| written.bytes.start < bytes.end && bytes.start < written.bytes.end);
            self.network.select_kinds(&Vec::from_iter(inside.filter_map(|written| written.kind.as_deref())));
        }
        self.network.fate_of_packet(now, from, to, bytes.len())
    }

    /// The packets of a connection take one path, so they keep their order whatever their latencies are.
    #[inline]
    fn queue_packet(&mut self, at: Nanos, packet: Packet) -> Nanos {
        let stream = &mut self.streams.all[packet.stream as usize];
        let last = &mut stream.last_arrivals[usize::from(packet.segment.is_from_sender())];
        *last = at.max(*last);

        let at = *last;
        self.queue.push(at, Event::Packet { index: self.streams.keep(packet) });
        at
    }

    /// Notes whether an outage that hits a node spares its machine. `is_up` says that it has no other outage.
    pub fn expect_outage(&mut self, node: NodeId, is_kill: bool, is_up: bool) {
        if let Some(host) = self.streams.hosts.get_mut(node.index()) {
            host.is_killed = is_kill && (is_up || host.is_killed);
        }
    }

    /// Ends the connections of a node. A machine without power forgets them in silence. If only the process has ended,
    /// the machine resets those that it had accepted, and still sends what the process has written.
    pub(super) fn disconnect(&mut self, now: Nanos, node: NodeId) {
        let Some(host) = self.streams.hosts.get_mut(node.index()) else { return };
        host.has_crashed = true;
        let is_killed = host.is_killed;

        for number in 0..self.streams.all.len() as u32 {
            let Stream { from, to, connection, .. } = &mut self.streams.all[number as usize];
            if *from == End::Node(node) {
                connection.is_orphan = true;
                if !is_killed || connection.state != State::Established {
                    connection.state = State::Closed;
                }
            } else if *to == End::Node(node) && std::mem::take(&mut connection.is_accepted) && is_killed {
                self.send_packet(now, number, Segment::Reset);
            }
        }
    }
}

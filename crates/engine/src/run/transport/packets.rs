//! The packets and timers of the transport `tcp`. A machine handles them even while its node is paused or slow.

use crate::network::client_cuts::Direction;
use crate::network::connection::{Connection, Segment, State};
use crate::overrides::End;
use crate::run::transport::streams::{Packet, Stream};
use crate::run::{Event, World};
use splitbrain_core::node::{Nanos, Outcome};
use splitbrain_tcp::{ACK_DELAY, Block, MSS};

impl World<'_> {
    /// Handles a packet. Returns the first message that it completes, which the caller must handle at once.
    #[inline(always)]
    pub fn on_packet(&mut self, index: u32) -> Option<Event> {
        let Packet { stream, incarnation, segment } = self.transport.streams.take(index);
        let Stream { from, to, ref connection, .. } = self.transport.streams.all[stream as usize];
        let is_current = incarnation == connection.incarnation;
        let (source, destination) = if segment.is_from_sender() { (from, to) } else { (to, from) };

        // A packet of a closed connection must not reach its successor.
        if !is_current || !self.reaches_machine(source, destination) {
            return None;
        }

        let now = self.cluster.now;
        let connection = &mut self.transport.streams.all[stream as usize].connection;
        match segment {
            Segment::Data { bytes, stamp } if connection.is_accepted => return self.on_data(stream, bytes, stamp),
            Segment::Ack(ack) => {
                connection.on_ack(&ack, now);
                self.transport.transmit(now, stream);
            }
            Segment::Syn if matches!(to, End::Node(node) if self.cluster.is_up(node)) => {
                // A late copy must not revive a connection that the receiver has forgotten.
                connection.is_accepted |= matches!(connection.state, State::SynSent { .. });
                self.transport.send_packet(now, stream, Segment::SynAck);
            }
            Segment::SynAck => {
                connection.on_syn_ack(now);
                self.transport.transmit(now, stream);
            }
            // "If the connection does not exist, then a reset is sent in response to any incoming segment except
            // another reset" (RFC 9293, section 3.5.2).
            Segment::Syn | Segment::Data { .. } => _ = self.transport.send_packet(now, stream, Segment::Reset),
            Segment::Reset if connection.state == State::Closed => {}
            Segment::Reset if connection.state == State::Established => self.break_connection(stream, "is reset"),
            Segment::Reset => self.break_connection(stream, "is refused"),
        }
        None
    }

    /// Returns whether a packet that is due now passes its link, and finds a machine with power.
    #[inline]
    fn reaches_machine(&mut self, from: End, to: End) -> bool {
        let transport = &mut self.transport;
        let is_cut = match (from, to) {
            (End::Node(from), End::Node(to)) => transport.network.is_cut(from, to),
            (End::Client(client), End::Node(node)) => transport.cuts_client(client, node, Direction::Request),
            (End::Node(node), End::Client(client)) => transport.cuts_client(client, node, Direction::Reply),
            (End::Client(_), End::Client(_)) => unreachable!("clients send nothing to each other"),
        };
        !is_cut && self.has_power(to)
    }

    #[inline]
    fn has_power(&self, end: End) -> bool {
        let End::Node(node) = end else { return true };
        self.cluster.is_up(node) || self.transport.streams.hosts[node.index()].is_killed
    }

    /// Acknowledges a segment, returns the first message that it completes, and queues the others.
    #[inline]
    fn on_data(&mut self, number: u32, bytes: Block, stamp: Nanos) -> Option<Event> {
        let now = self.cluster.now;
        let stream = &mut self.transport.streams.all[number as usize];
        let Connection { receiver, delayed_ack, .. } = &mut stream.connection;
        let arrival = receiver.on_segment(bytes, stamp);
        let may_wait = delayed_ack.on_data(arrival, receiver, now);

        // Faults can react between two steps, so each further message is an event of its own. None may overtake those.
        let first = (stream.queued_at != Some(now)).then(|| stream.connection.read()).flatten();
        while let Some(message) = stream.connection.read() {
            stream.queued_at = Some(now);
            self.transport.queue.push(now, message);
        }

        if !may_wait {
            let ack = stream.connection.acknowledgement();
            self.transport.send_packet(now, number, ack);
        } else if stream.connection.ack_due.is_none() {
            stream.connection.ack_due = Some(now + ACK_DELAY);
            self.transport.queue.push(now + ACK_DELAY, Event::StreamTimer { stream: number });
        }
        first
    }

    #[inline(never)]
    pub fn on_stream_timer(&mut self, number: u32) {
        self.send_delayed_ack(number);

        let (now, streams) = (self.cluster.now, &mut self.transport.streams);
        let Stream { from, to, ref mut connection, ref mut wakes_at, .. } = streams.all[number as usize];
        if wakes_at.take_if(|wakes_at| *wakes_at <= now).is_none() || connection.retries_at().is_none() {
            return;
        }

        if connection.fails_at(streams.user_timeout) <= now {
            return self.break_connection(number, "times out");
        }
        if connection.state == State::Established && connection.sender.on_timer(now) {
            streams.counts.timeouts += 1;
            let next = connection.sender.rto().rounded();
            self.note(|| format!("TCP from {from} to {to} resends after a timeout; the next one takes {next}"));
        }
        self.transport.transmit(now, number);
        self.discard_lost_messages();
    }

    /// Sends an acknowledgement that has waited in vain for data in the other direction.
    fn send_delayed_ack(&mut self, number: u32) {
        let (now, connection) = (self.cluster.now, &mut self.transport.streams.all[number as usize].connection);
        if connection.is_accepted && connection.ack_due.is_some_and(|due| due <= now) {
            connection.delayed_ack.on_expired();
            let ack = connection.acknowledgement();
            self.transport.send_packet(now, number, ack);
        }
    }

    /// Loses the messages of a connection. A client that waits on it learns of that at once.
    #[cold]
    fn break_connection(&mut self, number: u32, how: &str) {
        let Stream { from, to, ref connection, ref mut awaited, .. } = self.transport.streams.all[number as usize];
        let (was_open, awaited) = (connection.state == State::Established, awaited.take());

        self.note(|| format!("the connection from {from} to {to} {how}"));
        self.transport.streams.counts.broken_connections += 1;
        self.transport.streams.close(number);
        self.discard_lost_messages();

        // Only a client that has not yet sent its request knows that it has had no effect.
        if let (Some(request), End::Node(node)) = (awaited, to) {
            let outcome = if was_open { Outcome::Unknown } else { Outcome::Refused("no connection") };
            self.take_answer(request, node, node, 0, outcome);
        }
    }

    fn discard_lost_messages(&mut self) {
        while let Some(lost) = self.transport.streams.lost.pop() {
            if let Event::Deliver(envelope) = lost {
                self.transport.network.traffic.lost += 1;
                self.nodes.discard(envelope.message);
            }
        }
    }

    /// Ends the backoff of all connections, because the faults are over. Closes those that only one end knows.
    pub fn heal_connections(&mut self) {
        for number in 0..self.transport.streams.all.len() as u32 {
            let Stream { connection, last_arrivals, .. } = &mut self.transport.streams.all[number as usize];
            // A packet that a fault has delayed no longer holds up the others.
            *last_arrivals = [Nanos::ZERO; 2];
            if connection.state == State::Established && !connection.is_accepted {
                self.transport.streams.close(number);
            } else {
                connection.start_afresh(self.cluster.now);
                self.transport.transmit(self.cluster.now, number);
            }
        }
        self.discard_lost_messages();
    }

    /// Returns when the connections on intact links will have sent what has piled up, if no further packet is lost.
    pub fn connections_recover_at(&self) -> Nanos {
        let network = &self.transport.network;
        let is_intact = |stream: &&Stream| match (stream.from, stream.to) {
            (End::Node(from), End::Node(to)) => {
                let are_up = self.cluster.is_up(from) && self.cluster.is_up(to);
                are_up && !network.would_cut(from, to) && !network.would_cut(to, from)
            }
            // Each attempt of a client has a fresh connection.
            _ => false,
        };

        // After a probe comes a timeout. The window then grows by at least one segment in each round trip.
        let recovery = |Stream { connection, reverse, .. }: &Stream| {
            let round_trip = self.setup.exchange + reverse.map_or(Nanos::ZERO, |_| ACK_DELAY);
            let rounds = (2 * connection.backlog() / MSS).isqrt() + 2;
            Some(connection.retries_at()? + connection.sender.rto() + round_trip * rounds)
        };
        self.transport.streams.all.iter().filter(is_intact).filter_map(recovery).max().unwrap_or_default()
    }

    /// Returns the numbers for the report.
    pub fn counts_of_packets(&self) -> Vec<(&'static str, u64)> {
        let counts = &self.transport.streams.counts;
        let all = [
            ("packets", counts.sent),
            ("packets lost", counts.lost),
            ("retransmission timeouts", counts.timeouts),
            ("broken connections", counts.broken_connections),
        ];
        if self.transport.network.carries_packets { all.into() } else { Vec::new() }
    }
}

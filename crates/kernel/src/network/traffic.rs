//! The packets that arrive at a host and leave it, and its timers. Packets within the host arrive at once.

use super::addresses::{TimeWait, has_address};
use super::connection::{BUFFER, Connection, Phase};
use super::host::Network;
use super::packet::{Content, Header, Packet, Seen, Segment, Tokens};
use super::socket::{Error, Owner, Socket, SocketId, State};
use splitbrain_core::node::{Digest, Nanos};
use std::net::SocketAddr;

/// What a queued datagram takes of the buffer in addition to its bytes, about as in Linux.
const DATAGRAM_OVERHEAD: usize = 768;
const TIME_WAIT: Nanos = Nanos::from_secs(60);
/// How long Linux trusts an entry of ARP: `base_reachable_time` and `delay_first_probe_time` in arp(7).
const REACHABLE: Nanos = Nanos::from_secs(35);

impl Network {
    /// Handles the timers that have expired.
    pub fn advance(&mut self, now: Nanos) {
        self.now = self.now.max(now);
        while self.time_waits.pop_front_if(|oldest| oldest.until <= now).is_some() {}
        if self.deadline().is_none_or(|deadline| deadline > self.now) {
            return;
        }

        for Socket { state, settings, owner, error, .. } in self.sockets.values_mut() {
            let State::Stream(connection) = state else { continue };
            if connection.phase == Phase::Closed {
                continue;
            }
            let result = connection.on_time(settings, *owner == Owner::Nobody, self.now);

            // All hosts share a subnet, so one that has long been silent fails already in ARP.
            let mut heard = self.neighbours.iter().filter(|(_, heard)| now < **heard + REACHABLE);
            let is_missing = connection.has_outlasted_arp()
                && !connection.is_local()
                && !heard.any(|(host, _)| has_address(*host, connection.remote.ip()));
            if let Some(failure) = result.err().or(is_missing.then_some(Error::HostUnreachable)) {
                (connection.phase, *error) = (Phase::Closed, Some(failure));
            }
        }
        self.transmit(|_| true);
        self.settle();
    }

    /// Returns the time at which the next timer expires.
    pub fn deadline(&self) -> Option<Nanos> {
        let of_socket = |socket: &Socket| match &socket.state {
            State::Stream(connection) => connection.deadline(&socket.settings, socket.owner == Owner::Nobody),
            State::Fresh | State::Listening { .. } | State::Datagrams { .. } => None,
        };
        self.sockets.values().filter_map(of_socket).min()
    }

    /// Handles a packet from another host.
    pub fn deliver(&mut self, packet: Packet) {
        let sender = self.hosts.iter().find(|host| has_address(**host, packet.from.ip()));
        self.neighbours.extend(sender.map(|host| (*host, self.now)));

        self.show(&packet, true);
        self.arrive(packet);
        self.settle();
    }

    /// Returns the packets for other hosts. The writes since the last call share their segments.
    pub fn take_packets(&mut self) -> Vec<Packet> {
        self.transmit(|_| true);
        let packets = std::mem::take(&mut self.packets);
        packets.iter().for_each(|packet| self.show(packet, false));
        packets
    }

    fn show(&mut self, packet: &Packet, is_incoming: bool) {
        if let Some(seen) = &mut self.seen {
            seen.push(Seen { packet: packet.clone(), is_incoming });
        }
    }

    fn transmit(&mut self, is_due: fn(&Connection) -> bool) {
        for socket in self.sockets.values_mut() {
            match &mut socket.state {
                State::Stream(connection) if is_due(connection) => connection.transmit(self.now, &mut self.packets),
                _ => {}
            }
        }
    }

    /// Exchanges the packets within the host, and forgets the connections that nobody needs any more.
    pub(super) fn settle(&mut self) {
        self.version += 1;
        loop {
            self.transmit(Connection::is_local);
            let stays = |packet: &Packet| self.is_own(packet.to.ip());
            let Some(index) = self.packets.iter().position(stays) else { break };
            let packet = self.packets.remove(index);
            self.show(&packet, false);
            self.arrive(packet);
        }

        let queued: Vec<SocketId> = self.sockets.values().flat_map(Self::queue_of).collect();
        self.sockets.retain(|id, socket| match (&socket.state, socket.owner) {
            (State::Stream(connection), Owner::Nobody) if connection.is_done() => {
                if connection.closes_actively && connection.phase != Phase::Closed {
                    let (local, settings) = (connection.local, socket.settings);
                    self.time_waits.push_back(TimeWait { local, settings, until: self.now + TIME_WAIT });
                }
                false
            }
            (State::Stream(connection), Owner::Listener(_)) => connection.phase != Phase::Closed || queued.contains(id),
            _ => true,
        });
    }

    /// A read or a write on a connection to another host changes no other socket.
    pub(super) fn settle_after_transfer(&mut self, id: SocketId) {
        match &self.sockets[&id].state {
            State::Stream(connection) if !connection.is_local() => self.version += 1,
            _ => self.settle(),
        }
    }

    fn queue_of(socket: &Socket) -> impl Iterator<Item = SocketId> {
        let queue = if let State::Listening { queue, .. } = &socket.state { Some(queue) } else { None };
        queue.into_iter().flatten().copied()
    }

    fn arrive(&mut self, Packet { from, to, content }: Packet) {
        let refusal = match content {
            Content::Segment(tokens, segment) => self.on_segment(from, to, tokens, segment),
            Content::Datagram(marks, bytes) => self.on_datagram(Header { from, to, marks }, bytes),
            Content::Unreachable => {
                // Only a connected socket learns of it.
                let is_sender = |socket: &&mut Socket| {
                    socket.is_at(to) && matches!(socket.state, State::Datagrams { peer, .. } if peer == Some(from))
                };
                if let Some(socket) = self.sockets.values_mut().find(is_sender) {
                    (socket.error, socket.arrivals) = (Some(Error::Refused), socket.arrivals + 1);
                }
                None
            }
        };
        self.packets.extend(refusal.map(|content| Packet { from: to, to: from, content }));
    }

    /// Returns the refusal if no socket takes the datagram.
    fn on_datagram(&mut self, header @ Header { from, to, .. }: Header, bytes: Vec<u8>) -> Option<Content> {
        let has_peer = |wanted| move |state: &State| matches!(state, State::Datagrams { peer, .. } if *peer == wanted);
        let found = self.receiver(from, to, has_peer(Some(from))).or_else(|| self.receiver(from, to, has_peer(None)));
        let Some(Socket { state: State::Datagrams { queue, .. }, arrivals, .. }) = found.map(|id| self.socket(id))
        else {
            return Some(Content::Unreachable);
        };

        let used: usize = queue.iter().map(|(_, bytes)| bytes.len() + DATAGRAM_OVERHEAD).sum();
        queue.extend((used < BUFFER).then_some((header, bytes)));
        *arrivals += 1;
        None
    }

    /// Chooses among the sockets at an address. An exact address comes first. `SO_REUSEPORT` then spreads the senders,
    /// and without it the newest socket gets everything.
    fn receiver(&self, from: SocketAddr, to: SocketAddr, fits: impl Fn(&State) -> bool) -> Option<SocketId> {
        let rank = |(id, socket): &(&SocketId, &Socket)| {
            let spread = socket.settings.shares_port.then(|| Digest::fingerprint(&(from.port(), id.0)));
            (socket.local == Some(to), spread)
        };
        let candidates = self.sockets.iter().filter(|(_, socket)| socket.is_at(to) && fits(&socket.state));
        candidates.max_by_key(rank).map(|(id, _)| *id)
    }

    /// Returns the reset if the segment belongs to no connection.
    fn on_segment(&mut self, from: SocketAddr, to: SocketAddr, tokens: Tokens, segment: Segment) -> Option<Content> {
        let belongs = |connection: &Connection| {
            let is_for_it = tokens.receiver == connection.tokens.sender || matches!(segment, Segment::Syn);
            let is_from_peer = tokens.sender == connection.tokens.receiver
                || (connection.phase == Phase::SynSent && matches!(segment, Segment::SynAck | Segment::Reset));
            (connection.local, connection.remote) == (to, from)
                && connection.phase != Phase::Closed
                && is_for_it
                && is_from_peer
        };
        let is_known = |(_, socket): &(&SocketId, &Socket)| matches!(&socket.state, State::Stream(it) if belongs(it));

        match (self.sockets.iter().find(is_known).map(|(id, _)| *id), segment) {
            (Some(id), segment) => self.on_known_segment(id, tokens, segment),
            (None, Segment::Syn) if self.on_new_syn(from, to, tokens) => {}
            // An answer to a reset would never end.
            (None, Segment::Reset) => {}
            (None, _) => {
                let tokens = Tokens { sender: tokens.receiver, receiver: tokens.sender };
                return Some(Content::Segment(tokens, Segment::Reset));
            }
        }
        None
    }

    fn on_known_segment(&mut self, id: SocketId, tokens: Tokens, segment: Segment) {
        let now = self.now;
        let socket = self.socket(id);
        let State::Stream(connection) = &mut socket.state else { return };
        let (was_accepting, received) = (connection.phase == Phase::SynReceived, connection.rcv_nxt);

        if let Err(error) = connection.on_segment(tokens, segment, now) {
            // After the end of the peer's stream, only a write can fail.
            socket.error = Some(error).filter(|_| !connection.has_whole_stream());
            connection.phase = Phase::Closed;
        }
        let has_new_bytes = connection.rcv_nxt > received;
        socket.arrivals += u64::from(has_new_bytes);

        match socket.owner {
            Owner::Nobody if has_new_bytes => self.abort(id),
            Owner::Listener(listener) if was_accepting && connection.phase == Phase::Established => {
                let listener = self.socket(listener);
                listener.arrivals += 1;
                if let State::Listening { queue, .. } = &mut listener.state {
                    queue.push_back(id);
                }
            }
            Owner::Program | Owner::Listener(_) | Owner::Nobody => {}
        }
    }

    /// Returns whether a socket listens at this address.
    fn on_new_syn(&mut self, from: SocketAddr, to: SocketAddr, tokens: Tokens) -> bool {
        let Some(id) = self.receiver(from, to, |state| matches!(state, State::Listening { .. })) else { return false };
        let listener = &self.sockets[&id];

        // With a full queue, the peer hears nothing and tries again.
        if matches!(&listener.state, State::Listening { backlog, queue } if queue.len() <= *backlog) {
            let tokens = Tokens { sender: self.random.next_word() | 1, receiver: tokens.sender };
            let state = State::Stream(Box::new(Connection::new(to, from, tokens, Phase::SynReceived, self.now)));
            self.add(Socket { local: Some(to), ..Socket::new(state, Owner::Listener(id), listener.settings) });
        }
        true
    }
}

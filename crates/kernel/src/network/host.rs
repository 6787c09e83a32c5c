//! The sockets of a host, and the calls that programs make on them. No call waits.

use super::connection::{Connection, Phase};
use super::packet::{Content, Packet, Segment, Tokens};
use super::socket::{Error, Owner, Readiness, Settings, Socket, SocketId, State, Transport};
use splitbrain_core::node::{Nanos, Stream};
use std::collections::{BTreeMap, VecDeque};
use std::net::{Ipv4Addr, SocketAddrV4};
use std::ops::Range;

const EPHEMERAL_PORTS: Range<u16> = 32768..61000;
const BACKLOG_MAX: usize = 4096;
const DATAGRAM_MAX: usize = 65_507;
const ANYWHERE: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::UNSPECIFIED, 0);

/// The network stack of one host.
pub struct Network {
    pub(super) address: Ipv4Addr,
    /// The addresses of all hosts.
    hosts: Vec<Ipv4Addr>,
    /// A monotonic time, and how far it is ahead of the host's clock.
    pub(super) now: Nanos,
    pub(super) ahead: Nanos,
    pub(super) random: Stream,
    pub(super) sockets: BTreeMap<SocketId, Socket>,
    created: u64,
    /// The packets that have neither left the host nor arrived on it.
    pub(super) packets: Vec<Packet>,
    pub(super) version: u64,
}

/// The result of a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Received {
    /// The bytes. At the end of a stream there are none.
    pub bytes: Vec<u8>,
    /// The sender of a datagram.
    pub from: Option<SocketAddrV4>,
    /// The length before a datagram was cut to fit.
    pub length: usize,
}

impl Network {
    /// Creates the stack of the host with this address. It can reach `hosts` and itself.
    pub fn new(address: Ipv4Addr, hosts: Vec<Ipv4Addr>, random: Stream) -> Self {
        let (now, ahead, sockets) = (Nanos::ZERO, Nanos::ZERO, BTreeMap::new());
        Network { address, hosts, now, ahead, random, sockets, created: 0, packets: Vec::new(), version: 0 }
    }

    /// Returns a number that changes whenever the readiness of a socket may have changed.
    pub fn version(&self) -> u64 {
        self.version
    }

    pub(super) fn add(&mut self, socket: Socket) -> SocketId {
        self.created += 1;
        self.sockets.insert(SocketId(self.created), socket);
        SocketId(self.created)
    }

    pub(super) fn socket(&mut self, id: SocketId) -> &mut Socket {
        self.sockets.get_mut(&id).expect("a socket exists until its program closes it")
    }

    pub(super) fn is_own(&self, address: Ipv4Addr) -> bool {
        address.is_loopback() || address == self.address
    }

    /// Creates a socket.
    pub fn open(&mut self, transport: Transport) -> SocketId {
        let state = match transport {
            Transport::Tcp => State::Fresh,
            Transport::Udp => State::Datagrams { peer: None, queue: VecDeque::new() },
        };
        self.add(Socket::new(state, Owner::Program, Settings::default()))
    }

    /// Gives a socket its address. The port 0 stands for any free one.
    pub fn bind(&mut self, id: SocketId, mut address: SocketAddrV4) -> Result<(), Error> {
        let own = &self.sockets[&id];
        if own.local.is_some() {
            return Err(Error::Invalid);
        }
        if !address.ip().is_unspecified() && !self.is_own(*address.ip()) {
            return Err(Error::NotAvailable);
        }

        // Connections never block a port, as if all sockets had `SO_REUSEADDR`.
        let blocks = |other: &Socket| {
            let overlaps = other.is_at(address)
                || (address.ip().is_unspecified() && other.local.is_some_and(|local| local.port() == address.port()));
            let is_shared = other.settings.shares_port && own.settings.shares_port;
            overlaps && other.transport() == own.transport() && !is_shared && !matches!(other.state, State::Stream(_))
        };
        if address.port() == 0 {
            address.set_port(self.free_port()?);
        } else if self.sockets.values().any(blocks) {
            return Err(Error::InUse);
        }
        self.socket(id).local = Some(address);
        Ok(())
    }

    fn free_port(&mut self) -> Result<u16, Error> {
        let first = self.random.below(EPHEMERAL_PORTS.len() as u64) as usize;
        let is_free = |port: &u16| self.sockets.values().all(|other| other.local.is_none_or(|at| at.port() != *port));
        EPHEMERAL_PORTS.skip(first).chain(EPHEMERAL_PORTS).find(is_free).ok_or(Error::NotAvailable)
    }

    fn bind_if_needed(&mut self, id: SocketId) -> Result<SocketAddrV4, Error> {
        if self.sockets[&id].local.is_none() {
            self.bind(id, ANYWHERE)?;
        }
        Ok(self.local_address(id))
    }

    /// Returns the sender and the receiver in the packets from a socket to an address.
    fn route(&mut self, id: SocketId, mut to: SocketAddrV4) -> Result<(SocketAddrV4, SocketAddrV4), Error> {
        if to.ip().is_unspecified() {
            to.set_ip(Ipv4Addr::LOCALHOST);
        }
        let stays = self.is_own(*to.ip());
        if !stays && (!self.hosts.contains(to.ip()) || self.local_address(id).ip().is_loopback()) {
            return Err(Error::Unreachable);
        }

        let mut from = self.bind_if_needed(id)?;
        if from.ip().is_unspecified() {
            from.set_ip(if to.ip().is_loopback() { Ipv4Addr::LOCALHOST } else { self.address });
        }
        Ok((from, to))
    }

    /// Lets a socket take connections.
    pub fn listen(&mut self, id: SocketId, backlog: usize) -> Result<(), Error> {
        let queue = match &mut self.socket(id).state {
            State::Fresh => VecDeque::new(),
            State::Listening { queue, .. } => std::mem::take(queue),
            State::Stream(_) | State::Datagrams { .. } => return Err(Error::Invalid),
        };
        self.bind_if_needed(id)?;
        self.socket(id).state = State::Listening { backlog: backlog.min(BACKLOG_MAX), queue };
        self.settle();
        Ok(())
    }

    /// Returns whether a program listens on this port, or on any, with TCP or UDP.
    pub fn listens(&self, port: Option<u16>) -> bool {
        let waits =
            |socket: &&Socket| matches!(socket.state, State::Listening { .. } | State::Datagrams { peer: None, .. });
        let mut ports = self.sockets.values().filter(waits).filter_map(|socket| socket.local);
        ports.any(|local| port.is_none_or(|port| port == local.port()))
    }

    /// Takes the oldest connection of a listener.
    pub fn accept(&mut self, id: SocketId) -> Result<(SocketId, SocketAddrV4), Error> {
        let State::Listening { queue, .. } = &mut self.socket(id).state else { return Err(Error::Invalid) };
        let accepted = queue.pop_front().ok_or(Error::WouldBlock)?;
        self.version += 1;

        let socket = self.socket(accepted);
        socket.owner = Owner::Program;
        let State::Stream(connection) = &socket.state else { unreachable!("only connections are queued") };
        Ok((accepted, connection.remote))
    }

    /// Begins a connection, or sets the peer of a UDP socket. See [`Network::connected`] for the result.
    pub fn connect(&mut self, id: SocketId, to: SocketAddrV4) -> Result<(), Error> {
        if matches!(self.sockets[&id].state, State::Listening { .. } | State::Stream(_)) {
            return Err(Error::IsConnected);
        }
        let (from, to) = self.route(id, to)?;
        let (tokens, now) = (Tokens { sender: self.random.next_word() | 1, receiver: 0 }, self.now);

        let socket = self.socket(id);
        socket.local = Some(from);
        match &mut socket.state {
            State::Datagrams { peer, .. } => *peer = Some(to),
            state => *state = State::Stream(Box::new(Connection::new(from, to, tokens, Phase::SynSent, now))),
        }
        self.settle();
        Ok(())
    }

    /// Removes the peer of a UDP socket.
    pub fn disconnect(&mut self, id: SocketId) {
        if let State::Datagrams { peer, .. } = &mut self.socket(id).state {
            *peer = None;
        }
    }

    /// Returns how the handshake of a socket has ended.
    pub fn connected(&mut self, id: SocketId) -> Result<(), Error> {
        match &self.sockets[&id].state {
            State::Stream(connection) if connection.phase == Phase::SynSent => Err(Error::WouldBlock),
            State::Stream(connection) if connection.phase == Phase::Closed => {
                Err(self.take_error(id).unwrap_or(Error::Refused))
            }
            _ => Ok(()),
        }
    }

    /// Sends a datagram, or as many bytes of a stream as fit. Returns their number.
    pub fn send(&mut self, id: SocketId, bytes: &[u8], to: Option<SocketAddrV4>) -> Result<usize, Error> {
        self.take_error(id).map_or(Ok(()), Err)?;
        let count = match &mut self.socket(id).state {
            State::Fresh | State::Listening { .. } => return Err(Error::BrokenPipe),
            State::Stream(connection) => connection.write(bytes)?,
            State::Datagrams { .. } if bytes.len() > DATAGRAM_MAX => return Err(Error::TooLong),
            State::Datagrams { peer, .. } => {
                let to = to.or(*peer).ok_or(Error::NoDestination)?;
                let (from, to) = self.route(id, to)?;
                self.packets.push(Packet { from, to, content: Content::Datagram(bytes.to_vec()) });
                bytes.len()
            }
        };
        self.settle();
        Ok(count)
    }

    /// Takes a datagram, or up to `most` bytes of a stream. With `peeks`, they remain.
    pub fn receive(&mut self, id: SocketId, most: usize, peeks: bool) -> Result<Received, Error> {
        let now = self.now;
        let received = match &mut self.socket(id).state {
            State::Fresh | State::Listening { .. } => return Err(Error::NotConnected),
            // As in Linux, what has arrived before a reset can still be read.
            State::Stream(connection) if !connection.receive_buffer.is_empty() || connection.has_whole_stream() => {
                let bytes: Vec<u8> = connection.receive_buffer.iter().take(most).copied().collect();
                connection.consume(if peeks { 0 } else { bytes.len() }, now);
                Received { length: bytes.len(), bytes, from: None }
            }
            State::Stream(connection) if connection.is_at_end() => {
                self.take_error(id).map_or(Ok(()), Err)?;
                Received { bytes: Vec::new(), from: None, length: 0 }
            }
            State::Stream(_) => return Err(Error::WouldBlock),
            State::Datagrams { queue, .. } => {
                let next = if peeks { queue.front().cloned() } else { queue.pop_front() };
                let Some((from, mut bytes)) = next else {
                    return Err(self.take_error(id).unwrap_or(Error::WouldBlock));
                };
                let length = bytes.len();
                bytes.truncate(most);
                Received { bytes, from: Some(from), length }
            }
        };
        self.settle();
        Ok(received)
    }

    /// Returns the number of bytes that the next read can take.
    pub fn available(&self, id: SocketId) -> usize {
        match &self.sockets[&id].state {
            State::Fresh | State::Listening { .. } => 0,
            State::Stream(connection) => connection.receive_buffer.len(),
            State::Datagrams { queue, .. } => queue.front().map_or(0, |(_, bytes)| bytes.len()),
        }
    }

    /// Ends one or both directions of a connection. A listener stops listening.
    pub fn shut_down(&mut self, id: SocketId, input: bool, output: bool) -> Result<(), Error> {
        match &mut self.socket(id).state {
            State::Stream(connection) if connection.phase == Phase::Established => {
                connection.ignores_input |= input;
                connection.is_fin_queued |= output;
            }
            state @ State::Listening { .. } => {
                *state = State::Fresh;
                self.abort_queue(id);
            }
            _ => return Err(Error::NotConnected),
        }
        self.settle();
        Ok(())
    }

    /// Closes a socket. Its stream ends normally, unless the program has left bytes unread.
    pub fn close(&mut self, id: SocketId) {
        let socket = self.socket(id);
        socket.owner = Owner::Nobody;
        match &mut socket.state {
            State::Stream(connection)
                if connection.phase == Phase::Established
                    && connection.receive_buffer.is_empty()
                    && !socket.settings.resets_on_close =>
            {
                connection.is_fin_queued = true;
            }
            _ => {
                self.abort(id);
                self.sockets.remove(&id);
            }
        }
        self.settle();
    }

    /// Resets the connection of a socket, or those that wait for a listener.
    pub fn abort(&mut self, id: SocketId) {
        match &mut self.socket(id).state {
            State::Stream(connection) => {
                let phase = std::mem::replace(&mut connection.phase, Phase::Closed);
                let reset =
                    matches!(phase, Phase::SynReceived | Phase::Established).then(|| connection.packet(Segment::Reset));
                self.packets.extend(reset);
            }
            State::Listening { queue, .. } => {
                queue.clear();
                self.abort_queue(id);
            }
            State::Fresh | State::Datagrams { .. } => {}
        }
    }

    fn abort_queue(&mut self, listener: SocketId) {
        let waiting = self.sockets.iter().filter(|(_, socket)| socket.owner == Owner::Listener(listener));
        for id in waiting.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.abort(id);
            self.sockets.remove(&id);
        }
    }

    /// Returns the error that the next call would report, and clears it.
    pub fn take_error(&mut self, id: SocketId) -> Option<Error> {
        let error = self.socket(id).error.take();
        self.version += u64::from(error.is_some());
        error
    }

    /// Returns the address of a socket. Before it has one, both parts are 0.
    pub fn local_address(&self, id: SocketId) -> SocketAddrV4 {
        self.sockets[&id].local.unwrap_or(ANYWHERE)
    }

    /// Returns the address of the peer of a connected socket.
    pub fn peer_address(&self, id: SocketId) -> Result<SocketAddrV4, Error> {
        match &self.sockets[&id].state {
            State::Stream(connection) if connection.phase == Phase::Established => Ok(connection.remote),
            State::Datagrams { peer: Some(peer), .. } => Ok(*peer),
            _ => Err(Error::NotConnected),
        }
    }

    /// Returns the protocol of a socket, and whether it listens.
    pub fn kind(&self, id: SocketId) -> (Transport, bool) {
        (self.sockets[&id].transport(), matches!(self.sockets[&id].state, State::Listening { .. }))
    }

    /// Returns the options of a socket.
    pub fn settings(&mut self, id: SocketId) -> &mut Settings {
        &mut self.socket(id).settings
    }

    /// Returns what a program can do with a socket without waiting.
    pub fn readiness(&self, id: SocketId) -> Readiness {
        self.sockets[&id].readiness()
    }
}

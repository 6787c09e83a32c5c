//! The sockets of a host, and the calls that programs make on them. No call waits.

use super::addresses::TimeWait;
use super::connection::{Connection, Phase};
use super::packet::{Content, Header, Packet, Seen, Segment, Tokens};
use super::socket::{Connect, Error, Owner, Readiness, Settings, Socket, SocketId, State, TcpState, Transport};
use splitbrain_core::node::{Nanos, Stream};
use std::collections::{BTreeMap, VecDeque};
use std::net::{Ipv4Addr, SocketAddr};

const BACKLOG_MAX: usize = 4096;
const DATAGRAM_MAX: usize = 65_507;

/// The network stack of one host.
#[derive(Clone)]
pub struct Network {
    pub(super) address: Ipv4Addr,
    /// The addresses of all hosts.
    pub(super) hosts: Vec<Ipv4Addr>,
    /// When each of them was last heard.
    pub(super) neighbours: BTreeMap<Ipv4Addr, Nanos>,
    /// With the oldest first.
    pub(super) time_waits: VecDeque<TimeWait>,
    /// The time on the monotonic clock.
    pub(super) now: Nanos,
    pub(super) random: Stream,
    pub(super) sockets: BTreeMap<SocketId, Socket>,
    created: u64,
    /// The packets that have neither left the host nor arrived on it.
    pub(super) packets: Vec<Packet>,
    pub(super) version: u64,
    /// Copies of the packets that have passed its interfaces, if somebody listens.
    pub seen: Option<Vec<Seen>>,
}

/// The result of a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Received {
    /// The bytes. At the end of a stream there are none.
    pub bytes: Vec<u8>,
    /// Only a datagram has one.
    pub header: Option<Header>,
    /// The length before a datagram was cut to fit.
    pub length: usize,
}

impl Network {
    /// Creates the stack of the host with this address. It can reach `hosts` and itself.
    pub fn new(address: Ipv4Addr, hosts: Vec<Ipv4Addr>, random: Stream) -> Self {
        let (now, sockets) = (Nanos::ZERO, BTreeMap::new());
        Network {
            address,
            hosts,
            neighbours: BTreeMap::new(),
            time_waits: VecDeque::new(),
            now,
            random,
            sockets,
            created: 0,
            packets: Vec::new(),
            version: 0,
            seen: None,
        }
    }

    /// Replaces the source of its further ports and tokens.
    pub fn reseed(&mut self, random: Stream) {
        self.random = random;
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

    /// Creates a socket.
    pub fn open(&mut self, transport: Transport) -> SocketId {
        let state = match transport {
            Transport::Tcp => State::Fresh,
            Transport::Udp => State::Datagrams { peer: None, queue: VecDeque::new() },
        };
        self.add(Socket::new(state, Owner::Program, Settings::default()))
    }

    /// Lets a socket take connections.
    pub fn listen(&mut self, id: SocketId, backlog: usize) -> Result<(), Error> {
        // With `SO_REUSEADDR`, two sockets can bind an address, but only one can listen there.
        if let Socket { state: State::Fresh, local: Some(local), .. } = &self.sockets[&id]
            && self.is_in_use(id, *local)
        {
            return Err(Error::InUse);
        }

        self.socket(id).is_shut_down = false;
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

    /// Sets `SO_RCVLOWAT`, which Linux limits to half of the buffer.
    pub fn set_low_water_mark(&mut self, id: SocketId, bytes: usize) {
        self.settings(id).low_water_mark = bytes.clamp(1, super::connection::BUFFER / 2);
        self.version += 1;
    }

    /// Undoes an `accept` for which the program has no descriptor.
    pub fn put_back(&mut self, listener: SocketId, accepted: SocketId) {
        let State::Listening { queue, .. } = &mut self.socket(listener).state else { return self.close(accepted) };
        queue.push_front(accepted);
        self.socket(accepted).owner = Owner::Listener(listener);
        self.version += 1;
    }

    /// Takes the oldest connection of a listener.
    pub fn accept(&mut self, id: SocketId) -> Result<(SocketId, SocketAddr), Error> {
        let State::Listening { queue, .. } = &mut self.socket(id).state else { return Err(Error::Invalid) };
        let accepted = queue.pop_front().ok_or(Error::WouldBlock)?;
        self.version += 1;

        let socket = self.socket(accepted);
        socket.owner = Owner::Program;
        let State::Stream(connection) = &socket.state else { unreachable!("only connections are queued") };
        Ok((accepted, connection.remote))
    }

    /// Begins a connection, or sets the peer of a UDP socket. See [`Network::connected`] for the result.
    pub fn connect(&mut self, id: SocketId, to: SocketAddr) -> Result<(), Error> {
        if matches!(self.sockets[&id].state, State::Listening { .. } | State::Stream(_)) {
            return Err(Error::IsConnected);
        }
        let bound = self.sockets[&id].local;
        let (from, to) = self.route(id, to)?;
        let (tokens, now) = (Tokens { sender: self.random.next_word() | 1, receiver: 0 }, self.now);

        let socket = self.socket(id);
        (socket.local, socket.connects) = (Some(from), Some(Connect { bound }));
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

    /// Reports the end of a handshake, once. After a failure, the socket can connect again.
    pub fn connected(&mut self, id: SocketId) -> Result<(), Error> {
        let state = self.tcp_state(id);
        if state == Some(TcpState::SynSent) {
            return Err(Error::WouldBlock);
        }

        let socket = self.socket(id);
        let Connect { bound } = socket.connects.take().ok_or(Error::IsConnected)?;
        if state != Some(TcpState::Closed) {
            return Ok(());
        }

        (socket.state, socket.local) = (State::Fresh, bound);
        self.version += 1;
        Err(self.take_error(id).unwrap_or(Error::Aborted))
    }

    /// Returns the state of a TCP socket.
    pub fn tcp_state(&self, id: SocketId) -> Option<TcpState> {
        match &self.sockets[&id].state {
            State::Fresh => Some(TcpState::Closed),
            State::Listening { .. } => Some(TcpState::Listen),
            State::Stream(connection) => Some(connection.state()),
            State::Datagrams { .. } => None,
        }
    }

    /// Returns the number of bytes that a live peer has not acknowledged.
    pub fn unacknowledged(&self, id: SocketId) -> usize {
        match &self.sockets[&id].state {
            State::Stream(connection) if connection.phase != Phase::Closed => connection.send_buffer.len(),
            _ => 0,
        }
    }

    /// Sends a datagram, or as many bytes of a stream as fit. Returns their number.
    pub fn send(&mut self, id: SocketId, bytes: &[u8], to: Option<SocketAddr>) -> Result<usize, Error> {
        self.take_error(id).map_or(Ok(()), Err)?;
        let count = match &mut self.socket(id).state {
            State::Fresh | State::Listening { .. } => return Err(Error::BrokenPipe),
            State::Stream(connection) => connection.write(bytes)?,
            State::Datagrams { .. } if bytes.len() > DATAGRAM_MAX => return Err(Error::TooLong),
            State::Datagrams { peer, .. } => {
                let to = to.or(*peer).ok_or(Error::NoDestination)?;
                let (from, to) = self.route(id, to)?;
                self.packets.push(Packet {
                    from,
                    to,
                    content: Content::Datagram(self.sockets[&id].settings.marks, bytes.to_vec()),
                });
                bytes.len()
            }
        };
        self.settle_after_transfer(id);
        Ok(count)
    }

    /// Takes a datagram, or up to `most` bytes of a stream. With `peeks`, they remain.
    pub fn receive(&mut self, id: SocketId, most: usize, peeks: bool) -> Result<Received, Error> {
        let (now, is_shut_down) = (self.now, self.sockets[&id].is_shut_down);
        let received = match &mut self.socket(id).state {
            State::Fresh | State::Listening { .. } => return Err(Error::NotConnected),
            // As in Linux, what has arrived before a reset can still be read.
            State::Stream(connection) if !connection.receive_buffer.is_empty() || connection.has_whole_stream() => {
                let bytes: Vec<u8> = connection.receive_buffer.iter().take(most).copied().collect();
                connection.consume(if peeks { 0 } else { bytes.len() }, now);
                Received { length: bytes.len(), bytes, header: None }
            }
            State::Stream(connection) if connection.is_at_end() => {
                self.take_error(id).map_or(Ok(()), Err)?;
                Received { bytes: Vec::new(), header: None, length: 0 }
            }
            State::Stream(_) => return Err(Error::WouldBlock),
            State::Datagrams { queue, .. } if queue.is_empty() && is_shut_down => {
                Received { bytes: Vec::new(), header: None, length: 0 }
            }
            State::Datagrams { queue, .. } => {
                let next = if peeks { queue.front().cloned() } else { queue.pop_front() };
                let Some((header, mut bytes)) = next else {
                    return Err(self.take_error(id).unwrap_or(Error::WouldBlock));
                };
                let length = bytes.len();
                bytes.truncate(most);
                Received { bytes, header: Some(header), length }
            }
        };
        self.settle_after_transfer(id);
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
        let (socket, mut result) = (self.socket(id), Ok(()));
        match &mut socket.state {
            State::Stream(connection) if connection.phase == Phase::Established => {
                connection.ignores_input |= input;
                if output {
                    connection.queue_fin();
                }
            }
            State::Stream(connection) if connection.phase == Phase::SynSent => {
                (connection.phase, socket.error) = (Phase::Closed, Some(Error::Reset));
            }
            State::Listening { .. } if input => {
                (socket.state, socket.is_shut_down) = (State::Fresh, true);
                self.abort_queue(id);
            }
            State::Listening { .. } => {}
            // Linux wakes the readers even if it reports an error.
            State::Datagrams { peer, .. } => {
                socket.is_shut_down |= input;
                result = peer.map(drop).ok_or(Error::NotConnected);
            }
            State::Fresh | State::Stream(_) => result = Err(Error::NotConnected),
        }
        self.settle();
        result
    }

    /// Closes a socket. Its stream ends normally, unless the program has left bytes unread.
    pub fn close(&mut self, id: SocketId) {
        let socket = self.socket(id);
        socket.owner = Owner::Nobody;
        match &mut socket.state {
            State::Stream(connection)
                if connection.phase == Phase::Established
                    && connection.receive_buffer.is_empty()
                    && socket.settings.linger != Some(Nanos::ZERO) =>
            {
                connection.queue_fin();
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

    /// Returns the address of the peer of a connected socket.
    pub fn peer_address(&self, id: SocketId) -> Result<SocketAddr, Error> {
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

//! The states of a socket, its settings, and what a program can learn about it.

use super::addresses::covers;
use super::connection::{Connection, Phase};
use super::packet::{Header, Marks};
use splitbrain_core::node::Nanos;
use std::collections::VecDeque;
use std::net::SocketAddr;

/// The name of a socket within its host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SocketId(pub(super) u64);

/// The protocol of a socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// Streams.
    Tcp,
    /// Datagrams.
    Udp,
}

/// Why a call fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Error {
    /// `EAGAIN`: the call can succeed later.
    WouldBlock,
    /// `ECONNREFUSED`.
    Refused,
    /// `ECONNRESET`.
    Reset,
    /// `ETIMEDOUT`.
    TimedOut,
    /// `EPIPE`.
    BrokenPipe,
    /// `EADDRINUSE`.
    InUse,
    /// `EADDRNOTAVAIL`.
    NotAvailable,
    /// `ENETUNREACH`.
    Unreachable,
    /// `EHOSTUNREACH`.
    HostUnreachable,
    /// `ECONNABORTED`.
    Aborted,
    /// `ENOTCONN`.
    NotConnected,
    /// `EISCONN`.
    IsConnected,
    /// `EDESTADDRREQ`.
    NoDestination,
    /// `EMSGSIZE`.
    TooLong,
    /// `EINVAL`.
    Invalid,
}

/// The options of a socket that change its behaviour. An accepted socket has those of its listener.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// `SO_REUSEPORT`.
    pub shares_port: bool,
    /// `SO_REUSEADDR`.
    pub reuses_address: bool,
    /// Whether its family is `AF_INET6`.
    pub is_ipv6: bool,
    /// `IPV6_V6ONLY`.
    pub is_ipv6_only: bool,
    /// `SO_LINGER`. With a time of 0, a close resets the connection. Otherwise the caller does the waiting.
    pub linger: Option<Nanos>,
    /// Those of its datagrams.
    pub marks: Marks,
    /// `SO_KEEPALIVE`.
    pub keeps_alive: bool,
    /// `TCP_KEEPIDLE`.
    pub keep_idle: Nanos,
    /// `TCP_KEEPINTVL`.
    pub keep_interval: Nanos,
    /// `TCP_KEEPCNT`.
    pub keep_count: u64,
    /// `TCP_USER_TIMEOUT`.
    pub user_timeout: Option<Nanos>,
    /// `SO_RCVTIMEO`. The caller does the waiting.
    pub receive_timeout: Option<Nanos>,
    /// `SO_SNDTIMEO`.
    pub send_timeout: Option<Nanos>,
    /// `SO_RCVLOWAT`: the number of bytes that make a stream readable.
    pub low_water_mark: usize,
}

/// The defaults of Linux.
impl Default for Settings {
    fn default() -> Self {
        Settings {
            shares_port: false,
            reuses_address: false,
            is_ipv6: false,
            is_ipv6_only: false,
            linger: None,
            marks: Marks { hop_limit: 64, traffic_class: 0 },
            keeps_alive: false,
            keep_idle: Nanos::from_secs(7200),
            keep_interval: Nanos::from_secs(75),
            keep_count: 9,
            user_timeout: None,
            receive_timeout: None,
            send_timeout: None,
            low_water_mark: 1,
        }
    }
}

/// What `poll` would report.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Readiness {
    /// Whether there are bytes, a datagram or a connection to take.
    pub is_readable: bool,
    /// The number of times that something has arrived. Each is a new event for an edge-triggered `epoll`.
    pub arrivals: u64,
    /// Whether a write would not wait.
    pub is_writable: bool,
    /// Whether nothing more will arrive.
    pub is_at_end: bool,
    /// Whether both directions have ended.
    pub is_over: bool,
    /// Whether the next call will report an error.
    pub has_error: bool,
}

#[derive(Clone)]
pub(super) struct Socket {
    pub local: Option<SocketAddr>,
    pub state: State,
    pub owner: Owner,
    pub settings: Settings,
    /// The error that the next call reports.
    pub error: Option<Error>,
    pub arrivals: u64,
    pub connects: Option<Connect>,
    /// Whether `shutdown` has ended the input of a listener or of a UDP socket.
    pub is_shut_down: bool,
}

/// A `connect` whose result the program has not learnt from that call.
#[derive(Clone)]
pub(super) struct Connect {
    /// The address of the socket before it.
    pub bound: Option<SocketAddr>,
}

/// The states of RFC 9293, section 3.3.2, with the numbers of Linux.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the RFC defines them")]
pub enum TcpState {
    Established = 1,
    SynSent,
    SynReceived,
    FinWait1,
    FinWait2,
    Closed = 7,
    CloseWait,
    LastAck,
    Listen,
    Closing,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner {
    Program,
    /// The program has not accepted the connection yet.
    Listener(SocketId),
    /// The program has closed it, and the rest of its stream is still on the way.
    Nobody,
}

#[derive(Clone)]
pub(super) enum State {
    /// A TCP socket that neither listens nor connects yet.
    Fresh,
    Listening {
        backlog: usize,
        queue: VecDeque<SocketId>,
    },
    Stream(Box<Connection>),
    Datagrams {
        peer: Option<SocketAddr>,
        queue: VecDeque<(Header, Vec<u8>)>,
    },
}

impl Socket {
    pub fn new(state: State, owner: Owner, settings: Settings) -> Self {
        Socket { local: None, state, owner, settings, error: None, arrivals: 0, connects: None, is_shut_down: false }
    }

    pub fn transport(&self) -> Transport {
        if matches!(self.state, State::Datagrams { .. }) { Transport::Udp } else { Transport::Tcp }
    }

    /// Returns whether the socket is bound to this address, or to all addresses with its port.
    pub fn is_at(&self, address: SocketAddr) -> bool {
        self.local.is_some_and(|local| covers(local, &self.settings, address))
    }

    pub fn readiness(&self) -> Readiness {
        let quiet = Readiness { arrivals: self.arrivals, has_error: self.error.is_some(), ..Readiness::default() };
        match &self.state {
            State::Fresh => Readiness { is_readable: self.is_shut_down, is_writable: true, ..quiet },
            State::Listening { queue, .. } => Readiness { is_readable: !queue.is_empty(), ..quiet },
            State::Datagrams { queue, .. } => Readiness {
                is_readable: !queue.is_empty() || quiet.has_error,
                is_writable: true,
                is_at_end: self.is_shut_down,
                ..quiet
            },
            State::Stream(connection) => Readiness {
                is_readable: connection.receive_buffer.len() >= self.settings.low_water_mark,
                is_writable: connection.is_writable(),
                is_at_end: connection.is_at_end(),
                is_over: connection.phase == Phase::Closed || (connection.is_at_end() && connection.is_fin_queued),
                ..quiet
            },
        }
    }
}

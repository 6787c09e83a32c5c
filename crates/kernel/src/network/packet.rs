//! What travels between hosts.

use splitbrain_core::node::Nanos;
use splitbrain_tcp::Ack;
use std::fmt;
use std::net::SocketAddr;

/// A TCP segment, a UDP datagram, or the refusal of one.
#[derive(Clone, Hash)]
pub struct Packet {
    /// The sender.
    pub from: SocketAddr,
    /// The receiver.
    pub to: SocketAddr,
    pub(super) content: Content,
}

/// A packet at an interface of a host.
#[derive(Clone)]
pub struct Seen {
    /// The packet.
    pub packet: Packet,
    /// Whether it has come from another host.
    pub is_incoming: bool,
}

#[derive(Clone, Hash)]
pub(super) enum Content {
    Segment(Tokens, Segment),
    Datagram(Marks, Vec<u8>),
    /// No socket has taken a datagram (ICMP).
    Unreachable,
}

/// The fields of an IP header that a sender can choose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Marks {
    /// In IPv4, the time to live.
    pub hop_limit: u8,
    /// In IPv4, the type of service.
    pub traffic_class: u8,
}

/// What a receiver can learn about a datagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Header {
    /// The sender.
    pub from: SocketAddr,
    /// The address at which it has arrived.
    pub to: SocketAddr,
    /// What the sender has chosen.
    pub marks: Marks,
}

/// The random numbers that both ends of a connection have drawn. Like TCP's initial sequence numbers, they keep old
/// segments out of new connections.
#[derive(Clone, Copy, Hash)]
pub(super) struct Tokens {
    pub sender: u64,
    /// 0 in a `Syn`.
    pub receiver: u64,
}

#[derive(Clone, Hash)]
pub(super) enum Segment {
    Syn,
    SynAck,
    Data(Data),
    Reset,
}

/// A part of a stream, and the state of the other direction. The end of a stream counts as one byte.
#[derive(Clone, Hash)]
pub(super) struct Data {
    pub offset: u64,
    pub bytes: Vec<u8>,
    pub is_fin: bool,
    /// Whether the receiver must answer at once.
    pub is_probe: bool,
    /// What the sender has received, and the offset up to which it has room.
    pub ack: Ack,
    pub limit: u64,
    /// The sender's time (RFC 7323).
    pub stamp: Nanos,
}

/// The number of bytes that a trace shows.
const SHOWN: usize = 60;

/// Returns the length and the start of some bytes, with a dot for each that is not text.
fn preview(bytes: &[u8]) -> String {
    let visible = |byte: &u8| if byte.is_ascii_graphic() || *byte == b' ' { char::from(*byte) } else { '.' };
    let text: String = bytes.iter().take(SHOWN).map(visible).collect();
    format!(", {} bytes: {text}{}", bytes.len(), if bytes.len() > SHOWN { "…" } else { "" })
}

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (kind, rest) = match &self.content {
            Content::Datagram(_, bytes) => ("Datagram", preview(bytes)),
            Content::Unreachable => ("Unreachable", String::new()),
            Content::Segment(_, Segment::Syn) => ("Syn", String::new()),
            Content::Segment(_, Segment::SynAck) => ("SynAck", String::new()),
            Content::Segment(_, Segment::Reset) => ("Reset", String::new()),
            Content::Segment(_, Segment::Data(data)) if !data.bytes.is_empty() => {
                ("Data", format!(", at {}{}", data.offset, preview(&data.bytes)))
            }
            Content::Segment(_, Segment::Data(data)) if data.is_fin => ("Fin", String::new()),
            Content::Segment(_, Segment::Data(data)) if data.is_probe => ("Probe", String::new()),
            Content::Segment(_, Segment::Data(data)) => ("Ack", format!(", up to {}", data.ack.cumulative)),
        };
        write!(f, "{kind} {{ port {} to {}{rest} }}", self.from.port(), self.to.port())
    }
}

//! One direction of a TCP connection between two nodes, or between a client and a node. Both of its ends are here.
//!
//! Each direction of a link has a connection of its own, as in etcd. Its receiver reads at once and never answers on
//! it, so Linux delays no acknowledgement. With `network.duplex`, the two directions carry each other's.

use splitbrain_core::node::Nanos;
use splitbrain_tcp::{Ack, BUFFER, Block, DATA_TIMEOUT, DelayedAck, HANDSHAKE_TIMEOUT, Receiver, Sender, syn_timeout};
use std::collections::VecDeque;

/// What travels in a packet.
#[derive(Clone, Copy)]
pub(crate) enum Segment {
    Syn,
    SynAck,
    Data { bytes: Block, stamp: Nanos },
    Ack(Ack),
    Reset,
}

impl Segment {
    /// Returns whether it travels in the direction of the messages.
    #[inline]
    pub fn is_from_sender(&self) -> bool {
        matches!(self, Segment::Syn | Segment::Data { .. })
    }
}

/// The state of the sending end (RFC 9293, section 3.3.2).
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum State {
    Closed,
    /// `due` is the time for the next SYN.
    SynSent {
        syns: u32,
        due: Nanos,
    },
    Established,
}

/// A message in the stream.
pub(crate) struct Written<M> {
    pub bytes: Block,
    pub message: M,
    /// Its kind, if the scenario selects by that.
    pub kind: Option<Box<str>>,
}

pub(crate) struct Connection<M> {
    /// Counts the connections of a link. Like TCP's initial sequence number, it keeps old segments out of a new one.
    pub incarnation: u32,
    pub state: State,
    /// Whether the receiving machine knows the connection.
    pub is_accepted: bool,
    /// Whether the process that has written the messages is gone. Its machine still sends them.
    pub is_orphan: bool,
    pub sender: Sender,
    pub receiver: Receiver,
    pub delayed_ack: DelayedAck,
    /// When an acknowledgement leaves on its own, if one waits for data in the other direction.
    pub ack_due: Option<Nanos>,
    /// The messages that the receiver has not read.
    pub unread: VecDeque<Written<M>>,
    written: u64,
    /// The time since which the sender waits for progress.
    waiting_since: Nanos,
}

impl<M> Connection<M> {
    pub fn closed() -> Self {
        Connection {
            incarnation: 0,
            state: State::Closed,
            is_accepted: false,
            is_orphan: false,
            sender: Sender::default(),
            receiver: Receiver::default(),
            delayed_ack: DelayedAck::default(),
            ack_due: None,
            unread: VecDeque::new(),
            written: 0,
            waiting_since: Nanos::ZERO,
        }
    }

    /// Ends the connection at both ends, and returns the messages that are lost with it.
    pub fn close(&mut self) -> VecDeque<Written<M>> {
        let next = Connection { incarnation: self.incarnation + 1, ..Connection::closed() };
        std::mem::replace(self, next).unread
    }

    pub fn connect(&mut self, now: Nanos) {
        (self.state, self.waiting_since) = (State::SynSent { syns: 0, due: now }, now);
    }

    /// Opens the connection as if its handshake had taken `round_trip`, at some earlier time.
    pub fn establish(&mut self, round_trip: Nanos) {
        (self.state, self.is_accepted) = (State::Established, true);
        self.sender.measure(round_trip);
    }

    /// Returns whether the sender has nothing to send, and waits for nothing.
    #[inline]
    pub fn is_idle(&self) -> bool {
        self.backlog() == 0
    }

    /// Returns the number of bytes that are not acknowledged.
    #[inline]
    pub fn backlog(&self) -> u64 {
        self.written - self.sender.snd_una()
    }

    /// Returns whether the buffer of the socket takes a further message.
    #[inline]
    pub fn has_room(&self) -> bool {
        self.backlog() < BUFFER
    }

    #[inline]
    pub fn write(&mut self, message: M, size: u64, kind: Option<Box<str>>, now: Nanos) {
        if self.is_idle() {
            self.waiting_since = now;
        }
        let bytes = Block { start: self.written, end: self.written + size };
        self.written = bytes.end;
        self.unread.push_back(Written { bytes, message, kind });
    }

    /// Returns the next message that has arrived whole, with all before it.
    #[inline]
    pub fn read(&mut self) -> Option<M> {
        let arrived = self.receiver.rcv_nxt();
        self.unread.pop_front_if(|first| first.bytes.end <= arrived).map(|first| first.message)
    }

    /// Returns the acknowledgement for a packet that leaves the receiving end now.
    #[inline]
    pub fn acknowledgement(&mut self) -> Segment {
        self.ack_due = None;
        Segment::Ack(self.receiver.acknowledge())
    }

    /// Returns the next segment that the sending end may send now.
    #[inline]
    pub fn next_segment(&mut self, now: Nanos) -> Option<Segment> {
        match self.state {
            State::Established => {
                self.sender.next_segment(self.written, now).map(|bytes| Segment::Data { bytes, stamp: now })
            }
            State::SynSent { syns, due } if due <= now => {
                self.state = State::SynSent { syns: syns + 1, due: now + syn_timeout(syns) };
                Some(Segment::Syn)
            }
            State::SynSent { .. } | State::Closed => None,
        }
    }

    pub fn on_syn_ack(&mut self, now: Nanos) {
        let State::SynSent { syns, .. } = self.state else { return };
        // Karn's algorithm: the answer to one of several copies measures nothing.
        if syns == 1 {
            self.sender.measure(now - self.waiting_since);
        }
        (self.state, self.waiting_since) = (State::Established, now);
    }

    #[inline]
    pub fn on_ack(&mut self, ack: &Ack, now: Nanos) {
        if self.state != State::Established {
            return;
        }
        if ack.cumulative > self.sender.snd_una() {
            self.waiting_since = now;
        }
        self.sender.on_ack(ack, now);
    }

    /// Returns when the sender gives up, unless it makes progress. `user_timeout` is `TCP_USER_TIMEOUT`.
    #[inline]
    pub fn fails_at(&self, user_timeout: Option<Nanos>) -> Nanos {
        let usual = if self.state == State::Established { DATA_TIMEOUT } else { HANDSHAKE_TIMEOUT };
        self.waiting_since + user_timeout.unwrap_or(usual)
    }

    /// Returns when the sender next sends something again.
    #[inline]
    pub fn retries_at(&self) -> Option<Nanos> {
        match self.state {
            State::Established => self.sender.deadline(),
            State::SynSent { due, .. } => Some(due),
            State::Closed => None,
        }
    }

    /// Lets the sender try again at once, as if nothing had ever been lost.
    pub fn start_afresh(&mut self, now: Nanos) {
        self.waiting_since = now;
        match self.state {
            State::Established => self.sender.start_afresh(now),
            State::SynSent { syns, .. } => self.state = State::SynSent { syns, due: now },
            State::Closed => {}
        }
    }
}

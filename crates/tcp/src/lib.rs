//! How TCP recovers from loss, with the defaults of Linux. It has the sequence numbers of one direction of a
//! connection, and no bytes. The caller carries the segments and acknowledgements, and may lose, delay and repeat them.
//!
//! | module | content | source |
//! |---|---|---|
//! | `receiver` | cumulative, selective and duplicate acknowledgements | RFC 2018, 2883, 7323 |
//! | `delayed_ack` | when they leave | RFC 1122 |
//! | `sender` | what to send next, and the three timers | RFC 6675, 8985 |
//! | `scoreboard` | the segments that are not acknowledged | RFC 6675 |
//! | `rack` | which of them are lost | RFC 8985 |
//! | `round_trips` | the retransmission timeout | RFC 6298 |
//! | `window` | the congestion window | RFC 5681, 6937, 7661 |
//!
//! The window grows as in Reno. Linux uses CUBIC, which differs mainly in large windows. Pacing, F-RTO and ECN are left
//! out.

mod delayed_ack;
mod rack;
mod receiver;
mod round_trips;
mod scoreboard;
mod sender;
mod window;

pub use delayed_ack::{ACK_DELAY, DelayedAck};
pub use receiver::{Ack, Arrival, Receiver};
pub use round_trips::{DATA_TIMEOUT, HANDSHAKE_TIMEOUT, backed_off, syn_ack_timeout, syn_timeout};
pub use sender::Sender;

/// The maximum number of bytes in a segment on Ethernet.
pub const MSS: u64 = 1448;
/// The size of a socket's buffer for each direction.
pub const BUFFER: u64 = 256 << 10;

/// The bytes from the offset `start` up to `end`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Block {
    /// The offset of the first byte.
    pub start: u64,
    /// The offset after the last byte.
    pub end: u64,
}

impl Block {
    /// Returns the number of bytes.
    #[inline]
    pub fn len(self) -> u64 {
        self.end - self.start
    }

    /// Returns whether it has no bytes.
    #[inline]
    pub fn is_empty(self) -> bool {
        self.start == self.end
    }

    fn covers(self, other: Block) -> bool {
        self.start <= other.start && other.end <= self.end
    }
}

#[cfg(test)]
mod tests;

//! Ordered and reliable connections over the simulated network, as TCP provides them.
//!
//! The simulated network loses, duplicates and reorders messages. Many libraries expect connections instead: messages
//! arrive in the order they were sent, without gaps, until the connection breaks. Such a node sends [`Segment`]s, and
//! [`Connections`] numbers, repeats and orders them.
//!
//! Each direction between two nodes is a stream of its own. The receiver confirms what it has, and the sender repeats
//! the rest. A stream breaks if nothing is confirmed for a time, or if the receiver has restarted. The sender then gets
//! back what was not confirmed, and opens a new stream with its next message. Both nodes learn when messages arrive
//! again.
//!
//! ```text
//! sender                                        receiver
//!   Data, stream 1, number 1 ───────────────────▶ delivers it
//!   Data, stream 1, number 2 ──────── ✗
//!   Data, stream 1, number 3 ───────────────────▶ keeps it
//!   ◀─────── Received, up to 1, later ones up to 3
//!   Data, stream 1, number 2 ───────────────────▶ delivers 2 and 3
//! ```

use splitbrain_core::node::{NodeId, SortedMap};
use std::collections::VecDeque;
use std::{fmt, mem};

/// The times after which a sender acts, in calls of [`Connections::tick`].
#[derive(Clone, Copy, Debug)]
pub struct Patience {
    /// After this time, the sender repeats a message that is not confirmed.
    pub repeat: u64,
    /// After this time without a confirmation, the stream breaks.
    pub give_up: u64,
}

/// A stream from one node to another. Later streams of the same sender are greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stream {
    /// How often the sender has started.
    pub life: u64,
    /// The number of the stream in this life, from 1.
    pub number: u64,
}

/// What the nodes send to each other.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Segment<M> {
    /// A message.
    Data {
        /// The stream.
        stream: Stream,
        /// The life of the receiver that the stream leads to. 0 if the sender does not know it yet.
        to: u64,
        /// The place of the message in the stream, from 1.
        place: u64,
        /// Whether the message has been sent before.
        again: bool,
        /// The message itself.
        message: M,
    },
    /// The receiver confirms what has arrived.
    Received {
        /// The stream.
        stream: Stream,
        /// Everything up to this place has arrived.
        all: u64,
        /// The last place that has arrived.
        last: u64,
    },
    /// The receiver has restarted, or the sender did not know its life.
    Restarted {
        /// The stream that has ended.
        stream: Stream,
        /// The present life of the receiver.
        life: u64,
    },
}

/// An event at one end of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event<M> {
    /// The next message has arrived.
    Message(M),
    /// Messages flow again in one of the two directions, but some may have been lost before.
    Reconnected,
    /// The connection is broken. These messages may or may not have arrived.
    Lost(Vec<M>),
}

/// All connections of a node.
#[derive(Clone, Debug)]
pub struct Connections<M> {
    life: u64,
    patience: Patience,
    now: u64,
    out: SortedMap<NodeId, Outgoing<M>>,
    arriving: SortedMap<NodeId, Incoming<M>>,
    events: VecDeque<(NodeId, Event<M>)>,
    segments: Vec<(NodeId, Segment<M>)>,
}

/// The sender's end of a stream.
#[derive(Clone, Debug)]
struct Outgoing<M> {
    number: u64,
    /// The life of the receiver, or 0.
    to: u64,
    /// How many messages are confirmed.
    confirmed: u64,
    /// The messages after them, each with the time when it was last sent.
    open: VecDeque<(u64, M)>,
    /// The time of the last confirmation, or of the first message after a pause.
    heard: u64,
    /// Whether an earlier stream has broken, and nothing is confirmed since.
    was_broken: bool,
}

/// The receiver's end of a stream.
#[derive(Clone, Debug)]
struct Incoming<M> {
    stream: Stream,
    /// How many messages have been delivered.
    delivered: u64,
    /// Messages that have overtaken others.
    early: SortedMap<u64, M>,
    /// Whether something has arrived that is not confirmed yet.
    owes: bool,
}

impl<M: Clone> Connections<M> {
    /// Creates the connections of a node that starts. `life` must be higher each time: count the starts on disk.
    pub fn new(life: u64, patience: Patience) -> Self {
        let (out, arriving) = (SortedMap::new(), SortedMap::new());
        Connections { life, patience, now: 0, out, arriving, events: VecDeque::new(), segments: Vec::new() }
    }

    /// Sends a message.
    pub fn send(&mut self, to: NodeId, message: M) {
        let now = self.now;
        let out = self.out.entry(to).or_insert_with(|| Outgoing::new(1, 0));
        if out.open.is_empty() {
            out.heard = now;
        }
        out.open.push_back((now, message));
        let last = out.open.len() - 1;
        self.segments.push((to, out.segment(self.life, last, false)));
    }

    /// Returns the segments that the node must send now.
    pub fn take_segments(&mut self) -> Vec<(NodeId, Segment<M>)> {
        mem::take(&mut self.segments)
    }

    /// Returns the next event, with the node at the other end.
    pub fn next_event(&mut self) -> Option<(NodeId, Event<M>)> {
        self.events.pop_front()
    }

    /// Handles a segment from another node.
    pub fn receive(&mut self, from: NodeId, segment: Segment<M>) {
        match segment {
            Segment::Data { stream, to, .. } if to != self.life => {
                self.segments.push((from, Segment::Restarted { stream, life: self.life }));
            }
            Segment::Data { stream, place, message, .. } => self.on_data(from, stream, place, message),
            Segment::Received { stream, all, last } => self.on_received(from, stream, all, last),
            Segment::Restarted { stream, life } => self.on_restarted(from, stream, life),
        }
    }

    fn on_data(&mut self, from: NodeId, stream: Stream, place: u64, message: M) {
        let begins = |stream| Incoming { stream, delivered: 0, early: SortedMap::new(), owes: false };
        let known = self.arriving.get(&from).map(|incoming| incoming.stream);
        if known.is_some_and(|known| stream < known) {
            return;
        }
        if known != Some(stream) {
            self.arriving.insert(from, begins(stream));
            if known.is_some() {
                self.events.push_back((from, Event::Reconnected));
            }
        }
        let Some(incoming) = self.arriving.get_mut(&from) else { return };
        incoming.owes = true;
        if place > incoming.delivered {
            incoming.early.insert(place, message);
        }
        while let Some(message) = incoming.early.remove(&(incoming.delivered + 1)) {
            incoming.delivered += 1;
            self.events.push_back((from, Event::Message(message)));
        }
    }

    fn on_received(&mut self, from: NodeId, stream: Stream, all: u64, last: u64) {
        let (life, now, patience) = (self.life, self.now, self.patience);
        let Some(out) = self.out.get_mut(&from) else { return };
        if stream != (Stream { life, number: out.number }) {
            return;
        }
        let newly = all.saturating_sub(out.confirmed).min(out.open.len() as u64);
        if newly > 0 {
            out.open.drain(..newly as usize);
            out.confirmed += newly;
            out.heard = now;
            if mem::take(&mut out.was_broken) {
                self.events.push_back((from, Event::Reconnected));
            }
        }
        // The receiver has later messages, so these are probably lost.
        let gap = (last.saturating_sub(out.confirmed) as usize).min(out.open.len());
        for at in 0..gap {
            if now - out.open[at].0 >= patience.repeat {
                out.open[at].0 = now;
                self.segments.push((from, out.segment(life, at, true)));
            }
        }
    }

    fn on_restarted(&mut self, from: NodeId, stream: Stream, life: u64) {
        let own = self.life;
        let Some(out) = self.out.get_mut(&from) else { return };
        if stream != (Stream { life: own, number: out.number }) || life <= out.to {
            return;
        }
        if out.to != 0 {
            return self.lose(from, life);
        }
        // Nothing has been delivered yet, so the stream can continue.
        out.to = life;
        let all = 0..out.open.len();
        self.segments.extend(all.map(|at| (from, out.segment(own, at, true))));
    }

    /// Ends the stream to a node. The next one leads to the receiver's given life.
    fn lose(&mut self, to: NodeId, life: u64) {
        let Some(out) = self.out.get_mut(&to) else { return };
        let next = Outgoing { was_broken: true, ..Outgoing::new(out.number + 1, life) };
        let lost = mem::replace(out, next).open.into_iter().map(|(_, message)| message).collect();
        self.events.push_back((to, Event::Lost(lost)));
    }

    /// Lets a unit of time pass: confirms what has arrived, repeats what is not confirmed, and gives up.
    pub fn tick(&mut self) {
        self.now += 1;
        let (now, life, patience) = (self.now, self.life, self.patience);
        for (from, incoming) in &mut self.arriving {
            if mem::take(&mut incoming.owes) {
                let last = incoming.early.last_key_value().map_or(incoming.delivered, |(last, _)| *last);
                let received = Segment::Received { stream: incoming.stream, all: incoming.delivered, last };
                self.segments.push((*from, received));
            }
        }
        let mut broken = Vec::new();
        for (to, out) in &mut self.out {
            let Some((sent, _)) = out.open.front() else { continue };
            if now - out.heard >= patience.give_up {
                broken.push((*to, out.to));
            } else if now - *sent >= patience.repeat {
                out.open[0].0 = now;
                self.segments.push((*to, out.segment(life, 0, true)));
            }
        }
        broken.into_iter().for_each(|(to, life)| self.lose(to, life));
    }
}

impl<M: Clone> Outgoing<M> {
    fn new(number: u64, to: u64) -> Self {
        Outgoing { number, to, confirmed: 0, open: VecDeque::new(), heard: 0, was_broken: false }
    }

    /// Returns the segment with one of the open messages.
    fn segment(&self, life: u64, at: usize, again: bool) -> Segment<M> {
        let stream = Stream { life, number: self.number };
        let place = self.confirmed + at as u64 + 1;
        Segment::Data { stream, to: self.to, place, again, message: self.open[at].1.clone() }
    }
}

impl fmt::Display for Stream {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.life, self.number)
    }
}

/// Begins with the message itself, so that traces show its kind.
impl<M: fmt::Debug> fmt::Debug for Segment<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Segment::Data { stream, place, again, message, .. } => {
                let again = if *again { ", again" } else { "" };
                write!(f, "{message:?} as {place} of stream {stream}{again}")
            }
            Segment::Received { stream, all, last } => {
                write!(f, "Received {{ stream: {stream}, all up to: {all}, last: {last} }}")
            }
            Segment::Restarted { stream, life } => write!(f, "Restarted {{ stream: {stream}, life: {life} }}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Event::{Lost, Message, Reconnected};

    const PATIENCE: Patience = Patience { repeat: 3, give_up: 20 };

    /// Two nodes, and what each has seen.
    struct Pair {
        ends: [Connections<u32>; 2],
        seen: [Vec<Event<u32>>; 2],
    }

    fn node(place: usize) -> NodeId {
        NodeId::new(place as u32)
    }

    impl Pair {
        fn new() -> Self {
            Pair { ends: [1, 1].map(|life| Connections::new(life, PATIENCE)), seen: [vec![], vec![]] }
        }

        /// Lets time pass. `passes` decides which segments arrive, in the opposite order.
        fn run(&mut self, ticks: u32, mut passes: impl FnMut(usize) -> bool) {
            for _ in 0..ticks {
                for place in [0, 1] {
                    self.ends[place].tick();
                    for (_, segment) in self.ends[place].take_segments().into_iter().rev() {
                        if passes(place) {
                            self.ends[1 - place].receive(node(place), segment);
                        }
                    }
                }
                for (end, seen) in self.ends.iter_mut().zip(&mut self.seen) {
                    seen.extend(std::iter::from_fn(|| end.next_event()).map(|(_, event)| event));
                }
            }
        }

        fn send(&mut self, numbers: std::ops::Range<u32>) {
            numbers.for_each(|number| self.ends[0].send(node(1), number));
        }
    }

    #[test]
    fn messages_arrive_in_order_although_the_network_loses_and_reorders() {
        let mut pair = Pair::new();
        let mut count = 0;
        for at in 0..50 {
            pair.send(at * 4..at * 4 + 4);
            pair.run(1, |_| {
                count += 1;
                count % 3 != 0
            });
        }
        pair.run(100, |_| true);
        assert_eq!(pair.seen, [vec![], (0..200).map(Message).collect::<Vec<_>>()]);
    }

    #[test]
    fn both_nodes_learn_that_a_connection_was_interrupted() {
        let mut pair = Pair::new();
        pair.send(0..2);
        pair.run(5, |_| true);
        pair.send(2..4);
        pair.run(30, |_| false);
        pair.send(4..5);
        pair.run(10, |_| true);
        assert_eq!(pair.seen[0], [Lost(vec![2, 3]), Reconnected]);
        assert_eq!(pair.seen[1], [Message(0), Message(1), Reconnected, Message(4)]);
    }

    #[test]
    fn a_restarted_node_gets_no_messages_of_its_earlier_life() {
        let mut pair = Pair::new();
        pair.send(0..2);
        pair.run(5, |_| true);
        pair.send(2..3);
        let old = pair.ends[0].take_segments();
        pair.ends[1] = Connections::new(2, PATIENCE);
        old.into_iter().for_each(|(_, segment)| pair.ends[1].receive(node(0), segment));
        pair.run(5, |_| true);
        pair.send(3..4);
        pair.run(5, |_| true);
        assert_eq!(pair.seen[0], [Lost(vec![2]), Reconnected]);
        assert_eq!(pair.seen[1], [Message(0), Message(1), Message(3)]);
    }
}

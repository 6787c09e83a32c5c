//! The fate of each message on a directed link.
//!
//! The fate of message number k depends only on the seed, the link and k. There are two exceptions: on a FIFO link and
//! on a link with limited bandwidth, earlier messages can delay later ones.
//!
//! Each fate owns eight words of the link's random stream, whether or not loss, duplication and so on are enabled.
//! Enabling one of them, or losing another message, therefore changes no other fate.

use crate::config::Order;
use crate::network::model::LinkModel;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Chance, Nanos, Purpose, Stream, within};

/// The reason why a message does not arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gone {
    /// The link lost it.
    Lost,
    /// It arrived damaged.
    Corrupted,
    /// The queue of the link was full.
    Overflowed,
}

/// The fate of one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fate {
    /// The number of the message on its link, from 1.
    pub number: u64,
    /// The time of arrival, or the reason why the message does not arrive.
    pub arrives: Result<Nanos, Gone>,
    /// The time at which a duplicate arrives.
    pub copy_arrives: Option<Nanos>,
    /// The time at which the message is delivered again much later.
    pub replayed: Option<Nanos>,
    /// Whether the message has a much longer delay than others.
    pub straggles: bool,
}

impl Fate {
    /// Calls `arrives` with the time of each copy, in the order in which the copies are queued.
    #[inline(always)]
    pub(crate) fn for_each_arrival(&self, mut arrives: impl FnMut(Nanos)) {
        if let Some(at) = self.copy_arrives {
            arrives(at);
        }
        if let Some(at) = self.replayed {
            arrives(at);
        }
        if let Ok(at) = self.arrives {
            arrives(at);
        }
    }
}

/// The fate of a message that arrives once, with an ordinary delay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    /// The number of the message on its link, from 1.
    pub number: u64,
    pub at: Nanos,
}

#[derive(Clone, Copy, Debug)]
struct Link {
    /// Not initialized before the first message.
    stream: Stream,
    handed: u64,
    /// The arrival time of the last message. On a FIFO link, no later message may arrive earlier.
    last_arrival: Nanos,
    /// The time at which all waiting messages have been transmitted.
    free_at: Nanos,
}

const WORDS_PER_FATE: u64 = 8;

/// The purpose of each word of a fate.
mod word {
    pub const LATENCY: u64 = 0;
    /// The upper half decides about loss, the lower half about duplication.
    pub const LOSS_AND_COPY: u64 = 1;
    pub const COPY_LATENCY: u64 = 2;
    /// The upper half decides about corruption, the lower half about a longer delay.
    pub const CORRUPTION_AND_STRAGGLING: u64 = 3;
    pub const STRAGGLES_FOR: u64 = 4;
    pub const REPLAY: u64 = 5;
    pub const REPLAYED_AFTER: u64 = 6;
}

impl Link {
    const UNUSED: Link = Link { stream: Stream::EMPTY, handed: 0, last_arrival: Nanos::ZERO, free_at: Nanos::ZERO };

    #[inline(always)]
    fn fate(&mut self, now: Nanos, model: &LinkModel, size: u64) -> Fate {
        if !model.is_plain() {
            return self.fate_slow(now, model, size);
        }
        let (number, arrives) = self.fate_fast(now, model);
        Fate { number, arrives: arrives.ok_or(Gone::Lost), copy_arrives: None, replayed: None, straggles: false }
    }

    /// Computes the same fate as [`Link::fate_slow`], for a link that can only lose a message or deliver it once.
    #[inline(always)]
    fn fate_fast(&mut self, now: Nanos, model: &LinkModel) -> (u64, Option<Nanos>) {
        // Unchecked arithmetic is faster, and every message takes this path. These numbers cannot overflow.
        let first = self.handed.wrapping_mul(WORDS_PER_FATE);
        self.handed = self.handed.wrapping_add(1);
        let losing = || (self.stream.at(first.wrapping_add(word::LOSS_AND_COPY)) >> 32) as u32;
        if !model.loss.is_never() && model.loss.happens(losing()) {
            return (self.handed, None);
        }
        (self.handed, Some(now + model.latency.draw(self.stream.at(first.wrapping_add(word::LATENCY)))))
    }

    /// Sends a message that arrives once and with an ordinary delay, on a link of unlimited bandwidth. Returns `None`
    /// and sends nothing if [`Link::fate_slow`] has another fate for it.
    #[inline(always)]
    fn usual_arrival(&mut self, now: Nanos, model: &LinkModel) -> Option<Arrival> {
        let at = |word| self.stream.at(self.handed.wrapping_mul(WORDS_PER_FATE).wrapping_add(word));
        let happens = |word, upper: Chance, lower: Chance| {
            !(upper.is_never() && lower.is_never())
                && (upper.happens((at(word) >> 32) as u32) || lower.happens(at(word) as u32))
        };
        let straggling = model.straggle.map_or(Chance::NEVER, |straggle| straggle.chance);
        if happens(word::LOSS_AND_COPY, model.loss, model.duplication)
            || happens(word::CORRUPTION_AND_STRAGGLING, model.corruption, straggling)
            || model.replay.is_some_and(|replay| happens(word::REPLAY, replay.chance, Chance::NEVER))
        {
            return None;
        }

        let earliest = now + model.latency.draw(at(word::LATENCY));
        self.handed = self.handed.wrapping_add(1);
        Some(Arrival { number: self.handed, at: self.arrival(earliest, model.order) })
    }

    #[inline(never)]
    fn fate_slow(&mut self, now: Nanos, model: &LinkModel, size: u64) -> Fate {
        let first = self.handed * WORDS_PER_FATE;
        let at = |word| self.stream.at(first + word);
        let (upper, lower) = (|word: u64| (word >> 32) as u32, |word: u64| word as u32);
        // Most links have only one of these properties, so a word is computed only if it matters.
        let happens = |chance: Chance, half: fn(u64) -> u32, word| !chance.is_never() && chance.happens(half(at(word)));
        let mut gone = None;
        if happens(model.loss, upper, word::LOSS_AND_COPY) {
            gone = Some(Gone::Lost);
        } else if happens(model.corruption, upper, word::CORRUPTION_AND_STRAGGLING) {
            gone = Some(Gone::Corrupted);
        }
        let latency = model.latency.draw(at(word::LATENCY));
        // A lost message has no duplicate, because the duplicate would only be a late original.
        let copied = gone.is_none() && happens(model.duplication, lower, word::LOSS_AND_COPY);
        let copy_latency = copied.then(|| model.latency.draw(at(word::COPY_LATENCY)));
        let straggles =
            model.straggle.filter(|straggle| happens(straggle.chance, lower, word::CORRUPTION_AND_STRAGGLING));
        let replay = model.replay.filter(|replay| gone.is_none() && replay.chance.happens(upper(at(word::REPLAY))));
        let delay = straggles.map_or(Nanos::ZERO, |straggle| within(at(word::STRAGGLES_FOR), straggle.length));
        let replayed_after = replay.map(|replay| within(at(word::REPLAYED_AFTER), replay.after));
        self.handed += 1;
        let departs = match self.departure(now, model, size) {
            Some(departs) => departs,
            None => {
                gone = gone.or(Some(Gone::Overflowed));
                now
            }
        };
        let number = self.handed;
        if let Some(gone) = gone {
            return Fate { number, arrives: Err(gone), copy_arrives: None, replayed: None, straggles: false };
        }
        let arrives = self.arrival(departs + latency + delay, model.order);
        let copy_arrives = copy_latency.map(|latency| self.arrival(departs + latency, model.order));
        let replayed = replayed_after.map(|after| arrives + after);
        Fate { number, arrives: Ok(arrives), copy_arrives, replayed, straggles: straggles.is_some() }
    }

    /// Returns the time at which a message has been transmitted, or `None` if the queue is full. Lost messages use
    /// bandwidth too.
    #[inline]
    fn departure(&mut self, now: Nanos, model: &LinkModel, size: u64) -> Option<Nanos> {
        let Some(bandwidth) = model.bandwidth else { return Some(now) };
        let waits = self.free_at.saturating_sub(now);
        if bandwidth.carries(waits) + size > model.queue.0.max(size) {
            return None;
        }
        self.free_at = self.free_at.max(now) + bandwidth.takes(size);
        Some(self.free_at)
    }

    #[inline]
    fn arrival(&mut self, earliest: Nanos, order: Order) -> Nanos {
        match order {
            Order::Reordering => earliest,
            Order::Fifo => {
                self.last_arrival = self.last_arrival.max(earliest);
                self.last_arrival
            }
        }
    }
}

/// The links from each sender to each receiver, created when they are first used.
#[derive(Debug)]
pub struct Links {
    seed: u64,
    purpose: Purpose,
    receivers: usize,
    table: Table,
}

/// All links, ordered by sender. If there could be too many, only the links that have been used.
#[derive(Clone, Debug)]
enum Table {
    All(Vec<Link>),
    Used(Lookup<u64, Link>),
}

/// The maximum number of links in [`Table::All`]. Each link takes 40 bytes.
const TABLE_MAX: usize = 1 << 20;

impl Links {
    /// Creates the links. None of them has carried a message yet.
    pub fn new(seed: u64, purpose: Purpose, senders: usize, receivers: usize) -> Self {
        let links = senders.saturating_mul(receivers);
        let table = if links <= TABLE_MAX { Table::All(vec![Link::UNUSED; links]) } else { Table::Used(Lookup::new()) };
        Links { seed, purpose, receivers, table }
    }

    /// Sends a message on a link and returns its fate.
    #[inline(always)]
    pub fn fate(&mut self, from: usize, to: usize, now: Nanos, model: &LinkModel, size: u64) -> Fate {
        self.link(from, to).fate(now, model, size)
    }

    /// Changes the fates of all later messages.
    pub fn rekey(&mut self, salt: u64) {
        self.seed ^= salt;
        match &mut self.table {
            Table::All(links) => links.iter_mut().for_each(|link| link.stream.rekey(salt)),
            Table::Used(links) => links.update_all(|link| link.stream.rekey(salt)),
        }
    }

    /// Returns whether the two models would give different fates to the next message on a link. Does not send the
    /// message.
    pub fn differs(&mut self, ends: (usize, usize), now: Nanos, models: [&LinkModel; 2], size: u64) -> bool {
        let link = *self.link(ends.0, ends.1);
        let fate = |model| { link }.fate(now, model, size);
        fate(models[0]) != fate(models[1])
    }

    /// Sends a message on a link that can only lose it or deliver it once. Returns its number and its time of arrival.
    #[inline(always)]
    pub fn fate_fast(&mut self, from: usize, to: usize, now: Nanos, model: &LinkModel) -> (u64, Option<Nanos>) {
        self.link(from, to).fate_fast(now, model)
    }

    /// See [`Link::usual_arrival`].
    #[inline(always)]
    pub fn usual_arrival(&mut self, from: usize, to: usize, now: Nanos, model: &LinkModel) -> Option<Arrival> {
        self.link(from, to).usual_arrival(now, model)
    }

    /// Numbers a message of a node to itself, which arrives at once.
    #[inline(always)]
    pub fn loop_back(&mut self, node: usize, now: Nanos) -> Arrival {
        let link = self.link(node, node);
        link.handed = link.handed.wrapping_add(1);
        Arrival { number: link.handed, at: now }
    }

    #[inline(always)]
    fn link(&mut self, from: usize, to: usize) -> &mut Link {
        let link = match &mut self.table {
            Table::All(links) => &mut links[from.wrapping_mul(self.receivers).wrapping_add(to)],
            Table::Used(links) => used_link(links, (from as u64) << 32 | to as u64),
        };
        if link.handed == 0 {
            link.stream = Stream::new(self.seed, self.purpose, (from as u64) << 32 | to as u64);
        }
        link
    }
}

#[inline(never)]
fn used_link(links: &mut Lookup<u64, Link>, ends: u64) -> &mut Link {
    links.entry(ends).or_insert(Link::UNUSED)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Replay, Straggle};
    use crate::network::latency::Draw;
    use crate::units::{Rate, Size};
    use splitbrain_core::node::Span;

    fn model(loss: &str, duplication: &str, order: Order) -> LinkModel {
        LinkModel {
            latency: Draw::Uniform(Span::new(Nanos(10), Nanos(1000))),
            loss: Chance::from_decimal(loss).unwrap(),
            duplication: Chance::from_decimal(duplication).unwrap(),
            order,
            ..LinkModel::default()
        }
    }

    fn fates(model: &LinkModel, receivers: usize, skip_link: bool) -> Vec<Fate> {
        let mut links = Links::new(7, Purpose::Link, receivers, receivers);
        (0..200)
            .map(|i| {
                if skip_link {
                    links.fate(1, 0, Nanos(i), model, 1);
                }
                links.fate(0, 1, Nanos::ZERO, model, 1)
            })
            .collect()
    }

    #[test]
    fn the_kth_message_meets_the_same_fate_whatever_else_happens() {
        let clean = fates(&model("0", "0", Order::Reordering), 3, false);
        let lossy = fates(&model("0.3", "0.2", Order::Reordering), 3, true);
        let chance = Chance::from_decimal("0.3").unwrap();
        let span = Span::new(Nanos(5000), Nanos(9000));
        let odd = LinkModel {
            corruption: chance,
            replay: Some(Replay { chance, after: span }),
            ..model("0.3", "0", Order::Reordering)
        };
        // The number of nodes, the kind of table, traffic on other links, loss and duplication do not change the
        // arrival time of a message that arrives.
        let large = fates(&odd, 3000, true);
        let arrived = lossy.iter().filter(|fate| fate.arrives.is_ok()).count();
        assert!((110..170).contains(&arrived), "{arrived} of 200 arrived at 30 % loss");
        for ((clean, lossy), large) in clean.iter().zip(&lossy).zip(&large) {
            assert!(lossy.arrives == large.arrives || large.arrives == Err(Gone::Corrupted));
            assert!(lossy.arrives.is_err() || lossy.arrives == clean.arrives);
        }
        assert!(lossy.iter().any(|fate| fate.copy_arrives.is_some()));
        let replayed = large.iter().filter_map(|fate| fate.replayed.zip(fate.arrives.ok()));
        assert!(replayed.clone().count() > 10);
        assert!(replayed.into_iter().all(|(again, first)| (5000..=9000).contains(&(again - first).0)));
    }

    #[test]
    fn the_short_way_takes_exactly_the_usual_messages() {
        let (chance, span) = (Chance::from_decimal("0.1").unwrap(), Span::new(Nanos(5000), Nanos(9000)));
        let odd = LinkModel {
            corruption: chance,
            replay: Some(Replay { chance, after: span }),
            straggle: Some(Straggle { chance, length: span }),
            ..model("0.1", "0.1", Order::Fifo)
        };
        let mut links = Links::new(7, Purpose::Link, 3, 3);
        for fate in fates(&odd, 3, false) {
            let is_usual = fate.copy_arrives.is_none() && fate.replayed.is_none() && !fate.straggles;
            let usual = fate.arrives.ok().filter(|_| is_usual).map(|at| Arrival { number: fate.number, at });
            assert_eq!(links.usual_arrival(0, 1, Nanos::ZERO, &odd), usual);
            if usual.is_none() {
                assert_eq!(links.fate(0, 1, Nanos::ZERO, &odd, 1), fate);
            }
        }
    }

    #[test]
    fn a_fifo_link_keeps_the_order() {
        let fifo = fates(&model("0", "0.5", Order::Fifo), 3, false);
        let arrivals: Vec<_> = fifo.iter().flat_map(|fate| [fate.arrives.ok(), fate.copy_arrives]).flatten().collect();
        assert!(arrivals.is_sorted() && arrivals.len() > 200);
        let reordering = fates(&model("0", "0", Order::Reordering), 3, false);
        assert!(!reordering.iter().map(|fate| fate.arrives.unwrap()).is_sorted());
    }

    #[test]
    fn stragglers_take_longer_by_what_they_are_held_back() {
        let straggle = Straggle { chance: Chance::from_decimal("0.5").unwrap(), length: Nanos(5000).into() };
        let held = fates(&LinkModel { straggle: Some(straggle), ..model("0", "0", Order::Reordering) }, 3, false);
        let clean = fates(&model("0", "0", Order::Reordering), 3, false);
        for (held, clean) in held.iter().zip(&clean) {
            let longer = held.arrives.unwrap() - clean.arrives.unwrap();
            assert_eq!(longer, if held.straggles { Nanos(5000) } else { Nanos::ZERO });
        }
        assert!((70..130).contains(&held.iter().filter(|fate| fate.straggles).count()));
    }

    /// The link carries 1,000 bytes per second and has room for ten messages of 100 bytes.
    #[test]
    fn a_narrow_link_takes_its_time_and_drops_what_finds_no_room() {
        let latency = Draw::Constant(Nanos::from_millis(1));
        let narrow =
            LinkModel { latency, bandwidth: Some(Rate(1000)), queue: Size(1000), ..model("0", "0", Order::Reordering) };
        let mut links = Links::new(7, Purpose::Link, 2, 2);
        let mut fate = |at: u64| links.fate(0, 1, Nanos::from_millis(at), &narrow, 100).arrives;
        for place in 1..=10 {
            assert_eq!(fate(0), Ok(Nanos::from_millis(place * 100 + 1)));
        }
        assert_eq!(fate(0), Err(Gone::Overflowed));
        assert_eq!(fate(150), Ok(Nanos::from_millis(1101)), "one has gone, and there is room for another");
        assert_eq!(fate(5000), Ok(Nanos::from_millis(5101)));
    }
}

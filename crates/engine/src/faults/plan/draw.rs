//! Draws the occurrences of faults: time, target, links and duration.

use super::action::half_word;
use crate::faults::declared::{Fault, Length, Party, Shape, Spread, Target};
use crate::faults::plan::{Action, Links, Planned, Whom, Window, shapes};
use splitbrain_core::node::{Chance, Digest, Nanos, NodeId, Purpose, SortedMap, Stream};
use std::hash::Hasher;

/// The duration of a swizzle that declares none.
const SWIZZLE: Nanos = Nanos::from_secs(1);

/// Draws the occurrences of all declared faults.
///
/// Each fault has its own random stream. Its key is the fault's name or, without a name, the fault's content and the
/// number of equal faults before it. You can therefore remove, insert or move a fault, or add a plan, without changing
/// the draws of other faults.
///
/// Each occurrence has its own part of the stream, and each drawn property has its own part of that. A cluster with one
/// more node therefore draws other targets, and everything else stays the same.
#[derive(Clone, Debug)]
pub struct Draws {
    nodes: u32,
    has_leaders: bool,
    run_for: Nanos,
    seed: u64,
    /// The key and the random stream of each fault.
    streams: Vec<(u64, Stream)>,
    /// The number of occurrences drawn so far for each fault.
    drawn: Vec<u64>,
    /// The time from which each fault reacts to facts again.
    cool_at: Vec<Nanos>,
    /// Whether each fault is left out for this seed.
    absent: Vec<bool>,
}

/// The parts of an occurrence's stream: one per drawn property.
pub(super) mod part {
    pub const TIME: u64 = 0;
    pub const CHANCE: u64 = 1;
    pub const LENGTH: u64 = 2;
    pub const TARGET: u64 = 3;
    pub const INSIDE: u64 = 4;
    pub const AGAIN: u64 = 5;
    pub const REMAINS: u64 = 6;
    pub const AMOUNT: u64 = 7;
    pub const SUBSTITUTES: u64 = 8;
    /// Belongs to the fault as a whole: whether it is left out for this seed.
    pub const ABSENT: u64 = u64::MAX;
    /// Belongs to the fault as a whole: the time from which it reacts to facts.
    pub const FROM: u64 = u64::MAX - 1;
}

fn identity(fault: &Fault) -> String {
    match fault.name.as_deref() {
        Some(name) => format!("name {name}"),
        // `emitter` was called `teller` at first. The key keeps the old word, so that old runs can be repeated.
        None => {
            let content = serde_json::to_string(fault).expect("a fault is plain data");
            format!("content {}", content.replace(r#""emitter""#, r#""teller""#))
        }
    }
}

/// Returns the key of a fault's stream. `ordinal` counts the earlier faults with its identity.
fn key_of(identity: &str, ordinal: u64) -> u64 {
    let mut key = Digest::default();
    key.write(identity.as_bytes());
    key.write_u64(ordinal);
    key.finish() >> 2
}

fn keys(faults: &[Fault]) -> Vec<u64> {
    let mut seen: SortedMap<String, u64> = SortedMap::new();
    let key = |fault: &Fault| {
        let identity = identity(fault);
        let count = seen.entry(identity.clone()).or_default();
        *count += 1;
        key_of(&identity, *count - 1)
    };
    faults.iter().map(key).collect()
}

impl Draws {
    /// Creates the streams. No occurrence is drawn yet.
    pub fn new(faults: &[Fault], nodes: u32, has_leaders: bool, run_for: Nanos, seed: u64) -> Self {
        let stream = |key| (key, Stream::new(seed, Purpose::Fault, key));
        let streams: Vec<(u64, Stream)> = keys(faults).into_iter().map(stream).collect();
        let absent = |(fault, (_, stream)): (&Fault, &(u64, Stream))| {
            fault.timing.seeds.is_some_and(|share| !happens(share, &mut stream.part(part::ABSENT)))
        };
        let absent = faults.iter().zip(&streams).map(absent).collect();
        let (drawn, cool_at) = (vec![0; faults.len()], vec![Nanos::ZERO; faults.len()]);
        Draws { nodes, has_leaders, run_for, seed, streams, drawn, cool_at, absent }
    }

    /// Draws all occurrences that are known before the run, in chronological order. Occurrences at the same time are
    /// in the order of their faults.
    pub fn ahead(&mut self, faults: &[Fault]) -> Vec<Planned> {
        let mut planned: Vec<Planned> = Vec::new();
        for (place, fault) in faults.iter().enumerate() {
            if self.absent[place] {
                continue;
            }
            let timing = &fault.timing;
            let (mut at, first) = (Nanos::ZERO, planned.len());
            if let (Some(once), None) = (timing.at, &timing.whenever) {
                at = self.next(place).part(part::TIME).within(once);
                planned.extend(self.occurrence(place, fault, |time| time.within(once)));
            }
            if let Some(every) = timing.every {
                while at < self.run_for {
                    if let (Spread::BetweenFailures, Some(last)) = (timing.spread_of_every, planned[first..].last()) {
                        let Window::For(length) = last.length else { break };
                        at = at.max(last.at + length);
                    }
                    at += timing.spread_of_every.draw(every, &mut self.next(place).part(part::TIME));
                    planned.extend(self.occurrence(place, fault, |_| at));
                }
            }
        }
        planned.retain(|planned| planned.at < self.run_for);
        planned.sort_by_key(|planned| planned.at);
        planned
    }

    /// Draws the only occurrence of a further fault. `equal` counts the earlier faults that are equal to it.
    pub(crate) fn added(&mut self, fault: &Fault, equal: u64) -> Planned {
        let key = key_of(&identity(fault), equal);
        self.streams.push((key, Stream::new(self.seed, Purpose::Fault, key)));
        self.drawn.push(0);
        self.cool_at.push(Nanos::ZERO);
        self.absent.push(false);

        let at = fault.timing.at.expect("it has a time");
        self.occurrence(self.streams.len() - 1, fault, |time| time.within(at)).expect("it leaves nothing to chance")
    }

    /// Returns the key of a fault's stream.
    pub fn key(&self, place: usize) -> u64 {
        self.streams[place].0
    }

    /// Puts reactions of faults into the order of the faults. The sort is stable, so a fault that reacts twice does so
    /// in the order of its facts.
    pub fn sort_reactions(&self, reactions: &mut [(usize, NodeId)]) {
        reactions.sort_by_key(|(fault, _)| *fault);
    }

    /// Returns all nodes in the order in which they replace drawn targets that an occurrence cannot change.
    pub(crate) fn substitutes(&self, planned: &Planned) -> Vec<NodeId> {
        shapes::shuffled(self.nodes, &mut self.streams[planned.fault].1.part(planned.number).part(part::SUBSTITUTES))
    }

    /// Changes the draws of the faults that react to facts from now on.
    pub fn rekey(&mut self, salt: u64) {
        self.streams.iter_mut().for_each(|(_, stream)| stream.rekey(salt));
    }

    /// Returns whether a declared fault is left out for this seed.
    pub fn is_absent(&self, place: usize) -> bool {
        self.absent[place]
    }

    /// Draws an occurrence that reacts to a fact emitted now. Returns `None` if chance or the end of the faults
    /// prevents it.
    pub fn reacting(&mut self, place: usize, fault: &Fault, now: Nanos, emitter: NodeId) -> Option<Planned> {
        let is_early = |from| now < self.streams[place].1.part(part::FROM).within(from);
        if self.absent[place] || now < self.cool_at[place] || fault.timing.at.is_some_and(is_early) {
            return None;
        }
        self.cool_at[place] = now + fault.timing.cooldown.unwrap_or_default();

        let after = fault.timing.after;
        let planned = self.occurrence(place, fault, |time| now + after.map_or(Nanos::ZERO, |after| time.within(after)));
        let planned = planned.filter(|planned| planned.at < self.run_for)?;
        Some(Planned { emitter: Some(emitter), ..planned })
    }

    /// Returns the part of a fault's stream that belongs to its next occurrence.
    fn next(&self, place: usize) -> Stream {
        self.streams[place].1.part(self.drawn[place])
    }

    fn occurrence(&mut self, place: usize, fault: &Fault, at: impl FnOnce(&mut Stream) -> Nanos) -> Option<Planned> {
        let stream = self.next(place);
        let number = self.drawn[place];
        self.drawn[place] += 1;
        let part = |part| stream.part(part);
        let at = at(&mut part(part::TIME));
        let takes_place = fault.timing.chance.is_none_or(|chance| happens(chance, &mut part(part::CHANCE)));
        let length = match fault.timing.length {
            None => Window::UntilSettling,
            Some(Length::Forever) => Window::Forever,
            Some(Length::For(span)) => Window::For(fault.timing.spread_of_length.draw(span, &mut part(part::LENGTH))),
        };

        let mut occurrence = Occurrence { nodes: self.nodes, has_leaders: self.has_leaders, number, length, stream };
        let whom = fault.target.map(|target| occurrence.whom(target, &mut part(part::TARGET)));
        let action = Action::draw(&fault.kind, &mut occurrence);
        let length = occurrence.length;
        takes_place.then_some(Planned {
            fault: place,
            number,
            at,
            length,
            whom,
            action,
            emitter: None,
            effective: false,
        })
    }
}

fn happens(chance: Chance, stream: &mut Stream) -> bool {
    chance.happens(half_word(stream))
}

/// An occurrence while it is drawn.
pub(super) struct Occurrence {
    nodes: u32,
    has_leaders: bool,
    /// The number of earlier occurrences of the fault.
    number: u64,
    pub length: Window,
    pub stream: Stream,
}

impl Occurrence {
    fn whom(&self, target: Target, stream: &mut Stream) -> Whom {
        let nodes = self.nodes;
        match target {
            Target::Leader => Whom::Leader,
            Target::LeaderOf(group) => Whom::LeaderOf(group),
            Target::Emitter => Whom::Emitter,
            Target::Follower => Whom::Follower(shapes::shuffled(nodes, stream)),
            Target::Node(node) => Whom::Nodes(vec![node]),
            Target::Nodes(list) => Whom::Nodes(list.to_vec()),
            Target::Random => Whom::Nodes(vec![NodeId::new(stream.below(u64::from(nodes)) as u32)]),
            Target::Next => Whom::Nodes(vec![NodeId::new((self.number % u64::from(nodes)) as u32)]),
            Target::All => Whom::Nodes(NodeId::all(nodes).collect()),
            Target::Minority => {
                Whom::Nodes(shapes::group_and_rest(nodes, (nodes as usize - 1) / 2, stream).swap_remove(0))
            }
        }
    }

    pub fn links(&mut self, shape: &Shape, stream: &mut Stream) -> Links {
        let nodes = self.nodes;
        let of = |target, inbound, outbound, stream: &mut Stream| {
            let whom = self.whom(target, stream);
            Links::Of { whom, inbound, outbound }
        };
        match shape {
            Shape::Isolate(target) => of(*target, true, true, stream),
            Shape::OneWayIn(target) => of(*target, true, false, stream),
            Shape::OneWayOut(target) => of(*target, false, true, stream),
            Shape::Groups(groups) => Links::Between(groups.clone()),
            Shape::Links(links) => {
                Links::OneWay(links.iter().map(|link| (link.from.clone(), link.to.clone())).collect())
            }
            Shape::Sides(_) | Shape::Routes(_) => {
                // Each target draws from the same position, so a target that occurs twice means the same nodes.
                let drawn = |(party, _)| match party {
                    Party::Nodes(target) => Some((target, self.whom(target, &mut stream.clone()))),
                    Party::Others | Party::Client(_) | Party::Clients => None,
                };
                Links::Named(shape.clone(), shape.parties().into_iter().filter_map(drawn).collect())
            }
            Shape::MajorityMinority => Links::Between(shapes::group_and_rest(nodes, (nodes as usize - 1) / 2, stream)),
            Shape::Split => Links::Between(shapes::group_and_rest(nodes, nodes as usize / 2, stream)),
            Shape::MinorityThird => {
                let size = ((nodes as usize - 1) / 3).max(1);
                Links::Between(shapes::group_and_rest(nodes, size, stream))
            }
            Shape::Bridge => Links::Between(shapes::bridge(&shapes::shuffled(nodes, stream))),
            Shape::MajoritiesRing => Links::OneWay(shapes::majorities_ring(&shapes::shuffled(nodes, stream))),
            Shape::Chained => Links::OneWay(shapes::chained(&shapes::shuffled(nodes, stream))),
            Shape::QuorumLoss => Links::Between(shapes::all_but_hub(&shapes::shuffled(nodes, stream))),
            Shape::Swizzle => {
                // The nodes must return before the faults end, so a swizzle always has a duration.
                let Window::For(length) = self.length else {
                    self.length = Window::For(SWIZZLE);
                    return Links::Swizzled(shapes::swizzle(nodes, SWIZZLE, stream));
                };
                Links::Swizzled(shapes::swizzle(nodes, length, stream))
            }
            Shape::Any => {
                let shape = shapes::any(nodes, self.has_leaders, stream);
                self.links(&shape, stream)
            }
        }
    }
}

#[cfg(test)]
mod tests;

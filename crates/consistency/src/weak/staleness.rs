//! The staleness of reads: linearizability, and bounded staleness in time and in versions.
//!
//! **In time.** Golab, Li & Shah, *Analyzing consistency properties for fun and profit* (PODC 2011), call a history
//! Δ-atomic if it is linearizable after the start of every read is moved back by Δ. Each read then returns a value that
//! was current at some moment between Δ before its call and its return. Concurrent operations never cause a violation.
//! With Δ = 0, this is linearizability.
//!
//! Both are decided with the zones of Gibbons & Korach, *Testing shared memories* (1997). A write and its reads may
//! have a moment in common. Otherwise they have a stretch, from the first return among them to the last call, in which
//! the key certainly contained their value. Two stretches must not overlap, and the common moments of another value
//! must not all be inside a stretch. Each key is checked separately, because Δ-atomicity is a local property, like
//! linearizability.
//!
//! For linearizability, calls and returns are compared by their places in the history. For staleness, they are compared
//! by their times, and events at the same time are treated as concurrent.
//!
//! **In versions.** A read that returned *w* is more than *k* versions old if more than *k* other writes to the key
//! certainly lie between them. Each of these writes was called after *w* had returned, and returned before the read was
//! called. Each read is checked separately: some order of the writes that agrees with real time has no more writes
//! between them. (Aiyer, Alvisi & Bazzi 2005 define *k*-atomicity, which requires one order for all reads, and is not
//! known to be decidable in polynomial time. A history that satisfies it does not violate this check.)
//!
//! In both cases, a read must not return a value whose write was called only after the read had returned.

use super::judge::{Pattern, Verdict, Violation};
use super::registers::{Registers, Source, Timestamp};
use super::story::Story;
use splitbrain_core::node::Nanos;

/// A moment as a number. `i128` has enough room for all times minus any delay, and for moments before and after all of
/// them.
type Instant128 = i128;

/// How moments are compared.
#[derive(Clone, Copy)]
enum Measure {
    /// By their places in the history.
    Place,
    /// By their times, with the start of each read moved back by this number of nanoseconds.
    Time(u64),
}

impl Measure {
    fn at(self, moment: Timestamp) -> Instant128 {
        match self {
            Measure::Place => i128::from(moment.place),
            Measure::Time(_) => i128::from(moment.time.unwrap_or_default()),
        }
    }

    fn span(self, history: &Registers, op: usize) -> (Instant128, Instant128) {
        let own = &history.ops[op];
        let earlier = match self {
            Measure::Time(delay) if !own.is_write => i128::from(delay),
            Measure::Time(_) | Measure::Place => 0,
        };
        (self.at(own.call) - earlier, own.ret.map_or(Instant128::MAX, |ret| self.at(ret)))
    }
}

/// A write and its reads.
#[derive(Clone, Copy)]
struct Zone {
    /// The first return among them, and its operation.
    first_return: (Instant128, Option<usize>),
    /// The last call among them, and its operation.
    last_call: (Instant128, Option<usize>),
}

impl Zone {
    /// Returns whether the key certainly contained the value from the first return to the last call.
    fn is_stretch(&self) -> bool {
        self.first_return.0 < self.last_call.0
    }

    /// Returns whether each zone must come before the other.
    fn conflicts(&self, other: &Zone) -> bool {
        self.first_return.0 < other.last_call.0 && other.first_return.0 < self.last_call.0
    }
}

/// Checks linearizability of registers (Herlihy & Wing 1990).
pub(super) fn linearizable(history: &Registers) -> Verdict {
    by_zones(history, Measure::Place)
}

/// Checks that no read is staler than `delay`.
pub(super) fn within(history: &Registers, delay: Nanos) -> Verdict {
    match untimed(history) {
        Some(why) => Verdict::Undecided(why),
        None => by_zones(history, Measure::Time(delay.0)),
    }
}

/// Returns the reason if the operations have no times that could be compared.
pub(super) fn untimed(history: &Registers) -> Option<String> {
    let is_timed = |moment: Timestamp| moment.time.is_some();
    let op = history.ops.iter().find(|op| !is_timed(op.call) || op.ret.is_some_and(|ret| !is_timed(ret)))?;
    Some(format!("the operation on line {} has no time", op.line))
}

fn by_zones(history: &Registers, measure: Measure) -> Verdict {
    if let Some(verdict) = from_the_future(history, measure) {
        return verdict;
    }
    for (key, writers) in history.writers.iter().enumerate() {
        let mut zones: Vec<Zone> = vec![initial_zone(history, key, measure)];
        zones.extend(writers.iter().flat_map(|writer| &writer.writes).map(|write| zone(history, *write, measure)));
        if let Some((a, b)) = conflict(&zones) {
            return Verdict::Violated(violation_of(history, &a, &b, measure));
        }
    }
    Verdict::Holds
}

/// Finds a read that returned before the write of its value was called.
fn from_the_future(history: &Registers, measure: Measure) -> Option<Verdict> {
    let (read, write) = history.reads().find_map(|read| match history.source[read] {
        Source::Write(write) => {
            (measure.span(history, read).1 < measure.span(history, write).0).then_some((read, write))
        }
        Source::Initial | Source::ThinAir(_) | Source::None => None,
    })?;
    let mut story = Story::new(history);
    let (read, write) = (story.clause(read), story.clause(write));
    story.say(format!("{read}, and had returned before this was called: {write}"));
    Some(Verdict::Violated(story.end(Pattern::FutureRead)))
}

fn zone(history: &Registers, write: usize, measure: Measure) -> Zone {
    let (call, ret) = measure.span(history, write);
    let zone = Zone { first_return: (ret, Some(write)), last_call: (call, Some(write)) };
    history.readers[write].iter().fold(zone, |zone, read| widened(history, zone, *read, measure))
}

/// Returns the zone of the initial value, which was current from the beginning.
fn initial_zone(history: &Registers, key: usize, measure: Measure) -> Zone {
    let zone = Zone { first_return: (Instant128::MIN, None), last_call: (Instant128::MIN, None) };
    history.initial_readers[key].iter().fold(zone, |zone, read| widened(history, zone, *read, measure))
}

fn widened(history: &Registers, mut zone: Zone, read: usize, measure: Measure) -> Zone {
    let (call, ret) = measure.span(history, read);
    if ret < zone.first_return.0 {
        zone.first_return = (ret, Some(read));
    }
    if call > zone.last_call.0 {
        zone.last_call = (call, Some(read));
    }
    zone
}

/// Finds two zones that must each come before the other.
fn conflict(zones: &[Zone]) -> Option<(Zone, Zone)> {
    let mut stretches: Vec<&Zone> = zones.iter().filter(|zone| zone.is_stretch()).collect();
    stretches.sort_by_key(|zone| zone.first_return.0);
    // The stretches are sorted by their beginnings, so if any two overlap, two adjacent ones do.
    if let Some(pair) = stretches.windows(2).find(|pair| pair[0].conflicts(pair[1])) {
        return Some((*pair[0], *pair[1]));
    }
    // The stretches do not overlap. Only the last one that begins before a value's last call can therefore contain it.
    zones.iter().filter(|zone| !zone.is_stretch()).find_map(|zone| {
        let before = stretches.partition_point(|stretch| stretch.first_return.0 < zone.last_call.0);
        let stretch = stretches[..before].last()?;
        stretch.conflicts(zone).then_some((**stretch, *zone))
    })
}

fn violation_of(history: &Registers, a: &Zone, b: &Zone, measure: Measure) -> Violation {
    let mut story = Story::new(history);
    for (this, other) in [(a, b), (b, a)] {
        let first = this.first_return.1.map(|op| story.clause(op));
        let last = other.last_call.1.map(|op| story.clause(op));
        let (Some(first), Some(last)) = (first, last) else { continue };
        let delay = match measure {
            Measure::Time(delay) if delay > 0 => format!(" (by more than {}, if it is a read)", Nanos(delay)),
            Measure::Time(_) | Measure::Place => String::new(),
        };
        story.say(format!("{first}, and had returned before this was called{delay}: {last}"));
    }
    story.say(match (a.first_return.1, b.first_return.1) {
        (Some(_), Some(_)) => "so each of two values was the key's before the other; but each was written once",
        _ => "but the initial value comes before all that is written",
    });
    story.end(Pattern::CrossedValues)
}

/// Returns the smallest staleness in time that explains the history. `None` if there is none, or if it cannot be
/// determined.
pub fn smallest_delay(history: &Registers) -> Option<Nanos> {
    if history.ambiguous.is_some() || untimed(history).is_some() || history.reads().any(|read| thin(history, read)) {
        return None;
    }
    let holds = |delay: u64| by_zones(history, Measure::Time(delay)) == Verdict::Holds;
    if !holds(u64::MAX) {
        return None;
    }
    let (mut least, mut most) = (0, u64::MAX);
    while least < most {
        let middle = least + (most - least) / 2;
        if holds(middle) { most = middle } else { least = middle + 1 }
    }
    Some(Nanos(least))
}

fn thin(history: &Registers, read: usize) -> bool {
    matches!(history.source[read], Source::ThinAir(_))
}

/// Checks that no read is more than `versions` writes old.
pub(super) fn behind(history: &Registers, versions: u32) -> Verdict {
    if let Some(verdict) = from_the_future(history, Measure::Place) {
        return verdict;
    }
    let writes = by_return(history);
    for read in history.reads() {
        let between = between(history, &writes, read);
        if between.len() as u64 > u64::from(versions) {
            let mut story = Story::new(history);
            if let Source::Write(source) = history.source[read] {
                let clause = story.clause(source);
                story.say(format!("{clause}; after it had returned, and before the read was called, came"));
            } else {
                story.say("before the read was called, came");
            }
            for write in between.iter().rev().take(versions as usize + 1) {
                let clause = story.clause(*write);
                story.say(format!("  {clause}"));
            }
            let clause = story.clause(read);
            story.say(format!("but {clause}, which is {} versions old", between.len()));
            return Verdict::Violated(story.end(Pattern::TooOld));
        }
    }
    Verdict::Holds
}

/// Returns the smallest staleness in versions that explains the history. `None` if there is none, or if it cannot be
/// determined.
pub fn smallest_lag(history: &Registers) -> Option<u32> {
    let wrong = history.ambiguous.is_some() || history.reads().any(|read| thin(history, read));
    if wrong || from_the_future(history, Measure::Place).is_some() {
        return None;
    }
    let writes = by_return(history);
    Some(history.reads().map(|read| between(history, &writes, read).len() as u32).max().unwrap_or(0))
}

/// Returns for each key the writes that returned, in the order of their returns.
fn by_return(history: &Registers) -> Vec<Vec<(u64, usize)>> {
    let mut writes: Vec<Vec<(u64, usize)>> = vec![Vec::new(); history.keys.len()];
    for (number, op) in history.ops.iter().enumerate().filter(|(_, op)| op.is_write) {
        writes[op.key as usize].extend(op.ret.map(|ret| (ret.place, number)));
    }
    for own in &mut writes {
        own.sort_unstable();
    }
    writes
}

/// Returns the writes that certainly lie between the write that a read returned and the read. The last to return comes
/// first.
fn between(history: &Registers, writes: &[Vec<(u64, usize)>], read: usize) -> Vec<usize> {
    let op = &history.ops[read];
    let after = match history.source[read] {
        // An open write may come after any other write.
        Source::Write(source) => history.ops[source].ret.map_or(u64::MAX, |ret| ret.place),
        Source::Initial | Source::ThinAir(_) | Source::None => 0,
    };
    let is_initial = history.source[read] == Source::Initial;
    let own = &writes[op.key as usize];
    let returned = own.partition_point(|(ret, _)| *ret < op.call.place);
    let later = own[..returned].iter().rev().take_while(|(ret, _)| is_initial || *ret > after);
    later.map(|(_, write)| *write).filter(|write| is_initial || history.ops[*write].call.place > after).collect()
}

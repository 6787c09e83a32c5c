//! Remembers the step in which each message was sent and each timer was set.

use crate::run::scripted::names::{Channel, Name};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::NodeId;

/// The number of the latest messages and timers among which one may take the place of another.
const LOOK_BACK: usize = 500;

/// Where a message or a timer comes from.
#[derive(Clone, Copy, Debug)]
pub(in crate::run) struct Origin {
    /// The index of the line plus 1. The start of the nodes has 0.
    pub step: usize,
    /// The number of those of the same kind and link that this step has made before.
    earlier: usize,
}

/// The timers of one node whose names differ only in a value, such as `doubt(t1.3)` and `doubt(t1.4)`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::run) struct TimerKind {
    pub node: NodeId,
    pub kind: Name,
}

pub(in crate::run) fn kind_of_timer(name: &str) -> &str {
    name.split(|c: char| !c.is_alphanumeric()).next().unwrap_or(name)
}

/// A message that was sent, or a timer that was set.
#[derive(Clone, Copy, Debug)]
struct Made<T> {
    step: usize,
    /// The number of all messages and timers before it.
    place: usize,
    /// The number of the message, or the name of the timer.
    what: T,
    is_used: bool,
}

/// All that the steps so far have made, in their order. One can take the place of another in the same list.
#[derive(Debug, Default)]
pub(in crate::run) struct Origins {
    step: usize,
    /// The step of each message and timer.
    steps: Vec<usize>,
    messages: Lookup<Channel, Vec<Made<u64>>>,
    timers: Lookup<TimerKind, Vec<Made<Name>>>,
}

impl Origins {
    pub fn begin_step(&mut self, step: usize) {
        self.step = step;
    }

    pub fn on_sent(&mut self, channel: Channel, number: u64) {
        let made = self.next(number);
        self.messages.entry(channel).or_default().push(made);
    }

    pub fn set(&mut self, kind: TimerKind, timer: Name) {
        let made = self.next(timer);
        self.timers.entry(kind).or_default().push(made);
    }

    fn next<T>(&mut self, what: T) -> Made<T> {
        self.steps.push(self.step);
        Made { step: self.step, place: self.steps.len() - 1, what, is_used: false }
    }

    /// Returns the origin of a message, if a step up to `last_step` has sent it.
    pub fn of_message(&self, channel: Channel, number: u64, last_step: usize) -> Option<Origin> {
        let so_far = self.messages.get(&channel)?.get(..usize::try_from(number).ok()?)?;
        origin_of_last(so_far).filter(|origin| origin.step <= last_step)
    }

    /// Returns where a timer was last set, up to `last_step`.
    pub fn of_timer(&self, kind: TimerKind, timer: Name, last_step: usize) -> Option<Origin> {
        let all = self.timers.get(&kind)?;
        let so_far = &all[..all.partition_point(|made| made.step <= last_step)];
        origin_of_last(&so_far[..=so_far.iter().rposition(|made| made.what == timer)?])
    }

    /// Returns the present number of the message with this origin.
    pub fn find_message(&mut self, channel: Channel, origin: Origin, is_loose: bool) -> Option<u64> {
        find(self.messages.get_mut(&channel)?, &self.steps, origin, is_loose)
    }

    /// Returns the present name of the timer with this origin.
    pub fn find_timer(&mut self, kind: TimerKind, origin: Origin, is_loose: bool) -> Option<Name> {
        find(self.timers.get_mut(&kind)?, &self.steps, origin, is_loose)
    }
}

fn origin_of_last<T>(alike: &[Made<T>]) -> Option<Origin> {
    let (&Made { step, .. }, before) = alike.split_last()?;
    Some(Origin { step, earlier: before.iter().rev().take_while(|made| made.step == step).count() })
}

/// Uses what has this origin. If that was not made, and the run `is_loose`, uses the latest one like it that an earlier
/// step has made and no step has used.
fn find<T: Copy>(alike: &mut [Made<T>], steps: &[usize], origin: Origin, is_loose: bool) -> Option<T> {
    let (before, rest) = alike.split_at_mut(alike.partition_point(|made| made.step < origin.step));
    let found = match rest.get_mut(origin.earlier).filter(|made| made.step == origin.step) {
        None if is_loose => {
            let oldest = steps.partition_point(|step| *step < origin.step).saturating_sub(LOOK_BACK);
            before.iter_mut().rev().take_while(|made| made.place >= oldest).find(|made| !made.is_used)
        }
        found => found,
    }?;
    found.is_used = true;
    Some(found.what)
}

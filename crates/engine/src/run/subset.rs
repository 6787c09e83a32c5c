//! Plays some of the steps of a schedule, to find out which of them a violation needs.
//!
//! Without some of its steps, a run sends fewer messages, so the number in `Vote#3` changes. A step therefore remembers
//! the step in which its message was sent, or in which its timer was set. A step that has become impossible is skipped:
//! the message was never sent, the timer is not set, or the node is down.
//!
//! Whatever is left out, the result is a possible run. Messages can take any time. If nodes read their clocks, every
//! step keeps its time, and no timer expires early.

use crate::cluster::state::Cluster;
use crate::erased::{AnyOp, AnyOutcome, Blueprint};
use crate::observe::trace::MessageName;
use crate::run::schedule::{Line, ScheduleStep};
use crate::run::scripted::{Script, ScriptedRun, play_with};
use splitbrain_core::compact::{CompactSort, Lookup};
use splitbrain_core::node::{Choices, Nanos, NodeId, RequestId};
use std::collections::BTreeMap;
use std::ops::Range;

/// The number of the latest messages and timers among which one may take the place of another.
const LOOK_BACK: usize = 500;

/// Where a message or a timer comes from.
#[derive(Clone, Copy, Debug)]
struct Origin {
    /// The index of the line plus 1. The start of the nodes has 0.
    step: usize,
    /// The number of those of the same kind and link that this step has made before.
    earlier: usize,
}

/// A message that was sent, or a timer with a value in its name, such as `doubt(t1.3)`, that was set.
#[derive(Clone, Debug)]
struct Made {
    step: usize,
    from: NodeId,
    to: NodeId,
    /// A timer has its whole name as its kind, and the number 0.
    name: MessageName,
    is_used: bool,
}

impl Made {
    /// Returns whether it could take the place of the message or the timer that a line names.
    fn is_like(&self, what: &ScheduleStep<AnyOp>) -> bool {
        match what {
            ScheduleStep::Deliver(from, to, name) | ScheduleStep::Drop(from, to, name) => {
                self.name.number > 0 && (self.from, self.to) == (*from, *to) && self.name.kind == name.kind
            }
            ScheduleStep::Fire(node, timer) => {
                self.name.number == 0 && self.to == *node && kind_of_timer(&self.name.kind) == kind_of_timer(timer)
            }
            _ => false,
        }
    }
}

fn kind_of_timer(name: &str) -> &str {
    name.split(|c: char| !c.is_alphanumeric()).next().unwrap_or(name)
}

/// All that the steps so far have made, in their order.
#[derive(Clone, Debug, Default)]
pub(in crate::run) struct Origins {
    step: usize,
    made: Vec<Made>,
}

impl Origins {
    pub fn begin_step(&mut self, step: usize) {
        self.step = step;
    }

    pub fn sent(&mut self, from: NodeId, to: NodeId, name: &MessageName) {
        self.made.push(Made { step: self.step, from, to, name: name.clone(), is_used: false });
    }

    pub fn set(&mut self, node: NodeId, timer: &str) {
        if kind_of_timer(timer) != timer {
            self.sent(node, node, &MessageName { kind: timer.to_owned(), number: 0 });
        }
    }

    /// Returns the origin of what has this index, and is named by `what`.
    fn origin_of(&self, index: usize, what: &ScheduleStep<AnyOp>) -> Origin {
        let step = self.made[index].step;
        let same_step = self.made[..index].iter().rev().take_while(|made| made.step == step);
        Origin { step, earlier: same_step.filter(|made| made.is_like(what)).count() }
    }

    /// Returns the present name of what a line names. If that was not made, and the run `is_loose`, returns the name of
    /// the latest one like it that an earlier step has made and no step has used.
    fn find(&mut self, origin: Origin, what: &ScheduleStep<AnyOp>, is_loose: bool) -> Option<MessageName> {
        let first = self.made.partition_point(|made| made.step < origin.step);
        let (before, rest) = self.made.split_at_mut(first);
        let same_step = rest.iter_mut().take_while(|made| made.step == origin.step);

        let found = match same_step.filter(|made| made.is_like(what)).nth(origin.earlier) {
            None if is_loose => {
                before.iter_mut().rev().take(LOOK_BACK).find(|made| !made.is_used && made.is_like(what))
            }
            found => found,
        }?;
        found.is_used = true;
        Some(found.name.clone())
    }
}

/// How a part of a schedule is played.
#[derive(Clone, Copy, Debug, Default)]
pub struct Playing {
    /// Whether to record a trace.
    pub record: bool,
    /// Whether a step whose message was never sent delivers an earlier one of the same kind instead. Shorter runs then
    /// become possible, but their steps are no longer those of the whole run.
    pub is_loose: bool,
}

/// A step with the choices that it makes.
#[derive(Clone, Debug)]
struct Unit {
    choices: Range<usize>,
    line: usize,
    at: Nanos,
    /// The origin of the message that the step delivers or drops, or of the timer that expires.
    origin: Option<Origin>,
}

/// A schedule, any part of which can be played.
#[derive(Clone, Debug)]
pub struct AnySteps {
    script: Script<AnyOp>,
    units: Vec<Unit>,
    /// Whether the steps happen at their recorded times.
    keeps_time: bool,
}

impl AnySteps {
    /// Plays a script once to find its steps.
    pub fn of(script: Script<AnyOp>, blueprint: Blueprint) -> Self {
        let mut steps = AnySteps { units: units(&script), script, keeps_time: false };
        let (mut origins, mut reads_clock) = (Origins::default(), false);
        play_with(&steps.script, false, blueprint, &mut |run| {
            run.transport.origins = Some(Origins::default());
            let played = run.play_all(&steps.script);
            // After an impossible line, a node may still read its clock.
            let has_times = steps.script.lines.iter().any(|line| line.at.is_some());
            reads_clock = run.transport.clock_was_read || (played.is_err() && has_times);
            origins = run.transport.origins.take().unwrap_or_default();
            played
        });
        let mut by_name: Lookup<(NodeId, NodeId, &MessageName), Vec<usize>> = Lookup::new();
        for (index, made) in origins.made.iter().enumerate() {
            by_name.entry((made.from, made.to, &made.name)).or_default().push(index);
        }
        for unit in &mut steps.units {
            let what = &steps.script.lines[unit.line].what;
            let (from, to, name) = match what {
                ScheduleStep::Deliver(from, to, name) | ScheduleStep::Drop(from, to, name) => (from, to, name.clone()),
                ScheduleStep::Fire(node, timer) => (node, node, MessageName { kind: timer.clone(), number: 0 }),
                _ => continue,
            };
            // A timer can be set several times.
            let indexes = by_name.get(&(*from, *to, &name)).map_or(&[][..], Vec::as_slice);
            let earlier = indexes.partition_point(|index| origins.made[*index].step <= unit.line);
            unit.origin = indexes[..earlier].last().map(|index| origins.origin_of(*index, what));
        }
        steps.keeps_time = reads_clock;
        steps
    }

    /// Returns the number of steps.
    pub fn count(&self) -> usize {
        self.units.len()
    }

    /// Returns, for each step, the one without which it is impossible: the step that has sent its message, set its
    /// timer or begun its operation.
    pub fn causes(&self) -> Vec<Option<usize>> {
        let mut first_steps: Lookup<RequestId, usize> = Lookup::new();
        let cause = |(index, unit): (usize, &Unit)| match self.script.lines[unit.line].what.request() {
            Some(request) => Some(*first_steps.entry(request).or_insert(index)).filter(|first| *first != index),
            None => {
                let line = unit.origin?.step.checked_sub(1)?;
                self.units.binary_search_by_key(&line, |unit| unit.line).ok()
            }
        };
        self.units.iter().enumerate().map(cause).collect()
    }

    /// Returns the request of a client to which a step refers.
    pub fn request_of(&self, step: usize) -> Option<RequestId> {
        self.script.lines[self.units[step].line].what.request()
    }

    /// Returns groups of steps that belong together, with the largest group first.
    pub fn groups(&self) -> Vec<Vec<usize>> {
        let mut groups: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        let mut delivered = Lookup::new();
        for (index, unit) in self.units.iter().enumerate() {
            if let ScheduleStep::Deliver(from, to, name) = &self.script.lines[unit.line].what
                && *delivered.entry((from, to, name)).or_insert(index) != index
            {
                groups.entry("all duplicates".to_owned()).or_default().push(index);
            }

            let names = match &self.script.lines[unit.line].what {
                ScheduleStep::Fire(node, timer) => vec![timer.clone(), format!("{node} {timer}")],
                ScheduleStep::Deliver(from, to, name) | ScheduleStep::Drop(from, to, name) => {
                    vec![name.kind.clone(), format!("{from}->{to}"), format!("{from}->{to} {}", name.kind)]
                }
                what => match what.request() {
                    Some(request) => vec![request.client.to_string(), request.to_string()],
                    None => Vec::new(),
                },
            };
            for name in names {
                groups.entry(name).or_default().push(index);
            }
        }
        let mut groups: Vec<Vec<usize>> = groups.into_values().filter(|group| group.len() > 1).collect();
        groups.compact_sort_by_key(|group| std::cmp::Reverse(group.len()));
        groups
    }

    /// Returns the outcome, and the indexes of the steps that took place.
    pub fn play(&self, kept: &[usize], playing: Playing, blueprint: Blueprint) -> (AnyOutcome, Vec<usize>) {
        let mut steps = Vec::with_capacity(kept.len());
        let outcome = play_with(&self.script, playing.record, blueprint, &mut |run| {
            run.transport.origins = Some(Origins::default());
            run.transport.timers_are_free = !self.keeps_time;
            let ahead = &self.script.lines[..self.script.choices_ahead()];
            choose(ahead, &mut run.cluster);
            for id in NodeId::all(self.script.nodes) {
                run.nodes.start(id, &mut run.cluster, &mut run.transport);
            }
            run.cluster.judge.watches.all_started();
            for index in kept {
                if run.cluster.judge.violation.is_some() {
                    break;
                }
                // The choices of the first step follow those of the starts, so they are waiting already.
                if *index > 0 {
                    choose(&self.script.lines[self.units[*index].choices.clone()], &mut run.cluster);
                }
                if self.play_unit(&self.units[*index], playing.is_loose, run) {
                    steps.push(*index);
                }
            }
            Ok(())
        });
        (outcome, steps)
    }

    /// Plays a step. Returns whether it was possible.
    fn play_unit(&self, unit: &Unit, is_loose: bool, run: &mut ScriptedRun) -> bool {
        if let Some(origins) = &mut run.transport.origins {
            origins.begin_step(unit.line + 1);
        }
        if self.keeps_time {
            run.cluster.now = run.cluster.now.max(unit.at);
        }
        let what = &self.script.lines[unit.line].what;
        let found = unit.origin.zip(run.transport.origins.as_mut()).map(|(at, all)| all.find(at, what, is_loose));
        let renamed = match (what, found) {
            (ScheduleStep::Deliver(from, to, _), Some(name)) => {
                name.map(|name| ScheduleStep::Deliver(*from, *to, name))
            }
            (ScheduleStep::Drop(from, to, _), Some(name)) => name.map(|name| ScheduleStep::Drop(*from, *to, name)),
            (ScheduleStep::Fire(node, _), Some(Some(name))) => Some(ScheduleStep::Fire(*node, name.kind)),
            // The sync may cover fewer records now.
            (ScheduleStep::Sync(node, _, lie), ..) => Some(ScheduleStep::Sync(*node, None, *lie)),
            _ => return run.play_step(what).is_ok(),
        };
        renamed.is_some_and(|what| run.play_step(&what).is_ok())
    }
}

/// Determines the next choices of the nodes. Choices that an earlier step did not make are forgotten.
fn choose(lines: &[Line<AnyOp>], cluster: &mut Cluster) {
    for slot in &mut cluster.slots {
        if let Choices::Scripted { script, .. } = &mut slot.choices {
            script.clear();
        }
    }
    for line in lines {
        if let ScheduleStep::Choose(node, answer) = &line.what
            && let Choices::Scripted { script, .. } = cluster.choices(*node)
        {
            script.push_back(*answer);
        }
    }
}

fn units(script: &Script<AnyOp>) -> Vec<Unit> {
    let (mut units, mut now, mut first) = (Vec::new(), Nanos::ZERO, script.choices_ahead());
    for (line, Line { at, what }) in script.lines.iter().enumerate().skip(first) {
        now = at.unwrap_or(now);
        if !matches!(what, ScheduleStep::Choose(..)) {
            units.push(Unit { choices: first..line, line, at: now, origin: None });
            first = line + 1;
        }
    }
    units
}

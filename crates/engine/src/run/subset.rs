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
use splitbrain_core::node::{Choices, Nanos, NodeId};
use std::collections::BTreeMap;
use std::ops::Range;

/// The origin of a message: the step in which it was sent, and its number among the messages of this kind on this link
/// in that step.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Origin {
    /// The index of the line plus 1. Messages from the start of the nodes have 0.
    step: usize,
    from: NodeId,
    to: NodeId,
    kind: String,
    number: u64,
}

/// The origins of all messages that were sent so far.
#[derive(Clone, Debug, Default)]
pub(in crate::run) struct Origins {
    step: usize,
    in_step: BTreeMap<(NodeId, NodeId, String), u64>,
    names: BTreeMap<Origin, MessageName>,
    /// For each timer with a value in its name, such as `doubt(t1.3)`, the steps that have set it.
    set_in: Lookup<(NodeId, String), Vec<Origin>>,
    timers: Lookup<Origin, String>,
}

impl Origins {
    pub fn begin_step(&mut self, step: usize) {
        self.step = step;
        self.in_step.clear();
    }

    pub fn sent(&mut self, from: NodeId, to: NodeId, name: &MessageName) {
        let number = self.in_step.entry((from, to, name.kind.clone())).or_default();
        *number += 1;
        let origin = Origin { step: self.step, from, to, kind: name.kind.clone(), number: *number };
        self.names.insert(origin, name.clone());
    }

    pub fn set(&mut self, node: NodeId, timer: &str) {
        let Some((kind, _)) = timer.split_once(|c: char| !c.is_alphanumeric()) else { return };
        let kind = format!("timer {kind}");
        let number = self.in_step.entry((node, node, kind.clone())).or_default();
        *number += 1;
        let origin = Origin { step: self.step, from: node, to: node, kind, number: *number };
        self.set_in.entry((node, timer.to_owned())).or_default().push(origin.clone());
        self.timers.insert(origin, timer.to_owned());
    }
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
        let message = |(origin, name): (Origin, MessageName)| ((origin.from, origin.to, name), origin);
        let messages: Lookup<_, _> = origins.names.into_iter().map(message).collect();
        for unit in &mut steps.units {
            unit.origin = match &steps.script.lines[unit.line].what {
                ScheduleStep::Deliver(from, to, name) | ScheduleStep::Drop(from, to, name) => {
                    messages.get(&(*from, *to, name.clone())).cloned()
                }
                ScheduleStep::Fire(node, timer) => {
                    let set = origins.set_in.get(&(*node, timer.clone())).map_or(&[][..], Vec::as_slice);
                    set.iter().rfind(|origin| origin.step <= unit.line).cloned()
                }
                _ => None,
            };
        }
        steps.keeps_time = reads_clock;
        steps
    }

    /// Returns the number of steps.
    pub fn count(&self) -> usize {
        self.units.len()
    }

    /// Returns groups of steps that belong together, with the largest group first.
    pub fn groups(&self) -> Vec<Vec<usize>> {
        let mut groups: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (index, unit) in self.units.iter().enumerate() {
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
    pub fn play(&self, kept: &[usize], record: bool, blueprint: Blueprint) -> (AnyOutcome, Vec<usize>) {
        let mut steps = Vec::with_capacity(kept.len());
        let outcome = play_with(&self.script, record, blueprint, &mut |run| {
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
                if self.play_unit(&self.units[*index], run) {
                    steps.push(*index);
                }
            }
            Ok(())
        });
        (outcome, steps)
    }

    /// Plays a step. Returns whether it was possible.
    fn play_unit(&self, unit: &Unit, run: &mut ScriptedRun) -> bool {
        if let Some(origins) = &mut run.transport.origins {
            origins.begin_step(unit.line + 1);
        }
        if self.keeps_time {
            run.cluster.now = run.cluster.now.max(unit.at);
        }
        choose(&self.script.lines[unit.choices.clone()], &mut run.cluster);
        let what = &self.script.lines[unit.line].what;
        let renamed = match (what, &unit.origin, &run.transport.origins) {
            (ScheduleStep::Deliver(from, to, _), Some(origin), Some(origins)) => {
                origins.names.get(origin).map(|name| ScheduleStep::Deliver(*from, *to, name.clone()))
            }
            (ScheduleStep::Drop(from, to, _), Some(origin), Some(origins)) => {
                origins.names.get(origin).map(|name| ScheduleStep::Drop(*from, *to, name.clone()))
            }
            (ScheduleStep::Fire(node, timer), Some(origin), Some(origins)) => {
                let timer = origins.timers.get(origin).unwrap_or(timer);
                Some(ScheduleStep::Fire(*node, timer.clone()))
            }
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

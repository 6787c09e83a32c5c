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
use crate::run::schedule::{Line, ScheduleStep};
use crate::run::scripted::{Calm, Needs, Origin, Origins, Script, ScriptedRun, play_with};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Choices, Nanos, NodeId, RequestId, SortedSet};
use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

/// How a part of a schedule is played.
#[derive(Clone, Copy, Debug, Default)]
pub struct Playing {
    /// Whether to record a trace.
    pub record: bool,
    /// Whether a step whose message was never sent delivers an earlier one of the same kind instead. Shorter runs then
    /// become possible, but their steps are no longer those of the whole run.
    pub is_loose: bool,
    /// What follows the steps, to see whether the nodes recover from them.
    pub calm: Option<Calm>,
}

/// The number of requests in a calm. Nodes may need one to notice what is missing.
const LAST_REQUESTS: usize = 4;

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
    needs: Needs,
    units: Vec<Unit>,
    /// Whether the steps happen at their recorded times.
    keeps_time: bool,
}

impl AnySteps {
    /// Plays a script once to find its steps.
    pub fn of(script: Script<AnyOp>, blueprint: Blueprint) -> Self {
        let (needs, mut units, mut keeps_time) = (script.needs(), units(&script), false);
        play_with(&script, needs, false, blueprint, &mut |run| {
            run.transport.origins = Some(Origins::default());
            let played = run.play_all(&script);
            // After an impossible line, a node may still read its clock.
            let has_times = script.lines.iter().any(|line| line.at.is_some());
            keeps_time = run.transport.clock_was_read || (played.is_err() && has_times);
            units.iter_mut().for_each(|unit| unit.origin = origin_of(&script.lines[unit.line].what, unit.line, run));
            played
        });
        AnySteps { script, needs, units, keeps_time }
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
        groups.sort_by_key(|group| std::cmp::Reverse(group.len()));
        groups
    }

    /// Returns the outcome, and the indexes of the steps that took place.
    pub fn play(&self, kept: &[usize], playing: Playing, blueprint: Blueprint) -> (AnyOutcome, Vec<usize>) {
        let mut steps = Vec::with_capacity(kept.len());
        let outcome = play_with(&self.script, self.needs, playing.record, blueprint, &mut |run| {
            run.transport.origins = Some(Origins::default());
            run.transport.timers_are_free = !self.keeps_time;
            run.transport.undelivered = playing.calm.map(|_| VecDeque::new());
            let ahead = &self.script.lines[..self.script.choices_ahead()];
            choose(ahead, &mut run.cluster);
            for id in NodeId::all(self.script.nodes) {
                run.nodes.start(id, &mut run.cluster, &mut run.transport);
            }
            run.cluster.judge.watches.on_all_started();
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
            if let Some(calm) = playing.calm {
                run.wait_in(calm, self.last_requests(&steps));
            }
            Ok(())
        });
        (outcome, steps)
    }

    /// Returns the arrivals of the last requests to which none of the `played` steps refers, the last one first.
    fn last_requests(&self, played: &[usize]) -> Vec<&ScheduleStep<AnyOp>> {
        let used = SortedSet::from_iter(played.iter().filter_map(|step| self.request_of(*step)));
        let steps = self.units.iter().rev().map(|unit| &self.script.lines[unit.line].what);
        let is_new = |step: &&ScheduleStep<_>| matches!(step, ScheduleStep::Request(_, id, _) if !used.contains(id));
        steps.filter(is_new).take(LAST_REQUESTS).collect()
    }

    /// Plays a step. Returns whether it was possible.
    fn play_unit(&self, unit: &Unit, is_loose: bool, run: &mut ScriptedRun) -> bool {
        if self.keeps_time {
            run.cluster.now = run.cluster.now.max(unit.at);
        }
        let transport = &mut run.transport;
        origins(&mut transport.origins).begin_step(unit.line + 1);

        match (&self.script.lines[unit.line].what, unit.origin) {
            (what @ (ScheduleStep::Deliver(from, to, name) | ScheduleStep::Drop(from, to, name)), Some(origin)) => {
                let Some(channel) = transport.names.channel(*from, *to, &name.kind) else { return false };
                let found = origins(&mut transport.origins).find_message(channel, origin, is_loose);
                found.is_some_and(|number| match what {
                    ScheduleStep::Drop(..) => run.try_to_drop(channel, number),
                    _ => run.try_to_deliver(channel, number),
                })
            }
            (ScheduleStep::Fire(node, timer), origin) => {
                let made = origin.and_then(|origin| Some((transport.timer_kind(*node, timer)?, origin)));
                let found = made.and_then(|(kind, at)| origins(&mut transport.origins).find_timer(kind, at, is_loose));
                let timer = found.unwrap_or_else(|| transport.names.add(timer));
                run.try_to_fire(*node, timer)
            }
            // The sync may cover fewer records now.
            (ScheduleStep::Sync(node, _, lie), _) => run.play_step(&ScheduleStep::Sync(*node, None, *lie)).is_ok(),
            (what, _) => run.play_step(what).is_ok(),
        }
    }
}

fn origins(recorded: &mut Option<Origins>) -> &mut Origins {
    recorded.as_mut().expect("a part of a schedule records its origins")
}

/// Returns the origin of the message or the timer that a line names, in a run that has played the whole schedule.
fn origin_of(what: &ScheduleStep<AnyOp>, line: usize, ScriptedRun { transport, .. }: &ScriptedRun) -> Option<Origin> {
    let origins = transport.origins.as_ref()?;
    match what {
        ScheduleStep::Deliver(from, to, name) | ScheduleStep::Drop(from, to, name) => {
            origins.of_message(transport.names.channel(*from, *to, &name.kind)?, name.number, line)
        }
        ScheduleStep::Fire(node, timer) => {
            origins.of_timer(transport.timer_kind(*node, timer)?, transport.names.get(timer)?, line)
        }
        _ => None,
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

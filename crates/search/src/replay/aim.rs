//! Carries a failpoint over to another seed.
//!
//! With another seed its call comes at another time, and so must the faults that follow it. A *probe*, which is a run
//! without all of these, shows the calls.

use super::moves::{DISKS, forms};
use crate::hunt::{Calls, MILLISECOND, Name, in_millis};
use serde_json::json;
use splitbrain_core::node::failpoints::{FailpointAction, ObservedCall, Side, Strike};
use splitbrain_core::node::places::CallKind;
use splitbrain_core::node::{Nanos, Span, Stream};
use splitbrain_engine::faults::declared::{Failpoint, Fault, Kind, Target};
use splitbrain_scenario::ScenarioFile;

/// The number of calls on each side of the stored one that count as its neighbours.
const NEIGHBOURS: usize = 4;

/// The last failpoint of a stored failure.
pub struct Aim<'a> {
    file: &'a ScenarioFile,
    /// Its index among the faults.
    pub index: usize,
    failpoint: &'a Failpoint,
    /// The time at which it has struck.
    time: Nanos,
}

impl<'a> Aim<'a> {
    /// A failpoint that waits for a fact needs no help. `strike` is the recorded time, if there is one.
    pub fn of(file: &'a ScenarioFile, struck: Option<&[usize]>, strike: Option<Nanos>) -> Option<Self> {
        file.faults.iter().enumerate().rev().find_map(|(index, Fault { kind, timing, .. })| {
            let Kind::Failpoint(failpoint) = kind else { return None };
            let time = strike.or(timing.at.map(|at| at.max)).unwrap_or_default();
            let has_struck = struck.is_none_or(|struck| struck.contains(&index));
            (has_struck && timing.when.is_none() && timing.whenever.is_none()).then_some(Aim {
                file,
                index,
                failpoint,
                time,
            })
        })
    }

    /// Finds the time of its strike among those of a run.
    pub fn time_among(&self, strikes: &[Strike]) -> Option<Nanos> {
        let armed_at = self.file.faults[self.index].timing.at.map_or(Nanos::ZERO, |at| at.min);
        let own = strikes.iter().filter(|it| it.action == self.failpoint.does && self.fits(self.failpoint, &it.call));
        own.map(|strike| strike.call.time).find(|time| *time >= armed_at)
    }

    /// Returns the scenario of the probe. It is long enough for a call that comes later than the recorded one.
    pub fn probe(&self) -> ScenarioFile {
        let mut probe = self.file.clone();
        let mut indexes = 0..;
        probe.faults.retain(|_| indexes.next().is_some_and(|index| index != self.index && !self.is_follow_up(index)));
        probe.run.length = probe.run.length.max(self.time * 2);
        probe
    }

    /// Returns the scenario with its failpoint at a call of the stored place, at such calls after a stall, and at a
    /// neighbour. `timeout` is that of the servers.
    pub fn variants(&self, calls: &Calls, timeout: Nanos, draws: &mut Stream) -> Vec<ScenarioFile> {
        // An edit can rename the function, or replace the call.
        let [named, without_function, nearby, on_any_file] = forms(self.failpoint);
        let mut widening = [&named, &without_function, &nearby].into_iter().map(|form| self.matches(form, calls));
        let Some(anchors) = widening.find(|anchors| !anchors.is_empty()) else { return Vec::new() };
        let distance = |call: &usize| calls.all[*call].time.0.abs_diff(self.time.0);
        let nearest = anchors.iter().copied().min_by_key(distance).expect("there is one");
        let anchor = if draws.below(2) == 0 { nearest } else { calls.choose(&anchors, draws) };

        // Without functions, nothing tells which calls belong together.
        let mut related = self.matches(if nearby.function.is_some() { &nearby } else { &on_any_file }, calls);
        related.retain(|index| calls.all[*index].node == calls.all[anchor].node);
        let middle = related.partition_point(|index| *index < anchor);
        let first = middle.saturating_sub(NEIGHBOURS);
        let mut pick = |among: &[usize]| among.get(draws.below(among.len().max(1) as u64) as usize).copied();

        // A wrong fix can narrow a race to any degree, and a stall within it widens it again. What is left of the race
        // mostly lies just before the damage.
        let stalls = related[first..middle].split_last().map(|(last, earlier)| [Some(*last), pick(earlier)]);
        let neighbour = pick(&related[first..related.len().min(middle + NEIGHBOURS + 1)]).unwrap_or(anchor);

        let mut all = Vec::from_iter(stalls.into_iter().flatten().flatten().map(|stalled| {
            let length = length_of_stall(timeout, draws);
            let mut file = self.at_call(calls, anchor, self.failpoint.clone(), length);
            file.faults.push(stall(calls, stalled, any_side(draws)).lasting(length));
            file
        }));
        all.push(self.at_call(calls, nearest, self.failpoint.clone(), Nanos::ZERO));
        all.push(self.at_call(calls, neighbour, self.varied(draws), Nanos::ZERO));
        all
    }

    /// Returns the scenario with a kill in place of a harsher fault. A wrong fix may handle only the recorded one.
    pub fn with_kill(&self, calls: &Calls, draws: &mut Stream) -> Option<ScenarioFile> {
        if self.failpoint.does != FailpointAction::Error && !self.failpoint.does.is_power_failure() {
            return None;
        }
        let [named, without_function, ..] = forms(self.failpoint);
        let anchors =
            [named, without_function].iter().map(|form| self.matches(form, calls)).find(|it| !it.is_empty())?;

        let mut kill = self.failpoint.clone();
        (kill.does, kill.side, kill.choice) = (FailpointAction::Kill, any_side(draws), None);
        let mut file = self.at_call(calls, calls.choose(&anchors, draws), kill, Nanos::ZERO);

        // An error has no length, and may repeat.
        let fault = &mut file.faults[self.index];
        fault.timing.every = None;
        if fault.timing.length.is_none() {
            *fault = fault.clone().lasting(MILLISECOND);
        }
        Some(file)
    }

    /// Returns the failpoint on any side of its call, and with any loss.
    fn varied(&self, draws: &mut Stream) -> Failpoint {
        let mut varied = self.failpoint.clone();
        if varied.does != FailpointAction::Error {
            varied.side = any_side(draws);
        }
        if varied.does.is_power_failure() {
            varied.choice = DISKS.get(draws.below(2 * DISKS.len() as u64) as usize).copied().or(varied.choice);
        }
        varied
    }

    fn is_follow_up(&self, index: usize) -> bool {
        self.file.faults[index].timing.at.is_some_and(|at| index > self.index || at.min > self.time)
    }

    fn fits(&self, form: &Failpoint, call: &ObservedCall) -> bool {
        let name = Name { file: form.file.clone(), line: form.line.clone(), function: form.function.clone() };
        let is_watched = match self.file.faults[self.index].target {
            Some(Target::Node(node)) => node == call.node,
            Some(Target::Nodes(nodes)) => nodes.contains(&call.node),
            _ => true,
        };
        let is_its_kind = match (form.call, form.place) {
            (Some(kind), _) => kind == call.place.call,
            (None, place) => place.is_some() || call.place.call != CallKind::Read,
        };
        is_watched && is_its_kind && name.fits(call)
    }

    /// Returns the indexes of the calls that fit a form of the failpoint.
    fn matches(&self, form: &Failpoint, calls: &Calls) -> Vec<usize> {
        let fits = |call: &ObservedCall| calls.is_in_time(call) && self.fits(form, call);
        (0..calls.all.len()).filter(|index| fits(&calls.all[*index])).collect()
    }

    /// Moves the failpoint to one call, which comes `delay` later than in the probe. The faults that follow it keep
    /// their distance from it.
    fn at_call(&self, calls: &Calls, call: usize, mut moved: Failpoint, delay: Nanos) -> ScenarioFile {
        let point = calls.point(call);
        let Name { file, line, function } = Name::of(&calls.all[call].place);
        (moved.place, moved.call, moved.file, moved.line, moved.function) =
            (None, Some(point.call), file, line, function);

        let shifted = |time: Nanos| (time + in_millis(point.time) + delay).saturating_sub(in_millis(self.time));
        let selector =
            |it: &Failpoint| (it.does, it.place, it.call, it.file.clone(), it.line.clone(), it.function.clone());

        let mut file = self.file.clone();
        for (index, fault) in file.faults.iter_mut().enumerate() {
            if index == self.index {
                fault.target = fault.target.filter(|it| *it != Target::All).or(Some(point.node.into()));
                fault.timing.at = Some(point.armed_at.into());
                moved.skip = (point.skip > 0).then_some(point.skip);
            } else if self.is_follow_up(index) {
                fault.timing.at = fault.timing.at.map(|at| Span::new(shifted(at.min), shifted(at.max)));
            }

            // A failure can need the same fault on several nodes, so all of those move together.
            if let Kind::Failpoint(stored) = &mut fault.kind
                && selector(stored) == selector(self.failpoint)
            {
                let skip = if index == self.index { moved.skip } else { stored.skip };
                stored.clone_from(&moved);
                stored.skip = skip;
            }
        }

        // A script keeps its times.
        let least = if file.workload.script.is_some() { file.run.length } else { point.armed_at + MILLISECOND };
        file.run.length = shifted(file.run.length).max(least);
        if let Some(value) = file.config.get_mut("reads_from")
            && let Ok(time) = serde_json::from_value(value.clone())
        {
            *value = json!(shifted(time));
        }
        file
    }
}

/// Returns a scenario that has no failpoint to move with a stall at any place, which may widen a race there. Its damage
/// is most likely to last if it comes just before the last fault.
pub fn with_stall(file: &ScenarioFile, calls: &Calls, timeout: Nanos, draws: &mut Stream) -> Option<ScenarioFile> {
    let places = Vec::from_iter(calls.by_place(|call| calls.is_in_time(call)).into_values());
    let indexes = places.get(draws.below(places.len().max(1) as u64) as usize)?;
    let length = length_of_stall(timeout, draws);

    let last_fault = file.faults.iter().filter_map(|fault| Some(fault.timing.at?.min)).max().unwrap_or_default();
    let latest = indexes.iter().copied().rfind(|index| calls.all[*index].time + length < last_fault);
    let call = latest.filter(|_| draws.below(2) == 0).unwrap_or_else(|| calls.choose(indexes, draws));

    let mut file = file.clone();
    file.faults.push(stall(calls, call, any_side(draws)).lasting(length));
    Some(file)
}

fn length_of_stall(timeout: Nanos, draws: &mut Stream) -> Nanos {
    in_millis(draws.within(Span::new(Nanos(timeout.0 / 10), Nanos(timeout.0 / 2)))).max(MILLISECOND)
}

fn stall(calls: &Calls, call: usize, side: Side) -> Fault {
    failpoint_at(calls, call, Failpoint::new(FailpointAction::Stall).side(side))
}

pub fn failpoint_at(calls: &Calls, call: usize, failpoint: Failpoint) -> Fault {
    let (point, Name { file, line, function }) = (calls.point(call), Name::of(&calls.all[call].place));
    let mut failpoint = failpoint.call(point.call);
    (failpoint.file, failpoint.line, failpoint.function, failpoint.skip) =
        (file, line, function, (point.skip > 0).then_some(point.skip));
    failpoint.on(point.node).at(point.armed_at)
}

fn any_side(draws: &mut Stream) -> Side {
    [Side::Before, Side::After][draws.below(2) as usize]
}

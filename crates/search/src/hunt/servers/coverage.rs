//! What a hunt keeps of the thousands of calls in a run. Files of results store this, so its keys are fixed.

use super::corpus::{Corpus, Pair, Stake};
use super::crash_states::Restarts;
use super::disturbance::{Disturbance, PlannedStrike};
use super::faults::{Position, Sequel};
use super::mutation::Mutation;
use super::steps::Step;
use crate::hunt::cause::Cause;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Nanos, SortedMap};
use splitbrain_core::programs::failpoints::{FailpointAction, Milestone, Observed, Strike};
use splitbrain_core::programs::places::{CallKind, Place, PlaceId};
use std::sync::Arc;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Coverage {
    pub places: Vec<CoveredPlace>,
    #[serde(rename = "hits")]
    pub injections: Vec<Injection>,
    pub tried: Vec<Pair>,
    /// The pairs for which a disturbance has waited in vain.
    pub missed: Vec<Pair>,
    /// The number of threads that have stalled and gone on.
    pub stalls: u64,
    pub episodes: Vec<Vec<Step>>,
    pub restarts: Restarts,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    #[serde(skip_serializing_if = "Option::is_none", rename = "milder")]
    pub guilty: Option<Box<Guilty>>,
    /// Only an aimed hunt reads these, and it stores no results. See [`Nearby`](super::Nearby).
    #[serde(skip)]
    pub has_judged_aim: bool,
    #[serde(skip)]
    pub work: u64,
    #[serde(skip)]
    pub struck: Vec<usize>,
}

/// The run that a hunt reports for a failure. It has only the faults which that needs.
#[derive(Serialize, Deserialize)]
pub struct Guilty {
    /// Its plan, if the failure does not need that of the first run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub plan: Option<String>,
    pub mutation: Option<Mutation>,
    pub injections: Vec<Injection>,
}

#[derive(Serialize, Deserialize)]
pub struct CoveredPlace {
    pub place: PlaceId,
    /// `None` if all its calls came after an error or after the faults.
    #[serde(rename = "moments")]
    pub reach: Option<Reach>,
    /// Its description, unless an earlier run has had it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub about: Option<String>,
    #[serde(skip)]
    pub details: Option<Arc<Place>>,
}

#[derive(Serialize, Deserialize)]
pub struct Reach {
    pub own: Own,
    #[serde(default)]
    pub stake: Stake,
    /// The shortest episode that has led to it with that stake. `None` if the run has other faults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub steps: Option<Vec<Step>>,
}

#[derive(Serialize, Deserialize)]
pub struct Own {
    pub call: CallKind,
}

/// A fault that a failpoint has injected.
#[derive(Serialize, Deserialize)]
pub struct Injection {
    pub place: PlaceId,
    #[serde(rename = "blow")]
    pub action: FailpointAction,
    pub text: String,
}

/// The calls of a run, with what lies around them.
pub struct Calls<'a> {
    pub observed: &'a Observed,
    pub disturbances: &'a [Disturbance],
    /// The time up to which a further failpoint would be fair, and would strike.
    pub end: Nanos,
}

impl Calls<'_> {
    pub fn first_write(&self) -> Option<Nanos> {
        self.observed.landmarks.iter().find(|it| it.event == Milestone::Acknowledges).map(|it| it.time)
    }

    /// Returns the indexes of the calls at which a failpoint may strike. After an error, a server may fail in ways that
    /// nobody would call a bug, until it starts again.
    pub fn open_to_strikes(&self) -> impl Iterator<Item = usize> {
        let Observed { calls, strikes, landmarks, .. } = self.observed;
        let until_start = |Strike { call, .. }: &Strike| {
            let start = landmarks
                .iter()
                .find(|it| (it.node, it.event) == (call.node, Milestone::Starts) && it.time > call.time);
            (call.node, call.time..start.map_or(self.end, |start| start.time))
        };
        let spoilt = Vec::from_iter(strikes.iter().filter(|it| it.action == FailpointAction::Error).map(until_start));
        let is_spoilt = move |index: usize| {
            spoilt.iter().any(|(node, time)| *node == calls[index].node && time.contains(&calls[index].time))
        };
        (0..calls.len()).filter(move |index| calls[*index].time < self.end && !is_spoilt(*index))
    }

    /// Returns the index of the last disturbance that has begun before a call.
    pub fn disturbance_of(&self, index: usize) -> Option<usize> {
        self.disturbances
            .partition_point(|disturbance| disturbance.time.start <= self.observed.calls[index].time)
            .checked_sub(1)
    }

    /// Returns the steps that have led to a call. A recovery can go on for a `timeout` after its disturbance.
    fn way_to(&self, index: usize, timeout: Nanos) -> Vec<Step> {
        let Some(disturbance) = self.disturbance_of(index) else { return Vec::new() };
        let own = self.disturbances[disturbance].way_to(index);
        match disturbance.checked_sub(1).map(|previous| &self.disturbances[previous]) {
            Some(previous) if own.is_empty() && self.observed.calls[index].time < previous.time.end + timeout => {
                previous.way_to(index)
            }
            _ => own,
        }
    }
}

impl Coverage {
    /// `timeout` is that of the servers. It is `None` if the run has faults besides those of its disturbances.
    pub(super) fn of(calls: &Calls, timeout: Option<Nanos>, known: &Corpus) -> Coverage {
        let (Calls { observed, disturbances, .. }, first_write) = (calls, calls.first_write());
        let mut places = SortedMap::new();
        for place in observed.calls.iter().map(|call| &call.place) {
            let about = || known.places.get(&place.id).is_none_or(|it| !it.is_seen()).then(|| place.to_string());
            let new = || CoveredPlace { place: place.id, reach: None, about: about(), details: Some(place.clone()) };
            places.entry(place.id).or_insert_with(new);
        }

        for index in calls.open_to_strikes() {
            let call = &observed.calls[index];
            let stake = if first_write.is_some_and(|time| time < call.time) { Stake::Data } else { Stake::Nothing };
            let steps = timeout.map(|timeout| calls.way_to(index, timeout));
            let rank = |stake, steps: &Option<Vec<Step>>| (std::cmp::Reverse(stake), steps.as_ref().map(Vec::len));

            let reach = &mut places.get_mut(&call.place.id).expect("it has been added").reach;
            if reach.as_ref().is_none_or(|known| rank(stake, &steps) < rank(known.stake, &known.steps)) {
                *reach = Some(Reach { own: Own { call: call.place.call }, stake, steps });
            }
        }

        // The ID of a place can have changed since its strike: see `names`.
        let strikes = disturbances.iter().flat_map(|disturbance| &disturbance.strikes);
        // A call may outlast the faults. A strike that waits for a later call ends with a restart anyway.
        let has_struck = |PlannedStrike { call, fault, .. }: &&PlannedStrike| {
            let is_own = |it: &Strike| it.call.node == call.node && (call.time..calls.end).contains(&it.call.time);
            !matches!(fault.position, Position::Before | Position::After) || observed.strikes.iter().any(is_own)
        };
        let tried = strikes
            .clone()
            .filter(has_struck)
            .filter_map(|it| Some(Pair { place: observed.calls.get(it.index)?.place.id, ..it.pair? }));
        let stalls =
            strikes.filter(|it| it.fault.action == FailpointAction::Stall && it.fault.sequel != Sequel::PromptLoss);
        Coverage {
            places: places.into_values().collect(),
            injections: observed.strikes.iter().filter(|it| it.call.time < calls.end).map(injection).collect(),
            tried: tried.collect(),
            missed: disturbances.iter().filter_map(|disturbance| disturbance.missed).collect(),
            stalls: stalls.count() as u64,
            episodes: disturbances
                .iter()
                .map(|disturbance| disturbance.steps.clone())
                .filter(|steps| !steps.is_empty())
                .collect(),
            ..Coverage::default()
        }
    }

    /// Describes each injection of the run that is reported. Errors that keep coming at a place share a line.
    pub fn strikes(&self) -> Vec<String> {
        let injections = self.guilty.as_ref().map_or(&self.injections, |guilty| &guilty.injections);
        let errors_at = |place| {
            let all = injections.iter().enumerate();
            all.filter(move |(_, it)| it.action == FailpointAction::Error && it.place == place).map(|(index, _)| index)
        };
        let line = |(index, it): (usize, &Injection)| match errors_at(it.place).count() {
            count @ 2.. if it.action == FailpointAction::Error => {
                (errors_at(it.place).next() == Some(index)).then(|| format!("{}, {count} times in all", it.text))
            }
            _ => Some(it.text.clone()),
        };
        injections.iter().enumerate().filter_map(line).collect()
    }
}

pub(super) fn injection(strike: &Strike) -> Injection {
    let text = format!("{} at {}: {}", strike.call.node, strike.call.time.rounded(), strike.describe());
    Injection { place: strike.call.place.id, action: strike.action, text }
}

//! What a hunt keeps of the thousands of calls in a run: for each place, a few points at which a branch can inject a
//! fault. Files of results store this, so its keys are fixed.

use super::calls::{Calls, Stake};
use super::corpus::CoverageEntry;
use super::crash_states::Restarts;
use super::mutation::Mutation;
use crate::hunt::cause::Cause;
use crate::hunt::job::Job;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::failpoints::{FailpointAction, Observed, ObservedCall, Strike, has_callers};
use splitbrain_core::node::places::{CallKind, Place, PlaceId, matches_pattern};
use splitbrain_core::node::{Nanos, NodeId, SortedMap, Stream};

/// A run with this many injections gets no further one. Few failures need more: see `steps`.
const DEPTH_MAX: usize = 3;

#[derive(Default, Serialize, Deserialize)]
pub struct Coverage {
    pub first_answer: Option<Nanos>,
    pub places: Vec<CoveredPlace>,
    #[serde(rename = "hits")]
    pub injections: Vec<Injection>,
    /// Whether a failpoint that the hunt has added has not struck.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_missed: bool,
    /// The usual time between two acknowledged writes.
    #[serde(default)]
    pub pace: Option<Nanos>,
    #[serde(default)]
    pub restarts: Restarts,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub milder: Option<Box<Milder>>,
}

/// A run that fails with kills in the place of power failures. The hunt reports it instead, because a power failure
/// could show another bug once this one is fixed.
#[derive(Serialize, Deserialize)]
pub struct Milder {
    pub mutation: Option<Mutation>,
    pub injections: Vec<Injection>,
}

#[derive(Serialize, Deserialize)]
pub struct CoveredPlace {
    pub place: PlaceId,
    /// `None` if all its calls were in the prefix of a branch, or after the faults.
    #[serde(rename = "moments")]
    pub points: Option<InjectionPoints>,
    /// Its description, unless an earlier run has had it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub about: Option<String>,
}

/// One call at a place, and two that follow on its node.
#[derive(Clone, Serialize, Deserialize)]
pub struct InjectionPoints {
    pub own: InjectionPoint,
    /// The first sync from then on.
    pub sync: Option<InjectionPoint>,
    pub later: Option<InjectionPoint>,
    /// The time of its node's next call at the same place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub again: Option<Nanos>,
    #[serde(default)]
    pub stake: Stake,
    /// Whether the place has had a call for at least every second write.
    #[serde(default)]
    pub is_busy: bool,
    /// The operation and the action that have preceded the call.
    #[serde(default)]
    pub after: String,
    /// If no node leads, the one that coordinates the write of `answered`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leader: Option<NodeId>,
    /// When the first of the writes that were open at the call has succeeded for its client.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<Nanos>,
    /// Whether no other write was open at any moment of that one. Otherwise its loss may look like another order.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_sole_write: bool,
}

/// A call, as a failpoint finds it again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InjectionPoint {
    pub place: PlaceId,
    pub call: CallKind,
    pub node: NodeId,
    pub time: Nanos,
    pub armed_at: Nanos,
    pub skip: u32,
    /// How long a sync can take in its run.
    #[serde(default)]
    pub sync_max: Nanos,
    /// The results of earlier releases lack this, and count the calls with the ID of the place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Name>,
}

/// What a failpoint says about its place. Unlike an ID, it survives changes of the program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Name {
    pub file: Option<String>,
    pub line: Option<String>,
    pub function: Option<String>,
}

impl Name {
    pub fn of(place: &Place) -> Name {
        // The characters with a meaning in patterns stand for any one.
        let file = place.subject.replace(['[', ']', '{', '}', '!', '\\'], "?").replace("**", "*");
        let words = place.subject.trim_matches('"');
        Name {
            file: (place.call.is_on_disk() && file != ".").then_some(file),
            line: (place.call == CallKind::Log && !words.is_empty()).then(|| words.to_owned()),
            function: place.function.clone(),
        }
    }

    pub fn fits(&self, ObservedCall { place, path, .. }: &ObservedCall) -> bool {
        self.file.as_ref().is_none_or(|file| path.as_ref().is_some_and(|path| matches_pattern(file, path)))
            && self.line.as_ref().is_none_or(|line| place.subject.contains(line))
            && self.function.as_ref().is_none_or(|function| has_callers(function, &place.functions))
    }
}

/// A fault that a failpoint has injected.
#[derive(Serialize, Deserialize)]
pub struct Injection {
    pub place: PlaceId,
    #[serde(rename = "blow")]
    pub action: FailpointAction,
    pub text: String,
}

impl Coverage {
    /// Samples the calls of a run.
    pub(super) fn of(
        job: &Job,
        (calls, Observed { strikes, .. }): (&Calls, &Observed),
        known: &SortedMap<PlaceId, CoverageEntry>,
        draws: &mut Stream,
    ) -> Coverage {
        let mut places = Vec::new();
        for (place, mut indexes) in calls.by_place(|_| true) {
            let about = (!known.contains_key(&place)).then(|| calls.all[indexes[0]].place.to_string());

            // The parent of a branch has covered its prefix.
            let is_own = |time: Nanos| job.prefix().is_none_or(|prefix| time > prefix);
            indexes.retain(|index| calls.is_in_time(&calls.all[*index]) && is_own(calls.all[*index].time));
            let points = (!indexes.is_empty()).then(|| calls.points_among(&indexes, draws));
            places.push(CoveredPlace { place, points, about });
        }

        Coverage {
            first_answer: calls.first_answer,
            places,
            injections: strikes.iter().map(injection).collect(),
            pace: calls.pace(),
            ..Coverage::default()
        }
    }

    /// Describes each injection of the run that is reported. Errors that keep coming at a place share a line.
    pub fn strikes(&self) -> Vec<String> {
        let injections = self.milder.as_ref().map_or(&self.injections, |milder| &milder.injections);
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

    /// After an error, a server may fail in ways that nobody would call a bug. A failpoint that has missed would strike
    /// in a longer run, and take the call of the next one.
    pub(super) fn allows_injection(&self) -> bool {
        let has_error = self.injections.iter().any(|it| it.action == FailpointAction::Error);
        self.injections.len() < DEPTH_MAX && !has_error && !self.has_missed
    }
}

pub(super) fn injection(strike: &Strike) -> Injection {
    let text = format!("{} at {}: {}", strike.call.node, strike.call.time.rounded(), strike.describe());
    Injection { place: strike.call.place.id, action: strike.action, text }
}

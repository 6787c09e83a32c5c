//! The places around a stored failure, at which `replay` tries its pairs first.
//!
//! A fix can rename, add and remove calls. But one that only makes the faulty code rarer also lets calls vanish. So
//! each place of the failing run must be reached again, or have something that takes its place.

use super::blame::site_of;
use super::cluster::Cluster;
use super::corpus::{Corpus, Stake};
use super::faults::Class;
use crate::hunt::Cause;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Nanos;
use splitbrain_core::programs::failpoints::{CALLED_BY, Milestone, Observed};
use splitbrain_core::programs::places::{CallKind, Place, matches_pattern};
use splitbrain_engine::faults::declared::Failpoint;

/// What survives an edit of a place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StoredPlace {
    call: CallKind,
    subject: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    function: Option<String>,
    /// The number of writes that were acknowledged before its first call.
    after: u32,
    role: Role,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Role {
    /// It may be a consequence of the failure.
    Seen,
    /// The run has reached it on its way to the failure.
    Needed,
    /// The failure needs a strike there, or the loss of its file.
    Guilty,
}

impl StoredPlace {
    /// Returns the places of a run that has a failure.
    pub fn all(observed: &Observed, cause: Option<&Cause>) -> Vec<StoredPlace> {
        let writes = Vec::from_iter(observed.landmarks.iter().filter(|it| it.event == Milestone::Acknowledges));
        let is_site = |place: &Place| cause.is_none_or(|cause| cause.site == Some(site_of(place)));
        let is_lost = |path| cause.is_some_and(|cause| cause.files.iter().any(|file| matches_pattern(file, path)));
        let first_call = observed.calls.first().map_or(Nanos::ZERO, |call| call.time);
        let last_start = observed.landmarks.iter().rfind(|it| it.event == Milestone::Starts && it.time > first_call);

        let mut all: Vec<StoredPlace> = Vec::new();
        for call in &observed.calls {
            let after = writes.partition_point(|write| write.time < call.time) as u32;
            let index = all.iter().position(|known| known.is(&call.place));
            let is_struck = observed.strikes.iter().any(|it| it.call.place.id == call.place.id);

            // A single line of the log may be the complaint about the bug, which a fix removes.
            let is_remark = call.place.call == CallKind::Log && index.is_none();
            let role = match call.path() {
                _ if is_struck && is_site(&call.place) => Role::Guilty,
                _ if last_start.is_some_and(|start| call.time >= start.time) || is_remark => Role::Seen,
                Some(path) if is_lost(path) && Class::of(call.place.call).changes_disk() => Role::Guilty,
                _ => Role::Needed,
            };
            match index {
                Some(index) => all[index].role = all[index].role.max(role),
                None => all.push(StoredPlace { after, role, ..StoredPlace::of(&call.place) }),
            }
        }
        all
    }

    fn of(Place { call, subject, function, .. }: &Place) -> StoredPlace {
        StoredPlace { call: *call, subject: subject.clone(), function: function.clone(), after: 0, role: Role::Guilty }
    }

    /// Returns the place that a failpoint names. That is all that a scenario, or a file of an earlier release, knows.
    pub fn of_failpoint(failpoint: &Failpoint) -> Option<StoredPlace> {
        let subject = failpoint.file.clone().or(failpoint.line.as_ref().map(|line| format!("\"{line}\"")));
        let (call, function) = (failpoint.call?, failpoint.function.clone());
        let is_named = subject.is_some() || function.is_some();
        is_named.then(|| StoredPlace {
            call,
            subject: subject.unwrap_or_default(),
            function,
            after: 1,
            role: Role::Guilty,
        })
    }

    fn is(&self, place: &Place) -> bool {
        self.call == place.call && self.has_subject_of(place) && self.function == place.function
    }

    /// A failpoint can have a pattern, a part of a line, or nothing.
    fn has_subject_of(&self, place: &Place) -> bool {
        match (self.call.is_on_disk(), place.call.is_on_disk()) {
            _ if self.subject.is_empty() || self.subject == place.subject => true,
            (true, true) => {
                !self.subject.contains('/')
                    && matches_pattern(&self.subject, &place.subject)
                    && self.subject.contains(char::is_alphabetic)
            }
            _ => false,
        }
    }

    /// Returns whether a place has its file, or its innermost function.
    fn is_next_to(&self, place: &Place) -> bool {
        let innermost = |function: &'_ str| function.split(CALLED_BY).next().map(str::to_owned);
        let is_in_function = self
            .function
            .as_deref()
            .is_some_and(|own| Some(innermost(own)) == place.function.as_deref().map(innermost));
        is_in_function || !self.subject.is_empty() && self.subject != "." && self.has_subject_of(place)
    }

    fn describe(&self) -> String {
        let function = self.function.as_ref().map_or(String::new(), |function| format!(" in {function}"));
        format!("{} {}", self.call.word(), self.subject).trim_end().to_owned() + &function
    }
}

/// The places of a stored failure, and those that an edit has added to its run.
pub struct Focus {
    stored: Vec<StoredPlace>,
    /// The guilty and the added ones. If none is guilty, every place is near.
    centres: Vec<StoredPlace>,
}

/// What a hunt has done near a stored failure.
#[derive(Clone, Debug, Default)]
pub struct Nearby {
    /// The places of the failing run that no run has reached again.
    pub unreached: Vec<String>,
    /// The places near the failure.
    pub places: Vec<String>,
    /// The number of their pairs.
    pub pairs: usize,
    /// The number of those that have been tried.
    pub pairs_tried: usize,
    /// Whether the hunt has had the least number of seeds, or a few long ones.
    pub is_long_enough: bool,
    /// Whether the stored check has had something to judge.
    pub(crate) has_judged: bool,
    /// The indexes of the stored faults that have had an effect.
    pub(crate) struck: Vec<usize>,
    /// The number of tries that each of them has had at least.
    pub(super) rounds: u16,
}

impl Focus {
    /// `today` is the stored run with today's programs.
    pub fn new(stored: Vec<StoredPlace>, today: &Observed) -> Focus {
        let mut centres = Vec::from_iter(stored.iter().filter(|it| it.role == Role::Guilty).cloned());
        if !centres.is_empty() && stored.iter().any(|it| it.role != Role::Guilty) {
            let changes = today.calls.iter().map(|call| &call.place).filter(|it| Class::of(it.call).changes_disk());
            for place in changes.filter(|place| stored.iter().all(|known| !known.is(place))) {
                centres.extend(centres.iter().all(|known| !known.is(place)).then(|| StoredPlace::of(place)));
            }
        }
        Focus { stored, centres }
    }

    /// Returns whether no place is guilty.
    pub(super) fn is_anywhere(&self) -> bool {
        self.centres.is_empty()
    }

    pub(super) fn is_near(&self, place: &Place) -> bool {
        self.is_anywhere() && place.call != CallKind::Log || self.centres.iter().any(|it| it.is_next_to(place))
    }

    /// Returns whether the failure has come before any write.
    pub(super) fn is_in_first_start(&self) -> bool {
        self.stored.iter().all(|it| it.role == Role::Seen || it.after == 0)
            && self.stored.iter().any(|it| it.role == Role::Guilty)
    }

    pub(super) fn assess(&self, corpus: &Corpus, cluster: &Cluster, before: Nearby) -> Nearby {
        let reached = Vec::from_iter(corpus.seen().filter_map(|state| state.details.as_deref()));
        let needed = self.stored.iter().filter(|it| it.role >= Role::Needed);
        let mut unreached = Vec::from_iter(needed.filter(|it| !self.is_reached(it, &reached)));
        unreached.sort_by_key(|it| it.role != Role::Guilty);

        let has_data = corpus.seen().any(|state| state.stake == Stake::Data) && !self.is_in_first_start();
        let open = corpus.seen().filter(|state| state.call.is_some() && (state.stake == Stake::Data || !has_data));
        let near = open.filter(|state| state.details.as_ref().is_some_and(|place| self.is_near(place)));
        let strikes = Vec::from_iter(near.clone().flat_map(|state| state.strikes(cluster)));
        Nearby {
            unreached: unreached.into_iter().map(StoredPlace::describe).collect(),
            places: near.map(|state| state.about.clone()).collect(),
            pairs: strikes.len(),
            pairs_tried: strikes.iter().filter(|count| **count > 0).count(),
            rounds: strikes.into_iter().min().unwrap_or(u16::MAX),
            ..before
        }
    }

    /// Returns whether the code of a stored place has run, as far as the calls of the changed program can tell.
    fn is_reached(&self, own: &StoredPlace, reached: &[&Place]) -> bool {
        let has_vanished = |it: &&StoredPlace| reached.iter().all(|place| !it.is(place));
        let is_new = |place: &Place| self.stored.iter().all(|known| !known.is(place));
        let is_heir_of =
            |place: &Place, it: &StoredPlace| is_new(place) && it.call == place.call && it.has_subject_of(place);

        reached.iter().any(|place| {
            // Its function has another name, or other callers.
            let is_renamed = is_heir_of(place, own);
            // The fix has replaced the call. A place that only continues another one does not show that.
            let is_heir = self.stored.iter().filter(has_vanished).any(|it| is_heir_of(place, it));
            let is_replacement = is_new(place) && !is_heir && own.is_next_to(place) && place.call != CallKind::Read;
            // The fix has removed it, and a call remains that began with it, or with the only write before it.
            let came_with_it = |it: &StoredPlace| it.function == own.function && it.after.max(1) == own.after.max(1);
            let is_removed = self.stored.iter().any(|it| it.is(place) && came_with_it(it));
            own.is(place) || is_renamed || is_replacement || is_removed
        })
    }
}

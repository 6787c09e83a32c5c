//! All places that a hunt has seen, with ways to reach them again. Rare places that have had few tries come first.

use super::episodes::Episode;
use super::pick;
use super::sighting::{Moments, Seen, Sighting};
use crate::hunt::job::Job;
use crate::hunt::{PlaceCount, choose, rarity};
use splitbrain_core::node::Stream;
use splitbrain_core::node::failpoints::FailpointAction;
use splitbrain_core::node::places::{CallKind, PlaceId};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// The number of recent runs that each place remembers.
const LEADS_MAX: usize = 8;
/// A run with this many strikes gets no further one.
const DEPTH_MAX: usize = 3;

#[derive(Default)]
pub struct Atlas {
    places: BTreeMap<PlaceId, Entry>,
    hit: BTreeSet<PlaceId>,
    branches: u64,
}

#[derive(Default)]
struct Entry {
    /// The number of runs that have reached it, not counting the prefixes of branches.
    runs: u64,
    tries: u64,
    leads: VecDeque<Lead>,
    /// Whether any run has reached it after the start-up.
    is_in_service: bool,
    /// Whether a branch has been extended for it.
    is_pursued: bool,
    /// The fewest episodes with which a short run has done so, and the number of such runs.
    episodes: Vec<Episode>,
    short_runs: u64,
}

/// A run that passes a place.
#[derive(Clone)]
pub struct Lead {
    pub run: Arc<Job>,
    pub moments: Moments,
}

/// Servers have hundreds of places that log and few that rename, so each class gets a fixed share of the tries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Class {
    /// Changes a name or a size.
    Metadata,
    Sync,
    Write,
    Log,
    Send,
}

const SHARES: [Class; 8] = {
    use Class::{Log, Metadata, Send, Sync, Write};
    [Metadata, Metadata, Sync, Sync, Sync, Write, Log, Send]
};

impl Class {
    pub fn of(call: CallKind) -> Class {
        match call {
            CallKind::Create | CallKind::Rename | CallKind::Remove | CallKind::Resize => Class::Metadata,
            CallKind::Sync => Class::Sync,
            CallKind::Write => Class::Write,
            CallKind::Log => Class::Log,
            CallKind::Send => Class::Send,
        }
    }
}

impl Entry {
    fn class(&self) -> Option<Class> {
        Some(Class::of(self.leads.front()?.moments.own.call))
    }

    /// Rarity counts only with its root, because the places of every request have bugs too.
    fn weight(&self) -> u64 {
        let worth = if self.is_in_service { 1 << 20 } else { 1 << 16 };
        1 + worth * rarity(self.runs).isqrt() / (1 + self.tries).pow(2)
    }

    /// The prefix is most of the cost, so the shorter of two wins.
    fn lead(&self, draws: &mut Stream) -> &Lead {
        let [one, other] = [(); 2].map(|()| &self.leads[draws.below(self.leads.len() as u64) as usize]);
        std::cmp::min_by_key(one, other, |lead| lead.moments.own.time)
    }
}

fn allows_strike(sighting: &Sighting) -> bool {
    // Linux forgets a failed sync, and hardly any server promises to survive a later power failure.
    sighting.hits.len() < DEPTH_MAX && sighting.hits.iter().all(|hit| hit.action != FailpointAction::Error)
}

impl Atlas {
    pub fn count(&self) -> PlaceCount {
        PlaceCount { seen: self.places.len(), hit: self.hit.len(), branches: self.branches }
    }

    pub fn add(&mut self, job: &Job, sighting: &Sighting, has_passed: bool) {
        self.hit.extend(sighting.hits.iter().map(|hit| hit.place));
        self.branches += u64::from(job.edit.as_ref().is_some_and(|edit| edit.prefix.is_some()));

        let can_branch = has_passed && allows_strike(sighting);
        let run = Arc::new(job.clone());
        for Seen { place, moments } in &sighting.places {
            let entry = self.places.entry(*place).or_default();
            let Some(moments) = *moments else { continue };
            entry.runs += 1;

            let is_in_service = sighting.first_answer.is_some_and(|answer| answer <= moments.own.time);
            if can_branch && (is_in_service || !entry.is_in_service) {
                entry.leads.truncate(if is_in_service == entry.is_in_service { LEADS_MAX - 1 } else { 0 });
                entry.leads.push_front(Lead { run: run.clone(), moments });
                entry.is_in_service = is_in_service;
            }
            if let Some(edit) = job.edit.as_ref().filter(|edit| is_in_service && edit.prefix.is_none()) {
                if entry.short_runs == 0 || edit.episodes.len() <= entry.episodes.len() {
                    entry.episodes.clone_from(&edit.episodes);
                }
                entry.short_runs += 1;
            }
        }
    }

    /// Returns whether a run should be longer, because it has places that all runs have reached only after their
    /// faults. Each place counts once.
    pub fn pursue(&mut self, sighting: &Sighting) -> bool {
        let mut is_worthwhile = false;
        for Seen { place, .. } in sighting.places.iter().filter(|_| allows_strike(sighting)) {
            if let Some(entry) = self.places.get_mut(place).filter(|entry| entry.leads.is_empty()) {
                is_worthwhile |= !std::mem::replace(&mut entry.is_pursued, true);
            }
        }
        is_worthwhile
    }

    /// Chooses a place for a branch. Returns a run that passes it, and the number of its earlier tries.
    pub fn next_try(&mut self, draws: &mut Stream) -> Option<(&Lead, u64)> {
        let exists = |class: &Class| self.places.values().any(|entry| entry.class() == Some(*class));
        let classes: Vec<Class> = SHARES.into_iter().filter(exists).collect();
        let class = (!classes.is_empty()).then(|| pick(&classes, draws))?;

        let entry = self.choose(|entry| if entry.class() == Some(class) { entry.weight() } else { 0 }, draws)?;
        entry.tries += 1;
        Some((entry.lead(draws), entry.tries - 1))
    }

    /// Chooses episodes that have made a server do something rare to its files, such as installing a snapshot.
    pub fn rare_episodes(&mut self, draws: &mut Stream) -> Option<Vec<Episode>> {
        let counts =
            |entry: &Entry| !entry.episodes.is_empty() && matches!(entry.class(), Some(Class::Metadata | Class::Sync));
        let entry = self.choose(|entry| if counts(entry) { rarity(entry.short_runs) } else { 0 }, draws)?;
        Some(entry.episodes.clone())
    }

    fn choose(&mut self, weight: impl Fn(&Entry) -> u64, draws: &mut Stream) -> Option<&mut Entry> {
        let weights: Vec<u64> = self.places.values().map(weight).collect();
        let chosen = weights.iter().any(|weight| *weight > 0).then(|| choose(&weights, draws))?;
        self.places.values_mut().nth(chosen)
    }
}

//! All places that a hunt has seen, with ways to reach them again. Rare places that have had few tries come first.

use super::pick;
use super::sighting::{Moment, Seen, Sighting};
use crate::hunt::job::Job;
use crate::hunt::{choose, rarity};
use splitbrain_core::node::Stream;
use splitbrain_core::node::failpoints::Blow;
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
    /// The places at which a power failure has met unsynced changes.
    crashed: BTreeSet<PlaceId>,
}

#[derive(Default)]
struct Entry {
    /// The number of runs that have reached it, not counting the prefixes of branches.
    runs: u64,
    tries: u64,
    leads: VecDeque<Lead>,
    /// Whether any run has reached it after the start-up.
    is_in_service: bool,
}

/// A run that passes a place.
pub struct Lead {
    pub run: Arc<Job>,
    pub moments: Vec<Moment>,
}

/// Servers have far more places that log than others, so each class gets a fixed share of the tries.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Class {
    Disk,
    Log,
    Send,
}

const SHARES: [Class; 6] = [Class::Disk, Class::Disk, Class::Disk, Class::Disk, Class::Log, Class::Send];

impl Entry {
    fn class(&self) -> Option<Class> {
        Some(match self.leads.front()?.moments[0].call {
            CallKind::Log => Class::Log,
            CallKind::Send => Class::Send,
            _ => Class::Disk,
        })
    }

    fn weight(&self) -> u64 {
        let worth = if self.is_in_service { 1 << 16 } else { 1 << 13 };
        1 + worth * rarity(self.runs) / (1 + self.tries).pow(2)
    }
}

impl Atlas {
    pub fn seen(&self) -> usize {
        self.places.len()
    }

    pub fn hit(&self) -> usize {
        self.hit.len()
    }

    /// Returns whether the run has had the first power failure at its place that could lose something.
    pub fn add(&mut self, job: &Job, sighting: &Sighting, has_passed: bool) -> bool {
        self.hit.extend(sighting.hits.iter().map(|hit| hit.place));

        // Linux forgets a failed sync, and hardly any server promises to survive a later power failure.
        let has_error = sighting.hits.iter().any(|hit| hit.blow == Blow::Error);
        let can_branch = has_passed && !has_error && sighting.hits.len() < DEPTH_MAX;

        let run = Arc::new(job.clone());
        for Seen { place, moments } in &sighting.places {
            let entry = self.places.entry(*place).or_default();
            let Some(first) = moments.first() else { continue };
            entry.runs += 1;

            let is_in_service = sighting.first_answer.is_some_and(|answer| answer <= first.time);
            if can_branch && (is_in_service || !entry.is_in_service) {
                entry.leads.truncate(if is_in_service == entry.is_in_service { LEADS_MAX - 1 } else { 0 });
                entry.leads.push_front(Lead { run: run.clone(), moments: moments.clone() });
                entry.is_in_service = is_in_service;
            }
        }

        let last = sighting.hits.last().filter(|hit| hit.blow.is_power_failure() && sighting.unsynced > 0);
        last.is_some_and(|hit| self.crashed.insert(hit.place))
    }

    /// Chooses a place and a run that passes it, and counts the try.
    pub fn choose(&mut self, draws: &mut Stream) -> Option<&Lead> {
        let exists = |class: &Class| self.places.values().any(|entry| entry.class() == Some(*class));
        let classes: Vec<Class> = SHARES.into_iter().filter(exists).collect();
        let class = (!classes.is_empty()).then(|| pick(&classes, draws))?;

        let weight = |entry: &Entry| if entry.class() == Some(class) { entry.weight() } else { 0 };
        let chosen = choose(&self.places.values().map(weight).collect::<Vec<_>>(), draws);
        let entry = self.places.values_mut().nth(chosen)?;
        entry.tries += 1;

        // The prefix is most of the cost, so the shorter of two wins.
        let leads = [(); 2].map(|()| &entry.leads[draws.below(entry.leads.len() as u64) as usize]);
        leads.into_iter().min_by_key(|lead| lead.moments[0].time)
    }

    /// Chooses a run that has reached a rare place.
    pub fn rare_run(&mut self, draws: &mut Stream) -> Option<&Job> {
        self.choose(draws).map(|lead| &*lead.run)
    }
}

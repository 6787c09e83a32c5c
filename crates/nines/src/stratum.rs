//! The states of one cause that have a quorum, or that lack one, with the samples of their cost.

use crate::causes::{Cause, Group, STATES_MAX};
use crate::cluster::{Stop, in_parallel};
use crate::draws::Draws;
use crate::estimate::Estimate;
use crate::incident::{Incident, Pace, Sample};
use crate::measure::Study;
use crate::process::State;
use crate::recovery;
use splitbrain_core::node::SortedMap;

/// Runs become at most 16 times as long.
const DOUBLINGS_MAX: u32 = 4;
/// An outage in few runs counts as lasting if it has outlived this many doublings.
const DOUBLINGS_OF_FEW: u32 = 2;
/// Clients seldom meet more dead nodes in a row.
const DEAD_ENDS: usize = 3;

/// What the states of a stratum have in common. The quorum only separates cheap states from costly ones: it decides no
/// cost.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Class {
    pub cause: Cause,
    pub lacks_quorum: bool,
}

pub struct Stratum {
    pub class: Class,
    /// Each with its probability.
    states: Vec<(State, f64)>,
    pub probability: f64,
    /// The relative error of that, if the states are a sample of their group.
    error: f64,
    /// How often the cluster enters one of the states.
    pub frequency: f64,
    /// What they add to the unavailability by the textbook.
    pub textbook: f64,
    pub samples: Vec<Sample>,
    doublings: u32,
}

impl Stratum {
    /// Returns the strata of a group, without samples.
    pub fn all_of(study: &Study, group: &Group) -> Vec<Stratum> {
        let (causes, process) = (&study.cluster.causes, &study.cluster.process);
        let mut classes: SortedMap<Class, Vec<(State, f64)>> = SortedMap::new();
        for (state, probability) in causes.states(group, process, &mut Draws::new(study.options.seed, &group.counts)) {
            classes.entry(study.class_of(&state)).or_default().push((state, probability));
        }

        let stratum = |(class, states): (Class, Vec<(State, f64)>)| {
            let total =
                |value: &dyn Fn(&State) -> f64| states.iter().map(|(state, chance)| chance * value(state)).sum();
            let error = (1.0 / states.len() as f64 - 1.0 / STATES_MAX as f64).sqrt();
            Stratum {
                class,
                probability: total(&|_| 1.0),
                error: if causes.is_small(group) { 0.0 } else { error },
                frequency: total(&|state| process.exit_rate(state)),
                textbook: total(&|state| study.textbook.failing(state)),
                states,
                samples: Vec::new(),
                doublings: 0,
            }
        };
        classes.into_iter().map(stratum).collect()
    }

    pub fn pace(&self, study: &Study) -> Pace {
        let dead_ends = self.states[0].0.len().clamp(1, DEAD_ENDS) as f64 * study.cluster.timeout();
        let factor = f64::from(1 << self.doublings);
        Pace { settling: (study.healthy.settling + dead_ends) * factor, window: study.healthy.window * factor }
    }

    /// Adds samples until there are this many.
    pub fn fill(&mut self, study: &Study, count: usize) -> Result<(), Stop> {
        let pace = self.pace(study);
        let more = in_parallel(self.samples.len()..count, &|number| {
            let mut draws = Draws::new(study.options.seed, &(&self.class, number));
            let (state, _) = &self.states[draws.weighted(self.states.iter().map(|(_, probability)| *probability))];
            let sample = Sample::draw(study, state, pace, &mut draws)?;
            sample.0.iter().try_for_each(|incident| recovery::check(study, incident, number))?;
            Ok(sample)
        })?;
        self.samples.extend(more);
        Ok(())
    }

    pub fn can_lengthen(&self) -> bool {
        self.doublings < DOUBLINGS_MAX
    }

    /// Repeats all samples with longer runs. To repeat only those with failures would lower the estimate.
    pub fn lengthen(&mut self, study: &Study) -> Result<(), Stop> {
        self.doublings += 1;
        let count = std::mem::take(&mut self.samples).len();
        self.fill(study, count)
    }

    pub fn incidents(&self) -> impl Iterator<Item = &Incident> {
        self.samples.iter().flat_map(|sample| &sample.0)
    }

    /// Returns the probability of the states times the mean of a value in them.
    pub fn total(&self, value: fn(&Incident) -> f64) -> Estimate {
        let total = Estimate::mean(self.samples.iter().map(|sample| sample.mean(value))).times(self.probability);
        total.give_or_take(total.value * self.error)
    }

    /// Returns whether the last window can stand for all later time, apart from an error of `tolerance` in the total.
    pub fn is_steady(&self, tolerance: f64) -> bool {
        let drift = self.total(|incident| incident.drift);
        let has_trend = drift.value.abs() > tolerance + 3.0 * drift.variance.sqrt();

        // The end of one slow election would count as hours of downtime, and no test can see a trend in a few runs.
        let lingering = self.incidents().filter(|incident| incident.lingers).count();
        let are_few = 4 * lingering < self.samples.len() && self.doublings < DOUBLINGS_OF_FEW;
        let at_stake = self.total(|incident| if incident.lingers { incident.steady } else { 0.0 });
        !(has_trend || are_few && at_stake.value > tolerance)
    }
}

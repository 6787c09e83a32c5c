//! Measures an experiment with a journal, so that its runs can be divided into shards, resumed and merged.
//!
//! Each point is a part of the campaign, and so is the first point that a control tries for a series. Whether a control
//! needs further points depends on the samples of all shards. That is rare, and the merge runs them itself.

use crate::control::{ControlFinding, controls_with, first_points};
use crate::load::{Experiment, Point};
use crate::measure::{Measured, Samples, at_point, failed_at, from_journal, scenario_of, stacked};
use crate::unmeasured::Unmeasured;
use crate::workers::{Workers, workers};
use splitbrain_results::Journal;

/// The measurement of one experiment.
pub struct Recorded<'r> {
    experiment: &'r Experiment,
    journal: &'r mut Journal,
    /// The number of the next part.
    part: usize,
    pool: Workers,
    /// The scenario and the seed of the run that has stopped the measurement of a point.
    pub failed_run: Option<(String, u64)>,
}

impl<'r> Recorded<'r> {
    /// Returns the number of parts of an experiment. Each has all of its seeds.
    pub fn parts(experiment: &Experiment) -> usize {
        experiment.points.len() + first_points(experiment).len()
    }

    /// Prepares an experiment whose first part has the number `part`.
    ///
    /// # Errors
    /// If the workers cannot be started.
    pub fn new(
        experiment: &'r Experiment,
        (journal, part): (&'r mut Journal, usize),
        jobs: usize,
    ) -> Result<Self, Unmeasured> {
        Ok(Recorded { experiment, journal, part, pool: workers(jobs)?, failed_run: None })
    }

    /// Does what [`measure()`](crate::measure()) and [`controls`](crate::controls) do. Calls `progress` with the
    /// numbers of finished and of all runs.
    ///
    /// # Errors
    /// As for these functions. Trouble of the journal counts as an interrupt.
    pub fn measure(
        &mut self,
        progress: &mut dyn FnMut(u64, u64),
    ) -> Result<(Vec<ControlFinding>, Measured), Unmeasured> {
        let experiment = self.experiment;
        let measured = stacked(experiment, self.points(progress)?);
        let controls = controls_with(experiment, &measured, &mut |points, is_part| match is_part {
            true => self.next_part(points).map_err(|(_, why)| why),
            false => self.pool.install(|| at_point(experiment, points)),
        });
        Ok((controls?, measured))
    }

    /// Runs the seeds of a shard in all parts.
    ///
    /// # Errors
    /// As for [`Recorded::measure`].
    pub fn run_shard(&mut self, progress: &mut dyn FnMut(u64, u64)) -> Result<(), Unmeasured> {
        let (experiment, count) = (self.experiment, self.points(progress)?.len());
        for (control, point) in first_points(experiment) {
            let changed = experiment.changed_points(point, &control.set).map_err(Unmeasured::Failed)?;
            self.next_part(&Vec::from_iter(&changed))
                .map_err(|(_, why)| why)?
                .ok_or(Unmeasured::Interrupted(count, count))?;
        }
        Ok(())
    }

    fn points(&mut self, progress: &mut dyn FnMut(u64, u64)) -> Result<Vec<Samples>, Unmeasured> {
        let Experiment { points, file, .. } = self.experiment;
        let each = (file.seeds.count() as u64).div_ceil(u64::from(self.journal.shard().count));

        let mut all = Vec::new();
        for (done, point) in points.iter().enumerate() {
            progress(each * done as u64, each * points.len() as u64);
            let own = self.experiment.points_at(point);
            let samples = self.next_part(&own).map_err(|(seed, why)| {
                self.failed_run = match own.iter().all(|other| other.text == point.text) {
                    true => scenario_of(self.experiment, point, seed),
                    false => failed_at(self.experiment, &own, seed),
                };
                why
            });
            all.push(samples?.ok_or(Unmeasured::Interrupted(done, points.len()))?);
        }
        Ok(all)
    }

    fn next_part(&mut self, points: &[&Point]) -> Result<Option<Samples>, (u64, Unmeasured)> {
        self.journal.begin(self.part);
        self.part += 1;
        self.pool.install(|| from_journal(self.experiment, points, self.journal))
    }
}

//! Chooses a method, and collects its results.

use crate::cluster::{Cluster, Stop};
use crate::estimate::{Estimate, Interval};
use crate::healthy::Healthy;
use crate::incident::Incident;
use crate::results::{Durability, Nines, Row};
use crate::stratum::{Class, Stratum};
use crate::survey::{Goal, Quantity, Survey};
use crate::textbook::Textbook;
use crate::{copies, direct};
use splitbrain_scenario::Problem;

/// A loss is rare even in its state, and its order of magnitude matters most. It may be this much less precise.
const COARSER_LOSS: f64 = 5.0;
/// With more, a single run would have tens of thousands of faults.
const CHANGES_MAX: f64 = 200.0;
/// The samples from which a cause of direct runs gets its example.
const EXAMPLES: usize = 3;

/// How the failures are simulated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    /// Short runs of each state, without the quiet time.
    Incidents,
    /// Plain runs.
    Direct,
}

/// What to measure with.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// The root of all random numbers.
    pub seed: u64,
    /// The share of the unavailability within which its interval should lie.
    pub precision: f64,
    /// The number of steps after which no further runs begin.
    pub steps_max: u64,
    /// `None` lets the rates decide.
    pub method: Option<Method>,
}

/// Is called now and then, with the unavailability so far while that is being measured.
pub type Progress<'p> = &'p mut (dyn FnMut(Option<Interval>) + Send);

/// What all parts of a measurement share.
pub struct Study<'c> {
    pub cluster: &'c Cluster,
    pub options: Options,
    pub healthy: Healthy,
    pub textbook: Textbook<'c>,
}

impl Study<'_> {
    pub fn class_of(&self, state: &[usize]) -> Class {
        Class { cause: self.cluster.causes.of(state), lacks_quorum: self.textbook.lacks_quorum(state) }
    }

    /// Returns whether a state has enough failed disks for a replica set. The module `copies` counts its losses.
    pub fn can_lose_all_copies(&self, state: &[usize]) -> bool {
        let disks = state.iter().filter(|part| self.cluster.is_disk(**part)).count();
        self.healthy.replica_sets.iter().any(|set| set.len() <= disks)
    }

    /// Sums the textbook over the groups, until the rest cannot change its first digits or its first 15 nines.
    fn textbook_total(&self) -> f64 {
        let mut total = 0.0;
        for group in &self.cluster.causes.groups {
            if group.probability < f64::max(total * 1e-5, 1e-18) {
                break;
            }
            total += Stratum::all_of(self, group).iter().map(|stratum| stratum.textbook).sum::<f64>();
        }
        total
    }

    /// Joins the strata of one cause.
    fn row(&self, strata: &[Stratum]) -> Row {
        let cluster = self.cluster;
        let sum = |value: &dyn Fn(&Stratum) -> f64| strata.iter().map(value).sum::<f64>();
        let failing = |stratum: &Stratum| stratum.total(|incident| incident.failing).value;
        let name = cluster.causes.name(&strata[0].class.cause, &cluster.parts);
        let example = |incident: &Incident| {
            let mut file = cluster.file(&incident.timeline);
            file.about = format!("An incident that leads to {name}");
            file
        };

        let costliest = strata.iter().max_by(|one, other| failing(one).total_cmp(&failing(other)));
        let mut incidents: Vec<&Incident> = costliest.into_iter().flat_map(Stratum::incidents).collect();
        incidents.sort_by(|one, other| other.failing.total_cmp(&one.failing));
        let typical = incidents[incidents.partition_point(|incident| incident.failing > 0.0) / 2];
        Row {
            probability: sum(&|stratum| stratum.probability),
            frequency: sum(&|stratum| stratum.frequency),
            unavailability: sum(&failing),
            margin: 0.0,
            textbook: sum(&|stratum| stratum.textbook),
            loss_rate: sum(&|stratum| stratum.total(|incident| incident.loss_rate).value),
            is_steady: true,
            example: example(typical),
            example_of_loss: strata.iter().flat_map(Stratum::incidents).find(|one| one.loss_rate > 0.0).map(example),
            name,
        }
    }

    fn by_incidents(&self, nines: &mut Nines, progress: Progress) -> Result<(), Stop> {
        let Options { precision, steps_max, .. } = self.options;
        let goal = Goal { quantity: Quantity::Unavailability, known: Estimate::default(), precision, steps_max };
        let mut survey = Survey::new(self);
        survey.pursue(goal, progress)?;

        if self.healthy.counts_losses {
            let (of_copies, copies) = copies::measure(self)?.unzip();
            let (mut known, without_failures) = (of_copies.unwrap_or_default(), self.healthy.loss_rate);
            known.value += without_failures;
            let losses = Goal { quantity: Quantity::LossRate, known, precision: COARSER_LOSS * precision, steps_max };

            // If no disk fails and no incident has lost anything, rarer incidents would only cost time.
            if self.cluster.has_failing_disks() || survey.interval(losses).value > 0.0 {
                survey.pursue(Goal { steps_max: self.cluster.steps() + steps_max / 2, ..losses }, progress)?;
                // The further samples count for the availability too.
                survey.pursue(Goal { steps_max: steps_max.saturating_mul(2), ..goal }, progress)?;
            }
            let (loss_rate, left_out) = (survey.interval(losses), survey.left_out(Quantity::LossRate));
            nines.durability = Some(Durability { loss_rate, left_out, without_failures, copies });
        }

        let unsteady: Vec<_> = survey.unsteady(goal).map(|index| &survey.strata[index].class.cause).collect();
        for strata in survey.strata.chunk_by(|one, other| one.class.cause == other.class.cause) {
            let is_steady = !unsteady.contains(&&strata[0].class.cause);
            nines.rows.push(Row { is_steady, margin: survey.margin(strata, goal), ..self.row(strata) });
        }
        nines.violated = survey.strata.iter().flat_map(Stratum::incidents).filter_map(|one| one.violates).collect();
        nines.unavailability = survey.interval(goal);
        nines.is_precise = survey.is_precise(goal);
        nines.left_out = survey.left_out(Quantity::Unavailability);
        Ok(())
    }

    fn directly(&self, nines: &mut Nines, progress: Progress) -> Result<(), Stop> {
        let (runs, interval) = direct::measure(self, progress)?;
        for group in &self.cluster.causes.groups {
            if !runs.iter().flat_map(|run| run.failing.keys()).any(|cause| cause.counts == group.counts) {
                continue;
            }
            for strata in Stratum::all_of(self, group).chunk_by_mut(|one, other| one.class.cause == other.class.cause) {
                strata.iter_mut().try_for_each(|stratum| stratum.fill(self, EXAMPLES))?;
                let cause = &strata[0].class.cause;
                let failing = Estimate::mean(runs.iter().map(|run| run.failing.get(cause).copied().unwrap_or(0.0)));
                let (unavailability, margin) = (failing.value, failing.margin());
                nines.rows.push(Row {
                    unavailability,
                    margin,
                    loss_rate: 0.0,
                    example_of_loss: None,
                    ..self.row(strata)
                });
            }
        }

        let (of_copies, copies) = copies::measure(self)?.unzip();
        let seen = Estimate::mean(runs.iter().map(|run| run.loss_rate));
        let loss_rate = of_copies.filter(|rate| rate.value > seen.value).unwrap_or(seen).interval(0.0);
        let durability = Durability { loss_rate, left_out: 0.0, without_failures: self.healthy.loss_rate, copies };
        nines.durability = self.healthy.counts_losses.then_some(durability);
        nines.violated = runs.iter().filter_map(|run| run.violates).collect();
        nines.unavailability = interval;
        nines.is_precise = interval.margin() <= self.options.precision * interval.value;
        Ok(())
    }
}

/// Measures a cluster on the current pool of threads. The result does not depend on their number.
///
/// # Errors
/// See [`Stop`].
pub fn measure(cluster: &Cluster, options: Options, progress: Progress) -> Result<Nines, Stop> {
    let wrong = |key: &str, why: &str| Err(Stop::Invalid(cluster.scenario.error(vec![Problem::at(key, why)])));
    let mut healthy = Healthy::measure(cluster, options.seed)?;
    if healthy.failing.whole == 0 {
        return wrong("workload.mix", "every request waits for another client: expected some that the cluster serves");
    }
    let latencies = std::mem::take(&mut healthy.latencies);
    let textbook = Textbook::new(&cluster.scenario.file, &cluster.parts, &cluster.quorums, &healthy.replica_sets);
    let study = Study { cluster, options, healthy, textbook };

    // The number of failures and repairs in the time that the cluster needs after one.
    let changes =
        cluster.process.rates.iter().map(|rates| 2.0 * rates.frequency()).sum::<f64>() * study.healthy.settling;
    if changes > CHANGES_MAX {
        let why = format!("found {changes:.0} changes while the cluster settles once, expected at most {CHANGES_MAX}");
        return wrong("failures", &why);
    }
    let method = match (options.method, direct::sees_all_parts(&study)) {
        (Some(Method::Direct), false) => {
            return wrong("failures", "some are too rare for direct runs: expected an MTBF of minutes, or no --method");
        }
        (Some(method), _) => method,
        (None, true) if changes > 1.0 => Method::Direct,
        (None, _) => Method::Incidents,
    };
    let mut nines = Nines {
        method,
        unavailability: Interval::default(),
        is_precise: false,
        left_out: 0.0,
        textbook: study.textbook_total(),
        quorum: study.textbook.rule.clone(),
        rows: Vec::new(),
        healthy: study.healthy.failing,
        latencies,
        durability: None,
        violated: Vec::new(),
    };
    match method {
        Method::Incidents => study.by_incidents(&mut nines, progress)?,
        Method::Direct => study.directly(&mut nines, progress)?,
    }

    // An empty sum of floats is -0, and rounding can exceed 1.
    nines.unavailability = nines.unavailability.map(|share| share.abs().min(1.0));
    nines.rows.iter_mut().for_each(|row| row.unavailability = row.unavailability.abs());
    nines.rows.sort_by(|one, other| other.unavailability.total_cmp(&one.unavailability));
    Ok(nines)
}

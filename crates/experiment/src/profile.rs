//! Profiles: how much of each kind of fault a protocol tolerates, measured without an experiment file.
//!
//! A profile replaces the faults of a scenario with one [`Stress`] at a time, at rising levels. All changes are
//! overrides, so `run` can repeat every run.

mod limits;
mod stress;
mod twins;

pub use limits::{Limits, SERVING_MIN};
pub use stress::Stress;

use crate::Metric;
use crate::estimate::{Estimate, estimate, is_lower_bound, value_of};
use crate::file::Statistic;
use crate::load::too_large;
use crate::pooled;
use crate::unmeasured::Unmeasured;
use crate::workers::workers;
use serde_json::json;
use splitbrain_core::node::{BugCount, Nanos};
use splitbrain_core::spec::measure::{Sample, Unit};
use splitbrain_engine::config::WorkloadConfig;
use splitbrain_engine::observe::liveness::LIVENESS;
use splitbrain_engine::observe::requests::Latencies;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::per_second::PerSecond;
use splitbrain_engine::run::interrupt;
use splitbrain_registry::{Entry, find};
use splitbrain_results::parallel;
use splitbrain_scenario::{
    BugTally, Prepared, RunOptions, Scenario, ScenarioFile, SeedRange, USUAL_DEADLINE, USUAL_RATE, forbidden_fact,
};

/// The percentile of the latency.
const TAIL: u64 = 99;

/// What a profile measures in each run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Gauge {
    /// The metric `availability`.
    Availability,
    /// The 99th percentile of the metric `latency`.
    TailLatency,
    /// The metric `recovery`.
    Recovery,
    /// The metric `data-loss`.
    LostWrites,
    /// Whether the run violates a check of safety.
    Violations,
}

impl Gauge {
    /// All gauges, in the order of the panels.
    pub const ALL: [Gauge; 5] =
        [Gauge::Availability, Gauge::TailLatency, Gauge::Recovery, Gauge::LostWrites, Gauge::Violations];

    /// Returns the name for `chart --measure`.
    pub fn name(self) -> &'static str {
        ["availability", "latency-p99", "recovery", "data-loss", "violations"][self as usize]
    }

    /// Returns the title of the panel, without a unit.
    pub fn title(self) -> &'static str {
        ["availability", "p99 latency", "recovery time", "lost writes", "violations"][self as usize]
    }

    /// Returns the unit.
    pub fn unit(self) -> Unit {
        self.metric().unit()
    }

    /// Returns how the amounts of many runs are combined. A single run that loses a write must show. The latency is
    /// that of all requests instead.
    pub fn statistic(self) -> Statistic {
        if self == Gauge::LostWrites { Statistic::Max } else { Statistic::Mean }
    }

    fn metric(self) -> Metric {
        match self {
            Gauge::Availability => Metric::Availability { from: Nanos::ZERO, grace: Nanos::ZERO },
            Gauge::TailLatency => Metric::Latency { percentile: TAIL },
            Gauge::Recovery => Metric::Recovery {},
            Gauge::LostWrites => Metric::DataLoss {},
            Gauge::Violations => Metric::Violations { invariant: None },
        }
    }
}

/// A scenario that a profile stresses.
#[derive(Clone, Debug)]
pub struct Subject {
    /// The name in legends and tables.
    pub name: String,
    /// The scenario with the user's overrides.
    pub scenario: Scenario,
    /// Whether it repeats the subject before it over TCP.
    pub is_twin: bool,
}

/// The result of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ProfiledRun {
    /// The seed.
    pub seed: u64,
    /// One sample for each of [`Gauge::ALL`].
    pub samples: Vec<Sample>,
    /// The check of safety that the run violates.
    pub violates: Option<&'static str>,
    /// The time limit that the run misses, if it is safe.
    pub misses: Option<&'static str>,
    /// Whether the run or one of its checks reached a limit.
    pub is_undecided: bool,
    /// A slip of its script, with which it shows nothing.
    pub slip: Option<String>,
    /// Whether a fault has changed anything.
    pub is_affected: bool,
    bugs: Vec<BugCount>,
    latencies: Latencies,
}

/// All runs of one subject at one level of a stress.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ProfilePoint {
    /// The index of the subject.
    pub subject: usize,
    /// The kind of fault.
    pub stress: Stress,
    /// Its strength, in the unit of the stress.
    pub level: u64,
    /// The runs, in the order of their seeds.
    pub runs: Vec<ProfiledRun>,
}

impl ProfilePoint {
    /// Returns the first run that misses a time limit.
    pub fn slow_run(&self) -> Option<&ProfiledRun> {
        self.runs.iter().find(|run| run.misses.is_some())
    }

    /// Returns the samples of a gauge.
    pub fn samples(&self, gauge: Gauge) -> Vec<Sample> {
        self.runs.iter().map(|run| run.samples[gauge as usize]).collect()
    }

    /// Returns the value of a gauge. Times are in nanoseconds.
    pub fn estimate(&self, gauge: Gauge) -> Option<Estimate> {
        match gauge {
            Gauge::TailLatency => self.tail_latency().map(|(found, _)| found),
            _ => estimate(&self.samples(gauge), gauge.statistic()),
        }
    }

    /// Returns whether that value is only a lower bound.
    pub fn is_lower_bound(&self, gauge: Gauge) -> bool {
        match gauge {
            Gauge::TailLatency => self.tail_latency().is_some_and(|(_, is_beyond)| is_beyond),
            _ => is_lower_bound(&self.samples(gauge), gauge.statistic()),
        }
    }

    fn tail_latency(&self) -> Option<(Estimate, bool)> {
        pooled::percentile(&Vec::from_iter(self.runs.iter().map(|run| run.latencies.clone())), TAIL)
    }

    /// Returns the first run with the worst value of a gauge, and this value.
    pub fn worst(&self, gauge: Gauge) -> Option<(&ProfiledRun, f64)> {
        let badness = |(run, value): &(&ProfiledRun, f64)| {
            let is_unfinished = matches!(run.samples[gauge as usize], Sample::AtLeast(_));
            (is_unfinished, if gauge == Gauge::Availability { -value } else { *value })
        };
        let measured = self.runs.iter().filter_map(|run| Some((run, value_of(run.samples[gauge as usize])?)));
        measured.reduce(|worst, run| if badness(&run) > badness(&worst) { run } else { worst })
    }
}

/// A profile of some scenarios.
#[derive(Clone)]
pub struct Profile {
    /// The scenarios.
    pub subjects: Vec<Subject>,
    /// The seeds of each point.
    pub seeds: SeedRange,
    /// The time at which the faults and the measurement begin.
    pub from: Nanos,
    /// The time at which the requests end. The faults stay for one more deadline, and then all nodes heal.
    pub length: Nanos,
    /// The points by stress, then by subject, then by level. They have no runs before [`Profile::measure`].
    pub points: Vec<ProfilePoint>,
    /// The requests per second.
    pub rate: PerSecond,
    /// The time within which a request must succeed.
    pub deadline: Nanos,
    /// For each subject, whether a loss hits the packets of TCP.
    pub have_tcp: Vec<bool>,
    /// For each subject, whether it takes an open load. Test commands, for example, do not.
    takes_load: Vec<bool>,
    entries: Vec<Entry>,
}

impl Profile {
    /// Plans the points, and checks the scenario of each one.
    ///
    /// # Errors
    /// Returns an error if a subject is a schedule or cannot take the faults, or if there are too many runs.
    pub fn plan(
        entries: &[Entry],
        subjects: Vec<Subject>,
        seeds: SeedRange,
        rate: Option<PerSecond>,
        deadline: Option<Nanos>,
    ) -> Result<Self, String> {
        if let Some(subject) = subjects.iter().find(|subject| subject.scenario.file.schedule.is_some()) {
            return Err(format!("{} is a schedule, which takes no faults: expected a timed scenario", subject.name));
        }

        let (subjects, stresses): (Vec<_>, Vec<_>) =
            subjects.into_iter().flat_map(|subject| twins::readings(entries, subject)).unzip();
        let mut points = Vec::new();
        for stress in Stress::ALL {
            let all = subjects.iter().enumerate();
            for (subject, Subject { scenario, .. }) in all.filter(|(subject, _)| stresses[*subject].contains(&stress)) {
                let levels = stress.levels(scenario.file.nodes).into_iter();
                points.extend(levels.map(|level| ProfilePoint { subject, stress, level, runs: Vec::new() }));
            }
        }
        if let Some(why) = too_large(points.len(), seeds) {
            return Err(why);
        }

        let length = subjects.iter().map(|subject| subject.scenario.file.run.length).max().unwrap_or_default();
        let (from, entries) = (Nanos(length.0 / 5), entries.to_vec());
        let own =
            subjects.iter().map(|subject| &subject.scenario.file.workload).find(|workload| workload.rate.is_some());
        let rate = rate.or(own.and_then(|workload| workload.rate)).unwrap_or(USUAL_RATE);
        let deadline = deadline
            .or_else(|| subjects.iter().find_map(|subject| subject.scenario.file.chosen_deadline()))
            .unwrap_or(USUAL_DEADLINE);

        let (mut takes_load, mut have_tcp) = (Vec::new(), Vec::new());
        for Subject { scenario, .. } in &subjects {
            let mut closed = scenario.clone();
            (closed.file.workload.arrivals, closed.file.workload.script) = (None, None);
            let ready = find(&entries, &closed).and_then(|entry| entry.load(closed));
            have_tcp.push(ready.as_ref().is_ok_and(|ready| scenario.file.has_tcp(ready.kind())));
            takes_load.push(ready.is_ok_and(|ready| ready.takes_open_load()));
        }

        let profile = Profile { subjects, seeds, from, length, points, rate, deadline, have_tcp, takes_load, entries };
        for point in &profile.points {
            profile.ready(point, seeds.first)?;
        }
        Ok(profile)
    }

    /// Runs all points on `jobs` workers. Calls `progress` with the numbers of finished and of all runs.
    ///
    /// # Errors
    /// Returns an error after an interrupt.
    pub fn measure(&mut self, jobs: usize, progress: &mut dyn FnMut(u64, u64)) -> Result<(), Unmeasured> {
        let pool = workers(jobs)?;
        let (count, each) = (self.points.len(), self.seeds.count() as u64);
        for place in 0..count {
            progress(place as u64 * each, count as u64 * each);
            // Only the crashed nodes depend on the seed, so the other scenarios are prepared once.
            let point = &self.points[place];
            let shared = self.ready(point, self.seeds.first).map_err(Unmeasured::Failed)?;
            let run = |seed| match point.stress {
                Stress::Crashes => Ok(self.run(&*self.ready(point, seed)?, seed)),
                _ => Ok(self.run(&shared, seed)),
            };
            let one = |seed| (!interrupt::is_set()).then(|| run(seed));
            let seeds = Vec::from_iter(self.seeds.all());
            let runs = pool.install(|| parallel::map(seeds.len(), |place| one(seeds[place])));
            // An interrupt may have ended a run early.
            if interrupt::is_set() {
                return Err(Unmeasured::Interrupted(place, count));
            }
            self.points[place].runs =
                runs.into_iter().flatten().collect::<Result<_, _>>().map_err(Unmeasured::Failed)?;
        }
        Ok(())
    }

    /// Says why the runs show nothing, if that is so: a script has a slip, or a planted bug has never acted.
    pub fn vacuity(&self) -> Option<String> {
        let runs = || self.points.iter().flat_map(|point| &point.runs);
        let mut bugs = BugTally::default();
        runs().for_each(|run| bugs.add(&run.bugs));
        runs().find_map(|run| run.slip.clone()).or_else(|| bugs.idle_bug())
    }

    /// Returns the points of a subject under a stress, by level.
    pub fn curve(&self, subject: usize, stress: Stress) -> impl Iterator<Item = &ProfilePoint> {
        self.points.iter().filter(move |point| point.subject == subject && point.stress == stress)
    }

    /// Returns the stresses under which a subject is measured.
    pub fn stresses(&self, subject: usize) -> Vec<Stress> {
        Stress::ALL.into_iter().filter(|stress| self.curve(subject, *stress).next().is_some()).collect()
    }

    /// Returns the overrides that turn the file of a subject into the scenario of one run.
    pub fn overrides(&self, point: &ProfilePoint, seed: u64) -> Vec<String> {
        let scenario = &self.subjects[point.subject].scenario;
        let faults = point.stress.faults(point.level, scenario.file.nodes, self.from, seed);
        [
            scenario.overrides.clone(),
            self.load(point.subject),
            self.set_up(&scenario.file),
            vec![format!("faults={}", json!(faults))],
        ]
        .concat()
    }

    /// Returns whether all subjects get the open load.
    pub fn has_open_load(&self) -> bool {
        self.takes_load.iter().all(|takes| *takes)
    }

    /// Returns the overrides that replace the clients of a subject with the open load.
    fn load(&self, subject: usize) -> Vec<String> {
        let (workload, usual) = (&self.subjects[subject].scenario.file.workload, WorkloadConfig::default());
        let takes_load = self.takes_load[subject];
        let changes = [
            (workload.arrivals.is_some(), "workload.arrivals=null".to_owned()),
            (workload.script.is_some(), "workload.script=null".to_owned()),
            (workload.operations != usual.operations, format!("workload.operations={}", usual.operations)),
            (takes_load && workload.think != usual.think, "workload.think=0s".to_owned()),
            (takes_load, format!("workload.rate={}", self.rate)),
            (takes_load, format!("workload.deadline={}", self.deadline)),
            (true, format!("workload.warm_up={}", self.from)),
        ];
        changes.into_iter().filter_map(|(is_needed, change)| is_needed.then_some(change)).collect()
    }

    /// Returns the overrides that leave a scenario nothing but the stress to cope with.
    fn set_up(&self, file: &ScenarioFile) -> Vec<String> {
        let checks = file.expect.of_measurements();
        let changes = [
            (true, "run.survivors=all".to_owned()),
            (file.run.length != self.length, format!("run.for={}", self.length)),
            (file.run.after_faults.is_some(), "run.after_faults=null".to_owned()),
            (!file.failures.is_empty(), "failures={}".to_owned()),
            (file.plan.is_some(), "plan=null".to_owned()),
            (file.expect != checks.clone(), format!("expect={}", json!(checks))),
        ];
        changes.into_iter().filter_map(|(is_needed, change)| is_needed.then_some(change)).collect()
    }

    fn ready(&self, point: &ProfilePoint, seed: u64) -> Result<Box<Prepared>, String> {
        let Subject { name, scenario, .. } = &self.subjects[point.subject];
        let changed = Scenario::parse_with_recovery(&scenario.text, &scenario.origin, &self.overrides(point, seed));
        changed.and_then(|changed| find(&self.entries, &changed)?.load(changed)).map_err(|error| {
            let (problem, stress) = (&error.problems[0], point.stress.describe(point.level));
            format!("{name} cannot run with {stress}: `{}`: {}", problem.key, problem.message)
        })
    }

    fn run(&self, ready: &Prepared, seed: u64) -> ProfiledRun {
        let finished = ready.run(seed, RunOptions { counts_losses: true, operations: true, ..RunOptions::default() });
        let is_undecided = matches!(finished.summary.ending, Ending::Undecided(_) | Ending::Unplayable(_));

        // A cluster that is too slow is not unsafe. The other gauges show it.
        let violates = match &finished.summary.ending {
            Ending::Violated(violation) if LIVENESS.iter().all(|check| check.name != violation.invariant) => {
                Some(violation.invariant)
            }
            _ => forbidden_fact(&finished.summary, &ready.scenario().file.expect).map(|_| "at-most"),
        };

        let misses = match &finished.summary.ending {
            Ending::Violated(violation) if violates.is_none() => Some(violation.invariant),
            _ => None,
        };

        let sample = |gauge: Gauge| match gauge {
            _ if is_undecided => Sample::Nothing,
            Gauge::Violations => Sample::Outcome(violates.is_some()),
            _ if violates.is_some() && !gauge.metric().can_measure(&finished, &ready.scenario().file) => {
                Sample::Nothing
            }
            _ => gauge.metric().sample_from(&finished, &ready.scenario().file, self.from),
        };
        let is_affected = finished.summary.faults.iter().any(|fault| fault.effective > 0);
        let samples = Gauge::ALL.map(sample).to_vec();
        let latencies = match samples[Gauge::TailLatency as usize] {
            Sample::Nothing => Latencies::default(),
            _ => finished.observations.requests.latencies(),
        };
        let slip = finished.proven_slip().map(str::to_owned);
        let bugs = finished.summary.bugs;
        ProfiledRun { seed, samples, violates, misses, is_undecided, slip, is_affected, bugs, latencies }
    }
}

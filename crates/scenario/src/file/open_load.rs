//! The open load of a scenario: when it can have one, and which time its figures cover.

use crate::file::scenario_file::ScenarioFile;
use crate::text::problem::Problem;
use splitbrain_core::node::{Harness, Nanos};
use splitbrain_engine::config::WorkloadConfig;
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::per_second::PerSecond;

/// The rate of a chart by default. It is light: on the default network, requests seldom overlap.
pub const USUAL_RATE: PerSecond = PerSecond::whole(20);
/// The deadline of an open load by default. It leaves time for a second attempt after the default timeout.
pub const USUAL_DEADLINE: Nanos = Nanos::from_secs(1);

/// The largest number of requests that may wait at a time. Each needs a connection with links to all nodes.
const WAITING_MAX: u64 = 100_000;
/// The warm-up takes one of this many parts of a run.
const WARM_UP_PARTS: u64 = 5;

impl ScenarioFile {
    /// Replaces the clients with an open load. It keeps their operations and keys, and how they ask the nodes.
    pub fn open_load(&mut self, rate: PerSecond, deadline: Nanos) {
        let usual = WorkloadConfig::default();
        self.workload.rate = Some(rate);
        self.workload.deadline = deadline;
        self.workload.operations = usual.operations;
        self.workload.think = usual.think;
        self.workload.quiet = usual.quiet;
    }

    /// Returns the deadline that an open load in place of the clients must keep, if the scenario has chosen one.
    pub fn chosen_deadline(&self) -> Option<Nanos> {
        let WorkloadConfig { rate, deadline, .. } = self.workload;
        (rate.is_some() || deadline != WorkloadConfig::default().deadline).then_some(deadline)
    }

    /// Returns the time at which the faults end. They stay until the last request of an open load is due.
    pub fn faults_end(&self) -> Nanos {
        if self.workload.rate.is_some() { self.run.length + self.workload.deadline } else { self.run.length }
    }

    /// Returns a fifth of the run, or the earliest time at which a fault can strike if that is less.
    pub fn usual_warm_up(&self) -> Nanos {
        // A fault that reacts to a fact can strike at any time.
        let earliest = |fault: &Fault| fault.timing.at.or(fault.timing.every).map_or(Nanos::ZERO, |span| span.min);
        self.faults.iter().map(earliest).fold(Nanos(self.run.length.0 / WARM_UP_PARTS), Nanos::min)
    }

    /// Names a fault whose harm the figures may leave out.
    pub(crate) fn warning_of_early_fault(&self) -> Option<String> {
        let warm_up = self.workload.warm_up.filter(|_| !self.is_generated())?;
        let at = self.faults.iter().filter_map(|fault| fault.timing.at).map(|at| at.min).min()?;
        let advice = format!("to count its harm, move the fault or write `--set warm_up={at}`");
        (Nanos::ZERO < at && at < warm_up)
            .then(|| format!("a fault at {at} is within the warm-up of {warm_up}: {advice}"))
    }
}

/// Says why no open load can replace the clients of a scenario.
pub(crate) fn obstacle(file: &ScenarioFile, harness: &Harness) -> Option<&'static str> {
    if file.schedule.is_some() {
        Some("`schedule` lists every request")
    } else if file.workload.script.is_some() {
        Some("`workload.script` lists every request")
    } else if file.workload.arrivals.is_some() {
        Some("`workload.arrivals` says when requests arrive")
    } else if harness.has_no_clients || harness.abilities.runs_commands {
        Some("these nodes take no requests")
    } else {
        None
    }
}

/// Checks the keys of the open load.
pub(crate) fn problem(file: &ScenarioFile, harness: &Harness) -> Option<Problem> {
    let (workload, length) = (&file.workload, file.run.length);
    if let Some(warm_up) = workload.warm_up.filter(|warm_up| *warm_up >= length && *warm_up > Nanos::ZERO) {
        return Some(Problem::at(
            "workload.warm_up",
            format!("found {warm_up}, expected less than `run.for`, {length}"),
        ));
    }

    let (rate, deadline) = (workload.rate?, workload.deadline);
    if let Some(why) = obstacle(file, harness) {
        return Some(Problem::at("workload.rate", format!("has no effect, because {why}: leave it out")));
    }
    if deadline == Nanos::ZERO || length.0.checked_add(deadline.0).is_none_or(|end| end > u64::MAX / 2) {
        return Some(Problem::at("workload.deadline", format!("found {deadline}, expected a time such as 1s")));
    }
    let waiting = rate.count_in(deadline);
    let why = format!(
        "{rate} requests a second with a deadline of {deadline} let {waiting} wait at a time, expected at most \
         {WAITING_MAX}"
    );
    (waiting > WAITING_MAX).then(|| Problem::at("workload.rate", why))
}

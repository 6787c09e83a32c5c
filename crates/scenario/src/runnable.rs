//! Runs scenarios without a type parameter for the protocol, for sweeps and commands.

use crate::{Parting, Replay, Run, Scenario, Simulation, Twice, Verdict};
use splitbrain_core::node::{Nanos, Protocol};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::{Operation, json_line, operations};
use splitbrain_core::spec::measure::{Arguments, MeasureInfo, Sample};
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::observe::checks::outside_of_steps;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::observe::trace::Recording;

/// A completed run, without a type parameter for the protocol.
#[derive(Debug)]
pub struct Finished {
    /// How the run ended, compared with the expectations of the scenario.
    pub verdict: Verdict,
    /// Counters, times and the ending of the run.
    pub summary: Summary,
    /// The operations of the clients, one JSON object per line. Empty unless the run was recorded.
    pub history: Vec<String>,
    /// The trace of the run. `None` unless the run was recorded.
    pub recording: Option<Recording>,
    /// The start and the end of each operation. Empty unless the run was measured.
    pub operations: Vec<Operation>,
    /// The sample of a measure of the family. `None` unless the caller named one.
    pub measured: Option<Sample>,
    /// The result of running the seed twice. `None` if it ran once.
    pub twice: Option<Twice>,
}

impl Finished {
    /// Returns whether the run ended without a violation of any invariant.
    pub fn shows_no_violation(&self) -> bool {
        !matches!(self.summary.ending, Ending::Violated(_))
    }
}

/// Something that can run from any seed: a scenario, or a swarm that draws a different
/// scenario for each seed.
pub trait Seeded: Send + Sync {
    /// Runs from `seed`, and records a trace if `record` is set.
    fn run(&self, seed: u64, record: bool) -> Finished;
    /// Runs twice from `seed` and compares the two runs.
    fn run_twice(&self, seed: u64, record: bool) -> Finished;
    /// Runs from `seed`, and runs every handler a second time on a copy of its node, to find hidden state.
    fn lint(&self, seed: u64) -> Finished;
    /// Records runs from `seed` until two traces differ, and returns the first difference. Returns `None` if no traces
    /// differ.
    fn find_parting(&self, seed: u64) -> Option<Parting>;
}

/// A scenario with its protocol, ready to run from any seed.
pub trait Runnable: Seeded {
    /// Runs from `seed` and returns all operations. If `measure` is set, also returns a sample of that measure.
    fn measure(&self, seed: u64, record: bool, measure: Option<(&str, &Arguments)>) -> Finished;
    /// Runs from `seed` and returns the steps of the run. If the scenario is a schedule, returns its steps.
    ///
    /// # Errors
    /// If the run cannot be repeated as a schedule.
    fn steps(&self, seed: u64) -> Result<Box<dyn Replay + '_>, String>;
    /// Returns the measures that the family offers to charts.
    fn measures(&self) -> Vec<MeasureInfo>;
    /// Returns the scenario, including the faults of its plan.
    fn scenario(&self) -> &Scenario;
    /// Returns the configuration of the protocol as JSON, including all defaults.
    fn config(&self) -> serde_json::Value;
    /// Returns the time after which a node considers a silent node dead.
    fn base_timeout(&self) -> Nanos;
    /// Returns [`Protocol::IS_EXTERNAL`].
    fn is_external(&self) -> bool;
    /// Returns [`Protocol::may_differ`].
    fn may_differ(&self) -> bool;
}

/// Threads can share a simulation, because a run does not change it.
impl<N: Protocol<Family: FamilySpec>> Seeded for Simulation<N>
where
    Simulation<N>: Send + Sync,
{
    fn run(&self, seed: u64, record: bool) -> Finished {
        self.finished(self.run_from(seed, record))
    }

    fn run_twice(&self, seed: u64, record: bool) -> Finished {
        let (run, twice) = Simulation::run_twice(self, seed, record);
        self.finished(run).with(twice)
    }

    fn lint(&self, seed: u64) -> Finished {
        self.finished(Simulation::lint(self, seed))
    }

    fn find_parting(&self, seed: u64) -> Option<Parting> {
        Simulation::find_parting(self, seed)
    }
}

impl<N: Protocol<Family: FamilySpec>> Runnable for Simulation<N>
where
    Simulation<N>: Send + Sync,
{
    fn measure(&self, seed: u64, record: bool, measure: Option<(&str, &Arguments)>) -> Finished {
        let Run { verdict, summary, recording, history } = self.run_from(seed, record);
        let operations = operations(&history, &summary.clients.unknown_reads);
        let measured = measure.and_then(|(name, arguments)| {
            let measure = <N::Family as FamilySpec>::MEASURES.iter().find(|measure| measure.info.name == name)?;
            Some((measure.sample)(&history, arguments))
        });
        Finished { verdict, summary, history: Vec::new(), recording, operations, measured, twice: None }
    }

    fn steps(&self, seed: u64) -> Result<Box<dyn Replay + '_>, String> {
        self.replay(seed)
    }

    fn measures(&self) -> Vec<MeasureInfo> {
        <N::Family as FamilySpec>::MEASURES.iter().map(|measure| measure.info).collect()
    }

    fn scenario(&self) -> &Scenario {
        Simulation::scenario(self)
    }

    fn config(&self) -> serde_json::Value {
        serde_json::to_value(Simulation::config(self)).expect("a configuration is plain data")
    }

    fn base_timeout(&self) -> Nanos {
        N::base_timeout(Simulation::config(self))
    }

    fn is_external(&self) -> bool {
        N::IS_EXTERNAL
    }

    fn may_differ(&self) -> bool {
        N::may_differ(Simulation::config(self))
    }
}

impl<N: Protocol<Family: FamilySpec>> Simulation<N> {
    /// Removes the type parameter from a run. The family's own code formats the operations, and it may panic.
    fn finished(&self, run: Run<N>) -> Finished {
        let Run { mut verdict, mut summary, recording, history } = run;
        let lines = || match recording {
            Some(_) => self.named_by_promise(history.iter().map(json_line::<N::Family>).collect()),
            None => Vec::new(),
        };
        let history = catch_panic(lines).unwrap_or_else(|panic| {
            summary.ending = outside_of_steps::<N::Family>(panic, summary.steps, summary.time);
            verdict = Verdict::on(&summary, &Simulation::scenario(self).file.expect);
            Vec::new()
        });
        Finished { verdict, summary, history, recording, operations: Vec::new(), measured: None, twice: None }
    }

    /// Writes the consistency model of a history into its first line, if the model is weaker than `check` assumes.
    fn named_by_promise(&self, mut lines: Vec<String>) -> Vec<String> {
        const ASSUMED: [&str; 3] = ["linearizable", "strict-serializable", "counts-rise"];
        let names = <N::Family as FamilySpec>::HISTORY_CHECKS.iter().map(|check| check.invariant.name);
        let config = N::configuration(Simulation::config(self));
        let names = names.filter(|name| N::Family::applies(name, config.as_ref(), true));
        let counted: Vec<&str> = names.filter(|name| !self.except().iter().any(|except| except == name)).collect();
        let only = counted.first().copied().filter(|name| counted.len() == 1 && !ASSUMED.contains(name));
        if let Some(weaker) = N::Family::exported_model(config.as_ref()).or(only) {
            lines.iter_mut().take(1).for_each(|line| *line = promising(line, weaker));
        }
        lines
    }
}

/// Adds the declared model to a line of `history.jsonl`.
fn promising(line: &str, model: &str) -> String {
    format!("{{\"consistency\":\"{model}\",{}", line.trim_start_matches('{'))
}

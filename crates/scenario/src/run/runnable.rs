//! Runs scenarios without a type parameter for the protocol, for sweeps and commands.

use crate::judge::observations::{Repeat, RunOptions};
use crate::judge::outcome::{AnyRun, Divergence, Finished};
use crate::judge::verdict::Verdict;
use crate::load::resolve::config::roles_in;
use crate::load::scenario::Scenario;
use crate::prepare::prepared::Prepared;
use crate::protocol::node_kind::NodeKind;
use crate::run::replay::Replay;
use crate::text::problem::ScenarioError;
use splitbrain_core::interned::intern;
use splitbrain_core::node::monitor::Progress;
use splitbrain_core::node::{Harness, Nanos, Need, NodeRole};
use splitbrain_core::spec::measure::{Arguments, MeasureInfo, Sample};
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::observe::checks::outside_of_steps;
use splitbrain_engine::observe::requests::Requests;
use splitbrain_engine::observe::story::Story;

/// Something that can run from any seed: a scenario, or a swarm that draws a different
/// scenario for each seed.
pub trait Seeded: Send + Sync {
    /// Runs from `seed`, and records a trace if `record` is set.
    fn run(&self, seed: u64, record: bool) -> Finished;
    /// Runs twice from `seed` and compares the two runs.
    fn run_twice(&self, seed: u64, record: bool) -> Finished;
    /// Runs twice from `seed` and compares the two runs, but may omit the second if the first is long and passes. See
    /// [`Harness::seldom_differs`].
    fn run_checking_determinism(&self, seed: u64, record: bool) -> Finished;
    /// Returns [`Harness::allows_idle_faults`].
    fn allows_idle_faults(&self) -> bool;
    /// Runs from `seed`, and runs every handler a second time on a copy of its node, to find hidden state.
    fn lint(&self, seed: u64) -> Finished;
    /// Records runs from `seed` until two traces differ, and returns the first difference. Returns `None` if no traces
    /// differ.
    fn find_divergence(&self, seed: u64) -> Option<Divergence>;
}

/// A scenario with its protocol, ready to run from any seed.
///
/// A new method should have no default, so that the adapter of the facade cannot forget it.
pub trait Runnable: Seeded {
    /// Runs from `seed` and returns all operations. If `measure` is set, also returns a sample of that measure.
    fn measure(&self, seed: u64, record: bool, measure: Option<(&str, &Arguments)>) -> Finished;
    /// Runs from `seed` with any options, and returns all operations and a sample of `measure`. [`RunOptions::repeat`]
    /// has no effect.
    fn measure_with(&self, seed: u64, options: RunOptions, measure: Option<(&str, &Arguments)>) -> Finished;
    /// Runs from `seed` and returns the steps of the run. If the scenario is a schedule, returns its steps.
    ///
    /// # Errors
    /// If the run cannot be repeated as a schedule.
    fn steps(&self, seed: u64) -> Result<Box<dyn Replay + '_>, String>;
    /// Returns the measures that the family offers to charts.
    fn measures(&self) -> Vec<MeasureInfo>;
    /// Returns the scenario, including the faults of its plan.
    fn scenario(&self) -> &Scenario;
    /// Returns the scenario with the name of its plan instead of the plan's faults.
    fn declared(&self) -> &Scenario;
    /// Returns the further names that faults can use for nodes: the zones, and the roles of the protocol.
    fn roles(&self) -> Vec<NodeRole>;
    /// Returns the configuration of the protocol as JSON, including all defaults.
    fn config(&self) -> serde_json::Value;
    /// Returns the time after which a node considers a silent node dead.
    fn base_timeout(&self) -> Nanos;
    /// Returns [`Protocol::IS_EXTERNAL`](splitbrain_core::node::Protocol::IS_EXTERNAL), for the facade.
    fn is_external(&self) -> bool;
    /// Returns the decisions that depend on what the nodes run.
    fn kind(&self) -> NodeKind {
        NodeKind::of(self.is_external(), &self.harness())
    }
    /// Returns [`Protocol::may_differ`](splitbrain_core::node::Protocol::may_differ).
    fn may_differ(&self) -> bool;
    /// Returns [`Protocol::harness`](splitbrain_core::node::Protocol::harness).
    fn harness(&self) -> Harness;
    /// Returns a sentence for each option that the scenario sets although it has no effect, and for the harness.
    fn warnings(&self) -> Vec<String>;
    /// Runs from `seed` like [`Seeded::run`], and also returns the story of the run. This is cheaper than a recording.
    fn run_with_story(&self, seed: u64, record: bool) -> (Finished, Story) {
        let mut finished = self.run_with(seed, RunOptions { story: true, ..RunOptions::recording(record) });
        let story = std::mem::take(&mut finished.observations.story);
        (finished, story)
    }
    /// Runs from `seed`.
    fn run_with(&self, seed: u64, options: RunOptions) -> Finished;
    /// Returns [`FamilySpec::PROBING`](splitbrain_core::spec::family::FamilySpec::PROBING).
    fn probing_operations(&self) -> &'static [&'static str];
    /// Names a timeout of the protocol that is too short for the usual delays of the network and the disks.
    fn short_timeout(&self) -> Option<String>;
    /// Returns whether the clients continue after the faults, and are then held to the time limit of `progress`.
    fn limits_progress_after_faults(&self) -> bool;
    /// Returns whether an open load can replace the clients.
    fn takes_open_load(&self) -> bool;
    /// Returns the requests of `seed` under an open load; `None` if the scenario takes none.
    fn under_open_load(&self, seed: u64, deadline: Nanos) -> Option<Requests>;
    /// Starts the nodes once without faults if they [need it](NodeKind::needs_trial_start). See
    /// [`RunOptions::progress`].
    ///
    /// # Errors
    /// Returns an error with the end of its log if a server or a driver does not start.
    fn try_start(&self, progress: Option<Progress>) -> Result<(), ScenarioError>;

    /// Returns whether clients repeat requests, so that the protocol must cope with copies.
    fn repeats_requests(&self) -> bool;
    /// Returns [`Protocol::needs`](splitbrain_core::node::Protocol::needs).
    fn quorums(&self) -> Vec<Need>;
}

impl Seeded for Prepared {
    fn run(&self, seed: u64, record: bool) -> Finished {
        self.finished(self.run_from(seed, record), false)
    }

    fn run_twice(&self, seed: u64, record: bool) -> Finished {
        self.run_with(seed, RunOptions { repeat: Repeat::Always, ..RunOptions::recording(record) })
    }

    fn run_checking_determinism(&self, seed: u64, record: bool) -> Finished {
        self.run_with(seed, RunOptions { repeat: Repeat::IfWorthwhile, ..RunOptions::recording(record) })
    }

    fn allows_idle_faults(&self) -> bool {
        self.harness().allows_idle_faults
    }

    fn lint(&self, seed: u64) -> Finished {
        self.run_with(seed, RunOptions { twins: true, ..RunOptions::default() })
    }

    fn find_divergence(&self, seed: u64) -> Option<Divergence> {
        self.record_until_divergence(seed)
    }
}

impl Runnable for Prepared {
    fn measure(&self, seed: u64, record: bool, measure: Option<(&str, &Arguments)>) -> Finished {
        self.measure_with(seed, RunOptions::recording(record), measure)
    }

    fn measure_with(&self, seed: u64, mut options: RunOptions, measure: Option<(&str, &Arguments)>) -> Finished {
        let AnyRun { verdict, summary, recording, history, observations } = self.run_once(seed, &mut options);
        let operations = history.operations(&summary.clients.unknown_reads);
        let measured = measure.and_then(|(name, arguments)| {
            let place = self.measures().iter().position(|measure| measure.name == name)?;
            Some(match history.sample(place, arguments) {
                Sample::Nothing if self.kind().is_cheap_to_repeat => self.run_with_story(seed, false).1.sample(place),
                sample => sample,
            })
        });
        Finished { verdict, summary, history: Vec::new(), recording, operations, measured, twice: None, observations }
    }

    fn steps(&self, seed: u64) -> Result<Box<dyn Replay + '_>, String> {
        self.replay(seed)
    }

    fn measures(&self) -> Vec<MeasureInfo> {
        self.protocol().measures()
    }

    fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    fn declared(&self) -> &Scenario {
        &self.declared
    }

    fn roles(&self) -> Vec<NodeRole> {
        let file = &self.scenario.file;
        let zones = file.network.zones.iter().map(|(name, nodes)| NodeRole::of(name, nodes.clone()));
        zones.chain(roles_in(self.protocol(), file, Some(&*self.config))).collect()
    }

    fn config(&self) -> serde_json::Value {
        self.config.to_json().expect("a configuration is plain data")
    }

    fn base_timeout(&self) -> Nanos {
        self.config.base_timeout()
    }

    fn is_external(&self) -> bool {
        self.protocol().is_external
    }

    fn may_differ(&self) -> bool {
        self.config.may_differ()
    }

    fn harness(&self) -> Harness {
        self.config.harness(self.scenario.file.nodes)
    }

    fn warnings(&self) -> Vec<String> {
        let mixed = "the nodes have different settings, so the checks that compare their decisions with them are off";
        // A scenario that names its checks is vacuous if one of them is off.
        let expects_all = self.scenario.file.expect.holds.iter().any(|check| check == "all");
        let others = [self.harness().warning, (expects_all && self.config.weakens_checks()).then_some(mixed)];
        let others = others.into_iter().flatten().map(str::to_owned).chain(self.scenario.file.unused_keys_of_tcp());
        self.unused_options()
            .into_iter()
            .chain(others)
            .chain(self.equal_timeouts())
            .chain(crate::file::regions::warnings(&self.scenario.file))
            .chain(self.declared.file.warning_of_rare_failures())
            .chain(self.declared.file.warning_of_early_fault())
            .chain(crate::file::delays::warnings(&self.scenario.file))
            .chain(self.remarks())
            .chain(self.warning_of_other_version())
            .chain(self.warning_of_early_timer())
            .collect()
    }

    fn run_with(&self, seed: u64, mut options: RunOptions) -> Finished {
        assert!(options.line_sink.is_none() || options.repeat == Repeat::Never, "a comparison needs whole traces");

        let first = self.run_once(seed, &mut options);
        if !self.needs_second_run(&first, options.repeat) {
            return self.finished(first, options.counts_losses);
        }

        let (run, twice) = self.compare(first, self.run_once(seed, &mut options), seed);
        self.finished(run, options.counts_losses).with(twice)
    }

    fn probing_operations(&self) -> &'static [&'static str] {
        self.protocol().family.with_workload(&self.harness()).probing
    }

    fn repeats_requests(&self) -> bool {
        self.protocol().family.retries
    }

    fn quorums(&self) -> Vec<Need> {
        let needs = self.config.needs(self.scenario.file.nodes);
        if self.harness().design.is_none() {
            return needs;
        }
        // A design declares none, but the nodes of one role cannot stand in for those of another.
        let majority = |role: NodeRole| {
            let nodes = role.nodes?;
            Some(Need::of(intern(&role.name), nodes.clone(), nodes.len() as u32 / 2 + 1))
        };
        self.config.roles(self.scenario.file.nodes).into_iter().filter_map(majority).collect()
    }

    fn short_timeout(&self) -> Option<String> {
        self.usually_too_short()
    }

    fn limits_progress_after_faults(&self) -> bool {
        let (file, setup) = (&self.scenario.file, self.setup(0, false));
        let counts = file.expect.stalls.is_none() && !self.except.iter().any(|check| check == "progress");
        counts && file.schedule.is_none() && setup.after_faults > Nanos::ZERO && setup.bounds_after_faults.is_some()
    }

    fn takes_open_load(&self) -> bool {
        crate::file::open_load::obstacle(&self.scenario.file, &self.harness()).is_none()
    }

    fn under_open_load(&self, seed: u64, deadline: Nanos) -> Option<Requests> {
        let mut scenario = self.declared.clone();
        scenario.file.open_load(scenario.file.workload.rate.unwrap_or(crate::file::open_load::USUAL_RATE), deadline);
        Some(Prepared::of(self.protocol(), scenario).ok()?.run_from(seed, false).observations.requests)
    }

    fn try_start(&self, progress: Option<Progress>) -> Result<(), ScenarioError> {
        if self.kind().needs_trial_start { self.run_trial(progress) } else { Ok(()) }
    }
}

impl Prepared {
    /// Turns the history of a run into text. The family's own code formats the operations, and it may panic.
    /// Only a recorded run has that text, unless the caller `wants_history`.
    fn finished(&self, run: AnyRun, wants_history: bool) -> Finished {
        let AnyRun { mut verdict, mut summary, recording, history, observations } = run;
        let has_lines = wants_history || recording.is_some();
        let lines = || if has_lines { self.named_by_promise(history.json_lines()) } else { Vec::new() };
        let history = catch_panic(lines).unwrap_or_else(|panic| {
            summary.ending = outside_of_steps(self.protocol().family, panic, summary.steps, summary.time);
            verdict = Verdict::on(&summary, &self.scenario.file.expect);
            Vec::new()
        });
        Finished {
            verdict,
            summary,
            history,
            recording,
            operations: Vec::new(),
            measured: None,
            twice: None,
            observations,
        }
    }

    /// Writes the consistency model of a history into its first line, if the model is weaker than `check` assumes.
    fn named_by_promise(&self, mut lines: Vec<String>) -> Vec<String> {
        const ASSUMED: [&str; 4] = ["linearizable", "strict-serializable", "counts-rise", "replicas-agree"];
        let names = self.protocol().history_checks().map(|(check, _)| check.name);
        let config = self.config.configuration();
        let names = names.filter(|name| (self.protocol().applies)(name, config.as_ref(), true));
        let counted: Vec<&str> = names.filter(|name| !self.except.iter().any(|except| except == name)).collect();
        let only = counted.first().copied().filter(|name| counted.len() == 1 && !ASSUMED.contains(name));
        if let Some(weaker) = (self.protocol().exported_model)(config.as_ref()).or(only) {
            lines.iter_mut().take(1).for_each(|line| *line = promising(line, weaker));
        }
        lines
    }
}

/// Adds the declared model to a line of `history.jsonl`.
fn promising(line: &str, model: &str) -> String {
    format!("{{\"consistency\":\"{model}\",{}", line.trim_start_matches('{'))
}

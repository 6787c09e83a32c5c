//! Runs a scenario on one type of node. This is the entry point of the library.

use crate::history;
use crate::liveness::{judge_liveness, liveness_bounds, time_after_plan, too_short};
use crate::load::section;
use crate::names::{
    Vocabulary, check_bugs, check_catchers, check_counts, check_names, check_settling, left_out, not_promised,
};
use crate::network::resolve_network;
use crate::plan::faults_of;
use crate::{Problem, Scenario, ScenarioError, ScenarioFile, Verdict};
use splitbrain_core::node::{Delays, Nanos, Node, Op, Protocol, within};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::History;
use splitbrain_engine::cluster::panics::{Panic, catch_panic};
use splitbrain_engine::network::model::NetworkModel;
use splitbrain_engine::observe::checks::outside_of_steps;
use splitbrain_engine::observe::liveness::LivenessBounds;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::schedule::{self, Line, ScheduleStep};
use splitbrain_engine::run::scripted::{Script, play};
use splitbrain_engine::run::{setup::Setup, timed::Outcome, timed::run};
use std::fmt;
use std::path::Path;

/// A scenario with nodes of type `N`, ready to run.
pub struct Simulation<N: Node<Family: FamilySpec>> {
    scenario: Scenario,
    /// The original scenario, without the faults of its plan.
    declared: Scenario,
    config: N::Config,
    network: NetworkModel,
    schedule: Option<Vec<Line<Op<N>>>>,
    except: Vec<String>,
    seed: u64,
    record: bool,
}

/// A completed run.
pub struct Run<N: Node<Family: FamilySpec>> {
    /// How the run ended, compared with the expectations of the scenario.
    pub verdict: Verdict,
    /// Counters, times and the ending of the run.
    pub summary: Summary,
    /// The operations of the clients with their results.
    pub history: History<N::Family>,
    /// The trace of the run. `None` unless the run was recorded.
    pub recording: Option<Recording>,
}

impl<N: Node<Family: FamilySpec>> fmt::Debug for Simulation<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Simulation")
            .field("scenario", &self.scenario.id)
            .field("seed", &self.seed)
            .finish_non_exhaustive()
    }
}

impl<N: Node<Family: FamilySpec>> fmt::Debug for Run<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (verdict, summary) = (&self.verdict, &self.summary);
        f.debug_struct("Run").field("verdict", verdict).field("summary", summary).finish_non_exhaustive()
    }
}

impl<N: Protocol<Family: FamilySpec>> Simulation<N> {
    /// Reads a scenario file. Ignores its `protocol`, because `N` decides that.
    ///
    /// # Errors
    /// If the file cannot be read or contains an error.
    pub fn from_file(path: impl AsRef<Path>) -> Result<Self, ScenarioError> {
        Self::of(Scenario::read_so_far(path.as_ref(), &[])?)
    }

    /// Parses a scenario.
    ///
    /// # Errors
    /// If the text contains an error.
    pub fn from_text(text: &str) -> Result<Self, ScenarioError> {
        Self::of(Scenario::parse_so_far(text, "scenario", &[])?)
    }

    /// Checks a scenario against `N` and its family.
    ///
    /// # Errors
    /// If the scenario contains an error.
    pub fn of(mut scenario: Scenario) -> Result<Self, ScenarioError> {
        let mut found = Vec::new();
        if !scenario.has_nodes() {
            return Err(scenario.error(found));
        }
        if let Err(why) = check_catchers::<N>() {
            found.push(Problem::at("protocol", why));
        }
        check_bugs(&mut scenario.file, N::BUGS, &mut found);
        let config = checked_config::<N>(&scenario.file, &mut found);
        Self::resolve(scenario, config, found)
    }

    /// Checks everything except the configuration against `N` and its family.
    fn resolve(
        mut scenario: Scenario,
        config: Option<N::Config>,
        mut found: Vec<Problem>,
    ) -> Result<Self, ScenarioError> {
        let declared = scenario.clone();
        if let (Some(config), Some(plan)) = (&config, scenario.file.plan.take()) {
            let (nodes, run_for) = (scenario.file.nodes, scenario.file.run.length);
            match catch_panic(|| faults_of::<N>(&plan, config, nodes, run_for)) {
                Ok(Ok(faults)) => scenario.file.faults.extend(faults),
                Ok(Err(why)) => found.push(Problem::at("plan", why)),
                Err(panic) => found.push(panicked(&scenario.file, "plan", "makes the plan to its measure", panic)),
            }
        }
        let file = &scenario.file;
        let vocabulary = Vocabulary::of::<N::Family>();
        check_names(&scenario, &vocabulary, &mut found);
        let needs = config.as_ref().map(|config| catch_panic(|| N::needs(config, file.nodes))).transpose();
        let needs = needs.unwrap_or_else(|panic| {
            found.push(panicked(file, "config", "says what it needs", panic));
            None
        });
        if let Err(why) = file.run.survivors.check(file.nodes, &needs.unwrap_or_default()) {
            found.push(Problem::at("run.survivors", why));
        }
        let network = resolve_network(&file.network, &file.faults, file.nodes);
        let network = network.map_err(|problem| found.push(problem));
        for (place, fault) in file.faults.iter().enumerate() {
            if let Err((key, why)) = fault.check::<N::Family>(file.nodes, file.run.length) {
                found.push(Problem::at(format!("faults[{place}].{key}"), why));
            }
        }
        let schedule = file.schedule.as_ref().map(|lines| parse_lines::<N>(file, lines, &mut found));
        let mut after_faults = file.run.after_faults;
        if let (Some(config), Ok(network)) = (&config, &network) {
            match panics_before_a_run::<N>(file, config, network) {
                Some(problem) => found.push(problem),
                None => {
                    let delays = delays(file, network);
                    let after_plan =
                        declared.file.plan.as_ref().map(|_| time_after_plan::<N>(config, file.nodes, &delays));
                    after_faults = after_faults.or(after_plan);
                    let bound = N::liveness_bound(config, file.nodes, &delays);
                    check_settling(file, (after_faults.unwrap_or_default(), bound), &mut found);
                }
            }
        }
        let (Some(config), Ok(network), true) = (config, network, found.is_empty() && scenario.is_whole()) else {
            return Err(scenario.error(found));
        };
        let mut except = left_out(&file.expect, &vocabulary);
        except.extend(not_promised::<N>(&config, &file.expect).map(str::to_owned));
        let seed = file.seeds_to_run().first;
        scenario.file.run.after_faults = after_faults;
        Ok(Simulation { config, network, schedule, except, seed, record: false, scenario, declared })
    }

    /// Sets the seed. The default is the scenario's `seed`, otherwise the first of its `seeds`, otherwise 0.
    pub fn seed(mut self, seed: u64) -> Self {
        self.seed = seed;
        self
    }

    /// Records a trace of the run. This changes nothing else.
    pub fn record(mut self) -> Self {
        self.record = true;
        self
    }

    /// Returns the configuration, including all defaults.
    pub fn config(&self) -> &N::Config {
        &self.config
    }

    /// Replaces the configuration. It is checked like that of the file, and the faults of the plan are scaled to it.
    ///
    /// # Errors
    /// If the configuration is invalid, or if the rest of the scenario does not fit it.
    pub fn with_config(self, config: N::Config) -> Result<Self, ScenarioError> {
        let mut scenario = self.declared;
        match serde_json::to_value(&config) {
            Ok(serde_json::Value::Object(written)) => scenario.file.config = written,
            Ok(_) | Err(_) => return Err(scenario.error(vec![Problem::at("config", "is not written as an object")])),
        }
        let mut found = Vec::new();
        let config = allowed::<N>(config, &scenario.file, &mut found);
        Ok(Simulation { seed: self.seed, record: self.record, ..Self::resolve(scenario, config, found)? })
    }

    /// Returns the scenario, including the faults of its plan.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the names of the checks that do not count in this scenario.
    pub fn except(&self) -> &[String] {
        &self.except
    }

    /// Runs the simulation. The result depends only on the scenario, the seed and the version of splitbrain.
    pub fn run(&self) -> Run<N> {
        self.run_from(self.seed, self.record)
    }

    /// Runs from `seed`, and records a trace if `record` is set.
    pub fn run_from(&self, seed: u64, record: bool) -> Run<N> {
        // The configuration counts how often planted bugs act, so each run needs its own copy.
        let config = self.config.clone();
        let outcome = match &self.schedule {
            Some(lines) if self.scenario.file.lenient => self.play_leniently(lines, record),
            Some(lines) => play::<N>(&self.script(lines, record), config),
            None => run::<N>(&self.setup(seed, record), config),
        };
        self.judged(outcome)
    }

    /// Checks the history of a run, and compares the result with the expectations.
    pub(crate) fn judged(&self, outcome: Outcome<N>) -> Run<N> {
        let Outcome { mut summary, history, recording, config } = outcome;
        summary.bugs = config.as_ref().map_or_else(Vec::new, N::bugs);
        summary.not_guaranteed = not_promised::<N>(&self.config, &self.scenario.file.expect).collect();
        let of_plan = summary.faults.iter_mut().skip(self.declared.file.faults.len());
        of_plan.for_each(|fault| fault.may_be_missing = true);
        let may_stall = self.scenario.file.expect.stalls.is_some();
        let described = N::configuration(&self.config);
        let selection = (described.as_ref(), &self.except[..]);
        let judged = catch_panic(|| {
            history::check::<N::Family>(&mut summary, &history, selection, may_stall);
            history::check_stronger::<N::Family>(&mut summary, &history, N::stronger_model(&self.config));
        });
        if let Err(panic) = judged {
            summary.ending = outside_of_steps::<N::Family>(panic, summary.steps, summary.time);
        }
        if N::SAFE_ONLY_IN_TIME
            && let Ending::Violated(violation) = &mut summary.ending
            && let Some(why) =
                too_short::<N>(&self.config, &self.scenario.file, &delays(&self.scenario.file, &self.network))
        {
            violation.evidence += &format!("; {why}");
        }
        judge_liveness(&mut summary, &self.scenario.file.expect, &self.except);
        let mut verdict = Verdict::on(&summary, &self.scenario.file.expect);
        if let Ending::Unplayable(line) = &summary.ending {
            let place = self.scenario.place_of(&format!("schedule[{}]", line.place));
            let place = place.map_or(String::new(), |(line, column)| format!(":{line}:{column}"));
            verdict.reasons = vec![format!("{}{place}: {line}", self.scenario.origin)];
        }
        Run { verdict, summary, history, recording }
    }

    /// Returns the lines of the schedule, if the scenario has one.
    pub(crate) fn schedule(&self) -> Option<&[Line<Op<N>>]> {
        self.schedule.as_deref()
    }

    pub(crate) fn script(&self, lines: &[Line<Op<N>>], record: bool) -> Script<Op<N>> {
        let file = &self.scenario.file;
        Script {
            nodes: file.nodes,
            // If a recorded run had separate steps for syncs, its schedule has a line for each of them.
            immediate: file.disk.sync.max == Nanos::ZERO
                && !lines.iter().any(|line| matches!(line.what, ScheduleStep::Sync(..))),
            lines: lines.to_vec(),
            except: self.except.clone(),
            watched: self.scenario.file.expect.watched(),
            record,
        }
    }

    pub(crate) fn setup(&self, seed: u64, record: bool) -> Setup {
        let file = &self.scenario.file;
        let delays = delays(file, &self.network);
        let sync_median = within(1 << 63, file.disk.sync);
        let usual = Delays { message_max: self.network.message_median(), sync_max: sync_median, ..delays };
        // The limits leave room for timeouts that expire occasionally, so median delays are enough for this decision.
        let is_quick = too_short::<N>(&self.config, file, &usual).is_none();
        let bounds = |network: &NetworkModel| {
            let bounds = liveness_bounds::<N>(&self.config, file.nodes, &delays, network).filter(|_| is_quick)?;
            // A client that asks a random node may be refused by nodes that know no leader.
            let refusals = if file.workload.roam.is_never() { Nanos::ZERO } else { delays.refusal_max * 2 };
            Some(LivenessBounds { average: bounds.average.map(|average| average + refusals), ..bounds })
        };
        Setup {
            nodes: file.nodes,
            network: self.network.clone(),
            disk: file.disk.clone(),
            faults: file.faults.clone(),
            workload: file.workload.clone(),
            run_for: file.run.length,
            events_max: file.run.events,
            bounds: bounds(&self.network),
            too_short: too_short::<N>(&self.config, file, &delays),
            after_faults: file.run.after_faults.unwrap_or_default(),
            bounds_after_faults: bounds(&healed(&self.network)),
            deaf_are_harmless: N::deaf_are_harmless(&self.config),
            keeps_connected_leaders: N::keeps_connected_leaders(&self.config),
            liveness_bound: N::liveness_bound(&self.config, file.nodes, &delays),
            exchange: delays.message_max * 2 + delays.sync_max * 2,
            disk_budget: file.disk.budget.unwrap_or((file.nodes - 1) / 2),
            survivors: file.run.survivors.clone(),
            needs: N::needs(&self.config, file.nodes),
            final_reads: N::final_reads(&self.config, file.nodes),
            watched: file.expect.watched(),
            blocks: file.expect.blocks.as_ref().and_then(|blocks| {
                file.faults.iter().position(|fault| fault.timing().name == Some(blocks.fault.as_str()))
            }),
            except: self.except.clone(),
            redraw: file.run.redraw.clone(),
            draws: file.run.draws.clone(),
            seed,
            record,
            twins: false,
        }
    }
}

/// Returns the delays of a cluster without active faults.
fn delays(file: &ScenarioFile, network: &NetworkModel) -> Delays {
    Delays {
        message_max: network.message_max(),
        sync_max: file.disk.sync.max,
        retry_max: file.workload.timeout + file.workload.backoff.max + file.workload.think.max,
        refusal_max: file.workload.backoff.max + file.workload.think.max,
        clients: file.workload.clients,
    }
}

/// Returns the network as it is after all faults have ended.
fn healed(network: &NetworkModel) -> NetworkModel {
    let mut network = network.clone();
    network.heal();
    network
}

/// Reports a panic in the protocol's code while the scenario is loaded. A panic in splitbrain itself continues.
fn panicked(file: &ScenarioFile, key: impl Into<String>, does: &str, panic: Panic) -> Problem {
    let protocol = &file.protocol;
    Problem::at(key, format!("the protocol `{protocol}` panics as it {does}: {}", panic.of_others()))
}

/// Calls all functions of the protocol that a run calls before its first step. They depend only on the configuration,
/// so if they do not panic now, they will not panic later.
fn panics_before_a_run<N: Protocol<Family: FamilySpec>>(
    file: &ScenarioFile,
    config: &N::Config,
    network: &NetworkModel,
) -> Option<Problem> {
    let delays = delays(file, network);
    let asked: [(&str, &dyn Fn()); 7] = [
        ("describes its final reads", &|| _ = N::final_reads(config, file.nodes)),
        ("says its liveness bound", &|| _ = N::liveness_bound(config, file.nodes, &delays)),
        ("lists its deadlines", &|| _ = N::deadlines(config, file.nodes)),
        ("says how quick it is", &|| _ = liveness_bounds::<N>(config, file.nodes, &delays, network)),
        ("says how long to go on after a plan", &|| _ = time_after_plan::<N>(config, file.nodes, &delays)),
        ("describes its configuration", &|| _ = N::configuration(config)),
        ("says what it does not guarantee", &|| _ = N::not_guaranteed(config)),
    ];
    let panic =
        |(does, ask): (&str, &dyn Fn())| catch_panic(ask).err().map(|panic| panicked(file, "config", does, panic));
    asked.into_iter().find_map(panic)
}

/// Reads the configuration of the protocol and checks it.
fn checked_config<N: Protocol<Family: FamilySpec>>(file: &ScenarioFile, found: &mut Vec<Problem>) -> Option<N::Config> {
    catch_panic(|| read_config::<N>(file, found)).unwrap_or_else(|panic| {
        found.push(panicked(file, "config", "checks its configuration", panic));
        None
    })
}

fn read_config<N: Protocol<Family: FamilySpec>>(file: &ScenarioFile, found: &mut Vec<Problem>) -> Option<N::Config> {
    let before = found.len();
    let config: N::Config = section("config", serde_json::Value::Object(file.config.clone()), found)?;
    if found.len() > before {
        return None;
    }
    allowed::<N>(config, file, found)
}

/// Returns the configuration if the protocol accepts it.
fn allowed<N: Protocol<Family: FamilySpec>>(
    config: N::Config,
    file: &ScenarioFile,
    found: &mut Vec<Problem>,
) -> Option<N::Config> {
    if let Err((key, why)) = N::check_config(&config, file.nodes) {
        found.push(Problem::at(format!("config.{key}"), why));
        return None;
    }
    check_counts(file, &N::bugs(&config), found);
    Some(config)
}

/// Parses a schedule and returns its valid lines.
fn parse_lines<N: Node<Family: FamilySpec>>(
    file: &ScenarioFile,
    lines: &[String],
    found: &mut Vec<Problem>,
) -> Vec<Line<Op<N>>> {
    let (mut parsed, mut wrong) = (Vec::new(), Vec::new());
    for (place, line) in lines.iter().enumerate() {
        let key = format!("schedule[{place}]");
        match catch_panic(|| schedule::parse::<N::Family>(line, file.nodes)) {
            Ok(Ok(line)) => parsed.push(line),
            Ok(Err(why)) => wrong.push(Problem::at(key, why)),
            Err(panic) => wrong.push(panicked(file, key, "reads this line", panic)),
        }
    }
    found.append(&mut wrong);
    parsed
}

//! Searches the cluster of a scenario. Uses its configuration and expectations, but not its faults and times.

use crate::explore::{Ended, Explorable, Messages, Report, Search, explore};
use splitbrain_core::node::{BugCount, ClientId, NodeId, Op, Protocol, Purpose, RequestId, StateConstraint, Stream};
use splitbrain_core::spec::family::{FamilySpec, Generator};
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::observe::checks::GENERIC;
use splitbrain_scenario::{Expect, Problem, Scenario, ScenarioError, ScenarioFile, Simulation};

/// The options and limits of a search.
#[derive(Clone, Debug)]
pub struct Limits {
    /// The maximum depth; `None` for no limit.
    pub depth: Option<u32>,
    /// The maximum number of distinct states.
    pub states: usize,
    /// The maximum memory in bytes.
    pub memory: usize,
    /// The maximum number of crashes.
    pub crashes: u32,
    /// The number of client requests. Each comes from a different client and may arrive at any node.
    pub requests: u32,
    /// The name of the protocol's state constraint; `None` for the first one.
    pub constraint: Option<String>,
    /// Whether each message is delivered at most once instead of any number of times.
    pub bag: bool,
}

/// The result of searching a scenario.
#[derive(Clone, Debug)]
pub struct Exploration {
    /// The report of the search.
    pub report: Report,
    /// The description of the state constraint.
    pub constraint: &'static str,
    /// The violation that the scenario expects.
    pub expects: Option<String>,
    /// The first fact that was emitted although the scenario excludes it (`at-most`).
    pub ruled_out: Option<String>,
    /// The reasons why a search without a violation shows nothing.
    pub vacuous: Vec<String>,
}

impl Exploration {
    fn of(report: Report, constraint: &'static str, expects: Option<String>) -> Self {
        Exploration { report, constraint, expects, ruled_out: None, vacuous: Vec::new() }
    }
}

/// Searches the cluster of a scenario. The requests are the first ones that its workload would generate, with the types
/// of operations in turn.
///
/// # Errors
/// Returns an error if the scenario is invalid, or expects something that a search cannot check. Also returns an error
/// if the protocol has no state constraint with the given name.
pub fn explore_scenario<N: Protocol<Family: FamilySpec> + Explorable>(
    scenario: Scenario,
    limits: &Limits,
) -> Result<Exploration, ScenarioError> {
    explore_within(scenario, limits, N::STATE_CONSTRAINTS)
}

/// Searches like [`explore_scenario`], but `limits` selects one of the given state constraints.
pub fn explore_within<N: Protocol<Family: FamilySpec> + Explorable>(
    scenario: Scenario,
    limits: &Limits,
    constraints: &[StateConstraint<N>],
) -> Result<Exploration, ScenarioError> {
    let simulation = Simulation::<N>::of(scenario)?;
    let constraint = find_constraint(constraints, limits.constraint.as_deref());
    let constraint = constraint.map_err(|problem| simulation.scenario().error(vec![problem]))?;
    let file = &simulation.scenario().file;
    let mut problems = not_searched(&file.expect);
    if !file.node_config.is_empty() {
        problems.push(Problem::at("node_config", "the search gives all nodes the same settings: use `hunt`"));
    }
    if !problems.is_empty() {
        return Err(simulation.scenario().error(problems));
    }
    let each = size_of::<(NodeId, RequestId, Op<N>)>() * file.nodes as usize;
    let expects = file.expect.violates.clone();
    // The search does not count its memory until the requests exist, so their size is checked here.
    if (limits.requests as usize).saturating_mul(each) > limits.memory {
        return Ok(Exploration::of(Report::of_nothing(Ended::Memory), constraint.text, expects));
    }
    let requests = catch_panic(|| requests::<N>(limits.requests, file.nodes, file.workload.keys)).map_err(|panic| {
        let (family, panic) = (N::Family::NAME, panic.of_others());
        let why = format!("the family `{family}` panics as it draws operations: {panic}");
        simulation.scenario().error(vec![Problem::at("workload", why)])
    })?;
    let search = Search::<N> {
        messages: if limits.bag { Messages::Bag } else { Messages::Set },
        crashes: limits.crashes,
        requests,
        depth: limits.depth.unwrap_or(u32::MAX),
        states: limits.states,
        memory: limits.memory,
        limit: constraint.within,
        except: simulation.except().to_vec(),
        watched: file.expect.watched(),
        ..Search::new(file.nodes, simulation.config().clone())
    };
    let report = explore(&search);
    Ok(conclude(report, constraint.text, file, N::bugs(&search.config)))
}

/// Compares the result of a search with the expectations of its scenario.
fn conclude(report: Report, constraint: &'static str, file: &ScenarioFile, bugs: Vec<BugCount>) -> Exploration {
    let (needed, limits) = report.watched.split_at_checked(file.expect.reaches.len()).unwrap_or_default();
    let ruled_out = file.expect.at_most.iter().zip(limits).find(|(_, seen)| **seen);
    let ruled_out = ruled_out.map(|(pattern, _)| pattern.one().to_string());
    let mut vacuous = missing(&file.expect, needed, &report);
    let bugs = bugs.into_iter().filter(|bug| bug.acted == 0);
    vacuous.extend(bugs.map(|bug| format!("the planted bug `{}` never took effect", bug.bug)));
    Exploration { ruled_out, vacuous, ..Exploration::of(report, constraint, file.expect.violates.clone()) }
}

/// Returns an error for each expectation that a search cannot check.
fn not_searched(expect: &Expect) -> Vec<Problem> {
    // A search ignores the faults, the workload and the times that such limits were measured for.
    let mut expect = expect.clone();
    expect.forget_as_written();

    let about_time = expect.about_time().into_iter().map(|key| {
        let why = format!("`explore` does not simulate time: leave this out with `--set expect.{key}=null`");
        Problem::at(format!("expect.{key}"), why)
    });
    let counts = expect.at_most.iter().enumerate().filter(|(_, pattern)| pattern.times > 0).map(|(place, pattern)| {
        let why = format!("`explore` does not count facts: `{pattern}` can only be ruled out with `x0`");
        Problem::at(format!("expect.at-most[{place}]"), why)
    });
    let breaks = expect.violates.as_deref().filter(|name| *name == "at-most").map(|_| {
        Problem::at("expect.violates", "`explore` looks for violations of invariants: expected the name of one")
    });
    about_time.chain(counts).chain(breaks).collect()
}

/// Returns the expected facts that were not reached, and the checks in `holds` that were never made. The search does
/// not count facts, so one occurrence is enough.
fn missing(expect: &Expect, reached: &[bool], report: &Report) -> Vec<String> {
    let is_missing = |(_, reached): &(&Pattern, &bool)| !**reached;
    let facts = expect.reaches.iter().zip(reached).filter(is_missing);
    let facts = facts.map(|(pattern, _)| format!("`{}` was not reached within the state constraint", pattern.one()));
    let is_generic = |name: &str| GENERIC.iter().any(|invariant| invariant.name == name);
    let was_checked = |name: &str| report.checked.iter().any(|(checked, count)| *checked == name && *count > 0);
    let counts = |name: &&String| *name != "all" && !expect.except.contains(name) && !is_generic(name);
    let unchecked = expect.holds.iter().filter(counts).filter(|name| !was_checked(name));
    facts.chain(unchecked.map(|name| format!("`{name}` was never checked"))).collect()
}

fn find_constraint<'c, N: Protocol>(
    all: &'c [StateConstraint<N>],
    name: Option<&str>,
) -> Result<&'c StateConstraint<N>, Problem> {
    let everything: &'static StateConstraint<N> =
        &StateConstraint { name: "all", text: "all states", within: |_, _| true };
    let Some(name) = name else { return Ok(all.first().unwrap_or(everything)) };
    all.iter().find(|constraint| constraint.name == name).ok_or_else(|| {
        let names: Vec<&str> = all.iter().map(|constraint| constraint.name).collect();
        Problem::at("--constraint", format!("unknown state constraint `{name}`, expected one of {}", names.join(", ")))
    })
}

fn requests<N: Protocol<Family: FamilySpec>>(count: u32, nodes: u32, keys: u32) -> Vec<(NodeId, RequestId, Op<N>)> {
    let mut generator = <N::Family as FamilySpec>::Generator::new(keys);
    let kinds = <N::Family as FamilySpec>::OPERATIONS.len();
    let mut all = Vec::new();
    for number in 0..count {
        let client = ClientId::new(number);
        let mut draws = Stream::new(0, Purpose::Client, u64::from(number));
        // Writes come first, because a store without writes shows little.
        let op = generator.draw((number as usize + 1) % kinds, client, &mut draws);
        let request = RequestId { client, sequence: 1 };
        all.extend(NodeId::all(nodes).map(|node| (node, request, op.clone())));
    }
    all
}

//! Searches the cluster of a scenario. Uses its configuration and expectations, but not its faults and times.

use crate::requests::steps_of;
use crate::typed::{Given, explore_given};
use crate::{Clients, Ended, Explorable, Findings, Messages, Options, Report, Search, design};
use splitbrain_core::node::{BugCount, NodeId, Op, Protocol, RequestId, StateConstraint};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::observe::checks::GENERIC;
use splitbrain_scenario::{Expect, Prepared, Problem, ProtocolType, Scenario, ScenarioError, ScenarioFile};

const ALL_STATES: &str = "all states";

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

/// The result of searching a scenario with [`Options`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Explored {
    /// The comparison with the expectations of the scenario.
    pub exploration: Exploration,
    /// What the options have found.
    pub findings: Findings,
}

/// Searches the cluster of a scenario. The requests are the first ones that its workload would generate, with the types
/// of operations in turn.
///
/// # Errors
/// Returns an error if the scenario is invalid, or expects something that a search cannot check. Also returns an error
/// if `constraints` lacks the one that `limits` names, or if the options do not fit.
pub fn explore_scenario_with<N: Protocol<Family: FamilySpec> + Explorable>(
    scenario: Scenario,
    limits: &Limits,
    options: &Options,
    constraints: &[StateConstraint<N>],
) -> Result<Explored, ScenarioError> {
    explore_scenario_of(ProtocolType::of::<N>(), scenario, limits, options, constraints)
}

/// Does the same for a description of `N` that may have a definition.
///
/// # Errors
/// In the same cases.
pub fn explore_scenario_of<N: Protocol<Family: FamilySpec> + Explorable>(
    protocol: &ProtocolType,
    scenario: Scenario,
    limits: &Limits,
    options: &Options,
    constraints: &[StateConstraint<N>],
) -> Result<Explored, ScenarioError> {
    let prepared = Prepared::of(protocol, scenario.for_tests())?;
    let (config, design) = (prepared.config_of::<N>(), prepared.harness().design);
    let order = prepared.scenario().file.network.order;
    let of_design = design.as_ref().map(|design| design::options_for(design, options, order, limits.bag));
    let options = of_design.as_ref().unwrap_or(options);

    let constraints = if has_numeric_bounds(limits, options) && design.is_none() { &[] } else { constraints };
    let error = |problem| prepared.scenario().error(vec![problem]);
    let constraint = find_constraint(constraints, limits.constraint.as_deref()).map_err(error)?;
    let file = &prepared.scenario().file;
    let problems = problems(file, options);
    if !problems.is_empty() {
        return Err(prepared.scenario().error(problems));
    }

    // The search does not count its memory until the requests exist, so their size is checked here.
    let each = size_of::<(NodeId, RequestId, Op<N>)>() * file.nodes as usize;
    if (limits.requests as usize).saturating_mul(each) > limits.memory {
        let findings = Findings::of(Report::of_nothing(Ended::Memory));
        return Ok(conclude(findings, constraint.text, file, options, Vec::new()));
    }
    let given = given::<N>(file, config, options).map_err(|why| error(Problem::at("schedule", why)))?;
    let clients = Clients::<N> { config, nodes: file.nodes, keys: file.workload.keys, count: limits.requests, options };
    let requests = draw_requests(&clients, &given).map_err(error)?;

    let mut search = Search::<N> {
        messages: if limits.bag { Messages::Bag } else { Messages::Set },
        crashes: if design.is_some() && !N::survives_crashes(config) { 0 } else { limits.crashes },
        requests,
        depth: limits.depth.unwrap_or(u32::MAX),
        states: limits.states,
        memory: limits.memory,
        limit: constraint.within,
        except: prepared.except.clone(),
        watched: file.expect.watched(),
        ..Search::new(file.nodes, config.clone())
    };
    let options = &Options { holds: file.expect.holds.clone(), ..options.clone() };
    let findings = match &design {
        Some(design) => {
            let mut findings = design::explore(design, &mut search, options, &given);
            design::review(design, file.nodes, options, &mut findings);
            Findings { assumes_timing: design.assumes.timing, ..findings }
        }
        // A built-in protocol knows that the clock stands still here.
        None => Findings { reads_clock: false, ..explore_given(&search, options, &given) },
    };
    if let (Some((index, why)), Some(lines)) = (&findings.unplayable, &file.schedule) {
        return Err(error(Problem::at(format!("schedule[{index}]"), format!("`{}`: {why}", lines[*index]))));
    }
    let is_idle = search.requests.is_empty() && !findings.report.checked.is_empty() && findings.checks_after_start == 0;
    let unreached = design.as_ref().map(|design| design::unreached(design, &prepared.except, &findings));
    let text = if design.is_some_and(|design| !design.has_constraint) { ALL_STATES } else { constraint.text };

    let mut explored = conclude(findings, text, file, options, N::bugs(&search.config));
    explored.exploration.vacuous.extend(unreached.into_iter().flatten());
    if is_idle {
        let why = "no invariant had anything to check after the start: use `--requests 1`";
        explored.exploration.vacuous.insert(0, why.to_owned());
    }
    Ok(explored)
}

fn draw_requests<N: Protocol<Family: FamilySpec> + Explorable>(
    clients: &Clients<N>,
    given: &Given<N>,
) -> Result<Vec<(NodeId, RequestId, Op<N>)>, Problem> {
    let requests = catch_panic(|| clients.requests_after(&given.requests)).map_err(|panic| {
        let (family, panic) = (N::Family::NAME, panic.of_others());
        Problem::at("workload", format!("the family `{family}` panics as it draws operations: {panic}"))
    });
    requests?.map_err(|why| Problem::at("--requests", why))
}

/// A constraint counts from the first start, so numbers replace the default one.
fn has_numeric_bounds(limits: &Limits, options: &Options) -> bool {
    limits.constraint.is_none() && (options.timers.is_some() || options.after_schedule)
}

fn given<N: Protocol<Family: FamilySpec> + Explorable>(
    file: &ScenarioFile,
    config: &N::Config,
    options: &Options,
) -> Result<Given<N>, String> {
    let mut given = Given { start: None, requests: Vec::new(), signs: N::signs(config) };
    if let Some(lines) = file.schedule.as_ref().filter(|_| options.after_schedule) {
        let (steps, requests) = steps_of(lines, file.nodes)?;
        given.start = Some(steps);
        for (node, request, op) in requests {
            given.requests.push((node, request, N::Family::parse_op(&op)?));
        }
    }
    Ok(given)
}

/// Returns the reasons why a scenario cannot be searched with these options.
fn problems(file: &ScenarioFile, options: &Options) -> Vec<Problem> {
    let mut problems = not_searched(&file.expect);
    if !file.node_config.is_empty() {
        problems.push(Problem::at("node_config", "the search gives all nodes the same settings: use `hunt`"));
    }
    if options.after_schedule && file.schedule.as_ref().is_none_or(Vec::is_empty) {
        let why = "the scenario has no `schedule`: `play` and `trace --format schedule` write one";
        problems.push(Problem::at("--after-schedule", why));
    }
    problems.extend(options.conflict().map(|conflict| Problem::at("options", conflict)));
    for node in options.requests_at.iter().filter(|node| node.index() >= file.nodes as usize) {
        problems.push(Problem::at("--requests-at", format!("unknown node {node}, expected n1 to n{}", file.nodes)));
    }
    problems
}

/// Compares the result of a search with the expectations of its scenario.
fn conclude(
    findings: Findings,
    constraint: &'static str,
    file: &ScenarioFile,
    options: &Options,
    bugs: Vec<BugCount>,
) -> Explored {
    let report = findings.report.clone();
    let (needed, limits) = report.watched.split_at_checked(file.expect.reaches.len()).unwrap_or_default();
    let ruled_out = file.expect.at_most.iter().zip(limits).find(|(_, seen)| **seen);
    let ruled_out = ruled_out.map(|(pattern, _)| pattern.one().to_string());

    let mut vacuous = missing(&file.expect, needed, &findings);
    vacuous.extend(findings.review.vacuous().cloned());
    for BugCount { bug, acted } in bugs {
        if acted == 0 {
            vacuous.push(format!("the planted bug `{bug}` never took effect"));
        } else if findings.report.violation.is_none() {
            vacuous.push(format!("the planted bug `{bug}` needs time, disks or wider bounds to show: use `hunt`"));
        }
    }
    let idle = findings.idle_options.iter();
    vacuous.extend(idle.map(|(option, missing)| format!("`config.{option}` never acted: {missing} within the bounds")));
    if options.eventually && findings.waiting == 0 {
        vacuous.push("no node ever waited for anything, so `--eventually` had nothing to check".to_owned());
    }
    if options.histories && findings.histories.iter().all(|(_, count)| *count == 0) {
        vacuous.push(match findings.histories.is_empty() {
            true => "the protocol has no history check, so `--histories` had nothing to do".to_owned(),
            false => "`--histories` had nothing to check: use more `--requests`, or another `--constraint`".to_owned(),
        });
    }

    let expects = file.expect.violates.clone();
    Explored { exploration: Exploration { report, constraint, expects, ruled_out, vacuous }, findings }
}

/// Returns an error for each expectation that a search cannot check.
fn not_searched(expect: &Expect) -> Vec<Problem> {
    // A search ignores the faults, the workload and the times that such limits were measured for.
    let mut expect = expect.clone();
    expect.forget_as_written();

    let about_time = expect.about_time().into_iter().chain(expect.limits.keys().map(String::as_str)).map(|key| {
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
fn missing(expect: &Expect, reached: &[bool], findings: &Findings) -> Vec<String> {
    let is_missing = |(_, reached): &(&Pattern, &bool)| !**reached;
    let facts = expect.reaches.iter().zip(reached).filter(is_missing);
    let facts = facts.map(|(pattern, _)| format!("`{}` was not reached within the state constraint", pattern.one()));
    let is_generic = |name: &str| GENERIC.iter().any(|invariant| invariant.name == name);
    let checks = || findings.report.checked.iter().chain(&findings.histories);
    let was_checked = |name: &str| checks().any(|(checked, count)| *checked == name && *count > 0);
    let counts = |name: &&String| *name != "all" && !expect.except.contains(name) && !is_generic(name);
    let unchecked = expect.holds.iter().filter(counts).filter(|name| !was_checked(name));
    facts.chain(unchecked.map(|name| format!("`{name}` was never checked"))).collect()
}

fn find_constraint<'c, N: Protocol>(
    all: &'c [StateConstraint<N>],
    name: Option<&str>,
) -> Result<&'c StateConstraint<N>, Problem> {
    let everything: &'static StateConstraint<N> =
        &StateConstraint { name: "all", text: ALL_STATES, within: |_, _| true };
    let Some(name) = name else { return Ok(all.first().unwrap_or(everything)) };
    all.iter().find(|constraint| constraint.name == name).ok_or_else(|| {
        let names: Vec<&str> = all.iter().map(|constraint| constraint.name).collect();
        Problem::at("--constraint", format!("unknown state constraint `{name}`, expected one of {}", names.join(", ")))
    })
}

//! The exhaustive search of a cluster of actors.

use crate::explain::violated;
use crate::host::{Config, Host, Written};
use crate::properties::{Focus, Kind, Property, is_raised, raise};
use crate::requests::Request;
use crate::setup::{Bounds, Setup, Subject, invalid};
use crate::show::{Shown, show};
use crate::{Actor, Cluster, Failure, FailureKind, Passed};
use splitbrain_core::compact::interned::intern;
use splitbrain_core::node::{NodeId, RequestId};
use splitbrain_core::text::sheet::Sheet;
use splitbrain_scenario::RunOptions;
use splitbrain_search::explore::{
    self, Clients, Ended, Findings, Messages, Options, Report, Search, Violation, explore_with,
};
use std::sync::Arc;

/// A request at one of the nodes at which it may arrive.
type Arrival = (NodeId, RequestId, Request);

pub(crate) fn explore<A: Actor>(cluster: &Cluster<A>) -> Result<Passed, Box<Failure>> {
    let subject = cluster.subject();
    let (setup, clients) = (&subject.setup, subject.checked()?.scenario().file.workload.clients);
    let Bounds { crashes, at_most_once, states, steps, memory, .. } = setup.bounds;
    let config = |focus: Focus| {
        let rules = Arc::new(cluster.rules(focus, &subject.seen));
        Config { written: Written::default(), rules, design: None, mistake: None }
    };

    let mut options = Options::default();
    (options.histories, options.requests) = (true, requests(setup, clients));
    let clients =
        Clients::<Host<A>> { config: &config(&|_| true), nodes: setup.nodes, keys: 1, count: 0, options: &options };
    let arrivals =
        clients.requests().map_err(|why| Failure::because(FailureKind::Invalid, format!("`requests`: {why}")))?;

    let search = |focus: Focus, arrivals: &[Arrival]| Search::<Host<A>> {
        messages: if at_most_once { Messages::Bag } else { Messages::Set },
        crashes: if setup.shape.has_crashes { crashes } else { 0 },
        requests: arrivals.to_vec(),
        // The initial state has depth 1.
        depth: steps.saturating_add(1),
        states,
        memory,
        limit: |host, _| host.is_within,
        ..Search::new(setup.nodes, config(focus))
    };
    raise(&subject.seen.is_searching);
    let passed =
        search_all(&subject, &arrivals, &|focus, arrivals, options| explore_with(&search(focus, arrivals), options))?;

    let bounds = explore::Bounds::of(&search(&|_| true, &arrivals), &safety(setup));
    Ok(Passed { bounds: intern(&in_words(&bounds, setup, cluster.constraint.is_some())), ..passed })
}

/// Returns the chosen requests. Otherwise puts and gets alternate, and each of the actor's own requests is made once.
fn requests(Setup { bounds, shape, .. }: &Setup, clients: u32) -> Vec<String> {
    if !bounds.requests.is_empty() {
        return bounds.requests.clone();
    }

    // A single client would only write.
    let of_store = (1..=clients.max(2)).filter(|_| shape.has_store);
    let of_store =
        of_store.map(|number| if number % 2 == 1 { format!("put k1 {number}") } else { "get k1".to_owned() });
    of_store.chain(shape.own_requests.iter().map(|name| (*name).to_owned())).collect()
}

fn in_words(bounds: &explore::Bounds, setup: &Setup, has_constraint: bool) -> String {
    let mut limits = bounds.limits_in_words();
    if setup.properties.iter().any(|property| property.kind == Kind::Eventually) {
        limits += &format!("; `eventually` allows {} of them to be lost", setup.bounds.losses);
    }
    if has_constraint {
        limits += "; only states within the `constraint`";
    }
    format!("\n{}\n{}", Sheet::line("requests", bounds.requests_in_words()), Sheet::line("limits", limits))
}

/// Returns every way in which the clients can choose their nodes.
fn choices_of_nodes(arrivals: &[Arrival]) -> impl Iterator<Item = Vec<Arrival>> {
    let by_request: Vec<&[Arrival]> = arrivals.chunk_by(|one, next| one.1 == next.1).collect();
    let count = by_request.iter().fold(1_usize, |count, copies| count.saturating_mul(copies.len()));

    (0..count).map(move |mut number| {
        let choose = |copies: &&[Arrival]| {
            let place = number % copies.len();
            number /= copies.len();
            copies[place]
        };
        by_request.iter().map(choose).collect()
    })
}

/// A search for some of the properties.
type Searcher<'s> = &'s dyn Fn(Focus, &[Arrival], &Options) -> Findings;

fn safety(setup: &Setup) -> Options {
    let mut options = Options::default();
    (options.crashes_in_steps, options.requests_arrive_once) = (true, true);
    (options.histories, options.symmetry) = (setup.shape.has_store, setup.bounds.symmetry);
    options
}

/// Searches once for `always`, `sometimes` and the history, and then once for each `eventually`.
fn search_all(subject: &Subject, arrivals: &[Arrival], search: Searcher) -> Result<Passed, Box<Failure>> {
    let (setup, safety) = (&subject.setup, safety(&subject.setup));
    let mut liveness = safety.clone();
    (liveness.histories, liveness.symmetry, liveness.eventually, liveness.fair_restarts) = (false, false, true, true);
    liveness.losses = setup.bounds.losses;

    // With one search for each choice of nodes, larger spaces fit into the limits. A test that lists its requests looks
    // for a certain failure, and a single search finds that before any choice has used up the limits.
    let searches: Box<dyn Iterator<Item = Vec<Arrival>>> = match setup.bounds.requests.is_empty() {
        true => Box::new(choices_of_nodes(arrivals)),
        false => Box::new([arrivals.to_vec()].into_iter()),
    };

    let mut passed = Passed::default();
    for arrivals in searches {
        let findings = search(&|property| property.kind != Kind::Eventually, &arrivals, &safety);
        let mut limit = verdict(subject, &findings)?;
        passed.steps += findings.report.generated;
        passed.states += findings.report.distinct as u64;

        // After a limit, another search may still find a failure, which says more.
        for Property { name, .. } in setup.properties.iter().filter(|property| property.kind == Kind::Eventually) {
            limit = limit.or(verdict(subject, &search(&|property| property.name == *name, &arrivals, &liveness))?);
        }
        limit.map_or(Ok(()), Err)?;
    }

    subject.require_substance()?;
    Ok(passed)
}

/// Returns a violation as an error, and otherwise the reason why the search is undecided, if it is.
fn verdict(subject: &Subject, findings: &Findings) -> Result<Option<Box<Failure>>, Box<Failure>> {
    let report = &findings.report;
    if is_raised(&subject.seen.wants_rng) {
        let why = "the search cannot try all results of `cx.rng()`: use `cx.choose(n)`, or sweep or hunt instead";
        return Err(Failure::because(FailureKind::Undecided, why));
    }
    if let Some(violation) = &report.violation {
        let is_step = |line: &&String| !line.starts_with("choose ");
        let cycle = findings.cycle_start.map(|start| violation.schedule[start..].iter().filter(is_step).count());
        return Err(replayed(subject, violation, cycle));
    }
    if !report.complete() {
        return Ok(Some(undecided(report, subject.setup.bounds.at_most_once)));
    }
    Ok(findings.undecided.as_ref().map(|why| Failure::because(FailureKind::Undecided, why)))
}

fn undecided(report: &Report, at_most_once: bool) -> Box<Failure> {
    let limit = match report.ended {
        Ended::Depth => "`max_depth`: raise it, or add a `constraint`",
        Ended::States => "`max_states`: raise it, or add a `constraint`",
        Ended::Memory => "`max_memory`: raise it, or add a `constraint`",
        Ended::Choices => "a step with too many random choices: give `choose` a smaller bound",
        _ => "an interrupt",
    };
    let why = format!("the search has found no failure in {} states, but stopped at {limit}", report.distinct);
    let repeats =
        "without duplication, nodes that repeat their messages fill the network forever: try `duplication(0.1)`";
    Failure::new(FailureKind::Undecided, [why].into_iter().chain(at_most_once.then(|| repeats.to_owned())).collect())
}

/// Plays the path to a violation in the engine, which records its steps.
fn replayed(subject: &Subject, violation: &Violation, cycle: Option<usize>) -> Box<Failure> {
    let mut failure = violated(&subject.setup, &violation.invariant, &violation.evidence);
    // The initial state has failed.
    if violation.schedule.is_empty() {
        return failure;
    }

    let ready = subject.setup.scenario(None).and_then(|scenario| {
        let mut file = scenario.file.clone().played(violation.schedule.clone());
        // The disks of the search are immediate.
        (file.plan, file.disk) = Default::default();
        subject.entry.load(scenario.with_file(file)?)
    });
    match ready {
        Ok(ready) => {
            show(&Shown { ready: &ready, finished: ready.run(0, RunOptions::recording(true)), cycle }, &mut failure)
        }
        Err(error) => {
            failure.steps.clone_from(&violation.schedule);
            failure.page_error = Some(format!("the steps cannot be played: {}", invalid(&error).evidence.join("; ")));
        }
    }
    failure
}

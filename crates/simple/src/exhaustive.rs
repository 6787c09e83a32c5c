//! The exhaustive search of a cluster of actors.

use crate::host::Host;
use crate::properties::{Focus, Kind, Property, is_raised, raise};
use crate::setup::{Bounds, Subject, invalid};
use crate::show::{Shown, show};
use crate::shrink::violated;
use crate::{Actor, Cluster, Failure, FailureKind, Passed};
use splitbrain_core::node::{ClientId, NodeId, RequestId};
use splitbrain_families::store::{Element, Key, Op};
use splitbrain_search::explore::{Ended, Findings, Messages, Options, Report, Search, Violation, explore_with};

pub(crate) fn explore<A: Actor>(cluster: &Cluster<A>) -> Result<Passed, Box<Failure>> {
    let subject = cluster.subject();
    let setup = &subject.setup;
    let clients = subject.checked()?.scenario().file.workload.clients;
    let Bounds { crashes, at_most_once, states, steps, memory, .. } = setup.bounds;

    // A single client would only write.
    let clients = if setup.traits.has_clients { clients.max(2) } else { 0 };
    raise(&subject.seen.is_searching);
    search_all(&subject, clients, &|focus, asked, options| {
        let search = Search::<Host<A>> {
            messages: if at_most_once { Messages::Bag } else { Messages::Set },
            crashes: if setup.traits.has_crashes { crashes } else { 0 },
            requests: requests(asked),
            // The initial state has depth 1.
            depth: steps.saturating_add(1),
            states,
            memory,
            limit: |host, _| host.is_within,
            ..Search::new(setup.nodes, cluster.config(focus, &subject.seen))
        };
        explore_with(&search, options)
    })
}

/// Returns one request per client, at the node that it asks. Puts and gets of one key alternate.
fn requests(asked: &[u32]) -> Vec<(NodeId, RequestId, Op)> {
    let mut requests = Vec::new();
    for (node, number) in asked.iter().zip(0..) {
        let op = if number % 2 == 0 { Op::Put(Key(0), Element(u64::from(number) + 1)) } else { Op::Get(Key(0)) };
        requests.push((NodeId::new(*node), RequestId { client: ClientId::new(number), sequence: 1 }, op));
    }
    requests
}

/// Moves on to the next way in which the clients can choose their nodes. Returns false after the last one.
fn ask_others(asked: &mut [u32], nodes: u32) -> bool {
    for node in asked {
        *node = (*node + 1) % nodes;
        if *node > 0 {
            return true;
        }
    }
    false
}

/// A search for some of the properties, with the node that each client asks.
type Searcher<'s> = &'s dyn Fn(Focus, &[u32], &Options) -> Findings;

/// Searches once for `always`, `sometimes` and the history, and then once for each `eventually`. The clients never
/// repeat a request, so each choice of their nodes has its own searches.
fn search_all(subject: &Subject, clients: u32, search: Searcher) -> Result<Passed, Box<Failure>> {
    let setup = &subject.setup;
    let (mut safety, mut liveness) = (Options::default(), Options::default());
    (safety.crashes_in_steps, safety.histories, safety.symmetry) = (true, clients > 0, setup.bounds.symmetry);
    (liveness.crashes_in_steps, liveness.eventually, liveness.fair_restarts) = (true, true, true);
    liveness.losses = setup.bounds.losses;

    // After a limit, another search may still find a failure, which says more.
    let (mut passed, mut limit) = (Passed::default(), None);
    let mut asked = vec![0; clients as usize];
    loop {
        let findings = search(&|property| property.kind != Kind::Eventually, &asked, &safety);
        limit = limit.or(verdict(subject, &findings)?);
        passed.steps += findings.report.generated;
        passed.states += findings.report.distinct as u64;

        for Property { name, .. } in setup.properties.iter().filter(|property| property.kind == Kind::Eventually) {
            limit = limit.or(verdict(subject, &search(&|property| property.name == *name, &asked, &liveness))?);
        }
        if limit.is_some() || !ask_others(&mut asked, setup.nodes) {
            break;
        }
    }
    if let Some(limit) = limit {
        return Err(limit);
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

    let ready = subject.setup.scenario("calm").and_then(|scenario| {
        let mut file = scenario.file.clone().played(violation.schedule.clone());
        // The disks of the search are immediate.
        (file.plan, file.disk) = Default::default();
        (subject.prepare)(scenario.with_file(file)?, &|_| true)
    });
    match ready {
        Ok(ready) => show(&Shown { ready: &*ready, finished: ready.run(0, true), cycle }, &mut failure),
        Err(error) => {
            failure.steps.clone_from(&violation.schedule);
            failure.page_error = Some(format!("the steps cannot be played: {}", invalid(&error).evidence.join("; ")));
        }
    }
    failure
}

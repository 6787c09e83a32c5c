//! The checks of a scenario that do not depend on its protocol.

use crate::file::delays::SyncTime;
use crate::file::scenario_file::{RunConfig, ScenarioFile};
use crate::text::problem::Problem;
use splitbrain_core::node::{Nanos, SortedSet};
use splitbrain_engine::config::{NetworkConfig, WorkloadConfig};
use splitbrain_engine::faults::declared::Shape;
use splitbrain_engine::overrides::{Draw, End, Redraw};

/// The maximum number of nodes.
pub(crate) const NODES_MAX: u32 = 10_000;
/// The maximum number of clients.
const CLIENTS_MAX: u32 = 10_000;
/// The maximum number of keys in use at a time.
const KEYS_MAX: u32 = 1_000_000;

const OWN_FAULTS: &str = "cannot be combined with `schedule`, which contains its own faults";

/// Returns all errors that do not depend on the protocol, apart from those in faults.
pub(crate) fn check(file: &ScenarioFile) -> Vec<Problem> {
    let mut found = Vec::new();
    let mut bad = |key: &str, message: String| found.push(Problem::at(key, message));
    if file.nodes == 0 || file.nodes > NODES_MAX {
        bad("nodes", format!("found {}, expected 1 to {NODES_MAX} nodes", file.nodes));
    }
    if file.seed.is_some() && file.seeds.is_some() {
        bad("seeds", "cannot be combined with `seed`".to_owned());
    }
    if file.expect.holds.is_empty() {
        bad("expect.holds", "the list is empty, so nothing would be checked: use `all` for every invariant".to_owned());
    }
    if let SyncTime::Drawn(delay) = &file.disk.sync
        && let Err(problem) = crate::file::network::check_latency(delay, "disk.sync")
    {
        bad(&problem.key, problem.message);
    }
    let Some(schedule) = &file.schedule else {
        if file.lenient {
            bad("lenient", "has no effect without `schedule`: leave it out".to_owned());
        }
        if file.run.length == Nanos::ZERO {
            bad("run.for", "0s is not allowed: expected more than 0s".to_owned());
        }
        check_changes(file, &mut found);
        check_workload(&file.workload, &mut found);
        check_bounds(file, &mut found);
        found.extend(crate::file::regions::problems(file));
        return found;
    };
    if schedule.is_empty() {
        bad("schedule", "the list is empty: expected at least one line".to_owned());
    }
    for (key, given) in [("failures", !file.failures.is_empty()), ("plan", file.plan.is_some())] {
        if given {
            bad(key, OWN_FAULTS.to_owned());
        }
    }
    let without_effect = [
        ("network", file.network != NetworkConfig::default()),
        ("workload", file.workload != WorkloadConfig::default()),
        ("run", file.run != RunConfig::default()),
        ("seed", file.seed.is_some()),
        ("seeds", file.seeds.is_some()),
    ];
    for (key, _) in without_effect.iter().filter(|(_, given)| *given) {
        bad(key, "has no effect with `schedule`, which lists every event: leave it out".to_owned());
    }
    found
}

/// Rejects limits that every run meets, and expected violations that every run shows. They would prove nothing.
fn check_bounds(file: &ScenarioFile, found: &mut Vec<Problem>) {
    let (expect, run, clients) = (&file.expect, file.run.length, u64::from(file.workload.clients));
    let is_broken = |key: &str| expect.violates.as_deref() == Some(key);
    let mut bad = |key: &str, message: String| found.push(Problem::at(format!("expect.{key}"), message));
    if expect.stalls.as_ref().is_some_and(|reason| reason.trim().is_empty()) {
        bad("stalls", "the text is empty, so it is a part of every reason: expected words of the reason".to_owned());
    }
    let during = [("leader-within", expect.leader_within), ("unavailable-at-most", expect.unavailable_at_most)];
    for (key, bound) in during {
        if let Some(bound) = bound.filter(|bound| *bound > run && run > Nanos::ZERO) {
            bad(key, format!("{bound} cannot be exceeded, because the faults last {run}: expected a shorter bound"));
        }
    }
    let (doubt, settling) = (("in-doubt-at-most", expect.in_doubt_at_most), ("settles-within", expect.settles_within));
    for (key, bound) in during.into_iter().chain([doubt, settling]) {
        if bound == Some(Nanos::ZERO) && is_broken(key) {
            bad(key, "0s is exceeded by every run: expected a longer bound".to_owned());
        }
    }
    if expect.in_doubt_at_least == Some(Nanos::ZERO) {
        bad("in-doubt-at-least", "0s is met by every run: expected a longer time".to_owned());
    }
    let Some(done) = expect.done_at_least else { return };
    let most = file.workload.operations.saturating_add(clients);
    if done <= clients {
        let why = format!("{done} is met by every run: after the faults each of the {clients} clients completes one");
        bad("done-at-least", why);
    } else if done > most && is_broken("done-at-least") {
        bad("done-at-least", format!("{done} is met by no run: clients begin {most} operations at most"));
    }
}

/// Checks what a run or a swarm changes.
fn check_changes(file: &ScenarioFile, found: &mut Vec<Problem>) {
    for (place, draw) in file.run.draws.iter().enumerate() {
        let mut bad = |key: &str, why: String| found.push(Problem::at(format!("run.draws[{place}].{key}"), why));
        for (key, end) in draw.names() {
            let (known, what, count) = match end {
                End::Node(node) => (node.index() < file.nodes as usize, 'n', file.nodes),
                End::Client(client) => (client.index() < file.workload.clients as usize, 'c', file.workload.clients),
            };
            if !known {
                bad(key, format!("unknown name {end}, expected {what}1 to {what}{count}"));
            }
        }
        match draw {
            Draw::Message { from, to, .. } if from == to => {
                bad("message.to", format!("{to} is also the sender: such a message does not use the network"));
            }
            Draw::Message { from: End::Client(_), to: End::Client(_), .. } => {
                bad("message.to", "clients send messages only to nodes".to_owned());
            }
            _ => {}
        }
    }
    let mut earlier = Nanos::ZERO;
    for (place, Redraw { from, .. }) in file.run.redraw.iter().enumerate() {
        let key = format!("run.redraw[{place}].from");
        if *from >= file.run.length {
            let length = file.run.length;
            let why = format!("{from} has no effect: expected a time before the end of the run, {length}");
            found.push(Problem::at(key, why));
        } else if *from < earlier {
            found.push(Problem::at(key, format!("{from} is before {earlier}: expected the times in ascending order")));
        }
        earlier = *from;
    }
    for (path, _) in file.swarm.iter().filter(|(_, values)| values.is_empty()) {
        found.push(Problem::at(format!("swarm.{path}"), "the list is empty: expected at least one value"));
    }
}

pub(crate) fn of_faults(file: &ScenarioFile, found: &mut Vec<Problem>) {
    if file.schedule.is_some() && !file.faults.is_empty() {
        return found.push(Problem::at("faults", OWN_FAULTS));
    }

    let (mut names, clients) = (SortedSet::new(), file.workload.clients);
    for (place, fault) in file.faults.iter().enumerate() {
        let mut bad =
            |key: &str, why| found.push(Problem::at(format!("faults[{place}].{}.{key}", fault.kind.word()), why));
        if let Some(name) = fault.name.as_deref().filter(|name| !names.insert(*name)) {
            bad("name", format!("`{name}` is used twice: each fault needs its own name"));
        }
        for (party, key) in fault.shape().map(Shape::parties).unwrap_or_default() {
            if party.client().is_some_and(|client| client.index() >= clients as usize) {
                bad(key, format!("unknown client {party}, expected c1 to c{clients}"));
            }
        }
    }
}

fn check_workload(workload: &WorkloadConfig, found: &mut Vec<Problem>) {
    let mut bad = |key: &str, message: String| found.push(Problem::at(format!("workload.{key}"), message));
    if workload.clients == 0 || workload.clients > CLIENTS_MAX {
        bad("clients", format!("found {}, expected 1 to {CLIENTS_MAX} clients", workload.clients));
    }
    if workload
        .arrivals
        .is_some_and(|arrivals| arrivals.every == Nanos::ZERO || !(1..=CLIENTS_MAX).contains(&arrivals.burst))
    {
        bad("arrivals", format!("expected an `every` of more than 0s, and a `burst` of 1 to {CLIENTS_MAX}"));
    }
    if workload.keys == 0 {
        bad("keys", "found 0, expected at least 1".to_owned());
    }
    if workload.keys > KEYS_MAX {
        bad("keys", format!("found {}, expected 1 to {KEYS_MAX} keys", workload.keys));
    }
    if workload.operations == 0 {
        bad("operations", "found 0, expected at least 1 operation".to_owned());
    }
    // The deadline of an open load also ends an attempt.
    let is_too_late = workload.deadline < workload.timeout && workload.rate.is_none();
    if workload.timeout == Nanos::ZERO || is_too_late {
        let (timeout, deadline) = (workload.timeout, workload.deadline);
        let allowed = format!("more than 0s and at most the deadline, {deadline} (`workload.deadline`)");
        bad("timeout", format!("found {timeout}, expected {allowed}"));
    }
    if workload.bound > workload.clients {
        let (bound, clients) = (workload.bound, workload.clients);
        bad("bound", format!("found {bound}, expected 0 to {clients}, the number of clients"));
    }
    if workload.quiet == Some(Nanos::ZERO) {
        bad("quiet", "0s is not allowed: expected more than 0s, or no such key for busy clients".to_owned());
    }
    if workload.backoff.max == Nanos::ZERO {
        bad("backoff", "0s is not allowed: expected more than 0s".to_owned());
    }
}

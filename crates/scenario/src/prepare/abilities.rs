//! Rejects the parts of a scenario that need something which its nodes do not have.

use crate::file::scenario_file::ScenarioFile;
use crate::load::scenario::Scenario;
use crate::protocol::node_kind::NodeKind;
use crate::text::problem::Problem;
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Harness, Nanos};
use splitbrain_core::programs::external::NamedAction;
use splitbrain_core::programs::places::check_pattern;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::config::Transport;
use splitbrain_engine::faults::declared::{Fault, Kind, Request, Target};
use splitbrain_engine::overrides::Draw;

pub(crate) fn problems(file: &ScenarioFile, harness: &Harness, kind: NodeKind) -> Vec<Problem> {
    let unseen = harness.hides_leaders.filter(|_| file.expect.leader_within.is_some());
    let unseen = unseen.map(|why| Problem::at("expect.leader-within", why));
    let (fault, log_line) = (impossible_fault(file, harness, kind), unknown_log_line(file, harness, kind));
    [fault, unseen, log_line, foreign_operation(file, harness), impossible_delivery(file, kind)]
        .into_iter()
        .flatten()
        .collect()
}

/// Reports the first key about the travel of messages that can have no effect.
fn impossible_delivery(ScenarioFile { network, run, .. }: &ScenarioFile, kind: NodeKind) -> Option<Problem> {
    let is_tcp = network.transport == Transport::Tcp;
    let changed_message = run.draws.iter().position(|draw| matches!(draw, Draw::Message { .. }));
    let (key, why) = match (kind.makes_connections, changed_message) {
        (true, _) if network.forward => ("network.forward".into(), "real servers decide that: leave it out"),
        (true, _) if network.duplex => ("network.duplex".into(), "real servers decide that: leave it out"),
        (true, _) if !network.second_connection.is_empty() => {
            ("network.second_connection".into(), "real servers decide that: leave it out")
        }
        (true, _) if network.user_timeout.is_some() => {
            ("network.user_timeout".into(), "real servers set that on their sockets: leave it out")
        }
        (true, _) => return None,
        _ if network.user_timeout == Some(Nanos::ZERO) => ("network.user_timeout".into(), "expected more than 0s"),
        (_, Some(place)) if is_tcp => {
            (format!("run.draws[{place}]"), "over TCP, a message has no fate of its own: expected a `degrade`")
        }
        _ => return None,
    };
    Some(Problem::at(key, why))
}

/// Reports the first fault that can never occur in these surroundings.
fn impossible_fault(file: &ScenarioFile, harness: &Harness, kind: NodeKind) -> Option<Problem> {
    file.faults.iter().enumerate().find_map(|(place, fault)| {
        let key = format!("faults[{place}].{}", fault.kind.word());
        if matches!(fault.kind, Kind::Kill(_)) && !kind.has_processes && file.network.transport != Transport::Tcp {
            let why = format!(
                "only `servers` and `maelstrom` have processes to kill: expected `crash` for `{}`",
                file.protocol
            );
            return Some(Problem::at(key, why));
        }
        if matches!(&fault.kind, Kind::Crash(crash) if crash.choice.is_some()) && !kind.has_processes {
            let why = format!("only `servers` and `maelstrom` have files: expected `unsynced` for `{}`", file.protocol);
            return Some(Problem::at(format!("{key}.choice"), why));
        }
        if matches!(fault.kind, Kind::Members(_)) && harness.administrator.is_none() {
            let why = format!("`{}` has no administrator that could want other members", file.protocol);
            return Some(Problem::at(key, why));
        }
        if matches!(fault.kind, Kind::Transfer(_)) && harness.transfer_timeout.is_none() {
            return Some(Problem::at(key, why_no_transfer(file, kind)));
        }
        if matches!(fault.kind, Kind::Walk(_)) && (kind.makes_connections || file.network.transport == Transport::Tcp) {
            return Some(Problem::at(
                key,
                "a walk reorders and repeats messages, which TCP does not: expected another fault",
            ));
        }
        if let Some(problem) = impossible_on_machine(fault, harness, kind, &key) {
            return Some(problem);
        }
        let problem = |(target, inner)| Some(Problem::at(format!("{key}.{inner}"), why_missing(target, harness)?));
        fault.targets().into_iter().find_map(problem)
    })
}

fn why_no_transfer(file: &ScenarioFile, kind: NodeKind) -> String {
    if kind.takes_orders {
        return "a server transfers its leadership with a command: add that to `config.actions`, and use `action`"
            .into();
    }
    format!("`{}` cannot transfer its leadership: only the built-in `raft` has this fault", file.protocol)
}

fn impossible_on_machine(fault: &Fault, harness: &Harness, kind: NodeKind, key: &str) -> Option<Problem> {
    if fault.kind.needs_servers() && !kind.takes_orders {
        return Some(Problem::at(key, "only the protocol `servers` has this fault"));
    }
    let Kind::Action(wanted) = &fault.kind else { return None };
    let name = &wanted.run;

    let (inner, why) = match (find_action(name, harness).map(|action| action.lasts), fault.timing.length) {
        (Err(why), _) => ("run", why),
        (Ok(true), None) => ("run", format!("`{name}` has `rejoin`: expected a time or `forever` in `for`")),
        (Ok(false), Some(_)) => ("for", format!("`{name}` has no `rejoin`, so it ends by itself: leave `for` out")),
        (Ok(_), _) => return None,
    };
    Some(Problem::at(format!("{key}.{inner}"), why))
}

fn find_action<'h>(name: &str, harness: &'h Harness) -> Result<&'h NamedAction, String> {
    let actions = &harness.abilities.actions;
    if actions.is_empty() {
        return Err(format!("found `{name}`, but `config.actions` is empty"));
    }

    let names: Vec<&str> = actions.iter().map(|action| action.name.as_str()).collect();
    actions.iter().find(|action| action.name == name).ok_or_else(|| unknown("action", name, &names))
}

/// Checks an order in a schedule like its fault. A machine would decline a wrong one without a word.
pub(crate) fn check_order(order: Order, harness: &Harness) -> Result<(), String> {
    match order {
        Order::Stop(_) => Ok(()),
        Order::Transfer(_) => Err("a server takes no `transfer`: expected `action NAME`".to_owned()),
        Order::Act(name) => find_action(name, harness).map(drop),
        Order::Damage { files, .. } => check_pattern(files),
    }
}

/// Finds an operation in the script or in a `request` that belongs to another workload, or that the driver lacks.
fn foreign_operation(file: &ScenarioFile, harness: &Harness) -> Option<Problem> {
    let abilities = &harness.abilities;
    let allowed = abilities.operations.map(|chosen| chosen.scripted);

    let script = file.workload.script.iter().flatten().enumerate();
    let script =
        script.map(|(place, line)| (format!("workload.script[{place}]"), line, line.split_whitespace().nth(3)));
    let requests = file.faults.iter().enumerate().filter_map(|(place, fault)| match &fault.kind {
        Kind::Request(Request { op, .. }) => Some((format!("faults[{place}].request.op"), op, op.split(' ').next())),
        _ => None,
    });

    let is_unsupported = |name: &&str| abilities.unsupported.contains(name);
    let foreign = script.clone().find_map(|(key, line, name)| {
        let allowed = allowed?;
        let name = name.filter(|name| !allowed.contains(name))?;
        Some(Problem::at(key, format!("`{line}` does not fit the workload: {}", unknown("operation", name, allowed))))
    });
    foreign.or_else(|| {
        let (key, _, name) = script.chain(requests).find(|(.., name)| name.as_ref().is_some_and(is_unsupported))?;
        Some(Problem::at(key, unsupported(name?, harness)))
    })
}

fn unsupported(name: &str, harness: &Harness) -> String {
    match harness.abilities.how_to_support {
        Some(advice) => format!("`{name}` is not supported with these settings: {advice}"),
        None => format!("the driver has no `{name}`: expected one of `config.operations`"),
    }
}

/// Finds an operation in the user's mix for which clients would send another one.
pub(crate) fn replaced_operation(scenario: &Scenario, harness: &Harness) -> Option<Problem> {
    scenario.written_operations().next()?;
    if let Some(setting) = harness.abilities.operations_chosen_by {
        return Some(Problem::at("workload.mix", format!("`{setting}` chooses the operations: remove the mix")));
    }

    let name = scenario.written_operations().find(|name| harness.abilities.unsupported.contains(name))?;
    Some(Problem::at(format!("workload.mix.{name}"), unsupported(name, harness)))
}

/// Says why a target never exists, if that is so.
fn why_missing(target: Target, harness: &Harness) -> Option<String> {
    match (target, &harness.leaders) {
        (Target::Follower, Some(leaders)) if leaders.members.len() < 2 => {
            Some("only one node can lead here, so it has no followers: expected a node or `random`".to_owned())
        }
        (Target::LeaderOf(group), Some(leaders)) if (1..group).contains(&leaders.other_groups) => {
            Some(format!("unknown group g{group}, expected g0 to g{}", leaders.other_groups))
        }
        (Target::Leader | Target::Follower, _) => harness.hides_leaders.map(str::to_owned),
        _ => None,
    }
}

/// Finds a fact that names an unknown pattern of the log, or an unknown action. A limit on it would always hold.
fn unknown_log_line(file: &ScenarioFile, harness: &Harness, kind: NodeKind) -> Option<Problem> {
    let mut patterns = Vec::new();
    for (key, list) in [("reaches", &file.expect.reaches), ("at-most", &file.expect.at_most)] {
        patterns.extend(list.iter().enumerate().map(|(place, pattern)| (format!("expect.{key}[{place}]"), pattern)));
    }
    for (place, fault) in file.faults.iter().enumerate() {
        let timing = &fault.timing;
        for (key, pattern) in [("when", timing.when.as_ref()), ("whenever", timing.whenever.as_ref())] {
            patterns.extend(pattern.map(|pattern| (format!("faults[{place}].{}.{key}", fault.kind.word()), pattern)));
        }
    }

    let actions: Vec<&str> = harness.abilities.actions.iter().map(|action| action.name.as_str()).collect();
    for (key, pattern) in patterns.iter().filter(|_| kind.takes_orders) {
        let mut named = pattern.fields.iter().filter(|(field, _)| field == "action");
        if let Some((_, name)) = named.find(|(_, name)| !actions.contains(&name.trim_matches('"'))) {
            return Some(Problem::at(key, unknown("action", name, &actions)));
        }
    }

    let known: Vec<&str> = harness.logged.iter().map(String::as_str).collect();
    for (key, pattern) in patterns.into_iter().filter(|(_, pattern)| kind.has_own_checks && pattern.fact == "Logged") {
        if known.is_empty() {
            return Some(Problem::at(key, "`Logged` never occurs: expected a pattern of your own in `config.facts`"));
        }
        if let Some((_, name)) = pattern.fields.iter().find(|(_, name)| !known.contains(&name.trim_matches('"'))) {
            return Some(Problem::at(key, unknown("name of `config.facts`", name, &known)));
        }
    }
    None
}

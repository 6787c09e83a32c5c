//! Reports the result of an exhaustive search.

use crate::text::table::{count, number};
use splitbrain_core::node::NodeId;
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_scenario::{Expect, Scenario};
use splitbrain_search::explore::{
    Bounds, EVENTUALLY, Ended, Exploration, Explored, Findings, Options, Report, Violation,
};

/// Formats the result: the size of the search, the reason why it ended, and the shortest schedule that leads to a
/// violation.
pub fn text(scenario: &Scenario, exploration: &Exploration) -> String {
    joined([summary(scenario, exploration), violation(&exploration.report, None)].concat())
}

/// Formats the result like [`text`], with what the options assume and what they have found.
pub fn text_with(scenario: &Scenario, Explored { exploration, findings, .. }: &Explored, options: &Options) -> String {
    let mut lines = summary(scenario, exploration);
    let before_ended = lines.len() - 1;
    lines.splice(before_ended..before_ended, about_options(findings, options));
    lines.extend(violation(&exploration.report, findings.cycle_start));
    if !findings.unresolved.is_empty() {
        lines.extend([String::new(), "the wait did not end after this schedule".to_owned()]);
        lines.extend(indented(&findings.unresolved));
        if !findings.bounds.fair_restarts && findings.unresolved.iter().any(|line| line.starts_with("crash")) {
            lines.push("if the protocol needs its crashed nodes back, use `--fair-restarts`".to_owned());
        }
    }
    joined(lines)
}

fn summary(scenario: &Scenario, exploration: &Exploration) -> Vec<String> {
    let report = &exploration.report;
    let ended = match report.ended {
        Ended::Exhausted => "every state within the bounds was visited",
        Ended::Depth => "stopped at the --depth limit; the rest is unexplored",
        Ended::States => "stopped at the --states limit; the rest is unexplored",
        Ended::Memory => "stopped at the --memory limit; the rest is unexplored",
        Ended::Choices => "a step can choose in too many ways; the rest is unexplored",
        Ended::Interrupted => "interrupted; the rest is unexplored",
        Ended::Violation if report.violation.as_ref().is_some_and(is_stall) => "violation found (prefix and cycle)",
        Ended::Violation => "violation found (shortest schedule)",
    };
    vec![
        format!("{}: {}", scenario.id, scenario.file.about),
        String::new(),
        Sheet::line(
            "searched",
            "every interleaving of the cluster; the scenario's faults, workload and times are ignored",
        ),
        format!("constraint {} ({} outside it)", exploration.constraint, count(report.beyond as u64, "state")),
        Sheet::line(
            "found",
            format!(
                "{}, {} generated, depth {}, {} of nodes, {} handler runs",
                count(report.distinct as u64, "distinct state"),
                number(report.generated),
                report.depth,
                count(report.local_states as u64, "state"),
                number(report.runs),
            ),
        ),
        Sheet::line(
            "reached",
            &match (report.reached.is_empty(), report.beyond_start) {
                (true, _) => "no fact".to_owned(),
                (false, true) => report.reached.join(", "),
                (false, false) => format!("{}, all at the start", report.reached.join(", ")),
            },
        ),
        Sheet::line("ended", ended),
    ]
}

fn about_options(findings: &Findings, options: &Options) -> Vec<String> {
    const NONE: &str = "no two nodes are interchangeable";
    // Proposers differ, for example, because their names break ties between ballots.
    const WITH_FEWER_REQUESTS: &str = "nodes without requests may be: try `--requests-at n1`";

    let mut lines = vec![
        Sheet::line("requests", findings.bounds.requests_in_words()),
        Sheet::line("limits", findings.bounds.limits_in_words()),
    ];
    if let Some(length) = findings.bounds.start {
        let ignored = "without its times, syncs, cuts and lost replies";
        lines.insert(
            0,
            Sheet::line("start", format!("the end of the schedule of {}, {ignored}", count(length as u64, "line"))),
        );
    }
    lines.extend(findings.review.exercised.iter().map(|what| Sheet::line("exercised", what)));
    lines.extend(findings.review.untested.iter().map(|what| Sheet::line("untested", what)));
    if !findings.unchecked.is_empty() && findings.report.violation.is_none() {
        lines
            .push(Sheet::line("untested", format!("`{}`; `--eventually` tests that", findings.unchecked.join("`, `"))));
    }
    if findings.has_lazy_writes && findings.report.violation.is_none() {
        lines.push(Sheet::line("untested", "the loss of records that nodes do not wait for; `hunt` tests that"));
    }
    if let Some(most) = options.in_flight {
        lines.push(Sheet::line(
            "network",
            format!("at most {} in flight; the others are lost", count(most.into(), "message")),
        ));
    }
    if options.symmetry {
        let group = |nodes: &Vec<NodeId>| nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ");
        let groups: Vec<String> = findings.interchangeable.iter().map(group).collect();
        lines.push(match groups.is_empty() {
            true if options.requests_at.is_empty() => Sheet::line("symmetry", format!("{NONE}; {WITH_FEWER_REQUESTS}")),
            true => Sheet::line("symmetry", NONE),
            false => Sheet::line("symmetry", format!("{} are interchangeable", groups.join(" and, separately, "))),
        });
    }
    if let Some(most) = findings.histories.iter().map(|(_, histories)| *histories).max() {
        let checks: Vec<&str> = findings.histories.iter().map(|(check, _)| *check).collect();
        lines.push(Sheet::line("histories", format!("{} checked for {}", number(most), checks.join(", "))));
    }
    if options.eventually {
        let messages = match options.losses {
            0 => "messages arrive".to_owned(),
            losses => format!("all messages but {losses} arrive"),
        };
        let crashed = if findings.bounds.fair_restarts { "restart" } else { "may stay down" };
        lines.push(Sheet::line(
            "fairness",
            format!("timers fire, {messages} at nodes that are up, and crashed nodes {crashed}"),
        ));
        lines
            .push(Sheet::line("waiting", format!("running nodes wait in {}", count(findings.waiting as u64, "state"))));
    }
    lines
}

fn violation(report: &Report, cycle_start: Option<usize>) -> Vec<String> {
    let Some(Violation { invariant, evidence, schedule }) = &report.violation else { return Vec::new() };
    let mut lines = vec![String::new(), Sheet::line("violated", format!("{invariant}: {evidence}"))];
    let Some(start) = cycle_start else {
        lines.push("schedule".to_owned());
        lines.extend(indented(schedule));
        return lines;
    };

    let (prefix, cycle) = schedule.split_at(start);
    lines.push("prefix".to_owned());
    lines.extend(indented(prefix));
    lines.push(match cycle.is_empty() {
        true => Sheet::line("cycle", "empty: the running nodes have nothing left to do"),
        false => Sheet::line("cycle", "these steps can repeat forever"),
    });
    lines.extend(indented(cycle));
    lines
}

fn indented(schedule: &[String]) -> impl Iterator<Item = String> {
    schedule.iter().map(|line| format!("  {line}"))
}

fn is_stall(violation: &Violation) -> bool {
    violation.invariant == EVENTUALLY
}

/// Returns the content of [`text`] as JSON.
pub fn json(scenario: &Scenario, exploration: &Exploration) -> serde_json::Value {
    let report = &exploration.report;
    let violation = report.violation.as_ref().map(
        |found| serde_json::json!({ "check": found.invariant, "evidence": found.evidence, "schedule": found.schedule }),
    );
    serde_json::json!({
        "scenario": scenario.id,
        "constraint": exploration.constraint,
        "states": report.distinct,
        "states_outside": report.beyond,
        "generated": report.generated,
        "depth": report.depth,
        "reached": report.reached,
        "exhausted": report.ended == Ended::Exhausted,
        "violation": violation,
    })
}

/// Returns the content of [`text_with`] as JSON. Each option adds its own keys.
pub fn json_with(scenario: &Scenario, explored: &Explored, options: &Options) -> serde_json::Value {
    let (mut json, findings) = (json(scenario, &explored.exploration), &explored.findings);
    let Bounds { nodes, requests, crashes, crashes_in_steps, duplicates, .. } = &findings.bounds;
    let requests =
        Vec::from_iter(requests.iter().map(|request| serde_json::json!({ "op": request.op, "at": request.at })));
    json["bounds"] = serde_json::json!({
        "nodes": nodes,
        "requests": requests,
        "crashes": crashes,
        "crashes_in_steps": crashes_in_steps,
        "duplicates": duplicates,
        "untested": findings.unchecked,
    });
    if findings.bounds.ordered_links {
        json["bounds"]["ordered_links"] = true.into();
    }
    if let Some(timers) = findings.bounds.timers {
        json["bounds"]["timers"] = timers.into();
    }
    if let Some(lines) = findings.bounds.start {
        json["bounds"]["after_lines"] = lines.into();
    }
    json["lazy_writes"] = findings.has_lazy_writes.into();
    if options.symmetry {
        json["interchangeable"] = serde_json::json!(findings.interchangeable);
    }
    if options.histories || !findings.histories.is_empty() {
        json["histories"] = findings.histories.iter().copied().collect();
    }
    if options.eventually {
        json["states_waiting"] = findings.waiting.into();
        json["unresolved"] = serde_json::json!(findings.undecided.as_ref().map(|_| &findings.unresolved));
    }
    if let (Some(violation), Some(start)) = (&findings.report.violation, findings.cycle_start) {
        let (prefix, cycle) = violation.schedule.split_at(start);
        (json["violation"]["prefix"], json["violation"]["cycle"]) = (prefix.into(), cycle.into());
    }
    json
}

/// Returns a scenario that replays the violation. Returns `None` if the search found none.
pub fn counterexample(scenario: &Scenario, exploration: &Exploration) -> Option<serde_json::Value> {
    let violation = exploration.report.violation.as_ref()?;
    let Expect { holds, except, .. } = &scenario.file.expect;
    let (mut expect, about) = if is_stall(violation) {
        (serde_json::json!({ "stalls": violation.evidence }), "A prefix and one round of a cycle that violate")
    } else {
        (serde_json::json!({ "violates": violation.invariant }), "The shortest schedule that violates")
    };
    if *holds != Expect::default().holds {
        expect["holds"] = serde_json::json!(holds);
    }
    if !except.is_empty() {
        expect["except"] = serde_json::json!(except);
    }
    let Scenario { id, .. } = scenario;
    Some(serde_json::json!({
        "about": format!("{about} {}, found by `explore` in {id}", violation.invariant),
        "protocol": scenario.file.protocol,
        "nodes": scenario.file.nodes,
        "config": scenario.file.config,
        "schedule": violation.schedule,
        "expect": expect,
    }))
}

//! Reports the result of an exhaustive search.

use crate::table::{count, number};
use splitbrain_core::spec::escape::joined;
use splitbrain_scenario::{Expect, Scenario};
use splitbrain_search::explore::{Ended, Exploration};

/// Formats the result: the size of the search, the reason why it ended, and the shortest schedule that leads to a
/// violation.
pub fn text(scenario: &Scenario, exploration: &Exploration) -> String {
    let report = &exploration.report;
    let ended = match report.ended {
        Ended::Exhausted => "every state within the bounds was visited",
        Ended::Depth => "stopped at the --depth limit; the rest is unexplored",
        Ended::States => "stopped at the --states limit; the rest is unexplored",
        Ended::Memory => "stopped at the --memory limit; the rest is unexplored",
        Ended::Choices => "a step can choose in too many ways; the rest is unexplored",
        Ended::Interrupted => "interrupted; the rest is unexplored",
        Ended::Violation => "violation found (shortest schedule)",
    };
    let mut lines = vec![
        format!("{}: {}", scenario.id, scenario.file.about),
        String::new(),
        "searched   every interleaving of the cluster; the scenario's faults, workload and times are ignored"
            .to_owned(),
        format!("constraint {} ({} outside it)", exploration.constraint, count(report.beyond as u64, "state")),
        format!(
            "found      {}, {} generated, depth {}, {} of nodes, {} handler runs",
            count(report.distinct as u64, "distinct state"),
            number(report.generated),
            report.depth,
            count(report.local_states as u64, "state"),
            number(report.runs),
        ),
        format!(
            "reached    {}",
            match (report.reached.is_empty(), report.beyond_start) {
                (true, _) => "no fact".to_owned(),
                (false, true) => report.reached.join(", "),
                (false, false) => format!("{}, all at the start", report.reached.join(", ")),
            }
        ),
        format!("ended      {ended}"),
    ];
    if let Some(violation) = &report.violation {
        lines.push(String::new());
        lines.push(format!("violated   {}: {}", violation.invariant, violation.evidence));
        lines.push("schedule".to_owned());
        lines.extend(violation.schedule.iter().map(|line| format!("  {line}")));
    }
    joined(lines)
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

/// Returns a scenario that replays the violation. Returns `None` if the search found none.
pub fn counterexample(scenario: &Scenario, exploration: &Exploration) -> Option<serde_json::Value> {
    let violation = exploration.report.violation.as_ref()?;
    let Expect { holds, except, .. } = &scenario.file.expect;
    let mut expect = serde_json::json!({ "violates": violation.invariant });
    if *holds != Expect::default().holds {
        expect["holds"] = serde_json::json!(holds);
    }
    if !except.is_empty() {
        expect["except"] = serde_json::json!(except);
    }
    let Scenario { id, .. } = scenario;
    Some(serde_json::json!({
        "about": format!("The shortest schedule that violates {}, found by `explore` in {id}", violation.invariant),
        "protocol": scenario.file.protocol,
        "nodes": scenario.file.nodes,
        "config": scenario.file.config,
        "schedule": violation.schedule,
        "expect": expect,
    }))
}

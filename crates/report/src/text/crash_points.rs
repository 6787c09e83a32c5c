//! Reports the crashes at every point of every kind of step.

use crate::text::run::command;
use crate::text::table::{columns, count, number};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_scenario::{Scenario, VerdictKind};
use splitbrain_search::crash_points::{CrashPoint, Crashed, StepKind};

/// Formats the results for one seed: each kind of step, and each kind of failure with a command that repeats it.
/// Returns the verdict too. After an interrupt, `crashed` is shorter than `points`.
pub fn text(scenario: &Scenario, seed: u64, points: &[CrashPoint], crashed: &[Crashed]) -> (VerdictKind, String) {
    let all: Vec<(&CrashPoint, &Crashed)> = points.iter().zip(crashed).collect();
    let failures: Vec<_> = all.iter().filter_map(|(point, ran)| Some((*point, ran.failure.as_ref()?))).collect();
    let acted =
        |bug: &&str| crashed.iter().flat_map(|ran| &ran.bugs).any(|count| count.bug == **bug && count.acted > 0);
    let planted = crashed.first().into_iter().flat_map(|ran| &ran.bugs).map(|count| count.bug.as_str());
    let idle: Vec<&str> = planted.filter(|bug| !acted(bug)).collect();
    let verdict = match failures.first() {
        Some((_, (reason, _))) if reason.is_stall() => VerdictKind::Stalled,
        Some(_) => VerdictKind::Violated,
        None if crashed.len() < points.len() || crashed.iter().any(|ran| ran.undecided) => VerdictKind::Undecided,
        None if points.is_empty() || !idle.is_empty() => VerdictKind::Vacuous,
        None => VerdictKind::Pass,
    };
    let mut lines = vec![
        format!("{}: {}", scenario.id, scenario.file.about),
        String::new(),
        Sheet::line("verdict", verdict),
        Sheet::line("crashes", format!("{} from seed {seed}, each at another point", count(all.len() as u64, "run"))),
    ];
    lines.extend(idle.iter().map(|bug| Sheet::line("", format!("the planted bug `{bug}` took effect in no run"))));
    lines.push(String::new());
    lines.extend(kinds(&all));
    let mut known = Vec::new();
    for (point, (reason, evidence)) in &failures {
        if known.contains(&reason) {
            continue;
        }
        known.push(reason);
        let what = if reason.is_stall() { reason.check.clone() } else { format!("violated {}", reason.check) };
        let times = failures.iter().filter(|(_, (other, _))| other == reason).count() as u64;
        let mut failing = scenario.clone();
        failing.overrides.push(format!("faults+={}", point.fault));
        lines.extend([
            String::new(),
            format!("{what}: {}", count(times, "run")),
            Sheet::item("seen", evidence),
            Sheet::item("repeat", command("run", &failing, seed)),
        ]);
    }
    (verdict, joined(lines))
}

/// Lists the kinds of steps, with the number of their writes, messages and crashes.
fn kinds(all: &[(&CrashPoint, &Crashed)]) -> Vec<String> {
    let head = ["step begins with", "writes", "messages", "crashes", "failed"].map(str::to_owned).to_vec();
    let mut rows: Vec<(&StepKind, u64, u64)> = Vec::new();
    for (point, ran) in all {
        if rows.last().is_none_or(|(kind, ..)| **kind != point.kind) {
            rows.push((&point.kind, 0, 0));
        }
        if let Some((_, crashes, failed)) = rows.last_mut() {
            *crashes += 1;
            *failed += u64::from(ran.failure.is_some());
        }
    }
    let row = |(kind, crashes, failed): (&StepKind, u64, u64)| {
        let numbers = [u64::from(kind.writes), u64::from(kind.sends), crashes, failed].map(number);
        [kind.begins.clone()].into_iter().chain(numbers).collect()
    };
    columns(&[head].into_iter().chain(rows.into_iter().map(row)).collect::<Vec<_>>())
}

//! Explains why a run proves nothing although nothing went wrong in it.

use crate::file::expect::{Expect, ONLY_IF_NAMED, STRICTER};
use serde_json::json;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::pattern::{Pattern, times};
use splitbrain_engine::observe::summary::{Ending, Summary};

/// Returns the reasons why a run that ended as expected proves nothing. Facts that did not occur are not among them:
/// [`unreached`] reports those.
pub(crate) fn reasons(summary: &Summary, expect: &Expect) -> Vec<String> {
    let mut reasons = Vec::new();
    if matches!(summary.ending, Ending::Violated(_)) {
        // The run ended early. One of several bugs may have caused that before the others could act.
        if summary.bugs.iter().all(|bug| bug.acted == 0) {
            reasons.extend(idle_bugs(summary));
        }
        return reasons;
    }
    reasons.extend(idle_bugs(summary));
    reasons.extend(summary.sometimes.missed_in_run());
    reasons.extend(idle_faults(summary));
    reasons.extend(summary.idle_changes.iter().map(|draw| {
        format!("an element of `run.draws` had no effect: the run does not make this draw: {}", json!(draw))
    }));
    reasons.extend(unchecked(summary, expect));
    reasons.extend(not_blocked(summary));
    if let Some((model, None)) = summary.stronger {
        reasons.push(format!("no violation of `{model}` was found, so the run does not show that the store is weaker"));
    }
    if expect.in_doubt_at_most.is_some() && summary.doubts.is_none() {
        reasons.push("`in-doubt-at-most` was not tested: no node was in doubt".to_owned());
    }
    // Clients need not complete any operation if the scenario expects a broken limit or a fault that blocks them.
    let needs_service = expect.violates.is_none() && expect.blocks.is_none() && summary.ending == Ending::Completed;
    if needs_service && summary.clients.proving == Some(0) && !shows_blocking(summary) {
        reasons.push(
            "clients completed no operation that needs the cluster before the faults ended, so only the \
             recovery was tested"
                .to_owned(),
        );
    }
    reasons
}

/// Returns whether a node was in doubt for as long as the faults lasted. The run then shows why nothing completed, and
/// that the decision survives the wait.
fn shows_blocking(summary: &Summary) -> bool {
    let shown = || {
        let faults_end = summary.time.saturating_sub(summary.settled?.0);
        Some(summary.clients.first_fault? + summary.doubts.as_ref()?.longest()? >= faults_end)
    };
    shown().unwrap_or(false)
}

/// Reports the expected facts that did not occur, and those that occur in every run.
pub(crate) fn unreached(summary: &Summary, expect: &Expect) -> Vec<String> {
    let seen = expect.reaches.iter().zip(&summary.watched).filter(|(pattern, seen)| **seen < pattern.times);
    let missing = seen
        .map(|(pattern, seen)| format!("expected {} at least {}, found {seen}", pattern.one(), times(pattern.times)));
    let at_start = expect.reaches.iter().zip(&summary.reached_at_start).filter(|(_, at_start)| **at_start);
    missing.chain(at_start.map(|(pattern, _)| true_at_start(pattern))).collect()
}

/// Explains why a fact that occurs at the start of every run proves nothing.
pub fn true_at_start(pattern: &Pattern) -> String {
    format!(
        "`{pattern}` is always reached when the nodes start: expected a fact that depends on what happens in the run"
    )
}

/// Reports the planted bugs that changed nothing.
pub(crate) fn idle_bugs(summary: &Summary) -> impl Iterator<Item = String> {
    let idle = summary.bugs.iter().filter(|bug| bug.acted == 0);
    idle.map(|bug| format!("the planted bug `{}` never took effect: the run is the same as without it", bug.bug))
}

/// Reports the required faults that had no effect. If there are none, reports whether all faults were without effect.
fn idle_faults(summary: &Summary) -> Vec<String> {
    let present = || summary.faults.iter().filter(|fault| fault.absent == 0);
    let idle = present().filter(|fault| fault.effective == 0 && !fault.may_be_missing);
    let idle: Vec<String> =
        idle.map(|fault| format!("the fault `{}` had no effect in this run", fault.fault)).collect();
    if idle.is_empty() && present().next().is_some() && present().all(|fault| fault.effective == 0) {
        return vec!["no fault had an effect in this run".to_owned()];
    }
    idle
}

/// Reports the checks in `holds` that never ran. With `all`, reports if no check ran at all.
fn unchecked(summary: &Summary, expect: &Expect) -> Vec<String> {
    /// These checks are always on and prove nothing about the protocol.
    const ALWAYS: [&str; 2] = ["no-panic", "time-advances"];
    let was_checked = |name: &str| summary.checked.iter().any(|(checked, count)| *checked == name && *count > 0);
    // Variants of a scenario count every check, and no run can make them all.
    let every = ONLY_IF_NAMED.iter().chain(&["all"]).all(|name| expect.holds.iter().any(|held| held == name));
    let has_all = expect.holds.iter().any(|held| held == "all");
    let is_extra = |name: &str| every && ONLY_IF_NAMED.contains(&name) || has_all && STRICTER.contains(&name);
    let counts = |name: &&String| *name != "all" && !expect.except.contains(name) && !is_extra(name);
    let named = expect.holds.iter().filter(counts).filter(|name| !was_checked(name));
    let mut reasons: Vec<String> = named.map(|name| format!("`{name}` was never checked in this run")).collect();
    let any = summary.checked.iter().any(|(name, count)| *count > 0 && !ALWAYS.contains(name));
    if !any && has_all {
        reasons.push("none of the checks in `holds` ran".to_owned());
    }
    reasons
}

/// Explains why the run cannot show that a fault blocks operations.
fn not_blocked(summary: &Summary) -> Option<String> {
    let blocked = summary.blocked?;
    if blocked.begun == 0 {
        return Some("no client began an operation while the fault should have blocked it".to_owned());
    }
    let usual = summary.clients.percentile(50).unwrap_or(Nanos::ZERO);
    (blocked.longest < usual).then(|| {
        let (longest, usual) = (blocked.longest.rounded(), usual.rounded());
        format!(
            "the fault should block operations, but none waited longer than {longest} during it, and {usual} is normal \
             without it"
        )
    })
}

//! Runs the same seed twice. A run depends only on its scenario and its seed, unless a node uses something else: the
//! order of a hash map, a clock, a thread, or a counter that outlives the run. Two different runs reveal that.

use crate::judge::observations::{Repeat, RunOptions};
use crate::judge::outcome::{AnyRun, Difference, Divergence, Finished, Twice};
use crate::judge::verdict::{Verdict, VerdictKind};
use crate::prepare::prepared::Prepared;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use splitbrain_engine::run::interrupt;

impl Divergence {
    /// Returns the first difference between two traces, or `None` if they are equal.
    pub fn of(first: &[Line], second: &[Line]) -> Option<Divergence> {
        // The log of a native process may contain the real time.
        let is_log = |line: Option<&Line>| matches!(line, Some(Line { what: TraceEvent::Logged { .. }, .. }));
        first_difference(first, second, |one, other| one != other && !(is_log(one) && is_log(other)))
    }

    /// Returns the step of the first difference.
    pub fn step(&self) -> u64 {
        self.lines.iter().flatten().map(|line| line.step).min().unwrap_or(0)
    }
}

/// How many pairs of runs to record until two traces differ. Several are necessary, because chance can hide a
/// difference: a set of two elements has the same order in every other run.
const PAIRS_MAX: u32 = 32;

/// A second run of up to this many steps takes hardly longer than the start of the nodes.
const SHORT_RUN_STEPS: u64 = 1000;

/// Returns whether a run is short or has not passed. Then even nodes that seldom differ should run again.
pub fn is_worth_repeating(summary: &Summary, verdict: &Verdict) -> bool {
    summary.steps <= SHORT_RUN_STEPS || summary.ending != Ending::Completed || verdict.kind == VerdictKind::Unmet
}

/// The supervisor cannot intercept this instruction.
fn likely_source(host_inputs: &[String]) -> String {
    const OTHERS: &str = "a file of the host that changes, or the instruction `rdrand` outside libstdc++ and OpenSSL";
    match host_inputs {
        [] => format!("the likely source is {OTHERS}"),
        names => format!("the likely source is {}, which is not simulated; or else {OTHERS}", names.join(" or ")),
    }
}

impl Prepared {
    pub(crate) fn needs_second_run(&self, first: &AnyRun, repeat: Repeat) -> bool {
        match repeat {
            Repeat::Never => false,
            Repeat::Always => true,
            Repeat::IfWorthwhile => {
                is_worth_repeating(&first.summary, &first.verdict) || !self.harness().seldom_differs
            }
        }
    }

    pub(crate) fn compare(&self, first: AnyRun, second: AnyRun, seed: u64) -> (AnyRun, Twice) {
        let worse_is_second = second.verdict.kind.badness() > first.verdict.kind.badness();
        if interrupt::is_set() {
            return (if worse_is_second { second } else { first }, Twice::Interrupted);
        }
        let parts = parts(&first, &second);
        if parts.is_empty() {
            return (first, Twice::Same);
        }
        let traces = first.recording.as_ref().zip(second.recording.as_ref());
        let in_detail = traces.filter(|_| self.config.may_differ()).and_then(|_| self.divergence_in_detail(seed));
        let difference = Difference {
            parts,
            digests: [first.summary.digest.clone(), second.summary.digest.clone()],
            verdicts: [first.verdict.kind, second.verdict.kind],
            parting: in_detail
                .or_else(|| traces.and_then(|(first, second)| Divergence::of(&first.lines, &second.lines))),
        };

        // What has escaped the simulation may also have caused the failure, so such a run accuses nobody.
        let mut run = if worse_is_second { second } else { first };
        if self.config.may_differ() && matches!(run.summary.ending, Ending::Violated(_) | Ending::Stalled(_)) {
            run.summary.ending = Ending::Undecided("a run that cannot be repeated is not judged".to_owned());
            run.verdict = Verdict::of_spoiled_run(&run.summary.ending, &self.scenario.file.expect);
        } else if self.config.may_differ() && run.verdict.kind == VerdictKind::Unmet {
            let spoiled = Ending::Undecided(run.verdict.reasons.join("; "));
            run.verdict = Verdict::of_spoiled_run(&spoiled, &self.scenario.file.expect);
        }
        if self.config.may_differ() {
            run.verdict.reasons.push(likely_source(&run.observations.host_inputs));
        }
        (run, Twice::Differs(Box::new(difference)))
    }

    /// Compares two more runs in which the nodes log every detail, such as each system call of a program.
    fn divergence_in_detail(&self, seed: u64) -> Option<Divergence> {
        let mut options = RunOptions { details: true, ..RunOptions::recording(true) };
        let mut lines = || self.run_once(seed, &mut options).recording.map(|recording| recording.lines);
        let (first, second) = (lines()?, lines()?);
        first_difference(&first, &second, |one, other| one != other).filter(|_| !interrupt::is_set())
    }

    /// Records pairs of runs from `seed` until two traces differ. Returns `None` if all pairs are identical.
    pub(crate) fn record_until_divergence(&self, seed: u64) -> Option<Divergence> {
        // Runs of programs are slow, and each pair that differs takes two more.
        let pairs = if self.config.may_differ() { 2 } else { PAIRS_MAX };
        let twice = || self.run(seed, RunOptions { repeat: Repeat::Always, ..RunOptions::recording(true) }).twice;
        (0..pairs).take_while(|_| !interrupt::is_set()).find_map(|_| match twice()? {
            Twice::Same | Twice::Interrupted => None,
            Twice::Differs(difference) => difference.parting,
        })
    }
}

fn parts(first: &AnyRun, second: &AnyRun) -> Vec<&'static str> {
    let traces = first.recording.as_ref().zip(second.recording.as_ref());
    let differ = [
        ("digest", first.summary.digest != second.summary.digest),
        ("verdict", first.verdict != second.verdict),
        ("history", first.history != second.history),
        ("trace", traces.is_some_and(|(first, second)| Divergence::of(&first.lines, &second.lines).is_some())),
    ];
    let mut parts: Vec<&str> = differ.iter().filter(|(_, differs)| *differs).map(|(name, _)| *name).collect();
    if parts.is_empty() && first.summary != second.summary {
        parts.push("counts");
    }
    parts
}

fn first_difference(
    first: &[Line],
    second: &[Line],
    differ: impl Fn(Option<&Line>, Option<&Line>) -> bool,
) -> Option<Divergence> {
    let place = (0..first.len().max(second.len())).find(|place| differ(first.get(*place), second.get(*place)))?;
    Some(Divergence { entry: place + 1, lines: [first.get(place).cloned(), second.get(place).cloned()] })
}

impl Finished {
    /// Adds the result of running twice. A difference becomes the verdict, unless the run already has a worse one.
    pub(crate) fn with(mut self, twice: Twice) -> Self {
        if let Twice::Differs(difference) = &twice {
            let says = difference.sentence();
            if self.verdict.kind.badness() >= VerdictKind::Nondeterministic.badness() {
                self.verdict.reasons.push(says);
            } else {
                let kind = self.verdict.kind;
                let before = (kind != VerdictKind::Pass && difference.verdicts.contains(&kind))
                    .then(|| format!("besides, one of them ended as {kind}:"));
                let reasons = [says].into_iter().chain(before).chain(self.verdict.reasons.clone()).collect();
                self.verdict.amend("repeats", VerdictKind::Nondeterministic, reasons);
            }
        }
        self.twice = Some(twice);
        self
    }
}

impl Difference {
    /// Returns a sentence that names the parts that differ.
    pub fn sentence(&self) -> String {
        format!("two runs from this seed differ in their {}", self.parts.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Nanos;

    #[test]
    fn records_part_at_the_first_entry_that_differs_or_where_one_ends() {
        let line = |step| Line { time: Nanos::ZERO, step, node: None, what: TraceEvent::Started };
        let part = |first: &[u64], second: &[u64]| {
            let lines = |steps: &[u64]| steps.iter().map(|step| line(*step)).collect::<Vec<_>>();
            Divergence::of(&lines(first), &lines(second)).map(|found| (found.entry, found.step()))
        };
        assert_eq!(part(&[1, 2, 3], &[1, 2, 3]), None);
        assert_eq!(part(&[1, 2, 3], &[1, 5, 3]), Some((2, 2)));
        assert_eq!(part(&[1, 2], &[1, 2, 4]), Some((3, 4)));
        assert_eq!(part(&[], &[7]), Some((1, 7)));
    }
}

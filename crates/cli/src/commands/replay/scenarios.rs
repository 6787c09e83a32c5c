//! Repeats scenarios and schedules, which have no control.

use super::answer::{Answer, Replayed};
use super::judgement::{INTERRUPTED, judge};
use crate::shared::control::Searcher;
use crate::shared::open::{Opened, chosen_seed, playable};
use crate::shared::output::Failure;
use crate::shared::stored_run::Doubt;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::interrupt;
use splitbrain_report::text::run::{program, quoted_path};
use splitbrain_report::text::table::count;
use splitbrain_results::parallel;
use splitbrain_scenario::{Finished, RunOptions, ScenarioFile, VerdictKind};
use splitbrain_search::replay::{Hypothesis, Stored, Surroundings};
use splitbrain_search::shrink::Reason;

/// Repeats a scenario or a schedule. The failure that it records is the one that it expects.
pub(super) fn replay_scenario(
    opened: &Opened,
    seeds: Option<u64>,
    of_link: Option<Doubt>,
    searcher: Searcher,
) -> Result<Replayed, Failure> {
    let (ready, file) = (&*opened.ready, &opened.scenario.file);
    let seed = chosen_seed(opened, None).unwrap_or_default();
    let finished = ready.run(seed, RunOptions::default());
    playable(&opened.scenario, &finished)?;

    if let Some(check) = expected_check(file) {
        let stored = Stored { ready, seed, check, kind: None, evidence: None, struck: None, control: None };
        return Ok(judge(searcher, &stored, Surroundings { entry: opened.entry, known: &[] }, &finished, seeds, None));
    }

    // It names no failure, so any counts.
    let mut first = outcome(&finished, file);

    // The stored run may have had a failure that this one lacks.
    let doubt = of_link.or_else(|| Doubt::about(&opened.scenario, seed, || None));
    let doubt = doubt.filter(|_| first.answer != Answer::StillFails);
    let usual = Hypothesis::Assumed(ready.kind().replay.assumed_one_in).seeds_needed();
    let seeds = seeds.or(doubt.as_ref().and(usual));
    first.details.extend(doubt.map(|doubt| format!("; {}", doubt.words())));

    let others = seeds.filter(|_| file.schedule.is_none() && first.answer != Answer::StillFails).unwrap_or(0);
    let news = |step: u64| {
        let seed = seed.wrapping_add(step + 1);
        let run = ready.run(seed, RunOptions::default());
        let other = Some(outcome(&run, file)).filter(|it| it.answer == Answer::StillFails)?;
        let details = format!("{}; seed {seed} shows it", other.details);
        Some(Replayed { details, runs: step + 2, digest: first.digest.clone(), ..other })
    };
    let failing = searcher.pool.install(|| parallel::find_map_first(others as usize, |step| news(step as u64)));
    Ok(failing.unwrap_or_else(|| match others {
        0 => first,
        _ if interrupt::is_set() => Replayed { details: INTERRUPTED.to_owned(), ..Replayed::of_run(&finished, None) },
        _ => {
            let details = format!("{}; no failure in {}", first.details, count(others, "other seed"));
            Replayed { details, runs: others + 1, ..first }
        }
    }))
}

/// Returns the check that a scenario expects to fail, or `stalled`.
pub(super) fn expected_check(file: &ScenarioFile) -> Option<&str> {
    file.expect.violates.as_deref().or(file.expect.stalls.as_ref().map(|_| "stalled"))
}

/// Judges one run of a scenario that expects no failure.
fn outcome(run: &Finished, file: &ScenarioFile) -> Replayed {
    let (check, evidence) =
        Reason::of(&run.summary, &file.expect).map(|(reason, why)| (reason.check, why.to_string())).unzip();
    let (answer, state) = match run.verdict.kind {
        _ if check.is_some() => (Answer::StillFails, "fails"),
        VerdictKind::Pass => (Answer::Fixed, "does not fail"),
        VerdictKind::Vacuous => (Answer::CannotTell, "cannot tell"),
        VerdictKind::Undecided => (Answer::CannotTell, "is undecided"),
        _ => (Answer::StillFails, "misses an expectation"),
    };
    let details = evidence.or(run.verdict.reasons.first().cloned()).unwrap_or_else(|| "all checks hold".to_owned());
    Replayed { answer, state, details, ..Replayed::of_run(run, check) }
}

/// Answers for a schedule that no longer fails after an edit of its script. A wrong repair can have that effect.
pub(super) fn after_edit(opened: &Opened, script: &str) -> Option<Replayed> {
    let file = &opened.scenario.file;
    let run = file.schedule.as_ref().map(|_| opened.ready.run(0, RunOptions::default()))?;
    let what = match &run.summary.ending {
        Ending::Unplayable(line) => format!("the script no longer takes these steps: {}", line.why),
        _ if Reason::of(&run.summary, &file.expect).is_some() => return None,
        _ => "these steps pass now, but others may fail".to_owned(),
    };

    let details = format!("{what}; `{} hunt {}` tries others", program(), quoted_path(script));
    Some(Replayed { details, ..Replayed::of_run(&run, file.expect.violates.clone()) })
}

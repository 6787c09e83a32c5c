//! Measures charts with a folder of results.

use crate::args::ChartArgs;
use crate::commands::chart::input::Input;
use crate::shared::campaign::TWO_READINGS;
use crate::shared::campaign::{Part, Seen, Session, Stops, Work};
use crate::shared::output::Failure;
use crate::shared::progress::Progress;
use serde_json::json;
use splitbrain_experiment::{ControlFinding, Measured, Recorded, Unmeasured};
use splitbrain_results::Journal;
use splitbrain_scenario::VerdictKind;

pub(super) fn work<'w>(inputs: &'w [Input], args: &ChartArgs) -> Work<'w> {
    let mut work = Work { stops: Stops::Somewhere, json: args.json, ..Work::default() };
    for Input { experiment, sources, .. } in inputs {
        for place in 0..Recorded::parts(experiment) {
            let ready = experiment.points.get(place).map(|point| &*point.ready);
            work.parts.push(Part { name: experiment.id.clone(), seeds: experiment.file.seeds, ready, scenario: None });
        }
        // An experiment that comes from options has the command as its source, with the paths as they were typed.
        let mut file = json!(experiment.file);
        file["source"].take();
        work.content.push(file.to_string());
        work.inputs.extend_from_slice(sources);
    }

    for (option, values) in
        [("--set", &args.settings.overrides()), ("--vary", &args.vary), ("--measure", &args.measure)]
    {
        work.options.extend(values.iter().map(|value| format!("{option} {value}")));
    }
    let has_two_readings = inputs.iter().any(|input| input.experiment.has_two_readings);
    work.options.extend(has_two_readings.then(|| TWO_READINGS.to_owned()));
    work
}

/// Prepares the last of these experiments.
fn last<'r>(inputs: &'r [Input], journal: &'r mut Journal, jobs: usize) -> Result<(&'r str, Recorded<'r>), Unmeasured> {
    let (Input { experiment, .. }, before) = inputs.split_last().expect("there is an experiment");
    let part = before.iter().map(|input| Recorded::parts(&input.experiment)).sum();
    Ok((&experiment.id, Recorded::new(experiment, (journal, part), jobs)?))
}

/// Measures the last of these experiments. `failed` gets the scenario and the seed of a run that stops it.
pub(super) fn measure(
    inputs: &[Input],
    journal: &mut Journal,
    (jobs, quiet): (usize, bool),
    failed: &mut Option<(String, u64)>,
) -> Result<(Vec<ControlFinding>, Measured), Unmeasured> {
    let ((id, mut recorded), mut progress) = (last(inputs, journal, jobs)?, Progress::new(quiet));
    let measured = recorded.measure(&mut |done, all| progress.count(id, done, all, "runs"));
    *failed = recorded.failed_run;
    measured
}

/// Runs the seeds of one shard in all experiments. Returns the exit code.
pub(super) fn shard(inputs: &[Input], session: &mut Session, jobs: usize, quiet: bool) -> Result<u8, Failure> {
    let (mut seen, mut verdicts) = (Vec::new(), Vec::new());
    for (place, input) in inputs.iter().enumerate() {
        let ran = last(&inputs[..=place], &mut session.journal, jobs).and_then(|(id, mut recorded)| {
            let mut progress = Progress::new(quiet);
            recorded.run_shard(&mut |done, all| progress.count(id, done, all, "runs"))
        });
        match ran {
            Ok(()) => {}
            Err(Unmeasured::Interrupted(..)) => break,
            Err(Unmeasured::Failed(why)) => return Err(Failure::Bad(why)),
            Err(stop @ (Unmeasured::Wrong(_) | Unmeasured::Undecided(_) | Unmeasured::Vacuous(_))) => {
                let (verdict, why) = stop.of_run().expect("a run has stopped the chart");
                verdicts.push(verdict);
                seen.push(Seen { what: format!("{}: {why}", input.experiment.id), seeds: 1, repeat: None })
            }
        }
    }
    session.report_shard(verdicts.into_iter().max_by_key(|kind| kind.badness()).unwrap_or(VerdictKind::Pass), &seen)
}

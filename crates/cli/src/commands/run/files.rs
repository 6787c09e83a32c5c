//! `run --out`: the files about a run, in a folder for its scenario and its seed.

use crate::shared::export::as_schedule;
use crate::shared::output::Failure;
use crate::shared::write::{Destination, Format, Kind, claim, outside, write_files};
use serde_json::Value;
use splitbrain_core::node::NodeId;
use splitbrain_report::text::{requests, trace};
use splitbrain_scenario::{Finished, Prepared, Scenario, SeedRange};
use std::path::{Path, PathBuf};

pub(super) struct RunFiles {
    pub folder: PathBuf,
    verdict: Destination,
    history: Destination,
    continued_history: Destination,
    requests: Destination,
    trace: Destination,
    schedule: Destination,
    /// One for each node that runs a program.
    logs: Vec<Destination>,
}

impl RunFiles {
    /// Checks that the files of any of these seeds can be written. Only the runs decide which seed gets them.
    pub fn check(out: &Path, ready: &Prepared, seeds: SeedRange) -> Result<(), Failure> {
        check_id(ready.scenario(), out)?;
        claim(out, Kind::Folder)?;

        let entries = outside(&out.join(&ready.scenario().id)).read_dir().into_iter().flatten().flatten();
        let earlier = entries.filter_map(|entry| entry.file_name().to_str()?.parse::<u64>().ok());
        for seed in earlier.filter(|seed| (seeds.first..=seeds.last).contains(seed)).chain([seeds.first]) {
            RunFiles::claim(out, ready, seed)?;
        }
        Ok(())
    }

    pub fn claim(out: &Path, ready: &Prepared, seed: u64) -> Result<RunFiles, Failure> {
        let folder = out.join(&ready.scenario().id).join(seed.to_string());
        let log = |name: &String| claim(folder.join("node-logs").join(format!("{name}.log")), Format::Log);
        Ok(RunFiles {
            verdict: claim(folder.join("verdict.json"), Format::Verdict)?,
            history: claim(folder.join("history.jsonl"), Format::History)?,
            continued_history: claim(folder.join("history-continued.jsonl"), Format::History)?,
            requests: claim(folder.join("requests.csv"), Format::Requests)?,
            trace: claim(folder.join("trace.txt"), Format::Trace)?,
            schedule: claim(folder.join("schedule.json"), Format::Schedule)?,
            logs: ready.harness().names.iter().map(log).collect::<Result<_, _>>()?,
            folder,
        })
    }

    /// Writes all files. `continued` is the history beyond the violation of the run.
    pub fn write(
        &self,
        scenario: &Scenario,
        seed: u64,
        finished: &Finished,
        verdict: &Value,
        continued: Option<Vec<String>>,
    ) -> Result<(), Failure> {
        let text_of = |lines: &[String]| lines.iter().map(|line| format!("{line}\n")).collect::<String>();
        let mut files = vec![
            self.verdict.data(&format!("{verdict:#}\n")),
            self.history.data(&text_of(&finished.history)),
            self.requests.data(&requests::csv(&finished.observations.requests, &scenario.file.workload.zones)),
        ];
        if let Some(history) = continued {
            files.push(self.continued_history.data(&text_of(&history)));
        }
        if let Some(recording) = &finished.recording {
            files.push(self.trace.text(&trace::text(recording)));
            files.push(self.schedule.data(&as_schedule(scenario, seed, finished)));
            for (log, node) in self.logs.iter().zip(0..) {
                files.push(log.text(&trace::standard_error(recording, NodeId::new(node))));
            }
        }
        write_files(&files)
    }
}

/// Checks that the id of a scenario can name the folder of its results. Rejects ids that are empty or hidden, or that
/// lead out of the output folder.
fn check_id(scenario: &Scenario, folder: &Path) -> Result<(), Failure> {
    match scenario.id.split('/').find(|part| part.is_empty() || part.starts_with('.')) {
        None => Ok(()),
        Some(part) => Err(Failure::Bad(format!(
            "{}: results in {} would lie in a folder called `{part}`: give the file a name that does not begin with \
             a dot",
            scenario.origin,
            folder.display()
        ))),
    }
}

//! `--on slurm`: shows the progress of the jobs, and prints their report.

use crate::shared::output::{Failure, print_bytes, say, warn_once};
use crate::shared::progress::Progress;
use crate::shared::signals::{EXIT_CODE, listen};
use splitbrain_engine::run::interrupt;
use splitbrain_report::text::run::program;
use splitbrain_report::text::table::count;
use splitbrain_results::jobs::{JobIds, Queue, ShardCommand, Submission};
use splitbrain_results::{Campaign, Counter};
use splitbrain_scenario::VerdictKind;
use std::path::Path;
use std::time::Duration;

/// The pause between two questions to Slurm grows by a tenth each time, to keep the load on its controller low.
const PAUSE_MIN: Duration = Duration::from_millis(200);
const PAUSE_MAX: Duration = Duration::from_secs(15);
/// The time after which a network file system shows the report of a job that has ended.
const FILES_APPEAR: Duration = Duration::from_secs(5);

/// The exit codes of a merge that may lack results: an error, and an undecided verdict.
const INCOMPLETE: [u8; 2] = [2, 4];

pub(super) struct OnSlurm<'s> {
    pub submission: Submission,
    pub campaign: &'s Campaign,
    pub command: &'s ShardCommand,
}

impl OnSlurm<'_> {
    /// Runs the shards with these numbers, and returns the exit code of the merge.
    pub fn run(&self, tasks: &[u32], quiet: bool) -> Result<u8, Failure> {
        let _listening = listen();
        let ids = self.attach_or_submit(tasks).map_err(Failure::Bad)?;

        self.wait(&ids, quiet);
        if interrupt::is_set() {
            say("interrupted: the jobs go on");
            say("attach: run the same command again");
            say(&format!("cancel: {}", ids.cancel_command()));
            return Ok(EXIT_CODE);
        }
        self.report()
    }

    fn attach_or_submit(&self, tasks: &[u32]) -> Result<JobIds, String> {
        if let Some(ids) = self.submission.earlier_jobs()? {
            say(&format!("attached to {}", named(&ids)));
            if !self.submission.has_same_options() {
                let cancel = ids.cancel_command();
                say(&format!("warning: these jobs keep their earlier options; to change them, first run `{cancel}`"));
            }
            return Ok(ids);
        }

        let ids = self.submission.submit(self.campaign, tasks)?;
        let shards = if tasks.is_empty() { String::new() } else { count(tasks.len() as u64, "shard") + " and " };
        let logs = self.submission.file("");
        say(&format!("submitted {shards}the merge as {}; logs are in {}", named(&ids), logs.display()));
        Ok(ids)
    }

    /// Shows the progress until the jobs have ended, or the user interrupts.
    fn wait(&self, ids: &JobIds, quiet: bool) {
        let seeds: u128 = self.campaign.parts.iter().map(|seeds| seeds.count()).sum();
        let seeds = u64::try_from(seeds).unwrap_or(u64::MAX);
        let mut progress = Progress::new(quiet);
        let mut counter = Counter::default();
        let mut pause = PAUSE_MIN;
        let mut shown = String::new();

        while !interrupt::is_set() && !self.submission.is_merged() {
            match ids.queue() {
                Ok(None) => break,
                Ok(Some(queue)) => {
                    let text = described(queue);
                    let done = counter.count(Path::new(&self.command.results)).min(seeds);
                    progress.count(&text, done, seeds, "seeds");
                    if !quiet && !progress.is_enabled() && text != shown {
                        say(&format!("{text}; {done} of {seeds} seeds are recorded"));
                    }
                    shown = text;
                }
                // The jobs survive a restart of the controller.
                Err(why) => progress.hidden(|| warn_once(format!("{why}; trying again"))),
            }
            self.sleep(pause);
            pause = (pause + pause / 10).min(PAUSE_MAX);
        }
    }

    /// Prints what the merge has printed, and returns its exit code.
    fn report(&self) -> Result<u8, Failure> {
        self.sleep(FILES_APPEAR);
        let logs = self.submission.file("").display().to_string();
        let Some(merged) = self.submission.take_report().map_err(Failure::Bad)? else {
            let merge = self.command.merge();
            say(&format!("the jobs have ended without a report: see the logs in {logs}"));
            say(&format!("`{} {merge}` shows what is recorded, and the same command submits the rest", program()));
            return Ok(VerdictKind::Undecided.exit_code());
        };

        for line in String::from_utf8_lossy(&merged.errors).lines() {
            say(line);
        }
        print_bytes(&merged.output)?;
        if INCOMPLETE.contains(&merged.code) {
            say(&format!("the logs of the shards are in {logs}; the same command submits those that lack seeds"));
        }
        Ok(merged.code)
    }

    /// Waits for this time, but not after an interrupt or the merge.
    #[expect(clippy::disallowed_methods, reason = "a person waits, outside of every run")]
    fn sleep(&self, time: Duration) {
        const SLICE: Duration = Duration::from_millis(100);
        for _ in 0..time.as_millis().div_ceil(SLICE.as_millis()) {
            if interrupt::is_set() || self.submission.is_merged() {
                return;
            }
            std::thread::sleep(SLICE);
        }
    }
}

fn described(Queue { running, waiting, reasons }: Queue) -> String {
    let reasons = if reasons.is_empty() { String::new() } else { format!(" ({})", Vec::from_iter(reasons).join(", ")) };
    format!("jobs: {running} running, {waiting} waiting{reasons}")
}

fn named(JobIds(ids): &JobIds) -> String {
    format!("the job{} {}", if ids.len() > 1 { "s" } else { "" }, ids.join(" and "))
}

//! `--on slurm`: submits a job array and a job that merges its results, and waits for the report.
//!
//! The folder `slurm` among the results has the scripts, the logs, the ids of the jobs, and the report.

use super::command::{ShardCommand, ranges};
use super::emit::{SLURM_JOBS, place_and_program, slurm_task};
use crate::output::{Failure, plain, print_bytes, say, warn_once};
use crate::progress::Progress;
use crate::signals::{EXIT_CODE, listen};
use crate::write::{NewFile, make_folder, write_files};
use splitbrain_core::spec::escape::joined;
use splitbrain_engine::run::interrupt;
use splitbrain_report::run::{program, quoted};
use splitbrain_report::table::count;
use splitbrain_results::Counter;
use splitbrain_scenario::VerdictKind;
use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

/// The time between two questions to Slurm grows from the first value to the second, to spare its controller.
const ASK_EVERY: (Duration, Duration) = (Duration::from_millis(200), Duration::from_secs(15));
/// The time after which a network file system shows the report of a job that has ended.
const FILES_APPEAR: Duration = Duration::from_secs(5);

/// The user's options for `sbatch`.
pub(super) struct Options {
    pub words: Vec<String>,
    /// The limit on the tasks that run at once, such as `%16`, or nothing.
    pub limit: String,
}

impl Options {
    pub fn of(texts: &[String]) -> Result<Self, Failure> {
        let mut options = Options { words: Vec::new(), limit: String::new() };
        for text in texts {
            let wrong = |why: &str| Failure::Bad(format!("--sbatch: found `{text}`, expected {why}"));
            let words = shlex::split(text).filter(|_| !text.contains(char::is_control));
            for word in words.ok_or_else(|| wrong("one line in which each quote is closed"))? {
                match word.strip_prefix("--array=%") {
                    Some(most) if most.parse::<u32>().is_ok() => options.limit = format!("%{most}"),
                    _ if word.starts_with("--array") || word.starts_with("-a") => {
                        return Err(wrong(
                            "no array, which follows from --shards; `--array=%16` runs 16 shards at a time",
                        ));
                    }
                    _ if options.words.is_empty() && !word.starts_with('-') => return Err(wrong("an option")),
                    _ => options.words.push(word),
                }
            }
        }
        Ok(options)
    }
}

/// What to submit.
pub(super) struct Jobs<'j> {
    pub command: &'j ShardCommand,
    /// The first line of a file of results.
    pub header: String,
    pub shards: u32,
    /// The shards that lack seeds.
    pub tasks: Vec<u32>,
    pub options: Options,
    /// The number of seeds in all shards.
    pub seeds: u64,
}

/// Returns the exit code of the merge.
pub(super) fn run(jobs: &Jobs, quiet: bool) -> Result<u8, Failure> {
    let hides_id = |word: &&String| {
        ["--quiet", "-Q", "--test-only", "--wait", "-W", "--wrap"].contains(&word.split('=').next().unwrap_or(word))
    };
    if let Some(word) = jobs.options.words.iter().find(hides_id) {
        return Err(Failure::Bad(format!(
            "--sbatch: `{word}` does not fit `--on slurm`, which needs the ids of its jobs at once"
        )));
    }

    let _listening = listen();
    let known = fs::read_to_string(jobs.file("jobs")).unwrap_or_default();
    let mut ids: Vec<String> = known.lines().map(str::to_owned).collect();
    let is_same = fs::read_to_string(jobs.file("options")).is_ok_and(|options| options == jobs.all_options());
    let is_reported = jobs.file("merge.code").exists();

    if !ids.is_empty() && if is_reported { is_same } else { !queued(&ids)?.is_empty() } {
        say(&format!("attached to {}", named(&ids)));
        if !is_same {
            say(&format!(
                "warning: these jobs keep their earlier options; to change them, first run `scancel {}`",
                for_scancel(&ids)
            ));
        }
    } else {
        ids = jobs.submit()?;
        let shards = if jobs.tasks.is_empty() {
            String::new()
        } else {
            format!("{} and ", count(jobs.tasks.len() as u64, "shard"))
        };
        say(&format!("submitted {shards}the merge as {}; logs are in {}", named(&ids), jobs.file("").display()));
    }

    jobs.wait(&ids, quiet);
    if interrupt::is_set() {
        say("interrupted: the jobs go on");
        say("attach: run the same command again");
        say(&format!("cancel: scancel {}", for_scancel(&ids)));
        return Ok(EXIT_CODE);
    }
    jobs.report()
}

impl Jobs<'_> {
    fn file(&self, name: &str) -> PathBuf {
        Path::new(&self.command.results).join("slurm").join(name)
    }

    /// Returns the options of this call, to tell it from another one.
    fn all_options(&self) -> String {
        format!("{}\n{} {:?} {}\n", self.command.for_shell(""), self.shards, self.options.words, self.options.limit)
    }

    /// Submits the array and the merge. Returns their ids.
    fn submit(&self) -> Result<Vec<String>, Failure> {
        // Users may join the files of shards under any name, and this one is about to be replaced.
        let campaign = Path::new(&self.command.results).join("campaign.jsonl");
        if fs::File::open(&campaign).is_ok_and(|file| BufReader::new(file).split(b'\n').nth(1).is_some()) {
            let name = campaign.display();
            return Err(Failure::Bad(format!("{name} has results, but `--on slurm` replaces this file: rename it")));
        }

        self.write_scripts()?;
        for old in ["jobs", "merge.code"] {
            let _ = fs::remove_file(self.file(old));
        }

        // This file keeps other work out of the folder while the jobs wait. It comes first, so its options apply to the
        // merge.
        write_files(&[
            NewFile::bytes(campaign.clone(), self.header.as_bytes()),
            NewFile::bytes(self.file("options"), self.all_options().as_bytes()),
        ])?;

        let mut ids = Vec::new();
        if !self.tasks.is_empty() {
            let range = |(from, to)| if from == to { format!("{from}") } else { format!("{from}-{to}") };
            let array = format!(
                "--array={}{}",
                ranges(&self.tasks).map(range).collect::<Vec<_>>().join(","),
                self.options.limit
            );
            self.sbatch(("shard", "shard-%a.log"), Some(array), &mut ids)
                .inspect_err(|_| _ = fs::remove_file(&campaign))?;
        }

        // A shard that finds a failure does not end with 0, so `afterok` would cancel the merge.
        let after = ids.first().map(|array| format!("--dependency=afterany:{}", number_of(array)));
        self.sbatch(("merge", "merge.log"), after, &mut ids).map_err(|why| match ids.is_empty() {
            true => why,
            false => Failure::Bad(format!("{why}; the shards go on, unless you run `scancel {}`", for_scancel(&ids))),
        })?;
        Ok(ids)
    }

    fn write_scripts(&self) -> Result<(), Failure> {
        let (enter, program) = place_and_program()?;
        let shard = format!("#!/bin/bash\n{enter}\nexec {program} {}\n", slurm_task(self.command, self.shards));

        let [out, errors, new, code] = ["merge.out", "merge.err", "merge.new", "merge.code"]
            .map(|name| quoted(&self.file(name).to_string_lossy()));
        let merge = format!("{program} {} {SLURM_JOBS} >{out} 2>{errors}", self.command.merge());
        let merge = format!("#!/bin/bash\n{enter}\n{merge}\necho $? >{new} && mv {new} {code}\n");

        make_folder(&self.file(""))?;
        write_files(
            &[("shard.sh", shard), ("merge.sh", merge)]
                .map(|(name, text)| NewFile::bytes(self.file(name), text.as_bytes())),
        )
    }

    /// Submits a script, and notes the id of its job. Later options win, so the user can replace only the first ones.
    fn sbatch(&self, (script, log): (&str, &str), last: Option<String>, ids: &mut Vec<String>) -> Result<(), Failure> {
        let mut words =
            vec![format!("--job-name={}-{script}", self.command.name), "--requeue".into(), "--open-mode=append".into()];
        // A pattern of Slurm cannot contain a backslash as text.
        let folder = std::path::absolute(self.file("")).unwrap_or_else(|_| self.file("")).display().to_string();
        words.extend((!folder.contains('\\')).then(|| format!("--output={}{log}", folder.replace('%', "%%"))));
        words.extend(self.options.words.iter().cloned().chain(last));
        words.extend(["--parsable".to_owned(), self.file(&format!("{script}.sh")).display().to_string()]);

        let answer = ask("sbatch", &words).map_err(|failure| match failure {
            Failure::Bad(why) if why.contains("array specification") => Failure::Bad(format!(
                "{why}; --shards must be below the cluster's `MaxArraySize`, which is usually 1001"
            )),
            other => other,
        })?;
        let id = answer.lines().map(str::trim).rfind(|line| number_of(line).parse::<u64>().is_ok());
        ids.push(
            id.ok_or_else(|| Failure::Bad(format!("sbatch: found `{}`, expected the id of a job", answer.trim())))?
                .to_owned(),
        );
        write_files(&[NewFile::text(self.file("jobs"), &joined(&*ids))])
    }

    /// Shows the progress until the jobs have ended, or the user interrupts.
    fn wait(&self, ids: &[String], quiet: bool) {
        let (mut progress, mut counter) = (Progress::new(quiet), Counter::default());
        let (mut pause, mut shown) = (ASK_EVERY.0, String::new());
        while !interrupt::is_set() && !self.file("merge.code").exists() {
            match queued(ids) {
                Ok(states) if states.is_empty() => break,
                Ok(states) => {
                    let text = described(&states);
                    let done = counter.count(Path::new(&self.command.results)).min(self.seeds);
                    progress.count(&text, done, self.seeds, "seeds");
                    if !quiet && !progress.is_enabled() && text != shown {
                        say(&format!("{text}; {done} of {} seeds are recorded", self.seeds));
                    }
                    shown = text;
                }
                // The jobs survive a restart of the controller.
                Err(why) => progress.hidden(|| warn_once(format!("{why}; trying again"))),
            }
            sleep(pause, &|| self.file("merge.code").exists());
            pause = (pause * 11 / 10).min(ASK_EVERY.1);
        }
    }

    /// Prints what the merge has printed, and returns its exit code.
    fn report(&self) -> Result<u8, Failure> {
        sleep(FILES_APPEAR, &|| self.file("merge.code").exists());
        let Some(code) = fs::read_to_string(self.file("merge.code")).ok().and_then(|code| code.trim().parse().ok())
        else {
            say(&format!("the jobs have ended without a report: see the logs in {}", self.file("").display()));
            say(&format!(
                "`{} {}` shows what is recorded, and the same command submits the rest",
                program(),
                self.command.merge()
            ));
            return Ok(VerdictKind::Undecided.exit_code());
        };

        let read = |name: &str| {
            let path = self.file(name);
            fs::read(&path)
                .map_err(|error| Failure::Bad(format!("{} cannot be read: {}", path.display(), plain(&error))))
        };
        String::from_utf8_lossy(&read("merge.err")?).lines().for_each(say);
        print_bytes(&read("merge.out")?)?;
        if matches!(code, 2 | 4) {
            say(&format!(
                "the logs of the shards are in {}; the same command submits those that lack seeds",
                self.file("").display()
            ));
        }

        // The next command is a new attempt.
        let _ = fs::remove_file(self.file("jobs"));
        Ok(code)
    }
}

/// Counts the tasks that run and those that wait, and says what these wait for.
fn described(states: &[String]) -> String {
    let waiting: Vec<&str> = states.iter().filter_map(|state| state.strip_prefix("PENDING")).map(str::trim).collect();
    let reasons: BTreeSet<&str> =
        waiting.iter().copied().filter(|reason| !["", "None", "Dependency"].contains(reason)).collect();
    let reasons = if reasons.is_empty() { String::new() } else { format!(" ({})", Vec::from_iter(reasons).join(", ")) };
    format!("jobs: {} running, {} waiting{reasons}", states.len() - waiting.len(), waiting.len())
}

fn named(ids: &[String]) -> String {
    format!("the job{} {}", if ids.len() > 1 { "s" } else { "" }, ids.join(" and "))
}

/// Returns the number in an id, which is `123` or `123;cluster`.
fn number_of(id: &str) -> &str {
    id.split(';').next().unwrap_or(id)
}

/// Returns the arguments that cancel these jobs. The merge comes first, or it would start when the shards are gone.
fn for_scancel(ids: &[String]) -> String {
    let numbers = ids.iter().rev().map(|id| number_of(id).to_owned());
    cluster(ids).into_iter().chain(numbers).collect::<Vec<_>>().join(" ")
}

/// Returns the option that names the cluster of these jobs, if they are on another one.
fn cluster(ids: &[String]) -> Option<String> {
    ids.first()?.split_once(';').map(|(_, name)| format!("--clusters={name}"))
}

/// Returns the state of each task of these jobs that has not ended, with its reason.
fn queued(ids: &[String]) -> Result<Vec<String>, Failure> {
    // Asking by id would be an error once Slurm has forgotten a job.
    let words = ["--me", "--all", "--array", "--noheader", "--format=%F %T %r"].map(str::to_owned);
    let answer = ask("squeue", &words.into_iter().chain(cluster(ids)).collect::<Vec<_>>())?;
    let tasks = answer.lines().filter_map(|line| line.trim().split_once(' '));
    Ok(tasks.filter(|(job, _)| ids.iter().any(|id| number_of(id) == *job)).map(|(_, state)| state.to_owned()).collect())
}

/// Runs a command of Slurm, and returns its output.
fn ask(tool: &str, words: &[String]) -> Result<String, Failure> {
    let mut command = Command::new(tool);
    // Ctrl-C must not end `sbatch` before it has told the id of its job.
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(&mut command, 0);
    // The user's defaults for `squeue` could hide a job.
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("SQUEUE_")) {
        command.env_remove(name);
    }

    // These would bypass the checks of `--sbatch`.
    command.env_remove("SBATCH_WAIT").env_remove("SBATCH_ARRAY_INX");

    let output = command.args(words).stdin(Stdio::null()).output().map_err(|error| {
        let hint = "run this on a login node of the cluster, or use `--emit slurm`";
        Failure::Bad(format!("`{tool}` cannot be started: {}; {hint}", plain(&error)))
    })?;
    if !output.status.success() {
        let errors = String::from_utf8_lossy(&output.stderr);
        return Err(Failure::Bad(format!(
            "`{tool}` has failed: {}",
            errors.trim().lines().collect::<Vec<_>>().join("; ")
        )));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Waits for this time, but not after an interrupt or once `is_done`.
#[expect(clippy::disallowed_methods, reason = "a person waits, outside of every run")]
fn sleep(time: Duration, is_done: &dyn Fn() -> bool) {
    const SLICE: Duration = Duration::from_millis(100);
    for _ in 0..time.as_millis().div_ceil(SLICE.as_millis()) {
        if interrupt::is_set() || is_done() {
            return;
        }
        std::thread::sleep(SLICE);
    }
}

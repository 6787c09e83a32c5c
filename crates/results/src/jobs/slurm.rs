//! Submits a job array to Slurm, and a job that merges its results.
//!
//! The folder `slurm` among the results has the scripts, the logs, the ids of the jobs, and the report.

use super::files::SlurmLines;
use super::sbatch::number_of;
use super::{Job, JobIds, SbatchOptions, ranges};
use crate::shell::quoted;
use crate::{Campaign, Shard, failed};
use splitbrain_core::text::escape::joined;
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};

/// With these options, `sbatch` does not print the id of our job at once.
const HIDE_ID: [&str; 6] = ["--quiet", "-Q", "--test-only", "--wait", "-W", "--wrap"];

/// Replaces a file completely or not at all, and creates its folder.
type WriteFile = fn(&Path, &str) -> Result<(), String>;

/// A job on Slurm. Its state is in files, so another process can attach to it.
pub struct Submission {
    job: Job,
    options: SbatchOptions,
    write: WriteFile,
}

/// What the merge has left.
pub struct Merged {
    /// Its exit code.
    pub code: u8,
    /// Its standard output.
    pub output: Vec<u8>,
    /// Its standard error.
    pub errors: Vec<u8>,
}

impl Submission {
    /// Checks the options, but submits nothing yet.
    pub fn new(job: Job, options: SbatchOptions, write: WriteFile) -> Result<Self, String> {
        if let Some(word) = options.words.iter().find(|word| HIDE_ID.contains(&word.split('=').next().unwrap_or(""))) {
            return Err(format!(
                "--sbatch: `{word}` does not fit `--on slurm`, which needs the ids of its jobs at once"
            ));
        }
        Ok(Submission { job, options, write })
    }

    /// Returns a path in the folder of the scripts and logs.
    pub fn file(&self, name: &str) -> PathBuf {
        Path::new(&self.job.command.results).join("slurm").join(name)
    }

    /// Returns the jobs of an earlier call if they still run, or if their report answers this call.
    pub fn earlier_jobs(&self) -> Result<Option<JobIds>, String> {
        let Ok(known) = fs::read_to_string(self.file("jobs")) else { return Ok(None) };
        let ids = JobIds(known.lines().map(str::to_owned).collect());

        let is_useful = if self.is_merged() { self.has_same_options() } else { ids.queue()?.is_some() };
        Ok(is_useful.then_some(ids))
    }

    /// Returns whether the last call that submitted jobs had the options of this one.
    pub fn has_same_options(&self) -> bool {
        fs::read_to_string(self.file("options")).is_ok_and(|options| options == self.all_options())
    }

    fn all_options(&self) -> String {
        let SbatchOptions { words, limit } = &self.options;
        format!("{}\n{} {words:?} {limit}\n", self.job.command.for_shell(""), self.job.shards)
    }

    /// Submits the shards with these ascending numbers, and the merge.
    pub fn submit(&self, campaign: &Campaign, tasks: &[u32]) -> Result<JobIds, String> {
        // Users may join the files of shards under any name, and this one is about to be replaced.
        let header = Path::new(&self.job.command.results).join("campaign.jsonl");
        if fs::File::open(&header).is_ok_and(|file| BufReader::new(file).split(b'\n').nth(1).is_some()) {
            return Err(format!("{} has results, but `--on slurm` replaces this file: rename it", header.display()));
        }

        self.write_scripts()?;
        for old in ["jobs", "merge.code"] {
            let _ = fs::remove_file(self.file(old));
        }

        // This file keeps other work out of the folder while the jobs wait. It comes first, so its options apply to the
        // merge.
        (self.write)(&header, &campaign.header(Shard { number: 1, count: self.job.shards }))?;
        (self.write)(&self.file("options"), &self.all_options())?;

        let mut ids = JobIds::default();
        if tasks.is_empty() {
            self.sbatch("merge", "merge.log", None, &mut ids)?;
            return Ok(ids);
        }

        let range = |(from, to)| if from == to { format!("{from}") } else { format!("{from}-{to}") };
        let array = format!("--array={}{}", ranges(tasks).map(range).collect::<Vec<_>>().join(","), self.options.limit);
        self.sbatch("shard", "shard-%a.log", Some(array), &mut ids).inspect_err(|_| _ = fs::remove_file(&header))?;

        // A shard that finds a failure does not end with 0, so `afterok` would cancel the merge.
        let after = format!("--dependency=afterany:{}", number_of(&ids.0[0]));
        self.sbatch("merge", "merge.log", Some(after), &mut ids)
            .map_err(|why| format!("{why}; the shards go on, unless you run `{}`", ids.cancel_command()))?;
        Ok(ids)
    }

    fn write_scripts(&self) -> Result<(), String> {
        let SlurmLines { enter, task, merge } = self.job.slurm_lines()?;
        (self.write)(&self.file("shard.sh"), &format!("#!/bin/bash\n{enter}\nexec {task}\n"))?;

        // The exit code appears last and at once, so it shows that the report is complete.
        let [out, errors, new, code] = ["merge.out", "merge.err", "merge.new", "merge.code"]
            .map(|name| quoted(&self.file(name).to_string_lossy()));
        let script = format!("#!/bin/bash\n{enter}\n{merge} >{out} 2>{errors}\necho $? >{new} && mv {new} {code}\n");
        (self.write)(&self.file("merge.sh"), &script)
    }

    /// Submits a script, and notes the id of its job. Later options win, so the user can replace only the first ones.
    fn sbatch(&self, script: &str, log: &str, last: Option<String>, ids: &mut JobIds) -> Result<(), String> {
        let name = format!("--job-name={}-{script}", self.job.name);
        let mut words = vec![name, "--requeue".into(), "--open-mode=append".into()];

        // A pattern of Slurm cannot contain a backslash as text.
        let folder = std::path::absolute(self.file("")).unwrap_or_else(|_| self.file("")).display().to_string();
        if !folder.contains('\\') {
            words.push(format!("--output={}{log}", folder.replace('%', "%%")));
        }
        words.extend(self.options.words.iter().cloned().chain(last));
        words.extend(["--parsable".to_owned(), self.file(&format!("{script}.sh")).display().to_string()]);

        ids.submit(&words)?;
        (self.write)(&self.file("jobs"), &joined(&ids.0))
    }

    /// Returns whether the merge has ended.
    pub fn is_merged(&self) -> bool {
        self.file("merge.code").exists()
    }

    /// Returns the report of the merge, if there is one. The next call is then a new attempt.
    pub fn take_report(&self) -> Result<Option<Merged>, String> {
        let code = fs::read_to_string(self.file("merge.code")).unwrap_or_default();
        let Ok(code) = code.trim().parse() else { return Ok(None) };

        let read = |path: PathBuf| fs::read(&path).map_err(|error| failed(&path, "read", &error));
        let merged = Merged { code, errors: read(self.file("merge.err"))?, output: read(self.file("merge.out"))? };
        let _ = fs::remove_file(self.file("jobs"));
        Ok(Some(merged))
    }
}

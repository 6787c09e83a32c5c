//! Decides where the seeds of `sweep`, `hunt` and `chart` run: all here, one shard here, on a cluster, or not at all,
//! because a merge has their results.

use crate::args::{JobFile, Share, Spread};
use crate::shared::output::{Failure, print_bytes, say};
use crate::shared::write::{Format, Kind, claim, write_files};
use splitbrain_report::text::table::count;
use splitbrain_results::jobs::{Job, SbatchOptions, ShardCommand, Submission, shard_of_task, short_name, utf8};
use splitbrain_results::{Campaign, Folder, Journal, Shard, Survey, Trouble};
use std::ffi::OsString;
use std::ops::ControlFlow::{self, Break, Continue};
use std::path::{Path, PathBuf};

/// Marks the results of a chart that has measured a loss with and without TCP. Up to 077ffa20, none did.
pub(crate) const TWO_READINGS: &str = "with and without TCP";

mod report;
mod slurm;
mod work;

pub(crate) use report::Seen;
pub(crate) use splitbrain_results::jobs::{split_off, with_options};
pub(crate) use work::{Part, Stops, Work, input};

/// Where a command comes from.
#[derive(Clone, Copy)]
pub(crate) enum Invocation<'i> {
    /// The user has typed these words. The first one is the program.
    Typed(&'i [OsString]),
    /// `merge` has found it in the files at these paths.
    Merge(&'i Folder, &'i [PathBuf]),
}

/// The source of the results for a command that goes on in this process.
pub(crate) struct Session<'s> {
    pub journal: Journal,
    recorded: Option<Recorded<'s>>,
}

/// What a session knows if there is a folder of results.
struct Recorded<'s> {
    work: Work<'s>,
    command: ShardCommand,
    role: Role,
    /// What the files had at the start.
    survey: Survey,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Whole,
    Shard(Shard),
    /// Combines this number of shards.
    Merge(u32),
}

/// Begins a command. Returns its exit code instead if nothing is left to do here. Calls `work` only if results are
/// recorded.
pub(crate) fn start<'s>(
    spread: &Spread,
    invocation: Invocation,
    quiet: bool,
    work: impl FnOnce() -> Work<'s>,
) -> Result<ControlFlow<u8, Session<'s>>, Failure> {
    check(spread)?;
    let words = match invocation {
        Invocation::Merge(folder, paths) => return merge(work(), folder, paths),
        _ if spread.results.is_none() && spread.shards.is_none() => {
            return Ok(Continue(Session { journal: Journal::none(), recorded: None }));
        }
        Invocation::Typed(words) => for_one_machine(words).map_err(Failure::Bad)?,
    };

    let work = work();
    let campaign = work.campaign(words);
    let path = spread.results.clone().unwrap_or_else(|| default_folder(&campaign, spread));
    let command = ShardCommand::new(&campaign.command, &path).map_err(Failure::Bad)?;
    if spread.emit.is_none() {
        claim(&path, Kind::Folder)?;
    }
    let role = match (spread.shard, spread.shards) {
        (None, None) => Role::Whole,
        (None, Some(shards)) => return elsewhere(spread, &work, campaign, &command, shards, quiet).map(Break),
        (Some(Share::Given(shard)), _) => Role::Shard(shard),
        (Some(Share::Auto), shards) => Role::Shard(shard_of_task(shards).map_err(Failure::Bad)?),
    };

    let shard = if let Role::Shard(shard) = role { shard } else { Shard::WHOLE };
    let folder = Folder::read_for(&path, campaign, shard).map_err(Failure::Bad)?;
    let survey = surveyed(&folder, shard.count)?;
    if survey.recorded() > 0 && !quiet {
        say(&format!("resuming: {} has the results of {}", path.display(), count(survey.recorded() as u64, "seed")));
    }
    Recorded { work, command, role, survey }.session(|| Journal::of_shard(&folder, &path, shard))
}

/// Returns the typed words without the program and without the options for several machines. The command comes first.
fn for_one_machine(typed: &[OsString]) -> Result<Vec<String>, String> {
    let typed = typed.iter().skip(1).map(|word| utf8(word.as_ref())).collect::<Result<Vec<_>, _>>()?;

    // Only --quiet can come before the command.
    let begin = typed.iter().position(|word| !word.starts_with('-')).unwrap_or(0);
    Ok(split_off(&typed[begin..], Spread::OPTIONS, &["-q", "--quiet"]).0)
}

fn job_name(campaign: &Campaign) -> String {
    short_name(&format!("{} {}", campaign.verb(), campaign.names.first().map_or("", String::as_str)))
}

/// Rejects options that would have no effect.
fn check(spread: &Spread) -> Result<(), Failure> {
    let why = match (spread.shard, spread.shards) {
        _ if !spread.sbatch.is_empty() && spread.on.is_none() && spread.emit != Some(JobFile::Slurm) => {
            "--sbatch needs `--on slurm` or `--emit slurm`".to_owned()
        }
        _ if spread.image.is_some() && spread.emit != Some(JobFile::Kubernetes) => {
            "--image needs `--emit kubernetes`".to_owned()
        }
        (Some(Share::Given(shard)), Some(count)) if shard.count != count => {
            format!("--shards: found {count}, expected {} as in `--shard {shard}`", shard.count)
        }
        _ => return Ok(()),
    };
    Err(Failure::Bad(why))
}

/// Returns a folder that is the same for the same command, so that it can attach and resume.
fn default_folder(campaign: &Campaign, spread: &Spread) -> PathBuf {
    // A job file may be for another build, and should not change with each one.
    let build = if spread.emit.is_some() { String::new() } else { campaign.build.clone() };
    let hash = Campaign { build, ..campaign.clone() }.fingerprint().wrapping_add(spread.shards.map_or(0, u64::from));
    Path::new("output/results").join(format!("{}-{:08x}", job_name(campaign), hash as u32))
}

/// Submits the shards, or prints a job file for them.
fn elsewhere(
    spread: &Spread,
    work: &Work,
    campaign: Campaign,
    command: &ShardCommand,
    shards: u32,
    quiet: bool,
) -> Result<u8, Failure> {
    if campaign.inputs.iter().any(|input| input.name == "-" || input.name.starts_with("/dev/")) {
        return Err(Failure::Bad("other machines cannot read standard input or a pipe: save it as a file".to_owned()));
    }
    let results = Path::new(&command.results);
    let options = SbatchOptions::parse(&spread.sbatch).map_err(Failure::Bad)?;
    let mut job = Job::new(&job_name(&campaign), &campaign.command, results, shards).map_err(Failure::Bad)?;
    work.add_requirements(&mut job);

    if let Some(kind) = spread.emit {
        let text = match kind {
            JobFile::Slurm => job.slurm(&options).map_err(Failure::Bad)?,
            JobFile::Kubernetes => job.kubernetes(spread.image.as_deref()),
            JobFile::Github => job.github().map_err(Failure::Bad)?,
        };
        if !job.programs.is_empty() {
            say(&format!("warning: each machine needs {}, which this file does not install", job.programs.join(", ")));
        }
        return print_bytes(text.as_bytes()).map(|()| 0);
    }

    let folder = Folder::read_for_all(results, campaign, shards).map_err(Failure::Bad)?;
    let missing = work.missing(&surveyed(&folder, shards)?);
    let tasks: Vec<u32> = missing.iter().map(|(shard, _)| shard.number).collect();
    claim(results.join("campaign.jsonl"), Format::Results)?;
    claim(results.join("slurm"), Kind::OwnFolder("shard.sh", Format::JobScript))?;
    let submission = Submission::new(job, options, write_file).map_err(Failure::Bad)?;
    slurm::OnSlurm { submission, campaign: &folder.campaign, command }.run(&tasks, quiet)
}

/// Writes one of the files that [`elsewhere`] has claimed.
fn write_file(path: &Path, text: &str) -> Result<(), String> {
    let written = claim(path, Kind::Update).and_then(|file| write_files(&[file.bytes(text.as_bytes())]));
    written.map_err(|why| why.to_string())
}

fn merge<'s>(work: Work<'s>, folder: &Folder, paths: &[PathBuf]) -> Result<ControlFlow<u8, Session<'s>>, Failure> {
    // Another build or version can write the report, unless it would read the command differently. The number of the
    // format says whether it can read the results.
    let stored = folder.campaign.without_deleted_options();
    let own = work.campaign(stored.command.clone());
    let is_same_build = own.build == stored.build;
    let is_same_content = own.content == stored.content;
    let has_same_programs = own.programs == stored.programs;

    let Campaign { engine, build, content, programs, .. } = stored.clone();
    if let Some(difference) = stored.difference(&Campaign { engine, build, content, programs, ..own }) {
        return Err(Failure::Bad(format!("{} has results of {difference}", paths[0].display())));
    }
    // The expectations in the stored text decide the verdict. Another build may hash the same text differently.
    if is_same_build && !is_same_content {
        let name = folder.first.as_ref().unwrap_or(&paths[0]).display();
        return Err(Failure::Bad(format!(
            "{name}:1: found a changed scenario in the header, expected the one that ran; restore the file"
        )));
    }
    if !is_same_build {
        say(&format!("note: these results are of another build, of {}, whose runs may differ", stored.engine));
    }
    if !has_same_programs {
        say("note: the nodes' programs or files have changed since the shards ran; repeated runs may differ");
    }

    let path = if paths[0].is_dir() {
        &paths[0]
    } else {
        paths[0].parent().filter(|path| path.is_dir()).unwrap_or(Path::new("."))
    };
    let command = ShardCommand::new(&stored.command, path).map_err(Failure::Bad)?.without_jobs();
    let survey = surveyed(folder, folder.shards)?;
    Recorded { work, command, role: Role::Merge(folder.shards), survey }.session(|| Journal::of_merge(folder))
}

fn surveyed(folder: &Folder, shards: u32) -> Result<Survey, Failure> {
    folder.warnings.iter().for_each(|warning| say(&format!("warning: {warning}")));
    Survey::of(folder, shards).map_err(Failure::Bad)
}

impl<'s> Recorded<'s> {
    fn session(
        self,
        journal: impl FnOnce() -> Result<Journal, String>,
    ) -> Result<ControlFlow<u8, Session<'s>>, Failure> {
        if self.survey.conflicting > 0 {
            return self.report_conflicts().map(Break);
        }
        Ok(Continue(Session { journal: journal().map_err(Failure::Bad)?, recorded: Some(self) }))
    }

    fn missing(&self) -> Vec<(Shard, u128)> {
        self.work.missing(&self.survey)
    }
}

impl Session<'_> {
    fn role(&self) -> Role {
        self.recorded.as_ref().map_or(Role::Whole, |recorded| recorded.role)
    }

    /// Returns whether there is a folder of results.
    pub fn has_folder(&self) -> bool {
        self.recorded.is_some()
    }

    /// Returns whether this process runs one shard. It then leaves reports and files to `merge`.
    pub fn is_shard(&self) -> bool {
        matches!(self.role(), Role::Shard(_))
    }

    /// Returns the number of shards, if this is a merge.
    pub fn merges(&self) -> Option<u32> {
        if let Role::Merge(shards) = self.role() { Some(shards) } else { None }
    }

    /// Returns whether this is a merge that lacks seeds. If a failure can end the work, that may show only later.
    pub fn lacks_seeds(&self) -> bool {
        let Some(recorded) = self.recorded.as_ref().filter(|_| self.merges().is_some()) else { return false };
        let may_not_need_them = recorded.work.stops == Stops::Somewhere && !recorded.survey.failures.is_empty();
        self.journal.trouble() == Some(&Trouble::Missing) || !may_not_need_them && !recorded.missing().is_empty()
    }

    /// Returns an error if results could not be read or written.
    pub fn check(&self) -> Result<(), Failure> {
        match self.journal.trouble() {
            Some(Trouble::Failed(why)) if self.merges().is_some() => Err(Failure::Bad(why.clone())),
            Some(Trouble::Failed(why)) => Err(Failure::Bad(format!(
                "{why}; the recorded seeds are kept, and the same command goes on from there"
            ))),
            Some(Trouble::Missing) | None => Ok(()),
        }
    }

    /// Waits until the results are on the disk.
    pub fn sync(&mut self) -> Result<(), Failure> {
        self.journal.sync();
        self.check()
    }

    /// Says that work which has ended early can go on.
    pub fn say_how_to_resume(&self) {
        if let Some(recorded) = self.recorded.as_ref().filter(|_| self.merges().is_none()) {
            say(&format!(
                "the results so far are in {}; the same command goes on from there",
                recorded.command.results
            ));
        }
    }
}

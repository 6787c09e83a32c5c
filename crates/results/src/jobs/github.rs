//! Writes a workflow of GitHub Actions. That of a hunt continues where the night before has ended.

use super::files::{fill, scalar};
use super::{Job, ShardCommand};
use crate::shell::{program_name, quoted};
use splitbrain_core::node::Nanos;
use splitbrain_scenario::SeedRange;
use std::path::{Component, Path, PathBuf};

/// The maximum number of jobs in a matrix.
const MATRIX_MAX: u32 = 256;

/// GitHub ends a job after this many minutes.
const MINUTES_MAX: u64 = 360;
/// The minutes that a shard needs besides its hunt: for the installation, and for its last runs.
const MINUTES_SPARE: u64 = 60;
const MINUTE: Nanos = Nanos::from_secs(60);

/// The seeds of this many nights must fit into the signed numbers of the shell.
const NIGHTS_MAX: u128 = 1 << 20;

/// The options of a hunt that its workflow needs, as far as the user has given them.
#[derive(Clone, Debug)]
pub struct Nightly {
    /// Those of the first night.
    pub seeds: SeedRange,
    /// The value of `--time`.
    pub time: Option<Nanos>,
    /// The value of `--failures`.
    pub failures: Option<PathBuf>,
    /// The value of `--coverage`.
    pub coverage: Option<PathBuf>,
}

/// The parts of a workflow that a nightly hunt changes.
struct Parts {
    command: ShardCommand,
    minutes: u64,
    /// The line that computes the seeds, and the option that uses them.
    seeds: String,
    option: &'static str,
    restore: String,
    fixes: String,
    keep: String,
}

impl Job {
    /// Returns a workflow of GitHub Actions. Fails if GitHub cannot take this many shards, or this folder of results.
    pub fn github(&self) -> Result<String, String> {
        let Job { command, shards, .. } = self;
        if *shards > MATRIX_MAX {
            return Err(format!("--shards: found {shards}, expected at most {MATRIX_MAX} for GitHub Actions"));
        }
        let folder = plain_folder("--results", Path::new(&command.results))?;
        let program = quoted(&format!("tool/bin/{}", program_name()));

        let Parts { command, minutes, seeds, option, restore, fixes, keep } = match &self.nightly {
            Some(nightly) => self.of_hunt(nightly, &program)?,
            None => {
                let [seeds, restore, fixes, keep] = Default::default();
                Parts { command: command.clone(), minutes: MINUTES_MAX, seeds, option: "", restore, fixes, keep }
            }
        };

        // The merge needs these steps too, because it repeats and shrinks the failures.
        let mut prepare = restore;
        if self.needs_namespaces {
            prepare += include_str!("github-namespaces.yml");
        }
        if !self.programs.is_empty() {
            let programs: Vec<String> = self.programs.iter().map(|program| inert(&quoted(program))).collect();
            prepare += &fill(include_str!("github-programs.yml"), &[("PROGRAMS", &programs.join(" "))]);
        }

        let task = command.for_shell(&format!(r#"{option}--shard "$SHARD/{shards}""#));
        let values: [(&str, &str); _] = [
            ("NAME", &self.name),
            ("PROGRAM", &inert(&quoted(&program_name()))),
            ("MINUTES", &minutes.to_string()),
            ("NUMBERS", &(1..=*shards).map(|number| number.to_string()).collect::<Vec<_>>().join(", ")),
            ("FOLDER", &scalar(&inert(&folder))),
            ("PREPARE", &prepare),
            ("SEEDS", &seeds),
            ("TASK", &inert(&format!("{program} {task}"))),
            ("MERGE", &inert(&format!("{program} {}", command.merge()))),
            ("FIXES", &fixes),
            ("KEEP", &keep),
        ];
        Ok(fill(include_str!("github.yml"), &values))
    }

    fn of_hunt(&self, Nightly { seeds, time, failures, coverage }: &Nightly, program: &str) -> Result<Parts, String> {
        let longest = MINUTE * (MINUTES_MAX - MINUTES_SPARE);
        let time = time.unwrap_or(longest);
        if time > longest {
            return Err(format!("--time: found {time}, expected at most {longest}, because GitHub ends longer jobs"));
        }
        let (first, count) = (seeds.first, seeds.count());
        if u128::from(first) + count * NIGHTS_MAX > i64::MAX as u128 {
            return Err(format!("--seeds: found {seeds}, expected lower ones, because each night takes as many more"));
        }

        let failures = plain_folder("--failures", failures.as_deref().unwrap_or(Path::new("failures")))?;
        let coverage = plain_folder("--coverage", coverage.as_deref().unwrap_or(Path::new(&failures)))?;
        let options = [("--time", &time.to_string()), ("--failures", &failures), ("--coverage", &coverage)];
        let options = options.map(|(option, value)| format!("{option}={value}")).into_iter();
        let command = self.command.replacing((&["--seeds", "--time", "--failures", "--coverage"], &[]), options);

        let folders = if failures == coverage { failures.clone() } else { format!("{failures}\n{coverage}") };
        let values: [(&str, &str); _] = [
            ("NAME", &self.name),
            ("FOLDERS", &scalar(&inert(&folders))),
            ("FAILURES", &inert(&quoted(&failures))),
            ("PROGRAM", &inert(program)),
        ];
        // Only the programs under the supervisor have files to pack.
        let pack = if self.needs_namespaces { include_str!("github-pack.yml") } else { "" };
        Ok(Parts {
            command,
            minutes: time.0.div_ceil(MINUTE.0) + MINUTES_SPARE,
            seeds: format!("          first=$(({first} + (GITHUB_RUN_NUMBER - 1) * {count})) count={count}\n"),
            option: r#"--seeds "$first..$((first + count))" "#,
            restore: fill(include_str!("github-restore.yml"), &values),
            fixes: fill(include_str!("github-fixes.yml"), &values),
            keep: fill(&[pack, include_str!("github-save.yml")].concat(), &values),
        })
    }
}

/// Returns a folder in a form that neither an action nor a command takes for something else.
fn plain_folder(option: &str, path: &Path) -> Result<String, String> {
    let folder = Path::new(".").join(path.strip_prefix(".").unwrap_or(path)).display().to_string();
    if folder.contains(['*', '?', '[', '\\']) || folder.contains(char::is_control) {
        return Err(format!("{option}: GitHub would read `{folder}` as a pattern: choose a simpler name"));
    }
    if path.components().any(|part| part == Component::ParentDir) {
        return Err(format!(
            "{option}: found `{folder}`, expected a folder without `..`, which GitHub's actions refuse"
        ));
    }
    Ok(folder)
}

/// GitHub replaces `${{ … }}` before the shell sees its quotes. This expression yields the dollar sign itself.
fn inert(text: &str) -> String {
    text.replace("${{", "${{ '$' }}{{")
}

//! The commands of Slurm: the options of `sbatch`, the ids that it returns, and their state in `squeue`.

use crate::failed;
use crate::shell::quoted;
use std::collections::BTreeSet;
use std::process::{Command, Stdio};

/// The user's options for `sbatch`.
#[derive(Clone, Debug, Default)]
pub struct SbatchOptions {
    pub(super) words: Vec<String>,
    /// The limit on the tasks that run at once, such as `%16`, or nothing.
    pub(super) limit: String,
}

impl SbatchOptions {
    /// Splits texts such as `-p short --array=%16` into words, as a shell would. Rejects any other `--array`.
    pub fn parse(texts: &[String]) -> Result<Self, String> {
        let mut options = SbatchOptions::default();
        for text in texts {
            let wrong = |why: &str| format!("--sbatch: found `{text}`, expected {why}");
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

    /// Returns the options as a line of a script. `sbatch` reads it itself, and knows quotes but no variables.
    pub(super) fn directive(&self) -> String {
        let escaped = |word: &str| format!("\"{}\"", word.replace('\\', r"\\").replace('"', r#"\""#));
        let words = self.words.iter().map(|word| if quoted(word) == *word { word.clone() } else { escaped(word) });
        if self.words.is_empty() { String::new() } else { format!("#SBATCH {}\n", Vec::from_iter(words).join(" ")) }
    }
}

/// The ids of jobs in the order of their submission. Each is `123` or `123;cluster`.
#[derive(Default)]
pub struct JobIds(pub Vec<String>);

/// The tasks of some jobs that have not ended.
#[derive(Default)]
pub struct Queue {
    /// The number of tasks that run.
    pub running: usize,
    /// The number of tasks that wait.
    pub waiting: usize,
    /// What they wait for, other than each other.
    pub reasons: BTreeSet<String>,
}

impl JobIds {
    /// Calls `sbatch`, and adds the id of the new job.
    pub(super) fn submit(&mut self, words: &[String]) -> Result<(), String> {
        let hint = "--shards must be below the cluster's `MaxArraySize`, which is usually 1001";
        let answer = ask("sbatch", words)
            .map_err(|why| if why.contains("array specification") { format!("{why}; {hint}") } else { why })?;

        // A cluster may print notices around the id.
        let id = answer.lines().map(str::trim).rfind(|line| number_of(line).parse::<u64>().is_ok());
        let id = id.ok_or_else(|| format!("sbatch: found `{}`, expected the id of a job", answer.trim()))?;
        self.0.push(id.to_owned());
        Ok(())
    }

    /// Returns the command that cancels the jobs. The merge comes first, or it would start when the shards are gone.
    pub fn cancel_command(&self) -> String {
        let numbers = self.0.iter().rev().map(|id| number_of(id).to_owned());
        format!("scancel {}", self.cluster().into_iter().chain(numbers).collect::<Vec<_>>().join(" "))
    }

    /// Returns the option that names the cluster of the jobs, if they are on another one.
    fn cluster(&self) -> Option<String> {
        self.0.first()?.split_once(';').map(|(_, name)| format!("--clusters={name}"))
    }

    /// Asks Slurm for the tasks. Returns `None` if all have ended.
    pub fn queue(&self) -> Result<Option<Queue>, String> {
        // Asking by id would be an error once Slurm has forgotten a job.
        let words = ["--me", "--all", "--array", "--noheader", "--format=%F %T %r"].map(str::to_owned);
        let answer = ask("squeue", &words.into_iter().chain(self.cluster()).collect::<Vec<_>>())?;
        let tasks = answer.lines().filter_map(|line| line.trim().split_once(' '));

        let mut queue = Queue::default();
        for (_, state) in tasks.filter(|(job, _)| self.0.iter().any(|id| number_of(id) == *job)) {
            if let Some(reason) = state.strip_prefix("PENDING") {
                queue.waiting += 1;
                queue.reasons.insert(reason.trim().to_owned());
            } else {
                queue.running += 1;
            }
        }
        queue.reasons.retain(|reason| !["", "None", "Dependency"].contains(&reason.as_str()));
        Ok((queue.running + queue.waiting > 0).then_some(queue))
    }
}

/// Returns an id without its cluster.
pub(super) fn number_of(id: &str) -> &str {
    id.split(';').next().unwrap_or(id)
}

/// Runs a command of Slurm, and returns its output.
fn ask(tool: &str, words: &[String]) -> Result<String, String> {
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
        format!("{}; {hint}", failed(format!("`{tool}`").as_ref(), "started", &error))
    })?;
    if !output.status.success() {
        let errors = String::from_utf8_lossy(&output.stderr);
        return Err(format!("`{tool}` has failed: {}", errors.trim().lines().collect::<Vec<_>>().join("; ")));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

//! Writes job files for Slurm and Kubernetes. Each has its own way to keep the user's words text.

use super::{Nightly, SbatchOptions, ShardCommand, short_name, utf8};
use crate::shell::{program, program_name, quoted};
use crate::{Shard, failed};
use serde_json::json;
use splitbrain_core::text::escape;
use std::path::Path;

/// Uses only the cores that Slurm has given to the job.
const SLURM_JOBS: &str = r#"--jobs "${SLURM_CPUS_ON_NODE:-1}""#;

/// The default profile of a container forbids the namespaces and mounts of the supervisor.
const PRIVILEGED: &str = "          securityContext: { privileged: true } # for the namespaces of the nodes\n";

/// A sweep, hunt or chart that this program runs in shards on other machines.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Job {
    pub(super) name: String,
    pub(super) command: ShardCommand,
    pub(super) shards: u32,
    /// Whether the nodes are processes under the supervisor, which needs user namespaces.
    pub needs_namespaces: bool,
    /// The programs that the nodes run, as names in `PATH` or as paths.
    pub programs: Vec<String>,
    /// The settings of a job that runs every night.
    pub nightly: Option<Nightly>,
}

/// The lines of a script for a node of Slurm, which shares its files with this machine.
pub(super) struct SlurmLines {
    /// Enters the working directory.
    pub enter: String,
    pub task: String,
    pub merge: String,
}

impl Job {
    /// Describes a job. `words` are the arguments for one machine, such as `hunt raft --all`.
    ///
    /// # Errors
    /// Returns an error if the number of shards is out of range, or if the path of the results is not UTF-8.
    pub fn new(name: &str, words: &[String], results: &Path, shards: u32) -> Result<Self, String> {
        let shards = Shard::new(1, shards.into())?.count;
        let command = ShardCommand::new(words, results)?;
        Ok(Job {
            name: short_name(name),
            command,
            shards,
            needs_namespaces: false,
            programs: Vec::new(),
            nightly: None,
        })
    }

    /// Returns a script for `sbatch`. Fails unless this program and the working directory have UTF-8 paths.
    pub fn slurm(&self, options: &SbatchOptions) -> Result<String, String> {
        let lines = self.slurm_lines()?;
        let values: [(&str, &str); _] = [
            ("NAME", &self.name),
            ("SHARDS", &self.shards.to_string()),
            ("LIMIT", &options.limit),
            ("DIRECTIVE", &options.directive()),
            ("ENTER", &lines.enter),
            ("MERGE", &lines.merge),
            ("TASK", &lines.task),
        ];
        Ok(fill(include_str!("slurm.sh"), &values))
    }

    pub(super) fn slurm_lines(&self) -> Result<SlurmLines, String> {
        let folder = std::env::current_dir().map_err(|why| failed("the working directory".as_ref(), "found", &why))?;
        let program = std::env::current_exe().map_err(|why| failed("this program".as_ref(), "found", &why))?;
        let program = quoted(&utf8(&program)?);

        let jobs = if self.command.has_jobs() { String::new() } else { format!(" {SLURM_JOBS}") };
        let shard = format!(r#"--shard "$SLURM_ARRAY_TASK_ID/{}"{jobs}"#, self.shards);
        Ok(SlurmLines {
            enter: format!("cd {} || exit 2", quoted(&utf8(&folder)?)),
            task: format!("{program} {}", self.command.for_shell(&shard)),
            merge: format!("{program} {} {SLURM_JOBS}", self.command.merge()),
        })
    }

    /// Returns an Indexed Job of Kubernetes. The default image has the name and the version of this program.
    pub fn kubernetes(&self, image: Option<&str>) -> String {
        let default_image = format!("{}:{}", program_name(), env!("CARGO_PKG_VERSION"));
        let words = self.command.words(&["--shard", "auto", "--shards", &self.shards.to_string()]);

        // No shell reads the arguments. Kubernetes itself replaces `$(NAME)`, and turns `$$` into `$`.
        let argument = |word: &String| scalar(&word.replace('$', "$$"));
        let values: [(&str, &str); _] = [
            ("MERGE", &format!("{} {}", program(), self.command.merge())),
            ("NAME", &self.name),
            ("SHARDS", &self.shards.to_string()),
            ("IMAGE", &scalar(image.unwrap_or(&default_image))),
            ("PRIVILEGES", if self.needs_namespaces { PRIVILEGED } else { "" }),
            ("PROGRAM", &argument(&program_name())),
            ("WORDS", &words.iter().map(argument).collect::<Vec<_>>().join(", ")),
        ];
        fill(include_str!("kubernetes.yml"), &values)
    }
}

/// Replaces each `%KEY%` of a template. It makes one pass, so that a key in the user's words stays text.
pub(super) fn fill(template: &str, values: &[(&str, &str)]) -> String {
    let mut pieces = template.split('%');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    while let Some(key) = pieces.next() {
        text += values.iter().find(|(name, _)| *name == key).expect("each key has a value").1;
        text += pieces.next().expect("each key is closed");
    }
    text
}

/// Quotes a text for YAML, whose double quotes work as in JSON.
pub(super) fn scalar(text: &str) -> String {
    escape::data(&json!(text).to_string()).into_owned()
}

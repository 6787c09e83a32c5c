//! Writes job files for Slurm, Kubernetes and GitHub Actions. Each has its own way to keep the user's words text.

use super::command::ShardCommand;
use super::slurm::Options;
use crate::output::{Failure, plain};
use serde_json::json;
use splitbrain_core::spec::escape;
use splitbrain_report::run::{program, quoted};
use std::path::{Path, PathBuf};

/// The maximum number of jobs in a matrix of GitHub Actions.
const MATRIX_MAX: u32 = 256;

/// Uses only the cores that Slurm has given to the job.
pub(super) const SLURM_JOBS: &str = r#"--jobs "${SLURM_CPUS_ON_NODE:-1}""#;

/// Returns the line that enters the working directory, and this program, for a script on another node.
pub(super) fn place_and_program() -> Result<(String, String), Failure> {
    let text = |path: std::io::Result<PathBuf>, what: &str| {
        let path = path.map_err(|error| Failure::Bad(format!("{what} cannot be found: {}", plain(&error))))?;
        path.to_str()
            .map(quoted)
            .ok_or_else(|| Failure::Bad(format!("{what} must have a UTF-8 path: {}", path.display())))
    };
    let (folder, program) =
        (text(std::env::current_dir(), "the working directory")?, text(std::env::current_exe(), "this program")?);
    Ok((format!("cd {folder} || exit 2"), program))
}

/// Returns the words with which a task of a Slurm array runs its shard.
pub(super) fn slurm_task(command: &ShardCommand, shards: u32) -> String {
    let jobs = if command.has_jobs() { String::new() } else { format!(" {SLURM_JOBS}") };
    command.for_shell(&format!(r#"--shard "$SLURM_ARRAY_TASK_ID/{shards}"{jobs}"#))
}

pub(super) fn slurm(command: &ShardCommand, shards: u32, options: &Options) -> Result<String, Failure> {
    let ((enter, program), name, limit) = (place_and_program()?, &command.name, &options.limit);
    let (merge, task) = (command.merge(), slurm_task(command, shards));

    // sbatch reads these lines itself. It knows quotes and backslashes, but no variables.
    let directive = |word: &String| match quoted(word) == *word {
        true => word.clone(),
        false => format!("\"{}\"", word.replace('\\', r"\\").replace('"', r#"\""#)),
    };
    let further = match options.words.iter().map(directive).collect::<Vec<_>>() {
        words if words.is_empty() => String::new(),
        words => format!("#SBATCH {}\n", words.join(" ")),
    };

    Ok(format!(
        r#"#!/bin/bash
#SBATCH --job-name={name}
#SBATCH --array=1-{shards}{limit}
#SBATCH --requeue
#SBATCH --open-mode=append
{further}#
# Submit the shards, and then a job that merges their results:
#   array=$(sbatch --parsable job.sh | cut -d ';' -f 1)
#   sbatch --array=1 --dependency="afterany:$array" job.sh merge

{enter}
if [[ "${{1-}}" == merge ]]; then
    exec {program} {merge} {SLURM_JOBS}
fi
exec {program} {task}
"#
    ))
}

/// Returns the name of this program, without quotes.
fn program_name() -> String {
    let path = PathBuf::from(std::env::args_os().next().unwrap_or_default());
    path.file_stem().unwrap_or("splitbrain".as_ref()).to_string_lossy().into_owned()
}

/// Quotes a text for YAML, whose double quotes work as in JSON.
fn scalar(text: &str) -> String {
    escape::data(&json!(text).to_string()).into_owned()
}

pub(super) fn kubernetes(command: &ShardCommand, shards: u32, image: Option<&str>) -> String {
    let image =
        scalar(&image.map_or_else(|| format!("{}:{}", program_name(), env!("CARGO_PKG_VERSION")), str::to_owned));
    let (name, merge) = (&command.name, format!("{} {}", program(), command.merge()));

    // No shell reads the arguments. Kubernetes itself replaces `$(NAME)`, and turns `$$` into `$`.
    let word = |word: &String| scalar(&word.replace('$', "$$"));
    let words = command.words(&["--shard", "auto", "--shards", &shards.to_string()]);
    let (program, words) = (word(&program_name()), words.iter().map(word).collect::<Vec<_>>().join(", "));

    format!(
        r#"# The volume `splitbrain` must have your scenarios, and all pods must be able to write to it (ReadWriteMany).
# When the job has ended, run this on the volume: {merge}
apiVersion: batch/v1
kind: Job
metadata:
  name: {name}
spec:
  completionMode: Indexed
  completions: {shards}
  parallelism: {shards}
  # A shard that is killed resumes. One that has reached a verdict would only reach it again.
  backoffLimitPerIndex: 5
  podFailurePolicy:
    rules:
      - action: FailIndex
        onExitCodes:
          operator: In
          values: [1, 2, 3, 4, 5, 6]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          image: {image}
          workingDir: /work
          command: [{program}]
          args: [{words}]
          resources:
            limits:
              cpu: "1"
          volumeMounts:
            - name: work
              mountPath: /work
      volumes:
        - name: work
          persistentVolumeClaim:
            claimName: splitbrain
"#
    )
}

pub(super) fn github(command: &ShardCommand, shards: u32) -> Result<String, Failure> {
    if shards > MATRIX_MAX {
        return Err(Failure::Bad(format!(
            "--shards: found {shards}, expected at most {MATRIX_MAX} for GitHub Actions"
        )));
    }
    let folder = Path::new(".").join(&command.results).display().to_string();
    if folder.contains(['*', '?', '[', '\\']) || folder.contains(char::is_control) {
        return Err(Failure::Bad(format!(
            "--results: GitHub would read `{folder}` as a pattern: choose a simpler name"
        )));
    }

    // GitHub replaces `${{ … }}` before the shell sees its quotes. This expression yields the dollar sign itself.
    let inert = |text: &str| text.replace("${{", "${{ '$' }}{{");
    let (name, program, folder) =
        (&command.name, quoted(&format!("tool/bin/{}", program_name())), scalar(&inert(&folder)));
    let task = inert(&format!("{program} {}", command.for_shell(&format!(r#"--shard "$SHARD/{shards}""#))));
    let merge = inert(&format!("{program} {}", command.merge()));
    let numbers = (1..=shards).map(|number| number.to_string()).collect::<Vec<_>>().join(", ");

    let values = [("NAME", name), ("NUMBERS", &numbers), ("FOLDER", &folder), ("TASK", &task), ("MERGE", &merge)];
    let filled = |(place, piece): (usize, &'static str)| match values.iter().find(|(key, _)| *key == piece) {
        Some((_, value)) if place % 2 == 1 => value.as_str(),
        _ => piece,
    };
    Ok(include_str!("github.yml").split('%').enumerate().map(filled).collect())
}

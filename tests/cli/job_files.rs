//! Tests `--emit` and `--on slurm`. Mock scripts replace the commands of Slurm here; `.ci/slurm` uses a real cluster.

use crate::shards::{run, shell};
use crate::{Ran, folder, program};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

const NAME: &str = "it's \"my\" $cenario `x`.json";
const SET: &str = "about=$(touch pwned) $HOME ${{ secrets.X }} \\ '%TASK%' \"a\": #b\tc";
const SWEEP: [&str; 6] = ["sweep", NAME, "--seeds", "0..7", "--set", SET];

fn place(name: &str) -> PathBuf {
    let place = folder(&format!("{name} $x's"));
    std::fs::write(place.join(NAME), run(&place, "new echo").out).unwrap();
    place
}

fn sweep(place: &Path, more: &[&str]) -> Ran {
    let path = format!("{}:{}", place.join("bin").display(), std::env::var("PATH").unwrap());
    program().current_dir(place).env("PATH", path).args(SWEEP).args(more).output().unwrap().into()
}

fn assert_as_alone(place: &Path, merged: &Ran) {
    let alone = sweep(place, &[]);
    assert_eq!((merged.code, &merged.out), (alone.code, &alone.out), "{}", merged.err);
    assert!(alone.out.contains("$(touch pwned) $HOME") && !place.join("pwned").exists());
}

fn script(path: &Path, text: &str) {
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(path, format!("#!/bin/bash\n{text}\n")).unwrap();
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o755)).unwrap();
}

#[test]
fn the_script_for_slurm_runs_the_same_words() {
    let place = place("emit-slurm");
    let job =
        sweep(&place, &["--emit", "slurm", "--shards", "2", "--sbatch", "-p short --array=%4 --comment='a b'"]).out;
    assert!(job.contains("#SBATCH --array=1-2%4\n") && job.contains("#SBATCH -p short \"--comment=a b\"\n"), "{job}");
    assert!(!place.join("output").exists());

    std::fs::write(place.join("job.sh"), job).unwrap();
    let tasks =
        "job=$PWD/job.sh; cd /; for i in 1 2; do SLURM_ARRAY_TASK_ID=$i bash \"$job\" >&2; done; bash \"$job\" merge";
    assert_as_alone(&place, &shell(&place, tasks));
}

#[test]
fn the_job_for_kubernetes_runs_the_same_words() {
    let place = place("emit-kubernetes");
    let job = sweep(&place, &["--emit", "kubernetes", "--shards", "2", "--results", "$(r)", "--image", "a:b"]).out;
    assert!(job.contains("name: sweep-it-s-my-cenario-x\n") && job.contains("image: \"a:b\"\n"), "{job}");

    let list = job.lines().find_map(|line| line.trim().strip_prefix("args: ")).unwrap();
    assert!(!list.replace("$$", "").contains('$'), "{list}");
    let words: Vec<String> = serde_json::from_str(&list.replace("$$", "$")).unwrap();
    for index in ["0", "1"] {
        let task = program().current_dir(&place).args(&words).env_clear().env("JOB_COMPLETION_INDEX", index).output();
        assert!(task.unwrap().status.success());
    }
    assert_as_alone(&place, &run(&place, "merge $(r)"));
}

#[test]
fn the_workflow_for_github_runs_the_same_words() {
    let place = place("emit-github");
    let workflow = sweep(&place, &["--emit", "github", "--shards", "2"]).out;
    assert!(workflow.contains("shard: [1, 2]\n"), "{workflow}");

    let steps: Vec<&str> = workflow.lines().map(str::trim).filter(|line| line.starts_with("chmod")).collect();
    assert!(steps.iter().all(|step| !step.replace("${{ '$' }}", "").contains("${{")), "{steps:?}");
    script(&place.join("tool/bin/splitbrain"), "exec splitbrain \"$@\"");
    let line = format!("RUNNER_TEMP=.; for SHARD in 1 2; do {} >&2; done; {}", steps[0], steps[1]);
    assert_as_alone(&place, &shell(&place, &line.replace("${{ '$' }}", "$")));
}

/// Notes its arguments, and runs the script at once. It skips the task in the file `lost`.
const SBATCH: &str = r#"printf '[%s]' "$@" >>submitted; echo >>submitted
tasks=0
for word; do
    [[ $word == --array=* ]] || continue
    tasks=$(tr , '\n' <<<"${word#*=}" | while IFS=- read -r a b; do seq "$a" "${b:-$a}"; done)
done
for task in $tasks; do grep -qsx "$task" lost || SLURM_ARRAY_TASK_ID=$task bash "${!#}" >&2; done
echo "$(wc -l <submitted);far""#;

#[test]
fn slurm_gets_only_the_shards_that_lack_seeds() {
    let place = place("on-slurm");
    script(&place.join("bin/sbatch"), SBATCH);
    script(&place.join("bin/squeue"), "");
    let on_slurm = || sweep(&place, &["--on", "slurm", "--shards", "3", "--sbatch", "--comment='a b' -p short"]);

    std::fs::write(place.join("lost"), "2\n").unwrap();
    let first = on_slurm();
    assert!(first.code == 4 && first.value("missing") == "2 seeds, in 1 of 3 shards", "{}{}", first.out, first.err);
    std::fs::remove_file(place.join("lost")).unwrap();
    assert_as_alone(&place, &on_slurm());

    let submitted = std::fs::read_to_string(place.join("submitted")).unwrap();
    let last = ["--array=1-3", "--dependency=afterany:1", "--array=2", "--dependency=afterany:3"];
    assert_eq!(submitted.lines().count(), last.len());
    for (line, last) in submitted.lines().zip(last) {
        assert!(line.contains(&format!("[--comment=a b][-p][short][{last}]")), "{line}");
    }

    // Only the merge is left to do, and it has the new options.
    assert_eq!(sweep(&place, &["--on", "slurm", "--shards", "3", "--json"]).json()["sweep"]["count"], 7);

    // Results that a user has joined in the file of the campaign are not replaced.
    let results = std::fs::read_dir(place.join("output/results")).unwrap().next().unwrap().unwrap().path();
    let (joined, shard) = (results.join("campaign.jsonl"), results.join("shard-00001-of-00003.jsonl"));
    std::fs::rename(shard, &joined).unwrap();
    let before = std::fs::read(&joined).unwrap();
    assert!(on_slurm().err.contains("has results, but `--on slurm` replaces this file"));
    assert_eq!(std::fs::read(&joined).unwrap(), before);
}

#[test]
fn an_interrupt_says_how_to_attach_and_to_cancel() {
    let place = place("slurm-interrupt");
    script(&place.join("bin/sbatch"), "echo >>submitted; echo \"$(wc -l <submitted);far\"");
    script(
        &place.join("bin/squeue"),
        "echo '1 PENDING PartitionConfig'; [[ -e asked ]] || { touch asked; kill -INT $PPID; }",
    );
    for begins in ["submitted 2 shards", "attached to the jobs"] {
        let _ = std::fs::remove_file(place.join("asked"));
        let ran = sweep(&place, &["--on", "slurm", "--shards", "2"]);
        assert!(ran.code == 130 && ran.err.starts_with(begins), "{}", ran.err);
        assert!(begins.starts_with("attached") || ran.err.contains("1 waiting (PartitionConfig)"), "{}", ran.err);
        assert!(
            ran.err.ends_with("attach: run the same command again\ncancel: scancel --clusters=far 2 1\n"),
            "{}",
            ran.err
        );
    }

    // No shard has written anything yet, but the folder belongs to the waiting jobs.
    let results = std::fs::read_dir(place.join("output/results")).unwrap().next().unwrap().unwrap().path();
    let other = sweep(&place, &["--on", "slurm", "--shards", "2", "--twice", "--results", results.to_str().unwrap()]);
    assert!(other.code == 2 && other.err.contains("has results of other options"), "{}", other.err);

    // The user has cancelled the jobs, and Slurm refuses new ones.
    script(&place.join("bin/squeue"), "");
    script(&place.join("bin/sbatch"), "echo 'invalid partition' >&2; exit 1");
    let ran = sweep(&place, &["--on", "slurm", "--shards", "2"]);
    assert!(ran.code == 2 && ran.err.contains("`sbatch` has failed: invalid partition"), "{}", ran.err);
}

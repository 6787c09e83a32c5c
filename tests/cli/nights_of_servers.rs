//! Nightly hunts of real programs: rare bugs, the coverage, and the steps of the generated workflow.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::hunts_of_servers::ledger;
use super::inspection_of_servers::shell;
use super::servers::Project;
use super::{Ran, folder};
use serde_json::{Value, json};
use std::path::PathBuf;

/// A store that does not sync odd values.
fn store(name: &str, flags: &str) -> Project {
    let scenario = json!({
        "protocol": "servers", "nodes": 1,
        "config": { "command": "./store", "driver": "python3 -S ./driver.py", "operations": ["get", "put"] },
        "disk": { "sync": "1ms" }, "workload": { "clients": 1, "keys": 2, "think": "300ms" },
    });
    let project = Project::of(name, scenario, json!({}));
    std::fs::write(project.0.join("store.c"), include_str!("servers/nights/store.c")).unwrap();
    std::fs::write(project.0.join("driver.py"), include_str!("servers/nights/driver.py")).unwrap();
    shell(&project, &format!("cc -g -o store store.c {flags}"));
    project
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn an_edit_that_leaves_a_rare_bug_is_no_fix() {
    let scenario = json!({
        "protocol": "maelstrom", "nodes": 2, "duration": "1s",
        "config": { "bin": "./ids", "workload": "unique-ids" }, "workload": { "operations": 40 },
    });
    let project = Project::of("rare", scenario, json!({}));
    std::fs::write(project.0.join("ids.c"), include_str!("servers/nights/ids.c")).unwrap();
    let build = |range: u32| shell(&project, &format!("cc -DRANGE={range}u -o ids ids.c"));

    build(20_000);
    project.expect("sweep s.json --seeds 0..200 --until-failure --failures found", 1, "new        found/");
    for range in (21_000..31_000).step_by(1_000).chain([60_000]) {
        build(range);
        project.expect("replay found", 1, "still fails");
    }
    build(u32::MAX);
    project.expect("replay found --search 20", 4, "would decide");
    project.expect("replay found", 0, " is fixed: ");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_restart_in_a_narrow_window_is_followed_to_its_call() {
    let changes = json!({
        "config": { "reads_first": true },
        "workload": { "keys": 3, "think": ["50ms", "150ms"], "mix": { "put": 1 } },
        "run": { "for": "1302ms", "after_faults": "0s" },
        "faults": [
            { "crash": { "at": "1250ms", "for": "1ms", "target": "n1", "unsynced": "any" } },
            // The failure does not need this one.
            { "kill": { "at": "1300ms", "for": "1ms", "target": "n1" } },
        ],
    });
    let project = ledger("window", "rewrites-in-place", changes);
    let sweep = "sweep s.json --set disk.sync=10ms --seeds 80..1000 --until-failure --failures found";
    project.expect(sweep, 1, "new        found/");

    let build = |edit: &str| shell(&project, &format!("sed '{edit}' main.c >edited.c && cc -O1 -o ledger edited.c"));
    build("s/requests % 5 == 0/requests % 7 == 0/");
    project.expect("replay found", 1, r#""function":"rewrite < main""#);
    // The ledger also forgets what follows its 1,024th record, so a fix must give each key one page.
    build("s/^    MUST(ftruncate(ledger, 0));//; s/4096, (lseek.*/4096, message.key * 4096));/");
    let report = project.expect("replay found --verbose", 0, " is fixed: ");
    assert!(report.contains("write currentLog in rewrite < main"), "{report}");
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn a_fix_for_the_one_key_that_a_hunt_has_drawn_is_no_fix() {
    let project = store("one key", "-DREGRESSION");
    project.expect("hunt s.json --no-shrink --set workload.keys=1 --failures found", 1, "new        found/");

    let path = std::fs::read_dir(project.0.join("found")).unwrap().next().unwrap().unwrap().path();
    let mut file: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
    assert_eq!(file["control"]["written"]["keys"], 1);
    file["control"]["written"]["keys"] = json!(4);
    // No seed varies this, so it shows from which workload a run was drawn.
    file["control"]["written"]["timeout"] = json!("700ms");
    std::fs::write(path, file.to_string()).unwrap();

    shell(&project, "sed -i 's/value % 2 == 0/key == 1/' store.c && cc -g -o store store.c");
    let report = project.expect("replay found", 1, r#""timeout":"700ms""#);
    assert!(!report.contains(r#""keys":1,"#), "{report}");
    let repeat = report.split_once("repeat   splitbrain ").unwrap().1.lines().next().unwrap();
    project.expect(&repeat.replace('\'', ""), 1, "verdict    violated");
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn a_lost_write_still_fails_if_another_check_reports_it() {
    let project = ledger("other check", "forgets-at-start", json!({}));
    project.expect("hunt s.json --no-shrink --failures found", 1, "new        found/");

    let replay_as = |check: &str, answer: &str| {
        shell(&project, &format!(r#"sed -i 's/^  "check": .*/  "check": "{check}",/' found/*.json"#));
        project.expect("replay found --search 1", 1, answer);
    };
    replay_as("replicas-agree", "still fails");
    replay_as("values-intact", "fails differently");
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn why_blames_an_unsynced_write_and_not_the_recovery_that_tidies_up() {
    let project = store("tidies", "-DREGRESSION -DTIDIES");
    let crash = r#"faults=[{"crash":{"at":"2s","for":"1ms","target":"n1","unsynced":"lost"}}]"#;
    let run = format!("s.json --set {crash} --set run.for=2002ms --set config.reads_first=true");

    let why = project.expect(&format!("trace --why {run}"), 1, "the crash lost the end of log");
    assert!(why.contains("that a power failure finds unsynced: write log in append"), "{why}");
    assert!(!why.contains("destroy"), "{why}");
}

#[test]
#[ignore = "needs a C compiler, Python and namespaces"]
fn the_pairs_that_a_hunt_has_tried_stay_tried_after_an_edit() {
    let project = store("coverage", "");
    shell(&project, "sed -i 's/value % 2 == 0 && //' store.c && cc -g -o store store.c");
    let night = |seeds: &str, folder: &str| {
        let report = project.expect(&format!("hunt s.json --all --json --seeds {seeds} --coverage {folder}"), 0, "");
        let report: Value = serde_json::from_str(&report).unwrap();
        ["pairs_tried", "places"].map(|key| report["in_all"][key].as_u64().unwrap())
    };
    let [first, places] = night("0..4", "c");

    // Another compiler option moves every call, and so changes the IDs of the places.
    shell(&project, "cc -g -fstack-protector-all -o store store.c");
    let ([both, places_of_both], [alone, _]) = (night("4..8", "c"), night("4..8", "other"));
    assert!(first > 0 && both >= first + alone * 3 / 4, "{first} and {alone} give {both}");
    assert!(places_of_both < places + places / 2, "{places} places have become {places_of_both}");
}

/// Plays the part of GitHub: each job gets a new clone, and the actions copy folders.
struct Runner {
    /// It has the folders `repository`, `cache`, `artifacts` and `bin`.
    top: PathBuf,
    workflow: String,
    night: u32,
}

impl Runner {
    /// Returns whether all steps of a job succeed, and their output.
    fn job(&self, name: &str, shard: u32) -> (bool, String) {
        let is_within = |line: &&str| line.starts_with("    ");
        let lines =
            self.workflow.lines().skip_while(|line| *line != format!("  {name}:")).skip(1).take_while(is_within);
        let steps = Vec::from_iter(lines).join("\n").replace("${{ matrix.shard }}", &shard.to_string());
        self.bash(".", "rm -rf work temp && mkdir work temp", shard);

        let (mut succeeds, mut output) = (true, String::new());
        for step in steps.split("\n      - ").skip(1) {
            if succeeds || step.contains("if: always()") {
                let ran = self.bash("work", &Self::script(step), shard);
                (succeeds, output) = (succeeds && ran.code == 0, output + &ran.out + &ran.err);
            }
        }
        (succeeds, output)
    }

    fn script(step: &str) -> String {
        let value = |key: &str| step.lines().find_map(|line| line.trim().strip_prefix(key)).unwrap_or_default();
        let (name, path) = (value("name: "), value("path: ").replace("${{ runner.temp }}", "../temp"));
        match value("uses: actions/").split('@').next().unwrap() {
            "" => step.split_once("run: ").unwrap().1.trim_start_matches('|').to_owned(),
            "checkout" => "git clone --quiet ../repository .".to_owned(),
            "cache/restore" => "cp -r ../cache/. .".to_owned(),
            "cache/save" => format!("cp -r --parents {path} ../cache"),
            "upload-artifact" => format!("cp -r {path} ../artifacts/{name}"),
            "download-artifact" => {
                let pattern = value("pattern: ");
                format!("mkdir -p {path}; for one in ../artifacts/{name}{pattern}; do cp -r \"$one\"/. {path}; done")
            }
            other => panic!("the workflow uses {other}"),
        }
    }

    fn bash(&self, folder: &str, script: &str, shard: u32) -> Ran {
        let mut bash = crate::as_of_user("bash");
        bash.args(["-ec", script]).current_dir(self.top.join(folder)).env("RUNNER_TEMP", self.top.join("temp"));
        bash.env("PATH", format!("{}/bin:{}", self.top.display(), std::env::var("PATH").unwrap()));
        bash.env("GITHUB_RUN_NUMBER", self.night.to_string()).env("SHARD", shard.to_string());
        bash.env("ADDRESS", if self.night > 0 { "file:///splitbrain" } else { "" }).output().unwrap().into()
    }

    /// Returns whether the night is green, the output of its merge, and the number of its archives.
    fn next_night(&mut self) -> (bool, String, usize) {
        self.night += 1;
        self.bash(".", "rm -rf artifacts; mkdir artifacts", 0);
        assert!(self.job("build", 0).0);

        let shards = [1, 2].map(|shard| self.job("shard", shard).0);
        let (is_green, output) = self.job("merge", 0);
        let archives = self.bash(".", "ls artifacts/report/*.tar.gz", 0).out.lines().count();
        (is_green && shards == [true; 2], output, archives)
    }
}

const COMMIT: &str = "git add . && git -c user.name=x -c user.email=x@example.com commit --quiet -m x";

/// Returns a repository with the store, and a runner of its workflow.
fn repository(name: &str) -> (Project, Runner) {
    let project = store(name, "");
    let workflow =
        project.expect("hunt s.json --all --seeds 0..32 --emit github --shards 2", 0, "timeout-minutes: 360");
    let workflow = workflow.split("\nwarning: ").next().unwrap().to_owned();

    let tools = Project(folder(&format!("servers {name} runner"))).with("bin/sudo", "");
    let install = format!("mkdir -p tool/bin; ln -s '{}' tool/bin", env!("CARGO_BIN_EXE_splitbrain"));
    let tools = tools.with("bin/cargo", &format!("case \"$*\" in *--git*splitbrain) {install};; *) exit 101;; esac"));
    shell(&tools, &format!("mkdir cache; ln -s '{}' repository", project.0.display()));
    shell(&project, &format!("git init --quiet && {COMMIT}"));
    (project, Runner { top: tools.0, workflow, night: 0 })
}

#[test]
#[ignore = "needs a C compiler, Python, git and namespaces"]
fn the_workflow_runs_for_four_nights_in_a_repository_of_others() {
    let (project, mut runner) = repository("workflow");
    let (is_installed, advice) = runner.job("build", 0);
    assert!(!is_installed && advice.contains("set the variable SPLITBRAIN_GIT"), "{advice}");

    let (is_green, report, archives) = runner.next_night();
    assert!(!is_green && report.matches("\nnew        ").count() == 1 && archives == 1, "{report}");

    for totals in ["2 hunts with 64 seeds", "3 hunts with 96 seeds"] {
        let (is_green, report, archives) = runner.next_night();
        assert!(report.contains(totals) && report.contains("\nongoing    ") && archives == 0, "{report}");
        assert!(!is_green, "nobody has fixed or accepted the failure: {report}");
    }

    shell(&project, &format!("cc -g -DREGRESSION -o store store.c && {COMMIT}"));
    let (is_green, report, _) = runner.next_night();
    assert!(!is_green && report.contains("--seeds 96..128") && report.contains("far more frequent"), "{report}");
}

#[test]
#[ignore = "slow, and needs a C compiler, Python, git and namespaces"]
fn the_workflow_records_a_fix_and_is_red_when_the_bug_returns() {
    let (project, mut runner) = repository("return");
    assert!(!runner.next_night().0);

    shell(&project, &format!("sed 's/value % 2 == 0 && //' store.c >fixed.c && cc -g -o store fixed.c && {COMMIT}"));
    let (is_green, report, _) = runner.next_night();
    assert!(is_green && report.contains(" is fixed: "), "{report}");

    shell(&project, &format!("cc -g -o store store.c && {COMMIT}"));
    let (is_green, report, _) = runner.next_night();
    assert!(!is_green && report.contains("\nregressed  "), "{report}");
}

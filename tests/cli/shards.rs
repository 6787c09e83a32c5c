//! Tests `--results`, `--shard` and `merge` against what one machine prints.

use crate::{Ran, folder, program};
use std::path::{Path, PathBuf};
use std::process::Stdio;

/// A quick sweep in which some seeds fail.
const MIXED: &str = "sweep raft/bugs/vote-not-persisted-two-leaders --set expect.violates=null --seeds 0..40";
/// Seeds that take a few microseconds.
pub const SHORT: &str = "sweep echo --set nodes=2 --set workload.clients=1 --set workload.operations=1";

pub fn run(place: &Path, words: &str) -> Ran {
    program().current_dir(place).args(words.split(' ')).output().unwrap().into()
}

fn shards(place: &Path, words: &str, count: u32) -> Vec<Ran> {
    (1..=count).rev().map(|number| run(place, &format!("{words} --shard {number}/{count} --results r"))).collect()
}

fn assert_same(merged: &Ran, alone: &Ran) {
    assert_eq!((merged.code, &merged.out), (alone.code, &alone.out), "{}", merged.err);
}

fn file_of(place: &Path, number: u32, count: u32) -> PathBuf {
    place.join(format!("r/shard-{number:05}-of-{count:05}.jsonl"))
}

fn edit(path: &Path, change: impl FnOnce(String) -> String) {
    std::fs::write(path, change(std::fs::read_to_string(path).unwrap())).unwrap();
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_merged_sweep_is_that_of_one_machine() {
    let sweeps = [
        (MIXED.to_owned(), 1),
        (format!("{MIXED} --json --twice"), 1),
        (format!("{MIXED} --per-seed csv --vary nodes=3,5"), 1),
        (format!("{MIXED} --shrink first"), 1),
        (
            "sweep raft/bugs/vote-not-persisted-two-leaders --seeds 0xfffffffffffffff0..=0xffffffffffffffff".to_owned(),
            0,
        ),
        ("sweep raft/bugs/vote-not-persisted --set expect={} --seeds 7..3000 --max-fail 300".to_owned(), 1),
        ("sweep raft/leader-crash --seeds 0..2 --compare-without-faults".to_owned(), 0),
        ("sweep echo/crash-and-loss --seeds 0..10 --compare-without-faults".to_owned(), 0),
        (
            "sweep echo/crash-and-loss --bug heard-not-noted --seeds 0..800 --until-failure --compare-without-faults"
                .to_owned(),
            1,
        ),
        ("sweep paxos --swarm --plan default --seeds 0..9".to_owned(), 0),
        ("sweep echo --set nodes=2 --set expect.violates=no-panic --seeds 0..5".to_owned(), 1),
        ("sweep scenarios/echo raft/bugs/identical-timeouts --seeds 0..4".to_owned(), 0),
        // These runs end before their time limits are judged.
        ("sweep raft --set run.for=400ms --set run.after_faults=0s --seeds 0..4".to_owned(), 5),
    ];
    for (words, code) in sweeps {
        let place = folder("merged-sweep");
        let alone = run(&place, &words);
        assert_eq!(alone.code, code, "{words}: {}{}", alone.out, alone.err);
        shards(&place, &words, 3);
        assert_same(&run(&place, "merge r"), &alone);
        assert_same(&run(&place, &format!("{words} --results r")), &alone);
    }
}

#[test]
fn only_the_merge_writes_files_and_it_needs_no_scenario() {
    let place = folder("merge-writes");
    run(&place, "new raft/bugs/vote-not-persisted --set expect={} -o mine.json");
    let words = "sweep mine.json --seeds 0..6 --junit junit.xml";
    for shard in shards(&place, words, 2) {
        assert!(shard.code == 1 && shard.out.contains("repeat   splitbrain run mine.json --seed"), "{}", shard.out);
    }
    assert!(!place.join("junit.xml").exists());

    let alone = run(&place, words);
    let elsewhere = place.join("elsewhere");
    std::fs::create_dir(&elsewhere).unwrap();
    assert_same(&run(&elsewhere, "merge ../r"), &alone);
    assert_eq!(std::fs::read(elsewhere.join("junit.xml")).unwrap(), std::fs::read(place.join("junit.xml")).unwrap());

    edit(&place.join("mine.json"), |text| text.replace("\"nodes\": 3", "\"nodes\": 5") + " ");
    let merged = run(&place, "merge r");
    assert_same(&merged, &alone);
    assert!(merged.err.contains("mine.json has changed"), "{}", merged.err);
    assert_eq!(run(&place, "merge r --json").json()["sweep"]["count"], 6);
    assert!(run(&place, "merge r -o x").err.contains("an option does not fit"));
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn a_merged_chart_is_that_of_one_machine() {
    let charts = [
        ("chart accept-quorum leader-crash-timeline --html", "accept-quorum.csv", 0),
        ("chart paxos --vary nodes=3,5 --measure latency --measure messages --seeds 0..11", "paxos.png", 0),
        ("chart echo --bug heard-not-noted --vary nodes=1,3 --seeds 0..11", "echo.failed.json", 1),
        ("chart paxos --bug promise-not-persisted --vary nodes=3,5 --seeds 0..11", "paxos.failed.json", 1),
    ];
    for (words, written, code) in charts {
        let (one, many) = (folder("chart-alone"), folder("chart-in-shards"));
        let alone = run(&one, words);
        assert_eq!(alone.code, code, "{words}: {}", alone.err);
        shards(&many, words, 4);
        assert!(!many.join("output").exists());

        let merged = run(&many, "merge r");
        assert_same(&merged, &alone);
        assert_eq!(merged.err, alone.err);
        let [ours, theirs] =
            [&many, &one].map(|place| std::fs::read(place.join("output/charts").join(written)).unwrap());
        assert!(ours == theirs, "{words}");

        std::fs::remove_file(file_of(&many, 1, 4)).unwrap();
        assert_eq!(run(&many, "merge r").code, 4, "{words}");
        assert_same(&run(&many, &format!("{words} --results r")), &alone);
    }
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_hunt_depends_only_on_the_number_of_shards() {
    for options in ["--all", "--no-shrink"] {
        let words = format!("hunt paxos --bug promise-not-persisted --seeds 0..240 --json {options}");
        let (first, second) = (folder("hunt-first"), folder("hunt-second"));
        shards(&first, &format!("{words} -j 1"), 3);
        shards(&second, &format!("{words} -j 3"), 3);

        // The second shard is killed, and runs again.
        edit(&file_of(&second, 2, 3), |text| {
            text[..text.len() - text.lines().skip(1).map(str::len).sum::<usize>() / 3].to_owned()
        });
        assert_eq!(run(&second, "merge r").code, 4);
        run(&second, &format!("{words} --shard 2/3 --results r"));
        let merged = run(&first, "merge r");
        assert_same(&run(&second, "merge r"), &merged);

        let failures = merged.json()["failures"].as_array().unwrap().clone();
        let seeds: u64 = failures
            .iter()
            .flat_map(|failure| failure["plans"].as_object().unwrap().values())
            .filter_map(|seeds| seeds.as_u64())
            .sum();
        assert!(merged.code == 1 && seeds >= 3 && seeds > failures.len() as u64, "{}", merged.out);
        for failure in failures {
            let repeated = shell(&first, &format!("{} --json", failure["repeat"].as_str().unwrap()));
            assert!(
                repeated.code == 1 && repeated.out.contains(failure["evidence"].as_str().unwrap()),
                "{}",
                repeated.out
            );
        }
        assert!(
            run(&first, &format!("{words} --results r")).err.contains("another number of shards: found 3, expected 1")
        );
    }
}

#[test]
fn a_recorded_hunt_is_the_plain_one_and_small_shards_share_the_plans() {
    let (place, words) = (folder("hunt-whole"), "hunt paxos --all --seeds 0..60");
    let alone = run(&place, words);
    assert_same(&run(&place, &format!("{words} --results whole")), &alone);
    assert_same(&run(&place, "merge whole"), &alone);

    shards(&place, words, 6);
    let merged = run(&place, "merge r");
    assert!(
        merged.code == 0 && merged.out.contains("in 60 seeds") && !merged.out.contains("got no seed"),
        "{}",
        merged.out
    );
}

/// Runs a printed command as the user would.
pub fn shell(place: &Path, line: &str) -> Ran {
    let tools = Path::new(env!("CARGO_BIN_EXE_splitbrain")).parent().unwrap().display().to_string();
    let path = format!("{tools}:{}", std::env::var("PATH").unwrap());
    crate::as_of_user("bash").args(["-c", line]).current_dir(place).env("PATH", path).output().unwrap().into()
}

#[test]
fn the_printed_commands_run_the_missing_seeds() {
    for count in [1, 4, 12] {
        let place = folder("missing seeds");
        let alone = run(&place, MIXED);
        run(&place, &format!("{MIXED} --shard 1/{count} --results r"));
        edit(&file_of(&place, 1, count), |text| text.replacen("\"numbers\":[[", "\"numbers\":[[1", 1));

        let merged = run(&place, "merge r");
        assert!(
            merged.code == 4 && merged.err.contains(".jsonl:2: this line is damaged"),
            "{}{}",
            merged.out,
            merged.err
        );
        assert!(
            merged.value("missing").starts_with(&format!("{} seed", 41 - 40_u32.div_ceil(count))),
            "{}",
            merged.out
        );
        assert!(
            count > 1 || merged.out.contains("failed     raft/bugs/vote-not-persisted-two-leaders: election-safety")
        );
        shell(&place, merged.out.split_once("merge again:\n").unwrap().1);
        assert_same(&run(&place, "merge r"), &alone);
    }
}

#[test]
fn a_seed_with_two_digests_is_nondeterministic() {
    let place = folder("two-digests");
    shards(&place, MIXED, 2);
    let copy = place.join("r/copy.jsonl");
    std::fs::copy(file_of(&place, 2, 2), &copy).unwrap();
    assert_same(&run(&place, "merge r"), &run(&place, MIXED));

    edit(&copy, |text| text.replace(r#""seed":"5","digest":"d"#, r#""seed":"5","digest":"e"#));
    for ran in [run(&place, "merge r"), run(&place, &format!("{MIXED} --results r"))] {
        assert!(ran.code == 6 && ran.out.contains("seed 5\n") && ran.out.contains("in r/copy.jsonl"), "{}", ran.out);
    }
}

#[test]
fn results_of_other_work_are_refused() {
    let place = folder("other-work");
    run(&place, "new echo -o mine.json");
    let words = "sweep mine.json --seeds 0..4";
    run(&place, &format!("{words} --shard 1/2 --results r"));
    let refuses = |words: &str, why: &str| {
        let _ = std::fs::remove_dir_all(place.join("other"));
        run(&place, &format!("{words} --shard 2/2 --results other"));
        for ran in [run(&place, "merge r other"), run(&place, &format!("{words} --shard 2/2 --results r"))] {
            assert!(ran.code == 2 && ran.err.contains(why), "{words}: {}", ran.err);
        }
    };
    refuses("sweep echo --seeds 0..4", "another scenario: found");
    refuses("hunt mine.json --seeds 0..4", "another command");
    refuses("sweep mine.json --seeds 0..5", "other seeds");
    for option in ["--twice", "--swarm", "--set network.loss=0.1", "--until-failure"] {
        refuses(&format!("{words} {option}"), "other options");
    }

    edit(&place.join("mine.json"), |text| format!("// a comment\n{text}"));
    assert_eq!(run(&place, "sweep ./mine.json --seeds 0..=3 -j 1 --json --shard=2/2 --results=r").json()["ran"], 2);
    assert_eq!(run(&place, "merge r").out.matches(" in 4 seeds").count(), 1);
    edit(&place.join("mine.json"), |text| text.replace("\"about\": \"", "\"about\": \"new "));
    refuses(words, "another scenario of the same name");

    let path = file_of(&place, 1, 2);
    let whole = std::fs::read_to_string(&path).unwrap();
    let changes = [
        ("\"engine\":\"", "x", "another version"),
        ("\"build\":\"", "0", "another build"),
        ("\"version\":", "2", "version 21 of the format"),
    ];
    for (key, more, why) in changes {
        edit(&path, |_| whole.replacen(key, &format!("{key}{more}"), 1));
        let ran = run(&place, "merge r");
        assert!(ran.code == 2 && ran.err.contains(why), "{}", ran.err);
    }
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn two_copies_of_a_shard_and_a_kill_do_no_damage() {
    let (place, words) = (folder("killed"), format!("{SHORT} --seeds 0..60000"));
    let start = || {
        program()
            .current_dir(&place)
            .args(words.split(' '))
            .args(["--results", "r", "-j", "1"])
            .stdout(Stdio::null())
            .spawn()
            .unwrap()
    };
    let copies = [start(), start()];
    while std::fs::metadata(file_of(&place, 1, 1)).map_or(true, |file| file.len() < 100_000) {
        std::thread::yield_now();
    }
    for mut copy in copies {
        copy.kill().unwrap();
        copy.wait().unwrap();
    }

    let resumed = run(&place, &format!("{words} --results r"));
    assert!(resumed.err.starts_with("resuming: r has the results of"), "{}", resumed.err);
    assert!(resumed.out.contains("Every guarantee held in 60,000 seeds."), "{}", resumed.out);
    assert_same(&resumed, &run(&place, &words));
    assert_same(&run(&place, "merge r"), &resumed);
}

/// A limit on the size of files ends a write in its middle, as a full disk does.
#[test]
fn a_full_disk_loses_no_recorded_seed() {
    let (place, words) = (folder("full-disk"), format!("{SHORT} --seeds 0..1000"));
    let full = shell(&place, &format!("trap '' XFSZ; ulimit -f 70; splitbrain {words} --shard 1/1 --results r"));
    assert!(
        full.code == 2 && full.err.contains("cannot be written") && full.out.is_empty(),
        "{}{}",
        full.out,
        full.err
    );

    let complete = std::fs::read_to_string(file_of(&place, 1, 1)).unwrap().matches('}').count() / 2 - 2;
    let resumed = run(&place, &format!("{words} --shard 1/1 --results r --json")).json();
    assert!(complete > 200 && resumed["reused"].as_u64() >= Some(complete as u64), "{complete}: {resumed}");
    assert_same(&run(&place, "merge r"), &run(&place, &words));
}

#[test]
fn each_call_with_a_time_limit_adds_seeds() {
    let (place, words) = (folder("time-limit"), format!("{SHORT} --seeds 0..600 --time 1ns --shard 1/1 --results r"));
    let calls = [0; 3].map(|_| run(&place, &words));
    assert_eq!(calls.each_ref().map(|call| call.code), [4, 4, 0], "{}", calls[1].out);
    assert_eq!(calls[1].value("seeds"), "256 ran, and 256 were recorded before");
}

#[test]
fn the_format_of_the_merge_wins_over_that_of_the_shards() {
    let place = folder("merge-formats");
    run(&place, &format!("{MIXED} --shard 1/2 --results r --json"));
    run(&place, &format!("{MIXED} --shard 2/2 --results r"));
    let merged = run(&place, "merge r");
    assert!(merged.json()["sweep"]["count"] == 40 && merged.err.ends_with("apply: --json\n"), "{}", merged.err);
    assert_same(&run(&place, "merge r --text --shrink first"), &run(&place, &format!("{MIXED} --shrink first")));
    assert_same(&run(&place, "merge r --per-seed csv"), &run(&place, &format!("{MIXED} --per-seed csv")));
}

#[test]
fn wrong_options_get_their_cause() {
    let cases = [
        ("sweep echo --shard 0/4 --results r", "found shard 0 of 4, expected 1 to 4"),
        ("sweep echo --shard 3 --results r", "expected I/N"),
        ("sweep echo --shard 1/4", "--results <DIR>"),
        ("sweep echo --shard 1/4 --shards 5 --results r", "expected 4"),
        ("sweep echo --shards 5", "--shard <I/N>|--on"),
        ("sweep echo --on slurm", "--shards <N>"),
        ("sweep echo --results r --sbatch --mem=1G", "--sbatch needs"),
        ("sweep echo --emit slurm --shards 2 --sbatch --array=1-5", "expected no array"),
        ("sweep echo --emit github --shards 257", "at most 256"),
        ("sweep echo --results r --crash-points", "cannot be used with"),
        ("merge .", "has no results"),
        ("merge nowhere", "nowhere cannot be read"),
    ];
    let place = folder("wrong-options");
    for (words, why) in cases {
        let ran = run(&place, words);
        assert!(ran.code == 2 && ran.err.contains(why), "{words}: {}", ran.err);
    }
}

/// The files are of format version 1, from another build.
#[test]
fn stored_results_still_merge() {
    let stored = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cli/results-1");
    for (name, code, line) in [
        ("sweep", 1, "election-safety: "),
        ("hunt", 1, "violated durable-before-send: 2 seeds"),
        ("chart", 0, "paxos.svg"),
        // Version 0.0.9 is in its header.
        ("other-version", 0, " in 4 seeds"),
    ] {
        let ran = run(&folder("stored-results"), &format!("merge {}", stored.join(name).display()));
        assert!(ran.code == code && ran.out.contains(line), "{name}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn a_merge_refuses_a_scenario_that_was_edited_in_the_results() {
    let place = folder("edited-header");
    std::fs::write(place.join("a.json"), r#"{ "about": "x", "protocol": "echo", "nodes": 2 }"#).unwrap();
    run(&place, "sweep a.json --seeds 0..4 -qj2 --shard 1/1 --results r");
    assert_eq!(run(&place, "merge r").code, 0);

    edit(&file_of(&place, 1, 1), |text| text.replacen(r#"\"nodes\": 2"#, r#"\"nodes\": 3"#, 1));
    let ran = run(&place, "merge r");
    assert!(ran.code == 2 && ran.err.contains("found a changed scenario in the header"), "{}{}", ran.out, ran.err);
}

#[test]
fn merge_reads_a_stored_command_with_the_deleted_option_guide() {
    let here = folder("stored-guide");
    shards(&here, "hunt echo --seeds 0..2", 1);

    // The checksums of the results depend on the options, so only the header can stay.
    edit(&file_of(&here, 1, 1), |text| {
        let header = text.lines().next().unwrap().replace(r#""options":[]"#, r#""options":["--guide"]"#);
        header.replace(r#""command":["hunt","#, r#""command":["hunt","--guide","#) + "\n"
    });
    assert_eq!(std::fs::read_to_string(file_of(&here, 1, 1)).unwrap().matches("--guide").count(), 2);

    let merged = run(&here, "merge r");
    assert_eq!(merged.code, 4, "only the results are missing: {}{}", merged.out, merged.err);
}

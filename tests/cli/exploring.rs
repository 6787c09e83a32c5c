//! Tests the options of `explore`: threads, symmetry, histories, crashes within steps, and `eventually`.

use crate::{Ran, folder, splitbrain};
use serde_json::{Value, json};

fn explore(words: &str) -> Ran {
    splitbrain(&[vec!["explore"], words.split(' ').collect()].concat())
}

/// Returns the report of a search that passes.
#[track_caller]
fn passes(words: &str) -> Value {
    let ran = explore(&format!("{words} --json"));
    assert_eq!(ran.code, 0, "{words}: {}{}", ran.out, ran.err);
    ran.json()
}

/// Returns the violation of a search, after `run` has repeated it.
#[track_caller]
fn violation(name: &str, words: &str) -> Value {
    let out = folder(&format!("exploring-{name}")).join("found.json");
    let out = out.to_str().unwrap();
    let ran = splitbrain(&[vec!["explore", "--json", "-o", out], words.split(' ').collect()].concat());
    assert_eq!(ran.code, 1, "{words}: {}{}", ran.out, ran.err);

    let again = splitbrain(&["run", out]);
    assert!(again.code == 0 && again.value("verdict").starts_with("as expected"), "{}{}", again.out, again.err);
    ran.json()["violation"].take()
}

#[test]
fn the_report_is_the_same_for_any_number_of_jobs() {
    for words in ["raft", "raft --symmetry", "raft --states 50000", "two-phase-commit --requests 1 --eventually"] {
        let [one, two, many] = [1, 2, 7].map(|jobs| explore(&format!("{words} --jobs {jobs}")).out);
        assert!(one.contains("distinct states") && one == two && one == many, "{one}{two}{many}");
    }
    assert_eq!(passes("raft")["states"], 109_432);
}

#[test]
fn symmetry_finds_the_interchangeable_nodes() {
    for (words, nodes, states) in [
        ("raft", json!([["n1", "n2", "n3"]]), 18_299),
        ("two-phase-commit --requests 1", json!([["n2", "n3"]]), 14_508),
        ("paxos --requests 1 --requests-at n1", json!([["n2", "n3"]]), 1_892),
    ] {
        let report = passes(&format!("{words} --symmetry"));
        assert_eq!((&report["interchangeable"], &report["states"]), (&nodes, &json!(states)), "{words}");
    }
    // The names of proposers break ties between their ballots.
    let none = explore("paxos --requests 1 --symmetry --states 20000");
    assert!(none.value("symmetry").starts_with("no two nodes are interchangeable"), "{}", none.out);
}

#[test]
fn two_phase_commit_blocks_without_its_coordinator() {
    let words = "two-phase-commit --requests 1 --eventually";
    let found = violation("blocks", words);
    assert_eq!((&found["check"], &found["evidence"]), (&json!("eventually"), &json!("s1 is in doubt about t1.1")));
    assert!(found["prefix"].as_array().unwrap().contains(&json!("crash n1")), "{found}");
    assert!(found["cycle"].as_array().unwrap().contains(&json!("fire n2 doubt(t1.1)")), "{found}");

    passes(&format!("{words} --fair-restarts"));
    passes(&format!("{words} --crashes 0 --losses 2"));
    // A search that is cut short calls no state stuck.
    for limit in ["--depth 3", "--depth 6", "--states 300"] {
        assert_eq!(explore(&format!("{words} --crashes 0 {limit}")).code, 4, "{limit}");
    }
}

#[test]
fn a_schedule_stalls_only_if_nodes_wait_at_its_end() {
    let out = folder("exploring-stall").join("found.json");
    let out = out.to_str().unwrap();
    splitbrain(&["explore", "two-phase-commit", "--requests", "1", "--eventually", "-o", out]);
    let ran = splitbrain(&["run", out, "--set", r#"schedule=["crash n1"]"#]);
    assert!(ran.code == 1 && ran.out.contains("expected a stall"), "{}{}", ran.out, ran.err);
}

#[test]
fn paxos_commit_survives_the_crash_of_any_acceptor() {
    let words = "replicated-commit --requests 1 --requests-at n1 --constraint one-takeover --eventually";
    assert!(passes(&format!("{words} --set nodes=4"))["states_waiting"].as_u64().unwrap() > 1000);
    // With one acceptor, it is two-phase commit.
    let found = violation("one-acceptor", &format!("{words} --set nodes=2 --set config.acceptors=1"));
    assert_eq!(found["check"], "eventually");
}

#[test]
fn a_history_shows_what_no_invariant_does() {
    let words =
        "hash-table --requests 2 --requests-at n1,n2 --crashes 0 --constraint quorums --at-most-once --in-flight 1";
    let weak = "--set config.reads=1 --set config.writes=1 --set config.allow_stale_reads=true";
    passes(&format!("{words} {weak}"));
    assert_eq!(violation("stale", &format!("{words} {weak} --histories"))["check"], "regular");
    assert!(passes(&format!("{words} --histories"))["histories"]["regular"].as_u64().unwrap() > 0);

    assert_eq!(explore("raft --histories").code, 5);
}

#[test]
fn a_stale_read_is_not_linearizable() {
    let words = "cp-store --requests 2 --crashes 0 --at-most-once --in-flight 1 --histories";
    assert_eq!(violation("linearizable", &format!("{words} --bug any-replica-reads"))["check"], "linearizable");
}

#[test]
fn crashes_within_steps_add_states() {
    assert_eq!(passes("raft --crashes-in-steps")["states"], 141_538);
    assert_eq!(passes("raft --crashes-in-steps --crashes 0"), passes("raft --crashes 0"));
}

#[test]
fn the_report_says_what_the_search_cannot_tell() {
    let lazy = explore("two-phase-commit --requests 1 --bug vote-sent-first");
    assert!(lazy.value("untested").starts_with("the loss of records"), "{}", lazy.out);
    let timed = explore("three-phase-commit --requests 1");
    assert!(timed.code == 1 && timed.err.contains("safe only if messages arrive in time"), "{}", timed.err);
    let down = explore("hash-table --eventually");
    assert!(down.code == 4 && down.out.contains("use `--fair-restarts`"), "{}", down.out);
}

#[test]
fn the_ring_and_the_table_can_be_explored() {
    for protocol in ["hash-ring", "hash-table"] {
        passes(&format!("{protocol} --requests 1"));
    }
    assert_eq!(violation("ring", "hash-ring --requests 1 --bug no-wraparound")["check"], "total");
    assert_eq!(explore("hash-ring").code, 5, "without requests, there is nothing to check");
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn figure_8_of_the_raft_paper_is_found() {
    let bounds = "--constraint four-terms --crashes 0 --at-most-once --in-flight 1 --symmetry";
    let words = format!("raft --bug old-term-committed-by-counting --set config.batch=1 {bounds}");
    let found = violation("figure-8", &words);
    assert_eq!(found["check"], "leader-completeness");
    assert!(found["evidence"].as_str().unwrap().contains("lacks i1 of t1, which was committed in t3"), "{found}");
}

#[test]
fn options_that_do_not_fit_get_their_cause() {
    for (words, cause) in [
        ("--eventually --symmetry", "cannot be used with"),
        ("--fair-restarts", "--eventually"),
        ("--skip-ignored", "--at-most-once"),
        ("--in-flight 0", "1..=1000"),
        ("--requests 1 --requests-at n9", "unknown node n9, expected n1 to n3"),
    ] {
        let ran = explore(&format!("raft {words}"));
        assert!(ran.code == 2 && ran.err.contains(cause), "{words}: {}", ran.err);
    }
}

/// Splits the arguments in a row of the manual, as a shell does.
fn words_of(text: &str) -> Vec<&str> {
    let parts = text.split('\'').enumerate();
    parts
        .flat_map(|(place, part)| if place % 2 == 1 { vec![part] } else { part.split_whitespace().collect() })
        .collect()
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn each_feature_of_the_manual_has_its_states_and_its_bug() {
    let manual = std::fs::read_to_string("docs/find-failures.md").unwrap();
    let table = manual.lines().skip_while(|line| !line.starts_with("| feature | start |")).skip(2);
    let rows = Vec::from_iter(table.take_while(|line| !line.is_empty()));
    assert!(rows.len() > 15);

    for row in rows {
        let cells = Vec::from_iter(row.split('|').map(|cell| cell.trim().trim_matches('`')));
        let [_, _, start, bounds, states, bug, _] = cells[..] else { panic!("{row}") };
        let search = |more: &[&str]| -> Ran {
            let common = "--at-most-once --crashes 0 --in-flight 3 --json -j1";
            let words = [&["explore"], &words_of(start)[..], &words_of(bounds), &words_of(common), more].concat();
            crate::program().current_dir("examples/explore").args(words).output().unwrap().into()
        };

        let correct = search(&[]);
        assert_eq!((correct.code, correct.json()["states"].to_string()), (0, states.replace(',', "")), "{row}");
        assert_eq!(search(&["--bug", bug]).code, 1, "{row}");
    }
}

#[test]
fn a_counterexample_begins_with_the_schedule() {
    let words = "examples/explore/raft.yaml --after-schedule --crashes 0 --bug no-up-to-date-check";
    let found = violation("after", words);
    assert_eq!(
        (&found["check"], &found["schedule"][4]),
        (&json!("leader-completeness"), &json!("deliver n2->n1 AppendResponse#1"))
    );
}

#[test]
fn timers_bound_a_search() {
    let states = |timers: u32| passes(&format!("raft --set nodes=2 --crashes 0 --timers {timers}"))["states"].as_u64();
    assert!(states(1) < states(2));
    assert_eq!(explore("raft --crashes 0 --timers 0").code, 5);
}

#[test]
fn a_start_that_cannot_be_played_is_bad_input() {
    for (words, why) in [
        ("raft --after-schedule", "the scenario has no `schedule`"),
        (
            "examples/explore/raft.yaml --after-schedule --set config.check_quorum=true",
            "`deliver n2->n1 Vote#1`: it was not sent",
        ),
    ] {
        let ran = explore(words);
        assert!(ran.code == 2 && ran.err.contains(why), "{words}: {}", ran.err);
    }
}

#[test]
fn an_option_that_never_acts_makes_a_search_vacuous() {
    for (protocol, option) in [
        ("raft", "snapshot_every=100"),
        ("raft", "reads=read-index"),
        ("multi-paxos", "snapshot_every=100"),
        ("hash-table", "write_back=true"),
    ] {
        let ran = explore(&format!(
            "{protocol} --crashes 0 --timers 1 --at-most-once --in-flight 1 --requests put --set config.{option}"
        ));
        let key = option.split_once('=').unwrap().0;
        assert!(ran.code == 5 && ran.out.contains(&format!("`config.{key}` never acted")), "{}{}", ran.out, ran.err);
    }
}

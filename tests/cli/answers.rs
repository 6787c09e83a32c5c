//! Tests that the first sentence of a report is true, and that the steps of a planted bug tell its own mistake.

use crate::charting::in_folder;
use crate::{Ran, file, folder, splitbrain};

fn run(scenario: &str, options: &[&str]) -> Ran {
    splitbrain(&[&["run", &file("scenario.yaml", scenario), "--seed", "1"], options].concat())
}

fn answer(ran: &Ran) -> &str {
    ran.out.lines().nth(1).unwrap_or_else(|| panic!("{}{}", ran.out, ran.err)).trim()
}

fn hunt(arguments: &str) -> Ran {
    in_folder(&folder("hunt"), &format!("hunt {arguments}"))
}

#[test]
fn a_useless_answer_is_no_success() {
    let ran = run("{protocol: hash-ring, nodes: 4, duration: 8s, faults: ['crash n1,n2,n3 at 2s for 3s']}", &[]);
    let numbers = |text: &str| -> Vec<u64> { text.replace(',', "").split(' ').flat_map(str::parse).collect() };

    let (failed, clients) = (numbers(answer(&ran))[0], numbers(ran.value("clients")));
    assert!(answer(&ran).contains("but between ") && answer(&ran).ends_with(" requests failed."), "{}", ran.out);
    assert!(failed > 0 && clients[0] + failed == clients[1], "{}", ran.out);
}

#[test]
fn a_short_run_goes_on_until_progress_is_judged() {
    let scenario = "{protocol: raft, nodes: 3, plan: duplicate-everything, duration: 2s}";
    let short = run(scenario, &["--set", "run.after_faults=1s"]);
    assert!(answer(&short).starts_with("Every guarantee held") && !short.out.contains("unchecked"), "{}", short.out);

    let sweep =
        splitbrain(&["sweep", &file("short.yaml", scenario), "--set", "run.after_faults=1s", "--seeds", "0..3"]);
    assert!(answer(&sweep).starts_with("Every guarantee held"), "{}", sweep.out);

    let whole = run(scenario, &[]);
    assert!(answer(&whole).starts_with("Every guarantee held") && !whole.out.contains("unchecked"), "{}", whole.out);
}

#[test]
fn a_violation_does_not_hide_the_outage_that_it_ends() {
    let faults = "['crash leader at 1s for 2s', {crash: all, at: 5s, for: 1s, disk: empty}]";
    let ran = run(&format!("{{protocol: raft, nodes: 3, duration: 8s, faults: {faults}}}"), &["-v"]);

    assert!(answer(&ran).ends_with("n1, n2, n3 each got an empty disk."), "{}", ran.out);
    assert!(ran.out.lines().nth(2).unwrap().contains("s to the end at 6."), "{}", ran.out);
    assert!(ran.out.contains("longest time without progress 1."), "{}", ran.out);
}

#[test]
fn the_answer_the_story_and_the_details_count_the_same_outages() {
    let ran = run("{protocol: raft, nodes: 3, duration: 11s, faults: ['crash all every 2s for 300ms']}", &["-v"]);

    let total = answer(&ran).split_once("during ").and_then(|(_, rest)| rest.split(',').next()).expect(&ran.out);
    assert!(total.starts_with("5 outages of ") && ran.out.matches(total).count() == 2, "{}", ran.out);
    assert!(ran.out.contains("the story leaves out 2 shorter outages"), "{}", ran.out);
}

#[test]
fn a_sweep_says_what_its_seeds_did() {
    let missed = splitbrain(&["sweep", "raft/leader-crash", "--seeds", "0..2", "--set", "expect.leader-within=1ms"]);
    assert_eq!(answer(&missed), "2 of 2 seeds missed the expectation leader-within.");
}

#[test]
fn a_planted_bug_shows_the_check_that_it_names() {
    for (bug, check) in [
        ("raft --bug half-is-a-majority", "election-safety"),
        ("2pc --bug aborts-in-doubt", "agreement"),
        ("2pc --bug majority-commits", "commit-validity"),
    ] {
        let shrunk = &hunt(&format!("{bug} --json")).json()["shrunk"];
        assert_eq!([&shrunk["check"], &shrunk["file"]["expect"]["violates"]], [check; 2], "{bug}");
    }
}

#[test]
fn a_mark_tells_a_difference_of_order_of_data_or_of_time() {
    for (bug, words) in [
        ("file-system --bug lease-before-log", "too early: a correct node first syncs the record"),
        ("primary-backup --bug sessions-not-transferred", "but with other data than a correct node"),
        ("lock-service --bug sessions-not-extended", "the effect shows later: the session timer of"),
    ] {
        let ran = hunt(bug);
        assert!(ran.out.lines().any(|line| line.contains("MISTAKE") && line.contains(words)), "{}", ran.out);
    }
}

#[test]
fn links_do_not_work_again_while_another_cut_remains() {
    let schedule = "['cut n1->n2', 'cut n1->n2,n3', 'heal n1->n2', 'heal n1->n2,n3', 'fire n1 election', \
        'fire n2 election']";
    let scenario = format!("{{protocol: raft, nodes: 3, bugs: [half-is-a-majority], schedule: {schedule}}}");
    let why = splitbrain(&["trace", &file("cuts.yaml", scenario.replace("'heal n1->n2', ", "")), "--why"]).out;
    assert!(why.contains("a cut from n1 to n2 and n3 ends, but another one still drops messages there"), "{why}");

    let why = splitbrain(&["trace", &file("healed.yaml", scenario), "--why"]).out;
    assert!(why.contains("messages from n1 to n2 and n3 arrive again") && !why.contains("another one"), "{why}");
}

#[test]
fn an_error_says_what_a_file_is_and_what_a_key_resembles() {
    let binary = splitbrain(&["run", &file("binary.yaml", b"\x7fELF\x02\x01\xff\xfe")]).err;
    assert!(binary.contains("found the byte 0xff, expected text") && !binary.contains("ELF"), "{binary}");
    assert!(run("hello world", &[]).err.contains("found text without any key"));
    assert!(run("{protocol: raft, duraton: 5s}", &[]).err.contains("did you mean `duration`?"));

    let varied = in_folder(&folder("varied"), "chart raft --vary los=0,0.1").err;
    assert!(varied.contains("did you mean `loss`?") && !varied.contains("\\n"), "{varied}");
}

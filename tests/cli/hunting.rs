//! Tests the commands that search for failures and explain them: `hunt`, `bugs`, `cause`, `replay`, changed draws.

use crate::{HAPPY_PATH, Ran, TWO_LEADERS, folder, splitbrain};

/// A bug that shows only if leaders change while some node lags behind.
const BUG: &str = r#"config.bugs=["no-up-to-date-check"]"#;

/// Runs a command that must print nothing to standard error.
pub(crate) fn ran(args: &[&str]) -> Ran {
    let ran = splitbrain(args);
    assert_eq!(ran.err, "", "{args:?}");
    ran
}

#[test]
fn a_hunt_finds_and_shrinks_a_failure_that_repeats() {
    let folder = folder("hunted");
    let path = |name: &str| folder.join(name).to_str().unwrap().to_owned();
    let (out, failures) = (path("small.json"), path("failures"));
    let found = ran(&["hunt", "raft", "--set", BUG, "--out", &out, "--failures", &failures]);
    assert_eq!((found.code, found.value("verdict")), (1, "violated"), "{}", found.out);
    let small = ran(&["run", &out]);
    assert_eq!((small.code, small.value("verdict")), (0, "as expected: leader-completeness was violated"));
    // Without shrinking, the command in the report repeats the run.
    let whole = ran(&["hunt", "raft", "--set", BUG, "--no-shrink"]);
    let command = whole.value("  repeat").strip_prefix("splitbrain ").unwrap().replace('\'', "");
    let again = ran(&command.split(' ').collect::<Vec<_>>());
    assert!(again.out.contains("the run violated leader-completeness: "), "{}", again.out);
    assert_eq!(format!("splitbrain {command}"), again.value("repeat").replace('\'', ""));
    // The variant is an ordinary scenario.
    let seed = command.split("--seed ").nth(1).unwrap().split(' ').next().unwrap();
    let variant = path("variant.json");
    let resolved: Vec<&str> = ["validate", "--resolved"].into_iter().chain(command.split(' ').skip(1)).collect();
    std::fs::write(&variant, ran(&resolved).out).unwrap();
    assert_eq!(ran(&["run", &variant, "--seed", seed]).value("digest"), again.value("digest"));
    // The recorded failure still fails, until the bug is gone.
    let replayed = ran(&["replay", &failures, "-v"]);
    assert!(replayed.code == 1 && replayed.out.contains("still fails"), "{}", replayed.out);
    assert!(replayed.out.contains("the run is the same"), "{}", replayed.out);
    let file = std::fs::read_dir(&failures).unwrap().next().unwrap().unwrap().path();
    let text = std::fs::read_to_string(&file).unwrap();
    std::fs::write(&file, text.replace("\"no-up-to-date-check\"", "")).unwrap();
    let fixed = ran(&["replay", &failures, "--update", "-v"]);
    assert!(fixed.code == 0 && fixed.out.contains("no longer fails"), "{}", fixed.out);
    assert!(fixed.out.contains("the run first differs between steps"), "{}", fixed.out);
    let text = std::fs::read_to_string(&file).unwrap().replace("\"bugs\": []", "\"bugs\": [\"no-up-to-date-check\"]");
    std::fs::write(&file, text).unwrap();
    assert!(ran(&["replay", &failures]).out.contains("fails again"));
}

#[test]
fn a_hunt_does_not_depend_on_the_number_of_threads() {
    let hunt = |jobs| ran(&["hunt", "raft", "--all", "--seeds", "0..60", "--set", BUG, "--jobs", jobs]).out;
    let one = hunt("1");
    assert!(one.contains("violated leader-completeness: "), "{one}");
    assert_eq!((hunt("2"), hunt("7")), (one.clone(), one));
}

#[test]
fn a_hunt_for_nothing_passes_and_lists_every_plan() {
    let ran = ran(&["hunt", "echo", "--seeds", "0..20", "-v"]);
    assert_eq!((ran.code, ran.value("verdict")), (0, "pass"), "{}", ran.out);
    assert!(ran.out.contains("\ncrash-loop ") && !ran.out.contains("\nfigure-eight "), "{}", ran.out);
    let typo = splitbrain(&["hunt", "rafft"]);
    assert!(typo.code == 2 && typo.err.contains("did you mean the protocol `raft`?"), "{}", typo.err);
    let schedule = splitbrain(&["hunt", "tests/regressions/raft-stale-votes.json"]);
    assert!(schedule.code == 2 && schedule.err.contains("leaves nothing to draw"), "{}", schedule.err);
}

#[test]
fn bugs_measures_how_many_seeds_a_bug_needs() {
    let args = ["bugs", "echo", "--starts", "3", "--csv"];
    let ran = ran(&args);
    let expected = "echo,heard-not-noted,durable-before-send,durable-before-send,1,1 1 1,,,";
    assert!(ran.code == 0 && ran.out.lines().nth(1).unwrap().starts_with(expected), "{}", ran.out);
    let unknown = splitbrain(&["bugs", "raft", "--bug", "vote-not-persistent"]);
    assert!(unknown.code == 2 && unknown.err.contains("did you mean `vote-not-persisted`?"), "{}", unknown.err);
}

#[test]
fn a_cause_names_the_steps_after_which_a_run_had_to_fail() {
    let cause = |jobs| ran(&["cause", TWO_LEADERS, "--futures", "8", "--jobs", jobs]);
    let found = cause("2");
    assert!(found.code == 0 && found.out.contains("\nthe share rises and stays high\n  from "), "{}", found.out);
    assert!(found.out.contains("       100 %  ####"), "{}", found.out);
    assert_eq!(found.out, cause("1").out);
    let fine = splitbrain(&["cause", HAPPY_PATH]);
    assert!(fine.code == 2 && fine.err.contains("does not fail"), "{}", fine.err);
}

#[test]
fn a_changed_message_shows_its_first_effect() {
    let change = |change: &str| splitbrain(&["run", HAPPY_PATH, "--seed", "3", "--what-if", change]);
    let trace = ran(&["trace", HAPPY_PATH, "--seed", "3", "--about", "RequestVote#1", "--until", "1s"]).out;
    let sent = trace.lines().find(|line| line.contains("  -> ")).unwrap();
    let [from, _, to] = sent.split_whitespace().take(3).collect::<Vec<_>>()[..] else { panic!("{sent}") };
    for (what, time, shows) in [("drop", "", "(lost)"), ("repeat", " 5ms", "(duplicated)")] {
        let ran = change(&format!("{what} {from}->{to} RequestVote#1{time}"));
        let line = ran.out.lines().find(|line| line.starts_with('+') && line.contains("RequestVote#1 "));
        assert!(ran.code == 0 && line.is_some_and(|line| line.ends_with(shows)), "{}{}", ran.out, ran.err);
    }
    let missing = change(&format!("drop {from}->{to} RequestVote#999"));
    assert!(missing.code == 2 && missing.err.contains("never sends RequestVote#999"), "{}", missing.err);
    // A change that never happens proves nothing.
    let never = r#"run.draws=[{"message": {"from": "n1", "to": "n2", "number": 99999999, "fate": "lost"}}]"#;
    assert_eq!(splitbrain(&["run", HAPPY_PATH, "--set", never]).code, 5);
    for wrong in ["lose n1->n2 Vote#1", "drop n1 n2", "drop n1->x Vote#1", "delay n1->n2 Vote#1 soon"] {
        let ran = change(wrong);
        assert!(ran.code == 2 && ran.err.contains("--what-if"), "{wrong}: {}", ran.err);
    }
    // Before the change, the run stays the same.
    let redrawn = ran(&["run", HAPPY_PATH, "--seed", "3", "--redraw-from", "1s"]);
    let line = redrawn.out.lines().find(|line| line.starts_with("- 1.") || line.starts_with("+ 1."));
    assert!(line.is_some(), "{}", redrawn.out);
}

/// A run that makes every draw as another one did is the same run.
#[test]
fn the_draws_of_a_run_repeat_it() {
    let scenario = "scenarios/raft/loss-and-duplication.json";
    let short = ["--seed", "3", "--set", "run.for=500ms", "--set", "disk.sync=[\"1ms\", \"5ms\"]"];
    let listed = ran(&[&["trace", scenario, "--format", "draws"], &short[..]].concat()).out;
    let draws: Vec<&str> = listed.lines().map(|line| line.split_once("  ").unwrap().1).collect();
    for kind in ["message", "timer", "sync", "pause", "operation"] {
        assert!(draws.iter().any(|draw| draw.starts_with(&format!("{{\"{kind}\":"))), "{kind}");
    }
    let run = |changes: &[&str]| ran(&[&["run", scenario], &short[..], changes].concat()).out;
    let digest = |out: &str| out.lines().find(|line| line.starts_with("digest")).unwrap().to_owned();
    let all = format!("run.draws=[{}]", draws.join(","));
    assert_eq!(digest(&run(&["--set", &all])), digest(&run(&[])));
    // The first timer fires earlier than the others, and changes the run. It cannot be longer than the node allows.
    let timer = draws.iter().find(|draw| draw.starts_with("{\"timer\":")).unwrap();
    let lasting = |lasts: &str| {
        let (start, rest) = timer.split_once("\"lasts\":\"").unwrap();
        format!("{start}\"lasts\":\"{lasts}{}", &rest[rest.find('"').unwrap()..])
    };
    let changed = splitbrain(&[&["run", scenario, "--what-if", &lasting("151ms")], &short[..]].concat());
    assert!(
        changed.code == 0 && changed.out.contains("\nthe runs differ from step "),
        "{}{}",
        changed.out,
        changed.err
    );
    let too_long =
        splitbrain(&[&["run", scenario, "--set", &format!("run.draws=[{}]", lasting("9s"))], &short[..]].concat());
    assert!(too_long.code == 5 && too_long.out.contains("`run.draws` had no effect"), "{}", too_long.out);
}

#[test]
fn two_runs_can_be_compared() {
    let diff = |with| ran(&["trace", HAPPY_PATH, "--seed", "3", "--diff", with]);
    let same = diff("3");
    assert!(same.code == 0 && same.out.ends_with("the two runs are the same\n"), "{}", same.out);
    for other in ["4", "workload.clients=2", "scenarios/raft/leader-crash.json"] {
        let ran = diff(other);
        assert!(ran.code == 1 && ran.out.contains("\nthe runs differ from step "), "{other}: {}", ran.out);
    }
}

#[test]
fn a_sweep_stops_early_and_writes_what_ci_servers_read() {
    let folder = folder("swept");
    let xml = folder.join("report.xml");
    let all = ["sweep", "raft", "--swarm", "--only-plan", "figure-eight", "--seeds", "0..2000", "--set", BUG];
    let options = ["-v", "--until-failure", "--shrink", "first", "--junit", xml.to_str().unwrap()];
    let found: Ran = crate::program().current_dir(&folder).args(all).args(options).output().unwrap().into();
    assert_eq!(found.err, "");
    assert!(found.code == 1 && found.out.contains("\nseeds      0..256 (256)"), "{}", found.out);
    assert!(found.out.contains("\nshrunk from seed "), "{}", found.out);
    let xml = std::fs::read_to_string(xml).unwrap();
    assert!(xml.contains("<failure message=\"violated\">leader-completeness: "), "{xml}");
    let two = ran(&["sweep", HAPPY_PATH, "echo", "--seeds", "0..100", "-v"]);
    assert!(two.out.contains("so at most 3.70 % of all seeds fail, with 95 % confidence"), "{}", two.out);
    let row = two.out.lines().rfind(|line| line.starts_with("raft/happy-path ")).unwrap();
    let cells: Vec<&str> = row.split_whitespace().collect();
    assert_eq!((cells[1], cells[2], cells[6]), ("100", "100", "pass"), "{}", two.out);
}

/// A restarted application once filled the cache with an old value under a new lease, and a writer once starved.
#[test]
fn seeds_that_have_exposed_our_own_mistakes_pass() {
    for (protocol, plan, seed) in [("redis-cache", "restart-storm", "43"), ("three-phase-commit", "calm", "240")] {
        let ran = splitbrain(&["run", protocol, "--swarm", "--only-plan", plan, "--seed", seed]);
        assert_eq!(ran.code, 0, "{}", ran.out);
    }
}

#[test]
fn a_deaf_leader_is_no_excuse_once_it_is_deposed() {
    let limit_applies = |plan| {
        let changes = ["--set", "run.for=14s", "--set", "run.after_faults=0s"];
        let report = splitbrain(&[&["run", "raft", "--json", "--only-plan", plan][..], &changes].concat()).json();
        // The limit applies once more in overtime, when every node hears again.
        report["checked"]["leader-elected"].as_u64() > Some(1)
    };
    assert_eq!(["deaf-node", "deaf-predecessor"].map(limit_applies), [false, true]);
}

#[test]
fn an_optional_plan_needs_a_feature_that_it_tests() {
    let is_used = |protocol| splitbrain(&["hunt", protocol, "--seeds", "0..40", "-v"]).out.contains("\nuneven-links ");
    assert_eq!(["model-store", "echo"].map(is_used), [true, false]);
}

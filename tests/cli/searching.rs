//! Tests `explore`: its limits, and searches that prove nothing.

use crate::{HAPPY_PATH, TWO_LEADERS, VOTE_NOT_PERSISTED, file, splitbrain};

/// A search that stops at a limit is undecided, whether or not the scenario expects a violation.
#[test]
fn a_limit_that_is_reached_is_undecided() {
    for path in [HAPPY_PATH, VOTE_NOT_PERSISTED] {
        for (limit, amount) in [("--depth", "2"), ("--states", "3"), ("--memory", "1B")] {
            let ran = splitbrain(&["explore", path, "--requests", "1", limit, amount]);
            let verdict = format!("undecided: the search stopped at the {limit} limit; no violation was found before");
            assert_eq!((ran.code, ran.value("verdict")), (4, verdict.as_str()), "{path} {limit}: {}", ran.out);
            assert!(ran.out.contains(&format!("ended      stopped at the {limit} limit; the rest is unexplored\n")));
        }
    }
    // This applies to any amount of memory, wherever the search stops.
    for memory in ["1B", "3KiB", "12KiB", "50KB", "200KB"] {
        let ran = splitbrain(&["explore", HAPPY_PATH, "--memory", memory]);
        assert_eq!(ran.code, 4, "{memory}: {}", ran.out);
    }
    // A violation before the limit counts.
    let found = splitbrain(&["explore", VOTE_NOT_PERSISTED, "--set", "nodes=3", "--depth", "50"]);
    assert_eq!((found.code, found.value("verdict")), (0, "pass: durable-before-send is violated, as expected"));
}

/// A large cluster uses gigabytes within seconds. The limit must stop the search, always in the same state.
#[cfg(target_os = "linux")]
#[test]
fn memory_stays_below_its_limit() {
    const LIMIT_KB: u64 = 100_000;
    let text = r#"{ "about": "x", "protocol": "raft", "nodes": 2000, "config": {} }"#;
    let path = file("explore-memory", text);
    let run = || {
        // The program and its libraries need some memory too.
        let script = format!("ulimit -v {}; exec \"$0\" \"$@\"", LIMIT_KB + 150_000);
        let mut command = std::process::Command::new("sh");
        let command = command.args(["-c", &script]).arg(crate::program().get_program());
        let ran: crate::Ran = command.args(["explore", &path, "--memory", "100MB"]).output().unwrap().into();
        ran
    };
    let ran = run();
    assert_eq!((ran.code, ran.err.as_str()), (4, ""), "{}", ran.out);
    assert!(ran.value("verdict").starts_with("undecided: the search stopped at the --memory limit"), "{}", ran.out);
    assert_eq!(ran.out, run().out);
    // By default the search uses half of the available memory.
    let script = "ulimit -v 400000; exec \"$0\" explore \"$1\"";
    let mut command = std::process::Command::new("sh");
    let command = command.args(["-c", script]).arg(crate::program().get_program()).arg(&path);
    let ran: crate::Ran = command.output().unwrap().into();
    assert_eq!((ran.code, ran.err.as_str()), (4, ""), "{}", ran.out);
}

#[test]
fn a_search_in_which_nothing_happens_is_vacuous() {
    for protocol in ["two-phase-commit", "three-phase-commit", "paxos", "replicated-commit", "echo"] {
        let path = format!("scenarios/{protocol}/happy-path.json");
        let ran = splitbrain(&["explore", &path]);
        assert_eq!(ran.code, 5, "{protocol}: {}", ran.out);
        let verdict = "vacuous: nothing happened after the start: no client asked for anything; use `--requests 1`";
        assert_eq!(ran.value("verdict"), verdict, "{protocol}");
    }
    // A fact that is true at the start does not count, but an election does.
    let asked = splitbrain(&["explore", "scenarios/two-phase-commit/happy-path.json"]);
    assert_eq!(asked.value("reached"), "Configured, all at the start");
    assert_eq!(splitbrain(&["explore", TWO_LEADERS, "--set", "config.bugs=[]", "--set", "expect={}"]).code, 0);
}

/// One lock server, one or two clients, and a lock that can expire at any moment.
#[test]
fn locks_are_searched_completely() {
    for (protocol, settings, states) in [
        ("redis-lock", &["nodes=4", "config.renew=false"][..], "31,232"),
        ("lock-service", &["nodes=4", "config.servers=1"], "47,152"),
        ("compare-and-swap-lock", &["nodes=3", "config.servers=1"], "1,760"),
    ] {
        let path = format!("scenarios/{protocol}/happy-path.json");
        let settings = settings.iter().flat_map(|setting| ["--set", setting]);
        let args = ["explore", &path, "--requests", "1", "--crashes", "0"].into_iter().chain(settings);
        let ran = splitbrain(&args.collect::<Vec<_>>());
        assert_eq!(
            (ran.code, ran.value("verdict")),
            (0, "pass: no violation within the state constraint"),
            "{protocol}"
        );
        assert!(ran.value("found").starts_with(&format!("{states} distinct states")), "{protocol}: {}", ran.out);
    }
}

/// A view server and two servers with copies, one of which crashes.
#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn a_crash_of_two_servers_is_searched_completely() {
    for (protocol, states) in [("primary-backup", "7,675,173"), ("chain-replication", "4,879,065")] {
        let path = format!("scenarios/{protocol}/happy-path.json");
        let settings = ["nodes=3", "config.view_servers=1", "config.misses=1"];
        let settings = settings.iter().flat_map(|setting| ["--set", setting]);
        let args = ["explore", &path, "--states", "10000000"].into_iter().chain(settings);
        let ran = splitbrain(&args.collect::<Vec<_>>());
        assert_eq!(ran.value("verdict"), "pass: no violation within the state constraint", "{protocol}");
        assert!(ran.value("found").starts_with(&format!("{states} distinct states")), "{protocol}: {}", ran.out);
    }
}

/// Two Redis servers without persistence and a sentinel, one of which crashes.
#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn a_crash_of_a_cache_is_searched_completely() {
    const EXPECTED: &str = r#"expect={ "holds": ["all"], "reaches": ["Began x2"] }"#;
    let times = ["config.down_after=50ms", "config.failover_timeout=50ms", "config.max_lag=50ms"];
    let settings = ["nodes=3", "config.servers=2", "config.quorum=1", "config.persistence=none", EXPECTED];
    let settings = settings.iter().chain(&times).flat_map(|setting| ["--set", setting]);
    let args = ["explore", "scenarios/redis-cache/happy-path.json", "--states", "20000000"].into_iter().chain(settings);
    let ran = splitbrain(&args.collect::<Vec<_>>());
    assert_eq!(ran.value("verdict"), "pass: no violation within the state constraint");
    assert!(ran.value("found").starts_with("12,033,256 distinct states"), "{}", ran.out);
}

/// Without a violation, the output must not contain this word.
#[test]
fn a_violation_that_is_missed_is_not_called_one() {
    let missed = splitbrain(&["explore", TWO_LEADERS, "--set", "config.bugs=[]"]);
    let verdict = "expectation not met: no violation of election-safety exists within the state constraint";
    assert_eq!((missed.code, missed.value("verdict")), (1, verdict), "{}", missed.out);
    let vacuous = splitbrain(&["explore", "scenarios/two-phase-commit/bugs/majority-commits.json"]);
    assert_eq!(vacuous.code, 5, "{}", vacuous.out);
    assert!(!vacuous.out.contains("violated"), "{}", vacuous.out);
}

/// A search checks those expectations of the scenario that it can check, and rejects the others.
#[test]
fn what_a_scenario_expects_is_expected_of_a_search() {
    let explore = |expect: &str| {
        splitbrain(&[
            "explore",
            HAPPY_PATH,
            "--set",
            "nodes=2",
            "--requests",
            "1",
            "--set",
            &format!("expect={expect}"),
        ])
    };
    for (expect, code, says) in [
        (r#"{"reaches":["Elected"],"at-most":["HandedOver x0"]}"#, 0, "pass: no violation within the state constraint"),
        (r#"{"reaches":["HandedOver"]}"#, 5, "vacuous: `HandedOver` was not reached within the state constraint"),
        (r#"{"holds":["snapshot-is-committed"]}"#, 5, "vacuous: `snapshot-is-committed` was never checked"),
        (r#"{"holds":["linearizable"]}"#, 5, "vacuous: `linearizable` was never checked"),
        (r#"{"at-most":["Elected x0"]}"#, 1, "expectation not met: `Elected` was reached, and `at-most` rules it out"),
    ] {
        let ran = explore(expect);
        assert_eq!((ran.code, ran.value("verdict")), (code, says), "{expect}: {}", ran.err);
    }
    for (expect, key) in [
        (r#"{"stalls":"n1"}"#, "expect.stalls"),
        (r#"{"leader-within":"1s"}"#, "expect.leader-within"),
        (r#"{"at-most":["Elected x2"]}"#, "expect.at-most[0]"),
        (r#"{"at-most":["Elected x0"],"violates":"at-most"}"#, "expect.violates"),
    ] {
        let ran = explore(expect);
        assert!(ran.code == 2 && ran.err.contains(&format!("`{key}`")), "{expect}: {}{}", ran.out, ran.err);
    }
    let idle = ["--set", "config.bugs=[\"read-index-before-own-commit\"]", "--requests", "1", "--set", "nodes=2"];
    let idle = splitbrain(&[&["explore", HAPPY_PATH], &idle[..]].concat());
    let says = "vacuous: the planted bug `read-index-before-own-commit` never took effect";
    assert_eq!((idle.code, idle.value("verdict")), (5, says), "{}", idle.err);
}

#[test]
fn what_cannot_be_searched_names_what_can() {
    let ran = splitbrain(&["explore", "scenarios/dynamo/happy-path.json"]);
    assert_eq!(ran.code, 2);
    assert!(
        ran.err.contains("the search has no clocks (supported: ap-store, chain-replication, compare-and-swap-lock"),
        "{}",
        ran.err
    );
    for wrong in ["5", "GB", "1,5GB", "-1MB"] {
        let ran = splitbrain(&["explore", HAPPY_PATH, &format!("--memory={wrong}")]);
        assert!(ran.code == 2 && ran.err.contains("512MB"), "{wrong}: {}", ran.err);
    }
    let many = ["explore", HAPPY_PATH, "--set", "nodes=10000", "--requests", "1000", "--memory", "50MB"];
    let ran = splitbrain(&many);
    assert_eq!(ran.code, 4, "{}{}", ran.out, ran.err);
    assert_eq!(ran.value("ended"), "stopped at the --memory limit; the rest is unexplored");
}

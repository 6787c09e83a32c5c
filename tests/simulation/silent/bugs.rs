//! A planted bug that never acts must be reported, and so must an unknown name.

use crate::silent::{cluster, ready};
use splitbrain::node::{
    BugCount, Bugs, Context, Delays, Nanos, Node, NodeId, Outcome, PlantedBug, Protocol, RequestId,
};
use splitbrain::registry::{built_in, entry};
use splitbrain::scenario::{SeedRange, Simulation, VerdictKind};
use splitbrain::spec::echo::{Echo, EchoFact};
use splitbrain_results::Journal;
use splitbrain_scenario::RunOptions;
use splitbrain_search::sweep::{Work, sweep};

const SEEDS: SeedRange = SeedRange { first: 0, last: 2 };

/// These bugs belong to a feature that is off, so they never act.
#[test]
fn a_bug_whose_code_is_never_reached_is_vacuous() {
    let cases = [
        ("raft", 3, "read-index-before-own-commit", ""),
        ("raft", 3, "snapshot-omits-sessions", ""),
        ("raft", 3, "lazy-append-counted", ""),
        ("raft", 3, "lease-ignores-drift", r#""reads": "lease", "check_quorum": true,"#),
        ("multi-paxos", 3, "reads-locally", ""),
        ("multi-paxos", 3, "window-ignored", ""),
        (
            "paxos",
            3,
            "ballot-without-node",
            r#""roles": { "apart": { "proposers": 1, "acceptors": 2, "learners": 0 } },"#,
        ),
        ("hash-table", 3, "old-owners-only", ""),
        ("two-phase-commit", 3, "locks-not-restored", ""),
        ("three-phase-commit", 3, "recovered-takes-part", ""),
        ("replicated-commit", 5, "presumes-abort", ""),
        ("hash-ring", 1, "modulo-behind-ring", ""),
    ];
    for (protocol, nodes, bug, config) in cases {
        let text = cluster(
            protocol,
            nodes,
            &format!(
                r#""config": {{ {config} "bugs": ["{bug}"] }}, "run": {{ "for": "2s" }},
                   "workload": {{ "clients": 2, "operations": 100 }}, "expect": {{ "holds": ["no-panic"] }}"#
            ),
        );
        let ready = ready(&text).unwrap_or_else(|error| panic!("{protocol}: {error}"));
        let finished = ready.run(1, RunOptions::default());
        let bugs = &finished.summary.bugs;
        assert!(bugs.len() == 1 && bugs[0].bug == bug, "{bugs:?}");
        if nodes == 1 {
            continue;
        }
        assert_eq!(bugs[0].acted, 0, "{protocol} {bug}");
        assert_eq!(finished.verdict.kind, VerdictKind::Vacuous, "{protocol} {bug}: {:?}", finished.verdict.reasons);
        assert!(finished.verdict.reasons.iter().any(|why| why.contains(bug)), "{:?}", finished.verdict.reasons);
        let expect = &ready.scenario().file.expect;
        let work = Work { ready: &*ready, expect, seeds: SEEDS, repeats_all: false, jobs: 1, is_slow: false };
        let report = sweep(&work, &mut Journal::none(), &mut |_, _| true).unwrap();
        assert_eq!((report.verdict, report.bugs[0].acted, report.bugs[0].seeds), (VerdictKind::Vacuous, 0, 0));
    }
}

/// Every planted bug must act with at least one seed of its own scenario.
#[test]
fn a_bug_that_is_found_has_acted() {
    let entries = built_in();
    for path in crate::common::scenario_files() {
        let (scenario, ready) = crate::common::load(&entries, &path);
        let planted = scenario.file.config.get("bugs").and_then(|bugs| bugs.as_array()).map_or(0, Vec::len);
        if planted == 0 {
            continue;
        }
        let acted = (0..200).any(|seed| {
            let bugs = ready.run(seed, RunOptions::default()).summary.bugs;
            assert_eq!(bugs.len(), planted, "{}", scenario.id);
            bugs.iter().all(|bug| bug.acted > 0)
        });
        assert!(acted, "{}: its bug never acts", scenario.id);
    }
}

/// Bugs in a nested configuration are counted too, and make a run vacuous if they never act.
#[test]
fn a_bug_of_a_part_is_counted_with_its_host() {
    let groups = |bug: &str| {
        let config = format!(r#""config": {{ "via": "raft", "raft": {{ "bugs": ["{bug}"] }} }}"#);
        ready(&cluster("replicated-commit", 3, &format!(r#"{config}, "run": {{ "for": "2s" }}"#)))
    };
    // Sites do not support snapshots here, and reads go through the log.
    let finished = groups("read-index-before-own-commit").unwrap().run(1, RunOptions::default());
    let bugs = &finished.summary.bugs;
    assert!(bugs.len() == 1 && bugs[0].bug == "raft.read-index-before-own-commit" && bugs[0].acted == 0, "{bugs:?}");
    assert_eq!(finished.verdict.kind, VerdictKind::Vacuous, "{:?}", finished.verdict.reasons);
    let finished = groups("append-not-synced").unwrap().run(1, RunOptions::default());
    assert!(finished.summary.bugs[0].acted > 0, "{:?}", finished.summary.bugs);
    let unknown = groups("append-not-sincked").err().expect("nobody has such a bug");
    assert_eq!(unknown.problems[0].key, "config.raft.bugs[0]", "{unknown}");
    // A key that only the other variant of replicated commit uses would have no effect.
    let acceptors = r#""config": { "via": "raft", "acceptors": 5 }"#;
    let error = ready(&cluster("replicated-commit", 3, acceptors)).err().expect("there are no acceptors").to_string();
    assert!(error.contains("`config.acceptors`") && error.contains("has no effect"), "{error}");
}

/// If a run does not show the expected violation because the bug never took effect, it must say so.
#[test]
fn an_expectation_that_is_not_met_names_the_idle_bug() {
    let text = cluster(
        "raft",
        3,
        r#""config": { "bugs": ["read-index-before-own-commit"] }, "run": { "for": "1s" },
           "expect": { "violates": "linearizable" }"#,
    );
    let verdict = ready(&text).unwrap().run(1, RunOptions::default()).verdict;
    assert_eq!(verdict.kind, VerdictKind::Unmet);
    assert!(verdict.reasons.iter().any(|why| why.contains("never took effect")), "{:?}", verdict.reasons);
}

#[test]
fn an_unknown_bug_is_refused_by_every_protocol() {
    for entry in built_in() {
        let nodes = entry.sizes[0];
        let near = format!("{}x", entry.bugs[0].name);
        let bugs = format!(r#""config": {{ "bugs": ["{near}", "nothing-like-it"] }}"#);
        let error = ready(&cluster(entry.name, nodes, &bugs)).err().expect("nobody has such a bug");
        let keys: Vec<&str> = error.problems.iter().map(|problem| problem.key.as_str()).collect();
        assert_eq!(keys, ["config.bugs[0]", "config.bugs[1]"], "{}: {error}", entry.name);
        let hint = format!("did you mean `{}`?", entry.bugs[0].name);
        assert!(error.problems[0].message.contains(&hint), "{}: {error}", entry.name);
    }
}

/// A protocol of a user, with three ways to handle its planted bugs.
struct Own<const WAY: u8>;

/// The bugs are counted correctly, are not counted, or name a check that does not exist.
const COUNTED: u8 = 0;
const UNCOUNTED: u8 = 1;
const CAUGHT_BY_NOTHING: u8 = 2;

#[derive(Clone, Default, serde::Serialize, serde::Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Config {
    bugs: Bugs<Bug>,
}

#[derive(Clone, Copy, PartialEq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Bug {
    OffByOne,
    NeverMade,
}

impl<const WAY: u8> Node for Own<WAY> {
    type Family = Echo;
    type Config = Config;
    type Stable = ();
    type Message = ();
    type Timer = ();
    type View = String;

    fn start(_: &mut Context<Self>) -> Self {
        Own
    }
    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<Self>) {}
    fn on_timer(&mut self, (): (), _: &mut Context<Self>) {}
    fn on_request(&mut self, request: RequestId, word: u64, cx: &mut Context<Self>) {
        cx.fact(EchoFact::Asked { request, word });
        let wrong = word == 7 && cx.config().bugs.makes(Bug::OffByOne);
        cx.reply(request, Outcome::Done(word + u64::from(wrong)));
    }
    fn view(&self, (): &()) -> String {
        String::new()
    }
}

const fn planted(name: &'static str, caught_by: &'static str) -> PlantedBug {
    PlantedBug { name, about: "a mistake", caught_by, source: "this test" }
}

impl<const WAY: u8> Protocol for Own<WAY> {
    const ABOUT: &'static str = "says what it is told to";
    const SOURCE: &'static str = "this test";
    const BUGS: &'static [PlantedBug] = if WAY == CAUGHT_BY_NOTHING {
        &[planted("off-by-one", "faithful-ech")]
    } else {
        &[planted("off-by-one", "faithful-echo"), planted("never-made", "stalls")]
    };
    fn bugs(config: &Config) -> Vec<BugCount> {
        if WAY == UNCOUNTED { Vec::new() } else { config.bugs.counts() }
    }
    fn check_config(_: &Config, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn base_timeout(_: &Config) -> Nanos {
        Nanos::from_millis(100)
    }
    fn liveness_bound(_: &Config, _: u32, _: &Delays) -> Nanos {
        Nanos::from_secs(10)
    }
}

fn own<const WAY: u8>(bugs: &str) -> Result<Simulation<Own<WAY>>, String> {
    let text = cluster("own", 1, &format!(r#""config": {{ "bugs": {bugs} }}, "run": {{ "for": "1s" }}"#));
    Simulation::from_text(&text).map_err(|error| error.to_string())
}

#[test]
fn a_protocol_of_ones_own_is_held_to_the_same() {
    let found = own::<COUNTED>(r#"["off-by-one"]"#).unwrap().run();
    assert_eq!((found.verdict.kind, found.summary.bugs[0].acted), (VerdictKind::Violated, 1));
    let idle = own::<COUNTED>(r#"["never-made"]"#).unwrap().run();
    assert_eq!(idle.verdict.kind, VerdictKind::Vacuous);
    let unknown = own::<COUNTED>(r#"["of-by-one"]"#).err().unwrap();
    assert!(unknown.contains("did you mean `off-by-one`?"), "{unknown}");
    let twice = own::<COUNTED>(r#"["off-by-one", "off-by-one"]"#).err().unwrap();
    assert!(twice.contains("listed twice"), "{twice}");
    let uncounted = own::<UNCOUNTED>(r#"["off-by-one"]"#).err().unwrap();
    assert!(uncounted.contains("does not count how often `off-by-one` takes effect"), "{uncounted}");
    assert!(own::<UNCOUNTED>("[]").is_ok());
}

#[test]
fn a_bug_that_nothing_can_catch_is_refused() {
    let simulated = own::<CAUGHT_BY_NOTHING>("[]").expect_err("nothing could catch it");
    assert!(simulated.contains("`protocol`") && simulated.contains("unknown check `faithful-ech`"), "{simulated}");
    entry::<Own<COUNTED>>("own");
    let panic = std::panic::catch_unwind(|| entry::<Own<CAUGHT_BY_NOTHING>>("own").name).unwrap_err();
    let text = panic.downcast_ref::<String>().expect("a message");
    assert!(text.contains("planted bug `off-by-one`"), "{text}");
    assert!(text.contains("unknown check `faithful-ech`") && text.contains("did you mean `faithful-echo`?"), "{text}");
}

/// A configuration that is set in code is checked like that of a file, and the plan is scaled to it.
#[test]
fn another_configuration_is_checked_and_resolved() {
    use splitbrain::protocols::raft::Raft;
    use splitbrain_consensus::raft::Config;
    let text = cluster("raft", 3, r#""plan": "default""#);
    let simulation = || Simulation::<Raft>::from_text(&text).unwrap();
    let wrong = Config { heartbeat: Nanos::ZERO, ..Config::default() };
    let error = simulation().with_config(wrong).expect_err("no time would pass").to_string();
    assert!(error.contains("config.heartbeat"), "{error}");
    let timeout = splitbrain::node::Span::new(Nanos::from_millis(1500), Nanos::from_secs(3));
    let slow = Config { election_timeout: timeout, ..Config::default() };
    let written = simulation().with_config(slow).unwrap();
    let slow_text = cluster("raft", 3, r#""plan": "default", "config": { "election_timeout": ["1500ms", "3s"] }"#);
    let read = Simulation::<Raft>::from_text(&slow_text).unwrap();
    assert_eq!(written.scenario().file.faults, read.scenario().file.faults);
    assert_ne!(written.scenario().file.faults, simulation().scenario().file.faults);
    assert_eq!(written.seed(3).run().summary.digest, read.seed(3).run().summary.digest);
}

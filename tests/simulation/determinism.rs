//! Checks that a run depends only on the scenario, the seed and the version, and that the digest covers its whole
//! content.

use crate::common::{load, scenario_files};
use rand_chacha::rand_core::Rng;
use rayon::prelude::*;
use splitbrain::node::{
    Context, Delays, Fact, Nanos, Node, NodeId, NotDurable, Outcome, PlantedBug, Protocol, Record, RequestId, Requires,
    Stable,
};
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, Simulation};
use splitbrain::spec::echo::{Echo, EchoFact};
use splitbrain_engine::observe::trace::{Recording, TraceEvent};
use splitbrain_scenario::RunOptions;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

const SEEDS: [u64; 2] = [42, 0xDEAD_BEEF];

/// The slower tests take every n-th scenario. All scenarios have pinned digests.
const STEP: usize = if cfg!(debug_assertions) { 8 } else { 3 };

/// Compares all digests with `tests/digests.txt`, which lists scenario, seed and digest. `UPDATE_DIGESTS=1` rewrites
/// the file. The commit message must then explain why they changed. A debug build compares only the first seed of each
/// scenario.
#[test]
fn digests_are_as_recorded() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/digests.txt");
    let updates = std::env::var_os("UPDATE_DIGESTS").is_some();
    let seeds = if cfg!(debug_assertions) && !updates { &SEEDS[..1] } else { &SEEDS };
    let digests = |file: &PathBuf| {
        let (scenario, ready) = load(&built_in(), file);
        let line =
            |seed: &u64| format!("{} {seed} {}", scenario.id, ready.run(*seed, RunOptions::default()).summary.digest);
        seeds.iter().map(line).collect::<Vec<_>>()
    };
    let table: Vec<String> = scenario_files().par_iter().map(digests).collect::<Vec<_>>().concat();
    if updates {
        let text = format!("# scenario, seed, digest: see tests/simulation/determinism.rs\n{}\n", table.join("\n"));
        std::fs::write(&path, text).unwrap();
    }
    let recorded = std::fs::read_to_string(&path).unwrap();
    let of_these_seeds = |line: &&str| seeds.iter().any(|seed| line.contains(&format!(" {seed} ")));
    let recorded: Vec<&str> = recorded.lines().filter(of_these_seeds).collect();
    for (now, before) in table.iter().zip(&recorded) {
        assert_eq!(now, before, "a digest moved (UPDATE_DIGESTS=1 writes them anew)");
    }
    assert_eq!(table.len(), recorded.len(), "scenarios were added or removed");
}

#[test]
#[ignore = "a long campaign: `.ci/run campaigns` runs it"]
fn a_run_is_the_same_twice_and_recorded_or_not() {
    let files: Vec<PathBuf> = scenario_files().into_iter().step_by(STEP).collect();
    files.par_iter().for_each(|file| {
        let (scenario, ready) = load(&built_in(), file);
        let (first, second, recorded) = (
            ready.run(7, RunOptions::default()),
            ready.run(7, RunOptions::default()),
            ready.run(7, RunOptions::recording(true)),
        );
        assert_eq!(first.summary.digest, second.summary.digest, "{}", scenario.id);
        assert_eq!(first.summary.digest, recorded.summary.digest, "{}: recording changes the run", scenario.id);
        assert_eq!(format!("{:?}", first.summary), format!("{:?}", second.summary), "{}", scenario.id);
        let other = ready.run(8, RunOptions::default());
        assert_ne!(first.summary.digest, other.summary.digest, "{}: the seed changes nothing", scenario.id);
    });
}

/// Returns the latency of each message on a directed link, in the order of sending. `None` for a message that did not
/// arrive.
fn latencies(recording: &Recording, from: NodeId, to: NodeId) -> Vec<Option<Nanos>> {
    let mut sent = BTreeMap::new();
    let mut order = Vec::new();
    let mut took = BTreeMap::new();
    for line in &recording.lines {
        match &line.what {
            TraceEvent::Sent { to: receiver, name, .. } if line.node == Some(from) && *receiver == to => {
                sent.insert(name.clone(), line.time);
                order.push(name.clone());
            }
            TraceEvent::Delivered { from: sender, name, .. } if line.node == Some(to) && *sender == from => {
                // If there are two copies, the first one counts.
                took.entry(name.clone()).or_insert(line.time - sent[name]);
            }
            _ => {}
        }
    }
    order.iter().map(|name| took.get(name).copied()).collect()
}

/// With another node, fault or client, each message on a link still has the same fate.
#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn streams_do_not_shift_each_other() {
    let entries = built_in();
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/raft/happy-path.json");
    let of = |changes: &[&str]| {
        let changes: Vec<String> = changes.iter().map(|change| (*change).to_owned()).collect();
        let scenario = Scenario::read(&path, &changes).unwrap();
        let ready = find(&entries, &scenario).unwrap().load(scenario.clone()).unwrap();
        let mut links = Vec::new();
        for seed in 0..6 {
            let recording = ready.run(seed, RunOptions::recording(true)).recording.unwrap();
            for (from, to) in [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)] {
                links.push(latencies(&recording, NodeId::new(from), NodeId::new(to)));
            }
        }
        links
    };
    let plain = of(&[]);
    let fault = r#"faults=[{"crash":{"at":"4s","target":"n2","for":"1s"}}]"#;
    let changes = [
        &["nodes=5"][..],
        &["workload.clients=7"],
        &[fault],
        &["network.loss=0.1"],
        &["network.corruption=0.1"],
        &[r#"network.replay={"chance":0.2,"after":"100ms"}"#],
        &["disk.sync=3ms"],
        &["plan=rejoin-storm"],
    ];
    for changes in changes {
        let mut compared = 0;
        for (plain, changed) in plain.iter().zip(of(changes)) {
            for (plain, changed) in plain.iter().zip(&changed) {
                if let (Some(plain), Some(changed)) = (plain, changed) {
                    assert_eq!(plain, changed, "{changes:?}");
                    compared += 1;
                }
            }
        }
        assert!(compared > 100, "{changes:?}: only {compared} messages to compare");
    }
}

/// The order of the faults in a file has no effect. In reverse order they cause the same run.
#[test]
fn the_order_of_faults_matters_only_within_an_instant() {
    let entries = built_in();
    let (mut compared, mut effective) = (0, 0);
    for file in scenario_files().into_iter().step_by(STEP) {
        let scenario = Scenario::read(&file, &[]).unwrap();
        let blocks = scenario.file.expect.blocks.is_some();

        // A time that the seed draws from a range is one of its own.
        let timings = scenario.file.faults.iter().map(|fault| fault.clone().timing);
        let fixed = Vec::from_iter(timings.filter(|it| it.at.or(it.every).is_none_or(|time| time.min == time.max)));
        let may_meet = fixed.iter().enumerate().any(|(place, one)| {
            fixed[..place].iter().any(|other| one.at == other.at || one.every.is_some() || other.every.is_some())
        });
        if scenario.file.faults.len() < 2 || blocks || may_meet {
            continue;
        }
        let mut turned = scenario.clone();
        turned.file.faults.reverse();
        let of = |scenario: &Scenario| find(&entries, scenario).unwrap().load(scenario.clone()).unwrap();
        let (plain, turned) =
            (of(&scenario).run(11, RunOptions::default()).summary, of(&turned).run(11, RunOptions::default()).summary);
        assert_eq!(plain.digest, turned.digest, "{}", scenario.id);
        effective += plain.faults.iter().map(|fault| fault.effective).sum::<u64>();
        compared += 1;
    }
    assert!(compared > 10 && effective > 100, "{compared} scenarios, {effective} faults");
}

/// Returns the kind and the key of each operation, by client and in order. The values are left out. They depend on the
/// order of the clients and on what these have read.
fn asked(recording: &Recording) -> BTreeMap<String, Vec<String>> {
    let mut asked: BTreeMap<String, Vec<String>> = BTreeMap::new();
    // The read-back depends on how much each protocol has written.
    for line in recording.lines.iter().take_while(|line| !matches!(line.what, TraceEvent::ReadBack)) {
        if let TraceEvent::Begun { request, op } = &line.what {
            let kind_and_key = op.split(' ').take(2).collect::<Vec<_>>().join(" ");
            asked.entry(request.client.to_string()).or_default().push(kind_and_key);
        }
    }
    // The last operation starts after the faults have ended. It is drawn only from those that prove that the cluster
    // works.
    asked.values_mut().for_each(|operations| drop(operations.pop()));
    asked
}

/// Runs the same scenario with two protocols of a family. Each client must ask for the same operations, however often
/// it has to retry. The k-th message on a link must have the same fate, regardless of its content.
#[test]
fn two_protocols_run_one_body_under_the_same_fates() {
    let entries = built_in();
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/raft/happy-path.json");
    let runs = |protocol: &str, seed| {
        let changes = [format!("protocol={protocol}"), "network.loss=0.1".to_owned(), "config.batch=8".to_owned()];
        let scenario = Scenario::read(&path, &changes).unwrap();
        let finished =
            find(&entries, &scenario).unwrap().load(scenario.clone()).unwrap().run(seed, RunOptions::recording(true));
        assert!(finished.shows_no_violation(), "{protocol} seed {seed}: {:?}", finished.verdict);
        finished
    };
    let (mut compared, mut lost, mut wanted, mut retries) = (0, 0, 0, 0);
    for seed in 0..6 {
        let (raft, paxos) = (runs("raft", seed), runs("multi-paxos", seed));
        retries += raft.summary.clients.retries.min(paxos.summary.clients.retries);
        let (raft, paxos) = (raft.recording.unwrap(), paxos.recording.unwrap());
        let (of_raft, of_paxos) = (asked(&raft), asked(&paxos));
        assert_eq!(of_raft.len(), 4, "each of four clients begins with something");
        assert!(of_raft.keys().eq(of_paxos.keys()));
        // A client that is served faster completes more operations before the workload is used up.
        for (client, (one, other)) in of_raft.keys().zip(of_raft.values().zip(of_paxos.values())) {
            let both = one.len().min(other.len());
            assert_eq!(one[..both], other[..both], "{client}, seed {seed}");
            wanted += both;
        }
        for (from, to) in [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)] {
            let (from, to) = (NodeId::new(from), NodeId::new(to));
            // The last messages of a run may still be in flight.
            let both = latencies(&raft, from, to).into_iter().zip(latencies(&paxos, from, to));
            for (k, (one, other)) in both.take(40).enumerate() {
                assert_eq!(one, other, "message {} from {from} to {to}, seed {seed}", k + 1);
                compared += 1;
                lost += u32::from(one.is_none());
            }
        }
    }
    assert!(compared > 500 && lost > 20, "only {compared} messages to compare, {lost} of them lost");
    assert!(wanted > 200 && retries > 20, "only {wanted} operations to compare, {retries} retries");
}

/// A node whose records, facts, messages and replies come from its configuration.
#[derive(Clone)]
struct Parrot;

#[derive(Clone, serde::Serialize, serde::Deserialize)]
#[serde(default)]
struct Words {
    record: u64,
    fact: u64,
    message: Vec<u8>,
    reply: u64,
    /// The number of random choices, without any effect, before it acts.
    draws: u64,
}

impl Default for Words {
    fn default() -> Self {
        Words { record: 1, fact: 1, message: vec![0; 64], reply: 1, draws: 0 }
    }
}

#[derive(Clone, Default)]
struct Book(u64);
impl Stable for Book {
    type Record = u64;
    fn apply(&mut self, record: u64) {
        self.0 = record;
    }
}

#[derive(serde::Serialize)]
struct Silent;
impl std::fmt::Display for Silent {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("silent")
    }
}

impl Node for Parrot {
    type Family = Echo;
    type Config = Words;
    type Stable = Book;
    type Message = Vec<u8>;
    type Timer = ();
    type View = Silent;

    fn start(_: &mut Context<Self>) -> Self {
        Parrot
    }
    fn on_message(&mut self, _: NodeId, _: Vec<u8>, _: &mut Context<Self>) {}
    fn on_timer(&mut self, (): (), _: &mut Context<Self>) {}
    fn on_request(&mut self, request: RequestId, word: u64, cx: &mut Context<Self>) {
        for _ in 0..cx.config().draws {
            cx.choose(6);
            cx.rng().next_u64();
        }
        cx.write(cx.config().record);
        cx.fact(EchoFact::Asked { request, word: cx.config().fact });
        cx.broadcast(cx.config().message.clone());
        let word = if cx.config().reply == 1 { word } else { cx.config().reply };
        cx.reply(request, Outcome::Done(word));
    }
    fn view(&self, _: &Book) -> Silent {
        Silent
    }
    fn facts_of(_: &Record<Self>, _: &mut impl FnMut(Fact<Self>)) {}
    fn check_durable(_: &Vec<u8>, _: NodeId, _: NodeId, _: &Book) -> Result<Requires<EchoFact>, NotDurable> {
        Ok(Requires::Nothing)
    }
}

impl Protocol for Parrot {
    const ABOUT: &'static str = "says what it is told to";
    const SOURCE: &'static str = "this test";
    const BUGS: &'static [PlantedBug] = &[];
    fn check_config(_: &Words, _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn base_timeout(_: &Words) -> Nanos {
        Nanos::from_millis(100)
    }
    fn liveness_bound(_: &Words, _: u32, _: &Delays) -> Nanos {
        Nanos::from_secs(10)
    }
}

/// Additional random choices of a node must not change the network.
#[test]
fn a_draw_more_shifts_no_other_stream() {
    let text = r#"{ "about": "a parrot", "protocol": "parrot", "nodes": 2, "network": { "loss": 0.2 },
        "workload": { "clients": 1, "operations": 200 }, "run": { "for": "10s" },
        "expect": { "except": ["faithful-echo"] } }"#;
    let of = |draws| {
        let simulation = Simulation::<Parrot>::from_text(text).unwrap().record();
        let run = simulation.with_config(Words { draws, ..Words::default() }).unwrap().run();
        let recording = run.recording.unwrap();
        let chosen = recording.lines.iter().filter(|line| matches!(line.what, TraceEvent::Chose { .. })).count();
        (chosen, latencies(&recording, NodeId::new(0), NodeId::new(1)))
    };
    let ((none, plain), (many, drawn)) = (of(0), of(7));
    assert!(none == 0 && many >= 7 * 50, "{none} and {many} choices");
    assert!(plain.len() > 20 && plain == drawn, "{} messages", plain.len());
}

/// A change of a single byte in a message, of a record, a fact or a reply must change the digest.
#[test]
fn any_change_of_content_changes_the_digest() {
    let scenario = |network: &str| {
        let text = format!(
            r#"{{ "about": "a parrot", "protocol": "parrot", "nodes": 2, "network": {network},
                  "workload": {{ "clients": 1, "operations": 1 }}, "run": {{ "for": "1s" }},
                  "expect": {{ "except": ["faithful-echo"] }} }}"#
        );
        Simulation::<Parrot>::from_text(&text).unwrap()
    };
    // A lost message counts too, because it was sent.
    for network in [r#"{ "latency": { "constant": "1ms" } }"#, r#"{ "latency": { "constant": "1ms" }, "loss": 0.2 }"#] {
        let digest = |words: Words| scenario(network).with_config(words).unwrap().run().summary.digest;
        let plain = digest(Words::default());
        assert_eq!(plain, digest(Words::default()));
        let mut bytes = vec![0; 64];
        bytes[63] = 1;
        for (what, words) in [
            ("a byte of a message", Words { message: bytes, ..Words::default() }),
            ("a record", Words { record: 2, ..Words::default() }),
            ("a fact", Words { fact: 2, ..Words::default() }),
            ("an answer", Words { reply: 2, ..Words::default() }),
        ] {
            assert_ne!(plain, digest(words), "{what} was changed, and the digest was not");
        }
    }
}

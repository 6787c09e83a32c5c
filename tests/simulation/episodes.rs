//! The plan `episodes` draws varied faults that are fair to each variant, and a hunt's rounds overlap.

use serde_json::{Value, json};
use splitbrain::registry::{Entry, built_in};
use splitbrain::scenario::Scenario;
use splitbrain_scenario::swarm::{Choices, Swarm};
use splitbrain_search::hunt::{Candidate, Method, hunt};
use std::collections::BTreeSet;
use std::sync::{Condvar, Mutex};
use std::time::Duration;

fn entry(name: &str) -> Entry {
    built_in().into_iter().find(|entry| entry.name == name).unwrap()
}

fn scenario(name: &str, plan: &str) -> Scenario {
    let text = json!({ "about": "x", "protocol": name, "nodes": entry(name).sizes[0], "plan": plan });
    Scenario::parse(&text.to_string(), name, &[]).unwrap()
}

struct Variant {
    features: Vec<&'static str>,
    /// Each fault, with its kind as the key `kind`.
    faults: Vec<Value>,
}

fn variants(name: &str, seeds: u64) -> Vec<Variant> {
    let swarm = entry(name).swarm(scenario(name, "episodes")).unwrap();
    let flat = |fault: &Value| {
        let (kind, keys) = fault.as_object().unwrap().iter().next().unwrap();
        let mut keys = keys.clone();
        keys["kind"] = json!(kind);
        keys
    };
    let variant = |seed| {
        let drawn = swarm.draw(seed);
        let faults = json!(drawn.scenario().file.faults).as_array().unwrap().iter().map(flat).collect();
        Variant { features: drawn.scenario().drawn.clone().unwrap(), faults }
    };
    (0..seeds).map(variant).collect()
}

#[test]
fn an_episode_can_cut_one_direction_at_a_voter_and_restart_another_node_meanwhile() {
    let is_cut = |fault: &Value| {
        let is_one_way = ["one-way-in", "one-way-out"].iter().any(|way| fault["shape"][way] == "emitter");
        fault["whenever"] == "Voted" && is_one_way
    };
    let has_both = |Variant { faults, .. }: &Variant| {
        let is_restart = |next: &Value| next["kind"] == "crash" && next["target"] != "emitter";
        let shares_trigger = |pair: &[Value]| ["whenever", "cooldown"].iter().all(|key| pair[0][key] == pair[1][key]);
        faults.windows(2).any(|pair| is_cut(&pair[0]) && is_restart(&pair[1]) && shares_trigger(pair))
    };
    assert!(variants("raft", 3000).iter().any(has_both));
}

#[test]
fn a_family_without_leaders_gets_episodes_on_its_own_facts() {
    let faults: Vec<Value> = variants("echo", 200).into_iter().flat_map(|variant| variant.faults).collect();
    let of = |key: &str| faults.iter().filter_map(|fault| fault[key].as_str()).collect::<BTreeSet<_>>();

    assert_eq!(
        of("kind"),
        ["clock", "crash", "degrade", "disk-slow", "disk-stall", "hold", "partition", "pause"].into()
    );
    assert!(!of("whenever").is_empty() && of("target").contains("emitter") && !of("target").contains("leader"));
}

/// A master that leads again as soon as it restarts would otherwise crash thousands of times.
#[test]
fn no_episode_can_cause_itself_without_a_pause() {
    let faults: Vec<Value> = variants("redis-cache", 200).into_iter().flat_map(|variant| variant.faults).collect();
    let reacting: Vec<&Value> = faults.iter().filter(|fault| fault["whenever"].is_string()).collect();
    assert!(reacting.len() > 50 && reacting.iter().all(|fault| fault["cooldown"].is_string()));
}

#[test]
fn episodes_keep_the_assumptions_of_features() {
    let all = variants("raft", 600);
    let count = |feature: &str, is_fault: &dyn Fn(&Value) -> bool| {
        let with = |variant: &&Variant| feature.is_empty() || variant.features.contains(&feature);
        assert!(all.iter().filter(with).count() >= 10, "{feature}");
        all.iter().filter(with).filter(|variant| variant.faults.iter().any(is_fault)).count()
    };

    let is_of_clock = |fault: &Value| fault["kind"] == "clock";
    assert!(count("", &is_of_clock) > 20);
    assert_eq!(["lease", "strained-lease", "lease-and-transfer"].map(|lease| count(lease, &is_of_clock)), [0; 3]);

    let replays = |fault: &Value| fault["network"]["replay"].is_object();
    assert!(count("", &replays) > 20);
    assert!(count("one-by-one", &replays) > 0, "small batches assume nothing");
}

/// This feature assumes that no live server is ever suspected.
#[test]
fn a_feature_of_other_plans_gets_no_episodes() {
    assert!(variants("chain-replication", 200).iter().all(|variant| !variant.features.contains(&"fail-stop")));
}

/// The first run ends only after runs of five later rounds have begun.
#[test]
fn a_slow_run_keeps_no_worker_waiting() {
    static BEGUN: Mutex<u64> = Mutex::new(0);
    static CHANGED: Condvar = Condvar::new();
    let echo = entry("echo");
    let prepare = move |scenario: Scenario| {
        if scenario.drawn.is_some() {
            let mut begun = BEGUN.lock().unwrap();
            *begun += 1;
            CHANGED.notify_all();

            let is_first = *begun == 1;
            let waited = CHANGED.wait_timeout_while(begun, Duration::from_secs(120), |begun| is_first && *begun < 6);
            assert!(!waited.unwrap().1.timed_out(), "the later rounds wait for this run");
        }
        echo.load(scenario)
    };
    let choices = Choices { sizes: &[3], features: Vec::new(), operations: &[], any_network: true };
    let swarm = Swarm::new(scenario("echo", "calm"), choices, Box::new(prepare)).unwrap();

    // With one plan, each seed is a round.
    let pool = rayon::ThreadPoolBuilder::new().num_threads(2).build().unwrap();
    let candidates = [Candidate { plan: "calm".to_owned(), swarm }];
    let seeds = "0..8".parse().unwrap();
    assert_eq!(pool.install(|| hunt(&candidates, seeds, Method::default(), |_| {}).count), 8);
}

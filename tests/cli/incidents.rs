//! Tests what incidents need: empty disks, clients in partitions, roles in links, and faults that never end.

use crate::{Ran, file, folder, splitbrain};
use serde_json::{Value, json};

/// Writes a scenario with busy clients. `more` replaces its keys.
pub fn scenario(name: &str, (protocol, nodes): (&str, u32), more: Value) -> String {
    let mut keys = json!({
        "about": "x", "protocol": protocol, "nodes": nodes,
        "workload": { "operations": 100_000, "think": ["0s", "60ms"] }, "run": { "for": "3s" },
    });
    keys.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    file(name, keys.to_string())
}

pub fn events(path: &str) -> Vec<Value> {
    let ran = splitbrain(&["trace", path, "--json"]);
    assert_ne!(ran.code, 2, "{}", ran.err);
    ran.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// Checks that the schedule of a run has these words, and repeats the run.
pub fn assert_replays(path: &str, words: &str) {
    let schedule = splitbrain(&["trace", path, "--format", "schedule"]).out;
    assert!(schedule.contains(words), "no `{words}` in the schedule of {path}");
    let copy = format!("{path}.schedule.json");
    std::fs::write(&copy, schedule).unwrap();
    assert_eq!(splitbrain(&["run", &copy]).value("digest"), splitbrain(&["run", path]).value("digest"));
}

fn partition(name: &str, cluster: (&str, u32), shape: &Value, length: &str) -> String {
    scenario(name, cluster, json!({ "faults": [{ "partition": { "at": "1s", "shape": shape, "for": length } }] }))
}

fn is_within(event: &Value, from_ms: u64, to_ms: u64) -> bool {
    (from_ms * 1_000_000..to_ms * 1_000_000).contains(&event["time_ns"].as_u64().unwrap())
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn every_incident_fails_and_has_a_twin_that_passes() {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/incidents")).unwrap();
    let paths: Vec<String> = folder.map(|entry| entry.unwrap().path().display().to_string()).collect();
    let incidents: Vec<&String> = paths.iter().filter(|path| !path.ends_with("-prevented.json")).collect();
    assert!(incidents.len() >= 10 && paths.len() == 2 * incidents.len());
    for path in incidents {
        assert!(splitbrain(&["run", path]).value("verdict").starts_with("as expected: "), "{path}");
        let twin = splitbrain(&["sweep", &path.replace(".json", "-prevented.json"), "--seeds", "0..10"]);
        assert_eq!(twin.value("verdict"), "pass", "{}", twin.out);
    }
}

#[test]
fn an_empty_disk_is_in_schedules_and_survives_shrinking() {
    let path = "scenarios/incidents/etcd-empty-disk.json";
    assert_replays(&file("empty-disk", std::fs::read(path).unwrap()), "empty-disk n");
    let shrunk = splitbrain(&["shrink", path, "--out", &file("shrunk", "")]);
    assert!(shrunk.out.lines().nth(1).unwrap().ends_with(" got an empty disk."), "{}", shrunk.out);
    assert!(shrunk.out.contains(" gets an empty disk"), "{}", shrunk.out);
    assert_eq!(splitbrain(&["run", path, "--set", "faults[0].crash.disk=same", "--set", "expect={}"]).code, 0);
}

#[test]
fn empty_disks_count_against_the_budget() {
    let crash = json!({ "faults": [{ "crash": { "at": "1s", "target": "all", "disk": "empty", "for": "1s" } }] });
    let emptied = |more: Value| {
        let events = events(&scenario("disk-budget", ("raft", 5), more));
        events.iter().filter(|event| event["event"] == "disk-emptied").count()
    };
    assert_eq!(emptied(crash.clone()), 5, "the default budget spares no disk that the user names");
    assert_eq!(emptied(json!({ "faults": crash["faults"], "disk": { "budget": 2 } })), 2);

    let drawn = json!({ "crash": { "every": "200ms", "target": "random", "disk": "empty", "for": "50ms" } });
    let events = events(&scenario("disk-budget", ("raft", 5), json!({ "faults": [drawn] })));
    let nodes = events.iter().filter(|event| event["event"] == "disk-emptied").map(|event| event["node"].to_string());
    assert_eq!(nodes.collect::<std::collections::BTreeSet<_>>().len(), 2);
}

#[test]
fn clients_reach_only_their_side() {
    let shape = json!({ "groups": [["n1", "c1"], ["others", "clients"]] });
    let path = partition("client-sides", ("ap-store", 3), &shape, "1500ms");
    let (mut with_n1, mut with_others) = (0, 0);
    for event in events(&path).iter().filter(|event| is_within(event, 1000, 2500)) {
        let node = match event["event"].as_str() {
            Some("requested") => &event["node"],
            Some("answered") => &event["from"],
            _ => continue,
        };
        assert_eq!(event["request"].as_str().unwrap().starts_with("c1#"), node == "n1", "{event}");
        *(if node == "n1" { &mut with_n1 } else { &mut with_others }) += 1;
    }
    assert!(with_n1 > 0 && with_others > 0);
    assert_replays(&path, "cut n1->n2,n3");
}

#[test]
fn a_client_can_lose_only_its_replies() {
    let shape = json!({ "links": [{ "from": "all", "to": "c1" }] });
    let events = events(&partition("deaf-client", ("ap-store", 3), &shape, "1500ms"));
    let of_c1 = |kind: &str, from_ms, to_ms| {
        let is_it = |event: &&Value| event["event"] == kind && event["request"].as_str().unwrap().starts_with("c1#");
        events.iter().filter(is_it).any(|event| is_within(event, from_ms, to_ms))
    };
    assert!(of_c1("requested", 1100, 2500) && !of_c1("answered", 1000, 2500) && of_c1("answered", 2500, 4000));
}

#[test]
fn a_link_from_the_leader_to_a_follower_stays_within_the_group_that_elects() {
    let clusters = [
        ("raft", 5, json!({}), "Elected", 5),
        ("lock-service", 6, json!({}), "Elected", 3),
        ("compare-and-swap-lock", 6, json!({}), "Elected", 3),
        ("cp-store", 5, json!({}), "Elected", 5),
        ("model-store", 5, json!({ "model": "sequential" }), "Elected", 5),
        ("file-system", 7, json!({ "masters": 3 }), "Elected", 3),
        ("replicated-commit", 3, json!({ "via": "raft" }), "coordinator group, fact: Elected", 3),
    ];
    let faults =
        json!([{ "partition": { "at": "2s", "shape": { "links": [{ "from": "leader", "to": "follower" }] } } }]);
    for (protocol, nodes, config, elected, members) in clusters {
        let events = events(&scenario("role-links", (protocol, nodes), json!({ "config": config, "faults": faults })));
        let cut = events.iter().position(|event| event["event"] == "links").unwrap();
        let is_election = |event: &&Value| event["fact"].as_str().is_some_and(|fact| fact.contains(elected));
        let leader = &events[..cut].iter().rfind(is_election).unwrap()["node"];
        let follower = events[cut]["to"][0].as_str().unwrap();
        assert_eq!(events[cut]["from"], json!([leader]), "{protocol}");
        assert!(follower != leader && follower[1..].parse::<u32>().unwrap() <= members, "{protocol}: {follower}");
    }
}

#[test]
fn appointed_leaders_are_targets_too() {
    let crash = |at: &str| json!({ "crash": { "at": at, "target": "leader", "for": "1s" } });
    let clusters = [
        ("two-phase-commit", 3, json!({}), ["n1", "n1"]),
        ("map-reduce", 5, json!({}), ["n1", "n1"]),
        ("hash-table", 5, json!({ "master": "n2" }), ["n2", "n2"]),
        ("redis-lock", 5, json!({ "failover": "300ms" }), ["n1", "n2"]),
    ];
    for (protocol, nodes, config, expected) in clusters {
        let more = json!({ "config": config, "faults": [crash("100ms"), crash("2500ms")] });
        let events = events(&scenario("appointed", (protocol, nodes), more));
        let crashed = events.iter().filter(|event| event["event"] == "crashed").map(|event| &event["node"]);
        assert_eq!(crashed.collect::<Vec<_>>(), expected, "{protocol}");
    }
}

fn sweep(path: &str, more: &[&str]) -> Ran {
    splitbrain(&[&["sweep", path, "--seeds", "0..10"], more].concat())
}

/// Without `forever`, the faults end and the cluster recovers.
#[test]
fn a_deaf_leader_stalls_plain_raft_only_if_it_stays_so() {
    let deaf = json!({ "one-way-in": "leader" });
    assert_eq!(sweep(&partition("deaf-for-a-while", ("raft", 3), &deaf, "10s"), &[]).code, 0);
    let forever = partition("deaf-forever", ("raft", 3), &deaf, "forever");
    let stalled = splitbrain(&["run", &forever]);
    assert!(stalled.code == 3 && stalled.out.contains("some of its links stay faulty"), "{}", stalled.out);
    assert_eq!(sweep(&forever, &["--set", "config.check_quorum=true", "--set", "config.pre_vote=true"]).code, 0);
}

/// A node that cannot hear the leader never catches up. That is not a stall, whichever node leads in the end.
#[test]
fn a_cluster_that_serves_its_clients_around_faulty_links_passes() {
    for shape in ["quorum-loss", "bridge", "chained", "majority-minority"] {
        let ran = sweep(&partition("lasting-links", ("raft", 5), &json!(shape), "forever"), &[]);
        assert_eq!(ran.code, 0, "{shape}: {}", ran.out);
    }
}

#[test]
fn a_slow_node_can_stay_connected() {
    let slow = json!({ "faults": [{ "slow": { "at": "1s", "target": "n3", "takes": "5ms", "for": "forever" } }] });
    let path = scenario("stays-slow", ("raft", 3), slow);
    let is_cut_off = |more: &[&str]| splitbrain(&[&["trace", &path], more].concat()).out.contains("links cut");
    assert!(is_cut_off(&[]) && !is_cut_off(&["--set", "run.cut_off=false"]));
    assert_eq!(sweep(&path, &["--set", "run.cut_off=false"]).code, 0);
}

#[test]
fn a_planned_failover_breaks_no_rule_under_faults() {
    for coordinated in [false, true] {
        let config = json!({ "planned_failover": { "at": "1s", "coordinated": coordinated } });
        // The plan crashes primaries, whose replication is asynchronous.
        let more = json!({ "config": config, "plan": "default", "expect": { "except": ["writes-survive"] } });
        let path = scenario("planned", ("redis-cache", 6), more);
        let ran = splitbrain(&["sweep", &path, "--seeds", "0..40"]);
        assert_eq!(ran.code, 0, "{}", ran.out);
    }
}

#[test]
fn a_planned_failover_after_the_run_gets_a_warning() {
    let warnings = |at: &str| {
        splitbrain(&["validate", "redis-cache", "--set", &format!(r#"config.planned_failover={{"at":"{at}"}}"#)]).err
    };
    assert!(warnings("30s").contains("`config.planned_failover` has no effect, because `run.for` is only 10s"));
    assert_eq!(warnings("3s"), "");
}

#[test]
fn an_empty_disk_that_never_happens_does_not_pass() {
    let run = |nodes: u32, length: &str| {
        let crash = json!({ "at": "1s", "target": "random", "for": length, "disk": "empty" });
        splitbrain(&["run", &scenario("kept-disk", ("raft", nodes), json!({ "faults": [{ "crash": crash }] })), "-v"])
    };
    assert!(run(2, "200ms").value("verdict").starts_with("vacuous"));
    assert!(run(3, "200ms").out.contains("1 effective"));
    assert!(run(3, "forever").err.contains("`disk` and `config` act at the restart"));
}

#[test]
fn a_stall_stays_one_that_a_protocol_could_avoid_when_it_is_shrunk() {
    let path = folder("deaf-leader").join("shrunk.json").display().to_string();
    let shrunk = splitbrain(&["shrink", "scenarios/incidents/cockroach-deaf-leader.json", "--out", &path]);
    assert!(shrunk.value("verdict").starts_with("stalled") && !shrunk.out.contains("too few"), "{}", shrunk.out);
}

#[test]
fn the_report_of_a_lasting_partition_begins_with_its_cause_and_calls_no_node_down() {
    let apart = partition("apart", ("raft", 3), &json!({ "groups": [["n1"], ["n2"], ["n3"]] }), "forever");
    let out = splitbrain(&["run", &apart, "-v"]).out;
    assert!(out.contains("not healed at the end: n") && !out.contains("(down)"), "{out}");

    let one_link = json!({ "groups": [["leader"], ["follower"]] });
    let path = partition("one-site", ("two-phase-commit", 4), &one_link, "forever");
    for seed in 0..10 {
        let out = splitbrain(&["run", &path, "--seed", &seed.to_string()]).out;
        assert!(out.lines().nth(1).unwrap().contains("never recovered: too few nodes"), "{out}");
    }
}

#[test]
fn a_protocol_may_keep_using_a_half_working_node() {
    let path = partition("still-owner", ("hash-table", 5), &json!({ "groups": [["leader"], ["follower"]] }), "forever");
    let ran = splitbrain(&["sweep", &path, "--seeds", "0..6"]);
    assert_eq!(ran.code, 0, "{}", ran.out);
}

/// Both protocols go on relying on a node as long as its heartbeats arrive.
#[test]
fn heartbeats_can_hide_a_half_working_node() {
    let chain = partition("head-and-tail", ("chain-replication", 6), &json!({ "groups": [["n4"], ["n6"]] }), "forever");
    let ran = splitbrain(&["run", &chain]);
    assert!(
        ran.code == 3 && ran.out.contains("c1 waits for `get") && !ran.out.contains("waits for `put"),
        "{}",
        ran.out
    );
    assert_eq!(splitbrain(&["run", &chain, "--set", "config.fail_stop=true"]).code, 0);

    let deaf = partition("deaf-worker", ("map-reduce", 6), &json!({ "one-way-in": "n3" }), "forever");
    let ran = splitbrain(&["sweep", &deaf, "--seeds", "0..6"]);
    assert!(ran.code == 3 && ran.out.contains("c1 waits for"), "{}", ran.out);
}

#[test]
fn the_words_of_incidents_are_explained() {
    let words =
        [("forever", "half working"), ("others", "not name"), ("empty-disk", "replaced"), ("crash.disk", "restarts")];
    for (word, part) in words {
        let ran = splitbrain(&["explain", word]);
        assert!(ran.code == 0 && ran.out.contains(part), "{word}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn wrong_groups_and_links_get_their_cause() {
    let cases = [
        ("partition", json!({ "links": [["n1", "n3"]] }), "1s", r#"{ "from": "n1", "to": "n3" }"#),
        ("partition", json!({ "groups": [["c9"], ["n1"]] }), "1s", "unknown client c9, expected c1 to c4"),
        ("partition", json!({ "groups": [["leader"], ["n7"]] }), "1s", "unknown node n7"),
        ("partition", json!({ "groups": [["c1"], ["c2"]] }), "1s", "clients send messages only to nodes"),
        ("partition", json!({ "groups": [["c1", "n1"], ["c1"]] }), "1s", "c1 is listed twice"),
        ("partition", json!({ "groups": [["boss"], ["n1"]] }), "1s", "unknown name `boss`"),
        ("partition", json!({ "isolate": "c1" }), "1s", r#"use the shape { "groups": [["c1"], ["others"]] }"#),
        ("partition", json!({ "groups": [["c1"], ["n1"]] }), "forever", "the links of clients always heal"),
        ("partition", json!("swizzle"), "forever", "`swizzle` cannot last forever"),
        ("hold", json!({ "groups": [["c1"], ["n1"]] }), "1s", "only `partition` affects the links of clients"),
        ("hold", json!("split"), "forever", "use `partition`"),
    ];
    for (kind, shape, length, why) in cases {
        let faults = json!({ "faults": [{ kind: { "at": "1s", "shape": shape, "for": length } }] });
        let ran = splitbrain(&["validate", &scenario("wrong-shape", ("raft", 3), faults)]);
        assert!(ran.code == 2 && ran.err.contains(why), "{shape}: {}", ran.err);
    }
}

#[test]
fn a_new_scenario_takes_settings() {
    let path = folder("new-with-settings").join("own.json").display().to_string();
    let ran = splitbrain(&[
        "new",
        "raft",
        "--set",
        "nodes=7",
        "--plan",
        "default",
        "--bug",
        "half-is-a-majority",
        "-o",
        &path,
    ]);
    assert_eq!(ran.code, 0, "{}", ran.err);
    let written: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
    assert_eq!((&written["nodes"], &written["plan"]), (&json!(7), &json!("default")));
    assert_eq!(written["config"]["bugs"], json!(["half-is-a-majority"]));
    assert!(splitbrain(&["new", "raft", "--set", "config.batsch=1"]).err.contains("unknown key `batsch`"));
}

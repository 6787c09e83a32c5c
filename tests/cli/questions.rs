//! Ordinary questions, each with an answer that was derived by hand.

use crate::charting::{in_folder, values};
use crate::{Ran, folder};
use serde_json::{Value, json};

/// Draws a chart in a folder that has these scenarios, and returns its values in the order of the CSV.
pub fn ask(name: &str, scenarios: &[(&str, Value)], options: &str) -> (Vec<f64>, Ran) {
    let here = folder(&format!("question-{name}"));
    for (file, scenario) in scenarios {
        std::fs::write(here.join(file), scenario.to_string()).unwrap();
    }
    let ran = in_folder(&here, &format!("chart --quiet -v --scale 1 --name it {options}"));
    assert_eq!(ran.code, 0, "{}", ran.err);
    (values(&here, "it").iter().map(|row| row.3).collect(), ran)
}

#[track_caller]
pub fn near(found: &[f64], expected: &[f64], tolerance: f64) {
    let is_near = found.iter().zip(expected).all(|(found, expected)| (found - expected).abs() <= tolerance);
    assert!(is_near && found.len() == expected.len(), "found {found:?}, expected {expected:?}");
}

#[test]
fn four_nodes_are_less_available_than_three() {
    // The binomial law for a majority. One seed stands for 3.3 % of all cases.
    let (found, _) = ask("majority", &[], "raft --set down=0.2 --vary nodes=3,4,5");
    near(&found, &[0.896, 0.819, 0.942], 0.02);
}

#[test]
fn two_phase_commit_aborts_unless_two_messages_of_each_site_arrive() {
    let options = "two-phase-commit --set loss=0.1 --set mix.audit=1 --vary nodes=3,6 --measure abort-rate";
    let (found, _) = ask("aborts", &[], &format!("{options} --set transport=messages"));
    near(&found, &[1.0 - 0.9_f64.powi(4), 1.0 - 0.9_f64.powi(10)], 0.03);
}

#[test]
fn both_logs_need_eight_messages_and_their_heartbeats() {
    // One client completes 2.5 operations between two heartbeats, which add at most 8 messages.
    let (found, _) = ask("messages", &[], "raft multi-paxos --compare --set nodes=5 --measure messages --seeds 0..5");
    near(&found, &[10.0, 10.0], 2.0);
}

#[test]
fn a_ring_moves_one_share_of_the_keys_and_modulo_all_others() {
    let scenario = json!({
        "protocol": "hash-ring", "nodes": 8,
        "config": { "keys": 2000, "replicas": 1, "members": ["n1", "n2", "n3", "n4", "n5", "n6", "n7"] },
        "workload": { "clients": 1, "operations": 8, "mix": { "survey": 3, "join": 1 } },
        "run": { "for": "500ms", "survivors": "all" },
    });
    let (found, _) = ask("moved", &[("s.json", scenario)], "s.json --vary placement=ring,modulo --measure moved");
    near(&found, &[0.125, 0.875], 0.02);
}

const SURVEY: &str = "hash-ring --set mix.survey=1 --set operations=1 --set clients=1 --set run.for=100ms";

#[test]
fn more_virtual_nodes_balance_a_ring_better() {
    // The deviation is the root of (n - 1) / (nv + 1).
    let options = "--set nodes=10 --set config.keys=20000 --vary virtual_nodes=4,8 --measure imbalance --seeds 0..60";
    near(&ask("balance", &[], &format!("{SURVEY} {options}")).0, &[0.47, 0.33], 0.04);
}

#[test]
fn the_load_of_a_ring_has_the_percentiles_of_figure_9_of_chord() {
    // With v virtual nodes, the load follows Gamma(v) / v, and 100 keys for each node widen that a little.
    let options = "--set nodes=1000 --set config.keys=100000 --set replicas=1 --set config.gossip=10s \
                   --vary virtual_nodes=1,20 --measure load-p99 --measure load-p1 --seeds 0..4";
    let (found, _) = ask("chord", &[], &format!("{SURVEY} {options}"));
    near(&found[..1], &[4.6], 0.4);
    near(&found[1..], &[1.65, 0.0, 0.5], 0.06);
}

#[test]
fn an_outage_lasts_at_least_as_long_as_the_cluster_has_no_leader() {
    let crash = json!([{ "crash": { "at": "7s", "target": "leader", "for": "3s" } }]);
    let scenario = json!({ "protocol": "raft", "nodes": 5, "faults": crash, "run": { "for": "15s" } });
    let options = "s.json --vary election_timeout=150ms..300ms,1s..2s --measure leaderless --measure unavailable";
    let (found, _) = ask("failover", &[("s.json", scenario)], options);

    // The first of four timers expires after 1.2 T. Clients then need up to one timeout of 500 ms to find the leader.
    near(&found[..2], &[180.0, 1200.0], 120.0);
    near(&found[2..], &[found[0] + 275.0, found[1] + 275.0], 275.0);
}

fn three_regions(near: &str) -> Value {
    let link = |one: &str, other: &str, latency: &str| json!({ "between": [one, other], "latency": latency });
    json!({
        "protocol": "raft", "nodes": 3, "config": { "election_timeout": ["1s", "2s"], "heartbeat": "100ms" },
        "network": {
            "latency": "500us",
            "overrides": [link("n1", "n2", near), link("n1", "n3", "60ms"), link("n2", "n3", "60ms")],
        },
        "faults": [{ "crash": { "at": "10s", "target": "n1", "for": "forever" } }],
        "workload": { "operations": 100_000, "mix": { "put": 1 }, "think": "50ms" }, "run": { "for": "60s" },
    })
}

#[test]
fn a_faster_link_does_not_make_a_layout_less_available() {
    let layouts = [("near.json", three_regions("5ms")), ("far.json", three_regions("60ms"))];
    let (found, _) = ask("regions", &layouts, "near.json far.json --compare --measure availability --measure latency");
    // In at most half of the runs, a failover costs about 1.5 s of 50 s.
    near(&found[..2], &[0.99, 0.99], 0.01);
    near(&found[2..], &[121.0, 121.0], 1.0);
}

#[test]
fn a_slow_cluster_is_not_called_down() {
    let (found, ran) =
        ask("slow", &[("s.json", three_regions("60ms"))], "s.json --compare --deadline 100ms --seeds 0..3");
    assert!(found == [0.0] && ran.out.contains("slow or overloaded, not down"), "{}", ran.out);

    let (found, ran) = ask("down", &[], "raft --vary crashed=0,2 --seeds 0..3");
    assert!(found == [1.0, 0.0] && !ran.out.contains("slow"), "{}", ran.out);
}

#[test]
fn a_heat_map_shows_how_much_loss_raft_survives() {
    let options =
        "raft --set nodes=5 --heat --vary loss=0.1,0.9 --vary election_timeout=75ms..150ms,1s..2s --seeds 0..8";
    let (found, _) = ask("heat", &[], &format!("{options} --set transport=messages"));
    // A round trip succeeds with 0.81 or 0.01. There are 20 within the deadline, and two of four followers must answer.
    near(&found, &[1.0, 1.0, 0.0, 0.0], 0.02);
}

#[test]
fn the_99th_percentile_jumps_when_one_request_in_a_hundred_meets_a_loss() {
    // A request and its reply can be lost, so the jump to the clients' timeout is at 0.5 %.
    let options = "raft --set nodes=5 --vary network.loss=0.001,0.003,0.008,0.01 --measure latency-p99 --at-most 100ms";
    let (found, ran) = ask("target", &[], options);
    near(&found[4..], &[32.0, 32.0, 520.0, 520.0], 15.0);
    // TCP sends a lost packet again after 200 ms.
    near(&found[..4], &[32.0, 32.0, 232.0, 232.0], 15.0);
    // At 0.3 %, the interval still reaches beyond the jump.
    let sentence = "keeps the target up to 0.1 % and may break it at 0.3 %, and breaks it at 0.8 %";
    assert!(ran.out.contains(sentence), "{}", ran.out);
}

#[test]
fn clients_work_before_and_after_a_late_failover() {
    let here = folder("question-throughput");
    let crash = r#"faults=[{"crash":{"at":"7s","target":"leader"}}]"#;
    let ran =
        in_folder(&here, &format!("run raft --set {crash} --set network.latency=5ms --set mix.put=1 --json")).json();

    // Four clients need four messages of 5 ms each, and lose their timeout of 500 ms and the first election.
    let clients = &ran["clients"];
    near(&[clients["done"].as_f64().unwrap()], &[200.0 * 9.25], 80.0);
    near(&[clients["longest_gap_ns"].as_f64().unwrap() / 1e6], &[520.0], 25.0);
    assert!(clients.get("ran_out_ns").is_none() && clients.get("availability").is_none(), "{clients}");
}

#[test]
fn more_copies_lose_fewer_writes() {
    let scenario = json!({
        "protocol": "dynamo", "nodes": 10, "config": { "reads": 1, "writes": 1 },
        "faults": [{ "crash": { "at": "5s", "target": ["n2", "n3", "n4"], "disk": "empty", "for": "1s" } }],
        "workload": { "keys": 200, "operations": 300, "mix": { "put": 1 } },
    });
    let here = folder("question-copies");
    std::fs::write(here.join("s.json"), scenario.to_string()).unwrap();
    let options = "s.json --vary config.copies=1,2,4 --measure data-loss --statistic mean";
    let ran = in_folder(&here, &format!("chart --scale 1 --name it {options}"));
    let found = Vec::from_iter(values(&here, "it").iter().map(|row| row.3));
    // All copies of a key are among 3 of 10 nodes with a probability of 3/10 and 3/45.
    near(&found, &[90.0, 20.0, 0.0], 10.0);
    // A node with an empty disk can still give a later write the version of an earlier one, and so lose it.
    assert!(found[2] < 0.5, "{found:?}");
    assert!(ran.code == 1 && ran.out.contains("`unique-versions`"), "{}", ran.out);
}

#[test]
fn the_runs_in_which_the_leader_is_hit_show() {
    let options = "raft --set nodes=5 --vary crashed=0,1 --measure latency-p99 --measure unavailable";
    let (found, ran) = ask("peak", &[], options);
    assert!(found[1] > 10.0 * found[0] && found[3] > 2.0 * found[2], "{found:?}");
    assert!(ran.out.contains("two groups"), "{}", ran.out);
}

#[test]
fn a_report_and_a_chart_agree_on_the_time_without_a_leader() {
    let here = folder("question-leaderless");
    let partition = r#"faults=[{"partition":{"at":"3s","shape":{"isolate":"leader"},"for":"4s"}}]"#;
    let cut = format!("--set {partition} --set election_timeout=1s..2s");
    in_folder(&here, &format!("chart raft {cut} --measure leaderless --seeds 1..2 --scale 1"));
    let ran = in_folder(&here, &format!("run raft {cut} --seed 1 --json")).json();

    let drawn = values(&here, "raft")[0].3;
    assert!(drawn > 900.0 && ran["longest_leaderless_ns"].as_u64() >= ran["longest_failover_ns"].as_u64());
    near(&[ran["longest_failover_ns"].as_f64().unwrap() / 1e6], &[drawn], 1e-6);
}

#[test]
fn local_reads_do_not_hide_blocked_writes() {
    let options = r#"paxos --set mix={"learn":1,"propose":1} --vary crashed=0,2 --seeds 0..5"#;
    let (found, ran) = ask("mixed", &[], options);
    assert!(found[1] > 0.3 && ran.out.contains("--operation propose"), "{found:?} {}", ran.out);
    near(&ask("writes", &[], &format!("{options} --operation propose")).0, &[1.0, 0.0], 0.01);
}

#[test]
fn clients_that_are_cut_off_get_their_share_of_the_open_load() {
    let cut = json!({ "partition": { "at": "2s", "shape": { "groups": [["c1"], ["n1", "n2", "n3"]] } } });
    let scenario = json!({ "protocol": "raft", "nodes": 3, "faults": [cut], "workload": { "clients": 4 } });
    near(&ask("sources", &[("s.json", scenario)], "s.json --measure availability --seeds 0..3").0, &[0.75], 0.01);
}

/// Three nodes that write, with 5 ms on every link and disks that take no time.
fn plain_raft(fault: &Value) -> Value {
    json!({
        "protocol": "raft", "nodes": 3, "network": { "latency": { "constant": "5ms" } }, "disk": { "sync": "0s" },
        "workload": { "mix": { "put": 1 }, "timeout": "500ms" }, "faults": [fault],
    })
}

#[test]
fn requests_reach_a_new_leader_after_a_timeout_whatever_their_deadline() {
    // For 0.5 s of the 8 s, they go to the dead leader. Only a deadline above the timeout lets them try again.
    let scenario = plain_raft(&json!({ "crash": { "at": "4s", "target": "leader", "for": "forever" } }));
    let (found, ran) = ask("deadline", &[("s.json", scenario)], "s.json --vary deadline=50ms,200ms,500ms,600ms");
    near(&found, &[0.9375, 0.9375, 0.9375, 1.0], 0.01);
    assert!(ran.out.contains("timeout 500ms"), "{}", ran.out);
}

#[test]
fn a_slow_leader_delays_a_write_by_two_steps_and_a_slow_follower_not_at_all() {
    // A write needs four hops. The leader handles the request, and the first acknowledgement.
    let scenario = plain_raft(&json!({ "slow": { "at": "2s", "target": "leader", "takes": "1ms", "for": "forever" } }));
    let options = "s.json --rate 5 --measure latency --vary faults[0].slow.takes=1ms,3ms";
    near(&ask("slow-leader", &[("s.json", scenario.clone())], options).0, &[22.0, 26.0], 0.0);

    let options = format!("{options} --set faults[0].slow.target=follower");
    near(&ask("slow-follower", &[("s.json", scenario)], &options).0, &[20.0, 20.0], 0.0);
}

#[test]
fn more_keys_make_conflicts_between_transactions_rarer() {
    let options = "two-phase-commit --rate 100 --vary workload.keys=2,200 --measure abort-rate --seeds 0..5";
    let (found, ran) = ask("conflicts", &[], options);
    assert!(found[1] < found[0] / 5.0, "{found:?}");
    assert!(ran.out.contains("mix of operations: update, read, transfer"), "{}", ran.out);
}

#[test]
fn a_chart_of_lost_writes_fails_for_other_violations() {
    let bug = r#"config.bugs=["vote-not-persisted"]"#;
    let options = format!("raft --set {bug} --vary crashed=1,2 --measure data-loss --seeds 3..6");
    let here = folder("question-unsafe");
    let ran = in_folder(&here, &format!("chart --quiet -v --scale 1 --name it {options}"));
    assert_eq!(ran.code, 1, "{}", ran.err);
    assert_eq!(Vec::from_iter(values(&here, "it").iter().map(|row| row.3)), [0.0, 0.0]);
    assert!(ran.out.contains("lose no write but violate a check, such as `durable-before-send`"), "{}", ran.out);
    assert!(ran.out.contains("worst run"), "{}", ran.out);
}

#[test]
fn a_setting_of_the_protocol_needs_no_section() {
    // A put waits for the fastest, or for the slowest, of three replicas.
    let (found, ran) = ask("quorum", &[], "dynamo --vary writes=1,3 --operation put --measure latency --seeds 0..3");
    assert!(found[0] < found[1], "{found:?}");
    assert!(ran.out.contains("timeout 500ms without retries"), "{}", ran.out);
}

#[test]
fn no_mean_latency_is_drawn_where_requests_fail() {
    let here = folder("question-mean");
    let ran = in_folder(&here, "chart raft --vary crashed=0,2 --measure mean-latency --seeds 0..3 --scale 1");
    assert!(ran.code == 0 && ran.out.contains("2): some requests fail, so there is no mean"), "{}{}", ran.out, ran.err);

    let csv = std::fs::read_to_string(here.join("output/charts/raft.csv")).unwrap();
    let is_drawn = |line: &str| !line.split(',').nth(5).unwrap().is_empty();
    assert_eq!(csv.lines().skip(1).map(is_drawn).collect::<Vec<_>>(), [true, false]);
}

#[test]
fn a_caption_does_not_join_the_faults_of_different_points() {
    let scenario = plain_raft(&json!({ "crash": { "at": "4s", "target": "n1" } }));
    let (_, ran) = ask("either", &[("s.json", scenario)], "s.json --vary faults[0].crash.target=n1,n2 --seeds 0..2");
    assert!(ran.out.contains("faults: crash n1 at 4s; or crash n2 at 4s"), "{}", ran.out);
}

#[test]
fn a_node_that_redirects_to_a_lost_leader_traps_no_requests() {
    // In these seeds, the leader and the next node are in the minority. Leaving both takes two timeouts.
    let faults = json!([{ "partition": { "at": "2s", "shape": "split" } }]);
    let split = json!({ "protocol": "multi-paxos", "nodes": 5, "faults": faults });
    near(&ask("trap", &[("s.json", split)], "s.json --measure availability --seeds 11..13").0, &[0.94], 0.02);
}

#[test]
fn a_full_queue_shows_as_errors() {
    // Erlang's formula for one server without a queue, at a load of 0.8.
    let scenario = json!({
        "protocol": "load-balancer", "nodes": 2, "network": { "latency": "1ms" },
        "config": { "service": { "exponential": "10ms" }, "queue": 1, "retries": 0, "eject_after": null },
        "workload": { "clients": 100, "timeout": "2s", "arrivals": { "every": "12500us" }, "mix": { "post": 1 } },
    });
    near(&ask("queue", &[("s.json", scenario)], "s.json --measure abort-rate --seeds 0..5").0, &[0.8 / 1.8], 0.02);
}

#[test]
fn a_chart_says_if_its_reads_find_nothing() {
    let (_, ran) = ask("empty", &[], "redis-cache --set mix.get=1 --measure latency --seeds 0..2");
    assert!(ran.out.contains("100 % of the answers to `get` have no data"), "{}", ran.out);

    let says_so = |options: &str| ask("empty", &[], &format!("{options} --seeds 0..2")).1.out.contains("have no data");
    assert!(says_so("file-system --vary crashed=0,1 --operation read"));
    assert!(!says_so("raft --vary crashed=0,1 --operation get"));
}

#[test]
fn a_picture_names_its_faults_and_its_load_however_long_its_command_is() {
    let scenario =
        json!({ "protocol": "raft", "nodes": 3, "faults": [{ "crash": { "at": "2s", "target": "leader" } }] });
    let long = "--vary workload.timeout=50ms,100ms,250ms,500ms,1s,2s --measure unavailable --measure availability";
    for (options, parts) in [(long, ["open load", "mean"]), ("--measure term-bumps", ["closed loop of 4", "mean"])] {
        ask("named", &[("s.json", scenario.clone())], &format!("s.json --seeds 0..2 {options}"));
        let path = crate::scratch::of_test().join("question-named/output/charts/it.svg");
        let picture = std::fs::read_to_string(path).unwrap();
        assert!(parts.iter().chain(&["faults: crash leader"]).all(|part| picture.contains(part)), "{picture}");
    }
}

#[test]
fn an_outage_that_outlasts_the_run_is_a_lower_bound() {
    let faults = json!([{ "crash": { "at": "3s", "target": "all", "for": "1s" } }]);
    let scenario = [("s.json", json!({ "protocol": "raft", "nodes": 3, "faults": faults }))];
    let chart = |more: &str| ask("outlasts", &scenario, &format!("s.json --seeds 0..2 --measure {more}")).1.out;

    assert!(!chart("unavailable").contains("lower bound"));
    assert!(chart("unavailable --set faults[0].crash.for=12s").contains("lower bound"));
    assert!(chart("recovery").contains("they are over at 4s, and it counts from 10s"));
}

#[test]
fn requests_keep_a_leader_with_a_frozen_clock_in_office() {
    // Its appends replace the heartbeats, if no gap is as long as the election timeout.
    let faults = json!([{ "clock": { "at": "2s", "target": "leader", "change": "freeze" } }]);
    let scenario = json!({ "protocol": "raft", "nodes": 3, "workload": { "rate": 20 }, "faults": faults });
    let (found, _) =
        ask("frozen", &[("s.json", scenario)], "s.json --vary rate=1,20 --measure leader-changes --seeds 0..5");
    near(&found, &[1.0, 0.0], 0.0);

    let (_, ran) = ask("frozen", &[], "raft/leader-crash --measure leader-changes --measure availability --seeds 0..2");
    let loads = ["changes of the leader: closed loop of 4 clients", "availability: open load of 20 requests"];
    assert!(loads.iter().all(|load| ran.out.contains(load)), "{}", ran.out);
}

#[test]
fn a_caption_names_all_that_disturbs_the_network() {
    let scenario = json!({
        "protocol": "raft", "nodes": 3, "network": { "straggle": { "chance": 0.05, "for": "300ms" } },
        "faults": [{ "degrade": { "at": "2s", "for": "1s", "messages": ["AppendEntries"], "loss": 1 } }],
    });
    let (_, ran) = ask("disturbed", &[("s.json", scenario)], "s.json --measure availability --seeds 0..2");
    let phrases = "loss of only AppendEntries at 2s for 1s · straggle chance 0.05, for 300ms";
    assert!(ran.out.contains(phrases), "{}", ran.out);
}

/// Returns the cells of the column for the varied value, from the table that `chart` prints for one series.
fn labels<'a>(ran: &'a Ran, series: &str) -> Vec<&'a str> {
    let rows = ran.out.lines().filter_map(|line| line.strip_prefix(series));
    rows.filter_map(|row| row.trim().split("  ").next()).collect()
}

#[test]
fn an_option_in_per_cent_is_not_scaled_again() {
    // With one point per node the ring is so uneven that the fullest node reaches its bound, 1 + slack / 100.
    let ring = "hash-ring --set placement=bounded-load --set vnodes=1 --set run.for=1s --measure load-max --seeds 0..2";
    let (found, ran) = ask("slack", &[], &format!("{ring} --vary slack=5,10"));
    near(&found, &[1.05, 1.10], 0.001);
    assert_eq!(labels(&ran, "hash-ring"), ["5", "10"], "{}", ran.out);

    // A probability is a fraction, so its labels are scaled.
    let (_, ran) = ask("slack", &[], &format!("{ring} --set transport=messages --vary loss=0.05,0.1"));
    assert_eq!(labels(&ran, "hash-ring"), ["5 %", "10 %"], "{}", ran.out);
}

//! Protocols over TCP, forwarded requests, and nodes that take time.

use crate::charting::{in_folder, values};
use crate::{Ran, folder, splitbrain};
use serde_json::Value;

fn run(scenario: &str, changes: &[&str], more: &[&str]) -> Ran {
    let changes = changes.iter().flat_map(|change| ["--set", change]);
    splitbrain(&Vec::from_iter(["run", scenario].into_iter().chain(changes).chain(more.iter().copied())))
}

fn chart(name: &str, line: &str) -> (Ran, Vec<f64>) {
    let here = folder(&format!("tcp-{name}"));
    let ran = in_folder(&here, &format!("chart {line} --name it --scale 1 --quiet -v"));
    assert_eq!(ran.code, 0, "{line}: {}", ran.err);
    (ran, values(&here, "it").iter().map(|row| row.3).collect())
}

/// Returns the longest outage of the preset for etcd in seconds, for each of some seeds.
fn outages(fault: &str, more: &[&str]) -> Vec<f64> {
    let faults = format!(r#"faults=["{fault}"]"#);
    let outage = |seed: u32| {
        let changes = [&[&faults, "duration=13s"], more].concat();
        let ran = run("raft/like-etcd", &changes, &["--seed", &seed.to_string(), "--json"]);
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
        ran.json()["clients"]["longest_gap_ns"].as_f64().unwrap() / 1e9
    };
    (0..9).map(outage).collect()
}

#[test]
fn a_stream_has_every_message_once_and_in_order() {
    let network = r#"network={"transport": "tcp", "loss": 0.1, "duplication": 0.1}"#;
    let trace = splitbrain(&["trace", "raft", "--set", network, "--set", "duration=3s", "--seed", "1"]).out;

    let arrivals = trace.lines().filter_map(|line| line.split_once("n1   <- n2  AppendEntries#"));
    let numbers = arrivals.map(|(_, rest)| rest.split(' ').next().unwrap().parse::<usize>().unwrap());
    let numbers = Vec::from_iter(numbers);
    assert!(numbers.len() > 10 && numbers.iter().copied().eq(1..=numbers.len()), "{numbers:?}");
    assert!(trace.contains("resends after a timeout"));
}

/// The real etcd serves 98, 56 and 18 % of its requests. Without TCP, no request may be lost on its way to the leader.
#[test]
fn one_chart_shows_what_loss_does_with_and_without_tcp() {
    let line = "raft/like-etcd --set network.forward=false --vary loss=0.1,0.2,0.3 --vary transport=messages,tcp";
    let (ran, found) = chart("both", &format!("{line} --seeds 0..12"));
    assert!(found[..4].iter().all(|share| *share > 0.9), "{found:?}");
    assert!((0.4..0.8).contains(&found[4]) && (0.05..0.35).contains(&found[5]), "{found:?}");
    assert!(ran.out.contains("loss hits packets under TCP, and otherwise whole messages"), "{}", ran.out);

    let (ran, _) = chart("plain", "raft --set transport=messages --vary loss=0.1 --set duration=1s --seeds 0..1");
    assert!(ran.out.contains("no TCP, so loss hits whole messages"), "{}", ran.out);
}

#[test]
fn a_comparison_names_the_series_over_tcp_and_keeps_its_warm_up() {
    let (ran, _) =
        chart("mixed", "raft/like-etcd multi-paxos --compare --set duration=6s --vary loss=0.1 --seeds 0..1");
    let with_tcp = "TCP only for multi-paxos over TCP and raft/like-etcd";
    assert!(ran.out.contains(with_tcp) && ran.out.contains(" to 5s until 6s"), "{}", ran.out);
}

/// The real NATS serves 95 %.
#[test]
fn a_connection_for_both_directions_resists_loss() {
    let (_, found) = chart("duplex", "raft/like-nats --vary loss=0.2 --vary network.duplex=true,false --seeds 0..6");
    assert!(found[0] > 0.85 && found[1] < 0.7, "{found:?}");
}

#[test]
fn heartbeats_that_do_not_wait_behind_entries_keep_the_leader() {
    let terms = |kinds: &str| -> u64 {
        let changes = ["nodes=5", "loss=0.2", &format!("network.second_connection={kinds}")];
        let ran = |seed: u64| run("raft/like-etcd", &changes, &["--json", "--seed", &seed.to_string()]).json();
        (0..12).map(|seed| ran(seed)["term_bumps"].as_u64().unwrap()).sum()
    };
    let (apart, together) = (terms(r#"["AppendEntries"]"#), terms("[]"));
    assert!(2 * apart < together, "{apart} and {together}");

    let misspelled = run("raft/like-etcd", &[r#"network.second_connection=["Append"]"#, "duration=6s"], &[]);
    assert!(misspelled.code == 2 && misspelled.err.contains("unknown kind of message `Append`"), "{}", misspelled.err);
    let unsent = run("raft/like-etcd", &[r#"network.second_connection=["PreVote"]"#, "duration=6s"], &[]);
    assert!(unsent.code == 5 && unsent.out.contains("no node has sent `PreVote`"), "{}", unsent.out);
}

#[test]
fn a_killed_node_refuses_and_a_crashed_one_is_silent() {
    let patient = ["workload.timeout=5s", "network.forward=false"];
    let [killed, crashed] = ["kill", "crash"].map(|verb| outages(&format!("{verb} leader at 6s forever"), &patient));
    assert!(killed.iter().all(|outage| (0.9..3.5).contains(outage)), "{killed:?}");
    assert!(crashed.iter().all(|outage| *outage >= 5.0), "{crashed:?}");
}

#[test]
fn a_connection_that_is_never_given_up_stays_silent_long_after_a_partition() {
    let partition = "partition n1 | n2 | n3 at 6s for 17s";
    let [prompt, patient] = ["5s", "null"].map(|timeout| {
        outages(partition, &[&format!("network.user_timeout={timeout}"), "duration=45s"]).into_iter().sum::<f64>() / 9.0
    });

    // The timeouts of 200 ms double, so after 13 s the next attempt comes at 26 s.
    assert!((17.0..22.0).contains(&prompt) && patient > 25.0, "{prompt} and {patient}");
}

#[test]
fn a_follower_forwards_a_request_instead_of_redirecting_it() {
    for (protocol, transport) in [("raft", "messages"), ("raft", "tcp"), ("multi-paxos", "tcp")] {
        let [plain, forwarding] = ["false", "true"].map(|forward| {
            let changes = [&format!("network.forward={forward}"), &format!("transport={transport}"), "duration=2s"];
            let changes = [&changes[..], &["latency=5ms", "clients=1"]].concat();
            let clients = |seed| run(protocol, &changes, &["--json", "--seed", seed]).json()["clients"].clone();
            ["0", "1", "2", "3"].map(clients)
        });

        // A request takes two round trips at the leader, and three at a follower.
        let has_median = |all: &[Value], time: u64| all.iter().any(|clients| clients["latency_ns"]["p50"] == time);
        assert!(plain.iter().any(|clients| clients["redirects"] != 0) && !has_median(&plain, 30_000_000));
        assert!(forwarding.iter().all(|clients| clients["redirects"] == 0) && has_median(&forwarding, 30_000_000));
    }
}

#[test]
fn a_failure_over_tcp_shrinks_to_a_schedule_that_plays() {
    let here = folder("tcp-shrunk");
    let faults = r#"faults=["kill_leader_at_1s_for_1s"]"#.replace('_', "\\u0020");
    let settings = format!("--set transport=tcp --set network.forward=true --set {faults} --bug reads-locally");
    let ran = in_folder(&here, &format!("trace raft {settings} --set duration=3s --seed 2 --format schedule"));
    std::fs::write(here.join("played.json"), &ran.out).unwrap();

    let [timed, played] = [format!("run raft {settings} --set duration=3s --seed 2"), "run played.json".to_owned()];
    let [timed, played] = [timed, played].map(|line| in_folder(&here, &line));
    assert_eq!(played.value("digest"), timed.value("digest"), "{}{}", played.out, played.err);
}

#[test]
fn a_leader_that_takes_time_for_each_message_serves_less_in_a_larger_cluster() {
    let line =
        "raft --set latency=100us --set clients=8 --set duration=2s --vary nodes=3,9 --measure throughput --seeds 0..2";
    let (ran, slow) = chart("slow", &format!("{line} --set network.processing=1ms"));
    assert!(slow[1] < 0.6 * slow[0] && slow[0] < 1000.0 / 3.0, "{slow:?}");
    assert!(!ran.out.contains("costs a node no time"), "{}", ran.out);

    let (ran, _) = chart("free", "raft --set duration=1s --measure throughput --seeds 0..1");
    assert!(ran.out.contains("a message costs a node no time: see `network.processing`"), "{}", ran.out);
}

#[test]
fn keys_without_an_effect_are_refused() {
    let draw = r#"run.draws=[{"message": {"from": "n1", "to": "n2", "number": 1, "fate": "lost"}}]"#;
    for (changes, why) in [
        (&["transport=tcp", "network.user_timeout=0s"][..], "expected more than 0s"),
        (&["transport=quic"], "expected `messages` or `tcp`"),
        (&["transport=tcp", draw], "a message has no fate of its own"),
    ] {
        let ran = run("raft", changes, &[]);
        assert!(ran.code == 2 && ran.err.contains(why), "{changes:?}: {}", ran.err);
    }
    assert!(run("raft", &["forward=true"], &[]).err.contains("did you mean `network.forward`?"));
    assert!(run("raft", &["network.user_timeout=5s"], &[]).err.contains("has no effect without"));
}

#[test]
fn a_delayed_packet_does_not_outlast_the_faults() {
    let late = r#"faults=[{"degrade": {"at": "1s", "network": {"straggle": {"chance": 0.1, "for": "60s"}}}}]"#;
    assert_eq!(run("raft", &["transport=tcp", "duration=3s", late], &[]).value("verdict"), "pass");
}

#[test]
#[ignore = "a campaign: 2,000 seeds for each of six protocols"]
fn correct_protocols_pass_a_hunt_over_tcp() {
    for protocol in ["raft", "paxos", "multi-paxos", "two-phase-commit", "hash-ring", "hash-table"] {
        let line = format!("hunt {protocol} --set transport=tcp --seeds 0..2000 --no-shrink --quiet");
        let ran = in_folder(&folder("tcp-hunts"), &line);
        assert_eq!(ran.code, 0, "{}", ran.out);
    }
}

#[test]
#[ignore = "a campaign: 500 seeds for each of three protocols"]
fn correct_protocols_pass_a_hunt_with_other_connections() {
    let second = r#"--set network.second_connection=["AppendEntries"] --set max_inflight=512"#;
    for (protocol, more) in [("raft", second), ("multi-paxos", ""), ("two-phase-commit", "")] {
        let line = format!("hunt {protocol} --set transport=tcp --set network.duplex=true --seeds 0..500 -q {more}");
        let ran = in_folder(&folder("tcp-other-hunts"), line.trim_end());
        assert_eq!(ran.code, 0, "{}", ran.out);
    }
}

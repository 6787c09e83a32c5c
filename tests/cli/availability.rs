//! Availability describes the cluster: each figure is compared with one that was derived by hand.

use crate::charting::{in_folder, values};
use crate::{Ran, folder, splitbrain};

pub fn run(protocol: &str, changes: &[&str], option: &str) -> Ran {
    let changes = changes.iter().flat_map(|change| ["--set", change]);
    splitbrain(&["run", protocol, option].into_iter().chain(changes).collect::<Vec<_>>())
}

fn percent(protocol: &str, changes: &[&str]) -> f64 {
    let report = run(protocol, &[changes, &["rate=20", "deadline=1s", "warm_up=0s"]].concat(), "--json").json();
    let clients = &report["clients"];
    let of_time = 1.0 - clients["downtime_ns"].as_f64().unwrap() / clients["measured_ns"].as_f64().unwrap();
    assert!((clients["availability"].as_f64().unwrap() - of_time).abs() < 1e-6, "{clients}");
    100.0 * of_time
}

#[test]
fn the_figure_is_that_of_theory_for_any_number_of_clients() {
    let coordinator = r#"faults=[{"crash":{"when":"Prepared x100","target":"coordinator","for":"5s"}}]"#;
    let site = r#"faults=[{"crash":{"at":"0s","target":"s2"}}]"#;
    let four = r#"faults=[{"crash":{"at":"0s","target":["n1","n2","n3","n4"]}}]"#;
    let cases: [(&str, &[&str], f64); 5] = [
        ("raft", &["loss=0.1"], 100.0),
        // A request outwaits the outage if its second attempt, after 500 ms, finds the coordinator again.
        ("2pc", &[coordinator], 55.0),
        // Three requests for votes and three votes must arrive, 0.9^6, in one of about seven attempts.
        ("2pc", &["loss=0.1", r#"workload.mix={"audit":1}"#, "run.for=60s"], 99.5),
        // A transfer needs two accounts, and each is on a live site with a probability of 2/3.
        ("2pc", &[site, r#"workload={"keys":300,"mix":{"transfer":1}}"#, "run.for=60s"], 44.4),
        // The survivor is one of the three owners for 3/5 of the keys.
        ("hash-ring", &[four, "workload.keys=1000", "config.virtual_nodes=500", "run.for=60s"], 60.0),
    ];
    for (protocol, changes, expected) in cases {
        for clients in ["clients=1", "clients=4", "clients=16"] {
            let found = percent(protocol, &[changes, &[clients]].concat());
            assert!((found - expected).abs() < 5.0, "{protocol} {changes:?} {clients}: {found}, not {expected}");
        }
    }
}

/// Two live nodes hold two of a key's three copies for 3 of the 10 pairs. A single pair depends on the placement.
#[test]
fn two_of_five_nodes_serve_three_tenths_of_a_hash_table() {
    let pairs = (1..=5).flat_map(|first| (first + 1..=5).map(move |second| [first, second]));
    let served = pairs.map(|alive| {
        let dead: Vec<String> = (1..=5).filter(|node| !alive.contains(node)).map(|node| format!("n{node}")).collect();
        percent("hash-table", &[&format!(r#"faults=[{{"crash":{{"at":"0s","target":{dead:?}}}}}]"#)])
    });
    let mean = served.sum::<f64>() / 10.0;
    assert!((mean - 30.0).abs() < 5.0, "{mean}");
}

#[test]
fn a_report_says_when_its_clients_have_run_out_of_operations() {
    let outage = r#"faults=[{"crash":{"at":"4s","target":"all","for":"5s"}}]"#;
    let report = |operations| run("raft", &[outage, operations], "--quiet").out;
    assert!(report("operations=5").contains("ran out of operations at"));
    assert!(!report("operations=100000").contains("ran out"));
    assert!(!run("raft", &[outage], "--quiet").out.contains("ran out"));
}

#[test]
fn loss_spares_the_clients_and_the_caption_says_so() {
    // A ring answers without asking another node, so only the links of clients can cause a retry.
    let retries = |loss| {
        run("hash-ring", &[loss, r#"mix={"lookup":1}"#, "run.survivors=all"], "--json").json()["clients"]["retries"]
            .as_u64()
    };
    assert!(retries("loss=0.3") == Some(0) && retries("network.loss=0.3") > Some(0));

    let here = folder("chart-loss");
    for (path, links) in [("loss", "between nodes, none on the links of clients"), ("network.loss", "on all links")] {
        let vary = format!("--vary {path}=0.1,0.9 --vary clients=1,16");
        let ran = in_folder(&here, &format!("chart raft --set transport=messages {vary} --seeds 0..3 --scale 1"));
        assert_eq!(ran.code, 0, "{}", ran.err);
        let found: Vec<f64> = values(&here, "raft").iter().map(|row| row.3).collect();
        assert!(found[0] > 0.9 && found[1] < 0.1 && found[..2] == found[2..], "{found:?}");
        assert!(std::fs::read_to_string(here.join("output/charts/raft.svg")).unwrap().contains(links), "{path}");
    }
}

#[test]
fn multi_paxos_keeps_its_leader_on_disks_on_which_raft_does() {
    let slow = r#"faults=[{"disk-slow":{"at":"2s","target":"all","sync":"90ms"}}]"#;
    for protocol in ["raft", "multi-paxos"] {
        assert_eq!(run(protocol, &[slow, "nodes=5", "think=20ms"], "--json").json()["term_bumps"], 0, "{protocol}");
    }
}

#[test]
fn an_open_load_that_cannot_work_is_refused() {
    let cases: [(&[&str], &str); 5] = [
        (&["rate=0"], "expected requests per second"),
        (&["rate=20", r#"workload.arrivals={"every":"1s"}"#], "`workload.arrivals` says when requests arrive"),
        (&["rate=20", "workload.script=[]"], "`workload.script` lists every request"),
        (&["rate=1000000"], "expected at most 100000"),
        (&["warm_up=10s"], "expected less than `run.for`"),
    ];
    for (changes, message) in cases {
        let ran = run("raft", changes, "--quiet");
        assert!(ran.code == 2 && ran.err.contains(message), "{changes:?}: {}", ran.err);
    }
}

#[test]
fn clients_without_a_limit_end_although_no_message_takes_time() {
    let ran = run("raft", &["network.latency=0s"], "--json");
    assert!(ran.code == 0 && ran.json()["clients"]["done"].as_u64() > Some(1000), "{}", ran.out);
}

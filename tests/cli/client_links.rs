//! Late and duplicated requests, and clients that trust a refusal.

use crate::splitbrain;

fn links(ends: &str, network: &str) -> String {
    format!("network.overrides=[{{between:[{ends}],network:{{{network}}}}}]")
}

/// Returns the numbers of the requests of a single client, in the order in which they reach nodes.
fn arrivals(network: &str) -> Vec<u32> {
    let links = links("clients,all", network);
    let trace = splitbrain(&["trace", "raft", "--set", "clients=1", "--set", "operations=60", "--set", &links]).out;
    trace.lines().filter_map(|line| line.split_once(" asks: ")?.0.rsplit('#').next()?.parse().ok()).collect()
}

#[test]
fn a_request_can_arrive_after_its_successor() {
    assert!(arrivals("loss:0").is_sorted());
    assert!(!arrivals("straggle:{chance:0.1,for:2s}").is_sorted());
    assert!(!arrivals("replay:{chance:0.1,after:2s}").is_sorted());
}

#[test]
fn a_refusal_says_nothing_about_a_copy_of_the_request() {
    let refused = |network| {
        let changes = ["workload.deadline=500ms", "workload.backoff=500ms", &links("all,clients", network)];
        crate::availability::run("raft", &changes, "--json").json()["clients"]["refused"].as_u64().unwrap()
    };
    assert!(refused("loss:0") > 0);
    assert_eq!(refused("replay:{chance:1,after:1s}"), 0);
}

#[test]
fn what_the_links_of_clients_cannot_do_is_refused() {
    for (ends, network, why) in [("clients,n1", "loss:0.1", "are alike"), ("clients,all", "queue:1kB", "no size")] {
        let ran = splitbrain(&["validate", "raft", "--set", &links(ends, network)]);
        assert!(ran.code == 2 && ran.err.contains(why), "{}", ran.err);
    }
}

#[test]
fn a_swarm_copies_requests_only_if_clients_repeat_them_anyway() {
    for (protocol, repeats) in [("paxos", true), ("dynamo", false)] {
        let draw =
            |seed: u64| splitbrain(&["validate", "--resolved", "--swarm", protocol, "--seed", &seed.to_string()]);
        let variants: Vec<_> = (0..70).map(|seed| draw(seed).json()).collect();

        let has = |key| variants.iter().any(|file| file["network"]["overrides"][0]["network"][key].is_object());
        let gives_up = variants
            .iter()
            .any(|file| file["workload"]["backoff"].to_string().contains(&file["workload"]["deadline"].to_string()));
        assert_eq!([has("straggle"), has("replay"), gives_up], [true, repeats, repeats], "{protocol}");
    }
}

//! A chart that shows nothing fails, and the obvious commands show something.

use crate::charting::{in_folder, values};
use crate::folder;

const QUICK: &str = "--seeds 0..4 --scale 1 --name it";

#[test]
fn a_chart_that_shows_nothing_says_what_it_needs() {
    let here = folder("chart-vacuous");
    for (line, advice) in [
        ("raft/leader-crash --vary config.election_timeout=150ms,300ms --measure leaderless", "no run elects a leader"),
        (
            "raft/leader-crash --vary election_timeout=150ms,300ms",
            "warning: `config.election_timeout` is 150ms at every",
        ),
        ("raft --vary nodes=3,5 --measure leaderless", "no run loses its leader"),
        ("raft paxos --compare --measure leaderless --set crashed=1", "paxos: no run had anything to measure"),
        ("raft --vary nodes=3,5 --measure in-doubt", "It needs sites that vote"),
        (r#"hash-ring --vary nodes=3,5 --measure moved --set mix={"join":1}"#, "`config.evict_after`"),
        (r#"raft --vary nodes=3,5 --set faults=[{"crash":{"when":"Installed","target":"n1"}}]"#, "never occurs"),
        (r#"load-balancer --compare --set faults=[{"disk-full":{"at":"1s","target":"all"}}]"#, "never has an effect"),
    ] {
        let ran = in_folder(&here, &format!("chart {line} {QUICK}"));
        assert!(ran.code == 5 && ran.err.contains(advice), "{line}: {} {}", ran.code, ran.err);
        assert!(std::fs::read_to_string(here.join("output/charts/it.svg")).unwrap().contains("THIS SHOWS NOTHING"));
    }
}

#[test]
fn failover_grows_with_a_range_of_timeouts_however_the_leader_is_lost() {
    let here = folder("chart-ranges");
    for (fault, ranges) in [
        (r#""crash":{"target""#, r#"["200ms","400ms"],["800ms","1600ms"]"#),
        (r#""pause":{"target""#, "[200ms,400ms],[800ms,1600ms]"),
        (r#""partition":{"isolate""#, "200ms..400ms,800ms-1600ms"),
    ] {
        let faults = format!(r#"faults=[{{{fault}:"leader","at":"4s"}}}}]"#);
        let line = format!("chart raft --set {faults} --vary election_timeout={ranges} --measure failover {QUICK}");
        let ran = in_folder(&here, &line);
        assert_eq!(ran.code, 0, "{line}: {}", ran.err);

        let found = values(&here, "it");
        assert_eq!([&found[0].2, &found[1].2], ["200", "800"]);
        assert!((150.0..420.0).contains(&found[0].3) && (750.0..1620.0).contains(&found[1].3), "{fault}: {found:?}");
    }
}

#[test]
fn a_ring_moves_the_share_of_the_node_that_goes() {
    let here = folder("chart-moved");
    let evicts = r#"--set config.evict_after=1s --set mix={"lookup":1} --set crashed=1"#;
    for options in [r#"--set run.for=1s --set faults=[{"leave":"random","at":"500ms"}]"#, evicts] {
        let ran =
            in_folder(&here, &format!("chart hash-ring --vary nodes=4,10 --measure moved --law 1/n {options} {QUICK}"));
        assert_eq!(ran.code, 0, "{}", ran.err);
        let found: Vec<f64> = values(&here, "it").iter().map(|row| row.3).collect();
        assert!((found[0] - 0.25).abs() < 0.05 && (found[1] - 0.1).abs() < 0.03, "{found:?}");
        assert_eq!(found[2..], [0.25, 0.1], "the law");
    }
}

#[test]
fn a_comparison_is_not_decided_by_local_reads_or_a_silent_timeout() {
    let here = folder("chart-like-with-like");
    let line = "chart paxos multi-paxos 2pc --compare --vary latency=10ms,60ms --set clients=1 --measure throughput";
    let ran = in_folder(&here, &format!("{line} {QUICK}"));
    let warning = "two-phase-commit (network latency: 60ms): `config.vote_timeout` may be too short";
    assert!(ran.out.contains(warning), "{}{}", ran.out, ran.err);

    // Besides the round trip of the client, Paxos has two and Multi-Paxos has one.
    let found = values(&here, "it");
    assert_eq!([found[0].3, found[2].3].map(|rate| (1000.0 / rate).round()), [60.0, 40.0]);
}

#[test]
fn a_caption_describes_all_seeds_and_all_series() {
    let here = folder("chart-caption");
    let line =
        format!("chart raft --vary crashed=1,2 --vary protocol=raft,multi-paxos --measure throughput {QUICK} -v");
    let ran = in_folder(&here, &line);
    assert!(ran.code == 0 && ran.out.contains("one open operation"), "{}{}", ran.out, ran.err);

    let picture = std::fs::read_to_string(here.join("output/charts/it.svg")).unwrap();
    let text = picture.lines().find(|line| line.starts_with("<desc>")).unwrap();
    for wanted in ["faults: crash random", "raft, multi-paxos", "4 seeds"] {
        assert!(text.contains(wanted), "{wanted}: {text}");
    }
    assert!(!text.contains("crash n") && !text.contains("runs raft"), "{text}");
}

#[test]
fn a_commit_costs_the_messages_of_the_textbook() {
    let here = folder("chart-commit-messages");
    let line = format!("chart 2pc three-phase-commit --compare --vary nodes=3,9 --measure messages {QUICK}");
    assert_eq!(in_folder(&here, &line).code, 0);
    assert_eq!(values(&here, "it").iter().map(|row| row.3).collect::<Vec<_>>(), [8.0, 32.0, 12.0, 48.0]);
}

//! Figures that decide an exit code: limits on metrics in `expect`, and the targets of charts.

use crate::charting::in_folder;
use crate::{Ran, file, folder, splitbrain};
use serde_json::json;

/// Two of three nodes are down for 3 of the 8 measured seconds. A request can wait for one of them.
const OUTAGE: &str = r#"faults=["crash n1,n2 at 4s for 3s"]"#;
const GATED: &str = "protocol: raft\nnodes: 3\nexpect: { availability-at-least: 99% }\n";

fn with_limit(command: &str, protocol: &str, limit: &str, more: &[&str]) -> Ran {
    let limit = format!("expect.{limit}");
    splitbrain(&[&[command, protocol, "--set", "nodes=3", "--set", &limit], more].concat())
}

#[test]
fn a_limit_on_a_metric_decides_the_verdict() {
    for (limit, has_outage, code, says) in [
        ("availability-at-least=99%", false, 0, "pass"),
        ("availability-at-least=99%", true, 1, "expected availability at least 99%, found 70 %"),
        ("availability-at-least=0.6", true, 0, "pass"),
        ("latency-p99-at-most=100ms", false, 0, "pass"),
        ("latency-p50-at-most=1ms", false, 1, "expected latency, median at most 1ms, found "),
        ("latency-p99-at-most=100ms", true, 1, "found at least 1"),
        ("latency-p99-at-most=2s", true, 4, "undecided"),
        ("throughput-at-least=1000", false, 1, "expected operations per second at least 1000"),
        ("data-loss-at-most=0", true, 0, "pass"),
        ("leader-changes-at-least=1", false, 1, "found 0"),
    ] {
        let ran = with_limit("run", "raft", limit, if has_outage { &["--set", OUTAGE] } else { &[] });
        assert!(ran.code == code && ran.out.contains(says), "{limit}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn a_limit_can_have_a_metric_of_the_family() {
    let join = ["--set", r#"faults=["join n4 at 1s"]"#, "--set", "duration=2s"];
    let codes = ["moved-at-most=40%", "moved-at-most=10%"].map(|it| with_limit("run", "hash-ring", it, &join).code);
    assert_eq!(codes, [0, 1]);

    let ran = with_limit("run", "hash-ring", "moved-at-most=40%", &[]);
    assert!(ran.code == 5 && ran.out.contains("has nothing to measure"), "{}", ran.out);
}

#[test]
fn a_sweep_keeps_a_limit_and_a_swarm_refuses_it() {
    let seeds = ["--set", OUTAGE, "--seeds", "0..3"];
    assert_eq!(with_limit("sweep", "raft", "availability-at-least=99%", &seeds).code, 1);

    let ran = splitbrain(&["run", &file("gated-swarm", GATED), "--set", OUTAGE, "--swarm"]);
    assert!(ran.code == 2 && ran.err.contains("availability-at-least"), "{}", ran.err);

    for (command, more) in [("run", "--swarm"), ("hunt", "--quiet")] {
        let ran = with_limit(command, "raft", "latency-p99-at-most=1ms", &[more]);
        assert!(ran.code == 2 && ran.err.contains("a plain `sweep`"), "{}{}", ran.out, ran.err);
    }
}

#[test]
fn a_chart_refuses_a_limit_that_it_cannot_judge() {
    let path = file("gated-chart", GATED);
    for metric in ["availability", "messages"] {
        let line =
            format!("chart {path} --set duration=1s --vary loss=0,0.1 --measure {metric} --seeds 0..1 --scale 1");
        let refused = in_folder(&folder("gated-charts"), &line);
        let advice = "--set expect.availability-at-least=null";
        assert!(refused.code == 2 && refused.err.contains(advice), "{}", refused.err);

        let ran = in_folder(&folder("gated-charts"), &format!("{line} {advice}"));
        assert_eq!(ran.code, 0, "{}", ran.err);
    }
}

#[test]
fn a_fault_within_the_warm_up_is_named() {
    let [early, late] = ["2s", "6s"].map(|at| {
        let faults = format!(r#"faults=["crash all at {at} for 1s"]"#);
        splitbrain(&["run", "raft/like-etcd", "--set", "duration=10s", "--set", &faults]).err
    });
    assert!(early.contains("a fault at 2s is within the warm-up of 5s") && late.is_empty(), "{early}{late}");
}

#[test]
fn a_limit_that_cannot_be_judged_is_refused() {
    for (limit, more, why) in [
        ("availabilty-at-least=99%", &[][..], "did you mean `availability`?"),
        ("availability-at-least=99", &[], "expected a share from 0 to 1"),
        ("availability-at-most=100%", &[], "is met by every run"),
        ("latency-p999-at-most=1s", &[], "expected a whole percentile from 1 to 100"),
        ("latency-p99-at-most=100", &[], "expected a time"),
        ("availability-at-least=99%", &["--set", "clients=2"], "needs an open load"),
    ] {
        let ran = with_limit("run", "raft", limit, more);
        assert!(ran.code == 2 && ran.err.contains(why), "{limit}: {}", ran.err);
    }
}

fn chart(line: &str) -> Ran {
    in_folder(&folder("gates"), &format!("chart raft --set nodes=3 --set duration=2s --scale 1 --quiet {line}"))
}

#[test]
fn the_target_of_a_chart_is_kept_missed_or_undecided() {
    for (line, code, outcome) in [
        ("--vary crashed=0,1 --at-least 90% --seeds 0..30", 0, "kept"),
        ("--vary crashed=0,2 --at-least 90% --seeds 0..30", 1, "missed"),
        ("--vary crashed=0 --at-least 99.999% --seeds 0..30", 4, "undecided"),
        ("--vary crashed=0 --at-least 50% --seeds 0..2", 4, "undecided"),
        ("--vary crashed=2 --measure latency-p99 --at-most 2s --seeds 0..30", 4, "undecided"),
    ] {
        let ran = chart(&format!("{line} --check --json"));
        assert_eq!((ran.code, &ran.json()["targets"][0]["outcome"]), (code, &json!(outcome)), "{line}: {}", ran.out);
    }

    assert_eq!(chart("--vary crashed=2 --at-least 90% --seeds 0..2").code, 0);
    assert!(chart("--vary crashed=2 --check").err.contains("has no target"));
}

#[test]
fn a_slow_election_is_drawn_and_is_a_violation() {
    let settings = r#"--set nodes=5 --set latency=7ms..8ms --set heartbeat=75ms --set duration=20s"#;
    let crash = r#"--set faults=[{"crash":{"at":"5s","target":"leader"}}]"#;
    let question = "--distribution --measure leaderless --vary election_timeout=150ms..151ms --seeds 0..20";

    let line = format!("chart raft {settings} {crash} --scale 1 --quiet {question}");
    let here = folder("slow-election");
    let ran = in_folder(&here, &line);
    assert!(ran.code == 1 && here.join("output/charts/raft.svg").exists(), "{}{}", ran.out, ran.err);

    let sweep = format!("sweep raft {settings} {crash} --set election_timeout=150ms..151ms --seeds 0..20");
    assert!(in_folder(&folder("slow-election"), &sweep).out.contains("violated"));
}

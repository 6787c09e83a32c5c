//! Further questions like those in `questions`, from the practice of operators.

use crate::questions::{ask, near};
use serde_json::json;

#[test]
fn reads_of_dynamo_are_stale_unless_its_quorums_intersect() {
    for metric in ["stale-reads", "stale-after-write"] {
        let options = "dynamo --set config.sloppy=false --set loss=0.2 --set writes=1 --vary reads=1,3 --seeds 0..3";
        let (found, _) = ask("stale", &[], &format!("{options} --measure {metric}"));
        assert!(found[0] > 0.02 && found[1] == 0.0, "{metric}: {found:?}");
    }
}

#[test]
fn a_rolling_restart_that_overlaps_itself_has_a_chart_with_its_period() {
    // The majority is gone from 4 s on, which leaves 2 s of the 18, and hundreds of writes with an unknown outcome.
    let faults = json!([{ "crash": { "every": "2s", "target": "next", "for": "5s" } }]);
    let scenario = json!({ "protocol": "raft", "nodes": 3, "faults": faults, "run": { "for": "20s" } });
    let (found, ran) = ask("rolling", &[("s.json", scenario)], "s.json --measure availability --seeds 0..4");
    near(&found, &[2.0 / 18.0], 0.01);
    assert!(ran.out.contains("crash next every 2s for 5s"), "{}", ran.out);
}

#[test]
fn late_answers_of_a_deposed_leader_keep_no_requests_from_its_successor() {
    // In this seed, another node leads from 4.7 s on, while the slow one works through its backlog until after 6 s.
    let faults = json!([{ "slow": { "at": "2s", "target": "leader", "takes": "50ms" } }]);
    let scenario = json!({ "protocol": "raft", "nodes": 3, "faults": faults, "workload": { "warm_up": "5500ms" } });
    near(&ask("backlog", &[("s.json", scenario)], "s.json --measure availability --seed 0").0, &[1.0], 0.0);
}

#[test]
fn a_chart_says_if_its_axis_is_not_the_cause_of_its_values() {
    let faults = json!([{ "crash": { "at": "2s", "target": "n2", "for": "1s" } }]);
    let ring = json!({
        "protocol": "hash-ring", "nodes": 5, "config": { "evict_after": "1s" }, "faults": faults,
        "run": { "for": "5s" }, "workload": { "mix": { "survey": 3, "leave": 1, "join": 1 } },
    });
    let options = "s.json --vary faults.0.crash.for=200ms,2s --measure moved --seeds 0..3";
    let (_, ran) = ask("idle-axis", &[("s.json", ring)], options);
    assert!(ran.out.contains("figure depend on the duration") && ran.out.contains("evict_after: 1s"), "{}", ran.out);
}

#[test]
fn a_distribution_has_a_band_if_it_has_enough_runs() {
    let here = crate::folder("question-band");
    for (seeds, has_band) in [("0..30", true), ("0..3", false)] {
        crate::charting::in_folder(&here, &format!("chart raft --distribution --scale 1 --seeds {seeds}"));
        let picture = std::fs::read_to_string(here.join("output/charts/raft.svg")).unwrap();
        assert_eq!([picture.contains("<polygon"), picture.contains("99.9 % intervals")], [has_band; 2]);
    }
}

#[test]
fn an_eviction_moves_the_keys_of_the_crashed_node() {
    let crash = r#"--set evict_after=1s --set faults=[{"crash":{"at":"1s","target":"n2"}}] --set run.for=4s"#;
    let options = format!("hash-ring {crash} --vary config.weights.n2=1,4 --measure moved --seeds 0..8");
    near(&ask("eviction", &[], &options).0, &[1.0 / 5.0, 4.0 / 8.0], 0.04);
}

#[test]
fn a_heat_map_shows_the_intervals_of_its_uncertain_fields() {
    let (_, ran) = ask("noisy-heat", &[], "raft --heat --vary nodes=3,5 --vary down=0,0.6");
    let path = crate::scratch::of_test().join("question-noisy-heat/output/charts/it.svg");
    for text in [ran.out, std::fs::read_to_string(path).unwrap()] {
        assert_eq!(["(4–71 %)", "(1–67 %)", "100 %)"].map(|part| text.matches(part).count()), [1, 1, 0], "{text}");
    }
}

#[test]
fn the_worst_of_a_few_runs_is_a_lower_bound() {
    let (_, ran) = ask("worst", &[], "two-phase-commit --set loss=0.1 --set run.for=1s --measure in-doubt");
    assert!(ran.out.contains("≥ ") && ran.out.contains("up to 22.4 % of runs are worse"), "{}", ran.out);
}

#[test]
fn an_endless_recovery_does_not_stop_a_chart_of_its_requests() {
    let (found, ran) = ask("endless", &[], "raft --vary bandwidth=1kB/s,1MB/s --set run.events=200000 --seed 18");
    assert!(found == [0.0, 1.0] && !ran.out.contains("nothing fails"), "{}", ran.out);
}

#[test]
fn loss_moves_keys_only_through_false_evictions() {
    let options = "hash-ring --set evict_after=500ms --set run.for=3s --vary loss=0,0.9 --measure moved --seeds 0..8";
    near(&ask("false-evictions", &[], options).0, &[0.0, 0.2, 0.0, 0.2], 0.03);
}

#[test]
fn a_follower_catches_up_in_every_run_of_a_recovery() {
    // It lacks 180 entries, and gets one in each round trip of 11 ms. By default, it would stay down in these seeds.
    let crash = r#"--set rate=20 --set batch=1 --set faults=[{"crash":{"at":"1s","target":"follower"}}]"#;
    near(&ask("catch-up", &[], &format!("raft {crash} --measure recovery --seeds 17..20")).0, &[1980.0], 150.0);
}

#[test]
fn a_livelock_is_not_called_slow() {
    let (_, ran) = ask("livelock", &[], "paxos --set patience=20ms --vary latency=1ms,40ms --seeds 0..2");
    assert!(ran.out.contains("its own timeouts stop all progress") && !ran.out.contains("not down"), "{}", ran.out);
}

#[test]
fn a_percentile_of_failed_requests_is_not_shown_as_their_latency() {
    let says_so = |crashed: &str| {
        let (_, ran) = ask("arrow", &[], &format!("raft --vary crashed={crashed} --measure latency-p90 --seeds 0..2"));
        ran.out.contains("over 10 % of the requests fail or time out")
    };
    assert!(says_so("0,2") && !says_so("0,1"));
}

#[test]
fn a_cluster_that_has_stopped_has_no_cost_per_operation() {
    let options = "chart paxos --vary crashed=0,2 --measure messages --seeds 0..3 --scale 1 -v";
    let ran = crate::charting::in_folder(&crate::folder("question-stopped"), options);
    assert!(ran.out.contains("3 of 6 runs had nothing") && ran.out.contains("measured from 0s"), "{}", ran.out);
}

#[test]
fn thirty_seeds_find_the_rare_loss_of_a_majority() {
    // At least four of seven nodes are down with these probabilities. One seed stands for 3.3 % of all cases.
    let (found, ran) = ask("rare-majority", &[], "raft --set nodes=7 --vary down=0.2,0.3,0.5,1");
    assert!(ran.out.contains("faults: crash random nodes at 1s ·"), "{}", ran.out);
    near(&found, &[1.0 - 0.0333, 1.0 - 0.1260, 0.5, 0.0], 1.0 / 60.0);
}

#[test]
fn an_undecided_run_stops_a_chart_without_an_alarm() {
    let here = crate::folder("question-undecided");
    for options in
        ["--vary nodes=3", "--timeline", "--vary nodes=3 --results a --shard 1/2", "--vary nodes=3 --results b"]
    {
        let ran = crate::charting::in_folder(&here, &format!("chart raft --set run.events=500 --quiet {options}"));
        assert_eq!(ran.code, 4, "{options}: {}{}", ran.out, ran.err);
        assert!((ran.out + &ran.err).contains("given up after 500 events"), "{options}");
    }
}

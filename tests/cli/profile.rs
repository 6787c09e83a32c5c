//! `profile`, in an empty folder.

use crate::charting::in_folder;
use crate::folder;
use serde_json::Value;
use std::fs::read_to_string;

/// Returns the limits of a scenario under a kind of fault.
fn limits<'v>(found: &'v Value, scenario: &str, fault: &str) -> &'v Value {
    let mut rows = found["limits"].as_array().unwrap().iter();
    rows.find(|row| row["scenario"] == scenario && row["fault"] == fault).unwrap()
}

/// Runs a command of a profile. Its arguments have no spaces, so its quotes can be dropped.
fn repeat(folder: &std::path::Path, command: &str) -> crate::Ran {
    in_folder(folder, &format!("{} --json", command.strip_prefix("splitbrain ").unwrap().replace('\'', "")))
}

#[test]
#[ignore = "slow: `.ci/run slow` runs it"]
fn a_profile_finds_the_limits_that_theory_predicts() {
    let here = folder("profile-limits");
    let ran = in_folder(
        &here,
        "profile raft two-phase-commit three-phase-commit --set nodes=5 --seeds 0..4 --scale 1 --json",
    );
    assert_eq!(ran.code, 1, "three-phase commit is unsafe under partitions: {}", ran.err);
    let found = ran.json();
    assert_eq!(limits(&found, "raft", "crashes")["stops_serving"], 3);
    assert_eq!(limits(&found, "two-phase-commit", "crashes")["stops_serving"], 1);
    assert_eq!(limits(&found, "raft", "partitions")["stops_serving"], Value::Null);
    // With syncs of 100 ms, every request is still answered before its timeout.
    assert!(limits(&found, "raft", "slow-disks")["stops_serving"].as_u64() > Some(100), "{found:#}");

    let may_split = |row: &Value| row["scenario"].as_str().unwrap().starts_with("three-phase-commit");
    let is_safe = |row: &Value| may_split(row) || row["stops_being_safe"].is_null();
    assert!(found["limits"].as_array().unwrap().iter().all(is_safe), "{found:#}");
    let split = limits(&found, "three-phase-commit", "partitions");
    let again = repeat(&here, split["repeat"].as_str().expect("a partition makes three-phase commit unsafe"));
    assert!(again.code == 1 && again.out.contains(split["violates"].as_str().unwrap()), "{}", again.out);
}

#[test]
#[cfg_attr(debug_assertions, ignore = "takes minutes in a debug build")]
fn the_command_of_a_point_repeats_its_worst_run() {
    let here = folder("profile-worst");
    let ran = in_folder(&here, "profile redis-cache --seeds 0..4 --scale 1");
    assert!(ran.code == 0 && ran.out.contains("(loses writes)"), "{}{}", ran.out, ran.err);

    let csv = read_to_string(here.join("output/profile/profile.csv")).unwrap();
    let (mut outages, mut losses) = (0, 0);
    for line in csv.lines().filter(|line| line.contains(",partitions,") || line.contains(",crashes,")) {
        let cells: Vec<&str> = line.splitn(12, ',').collect();
        let (worst, command) =
            (cells[9].parse::<f64>().unwrap_or(0.0), cells[11].trim_matches('"').replace("\"\"", "\""));
        if cells[3] == "availability" {
            // The faults and the measurement last 8 s. An outage can begin earlier by one operation of up to 20 ms.
            let down = repeat(&here, &command).json()["clients"]["downtime_ns"].as_f64().unwrap();
            let earlier = down - (1.0 - worst) * 8e9;
            assert!((-1e3..20e6).contains(&earlier) && worst <= cells[5].parse().unwrap(), "{line}: {down}");
            outages += usize::from(down > 0.0);
        } else if cells[3] == "data-loss" && worst > 0.0 {
            assert_eq!(repeat(&here, &command).json()["counted"]["acknowledged writes lost"].as_f64(), Some(worst));
            losses += 1;
        }
    }
    assert!(outages > 0 && losses > 0, "{csv}");
}

#[test]
fn a_profile_is_the_same_on_any_number_of_threads_and_replaces_faults_and_expectations() {
    let here = folder("profile-threads");
    let page = |jobs: u32| {
        let line =
            format!("profile raft/leader-crash --set plan=swarm --set run.for=6s --seeds 0..2 --scale 1 --jobs {jobs}");
        let ran = in_folder(&here, &line);
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
        read_to_string(here.join("output/profile/profile.html")).unwrap()
    };
    let first = page(1);
    assert!(first == page(3) && first.contains("too few seeds") && first.contains("--set plan=null"));
}

#[test]
fn a_protocol_that_is_unsafe_without_faults_fails_its_profile() {
    let here = folder("profile-unsafe");
    let ran = in_folder(&here, r#"profile raft --set config.bugs=["vote-not-persisted"] --seeds 0..2 --scale 1"#);
    assert!(
        ran.code == 1 && ran.out.contains("at 0 % (durable-before-send)") && !ran.out.contains("unknown at"),
        "{}",
        ran.out
    );

    let schedule = r#"{ "about": "x", "protocol": "raft", "nodes": 3, "schedule": ["fire n1 election"] }"#;
    std::fs::write(here.join("schedule.json"), schedule).unwrap();
    for (line, message) in
        [("profile schedule.json", "is a schedule"), ("profile raft raft", "listed twice"), ("profile rafd", "raft")]
    {
        let ran = in_folder(&here, line);
        assert!(ran.code == 2 && ran.err.contains(message), "{line}: {}", ran.err);
    }
}

//! A failure that a folder has stays there, whatever is recorded next to it.

use crate::{expect_in, folder};
use std::fs;
use std::path::Path;

const CLUSTER: &str = "protocol: raft\nnodes: 3\nduration: 2s\ndisk: { sync: 5ms }\n";

fn names(folder: &Path) -> Vec<String> {
    let mut names =
        Vec::from_iter(fs::read_dir(folder).unwrap().map(|it| it.unwrap().file_name().into_string().unwrap()));
    names.sort();
    names
}

#[test]
fn a_second_failure_of_the_same_name_gets_a_file_of_its_own() {
    let root = folder("same name");
    fs::write(root.join("cluster.yaml"), CLUSTER).unwrap();
    let sweep = "sweep cluster.yaml --seeds 0..1 --failures known --bug";
    expect_in(&root, &format!("{sweep} vote-not-persisted"), 1, "known/cluster-durable-before-send-0.json");
    let first = root.join("known/cluster-durable-before-send-0.json");
    let recorded = fs::read(&first).unwrap();

    let report =
        expect_in(&root, &format!("{sweep} append-not-synced"), 1, "new        known/cluster-durable-before-send-0-2");
    assert!(!report.contains("ongoing"), "{report}");
    assert_eq!(fs::read(&first).unwrap(), recorded);
    assert_eq!(
        names(&root.join("known")),
        ["cluster-durable-before-send-0-2.json", "cluster-durable-before-send-0.json"]
    );
}

#[test]
fn a_shorter_run_replaces_only_the_file_of_its_own_sweep() {
    let root = folder("shorter run");
    fs::write(root.join("cluster.yaml"), CLUSTER).unwrap();
    let sweep = "sweep cluster.yaml --failures known --bug";
    expect_in(&root, &format!("{sweep} vote-not-persisted --seeds 0..1"), 1, "new        known/");
    let recorded = fs::read(root.join("known/cluster-durable-before-send-0.json")).unwrap();

    for bug in ["append-not-synced", "vote-not-persisted"] {
        expect_in(&root, &format!("{sweep} {bug} --seeds 0..40"), 1, "");
        assert_eq!(fs::read(root.join("known/cluster-durable-before-send-0.json")).unwrap(), recorded);
        assert_eq!(names(&root.join("known")).len(), 2, "{:?}", names(&root.join("known")));
    }
}

#[test]
fn the_longest_name_of_a_scenario_leaves_room_for_its_failure() {
    let (root, name) = (folder("long"), format!("{}.yaml", "é".repeat(125)));
    fs::write(root.join(&name), CLUSTER).unwrap();
    expect_in(&root, &format!("sweep {name} --seeds 0..1 --failures known --bug vote-not-persisted"), 1, "new  ");
    expect_in(&root, "replay known", 1, "still fails");
}

#[test]
fn scenarios_with_one_name_are_different_cases_of_junit() {
    let root = folder("junit names");
    for region in ["east", "west"] {
        fs::create_dir(root.join(region)).unwrap();
        fs::write(root.join(region).join("failover.yaml"), CLUSTER).unwrap();
    }
    expect_in(&root, "sweep east west --seeds 0..1 --junit report.xml", 0, "");
    let report = fs::read_to_string(root.join("report.xml")).unwrap();
    assert!(
        report.contains(r#"name="east/failover.yaml""#) && report.contains(r#"name="west/failover.yaml""#),
        "{report}"
    );
}

//! The examples in `examples/projects`, as `new` writes them.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::expect_in;
use super::folder;
use super::servers::Project;

fn new(test: &str, name: &str) -> Project {
    let folder = folder(&format!("project-{test}"));
    expect_in(&folder, &format!("new {name}"), 0, "hunt scenario.json");
    Project(folder.join(name))
}

#[test]
fn new_writes_all_files_and_replaces_none() {
    for name in ["etcd-watch", "nats", "postgres", "shop", "valkey-cluster", "zookeeper"] {
        let Project(written) = new("new", name);
        for entry in std::fs::read_dir(format!("examples/projects/{name}")).unwrap().map(Result::unwrap) {
            assert_eq!(std::fs::read(written.join(entry.file_name())).ok(), std::fs::read(entry.path()).ok());
        }
        expect_in(written.parent().unwrap(), &format!("new {name}"), 2, "already exists");
    }
}

#[test]
#[ignore = "needs PostgreSQL and psycopg"]
fn repeatable_read_of_postgres_has_write_skew() {
    let project = new("skew", "postgres");
    let report = project.expect("hunt scenario.json --seeds 0..3 --out small.json", 1, "G2-item");
    let size = report.lines().find(|line| line.starts_with("now")).unwrap();
    assert!(size.contains(" 2 operations") || size.contains(" 3 operations"), "{report}");

    project.expect("run small.json --set expect={} --set config.isolation=snapshot-isolation", 0, "verdict    pass");
    project.expect("hunt scenario.json --seeds 0..3 --set config.environment.LEVEL=serializable", 0, "verdict    pass");
}

#[test]
#[ignore = "needs PostgreSQL, Redis, their clients and the SDK of Antithesis"]
fn the_shop_charges_twice_until_it_is_repaired() {
    let project = new("shop", "shop");
    project.expect("hunt scenario.json --no-shrink", 1, "an order is charged once");

    // Whether a drawn fault interrupts an order depends on the host. This outage in the first run always does.
    let outage = r#"--set faults=[{"crash":{"at":"5s","target":"database","for":"2s"}}]"#;
    let repaired = format!("hunt scenario.json --seeds 0..8 --set config.environment.REPAIRED=yes {outage}");
    project.expect(&repaired, 0, "verdict    pass");
}

#[test]
#[ignore = "needs etcd"]
fn watches_and_leases_of_etcd_hold_without_faults() {
    let project = new("etcd", "etcd-watch");
    project.expect("run snapshot.json --set faults=[] --set run.for=5s", 0, "verdict    pass");
    project.expect("run leases.json --set faults=[] --set run.for=5s", 0, "verdict    pass");
}

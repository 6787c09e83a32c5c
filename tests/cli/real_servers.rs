//! The scenarios in `examples/servers`, with etcd and Redis from `PATH`.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::expect_in;
use super::folder;

#[track_caller]
fn expect(name: &str, command: &str, code: i32, part: &str) -> String {
    expect_in(&folder(name), &format!("{command} --verbose"), code, part)
}

/// Returns the number after some words of a report.
fn number_after(text: &str, words: &str) -> u64 {
    let rest = text.split_once(words).unwrap_or_else(|| panic!("no `{words}` in {text}")).1;
    rest.split_whitespace().next().unwrap().parse().unwrap()
}

#[test]
#[ignore = "needs etcd"]
fn etcd_is_linearizable_and_repeats() {
    let folder = folder("etcd");
    expect_in(&folder, "new etcd --out etcd.json", 0, "written");
    expect_in(&folder, "sweep etcd.json --seeds 0..2 -v", 0, "run twice: the same each time");
    expect_in(&folder, "hunt etcd.json --seeds 0..4", 0, "verdict    pass");
    expect_in(&folder, "hunt etcd.json --seeds 0..3 --set nodes=5", 0, "verdict    pass");
}

#[test]
#[ignore = "needs etcd"]
fn a_stale_read_of_etcd_shrinks_to_a_few_faults_and_operations() {
    let report = expect("etcd-stale", "shrink etcd-stale-read", 0, "violated linearizable");
    let size = report.lines().find(|line| line.starts_with("now")).unwrap();
    let operations = size.split(", ").nth(3).unwrap();
    assert!(number_after(size, "nodes,") <= 2 && number_after(operations, "") <= 5, "{report}");
}

#[test]
#[ignore = "needs etcd"]
fn etcd_without_syncs_survives_only_killed_processes() {
    expect("etcd-no-fsync", "run etcd-no-fsync", 1, "verdict    violated");
    let kill = r#"faults=[{"kill":{"at":"5s","target":"all","for":"1s"}}]"#;
    expect("etcd-no-fsync", &format!("run etcd-no-fsync --seeds 0..3 --set {kill}"), 0, "verdict    pass");
}

#[test]
#[ignore = "needs Redis"]
fn a_failover_of_redis_loses_acknowledged_writes() {
    let report = expect("redis-sentinel", "run redis-sentinel", 0, "as expected: writes-survive");
    assert!(report.contains("both runs are the same") && number_after(&report, "writes lost:") > 20, "{report}");
    expect("redis-sentinel", "run redis-sentinel --set faults=[] --set expect={}", 0, "writes lost: 0");
}

#[test]
#[ignore = "needs Redis"]
fn redis_loses_as_much_as_its_syncs_allow() {
    expect("redis-syncs", "sweep redis-always --seeds 0..5", 0, "run twice: the same each time");
    expect("redis-syncs", "sweep redis-everysec --seeds 0..5", 0, "run twice: the same each time");
    expect("redis-syncs", "run redis-everysec --seeds 0..5 --set config.may_lose=100ms", 1, "writes-survive");

    // On ext4, its log can end in zeros.
    let on_ext4 = "run redis-everysec --seeds 0..8 --set config.file_system=ext4";
    let report = expect("redis-syncs", on_ext4, 1, "Bad file format");
    assert!(report.contains("incr.aof, which has zeros"), "{report}");
    assert!(report.contains("it fails on ext4, posix; the same seed does not on xfs"), "{report}");
}

#[test]
#[ignore = "needs etcd and namespaces"]
fn a_finding_in_etcd_repeats_and_names_the_functions_of_go() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("benches/known-bugs/found");
    expect_in(&folder, "run etcd-first-start.json -v", 0, "kill after rename etcd/member/wal in wal.(*WAL).renameWAL");
}

#[test]
#[ignore = "needs etcd"]
fn only_the_job_files_of_servers_prepare_their_machines() {
    let emit = |scenario: &str, kind: &str| expect("emit", &format!("hunt {scenario} --shards 2 --emit {kind}"), 0, "");
    assert!(emit("etcd", "kubernetes").contains("privileged: true"));
    assert!(!emit("raft", "kubernetes").contains("privileged"));

    // Both the shards and the merge run nodes.
    for step in ["sysctl kernel.apparmor_restrict_unprivileged_userns=0\n", "programs=(etcd)\n"] {
        assert_eq!(emit("etcd", "github").matches(step).count(), 2, "{step}");
        assert!(!emit("raft", "github").contains(step), "{step}");
    }
}

//! The charts about Redis.

use super::{experiment, findings, measured};
use splitbrain_experiment::{Direction, Experiment, Law, drawn};

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_partition_loses_what_the_old_master_has_accepted() {
    let kept = |one: &Experiment| findings(one).iter().map(|finding| finding.kept).collect::<Vec<_>>();
    assert_eq!(kept(&experiment("partition-length", "0..30", |_| ())), [true, true]);
    let unlimited = experiment("partition-length", "0..30", |file| file.laws[1].series = vec!["default".to_owned()]);
    assert_eq!(kept(&unlimited), [true, false]);
}

/// A write survives if more replicas have confirmed it than have crashed.
#[test]
#[cfg_attr(debug_assertions, ignore = "takes minutes in a debug build")]
fn one_more_replica_must_confirm_than_crashes() {
    let kept = |one: &Experiment| findings(one).iter().map(|finding| finding.kept).collect::<Vec<_>>();
    assert_eq!(kept(&experiment("wait-and-crashes", "0..1", |_| ())), [true; 3]);
    let too_few = experiment("wait-and-crashes", "0..1", |file| {
        file.laws[2].law = Law::Cliff { place: 2.0, direction: Some(Direction::Falls) }
    });
    assert_eq!(kept(&too_few), [true, true, false]);
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn clients_wait_until_the_sentinels_miss_the_master() {
    assert!(findings(&experiment("sentinel-failover", "0..20", |_| ()))[0].kept);
    let wrong = experiment("sentinel-failover", "0..20", |file| file.laws[0].law = Law::Proportional { factor: 1.5 });
    assert!(!findings(&wrong)[0].kept, "half as long again is also right");
}

/// Without leases, every request that misses a value reads the database.
#[test]
fn leases_prevent_a_stampede() {
    let experiment = experiment("cache-stampede", "0..2", |_| ());
    let found = drawn(&experiment, &measured(&experiment));
    let with_most_clients = |series| {
        let last = found.iter().rfind(|number| number.series == series).expect("the series has points");
        last.estimate.expect("it is measured").value
    };
    let (with, without) = (with_most_clients(0), with_most_clients(1));
    assert!(without > with * 5.0, "{without} reads without leases, {with} with them");
}

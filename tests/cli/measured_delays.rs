//! Latencies and syncs as percentiles and histograms.

use crate::{Ran, file, splitbrain};

const HISTOGRAM: &str = r#"# HELP wal_fsync_duration_seconds The latency of fsync.
# TYPE wal_fsync_duration_seconds histogram
wal_fsync_duration_seconds_bucket{job="a,\"b\"",le="0.001"} 0
wal_fsync_duration_seconds_bucket{job="a,\"b\"",le="0.002"} 500000
wal_fsync_duration_seconds_bucket{job="a,\"b\"",le="0.004"} 800000
wal_fsync_duration_seconds_bucket{job="a,\"b\"",le="0.008"} 1e+06
wal_fsync_duration_seconds_bucket{job="a,\"b\"",le="+Inf"} 1e+06
wal_fsync_duration_seconds_sum{job="a,\"b\""} 2850.5
wal_fsync_duration_seconds_count{job="a,\"b\""} 1e+06
"#;

/// Runs one node, whose requests take one sync and two messages.
fn run(name: &str, keys: &str) -> Ran {
    let text = format!("protocol: raft\nnodes: 1\nworkload: {{ clients: 1, mix: {{ put: 1 }}, think: 1ms }}\n{keys}\n");
    splitbrain(&["run", &file(&format!("measured-{name}"), text), "--json"])
}

fn with_histogram(name: &str, text: &str) -> Ran {
    let lines = String::from_iter(text.lines().map(|line| format!("    {line}\n")));
    run(name, &format!("latency: 0s\ndisk:\n  sync: |\n{lines}"))
}

#[track_caller]
fn assert_percentiles(ran: &Ran, expected: &[(&str, f64)]) {
    assert_eq!(ran.code, 0, "{}", ran.err);
    for (name, milliseconds) in expected {
        let found = ran.json()["clients"]["latency_ns"][name].as_f64().unwrap() / 1e6;
        assert!((found / milliseconds - 1.0).abs() < 0.12, "{name}: {found}, not {milliseconds}");
    }
}

#[test]
fn syncs_have_the_percentiles_that_are_given() {
    let ran = run("percentiles", "latency: 0s\ndisk: { sync: { p50: 1ms, p90: 2ms, p99.9: 40ms, max: 50ms } }");
    assert_percentiles(&ran, &[("p50", 1.0), ("p90", 2.0)]);

    let ran = run("capped", "latency: 0s\ndisk: { sync: { p50: 1ms, p90: 2ms, max: 2ms } }");
    assert_percentiles(&ran, &[("p99", 2.0)]);
}

#[test]
fn syncs_have_the_quantiles_of_their_histogram() {
    assert_percentiles(&with_histogram("histogram", HISTOGRAM), &[("p50", 2.0), ("p90", 6.0), ("p99", 7.8)]);

    for name in ["peer_round_trip_time", "peer_roundtrip", "rtt"] {
        let of_round_trips = HISTOGRAM.replace("wal_fsync_duration", name);
        assert!(with_histogram("round-trips", &of_round_trips).err.contains("would lose the tail"));
    }

    let with_exemplar = HISTOGRAM.replace("} 800000", r#"} 800000 # {trace_id="a"} 0.003"#);
    assert_percentiles(&with_histogram("exemplar", &with_exemplar), &[("p90", 6.0)]);
}

#[test]
fn observations_beyond_all_bounds_are_named() {
    let ran = with_histogram("tail", &HISTOGRAM.replace("0.008\"} 1e+06", "0.008\"} 900000"));
    assert!(ran.err.contains("100000 of 1000000 observations exceed all bounds, and count as 8ms"), "{}", ran.err);
    assert_eq!(with_histogram("no-tail", HISTOGRAM).err, "");
}

#[test]
fn no_time_lies_beyond_the_given_ones() {
    let times = |name: &str, sync: &str| {
        let keys = format!("latency: 0s\nduration: 200s\ndisk: {{ sync: {{ {sync} }} }}");
        let text =
            format!("protocol: raft\nnodes: 1\nworkload: {{ clients: 1, warm_up: 1s, mix: {{ put: 1 }} }}\n{keys}");
        let ran = splitbrain(&["run", &file(name, text), "--json", "--set", "think=1ms"]).json();
        ["p50", "max"].map(|key| ran["clients"]["latency_ns"][key].as_u64().unwrap() / 1000)
    };
    let [median, longest] = times("without-max", "p90: 1ms, p99: 10ms");
    assert_eq!((median, longest), (1000, 10_000));

    // The slope of the percentiles alone would end at about 110 ms.
    let [_, longest] = times("with-max", "p50: 1ms, p99: 10ms, max: 4s");
    assert!((200_000..=4_000_000).contains(&longest), "{longest}");
}

#[test]
fn the_maximum_of_micrometer_is_no_second_histogram() {
    let gauge = "wal_fsync_duration_seconds_max{job=\"a\"} 0.007\n";
    assert_percentiles(&with_histogram("micrometer", &format!("{HISTOGRAM}{gauge}")), &[("p90", 6.0)]);
}

#[test]
fn a_damaged_histogram_is_refused_with_its_line() {
    let without = |part: &str| String::from_iter(HISTOGRAM.split_inclusive('\n').filter(|line| !line.contains(part)));
    for (text, why) in [
        (without("+Inf"), "it ends too early"),
        (HISTOGRAM.replace("} 800000", "} 400000"), "line 5: found the count 400000, expected at least 500000"),
        (HISTOGRAM.replace("0.004", "0.002"), "line 5: found the bound 0.002 twice"),
        (HISTOGRAM.replace("} 500000", "} 5OOOOO"), "line 4: found `wal_fsync"),
        (HISTOGRAM.replace("} 500000", "} NaN"), "line 4: found `wal_fsync"),
        (HISTOGRAM.replacen("job=", "peer=", 1), "line 4: found a second histogram"),
        (HISTOGRAM.replace("Inf\"} 1e+06", "Inf\"} 2e+06"), "expected that of `_count`"),
        (HISTOGRAM.replace("_seconds", ""), "has no unit"),
        ("a_seconds_bucket{le=\"1\"} 0\na_seconds_bucket{le=\"+Inf\"} 0".to_owned(), "expected at least one"),
    ] {
        let ran = with_histogram("damaged", &text);
        assert!(ran.code == 2 && ran.err.contains("`disk.sync.histogram`") && ran.err.contains(why), "{}", ran.err);
    }
}

#[test]
fn impossible_percentiles_are_refused() {
    for (latency, why) in [
        ("{ p99: 5ms }", "expected at least two"),
        ("{ p50: 5ms, p99: 2ms }", "`p99` is 2ms, expected at least `p50`, 5ms"),
        (r#"{ "50%": 1ms, "99%": 5ms }"#, "or one such as `p50`"),
        ("{ p50: 5ms, median: 5ms }", "the same percentile"),
        ("{ p50: 1ms, p99: 5ms, mean: 2ms }", "unknown key `mean`"),
        ("{ p50: 1ms, p99: 5ms, max: 2ms }", "`max` is 2ms"),
    ] {
        let ran = run("impossible", &format!("latency: {latency}"));
        assert!(ran.code == 2 && ran.err.contains(why), "{latency}: {}", ran.err);
    }
}

#[test]
fn a_fault_takes_the_delays_of_the_network_in_each_spelling() {
    let digest = |keys: String| {
        let text = format!("protocol: raft\nnodes: 3\nduration: 2s\nfaults:\n  - {keys}\n");
        let ran = splitbrain(&["run", &file("measured-fault", text), "--json"]);
        assert_eq!(ran.code, 0, "{keys}: {}", ran.err);
        ran.json()["digest"].take()
    };

    let mut digests = Vec::new();
    for delay in ["{ p50: 20ms, p99: 80ms }", "{ p50: 30ms, p99: 80ms }", "{ uniform: [20ms, 30ms] }"] {
        let nested = digest(format!("degrade: {{ at: 1s, for: 500ms, network: {{ latency: {delay} }} }}"));
        assert_eq!(digest(format!("{{ latency: {delay}, at: 1s, for: 500ms }}")), nested);
        assert!(!digests.contains(&nested), "{delay} has no effect");
        digests.push(nested);
    }
}

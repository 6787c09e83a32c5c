//! Reports the table of a run's requests: as CSV, and its figures as text and JSON.

use crate::files::csv::Csv;
use crate::text::table::{count, number};
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, SortedSet};
use splitbrain_engine::observe::requests::{Latencies, Measurement, Request, Requests, Share};

/// The percentiles that reports show.
const PERCENTILES: [(&str, u64); 4] = [("p50", 50), ("p90", 90), ("p99", 99), ("max", 100)];

/// Formats the table, in the order of the arrivals. `zones` is `workload.zones`.
pub fn csv(requests: &Requests, zones: &[String]) -> String {
    let mut rows: Vec<&Request> = requests.rows.iter().collect();
    rows.sort_by_key(|request| request.arrival);

    let columns = ["arrival_ns", "end_ns", "outcome", "kind", "needs", "errors", "zone"];
    let count = if zones.is_empty() { columns.len() - 1 } else { columns.len() };
    let mut table = Csv::new(&columns[..count]);
    for Request { arrival, end, outcome, kind, needs, errors, zone, .. } in rows {
        let [arrival, end] = [arrival, end].map(|time| time.0.to_string());
        let zone = zone.map_or("", |entry| &zones[usize::from(entry)]);
        let fields: [&str; 7] = [&arrival, &end, outcome.word(), kind, needs.word(), &errors.to_string(), zone];
        table.row(&fields[..count]);
    }
    table.finish()
}

/// Formats a percentile of the latency.
pub(crate) fn latency(latencies: &Latencies, percent: u64) -> String {
    match latencies.percentile(percent) {
        Some(Measurement { time, is_lower_bound: false }) => time.rounded(),
        Some(Measurement { time, is_lower_bound: true }) => format!("over {}", time.rounded()),
        None => "-".to_owned(),
    }
}

/// Describes the latencies of the measured requests, if there are any.
pub(crate) fn latency_line(requests: &Requests) -> Option<String> {
    let latencies = requests.latencies();
    let percentiles = PERCENTILES.map(|(name, percent)| format!("{name} {}", latency(&latencies, percent)));
    let line = format!("latency {}", percentiles.join(", "));
    let (all, end) = (count(latencies.count(), "request"), requests.window.end.rounded());
    let measured = match requests.window.start {
        Nanos::ZERO => format!("the {all} until {end}"),
        start => format!("the {all} from {} to {end}", start.rounded()),
    };

    match latencies.unserved {
        _ if latencies.count() == 0 => None,
        0 if latencies.count() == requests.rows.len() as u64 => Some(line),
        0 => Some(format!("{line}, for {measured}")),
        some => Some(format!("{line}; {} of {measured} never succeeded", number(some))),
    }
}

/// Describes the latencies of the measured requests for each zone of `workload.zones`.
pub(crate) fn zone_lines(requests: &Requests, zones: &[String]) -> Vec<String> {
    let names: SortedSet<&String> = zones.iter().collect();
    let line = |zone: &String| Some(format!("in {zone}: {}", latency_line(&requests.clone().of_zone(zone, zones))?));
    names.into_iter().filter_map(line).collect()
}

/// Describes the availability. Clients that wait send nothing, so only an open workload has one.
pub(crate) fn availability_lines(requests: &Requests) -> Vec<String> {
    let good = requests.availability();
    if !requests.is_open || good.whole == 0 {
        return Vec::new();
    }

    let (from, until, deadline) = (requests.window.start.rounded(), requests.window.end.rounded(), requests.deadline);
    let (part, whole) = (number(good.part), number(good.whole));
    let mut lines = vec![format!(
        "available {}: {part} of the {whole} requests from {from} to {until} succeeded within {deadline}",
        percent(good)
    )];

    let kinds = by_kind(requests);
    if kinds.len() > 1 && good.part < good.whole {
        let kinds: Vec<String> = kinds.iter().map(|(kind, good)| format!("{kind} {}", percent(*good))).collect();
        lines.push(format!("by kind: {}", kinds.join(", ")));
    }
    lines
}

fn by_kind(requests: &Requests) -> Vec<(&'static str, Share)> {
    let kinds: SortedSet<&str> = requests.measured().map(|request| request.kind).collect();
    let named = kinds.into_iter().filter(|kind| !kind.is_empty());
    named.map(|kind| (kind, requests.clone().of_kind(kind).availability())).collect()
}

/// Rounds down, so that 100 % means all.
pub(crate) fn percent(Share { part, whole }: Share) -> String {
    let permille = part * 1000 / whole;
    format!("{}.{} %", permille / 10, permille % 10)
}

/// Adds the figures to the object `clients` of a report.
pub(crate) fn with_figures(mut clients: Value, requests: &Requests) -> Value {
    let latencies = requests.latencies();
    for (name, percent) in PERCENTILES {
        clients["latency_ns"][name] = json!(latencies.percentile(percent).map(|found| found.time.0));
    }

    let outage = requests.longest_outage();
    clients["longest_gap_ns"] = json!((outage.end - outage.start).0);
    clients["longest_gap_from_ns"] = json!(outage.start.0);
    clients["window_ns"] = json!({ "from": requests.window.start.0, "until": requests.window.end.0 });
    clients["deadline_ns"] = json!(requests.deadline.0);
    clients["measured_requests"] = json!(latencies.count());
    clients["without_success"] = json!(latencies.unserved);

    let (length, good) = (requests.length(), requests.availability());
    let mut downtime = requests.downtime();
    clients["unserved_ns"] = json!(downtime.0);
    if requests.is_open && good.whole > 0 {
        clients["availability"] = json!(good.part as f64 / good.whole as f64);
        downtime = Nanos((u128::from(length.0) * u128::from(good.whole - good.part) / u128::from(good.whole)) as u64);
    }

    clients["downtime_ns"] = json!(downtime.0);
    clients["measured_ns"] = json!(length.0);
    clients
}

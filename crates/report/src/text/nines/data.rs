//! The reports for programs.

use super::amounts::nines;
use super::{Layout, command};
use crate::files::csv::Csv;
use crate::files::json::ENGINE;
use serde_json::{Value, json};
use splitbrain_nines::{Durability, Interval, Method, Row, YEAR, ZoneLatency};
use std::path::PathBuf;

/// Returns all layouts under `layouts`. A single one also has its keys at the top.
pub fn json(layouts: &[Layout], written: &[PathBuf]) -> Value {
    let mut report = if let [only] = layouts { of_layout(only) } else { json!({}) };
    report["layouts"] = layouts.iter().map(of_layout).collect();
    report["engine"] = json!(ENGINE);
    report["written"] = written.iter().map(|path| path.display().to_string()).collect();
    report
}

fn of_layout(layout: &Layout) -> Value {
    let (found, file) = (&layout.nines, &layout.cluster.scenario.file);
    let Interval { value, low, high } = found.unavailability;
    let cause = |row: &Row| {
        let path = layout.path_of(row, "");
        json!({
            "cause": row.name, "probability": row.probability, "per_year": row.frequency * YEAR,
            "unavailability": row.unavailability, "textbook": row.textbook, "steady": row.is_steady,
            "margin": row.margin, "scenario": path.display().to_string(), "command": command("view", &path),
        })
    };
    let latency = |ZoneLatency { zone, median, p99 }: &ZoneLatency| {
        let [p50, p99] = [median, p99].map(|found| (!found.is_lower_bound).then_some(found.time.0));
        json!({ "zone": zone, "p50_ns": p50, "p99_ns": p99 })
    };
    json!({
        "name": layout.name, "protocol": file.protocol, "nodes": file.nodes, "seed": layout.options.seed.to_string(),
        "unavailability": value, "low": low, "high": high, "confidence": 0.95,
        "nines": (value > 0.0).then(|| nines(value)), "downtime_per_year_ns": (value * YEAR * 1e9) as u64,
        "textbook": found.textbook, "left_out": found.left_out,
        "causes": Value::from_iter(found.rows.iter().map(cause)),
        "data_loss": found.durability.as_ref().map(|durability| data_loss(layout, durability)),
        "healthy": { "requests": found.healthy.whole, "failed": found.healthy.part },
        "latency": Value::from_iter(found.latencies.iter().map(latency)),
        "rate": file.workload.rate, "deadline_ns": file.workload.deadline.0,
        "method": if found.method == Method::Direct { "direct" } else { "incidents" },
        "runs": layout.cluster.runs(), "steps": layout.cluster.steps(),
        "warnings": layout.all_warnings(), "assumptions": layout.assumptions(),
    })
}

fn data_loss(layout: &Layout, durability: &Durability) -> Value {
    let Interval { value, low, high } = durability.loss_rate.map(Durability::in_a_year);
    let causes = layout.losses().into_iter().map(
        |loss| json!({ "cause": loss.name, "per_year": loss.rate * YEAR, "scenario": loss.path.display().to_string() }),
    );
    json!({
        "probability": value, "low": low, "high": high, "per_year": durability.loss_rate.value * YEAR,
        "left_out": Durability::in_a_year(durability.left_out), "causes": Value::from_iter(causes),
        "replica_sets": durability.copies.as_ref().map(|copies| copies.sets),
    })
}

/// Returns the numbers of the chart, one in each line.
pub fn csv(layouts: &[Layout]) -> String {
    let mut table = Csv::new(["layout", "figure", "part", "value", "low", "high"]);
    for Layout { name, nines, .. } in layouts {
        let mut add = |figure: &str, part: &str, [value, low, high]: [String; 3]| {
            table.row([name.as_str(), figure, part, &value, &low, &high]);
        };
        let with_ends = |Interval { value, low, high }| [value, low, high].map(|number| format!("{number:e}"));
        let alone = |value: String| [value, String::new(), String::new()];

        add("unavailability", "", with_ends(nines.unavailability));
        add("textbook", "", alone(format!("{:e}", nines.textbook)));
        for row in &nines.rows {
            add("cause", &row.name, alone(format!("{:e}", row.unavailability)));
        }
        if let Some(durability) = &nines.durability {
            add("data_loss", "", with_ends(durability.loss_rate.map(Durability::in_a_year)));
        }
        for ZoneLatency { zone, median, p99 } in &nines.latencies {
            for (figure, found) in [("latency_p50_ms", median), ("latency_p99_ms", p99)] {
                let millis = (found.time.0 as f64 / 1e6).to_string();
                let values = if found.is_lower_bound { [String::new(), millis, String::new()] } else { alone(millis) };
                add(figure, zone.as_deref().unwrap_or_default(), values);
            }
        }
    }
    table.finish()
}

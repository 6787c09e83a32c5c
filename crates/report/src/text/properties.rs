//! The table of the properties that programs assert.

use crate::text::table::count;
use serde_json::{Value, json};
use splitbrain_core::spec::sometimes::{Property, PropertyKind, Sometimes};
use splitbrain_core::text::sheet::Sheet;

fn result(property: Property) -> &'static str {
    match property.kind {
        _ if property.failed > 0 => "failed",
        _ if !property.is_missed() => "passed",
        PropertyKind::Sometimes => "never true",
        _ => "never reached",
    }
}

/// Formats the table, with the failures first. That of a search also counts the seeds.
pub fn table(all: &Sometimes, is_search: bool) -> Vec<String> {
    let mut properties: Vec<(&str, Property)> = all.properties().collect();
    properties.sort_by_key(|(_, property)| (property.failed == 0, !property.is_missed()));

    let row = |(name, property): (&str, Property)| {
        let seeds = if property.failed > 0 { property.failed } else { property.held };
        let extent = match (is_search, seeds) {
            (true, 1..) => format!(" in {}", count(seeds, "seed")),
            (false, _) if property.is_missed() => " in this seed".to_owned(),
            _ => String::new(),
        };
        let kind = json!(property.kind).as_str().unwrap_or_default().to_owned();
        let excepted = if property.is_excepted { ", excepted" } else { "" };
        [format!("{}{extent}{excepted}", result(property)), kind, name.to_owned()]
    };
    let rows: Vec<[String; 3]> = properties.into_iter().map(row).collect();
    let [results, kinds] = [0, 1].map(|column| rows.iter().map(|row| row[column].len()).max().unwrap_or(0));
    let labels = std::iter::once("properties").chain(std::iter::repeat(""));
    labels
        .zip(rows)
        .map(|(label, [result, kind, name])| Sheet::line(label, format!("{result:<results$}  {kind:<kinds$}  {name}")))
        .collect()
}

/// Adds the key `properties` to a report, if there are any.
pub fn added_to(mut report: Value, all: &Sometimes) -> Value {
    let one = |(name, property)| {
        let (Property { kind, held, failed, is_excepted }, result) = (property, result(property));
        json!({ "name": name, "kind": kind, "result": result, "held": held, "failed": failed, "excepted": is_excepted })
    };
    if all.properties().next().is_some() {
        report["properties"] = all.properties().map(one).collect();
    }
    report
}

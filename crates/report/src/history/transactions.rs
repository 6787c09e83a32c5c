//! Reports the check of a history of transactions: the models that hold, the anomalies found, and the evidence for
//! them.

use crate::history::linearizability::Checked;
use crate::text::table::{count, definitions, number};
use serde_json::json;
use splitbrain_consistency::transactions::{
    ALIASES, Edge, Ending, Finding, History, Kind, MODELS, Model, Report, Scope, Standing,
};
use splitbrain_core::node::{SortedMap, SortedSet};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_scenario::VerdictKind;

/// Returns the models that a history has the information for.
pub fn applicable(history: &History) -> Vec<Model> {
    MODELS.into_iter().filter(|model| history.has_real_time() || model.scope() != Scope::Realtime).collect()
}

/// Returns the findings to show in detail, and the others. If a named anomaly violates the requested model, the proofs
/// against weaker models are not needed. Neither is a second proof with the same transactions.
fn split(report: &Report, asked: Option<Model>) -> (Vec<&Finding>, Vec<&Finding>) {
    let is_needed = |finding: &Finding, model| {
        !matches!(finding.anomaly.kind, Kind::NoOrder(_)) || report.against(model).next() == Some(finding)
    };
    let is_new = |finding: &Finding| {
        let set = |one: &Finding| one.transactions.iter().copied().collect::<SortedSet<_>>();
        !matches!(finding.anomaly.kind, Kind::NoOrder(_))
            || report.findings.iter().find(|other| set(other) == set(finding)) == Some(finding)
    };
    let is_shown =
        |one: &&Finding| asked.map_or(is_new(one), |model| model.forbids(one.anomaly) && is_needed(one, model));
    report.findings.iter().partition(is_shown)
}

/// Reports the check against one model, or against all.
pub fn checked(history: &History, report: &Report, asked: Option<Model>) -> Checked {
    let strongest: Vec<&str> = report.strongest().into_iter().map(Model::name).collect();
    let standing = match asked {
        Some(model) => report.standing(model),
        None if applicable(history).iter().any(|model| report.standing(*model) == Standing::Violated) => {
            Standing::Violated
        }
        // As long as one model is undecided, so is the answer to which of them hold.
        None if applicable(history).iter().any(|model| report.standing(*model) == Standing::Undecided) => {
            Standing::Undecided
        }
        None => Standing::Holds,
    };
    let kind = match standing {
        Standing::Holds => VerdictKind::Pass,
        Standing::Violated => VerdictKind::Violated,
        Standing::Undecided => VerdictKind::Undecided,
    };
    let edge = |e: &Edge| json!({ "from": e.from + 1, "to": e.to + 1, "type": e.label, "certain": e.is_certain });
    let (detailed, others) = split(report, asked);
    let anomaly = |finding: &Finding| {
        json!({
            "anomaly": finding.anomaly.to_string(),
            "transactions": finding.transactions.iter().map(|id| history.describe(*id)).collect::<Vec<_>>(),
            "lines": finding.transactions.iter().map(|id| history.line(*id)).collect::<Vec<_>>(),
            "sentences": finding.sentences,
            "edges": finding.edges.iter().map(edge).collect::<Vec<_>>(),
        })
    };
    let models: SortedMap<&str, &str> =
        MODELS.into_iter().map(|model| (model.name(), word(report.standing(model)))).collect();
    let json = json!({
        "consistency": asked.map_or("all", Model::name),
        "verdict": kind,
        "strongest": strongest,
        "models": models,
        "anomalies": detailed.into_iter().chain(others).map(anomaly).collect::<Vec<_>>(),
        "doubts": report.doubts,
    });
    Checked { kind, lines: text(history, report, asked).lines().map(str::to_owned).collect(), json }
}

/// Formats the report: the size of the history, the anomalies with their transactions, and the models. If the user
/// asked for a model, only the anomalies that violate it are shown in detail, and the others by name.
pub fn text(history: &History, report: &Report, asked: Option<Model>) -> String {
    let of = |ending| number(history.count(ending) as u64);
    let mut lines = vec![Sheet::line(
        "history",
        format!(
            "{} over {}: {} committed, {} aborted, {} of unknown outcome",
            count(history.len() as u64, "transaction"),
            count(history.keys() as u64, "key"),
            of(Ending::Committed),
            of(Ending::Aborted),
            of(Ending::Unknown)
        ),
    )];
    let (detailed, named) = split(report, asked);
    for finding in detailed {
        lines.push(String::new());
        lines.extend(anomaly(history, finding));
    }
    if !report.findings.is_empty() {
        lines.push(String::new());
    }
    let named = named.iter().filter(|finding| !matches!(finding.anomaly.kind, Kind::NoOrder(_)));
    let names: Vec<String> = named.map(|finding| finding.anomaly.to_string()).collect();
    if !names.is_empty() {
        lines.push(Sheet::line("also", names.join(", ")));
    }
    let violated = report.violated();
    let weakest = violated.iter().filter(|model| !model.weaker().iter().any(|weaker| violated.contains(weaker)));
    let weakest: Vec<&str> = weakest.map(|model| model.name()).collect();
    let wanted = asked.map_or_else(|| applicable(history), |model| vec![model]).into_iter();
    let open: Vec<&str> =
        wanted.filter(|model| report.standing(*model) == Standing::Undecided).map(Model::name).collect();
    let strongest: Vec<&str> = report.strongest().into_iter().map(Model::name).collect();
    if !strongest.is_empty() || violated.len() == MODELS.len() {
        lines.push(Sheet::line(
            "holds",
            &if strongest.is_empty() { "nothing".to_owned() } else { strongest.join(", ") },
        ));
    }
    let stronger = if violated.len() > weakest.len() { ", and all stronger models" } else { "" };
    lines.extend((!weakest.is_empty()).then(|| Sheet::line("violated", format!("{}{stronger}", weakest.join(", ")))));
    if !open.is_empty() {
        lines.push(Sheet::line("undecided", open.join(", ")));
        lines.extend(report.doubts.iter().map(|doubt| Sheet::line("", doubt)));
    }
    if let Some(model) = asked {
        lines.push(Sheet::line("verdict", format!("{model}: {}", word(report.standing(model)))));
    }
    joined(lines)
}

/// Returns `holds`, `violated` or `undecided`.
pub fn word(standing: Standing) -> &'static str {
    match standing {
        Standing::Holds => "holds",
        Standing::Violated => "violated",
        Standing::Undecided => "undecided",
    }
}

/// Formats an anomaly: its name and meaning, the transactions, and the evidence in steps.
fn anomaly(history: &History, finding: &Finding) -> Vec<String> {
    let more = if finding.more > 0 { format!(" (and {} more)", finding.more) } else { String::new() };
    let mut lines = vec![format!("{}: {}{more}", finding.anomaly, finding.anomaly.kind.meaning())];
    lines.extend(finding.transactions.iter().map(|id| format!("  {}", history.describe(*id))));
    lines.extend(finding.sentences.iter().map(|sentence| format!("  - {sentence}")));
    lines.extend(drawing(finding));
    lines
}

/// Draws the shortest cycle that one of the last edges closes: `T1 --rw--> T2 --wr--> T1`. If the proof has
/// alternatives, draws the cycle of each.
fn drawing(finding: &Finding) -> Vec<String> {
    const CYCLES_MAX: usize = 4;
    let closed_by = |last: &Edge| {
        let arrow = |edge: &Edge| format!(" --{}--> T{}", edge.label, edge.to + 1);
        let (mut paths, mut done) = (vec![(last.to, format!("T{}", last.to + 1))], 0);
        while paths.get(done)?.0 != last.from {
            let (end, text) = paths[done].clone();
            for edge in finding.edges.iter().filter(|edge| edge.is_certain && edge.from == end) {
                if paths.iter().all(|(known, _)| *known != edge.to) {
                    paths.push((edge.to, text.clone() + &arrow(edge)));
                }
            }
            done += 1;
        }
        Some(paths.swap_remove(done).1 + &arrow(last))
    };
    let alternatives = finding.edges.iter().filter(|edge| !edge.is_certain);
    let mut cycles: Vec<String> = alternatives.filter_map(closed_by).take(CYCLES_MAX).collect();
    if cycles.is_empty() {
        cycles.extend(finding.edges.iter().rev().find_map(closed_by));
    }
    cycles.iter().zip(0..).map(|(cycle, place)| format!("    {}{cycle}", if place > 0 { "or " } else { "" })).collect()
}

/// Draws the anomalies in the language of Graphviz. Edges that are alternatives are dashed.
pub fn dot(history: &History, report: &Report, asked: Option<Model>) -> String {
    let mut lines = vec!["digraph anomalies {".to_owned(), "  node [shape=box];".to_owned()];
    for (number, finding) in split(report, asked).0.into_iter().enumerate() {
        lines.push(format!("  subgraph cluster_{number} {{ label=\"{}\";", finding.anomaly));
        for id in &finding.transactions {
            let label = history.describe(*id).replace('\\', "\\\\").replace('"', "\\\"");
            let label = label.replacen("): ", ")\\l", 1).replace("; ", "\\l");
            lines.push(format!("    a{number}_{id} [label=\"{label}\\l\"];"));
        }
        for Edge { from, to, label, is_certain } in finding.edges.iter().collect::<SortedSet<_>>() {
            let style = if *is_certain { "solid" } else { "dashed" };
            lines.push(format!("    a{number}_{from} -> a{number}_{to} [label=\"{label}\", style={style}];"));
        }
        lines.push("  }".to_owned());
    }
    joined(lines.into_iter().chain(["}".to_owned()]))
}

/// Lists the models from the strongest to the weakest, each with its other names and the models that it implies.
pub fn hierarchy() -> Vec<String> {
    let mut rows = Vec::new();
    for model in MODELS.into_iter().rev() {
        rows.push(vec![model.to_string(), model.meaning().to_owned()]);
        let aliases = ALIASES.iter().filter(|(_, named)| *named == model).map(|(alias, _)| *alias).collect();
        let weaker: Vec<&str> = model.weaker().iter().map(|weaker| weaker.name()).collect();
        let lists = [("also called", aliases), ("implies", weaker)].into_iter().filter(|(_, names)| !names.is_empty());
        rows.extend(lists.map(|(what, names)| vec![String::new(), format!("  {what} {}", names.join(", "))]));
    }
    definitions(&rows)
}

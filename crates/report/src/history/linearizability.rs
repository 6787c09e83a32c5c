//! Reports the check of a history. If the history violates the model, the report includes a drawing of the conflicting
//! operations.

use crate::text::table::{count, number};
use serde_json::{Value as Json, json};
use splitbrain_consistency::history::{End, History, Operation, Value};
use splitbrain_consistency::linearizable::evidence::Evidence;
use splitbrain_consistency::linearizable::turns::{CheckedHistory, Verdict};
use splitbrain_consistency::workloads::{Report, Workload};
use splitbrain_core::node::{Nanos, SortedMap};
use splitbrain_core::text::escape;
use splitbrain_core::values::percentile;
use splitbrain_scenario::VerdictKind;

/// The result of checking a history against one consistency model.
#[derive(Clone, Debug, PartialEq)]
pub struct Checked {
    /// Pass, violated or undecided.
    pub kind: VerdictKind,
    /// The report as text.
    pub lines: Vec<String>,
    /// The report as JSON.
    pub json: Json,
}

/// The maximum width of a drawing, in characters. A wider one is left out.
const WIDTH_MAX: usize = 160;
/// The maximum length of the description of an operation, in characters.
const WORDS_MAX: usize = 300;

/// Reports the check for linearizability.
pub fn linearizable(history: &History, model: &str, objects: usize, judged: &CheckedHistory) -> Checked {
    let what = format!("linearizable ({model}, {})", count(objects as u64, "object"));
    let steps = count(judged.steps, "step");
    let mut json = json!({ "consistency": "linearizable", "model": model, "objects": objects, "steps": judged.steps });
    let (kind, lines) = match &judged.verdict {
        Verdict::Holds => (VerdictKind::Pass, vec![format!("{what}: holds, found in {steps}")]),
        Verdict::Undecided(keys) => {
            json["undecided"] = json!(keys);
            let keys = keys.join(", ");
            (VerdictKind::Undecided, vec![format!("{what}: undecided after {steps}: {keys}")])
        }
        Verdict::Violated(evidence) => {
            json["evidence"] = evidence_json(history, evidence);
            let mut lines = vec![format!("{what}: violated")];
            lines.extend(why(history, evidence));
            (VerdictKind::Violated, lines)
        }
    };
    json["verdict"] = json!(kind);
    Checked { kind, lines, json }
}

/// Reports the check of a workload.
pub fn workload(history: &History, workload: Workload, report: &Report) -> Checked {
    findings(history, workload.word(), report)
}

/// Reports the findings of the checker with this name.
pub fn findings(history: &History, name: &str, report: &Report) -> Checked {
    let (kind, verdict) = match &report.undecided {
        _ if !report.findings.is_empty() => (VerdictKind::Violated, "violated".to_owned()),
        Some(why) => (VerdictKind::Undecided, format!("undecided: {why}")),
        None if report.checked == 0 => {
            (VerdictKind::Vacuous, "holds, but is vacuous: no result could have been wrong".to_owned())
        }
        None => (VerdictKind::Pass, "holds".to_owned()),
    };
    let mut lines = vec![format!("{name} ({}): {verdict}", count(report.checked, "result"))];
    let counts: Vec<String> = report.counts.iter().map(|(name, count)| format!("{name}: {}", number(*count))).collect();
    lines.extend((!counts.is_empty()).then(|| format!("  {}", counts.join(", "))));
    let times = &report.visible_after;
    let visible = percentile::of(times, 50).zip(times.last()).map(|(median, longest)| [median, *longest]);
    if let Some([median, longest]) = visible.map(|times| times.map(|time| Nanos(time).rounded())) {
        lines.push(format!("  time until visible: median {median}, longest {longest}"));
    }
    let mut anomalies = Vec::new();
    for finding in &report.findings {
        let more = if finding.more > 0 { format!(" (and {} more)", number(finding.more)) } else { String::new() };
        let blamed: Vec<&Operation> = finding.operations.iter().map(|index| &history.operations[*index]).collect();
        lines.extend([String::new(), format!("{}: {}{more}", finding.anomaly, finding.sentence)]);
        lines.extend(shown(&blamed));
        anomalies.push(json!({
            "anomaly": finding.anomaly,
            "count": finding.more + 1,
            "sentences": [finding.sentence],
            "operations": blamed.into_iter().map(operation_json).collect::<Vec<_>>(),
        }));
    }
    let json = json!({
        "consistency": name,
        "verdict": kind,
        "counts": report.counts.iter().copied().collect::<SortedMap<_, _>>(),
        "visible_after_ns": visible.map(|[median, longest]| json!({ "median": median, "longest": longest })),
        "anomalies": anomalies,
        "doubts": report.undecided.as_slice(),
    });
    Checked { kind, lines, json }
}

fn operation_json(operation: &Operation) -> Json {
    let Operation { process, line, end_line, .. } = operation;
    json!({ "process": process, "operation": words(operation), "line": line, "end_line": end_line })
}

fn evidence_json(history: &History, evidence: &Evidence) -> Json {
    let operation = |place: &u32| operation_json(&history.operations[*place as usize]);
    json!({
        "key": evidence.key,
        "prefix_ends_on_line": history.operations[evidence.last as usize].end_line,
        "shortest": evidence.shortest,
        "conflicting": evidence.conflicting.iter().map(operation).collect::<Vec<_>>(),
    })
}

/// Explains a violation: the shortest prefix without a valid order, and the conflicting operations with a drawing and
/// their lines in the file.
fn why(history: &History, evidence: &Evidence) -> Vec<String> {
    let last = &history.operations[evidence.last as usize];
    let key = evidence.key.as_ref().map_or(String::new(), |key| format!("{key}: "));
    let line = last.end_line.unwrap_or(last.line);
    let before = match evidence.shortest {
        true => "one exists up to the return before it",
        false => "it is unknown whether one exists for a shorter prefix",
    };
    let blamed: Vec<&Operation> =
        evidence.conflicting.iter().map(|place| &history.operations[*place as usize]).collect();
    let these = count(blamed.len() as u64, "operation");
    let mut lines = vec![
        format!("  {key}no valid order exists up to line {line}; {before}"),
        format!("  minimal conflict, regardless of all other operations: {these}"),
        String::new(),
    ];
    lines.extend(shown(&blamed));
    lines
}

/// Draws some operations, and lists them with their lines.
fn shown(blamed: &[&Operation]) -> Vec<String> {
    let mut lines = Vec::new();
    let drawn = draw(blamed);
    if drawn.iter().all(|line| line.chars().count() <= WIDTH_MAX) {
        lines.extend(drawn);
        lines.push(String::new());
    }
    for operation in blamed {
        let (process, line) = (operation.process, operation.line);
        let until = operation.end_line.map_or("never ended".to_owned(), |end| format!("ended on line {end}"));
        lines.push(format!("  p{process}  {}  (called on line {line}, {until})", words(operation)));
    }
    lines
}

/// Describes an operation, for example `write 4`, `read: 3` or `cas [1 2]: failed`.
pub(crate) fn words(operation: &Operation) -> String {
    let mut text = operation.f.clone();
    if operation.asked != Value::Nil {
        text.push_str(&format!(" {}", operation.asked));
    }
    match &operation.end {
        End::Done(returned) if *returned != operation.asked && (*returned != Value::Nil || reads(operation)) => {
            text.push_str(&format!(": {returned}"));
        }
        End::Done(Value::Nil) if reads(operation) => text.push_str(": nil"),
        End::Failed(_) => text.push_str(": failed"),
        End::Done(_) | End::Unknown => {}
    }
    // A read of a set can return millions of elements.
    if let Some((end, _)) = text.char_indices().nth(WORDS_MAX) {
        text.replace_range(end.., "…");
    }
    // Escape here, because later escaping would shift the columns of the drawing.
    escape::line(&text).into_owned()
}

/// Returns whether the result of the operation matters more than its argument.
fn reads(operation: &Operation) -> bool {
    operation.asked == Value::Nil && operation.f != "delete"
}

/// Draws one line per process and one interval per operation, with time from left to right. Only the order of calls and
/// returns matters, so the intervals are as short as their labels allow.
fn draw(operations: &[&Operation]) -> Vec<String> {
    let mut moments: Vec<(u32, usize, bool)> = Vec::new();
    for (number, operation) in operations.iter().enumerate() {
        moments.push((operation.call, number, false));
        moments.push((operation.ret.unwrap_or(u32::MAX), number, true));
    }
    moments.sort();
    let labels: Vec<String> = operations.iter().map(|operation| words(operation)).collect();
    let mut from = vec![0; operations.len()];
    let mut rows: SortedMap<u64, String> = SortedMap::new();
    let mut column = 0;
    for (_, number, ends) in moments {
        if !ends {
            from[number] = column;
            column += 1;
            continue;
        }
        let label = &labels[number];
        let least = from[number] + label.chars().count() + 3;
        let end = column.max(least);
        let row = rows.entry(operations[number].process).or_default();
        row.push_str(&" ".repeat(from[number].saturating_sub(row.chars().count())));
        let dashes = end - from[number] - label.chars().count() - 1;
        row.push_str(&format!("|{}{label}{}|", "-".repeat(dashes / 2), "-".repeat(dashes - dashes / 2)));
        column = end + 2;
    }
    let width = rows.keys().map(|process| process.to_string().len()).max().unwrap_or(0);
    rows.iter().map(|(process, row)| format!("  p{process:<width$}  {row}")).collect()
}

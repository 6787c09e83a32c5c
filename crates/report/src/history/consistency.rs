//! Reports the check of a history against models that are weaker than linearizability: a single model with its
//! evidence, or a table of all models.

use crate::history::linearizability::Checked;
use crate::history::transactions::hierarchy;
use crate::text::table::{count, definitions};
use serde_json::{Value as Json, json};
use splitbrain_consistency::answers::Answers;
use splitbrain_consistency::weak::{Judgement, Model, Verdict, strongest_of};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::history_check::Failure;
use splitbrain_families::store::regular::Regularity;
use splitbrain_scenario::VerdictKind;

/// Converts the verdict on a model to the verdict of a command.
pub fn kind(verdict: &Verdict) -> VerdictKind {
    match verdict {
        Verdict::Holds => VerdictKind::Pass,
        Verdict::Violated(_) => VerdictKind::Violated,
        Verdict::Undecided(_) => VerdictKind::Undecided,
    }
}

/// Reports the check against one model.
pub fn one(model: Model, verdict: Verdict) -> Checked {
    let (kind, lines) = (kind(&verdict), lines(model, &verdict));
    Checked { kind, lines, json: json(&Judgement { model, verdict, follows_from: None }) }
}

/// Reports the check against the model of regular registers.
pub fn regular(judged: Regularity) -> Checked {
    let reads = count(judged.reads, "read");
    sentence("regular", &reads, judged.verdict())
}

/// Reports the check of transactions that use accounts or rings.
pub fn strict_serializable(transactions: u64, verdict: Result<(), Failure>) -> Checked {
    sentence("strict-serializable", &count(transactions, "transaction"), verdict)
}

/// Reports a verdict whose evidence is a sentence. `checked` says what was checked, such as `5 reads`.
fn sentence(model: &str, checked: &str, verdict: Result<(), Failure>) -> Checked {
    let (kind, text, evidence) = match verdict.map_err(Failure::into_violation) {
        Ok(()) => (VerdictKind::Pass, "holds".to_owned(), None),
        Err(Ok((why, _))) => (VerdictKind::Violated, format!("violated\n  {why}"), Some(why)),
        Err(Err(why)) => (VerdictKind::Undecided, format!("undecided: {why}"), None),
    };
    let text = format!("{model} ({checked}): {text}");
    let json = json!({ "consistency": model, "verdict": kind, "evidence": evidence });
    Checked { kind, lines: text.lines().map(str::to_owned).collect(), json }
}

/// Reports the check of a history that contains only queries and their answers.
pub fn answers(found: &Answers) -> Checked {
    let what = format!("{} ({})", found.family, count(found.count as u64, "answer"));
    let (kind, text) = match &found.wrong {
        None => (VerdictKind::Pass, format!("{what}: holds")),
        Some(why) => (VerdictKind::Violated, format!("{what}: violated\n  {why}")),
    };
    let json = json!({ "consistency": found.family, "verdict": kind, "evidence": found.wrong });
    Checked { kind, lines: text.lines().map(str::to_owned).collect(), json }
}

/// Reports the check against all models.
pub fn all(judged: &[Judgement]) -> Checked {
    let strongest: Vec<String> = strongest_of(judged).iter().map(Model::to_string).collect();
    let models: Vec<Json> = judged.iter().map(json).collect();
    let kind = kind_of_all(judged);
    let json = json!({ "consistency": "all", "verdict": kind, "strongest": strongest, "models": models });
    Checked { kind, lines: table(judged), json }
}

/// Returns the worst verdict on any model. Eventual consistency may be undecided, because a history may contain nothing
/// that must converge.
pub fn kind_of_all(judged: &[Judgement]) -> VerdictKind {
    let is_open = |judgement: &Judgement| {
        let may_be = matches!(judgement.model, Model::Eventual(_));
        !may_be && matches!(judgement.verdict, Verdict::Undecided(_))
    };
    if judged.iter().any(|judgement| matches!(judgement.verdict, Verdict::Violated(_))) {
        VerdictKind::Violated
    } else if judged.iter().any(is_open) {
        VerdictKind::Undecided
    } else {
        VerdictKind::Pass
    }
}

/// Describes the verdict on one model, with the evidence for a violation.
pub fn lines(model: Model, verdict: &Verdict) -> Vec<String> {
    match verdict {
        Verdict::Holds => vec![format!("{model}: holds: {}", model.meaning())],
        Verdict::Undecided(why) => vec![format!("{model}: undecided: {why}")],
        Verdict::Violated(violation) => {
            let mut lines = vec![format!("{model}: violated: {}", violation.pattern.name())];
            lines.extend(violation.story.iter().map(|sentence| format!("  {sentence}")));
            lines
        }
    }
}

/// Formats one line per model, from strong to weak, and then the strongest models that hold.
pub fn table(judged: &[Judgement]) -> Vec<String> {
    let widest = judged.iter().map(|judgement| judgement.model.to_string().len()).max().unwrap_or(0);
    let line = |judgement: &Judgement| {
        let name = judgement.model.to_string();
        let (word, why) = match (&judgement.verdict, judgement.follows_from) {
            (Verdict::Holds, None) => ("holds", judgement.model.meaning().to_owned()),
            (Verdict::Violated(violation), None) => ("violated", on_lines(violation.pattern.name(), &violation.lines)),
            (Verdict::Holds, Some(from)) => ("holds", format!("since {from} does")),
            (Verdict::Violated(_), Some(from)) => ("violated", format!("since {from} is")),
            (Verdict::Undecided(why), _) => ("undecided", why.clone()),
        };
        format!("{name:<widest$}  {word:<9}  {why}")
    };
    let mut lines: Vec<String> = judged.iter().map(line).collect();
    let strongest: Vec<String> = strongest_of(judged).iter().map(Model::to_string).collect();
    let strongest = if strongest.is_empty() { "none".to_owned() } else { strongest.join(", ") };
    lines.push(format!("strongest: {strongest}"));
    lines
}

fn on_lines(pattern: &str, lines: &[u32]) -> String {
    let lines: Vec<String> = lines.iter().map(u32::to_string).collect();
    match lines.as_slice() {
        [] => pattern.to_owned(),
        [line] => format!("{pattern}, line {line}"),
        lines => format!("{pattern}, lines {}", lines.join(", ")),
    }
}

/// Returns the verdict on one model as JSON.
pub fn json(judgement: &Judgement) -> Json {
    let mut json = json!({ "consistency": judgement.model.to_string(), "verdict": kind(&judgement.verdict) });
    match &judgement.verdict {
        Verdict::Holds => {}
        Verdict::Undecided(why) => json["why"] = json!(why),
        Verdict::Violated(violation) => {
            json["pattern"] = json!(violation.pattern.name());
            json["story"] = json!(violation.story);
            json["lines"] = json!(violation.lines);
        }
    }
    if let Some(from) = judgement.follows_from {
        json["follows_from"] = json!(from.to_string());
    }
    json
}

/// Lists all consistency models with their hierarchy.
pub fn models() -> Vec<String> {
    let mut rows: Vec<Vec<String>> = Model::all(Nanos::from_millis(10), 2)
        .iter()
        .map(|model| vec![model.to_string(), model.meaning().into()])
        .collect();
    rows.push(vec!["regular".into(), "each read returns the last write before it, or a concurrent one".into()]);
    let title = |text: &str| vec![text.to_owned(), String::new()];
    let single = title("Models of single operations, from strong to weak");
    [title("Models of transactions"), hierarchy(), vec![String::new()], single, definitions(&rows)].concat()
}

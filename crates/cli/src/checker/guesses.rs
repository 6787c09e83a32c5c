//! Says what `check` has assumed where a history leaves a choice, and how to choose otherwise.

use super::DataType;
use serde_json::json;
use splitbrain_consistency::linearizable::translate::Model;
use splitbrain_consistency::workloads::Workload;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_report::history::linearizability::Checked;
use splitbrain_scenario::VerdictKind;

/// The maximum length of a value in a hint, in bytes.
const VALUE_MAX: usize = 40;

pub(super) fn add(checked: &mut Checked, label: &str, sentence: String) {
    checked.lines.push(Sheet::line(label, &sentence));
    match checked.json["assumptions"].as_array_mut() {
        Some(list) => list.push(json!(sentence)),
        None => checked.json["assumptions"] = json!([sentence]),
    }
}

/// Names a detected model as a guess, if another one has the same operations.
pub(super) fn of_model(checked: &mut Checked, model: DataType) {
    let (guess, other, condition) = match model {
        DataType::Workload(Workload::Counter) => ("counter", "eventual-counter", "if reads may be stale"),
        DataType::Workload(Workload::EventualCounter) => ("eventual-counter", "counter", "if no read may be stale"),
        DataType::Workload(Workload::Set) => ("set", "set-full", "to check every read"),
        DataType::Workload(Workload::SetFull) => ("set-full", "set", "to check only the final reads"),
        DataType::Workload(Workload::Monotonic) => ("monotonic", "counter", "if increments return no value"),
        DataType::Object(Model::Queue) => ("queue", "total-queue", "if elements may come out in any order"),
        DataType::Object(Model::Mutex) => ("mutex", "lock", "if only the holder may release it"),
        DataType::Workload(_) | DataType::Object(_) | DataType::Transactions(_) => return,
    };
    add(checked, "guess", format!("the model `{guess}` is a guess: use `--model {other}` {condition}"));
}

/// Says that the strongest model was used because the user chose none.
pub(super) fn of_consistency(checked: &mut Checked, model: &str) {
    let choice = "name what the system promises with `--consistency`, or test each model with `--consistency all`";
    add(checked, "guess", format!("the model `{model}` is a guess: {choice}"));
}

/// Says that the right total of a bank was taken from its reads.
pub(super) fn of_total(checked: &mut Checked) {
    add(checked, "guess", "the most frequent total is a guess: give the right one with `--initial`".to_owned());
}

/// Says that the history does not show when operations began. `needs_times` says whether the model depends on that.
pub(super) fn of_calls(checked: &mut Checked, needs_times: bool) {
    let guess = "each operation may have begun right after the previous one of its process";
    add(checked, "guess", format!("the history has no `invoke`, so {guess}"));

    // The guess is the most lenient one, so only a violation is certain.
    if checked.kind == VerdictKind::Pass && needs_times {
        checked.kind = VerdictKind::Undecided;
        checked.json["verdict"] = json!(checked.kind);
        let why =
            "undecided: the model holds only by that guess, under which a stale read passes: record each `invoke`";
        checked.lines.push(why.to_owned());
    }
}

/// In which sense nobody wrote a value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unwritten {
    Ever,
    /// Not before it was read.
    Yet,
    ByTransactions,
}

/// Says how to declare a value that was read but never written.
pub(super) fn of_initial(checked: &mut Checked, value: &str, unwritten: Unwritten) {
    let is_plain = value.len() <= VALUE_MAX && value.chars().all(|c| c.is_ascii_alphanumeric() || "-:".contains(c));
    let (what, argument) = if is_plain { (value, value) } else { ("a value that was read", "VALUE") };
    let has_transactions = unwritten == Unwritten::ByTransactions;
    let when = if unwritten == Unwritten::Yet { " before it was read" } else { "" };
    let each = if has_transactions { ", or `--unknown-initial` if each has its own value" } else { "" };
    let advice = format!("use `--initial {argument}` if registers began with it{each}");
    add(checked, "hint", format!("nobody wrote {what}{when}: {advice}"));
}

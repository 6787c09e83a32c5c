//! The options of `chart` that stand for keys of an experiment, and the command that repeats them.

use crate::args::ChartArgs;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_experiment::{ExperimentFile, text_of_value};
use splitbrain_report::text::run::{program, quoted, quoted_path};
use splitbrain_scenario::value_of_text;

/// Returns each option that is given and sets a key, with that key and its value.
fn given(args: &ChartArgs) -> Vec<(&'static str, &'static str, Value)> {
    let mut options = vec![
        ("--rate", "rate", json!(args.load.rate.map(|rate| value_of_text("", &rate.to_string())))),
        ("--deadline", "deadline", json!(args.load.deadline)),
        ("--operation", "operation", json!(args.operation)),
        ("--statistic", "statistic", json!(args.statistic)),
        ("--at-most", "at_most", json!(limit(args.at_most.as_deref()))),
        ("--at-least", "at_least", json!(limit(args.at_least.as_deref()))),
        ("--title", "question", json!(args.title)),
    ];
    options.retain(|(_, _, value)| !value.is_null());
    options
}

/// Returns a limit as a number if it is one, and otherwise as a text.
fn limit(text: Option<&str>) -> Option<Value> {
    text.map(|text| text.parse().map_or_else(|_| json!(text), Value::Number))
}

fn deadline(args: &ChartArgs) -> Option<Nanos> {
    args.load.take_deadline(&mut args.settings.overrides())
}

/// Returns the changes of the scenario.
pub(crate) fn overrides(args: &ChartArgs) -> Vec<String> {
    let mut overrides = args.settings.overrides();
    args.load.take_deadline(&mut overrides);
    overrides
}

/// Sets these keys in an experiment.
pub(crate) fn apply(args: &ChartArgs, file: &mut ExperimentFile) {
    file.rate = args.load.rate.or(file.rate);
    file.deadline = deadline(args).or(file.deadline);
    file.operation = args.operation.clone().or(file.operation.take());
    file.named_chart = args.chart().or(file.named_chart);
    if let Some(name) = &args.statistic {
        file.statistic = serde_json::from_value(json!(name)).ok();
    }
    if args.at_most.is_some() || args.at_least.is_some() {
        file.at_most = limit(args.at_most.as_deref());
        file.at_least = limit(args.at_least.as_deref());
    }
    if let Some(title) = &args.title {
        file.question.clone_from(title);
    }
}

/// Returns the option that has set a key of the experiment, if one has.
pub(crate) fn given_for(args: &ChartArgs, key: &str) -> Option<&'static str> {
    if key == "seeds" && args.seeds.is_some() {
        return Some("--seeds");
    }
    given(args).into_iter().find(|(_, own, _)| *own == key).map(|(option, ..)| option)
}

/// Returns the command that draws one chart.
pub(crate) fn repeat(origins: &[&str], args: &ChartArgs) -> String {
    let mut words = vec![program(), "chart".to_owned()];
    words.extend(origins.iter().map(|origin| quoted_path(origin)));
    for (option, is_given) in [
        ("--compare", args.compare),
        ("--heat", args.heat),
        ("--timeline", args.timeline),
        ("--distribution", args.distribution),
    ] {
        words.extend(is_given.then(|| option.to_owned()));
    }
    words.extend(args.seed.map(|seed| format!("--seed {}", seed.0)));
    words.extend(args.seeds.map(|seeds| format!("--seeds {seeds}")));
    words.extend((args.block > 0).then(|| format!("--block {}", args.block)));
    for (option, values) in [
        ("--set", &args.settings.overrides()),
        ("--vary", &args.vary),
        ("--measure", &args.measure),
        ("--law", &args.law),
    ] {
        words.extend(values.iter().map(|value| format!("{option} {}", quoted(value))));
    }
    for (option, _, value) in given(args) {
        words.push(format!("{option} {}", quoted(&text_of_value(&value))));
    }
    words.join(" ")
}

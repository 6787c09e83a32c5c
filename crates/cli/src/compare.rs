//! Compares two runs: the first step at which they differ, and what follows in each.

use crate::args::ScenarioArgs;
use crate::catalog::Catalog;
use crate::open::{Opened, open};
use crate::output::{Failure, print};
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::escape::joined;
use splitbrain_engine::observe::trace::{Recording, TraceEvent};
use splitbrain_report::compare::difference;
use splitbrain_report::run::command;
use splitbrain_scenario::{Finished, Seed};
use std::path::PathBuf;

/// Opens the run to compare with: another seed, the same seed with an override, or the run of another scenario. Also
/// returns its seed.
pub(crate) fn other_run<'e>(
    catalog: &Catalog<'e>,
    args: &ScenarioArgs,
    seed: u64,
    with: &str,
) -> Result<(Opened<'e>, u64), Failure> {
    let mut other = args.clone();
    let mut other_seed = seed;
    if let Ok(Seed(seed)) = with.parse() {
        other_seed = seed;
    } else if with.contains('=') {
        other.changes.settings.set.push(with.to_owned());
    } else {
        other = ScenarioArgs { scenario: PathBuf::from(with), ..other };
    }
    Ok((open(catalog, &other)?.drawn(other_seed), other_seed))
}

/// Shows the first difference between a run and another one.
pub(crate) fn diff(
    catalog: &Catalog,
    args: &ScenarioArgs,
    (opened, seed, finished): (&Opened, u64, &Finished),
    with: &str,
) -> Result<u8, Failure> {
    let (second, other_seed) = other_run(catalog, args, seed, with)?;
    show(opened, seed, finished, &second, other_seed)
}

/// Runs the second scenario and prints the first difference.
fn show(first: &Opened, seed: u64, finished: &Finished, second: &Opened, other_seed: u64) -> Result<u8, Failure> {
    let other = second.ready.run(other_seed, true);
    let commands = [command("run", &first.scenario, seed), command("run", &second.scenario, other_seed)];
    let (Some(one), Some(two)) = (&finished.recording, &other.recording) else {
        return Err(Failure::Internal("a run was not recorded".to_owned()));
    };
    let mut lines = Vec::new();
    for ((sign, command), finished) in ["-", "+"].into_iter().zip(commands).zip([finished, &other]) {
        let reason = finished.verdict.reasons.first().map_or(String::new(), |reason| format!(": {reason}"));
        lines.push(format!("{sign} {command}"));
        lines.push(format!("{sign}   {}{reason}", finished.verdict.kind));
    }
    lines.push(String::new());
    lines.extend(difference(one, two));
    print(&joined(lines))?;
    Ok(u8::from(finished.summary.digest != other.summary.digest))
}

/// Changes single draws of a run as the user wishes, and shows the first difference.
pub(crate) fn what_if(
    catalog: &Catalog,
    args: &ScenarioArgs,
    (opened, seed): (&Opened, u64),
    changes: &[String],
    redraw: Option<Nanos>,
) -> Result<u8, Failure> {
    let finished = opened.ready.run(seed, true);
    let recording = finished.recording.clone().unwrap_or_default();
    let mut draws: Vec<Value> = opened.scenario.file.run.draws.iter().map(|draw| json!(draw)).collect();
    for change in changes {
        draws.push(draw(change, &recording).map_err(Failure::Bad)?);
    }
    let mut other = args.clone();
    if !changes.is_empty() {
        other.changes.settings.set.push(format!("run.draws={}", Value::Array(draws)));
    }
    if let Some(from) = redraw {
        other.changes.settings.set.push(format!("run.redraw={}", json!([{ "from": from, "seed": 1 }])));
    }
    let second = open(catalog, &other)?.drawn(seed);
    show(opened, seed, &finished, &second, seed)?;
    Ok(0)
}

/// Converts a change such as `drop n1->n2 AppendEntries#17` to an element of `run.draws`. A change can also be such an
/// element.
fn draw(change: &str, recording: &Recording) -> Result<Value, String> {
    if change.trim_start().starts_with('{') {
        return serde_json::from_str(change).map_err(|why| format!("--what-if: `{change}`: {why}"));
    }
    let wrong = |why: &str| {
        format!(
            "--what-if: `{change}`: {why}: expected `drop n1->n2 Vote#17`, `delay n1->n2 Vote#17 50ms` or \
             `repeat n1->n2 Vote#17 50ms`, with a message as in the trace, or a line of `trace --format draws`"
        )
    };
    let words: Vec<&str> = change.split_whitespace().collect();
    let (verb, link, name, time) = match words[..] {
        [verb, link, name] => (verb, link, name, None),
        [verb, link, name, time] => (verb, link, name, Some(time.parse::<Nanos>().map_err(|why| wrong(&why))?)),
        _ => return Err(wrong("these are not three or four words")),
    };
    let fate = match (verb, time) {
        ("drop", None) => json!("lost"),
        ("delay", Some(time)) => json!({ "arrives": time }),
        ("repeat", Some(time)) => json!({ "repeated": time }),
        _ => return Err(wrong("this change does not exist")),
    };
    let ends = link.split_once("->").and_then(|(from, to)| Some((from.parse().ok()?, to.parse().ok()?)));
    let Some((from, to)): Option<(NodeId, NodeId)> = ends else { return Err(wrong("the link is not known")) };
    let sent = recording.lines.iter().filter(|line| line.node == Some(from)).filter_map(|line| match &line.what {
        TraceEvent::Sent { to: receiver, name, .. } if *receiver == to => {
            Some(format!("{}#{}", name.kind, name.number))
        }
        _ => None,
    });
    match sent.zip(1_u64..).find(|(sent, _)| sent == name) {
        Some((_, number)) => Ok(json!({ "message": { "from": from, "to": to, "number": number, "fate": fate } })),
        None => Err(format!("--what-if: {from} never sends {name} to {to} in this run")),
    }
}

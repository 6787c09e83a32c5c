//! `check`: checks recorded histories against a consistency model.

use crate::args::{CheckArgs, Converted, DataType, Order};
use crate::output::{Failure, print, print_data, say};
use crate::progress::Progress;
use crate::signals::{EXIT_CODE, unless_interrupted};
use crate::write::{NewFile, write_files};
use load::{Content, Loaded, Source};
use serde_json::json;
use splitbrain_consistency::format::{Notes, converted};
use splitbrain_consistency::history::History;
use splitbrain_consistency::linearizable::translate::Model;
use splitbrain_core::spec::escape::joined;
use splitbrain_report::check::Checked;
use splitbrain_report::table::count;
use splitbrain_report::{consistency, page};
use splitbrain_scenario::VerdictKind;
use std::path::Path;

mod fields;
mod guesses;
mod hints;
mod load;
mod stores;
mod verdict;

pub(crate) fn run(args: &CheckArgs, quiet: bool) -> Result<u8, Failure> {
    if args.models {
        return print(&joined(consistency::models())).map(|()| 0);
    }
    let files = args.files.iter().map(|path| stores::histories(path)).collect::<Result<Vec<_>, _>>()?.concat();
    let single =
        [("--html", args.html.is_some()), ("--dot", args.dot.is_some()), ("--convert", args.convert.is_some())];
    if let Some((option, _)) = single.iter().find(|(_, is_given)| *is_given && files.len() > 1) {
        return Err(Failure::Bad(format!("{option} shows one history, so name only one file")));
    }
    let (mut worst, mut all, mut code) = (VerdictKind::Pass, Vec::new(), None);
    for path in &files {
        let (file, options) = (path.clone(), CheckArgs { files: Vec::new(), ..args.clone() });
        let Some(result) = unless_interrupted(move || one(&file, &options, quiet)) else {
            // The results of earlier files remain valid.
            say(&format!("interrupted: {} is undecided", path.display()));
            code = Some(EXIT_CODE);
            break;
        };
        let Some(Checked { kind, lines, json }) = result? else { continue };
        worst = if kind.badness() > worst.badness() { kind } else { worst };
        if args.json { all.push(json) } else { print(&joined(lines))? }
    }
    if args.json {
        print_data(&format!("{:#}\n", json!(all)))?;
    }
    Ok(code.unwrap_or(worst.exit_code()))
}

/// Checks one history and writes its files. Returns `None` after converting it instead.
fn one(path: &Path, args: &CheckArgs, quiet: bool) -> Result<Option<Checked>, Failure> {
    let mut progress = Progress::new(quiet);
    let mut source = Source::new(path)?;
    let loaded = source.load(args, &mut progress);
    progress.clear();
    let mut loaded = loaded?;
    fields::require_given(&loaded, args)?;

    if let (Some(format), Content::Operations(history)) = (args.convert, &loaded.content) {
        remarks(&loaded.notes, args.order).iter().for_each(|line| say(line));
        let lines = converted(history, format == Converted::Jsonl, loaded.notes.promised.as_deref());
        return print_data(&lines.map(|line| line + "\n").collect::<String>()).map(|()| None);
    }
    let operations = count(loaded.operations, "operation");
    progress.say(&format!("{}: checking {operations}", loaded.name));
    let checked = in_both_orders(&mut loaded, args);
    progress.clear();
    let (mut checked, Loaded { name, format, notes, content, .. }) = (checked?, &loaded);
    fields::Judged { loaded: &loaded, args, verdict: checked.kind }.require_certainty(&mut source)?;

    if let (Some(page), Content::Operations(history)) = (&args.html, content) {
        let model = if let Some(DataType::Object(model)) = args.model { Some(model) } else { None };
        write_page(page, (name, model), history, &checked)?;
    }
    checked.lines.splice(
        ..0,
        [format!("{name}: {}, {operations}", format.word())].into_iter().chain(remarks(notes, args.order)),
    );
    checked.json["file"] = json!(name);
    checked.json["format"] = json!(format.word());
    checked.json["operations"] = json!(loaded.operations);
    checked.json["unknown_lines"] = json!(notes.unknown);
    checked.json["ignored_fields"] = json!(notes.ignored);
    checked.json["cut_line"] = json!(notes.cut_line);
    checked.json["process_names"] = json!(notes.names);
    Ok(Some(checked))
}

/// Checks a history in the order of its lines. Fails if the order of its times gives the opposite verdict.
fn in_both_orders(loaded: &mut Loaded, args: &CheckArgs) -> Result<Checked, Failure> {
    let checked = verdict::check(loaded, args)?;
    let (Some(by_time), Some(line)) = (loaded.by_time.take(), loaded.notes.first_early) else { return Ok(checked) };

    let by_lines = std::mem::replace(&mut loaded.content, Content::Operations(by_time));
    let other = verdict::check(loaded, &CheckArgs { dot: None, ..args.clone() })?.kind;
    loaded.content = by_lines;
    match (checked.kind, other) {
        (VerdictKind::Pass, VerdictKind::Violated) | (VerdictKind::Violated, VerdictKind::Pass) => {
            Err(Failure::Bad(format!(
                "{}:{line}: the times contradict the order of the lines: the verdict is `{}` by lines, but `{other}` \
                 by time. Use `--order time` to sort the events, or `--order lines` if the clocks are wrong",
                loaded.name, checked.kind
            )))
        }
        _ => Ok(checked),
    }
}

/// Reports what was unusual about the file, and the numbers of named processes.
fn remarks(notes: &Notes, order: Option<Order>) -> Vec<String> {
    const NAMES_MAX: usize = 20;
    let mut lines = Vec::new();
    if let Some(first) = notes.first_unknown {
        lines.push(format!("skipped    {}; the first is line {first}", count(notes.unknown, "unknown line")));
    }
    if let Some(line) = notes.cut_line {
        lines.push(format!("skipped    line {line}, the last one, because it is cut off"));
    }
    if !notes.layout.renamed.is_empty() {
        let names = notes.layout.renamed.iter().map(|(name, meaning)| format!("{name} as {}", meaning.word()));
        lines.push(format!("read       {}", names.collect::<Vec<_>>().join(", ")));
    }
    if !notes.ignored.is_empty() {
        let names = notes.ignored.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
        lines.push(format!("ignored    {names}: `--field` gives a field a meaning"));
    }
    if let Some(first) = notes.first_foreign {
        lines.push(format!("encoding   bytes that are not UTF-8 were read as Latin-1; the first is in line {first}"));
    }
    if let (Some(first), None) = (notes.first_early, order) {
        lines.push(format!("order      by lines, although line {first} has an earlier time than one above it"));
    }

    let names: Vec<String> = notes.names.iter().take(NAMES_MAX).map(|(name, id)| format!("{id} is {name}")).collect();
    if !names.is_empty() {
        let more = if notes.names.len() > NAMES_MAX { "; --json lists the others" } else { "" };
        lines.push(format!("processes  {}{more}", names.join(", ")));
    }
    lines
}

/// Writes a checked history as a web page.
fn write_page(
    path: &Path,
    (name, model): (&str, Option<Model>),
    history: &History,
    checked: &Checked,
) -> Result<(), Failure> {
    let (reason, proof) = reasons(checked);
    let about = json!({
        "scenario": name,
        "about": count(history.operations.len() as u64, "operation"),
        "nodes": 0,
        "seed": null,
        "verdict": checked.kind.to_string(),
        "reasons": [reason],
        "proof": proof,
        "client": "p",
    });
    let is_violated = checked.kind == VerdictKind::Violated;
    let shown = page::of_history(&about, history, model, is_violated.then_some(&checked.json));
    let page = page::html(&[shown], None).map_err(|error| Failure::Internal(error.to_string()))?;
    write_files(&[NewFile::bytes(path.to_owned(), page.as_bytes())])
}

/// Says in short what was found: the consistency model, and why the history violates it. An explanation of
/// several sentences is returned separately.
fn reasons(checked: &Checked) -> (String, Vec<String>) {
    let json = &checked.json;
    let model = json["consistency"].as_str().unwrap_or_default();
    let texts = |found: &serde_json::Value| -> Vec<String> {
        found.as_array().into_iter().flatten().filter_map(|text| text.as_str().map(str::to_owned)).collect()
    };
    let why = match json["evidence"].is_object() {
        true => checked.lines.iter().skip(1).take(1).map(|line| line.trim().to_owned()).collect(),
        false => [texts(&json["anomalies"][0]["sentences"]), texts(&json["story"])].concat(),
    };
    let (short, proof) = match &why[..] {
        [only] => (Some(only.as_str()), Vec::new()),
        _ => (json["anomalies"][0]["anomaly"].as_str(), why.clone()),
    };
    (short.map_or(model.to_owned(), |short| format!("{model}: {short}")), proof)
}

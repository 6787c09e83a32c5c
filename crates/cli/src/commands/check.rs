//! `check`: checks recorded histories against a consistency model.

use crate::args::{CheckArgs, Converted};
use crate::checker::{HistoryFile, histories};
use crate::shared::output::{Failure, print, print_data, say};
use crate::shared::progress::Progress;
use crate::shared::signals::{EXIT_CODE, unless_interrupted};
use crate::shared::write::{Destination, Format, claim, protect, write_files};
use serde_json::json;
use splitbrain_core::text::escape::joined;
use splitbrain_report::history::consistency;
use splitbrain_report::history::linearizability::Checked;
use splitbrain_scenario::VerdictKind;
use std::path::Path;

pub(crate) fn run(args: &CheckArgs, quiet: bool) -> Result<u8, Failure> {
    if args.models {
        return print(&joined(consistency::models())).map(|()| 0);
    }

    let mut files = Vec::new();
    for path in &args.files {
        files.extend(histories(path, &|warning| say(&format!("warning: {warning}"))).map_err(Failure::Bad)?);
    }
    let single =
        [("--html", args.html.is_some()), ("--dot", args.dot.is_some()), ("--convert", args.convert.is_some())];
    if let Some((option, _)) = single.iter().find(|(_, is_given)| *is_given && files.len() > 1) {
        return Err(Failure::Bad(format!("{option} shows one history, so name only one file")));
    }
    files.iter().for_each(|file| protect(file));
    let outputs = Outputs {
        page: args.html.as_ref().map(|path| claim(path, Format::Page)).transpose()?,
        graph: args.dot.as_ref().map(|path| claim(path, Format::Graph)).transpose()?,
    };

    let mut worst = VerdictKind::Pass;
    let mut all = Vec::new();
    let mut code = None;
    for path in &files {
        let (file, options) = (path.clone(), CheckArgs { files: Vec::new(), ..args.clone() });
        let outputs = outputs.clone();
        let Some(result) = unless_interrupted(move || one(&file, &options, &outputs, quiet)) else {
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

/// The files about a history that the user has asked for.
#[derive(Clone)]
struct Outputs {
    page: Option<Destination>,
    graph: Option<Destination>,
}

/// Checks one history and writes its files. Returns `None` after converting it instead.
fn one(path: &Path, args: &CheckArgs, outputs: &Outputs, quiet: bool) -> Result<Option<Checked>, Failure> {
    let mut progress = Progress::new(quiet);
    let options = args.options();
    let file = HistoryFile::read(path, &options, &mut |state| progress.say(state));
    let file = file.inspect_err(|_| progress.clear()).map_err(Failure::Bad)?;

    if let Some(text) = args.convert.and_then(|format| file.converted(format == Converted::Jsonl)) {
        progress.clear();
        for remark in file.remarks() {
            say(&remark);
        }
        return print_data(&text).map(|()| None);
    }

    let checked = file.check(&mut |state| progress.say(state));
    progress.clear();
    let checked = checked.map_err(Failure::Bad)?;

    if let (Some(file), Some(graph)) = (&outputs.graph, &checked.graph) {
        write_files(&[file.text(graph)])?;
    }
    if let (Some(file), Some(page)) = (&outputs.page, &checked.page) {
        write_files(&[file.bytes(page.as_bytes())])?;
    }
    Ok(Some(checked.report))
}

//! The steps from a file to its report.

use super::load::{Content, Loaded, Source};
use super::{CheckOptions, DataType, fields, select};
use serde_json::json;
use splitbrain_consistency::format::converted;
use splitbrain_consistency::history::History;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_report::history::linearizability::Checked;
use splitbrain_report::page;
use splitbrain_report::text::table::count;
use splitbrain_scenario::VerdictKind;
use std::path::Path;

/// The maximum number of named processes in a report.
const NAMES_MAX: usize = 20;

/// Checks the history in a file, which may be compressed with gzip. The path `-` means standard input.
///
/// # Errors
/// Returns an error if the file is not a history, if an option does not apply to it, or if the verdict depends on the
/// order of events or on a field that the options do not explain.
pub fn check_file(path: &Path, options: &CheckOptions) -> Result<CheckedFile, String> {
    HistoryFile::read(path, options, &mut |_| {})?.check(&mut |_| {})
}

/// The result of [`check_file`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CheckedFile {
    /// The verdict, with its reasons as text and as JSON.
    pub report: Checked,
    /// The anomalies for Graphviz, with [`CheckOptions::draws_graph`].
    pub graph: Option<String>,
    /// The history as a web page, with [`CheckOptions::keeps_events`].
    pub page: Option<String>,
}

/// A history that has been read. Its methods are the steps of [`check_file`], and tell `progress` what they are doing.
pub struct HistoryFile<'f> {
    source: Source<'f>,
    options: &'f CheckOptions,
    loaded: Loaded,
}

impl<'f> HistoryFile<'f> {
    /// Reads a file or a pipe.
    pub fn read(path: &'f Path, options: &'f CheckOptions, progress: &mut dyn FnMut(&str)) -> Result<Self, String> {
        let mut source = Source::new(path)?;
        let loaded = source.load(options, progress)?;
        fields::require_given(&loaded, options)?;
        Ok(HistoryFile { source, options, loaded })
    }

    /// Returns the history as JSON lines or as EDN, if its events are in memory.
    pub fn converted(&self, as_json: bool) -> Option<String> {
        let lines = converted(self.with_events()?, as_json, self.loaded.notes.promised.as_deref());
        Some(lines.map(|line| line + "\n").collect())
    }

    fn with_events(&self) -> Option<&History> {
        match &self.loaded.content {
            Content::Operations(history) if self.options.keeps_events => Some(history),
            _ => None,
        }
    }

    /// Checks the history.
    pub fn check(mut self, progress: &mut dyn FnMut(&str)) -> Result<CheckedFile, String> {
        let operations = count(self.loaded.operations, "operation");
        progress(&format!("{}: checking {operations}", self.loaded.name));
        let mut checked = select::check(&mut self.loaded, self.options)?;

        let verdict = checked.report.kind;
        self.require_same_verdict_by_time(verdict)?;
        fields::Judged { loaded: &self.loaded, options: self.options, verdict }.require_certainty(&mut self.source)?;
        checked.page = self.with_events().map(|history| self.page(history, &checked.report)).transpose()?;

        let Loaded { name, format, notes, .. } = &self.loaded;
        let Checked { lines, json, .. } = &mut checked.report;
        lines.splice(..0, self.remarks());
        lines.insert(0, format!("{name}: {}, {operations}", format.word()));
        json["file"] = json!(name);
        json["format"] = json!(format.word());
        json["operations"] = json!(self.loaded.operations);
        json["unknown_lines"] = json!(notes.unknown);
        json["ignored_fields"] = json!(notes.ignored);
        json["cut_line"] = json!(notes.cut_line);
        json["process_names"] = json!(notes.names);
        Ok(checked)
    }

    /// Fails if the order of the times reverses the verdict that the order of the lines has given.
    fn require_same_verdict_by_time(&mut self, verdict: VerdictKind) -> Result<(), String> {
        let loaded = &mut self.loaded;
        let (Some(by_time), Some(line)) = (loaded.by_time.take(), loaded.notes.first_early) else { return Ok(()) };

        let by_lines = std::mem::replace(&mut loaded.content, Content::Operations(by_time));
        let other = select::check(loaded, self.options)?.report.kind;
        loaded.content = by_lines;

        if fields::contradict(verdict, other) {
            return Err(format!(
                "{}:{line}: the times contradict the order of the lines: the verdict is `{verdict}` by lines, but \
                 `{other}` by time. Use `--order time` to sort the events, or `--order lines` if the clocks are wrong",
                loaded.name
            ));
        }
        Ok(())
    }

    /// Reports what was unusual about the file, and the numbers of named processes.
    pub fn remarks(&self) -> Vec<String> {
        let notes = &self.loaded.notes;
        let mut lines = Vec::new();
        if let Some(first) = notes.first_unknown {
            lines.push(Sheet::line(
                "skipped",
                format!("{}; the first is line {first}", count(notes.unknown, "unknown line")),
            ));
        }
        if let Some(line) = notes.cut_line {
            lines.push(Sheet::line("skipped", format!("line {line}, the last one, because it is cut off")));
        }
        if !notes.layout.renamed.is_empty() {
            let names = notes.layout.renamed.iter().map(|(name, meaning)| format!("{name} as {}", meaning.word()));
            lines.push(Sheet::line("read", names.collect::<Vec<_>>().join(", ")));
        }
        if !notes.ignored.is_empty() {
            let names = notes.ignored.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
            lines.push(Sheet::line("ignored", format!("{names}: `--field` gives a field a meaning")));
        }
        if let (Some(first), None) = (notes.first_early, self.options.order) {
            lines.push(Sheet::line(
                "order",
                format!("by lines, although line {first} has an earlier time than one above it"),
            ));
        }

        let names: Vec<String> =
            notes.names.iter().take(NAMES_MAX).map(|(name, id)| format!("{id} is {name}")).collect();
        if !names.is_empty() {
            let more = if notes.names.len() > NAMES_MAX { "; --json lists the others" } else { "" };
            lines.push(Sheet::line("processes", format!("{}{more}", names.join(", "))));
        }
        lines
    }

    fn page(&self, history: &History, checked: &Checked) -> Result<String, String> {
        let model = if let Some(DataType::Object(model)) = self.options.model { Some(model) } else { None };
        let (reason, proof) = reasons(checked);
        let about = json!({
            "scenario": self.loaded.name,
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
        page::html(&[shown], None).map_err(|error| error.to_string())
    }
}

/// Says in short what was found: the consistency model, and why the history violates it. An explanation of
/// several sentences is returned separately.
fn reasons(checked: &Checked) -> (String, Vec<String>) {
    let json = &checked.json;
    let model = json["consistency"].as_str().unwrap_or_default();
    let texts = |found: &serde_json::Value| -> Vec<String> {
        found.as_array().into_iter().flatten().filter_map(|text| text.as_str().map(str::to_owned)).collect()
    };
    let why = if json["evidence"].is_object() {
        checked.lines.iter().skip(1).take(1).map(|line| line.trim().to_owned()).collect()
    } else {
        [texts(&json["anomalies"][0]["sentences"]), texts(&json["story"])].concat()
    };
    let (short, proof) = match &why[..] {
        [only] => (Some(only.as_str()), Vec::new()),
        _ => (json["anomalies"][0]["anomaly"].as_str(), why.clone()),
    };
    (short.map_or(model.to_owned(), |short| format!("{model}: {short}")), proof)
}

//! Writes the web page of a failure into Cargo's target folder.

use crate::Failure;
use crate::show::Shown;
use serde_json::json;
use splitbrain_core::node::Digest;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_report::page;
use std::path::{Path, PathBuf};

/// Writes the page and returns its path.
pub(crate) fn write(shown: &Shown, recording: &Recording, failure: &Failure) -> Result<PathBuf, String> {
    let scenario = shown.ready.scenario();
    let about = json!({
        "scenario": scenario.id,
        "about": scenario.file.about,
        "nodes": scenario.file.nodes,
        // JavaScript would round a large number.
        "seed": failure.seed.map(|seed| seed.to_string()),
        "aliases": {},
        "changes": [],
        "verdict": failure.kind.to_string(),
        "reasons": failure.evidence,
    });
    let mut header = page::explanation(shown.ready, failure.seed.unwrap_or(0), &shown.finished, None);
    header["run"] = about;
    // No command repeats the failure of a test.
    header.get_mut("failure").and_then(|failure| failure.as_object_mut()?.remove("repeat"));
    let run = page::RunWriter::default()
        .finish(&header, recording)
        .map_err(|error| format!("the page cannot be drawn: {error}"))?;
    let html = page::with_runs(&[run], None);

    // Tests run in parallel and may share an actor and a seed, so the name depends on the content.
    let folder = target_folder().join("splitbrain");
    let path = folder.join(format!("{}-{:08x}.html", scenario.id, Digest::fingerprint(&html) as u32));
    let written = std::fs::create_dir_all(&folder).and_then(|()| std::fs::write(&path, html));
    written.map_err(|error| format!("{} cannot be written: {error}", path.display()))?;
    Ok(path)
}

/// Returns the target folder that contains the running program, or else `target` in the working directory.
fn target_folder() -> PathBuf {
    let is_target = |folder: &&Path| ["CACHEDIR.TAG", ".rustc_info.json"].iter().any(|mark| folder.join(mark).exists());
    let program = std::env::current_exe().unwrap_or_default();
    program.ancestors().find(is_target).unwrap_or(Path::new("target")).to_owned()
}

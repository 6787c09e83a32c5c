//! Records failures in the files of a folder.

use crate::shared::control::{Searcher, places};
use crate::shared::export::resolved;
use crate::shared::files::in_folder;
use crate::shared::open::Opened;
use crate::shared::output::{Failure, warn_once};
use crate::shared::provenance::stamped;
use crate::shared::write::{Destination, Kind, claim, is_taken, write_files};
use crate::shared::{executables, host, read};
use serde_json::Value;
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::interrupt;
use splitbrain_registry::Entry;
use splitbrain_report::files::failure::FailureFile;
use splitbrain_scenario::{Finished, Prepared, Scenario, VerdictKind, json_of};
use splitbrain_search::hunt::{FailureKind, Filed, Found, Standing};
use splitbrain_search::shrink::Reason;
use splitbrain_search::sweep::Group;
use std::path::{Path, PathBuf};

/// Writes a recorded failure again, with what has become known about it.
pub(crate) fn update(path: &Path, file: &FailureFile) -> Result<(), Failure> {
    write(&claim(path, Kind::Update)?, file)
}

fn write(destination: &Destination, file: &FailureFile) -> Result<(), Failure> {
    let text = serde_json::to_string_pretty(file).map_err(|error| Failure::Internal(error.to_string()))?;
    write_files(&[destination.data(&format!("{text}\n"))])
}

fn files(folder: &Path) -> impl Iterator<Item = (PathBuf, FailureFile)> {
    in_folder(folder).unwrap_or_default().into_iter().filter_map(|path| match failure_in(&path) {
        Ok(file) => Some((path, file?)),
        Err(why) => {
            warn_once(format!("{}: {why}; it stays as it is, but does not count as a known failure", path.display()));
            None
        }
    })
}

/// Returns `None` for a scenario. `replay` takes those from the same folder.
fn failure_in(path: &Path) -> Result<Option<FailureFile>, String> {
    let text = read::text(path)?;
    match json_of(&text) {
        Ok(file) => Ok(Some(file)),
        Err(_) if json_of::<Value>(&text).is_ok_and(|file| file.get("protocol").is_some()) => Ok(None),
        Err(error) => Err(format!("this is not a failure file: {error}")),
    }
}

pub(crate) fn kind_of(file: &FailureFile) -> FailureKind {
    FailureKind::stored(&file.check, file.kind.as_deref(), &file.evidence, file.cause.clone())
}

/// Returns the failures of a scenario that a folder has, and that are not marked as fixed.
pub(crate) fn known(folder: &Path, scenario: &Scenario) -> Vec<(PathBuf, FailureFile)> {
    files(folder).filter(|(_, file)| file.id == scenario.id && file.fixed.is_none()).collect()
}

/// Returns the kinds of the other open failures of a file's scenario. Those that could pass for it are left out.
pub(crate) fn known_besides(folder: &Path, own: &FailureFile) -> Vec<FailureKind> {
    let all = in_folder(folder).unwrap_or_default().into_iter().filter_map(|path| failure_in(&path).ok()?);
    let open = all.filter(|file| file.id == own.id && file.fixed.is_none()).map(|file| kind_of(&file));
    open.filter(|kind| !kind.accounts_for(&kind_of(own)) && !kind_of(own).accounts_for(kind)).collect()
}

/// Marks each control that may have counted another open failure of the folder.
pub(crate) fn mark_shared_controls(folder: &Path) -> Result<(), Failure> {
    let open = Vec::from_iter(files(folder).filter(|(_, file)| file.fixed.is_none()));
    for (path, file) in &open {
        let mut others = open.iter().filter(|(other, it)| other != path && it.id == file.id).map(|(_, it)| kind_of(it));
        // A copy of the file is no other bug.
        let is_shared = others.any(|other| !other.is_same_as(&kind_of(file)) && other.can_pass_for(&kind_of(file)));
        if let Some(mut control) = file.control.clone().filter(|control| is_shared && !control.shared) {
            control.shared = true;
            update(path, &FailureFile { control: Some(control), ..file.clone() })?;
        }
    }
    Ok(())
}

/// Repeats a seed, and describes its failure if it has one.
pub(crate) fn of_seed(opened: &Opened, seed: u64) -> Result<Option<FailureFile>, Failure> {
    let drawn = opened.swarm.as_ref().map(|swarm| swarm.draw(seed));
    let file = of_run(drawn.as_deref().unwrap_or(opened.ready.as_ref()), seed)?;
    Ok(file.map(|file| with_workload(file, opened)))
}

/// Repeats the shortest failure of a group and describes it. After an interrupt, the file has what the sweep has seen.
fn of_group(opened: &Opened, group: &Group) -> Result<Option<FailureFile>, Failure> {
    let Ok(seed) = group.shortest.parse() else { return Ok(None) };
    let file = of_seed(opened, seed)?;
    let is_failure = matches!(group.kind, VerdictKind::Violated | VerdictKind::Stalled);
    if file.is_some() || !is_failure || !interrupt::is_set() {
        return Ok(file);
    }

    let drawn = opened.swarm.as_ref().map(|swarm| swarm.draw(seed));
    let ready = drawn.as_deref().unwrap_or(opened.ready.as_ref());
    let evidence = group.evidence.join("; ");
    let file = describe(ready, seed, "", (&Reason::new(&group.cause, ""), &evidence), &Recording::default())?;
    // A sweep keeps only the sentences.
    Ok(Some(with_workload(FailureFile { kind: None, ..file }, opened)))
}

/// Repeats the failure of a hunt and describes it. After an interrupt, the file has all but the fingerprints of the
/// run.
pub(crate) fn of_found(opened: &Opened, found: &Found) -> Result<Option<FailureFile>, Failure> {
    let file = match of_run(&found.drawn, found.seed)? {
        None if interrupt::is_set() => {
            Some(describe(&found.drawn, found.seed, "", (&found.reason, &found.evidence), &Recording::default())?)
        }
        file => file,
    };
    Ok(file.map(|file| with_workload(FailureFile { cause: found.cause.clone(), ..file }, opened)))
}

fn of_run(ready: &Prepared, seed: u64) -> Result<Option<FailureFile>, Failure> {
    if interrupt::is_set() {
        return Ok(None);
    }
    of_finished(ready, seed, &host::run(ready, seed))
}

/// Describes the failure of a run from [`host::run`], if it has one.
pub(crate) fn of_finished(ready: &Prepared, seed: u64, finished: &Finished) -> Result<Option<FailureFile>, Failure> {
    let summary = &finished.summary;
    let Some((reason, evidence)) = Reason::of(summary, &ready.scenario().file.expect) else { return Ok(None) };

    let recording = finished.recording.as_ref();
    let mut file =
        describe(ready, seed, &summary.digest, (&reason, &evidence), recording.unwrap_or(&Recording::default()))?;
    file.struck = Some((0..summary.faults.len()).filter(|index| summary.faults[*index].effective > 0).collect());
    file.host = host::record(&finished.observations.inputs, &file.scenario);
    Ok(Some(file))
}

fn describe(
    ready: &Prepared,
    seed: u64,
    digest: &str,
    failure: (&Reason, &str),
    recording: &Recording,
) -> Result<FailureFile, Failure> {
    let whole = serde_json::from_str(&resolved(ready)).map_err(|error| Failure::Internal(error.to_string()))?;
    let mut file = FailureFile::new(stamped(whole), (&ready.scenario().id, seed, digest), failure, recording);
    file.executables = executables::hashes(ready);
    Ok(file)
}

/// Returns the file of a folder that is about the same bug. One that is still open comes first.
fn alike(folder: &Path, file: &FailureFile) -> Option<(PathBuf, FailureFile)> {
    let all = files(folder).filter(|(_, known)| known.id == file.id && kind_of(known).accounts_for(&kind_of(file)));
    all.min_by_key(|(_, known)| known.fixed.is_some())
}

/// Writes a failure under a name that no file has. The branches of a hunt share their seed, so different failures can
/// ask for the same one.
fn write_new(folder: &Path, file: &FailureFile) -> Result<PathBuf, Failure> {
    let name = file.name();
    let numbered = (2..).map(|number| format!("{}-{number}.json", name.trim_end_matches(".json")));
    let paths = [name.clone()].into_iter().chain(numbered).map(|name| folder.join(name));

    for path in paths.filter(|path| !is_taken(path)) {
        match claim(&path, Kind::New).and_then(|destination| write(&destination, file)) {
            // Another process has taken the name first.
            Err(_) if is_taken(&path) => continue,
            written => return written.map(|()| path),
        }
    }
    unreachable!("the numbers do not end")
}

/// Notes a failure in a folder: writes its file, unless there is one about the same bug.
pub(crate) fn store(folder: &Path, file: &FailureFile, entry: &Entry) -> Result<(Filed, FailureFile), Failure> {
    let Some((path, mut known)) = alike(folder, file) else { return store_new(folder, file, entry) };

    if known.fixed.take().is_none() {
        return Ok((of_known(path, &known), known));
    }
    update(&path, &known)?;
    Ok((Filed::new(path, Standing::Regressed), known))
}

/// Writes the failure first, and its places as soon as they are known, because an interrupt can come at any time.
fn store_new(folder: &Path, file: &FailureFile, entry: &Entry) -> Result<(Filed, FailureFile), Failure> {
    let path = write_new(folder, file)?;

    let mut file = file.clone();
    if let Some(control) = places(entry, &file) {
        file.control = Some(control);
        update(&path, &file)?;
    }
    Ok((Filed::new(path, Standing::New), file))
}

/// Keeps the workload that the user wrote in a failure of servers, because `replay` draws further ones from it.
fn with_workload(mut file: FailureFile, opened: &Opened) -> FailureFile {
    if opened.ready.kind().has_places {
        let written = opened.ready.scenario().file.to_json().unwrap_or_default();
        file.control.get_or_insert_default().written = written["workload"].as_object().cloned();
    }
    file
}

pub(crate) fn of_known(path: PathBuf, file: &FailureFile) -> Filed {
    let standing = if file.accepted.is_some() { Standing::Accepted } else { Standing::Ongoing };
    Filed { remark: file.accepted.clone(), ..Filed::new(path, standing) }
}

/// The files that a sweep writes as soon as a seed fails. At its end, each gives way to a shorter run of its failure.
#[derive(Default)]
pub(crate) struct Provisional {
    causes: Vec<String>,
    /// The files that this sweep has created.
    files: Vec<(PathBuf, FailureFile)>,
}

impl Provisional {
    pub fn note(&mut self, folder: &Path, opened: &Opened, seed: u64, cause: &str) -> Result<(), Failure> {
        if self.causes.iter().any(|known| known == cause) {
            return Ok(());
        }
        self.causes.push(cause.to_owned());

        if let Some(file) = of_seed(opened, seed)?.filter(|file| alike(folder, file).is_none()) {
            let (filed, file) = store_new(folder, &file, opened.entry)?;
            self.files.push((filed.path, file));
        }
        Ok(())
    }

    /// Records the failures of these groups, and measures the controls of the new ones. Returns a line about each file.
    pub fn settle(
        mut self,
        folder: &Path,
        opened: &Opened,
        groups: &[Group],
        searcher: Searcher,
    ) -> Result<Vec<String>, Failure> {
        let mut stored = Vec::new();
        for group in groups {
            let Some(file) = of_group(opened, group)? else { continue };
            stored.push(self.record_shortest(folder, &file, opened.entry)?);
        }
        // A failure stays if no shortest run has turned out to be the same.
        stored.extend(self.files.into_iter().map(|(path, file)| (Filed::new(path, Standing::New), file)));

        for (filed, file) in stored.iter().filter(|(filed, _)| filed.standing == Standing::New) {
            let control = searcher.first_control(opened.entry, file);
            update(&filed.path, &FailureFile { control, ..file.clone() })?;
        }
        Ok(stored.iter().map(|(filed, _)| filed.to_string()).collect())
    }

    fn record_shortest(
        &mut self,
        folder: &Path,
        shortest: &FailureFile,
        entry: &Entry,
    ) -> Result<(Filed, FailureFile), Failure> {
        let is_same = |(_, own): &(PathBuf, FailureFile)| kind_of(own).accounts_for(&kind_of(shortest));
        let Some(place) = self.files.iter().position(is_same) else { return store(folder, shortest, entry) };

        let (path, first) = self.files.remove(place);
        // After an interrupt, only the first file has the fingerprints of its run.
        if first.seed == shortest.seed || interrupt::is_set() {
            return Ok((Filed::new(path, Standing::New), first));
        }
        // The folder has the failure at every moment. If the first file cannot be removed, it has it twice.
        let stored = store_new(folder, shortest, entry)?;
        let _ = std::fs::remove_file(path);
        Ok(stored)
    }
}

//! `pack`: writes a failure and the files that it needs into one archive.

use crate::args::{PackArgs, Permission};
use crate::shared::catalog::Catalog;
use crate::shared::host::{self, Differences};
use crate::shared::open::{failing_seed, open};
use crate::shared::output::{Failure, print, say};
use crate::shared::travel::packed::{Entry, collect, write};
use crate::shared::write::{Format, claim, is_taken, outside, write_files};
use crate::shared::{failures, read};
use serde_json::{Value, json};
use splitbrain_core::programs::host::{Access, Inputs};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::sheet::Sheet;
use splitbrain_report::files::failure::FailureFile;
use splitbrain_report::text::run::{permission, program, quoted_path};
use splitbrain_report::text::table::{count, number};
use splitbrain_scenario::VerdictKind;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

pub(crate) fn run(catalog: &Catalog, args: &PackArgs) -> Result<u8, Failure> {
    let opened = open(catalog, &args.run.scenario)?;
    let origin = &opened.scenario.origin.clone();
    let recorded = read::failure(catalog, &args.run.scenario.scenario);
    let given = args.out.as_ref().map(|path| claim(path, Format::Archive)).transpose()?;
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(crate::shared::signals::EXIT_CODE) };
    let ready = opened.drawn(seed).ready;

    let finished = host::run(&ready, seed);
    let mut inputs = finished.observations.inputs.clone();
    if inputs.record.is_none() {
        let why = "runs no program under the supervisor, so it needs no file of this host but a module of its own";
        return Err(Failure::Bad(format!("{origin} {why}")));
    }
    let Some(mut file) = failures::of_finished(&ready, seed, &finished)? else {
        let changes = changes(recorded.as_ref(), &inputs);
        return Err(Failure::Bad(format!(
            "{origin} does not fail here from seed {seed}, so there is nothing to pack{changes}"
        )));
    };
    if let Some(recorded) = recorded {
        if recorded.digest != file.digest {
            say(&format!(
                "warning: the archive gets the run of this host, which differs{}",
                changes(Some(&recorded), &inputs)
            ));
        }
        (file.id, file.control, file.accepted) = (recorded.id, recorded.control, recorded.accepted);
    }
    prepare(&mut file, &mut inputs);

    let cannot = |why: String| Failure::Bad(format!("the archive cannot be written: {why}"));
    let entries = collect(&inputs.paths).map_err(cannot)?;
    let text = serde_json::to_string_pretty(&file).map_err(|error| Failure::Internal(error.to_string()))?;
    let archive = write(&text, &entries).map_err(|error| cannot(error.to_string()))?;

    let destination = given.map_or_else(|| claim(usual_path(&file, &archive), Format::Archive), Ok)?;
    write_files(&[destination.bytes(&archive)])?;
    let path = destination.path();
    print(&joined(listing(&entries, path, archive.len())))?;
    let written = Some(outside(path)).filter(|path| path.is_file()).and_then(|path| File::open(path).ok());
    if written.is_some_and(|archive| !repeats(archive, &file.digest)) {
        say(&format!("error: the run in {} is not the recorded one: `replay` says what differs", path.display()));
        return Ok(VerdictKind::Nondeterministic.exit_code());
    }
    Ok(0)
}

/// Returns a path that is free, or has this very archive. Different failures can have the same name.
fn usual_path(file: &FailureFile, archive: &[u8]) -> PathBuf {
    let name = file.name();
    let stem = name.trim_end_matches(".json");
    let numbered = (2..).map(|number| format!("{stem}-{number}.tar.gz"));
    let mut paths = [format!("{stem}.tar.gz")].into_iter().chain(numbered).map(PathBuf::from);

    let is_same = |place: &Path| place.is_file() && std::fs::read(place).is_ok_and(|found| found == archive);
    paths.find(|path| !is_taken(path) || is_same(&outside(path))).expect("the numbers do not end")
}

/// Lets another process run the archive, so that nobody sends one that lacks a file.
fn repeats(archive: File, digest: &str) -> bool {
    let mut replay = Command::new(std::env::current_exe().unwrap_or_default());
    replay.args(["replay", "--quiet", "--json", "/dev/stdin"]).args(Permission::passed_on());
    let ran = replay.stdin(archive).stderr(Stdio::inherit()).output();
    let results: Option<Value> = ran.ok().and_then(|ran| serde_json::from_slice(&ran.stdout).ok());
    results.is_some_and(|all| all[0]["digest"] == digest)
}

fn changes(recorded: Option<&FailureFile>, inputs: &Inputs) -> String {
    let compare =
        |file: &FailureFile| Some(Differences::between(file.host.as_ref()?, &host::record(inputs, &file.scenario)?));
    let Differences { of_programs, of_machine } = recorded.and_then(compare).unwrap_or_default();
    of_programs.iter().chain(&of_machine).map(|clause| format!("; {clause}")).collect()
}

/// Lets the failure run among its files, whatever the host has that unpacks them.
fn prepare(file: &mut FailureFile, inputs: &mut Inputs) {
    // The built-in drivers are a part of the run. If none has started, the scenario only needs the name.
    if let Ok(own) = std::env::current_exe() {
        file.scenario["config"]["host"]["splitbrain"] = json!(own.to_string_lossy());
    }
    if let Some(record) = &mut file.host {
        record.scenario = host::hash_of_scenario(&file.scenario);
        record.is_packed = true;
        inputs.note(PathBuf::from(&record.folder), Access::Seen);
    }
}

fn listing(entries: &[Entry], path: &Path, size: usize) -> Vec<String> {
    let mut files = Vec::from_iter(entries.iter().filter_map(|entry| Some((&entry.path, entry.packed_size()?))));
    files.sort();

    let mut lines =
        Vec::from_iter(files.iter().map(|(path, size)| format!("{:>13}  {}", number(*size), path.display())));
    let (bytes, others) = (files.iter().map(|(_, size)| size).sum(), (entries.len() - files.len()) as u64);
    lines.extend([
        String::new(),
        Sheet::line(
            "packed",
            format!("{} with {} bytes, as listed above", count(files.len() as u64, "file"), number(bytes)),
        ),
        Sheet::line("", format!("the names and sizes of {} further files, folders and links", number(others))),
        Sheet::line("written", format!("{}: {} bytes", path.display(), number(size as u64))),
        Sheet::line("repeat", format!("{} replay {}{}", program(), quoted_path(&path.to_string_lossy()), permission())),
    ]);
    lines
}

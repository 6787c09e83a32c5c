//! `inspect`: stops a run of real programs at a moment, and writes their files, stacks and memory.

mod report;

use crate::args::{InspectArgs, Stop};
use crate::shared::catalog::Catalog;
use crate::shared::open::{Opened, failing_seed, no_seed_for_a_schedule, open_without_start};
use crate::shared::output::{Failure, plain, print, print_bytes, say, say_bytes};
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::write::{Destination, Format, Kind, claim, outside, write_files};
use crate::shared::{host, read};
use splitbrain_core::node::NodeId;
use splitbrain_core::programs::host::{HostRecord, Inputs};
use splitbrain_core::programs::inspection::{Breakpoint, Errand, Findings, Inspection};
use splitbrain_core::text::escape::joined;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::interrupt;
use splitbrain_report::files::failure::FailureFile;
use splitbrain_report::text::table::{count, number};
use splitbrain_scenario::{Prepared, RunOptions};
use std::collections::BTreeSet;
use std::path::Component::ParentDir;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// The report in the folder. It shows that the folder may be replaced.
const REPORT: &str = "inspection.txt";

pub(crate) fn run(catalog: &Catalog, args: &InspectArgs, quiet: bool) -> Result<u8, Failure> {
    let opened = open_without_start(catalog, &args.run.scenario)?;
    check(&opened, args)?;
    args.out.as_deref().map(claim_folder).transpose()?;
    let _listening = listen();
    let Some(seed) = failing_seed(&opened, args.run.seed) else { return Ok(EXIT_CODE) };
    let Opened { scenario, ready, .. } = opened.drawn(seed);
    let usual = || Path::new("output").join(scenario.id.trim_start_matches('.')).join(seed.to_string()).join("inspect");
    let folder = args.out.clone().unwrap_or_else(usual);
    let summary = claim_folder(&folder)?;

    // Only the end of a run shows its violation, if that is in the history.
    let whole = matches!(args.at, None | Some(Stop::Violation)).then(|| ready.run(seed, RunOptions::default()).summary);
    let (moment, guilty) = moment(args.at, whole.as_ref())?;
    let nodes = nodes(args, &ready, guilty)?;

    let inspection = Rc::new(Inspection {
        moment,
        folder: clear(&folder, &summary)?,
        copies_code: !catalog.stored.is_empty(),
        command: (!args.command.is_empty()).then(|| errand(args)),
        nodes,
        now: Default::default(),
        is_held: Default::default(),
        findings: Default::default(),
    });
    let options =
        RunOptions { inspection: Some(inspection.clone()), inputs: inspection.copies_code, ..RunOptions::default() };
    let stopped = ready.run(seed, options);
    if interrupt::is_set() {
        return Ok(EXIT_CODE);
    }

    let findings = inspection.findings.take();
    check_findings(&findings, moment, &stopped.summary)?;
    for (node, root) in BTreeSet::from_iter(findings.cores.iter().filter_map(|it| Some((it.node, it.root.as_ref()?)))) {
        name_copies(&inspection.folder_of(node).join(root), &stopped.observations.inputs);
    }
    let file = read::failure(catalog, &args.run.scenario.scenario);
    let warnings = file.iter().flat_map(|file| warnings(file, whole.as_ref())).chain(overrun(&inspection, &findings));
    warnings.for_each(|warning| say(&format!("warning: {warning}")));

    let text = joined(report::lines(&inspection.nodes, &findings, whole.as_ref(), &folder));
    for node in &inspection.nodes {
        if let Some(stacks) = report::stacks(*node, &findings) {
            write_files(&[claim(folder.join(node.to_string()).join(report::STACKS), Kind::New)?.text(&stacks)])?;
        }
    }
    write_files(&[summary.text(&text)])?;

    let Some(exit) = &findings.exit else { return print(&text).map(|()| 0) };
    if !quiet {
        say(&report::of_errand(inspection.nodes[0], &findings));
    }
    let (program, record) = (&args.command[0], file.and_then(|file| file.host));
    exit.clone().map_err(|why| match record.filter(|record| record.is_packed && !has_program(record, program)) {
        Some(_) => Failure::Bad(format!("the archive lacks `{program}`: it has only the programs that its run uses")),
        None => Failure::Bad(format!("`{program}` {why}")),
    })
}

fn has_program(record: &HostRecord, program: &str) -> bool {
    let mut folders = record.variables.get("PATH").into_iter().flat_map(std::env::split_paths);
    program == "splitbrain" || Path::new(program).is_file() || folders.any(|folder| folder.join(program).is_file())
}

/// Explains why a run has stopped after a later step than the requested one.
fn overrun(inspection: &Inspection, findings: &Findings) -> Option<String> {
    let (before, last) = (inspection.now.get().step, findings.end.step);
    matches!(inspection.moment, Breakpoint::Step(step) if step < last).then(|| {
        format!("the steps {} to {last} are one event, so the run can stop only after {before} or {last}", before + 1)
    })
}

/// Gives each copy of a library the paths by which programs have opened it, because a debugger looks for those.
fn name_copies(root: &Path, inputs: &Inputs) {
    let below = |path: &Path| root.join(path.strip_prefix("/").unwrap_or(path));
    let stays_below = |path: &&PathBuf| {
        let deeper = |depth: usize, part| if part == ParentDir { depth.checked_sub(1) } else { Some(depth + 1) };
        path.components().skip(1).try_fold(0, deeper).is_some()
    };

    for path in inputs.paths.keys().filter(stays_below) {
        let Some(copy) = path.canonicalize().ok().map(|real| below(&real)).filter(|it| it.is_file()) else { continue };
        // A name that exists already is as good.
        let name = below(path);
        let _ = std::fs::create_dir_all(name.parent().unwrap_or(root)).and_then(|()| std::fs::hard_link(copy, &name));
    }
}

fn check(opened: &Opened, args: &InspectArgs) -> Result<(), Failure> {
    let Opened { scenario, ready, .. } = opened;
    no_seed_for_a_schedule(scenario, args.run.seed.is_some())?;
    let origin = &scenario.origin;

    if !ready.kind().needs_programs {
        return Err(Failure::Bad(format!("{origin} runs no real programs: `view` shows the states of its nodes")));
    }
    if ready.harness().warning.is_some() {
        return Err(Failure::Bad(format!("{origin} runs its program without the supervisor, which `inspect` needs")));
    }
    if scenario.file.schedule.is_some() && !args.command.is_empty() {
        return Err(Failure::Bad(format!(
            "{origin} is a schedule, which has no steps for a command: use its failure file"
        )));
    }
    Ok(())
}

/// Returns where the run stops, and the node of its violation. `whole` is the run up to its end, if that is needed.
fn moment(at: Option<Stop>, whole: Option<&Summary>) -> Result<(Breakpoint, Option<NodeId>), Failure> {
    match (at, whole.map(|summary| &summary.ending)) {
        (Some(Stop::At(moment)), _) => Ok((moment, None)),
        (_, Some(Ending::Violated(violation))) => Ok((Breakpoint::Time(violation.time), violation.node)),
        (Some(Stop::Violation), _) => Err(Failure::Bad("--at: this run violates nothing".to_owned())),
        (None, _) => Ok((Breakpoint::End, None)),
    }
}

fn nodes(args: &InspectArgs, ready: &Prepared, guilty: Option<NodeId>) -> Result<Vec<NodeId>, Failure> {
    let count = ready.scenario().file.nodes - ready.harness().helpers;
    if let Some(unknown) = args.node.iter().find(|node| node.index() >= count as usize) {
        return Err(Failure::Bad(format!("--node: {unknown} runs no program, expected n1 to n{count}")));
    }

    let is_chosen =
        |node: &NodeId| args.node.contains(node) || args.node.is_empty() && guilty.is_none_or(|it| it == *node);
    let nodes: Vec<NodeId> = NodeId::all(count).filter(is_chosen).collect();
    if nodes.len() != 1 && !args.command.is_empty() {
        return Err(Failure::Bad(format!("a command runs on one node: add `--node` with one of n1 to n{count}")));
    }
    Ok(nodes)
}

fn errand(args: &InspectArgs) -> Errand {
    Errand {
        words: args.command.clone(),
        timeout: args.timeout,
        print: |bytes| _ = print_bytes(bytes),
        print_error: say_bytes,
    }
}

/// Claims a folder that is empty, or has nothing but an earlier inspection. Returns the file for the report.
fn claim_folder(folder: &Path) -> Result<Destination, Failure> {
    claim(folder, Kind::OwnFolder(REPORT, Format::Inspection))?;
    if let Some(other) = foreign_entry(folder) {
        return Err(Failure::Bad(format!(
            "{} has other files than an inspection, such as {}; choose another folder",
            folder.display(),
            other.display()
        )));
    }
    claim(folder.join(REPORT), Format::Inspection)
}

/// Returns something that a user has put into the folder of an inspection, or into that of one of its nodes.
fn foreign_entry(folder: &Path) -> Option<PathBuf> {
    let names_in = |folder: &Path| {
        let entries = outside(folder).read_dir().into_iter().flatten().flatten();
        Vec::from_iter(entries.map(|entry| entry.file_name().to_string_lossy().into_owned()))
    };
    let is_core =
        |name: &str| name.starts_with("core.") && (name.ends_with(".ended") || name.ends_with(char::is_numeric));
    let is_of_node =
        |name: &String| ["files", "disk", "root", report::STACKS].contains(&name.as_str()) || is_core(name);

    for name in names_in(folder).into_iter().filter(|name| name != REPORT) {
        let path = folder.join(&name);
        if name.parse::<NodeId>().is_err() || !outside(&path).is_dir() {
            return Some(path);
        }
        if let Some(other) = names_in(&path).into_iter().find(|name| !is_of_node(name)) {
            return Some(path.join(other));
        }
    }
    None
}

/// Removes an earlier inspection, and marks the folder as that of a new one. Returns the path by which nodes reach it.
fn clear(folder: &Path, summary: &Destination) -> Result<PathBuf, Failure> {
    // The user may have added a file while the run was searched.
    claim_folder(folder)?;

    let path = outside(folder);
    for entry in path.read_dir().into_iter().flatten().flatten().filter(|entry| entry.file_name() != REPORT) {
        let removed = std::fs::remove_dir_all(entry.path());
        removed.map_err(|error| Failure::Bad(format!("{} cannot be replaced: {}", folder.display(), plain(&error))))?;
    }
    write_files(&[summary.text("")]).map(|()| path)
}

fn check_findings(findings: &Findings, moment: Breakpoint, summary: &Summary) -> Result<(), Failure> {
    if let Some(error) = findings.errors.first() {
        return Err(Failure::Bad(error.clone()));
    }
    if findings.is_reached {
        return Ok(());
    }

    let end = format!("the run ends at {}, after step {}", findings.end.time.rounded(), number(findings.end.step));
    let strikes = matches!(moment, Breakpoint::Strike(_))
        .then(|| format!(" and {} of a failpoint", count(findings.strikes, "strike")));
    let why = if let Ending::Undecided(why) = &summary.ending { format!(": {why}") } else { String::new() };
    Err(Failure::Bad(format!("--at: {end}{}{why}", strikes.unwrap_or_default())))
}

/// Says if this is not the run of the failure file.
fn warnings(file: &FailureFile, whole: Option<&Summary>) -> Vec<String> {
    let changed = file.host.iter().flat_map(|record| host::changed_files(record).into_values());
    let differs = whole.is_some_and(|summary| summary.digest != file.digest);
    changed.chain(differs.then(|| "this is not the recorded run: `replay` says what differs".to_owned())).collect()
}

//! `replay`: repeats recorded failures, and says of each that it still fails, that it is fixed, or that it cannot tell.

mod answer;
mod judgement;
mod outdated;
mod scenarios;

use crate::args::{Permission, ReplayArgs};
use crate::shared::catalog::Catalog;
use crate::shared::control::{Searcher, stored};
use crate::shared::failures::{kind_of, known_besides, mark_shared_controls, update};
use crate::shared::files::{in_folder, json_files};
use crate::shared::host::{self, Differences};
use crate::shared::open::Opened;
use crate::shared::output::{Failure, print, print_bytes, print_json, say, warn_once};
use crate::shared::scripts::{Updated, with_current_script};
use crate::shared::signals::{EXIT_CODE, listen};
use crate::shared::workers::workers;
use crate::shared::write::{Kind, claim};
use crate::shared::{executables, link, read, travel};
use answer::{Answer, Replayed};
use judgement::{Recorded, judge};
use serde_json::Value;
use splitbrain_core::text::escape::joined;
use splitbrain_engine::run::interrupt;
use splitbrain_registry::find;
use splitbrain_report::files::failure::FailureFile;
use splitbrain_report::files::json::ENGINE;
use splitbrain_report::text::table::number;
use splitbrain_scenario::{Scenario, VerdictKind, json_of};
use splitbrain_search::hunt::FailureKind;
use splitbrain_search::replay::{Control, Surroundings};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

pub(crate) fn run(catalog: &Catalog, args: &ReplayArgs, quiet: bool) -> Result<u8, Failure> {
    let searcher = Searcher { pool: &workers(args.jobs)?, quiet };
    let mut paths = Vec::new();
    for path in &args.failures {
        paths.extend(if catalog.stored(path).is_some() || path.to_str().is_some_and(link::is_link) {
            vec![path.clone()]
        } else if path.is_dir() {
            failures_in(path)?
        } else {
            vec![catalog.file(path).unwrap_or_else(|| path.clone())]
        });
    }

    let (mut worst, mut results, _listening) = (Answer::Fixed, Vec::new(), listen());
    for path in paths.into_iter().take_while(|_| !interrupt::is_set()) {
        let link = path.to_str().filter(|name| link::is_link(name));
        let replayed = match catalog.stored(&path) {
            _ if let Some(link) = link => replay_link(catalog, link, args, searcher)?,
            Some(moved) => replay(catalog, &path, &moved.text, args, searcher)?,
            None if travel::needs_own_process(&path) => {
                let (answer, result) = in_own_process(&path, args, quiet)?;
                worst = worst.max(answer);
                results.extend(result);
                continue;
            }
            None => {
                let text = catalog.text(&path).map_or_else(|| text_of(&path), |text| Ok(text.to_owned()))?;
                replay(catalog, &path, &text, args, searcher)?
            }
        };
        worst = worst.max(replayed.weight());
        let name = if link.is_some() { Path::new(link::ORIGIN) } else { &path };
        if args.json { results.push(replayed.json(name)) } else { print(&joined(replayed.lines(name, args.verbose)))? }
    }
    if args.json {
        print_json(&results.into())?;
    }
    if interrupt::is_set() {
        say("interrupted: the search is not complete");
        return Ok(EXIT_CODE);
    }

    let verdict = match worst {
        Answer::Fixed => VerdictKind::Pass,
        Answer::CannotTell => VerdictKind::Undecided,
        Answer::StillFails => VerdictKind::Violated,
    };
    Ok(verdict.exit_code())
}

fn failures_in(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let entries = folder.read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
    let archives = BTreeSet::from_iter(entries.filter(|path| path.to_string_lossy().ends_with(".tar.gz")));
    let files = if archives.is_empty() { json_files(folder)? } else { in_folder(folder).unwrap_or_default() };
    Ok(files.into_iter().chain(archives).collect())
}

/// Repeats a failure for which a process must move. Returns the answer, and with `--json` the result.
fn in_own_process(path: &Path, args: &ReplayArgs, quiet: bool) -> Result<(Answer, Vec<Value>), Failure> {
    let mut child = Command::new(std::env::current_exe().unwrap_or_default());
    child.arg("replay").args(args.json.then_some("--json")).args(args.update.then_some("--update"));
    child.args(args.verbose.then_some("--verbose")).args(Permission::passed_on());
    child.args(quiet.then_some("--quiet")).args(args.jobs.map(|jobs| format!("--jobs={jobs}")));
    child.args(args.accept.as_ref().map(|reason| format!("--accept={reason}")));
    child.args(args.search.map(|seeds| format!("--search={seeds}"))).arg("--").arg(path).stderr(Stdio::inherit());
    let ended =
        child.output().map_err(|error| Failure::Internal(format!("splitbrain cannot start itself: {error}")))?;

    let answer = match ended.status.code() {
        Some(0) => Answer::Fixed,
        Some(1) => Answer::StillFails,
        Some(4) => Answer::CannotTell,
        _ if interrupt::is_set() => Answer::CannotTell,
        _ => return Err(Failure::Bad(format!("{} cannot be repeated", path.display()))),
    };
    if !args.json {
        print_bytes(&ended.stdout)?;
    }
    Ok((answer, serde_json::from_slice(&ended.stdout).unwrap_or_default()))
}

/// Repeats all failures in a folder, and prints the results: to standard error if standard output is for data.
pub(crate) fn replay_all(catalog: &Catalog, folder: &Path, is_data: bool, searcher: Searcher) -> Result<(), Failure> {
    let mut lines = Vec::new();
    for path in in_folder(folder).unwrap_or_default().into_iter().take_while(|_| !interrupt::is_set()) {
        lines.extend(replay(catalog, &path, &text_of(&path)?, &ReplayArgs::default(), searcher)?.lines(&path, false));
    }
    match is_data {
        true => lines.iter().for_each(|line| say(line)),
        false if lines.is_empty() => {}
        false => print(&joined(lines.into_iter().chain([String::new()])))?,
    }
    Ok(())
}

fn text_of(path: &Path) -> Result<String, Failure> {
    read::text(path).map_err(|why| Failure::Bad(format!("{}: {why}", path.display())))
}

fn replay_link(catalog: &Catalog, link: &str, args: &ReplayArgs, searcher: Searcher) -> Result<Replayed, Failure> {
    if args.update || args.accept.is_some() {
        return Err(Failure::Bad("--update and --accept change a file from `--failures`, found a link".to_owned()));
    }
    let linked = link::read(catalog.entries, link)?;
    let opened = open(catalog, Scenario::parse_with_recovery(&linked.scenario, link, &[])?)?;
    Ok(scenarios::replay_scenario(&opened, args.search, linked.doubt, searcher)?.in_words_of(&opened))
}

fn replay(
    catalog: &Catalog,
    path: &Path,
    text: &str,
    args: &ReplayArgs,
    searcher: Searcher,
) -> Result<Replayed, Failure> {
    let updated = with_current_script(text, path);
    let mut replayed = replay_as(catalog, path, text, updated.as_ref(), args, searcher)?;
    replayed.details.extend(updated.map(|updated| updated.remark));
    Ok(replayed)
}

/// `text` is that of the file, which runs unless it has been `brought` up to date.
fn replay_as(
    catalog: &Catalog,
    path: &Path,
    text: &str,
    brought: Option<&Updated>,
    args: &ReplayArgs,
    searcher: Searcher,
) -> Result<Replayed, Failure> {
    let current = brought.map_or(text, |updated| &updated.text);
    let name = path.display().to_string();
    let refuse_to_accept = |what: &str| match args.accept {
        Some(_) => Err(Failure::Bad(format!("--accept: {name} is {what}, expected a file from `--failures`"))),
        None => Ok(()),
    };
    if json_of::<Value>(text).is_ok_and(|file| file.get("protocol").is_some()) {
        refuse_to_accept("a scenario")?;
        let opened = open(catalog, Scenario::parse_with_recovery(current, &name, &[])?)?;
        let edited = brought.and_then(|updated| updated.edited.as_deref());
        return replay_written(&opened, path, edited, args, searcher);
    }

    let recorded: FailureFile = json_of(text)
        .map_err(|why| Failure::Bad(format!("{name}: this is not a failure file or a scenario: {why}")))?;
    let opened = open(catalog, Scenario::parse(current, &name, &[])?)?;

    // Other seeds could need files that an archive lacks, and its programs cannot have been fixed.
    if recorded.host.as_ref().is_some_and(|record| record.is_packed) {
        refuse_to_accept("a packed failure")?;
        if args.update || args.search.is_some() {
            warn_once(format!("{name} is a packed failure, so --update and --search do not apply"));
        }
        return Ok(replay_failure(&opened, &recorded, Some(0), &[], searcher));
    }

    if args.update || args.accept.is_some() {
        claim(path, Kind::Update)?;
    }
    // Another open failure must not keep this one from being fixed, nor excuse it.
    let folder = path.parent().filter(|it| *it != Path::new("")).unwrap_or(Path::new("."));
    let others = if opened.ready.kind().has_places { known_besides(folder, &recorded) } else { Vec::new() };

    let (mut replayed, renewed) = match outdated::search(&opened, Some(&recorded.check), args.search, searcher)? {
        Some(mut searched) => {
            let renewed = if args.update { searched.renewed(&recorded)? } else { None };
            (Replayed { accepted: recorded.accepted.clone(), ..searched.replayed }, renewed)
        }
        None => (replay_failure(&opened, &recorded, args.search, &others, searcher), None),
    };
    let file = updated(&opened, renewed.unwrap_or_else(|| recorded.clone()), &mut replayed, args, searcher);
    if file != recorded {
        update(path, &file)?;
        mark_shared_controls(folder)?;
    }
    Ok(replayed)
}

/// Repeats the file of a scenario or a schedule. `edited` is the path of its script, if that has been edited.
fn replay_written(
    opened: &Opened,
    path: &Path,
    edited: Option<&str>,
    args: &ReplayArgs,
    searcher: Searcher,
) -> Result<Replayed, Failure> {
    let file = &opened.scenario.file;
    // If the user has edited the script, that explains a change better than the version does.
    if edited.is_none()
        && let Some(mut searched) = outdated::search(opened, scenarios::expected_check(file), args.search, searcher)?
    {
        if args.update {
            searched.update_schedule(path, searcher)?;
        }
        return Ok(searched.replayed);
    }

    let name = path.display();
    if args.update {
        warn_once(format!("{name} is not a failure file or an outdated schedule, so --update leaves it as it is"));
    }
    if args.search.is_some() && file.schedule.is_some() {
        warn_once(format!("{name} is a schedule, which has no other seeds, so --search does not apply"));
    }
    if let Some(open) = edited.and_then(|script| scenarios::after_edit(opened, script)) {
        return Ok(open);
    }
    Ok(scenarios::replay_scenario(opened, args.search, None, searcher)?.in_words_of(opened))
}

/// Applies `--update` and `--accept`.
fn updated(
    opened: &Opened,
    mut file: FailureFile,
    replayed: &mut Replayed,
    args: &ReplayArgs,
    searcher: Searcher,
) -> FailureFile {
    match replayed.answer {
        Answer::Fixed if args.update => _ = file.fixed.get_or_insert_with(|| ENGINE.to_owned()),
        Answer::StillFails if args.update => file.fixed = None,
        Answer::Fixed | Answer::CannotTell | Answer::StillFails => {}
    }
    if let Some(reason) = &args.accept {
        // Today's rates are accepted too. The next hunt notes its own.
        (file.accepted, file.hunted, replayed.accepted) = (Some(reason.clone()), None, Some(reason.clone()));
    }

    let is_broken = replayed.answer == Answer::StillFails && replayed.state != "fails differently";
    let is_partial = |control: &Control| control.places.is_empty() || control.rate.seeds == 0;
    let lacks_own = file
        .control
        .as_ref()
        .is_none_or(|control| control.shared || opened.ready.kind().has_places && is_partial(control));
    let wants_control = args.accept.is_some() || args.update && (lacks_own || args.search.is_some());
    if is_broken
        && wants_control
        && let Some(control) = searcher.control(opened.entry, &file, args.search)
    {
        replayed.details += &format!("; its control now fails in {}", control.rate);
        file.control = Some(control);
    }
    file
}

fn open<'e>(catalog: &Catalog<'e>, scenario: Scenario) -> Result<Opened<'e>, Failure> {
    let entry = find(catalog.entries, &scenario)?;
    let ready = entry.load(scenario)?;
    if catalog.tries_start {
        ready.try_start(catalog.progress)?;
    }
    ready.warnings().into_iter().for_each(warn_once);
    Ok(Opened { entry, scenario: ready.scenario().clone(), ready, swarm: None })
}

fn replay_failure(
    opened: &Opened,
    file: &FailureFile,
    seeds: Option<u64>,
    known: &[FailureKind],
    searcher: Searcher,
) -> Replayed {
    let mut finished = host::run(&opened.ready, file.seed.0);
    let place = match file.differs(&finished.recording.take().unwrap_or_default()) {
        // A later version can add facts for its checks to the trace. The digest leaves them out.
        Some(_) if finished.summary.digest == file.digest => "the run is the same, only its trace differs".to_owned(),
        Some(_) if file.digest.is_empty() => "the file has no fingerprint of the run".to_owned(),
        Some((from, to)) if from >= to => format!("the run differs from step {} on", number(to)),
        Some((from, to)) => format!("the run first differs between steps {} and {}", number(from), number(to)),
        None => "the run is the same".to_owned(),
    };

    let around = Surroundings { entry: opened.entry, known };
    let recorded = Recorded { evidence: &file.evidence, place, kind: kind_of(file) };
    let mut replayed =
        judge(searcher, &stored(file, &opened.ready), around, &finished, seeds, Some(recorded)).in_words_of(opened);
    replayed.accepted.clone_from(&file.accepted);
    if replayed.state == "still fails" && file.fixed.is_some() {
        replayed.state = "fails again";
    }

    replayed.details.extend((file.engine != ENGINE).then(|| format!("; found by {}", file.engine)));
    replayed.details.extend(host::restored(&opened.ready).map(|restored| format!("; {restored}")));
    match file.host.as_ref().zip(host::record(&finished.observations.inputs, &file.scenario)) {
        Some((recorded, now)) => {
            replayed.compare(Differences::between(recorded, &now), finished.summary.digest == file.digest)
        }
        None => replayed.details += &executables::changes(&file.executables, opened.ready.as_ref()),
    }
    replayed
}

//! `replay`: repeats recorded failures, and says of each that it still fails, that it is fixed, or that it cannot tell.

use crate::args::ReplayArgs;
use crate::shared::catalog::Catalog;
use crate::shared::failures::write;
use crate::shared::files::{in_folder, json_files};
use crate::shared::host::{self, Differences};
use crate::shared::open::{Opened, failing_seed, load, playable};
use crate::shared::output::{Failure, print, print_bytes, print_json, say, warn_once};
use crate::shared::{executables, read, travel};
use serde_json::{Value, json};
use splitbrain_core::spec::escape::{QUOTE, joined};
use splitbrain_registry::find;
use splitbrain_report::failure::FailureFile;
use splitbrain_report::json::ENGINE;
use splitbrain_report::table::{count, number};
use splitbrain_scenario::{Finished, Problem, Scenario, VerdictKind, json_of};
use splitbrain_search::replay::{Findings, Found, Stored};
use splitbrain_search::shrink::Reason;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Another distribution differs in every library.
const DIFFERENCES_SHOWN: usize = 8;

/// From best to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Answer {
    Fixed,
    CannotTell,
    StillFails,
}

/// What has become of a recorded failure.
struct Replayed {
    answer: Answer,
    /// The answer in more exact words.
    state: &'static str,
    check: Option<String>,
    details: String,
    /// The number of runs.
    runs: u64,
    /// How the host differs from the recorded one.
    differences: Vec<String>,
    /// That of the stored seed's run.
    digest: String,
}

impl Replayed {
    fn compare(&mut self, Differences { of_programs, of_machine }: Differences, is_same_run: bool) {
        // Only another host can have taken the failure away.
        if self.answer == Answer::Fixed && of_programs.is_empty() {
            (self.answer, self.state) = (Answer::CannotTell, "cannot tell");
            self.details.insert_str(0, "no program has changed, but the recorded run cannot be repeated here; ");
        }

        self.differences = of_programs.into_iter().chain(of_machine.into_iter().filter(|_| !is_same_run)).collect();
        self.details.extend(self.differences.iter().take(DIFFERENCES_SHOWN).map(|clause| format!("; {clause}")));
        if let further @ 1.. = self.differences.len().saturating_sub(DIFFERENCES_SHOWN) {
            self.details += &format!("; `--json` has {}", count(further as u64, "further difference"));
        }
    }

    fn line(&self, path: &Path) -> String {
        let Replayed { state, details, .. } = self;
        let is_violated = self.answer == Answer::StillFails && self.check.as_deref() != Some("stalled");
        let verb = if is_violated { " was violated" } else { "" };
        let check = self.check.as_ref().map_or(String::new(), |check| format!(": {check}{verb}"));
        let is_fixed = self.answer == Answer::Fixed && self.check.is_some();
        format!("{}: {}{state}{check} ({details})", path.display(), if is_fixed { "fixed, " } else { "" })
    }

    fn json(&self, path: &Path) -> Value {
        let Replayed { answer, state, check, details, runs, differences, digest } = self;
        let (fails, answer) =
            (*answer == Answer::StillFails, ["fixed", "cannot tell", "still fails"][*answer as usize]);
        json!({
            "file": path.display().to_string(), "check": check, "answer": answer, "fails": fails, "state": state,
            "details": details, "runs": runs, "differences": differences, "digest": digest,
        })
    }
}

pub(crate) fn run(catalog: &Catalog, args: &ReplayArgs) -> Result<u8, Failure> {
    let mut paths = Vec::new();
    for path in &args.failures {
        paths.extend(if catalog.stored(path).is_some() {
            vec![path.clone()]
        } else if path.is_dir() {
            failures_in(path)?
        } else {
            vec![catalog.file(path).unwrap_or_else(|| path.clone())]
        });
    }

    let (mut worst, mut results) = (Answer::Fixed, Vec::new());
    for path in paths {
        let replayed = match catalog.stored(&path) {
            Some(moved) => replay(catalog, &path, &moved.text, args.update, args.search)?,
            None if travel::needs_own_process(&path) => {
                let (answer, result) = in_own_process(&path, args)?;
                worst = worst.max(answer);
                results.extend(result);
                continue;
            }
            None => {
                let text = catalog.text(&path).map_or_else(|| text_of(&path), |text| Ok(text.to_owned()))?;
                replay(catalog, &path, &text, args.update, args.search)?
            }
        };
        worst = worst.max(replayed.answer);
        if args.json { results.push(replayed.json(&path)) } else { print(&joined([replayed.line(&path)]))? }
    }
    if args.json {
        print_json(&results.into())?;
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
fn in_own_process(path: &Path, args: &ReplayArgs) -> Result<(Answer, Vec<Value>), Failure> {
    let mut child = Command::new(std::env::current_exe().unwrap_or_default());
    child.arg("replay").args(args.json.then_some("--json")).args(args.update.then_some("--update"));
    child.args(args.search.map(|seeds| format!("--search={seeds}"))).arg("--").arg(path).stderr(Stdio::inherit());
    let ended =
        child.output().map_err(|error| Failure::Internal(format!("splitbrain cannot start itself: {error}")))?;

    let answer = match ended.status.code() {
        Some(0) => Answer::Fixed,
        Some(1) => Answer::StillFails,
        Some(4) => Answer::CannotTell,
        _ => return Err(Failure::Bad(format!("{} cannot be repeated", path.display()))),
    };
    if !args.json {
        print_bytes(&ended.stdout)?;
    }
    Ok((answer, serde_json::from_slice(&ended.stdout).unwrap_or_default()))
}

/// Repeats all failures in a folder, and prints the results: to standard error if standard output is for data.
pub(crate) fn replay_all(catalog: &Catalog, folder: &Path, is_data: bool) -> Result<(), Failure> {
    let mut lines = Vec::new();
    for path in in_folder(folder).unwrap_or_default() {
        lines.push(replay(catalog, &path, &text_of(&path)?, false, None)?.line(&path));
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

fn replay(catalog: &Catalog, path: &Path, text: &str, update: bool, seeds: Option<u64>) -> Result<Replayed, Failure> {
    let name = path.display().to_string();
    if json_of::<Value>(text).is_ok_and(|file| file.get("protocol").is_some()) {
        let opened = open(catalog, Scenario::parse_with_recovery(text, &name, &[])?)?;
        if update {
            warn_once(format!("{name} is not a failure file, so --update leaves it as it is"));
        }
        return replay_scenario(&opened, seeds);
    }

    let mut file: FailureFile = json_of(text).map_err(|error| {
        let why = Problem::in_json(&error);
        Failure::Bad(format!("{name}: this is not a failure file or a scenario: {why}"))
    })?;

    // Other seeds could need files that an archive lacks, and its programs cannot have been fixed.
    let is_packed = file.host.as_ref().is_some_and(|record| record.is_packed);
    if is_packed && (update || seeds.is_some()) {
        warn_once(format!("{name} is a packed failure, so --update and --search do not apply"));
    }
    let (update, seeds) = if is_packed { (false, Some(0)) } else { (update, seeds) };
    let replayed = replay_failure(&open(catalog, Scenario::parse(text, &name, &[])?)?, &file, seeds);

    let fixed = match replayed.answer {
        Answer::Fixed => Some(file.fixed.clone().unwrap_or_else(|| ENGINE.to_owned())),
        Answer::CannotTell => file.fixed.clone(),
        Answer::StillFails => None,
    };
    if update && fixed != file.fixed {
        file.fixed = fixed;
        write(path.to_owned(), &file)?;
    }
    Ok(replayed)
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

fn replay_failure(opened: &Opened, file: &FailureFile, seeds: Option<u64>) -> Replayed {
    let mut finished = host::run(&*opened.ready, file.seed.0);
    let place = match file.differs(&finished.recording.take().unwrap_or_default()) {
        // A later version can add facts for its checks to the trace. The digest leaves them out.
        Some(_) if finished.summary.digest == file.digest => "the run is the same, only its trace differs".to_owned(),
        Some(_) if file.digest.is_empty() => "the file has no fingerprint of the run".to_owned(),
        Some((from, to)) if from >= to => format!("the run differs from step {} on", number(to)),
        Some((from, to)) => format!("the run first differs between steps {} and {}", number(from), number(to)),
        None => "the run is the same".to_owned(),
    };

    let stored = Stored { seed: file.seed.0, check: &file.check, struck: file.struck.as_deref() };
    let recorded = Recorded { evidence: &file.evidence, place };
    let mut replayed = judge(opened, &stored, &finished, seeds, Some(recorded));
    if replayed.state == "still fails" && file.fixed.is_some() {
        replayed.state = "fails again";
    }

    replayed.details.extend((file.engine != ENGINE).then(|| format!("; found by {}", file.engine)));
    let had_other_tcp = opened.ready.kind().makes_connections && opened.scenario.predates_model_of_tcp();
    if had_other_tcp && finished.summary.digest != file.digest {
        replayed.details += "; its release had a TCP without fast retransmission and congestion window";
    }
    replayed.details.extend(host::restored(&*opened.ready).map(|restored| format!("; {restored}")));
    match file.host.as_ref().zip(host::record(&finished.observations.inputs, &file.scenario)) {
        Some((recorded, now)) => {
            replayed.compare(Differences::between(recorded, &now), finished.summary.digest == file.digest)
        }
        None => replayed.details += &executables::changes(&file.executables, opened.ready.as_ref()),
    }
    replayed
}

/// Repeats a scenario or a schedule. The failure that it records is the one that it expects.
fn replay_scenario(opened: &Opened, seeds: Option<u64>) -> Result<Replayed, Failure> {
    let seed = failing_seed(opened, None).unwrap_or_default();
    let finished = opened.ready.run(seed, false);
    playable(&opened.scenario, &finished)?;

    let expect = &opened.scenario.file.expect;
    if let Some(check) = expect.violates.as_deref().or(expect.stalls.as_ref().map(|_| "stalled")) {
        return Ok(judge(opened, &Stored { seed, check, struck: None }, &finished, seeds, None));
    }

    let (check, evidence) = Reason::of(&finished.summary, expect).map(|(reason, why)| (reason.check, why)).unzip();
    let (answer, state) = match finished.verdict.kind {
        _ if check.is_some() => (Answer::StillFails, "fails"),
        VerdictKind::Pass => (Answer::Fixed, "does not fail"),
        VerdictKind::Vacuous => (Answer::CannotTell, "cannot tell"),
        VerdictKind::Undecided => (Answer::CannotTell, "is undecided"),
        _ => (Answer::StillFails, "misses an expectation"),
    };
    let details = evidence.or(finished.verdict.reasons.first().cloned());
    Ok(Replayed {
        answer,
        state,
        check,
        details: details.unwrap_or_else(|| "all checks hold".to_owned()),
        runs: 1,
        differences: Vec::new(),
        digest: finished.summary.digest,
    })
}

/// What a failure file knows about its run.
struct Recorded<'a> {
    evidence: &'a str,
    /// Where the present run parts from it.
    place: String,
}

/// Searches around the run of a stored failure, unless it shows that.
fn judge(opened: &Opened, stored: &Stored, run: &Finished, seeds: Option<u64>, recorded: Option<Recorded>) -> Replayed {
    let seeds = match opened.scenario.file.schedule {
        Some(_) => 0,
        None => seeds.unwrap_or(opened.ready.kind().replay_seeds),
    };
    let findings =
        stored.search(&*opened.ready, &run.summary, seeds, &|file| load(opened.entry, &opened.scenario, file));

    let mut news = None;
    let (answer, state, why) = match (&findings.failure, findings.doubt()) {
        (Some(found), _) if found.reason.check != stored.check => {
            let why = format!("{}: {}", found.reason.check, found.evidence);
            (Answer::StillFails, "fails differently", vec![why, in_run(found, stored)])
        }
        (Some(found), _) => {
            // One check can fail for many reasons.
            let headline = |evidence: &str| evidence.split(QUOTE).next().unwrap_or_default().to_owned();
            let is_new = recorded.as_ref().is_some_and(|it| headline(it.evidence) != headline(&found.evidence));
            news = is_new.then(|| format!("now {}", headline(&found.evidence)));

            let evidence = if recorded.is_none() { found.evidence.clone() } else { String::new() };
            (Answer::StillFails, "still fails", vec![evidence, in_run(found, stored)])
        }
        (None, Some(doubt)) => (Answer::CannotTell, "cannot tell", vec![doubt, effort(&findings)]),
        (None, None) => (Answer::Fixed, "no longer fails", vec![effort(&findings)]),
    };

    let place = recorded.map(|recorded| recorded.place);
    let details: Vec<String> = why.into_iter().chain(place).chain(news).filter(|part| !part.is_empty()).collect();
    Replayed {
        answer,
        state,
        check: Some(stored.check.to_owned()),
        details: details.join("; "),
        runs: findings.runs,
        differences: Vec::new(),
        digest: run.summary.digest.clone(),
    }
}

/// Says which run has failed, unless it is the stored one.
fn in_run(found: &Found, stored: &Stored) -> String {
    match &found.failpoint {
        Some(failpoint) => format!("it shows with {failpoint}"),
        None if found.seed == stored.seed => String::new(),
        None => format!("seed {} shows it now", found.seed),
    }
}

fn effort(findings: &Findings) -> String {
    let moved = (findings.moved > 0).then(|| format!(", {} of them with a failpoint at another call", findings.moved));
    format!("no failure in {}{}", count(findings.runs, "run"), moved.unwrap_or_default())
}

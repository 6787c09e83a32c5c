//! `exec --hunt`: cuts the power under one program, and lets another one judge what is left.
//!
//! The program need not run again for each state of its disk, because the model has them all (Pillai et al. 2014, "All
//! File Systems Are Not Created Equal").

use super::{Options, exit_code, say};
use splitbrain_core::node::Nanos;
use splitbrain_core::programs::places::PlaceId;
use splitbrain_core::text::escape::QUOTE;
use splitbrain_host::disk::{FileSystem, Image};
use splitbrain_host::exec::{Cut, CutPoint, Ending, Exec, Feed, Leftover, Observer, Ran, Start, Streams};
use splitbrain_host::log::short;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow::{Break, Continue};
use std::path::PathBuf;

/// The simulated time between two programs.
const BOOT: Nanos = Nanos::from_secs(1);
/// A check that retries for ever must not stop the hunt.
const CHECK_TIMEOUT: Nanos = Nanos::from_secs(600);
const PER_PLACE: u32 = 16;

const VIOLATED: u8 = 1;
const BAD_INPUT: u8 = 2;
const UNDECIDED: u8 = 4;
const VACUOUS: u8 = 5;

#[derive(clap::Args)]
pub(super) struct HuntOptions {
    /// Cut the power at every place where the program changes a file or prints, and run --check on what is left
    #[arg(long, requires = "check", conflicts_with = "trace_calls")]
    pub hunt: bool,
    /// A line for `sh` that must exit with 0. Its standard input is what the program had printed to standard output
    #[arg(long, value_name = "LINE", requires = "hunt")]
    check: Option<String>,
    /// A line for `sh` that runs first. No power failure affects its files
    #[arg(long, value_name = "LINE", requires = "hunt")]
    setup: Option<String>,
    /// What a power failure can leave: `ext4`, `xfs`, `posix`, or by default `journaled` for the first two
    #[arg(long, value_name = "NAME", requires = "hunt", value_parser = file_system)]
    file_system: Option<FileSystem>,
    /// The most cuts at one place. They spread over the run [default: 16]
    #[arg(long, value_name = "COUNT", requires = "hunt", value_parser = clap::value_parser!(u32).range(1..))]
    per_place: Option<u32>,
    /// A new folder for the files and the output with which the check fails
    #[arg(short, long, value_name = "DIR", requires = "hunt")]
    out: Option<PathBuf>,
}

fn file_system(text: &str) -> Result<FileSystem, String> {
    serde_json::from_value(text.to_lowercase().into()).map_err(|_| "expected ext4, xfs, posix or journaled".to_owned())
}

fn name_of(file_system: FileSystem) -> String {
    format!("{file_system:?}").to_lowercase()
}

impl HuntOptions {
    /// Returns the options that repeat a hunt.
    pub fn words(&self) -> Vec<String> {
        let values = [
            ("--setup", self.setup.clone()),
            ("--check", self.check.clone()),
            ("--file-system", self.file_system.map(name_of)),
            ("--per-place", self.per_place.map(|count| count.to_string())),
        ];
        let given = values.into_iter().filter_map(|(name, value)| Some([name.to_owned(), value?])).flatten();
        self.hunt.then(|| "--hunt".to_owned()).into_iter().chain(given).collect()
    }
}

/// Ends a hunt with an exit code. Its report has been printed.
struct Stop(u8);

fn stop(code: u8, why: &str) -> Stop {
    let mut lines = why.split(QUOTE);
    say(&format!("error: {}", lines.next().unwrap_or_default()));
    lines.for_each(|line| say(&format!("  | {line}")));
    Stop(code)
}

/// A cut of the first run.
struct Known {
    moment: CutPoint,
    changes: u64,
    printed: usize,
}

/// What the cuts of a group have in common.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Place(PlaceId),
    WriteBack,
    End,
}

#[derive(Default)]
struct Effort {
    groups: BTreeSet<Group>,
    possible_cuts: usize,
    cuts: usize,
    checks: usize,
}

struct Hunt<'a> {
    options: &'a Options,
    /// The program, as a report names it.
    name: String,
    setup: Option<Exec>,
    program: Exec,
    check: Exec,
    effort: Effort,
}

/// Returns the exit code.
pub(super) fn run(options: &Options, program: Exec) -> Result<u8, String> {
    let HuntOptions { setup, check, out, .. } = &options.hunt;
    out.as_deref().map(splitbrain_cli::claim_new_folder).transpose()?;

    let shell = |line: &String| options.exec("sh", &["-c".into(), line.into()]);
    let mut check = shell(check.as_ref().expect("--hunt requires it"))?.with_other_process_ids();
    check.timeout = check.timeout.or(Some(CHECK_TIMEOUT));
    let (name, setup) = (format!("`{}`", options.command[0].display()), setup.as_ref().map(shell).transpose()?);

    let mut hunt = Hunt { options, name, setup, program, check, effort: Effort::default() };
    let streams = RefCell::new(Streams::new(false, say));
    let outcome = options.all_seeds().try_for_each(|seed| hunt.try_seed(seed, Feed::Own(&streams)));
    streams.into_inner().finish()?;
    if let Err(Stop(code)) = outcome {
        return Ok(code);
    }

    let Effort { groups, possible_cuts, cuts, checks } = hunt.effort;
    let places = groups.iter().filter(|group| matches!(group, Group::Place(_))).count();
    say(&format!("the check passes in all {checks} states, after {cuts} of {possible_cuts} cuts at {places} places"));
    Ok(0)
}

impl Hunt<'_> {
    /// Only the program gets the `input`.
    fn try_seed(&mut self, seed: u64, input: Feed) -> Result<(), Stop> {
        let file_system = self.options.hunt.file_system.unwrap_or_default();
        let empty = Start { seed, time: Nanos::ZERO, folder: &Image::default(), file_system, input: Feed::Bytes(&[]) };
        let prepared =
            self.setup.as_ref().map(|setup| self.must_succeed(setup, "the set-up", empty, None)).transpose()?;
        let start =
            prepared.as_ref().map_or(empty, |ran| Start { time: ran.time + BOOT, folder: &ran.folder, ..empty });
        let start = Start { input, ..start };

        // The first run only lists the cuts.
        let mut known = Vec::new();
        let mut note = |cut: &Cut| {
            known.truncate(cut.number);
            known.push(Known { moment: cut.moment.clone(), changes: cut.changes, printed: cut.printed.len() });
            Continue(())
        };
        let whole = self.must_succeed(&self.program, &self.name, start, Some(&mut note))?;
        self.try_out_check(start, &whole, &known)?;

        let chosen = self.choose(&known);
        let (mut judged, mut outcome) = (BTreeSet::new(), Ok(()));
        let mut judge = |cut: &Cut| {
            if chosen.contains(&cut.number) {
                let is_new = |leftover: &Leftover| judged.insert((leftover.fingerprint, cut.printed.len()));
                let mut new = cut.leftovers(seed).into_iter().filter(is_new);
                outcome = new.try_for_each(|leftover| self.judge(start, (cut, known.len()), &leftover));
            }
            if outcome.is_ok() { Continue(()) } else { Break(()) }
        };
        let again = launch(&self.program, &self.name, start, Some(&mut judge))?;
        outcome?;

        if again.printed != whole.printed || failure(&again).is_some() {
            return Err(stop(UNDECIDED, &format!("{} does not repeat its run from seed {seed}", self.name)));
        }
        self.effort.checks += judged.len();
        Ok(())
    }

    /// Runs a program that has no power failure to blame.
    fn must_succeed(&self, exec: &Exec, name: &str, start: Start, observer: Option<Observer>) -> Result<Ran, Stop> {
        let ran = launch(exec, name, start, observer)?;
        let Some(how) = failure(&ran) else { return Ok(ran) };

        let stop = stop(BAD_INPUT, &format!("{name} fails even without a power failure: it {how}"));
        ran.heard.stack.iter().for_each(|line| say(line));
        if let Some(path) = &ran.read_only_path {
            say(&format!("note: it cannot change {path}, because the host's files are read-only: let --setup copy it"));
        }
        say(&self.options.repeat(start.seed));
        Err(stop)
    }

    /// Makes sure that a pass would mean something.
    fn try_out_check(&self, start: Start, whole: &Ran, known: &[Known]) -> Result<(), Stop> {
        let changes = known.last().map_or(0, |end| end.changes);
        if changes == 0 {
            let why = "changes no file below the current directory, so a power failure can take nothing from it";
            return Err(stop(VACUOUS, &format!("{} {why}", self.name)));
        }

        let at_end =
            Start { time: whole.time + BOOT, folder: &whole.folder, input: Feed::Bytes(&whole.printed), ..start };
        self.must_succeed(&self.check, "the check", at_end, None)?;

        // The notes are the same for all seeds.
        if self.effort.cuts > 0 {
            return Ok(());
        }
        if failure(&launch(&self.check, "the check", Start { folder: start.folder, ..at_end }, None)?).is_none() {
            say("note: the check also passes if all changes are lost, so it can find only damaged files");
        } else if known.iter().all(|cut| cut.printed == 0 || cut.changes == changes) && whole.printed.contains(&b'\n') {
            let lines = whole.printed.iter().filter(|byte| **byte == b'\n').count();
            let note = "prints its lines only after its last change: if they confirm earlier ones, flush each at once";
            (lines > 1).then(|| say(&format!("note: {} {note}", self.name)));
        }
        Ok(())
    }

    /// Returns the numbers of the cuts to try: for each place the first, the last, and others evenly between them.
    fn choose(&mut self, known: &[Known]) -> BTreeSet<usize> {
        let mut groups: BTreeMap<Group, Vec<usize>> = BTreeMap::new();
        for (number, cut) in known.iter().enumerate() {
            let group = match &cut.moment {
                CutPoint::Before(place) => Group::Place(place.id),
                CutPoint::BeforeWriteBack => Group::WriteBack,
                CutPoint::AfterEnd => Group::End,
            };
            groups.entry(group).or_default().push(number);
        }

        let most = self.options.hunt.per_place.unwrap_or(PER_PLACE) as usize;
        let spread = |numbers: &Vec<usize>| {
            let (count, last) = (most.min(numbers.len()), numbers.len() - 1);
            Vec::from_iter((0..count).map(|turn| numbers[last - last * turn / (count - 1).max(1)]))
        };
        let chosen: BTreeSet<usize> = groups.values().flat_map(spread).collect();

        self.effort.groups.extend(groups.keys());
        self.effort.possible_cuts += known.len();
        self.effort.cuts += chosen.len();
        chosen
    }

    /// Runs the check on one state. The cut is one of `count`.
    fn judge(&self, start: Start, (cut, count): (&Cut, usize), leftover: &Leftover) -> Result<(), Stop> {
        let after = Start { time: cut.time + BOOT, folder: &leftover.folder, input: Feed::Bytes(cut.printed), ..start };
        let ran = launch(&self.check, "the check", after, None)?;
        let Some(how) = failure(&ran) else { return Ok(()) };

        let stop = stop(VIOLATED, &format!("after a power failure, the check {how}"));
        ran.heard.stack.iter().for_each(|line| say(line));
        describe(cut, count, leftover).iter().for_each(|line| say(line));
        match self.options.hunt.out.as_ref().map(|folder| (folder.display(), leftover.write(folder, cut.printed))) {
            Some((folder, Ok(()))) => say(&format!("written: {folder}/files and {folder}/printed")),
            Some((folder, Err(error))) => say(&format!("error: {folder} cannot be written: {error}")),
            None => say("files: `--out DIR` writes what the check has found"),
        }
        say(&self.options.repeat(start.seed));
        Err(stop)
    }
}

/// Runs a program, unless the supervisor is unable to.
fn launch(exec: &Exec, name: &str, start: Start, observer: Option<Observer>) -> Result<Ran, Stop> {
    let ran =
        exec.run_on_disk(start, observer).map_err(|why| stop(BAD_INPUT, &format!("{name} cannot start: {why}")))?;
    match (&ran.ending, &ran.heard.damaged) {
        (Some(Ending::Unsupported(why)), _) | (_, Some(why)) => Err(stop(UNDECIDED, &format!("{name} {why}"))),
        _ => Ok(ran),
    }
}

/// Returns the end of a sentence about a program that has failed.
fn failure(Ran { ending, heard, log, .. }: &Ran) -> Option<String> {
    let how = match ending.as_ref().filter(|ending| exit_code(ending, heard) != 0)? {
        _ if let Some(assertion) = &heard.failure => assertion.clone(),
        Ending::Exited(exit) => exit.to_string(),
        Ending::Stalled { why, threads } => format!("{why} ({})", threads.join(", ")),
        Ending::Unsupported(why) => why.clone(),
    };
    Some(how + &log.excerpt())
}

fn describe(cut: &Cut, count: usize, leftover: &Leftover) -> Vec<String> {
    let moment = match &cut.moment {
        CutPoint::Before(place) => format!("before {place}"),
        CutPoint::BeforeWriteBack => "while changes are on their way to the disk".to_owned(),
        CutPoint::AfterEnd => "after the program has ended".to_owned(),
    };
    let mut lines = vec![format!("cut: {} of {count}, {moment}", cut.number + 1)];

    match leftover.file_system {
        Some(model) => lines.extend(leftover.losses().iter().map(|what| format!("lost on {}: {what}", name_of(model)))),
        None => lines.push("lost: nothing, so a kill has the same effect".to_owned()),
    }

    let printed = String::from_utf8_lossy(cut.printed);
    lines.push(match (printed.lines().count(), printed.lines().last()) {
        (count, Some(last)) => format!("printed: up to line {count}, which is `{}`", short(last)),
        (_, None) => "printed: nothing yet".to_owned(),
    });
    lines
}

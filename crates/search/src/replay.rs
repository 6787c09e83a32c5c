//! Looks for a stored failure around the faults that have caused it.
//!
//! Any change of a program shifts its timing and the calls that its failpoints meet, so one run that passes proves
//! little. The search runs other seeds, and moves each failpoint to the calls around its own.

use crate::shrink::Reason;
use splitbrain_core::node::Nanos;
use splitbrain_core::node::failpoints::{CALLED_BY, FailpointAction, Side};
use splitbrain_engine::faults::declared::{Failpoint, Fault, Kind};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::interrupt;
use splitbrain_scenario::{Runnable, ScenarioFile};

/// The number of later calls to which a failpoint moves, in each of its forms.
const CALLS: u32 = 6;

/// The values of `choice` that leave nothing, only data, only names, and all changes but one; the last two for both
/// file systems.
const DISKS: [u32; 6] = [0, 1, 2, 3, 10, 11];

/// Prepares a scenario, unless it is invalid.
pub type Load<'a> = &'a dyn Fn(&ScenarioFile) -> Option<Box<dyn Runnable>>;

/// What the runs of a search have shown.
#[derive(Default)]
pub struct Findings {
    /// The number of runs.
    pub runs: u64,
    /// The number of those that have a moved failpoint.
    pub moved: u64,
    /// The failure, if a run shows it. Otherwise the first failure of another check.
    pub failure: Option<Found>,
    /// The faults that the failure may need, and that have not struck yet: their indexes and headlines.
    idle: Vec<(usize, String)>,
    /// Why no run has tested the check so far.
    untested: Option<String>,
    /// Why the first run without a result has none.
    undecided: Option<String>,
}

impl Findings {
    /// Says why the runs prove nothing, although they pass.
    pub fn doubt(&self) -> Option<String> {
        let idle = || self.idle.first().map(|(_, fault)| format!("`{fault}` never strikes"));
        self.undecided.clone().or_else(idle).or(self.untested.clone())
    }
}

/// A run that fails.
pub struct Found {
    /// Its seed.
    pub seed: u64,
    /// Its failpoint, if that is not the stored one.
    pub failpoint: Option<String>,
    /// The kind of its failure.
    pub reason: Reason,
    /// What was observed.
    pub evidence: String,
}

/// A stored failure.
pub struct Stored<'a> {
    /// Its seed.
    pub seed: u64,
    /// The check that has failed, or `stalled`.
    pub check: &'a str,
    /// The indexes of the faults that had an effect, if its file has them.
    pub struck: Option<&'a [usize]>,
}

impl Stored<'_> {
    /// Continues after the run of the stored seed, with `seeds` others and the moved failpoints, until the check fails.
    pub fn search(&self, ready: &dyn Runnable, first: &Summary, seeds: u64, load: Load) -> Findings {
        let file = &ready.scenario().file;
        let faults = first.faults.iter().map(|fault| fault.fault.clone()).enumerate();
        let idle = faults.filter(|(index, _)| self.may_need(*index, file, first)).collect();

        let untested = Some(format!("`{}` has nothing to judge", self.check));
        let mut findings = Findings { idle, untested, ..Findings::default() };
        if self.note(ready, self.seed, first, None, &mut findings) {
            return findings;
        }

        // What leads up to a failpoint may be rare, and the stored seed is the most likely to have it.
        let mut moved = moved(file).into_iter().filter_map(|(how, file)| Some((how, load(&file)?))).peekable();
        let mut seeds = (1..=seeds).map(|step| self.seed.wrapping_add(step)).peekable();
        let cut_short =
            ending_at_last_fault(file).filter(|_| ready.kind().shrinks_by_time).and_then(|file| load(&file));
        let mut fails = |ready: &dyn Runnable, seed, how| {
            self.note(ready, seed, &ready.run(seed, false).summary, how, &mut findings) || interrupt::is_set()
        };
        while moved.peek().is_some() || seeds.peek().is_some() {
            if moved.next().is_some_and(|(how, ready)| fails(&*ready, self.seed, Some(how)))
                || seeds.next().is_some_and(|seed| {
                    fails(ready, seed, None) || cut_short.as_ref().is_some_and(|short| fails(&**short, seed, None))
                })
            {
                break;
            }
        }
        findings
    }

    /// Without a record, these are the faults that do not depend on chance.
    fn may_need(&self, index: usize, file: &ScenarioFile, run: &Summary) -> bool {
        match self.struck {
            Some(struck) => struck.contains(&index),
            None if file.plan.is_some() => false,
            None => !run.faults[index].may_be_missing,
        }
    }

    /// Adds a run to the findings. Returns whether it shows the failure.
    fn note(&self, ready: &dyn Runnable, seed: u64, run: &Summary, moved: Option<Move>, all: &mut Findings) -> bool {
        let file = &ready.scenario().file;
        all.runs += 1;
        all.moved += u64::from(moved.is_some());

        if let Some((reason, evidence)) = Reason::of(run, &file.expect) {
            let is_same = reason.check == self.check;
            if is_same || all.failure.is_none() {
                let failpoint = moved.and_then(|how| serde_json::to_string(&file.faults[how.index]).ok());
                all.failure = Some(Found { seed, failpoint, reason, evidence });
            }
            return is_same;
        }

        if let Ending::Undecided(why) = &run.ending {
            all.undecided.get_or_insert(format!("seed {seed} is undecided: {why}"));
        } else if has_judged(run, self.check) {
            // Some call on some file always occurs, so it does not show that the run has reached the stored place.
            let is_anywhere = |index| moved.is_some_and(|how| how.index == index && how.is_anywhere);
            all.idle.retain(|(index, _)| run.faults[*index].effective == 0 || is_anywhere(*index));
            if all.untested.is_some() {
                // A failpoint that misses is either idle or not needed.
                let misses = file
                    .faults
                    .iter()
                    .zip(&run.faults)
                    .any(|(fault, count)| matches!(fault.kind, Kind::Failpoint(_)) && count.effective == 0);
                all.untested = run.sometimes.missed_in_run().next().filter(|_| !misses);
            }
        }
        false
    }
}

/// A failpoint at another call.
#[derive(Clone, Copy)]
struct Move {
    /// Its index among the faults.
    index: usize,
    /// Whether it keeps neither the call, the file nor the function of the stored one.
    is_anywhere: bool,
}

fn is_on_any_file(failpoint: &Failpoint) -> bool {
    failpoint.file.as_deref() == Some("*") && failpoint.function.is_none()
}

/// Returns whether a check has had something to judge. A program names its own assertions.
fn has_judged(run: &Summary, check: &str) -> bool {
    if let Some((_, property)) = run.sometimes.properties().find(|(name, _)| *name == check) {
        return !property.is_missed();
    }
    match run.checked.iter().find(|(name, _)| *name == check) {
        Some((_, count)) => *count > 0,
        // Limits and stalls need only clients, and the assertions of a driver exist only when they fail.
        None => !run.not_guaranteed.contains(&check) && (run.clients.done > 0 || run.clients.begun == 0),
    }
}

/// Returns the scenario with its final reads right after its last fault, before clients overwrite what that has lost.
fn ending_at_last_fault(file: &ScenarioFile) -> Option<ScenarioFile> {
    let start = |fault: &Fault| fault.timing.at.filter(|_| !matches!(fault.kind, Kind::Failpoint(_)));
    let last =
        file.faults.iter().map(|fault| Some(start(fault)?.max)).collect::<Option<Vec<_>>>()?.into_iter().max()?;

    let mut file = file.clone();
    (file.run.length, file.run.after_faults) = (last + Nanos::from_millis(1), Some(Nanos::ZERO));
    file.workload.script.is_none().then_some(file)
}

/// Returns the scenario with one failpoint at another call. The nearest are first.
fn moved(file: &ScenarioFile) -> Vec<(Move, ScenarioFile)> {
    let mut all = Vec::new();
    for (index, fault) in file.faults.iter().enumerate().rev() {
        let Kind::Failpoint(stored) = &fault.kind else { continue };
        for failpoint in around(stored) {
            // A file with a generated name is stored as `*` too.
            let is_anywhere = failpoint.call.is_none() && is_on_any_file(&failpoint) && !is_on_any_file(stored);
            let mut file = file.clone();
            file.faults[index].kind = Kind::Failpoint(failpoint);
            all.push((Move { index, is_anywhere }, file));
        }
    }
    all
}

/// Returns the failpoints on both sides of the next calls that fit a form of this one.
fn around(stored: &Failpoint) -> Vec<Failpoint> {
    let other = if stored.side == Side::Before { Side::After } else { Side::Before };
    let sides = if stored.does == FailpointAction::Error { &[stored.side][..] } else { &[stored.side, other] };

    // What a power failure leaves depends on the unsynced changes, which an edit can reorder.
    let with_choice = |choice| {
        let mut failpoint = stored.clone();
        failpoint.choice = Some(choice);
        failpoint
    };
    let mut all: Vec<_> = DISKS.into_iter().filter(|_| stored.does.is_power_failure()).map(with_choice).collect();

    for form in forms(stored) {
        for skip in (0..CALLS).map(|skip| (skip > 0).then_some(skip)) {
            for side in sides {
                let mut failpoint = form.clone();
                (failpoint.skip, failpoint.side) = (skip, *side);
                all.extend((failpoint != *stored && !all.contains(&failpoint)).then_some(failpoint));
            }
        }
    }
    all
}

/// Returns ever wider forms of a failpoint. A compiler can inline its function, and a fix can replace its call.
fn forms(stored: &Failpoint) -> Vec<Failpoint> {
    let mut named = stored.clone();
    named.place = None;

    let mut without_function = named.clone();
    without_function.function = None;

    // The innermost caller may be a wrapper of just this call, so the next one says more about its neighbours.
    let mut in_function = named.clone();
    in_function.function = named.function.as_ref().and_then(|all| all.split(CALLED_BY).take(2).last().map(Into::into));
    (in_function.call, in_function.file, in_function.line) = (None, None, None);

    // An interpreter has no functions.
    let mut on_same_file = in_function.clone();
    on_same_file.file = named.file.clone();

    let mut on_any_file = in_function.clone();
    on_any_file.function = None;
    on_any_file.file = named.call.is_none_or(|call| call.is_on_disk()).then(|| "*".to_owned());

    // Those that name nothing are invalid, and do not run.
    let nearby = if in_function.function.is_some() { in_function } else { on_same_file };
    vec![named, without_function, nearby, on_any_file]
}

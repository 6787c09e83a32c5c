//! Removes strikes from a run that has failed until the guilty ones remain, and names its cause.
//!
//! A run stays the same up to any disturbance, so a search by halves finds the disturbance after which it first fails.
//! Without an earlier disturbance, all later calls move. So the nemesis plays the remaining disturbances anew, at
//! several times.

use super::cluster::Cluster;
use super::disturbance::{Change, Disturbance, PlannedStrike};
use super::execution::Trial;
use super::faults::{Class, Position, fault};
use super::mutation::Mutation;
use super::nemesis::Source;
use super::{Servers, next_milli};
use crate::hunt::cause::{Cause, Severity, are_losses};
use crate::hunt::job::Job;
use crate::shrink::Reason;
use splitbrain_core::node::{Nanos, Purpose, SortedSet, Span, Stream};
use splitbrain_core::programs::external::FileEffect;
use splitbrain_core::programs::failpoints::{FailpointAction, Observed};
use splitbrain_core::programs::places::{Place, form_of_path};
use splitbrain_engine::faults::declared::{Fault, Kind, Target};
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use splitbrain_engine::run::interrupt;

/// A failure may need a rare timing besides its strikes. So some disturbances get up to this many runs before they
/// count as innocent.
const TRIES_MAX: u32 = 24;
const TRIES_MIN: u32 = 2;
/// Those runs may take this much work, which is about a second.
const WORK_OF_TRIES: u64 = 120_000;
/// The removal of disturbances ends after this many attempts, or after this many times the work of the run and of those
/// tries.
const REMOVALS_MAX: usize = 8;
const WORK_OF_REMOVALS: u64 = 2;
/// The number of lost files that get a control run each.
const FILES_MAX: usize = 8;

pub struct Blame {
    pub trial: Trial,
    pub cause: Option<Cause>,
    /// The disturbances of the first run up to its failure.
    pub judged_disturbances: Vec<Disturbance>,
}

/// The simplest run so far that has a failure.
struct Case<'a> {
    servers: &'a Servers<'a>,
    cluster: Cluster,
    reason: Reason,
    best: Trial,
    draws: Stream,
    /// That of all attempts.
    work: u64,
}

impl Servers<'_> {
    pub(super) fn blame(&self, trial: Trial, cluster: &Cluster) -> Blame {
        let (reason, _) = trial.failure().expect("only a failure is blamed");
        if reason == Reason::nondeterminism() {
            return Blame { judged_disturbances: Vec::new(), trial, cause: None };
        }
        let draws = Stream::new(trial.job.seed, Purpose::Swarm, 1);
        let mut case = Case { servers: self, cluster: cluster.clone(), reason, best: trial, draws, work: 0 };

        case.end_at_first_failure();
        let judged_disturbances = case.best.disturbances.clone();
        if let Some(cause) = case.earlier_cause() {
            return Blame { trial: case.best, cause: Some(cause), judged_disturbances };
        }
        case.remove_plan();
        case.remove_disturbances();
        // No shrinker follows `replay`.
        if case.reason.lets_run_go_on() || self.aim.is_some() {
            case.soften();
        }

        // The evidence of the other failures names their cause. `replay` needs one only to tell failures apart.
        if !case.reason.lets_run_go_on() || self.aim.is_some() && self.known_failures.is_empty() {
            return Blame { trial: self.checked(case.best), cause: None, judged_disturbances };
        }
        let site = case.site();
        case.best = self.checked(case.best);

        let has_cause = case.best.failure().is_some_and(|(reason, _)| reason.lets_run_go_on());
        Blame { cause: has_cause.then(|| case.cause(site)), trial: case.best, judged_disturbances }
    }
}

impl Case<'_> {
    /// Another failure would be that of another bug.
    fn fails_alike(&self, trial: &Trial) -> bool {
        trial.failure().is_some_and(|(own, _)| own == self.reason || are_losses(&own.check, &self.reason.check))
    }

    fn with(&self, mutation: Mutation, disturbances: &[Disturbance]) -> Trial {
        let job = Job { mutation: Some(mutation), ..self.best.job.clone() };
        self.servers.repeat(job, disturbances.to_vec(), self.servers.warm())
    }

    fn end_at_first_failure(&mut self) {
        // The first `passing` disturbances are not known to fail. The first disturbance alone is the cheapest try.
        let mut passing = 0;
        while !self.best.has_ended_early && passing + 1 < self.best.disturbances.len() && !interrupt::is_set() {
            let disturbances = &self.best.disturbances
                [..if passing == 0 { 1 } else { passing.midpoint(self.best.disturbances.len()) }];
            let (last, mut mutation) = (&disturbances[disturbances.len() - 1], self.best.mutation());
            mutation.faults.truncate(last.faults);
            mutation.length = mutation.length.and(Some(next_milli(last.time.end).max(self.cluster.least_length)));

            let shorter = self.with(mutation, disturbances);
            if self.fails_alike(&shorter) { self.best = shorter } else { passing = disturbances.len() }
        }
    }

    /// Returns the cause of an earlier failure of this hunt, if the last disturbance has all that it needs. A frequent
    /// failure would otherwise take most of the time.
    fn earlier_cause(&self) -> Option<Cause> {
        let ((reason, _), disturbances, mutation) =
            (self.best.failure()?, &self.best.disturbances, self.best.mutation());
        let own = self
            .harshness(&mutation.faults[..disturbances.iter().nth_back(1).map_or(0, |disturbance| disturbance.faults)]);
        let calls = &self.best.finished.observations.places.calls;
        let places = disturbances
            .last()
            .into_iter()
            .flat_map(|disturbance| &disturbance.strikes)
            .filter_map(|strike| calls.get(strike.index));
        let sites = Vec::from_iter(places.map(|call| site_of(&call.place)));

        let explains = |known: &&Cause| {
            let is_at_site = known.site.as_ref().is_some_and(|site| sites.contains(site));
            let alike = Cause { site: known.site.clone().filter(|_| is_at_site), files: known.files.clone(), ..own };
            known.explains(&alike)
                && if known.files.is_empty() { is_at_site } else { !self.fails_with(&mutation, &known.files) }
        };
        let earlier = self.servers.found.iter().filter(|kind| kind.reason == reason);
        earlier.filter_map(|kind| kind.cause.as_ref()).find(explains).cloned()
    }

    /// Does without the faults of a plan or of the scenario: with no fault at all, or with the last disturbance.
    fn remove_plan(&mut self) {
        let job = Job { plan: self.servers.roles.short, ..self.best.job.clone() };
        if job.plan == self.best.job.plan || job.is_plain {
            return;
        }
        let length = Some(self.best.drawn.scenario().file.run.length.min(next_milli(self.best.finished.summary.time)));
        let mutation = Some(Mutation { faults: Vec::new(), length, ..self.best.mutation() });
        let calm = self.servers.repeat(Job { mutation, ..job.clone() }, Vec::new(), self.servers.warm());

        if self.fails_alike(&calm) {
            self.best = calm;
        } else if let Some(last) = self.best.disturbances.last().cloned()
            && let Some(alone) = self.attempt_in(&job, vec![last], TRIES_MAX)
        {
            self.best = alone;
        }
    }

    /// Tries the last disturbance alone. If it needs others, removes ever smaller groups of them.
    fn remove_disturbances(&mut self) {
        let (mut size, mut first) = (self.best.disturbances.len().saturating_sub(1), 0);
        let most = self.work + WORK_OF_REMOVALS * (self.best.work() + WORK_OF_TRIES);
        for _ in 0..REMOVALS_MAX {
            let mut disturbances = self.best.disturbances.clone();
            if first + 1 >= disturbances.len() {
                (size, first) = (size.min(disturbances.len()) / 2, 0);
            }
            if size == 0 || disturbances.len() == 1 || self.work > most {
                break;
            }
            disturbances.drain(first..(first + size).min(disturbances.len() - 1));
            match self.attempt(disturbances, TRIES_MAX) {
                Some(fewer) => self.best = fewer,
                None => first += size,
            }
        }
    }

    /// Takes away what the failure does not need of its disturbances, and replaces power failures with kills.
    fn soften(&mut self) {
        let withhold_errors = |disturbance: &mut Disturbance| {
            let errors = disturbance.strikes.iter_mut().filter(|strike| strike.fault.action == FailpointAction::Error);
            errors.for_each(|strike| strike.change = Some(Change::NoError));
        };
        if self.best.disturbances.iter().any(Disturbance::has_error) {
            self.change(TRIES_MAX, withhold_errors);
        }
        // A disturbance keeps its episode, or else one strike.
        let is_long = |disturbance: &Disturbance| disturbance.strikes.len() > usize::from(disturbance.steps.is_empty());
        let shorten = |disturbance: &mut Disturbance| {
            disturbance.strikes.truncate(disturbance.strikes.len() - usize::from(is_long(disturbance)))
        };
        while self.best.disturbances.iter().any(is_long) && self.change(1, shorten) {}
        let drop_first_strike =
            |disturbance: &mut Disturbance| _ = disturbance.strikes.drain(..usize::from(disturbance.strikes.len() > 1));
        while self.best.disturbances.iter().any(|disturbance| disturbance.strikes.len() > 1)
            && self.change(TRIES_MIN, drop_first_strike)
        {}

        // No later attempt may draw a power failure that the run does not need, or it could show another bug.
        let added = self.best.mutation().faults;
        self.cluster.is_durable = false;
        if added.iter().any(|fault| Severity::of(fault) == Severity::PowerFailure) {
            self.cluster.is_durable = !self.change(TRIES_MAX, |_| {});
        }
        if !added.is_empty() {
            let calm = self.with(Mutation { faults: Vec::new(), ..self.best.mutation() }, &[]);
            if self.fails_alike(&calm) {
                self.best = calm;
            }
        }
    }

    /// Changes all disturbances, if the failure stays.
    fn change(&mut self, tries: u32, change: impl Fn(&mut Disturbance)) -> bool {
        let mut disturbances = self.best.disturbances.clone();
        disturbances.iter_mut().for_each(change);
        self.attempt(disturbances, tries).map(|changed| self.best = changed).is_some()
    }

    fn attempt(&mut self, disturbances: Vec<Disturbance>, tries: u32) -> Option<Trial> {
        self.attempt_in(&self.best.job.clone(), disturbances, tries)
    }

    /// Returns a run of these disturbances that has the failure. If nothing is missing, the first run keeps their
    /// times.
    fn attempt_in(&mut self, job: &Job, disturbances: Vec<Disturbance>, tries: u32) -> Option<Trial> {
        let before = self.work;
        let has_same_past = job.plan == self.best.job.plan && disturbances.len() == self.best.disturbances.len();
        for number in 0..tries {
            if number >= TRIES_MIN && self.work >= before + WORK_OF_TRIES || interrupt::is_set() {
                break;
            }
            let latest = self.cluster.timeout * (2 + u64::from(number.isqrt()));
            // The failure may need as much data as there was at the time of the disturbance.
            let first = if number == 1 {
                disturbances[0].time.start
            } else {
                self.draws.within(Span::new(Nanos::ZERO, latest))
            };
            let first = (number > 0 || !has_same_past).then_some(first);

            // Other lengths of the same faults may suit these times better.
            let salt = if number >= TRIES_MIN && number % 2 == 1 { self.draws.next_word() } else { 0 };
            let disturbances = disturbances
                .iter()
                .map(|disturbance| Disturbance { seed: disturbance.seed ^ salt, ..disturbance.clone() });

            let trial = self.servers.play(job, &self.cluster, Source::Script(disturbances.collect(), first), 0);
            self.work += trial.work();
            if self.fails_alike(&trial) && !trial.disturbances.is_empty() {
                return Some(trial);
            }
        }
        None
    }

    /// Returns the function or the file of the last strike, unless the same fault at a packet has the failure too.
    fn site(&mut self) -> Option<String> {
        let mut disturbances = self.best.disturbances.clone();
        // A strike without its error can still have the power failure before the repetition of its call.
        let Observed { calls, strikes, .. } = &self.best.finished.observations.places;
        let has_struck =
            |strike: &PlannedStrike| strikes.iter().any(|it| it.call.place.id == calls[strike.index].place.id);
        let strike = disturbances
            .iter_mut()
            .flat_map(|disturbance| &mut disturbance.strikes)
            .rfind(|it| it.change.is_none() || has_struck(it))?;
        let site = site_of(&calls[strike.index].place);

        match (strike.fault.action, strike.change) {
            // No other call can fail in the same way.
            (FailpointAction::Error, None) => return Some(site),
            (FailpointAction::Error, Some(_)) => strike.fault = fault(FailpointAction::Crash, Position::After),
            _ => {}
        }
        strike.change = Some(Change::Elsewhere);
        let has_moved = |trial: &Trial| {
            trial.disturbances.iter().flat_map(|it| &it.strikes).any(|it| it.change == Some(Change::Elsewhere))
        };
        self.attempt(disturbances, TRIES_MAX).filter(has_moved).is_none().then_some(site)
    }

    fn cause(&self, site: Option<String>) -> Cause {
        let cause = Cause { files: self.lost_files().unwrap_or_else(|| self.stalled_files()), ..self.harshness(&[]) };
        // Several strikes have remained because the loss needs a rare timing. So a control can pass for lack of that.
        let needs_timing = self.best.finished.observations.places.strikes.len() > 1 && !cause.files.is_empty();
        Cause { site: site.filter(|_| !needs_timing || cause.fault == Severity::DiskError), ..cause }
    }

    /// Returns the cause that the faults suggest, apart from some.
    fn harshness(&self, others: &[Fault]) -> Cause {
        let (file, summary) = (&self.best.drawn.scenario().file, &self.best.finished.summary);
        let faults = file.faults.iter().zip(&summary.faults);
        let effective = faults.filter(|(fault, count)| count.effective > 0 && !others.contains(fault));
        Cause {
            fault: effective.clone().map(|(fault, _)| Severity::of(fault)).max().unwrap_or(Severity::Delay),
            restarts_all: file.nodes > 1 && effective.clone().any(|(fault, _)| restarts_all(fault, file.nodes)),
            site: None,
            files: Vec::new(),
        }
    }

    /// Returns whether the failure stays if no power failure harms these files.
    fn fails_with(&self, mutation: &Mutation, safe: &[String]) -> bool {
        let safe_files = [&mutation.safe_files, safe].concat();
        self.fails_alike(&self.with(Mutation { safe_files, ..mutation.clone() }, &self.best.disturbances))
    }

    /// Returns the files whose loss the failure needs. The known ones are the first to be saved, so they hide no other.
    fn lost_files(&self) -> Option<Vec<String>> {
        let changes = self.best.finished.recording.iter().flat_map(|recording| &recording.file_changes);
        let lost = changes.filter(|(_, change)| matches!(change.does, FileEffect::Loses(_)));
        let mut needed = Vec::from_iter(SortedSet::from_iter(lost.map(|(_, change)| form_of_path(&change.path))));
        needed.sort_by_key(|file| !self.servers.known_files.contains(file));

        let mut mutation = self.best.mutation();
        if needed.is_empty() || self.fails_with(&mutation, &needed) {
            return None;
        }
        for file in needed.clone().into_iter().take(FILES_MAX) {
            if needed.len() > 1 && self.fails_with(&mutation, std::slice::from_ref(&file)) {
                needed.retain(|other| *other != file);
                mutation.safe_files.push(file);
            }
        }
        Some(needed)
    }

    /// Returns the files whose changes were still waiting for a slow disk at a power failure. No control can save
    /// those.
    fn stalled_files(&self) -> Vec<String> {
        let lines = self.best.finished.recording.as_ref().map_or(&[][..], |recording| &recording.lines);
        let wait_before = |(index, crash): (usize, &Line)| {
            let TraceEvent::Crashed { loss, .. } = &crash.what else { return None };
            let is_write = |line: &&Line| line.node == crash.node && matches!(line.what, TraceEvent::Wrote { .. });
            let waiting = lines[..index].iter().rev().filter(is_write).take((loss.unsynced + loss.claimed) as usize);
            Some((crash.node?, waiting.last()?.time..=crash.time))
        };
        let waits = Vec::from_iter(lines.iter().enumerate().filter_map(wait_before));

        let calls = self.best.finished.observations.places.calls.iter();
        let changes = calls.filter(|call| Class::of(call.place.call).changes_disk());
        let lost =
            changes.filter(|call| waits.iter().any(|(node, time)| *node == call.node && time.contains(&call.time)));
        SortedSet::from_iter(lost.filter_map(|call| call.path().map(form_of_path))).into_iter().collect()
    }
}

fn restarts_all(fault: &Fault, nodes: u32) -> bool {
    match (&fault.kind, fault.target) {
        (Kind::Failpoint(failpoint), _) => failpoint.does == FailpointAction::CrashAll,
        (Kind::Kill(_) | Kind::Stop(_) | Kind::Crash(_), Some(Target::All)) => true,
        (Kind::Kill(_) | Kind::Stop(_) | Kind::Crash(_), Some(Target::Nodes(all))) => all.len() == nodes as usize,
        _ => false,
    }
}

/// All calls in one function, or else on one file, are one site.
pub fn site_of(Place { function, call, subject, .. }: &Place) -> String {
    match function {
        Some(function) => function.clone(),
        None if subject == "." => "the data folder".to_owned(),
        None if call.is_on_disk() => format!("the path `{subject}`"),
        None => format!("a {} {subject}", call.word()),
    }
}

//! Shrinks the runs of real servers: fixes each fault and each operation at its time, and removes what is not needed.
//!
//! Every change also alters the timing of all later messages and threads. A failure that depends on a narrow race
//! therefore shrinks less.

use crate::shrink::settings::{Failure, Load, first_failure};
use splitbrain_core::node::{ClientId, Nanos, NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_engine::config::NetworkConfig;
use splitbrain_engine::faults::declared::{Fault, Kind, Unsynced};
use splitbrain_engine::observe::trace::{Recording, TraceEvent};
use splitbrain_engine::run::interrupt;
use splitbrain_results::parallel;
use splitbrain_scenario::{RunOptions, ScenarioFile, Seed};
use std::ops::Range;

/// The maximum number of runs. Each can take seconds.
const RUNS_MAX: usize = 400;
/// The maximum number of parts into which a list is split. A longer list that needs all of them stays long.
const PARTS_MAX: usize = 16;
const ROUNDS: usize = 3;
/// With at most this many faults, their removal is tried with other seeds too.
const FEW_FAULTS: usize = 4;
/// The same for operations. Most failures need two.
const FEW_OPERATIONS: Range<usize> = 3..5;
/// The number of further seeds for a fixed run. Its delays, and what survives its crashes, are drawn again.
const OTHER_SEEDS: u64 = 8;

/// The milliseconds after the last operation at which a single fault is tried. `None` leaves it where it was.
const RACE_DELAYS: [Option<u64>; 8] = [None, Some(70), Some(100), Some(140), Some(200), Some(50), Some(25), Some(10)];

/// An operation of a run.
#[derive(Clone)]
struct Asked {
    at: Nanos,
    request: RequestId,
    node: NodeId,
    op: String,
}

/// Another client or request has other delays, and a test command that arrives after the end does not start.
const SLACK: Nanos = Nanos::from_millis(100);

struct Shrinker<'a> {
    load: &'a Load<'a>,
    best: Failure,
    runs_commands: bool,
    runs: usize,
    progress: &'a mut dyn FnMut(&Failure),
}

/// Returns the smallest form of a failure that was found. Calls `progress` after each simplification.
pub fn shrink_timed(load: &Load, failure: Failure, progress: &mut dyn FnMut(&Failure)) -> Failure {
    let runs_commands = load(&failure.file).is_some_and(|ready| ready.harness().abilities.runs_commands);
    let mut shrinker = Shrinker { load, best: failure, runs_commands, runs: 0, progress };
    shrinker.freeze();
    shrinker.end_early();
    shrinker.keep_one_late_fault();
    for _ in 0..ROUNDS {
        let before = shrinker.best.file.clone();
        shrinker.end_early();
        shrinker.remove(|file| file.workload.script.as_mut());
        shrinker.remove_clients();
        shrinker.remove(|file| Some(&mut file.faults));
        shrinker.change(|file| *file = losing_all(file.clone()));
        shrinker.change(|file| file.network = NetworkConfig::default());
        shrinker.change(|file| file.disk = Default::default());
        if shrinker.best.file == before {
            break;
        }
    }
    while shrinker.remove_lucky_fault() {}
    shrinker.keep_named_operations();
    while shrinker.remove_lucky_operation() {}
    shrinker.prolong_one_fault();
    shrinker.join_clients();
    shrinker.tidy();
    shrinker.best
}

impl Shrinker<'_> {
    /// Continues with the first of these scenarios that fails for the same reason from its seed, and returns its place.
    fn attempt(&mut self, files: Vec<ScenarioFile>) -> Option<usize> {
        let (load, best) = (self.load, &self.best);
        let fails = |place: usize| {
            let file = &files[place];
            let is_new = *file != best.file && !interrupt::is_set();
            let found = is_new.then(|| first_failure(load, file, file.seed.map_or(0, |Seed(seed)| seed)))??;
            (found.reason == best.reason).then_some((place, found))
        };
        let allowed = files.len().min(RUNS_MAX - self.runs);
        let found = parallel::find_map_first(allowed, fails);
        self.runs += found.as_ref().map_or(allowed, |(place, _)| place + 1);

        let (place, found) = found?;
        self.best = found;
        (self.progress)(&self.best);
        Some(place)
    }

    fn changed(&self, change: impl FnOnce(&mut ScenarioFile)) -> ScenarioFile {
        let mut file = self.best.file.clone();
        change(&mut file);
        file
    }

    fn change(&mut self, change: impl FnOnce(&mut ScenarioFile)) {
        self.attempt(vec![self.changed(change)]);
    }

    fn record(&self) -> Option<Recording> {
        (self.load)(&self.best.file)?.run(self.best.seed(), RunOptions::recording(true)).recording
    }

    /// Replaces the faults and the workload with what they have done in this run.
    fn freeze(&mut self) {
        let Some(recording) = self.record() else { return };
        let exact = self.changed(|file| {
            (file.faults, file.failures, file.plan) = (recording.faults.clone(), Default::default(), None);
        });

        // Only the operations that clients repeat after the faults show a stall.
        let mut scripts = if self.best.reason.is_stall() { Vec::new() } else { self.scripts(&recording).into() };
        scripts.push(exact.workload.script.clone());
        let mut files = Vec::new();
        for script in scripts {
            let mut file = exact.clone();
            // The last read of a script counts as final, so this check would report the same loss in other words.
            if script.is_some() && self.best.reason.check == "linearizable" {
                file.expect.except.retain(|check| check != "writes-survive");
                file.expect.except.push("writes-survive".to_owned());
            }
            file.workload.script = script;
            files.extend([losing_all(file.clone()), file]);
        }
        files.dedup();

        let longest = &files[files.len().saturating_sub(4)..];
        files.extend(self.with_other_seeds(longest, OTHER_SEEDS));
        self.attempt(files);
    }

    /// Returns ever longer scripts. The operations that the evidence names are often enough, or those on their keys.
    fn scripts(&self, recording: &Recording) -> [Option<Vec<String>>; 4] {
        let all = operations(recording);
        let requests = self.best.evidence.requests();
        let names = self.best.evidence.names();
        let is_named = |asked: &Asked| requests.contains(&asked.request);
        let is_related = |asked: &Asked| asked.op.split(' ').nth(1).is_some_and(|key| names.contains(key));

        let line = |asked: &Asked| format!("{} {} {} {}", asked.at, asked.request.client, asked.node, asked.op);
        let filters: [&dyn Fn(&Asked) -> bool; 4] = [&|_| false, &is_named, &is_related, &|_| true];
        filters.map(|is_kept| Some(all.iter().filter(|asked| is_kept(asked)).map(line).collect()))
    }

    /// Removes everything after the failure.
    fn end_early(&mut self) {
        let end = self.best.time + Nanos::from_millis(1);
        let slack = if self.runs_commands { SLACK } else { Nanos::ZERO };
        self.change(|file| {
            file.faults.retain(|fault| fault.timing.at.is_none_or(|at| at.min < end));
            file.workload.script.iter_mut().for_each(|script| script.retain(|line| time_of(line) < end));
            if end < file.run.length {
                file.run.length = Nanos((end + slack).0.next_multiple_of(1_000_000)).min(file.run.length);
                file.run.after_faults = None;
                file.run.redraw.retain(|redraw| redraw.from < end);
            }
        });
    }

    /// Removes ever smaller parts of a list (Zeller & Hildebrandt 2002).
    fn remove<T>(&mut self, list: fn(&mut ScenarioFile) -> Option<&mut Vec<T>>) {
        let length = |file: &ScenarioFile| list(&mut file.clone()).map_or(0, |list| list.len());
        let mut size = length(&self.best.file);
        while size > 0 && length(&self.best.file).div_ceil(size) <= PARTS_MAX {
            let mut start = 0;
            loop {
                let end = length(&self.best.file);
                let parts: Vec<Range<usize>> = (start..end).step_by(size).map(|at| at..end.min(at + size)).collect();
                let without =
                    |part: &Range<usize>| self.changed(|file| _ = list(file).map(|list| list.drain(part.clone())));
                let Some(place) = self.attempt(parts.iter().map(without).collect()) else { break };
                start = parts[place].start;
            }
            size = if size == 1 { 0 } else { size.min(length(&self.best.file)).div_ceil(2) };
        }
    }

    /// Removes whole clients from a script that is too long to try each line. A failure can need all of one session.
    fn remove_clients(&mut self) {
        let Some(script) = self.best.file.workload.script.clone().filter(|script| script.len() > PARTS_MAX) else {
            return;
        };
        for client in SortedSet::from_iter(script.iter().map(|line| client_of(line))).into_iter().take(PARTS_MAX) {
            self.change(|file| {
                file.workload.script.iter_mut().for_each(|own| own.retain(|line| client_of(line) != client))
            });
        }
    }

    /// Tries each of the last faults alone, with the operations just before it. If the failure is a race between these,
    /// all that came earlier has only set their timing, which a small shift can restore.
    fn keep_one_late_fault(&mut self) {
        let (file, mut files) = (&self.best.file, Vec::new());
        let Some(script) = file.workload.script.as_ref().filter(|_| file.faults.len() > 1) else { return };

        for delay in RACE_DELAYS.map(|delay| delay.map(Nanos::from_millis)) {
            for fault in file.faults.iter().rev().take(FEW_FAULTS - 1) {
                let Some(at) = fault.timing.at.map(|at| at.min) else { continue };
                let Some(last) = script.iter().rposition(|line| time_of(line) < at) else { continue };
                let at = delay.map_or(at, |delay| time_of(&script[last]) + delay);
                files.push(self.changed(|file| {
                    file.faults = vec![fault.clone().once(at, fault.timing.length)];
                    file.workload.script = Some(script[last.saturating_sub(2)..].to_vec());
                }));
            }
        }
        self.attempt(files);
    }

    /// Removes one of a few faults that only shifts the random draws, so that another seed does without it.
    fn remove_lucky_fault(&mut self) -> bool {
        let count = self.best.file.faults.len();
        let without = |place: usize| self.changed(|file| _ = file.faults.remove(place));
        let files: Vec<ScenarioFile> = (0..count).map(without).collect();
        (2..=FEW_FAULTS).contains(&count) && self.attempt(self.with_other_seeds(&files, OTHER_SEEDS / 2)).is_some()
    }

    /// Tries the operations of the evidence alone. All others may only have shifted the draws of a crash.
    fn keep_named_operations(&mut self) {
        if self.best.file.workload.script.as_ref().is_none_or(|script| script.len() < FEW_OPERATIONS.end) {
            return;
        }
        let Some(recording) = self.record() else { return };
        let [_, named, ..] = self.scripts(&recording);
        let alone = self.changed(|file| file.workload.script = named);
        self.attempt(self.with_other_seeds(&[alone], OTHER_SEEDS));
    }

    /// Removes one of a few operations that only shifts the draws that decide what survives a crash.
    fn remove_lucky_operation(&mut self) -> bool {
        let count = self.best.file.workload.script.as_ref().map_or(0, Vec::len);
        if !FEW_OPERATIONS.contains(&count) {
            return false;
        }

        let without =
            |place: usize| self.changed(|file| _ = file.workload.script.as_mut().map(|own| own.remove(place)));
        let files: Vec<ScenarioFile> = (0..count).map(without).collect();
        self.attempt(self.with_other_seeds(&files, OTHER_SEEDS / 2)).is_some()
    }

    /// Replaces a few faults with one of them that lasts. The others may only have delayed the recovery from it.
    fn prolong_one_fault(&mut self) {
        let faults = &self.best.file.faults;
        if (2..=FEW_FAULTS).contains(&faults.len()) {
            let without_end = |fault: &Fault| Some(fault.clone().once(fault.timing.at?.min, None));
            let alone = |fault| self.changed(|file| file.faults = vec![fault]);
            self.attempt(faults.iter().filter_map(without_end).map(alone).collect());
        }
    }

    fn with_other_seeds(&self, files: &[ScenarioFile], count: u64) -> Vec<ScenarioFile> {
        let mut all = Vec::new();
        for seed in (1..=count).map(|step| self.best.seed().wrapping_add(step)) {
            all.extend(files.iter().map(|file| ScenarioFile { seed: Some(Seed(seed)), ..file.clone() }));
        }
        all
    }

    /// Gives a few operations to one client. They need several only if they overlap, or if sessions matter.
    fn join_clients(&mut self) {
        let Some(script) = self.best.file.workload.script.as_ref().filter(|script| script.len() < FEW_OPERATIONS.end)
        else {
            return;
        };
        let join = |line: &String| Some(line.replacen(client_of(line)?, client_of(&script[0])?, 1));
        let joined = script.iter().filter_map(join).collect();
        self.change(|file| file.workload.script = Some(joined));
    }

    /// Numbers the remaining clients from 1, and rounds the times of their operations to milliseconds.
    fn tidy(&mut self) {
        let Some(script) = self.best.file.workload.script.clone() else { return };
        let (mut clients, mut lines) = (Vec::new(), Vec::new());
        for line in &script {
            let [_, client, rest] = line.splitn(3, ' ').collect::<Vec<_>>()[..] else { return };
            let known = clients.iter().position(|other| *other == client).unwrap_or(clients.len());
            clients.extend((known == clients.len()).then_some(client));
            let at = Nanos(time_of(line).0.next_multiple_of(1_000_000));
            lines.push(format!("{at} {} {rest}", ClientId::new(known as u32)));
        }
        let tidy = self.changed(|file| {
            (file.workload.clients, file.workload.bound) = (clients.len().max(1) as u32, 0);
            file.workload.script = Some(lines);
        });

        let mut longer = tidy.clone();
        longer.run.length += SLACK;
        self.attempt(vec![tidy, longer]);
    }
}

/// Makes every crash lose all that was not synced. Unlike a random part, that stays the same when other faults go.
fn losing_all(mut file: ScenarioFile) -> ScenarioFile {
    for fault in &mut file.faults {
        if let Kind::Crash(crash) = &mut fault.kind {
            crash.unsynced = Unsynced::Lost;
        }
    }
    file
}

fn client_of(line: &str) -> Option<&str> {
    line.split(' ').nth(1)
}

fn time_of(line: &str) -> Nanos {
    line.split(' ').next().and_then(|time| time.parse().ok()).unwrap_or_default()
}

/// Returns the operations that have reached a node, in the order in which they began.
fn operations(recording: &Recording) -> Vec<Asked> {
    let mut nodes: SortedMap<RequestId, NodeId> = SortedMap::new();
    for line in &recording.lines {
        if let (TraceEvent::Requested { request, .. }, Some(node)) = (&line.what, line.node) {
            nodes.entry(*request).or_insert(node);
        }
    }

    let (mut all, mut read_back) = (Vec::<Asked>::new(), None);
    for line in &recording.lines {
        if line.what == TraceEvent::ReadBack {
            read_back = Some(all.len());
        }
        if let TraceEvent::Begun { request, op } = &line.what
            && let Some(node) = nodes.get(request)
        {
            // Only the last round of final reads counts. Alone, an earlier one would fail in a correct system too.
            if let Some(start) = read_back {
                all.extract_if(start.., |earlier| earlier.op == *op).for_each(drop);
            }
            all.push(Asked { at: line.time, request: *request, node: *node, op: op.clone() });
        }
    }
    all
}

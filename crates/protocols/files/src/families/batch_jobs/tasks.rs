//! The states of the tasks in the current job, and the checks of the master's choices (sections 3.2 to 3.6).

use super::checks::Check;
use super::oracle::JobOracle;
use super::rules::Rules;
use super::{Program, Task};
use splitbrain_core::compact::{Lookup, LookupSet};
use splitbrain_core::node::{Nanos, NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use std::collections::BTreeSet;
use std::mem::discriminant;

const STATES: usize = Check::TaskStates as usize;

/// The tasks as the master must see them. A restart of the master resets them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Tasks {
    idle: BTreeSet<Task>,
    running: SortedMap<Task, Vec<NodeId>>,
    pub completed: BTreeSet<Task>,
}

impl Tasks {
    pub fn new(rules: &Rules) -> Self {
        let loads = (0..rules.maps_per_file().map_or(0, |per_file| rules.maps.div_ceil(per_file))).map(Task::Load);
        let maps = (0..rules.maps).map(Task::Map);
        let reduces = (0..rules.reduces.unwrap_or(0)).map(Task::Reduce);
        Tasks { idle: loads.chain(maps).chain(reduces).collect(), ..Tasks::default() }
    }

    /// Returns the first task that is not complete.
    fn first_open(&self) -> Option<Task> {
        let running = self.running.keys().find(|task| !self.completed.contains(task));
        self.idle.first().into_iter().chain(running).min().copied()
    }

    /// Returns an idle task that may start now.
    fn ready(&self) -> Option<Task> {
        let first = self.first_open()?;
        self.idle.first().copied().filter(|task| is_same_kind(*task, first))
    }
}

fn is_same_kind(one: Task, other: Task) -> bool {
    discriminant(&one) == discriminant(&other)
}

/// What the current job has done in all lives of the master.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Work {
    /// For each input file, the servers that every acknowledged write of it has reached.
    everywhere: SortedMap<u32, Vec<NodeId>>,
    /// The input files that some acknowledged write has put on each server.
    somewhere: SortedSet<(NodeId, u32)>,
    /// The true time at which each worker first got each task.
    started: Lookup<(Task, NodeId), Nanos>,
}

impl Work {
    pub fn begin_job(&mut self, has_own_input: bool) {
        if has_own_input {
            *self = Work::default();
        } else {
            self.started = Lookup::new();
        }
    }

    pub fn loaded(&mut self, file: u32, servers: &[NodeId]) {
        self.everywhere.entry(file).or_insert_with(|| servers.to_vec()).retain(|server| servers.contains(server));
        self.somewhere.extend(servers.iter().map(|server| (*server, file)));
    }
}

impl JobOracle {
    pub(super) fn started(
        &mut self,
        task: Task,
        worker: NodeId,
        backup: bool,
        local: bool,
        results: &mut CheckResults,
    ) {
        self.check_state(task, worker, results);
        self.check_backup(task, backup, results);
        if let (Task::Map(map), false) = (task, backup) {
            self.check_locality(map, worker, local, results);
        }

        self.tasks.idle.remove(&task);
        self.tasks.running.entry(task).or_default().push(worker);
        if let Some(time) = results.time() {
            self.work.started.entry((task, worker)).or_insert(time.now);
        }

        self.count("map attempts", matches!(task, Task::Map(_)));
        self.count("map attempts next to their input", local);
        self.count("backup attempts", backup);
    }

    fn check_state(&self, task: Task, worker: NodeId, results: &mut CheckResults) {
        let workers = self.tasks.running.get(&task).map_or(&[][..], Vec::as_slice);
        results.require(STATES, workers.len() < 2 && !workers.contains(&worker), || {
            evidence!("already-running", "{task} started at {worker}, although it runs at {workers:?}")
        });
        results.require(STATES, !self.tasks.completed.contains(&task), || {
            evidence!("already-complete", "{task} started although it is complete")
        });

        let earlier = self.tasks.first_open().filter(|first| *first < task && !is_same_kind(*first, task));
        results.check(
            STATES,
            earlier
                .map_or(Ok(()), |first| Err(evidence!("started-early", "{task} started before {first} was complete"))),
        );
    }

    fn check_backup(&self, task: Task, claimed: bool, results: &mut CheckResults) {
        let is_backup = self.tasks.running.contains_key(&task);
        let result = match (is_backup, self.tasks.ready()) {
            _ if claimed != is_backup => {
                Err(evidence!("wrong-about-backup", "the master is wrong about whether {task} is running already"))
            }
            (true, _) if self.rules.backups == Some(false) => {
                Err(evidence!("needless-backup", "{task} got a backup, but `backups` is off"))
            }
            (true, Some(idle)) => Err(evidence!("needless-backup", "{task} got a backup, although {idle} is idle")),
            (true, None) | (false, _) => Ok(()),
        };
        results.check(Check::Backups as usize, result);
    }

    /// Checks the choice of a map task against the servers that have acknowledged its input.
    fn check_locality(&self, map: u32, worker: NodeId, claimed: bool, results: &mut CheckResults) {
        let Some(per_file) = self.rules.maps_per_file() else { return };
        let task = Task::Map(map);
        if self.work.somewhere.contains(&(worker, map / per_file)) {
            return results.met(Check::Locality as usize, 1);
        }

        let files = self.work.somewhere.range((worker, 0)..=(worker, u32::MAX)).map(|(_, file)| *file);
        let local = files.filter(|file| self.work.everywhere[file].contains(&worker)).find_map(|file| {
            self.tasks.idle.range(Task::Map(file * per_file)..Task::Map((file + 1) * per_file)).next()
        });
        results.require(Check::Locality as usize, local.is_none() && !claimed, || match local {
            Some(local) => {
                evidence!("not-local", "{worker} got {task}, although it stores the input of {local}, which is idle")
            }
            None => {
                evidence!("falsely-local", "{worker} got {task} as a local task, but it does not store the input")
            }
        });
    }

    /// Checks that the master has left a worker free only because nothing can start.
    pub(super) fn idle(&self, worker: NodeId, results: &mut CheckResults) {
        let first = self.tasks.first_open();
        let lacks_backup = |(task, workers): &(&Task, &Vec<NodeId>)| {
            let is_current = first.is_some_and(|first| is_same_kind(first, **task));
            self.rules.backups == Some(true) && is_current && workers.len() == 1
        };
        let backup = || self.tasks.running.iter().find(lacks_backup).map(|(task, _)| *task);

        let possible = self.tasks.ready().or_else(backup);
        let result = possible
            .map_or(Ok(()), |task| Err(evidence!("idle-worker", "{worker} stays free, although it could run {task}")));
        results.check(Check::Backups as usize, result);
    }

    pub(super) fn stopped(&mut self, task: Task, worker: NodeId) {
        let Some(workers) = self.tasks.running.get_mut(&task) else { return };
        workers.retain(|other| *other != worker);
        if workers.is_empty() {
            self.tasks.running.remove(&task);
            if !self.tasks.completed.contains(&task) {
                self.tasks.idle.insert(task);
            }
        }
    }

    pub(super) fn completed(&mut self, task: Task) {
        self.tasks.idle.remove(&task);
        self.tasks.completed.insert(task);
    }

    pub(super) fn reopened(&mut self, task: Task, results: &mut CheckResults) {
        let was_complete = self.tasks.completed.remove(&task);
        results.require(STATES, was_complete && matches!(task, Task::Map(_)), || {
            evidence!("wrongly-reopened", "{task} was reopened, but it is not a completed map task")
        });
        self.tasks.idle.insert(task);
    }

    /// Checks a map task's skipped records, the size of its output, and that the worker has taken the time for it.
    pub(super) fn mapped(&self, worker: NodeId, (number, task): (u32, Task), pairs: u32, results: &mut CheckResults) {
        let (Some(job), Task::Map(map)) = (self.jobs.get(&number), task) else { return };
        let Rules { records_per_map, ref bad_records, combiner, work, slowdown, .. } = self.rules;

        let lines = map * records_per_map..(map + 1) * records_per_map;
        for &line in bad_records.iter().filter(|line| lines.contains(line)) {
            // The count comes from the workers, so it does not depend on what the master remembers.
            let failures = self.failures.get(&(number, line)).copied().unwrap_or(0);
            results.require(Check::MapOutput as usize, failures >= 2, || {
                evidence!(
                    "skipped-early",
                    "{task} skipped record {line} after {failures} of 2 failures in job {number}"
                )
            });
        }

        let records = lines.filter(|line| !bad_records.contains(line));
        let keys: Vec<String> = records.flat_map(|line| job.input.keys(job.program, line)).collect();
        let is_combined = combiner == Some(true) && job.program == Program::WordCount;
        let expected = if is_combined { keys.iter().collect::<LookupSet<_>>().len() } else { keys.len() };
        results.require(Check::MapOutput as usize, pairs as usize == expected, || {
            evidence!(
                "wrong-pairs",
                "{task} of job {number} ({}) has emitted {pairs} pairs, expected {expected}",
                job.program
            )
        });

        let time = results.time().filter(|time| time.clocks_are_true && number == self.job);
        if let (Some(time), Some(work), Some(started)) = (time, work, self.work.started.get(&(task, worker))) {
            let is_last = worker.index() + 1 == self.nodes as usize;
            let least = work.min * slowdown.filter(|_| is_last).map_or(1, u64::from);
            results.require(STATES, time.now >= *started + least, || {
                evidence!(
                    "too-fast",
                    "{worker} ended {task} after {}, expected at least {least}",
                    (time.now - *started).rounded()
                )
            });
        }
    }
}

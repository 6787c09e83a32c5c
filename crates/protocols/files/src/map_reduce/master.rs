//! The master: the queue of jobs, checkpoints, and the workers' heartbeats (sections 3.2 and 3.3).

use super::Bug;
use super::message::{Assignment, Attempt, End, Message, Sources, ToMaster, ToWorker, output_file, slot_of};
use super::node::{Change, Cx, Files};
use crate::families::batch_jobs::{JobFact, Output, Program, Task};
use crate::families::chunked_files::{Op, Reply};
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_parts::waiting::Waiting;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The number of heartbeats that a worker may miss.
const PATIENCE: u32 = 5;

/// What the master needs to continue after a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Checkpoint {
    pub job: u32,
    /// The program, while the job runs.
    pub program: Option<Program>,
    pub began: Nanos,
    pub completed: BTreeMap<Task, (NodeId, Attempt)>,
    /// The input files on each server.
    pub stored: SortedSet<(NodeId, u32)>,
    /// The number of starts of each worker. If it grows, the worker has lost its map output.
    pub lives: SortedMap<NodeId, u32>,
    /// How often each record has crashed a task.
    pub failures: SortedMap<u32, u32>,
}

#[derive(Clone, Debug, Default)]
pub struct Known {
    pub slots: [Option<Assignment>; 2],
    missed: u32,
}

#[derive(Clone, Debug, Default)]
pub struct Master {
    pub state: Checkpoint,
    pub idle: SortedSet<Task>,
    pub running: SortedMap<Task, Vec<NodeId>>,
    /// The live workers.
    pub workers: SortedMap<NodeId, Known>,
    pub attempts: u32,
    /// The locations of the map output, while it is complete.
    pub sources: Option<Sources>,
    queue: VecDeque<Program>,
    clients: Waiting<Program>,
    /// The partition and chunk that the master is reading, and the output before them.
    pub reading: Option<(u32, u32, Output)>,
}

impl Master {
    pub fn start(cx: Cx) -> Self {
        let state = Checkpoint::clone(&cx.stable().checkpoint);
        let workers = state.lives.keys().map(|worker| (*worker, Known::default())).collect();
        let mut master = Master { state, workers, ..Master::default() };
        master.open(true, cx);
        master
    }

    pub fn checkpoint(&self, cx: Cx) {
        if *cx.stable().checkpoint != self.state {
            cx.write(Change::Checkpoint(Arc::new(self.state.clone())));
        }
    }

    fn open(&mut self, resumed: bool, cx: Cx) {
        let (Some(program), config) = (self.state.program, cx.config()) else { return };
        cx.fact(JobFact::Began { job: self.state.job, program, resumed });
        self.state.completed.keys().for_each(|task| cx.fact(JobFact::Completed { task: *task }));
        let loads = (0..config.maps.div_ceil(config.maps_per_file())).map(Task::Load);
        let all = loads.chain((0..config.maps).map(Task::Map)).chain((0..config.reduces).map(Task::Reduce));
        self.idle = all.filter(|task| !self.state.completed.contains_key(task)).collect();
        self.assign_all(cx);
    }

    fn next_job(&mut self, cx: Cx) {
        self.state.program = self.queue.pop_front();
        self.state.completed.split_off(&Task::Map(0));
        self.state.failures.clear();
        (self.state.began, self.sources) = (cx.now(), None);
        self.state.job += u32::from(self.state.program.is_some());
        // The names of the output files contain the job's number, so it must never be used again.
        self.checkpoint(cx);
        self.open(false, cx);
    }

    pub fn on_request(&mut self, request: RequestId, program: Program, cx: Cx) {
        self.clients.insert(request, program);
        if self.state.program != Some(program) && !self.queue.contains(&program) {
            self.queue.push_back(program);
        }
        if self.state.program.is_none() {
            self.next_job(cx);
        }
    }

    pub fn on_message(&mut self, worker: NodeId, message: ToMaster, cx: Cx) {
        let (ToMaster::Heartbeat { life, .. } | ToMaster::Ended { life, .. }) = message;
        let before = self.state.lives.get(&worker).copied();
        let was_given_up = before.is_some() && !self.workers.contains_key(&worker);
        if before > Some(life) || was_given_up && cx.config().bugs.makes(Bug::SlowWorkerNeverReturns) {
            return;
        }
        if before.is_some_and(|before| before < life) {
            self.give_up(worker, cx);
        }
        self.state.lives.insert(worker, life);
        self.workers.entry(worker).or_default().missed = 0;
        match message {
            ToMaster::Heartbeat { running, is_stuck, .. } => self.correct(worker, running, is_stuck, cx),
            ToMaster::Ended { attempt, task, end, .. } => self.on_ended(worker, attempt, task, end, cx),
        }
        self.assign(worker, cx);
    }

    /// Repeats what a worker has missed.
    fn correct(&mut self, worker: NodeId, running: [Option<Attempt>; 2], is_stuck: bool, cx: Cx) {
        for (wanted, running) in self.workers[&worker].slots.clone().into_iter().zip(running) {
            let message = match wanted {
                None => running.map(ToWorker::Cancel),
                Some(wanted) if Some(wanted.attempt) != running => Some(ToWorker::Assign(wanted)),
                Some(Assignment { attempt, task: Task::Reduce(_), .. }) if is_stuck => {
                    self.sources(cx).map(|sources| ToWorker::Sources(attempt, sources))
                }
                Some(_) => None,
            };
            message.into_iter().for_each(|message| cx.send(worker, Message::Worker(message)));
        }
    }

    fn on_ended(&mut self, worker: NodeId, attempt: Attempt, task: Task, end: End, cx: Cx) {
        let attempt_at = |worker: NodeId| Some((worker, self.workers[&worker].slots[slot_of(task)].as_ref()?.attempt));
        let current = || {
            self.running
                .get(&task)
                .filter(|_| matches!(task, Task::Map(_)) && cx.config().bugs.makes(Bug::StaleReportCounted))
        };
        let source = attempt_at(worker).filter(|source| source.1 == attempt).or_else(|| attempt_at(current()?[0]));
        match (source, end) {
            (None, _) => {}
            (Some(source), End::Done(servers)) => {
                if let Task::Load(file) = task {
                    self.state.stored.extend(servers.into_iter().map(|server| (server, file)));
                    self.state.began = cx.now();
                }
                self.complete(task, source, cx);
            }
            (Some((worker, _)), End::Failed(line)) => {
                let failures = self.state.failures.entry(line).or_default();
                *failures += 1;
                if *failures == 2 {
                    cx.fact(JobFact::Skipped { line });
                }
                self.stop(worker, slot_of(task), cx);
            }
        }
    }

    /// Makes a worker's tasks idle, including its completed map tasks. Completed reduce tasks are in the file system.
    fn give_up(&mut self, worker: NodeId, cx: Cx) {
        (0..2).for_each(|slot| self.stop(worker, slot, cx));
        self.workers.remove(&worker);
        if self.reading.is_some() {
            return;
        }
        let is_lost = |_: &Task, source: &mut (NodeId, Attempt)| {
            source.0 == worker && !cx.config().bugs.makes(Bug::LostMapsNotRepeated)
        };
        for (task, _) in self.state.completed.extract_if(Task::Map(0)..Task::Reduce(0), is_lost).collect::<Vec<_>>() {
            cx.fact(JobFact::Reopened { task });
            self.idle.insert(task);
            self.sources = None;
        }
    }

    pub fn tick(&mut self, cx: Cx) {
        self.workers.values_mut().for_each(|known| known.missed += 1);
        let silent = self.workers.iter().filter(|(_, known)| known.missed > PATIENCE).map(|(worker, _)| *worker);
        silent.collect::<Vec<_>>().into_iter().for_each(|worker| self.give_up(worker, cx));
    }

    /// Starts to read the output when all reduce tasks are complete. Repeated map tasks are then no longer needed.
    pub fn read_if_complete(&mut self, files: &mut Files, cx: Cx) {
        if self.reading.is_some()
            || self.state.completed.range(Task::Reduce(0)..).count() < cx.config().reduces as usize
        {
            return;
        }
        self.running
            .values()
            .flatten()
            .copied()
            .collect::<Vec<_>>()
            .into_iter()
            .for_each(|worker| self.stop(worker, 0, cx));
        self.idle.clear();
        self.reading = Some((0, 0, Output::default()));
        files.call(0, Op::Read(output_file(self.state.job, 0), 0), cx);
    }

    pub fn on_file(&mut self, reply: Reply, files: &mut Files, cx: Cx) {
        let Some((partition, chunk, output)) = &mut self.reading else { return };
        if let Reply::Data(_, _, lines) = reply {
            output.0.extend(lines.into_iter().filter(|line| !line.is_empty()));
            *chunk += 1;
        } else {
            (*partition, *chunk) = (*partition + 1, 0);
        }
        if *partition < cx.config().reduces {
            return files.call(0, Op::Read(output_file(self.state.job, *partition), *chunk), cx);
        }
        cx.fact(JobFact::Finished { took: cx.now().saturating_sub(self.state.began) });
        while let Some((request, _)) = self.clients.take(|program| Some(*program) == self.state.program) {
            cx.reply(request, Outcome::Done(output.clone()));
        }
        self.reading = None;
        self.next_job(cx);
    }
}

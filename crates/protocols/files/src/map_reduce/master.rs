//! The master: the queue of jobs, checkpoints, and the workers' heartbeats (sections 3.2 and 3.3).

use super::Bug;
use super::message::{Assignment, Attempt, End, Message, Sources, ToMaster, ToWorker, slot_of};
use super::node::{Change, Cx, Files};
use super::reader::Reader;
use crate::families::batch_jobs::{JobFact, Output, Program, Task};
use crate::families::chunked_files::Reply;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_parts::waiting::Waiting;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The number of heartbeats that a worker may miss.
pub const PATIENCE: u32 = 5;

/// The slots of the file system in which the master reads the output of the current job and of earlier ones.
const CURRENT: usize = 0;
const EARLIER: usize = 1;

/// What the master needs to continue after a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Checkpoint {
    pub job: u32,
    /// The program, while the job runs.
    pub program: Option<Program>,
    /// The seed of its input.
    pub seed: u64,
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
    /// The read of the current job's output, once all reduce tasks are complete.
    reading: Option<Reader>,
    /// The clients that want the output of a finished job again, and the read for one of these jobs.
    rereads: Waiting<u32>,
    rereading: Option<Reader>,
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

    /// Starts the tasks of the current job that are not complete.
    fn open(&mut self, resumed: bool, cx: Cx) {
        let Some(program) = self.state.program else { return };
        let Checkpoint { job, seed, .. } = self.state;
        cx.fact(JobFact::Drew { job, seed });
        cx.fact(JobFact::Began { job, program, resumed });
        for &task in self.state.completed.keys() {
            cx.fact(JobFact::Completed { task });
        }

        let config = cx.config();
        let loads = (0..config.input_files()).map(Task::Load);
        let all = loads.chain((0..config.maps).map(Task::Map)).chain((0..config.reduces).map(Task::Reduce));
        self.idle = all.filter(|task| !self.state.completed.contains_key(task)).collect();
        self.assign_all(cx);
    }

    fn next_job(&mut self, cx: Cx) {
        assert!(self.running.is_empty(), "job {} ends while tasks run", self.state.job);
        self.state.completed.clear();
        self.state.stored.clear();
        self.state.failures.clear();
        self.sources = None;

        self.state.program = self.queue.pop_front();
        if self.state.program.is_some() {
            // The number of the last job keeps the inputs apart in schedules, where every choice is 0.
            self.state.seed = cx.choose(1 << 31) + u64::from(self.state.job);
            self.state.job += 1;
            self.state.began = cx.now();
        }

        // The names of the files contain the job's number, so it must never be used again.
        self.checkpoint(cx);
        self.open(false, cx);
    }

    pub fn on_request(&mut self, request: RequestId, program: Program, cx: Cx) {
        if let Program::Reread(job) = program {
            return self.on_reread(request, job, cx);
        }

        // Clients that want the same program share a job.
        self.clients.insert(request, program);
        if self.state.program != Some(program) && !self.queue.contains(&program) {
            self.queue.push_back(program);
        }
        if self.state.program.is_none() {
            self.next_job(cx);
        }
    }

    fn on_reread(&mut self, request: RequestId, job: u32, cx: Cx) {
        // The files of a running job are incomplete.
        let finished = self.state.job - u32::from(self.state.program.is_some());
        if (1..=finished).contains(&job) {
            self.rereads.insert(request, job);
        } else {
            cx.reply(request, Outcome::Done(Output::default()));
        }
    }

    pub fn on_message(&mut self, worker: NodeId, message: ToMaster, cx: Cx) {
        let (ToMaster::Heartbeat { life, .. } | ToMaster::Ended { life, .. }) = message;
        let before = self.state.lives.get(&worker).copied();

        // A message from an earlier life describes output that the worker has lost since.
        if before > Some(life) {
            return;
        }
        if before.is_some()
            && !self.workers.contains_key(&worker)
            && cx.config().bugs.makes(Bug::SlowWorkerNeverReturns)
        {
            return;
        }

        // A worker can restart without missing a heartbeat.
        if before.is_some_and(|before| before < life) {
            self.give_up(worker, cx);
        }
        if before != Some(life) {
            cx.fact(JobFact::Registered { worker, life });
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
            if let Some(message) = message {
                cx.send(worker, Message::Worker(message));
            }
        }
    }

    /// Returns the attempt that a report ends, with its worker.
    fn reported(&self, worker: NodeId, attempt: Attempt, task: Task, cx: Cx) -> Option<(NodeId, Attempt)> {
        let assigned = |worker: NodeId| self.workers[&worker].slots[slot_of(task)].as_ref();

        // Workers repeat their reports, and a copy can arrive after the master has reused the slot. Even the task can
        // be the same, because every job has the same tasks.
        if assigned(worker).is_some_and(|assigned| assigned.attempt == attempt) {
            return Some((worker, attempt));
        }

        let mistaken = match task {
            Task::Reduce(_) if assigned(worker)?.task == task => (worker, attempt),
            Task::Load(_) | Task::Map(_) | Task::Reduce(_) => return None,
        };
        cx.config().bugs.makes(Bug::StaleReportCounted).then_some(mistaken)
    }

    fn on_ended(&mut self, worker: NodeId, attempt: Attempt, task: Task, end: End, cx: Cx) {
        let Some((worker, attempt)) = self.reported(worker, attempt, task, cx) else { return };
        let slot = slot_of(task);

        match end {
            End::Done(servers) => {
                if let Task::Load(file) = task {
                    self.state.stored.extend(servers.into_iter().map(|server| (server, file)));
                    self.state.began = cx.now();
                }
                self.complete(task, (worker, attempt), cx);
            }
            End::Failed(line) => {
                // One failure can be an accident. After the second one, later attempts skip the record (section 4.6).
                let failures = self.state.failures.entry(line).or_default();
                *failures += 1;
                if *failures == 2 {
                    cx.fact(JobFact::Skipped { line });
                }
                self.stop(worker, slot, cx);
            }
        }
    }

    /// Makes a worker's tasks idle, including its completed map tasks. Completed reduce tasks are in the file system.
    fn give_up(&mut self, worker: NodeId, cx: Cx) {
        for slot in 0..2 {
            self.stop(worker, slot, cx);
        }
        self.workers.remove(&worker);

        // After the last reduce task, nothing needs the map output.
        if self.reading.is_some() {
            return;
        }
        let maps = self.state.completed.range(Task::Map(0)..Task::Reduce(0));
        let lost: Vec<Task> = maps.filter(|(_, (at, _))| *at == worker).map(|(task, _)| *task).collect();
        if lost.is_empty() || cx.config().bugs.makes(Bug::LostMapsNotRepeated) {
            return;
        }

        for task in lost {
            cx.fact(JobFact::Reopened { task });
            self.state.completed.remove(&task);
            self.idle.insert(task);
        }
        self.sources = None;
    }

    pub fn tick(&mut self, cx: Cx) {
        let mut silent = Vec::new();
        for (&worker, known) in self.workers.iter_mut() {
            known.missed += 1;
            if known.missed > PATIENCE {
                silent.push(worker);
            } else if known.missed > 2 {
                // One interval can pass between two heartbeats that are both on time.
                cx.fact(JobFact::Missed { worker, heartbeats: known.missed.into() });
            }
        }

        for worker in silent {
            self.give_up(worker, cx);
        }
    }

    /// Starts the reads that are due: for a client that wants an earlier output, and after the last reduce task.
    pub fn start_reads(&mut self, files: &mut Files, cx: Cx) {
        if self.rereading.is_none()
            && let Some(&(_, job)) = self.rereads.iter().next()
        {
            self.rereading = Some(Reader::start(job, EARLIER, files, cx));
        }

        let reduced = self.state.completed.range(Task::Reduce(0)..).count();
        if self.reading.is_some() || reduced < cx.config().reduces as usize {
            return;
        }

        // Map tasks that run again are no longer needed.
        let busy: Vec<NodeId> = self.running.values().flatten().copied().collect();
        for worker in busy {
            self.stop(worker, slot_of(Task::Map(0)), cx);
        }
        self.idle.clear();
        self.reading = Some(Reader::start(self.state.job, CURRENT, files, cx));
    }

    pub fn on_file(&mut self, slot: usize, reply: Reply, files: &mut Files, cx: Cx) {
        let reading = if slot == CURRENT { &mut self.reading } else { &mut self.rereading };
        let reader = reading.as_mut().expect("only a reader uses the files");
        let Some(output) = reader.on_file(reply, files, cx) else { return };
        let job = reader.job;
        *reading = None;

        if slot == EARLIER {
            while let Some((request, _)) = self.rereads.take(|wanted| *wanted == job) {
                cx.reply(request, Outcome::Done(output.clone()));
            }
            return self.start_reads(files, cx);
        }

        cx.fact(JobFact::Finished { took: cx.now().saturating_sub(self.state.began) });
        while let Some((request, _)) = self.clients.take(|program| Some(*program) == self.state.program) {
            cx.reply(request, Outcome::Done(output.clone()));
        }
        self.next_job(cx);
    }
}

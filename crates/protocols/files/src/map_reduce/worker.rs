//! The worker: it reads, computes and writes for one task per slot (section 3.1).

use super::Bug;
use super::message::{Assignment, Attempt, End, MASTER, Message, ToMaster, ToWorker, slot_of};
use super::node::{Cx, Files, Timer};
use super::programs::{self, Pair};
use crate::families::batch_jobs::{Input, JobFact, Output, Task, input_file, output_file, temporary_file};
use crate::families::chunked_files::{Block, Op, Path, Reply};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet, Span};
use std::collections::VecDeque;

/// An attempt at a task.
#[derive(Clone, Debug)]
struct Running {
    assignment: Assignment,
    /// The input of a map task, or the output of a reduce task.
    lines: Vec<Block>,
    /// The map tasks whose output a reduce task lacks, those that it has, and their pairs.
    missing: SortedSet<u32>,
    fetched: Vec<u32>,
    pairs: Vec<Pair>,
    /// The remaining operations on files.
    steps: VecDeque<Op>,
    /// Whether a map task has read a stale replica, and waits to read again.
    lacks_input: bool,
    ticks: u32,
    end: Option<End>,
}

#[derive(Clone, Debug, Default)]
pub struct Worker {
    slots: [Option<Running>; 2],
    /// The latest attempt in each slot. Earlier assignments are late copies.
    latest: [Option<Attempt>; 2],
    /// The local file of each complete map attempt, with its job: pairs with their partitions.
    pub outputs: SortedMap<Attempt, (u32, Vec<(u32, Pair)>)>,
}

impl Running {
    fn compute(&self, cx: Cx) {
        let factor = if cx.id().index() + 1 == cx.nodes() as usize { cx.config().slowdown.into() } else { 1 };
        let Span { min, max } = cx.config().work;
        cx.set_timer(Timer::Work(slot_of(self.assignment.task)), Span::new(min * factor, max * factor));
    }

    fn fetch(&self, cx: Cx) {
        let Assignment { attempt, task: Task::Reduce(partition), ref sources, .. } = self.assignment else { return };
        let mut by_worker: SortedMap<NodeId, Vec<_>> = SortedMap::new();
        for (map, (worker, source)) in self.missing.iter().map(|map| (*map, sources[*map as usize])) {
            by_worker.entry(worker).or_default().push((map, source));
        }
        for (worker, maps) in by_worker {
            cx.send(worker, Message::Worker(ToWorker::Fetch { attempt, partition, maps }));
        }
    }

    fn report(&mut self, end: End, cx: Cx) {
        let Assignment { attempt, task, .. } = self.assignment;
        cx.send(MASTER, Message::Master(ToMaster::Ended { life: cx.stable().life, attempt, task, end: end.clone() }));
        self.end = Some(end);
    }

    fn next_step(&self, files: &mut Files, cx: Cx) {
        if let Some(op) = self.steps.front() {
            files.call(slot_of(self.assignment.task), op.clone(), cx);
        }
    }

    /// Runs the map function. Returns the number of a record on which it crashes.
    fn map(&self, first: u32, cx: Cx) -> Result<Vec<(u32, Pair)>, u32> {
        let (config, program, mut pairs) = (cx.config(), self.assignment.program, Vec::new());
        for (line, record) in (first..).zip(&self.lines).filter(|(line, _)| !self.assignment.skip.contains(line)) {
            if config.bad_records.contains(&line) {
                return Err(line);
            }
            programs::map(program, record, &mut pairs);
        }
        let seed =
            if cx.stable().life > 1 && config.bugs.makes(Bug::HashDiffersAfterRestart) { cx.stable().life } else { 0 };
        Ok(programs::combine(program, pairs, config)
            .into_iter()
            .map(|pair| (programs::partition(program, &pair.0, config.reduces, seed), pair))
            .collect())
    }

    /// Runs the reduce function, and plans the commit (section 3.3).
    fn reduce(&mut self, partition: u32, cx: Cx) {
        let Assignment { attempt, job, program, .. } = self.assignment;
        self.lines = programs::reduce(program, std::mem::take(&mut self.pairs), cx.config()).0;

        let own = temporary_file(attempt.0, attempt.1);
        let shared = output_file(job, partition);
        if cx.config().bugs.makes(Bug::OutputAppendedDirectly) {
            self.steps.push_back(Op::Create(shared));
            return self.steps.extend(self.lines.iter().map(|line| Op::Append(shared, vec![line.clone()])));
        }
        let write = (!self.lines.is_empty()).then(|| Op::Write(own, 0, self.lines.clone()));
        self.steps = [Op::Create(own)].into_iter().chain(write).chain([Op::Rename(own, shared)]).collect();
    }

    /// Takes the records of a map task from its input file, and starts to compute.
    fn on_input(&mut self, map: u32, reply: &Reply, cx: Cx) {
        let config = cx.config();
        let count = config.records_per_map as usize;
        let first = (map % config.maps_per_file()) as usize * count;

        // A stale replica can lack the records. To read again at once would only ask the same replica.
        let lines = if let Reply::Data(_, _, lines) = reply { lines.get(first..first + count) } else { None };
        let Some(lines) = lines else {
            self.lacks_input = true;
            return;
        };
        self.lines = lines.to_vec();
        self.compute(cx);
    }

    /// Handles the result of the rename that commits a reduce task.
    fn on_renamed(&mut self, own: Path, shared: Path, reply: &Reply, cx: Cx) {
        // `NotFound` means that an earlier try of this rename has succeeded without an answer.
        if *reply != Reply::Exists {
            let Assignment { job, task, .. } = self.assignment;
            let output = Output(self.lines.clone());
            return cx.fact(JobFact::Committed { job, task, maps: self.fetched.clone(), output });
        }
        if cx.config().bugs.makes(Bug::BothAttemptsCommit) {
            return self.steps.extend([Op::Delete(shared), Op::Rename(own, shared)]);
        }

        // Another attempt was faster. The master may already be reading its file, so that file must stay.
        self.steps.push_back(Op::Delete(own));
    }
}

impl Worker {
    pub fn busy(&self) -> usize {
        self.slots.iter().flatten().filter(|running| running.end.is_none()).count()
    }

    fn running(&mut self, attempt: Attempt) -> Option<&mut Running> {
        self.slots.iter_mut().flatten().find(|running| running.assignment.attempt == attempt)
    }

    fn clear(&mut self, slot: usize, files: &mut Files, cx: Cx) {
        self.slots[slot] = None;
        files.cancel(slot);
        cx.cancel_timer(Timer::Work(slot));
    }

    fn begin(&mut self, assignment: Assignment, files: &mut Files, cx: Cx) {
        let Assignment { attempt, job, seed, task, .. } = assignment;
        let config = cx.config();
        let slot = slot_of(task);

        // A late copy of an assignment must not replace the attempt that the master waits for.
        if self.latest[slot] >= Some(attempt) || assignment.life != cx.stable().life {
            return;
        }
        let Attempt(epoch, number) = attempt;
        cx.fact(JobFact::Accepted { task, epoch, number, meant: assignment.life, life: cx.stable().life });
        self.clear(slot, files, cx);
        self.latest[slot] = Some(attempt);
        self.outputs.retain(|_, (other, _)| *other >= job);

        let steps = match task {
            Task::Load(file) => {
                let input = Input { seed, lines: config.maps * config.records_per_map };
                let size = config.maps_per_file() * config.records_per_map;
                let lines = (file * size..input.lines.min((file + 1) * size)).map(|line| input.line(line).into());
                let path = input_file(job, file);
                [Op::Create(path), Op::Write(path, 0, lines.collect())].into()
            }
            Task::Map(map) => [Op::Read(input_file(job, map / config.maps_per_file()), 0)].into(),
            Task::Reduce(_) => VecDeque::new(),
        };
        let missing = (0..assignment.sources.len() as u32).collect();
        let running = self.slots[slot].insert(Running {
            assignment,
            lines: Vec::new(),
            missing,
            fetched: Vec::new(),
            pairs: Vec::new(),
            steps,
            lacks_input: false,
            ticks: 0,
            end: None,
        });
        running.fetch(cx);
        running.next_step(files, cx);
    }

    pub fn on_message(&mut self, from: NodeId, message: ToWorker, files: &mut Files, cx: Cx) {
        match message {
            ToWorker::Assign(assignment) => self.begin(assignment, files, cx),
            ToWorker::Cancel(attempt) => {
                if let Some(slot) = self.running(attempt).map(|running| slot_of(running.assignment.task)) {
                    self.clear(slot, files, cx);
                }
            }
            ToWorker::Sources(attempt, sources) => {
                if let Some(running) = self.running(attempt) {
                    running.assignment.sources = sources;
                    running.fetch(cx);
                }
            }
            ToWorker::Fetch { attempt, partition, maps } => {
                let parts = maps.into_iter().filter_map(|(map, source)| Some((map, self.part(source, partition)?)));
                cx.send(from, Message::Worker(ToWorker::Fetched(attempt, parts.collect())));
            }
            ToWorker::Fetched(attempt, parts) => self.on_fetched(attempt, parts, cx),
        }
    }

    /// Returns one partition of the output of a map attempt, unless this worker has lost it.
    fn part(&self, source: Attempt, partition: u32) -> Option<Vec<Pair>> {
        let (_, pairs) = self.outputs.get(&source)?;
        Some(pairs.iter().filter(|(of, _)| *of == partition).map(|(_, pair)| pair.clone()).collect())
    }

    fn on_fetched(&mut self, attempt: Attempt, parts: Vec<(u32, Vec<Pair>)>, cx: Cx) {
        // Once it has all parts, the task is computing or committing, and must not start again.
        let Some(running) = self.running(attempt).filter(|running| !running.missing.is_empty()) else { return };

        for (map, pairs) in parts {
            // A part arrives twice if the task has asked again, or if its map task has run again.
            let is_new = running.missing.remove(&map);
            if is_new || cx.config().bugs.makes_if(Bug::PartitionKeptTwice, || !pairs.is_empty()) {
                running.fetched.push(map);
                running.pairs.extend(pairs);
            }
        }
        if running.missing.is_empty() {
            running.compute(cx);
        }
    }

    pub fn on_computed(&mut self, slot: usize, files: &mut Files, cx: Cx) {
        let Some(running) = &mut self.slots[slot] else { return };
        let Assignment { attempt, job, task, .. } = running.assignment;

        match task {
            Task::Map(map) => match running.map(map * cx.config().records_per_map, cx) {
                Ok(pairs) => {
                    cx.fact(JobFact::Mapped { job, task, pairs: pairs.len() as u32 });
                    self.outputs.insert(attempt, (job, pairs));
                    running.report(End::Done(Vec::new()), cx);
                }
                Err(line) => {
                    cx.fact(JobFact::Failed { job, line });
                    running.report(End::Failed(line), cx);
                }
            },
            Task::Reduce(partition) => {
                running.reduce(partition, cx);
                running.next_step(files, cx);
            }
            Task::Load(_) => unreachable!("{task} computes nothing"),
        }
    }

    pub fn on_file(&mut self, slot: usize, reply: Reply, files: &mut Files, cx: Cx) {
        let Some(running) = &mut self.slots[slot] else { return };
        if let Task::Map(map) = running.assignment.task {
            return running.on_input(map, &reply, cx);
        }

        if let Some(Op::Rename(own, shared)) = running.steps.pop_front() {
            running.on_renamed(own, shared, &reply, cx);
        }
        if !running.steps.is_empty() {
            return running.next_step(files, cx);
        }
        if let Assignment { task: Task::Reduce(_), attempt, .. } = running.assignment {
            cx.fact(JobFact::Reduced { file: temporary_file(attempt.0, attempt.1) });
        }

        // The master prefers the servers of an input file for its map tasks.
        let servers = if let Reply::Written(extents) = reply { extents[0].replicas.clone() } else { Vec::new() };
        running.report(End::Done(servers), cx);
    }

    pub fn tick(&mut self, files: &mut Files, cx: Cx) {
        let mut is_stuck = false;
        for running in self.slots.iter_mut().flatten() {
            running.ticks += 1;
            is_stuck |= running.ticks > 1 && !running.missing.is_empty();
            if std::mem::take(&mut running.lacks_input) {
                running.next_step(files, cx);
            }
            if let Some(end) = running.end.take() {
                running.report(end, cx);
            }
        }
        let running = self.slots.each_ref().map(|slot| slot.as_ref().map(|running| running.assignment.attempt));
        cx.send(MASTER, Message::Master(ToMaster::Heartbeat { life: cx.stable().life, running, is_stuck }));
    }
}

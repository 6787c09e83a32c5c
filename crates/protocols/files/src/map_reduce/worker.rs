//! The worker: it reads, computes and writes for one task per slot (section 3.1).

use super::Bug;
use super::message::{
    Assignment, Attempt, End, MASTER, Message, ToMaster, ToWorker, input_file, output_file, slot_of, temporary_file,
};
use super::node::{Cx, Files, Timer};
use super::programs::{self, Pair};
use crate::families::batch_jobs::{JobFact, Output, Task, input_line};
use crate::families::chunked_files::{Block, Op, Reply};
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
    ticks: u32,
    end: Option<End>,
}

#[derive(Clone, Debug, Default)]
pub struct Worker {
    slots: [Option<Running>; 2],
    /// The latest attempt in each slot. Earlier assignments are late copies.
    latest: [Option<Attempt>; 2],
    /// The local file of each map attempt, by job: pairs with their partitions. It is empty until the attempt ends.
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
        let (own, shared) = (temporary_file(attempt), output_file(job, partition));
        if cx.config().bugs.makes(Bug::OutputAppendedDirectly) {
            self.steps.push_back(Op::Create(shared));
            return self.steps.extend(self.lines.iter().map(|line| Op::Append(shared, vec![line.clone()])));
        }
        let write = (!self.lines.is_empty()).then(|| Op::Write(own, 0, self.lines.clone()));
        self.steps = [Op::Create(own)].into_iter().chain(write).chain([Op::Rename(own, shared)]).collect();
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
        let (Assignment { attempt, job, task, .. }, config) = (assignment.clone(), cx.config());
        let slot = slot_of(task);
        if self.latest[slot] >= Some(attempt) || assignment.life != cx.stable().life {
            return;
        }
        self.clear(slot, files, cx);
        self.latest[slot] = Some(attempt);
        self.outputs.retain(|_, (other, _)| *other >= job);
        let steps = match task {
            Task::Load(file) => {
                let (size, all) =
                    (config.maps_per_file() * config.records_per_map, config.maps * config.records_per_map);
                let lines = (file * size..all.min((file + 1) * size)).map(|line| input_line(line, all).into());
                [Op::Create(input_file(file)), Op::Write(input_file(file), 0, lines.collect())].into()
            }
            Task::Map(map) => {
                self.outputs.insert(attempt, (job, Vec::new()));
                [Op::Read(input_file(map / config.maps_per_file()), 0)].into()
            }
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
                let part = |(map, source)| {
                    Some((
                        map,
                        self.outputs
                            .get(&source)?
                            .1
                            .iter()
                            .filter(|(of, _)| *of == partition)
                            .map(|(_, pair)| pair.clone())
                            .collect(),
                    ))
                };
                cx.send(from, Message::Worker(ToWorker::Fetched(attempt, maps.into_iter().filter_map(part).collect())));
            }
            ToWorker::Fetched(attempt, parts) => {
                let Some(running) = self.running(attempt).filter(|running| !running.missing.is_empty()) else { return };
                for (map, pairs) in parts {
                    if running.missing.remove(&map)
                        || !pairs.is_empty() && cx.config().bugs.makes(Bug::PartitionKeptTwice)
                    {
                        running.fetched.push(map);
                        running.pairs.extend(pairs);
                    }
                }
                if running.missing.is_empty() {
                    running.compute(cx);
                }
            }
        }
    }

    pub fn on_computed(&mut self, slot: usize, files: &mut Files, cx: Cx) {
        let Some(running) = &mut self.slots[slot] else { return };
        match running.assignment.task {
            Task::Map(map) => match running.map(map * cx.config().records_per_map, cx) {
                Ok(pairs) => {
                    self.outputs.insert(running.assignment.attempt, (running.assignment.job, pairs));
                    running.report(End::Done(Vec::new()), cx);
                }
                Err(line) => running.report(End::Failed(line), cx),
            },
            Task::Reduce(partition) => {
                running.reduce(partition, cx);
                running.next_step(files, cx);
            }
            Task::Load(_) => {}
        }
    }

    pub fn on_file(&mut self, slot: usize, reply: Reply, files: &mut Files, cx: Cx) {
        let (Some(running), config) = (&mut self.slots[slot], cx.config()) else { return };
        let Assignment { job, task, .. } = running.assignment;
        if let Task::Map(map) = task {
            let (first, count) =
                ((map % config.maps_per_file() * config.records_per_map) as usize, config.records_per_map as usize);
            // A stale replica can lack the records.
            let lines = if let Reply::Data(_, _, lines) = &reply { lines.get(first..first + count) } else { None };
            let Some(lines) = lines else { return running.next_step(files, cx) };
            running.lines = lines.to_vec();
            return running.compute(cx);
        }
        if let Some(Op::Rename(own, shared)) = running.steps.pop_front() {
            if reply != Reply::Exists {
                cx.fact(JobFact::Committed {
                    job,
                    task,
                    maps: running.fetched.clone(),
                    output: Output(running.lines.clone()),
                });
            } else if !running.lines.is_empty() && config.bugs.makes(Bug::BothAttemptsCommit) {
                running.steps.push_back(Op::Write(shared, running.lines.len() as u32, running.lines.clone()));
            } else {
                running.steps.push_back(Op::Delete(own));
            }
        }
        if !running.steps.is_empty() {
            return running.next_step(files, cx);
        }
        running.report(
            End::Done(if let Reply::Written(extents) = reply { extents[0].replicas.clone() } else { Vec::new() }),
            cx,
        );
    }

    pub fn tick(&mut self, cx: Cx) {
        let mut is_stuck = false;
        for running in self.slots.iter_mut().flatten() {
            running.ticks += 1;
            is_stuck |= running.ticks > 1 && !running.missing.is_empty();
            if let Some(end) = running.end.take() {
                running.report(end, cx);
            }
        }
        let running = self.slots.each_ref().map(|slot| slot.as_ref().map(|running| running.assignment.attempt));
        cx.send(MASTER, Message::Master(ToMaster::Heartbeat { life: cx.stable().life, running, is_stuck }));
    }
}

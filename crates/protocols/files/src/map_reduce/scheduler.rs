//! Which worker gets which task: locality (section 3.4) and backup tasks (3.6).

use super::master::Master;
use super::message::{Assignment, Attempt, Message, Sources, ToWorker, slot_of};
use super::node::Cx;
use crate::families::batch_jobs::{JobFact, Task};
use splitbrain_core::node::NodeId;
use std::ops::Range;

impl Master {
    /// Returns all tasks of the earliest kind that is not complete.
    fn stage(&self) -> Option<Range<Task>> {
        let kind = match self.idle.first().into_iter().chain(self.running.keys().next()).min()? {
            Task::Load(_) => Task::Load,
            Task::Map(_) => Task::Map,
            Task::Reduce(_) => Task::Reduce,
        };
        Some(kind(0)..kind(u32::MAX))
    }

    /// Returns where the output of each map task is, if all are complete.
    pub fn sources(&mut self, cx: Cx) -> Option<Sources> {
        self.stage().filter(|stage| stage.start == Task::Reduce(0))?;
        let maps = self.state.completed.range(Task::Map(0)..Task::Map(cx.config().maps));
        Some(self.sources.get_or_insert_with(|| maps.map(|(_, source)| *source).collect()).clone())
    }

    pub fn assign_all(&mut self, cx: Cx) {
        let workers: Vec<NodeId> = self.workers.keys().copied().collect();
        for worker in workers {
            self.assign(worker, cx);
        }
    }

    /// Returns an idle map task whose input the worker stores.
    fn local_task(&self, worker: NodeId, cx: Cx) -> Option<Task> {
        let per_file = cx.config().maps_per_file();
        let maps_of = |file: u32| Task::Map(file * per_file)..Task::Map((file + 1) * per_file);
        let mut files = self.state.stored.range((worker, 0)..(worker, u32::MAX));
        files.find_map(|(_, file)| self.idle.range(maps_of(*file)).next().copied())
    }

    /// Returns a task of the stage that has only one attempt, which may be on a straggler.
    fn backup_task(&self, stage: Range<Task>, cx: Cx) -> Option<Task> {
        if !cx.config().backups {
            return None;
        }
        self.running.range(stage).find(|(_, workers)| workers.len() == 1).map(|(task, _)| *task)
    }

    /// Gives a free worker a task: one whose input it stores, any idle one, or a backup.
    pub fn assign(&mut self, worker: NodeId, cx: Cx) {
        let (Some(stage), Some(program)) = (self.stage(), self.state.program) else { return };
        let slot = slot_of(stage.start);
        if self.workers[&worker].slots[slot].is_some() {
            return;
        }

        let local = if stage.start == Task::Map(0) { self.local_task(worker, cx) } else { None };
        let idle = self.idle.range(stage.clone()).next().copied();
        let Some(task) = local.or(idle).or_else(|| self.backup_task(stage, cx)) else {
            return cx.fact(JobFact::Idle { worker });
        };

        let was_idle = self.idle.remove(&task);
        cx.fact(JobFact::Started { task, worker, local: local.is_some(), backup: !was_idle });
        self.running.entry(task).or_default().push(worker);
        self.attempts += 1;

        let skip = self.state.failures.iter().filter(|(_, failures)| **failures > 1).map(|(line, _)| *line).collect();
        let assignment = Assignment {
            attempt: Attempt(cx.stable().life, self.attempts),
            life: self.state.lives[&worker],
            job: self.state.job,
            program,
            seed: self.state.seed,
            task,
            skip,
            sources: self.sources(cx).unwrap_or_default(),
        };
        cx.send(worker, Message::Worker(ToWorker::Assign(assignment.clone())));
        self.workers.entry(worker).or_default().slots[slot] = Some(assignment);
    }

    /// Frees a slot. Its task becomes idle if it is neither complete nor running elsewhere.
    pub fn stop(&mut self, worker: NodeId, slot: usize, cx: Cx) {
        let Some(Assignment { task, .. }) = self.workers.get_mut(&worker).and_then(|known| known.slots[slot].take())
        else {
            return;
        };
        cx.fact(JobFact::Stopped { task, worker });
        let workers = self.running.entry(task).or_default();
        workers.retain(|other| *other != worker);
        if workers.is_empty() {
            self.running.remove(&task);
            if !self.state.completed.contains_key(&task) {
                self.idle.insert(task);
            }
        }
    }

    pub fn complete(&mut self, task: Task, source: (NodeId, Attempt), cx: Cx) {
        let stage = self.stage();
        cx.fact(JobFact::Completed { task });
        self.state.completed.insert(task, source);
        for worker in self.running[&task].clone() {
            self.stop(worker, slot_of(task), cx);
        }

        if self.stage() != stage {
            self.assign_all(cx);
        }
    }
}

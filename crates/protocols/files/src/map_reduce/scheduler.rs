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
        self.workers.keys().copied().collect::<Vec<_>>().into_iter().for_each(|worker| self.assign(worker, cx));
    }

    /// Gives a free worker a task: one whose input it stores, any idle one, or a backup.
    pub fn assign(&mut self, worker: NodeId, cx: Cx) {
        let (Some(stage), Some(program)) = (self.stage(), self.state.program) else { return };
        let (slot, per_file) = (slot_of(stage.start), cx.config().maps_per_file());
        if self.workers[&worker].slots[slot].is_some() {
            return;
        }
        let mut files =
            self.state.stored.range((worker, 0)..(worker, u32::MAX)).filter(|_| stage.start == Task::Map(0));
        let local = files
            .find_map(|(_, file)| self.idle.range(Task::Map(file * per_file)..Task::Map((file + 1) * per_file)).next());
        let backup = || {
            self.running
                .range(stage.clone())
                .find(|(_, workers)| cx.config().backups && workers.len() == 1)
                .map(|(task, _)| task)
        };
        let Some(&task) = local.or(self.idle.range(stage.clone()).next()).or_else(backup) else { return };
        cx.fact(JobFact::Started { task, worker, local: local.is_some(), backup: !self.idle.remove(&task) });
        self.running.entry(task).or_default().push(worker);
        self.attempts += 1;
        let skip = self.state.failures.iter().filter(|(_, failures)| **failures > 1).map(|(line, _)| *line).collect();
        let assignment = Assignment {
            attempt: Attempt(cx.stable().life, self.attempts),
            life: self.state.lives[&worker],
            job: self.state.job,
            program,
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
        self.running[&task].clone().into_iter().for_each(|worker| self.stop(worker, slot_of(task), cx));
        if self.stage() != stage {
            self.assign_all(cx);
        }
    }
}

//! The queue of one backend, as it follows from the attempts that have arrived.

use super::checks::Check;
use super::requests::AttemptId;
use super::rules::Mechanisms;
use super::timers::{Timeline, Timer};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, RequestId};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use std::collections::VecDeque;
use std::fmt;

/// What has happened to an attempt that a balancer has sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Trail {
    pub balancer: NodeId,
    pub backend: NodeId,
    pub sent: Option<Nanos>,
    /// The life of the backend in which the attempt has last arrived.
    arrived_in: Option<u32>,
    pub is_served: bool,
    pub is_rejected: bool,
}

impl Trail {
    pub fn new(balancer: NodeId, backend: NodeId, sent: Option<Nanos>) -> Self {
        Trail { balancer, backend, sent, arrived_in: None, is_served: false, is_rejected: false }
    }
}

pub(super) type Trails = Lookup<AttemptId, Trail>;

/// The answer of a backend to an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Reply {
    pub balancer: NodeId,
    pub id: AttemptId,
    pub ok: bool,
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = if self.ok { "result" } else { "rejection" };
        write!(f, "the {what} of attempt {} at {} to {}", self.id.1, self.id.0, self.balancer)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Queue {
    node: NodeId,
    /// The number of crashes of the backend.
    life: u32,
    attempts: VecDeque<AttemptId>,
    /// The timer of the attempt in progress.
    pub work: Option<Timer>,
    /// Whether the backend has run out of work since its last report.
    may_report: bool,
    /// The answer that the backend must send in its current step.
    owed: Option<Reply>,
}

impl Queue {
    pub fn new(node: NodeId) -> Self {
        Queue { node, life: 0, attempts: VecDeque::new(), work: None, may_report: true, owed: None }
    }

    pub fn len(&self) -> usize {
        self.attempts.len()
    }

    pub fn crashed(&mut self) {
        *self = Queue { life: self.life + 1, ..Queue::new(self.node) };
    }

    /// Handles the arrival of an attempt.
    pub fn arrived(
        &mut self,
        id: AttemptId,
        trails: &mut Trails,
        mechanisms: &Mechanisms,
        timeline: &mut Timeline,
        results: &mut CheckResults,
    ) {
        self.close_step(results);

        let trail = trails.get_mut(&id).filter(|trail| trail.backend == self.node);
        results.require(Check::Conservation as usize, trail.is_some(), || {
            evidence!(
                "not-chosen",
                "attempt {} at {} arrived at {}, which no balancer has chosen for it",
                id.1,
                id.0,
                self.node
            )
        });
        let Some(trail) = trail else { return };
        timeline.reach(trail.sent, results);

        // The network has repeated the message. A backend remembers that only until it crashes.
        if trail.arrived_in == Some(self.life) {
            return;
        }
        trail.arrived_in = Some(self.life);

        if mechanisms.queue.is_some_and(|limit| self.attempts.len() >= limit) {
            trail.is_rejected = true;
            self.owed = Some(Reply { balancer: trail.balancer, id, ok: false });
            return;
        }

        self.attempts.push_back(id);
        if self.work.is_none() {
            self.start_next(mechanisms, results);
        }
    }

    /// Checks that the backend has served the first attempt of its queue.
    pub fn served(
        &mut self,
        request: RequestId,
        trails: &mut Trails,
        mechanisms: &Mechanisms,
        timeline: &mut Timeline,
        results: &mut CheckResults,
    ) {
        self.close_step(results);

        let first = self.attempts.pop_front();
        results.require(Check::QueueOrder as usize, first.is_some_and(|(first, _)| first == request), || {
            let expected = first.map_or("its queue is empty".to_owned(), |(first, _)| format!("{first} comes first"));
            evidence!("out-of-order", "{} served {request}, but {expected}", self.node)
        });

        if let Some(id) = first
            && let Some(trail) = trails.get_mut(&id)
        {
            trail.is_served = true;
            self.owed = Some(Reply { balancer: trail.balancer, id, ok: true });
        }
        if let Some(timer) = self.work {
            timeline.expire(timer, results);
        }
        self.start_next(mechanisms, results);
    }

    /// Checks that an answer is due.
    pub fn replied(&mut self, reply: Reply, results: &mut CheckResults) {
        let owed = self.owed.take();
        results.require(Check::QueueOrder as usize, owed == Some(reply), || {
            let expected = owed.map_or("no answer".to_owned(), |owed| owed.to_string());
            evidence!("wrong-answer", "{} sent {reply}, expected {expected}", self.node)
        });
    }

    /// Checks that the previous step has sent its answer. Without it, the balancer waits for its timeout.
    pub fn close_step(&mut self, results: &mut CheckResults) {
        if let Some(owed) = self.owed.take() {
            results.check(
                Check::QueueOrder as usize,
                Err(evidence!("unsent", "{} had to send {owed}, but did not", self.node)),
            );
        }
    }

    fn start_next(&mut self, mechanisms: &Mechanisms, results: &CheckResults) {
        self.may_report = self.attempts.is_empty();
        self.work = self.attempts.front().map(|_| Timer::start("end of work", mechanisms.service.span(), results));
    }

    /// Checks the report that the backend is idle.
    pub fn idled(&mut self, results: &mut CheckResults) {
        results.require(Check::IdleFirst as usize, self.may_report, || {
            evidence!("falsely-idle", "{} reported that it is idle, but it has not run out of work", self.node)
        });
        self.may_report = false;
    }

    /// Checks that the backend has reported the end of its work, before it gets more.
    pub fn demand_report(&self, results: &mut CheckResults) {
        results.require(Check::IdleFirst as usize, !self.may_report, || {
            evidence!("idle-unreported", "{} ran out of work, but did not report it", self.node)
        });
    }
}

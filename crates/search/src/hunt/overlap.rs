//! Runs the rounds of a hunt without waiting for the slowest run of each.
//!
//! A fixed number of runs is open at a time. Their results count in the order of their seeds, and a round is chosen as
//! soon as there is room for it. It therefore always sees the same results, however many workers there are.

use super::Hunt;
use super::job::{Job, RunResult};
use super::rounds::{Rounds, Stop};
use super::strategy::Overlap;
use rayon::Yield;
use splitbrain_core::node::Stream;
use splitbrain_engine::run::interrupt;
use splitbrain_results::{Journal, Record};
use std::collections::VecDeque;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, Sender, channel};

/// A run that has been chosen, and does not count yet.
struct Open {
    seed: u64,
    state: State,
}

enum State {
    Running,
    Recorded(Record<RunResult>),
    /// `None` if the hunt has ended before the run.
    Ended(Option<Record<RunResult>>),
}

/// What a worker sends for the run with a number.
struct Answer {
    number: u64,
    record: Option<Record<RunResult>>,
}

/// Answers when it is dropped, so that nobody waits for a worker that has panicked.
struct Task {
    number: u64,
    record: Option<Record<RunResult>>,
    answers: Sender<Answer>,
}

impl Drop for Task {
    fn drop(&mut self) {
        _ = self.answers.send(Answer { number: self.number, record: self.record.take() });
    }
}

impl Task {
    /// Runs a job, unless its number is at or beyond the `end` of the hunt.
    fn run(mut self, job: &Job, overlap: Overlap, stop: Stop, end: &AtomicU64) {
        if self.number >= end.load(Relaxed) || stop.precedes(self.number) {
            return;
        }

        let record = job.run(overlap.candidates);
        if stop.follows(&record) {
            end.fetch_min(self.number + 1, Relaxed);
        }
        // An interrupt may have cut the run short.
        self.record = Some(record).filter(|_| !interrupt::is_set());
    }
}

impl Rounds<'_> {
    pub(super) fn run_overlapped(
        &mut self,
        overlap: Overlap,
        (mut seeds, draws): (impl Iterator<Item = u64>, Stream),
        journal: &mut Journal,
        progress: &mut dyn FnMut(&Hunt),
    ) {
        let ((sender, answers), end, stop) = (channel(), &AtomicU64::new(u64::MAX), self.stop);
        let (size, mut rounds, mut open) = (self.strategy.round_size(), 0.., VecDeque::<Open>::new());

        rayon::in_place_scope_fifo(|scope| {
            loop {
                while open.len() < overlap.runs_ahead {
                    let seeds: Vec<u64> = seeds.by_ref().take(size).collect();
                    let Some(round) = rounds.next().filter(|_| !seeds.is_empty()) else { break };

                    let jobs = self.strategy.choose(round, &seeds, &self.hunt, &mut draws.part(round));
                    for (seed, job) in seeds.into_iter().zip(jobs) {
                        let (number, recorded) = (self.hunt.count + open.len() as u64, self.recorded(journal, seed));
                        match &recorded {
                            Some(record) if stop.follows(record) => _ = end.fetch_min(number + 1, Relaxed),
                            Some(_) => {}
                            None => {
                                let task = Task { number, record: None, answers: sender.clone() };
                                scope.spawn_fifo(move |_| task.run(&job, overlap, stop, end));
                            }
                        }
                        open.push_back(Open { seed, state: recorded.map_or(State::Running, State::Recorded) });
                    }
                }

                let goes_on = journal.trouble().is_none() && self.count_oldest(&mut open, &answers, journal);
                if !goes_on || self.hunt.count.is_multiple_of(size as u64) {
                    journal.flush();
                    progress(&self.hunt);
                }
                if !goes_on {
                    return end.store(0, Relaxed);
                }
            }
        });
    }

    /// Adds the result of the oldest open run, and works on others while it waits. Returns whether the hunt goes on.
    fn count_oldest(&mut self, open: &mut VecDeque<Open>, answers: &Receiver<Answer>, journal: &mut Journal) -> bool {
        while let Some(Open { state: State::Running, .. }) = open.front() {
            let answer = answers.try_recv().ok().or_else(|| match rayon::yield_now() {
                Some(Yield::Executed) => None,
                Some(Yield::Idle) | None => answers.recv().ok(),
            });
            if let Some(Answer { number, record }) = answer {
                open[(number - self.hunt.count) as usize].state = State::Ended(record);
            }
        }

        match open.pop_front() {
            Some(Open { seed, state: State::Recorded(record) }) => self.count(seed, Some(record), None, journal),
            Some(Open { seed, state: State::Ended(fresh) }) => self.count(seed, None, fresh, journal),
            Some(Open { state: State::Running, .. }) | None => false,
        }
    }
}

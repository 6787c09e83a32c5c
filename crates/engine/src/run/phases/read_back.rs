//! The last phase of a run: clients read what they have written, so that the checks see every lost write.
//!
//! The read-back is not part of the workload. The digest and the measurements of a run end before it, and the checks go
//! on.

use crate::clients::operations::OpId;
use crate::clients::workload::ClientAction;
use crate::observe::summary::{Ending, Summary, TOO_FEW};
use crate::run::{TimedRun, World};
use splitbrain_core::node::Nanos;
use splitbrain_core::programs::machines::{Round, RoundStart, Rounds};
use splitbrain_core::spec::evidence::phrase;
use splitbrain_core::spec::family::ReadBack;

/// The run as it was when the read-back began.
pub(crate) struct WorkloadEnd {
    pub summary: Summary,
    /// The length of the history.
    pub events: usize,
}

impl TimedRun<'_> {
    /// Waits until the nodes should have converged, and then reads from each survivor. Returns `None` if all of them
    /// answer, or if the protocol needs no final reads.
    pub fn read_finally(&mut self) -> Option<Ending> {
        let reads = self.world.setup.final_reads.clone().filter(|_| self.world.setup.workload.script.is_none())?;
        let client = self.world.clients.ids().next()?;

        // A half-working node can still pass an update to one survivor after all of them have agreed.
        let has_detours = self.faults.lasting.keeps_half_working();
        let detours = if has_detours { self.world.setup.liveness_bound } else { Nanos::ZERO };
        let converged = self.world.cluster.now + reads.after + detours;
        if let Some(ending) = self.run_until(converged) {
            return Some(ending);
        }
        self.world.cluster.now = converged;

        let survivors = self.recovery.survivors();
        for node in reads.nodes.into_iter().filter(|node| survivors[node.index()]) {
            let now = self.world.cluster.now;
            self.world.clients.read_finally(client, node);
            self.world.perform(client, ClientAction::BeginAt(now));
            if let Some(ending) = self.await_clients(now + self.world.setup.liveness_bound) {
                return Some(ending);
            }
            if !self.world.clients.settled() {
                return Some(Ending::Stalled(self.recovery.why_stalled(&mut self.world, &self.faults)));
            }
        }
        None
    }

    /// Makes all reads that the family asks for. Returns `None` if they complete.
    pub fn read_back(&mut self) -> Option<Ending> {
        self.world.clients.ids().next().filter(|_| self.reads_back)?;
        let survivors = self.recovery.survivors();
        if self.world.clients.operations.reads_in_rounds() {
            return self.read_in_rounds(&survivors);
        }

        loop {
            let reads = self.world.of_clients(|clients| clients.operations.read_back(&survivors));
            if reads.is_empty() {
                return None;
            }

            self.begin_reads(reads);
            if let Some(ending) = self.await_reads() {
                return Some(ending);
            }
        }
    }

    /// Repeats the final reads until the family is content with their results, or gives up.
    fn read_in_rounds(&mut self, survivors: &[bool]) -> Option<Ending> {
        let (config, mut starts) = (self.world.nodes.configuration().unwrap_or_default(), Vec::new());
        self.world.clients.repeats_reads = false;
        loop {
            let (now, except) = (self.world.cluster.now, &self.world.setup.except);
            let rounds = Rounds { starts: &starts, now, survivors, except, config: &config };
            let round = self.world.of_clients(|clients| clients.operations.next_round(&clients.history, &rounds));
            let (pause, reads) = match round {
                Round::Read { pause, reads } => (pause, reads),
                Round::Done => return None,
                Round::Stalled(why) => {
                    let reasons = self.recovery.why_stalled(&mut self.world, &self.faults);
                    return Some(Ending::Stalled([vec![why], reasons].concat()));
                }
            };

            if let Some(ending) = self.run_until(now + pause) {
                return Some(ending);
            }
            self.world.cluster.now = now + pause;
            starts.push(RoundStart { time: now + pause, event: self.world.clients.history.len() });

            // Each read ends, at the latest with its timeout.
            self.begin_reads(reads);
            if let Some(ending) = self.await_clients(Nanos(u64::MAX)) {
                return Some(ending);
            }
        }
    }

    fn begin_reads(&mut self, reads: Vec<ReadBack<OpId>>) {
        if self.workload_end.is_none() {
            let summary = self.summary(Ending::Completed);
            self.workload_end = Some(WorkloadEnd { summary, events: self.world.clients.history.len() });
            self.world.cluster.begin_read_back();
        }
        for id in self.world.clients.read_back(reads) {
            self.world.perform(id, ClientAction::BeginAt(self.world.cluster.now));
        }
    }

    /// Waits until the clients have completed their reads. The time limit starts again while reads complete.
    fn await_reads(&mut self) -> Option<Ending> {
        while !self.world.clients.settled() {
            let done = self.world.clients.count.done;
            let limit = self.world.cluster.now + self.world.setup.liveness_bound;
            if let Some(ending) = self.await_clients(limit) {
                return Some(ending);
            }
            if self.world.clients.count.done == done {
                let mut reasons = self.recovery.why_stalled(&mut self.world, &self.faults);
                // Too few nodes are the deeper cause, so that reason stays first.
                let index = usize::from(reasons[0].kind() == TOO_FEW);
                reasons.insert(index, phrase!("clients cannot read back what they have written"));
                return Some(Ending::Stalled(reasons));
            }
        }
        None
    }

    fn await_clients(&mut self, end: Nanos) -> Option<Ending> {
        self.run_until_enough(end, |run| run.world.clients.settled())
    }
}

/// Lets the oracle make the checks that need a whole run.
pub fn check_at_end(world: &mut World, survivors: &[bool]) -> Ending {
    let context = world.cluster.context(world.cluster.actor);
    let time = world.cluster.time_at(context.node);

    let judge = &mut world.cluster.judge;
    judge.results.set_time(time);
    judge.checking = true;
    world.nodes.oracle().at_end(survivors, &mut judge.results);
    judge.checking = false;

    if judge.results.violated.is_some() {
        judge.note_findings(context);
        // The node of the last step has nothing to do with the violation.
        judge.violation.iter_mut().for_each(|violation| violation.node = None);
    }
    world.ending_so_far().unwrap_or(Ending::Completed)
}

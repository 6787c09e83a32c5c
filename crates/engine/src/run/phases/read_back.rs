//! The last phase of a run: clients read what they have written, so that the checks see every lost write.
//!
//! The read-back is not part of the workload. The digest and the measurements of a run end before it, and the checks go
//! on.

use crate::clients::operations::OpId;
use crate::clients::workload::ClientAction;
use crate::observe::summary::Ending;
use crate::run::timed::TimedRun;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::family::ReadBack;
use splitbrain_core::spec::machines::{Round, RoundStart, Rounds};

impl TimedRun<'_> {
    /// Waits until the nodes should have converged, and then reads from each survivor. Returns `None` if all of them
    /// answer, or if the protocol needs no final reads.
    pub fn read_finally(&mut self) -> Option<Ending> {
        let reads = self.setup.final_reads.clone().filter(|_| self.setup.workload.script.is_none())?;
        let client = self.clients.ids().next()?;
        let converged = self.cluster.now + reads.after;
        if let Some(ending) = self.run_until(converged) {
            return Some(ending);
        }
        self.cluster.now = converged;
        let survivors = self.survivors.clone()?;
        for node in reads.nodes.into_iter().filter(|node| survivors[node.index()]) {
            let now = self.cluster.now;
            self.clients.read_finally(client, node);
            self.perform(client, ClientAction::BeginAt(now));
            if let Some(ending) = self.run_until_enough(now + self.setup.liveness_bound, |run| run.clients.settled()) {
                return Some(ending);
            }
            if !self.clients.settled() {
                return Some(Ending::Stalled(self.reasons()));
            }
        }
        None
    }

    /// Makes all reads that the family asks for. Returns `None` if they complete.
    pub fn read_back(&mut self) -> Option<Ending> {
        let survivors = self.survivors.clone().filter(|_| self.reads_back)?;
        self.clients.ids().next()?;
        if self.clients.operations.reads_in_rounds() {
            return self.read_in_rounds(&survivors);
        }

        loop {
            let reads = self.of_clients(|clients| clients.operations.read_back(&survivors));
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
        let (config, mut starts) = (self.nodes.configuration().unwrap_or_default(), Vec::new());
        self.clients.repeats_reads = false;
        loop {
            let (now, except) = (self.cluster.now, &self.setup.except);
            let rounds = Rounds { starts: &starts, now, survivors, except, config: &config };
            let (pause, reads) =
                match self.of_clients(|clients| clients.operations.next_round(&clients.history, &rounds)) {
                    Round::Read { pause, reads } => (pause, reads),
                    Round::Done => return None,
                    Round::Stalled(why) => return Some(Ending::Stalled([vec![why], self.reasons()].concat())),
                };

            if let Some(ending) = self.run_until(now + pause) {
                return Some(ending);
            }
            self.cluster.now = now + pause;
            starts.push(RoundStart { time: now + pause, event: self.clients.history.len() });

            // Each read ends, at the latest with its timeout.
            self.begin_reads(reads);
            if let Some(ending) = self.run_until_enough(Nanos(u64::MAX), |run| run.clients.settled()) {
                return Some(ending);
            }
        }
    }

    fn begin_reads(&mut self, reads: Vec<ReadBack<OpId>>) {
        if self.before_read_back.is_none() {
            self.before_read_back = Some((self.summary(Ending::Completed), self.clients.history.len()));
            self.cluster.begin_read_back();
        }
        for id in self.clients.read_back(reads) {
            self.perform(id, ClientAction::BeginAt(self.cluster.now));
        }
    }

    /// Waits until the clients have completed their reads. The time limit starts again while reads complete.
    fn await_reads(&mut self) -> Option<Ending> {
        while !self.clients.settled() {
            let done = self.clients.count.done;
            let limit = self.cluster.now + self.setup.liveness_bound;
            if let Some(ending) = self.run_until_enough(limit, |run| run.clients.settled()) {
                return Some(ending);
            }
            if self.clients.count.done == done {
                let mut reasons = self.reasons();
                let place = usize::from(reasons[0].starts_with(crate::observe::summary::TOO_FEW));
                reasons.insert(place, "clients cannot read back what they have written".to_owned());
                return Some(Ending::Stalled(reasons));
            }
        }
        None
    }

    /// Lets the oracle make the checks that need a whole run.
    pub fn check_at_end(&mut self) -> Ending {
        let survivors = self.survivors.clone().unwrap_or_default();
        let context = self.cluster.context(self.cluster.actor);
        let time = self.cluster.time_at(context.node);

        let judge = &mut self.cluster.judge;
        judge.results.set_time(time);
        judge.checking = true;
        self.nodes.oracle().at_end(&survivors, &mut judge.results);
        judge.checking = false;

        if judge.results.violated.is_some() {
            judge.note_findings(context);
            // The node of the last step has nothing to do with the violation.
            judge.violation.iter_mut().for_each(|violation| violation.node = None);
        }
        self.ending_so_far().unwrap_or(Ending::Completed)
    }
}

//! Overtime: a run whose last stable period has not judged its time limits goes on until they are judged.
//!
//! The cluster has settled, and the network loses nothing, so the strictest limits apply. Like the read-back, overtime
//! is not part of the workload: the digest, the measurements and the history end before it. So do the trace and the
//! story, unless the caller asks for them after a failure.

use crate::clients::operations::NumberedEvent;
use crate::clients::workload::ClientAction;
use crate::observe::chronicle::Chronicle;
use crate::observe::liveness::LivenessBounds;
use crate::observe::summary::{Ending, OvertimeCount, Summary};
use crate::observe::trace::Recording;
use crate::run::setup::Overtime;
use crate::run::{TimedRun, World};
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::oracle::OpenChange;

/// The most operations of each client that measure the throughput. The limit forgives a few, and one attempt in vain.
const HURRIED_OPERATIONS: u64 = 48;

/// While time passes, a client pauses for this part of the limit of `progress`.
const PAUSES_PER_LIMIT: u64 = 8;

/// Overtime lasts at most so many times as long as its limits need. A queue at a link can restart them.
const PATIENCE: u64 = 3;

/// Overtime waits at most so many base timeouts for the late effects of a fault, such as a clock that was put back.
const WAIT_MAX: u64 = 50_000;

/// A change of members gets so many turns of its administrator.
const TURNS: u64 = 16;

/// What the run had when overtime began.
pub(crate) struct RegularTime {
    summary: Summary,
    history: Vec<NumberedEvent>,
    /// These are set aside while overtime is not told.
    recording: Option<Recording>,
    chronicle: Option<Box<Chronicle>>,
}

impl TimedRun<'_> {
    /// Goes on with a settled cluster, if that is needed and allowed.
    pub fn run_overtime(&mut self) -> Ending {
        let Some(bounds) = self.world.setup.strict_bounds.filter(|_| self.needs_overtime()) else {
            return Ending::Completed;
        };
        let calm = self.world.transport.delays_until().max(self.world.cluster.now);
        if calm - self.world.cluster.now > bounds.unnoticed * WAIT_MAX {
            self.is_disturbed_for_good = true;
            return Ending::Completed;
        }
        self.end_regular_time();

        let world = &mut self.world;
        let clients = world.clients.begin_overtime(bounds.unnoticed.max(Nanos(bounds.steady.0 / PAUSES_PER_LIMIT)));
        world.transport.liveness.set_clients(clients.len());
        world.transport.liveness.go_by(Some(bounds));
        world.transport.was_congested = false;
        world.review_stability();
        for id in &clients {
            world.perform(*id, ClientAction::BeginAt(calm));
        }

        let ending = self.await_judgement(&bounds, HURRIED_OPERATIONS * clients.len() as u64);
        self.is_disturbed_for_good = !self.world.transport.liveness.promises_service();
        ending.unwrap_or(Ending::Completed)
    }

    fn needs_overtime(&mut self) -> bool {
        let world = &mut self.world;
        let has_failed = world.transport.liveness.has_failed(&world.setup.except) || self.losses.have_violation();
        if world.setup.overtime == Overtime::Never || has_failed {
            return false;
        }
        !world.has_judged_recovery && !world.due_checks.is_empty() || self.open_change().is_some()
    }

    /// Returns the change of members that is not complete, although all nodes that it needs have survived.
    fn open_change(&mut self) -> Option<OpenChange> {
        self.world.harness.administrator?;
        let survivors = self.recovery.survivors();
        self.world.ask_oracle(|oracle| oracle.open_change(&survivors))
    }

    fn end_regular_time(&mut self) {
        let (summary, is_told) = (self.summary(Ending::Completed), self.world.setup.overtime == Overtime::Told);
        if is_told && self.workload_end.is_none() {
            // A schedule of this run must end its digest here too.
            self.world.cluster.begin_read_back();
        }

        let World { cluster, clients, .. } = &mut self.world;
        self.regular_time = Some(RegularTime {
            summary,
            history: std::mem::take(&mut clients.history),
            recording: cluster.recording.take_if(|_| !is_told),
            chronicle: cluster.chronicle.take_if(|_| !is_told),
        });
        self.world.note(|| "overtime begins: the clients go on until the time limits are judged".to_owned());
    }

    /// Runs until the limits are judged. Returns an ending if the run is over for another reason.
    fn await_judgement(&mut self, bounds: &LivenessBounds, operations: u64) -> Option<Ending> {
        let start = self.world.cluster.now;
        let recovery = self.world.transport.liveness.ready_at()? - start;
        let service = bounds.steady + bounds.attempt * 2 + bounds.heard.unwrap_or_default();
        let pace = (bounds.unnoticed + bounds.average.unwrap_or_default()) * HURRIED_OPERATIONS;
        let change = self.open_change().map_or(Nanos::ZERO, |change| (change.pause + bounds.exchange) * TURNS);
        let end = start + (recovery + service + pace + change) * PATIENCE;

        // Without a limit on the average, nothing measures the pace.
        let mut to_hurry = bounds.average.map(|_| operations);
        while self.world.cluster.now < end && self.world.transport.liveness.promises_service() {
            let next = self.world.cluster.now + bounds.unnoticed.max(Nanos::from_millis(1));
            if let Some(ending) = self.run_until(next) {
                return Some(ending);
            }
            let world = &mut self.world;
            world.cluster.now = next;

            if let Some(operations) = to_hurry.take_if(|_| world.must_serve()) {
                world.clients.hurry(operations);
            } else if world.transport.liveness.keeps_pace() {
                world.clients.hurry(0);
            }
            world.check_stable_period();
            let is_measured = to_hurry.is_none() && !world.clients.are_hurried();
            let is_judged = is_measured && world.has_judged_period();
            if world.transport.liveness.has_failed(&world.setup.except) || is_judged && self.open_change().is_none() {
                break;
            }
        }
        None
    }

    /// Summarizes a run that may have had overtime, and puts back what was set aside for that.
    pub(super) fn close_overtime(&mut self, whole: Summary) -> Summary {
        let Some(RegularTime { summary, history, recording, chronicle }) = self.regular_time.take() else {
            return whole;
        };
        let World { cluster, clients, transport, setup, .. } = &mut self.world;
        cluster.recording = recording.or(cluster.recording.take());
        cluster.chronicle = chronicle.or(cluster.chronicle.take());
        let later = std::mem::replace(&mut clients.history, history);

        let has_failed = matches!(whole.ending, Ending::Violated(_)) || transport.liveness.has_failed(&setup.except);
        if matches!(whole.ending, Ending::Violated(_)) {
            clients.history.extend(later);
        }
        let overtime = Some(OvertimeCount { steps: whole.steps - summary.steps, has_failed });
        let time = if has_failed { whole.time } else { summary.time };
        let Summary { ending, late, checked, longest_wait_when_stable, not_judged, .. } = whole;
        Summary { ending, time, late, checked, longest_wait_when_stable, not_judged, overtime, ..summary }
    }
}

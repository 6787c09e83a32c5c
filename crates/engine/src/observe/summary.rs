//! The summary of a run. It has no type parameters, so reports, sweeps and expectations can read it for every protocol.

use crate::network::state::Traffic;
use crate::observe::checks::Violation;
use crate::observe::coverage::Coverage;
use crate::observe::story::Story;
use crate::overrides::Draw;
use serde::Serialize;
use splitbrain_core::node::{BugCount, Nanos, NodeId, serialised_as_text};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_core::values::percentile;
use std::fmt;

/// The name under which a run counts the disks that it has damaged although the default budget was used up.
pub const BEYOND_BUDGET: &str = "disks damaged beyond the tolerated number";

/// The kind of the reason for a stall that no protocol could avoid.
pub const TOO_FEW: &str = "too-few-nodes";

/// The ending of a run, before the scenario's expectations are checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ending {
    /// All checks passed, and the cluster settled in time after the faults.
    Completed,
    /// A check failed.
    Violated(Violation),
    /// The cluster did not settle in time. Contains the pending work and the state of each node.
    Stalled(Vec<Evidence>),
    /// The run was aborted before its end. Contains the reason.
    Undecided(String),
    /// A line of the schedule was impossible. Contains the line and the reason.
    Unplayable(Unplayable),
}

/// An impossible line of a schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unplayable {
    /// The index of the line in the schedule, from 0.
    pub place: usize,
    /// The text of the line, and the reason why it was impossible.
    pub why: String,
}

impl fmt::Display for Unplayable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {} of the schedule, {}", self.place + 1, self.why)
    }
}

serialised_as_text!(Unplayable);

/// Counters for one declared fault.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct FaultCount {
    /// The summary of the fault, as in reports.
    pub fault: String,
    /// The number of planned occurrences.
    pub scheduled: u64,
    /// The number of occurrences that took place.
    pub applied: u64,
    /// The number of occurrences that changed a delivery or a state.
    pub effective: u64,
    /// The number of occurrences that had to wait for a leader.
    pub deferred: u64,
    /// The number of runs that left the fault out, if only a share of the seeds has it.
    pub absent: u64,
    /// The number of disks that were not damaged because the maximum number of damaged disks had been reached.
    pub withheld: u64,
    /// Whether a run may pass without an occurrence, because the fault depends on chance or is one of many faults in a
    /// plan.
    #[serde(skip)]
    pub may_be_missing: bool,
}

/// Records lost in crashes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RecordsLost {
    /// Records that were not synced yet.
    pub unsynced: u64,
    /// Records among these that were partly written.
    pub torn: u64,
    /// Records that the disk had falsely reported as synced.
    pub claimed: u64,
}

/// Records that a node's disk lost after it had reported them as durable. No protocol can detect such a loss, so it may
/// be the cause of any later violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct DiskLoss {
    /// The node.
    pub node: NodeId,
    /// Records that never reached the disk, because its syncs were false.
    pub claimed: u64,
    /// Records that were unreadable when the node started, and all records after them.
    pub corrupt: u64,
    /// Whether the disk was replaced by an empty one.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub emptied: bool,
}

impl DiskLoss {
    /// Describes the disks that lost records, as a part of the evidence. Returns `None` if no disk lost any.
    pub fn sentence(losses: &[DiskLoss]) -> Option<String> {
        let records = |n: u64| if n == 1 { "1 record".to_owned() } else { format!("{n} records") };
        let claimed = losses.iter().filter(|loss| loss.claimed > 0).map(|loss| {
            let (node, lost) = (loss.node, records(loss.claimed));
            format!("the disk of {node} lost {lost} that it had reported as durable")
        });
        let corrupt = losses.iter().filter(|loss| loss.corrupt > 0).map(|loss| {
            let (node, lost) = (loss.node, records(loss.corrupt));
            format!("the disk of {node} lost {lost} to corruption")
        });
        let emptied = Vec::from_iter(losses.iter().filter(|loss| loss.emptied).map(|loss| loss.node.to_string()));
        let each = if emptied.len() > 1 { " each" } else { "" };
        let emptied = (!emptied.is_empty()).then(|| format!("{}{each} got an empty disk", emptied.join(", ")));
        let all: Vec<String> = claimed.chain(corrupt).chain(emptied).collect();
        (!all.is_empty()).then(|| format!("before that, {}", all.join(", and ")))
    }
}

/// Operations during a fault under which none should complete.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Blocked {
    /// Operations that began while the fault was active.
    pub begun: u64,
    /// Operations among these that completed while the fault was still active.
    pub done: u64,
    /// The longest time that one of these operations was open while the fault was active.
    #[serde(skip)]
    pub longest: Nanos,
}

/// Counters and times of the clients' operations.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ClientCount {
    /// Operations that began.
    pub begun: u64,
    /// Operations that completed.
    pub done: u64,
    /// Operations that completed before the faults ended and that need more than one node (`FamilySpec::PROVING`,
    /// `FamilySpec::serves`). `None` in schedules, where the end of the faults is not defined.
    #[serde(skip)]
    pub proving: Option<u64>,
    /// Completed operations that began after the faults, in the time that `run.after_faults` adds to the workload.
    #[serde(skip)]
    pub after_faults: u64,
    /// Operations of an open workload that never began, because all clients were busy.
    #[serde(skip)]
    pub dropped: u64,
    /// Operations for which every attempt was refused.
    pub refused: u64,
    /// Operations with an unknown outcome.
    pub unknown: u64,
    /// Attempts after the first one of each operation.
    pub retries: u64,
    /// Attempts that were redirected.
    pub redirects: u64,
    /// The durations of the completed operations, in ascending order.
    #[serde(skip)]
    pub latencies: Vec<Nanos>,
    /// The start of each read with an unknown outcome. The history does not contain these reads.
    #[serde(skip)]
    pub unknown_reads: Vec<Nanos>,
    /// The length and the start of the longest outage between `workload.warm_up` and the end of the faults.
    #[serde(skip)]
    pub longest_gap: (Nanos, Nanos),
    /// The time of the first fault. `None` in schedules.
    #[serde(skip)]
    pub first_fault: Option<Nanos>,
    /// The end of the faults, or of the workload if its operations were used up earlier. `None` in schedules, and
    /// without requests.
    #[serde(skip)]
    pub demand_until: Option<Nanos>,
}

impl ClientCount {
    /// Returns a percentile of the durations of completed operations, by the nearest-rank method.
    pub fn percentile(&self, percent: u64) -> Option<Nanos> {
        percentile::of(&self.latencies, percent)
    }
}

/// The times for which sites were in doubt, that is, had to wait for a decision by others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DoubtTimes {
    /// The number of doubts that lasted until the end of the run.
    pub lasting: u64,
    /// The duration of each doubt, in ascending order. Unresolved doubts last until the end of the run.
    pub times: Vec<Nanos>,
}

impl DoubtTimes {
    /// Returns the shortest duration.
    pub fn shortest(&self) -> Option<Nanos> {
        self.times.first().copied()
    }

    /// Returns the median. For an even number of doubts, this is the lower of the two middle values.
    pub fn median(&self) -> Option<Nanos> {
        percentile::of(&self.times, 50)
    }

    /// Returns the longest duration.
    pub fn longest(&self) -> Option<Nanos> {
        self.times.last().copied()
    }
}

/// A time without a leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Failover {
    /// The time at which it began.
    pub start: Nanos,
    /// Its duration.
    pub length: Nanos,
    /// Whether it lasted until the faults ended.
    pub is_lasting: bool,
}

/// The reads with which a run ends. They are checked like all others, but they are not part of the workload.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ReadBackCount {
    /// The number of completed reads.
    pub reads: u64,
    /// The number of steps that they took.
    pub steps: u64,
}

/// The time after the end of a run in which clients go on, so that its time limits are judged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OvertimeCount {
    /// The number of its steps.
    pub steps: u64,
    /// Whether a check has failed in it.
    pub has_failed: bool,
}

/// What a timed run has not got to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NotJudged {
    /// The time limits that apply, but that no stable period has judged.
    pub time_limits: Vec<&'static str>,
    /// Whether the cause is a fault or a queue that has lasted through the overtime.
    pub is_disturbed: bool,
    /// Whether too few nodes are left to serve clients. Only a script of operations can end like that without a stall.
    pub lacks_nodes: bool,
    /// The change of members that was still open at the end, in words.
    pub change_of_members: Option<String>,
    /// Whether the load has run out of operations, and so has missed a part of the run that matters.
    pub has_load_ended: bool,
    /// Whether the family has checks that need the true time, and a clock has differed from it.
    pub lacks_true_time: bool,
}

/// The results of a run. Its digest, times and counters end where the read-back begins; its checks do not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// The ending of the run.
    pub ending: Ending,
    /// The digest: `d4:` and 32 hexadecimal digits.
    pub digest: String,
    /// The number of handler calls and applied faults.
    pub steps: u64,
    /// The number of impossible lines that a lenient run of a schedule has skipped.
    pub skipped: u64,
    /// The time of the last step.
    pub time: Nanos,
    /// The time that the cluster took to settle after the faults, and the limit for it. `None` if the run ended
    /// earlier.
    pub settled: Option<(Nanos, Nanos)>,
    /// Counters for the messages between nodes.
    pub traffic: Traffic,
    /// The nodes that did not heal when the faults ended, with their faults.
    pub outside: Vec<String>,
    /// The records lost in crashes.
    pub records_lost: RecordsLost,
    /// The disks that lost records which they had reported as durable, ordered by node.
    pub disk_losses: Vec<DiskLoss>,
    /// The counters of each declared fault, in the scenario's order.
    pub faults: Vec<FaultCount>,
    /// The counters and times of the clients' operations.
    pub clients: ClientCount,
    /// The number of matches of each pattern that expectations refer to, in their order.
    pub watched: Vec<u64>,
    /// Whether each of these patterns was reached as soon as all nodes had started.
    pub reached_at_start: Vec<bool>,
    /// The planted bugs, and how often each one made a difference.
    pub bugs: Vec<BugCount>,
    /// Operations during a fault under which none should complete. `None` if the scenario declares no such fault.
    pub blocked: Option<Blocked>,
    /// The longest time without a leader before the faults ended, and its start. A leader that is paused, or cut
    /// off from half of the nodes, does not count as one. `None` in families without leaders.
    pub leaderless: Option<(Nanos, Nanos)>,
    /// The start and end of each time without a leader that ended before the faults did.
    pub leaderless_spells: Vec<(Nanos, Nanos)>,
    /// The start of a time without a leader that lasted until the faults ended.
    pub leaderless_since: Option<Nanos>,
    /// The number of times that the highest term rose between the first election and the end of the faults. `None` in
    /// families without leaders.
    pub term_bumps: Option<u64>,
    /// The number of elections won by a different node than the one before, until the faults ended. `None` in families
    /// without leaders.
    pub leader_changes: Option<u64>,
    /// The times for which sites were in doubt. `None` if there were none.
    pub doubts: Option<DoubtTimes>,
    /// The longest time that a client waited in a stable period, and the limit for it. `None` if no limit applied.
    pub longest_wait_when_stable: Option<(Nanos, Nanos)>,
    /// The first failure of each liveness check during the run. The scenario determines whether these are violations.
    pub late: Vec<Violation>,
    /// The kinds of facts in the family's order, and how often each was emitted.
    pub reached: Vec<(&'static str, u64)>,
    /// The situations that the run has reached.
    pub covered: Coverage,
    /// The assertions that must be true in some run.
    pub sometimes: Sometimes,
    /// The changed draws that were never made.
    pub idle_changes: Vec<Draw>,
    /// The enabled checks, and how often each was made.
    pub checked: Vec<(&'static str, u64)>,
    /// The checks that were left out because the protocol does not promise to pass them with its configuration.
    pub not_guaranteed: Vec<&'static str>,
    /// The consistency model that the run should violate, with the evidence if it does.
    pub stronger: Option<(&'static str, Option<String>)>,
    /// The numbers that the oracle has counted.
    pub counted: Vec<(&'static str, u64)>,
    /// The reads of everything that clients had written. `None` if the run made none.
    pub read_back: Option<ReadBackCount>,
    /// `None` if the run has had no overtime.
    pub overtime: Option<OvertimeCount>,
    /// What the run has not got to.
    pub not_judged: NotJudged,
}

impl Summary {
    /// Returns the number of the last step, including those of the read-back, and of an overtime that has failed.
    pub fn last_step(&self) -> u64 {
        let overtime = self.overtime.filter(|overtime| overtime.has_failed).map_or(0, |overtime| overtime.steps);
        self.steps + self.read_back.map_or(0, |read_back| read_back.steps) + overtime
    }

    /// Returns the time at which the last fault ended. A network that loses messages does so to the end.
    pub fn disturbed_until(&self, story: &Story) -> Option<Nanos> {
        let is_lossy = self.traffic.lost + self.traffic.corrupted > 0;
        story.faults_end.or(is_lossy.then_some(story.end))
    }

    /// Returns the time at which the workload was over, if that was before the faults were.
    pub fn ran_out(&self, story: &Story, run_for: Nanos) -> Option<Nanos> {
        let end = self.clients.demand_until?;
        if end < self.disturbed_until(story)?.min(run_for) { Some(end) } else { None }
    }

    /// Returns the longest time without a leader from `from` on, until the faults end at `end`. The first election does
    /// not count, unless a fault precedes it. Returns `None` in families without leaders.
    pub fn longest_failover(&self, from: Nanos, end: Nanos) -> Option<Failover> {
        self.leaderless?;
        let first_fault = self.clients.first_fault;
        let is_start_up = |begun, ended| begun == Nanos::ZERO && first_fault.is_none_or(|fault| ended <= fault);

        let ended = self.leaderless_spells.iter().filter(|(begun, ended)| !is_start_up(*begun, *ended));
        let ended = ended.map(|(begun, ended)| (*begun, *ended, false));
        let lasting = self.leaderless_since.map(|begun| (begun, end.min(self.time), true));

        let mut longest = Failover::default();
        for (begun, ended, is_lasting) in ended.chain(lasting) {
            let start = begun.max(from);
            let length = ended.saturating_sub(start);
            if length > longest.length {
                longest = Failover { start, length, is_lasting };
            }
        }
        Some(longest)
    }

    /// Combines the checks of the whole run with the measurements from `before` the read-back, if there was one.
    pub(crate) fn split_at_read_back(self, before: Option<Summary>) -> Summary {
        let Some(before) = before else { return self };
        let read_back =
            ReadBackCount { reads: self.clients.done - before.clients.done, steps: self.steps - before.steps };
        let has_ended_well = self.ending == Ending::Completed && self.overtime.is_none_or(|later| !later.has_failed);
        Summary {
            time: if has_ended_well { before.time } else { self.time },
            late: self.late,
            longest_wait_when_stable: self.longest_wait_when_stable,
            overtime: self.overtime,
            not_judged: self.not_judged,
            ending: self.ending,
            settled: self.settled,
            sometimes: self.sometimes,
            checked: self.checked,
            counted: self.counted,
            idle_changes: self.idle_changes,
            read_back: Some(read_back),
            ..before
        }
    }
}

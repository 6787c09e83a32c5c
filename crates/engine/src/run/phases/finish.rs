//! The end of a run: creates the summary and drops the state of the run.

use crate::clients::operations::{NumberedEvent, Operations};
use crate::cluster::nodes::{AnyOracle, Nodes};
use crate::cluster::panic_origin::record_ending;
use crate::cluster::panics::{Panic, catch_panic};
use crate::cluster::state::Cluster;
use crate::erased::{AnyHistory, AnyOutcome};
use crate::network::state::Traffic;
use crate::observe::checks::outside_of_steps;
use crate::observe::coverage::Coverage;
use crate::observe::requests::Requests;
use crate::observe::summary::{ClientCount, Ending, NotJudged, Summary};
use crate::observe::trace::{Line, Recording, TraceEvent};
use crate::overrides::{Draw, Draws};
use crate::run::{TimedRun, World};
use splitbrain_core::node::{Digest, Nanos, NodeId, RequestId};
use splitbrain_core::spec::history::Stage;
use splitbrain_core::spec::outline::Outline;

impl TimedRun<'_> {
    /// Ends the run and returns its outcome. Dropping the nodes and their messages may panic, which is a violation too.
    pub fn finish(mut self, ending: Ending) -> AnyOutcome {
        // A dropped node looks like one that is down.
        let outside = self.recovery.outside(&self.world, &self.faults);
        let not_judged = if ending == Ending::Completed { self.not_judged() } else { NotJudged::default() };
        self.world.cluster.drop_nodes(&mut *self.world.nodes);
        let is_violated = matches!(ending, Ending::Violated(_));
        let ending = self.world.ending_so_far().filter(|_| !is_violated).unwrap_or(ending);

        let whole = Summary { outside, not_judged, ..self.summary(ending) };
        let mut summary = self.close_overtime(whole);
        record_ending(&summary.ending, self.world.cluster.recording.as_mut());
        summary.idle_changes = take_draws(&mut self.world);
        let (before, workload_events) = self.workload_end.map(|end| (end.summary, end.events)).unzip();
        let mut summary = summary.split_at_read_back(before);
        let mut world = self.world;
        self.losses.add_to(&mut world, &mut summary);
        let replica_sets = world.nodes.oracle().replica_sets();

        // A walk decides by itself when a client gives up.
        if summary.ending == Ending::Completed && world.transport.walk.is_none() {
            world.clients.add_requirements(&mut summary.sometimes);
        }
        let requests = world.clients.take_requests(world.cluster.now, world.faults_end);
        let outage = requests.longest_outage();
        summary.clients.longest_gap = (outage.end - outage.start, outage.start);
        summary.clients.first_fault = world.agenda.first_applied();
        if requests.counted().next().is_some() {
            summary.clients.demand_until = Some(requests.window.end);
        }

        let mut history = std::mem::take(&mut world.clients.history);
        rank(&mut history, &world.transport.answered);
        let mut outcome = world.cluster.finish(summary, world.nodes, history, &*world.clients.operations);
        if let Some(events) = workload_events {
            outcome.history.end_workload(events);
        }
        let marks = world.transport.walk.map(|walk| walk.into_marks()).unwrap_or_default();
        let (idle_kinds, idle_kinds_of_faults) =
            (world.transport.streams.idle_kinds(), world.transport.network.idle_kinds());
        AnyOutcome { requests, replica_sets, marks, idle_kinds, idle_kinds_of_faults, ..outcome }
    }

    /// Collects what a complete run has not got to.
    fn not_judged(&mut self) -> NotJudged {
        let world = &mut self.world;
        let all = vec![true; world.setup.nodes as usize];
        let change = world.harness.administrator.and_then(|_| world.nodes.oracle().open_change(&all));
        let is_congested = self.regular_time.is_some() && world.transport.was_congested;
        NotJudged {
            time_limits: world.transport.liveness.never_judged(&world.due_checks),
            is_disturbed: self.is_disturbed_for_good || is_congested,
            lacks_nodes: world.setup.workload.script.is_some()
                && !world.nodes.oracle().suffice(&self.recovery.survivors()),
            change_of_members: change.map(|change| change.what),
            has_load_ended: world.clients.has_ended_early(world.agenda.last_applied),
            lacks_true_time: world.cluster.clocks_differ && world.cluster.judge.family.reads_time,
        }
    }

    /// Summarizes the run up to now.
    pub fn summary(&mut self, ending: Ending) -> Summary {
        let world = &mut self.world;
        let mut measures = world.transport.measures.clone();
        measures.close(world.cluster.now.min(world.faults_end));

        // The summary before the read-back is the one that keeps the latencies.
        let mut latencies = std::mem::take(&mut world.clients.count.latencies);
        latencies.sort_unstable();
        let doubts = world.transport.doubts.clone().times(world.cluster.now, |node| world.cluster.is_up(node));
        let has_leaders = world.cluster.judge.family.has_leaders;

        let mut summary = Summary {
            settled: self.settled.map(|settled| (settled.after, settled.limit)),
            outside: self.recovery.outside(world, &self.faults),
            blocked: world.setup.blocks.map(|_| world.clients.blocked),
            leaderless: has_leaders.then_some(measures.longest_leaderless),
            leaderless_spells: measures.leaderless,
            leaderless_since: measures.leaderless_since.filter(|_| has_leaders),
            term_bumps: has_leaders.then_some(measures.bumps),
            leader_changes: has_leaders.then_some(measures.leader_changes),
            doubts: Some(doubts).filter(|doubts| !doubts.times.is_empty()),
            traffic: world.transport.network.traffic,
            faults: world.agenda.counts().to_vec(),
            clients: ClientCount { latencies, ..world.clients.count.clone() },
            longest_wait_when_stable: world.transport.liveness.longest(),
            late: world.transport.liveness.found(world.cluster.steps),
            ..world.cluster.summary(ending, world.nodes.oracle())
        };
        summary.checked.extend(world.transport.liveness.counts());
        summary.counted.extend(self.faults.disks.beyond_budget());
        summary.counted.extend(world.counts_of_packets());
        self.faults.machines.add_requirements(&mut summary.sometimes, world.faults_end);
        summary
    }
}

/// Moves the draws into the trace, if there is one. Returns the changes of draws that were never made.
fn take_draws(world: &mut World) -> Vec<Draw> {
    let lists = [&mut world.transport.network.draws, &mut world.transport.draws, &mut world.clients.draws];
    let (idle, made): (Vec<_>, Vec<_>) = lists.map(Draws::take).into_iter().unzip();
    let choices = NodeId::all(world.setup.nodes).flat_map(|node| {
        let unused = world.cluster.slots[node.index()].choices.unused().into_iter();
        unused.map(move |(number, result)| Draw::Choice { node, number, result })
    });
    let idle = idle.into_iter().flatten().chain(choices).collect();

    if let Some(recording) = &mut world.cluster.recording {
        let choice = |line: &Line| match (&line.what, line.node) {
            (TraceEvent::Chose { number, answer }, Some(node)) => {
                Some((line.time, Draw::Choice { node, number: *number, result: *answer }))
            }
            _ => None,
        };
        // The first list is the longest, so it is not copied.
        let mut made = made.into_iter();
        recording.draws = made.next().unwrap_or_default();
        recording.draws.extend(made.flatten().chain(recording.lines.iter().filter_map(choice)));
        // Overtime may have made draws after the end of the trace.
        let end = recording.lines.last().map_or(Nanos(u64::MAX), |line| line.time);
        recording.draws.retain(|(time, _)| *time <= end);
        recording.draws.sort_by_key(|(time, _)| *time);
    }
    idle
}

/// Adds the rank of each operation to its last event. `answered` contains the requests whose results nodes have sent.
fn rank(history: &mut [NumberedEvent], answered: &[RequestId]) {
    // Clients number their requests without gaps, so each has a list.
    let mut ranks: Vec<Vec<Option<_>>> = Vec::new();
    for (request, rank) in answered.iter().zip(0..) {
        let (client, sequence) = (request.client.index(), request.sequence as usize);
        if ranks.len() <= client {
            ranks.resize(client + 1, Vec::new());
        }
        if ranks[client].len() <= sequence {
            ranks[client].resize(2 * sequence + 1, None);
        }
        ranks[client][sequence].get_or_insert(rank);
    }

    for event in history.iter_mut().filter(|event| !matches!(event.stage, Stage::Invoke)) {
        let RequestId { client, sequence } = event.request;
        event.rank = ranks.get(client.index()).and_then(|ranks| *ranks.get(sequence as usize)?);
    }
}

impl Cluster {
    /// Collects the results of a run and drops the rest. If code of the protocol panics meanwhile, the run ends with a
    /// violation, unless it already has one.
    pub fn finish(
        mut self,
        mut summary: Summary,
        mut nodes: Box<dyn Nodes>,
        events: Vec<NumberedEvent>,
        operations: &dyn Operations,
    ) -> AnyOutcome {
        let story = self.end_story(&mut *nodes, &summary.ending);
        if let (Some(recording), Some(story)) = (&mut self.recording, &story) {
            recording.story = story.clone();
        }

        let mut report = |panic| {
            let ending = outside_of_steps(self.judge.family, panic, summary.steps, summary.time);
            if !matches!(summary.ending, Ending::Violated(_)) {
                summary.ending = ending;
            }
        };

        let mut configs = Vec::new();
        catch_panic(|| nodes.finish(&mut configs)).unwrap_or_else(&mut report);
        let history = catch_panic(|| AnyHistory::new(events, operations)).unwrap_or_else(|panic| {
            report(panic);
            AnyHistory::new(Vec::new(), operations)
        });
        AnyOutcome {
            summary,
            history,
            recording: self.recording,
            story,
            configs,
            requests: Requests::default(),
            replica_sets: Vec::new(),
            idle_kinds: Vec::new(),
            idle_kinds_of_faults: Vec::new(),
            marks: Vec::new(),
            early_timer: None,
        }
    }

    /// Summarizes the actions of the nodes. Leaves out what only timed runs or only schedules know.
    pub fn summary(&self, ending: Ending, oracle: &dyn AnyOracle) -> Summary {
        let judge = &self.judge;
        Summary {
            digest: judge.digest.to_string(),
            steps: self.steps,
            time: self.now,
            watched: judge.watches.seen().to_vec(),
            reached_at_start: judge.watches.reached_at_start().to_vec(),
            records_lost: self.records_lost,
            disk_losses: judge.disk_losses.clone(),
            reached: judge.reached(),
            covered: judge.covered.clone(),
            sometimes: oracle.sometimes(),
            counted: oracle.counted(),
            skipped: 0,
            checked: judge.checked(),
            ..Summary::of_nothing(ending)
        }
    }
}

impl AnyOutcome {
    /// Creates the outcome of a run that could not start, because the code of the protocol or its family panicked.
    pub(crate) fn of_nothing(family: &Outline, operations: &dyn Operations, panic: Panic, record: bool) -> Self {
        let ending = outside_of_steps(family, panic, 0, Nanos::ZERO);
        let mut recording = record.then(Recording::default);
        record_ending(&ending, recording.as_mut());
        AnyOutcome {
            replica_sets: Vec::new(),
            idle_kinds: Vec::new(),
            idle_kinds_of_faults: Vec::new(),
            marks: Vec::new(),
            early_timer: None,
            summary: Summary::of_nothing(ending),
            history: AnyHistory::new(Vec::new(), operations),
            recording,
            story: None,
            configs: Vec::new(),
            requests: Requests::default(),
        }
    }
}

impl Summary {
    /// Creates a summary in which all counters are 0.
    pub fn of_nothing(ending: Ending) -> Self {
        Summary {
            ending,
            digest: Digest::default().to_string(),
            steps: 0,
            time: Nanos::ZERO,
            settled: None,
            traffic: Traffic::default(),
            outside: Vec::new(),
            records_lost: Default::default(),
            disk_losses: Vec::new(),
            reached_at_start: Vec::new(),
            bugs: Vec::new(),
            longest_wait_when_stable: None,
            late: Vec::new(),
            faults: Vec::new(),
            clients: ClientCount::default(),
            watched: Vec::new(),
            blocked: None,
            leaderless: None,
            leaderless_spells: Vec::new(),
            leaderless_since: None,
            term_bumps: None,
            leader_changes: None,
            doubts: None,
            not_guaranteed: Vec::new(),
            stronger: None,
            counted: Vec::new(),
            reached: Vec::new(),
            covered: Coverage::default(),
            sometimes: Default::default(),
            skipped: 0,
            idle_changes: Vec::new(),
            checked: Vec::new(),
            read_back: None,
            overtime: None,
            not_judged: NotJudged::default(),
        }
    }
}

//! The cost of one state: a run reaches it through its failures, and stays until the share of failing requests is
//! steady.
//!
//! A state ends at some rate q, so it reaches the age t with the probability exp(-qt). Each failing request has that
//! weight, and the last window of the run stands for all later time. That covers states of a second and of a day alike.

use crate::cluster::{Cluster, Run, Stop, Timeline, seconds};
use crate::draws::Draws;
use crate::measure::Study;
use crate::process::{Change, State, flipped};
use crate::recovery::{Recovery, ends_in_rebuild};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_scenario::failures::PartKind;
use std::ops::Range;

/// The times of a run.
#[derive(Clone, Copy)]
pub struct Pace {
    /// From a change until the cluster is steady.
    pub settling: f64,
    /// The window that follows.
    pub window: f64,
}

/// What a run says about its last state.
pub struct Incident {
    pub timeline: Timeline,
    /// The share of its sample for which it stands.
    pub weight: f64,
    /// The share of the requests that fail while the state lasts.
    pub failing: f64,
    /// The part of that which comes from the last window, and how much its first half exceeds the second.
    pub steady: f64,
    pub drift: f64,
    /// Whether requests fail both just before the last window and in it.
    pub lingers: bool,
    /// The losses of writes per second in this state.
    pub loss_rate: f64,
    pub violates: Option<&'static str>,
    pub recovery: Recovery,
    pub steps: u64,
}

/// One or two incidents, whose weights add up to 1.
pub struct Sample(pub Vec<Incident>);

impl Sample {
    pub fn mean(&self, value: impl Fn(&Incident) -> f64) -> f64 {
        self.0.iter().map(|incident| incident.weight * value(incident)).sum()
    }

    /// Simulates a state with a random past.
    ///
    /// Most of the cost of a crash comes from the few nodes that clients use, such as a leader. A second run therefore
    /// has the same past, but its last crash hits such a node if the first one did not, and the other way round.
    pub fn draw(study: &Study, state: &State, pace: Pace, draws: &mut Draws) -> Result<Sample, Stop> {
        let cluster = study.cluster;
        let (mut past, seed) = (cluster.process.past(state, pace.settling, draws), draws.seed());
        let (mut first, run) = simulate(study, &past, pace, seed)?;

        let last = past.last_mut().expect("a state has a past");
        let busy = busy_nodes(&run, last.time);
        let is_busy = |part: usize| node_of(cluster, part).is_some_and(|node| busy.contains(&node));
        let alike = alternatives(study, state, last.part);
        let others: Vec<usize> = alike.iter().copied().filter(|part| is_busy(*part) != is_busy(last.part)).collect();
        if others.is_empty() {
            return Ok(Sample(vec![first]));
        }

        last.part = others[draws.weighted(others.iter().map(|_| 1.0))];
        let (mut second, _) = simulate(study, &past, pace, seed)?;
        second.weight = others.len() as f64 / alike.len() as f64;
        first.weight = 1.0 - second.weight;
        Ok(Sample(vec![first, second]))
    }
}

fn node_of(cluster: &Cluster, part: usize) -> Option<NodeId> {
    match cluster.parts[part].kind {
        PartKind::Node(node) | PartKind::Disk(node) => Some(node),
        PartKind::Zone(_) | PartKind::Link(_) => None,
    }
}

/// Returns the node that has last served each zone before this time.
fn busy_nodes(run: &Run, time: f64) -> Vec<NodeId> {
    let served = run.requests.counted().filter(|request| request.outcome.is_success() && seconds(request.end) < time);
    served.map(|request| (request.zone, request.node)).collect::<SortedMap<_, _>>().into_values().collect()
}

/// Returns the parts that are as likely as `last` to have failed last, and lead to the same class of states.
fn alternatives(study: &Study, state: &State, last: usize) -> Vec<usize> {
    if !state.contains(&last) || node_of(study.cluster, last).is_none() {
        return Vec::new();
    }
    let (rates, before, class) = (&study.cluster.process.rates, flipped(state, last), study.class_of(state));
    let is_alike = |part: &usize| rates[*part] == rates[last] && study.class_of(&flipped(&before, *part)) == class;
    (0..rates.len()).filter(is_alike).collect()
}

fn state_after(changes: &[Change]) -> State {
    changes.iter().fold(State::new(), |state, change| flipped(&state, change.part))
}

/// Adds the time in the last state to its past, and the repairs that end it.
fn timeline(cluster: &Cluster, past: &[Change], pace: Pace, seed: u64) -> Timeline {
    let mut changes = past.to_vec();
    let mut end = past.last().map_or(0.0, |last| last.time) + pace.settling + pace.window;

    // The end of a run would repair everything at once. That can lose writes in ways that no real repair does.
    let (mut state, mut draws) = (state_after(past), Draws::new(seed, &"repairs"));
    while !state.is_empty() {
        let part = cluster.process.next_repair(&state, &mut draws);
        changes.push(Change { time: end + cluster.deadline(), part });
        state = flipped(&state, part);
        end += pace.settling;
    }
    if changes.len() > past.len() {
        end += cluster.deadline();
    }
    Timeline { changes, end, seed }
}

fn simulate(study: &Study, past: &[Change], pace: Pace, seed: u64) -> Result<(Incident, Run), Stop> {
    let cluster = study.cluster;
    let whole = timeline(cluster, past, pace, seed);
    let run = cluster.run(&whole)?;

    let (last, earlier) = past.split_last().expect("a state has a past");
    let state = state_after(past);
    let exit_rate = cluster.process.exit_rate(&state);

    // A request belongs to the state in which it is due.
    let results = run.results().map(|(due, fails)| (due - last.time, fails));
    let failures = |ages: Range<f64>| results.clone().filter(move |(age, fails)| *fails && ages.contains(age));
    let share = |ages: Range<f64>| {
        let all = results.clone().filter(|(age, _)| ages.contains(age)).count();
        failures(ages).count() as f64 / all.max(1) as f64
    };

    let settled = pace.settling + cluster.deadline();
    let counted_rate = cluster.rate * results.clone().count().max(1) as f64 / run.requests.rows.len().max(1) as f64;
    let weights = failures(0.0..settled).map(|(age, _)| exit_rate * libm::exp(-exit_rate * age) / counted_rate);
    let transient: f64 = weights.sum();

    let (middle, later) = (settled + pace.window / 2.0, libm::exp(-exit_rate * settled));
    let halves = [share(settled..middle), share(middle..settled + pace.window)];
    let steady = later * halves[0].midpoint(halves[1]);
    let lingers = steady > 0.0 && share(settled - pace.settling / 2.0..settled) > 0.0;
    drop(results);

    // A loss counts once: for the failure without which it would not occur.
    let may_count = run.loses == Some(true) && state.contains(&last.part) && !study.can_lose_all_copies(&state);
    let is_new_loss = may_count && cluster.run(&timeline(cluster, earlier, pace, seed))?.loses != Some(true);

    let incident = Incident {
        weight: 1.0,
        failing: transient + steady,
        steady,
        drift: later * (halves[0] - halves[1]),
        lingers,
        loss_rate: if is_new_loss { exit_rate } else { 0.0 },
        violates: run.violates,
        recovery: if ends_in_rebuild(study, &whole, &run) { Recovery::Rebuilt } else { run.recovery.clone() },
        timeline: whole,
        steps: run.steps,
    };
    Ok((incident, run))
}

//! Crashes a node at every point of every kind of step.
//!
//! A step of a node writes records and sends messages. A crash between any two of them leaves a different state behind,
//! and a protocol must recover from each (Pillai et al. 2014, "All File Systems Are Not Created Equal"). This search
//! records one run, looks up when each kind of step happens, and repeats the run with a crash after each of its writes
//! and messages.

use crate::shrink::{Load, Reason};
use serde_json::{Value, json};
use splitbrain_core::node::{BugCount, Nanos, NodeId, SortedMap};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::observe::trace::{Recording, TraceEvent};
use splitbrain_engine::run::interrupt;
use splitbrain_engine::run::schedule::timer_name;
use splitbrain_results::parallel;
use splitbrain_scenario::{Prepared, RunOptions, ScenarioFile};

/// A kind of step: what begins it, and what the node does.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StepKind {
    /// The message, the timer or the request that begins the step.
    pub begins: String,
    /// The number of records that the node writes.
    pub writes: u32,
    /// The number of messages that it sends.
    pub sends: u32,
}

/// A crash after a number of writes or messages of a step.
#[derive(Clone, Debug, PartialEq)]
pub struct CrashPoint {
    /// The kind of the step.
    pub kind: StepKind,
    /// The crash, as in the `faults` of a scenario.
    pub fault: Value,
}

/// A run with a crash.
pub struct Crashed {
    /// The reason why it failed, with the evidence. `None` if it did not fail.
    pub failure: Option<(Reason, Evidence)>,
    /// Whether the run ended without a result.
    pub undecided: bool,
    /// The planted bugs, and how often each one has acted.
    pub bugs: Vec<BugCount>,
}

/// The number of times that a kind of step is tried, spread over the run. What the other nodes do at the time matters
/// too.
const PLACES: usize = 10;

/// Returns the crash points of a recorded run that take place before `end`. The node restarts at once, or after
/// `down`.
pub fn crash_points(recording: &Recording, end: Nanos, down: Nanos) -> Vec<CrashPoint> {
    let mut kinds: SortedMap<StepKind, Vec<(NodeId, Nanos)>> = SortedMap::new();
    let mut step: Option<(StepKind, NodeId, Nanos)> = None;
    let mut close = |step: &mut Option<(StepKind, NodeId, Nanos)>| {
        let Some((kind, node, time)) = step.take() else { return };
        kinds.entry(kind).or_default().push((node, time));
    };
    for line in &recording.lines {
        let begins = match &line.what {
            TraceEvent::Delivered { name, .. } => Some(name.kind.clone()),
            TraceEvent::Fired { timer } => {
                let name = timer_name(timer);
                Some(format!("{} timer", name.split('(').next().unwrap_or(&name)))
            }
            TraceEvent::Requested { op, .. } => Some(format!("{} request", op.split(' ').next().unwrap_or(op))),
            TraceEvent::Ordered { .. } => Some("order".to_owned()),
            TraceEvent::Synced { .. } => Some("completed sync".to_owned()),
            TraceEvent::Started => {
                close(&mut step);
                None
            }
            _ => None,
        };
        match (&line.what, &mut step) {
            (TraceEvent::Wrote { .. }, Some((kind, ..))) => kind.writes += 1,
            (TraceEvent::Sent { .. }, Some((kind, ..))) => kind.sends += 1,
            _ => {}
        }
        if let (Some(begins), Some(node)) = (begins, line.node) {
            close(&mut step);
            // The crash must be set up before the step begins.
            let is_before_end = line.time > Nanos::ZERO && line.time < end;
            step = is_before_end.then_some((StepKind { begins, writes: 0, sends: 0 }, node, line.time));
        }
    }
    close(&mut step);
    let all = kinds.into_iter().flat_map(|(kind, places)| {
        let after = |what: &'static str, count: u32| (1..=count).map(move |count| (what, count));
        let points: Vec<_> = after("after-writes", kind.writes).chain(after("after-sends", kind.sends)).collect();
        let mut spread: Vec<usize> = (0..PLACES).map(|part| (places.len() - 1) * part / (PLACES - 1)).collect();
        spread.dedup();
        spread.into_iter().flat_map(move |place| {
            let (node, time) = places[place];
            let (kind, at) = (kind.clone(), Nanos(time.0 - 1));
            let crash = move |what: &str, count: u32, down: Nanos| CrashPoint {
                kind: kind.clone(),
                fault: json!({ "crash": { "at": at, "target": node, "inside": { what: count }, "for": down } }),
            };
            points
                .clone()
                .into_iter()
                .flat_map(move |(what, count)| [Nanos::ZERO, down].map(|down| crash(what, count, down)))
        })
    });
    all.collect()
}

/// Runs the scenario once for each crash. The results are in the order of the crashes. An interrupt ends the search
/// early.
pub fn crash_at_each(load: &Load, file: &ScenarioFile, seed: u64, points: &[CrashPoint]) -> Vec<Crashed> {
    let run = |point: &CrashPoint| {
        let mut file = file.clone();
        file.add_fault(&point.fault).expect("this is a fault");
        let ready: Option<Box<Prepared>> = load(&file).filter(|_| !interrupt::is_set());
        let summary = ready?.run(seed, RunOptions::default()).summary;
        let undecided = matches!(summary.ending, Ending::Undecided(_));
        Some(Crashed { failure: Reason::of(&summary, &file.expect), undecided, bugs: summary.bugs })
    };
    let results = parallel::map(points.len(), |place| run(&points[place]));
    results.into_iter().map_while(|crashed| crashed).take_while(|_| !interrupt::is_set()).collect()
}

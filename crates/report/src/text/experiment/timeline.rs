//! One run over simulated time, as numbers: its requests, faults and elections.

use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_core::spec::family::Leadership;
use splitbrain_engine::observe::requests::Request;
use splitbrain_engine::observe::trace::{FaultNote, Recording, TraceEvent};
use splitbrain_experiment::{Experiment, counted_requests};
use splitbrain_scenario::Finished;

/// The numbers of intervals to choose from, with the finest first.
const RESOLUTIONS: [u64; 3] = [100, 50, 20];
/// With fewer requests in an interval, chance would decide the rates.
const REQUESTS_PER_INTERVAL_MIN: u64 = 10;

/// The requests that ended in one interval of time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Interval {
    /// The start of the interval.
    pub from: Nanos,
    /// Its end.
    pub to: Nanos,
    /// The number of successes.
    pub done: u64,
    /// The number of other requests.
    pub failed: u64,
    /// The median latency of the successes. `None` if there is none.
    pub median: Option<Nanos>,
    /// Their longest latency. The median would hide the few requests that have waited through an outage.
    pub longest: Option<Nanos>,
}

impl Interval {
    /// Converts a number of requests in this interval to a rate.
    pub fn per_second(&self, requests: u64) -> f64 {
        requests as f64 / seconds(self.to - self.from)
    }
}

/// Converts a time to seconds.
pub fn seconds(time: Nanos) -> f64 {
    time.0 as f64 / 1e9
}

/// Converts a time to milliseconds.
pub fn millis(time: Nanos) -> f64 {
    time.0 as f64 / 1e6
}

/// A period with one or more faults.
#[derive(Clone, Debug, PartialEq)]
pub struct Period {
    /// The start.
    pub from: Nanos,
    /// The end.
    pub to: Nanos,
    /// The faults in words.
    pub what: String,
}

/// What happened in a run.
#[derive(Clone, Debug)]
pub struct Timeline {
    /// The time until the faults end.
    pub length: Nanos,
    /// The time at which the last operation of the workload ended, if that was earlier. The silence after it is not an
    /// outage.
    pub used_up: Option<Nanos>,
    /// The faults, ordered by their start.
    pub faults: Vec<Period>,
    /// The time of each election, and the new leader.
    pub elected: Vec<(Nanos, NodeId)>,
    requests: Vec<Request>,
}

impl Timeline {
    /// Extracts the timeline from a run of the experiment's first point.
    pub fn of(experiment: &Experiment, run: &Finished) -> Timeline {
        let scenario = &experiment.points[0].ready.scenario().file;
        let length = scenario.run.length;
        let mut requests: Vec<Request> = counted_requests(&experiment.file, run).counted().copied().collect();
        requests.retain(|request| request.arrival < length);

        let last = requests.iter().map(|request| request.end).max();
        let used_up = last.filter(|last| *last < length && requests.len() as u64 >= scenario.workload.operations);
        let mut timeline = Timeline { length, used_up, faults: Vec::new(), elected: Vec::new(), requests };
        if let Some(recording) = &run.recording {
            timeline.add_events(recording);
        }
        timeline
    }

    /// Counts the requests in as many intervals as their number allows.
    pub fn finest_intervals(&self) -> Vec<Interval> {
        let busy = seconds(self.used_up.unwrap_or(self.length)) / seconds(self.length);
        let is_filled = |count: &u64| self.requests.len() as f64 >= (count * REQUESTS_PER_INTERVAL_MIN) as f64 * busy;
        self.intervals(RESOLUTIONS.into_iter().find(is_filled).unwrap_or(RESOLUTIONS[RESOLUTIONS.len() - 1]))
    }

    /// Divides the run into equal intervals, and counts the requests in those up to the end of the workload.
    pub fn intervals(&self, count: u64) -> Vec<Interval> {
        let width = (self.length.0 / count).max(1);
        let mut ended: Vec<Vec<Request>> = vec![Vec::new(); count as usize];
        for request in &self.requests {
            if let Some(interval) = ended.get_mut((request.end.0 / width) as usize) {
                interval.push(*request);
            }
        }

        let mut intervals = Vec::new();
        for (place, requests) in (0..).zip(ended) {
            let successes = requests.iter().filter(|request| request.outcome.is_success());
            let mut latencies: Vec<Nanos> = successes.map(|request| request.end - request.arrival).collect();
            latencies.sort();
            intervals.push(Interval {
                from: Nanos(width * place),
                to: Nanos(width * (place + 1)),
                done: latencies.len() as u64,
                failed: (requests.len() - latencies.len()) as u64,
                median: latencies.get(latencies.len() / 2).copied(),
                longest: latencies.last().copied(),
            });
        }
        intervals.retain(|interval| interval.from <= self.used_up.unwrap_or(self.length));
        intervals
    }

    fn add_events(&mut self, recording: &Recording) {
        let mut open: SortedMap<Fault, Nanos> = SortedMap::new();
        let mut periods: SortedMap<(Nanos, Nanos), Vec<Fault>> = SortedMap::new();
        for line in recording.lines.iter().take_while(|line| line.time < self.length) {
            let (fault, begins) = match (&line.what, line.node) {
                (TraceEvent::Started, Some(node)) => (Fault::Down(node), false),
                (TraceEvent::Crashed { .. }, Some(node)) => (Fault::Down(node), true),
                (TraceEvent::Links { healed, from, to }, ..) => (Fault::Cut { from, to }, !healed),
                (TraceEvent::Fault { note: FaultNote::Begins(name) }, node) => (Fault::Other { name, node }, true),
                (TraceEvent::Fault { note: FaultNote::Ends(name) }, node) => (Fault::Other { name, node }, false),
                (TraceEvent::Fact { leads: Some(Leadership::Begins(_)), .. }, Some(node)) => {
                    self.elected.push((line.time, node));
                    continue;
                }
                _ => continue,
            };

            if begins {
                open.entry(fault).or_insert(line.time);
            } else if let Some(begun) = open.remove(&fault) {
                periods.entry((begun, line.time)).or_default().push(fault);
            }
        }
        for (fault, begun) in open {
            periods.entry((begun, self.length)).or_default().push(fault);
        }

        // The bands of overlapping periods do not show which one ends where.
        for (&(from, to), faults) in &periods {
            let overlaps = periods.keys().any(|other| *other != (from, to) && other.0 < to && from < other.1);
            let end = if overlaps { format!(" until {}", to.rounded()) } else { String::new() };
            self.faults.push(Period { from, to, what: in_words(faults) + &end });
        }
    }
}

/// A fault that lasts for some time.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Fault<'a> {
    Down(NodeId),
    Cut { from: &'a [NodeId], to: &'a [NodeId] },
    Other { name: &'a str, node: Option<NodeId> },
}

/// Names the faults of one period, each once.
fn in_words(faults: &[Fault]) -> String {
    let names = |nodes: &[NodeId]| nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ");
    let (mut down, mut parts) = (Vec::new(), Vec::new());
    for fault in faults {
        let words = match fault {
            Fault::Down(node) => {
                down.push(*node);
                continue;
            }
            // The smaller side reads the same for both directions of a cut.
            Fault::Cut { from, to } => {
                let (_, side) = (from.len(), from).min((to.len(), to));
                format!("links of {} cut", names(side))
            }
            Fault::Other { name, .. } => (*name).to_owned(),
        };
        if !parts.contains(&words) {
            parts.push(words);
        }
    }
    if !down.is_empty() {
        parts.insert(0, format!("{} down", names(&down)));
    }
    parts.join("; ")
}

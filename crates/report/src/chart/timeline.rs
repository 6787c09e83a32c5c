//! Draws a single run over simulated time: throughput, latency, faults and elections.

use crate::chart::picture::{Colour, Entry, LAW, Layer, Look, Mark, PALETTE, Panel, Picture, Ruler, Stroke};
use crate::chart::scale::{linear, short};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_core::spec::family::Leadership;
use splitbrain_engine::observe::trace::{FaultNote, Recording, TraceEvent};
use splitbrain_experiment::Experiment;
use splitbrain_scenario::Finished;

/// The number of time intervals in which operations are counted.
const INTERVALS: u64 = 100;
const FAULTS: Colour = PALETTE[1];
const DONE: Colour = PALETTE[0];
const TOOK: Colour = PALETTE[2];

/// The faults and elections of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Events {
    /// The start and end of each fault, ordered by start.
    pub faults: Vec<(Nanos, Nanos)>,
    /// The time of each crash, and the node.
    pub crashed: Vec<(Nanos, NodeId)>,
    /// The time of each election, and the new leader.
    pub elected: Vec<(Nanos, NodeId)>,
}

/// The operations in one interval of time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Interval {
    /// The end of the interval.
    pub end: Nanos,
    /// The number of operations that completed in it.
    pub done: u64,
    /// Their median latency. `None` if no operation completed.
    pub median: Option<Nanos>,
    /// Their longest latency. The median would hide the few operations that have waited through an outage.
    pub longest: Option<Nanos>,
}

/// Returns when the last operation of the workload ended, if that was before the end of the run. The silence after it
/// is not an outage.
pub fn used_up(run: &Finished, workload: u64, length: Nanos) -> Option<Nanos> {
    let within = || run.operations.iter().filter(|operation| operation.begun < length);
    let last = within().map(|operation| operation.done.unwrap_or(operation.begun)).max()?;
    (within().count() as u64 >= workload && last < length).then_some(last)
}

/// Counts the operations of a run per time interval, up to the end of the workload.
pub fn intervals(run: &Finished, workload: u64, length: Nanos) -> Vec<Interval> {
    let width = (length.0 / INTERVALS).max(1);
    let mut took: Vec<Vec<Nanos>> = vec![Vec::new(); INTERVALS as usize];
    for operation in &run.operations {
        if let Some(done) = operation.done
            && let Some(mine) = took.get_mut((done.0 / width) as usize)
        {
            mine.push(done.saturating_sub(operation.begun));
        }
    }
    let interval = |(place, mut took): (usize, Vec<Nanos>)| {
        took.compact_sort();
        let end = Nanos(width * (place as u64 + 1));
        Interval {
            end,
            done: took.len() as u64,
            median: took.get(took.len() / 2).copied(),
            longest: took.last().copied(),
        }
    };
    let last = used_up(run, workload, length).unwrap_or(length);
    took.into_iter().enumerate().map(interval).take_while(|interval| interval.end.0 - width <= last.0).collect()
}

/// A fault that has begun.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Open<'a> {
    Down(NodeId),
    Cut { from: &'a [NodeId], to: &'a [NodeId] },
    Other { fault: &'a str, node: Option<NodeId> },
}

/// Extracts faults and elections from a trace, up to `length`.
pub fn events(recording: &Recording, length: Nanos) -> Events {
    let mut events = Events::default();
    let mut open: SortedMap<Open, Nanos> = SortedMap::new();
    for line in recording.lines.iter().take_while(|line| line.time < length) {
        let (fault, begins) = match (&line.what, line.node) {
            (TraceEvent::Started, Some(node)) => (Open::Down(node), false),
            (TraceEvent::Crashed { .. }, Some(node)) => {
                events.crashed.push((line.time, node));
                (Open::Down(node), true)
            }
            (TraceEvent::Links { healed, from, to }, ..) => (Open::Cut { from, to }, !healed),
            (TraceEvent::Fault { note: FaultNote::Begins(fault) }, node) => (Open::Other { fault, node }, true),
            (TraceEvent::Fault { note: FaultNote::Ends(fault) }, node) => (Open::Other { fault, node }, false),
            (TraceEvent::Fact { leads: Some(Leadership::Begins(_)), .. }, Some(node)) => {
                events.elected.push((line.time, node));
                continue;
            }
            _ => continue,
        };

        if begins {
            open.entry(fault).or_insert(line.time);
        } else if let Some(begun) = open.remove(&fault) {
            events.faults.push((begun, line.time));
        }
    }
    events.faults.extend(open.into_values().map(|begun| (begun, length)));
    events.faults.compact_sort();
    events.faults.dedup();
    events
}

/// Returns the picture: throughput in the upper panel, latency in the lower one.
pub fn timeline(experiment: &Experiment, run: &Finished, length: Nanos) -> Picture {
    let seconds = |time: Nanos| time.0 as f64 / 1e9;
    let workload = experiment.points[0].ready.scenario().file.workload.operations;
    let counted = intervals(run, workload, length);
    let events = run.recording.as_ref().map(|recording| events(recording, length)).unwrap_or_default();
    let per_second = |interval: &Interval| interval.done as f64 * INTERVALS as f64 / seconds(length);
    let most = counted.iter().map(per_second).fold(0.0, f64::max);
    let took = |interval: &Interval| interval.longest.map(|longest| longest.0 as f64 / 1e6);
    let longest = counted.iter().filter_map(took).fold(0.0, f64::max);
    let width = seconds(length) / INTERVALS as f64;
    let middle = |interval: &Interval| seconds(interval.end) - width / 2.0;

    // Leaves room for the names of the leaders above the line.
    let throughput = linear("operations / s".to_owned(), most * 1.25, short);
    let latency = linear("longest latency [ms]".to_owned(), longest * 1.15, short);
    let shade = |ruler: &Ruler| {
        let fields = events
            .faults
            .iter()
            .map(|(from, to)| Layer::Field((seconds(*from), ruler.low), (seconds(*to), ruler.high), FAULTS, 16));
        fields.collect::<Vec<_>>()
    };
    let mut upper = shade(&throughput);
    upper.push(Layer::Line(counted.iter().map(|i| (middle(i), per_second(i))).collect(), DONE, Stroke::Solid));
    for (at, node) in &events.elected {
        let at = seconds(*at);
        upper.push(Layer::Line(vec![(at, throughput.low), (at, throughput.high)], LAW, Stroke::Dotted));
        let room = seconds(length) * 0.03;
        let beside = if at + room > seconds(length) { at - room } else { at + room };
        upper.push(Layer::Label((beside, throughput.high * 0.93), node.to_string(), LAW));
    }
    if let Some(last) = used_up(run, workload, length) {
        let at = seconds(last);
        upper.push(Layer::Line(vec![(at, throughput.low), (at, throughput.high)], LAW, Stroke::Dashed));
        let (left, right) = (at - seconds(length) * 0.12, at + seconds(length) * 0.12);
        let beside = if right > seconds(length) { left } else { right };
        upper.push(Layer::Label((beside, throughput.high * 0.8), "all operations used".to_owned(), LAW));
    }
    let mut lower = shade(&latency);
    for (at, node) in &events.crashed {
        let beside = (seconds(*at) + seconds(length) * 0.06, latency.high * 0.95);
        lower.push(Layer::Label(beside, format!("{node} crashes"), LAW));
    }
    let places = counted.iter().filter_map(|interval| Some((middle(interval), took(interval)?)));
    lower.push(Layer::Marks(places.collect(), TOOK, Mark::Diamond));

    let mut x = linear("simulated time [s]".to_owned(), seconds(length), short);
    x.high = seconds(length);
    let line =
        |name: &str, colour, stroke, mark| Entry { name: name.to_owned(), colour, sample: Look::Line(stroke, mark) };
    let legend = vec![
        line("operations done", DONE, Stroke::Solid, None),
        line("slowest operation", TOOK, Stroke::Solid, Some(Mark::Diamond)),
        Entry { name: "a fault".to_owned(), colour: FAULTS, sample: Look::Field(16) },
        line("elected", LAW, Stroke::Dotted, None),
    ];
    let panels = vec![Panel { y: throughput, layers: upper }, Panel { y: latency, layers: lower }];
    Picture::stacked(&experiment.file.question, x, panels, legend)
}

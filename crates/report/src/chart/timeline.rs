//! Draws a single run over simulated time: successes, failures, latency, faults and elections.

use crate::chart::compose::around;
use crate::chart::picture::{CLAIM, Colour, Entry, LAW, Layer, Look, PALETTE, Panel, Picture, Ruler, Stroke};
use crate::chart::scale::{linear, logarithm, short};
use crate::text::experiment::timeline::{Interval, Timeline, millis, seconds};

const FAULTS: Colour = PALETTE[1];
const FAULT_OPACITY: u8 = 16;
const SUCCESSES: Colour = PALETTE[0];
const FAILURES: Colour = CLAIM;
const MEDIAN: Colour = PALETTE[2];
const SLOWEST: Colour = PALETTE[4];
/// The axes are this much higher than their values, which leaves room for the notes.
const HEADROOM: f64 = 1.25;
/// If the slowest request takes this many times the usual latency, a linear axis would flatten the usual one.
const LOGARITHMIC_FROM: f64 = 10.0;
const LOGARITHMIC_HEADROOM: f64 = 2.5;

/// Returns the picture: the rates in the upper panel, and the latency in the lower one.
pub fn timeline(title: &str, timeline: &Timeline) -> Picture {
    let intervals = timeline.finest_intervals();
    let mut x = linear("simulated time [s]".to_owned(), seconds(timeline.length), short);
    x.high = seconds(timeline.length);
    x.ticks.retain(|(place, _)| *place <= x.high);

    let line = |name: &str, colour, stroke| Entry { name: name.to_owned(), colour, sample: Look::Line(stroke, None) };
    let mut legend = vec![
        line("successes", SUCCESSES, Stroke::Solid),
        line("failures", FAILURES, Stroke::Solid),
        line("median latency", MEDIAN, Stroke::Solid),
        Entry { name: "slowest".to_owned(), colour: SLOWEST, sample: Look::Dot },
    ];
    if !timeline.faults.is_empty() {
        legend.push(Entry { name: "fault".to_owned(), colour: FAULTS, sample: Look::Field(2 * FAULT_OPACITY) });
    }
    if !timeline.elected.is_empty() {
        legend.push(line("elected", LAW, Stroke::Dotted));
    }
    Picture::stacked(title, x, vec![rates(timeline, &intervals), latencies(timeline, &intervals)], legend)
}

fn middle(interval: &Interval) -> f64 {
    (seconds(interval.from) + seconds(interval.to)) / 2.0
}

fn shaded_faults(timeline: &Timeline, y: &Ruler) -> Vec<Layer> {
    let periods = timeline.faults.iter().map(|fault| (seconds(fault.from), seconds(fault.to)));
    periods.map(|(from, to)| Layer::Field((from, y.low), (to, y.high), FAULTS, FAULT_OPACITY)).collect()
}

fn rates(timeline: &Timeline, intervals: &[Interval]) -> Panel {
    let most = intervals.iter().map(|each| each.per_second(each.done.max(each.failed))).fold(0.0, f64::max);
    let y = linear("requests per second".to_owned(), most * HEADROOM, short);
    let curve = |count: fn(&Interval) -> u64| {
        intervals.iter().map(|each| (middle(each), each.per_second(count(each)))).collect()
    };
    let upright = |at: f64, stroke| Layer::Line(vec![(at, y.low), (at, y.high)], LAW, stroke);

    let mut layers = shaded_faults(timeline, &y);
    layers.push(Layer::Line(curve(|each| each.failed), FAILURES, Stroke::Solid));
    layers.push(Layer::Line(curve(|each| each.done), SUCCESSES, Stroke::Solid));
    if let Some(at) = timeline.used_up.map(seconds) {
        layers.extend([upright(at, Stroke::Dashed), Layer::Note((at, y.high), "all operations used".to_owned())]);
    }
    for (at, node) in &timeline.elected {
        let at = seconds(*at);
        layers.extend([upright(at, Stroke::Dotted), Layer::Note((at, y.high), format!("{node} leads"))]);
    }
    Panel { y, layers }
}

fn latencies(timeline: &Timeline, intervals: &[Interval]) -> Panel {
    let highest = intervals.iter().filter_map(|each| each.longest).max().map_or(0.0, millis);
    let lowest = intervals.iter().filter_map(|each| each.median).min().map_or(0.0, millis);
    let is_logarithmic = lowest > 0.0 && highest >= LOGARITHMIC_FROM * lowest;
    let title = "latency of successes [ms]".to_owned();
    let y = if is_logarithmic {
        around(title, lowest, highest * LOGARITHMIC_HEADROOM, short)
    } else {
        linear(title, highest * HEADROOM, short)
    };
    let up = |time| if is_logarithmic { logarithm(millis(time)) } else { millis(time) };

    let slowest = intervals.iter().filter_map(|each| Some((middle(each), up(each.longest?)))).collect();
    let mut layers = shaded_faults(timeline, &y);
    layers.push(Layer::Dots(slowest, SLOWEST));
    // The line has a gap wherever nothing succeeds.
    for unbroken in intervals.split(|each| each.median.is_none()).filter(|part| !part.is_empty()) {
        let medians = unbroken.iter().filter_map(|each| Some((middle(each), up(each.median?))));
        layers.push(Layer::Line(medians.collect(), MEDIAN, Stroke::Solid));
    }
    layers.extend(timeline.faults.iter().map(|fault| Layer::Note((seconds(fault.from), y.high), fault.what.clone())));
    Panel { y, layers }
}

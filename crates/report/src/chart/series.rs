//! Draws measured series as lines with marks and confidence intervals.

use crate::chart::picture::{Colour, Entry, Layer, Look, MARKS, Mark, PALETTE, Ruler, Stroke};
use splitbrain_experiment::{Estimate, Sample, Statistic, are_equal, is_lower_bound};

/// A measured value as a picture shows it.
#[derive(Clone, Copy, Debug)]
pub struct Dot {
    pub value: f64,
    /// The confidence interval, unless there is nothing to draw.
    pub interval: Option<(f64, f64)>,
    pub is_lower_bound: bool,
}

impl Dot {
    /// If all runs had the same value, their interval only says how few they were. Drawn, it would suggest a spread
    /// that nobody has seen, so the caption states it instead.
    pub fn of(found: Estimate, samples: &[Sample], statistic: Statistic) -> Dot {
        let interval = (found.sure && !are_equal(samples)).then_some(found.interval);
        Dot { value: found.value, interval, is_lower_bound: is_lower_bound(samples, statistic) }
    }

    /// Converts the numbers, for example to positions on an axis.
    pub fn map(self, convert: impl Fn(f64) -> f64) -> Dot {
        let interval = self.interval.map(|(low, high)| (convert(low), convert(high)));
        Dot { value: convert(self.value), interval, ..self }
    }

    /// Returns the lowest and the highest number that must be visible.
    pub fn ends(self) -> (f64, f64) {
        self.interval.unwrap_or((self.value, self.value))
    }
}

/// The points of a series: the position on the x axis, and the value if there is one.
pub type Series = Vec<(f64, Option<Dot>)>;

/// Returns the colour and the mark of a series, by index. Each combination is different.
pub fn look_of(series: usize) -> (Colour, Mark) {
    (PALETTE[series % PALETTE.len()], MARKS[(series + series / PALETTE.len()) % MARKS.len()])
}

pub fn in_legend(series: usize, name: &str) -> Entry {
    let (colour, mark) = look_of(series);
    Entry { name: name.to_owned(), colour, sample: Look::Line(Stroke::Solid, Some(mark)) }
}

/// The layers of some series. Laws belong between the lines and the marks.
pub struct Lines {
    pub behind: Vec<Layer>,
    pub marks: Vec<Layer>,
    /// How far each series has moved to the right.
    pub shifts: Vec<f64>,
}

/// Draws series whose values are positions on the y axis.
pub fn lines(all: &[Series], x: &Ruler, y: &Ruler, is_step: bool) -> Lines {
    let shifts: Vec<f64> = (0..all.len()).map(|series| shift(all, series, y.high - y.low) * (x.high - x.low)).collect();

    // A band needs neighbouring intervals and room for itself. One chart uses one style.
    let has_neighbours =
        |series: &Series| series.len() > 1 && series.iter().all(|(_, dot)| dot.is_some_and(|dot| !dot.is_lower_bound));
    let are_all_known = all.iter().flatten().all(|(_, dot)| dot.is_some_and(|dot| dot.interval.is_some()));
    let has_bands =
        !is_step && are_all_known && all.iter().all(has_neighbours) && shifts.iter().all(|shift| *shift == 0.0);

    let [mut intervals, mut lines, mut marks] = [const { Vec::new() }; 3];
    for (series, points) in all.iter().enumerate() {
        let (colour, mark) = look_of(series);
        for unbroken in points.split(|(_, dot)| dot.is_none()).filter(|part| !part.is_empty()) {
            let dots: Vec<(f64, Dot)> =
                unbroken.iter().filter_map(|(at, dot)| Some((at + shifts[series], (*dot)?))).collect();
            let ends = dots.iter().filter_map(|(at, dot)| dot.interval.map(|(low, high)| (*at, low, high)));
            if has_bands {
                intervals.push(Layer::Band(ends.collect(), colour));
            } else {
                intervals.extend(ends.map(|(at, low, high)| Layer::Whisker(at, low, high, colour)));
            }

            let places: Vec<(f64, f64)> = dots.iter().map(|(at, dot)| (*at, dot.value)).collect();
            lines.push(Layer::Line(if is_step { stairs(&places) } else { places.clone() }, colour, Stroke::Solid));
            marks.push(Layer::Marks(places, colour, mark));
            let open = dots.iter().filter(|(_, dot)| dot.is_lower_bound);
            marks.extend(open.map(|(at, dot)| Layer::AtLeast((*at, dot.value), colour)));
        }
    }
    Lines { behind: [intervals, lines].concat(), marks, shifts }
}

/// Returns how far a series moves aside, as a share of the plot. Only series that would hide each other at several
/// points move.
fn shift(all: &[Series], series: usize, height: f64) -> f64 {
    let is_hidden = |other: &Series, (at, dot): &(f64, Option<Dot>)| {
        let is_near =
            |near: Option<Dot>| near.zip(*dot).is_some_and(|(a, b)| (a.value - b.value).abs() < 0.01 * height);
        other.iter().any(|(place, near)| place == at && is_near(*near))
    };
    let covers = |other: &&Series| all[series].iter().filter(|point| is_hidden(other, point)).count() >= 2;
    let (before, after) =
        (all[..series].iter().filter(covers).count(), all[series + 1..].iter().filter(covers).count());
    (before as f64 - after as f64) * f64::min(0.006, 0.03 / all.len() as f64)
}

/// Returns a line of steps. It is level around each point and changes halfway between two points.
pub fn stairs(places: &[(f64, f64)]) -> Vec<(f64, f64)> {
    let mut line = Vec::new();
    for (place, (x, y)) in places.iter().enumerate() {
        let before = place.checked_sub(1).map_or(*x, |before| (places[before].0 + x) / 2.0);
        let after = places.get(place + 1).map_or(*x, |after| (after.0 + x) / 2.0);
        line.extend([(before, *y), (after, *y)]);
    }
    line
}

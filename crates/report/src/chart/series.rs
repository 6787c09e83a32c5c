//! Draws measured series as lines with marks and confidence intervals.

use crate::chart::picture::{Colour, Entry, Layer, Look, MARKS, Mark, PALETTE, Ruler, Stroke};
use crate::text::experiment::dot::Dot;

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
}

/// Draws series whose values are positions on the y axis.
pub fn lines(all: &[Series], x: &Ruler, y: &Ruler, is_step: bool) -> Lines {
    // A band needs neighbouring intervals and room for itself. One chart uses one style.
    let has_neighbours =
        |series: &Series| series.len() > 1 && series.iter().all(|(_, dot)| dot.is_some_and(|dot| !dot.is_lower_bound));
    let are_all_known = all.iter().flatten().all(|(_, dot)| dot.is_some_and(|dot| dot.interval.is_some()));
    let is_apart =
        |series: usize| all[series].iter().filter(|(at, _)| mark_at(all, series, *at, x, y) != *at).count() < 2;
    let has_bands = !is_step && are_all_known && all.iter().all(has_neighbours) && (0..all.len()).all(is_apart);

    let [mut intervals, mut lines, mut marks] = [const { Vec::new() }; 3];
    for (series, points) in all.iter().enumerate() {
        let (colour, mark) = look_of(series);
        for unbroken in points.split(|(_, dot)| dot.is_none()).filter(|part| !part.is_empty()) {
            let dots: Vec<(f64, Dot)> = unbroken.iter().filter_map(|(at, dot)| Some((*at, (*dot)?))).collect();
            let moved = |at: f64| mark_at(all, series, at, x, y);
            let ends = dots.iter().filter_map(|(at, dot)| dot.interval.map(|(low, high)| (*at, low, high)));
            if has_bands {
                intervals.push(Layer::Band(ends.collect(), colour));
            } else {
                intervals.extend(ends.map(|(at, low, high)| Layer::Whisker(moved(at), low, high, colour)));
            }

            let places: Vec<(f64, f64)> = dots.iter().map(|(at, dot)| (*at, dot.value)).collect();
            marks.push(Layer::Marks(places.iter().map(|(at, value)| (moved(*at), *value)).collect(), colour, mark));
            lines.push(Layer::Line(if is_step { stairs(&places) } else { places }, colour, Stroke::Solid));
            let open = dots.iter().filter(|(_, dot)| dot.is_lower_bound);
            marks.extend(open.map(|(at, dot)| Layer::AtLeast((moved(*at), dot.value), colour)));
        }
    }
    Lines { behind: [intervals, lines].concat(), marks }
}

/// Returns the position of a mark on the x axis. Marks that would hide each other stand side by side. Their lines stay
/// in place, because of two equal slopes, the one further left would seem higher.
pub fn mark_at(all: &[Series], series: usize, at: f64, x: &Ruler, y: &Ruler) -> f64 {
    let value =
        |series: &Series| series.iter().find(|(place, _)| *place == at).and_then(|(_, dot)| Some((*dot)?.value));
    let Some(own) = value(&all[series]) else { return at };
    let is_near = |other: &&Series| value(other).is_some_and(|value| (value - own).abs() < 0.01 * (y.high - y.low));
    let [before, after] =
        [&all[..series], &all[series + 1..]].map(|others| others.iter().filter(is_near).count() as f64);

    // A group of marks must not reach the next point.
    let distances = all[series].iter().map(|(place, _)| (place - at).abs()).filter(|distance| *distance > 0.0);
    let room = distances.fold(f64::MAX, f64::min).min(0.1 * (x.high - x.low));
    at + (before - after) * f64::min(0.005 * (x.high - x.low), 0.3 * room / (before + after).max(1.0))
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_series_share_their_line_and_have_their_marks_side_by_side() {
        let ruler = || Ruler { title: String::new(), low: 0.0, high: 10.0, ticks: Vec::new() };
        let dot = |value| Some(Dot { value, interval: None, is_lower_bound: false });
        let rising = |last| vec![(1.0, dot(1.0)), (1.1, dot(2.0)), (9.0, dot(last))];
        let all = [rising(9.0), rising(5.0)];

        let starts = lines(&all, &ruler(), &ruler(), false).behind.into_iter().map(|layer| match layer {
            Layer::Line(places, ..) => places[..2].to_vec(),
            _ => Vec::new(),
        });
        assert_eq!(starts.collect::<Vec<_>>(), [[(1.0, 1.0), (1.1, 2.0)]; 2]);

        let marks = [1.0, 1.1, 9.0].map(|at| [0, 1].map(|series| mark_at(&all, series, at, &ruler(), &ruler())));
        assert!(marks[0][0] < 1.0 && 1.0 < marks[0][1] && marks[0][1] < marks[1][0], "{marks:?}");
        assert_eq!(marks[2], [9.0, 9.0]);
    }
}

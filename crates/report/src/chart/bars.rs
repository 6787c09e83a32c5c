//! Draws a bar for each series at each position, with its value.

use crate::chart::canvas::width_of;
use crate::chart::compose::{add_to_legend, series_in_legend, stroke_of, target_line, y_axis};
use crate::chart::layout::{GAP, LABEL, WIDTH};
use crate::chart::picture::{LAW, Layer, Look, Panel, Picture, Placement, Ruler};
use crate::chart::series::look_of;
use crate::text::experiment::amounts::bare;
use crate::text::experiment::axis::AxisText;
use crate::text::experiment::dot::{Plot, Shown};
use splitbrain_experiment::{Drawn, findings_of_plot, law_at};

/// The share of the room between two positions that their bars take, and the share of its room that one bar fills.
const GROUP: f64 = 0.8;
const FILLED: f64 = 0.92;
const OPACITY: u8 = 85;

/// The length of the x axis next to short labels of the y axis.
pub const AXIS_LENGTH: i32 = WIDTH - 140;
/// The letters that remain at each end of a shortened label.
const KEPT_MIN: usize = 3;
/// The x axis has room for at least this many bars, so that a single one does not fill the plot.
const BARS_MIN: f64 = 3.0;
/// With more bars, their values may have to stand upright.
const LEVEL_VALUES_MAX: usize = 12;
/// The shares of the y axis that a level value, an upright one and the arrow of a lower bound need.
const LEVEL_ROOM: f64 = 0.07;
const UPRIGHT_ROOM: f64 = 0.2;
const ARROW_ROOM: f64 = 0.06;

/// Returns the picture. On a logarithmic axis, the length of a bar would mean nothing, so it has marks instead.
pub fn bars(plot: &Plot<'_>) -> Picture {
    let (experiment, file) = (plot.experiment, &plot.experiment.file);
    let room = GROUP / file.series.len() as f64;
    let left_of = |number: &Drawn| number.x as f64 - GROUP / 2.0 + room * (number.series as f64 + (1.0 - FILLED) / 2.0);
    let (x, (mut y, up)) = (x_axis(plot), y_axis(plot));
    let height = y.high - y.low;
    let value_room = height * if plot.shown.len() > LEVEL_VALUES_MAX { UPRIGHT_ROOM } else { LEVEL_ROOM };

    let (mut layers, mut values) = (Vec::new(), Vec::new());
    for Shown { number, dot, .. } in &plot.shown {
        let Some(measured) = dot else { continue };
        let (dot, left, (colour, mark)) = (measured.map(&up), left_of(number), look_of(number.series));
        let middle = left + room * FILLED / 2.0;
        layers.push(if file.log {
            Layer::Marks(vec![(middle, dot.value)], colour, mark)
        } else {
            Layer::Field((left, y.low), (left + room * FILLED, dot.value), colour, OPACITY)
        });
        layers.extend(dot.interval.map(|(low, high)| Layer::Whisker(middle, low, high, LAW)));
        layers.extend(dot.is_lower_bound.then_some(Layer::AtLeast((middle, dot.value), LAW)));

        // The value stands clear of the arrow or the mark.
        let top = dot.ends().1 + if dot.is_lower_bound || file.log { ARROW_ROOM * height } else { 0.0 };
        values.push(Layer::Value((middle, top), room, measured.text(|value| bare(file, value)), Placement::Above));
        y.high = y.high.max(top + value_room);
    }

    let mut legend = series_in_legend(plot);
    if !file.log {
        legend.iter_mut().for_each(|entry| entry.sample = Look::Field(OPACITY));
    }
    if let Some((line, entry)) = target_line(experiment, &x, &up) {
        layers.push(line);
        legend.push(entry);
    }
    for (line, finding) in file.laws.iter().zip(&findings_of_plot(experiment, plot.measured)) {
        // In the colour of its bar, a law would be invisible.
        let (stroke, colour) = stroke_of(&file.laws, line, finding, None);
        for Shown { number, .. } in &plot.shown {
            let is_about = line.is_about(&file.series[number.series].name);
            let Some(law) = law_at(experiment, line, number).filter(|_| is_about).map(&up) else { continue };
            let left = left_of(number);
            layers.push(Layer::Line(vec![(left, law), (left + room * FILLED, law)], colour, stroke));
        }
        add_to_legend(&mut legend, finding, stroke, colour);
    }
    Picture::stacked(&file.question, x, vec![Panel { y, layers: [layers, values].concat() }], legend)
}

fn x_axis(plot: &Plot<'_>) -> Ruler {
    let AxisText { title, labels, .. } = AxisText::of_x(plot.experiment).expect("a chart of bars has an x axis");
    let positions = labels.len() as f64;
    let margin = f64::max(BARS_MIN / plot.experiment.file.series.len() as f64 - positions, 0.0) / 2.0;

    let labels = fitted(labels, (f64::from(AXIS_LENGTH) / (positions + 2.0 * margin)) as i32);
    let ticks = (0..).map(f64::from).zip(labels).filter(|(_, label)| !label.is_empty()).collect();
    Ruler { title, low: -0.5 - margin, high: positions - 0.5 + margin, ticks }
}

/// Writes lists as words. If names would overlap, the long ones lose their middle.
pub fn fitted(labels: Vec<String>, room: i32) -> Vec<String> {
    let as_words = |label: String| serde_json::from_str::<Vec<String>>(&label).map_or(label, |names| names.join(", "));
    let labels: Vec<String> = labels.into_iter().map(as_words).collect();
    if labels.windows(2).all(|pair| width_of(&pair[0], LABEL) + width_of(&pair[1], LABEL) < 2 * room) {
        return labels;
    }

    let shorten = |label: String| {
        let letters: Vec<char> = label.chars().collect();
        let ends = |kept: usize| {
            String::from_iter(letters[..kept].iter().chain(&['…']).chain(&letters[letters.len() - kept..]))
        };
        let shorter = (KEPT_MIN..letters.len() / 2).rev().map(ends);
        [label.clone()].into_iter().chain(shorter).find(|text| width_of(text, LABEL) < room - GAP).unwrap_or(label)
    };
    labels.into_iter().map(shorten).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_do_not_overlap() {
        let lists = [r#"["n2"]"#, r#"["n2","n3","n4","n5","n6"]"#, r#"["n2","n3","n4","n5","n6","n7"]"#];
        let labels = fitted(lists.map(String::from).into(), 120);
        assert!(labels[0] == "n2" && labels[1].ends_with("n6") && labels[2].ends_with("n7"), "{labels:?}");
        assert!(labels.iter().all(|label| width_of(label, LABEL) < 120), "{labels:?}");
    }
}

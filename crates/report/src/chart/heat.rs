//! Draws a heat map: a coloured field with its value for each pair of x and y.

use crate::chart::compose::thinned;
use crate::chart::picture::{Colour, Entry, Layer, Look, Panel, Picture, Placement, Ruler};
use crate::text::experiment::amounts::{bare, with_unit};
use crate::text::experiment::axis::AxisText;
use crate::text::experiment::dot::{Plot, Shown};
use splitbrain_experiment::Unit;

/// The colours of the scale, from low to high (viridis). Their lightness rises steadily, so they also work in grey.
const COLOURS: [Colour; 7] =
    [(68, 1, 84), (68, 58, 131), (49, 104, 142), (33, 144, 140), (53, 183, 121), (144, 215, 67), (253, 231, 37)];
/// The colours of the values. They are the same on dark paper, as the fields are.
const ON_DARK: Colour = (254, 254, 254);
const ON_LIGHT: Colour = (0, 0, 0);
/// The shares that have these colours. They crowd at the end that matters, where 90 % is far from 100 %.
const HIGH_SHARES: [f64; 7] = [0.0, 0.5, 0.75, 0.9, 0.95, 0.99, 1.0];
const LOW_SHARES: [f64; 7] = [0.0, 0.01, 0.05, 0.1, 0.25, 0.5, 1.0];
/// If the highest value is this many times the lowest, the scale is logarithmic.
const LOGARITHMIC_FROM: f64 = 10.0;
/// Half the side of a field, which leaves a gap to the next.
const HALF_FIELD: f64 = 0.485;
/// The height of a line of text, as a share of the plot.
const LINE: f64 = 0.07;

/// Returns the picture, with a panel for each series.
pub fn heat(plot: &Plot<'_>) -> Picture {
    let file = &plot.experiment.file;
    let x = ruler(AxisText::of_x(plot.experiment).expect("a heat map has an x axis"));
    let y = ruler(AxisText::of_y(plot.experiment).expect("a heat map has a y axis"));
    let values: Vec<f64> = plot.shown.iter().filter_map(|shown| Some(shown.dot?.value)).collect();
    let stops = stops(&values, file.metric.unit());

    let rows = y.ticks.len() as f64;
    let mut panels = vec![Panel { y, layers: Vec::new() }; file.series.len()];
    if file.series.len() > 1 {
        for (panel, label) in panels.iter_mut().zip(&plot.labels) {
            panel.y.title = format!("{} ({label})", panel.y.title);
        }
    }
    for shown @ Shown { number, dot, .. } in &plot.shown {
        let Some(dot) = dot else { continue };
        let (x, y, place) = (number.x as f64, number.y as f64, place_on_scale(dot.value, &stops));
        let ink = if place < (COLOURS.len() / 2) as f64 { ON_DARK } else { ON_LIGHT };
        let text = dot.text(|value| with_unit(file, value));
        let interval = plot.wide_interval(shown);
        let lift = if interval.is_some() { HALF_FIELD.min(LINE * rows) / 2.0 } else { 0.0 };
        panels[number.series].layers.extend([
            Layer::Field((x - HALF_FIELD, y - HALF_FIELD), (x + HALF_FIELD, y + HALF_FIELD), colour_at(place), 100),
            Layer::Value((x, y + lift), 2.0 * HALF_FIELD, text, Placement::Inside(ink)),
        ]);
        let below = |text| Layer::Value((x, y - lift), 2.0 * HALF_FIELD, text, Placement::Inside(ink));
        panels[number.series].layers.extend(interval.map(below));
    }

    let entry = |stop: &f64| Entry {
        name: bare(file, *stop),
        colour: colour_at(place_on_scale(*stop, &stops)),
        sample: Look::Field(100),
    };
    let mut legend: Vec<Entry> = stops.iter().filter(|_| !values.is_empty()).map(entry).collect();
    legend.dedup_by(|next, kept| next.name == kept.name);
    let mut picture = Picture::stacked(&file.question, thinned(x), panels, legend);
    picture.texts.subtitles.push(file.measured_title() + file.suffix_of_statistic());
    picture
}

fn ruler(AxisText { title, labels, .. }: AxisText) -> Ruler {
    Ruler { title, low: -0.5, high: labels.len() as f64 - 0.5, ticks: (0..).map(f64::from).zip(labels).collect() }
}

/// Returns the value for each of the colours.
fn stops(values: &[f64], unit: Unit) -> [f64; 7] {
    if unit == Unit::Share {
        let near = |end: f64| values.iter().filter(|share| (**share - end).abs() <= 0.25).count();
        return if near(1.0) >= near(0.0) { HIGH_SHARES } else { LOW_SHARES };
    }

    let highest = values.iter().copied().fold(0.0, f64::max);
    let lowest = values.iter().copied().fold(highest, f64::min);
    let is_logarithmic = lowest > 0.0 && highest >= LOGARITHMIC_FROM * lowest;
    std::array::from_fn(|place| {
        let part = place as f64 / (COLOURS.len() - 1) as f64;
        // From 0, so that a small difference does not get the whole range of colours.
        if is_logarithmic { lowest * libm::pow(highest / lowest, part) } else { highest * part }
    })
}

/// Returns the index of a value's colour. Between two stops, it has a fraction.
fn place_on_scale(value: f64, stops: &[f64; 7]) -> f64 {
    match stops.iter().position(|stop| value <= *stop) {
        Some(0) => 0.0,
        Some(above) => above as f64 - (stops[above] - value) / (stops[above] - stops[above - 1]),
        None => (stops.len() - 1) as f64,
    }
}

fn colour_at(place: f64) -> Colour {
    let (below, above) = (COLOURS[place.floor() as usize], COLOURS[place.ceil() as usize]);
    let mixed = |low: u8, high: u8| (f64::from(low) + (f64::from(high) - f64::from(low)) * place.fract()).round() as u8;
    (mixed(below.0, above.0), mixed(below.1, above.1), mixed(below.2, above.2))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_near_the_end_that_matters_are_far_apart() {
        for [one, other, far] in [[0.88, 1.0, 0.0], [0.12, 0.0, 1.0]] {
            let stops = stops(&[one, other, far], Unit::Share);
            assert!((place_on_scale(one, &stops) - place_on_scale(other, &stops)).abs() >= 3.0, "{stops:?}");
        }
        assert_eq!(colour_at(place_on_scale(0.0, &stops(&[0.0], Unit::Number))), COLOURS[0]);
    }
}

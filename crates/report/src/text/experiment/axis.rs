//! The title and the labels of a varied axis, for pictures and tables.

use crate::text::experiment::amounts::short;
use splitbrain_experiment::{Axis, Experiment, ValueKind, positions, range_in_millis};

/// The unit of an axis whose positions are shares between 0 and 1.
const SHARE: &str = "share";

/// An axis in words.
pub struct AxisText {
    /// The name, with the unit if the labels have none.
    pub title: String,
    /// One label for each position.
    pub labels: Vec<String>,
    unit: Option<String>,
}

impl AxisText {
    /// Describes the x axis; `None` if the chart has none.
    pub fn of_x(experiment: &Experiment) -> Option<AxisText> {
        Some(AxisText::of(experiment, experiment.file.x.as_ref()?, &experiment.xs))
    }

    /// Describes the second varied axis; `None` if the chart has none.
    pub fn of_y(experiment: &Experiment) -> Option<AxisText> {
        Some(AxisText::of(experiment, experiment.file.y.as_ref()?, &experiment.ys))
    }

    fn of(experiment: &Experiment, axis: &Axis, places: &[(f64, String)]) -> AxisText {
        let (kind, _) = positions(&axis.values);
        let has_shares = match axis.unit.as_deref() {
            Some(unit) => unit == SHARE,
            None => axis.down.is_some() || axis.path.as_ref().is_some_and(|path| experiment.has_share_at(path)),
        };

        let label = |(place, (at, label)): (usize, &(f64, String))| match kind {
            ValueKind::Percentages if axis.unit.is_none() || has_shares => format!("{at} %"),
            // The rounding removes the error of the multiplication, and keeps all digits that a user writes.
            ValueKind::Numbers if has_shares && *label == at.to_string() => format!("{} %", (at * 1e12).round() / 1e10),
            ValueKind::Ranges => match axis.values.get(place).and_then(range_in_millis) {
                Some((low, high)) if low < high => format!("{}–{}", short(low), short(high)),
                _ => grouped(label),
            },
            _ => grouped(label),
        };
        let has_times = matches!(kind, ValueKind::Times | ValueKind::Ranges);
        let unit = axis.unit.clone().filter(|unit| unit != SHARE).or_else(|| has_times.then(|| "ms".to_owned()));
        let title = unit.as_ref().map_or_else(|| axis.name.clone(), |unit| format!("{} [{unit}]", axis.name));
        AxisText { title, labels: places.iter().enumerate().map(label).collect(), unit }
    }

    /// Returns the label of a position for use in a sentence.
    pub fn with_unit(&self, place: usize) -> String {
        let label = &self.labels[place];
        self.unit.as_ref().map_or_else(|| label.clone(), |unit| format!("{label} {unit}"))
    }
}

fn grouped(label: &str) -> String {
    label.parse().map_or_else(|_| label.to_owned(), crate::text::table::number)
}

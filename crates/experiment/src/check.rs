//! Checks that the keys of an experiment fit together.

use crate::file::{ChartKind, ExperimentFile, LawLine};
use crate::law::Expectation;
use splitbrain_core::text::names::unknown;
use splitbrain_scenario::Problem;

/// Returns the laws of all plots.
pub(crate) fn all_laws(file: &ExperimentFile) -> impl Iterator<Item = &LawLine> {
    let plots = std::iter::successors(file.below.as_ref(), |plot| plot.below.as_deref());
    file.laws.iter().chain(plots.flat_map(|plot| &plot.laws))
}

/// Finds errors that the types cannot prevent.
pub(crate) fn check(file: &ExperimentFile) -> Vec<Problem> {
    let mut problems = Vec::new();
    let mut wrong = |key: String, why: String| problems.push(Problem::at(key, why));
    if file.series.is_empty() {
        wrong("series".to_owned(), "found none, expected at least one".to_owned());
    }
    let distribution = matches!(file.chart, ChartKind::Cumulative | ChartKind::Histogram | ChartKind::Timeline);
    match (&file.x, distribution) {
        (Some(_), true) => wrong("x".to_owned(), "a chart of a distribution, or of one run, has no x axis".to_owned()),
        (None, false) => wrong(String::new(), "missing key `x`: lines, steps and heat maps need it".to_owned()),
        (Some(_), false) | (None, true) => {}
    }
    let climbs = file.metric.finds_maximum();
    match (&file.y, file.chart == ChartKind::Heat || climbs) {
        (Some(_), false) => wrong("y".to_owned(), "only heat maps and `tolerated` have a second axis".to_owned()),
        (None, true) => wrong(String::new(), "missing key `y`: heat maps and `tolerated` need it".to_owned()),
        (Some(_), true) | (None, false) => {}
    }
    if file.chart == ChartKind::Timeline && file.series.len() > 1 {
        wrong("series".to_owned(), "a timeline shows one run: expected one series".to_owned());
    }
    for (place, series) in file.series.iter().enumerate() {
        if file.series[..place].iter().any(|other| other.name == series.name) {
            wrong(format!("series[{place}].name"), format!("`{}` is listed twice", series.name));
        }
    }
    let names: Vec<&str> = file.series.iter().map(|series| series.name.as_str()).collect();
    let of_laws = file.laws.iter().enumerate().flat_map(|(place, law)| {
        let named = law.series.iter().enumerate();
        named.map(move |(which, name)| (format!("laws[{place}].series[{which}]"), name.as_str()))
    });
    let of_points = [("x", &file.x), ("y", &file.y)].into_iter().flat_map(|(axis, found)| {
        let points = found.iter().flat_map(|axis| axis.points.iter().enumerate());
        points.flat_map(move |(place, point)| {
            point.only.keys().map(move |name| (format!("{axis}.points[{place}].only"), name.as_str()))
        })
    });
    let of_controls = file.controls.iter().enumerate().flat_map(|(place, control)| {
        control.series.iter().map(move |name| (format!("controls[{place}].series"), name.as_str()))
    });
    let tolerant = all_laws(file).filter(|line| matches!(line.holds, Expectation::Within(_)));
    let tolerant: Vec<&str> = tolerant.map(|line| line.name.as_str()).collect();
    for name in file.tolerances.keys().filter(|name| !tolerant.contains(&name.as_str())) {
        wrong("tolerances".to_owned(), unknown("law with `within`", name, &tolerant));
    }
    for (key, name) in of_laws.chain(of_points).chain(of_controls).filter(|(_, name)| !names.contains(name)) {
        wrong(key, unknown("series", name, &names));
    }
    problems
}

//! Checks whether a law can fail. A law that no measurement could contradict is rejected before the first run.

use crate::file::{ChartKind, ExperimentFile, LawLine};
use crate::judge::may_be;
use crate::law::{ChartPoint, Expectation};
use crate::load::Point;
use crate::vary::Place;
use splitbrain_core::spec::measure::Unit;
use splitbrain_scenario::Problem;

/// Returns the errors in the laws of an experiment.
pub(super) fn problems(file: &ExperimentFile, xs: &[Place], ys: &[Place], points: &[Point]) -> Vec<Problem> {
    let wrong = |(place, line): (usize, &LawLine)| {
        if let Some(why) = line.law.mistake() {
            return Some(Problem::at(format!("laws[{place}].law.formula.is"), why));
        }
        let (key, why) = wrong_with(file, line)
            .or_else(|| untested(file, line, xs, ys, points).map(|why| ("law", why)))
            .filter(|_| line.holds != Expectation::Reference)?;
        Some(Problem::at(format!("laws[{place}].{key}"), why))
    };
    file.laws.iter().enumerate().filter_map(wrong).collect()
}

/// Returns an error that does not depend on the points, as the key and the reason.
fn wrong_with(file: &ExperimentFile, line: &LawLine) -> Option<(&'static str, String)> {
    let is_cliff = line.law.cliff().is_some();
    let why = match line.holds {
        _ if file.chart == ChartKind::Timeline => {
            "a timeline shows one run, and tests no law: expected `reference`".to_owned()
        }
        Expectation::Exactly | Expectation::Agrees | Expectation::Within(_) if is_cliff => {
            "a cliff says where something begins or ends, not how much there is: expected `falls`, `rises`, `refuted` \
             or `reference`"
                .to_owned()
        }
        Expectation::Falls | Expectation::Rises if !is_cliff => {
            "only a cliff falls or rises: expected `exactly`, `agrees`, `within`, `refuted` or `reference`".to_owned()
        }
        Expectation::Within(share) if !(share > 0.0 && share < 1.0) => {
            format!("found {share}, expected a share between 0 and 1: otherwise the law always holds or never does")
        }
        _ => return None,
    };
    Some(("holds", why))
}

/// Returns the reason why a law is not compared with anything, if this is the case.
fn untested(file: &ExperimentFile, line: &LawLine, xs: &[Place], ys: &[Place], points: &[Point]) -> Option<String> {
    let about: Vec<&Point> = points.iter().filter(|point| line.is_about(&file.series[point.series].name)).collect();
    let Some(cliff) = line.law.cliff() else {
        let said = |point: &&Point| {
            let nodes = point.nodes();
            line.law.at(ChartPoint { x: xs[point.x].at, y: ys[point.y].at, nodes })
        };
        let spot = |point: &&&Point| said(point).is_some();
        let most = if file.metric.unit() == Unit::Share { 1.0 } else { f64::INFINITY };
        let is_possible = |said: &Option<f64>| said.is_some_and(|said| (0.0..=most).contains(&said));
        if about.iter().find(spot).is_none() {
            return Some("the law has no value at any measured point".to_owned());
        }
        return (line.holds == Expectation::Refuted && !about.iter().any(|point| is_possible(&said(point)))).then(|| {
            "says what cannot be measured at any point, and so everything refutes it: expected a claim that could be \
             true"
                .to_owned()
        });
    };
    let direction = line.law.direction(line.holds)?;
    let some = about.iter().any(|point| may_be(xs[point.x].at, cliff, direction));
    let none = about.iter().any(|point| !may_be(xs[point.x].at, cliff, direction));
    match (some, none) {
        (true, true) => None,
        (false, true) => Some(format!("no point is measured on the side of {cliff} where the value is above 0")),
        (_, false) => Some(format!("no point is measured on the side of {cliff} where the value is 0")),
    }
}

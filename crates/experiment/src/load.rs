//! Loads experiments. The scenarios of all points are checked against their protocols before the first run.

use crate::Metric;
use crate::check::{all_laws, check};
use crate::chosen::{CRASHED, DOWN, for_point, for_seed};
use crate::file::{Axis, ChartKind, ExperimentFile, Plot, Series};
use crate::short::text_of_value;
use crate::target::Target;
use crate::vary::{Place, ambiguous_name, chance, check_crashes, nodes_in, places};
use crate::{control, defaults, measurable, needs, readings, testable, wording};
use serde_json::{Map, Value};
use splitbrain_core::spec::measure::MeasureInfo;
use splitbrain_core::text::escape::QUOTE;
use splitbrain_registry::{Entry, find};
use splitbrain_scenario::{
    Prepared, Problem, Scenario, ScenarioError, SeedRange, Strict, id_of, set_value, with_usual_keys,
};
use std::path::Path;

/// An experiment that is ready to run.
pub struct Experiment {
    /// The path under `scenarios/`, without `.json`.
    pub id: String,
    /// The path as the user gave it, for the command that repeats the experiment.
    pub origin: String,
    /// The content of the file.
    pub file: ExperimentFile,
    /// The positions on the x axis, with their labels.
    pub xs: Vec<(f64, String)>,
    /// The positions on the y axis, with their labels.
    pub ys: Vec<(f64, String)>,
    /// All points, sorted by series, then by x, then by y.
    pub points: Vec<Point>,
    /// The experiment of the second plot.
    pub below: Option<Box<Self>>,
    /// The protocols, for variants of the points.
    pub entries: Vec<Entry>,
    /// What this plot adds to the scenarios for its metric, besides its load.
    pub additions: Vec<String>,
    /// Whether a series that loses messages has become two: one over TCP, and one without.
    pub has_two_readings: bool,
}

/// A point of the chart: a scenario that is run from every seed.
pub struct Point {
    /// The index of the series.
    pub series: usize,
    /// The index of the position on the x axis.
    pub x: usize,
    /// The index of the position on the y axis.
    pub y: usize,
    /// The scenario, ready to run.
    pub ready: Box<Prepared>,
    /// The scenario as JSON. Two points with the same text are equal.
    pub text: String,
}

impl Point {
    /// Returns the number of nodes as it is written.
    pub(crate) fn nodes(&self) -> u32 {
        let written = serde_json::from_str(&self.text).ok().and_then(|scenario| nodes_in(&scenario));
        written.map_or(self.ready.scenario().file.nodes, |nodes| nodes as u32)
    }

    /// Returns how many of the last faults of the scenario stand for crashes that the seed chooses.
    pub fn random_crashes(&self) -> usize {
        let scenario: Value = serde_json::from_str(&self.text).unwrap_or_default();
        let may_be_down = chance(&scenario[DOWN]).is_some_and(|share| !share.is_never());
        let by_chance = if may_be_down { self.ready.scenario().file.nodes as usize } else { 0 };
        by_chance + scenario[CRASHED].as_u64().unwrap_or(0) as usize
    }

    /// Returns whether the scenario has neither faults nor links that lose, copy or hold up messages.
    pub(crate) fn is_calm(&self) -> bool {
        let file = &self.ready.scenario().file;
        let of_links = file.network.overrides.iter().flat_map(|links| [links.network.loss, links.network.corruption]);
        let mut losses =
            of_links.flatten().chain([file.network.loss, file.network.corruption, file.network.duplication]);
        let is_prompt =
            file.network.straggle.is_none() && file.network.replay.is_none() && file.network.bandwidth.is_none();
        file.faults.is_empty() && is_prompt && losses.all(|loss| loss.is_never())
    }
}

/// The maximum number of points in an experiment.
pub const POINTS_MAX: usize = 10_000;
/// The maximum numbers of seeds per point and of all runs. The samples of all runs are kept in memory.
const SEEDS_MAX: u128 = 1_000_000;
const RUNS_MAX: u128 = 10_000_000;

/// Returns the reason if so many points and seeds are too many.
pub fn too_large(points: usize, seeds: SeedRange) -> Option<String> {
    let (each, runs) = (seeds.count(), seeds.count().saturating_mul(points as u128));
    if points > POINTS_MAX {
        Some(format!("found {points} points, expected at most {POINTS_MAX}"))
    } else if each > SEEDS_MAX {
        Some(format!("found {each} seeds per point ({seeds}), expected at most {SEEDS_MAX}"))
    } else {
        (runs > RUNS_MAX)
            .then(|| format!("found {runs} runs ({points} points with {each} seeds), expected at most {RUNS_MAX}"))
    }
}

impl Experiment {
    /// Creates an experiment from a file that was already parsed.
    ///
    /// # Errors
    /// Returns an error if the file or the scenario of one of its points is invalid.
    pub fn of(
        entries: &[Entry],
        mut strict: Strict<ExperimentFile>,
        seeds: Option<SeedRange>,
    ) -> Result<Self, ScenarioError> {
        if let Some(seeds) = seeds {
            strict.file.seeds = seeds;
        }
        defaults::fill_in(&mut strict.file);
        let mut problems = check(&strict.file);
        if let Metric::OfFamily(family) = &strict.file.metric {
            let offered: Vec<MeasureInfo> = entries.iter().flat_map(|entry| entry.family.measures.clone()).collect();
            if let Err(why) = family.clone().resolve(&offered) {
                problems = vec![Problem::at("metric", why)];
            }
        }
        if !problems.is_empty() {
            return Err(strict.error(problems));
        }
        // The scenario is checked on its own first, so that its errors refer to the right keys.
        let base = Value::Object(strict.file.scenario.clone()).to_string();
        ready(entries, &base, &strict.origin).map_err(|error| {
            strict.error(
                error.problems.into_iter().map(|found| Problem { at: None, ..found }.under("scenario")).collect(),
            )
        })?;
        let (xs, ys) = axes(&strict)?;
        let written = points(entries, &strict, &xs, &ys)?;
        let has_two_readings = readings::split_series(&mut strict.file, &written);
        let (xs, ys) = if has_two_readings { axes(&strict)? } else { (xs, ys) };
        let points = if has_two_readings { points(entries, &strict, &xs, &ys)? } else { written };
        if let Metric::OfFamily(family) = &mut strict.file.metric {
            let unresolved = points.iter().find_map(|point: &Point| {
                let why = family.resolve(&point.ready.measures()).err()?;
                Some(format!("for `{}`: {why}", point.ready.scenario().file.protocol))
            });
            if let Some(why) = unresolved {
                return Err(strict.error(vec![Problem::at("metric", why)]));
            }
        }
        let mut problems = measurable::problems(&strict.file, &points, entries);
        problems.extend(testable::problems(&strict.file, &xs, &ys, &points));
        problems.extend(Target::of(&strict.file).err().into_iter().chain(ambiguous_name(&strict.file, &points)));
        if !problems.is_empty() {
            return Err(strict.error(problems));
        }
        let shown = |places: Vec<Place>| places.into_iter().map(|place| (place.at, place.label)).collect();
        let (id, origin) = (id_of(Path::new(&strict.origin)), strict.origin.clone());
        let mut experiment = Experiment {
            below: below(entries, &strict)?,
            id,
            origin,
            file: strict.file.clone(),
            xs: shown(xs),
            ys: shown(ys),
            points,
            entries: entries.to_vec(),
            additions: Vec::new(),
            has_two_readings,
        };
        needs::apply(&mut experiment).map_err(|problem| strict.error(vec![problem]))?;
        if experiment.file.question.is_empty() {
            experiment.file.question = wording::title(&experiment);
        }
        let problems = control::problems(&experiment);
        if problems.is_empty() { Ok(experiment) } else { Err(strict.error(problems)) }
    }

    /// Returns the experiments of all plots, from top to bottom.
    pub fn plots(&self) -> impl Iterator<Item = &Self> {
        std::iter::successors(Some(self), |plot| plot.below.as_deref())
    }

    /// Returns the scenario that each plot runs at the position of a point.
    pub fn points_at<'e>(&'e self, point: &'e Point) -> Vec<&'e Point> {
        let position = |point: &Point| (point.series, point.x, point.y);
        let own = |plot: &'e Self| {
            plot.points.binary_search_by_key(&position(point), position).map(|place| &plot.points[place])
        };
        [point].into_iter().chain(self.plots().skip(1).map(|plot| own(plot).unwrap_or(point))).collect()
    }

    /// Returns the scenario that each plot runs at the position of a point, with the changes in `set`.
    pub(crate) fn changed_points(&self, point: &Point, set: &Map<String, Value>) -> Result<Vec<Point>, String> {
        self.points_at(point).into_iter().map(|own| self.changed(own, set)).collect()
    }

    /// Returns the points of each series that has any.
    pub fn by_series(&self) -> impl Iterator<Item = &[Point]> {
        self.points.chunk_by(|one, next| one.series == next.series)
    }

    /// Returns whether a path has a probability or a share. Only those accept both a percentage and a fraction.
    pub fn has_share_at(&self, path: &str) -> bool {
        let changes = [Value::from("1%"), Value::from(0.01)].map(|value| Map::from_iter([(path.to_owned(), value)]));
        self.points.first().is_some_and(|point| changes.iter().all(|change| self.changed(point, change).is_ok()))
    }

    /// Returns a point with further changes of its scenario.
    pub(crate) fn changed(&self, point: &Point, set: &Map<String, Value>) -> Result<Point, String> {
        let mut scenario: Value = serde_json::from_str(&point.text).map_err(|error| error.to_string())?;
        for (path, value) in set {
            set_value(&mut scenario, path, value.clone())?;
        }
        check_crashes(&scenario).map_err(|problem| problem.message)?;

        let text = scenario.to_string();
        let checked = for_point(&text, &self.file, point.series)?;
        let first = |error: ScenarioError| format!("`{}`: {}", error.problems[0].key, error.problems[0].message);
        Ok(Point {
            ready: ready(&self.entries, &checked, &self.origin).map_err(first)?,
            text,
            series: point.series,
            x: point.x,
            y: point.y,
        })
    }

    /// Returns the scenario of a point with the nodes that a seed chooses; `None` if the seed chooses none.
    ///
    /// # Errors
    /// Returns an error if the scenario is invalid with these nodes, although it was valid with those of the first
    /// seed.
    pub fn with_drawn(&self, point: &Point, seed: u64) -> Result<Option<Box<Prepared>>, String> {
        let Some(text) = for_seed(&point.text, &self.file, point.series, seed)? else { return Ok(None) };
        ready(&self.entries, &text, &self.origin).map(Some).map_err(|error| error.to_string())
    }

    /// Returns the scenario of one run as JSON, with its seed.
    ///
    /// # Errors
    /// As for [`Experiment::with_drawn`].
    pub fn scenario_of_run(&self, point: &Point, seed: u64) -> Result<Value, String> {
        let text = for_seed(&point.text, &self.file, point.series, seed)?;
        let mut scenario: Value =
            serde_json::from_str(text.as_ref().unwrap_or(&point.text)).map_err(|why| why.to_string())?;
        scenario["seed"] = seed.into();
        Ok(scenario)
    }

    /// Names a point by its series and its position.
    pub(crate) fn place_of(&self, point: &Point) -> String {
        let axes = [(&self.file.x, &self.xs, point.x), (&self.file.y, &self.ys, point.y)];
        let positions = axes.into_iter().filter_map(|(axis, places, index)| {
            let axis = axis.as_ref()?;
            let value = axis.values.get(index).map_or_else(|| places[index].1.clone(), text_of_value);
            Some(if axis.name.is_empty() { value } else { format!("{}: {value}", axis.name) })
        });

        let (name, positions) = (&self.file.series[point.series].name, positions.collect::<Vec<_>>());
        if positions.is_empty() { name.clone() } else { format!("{name} ({})", positions.join(", ")) }
    }

    /// Returns the number of nodes in the scenario of a point.
    pub fn nodes(&self, point: &Point) -> u32 {
        point.nodes()
    }
}

/// Returns the positions on the x axis and on the y axis.
fn axes(strict: &Strict<ExperimentFile>) -> Result<(Vec<Place>, Vec<Place>), ScenarioError> {
    let axis = |key: &str, axis: &Option<Axis>| match axis {
        Some(axis) => places(key, axis).map_err(|problem| strict.error(vec![problem])),
        None => Ok(vec![Place::only()]),
    };
    Ok((axis("x", &strict.file.x)?, axis("y", &strict.file.y)?))
}

/// Creates the experiment of the second plot, if the file has one.
fn below(entries: &[Entry], strict: &Strict<ExperimentFile>) -> Result<Option<Box<Experiment>>, ScenarioError> {
    let Some(Plot { metric, measured, statistic, laws, below }) = strict.file.below.clone() else { return Ok(None) };
    if !matches!(strict.file.chart, ChartKind::Line | ChartKind::Step | ChartKind::Bars) {
        return Err(strict.error(vec![Problem::at("below", "a second plot needs a chart of lines, steps or bars")]));
    }
    let mut file = ExperimentFile { metric, measured, laws, below: below.map(|plot| *plot), ..strict.file.clone() };
    // The controls and the laws above belong to the same experiment.
    file.is_below_theory = strict.file.tests_theory();
    file.statistic = statistic.or(file.statistic);
    file.controls.clear();
    // All plots have the series of the first.
    file.has_one_reading = true;
    (file.at_most, file.at_least) = (None, None);
    let kept: Vec<String> = all_laws(&file).map(|line| line.name.clone()).collect();
    file.tolerances.retain(|name, _| kept.contains(name));
    let moved = |found| Problem { at: None, ..found }.under("below");
    Experiment::of(entries, Strict { file, ..strict.clone() }, None)
        .map(|experiment| Some(Box::new(experiment)))
        .map_err(|error| strict.error(error.problems.into_iter().map(moved).collect()))
}

/// Creates the points of an experiment.
fn points(
    entries: &[Entry],
    strict: &Strict<ExperimentFile>,
    xs: &[Place],
    ys: &[Place],
) -> Result<Vec<Point>, ScenarioError> {
    let count = strict.file.series.len().saturating_mul(xs.len()).saturating_mul(ys.len());
    if let Some(why) = too_large(count, strict.file.seeds) {
        return Err(strict.error(vec![Problem::at(if count > POINTS_MAX { "x" } else { "seeds" }, why)]));
    }
    let mut points = Vec::new();
    for (series, each) in strict.file.series.iter().enumerate() {
        for (x, x_place) in xs.iter().enumerate() {
            for (y, y_place) in ys.iter().enumerate() {
                let where_it_is = || format!("series `{}`{}{}", each.name, spot("x", x_place), spot("y", y_place));
                let made = scenario_of(&strict.file, each, [x_place, y_place]);
                let made = made.map_err(|problem| strict.error(vec![at_point(&problem, series, &where_it_is())]))?;
                let Some(text) = made else { continue };
                let checked = for_point(&text, &strict.file, series)
                    .map_err(|why| strict.error(vec![Problem::at(format!("series[{series}].draw"), why)]))?;
                let ready = ready(entries, &checked, &strict.origin)
                    .map_err(|error| strict.error(at_points(&error, series, &where_it_is())))?;
                points.push(Point { series, x, y, ready, text });
            }
        }
        if let Some(from) = each.from.filter(|from| xs.iter().all(|place| place.at < *from)) {
            let why = format!("no value on the x axis is {from} or more, so nothing would be drawn");
            return Err(strict.error(vec![Problem::at(format!("series[{series}].from"), why)]));
        }
    }
    if points.is_empty() {
        return Err(strict.error(vec![Problem::at("x", "every value crashes more nodes than the scenario has")]));
    }
    Ok(points)
}

fn spot(axis: &str, place: &Place) -> String {
    if place.label.is_empty() { String::new() } else { format!(", {axis} = {}", place.label) }
}

fn ready(entries: &[Entry], text: &str, origin: &str) -> Result<Box<Prepared>, ScenarioError> {
    let scenario = Scenario::parse_with_recovery(text, origin, &[])?;
    find(entries, &scenario)?.load(scenario)
}

/// Returns the scenario of a point as JSON; `None` if the series has no such point.
fn scenario_of(file: &ExperimentFile, series: &Series, places: [&Place; 2]) -> Result<Option<String>, Problem> {
    if series.from.is_some_and(|from| places[0].at < from) {
        return Ok(None);
    }
    let mut scenario = with_usual_keys(Value::Object(file.scenario.clone()));
    for (path, value) in &series.set {
        set_value(&mut scenario, path, value.clone()).map_err(|why| Problem::at("", why))?;
        if let Some(keys) = scenario.as_object_mut().filter(|_| value.is_null()) {
            keys.remove(path);
        }
    }
    for place in places {
        if !place.apply(&mut scenario, &series.name)? {
            return Ok(None);
        }
    }
    // An axis may have replaced the whole network.
    if let Some(transport) = series.set.get(readings::TRANSPORT).filter(|_| scenario["network"]["transport"].is_null())
    {
        set_value(&mut scenario, readings::TRANSPORT, transport.clone()).map_err(|why| Problem::at("", why))?;
    }
    needs::allow_deadline(file, &mut scenario).map_err(|why| Problem::at("", why))?;
    Ok(check_crashes(&scenario)?.then(|| scenario.to_string()))
}

/// Converts an error in a point's scenario to an error in the scenario or in the series, depending on which one sets
/// the value.
fn at_point(problem: &Problem, series: usize, where_it_is: &str) -> Problem {
    let key = if problem.key.is_empty() { format!("series[{series}]") } else { format!("scenario.{}", problem.key) };
    let (sentence, quoted) = problem.message.split_at(problem.message.find(QUOTE).unwrap_or(problem.message.len()));
    Problem::at(key, format!("{sentence} ({where_it_is}){quoted}"))
}

fn at_points(error: &ScenarioError, series: usize, where_it_is: &str) -> Vec<Problem> {
    let mut problems: Vec<Problem> =
        error.problems.iter().map(|problem| at_point(problem, series, where_it_is)).collect();
    problems.iter_mut().filter(|problem| problem.key.starts_with("series")).for_each(|problem| {
        problem.key = "scenario".to_owned();
    });
    problems
}

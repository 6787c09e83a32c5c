//! Gives the points of a plot what its metric needs, and the same rate, deadline and warm-up. Other plots have no say.
//!
//! Clients that wait begin no requests, so an outage would look like a few slow ones (*coordinated omission*: Tene
//! 2013, How NOT to Measure Latency). An open load therefore replaces them. All changes go into the scenario of each
//! point, so `run` of that scenario gives its sample.

use crate::Metric;
use crate::file::{ChartKind, ExperimentFile};
use crate::load::{Experiment, Point};
use crate::short::text_of_value;
use serde_json::{Map, Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_core::node::workload::MeasureNeeds;
use splitbrain_engine::config::WorkloadConfig;
use splitbrain_engine::faults::survivors::Survivors;
use splitbrain_engine::per_second::PerSecond;
use splitbrain_scenario::{Problem, USUAL_DEADLINE, USUAL_RATE, apply_value, full_path};

const RATE: &str = "workload.rate";
const DEADLINE: &str = "workload.deadline";
const WARM_UP: &str = "workload.warm_up";
const MIX: &str = "workload.mix";
const CLIENTS: &str = "workload.clients";
const SURVIVORS: &str = "run.survivors";
/// The settings that only the scenario's own clients have.
const OF_CLIENTS: [&str; 3] = [CLIENTS, "workload.think", "workload.operations"];

/// The time that a closed-loop client takes for an operation on a fast network.
const QUICK_OPERATION: Nanos = Nanos::from_millis(1);

type Changes = Map<String, Value>;

/// What all points of a plot get.
struct Load {
    /// `None` if the workload stays as it is written.
    rate: Option<PerSecond>,
    deadline: Nanos,
    warm_up: Nanos,
}

/// Lets a scenario take a deadline below its timeout, which only an open load allows. Call it before the first check.
pub(crate) fn allow_deadline(file: &ExperimentFile, scenario: &mut Value) -> Result<(), String> {
    let has_own = ["rate", "arrivals", "script"].iter().any(|key| !scenario["workload"][key].is_null());
    if has_own || !varies(file, DEADLINE) || !needs_open_load(file) {
        return Ok(());
    }
    apply_value(scenario, RATE, json!(USUAL_RATE))
}

/// Completes the points of a plot.
pub(crate) fn apply(plot: &mut Experiment) -> Result<(), Problem> {
    // A timeline shows the run that `run` makes of its scenario, unless it asks for a load.
    if plot.file.chart == ChartKind::Timeline && plot.file.rate.is_none() && plot.file.deadline.is_none() {
        return Ok(());
    }

    let load = Load::of(plot)?;
    let (mut points, mut additions) = (Vec::new(), Vec::new());
    for point in &plot.points {
        let (mut changes, mut in_words) = (Changes::new(), Vec::new());
        // A law or a control is about the scenario that its author has written.
        if plot.file.tests_theory() || plot.file.metric.counts_violations() || plot.file.metric.counts_losses() {
            changes.extend(demanding_workload(point));
        } else if let Some(needs) = needs_of_family(&plot.file.metric, point) {
            (changes, in_words) = additions_for(needs, point);
        }
        load.add_to(&mut changes, &plot.file, point);

        points.push(plot.changed(point, &changes).map_err(|why| Problem::at("", why))?);
        in_words.retain(|addition| !additions.contains(addition));
        additions.extend(in_words);
    }
    (plot.points, plot.additions) = (points, additions);
    Ok(())
}

/// An empty mix asks for all operations.
fn demanding_workload(point: &Point) -> Option<(String, Value)> {
    point.ready.scenario().has_plain_workload().then(|| (MIX.to_owned(), json!({})))
}

fn needs_of_family(metric: &Metric, point: &Point) -> Option<&'static MeasureNeeds> {
    let Metric::OfFamily(measure) = metric else { return None };
    point.ready.harness().measure_needs.iter().find(|needs| needs.measures.contains(&measure.name()))
}

/// Returns the changes for what the scenario lacks, and a phrase for each.
fn additions_for(needs: &MeasureNeeds, point: &Point) -> (Changes, Vec<String>) {
    let scenario = point.ready.scenario();
    let has_own_clients = scenario.file.workload.is_open() || scenario.file.workload.script.is_some();
    let is_open = |path: &str| !(scenario.states(path) || has_own_clients && path.starts_with("workload."));

    let settings = needs.settings.iter().filter(|(path, _)| is_open(path));
    let value = |json| serde_json::from_str(json).expect("a protocol states its needs as JSON");
    let mut changes: Changes = settings.map(|(path, json)| ((*path).to_owned(), value(json))).collect();
    let mut in_words = Vec::from_iter(changes.iter().map(|(path, value)| format!("{path}={}", text_of_value(value))));

    // An empty mix has all operations.
    let mix = &scenario.file.workload.mix;
    let clients_change = scenario.file.workload.script.is_some()
        || mix.is_empty()
        || mix.contains_key("join")
        || mix.contains_key("leave");
    let nodes_change = needs.changed_by.iter().any(|key| scenario.file.config.contains_key(*key));
    if needs.needs_change && !scenario.changes_members() && !clients_change && !nodes_change {
        let at = Nanos(scenario.file.run.length.0 / 2);
        changes.insert("faults+".to_owned(), json!(format!("join n{} at {at}", scenario.file.nodes + 1)));
        in_words.push("one more node joins".to_owned());
    }
    (changes, in_words)
}

impl Load {
    fn of(experiment: &Experiment) -> Result<Load, Problem> {
        let file = &experiment.file;
        let asked =
            file.rate.map(|rate| rate.to_string().parse()).transpose().map_err(|why| Problem::at("rate", why))?;
        let rate = asked.or(needs_open_load(file).then_some(USUAL_RATE));

        let grace = match file.metric {
            Metric::Availability { grace, .. } if grace > Nanos::ZERO => Some(grace),
            _ => None,
        };
        let first = experiment.points[0].ready.scenario();
        let own = first.file.chosen_deadline().filter(|_| first.states(DEADLINE));
        let deadline = file.deadline.or(grace).or(own).unwrap_or(USUAL_DEADLINE);

        let warm_ups = experiment.points.iter().map(|point| usual_warm_up(point, rate.is_some()));
        let warm_up = if file.from > Nanos::ZERO { file.from } else { warm_ups.min().unwrap_or_default() };
        Ok(Load { rate, deadline, warm_up })
    }

    fn add_to(&self, changes: &mut Changes, file: &ExperimentFile, point: &Point) {
        let workload = &point.ready.scenario().file.workload;
        let usual = WorkloadConfig::default();

        // A rate that the user asks for is set in any case, so that a scenario which cannot take it says why.
        let rate = self.rate.filter(|_| point.ready.takes_open_load() || file.rate.is_some());
        if let Some(rate) = rate.filter(|_| workload.rate.is_none() || file.rate.is_some() && !varies(file, RATE)) {
            changes.insert(RATE.to_owned(), json!(rate));
        }

        let is_open = rate.or(workload.rate).is_some();
        if is_open {
            // A limit in `expect` implies a rate only as long as the scenario states nothing about its clients.
            if let Some(implied) = workload.rate.filter(|_| !point.ready.scenario().states(RATE)) {
                changes.entry(RATE).or_insert(json!(implied));
            }
            if workload.operations != usual.operations {
                changes.insert("workload.operations".to_owned(), json!(usual.operations));
            }
            changes.insert("workload.think".to_owned(), json!(usual.think));
        }

        let has_deadline = is_open || file.deadline.is_some() || file.metric.has_deadline();
        if has_deadline && !varies(file, DEADLINE) {
            changes.insert(DEADLINE.to_owned(), json!(self.deadline));
            if !is_open {
                changes.insert("workload.timeout".to_owned(), json!(workload.timeout.min(self.deadline)));
            }
        }

        if file.metric.is_about_clients() {
            choose_clients(changes, file, point, is_open);
        }

        // A node that stays down has nothing to catch up on, and would look like a quick recovery.
        let measures_recovery = file.metric == (Metric::Recovery {}) && !file.tests_theory();
        if measures_recovery
            && point.ready.scenario().file.run.survivors == Survivors::Drawn
            && !varies(file, SURVIVORS)
        {
            changes.insert(SURVIVORS.to_owned(), json!(Survivors::All));
        }

        let has_window = is_open || self.warm_up > Nanos::ZERO && file.metric.has_window();
        if has_window && !varies(file, WARM_UP) {
            // A scenario states its warm-up because it needs that long, so another series must not cut it short.
            let stated = workload.warm_up.filter(|_| file.from == Nanos::ZERO);
            changes.insert(WARM_UP.to_owned(), json!(stated.unwrap_or(self.warm_up)));
        }
    }
}

/// Lets the clients do what a figure about them counts, unless the scenario has chosen that.
fn choose_clients(changes: &mut Changes, file: &ExperimentFile, point: &Point, is_open: bool) {
    let scenario = point.ready.scenario();
    let workload = &scenario.file.workload;
    let is_free = !file.tests_theory()
        && !is_open
        && !workload.is_open()
        && workload.script.is_none()
        && point.ready.kind().varies_workload;

    // Local reads would make a protocol look cheap, so an open load has none either. The kind to count must occur.
    let is_plain = scenario.has_plain_workload() && !file.tests_theory();
    let lacks_kind = file.operation.as_ref().is_some_and(|kind| !workload.mix.contains_key(kind));
    let has_no_mix = workload.mix.is_empty() || scenario.has_plain_workload();
    if has_no_mix && (is_free && !is_plain || lacks_kind && (is_free || is_open)) {
        let usual = point.ready.probing_operations().into_iter();
        changes.insert(MIX.to_owned(), usual.chain(file.operation.as_deref()).map(|kind| (kind, 1)).collect());
    }
    if !is_free {
        return;
    }

    if workload.once && !scenario.states("workload.once") {
        changes.insert("workload.once".to_owned(), json!(false));
    }

    // With more clients, batches, conflicts and repeated entries would decide the count.
    let needs_several = workload.bound > 1 || workload.zones.len() > 1;
    if file.metric == (Metric::Messages {}) && !scenario.states(CLIENTS) && !needs_several {
        changes.insert(CLIENTS.to_owned(), json!(1));
    }
}

/// Returns whether an open load replaces the clients, although the experiment names no rate.
fn needs_open_load(file: &ExperimentFile) -> bool {
    // Any other figure is true of the clients that got it, but their availability would depend on their number.
    if file.metric.has_deadline() {
        return true;
    }

    // A law or a control is about the clients that its author has chosen.
    let is_as_written = file.tests_theory() || OF_CLIENTS.iter().any(|path| varies(file, path));
    !is_as_written && file.metric.is_about_waiting()
}

fn usual_warm_up(point: &Point, gets_rate: bool) -> Nanos {
    let scenario = &point.ready.scenario().file;
    let workload = &scenario.workload;

    // A workload with few operations may be over within the warm-up.
    let usual = scenario.usual_warm_up();
    let needed = u64::from(workload.clients).saturating_mul(usual.0 / QUICK_OPERATION.0);
    let is_replaced = workload.rate.is_some() || gets_rate && point.ready.takes_open_load();
    let is_limited = workload.script.is_some() || workload.operations <= needed;
    workload.warm_up.unwrap_or(if is_limited && !is_replaced { Nanos::ZERO } else { usual })
}

/// Returns whether an axis or a series sets this path.
fn varies(file: &ExperimentFile, path: &str) -> bool {
    let mut paths: Vec<&String> = file.series.iter().flat_map(|series| series.set.keys()).collect();
    for axis in file.x.iter().chain(&file.y) {
        paths.extend(&axis.path);
        for point in &axis.points {
            paths.extend(point.set.keys().chain(point.only.values().flat_map(Map::keys)));
        }
    }
    paths.into_iter().any(|other| full_path(other) == path)
}

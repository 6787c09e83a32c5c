//! The two readings of a loss. Links can lose whole messages, or the packets of TCP, and a protocol that copes with the
//! first may stop under the second. A scenario that does not say which it means is measured with both.

use crate::file::{ChartKind, ExperimentFile, Series};
use crate::load::Point;
use serde_json::json;
use splitbrain_engine::faults::declared::Kind;
use splitbrain_engine::overrides::Draw;
use splitbrain_scenario::{Prepared, full_path, with_usual_keys};

pub(crate) const TRANSPORT: &str = "network.transport";

/// Returns whether a scenario leaves the transport open, and can run with either.
pub(crate) fn leaves_transport_open(ready: &Prepared) -> bool {
    let (scenario, file) = (ready.scenario(), &ready.scenario().file);
    let is_named = !with_usual_keys(scenario.document())["network"]["transport"].is_null();

    // These decide the fate of single messages.
    let needs_messages = file.faults.iter().any(|fault| matches!(fault.kind, Kind::Walk(_)))
        || file.run.draws.iter().any(|draw| matches!(draw, Draw::Message { .. }));
    !is_named && !needs_messages && !file.has_tcp(ready.kind()) && file.schedule.is_none()
}

pub(crate) fn over_tcp(name: &str) -> String {
    format!("{name} over TCP")
}

pub(crate) fn without_tcp(name: &str) -> String {
    format!("{name} without TCP")
}

/// Splits each series whose loss has two readings. Returns whether there is any.
pub(crate) fn split_series(file: &mut ExperimentFile, points: &[Point]) -> bool {
    // A law is about the scenario that its author has written, and a timeline shows the run of `run`.
    let has_laws = file.tests_theory() || !file.laws.is_empty();
    if has_laws || file.has_one_reading || file.chart == ChartKind::Timeline {
        return false;
    }

    let written = std::mem::take(&mut file.series);
    for (place, series) in written.iter().enumerate() {
        let own = || points.iter().filter(|point| point.series == place).map(|point| &*point.ready);
        let is_named = series.set.keys().any(|path| full_path(path) == TRANSPORT);
        if is_named || !own().all(leaves_transport_open) || !own().any(Prepared::can_lose_messages) {
            file.series.push(series.clone());
            continue;
        }
        add_reading(file, series, over_tcp(&series.name), "tcp");
        add_reading(file, series, without_tcp(&series.name), "messages");
        for position in file.x.iter_mut().chain(&mut file.y).flat_map(|axis| &mut axis.points) {
            position.only.remove(&series.name);
        }
    }
    file.series.len() > written.len()
}

fn add_reading(file: &mut ExperimentFile, written: &Series, name: String, transport: &str) {
    for position in file.x.iter_mut().chain(&mut file.y).flat_map(|axis| &mut axis.points) {
        if let Some(changes) = position.only.get(&written.name).cloned() {
            position.only.insert(name.clone(), changes);
        }
    }

    let mut series = Series { name, ..written.clone() };
    series.set.insert(TRANSPORT.to_owned(), json!(transport));
    file.series.push(series);
}

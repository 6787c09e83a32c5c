//! Each incident begins with a new cluster. That is only right if the incident before it has left no damage.

use crate::cluster::{Run, Stop, Timeline, nanos};
use crate::incident::Incident;
use crate::measure::Study;
use crate::process::{State, flipped};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::some_of;
use splitbrain_engine::faults::declared::{Crash, Target};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::ScenarioFile;
use splitbrain_scenario::failures::PartKind;

/// The samples of each stratum that get further runs, if their own do not show whether the cluster has recovered.
const SAMPLES_PROBED: usize = 8;
/// The share of the requests that may fail in addition to those of a new cluster. It allows for chance.
const TOLERANCE: f64 = 0.2;
/// A probe that fails is repeated with this many settling times, because a slow election is no damage.
const PATIENCE: f64 = 8.0;

/// The state of a cluster after all repairs.
#[derive(Clone)]
pub enum Recovery {
    /// Every client is served, and every node has caught up.
    Settled,
    /// It does not settle, for this reason.
    Stalled(String),
    /// The checks of the protocol have ended early, as they do if a node forgets its votes.
    Unknown,
    /// Its data is gone, so an operator must build it anew.
    Rebuilt,
}

impl Recovery {
    pub fn of(ending: &Ending) -> Recovery {
        match ending {
            Ending::Completed => Recovery::Settled,
            Ending::Stalled(reasons) => Recovery::Stalled(reasons.first().map(ToString::to_string).unwrap_or_default()),
            Ending::Violated(_) | Ending::Undecided(_) | Ending::Unplayable(_) => Recovery::Unknown,
        }
    }
}

/// Returns whether a lost disk meets other failures, and the rest of the cluster cannot restore it.
pub fn ends_in_rebuild(study: &Study, timeline: &Timeline, run: &Run) -> bool {
    let mut state = State::new();
    let is_too_much = |state: &State| {
        let has_disk = state.iter().any(|part| study.cluster.is_disk(*part));
        has_disk && state.len() > 1 && (study.textbook.lacks_quorum(state) || study.can_lose_all_copies(state))
    };
    let exceeds_tolerance = timeline.changes.iter().any(|change| {
        state = flipped(&state, change.part);
        is_too_much(&state)
    });

    // Each failure has a repair, so a single failure makes two changes.
    let loses_disk = timeline.changes.iter().any(|change| study.cluster.is_disk(change.part));
    exceeds_tolerance || loses_disk && timeline.changes.len() > 2 && run.loses == Some(true)
}

/// Stops the estimate unless an incident of the sample with this number ends fully recovered.
pub fn check(study: &Study, incident: &Incident, number: usize) -> Result<(), Stop> {
    let cluster = study.cluster;
    let (damage, file) = match &incident.recovery {
        Recovery::Stalled(reason) => (reason.clone(), cluster.file(&incident.timeline)),
        Recovery::Unknown if number < SAMPLES_PROBED => match damage_for_clients(study, &incident.timeline)? {
            Some(found) => found,
            None => return Ok(()),
        },
        Recovery::Unknown | Recovery::Settled | Recovery::Rebuilt => return Ok(()),
    };

    let why = format!("no figure, because the cluster does not recover from an incident: after all repairs, {damage}");
    Err(Stop::Undecided(why, Box::new(file)))
}

/// Lets a further incident follow, and compares its cost with that in a new cluster.
fn damage_for_clients(study: &Study, incident: &Timeline) -> Result<Option<(String, ScenarioFile)>, Stop> {
    let probes = probes(study, incident);
    let worst = |timeline: &Timeline, patience: f64| {
        let mut all = Vec::new();
        for down in &probes {
            all.push(probe(study, timeline, down, patience)?);
        }
        Ok(all.into_iter().max_by(|one, other| one.failing.total_cmp(&other.failing)).expect("there is a probe"))
    };
    if worst(incident, 1.0)?.failing <= TOLERANCE {
        return Ok(None);
    }

    let used = worst(incident, PATIENCE)?;
    let new = worst(&Timeline { changes: Vec::new(), ..incident.clone() }, PATIENCE)?;
    if used.failing <= new.failing + TOLERANCE {
        return Ok(None);
    }

    let [failing, usual] = [used.failing, new.failing].map(|share| (100.0 * share).round());
    let condition = if used.down.is_empty() { String::new() } else { format!(" without {}", some_of(&used.down)) };
    Ok(Some((format!("{failing} % of the requests fail{condition}, but {usual} % in a new cluster"), used.file)))
}

/// Returns the sets of nodes to stop: as many as the quorums allow, so that the nodes with new disks are needed.
///
/// They are taken from both ends. One set then spares the leader, whose successor could repair the damage.
fn probes(study: &Study, incident: &Timeline) -> Vec<Vec<NodeId>> {
    let cluster = study.cluster;
    let is_replaced = |node| incident.changes.iter().any(|it| cluster.parts[it.part].kind == PartKind::Disk(node));
    let mut others: Vec<NodeId> = NodeId::all(cluster.members).filter(|node| !is_replaced(*node)).collect();

    let mut sets = Vec::new();
    for _ in 0..2 {
        let mut down = Vec::new();
        for node in &others {
            down.push(*node);
            if study.textbook.failing_without(&down, &[]) > 0.0 {
                down.pop();
            }
        }
        sets.push(down);
        others.reverse();
    }
    sets.dedup();
    sets
}

struct Probe {
    down: Vec<NodeId>,
    /// The share of the requests that fail once the cluster has had time to settle.
    failing: f64,
    file: ScenarioFile,
}

fn probe(study: &Study, before: &Timeline, down: &[NodeId], patience: f64) -> Result<Probe, Stop> {
    let (cluster, healthy) = (study.cluster, &study.healthy);
    let begin = before.end + patience * healthy.settling;
    let steady = begin + patience * (healthy.settling + cluster.timeout()) + cluster.deadline();
    let end = steady + patience * healthy.window;

    let mut file = cluster.file(&Timeline { end, ..before.clone() });
    if !down.is_empty() {
        let target = Target::of_nodes(down.to_vec()).expect("the nodes differ");
        file.faults.push(Crash::new().on(target).at(nanos(begin)).lasting(nanos(end - begin)));
    }

    let run = cluster.run_file(file.clone())?;
    let results = run.results().filter(|(due, _)| (steady..end).contains(due));
    let failing = results.clone().filter(|(_, fails)| *fails).count() as f64 / results.count().max(1) as f64;
    Ok(Probe { down: down.to_vec(), failing, file })
}

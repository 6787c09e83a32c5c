//! The swarms among which a hunt spreads its seeds.

use super::opening::{EXPLORE, explorer};
use serde_json::json;
use splitbrain_engine::faults::declared::Kind;
use splitbrain_registry::Entry;
use splitbrain_scenario::swarm::Swarm;
use splitbrain_scenario::{DEAD_LINK, DEAD_NODE, EPISODES, NodeKind, ScenarioError, WALK, can_avoid};

/// The names of the candidates that are no plans.
pub(super) const OWN: &str = "own faults";
const OVERRIDES_OF_PLAN: usize = 2;
const SHORT: &str = "short runs";

/// The plan that has no faults, except for the actions of servers.
pub(super) const CALM: &str = "calm";

/// A swarm with the name of its plan.
pub struct Candidate {
    /// The name of the plan, or `none` for the faults of the scenario itself.
    pub plan: String,
    /// The scenarios to draw.
    pub swarm: Swarm,
}

pub(super) fn swarms(candidates: &[Candidate]) -> Vec<&Swarm> {
    candidates.iter().map(|candidate| &candidate.swarm).collect()
}

/// Returns a scenario once with its own faults, and once with each plan. If an override chooses a plan, returns only
/// that.
pub fn candidates(entry: &Entry, own: Swarm) -> Result<Vec<Candidate>, ScenarioError> {
    let mut overrides = own.declared().overrides.clone();
    if let Some(chosen) = overrides.iter().rev().find_map(|change| change.strip_prefix("plan=")) {
        return Ok(vec![Candidate { plan: chosen.to_ascii_lowercase(), swarm: own }]);
    }

    // Plans replace the faults of the file, so a change to one of those has nothing to act on.
    let first_list = overrides.iter().position(|change| path_of(change) == "faults").unwrap_or(overrides.len());
    let is_of_one_fault = |change: &mut String| ["faults.", "faults["].iter().any(|it| path_of(change).starts_with(it));
    overrides.extract_if(..first_list, is_of_one_fault).for_each(drop);

    // This names a fault of the scenario, so it would make every plan invalid.
    if own.declared().file.expect.blocks.is_some() {
        overrides.push("expect.blocks=null".to_owned());
    }
    // Some plans need more nodes than the scenario has. The swarm of a model draws their number anyway.
    let other_sizes = if own.plain().kind().varies_config { entry.sizes } else { &[] };

    // A plan replaces the faults, but not the bugs that they plant.
    let faults = own.declared().file.faults.iter();
    let plants = json!(faults.filter(|fault| matches!(fault.kind, Kind::Plant(_))).collect::<Vec<_>>());

    let mut candidates: Vec<Candidate> = Vec::new();
    for plan in entry.plans().iter().map(|plan| plan.name).chain(added_plans(entry, own.plain().kind())) {
        // These are overrides, so that the command that repeats a run has them.
        let of_plan: [_; OVERRIDES_OF_PLAN] = [format!("faults={plants}"), format!("plan={plan}")];
        let mut scenario = own.declared().with_overrides(&[&of_plan[..], &overrides].concat())?;
        for nodes in [scenario.file.nodes].iter().chain(other_sizes) {
            scenario.file.nodes = *nodes;
            if let Ok(swarm) = own.with_scenario(scenario.clone()) {
                candidates.push(Candidate { plan: plan.to_owned(), swarm });
                break;
            }
        }
    }

    let calm = candidates.iter().find(|candidate| candidate.plan == CALM).filter(|_| own.plain().kind().has_opening);
    if let Some(mut swarm) = calm.map(|calm| calm.swarm.clone()) {
        swarm.explorer = Some(explorer(entry));
        candidates.push(Candidate { plan: EXPLORE.to_owned(), swarm });
    }

    if !own.plain().scenario().file.faults.is_empty() {
        candidates.insert(0, Candidate { plan: OWN.to_owned(), swarm: own });
    }
    Ok(candidates)
}

/// Returns the plans that a protocol need not name. One with narrow assumptions gets those that a feature asks for.
fn added_plans(entry: &Entry, kind: NodeKind) -> Vec<&'static str> {
    let features = (entry.features)();
    let is_wanted = |plan: &&str| {
        let is_asked_for = features.iter().any(|feature| feature.tested_by.contains(plan));
        !entry.not_under.contains(plan) && (can_avoid(entry.not_under) || is_asked_for)
    };

    // Real servers have episodes of their own. A sketch seldom expects to outlive a fault.
    let plans = [
        (DEAD_NODE, kind.varies_config),
        (DEAD_LINK, kind.varies_config),
        (EPISODES, !kind.has_places),
        (WALK, kind.has_walk),
    ];
    plans.into_iter().filter(|(_, suits)| *suits).map(|(plan, _)| plan).filter(is_wanted).collect()
}

fn path_of(change: &str) -> &str {
    change.split(['+', '=']).next().unwrap_or_default().trim()
}

/// Returns the overrides of the first candidate without those that [`candidates`] has added. Returns `None` for
/// candidates that a program has built itself, which have no file behind them.
pub(super) fn overrides_of_user(candidates: &[Candidate]) -> Option<&[String]> {
    let Candidate { plan, swarm } = candidates.first()?;
    let overrides = &swarm.declared().overrides;
    if plan == OWN {
        return Some(overrides);
    }
    let place = overrides.iter().position(|change| change.eq_ignore_ascii_case(&format!("plan={plan}")))?;
    if candidates.len() == 1 {
        Some(overrides)
    } else {
        overrides.get(OVERRIDES_OF_PLAN..).filter(|_| place + 1 == OVERRIDES_OF_PLAN)
    }
}

/// How a hunt for servers uses its candidates.
#[derive(Clone, Copy, Debug)]
pub struct ForServers {
    /// The index of the candidate that has only the actions. The nemesis adds its faults to it.
    pub(super) short: usize,
    /// That of the one with the faults of the scenario.
    pub(super) own: Option<usize>,
    pub(super) has_failpoints: bool,
}

impl ForServers {
    /// Adds the short runs to the candidates. Returns `None` if no servers run, or if the user has chosen a plan.
    pub fn add_to(candidates: &mut Vec<Candidate>, entry: &Entry, has_failpoints: bool) -> Option<ForServers> {
        let index_of = |name| candidates.iter().position(|candidate| candidate.plan == name);
        let calm = &candidates[index_of(CALM)?].swarm;
        if !calm.plain().kind().has_places || candidates.len() == 1 {
            return None;
        }

        let roles = ForServers { short: candidates.len(), own: index_of(OWN), has_failpoints };
        candidates.push(Candidate { plan: SHORT.to_owned(), swarm: entry.swarm(calm.declared().clone()).ok()? });
        Some(roles)
    }

    /// Returns the candidates of a hunt near a stored failure: its own scenario, and the runs that add faults to
    /// `calm`.
    pub(crate) fn around(stored: Swarm, entry: &Entry, calm: Swarm) -> Option<(Vec<Candidate>, ForServers)> {
        let calm = candidates(entry, calm).ok()?.into_iter().find(|candidate| candidate.plan == CALM)?;
        let all = vec![Candidate { plan: OWN.to_owned(), swarm: stored }, Candidate { plan: SHORT.to_owned(), ..calm }];
        Some((all, ForServers { short: 1, own: Some(0), has_failpoints: true }))
    }
}

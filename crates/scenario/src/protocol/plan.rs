//! Named plans: sets of faults that are scaled to the timeouts of a protocol.
//!
//! A plan lists its faults like a scenario, with two additions. A duration can be a multiple of T, the [base
//! timeout](splitbrain_core::node::Protocol::base_timeout) of the protocol: `"0.5T"`. And `{append}`, `{promise}`,
//! `{lead}` and `{suspect}` are placeholders for the facts with these roles in the family of the protocol
//! ([`FactRoles`]). `"plan": "swarm"` adds the faults of the plan after those that the scenario declares.
//!
//! The values follow well-known simulators and test suites: TigerBeetle's VOPR, FoundationDB's simulation (Zhou et al.
//! 2021), the tests of MIT 6.5840 and Jepsen's nemeses. Each plan names its source.

pub(crate) mod assumptions;
pub(crate) mod grammar;

use crate::protocol::erased::Configured;
use crate::text::reader::read;
use grammar::Episodes;
use serde::Deserialize;
use serde_json::Value;
use splitbrain_core::node::{Feature, Nanos, NodeId};
use splitbrain_core::spec::family::FactRoles;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::faults::declared::{Fault, Kind, Length, Shape};
use std::sync::LazyLock;

macro_rules! plans {
    ($($name:literal),* $(,)?) => { &[$(($name, include_str!(concat!("plans/", $name, ".json")))),*] };
}

/// The plans by name: first three general ones, starting with the mildest, then those with a single failure pattern.
const TEXTS: &[(&str, &str)] = plans![
    "calm",
    "default",
    "swarm",
    "leader-assassin",
    "vote-crash-vote",
    "stale-mail",
    "split-then-swap",
    "rejoin-storm",
    "lag-one",
    "holder-pause",
    "skew-one",
    "window-sweep",
    "double-failover",
    "cut-off-leaders",
    "total-failure",
    "churn",
    "rolling-restart",
    "priorities",
    "straggler",
    "slow-disk-one",
    "duplicate-everything",
    "figure-eight",
    "bridge-restarts",
    "one-link",
    "slow-network",
    "deaf-leader",
    "drift",
    "deaf-node",
    "deaf-candidate",
    "late-replies",
    "old-copies",
    "crash-loop",
    "crash-inside-steps",
    "second-failure",
    "pause-and-restart",
    "restart-storm",
    "deaf-predecessor",
    "old-against-new",
    "returning-leaders",
    "uneven-links",
    "long-bridge",
    "absent-holder",
    "slow-answers",
    "outdated-node",
    "failing-successor",
    "dead-node",
    "dead-link",
    "episodes",
    "walk",
];

/// The plan whose faults a swarm draws from a grammar.
pub const EPISODES: &str = "episodes";

/// The plan whose only fault is a walk, which a hunt guides.
pub const WALK: &str = "walk";

/// The plan in which a node stays dead. A swarm gives it clients that never pause.
pub const DEAD_NODE: &str = "dead-node";

/// The plan in which a link stays dead.
pub const DEAD_LINK: &str = "dead-link";

/// A protocol that is slow to suspect a crash can still be quick to time out on a message.
pub(crate) const QUICK_PACE: Nanos = Nanos::from_millis(150);

/// The plans that a hunt adds by rules of its own.
const ADDED: [&str; 4] = [DEAD_NODE, DEAD_LINK, EPISODES, WALK];

/// A named plan, not yet scaled to a protocol.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Plan {
    /// The name, in kebab-case.
    #[serde(skip)]
    pub name: &'static str,
    /// One sentence about what goes wrong.
    pub about: String,
    /// The paper, tool or incident that the plan is based on.
    pub source: String,
    #[serde(default)]
    optional: bool,
    faults: Vec<Value>,
}

impl Plan {
    /// Returns whether a hunt uses the plan for a protocol with these features. An optional plan must test one of them.
    /// Plans such as `episodes` are never wanted in this way, because a hunt adds them by rules of its own.
    pub fn is_wanted_by(&self, features: &[Feature]) -> bool {
        let is_named = || features.iter().any(|feature| feature.tested_by.contains(&self.name));
        !ADDED.contains(&self.name) && (!self.optional || is_named())
    }
}

/// Returns all plans.
pub fn plans() -> Vec<Plan> {
    PLANS.clone()
}

/// Every seed of a hunt needs a plan, so they are parsed only once.
static PLANS: LazyLock<Vec<Plan>> = LazyLock::new(|| {
    let parse = |(name, text): &(&'static str, &str)| {
        let plan: Plan = serde_json::from_str(text).unwrap_or_else(|error| panic!("the plan `{name}`: {error}"));
        Plan { name, ..plan }
    };
    TEXTS.iter().map(parse).collect()
});

/// Returns the faults of a plan, scaled to the protocol with this configuration. The cluster has `nodes` nodes, and
/// its fault phase lasts `run_for`. The `episodes` of a swarm replace the written faults.
///
/// # Errors
/// If the plan does not exist, or if it needs something that the family or the cluster lacks. The message says what.
pub(crate) fn faults_of(
    (name, episodes): (&str, Option<&Episodes>),
    config: &dyn Configured,
    nodes: u32,
    run_for: Nanos,
) -> Result<Vec<Fault>, String> {
    let names: Vec<&str> = PLANS.iter().map(|plan| plan.name).collect();
    let plan = PLANS.iter().find(|plan| plan.name == name).ok_or_else(|| unknown("plan", name, &names))?;
    let protocol = config.protocol();
    let usual = protocol.family.fact_roles;
    let harness = config.harness(nodes);
    let knows_leaders = harness.hides_leaders.is_none();
    let family = protocol.family.with_leaders(harness.leaders.as_ref().filter(|leaders| leaders.members.len() > 1));
    let lead = usual.lead.filter(|_| knows_leaders && (family.has_leaders || harness.design.is_none()));
    let moments = FactRoles { append: protocol.append.or(usual.append), lead, ..usual };
    // Other plans that name a leader or a follower are about leadership, but any node can die.
    let knows_leaders = knows_leaders && (family.has_leaders || name != DEAD_NODE);
    let measure = Measure { base_timeout: config.base_timeout(), moments, knows_leaders };
    let unfit = |why: String| format!("the plan `{name}` does not fit here: {why}");
    let fault = |written: &Value| {
        let written = measure.fit(written).map_err(unfit)?;
        let fault: Fault = read(&written).map_err(|error| unfit(error.to_string()))?;
        fault.check_in(&family, nodes, run_for).map_err(|(key, why)| unfit(format!("{key}: {why}")))?;
        if fault.timing.length == Some(Length::Forever) && fault.shape().is_some() {
            check_dead_link(&fault, config, nodes).map_err(unfit)?;
        }
        Ok(fault)
    };
    let wanted = |written: &&Value| {
        (config.survives_crashes() || written.get("crash").is_none())
            && (!harness.abilities.trusts_clocks || written.get("clock").is_none())
    };
    let allowed = |written: &Value| {
        let mut fault = wanted(&written).then(|| fault(written))?;
        if let Ok(Fault { kind: Kind::Walk(walk), .. }) = &mut fault {
            let assumes = harness.assumptions();
            let allows = |plans| episodes.is_none_or(|episodes| episodes.allow(plans));
            walk.in_time = assumes.timing || protocol.safe_only_in_time || !allows(&["slow-network"]);
            if !walk.in_time && episodes.is_some_and(Episodes::has_quick_walk) {
                walk.pace = walk.pace.min(QUICK_PACE);
            }
            walk.no_loss = assumes.no_loss;
            walk.no_duplicates = assumes.no_duplicates || !allows(grammar::OLD_COPIES);
            walk.no_crashes = !config.survives_crashes();
        }
        fault.map(|fault| crate::protocol::plan::assumptions::within(fault, harness.design.as_ref())).transpose()
    };
    let facts: Vec<&str> = match &harness.design {
        Some(design) => design.facts.iter().map(String::as_str).collect(),
        None => family.facts.iter().map(|fact| fact.name).collect(),
    };
    let faults: Vec<Result<Fault, String>> = match episodes.filter(|_| name == EPISODES) {
        Some(episodes) => episodes.draw(&facts, nodes, &|drawn| allowed(drawn)?.ok().map(Ok)),
        None => plan.faults.iter().filter_map(allowed).collect(),
    };
    if faults.is_empty() && !plan.faults.is_empty() {
        let only = match (&harness.design, config.survives_crashes()) {
            (Some(_), _) => return Err(unfit("the protocol assumes that none of its faults occurs".to_owned())),
            (None, true) => "faults of clocks",
            (None, false) => "crashes",
        };
        return Err(unfit(format!("it has only {only}, and the configuration rules them out")));
    }
    let skips = protocol.kind().skips_unfit_faults && faults.iter().any(Result::is_ok);
    // Even without failures, an administrator goes on working.
    let fits = |written: &&Value| !plan.faults.is_empty() || written.get("action").is_some();
    let of_scenario = harness.abilities.planned_faults.iter().filter(fits).map(fault).filter(Result::is_ok);
    faults.into_iter().filter(|fault| fault.is_ok() || !skips).chain(of_scenario).collect()
}

/// Checks that a cluster can do without either end of a link that stays dead.
fn check_dead_link(fault: &Fault, config: &dyn Configured, nodes: u32) -> Result<(), String> {
    if config.harness(nodes).administrator.is_some() {
        return Err("the members may become just the two ends of the dead link".to_owned());
    }
    // Clients would write to both nodes, and neither could ever learn of the other's writes.
    if nodes < 3 {
        return Err("the dead link would be the only path between the nodes".to_owned());
    }
    let needs = config.needs(nodes);
    let is_needed = |end: &&NodeId| needs.iter().any(|need| need.missing(|node| node != **end) > 0);
    let ends = match fault.shape() {
        Some(Shape::Groups(groups)) => groups.concat(),
        Some(_) | None => Vec::new(),
    };
    ends.iter().find(is_needed).map_or(Ok(()), |end| Err(format!("the cluster needs {end} with all its links")))
}

/// The values that replace the placeholders of a plan.
struct Measure {
    /// The duration T.
    base_timeout: Nanos,
    moments: FactRoles,
    knows_leaders: bool,
}

impl Measure {
    /// Returns a copy of `written` in which T and the placeholders for facts are replaced.
    fn fit(&self, written: &Value) -> Result<Value, String> {
        Ok(match written {
            Value::String(text) => Value::String(self.fit_text(text)?),
            Value::Array(items) => Value::Array(items.iter().map(|item| self.fit(item)).collect::<Result<_, _>>()?),
            Value::Object(map) => {
                let fitted = map.iter().map(|(key, value)| Ok((key.clone(), self.fit(value)?)));
                Value::Object(fitted.collect::<Result<_, String>>()?)
            }
            Value::Null | Value::Bool(_) | Value::Number(_) => written.clone(),
        })
    }

    fn fit_text(&self, text: &str) -> Result<String, String> {
        if let Some(multiple) = text.strip_suffix('T')
            && let Some(nanos) = times(multiple, self.base_timeout)
        {
            return Ok(nanos);
        }
        if !self.knows_leaders && matches!(text, "leader" | "follower") {
            return Ok("random".to_owned());
        }
        if !text.contains('{') {
            return Ok(text.to_owned());
        }
        let FactRoles { append, promise, lead, suspect } = self.moments;
        for (word, fact) in [("append", append), ("promise", promise), ("lead", lead), ("suspect", suspect)] {
            let place = format!("{{{word}}}");
            if text.contains(&place) {
                let fact = fact.ok_or_else(|| format!("this family has no fact that is a `{word}`"))?;
                return Ok(text.replace(&place, fact));
            }
        }
        Ok(text.to_owned())
    }
}

/// Multiplies a duration by a decimal number such as `-0.5`, and returns it as text. Returns `None` if `multiple` is
/// not a decimal number.
fn times(multiple: &str, base_timeout: Nanos) -> Option<String> {
    let (sign, digits) = multiple.strip_prefix('-').map_or(("", multiple), |digits| ("-", digits));
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let number: u128 = format!("{whole}{fraction}").parse().ok()?;
    let scale = 10u128.checked_pow(u32::try_from(fraction.len()).ok()?)?;
    let nanos = u128::from(base_timeout.0).checked_mul(number)? / scale;
    Some(format!("{sign}{nanos}ns"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_multiplied_by_decimal_numbers() {
        for (multiple, found) in [("0.5", "75ns"), ("-10", "-1500ns"), ("0.033", "4ns"), ("0", "0ns")] {
            assert_eq!(times(multiple, Nanos(150)).as_deref(), Some(found));
        }
        for bad in ["", "x", "1.5.", "--1", "1e3"] {
            assert_eq!(times(bad, Nanos(150)), None, "{bad}");
        }
    }
}

//! Runs a protocol under each sabotage, and demands that the checks notice it.

use super::saboteur::{Sabotage, Saboteur, Vocabulary};
use serde_json::json;
use splitbrain::node::Protocol;
use splitbrain::registry::{Entry, entry};
use splitbrain::scenario::Scenario;
use splitbrain::spec::family::FamilySpec;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_scenario::swarm::Swarm;
use splitbrain_scenario::{Prepared, RunOptions};

/// The sabotages of results. Each must be noticed with every feature of a protocol.
const OF_RESULTS: [Sabotage; 6] = [
    Sabotage::DropWrite,
    Sabotage::RefuseWrite,
    Sabotage::ReadNothing,
    Sabotage::FirstValue,
    Sabotage::OtherAnswer,
    Sabotage::ExecuteTwice,
];

/// The maximum number of runs until a sabotage is noticed.
const RUNS: usize = 60;

/// The same for slowness, which shows only after the right faults: as many as in a default hunt.
const RUNS_FOR_SLOWNESS: usize = 1_000;

/// The maximum number of variants to draw in search of those with a feature.
const DRAWS: u64 = 2_000;

/// A sabotage that a protocol need not notice.
pub struct Exemption {
    pub sabotage: Sabotage,
    /// The guarantee that the protocol does not give.
    pub because: &'static str,
}

/// A protocol inside a saboteur.
pub struct Victim {
    pub entry: Entry,
    exemptions: Vec<Exemption>,
    /// Whether requests share their effect, so that only that of a single client can contradict a refusal.
    shares_effects: bool,
}

impl Victim {
    pub fn of<N: Protocol<Family: FamilySpec>, V: Vocabulary<N::Family>>(name: &'static str) -> Self {
        Victim { entry: entry::<Saboteur<N, V>>(name), exemptions: Vec::new(), shares_effects: false }
    }

    pub fn with_shared_effects(self) -> Self {
        Victim { shares_effects: true, ..self }
    }

    /// Exempts the protocol from a sabotage, `because` the protocol does not give some guarantee.
    pub fn exempt(mut self, sabotage: Sabotage, because: &'static str) -> Self {
        self.exemptions.push(Exemption { sabotage, because });
        self
    }

    /// Describes each sabotage that no check notices. With `--nocapture`, prints what has noticed the others.
    pub fn unnoticed(&self) -> Vec<String> {
        let mut cases = vec![(Sabotage::TenTimesSlower, None)];
        for sabotage in OF_RESULTS {
            cases.push((sabotage, None));
            cases.extend((self.entry.features)().iter().map(|feature| (sabotage, Some(feature.name))));
        }

        let mut unnoticed = Vec::new();
        for (sabotage, feature) in cases {
            let case = format!("{} with {}: {sabotage:?}", self.entry.name, feature.unwrap_or("any feature"));
            if let Some(exemption) = self.exemptions.iter().find(|exemption| exemption.sabotage == sabotage) {
                println!("{case}: exempt, because {}", exemption.because);
                continue;
            }

            match self.notices(sabotage, feature) {
                Ok(check) => println!("{case}: {check}"),
                Err(why) => unnoticed.push(format!("{case}: {why}")),
            }
        }
        unnoticed
    }

    /// Returns the check that notices a sabotage in some variant with the feature.
    fn notices(&self, sabotage: Sabotage, feature: Option<&str>) -> Result<String, String> {
        let swarms = self.swarms(sabotage, feature);
        let variants = (0..DRAWS).zip(swarms.iter().cycle()).map(|(seed, swarm)| (seed, swarm.draw(seed)));
        let has_feature = |variant: &Prepared| {
            feature
                .is_none_or(|feature| variant.scenario().drawn.as_ref().is_some_and(|drawn| drawn.contains(&feature)))
        };

        let runs = if sabotage == Sabotage::TenTimesSlower { RUNS_FOR_SLOWNESS } else { RUNS };
        let mut acted = 0;
        for (seed, variant) in variants.filter(|(_, variant)| has_feature(&**variant)).take(runs) {
            let summary = variant.run(seed, RunOptions::default()).summary;
            let has_acted = summary.bugs.iter().any(|bug| bug.acted > 0);
            acted += u64::from(has_acted);

            match summary.ending {
                Ending::Violated(_) | Ending::Stalled(_) if !has_acted => {
                    return Err(format!("seed {seed} fails before the sabotage acts: {:?}", summary.ending));
                }
                // A panic or a stall is luck: it does not show that any result was judged.
                Ending::Violated(violation) if violation.invariant != "no-panic" => {
                    return Ok(format!("{} (seed {seed})", violation.invariant));
                }
                Ending::Stalled(_) if sabotage == Sabotage::TenTimesSlower => {
                    return Ok(format!("stalls (seed {seed})"));
                }
                _ => {}
            }
        }
        Err(format!("unnoticed, although it acted in {acted} runs"))
    }

    /// Returns swarms whose plans permit the feature. Sabotage of results needs no faults, and recovery needs them.
    fn swarms(&self, sabotage: Sabotage, feature: Option<&str>) -> Vec<Swarm> {
        let feature = (self.entry.features)().into_iter().find(|known| Some(known.name) == feature);
        let fits = |plan: &&str| {
            !self.entry.not_under.contains(plan) && feature.as_ref().is_none_or(|feature| feature.fits(Some(plan)))
        };
        let preferred =
            if sabotage == Sabotage::TenTimesSlower { ["default", "rolling-restart"] } else { ["calm", "default"] };
        let others = self
            .entry
            .plans()
            .iter()
            .map(|plan| plan.name)
            .filter(|plan| !preferred.contains(plan))
            .collect::<Vec<_>>();

        let is_alone = self.shares_effects && sabotage == Sabotage::RefuseWrite;
        let overrides = Vec::from_iter(is_alone.then(|| "workload.clients=1".to_owned()));

        let swarm = |plan: &str| {
            self.entry.sizes.iter().find_map(|nodes| {
                let config = json!({ "sabotage": sabotage });
                let text = json!({
                    "about": "sabotage", "protocol": self.entry.name, "nodes": nodes, "plan": plan, "config": config
                });
                self.entry.swarm(Scenario::parse(&text.to_string(), "sabotage.json", &overrides).unwrap()).ok()
            })
        };
        let count = if sabotage == Sabotage::TenTimesSlower { usize::MAX } else { 2 };
        let swarms: Vec<Swarm> =
            preferred.into_iter().chain(others).filter(fits).filter_map(swarm).take(count).collect();
        assert!(!swarms.is_empty(), "no plan fits {}", self.entry.name);
        swarms
    }
}

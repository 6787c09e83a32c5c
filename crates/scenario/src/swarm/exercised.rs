//! What the runs of a hunt have exercised. A check that had nothing to check, or a feature that never acted, is
//! untested however many seeds pass.

use crate::judge::interned::Name;
use crate::judge::observations::RunOptions;
use crate::prepare::prepared::Prepared;
use crate::swarm::{Swarm, merge};
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_core::node::{Feature, Nanos};
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_engine::observe::summary::Summary;
use splitbrain_engine::overrides::Redraw;

/// The maximum number of runs that are repeated without a feature, to see whether it makes a difference.
const COMPARISONS_MAX: usize = 16;

/// The checks and features of a hunt, and what its runs have shown about them.
#[derive(Clone, Debug, Default)]
pub struct Exercised {
    /// The checks that were enabled in some run, each with whether it had something to check.
    checks: Vec<(&'static str, bool)>,
    features: Vec<Tracked>,
    /// The most that the faults of a run have achieved. `None` before the first run.
    faults: Option<Struck>,
}

/// What the faults of a run have achieved, from the least to the most.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Struck {
    /// None of them has changed a delivery or a state.
    Nothing,
    /// A node should have stayed down, but all have returned.
    NotForGood,
    /// They have had an effect, or the run has none.
    #[default]
    AsPlanned,
}

impl Struck {
    fn of(faults: &[Fault], summary: &Summary) -> Self {
        let keeps_down = |fault: &Fault| matches!(&fault.kind, Kind::Crash(crash) if crash.stays_down);
        if !summary.faults.is_empty() && summary.faults.iter().all(|fault| fault.effective == 0) {
            Struck::Nothing
        } else if faults.iter().any(keeps_down) && summary.outside.is_empty() {
            Struck::NotForGood
        } else {
            Struck::AsPlanned
        }
    }

    fn is_as_planned(&self) -> bool {
        *self == Struck::AsPlanned
    }
}

/// A feature that some plan of the hunt permits.
#[derive(Clone, Debug)]
struct Tracked {
    feature: Feature,
    /// The number of runs with the feature.
    runs: u64,
    /// Its signs that none of these runs has shown.
    missing: Vec<&'static str>,
    /// For a feature without signs: the runs to compare.
    samples: Vec<Sample>,
    has_acted: bool,
}

#[derive(Clone, Debug)]
struct Sample {
    plan: usize,
    seed: u64,
    /// The overrides that the hunt has added.
    further: Vec<String>,
    digest: String,
}

/// A feature that has acted in no run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IdleFeature {
    /// The name of the feature.
    pub name: &'static str,
    /// The number of runs that had it.
    pub runs: u64,
    /// The facts, checks or counters that should have shown it. Empty if the runs were the same without the feature.
    pub missing: Vec<&'static str>,
}

/// The part of a run's result that [`Exercised`] needs.
#[derive(Serialize, Deserialize)]
pub struct Signs {
    features: Vec<Name>,
    /// The enabled checks, each with whether it had something to check.
    checked: Vec<(Name, bool)>,
    /// The facts, checks and counters that have occurred.
    seen: Vec<Name>,
    /// Whether the run is that of its seed with the following overrides. Earlier releases had runs that were not.
    is_plain: bool,
    /// The value of `workload.quiet`, which a hunt can add to that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    quiet: Option<Nanos>,
    /// The overrides of a guided walk.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    detour: Vec<String>,
    #[serde(default, skip_serializing_if = "Struck::is_as_planned")]
    struck: Struck,
}

impl Signs {
    /// Collects the signs that a run of a drawn scenario shows.
    pub fn of(drawn: &Prepared, summary: &Summary) -> Self {
        let scenario = drawn.scenario();
        let run = &scenario.file.run;
        let counts = summary.reached.iter().chain(&summary.checked).chain(&summary.counted);
        Signs {
            features: scenario.drawn.iter().flatten().copied().map(Name).collect(),
            checked: summary.checked.iter().map(|(name, count)| (Name(name), *count > 0)).collect(),
            seen: counts.filter(|(_, count)| *count > 0).map(|(name, _)| Name(name)).collect(),
            is_plain: true,
            detour: if run.redraw.is_empty() { Vec::new() } else { detour(&run.redraw, run.length).into() },
            quiet: scenario.file.workload.quiet,
            struck: Struck::of(&scenario.file.faults, summary),
        }
    }
}

impl Exercised {
    /// Begins to track the features of these swarms.
    pub fn new(swarms: &[&Swarm]) -> Self {
        let mut features: Vec<Tracked> = Vec::new();
        for swarm in swarms {
            for feature in swarm.features() {
                if features.iter().any(|known| known.feature.name == feature.name) {
                    continue;
                }
                let missing = swarm.signs_of(feature).to_vec();
                features.push(Tracked {
                    feature: feature.clone(),
                    runs: 0,
                    missing,
                    samples: Vec::new(),
                    has_acted: false,
                });
            }
        }
        Exercised { checks: Vec::new(), features, faults: None }
    }

    /// Removes the signs that earlier runs have shown already, which keeps the files of results small.
    pub fn keep_news(&self, signs: &mut Signs) {
        let is_known = |(Name(name), was_made): &(Name, bool)| {
            self.checks.iter().any(|(known, made)| known == name && made >= was_made)
        };
        signs.checked.retain(|check| !is_known(check));
        signs.seen.retain(|Name(sign)| self.features.iter().any(|tracked| tracked.missing.contains(sign)));
    }

    /// Adds a run: the index of its plan, its seed and its digest.
    pub fn add(&mut self, (plan, seed, digest): (usize, u64, &str), signs: &Signs) {
        self.faults = self.faults.max(Some(signs.struck));
        for (Name(name), is_made) in &signs.checked {
            match self.checks.iter_mut().find(|(known, _)| known == name) {
                Some((_, was_made)) => *was_made |= is_made,
                None => self.checks.push((name, *is_made)),
            }
        }

        for tracked in self.features.iter_mut().filter(|tracked| signs.features.contains(&Name(tracked.feature.name))) {
            tracked.runs += 1;
            if tracked.has_acted {
                continue;
            }
            if !tracked.missing.is_empty() {
                tracked.missing.retain(|sign| !signs.seen.contains(&Name(sign)));
                tracked.has_acted = tracked.missing.is_empty();
            } else if signs.is_plain && tracked.samples.len() < COMPARISONS_MAX {
                let further = signs.quiet.map(quiet_clients).into_iter().chain(signs.detour.clone()).collect();
                tracked.samples.push(Sample { plan, seed, further, digest: digest.to_owned() });
            }
        }
    }

    /// Decides about the features without signs: repeats their runs without them, until one differs.
    pub fn compare(&mut self, swarms: &[&Swarm]) {
        self.comparisons(swarms).into_iter().for_each(|compare| compare());
    }

    /// Returns the parts of [`Exercised::compare`], which can run at the same time.
    pub fn comparisons(&mut self, swarms: &[&Swarm]) -> Vec<impl FnOnce() + Send> {
        self.features.iter_mut().map(|tracked| || tracked.compare(swarms)).collect()
    }

    /// Returns whether a check had something to check in some run.
    pub fn has_checked(&self, check: &str) -> bool {
        self.checks.iter().any(|(name, was_made)| *name == check && *was_made)
    }

    /// Returns the most that the faults of a run have achieved.
    pub fn struck(&self) -> Struck {
        self.faults.unwrap_or_default()
    }

    /// Iterates over the checks that were enabled, but had nothing to check in any run.
    pub fn idle_checks(&self) -> impl Iterator<Item = &'static str> {
        self.checks.iter().filter(|(_, was_made)| !was_made).map(|(name, _)| *name)
    }

    /// Iterates over the features that have acted in no run.
    pub fn idle_features(&self) -> impl Iterator<Item = IdleFeature> {
        let idle = self.features.iter().filter(|tracked| !tracked.has_acted);
        idle.map(|tracked| IdleFeature {
            name: tracked.feature.name,
            runs: tracked.runs,
            missing: tracked.missing.clone(),
        })
    }
}

impl Tracked {
    fn compare(&mut self, swarms: &[&Swarm]) {
        let has_acted = |Sample { plan, seed, further, digest }| {
            let swarm: &Swarm = swarms[plan];
            // A variant that is invalid without the feature depends on it.
            swarm.draw_without(seed, &further, self.feature.name).is_none_or(|without| {
                let with = swarm.draw_with(seed, &further);
                with.is_some_and(|with| is_on_anyway(&self.feature, &with, &without))
                    || without.run(seed, RunOptions::default()).summary.digest != digest
            })
        };
        self.has_acted |= std::mem::take(&mut self.samples).into_iter().any(has_acted);
    }
}

/// Returns the override that lets clients go quiet with this pause.
pub fn quiet_clients(pause: Nanos) -> String {
    format!("workload.quiet={pause}")
}

/// Returns the overrides of a run that ends at `length`, and draws anew at these times.
pub fn detour(redraw: &[Redraw], length: Nanos) -> [String; 2] {
    [format!("run.for={length}"), format!("run.redraw={}", json!(redraw))]
}

/// Returns whether a variant has the settings of a feature even without it, from the scenario or as defaults. A
/// comparison then shows nothing.
fn is_on_anyway(feature: &Feature, with: &Prepared, without: &Prepared) -> bool {
    let (file, other) = (&with.scenario().file, &without.scenario().file);
    let mut rest = other.clone();
    rest.config.clone_from(&file.config);
    if with.config() != without.config() || *file != rest {
        return false;
    }

    // The two variants are also equal if an override has switched the feature off.
    let settings = feature.scenario["config"].as_object();
    settings.is_none_or(|settings| merge(&mut file.config.clone(), settings, false))
}

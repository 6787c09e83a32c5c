//! Turns the arguments of `nines` into clusters. All are checked before the first one runs.

use crate::args::NinesArgs;
use crate::shared::catalog::Catalog;
use crate::shared::output::{Failure, warn_once};
use crate::shared::{read, set_aside, vary};
use splitbrain_nines::{Cluster, CommonLoad, GivenRates};
use splitbrain_registry::find;
use splitbrain_scenario::Scenario;

/// More bars would not fit into a chart.
const LAYOUTS_MAX: usize = 24;

/// Returns each layout with its name.
pub(super) fn clusters(catalog: &Catalog, args: &NinesArgs) -> Result<Vec<(String, Cluster)>, Failure> {
    let combinations = vary::combinations(&args.vary)?;
    let count = combinations.len() * args.scenarios.len();
    if count > LAYOUTS_MAX {
        return Err(Failure::Bad(format!("found {count} layouts, expected at most {LAYOUTS_MAX}")));
    }

    let written =
        args.scenarios.iter().map(|path| read::scenario(catalog, path, &[])).collect::<Result<Vec<_>, _>>()?;
    let rate = args.load.rate.map(|rate| rate.to_string().parse()).transpose();
    let rate = rate.map_err(|why| Failure::Bad(format!("--rate: {why}")))?;
    let load = CommonLoad::of(&written, rate, args.load.deadline).map_err(Failure::Bad)?;
    let given = GivenRates { mtbf: args.mtbf.as_deref(), mttr: args.mttr.as_deref(), afr: args.afr.as_deref() };

    let mut clusters = Vec::new();
    for scenario in &written {
        for varied in &combinations {
            let overrides = load.overrides(&scenario.file, [&args.set[..], varied].concat(), given);
            let changed = scenario.with_overrides(&overrides.map_err(Failure::Bad)?)?;
            let entry = find(catalog.entries, &changed)?;
            let ready = entry.load(changed.clone())?;
            ready.try_start(catalog.progress)?;
            entry.load(ready.declared().without_faults())?.warnings().into_iter().for_each(warn_once);
            set_aside::refuse_in_measurement(catalog, &changed)?;
            say_what_is_replaced(&changed);

            clusters.push((name(scenario, &written, varied), load.cluster(entry, changed)?));
        }
    }
    Ok(clusters)
}

fn name(scenario: &Scenario, all: &[Scenario], varied: &[String]) -> String {
    let short = |scenario: &Scenario| scenario.id.rsplit('/').next().unwrap_or_default().to_owned();
    let is_unique = all.iter().filter(|other| short(other) == short(scenario)).count() == 1;
    let own = if is_unique { short(scenario) } else { scenario.origin.clone() };
    let own = (all.len() > 1 || varied.is_empty()).then_some(own);
    own.into_iter().chain(varied.iter().cloned()).collect::<Vec<_>>().join(", ")
}

fn say_what_is_replaced(scenario @ Scenario { origin, file, .. }: &Scenario) {
    const REASON: &str = "`nines` draws its incidents from `failures`";

    set_aside::warn_of_faults(scenario, REASON);
    let keys = [("`disk.budget`", file.disk.budget.is_some()), ("`seeds`", file.seeds.is_some())];
    for (key, _) in keys.iter().filter(|(_, is_given)| *is_given) {
        warn_once(format!("{origin}: {key} is set aside, because {REASON}"));
    }
}

//! Checks that each fault fits its cluster, and shows a line that does.

use super::faults::{Cluster, line_of};
use crate::protocol::ProtocolType;
use crate::{Problem, Scenario};
use splitbrain_core::node::Harness;
use splitbrain_core::spec::names::nearest;
use splitbrain_core::spec::outline::Outline;
use splitbrain_engine::faults::declared::Fault;

pub(crate) fn check_faults(
    scenario: &Scenario,
    protocol: &ProtocolType,
    harness: &Harness,
    family: &Outline,
    found: &mut Vec<Problem>,
) {
    let file = &scenario.file;
    let cluster = Cluster::of_protocol(&[], protocol, harness, file);

    for (place, fault) in file.faults.iter().enumerate() {
        let Err((key, why)) = fault.check_in(family, file.nodes - harness.helpers, file.run.length) else { continue };
        let mut problem = Problem::at(format!("faults[{place}].{key}"), why);

        if let Some(corrected) = with_nearest_fact(fault, family) {
            problem.message += &format!(" Then write `{}`", corrected.sentence());
        } else if scenario.unresolved.short_faults.contains(&place) {
            cluster.advise(&mut problem, &line_of(fault), &[]);
        }
        found.push(problem);
    }
}

/// Returns the fault with the fact that its trigger may mean, if the trigger names none.
fn with_nearest_fact(fault: &Fault, family: &Outline) -> Option<Fault> {
    let mut fault = fault.clone();
    let pattern = fault.timing.when.as_mut().or(fault.timing.whenever.as_mut())?;
    let names: Vec<&str> = family.facts.iter().map(|fact| fact.name).collect();
    pattern.fact = nearest(&pattern.fact, &names).filter(|name| *name != pattern.fact)?.to_owned();
    Some(fault)
}

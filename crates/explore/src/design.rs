//! Searches a user's own design, which says itself what the options of a built-in protocol would.

use crate::typed::{Given, explore_given};
use crate::{Explorable, Findings, Messages, Options, Search};
use splitbrain_core::node::actor::{Design, PropertyKind};

/// Returns the options with which a search checks all that a run of the design would, except for `eventually`.
pub(crate) fn options_for(design: &Design, options: &Options) -> Options {
    Options {
        histories: options.histories || design.has_store,
        crashes_in_steps: true,
        requests_arrive_once: true,
        // A design has no quorums that would say who may stay down.
        fair_restarts: options.eventually,
        ..options.clone()
    }
}

/// Searches within the assumptions of a design.
pub(crate) fn explore<N: Explorable>(
    design: &Design,
    search: &mut Search<N>,
    options: &Options,
    given: &Given<N>,
) -> Findings {
    if design.assumes.no_duplicates {
        search.messages = Messages::Bag;
    }
    let except = search.except.clone();
    let eventual: Vec<&str> = design.names(PropertyKind::Eventually).filter(|name| !is_in(&except, name)).collect();
    if !options.eventually {
        return Findings { unchecked: eventual, ..explore_given(search, options, given) };
    }

    // The properties need not hold at the same moment, so each has its own search.
    let mut last = None;
    for name in &eventual {
        let others = eventual.iter().filter(|other| *other != name).map(|other| (*other).to_owned());
        search.except = except.iter().cloned().chain(others).collect();

        let findings = explore_given(search, options, given);
        if !findings.report.complete() || findings.report.violation.is_some() || findings.undecided.is_some() {
            return findings;
        }
        let waiting = findings.waiting.max(last.map_or(0, |last: Findings| last.waiting));
        last = Some(Findings { waiting, ..findings });
    }
    last.unwrap_or_else(|| explore_given(search, options, given))
}

/// Reports the properties that must hold sometimes, but hold in no state.
pub(crate) fn unreached(design: &Design, except: &[String], findings: &Findings) -> Vec<String> {
    let is_missed = |name: &&str| !is_in(except, name) && !findings.reached.contains(name);
    let missed = design.names(PropertyKind::Sometimes).filter(is_missed);
    missed.map(|name| format!("`{name}` is true in no state within the bounds")).collect()
}

fn is_in(names: &[String], name: &str) -> bool {
    names.iter().any(|other| other == name)
}

//! Searches a user's own design, which says itself what the options of a built-in protocol would.

use crate::options::LinkOrder;
use crate::typed::{Given, explore_given};
use crate::{Explorable, Findings, Messages, Options, Search};
use splitbrain_core::design::{Design, PropertyKind, Watch};
use splitbrain_core::node::NodeId;
use splitbrain_engine::config::Order;

/// Returns the options with which a search checks all that a run of the design would, except for `eventually`. `order`
/// is that of the scenario's links, and with a `bag` no message arrives twice.
pub(crate) fn options_for(design: &Design, options: &Options, order: Order, bag: bool) -> Options {
    let assumes = design.assumes;
    let links =
        LinkOrder { may_lose: !assumes.no_loss && !options.eventually, may_repeat: !assumes.no_duplicates && !bag };
    Options {
        histories: options.histories || design.has_store,
        crashes_in_steps: true,
        requests_arrive_once: true,
        // A design has no quorums that would say who may stay down.
        fair_restarts: options.eventually,
        order: (order == Order::Fifo).then_some(links),
        ..options.clone()
    }
}

/// Searches within the assumptions of a design, once for each choice of the nodes that may crash.
pub(crate) fn explore<N: Explorable>(
    design: &Design,
    search: &mut Search<N>,
    options: &Options,
    given: &Given<N>,
) -> Findings {
    if options.order.is_some() {
        // The numbers of the messages decide which of them can arrive.
        search.messages = Messages::Set;
    } else if design.assumes.no_duplicates {
        search.messages = Messages::Bag;
    }

    let mut earlier: Option<Findings> = None;
    for spared in choices_of_spared(design, search.nodes, search.crashes) {
        let mut findings = explore_properties(design, search, &Options { spared, ..options.clone() }, given);
        findings.bounds.failure_limits.clone_from(&design.failure_limits);
        if let Some(earlier) = earlier {
            findings.reached.extend(earlier.reached);
            findings.reads_clock |= earlier.reads_clock;
            findings.waiting = findings.waiting.max(earlier.waiting);
            findings.report.distinct += earlier.report.distinct;
            findings.report.generated += earlier.report.generated;
        }
        if is_final(&findings) {
            return findings;
        }
        earlier = Some(findings);
    }
    earlier.expect("there is at least one choice")
}

/// Returns sets of nodes such that the design tolerates so many crashes of all others. Each tolerated set of crashes
/// avoids one of them.
fn choices_of_spared(design: &Design, nodes: u32, crashes: u32) -> Vec<Vec<NodeId>> {
    let mut choices = vec![Vec::new()];
    for limit in design.failure_limits.iter().filter(|limit| limit.most < crashes.min(nodes)) {
        let mut complete = Vec::new();
        // Each choice in here has the index of the first node that it may still add.
        let mut open = Vec::from_iter(choices.into_iter().map(|spared: Vec<NodeId>| (spared, 0)));
        while let Some((spared, first)) = open.pop() {
            let exposed = limit.nodes.iter().filter(|node| !spared.contains(node)).count();
            if exposed <= limit.most as usize {
                complete.push(spared);
                continue;
            }
            // No more than `most` nodes may be passed over.
            let passed = limit.nodes[..first].iter().filter(|node| !spared.contains(node)).count();
            let next = (first..limit.nodes.len()).filter(|index| !spared.contains(&limit.nodes[*index]));
            for index in next.take(limit.most as usize + 1 - passed) {
                open.push(([&spared[..], &[limit.nodes[index]]].concat(), index + 1));
            }
        }
        choices = complete;
    }
    choices
}

/// Returns whether no further search can make the result a pass.
fn is_final(findings: &Findings) -> bool {
    !findings.report.complete() || findings.report.violation.is_some() || findings.undecided.is_some()
}

fn explore_properties<N: Explorable>(
    design: &Design,
    search: &mut Search<N>,
    options: &Options,
    given: &Given<N>,
) -> Findings {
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
        search.except.clone_from(&except);
        if is_final(&findings) {
            return findings;
        }
        let waiting = findings.waiting.max(last.map_or(0, |last: Findings| last.waiting));
        last = Some(Findings { waiting, ..findings });
    }
    last.unwrap_or_else(|| explore_given(search, options, given))
}

/// Adds what the search has used of a script, and judges that if nothing else stands in the way of a pass.
pub(crate) fn review(design: &Design, nodes: u32, options: &Options, findings: &mut Findings) {
    let Some(Watch(watcher)) = &design.watch else { return };
    findings.usage = watcher.usage();
    if !options.skips_review && !is_final(findings) {
        findings.review = watcher.review(&findings.usage, nodes);
    }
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

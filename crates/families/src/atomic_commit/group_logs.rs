//! The logs of sites and coordinators that are replicated groups. Each has its own oracle of a replicated log.

use crate::atomic_commit::Part;
use crate::atomic_commit::invariants::{Findings, place};
use crate::replicated_log::{LogOracle, ReplicatedLog};
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::{Observed, Oracle};

/// The oracles of the logs that have emitted a fact.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct GroupLogs {
    nodes: u32,
    logs: SortedMap<Part, LogOracle>,
}

impl GroupLogs {
    pub fn new(nodes: u32) -> Self {
        GroupLogs { nodes, logs: SortedMap::new() }
    }

    /// Checks an event of one log.
    pub fn observe(&mut self, part: Part, seen: &Observed<ReplicatedLog>, results: &mut Findings) {
        let log = self.logs.entry(part).or_insert_with(|| LogOracle::new(self.nodes));
        check(part, log, seen, results);
    }

    /// Passes an event of a node to all logs.
    pub fn observe_in_all(&mut self, seen: &Observed<ReplicatedLog>, results: &mut Findings) {
        for (part, log) in self.logs.iter_mut() {
            check(*part, log, seen, results);
        }
    }
}

/// Makes the checks of a replicated log. They count as one, because most protocols of the family have no logs.
fn check(part: Part, log: &mut LogOracle, seen: &Observed<ReplicatedLog>, results: &mut Findings) {
    let violated = results.results.nested(ReplicatedLog::INVARIANTS, |results| log.observe(seen, results));
    let evidence = violated.map(|(place, evidence)| {
        let group = if let Part::Site(site) = part { site.to_string() } else { "the coordinator".to_owned() };
        let check = ReplicatedLog::INVARIANTS[place].name;
        evidence!(check, "the log of {group} violates {check}: {evidence}")
    });
    results.check(place::GROUP_LOGS, evidence.map_or(Ok(()), Err));
}

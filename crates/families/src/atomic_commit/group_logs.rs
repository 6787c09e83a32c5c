//! The logs of sites and coordinators that are replicated groups. Each has its own oracle of a replicated log.

use crate::atomic_commit::Part;
use crate::atomic_commit::invariants::{Findings, place};
use crate::replicated_log::{LogOracle, ReplicatedLog};
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};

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
        results.check(place::GROUP_LOGS, check(part, log, seen));
    }

    /// Passes an event of a node to all logs.
    pub fn observe_in_all(&mut self, seen: &Observed<ReplicatedLog>, results: &mut Findings) {
        for (part, log) in self.logs.iter_mut() {
            results.check(place::GROUP_LOGS, check(*part, log, seen));
        }
    }
}

/// Makes the checks of a replicated log. They count as one, because most protocols of the family have no logs.
fn check(part: Part, log: &mut LogOracle, seen: &Observed<ReplicatedLog>) -> Result<(), String> {
    let mut results = CheckResults::new(ReplicatedLog::INVARIANTS, &[]);
    log.observe(seen, &mut results);

    let Some((place, evidence)) = results.violated else { return Ok(()) };
    let group = if let Part::Site(site) = part { site.to_string() } else { "the coordinator".to_owned() };
    Err(format!("the log of {group} violates {}: {evidence}", ReplicatedLog::INVARIANTS[place].name))
}

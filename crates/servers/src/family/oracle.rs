//! The checks after every step, and the search for lost writes at the end.

use super::writes::{Call, Loss, Writes};
use super::{Fact, Servers};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::family::{Invariant, invariant};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle, read_setting};
use splitbrain_core::spec::sometimes::Sometimes;
use std::collections::{BTreeMap, BTreeSet};

pub const INVARIANTS: &[Invariant] = &[
    invariant(
        "keeps-running",
        "a server never ends by itself or floods its log; it may exit after an error of its disk",
        "Jepsen's checks for crashes",
    ),
    invariant(
        "values-intact",
        "a read returns numbers, because clients write nothing else",
        "Herlihy & Wing 1990, section 2",
    ),
    invariant(
        "writes-survive",
        "the final read of a key contains every acknowledged write that nothing can have replaced",
        "Kingsbury 2013, Jepsen: Redis",
    ),
    invariant(
        "commit-on-majority",
        "a majority of all nodes has logged an entry as `stored` before any node logs it as `committed`",
        "Ongaro & Ousterhout 2014, section 5.3",
    ),
];
const KEEPS_RUNNING: usize = 0;
const VALUES_INTACT: usize = 1;
const WRITES_SURVIVE: usize = 2;
const COMMIT_ON_MAJORITY: usize = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Checks {
    may_lose: Nanos,
    convergence: Nanos,
    /// The time of the last event, and what it was when the faults ended.
    now: Nanos,
    healed: Option<Nanos>,
    is_ready: Vec<bool>,
    power_failures: Vec<Nanos>,
    writes: Writes,
    /// The number of lost writes, once the final reads have been judged.
    lost: Option<u64>,
    stored: BTreeMap<String, BTreeSet<NodeId>>,
    /// The patterns on which faults and checks rely, and whether a log line has matched them.
    matched: BTreeMap<String, bool>,
}

impl Oracle<Servers> for Checks {
    fn new(nodes: u32) -> Self {
        Checks { is_ready: vec![false; nodes as usize], ..Checks::default() }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        (self.may_lose, self.convergence) = (read_setting(config, "may_lose"), read_setting(config, "convergence"));
        let facts: Vec<String> = read_setting(config, "facts");
        let needed = facts.into_iter().filter(|name| ["leader", "committed"].contains(&name.as_str()));
        self.matched = needed.map(|name| (name, false)).collect();
    }

    fn observe(&mut self, seen: &Observed<Servers>, results: &mut CheckResults) {
        self.now = results.time().map_or(self.now, |time| time.now);
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(id, op) => self.writes.asked(id, *op, self.now),
            Observed::Answered(node, id, outcome) => self.writes.answered(id, node, outcome, self.now),
            Observed::Crashed(node) => {
                self.is_ready[node.index()] = false;
                self.power_failures.push(self.now);
            }
            Observed::Restarted(_) | Observed::Lost(_) | Observed::Holds(..) => {}
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        let late =
            (0..).zip(survivors.iter().zip(&self.is_ready)).find(|(_, (survives, is_ready))| **survives && !**is_ready);
        late.map_or(Ok(()), |(node, _)| Err(format!("{} is not ready", NodeId::new(node))))
    }

    fn begin_bound(&mut self) {
        self.healed.get_or_insert(self.now);
    }

    fn at_end(&mut self, _: &[bool], results: &mut CheckResults) {
        let losses = self.writes.losses(self.healed.unwrap_or(self.now) + self.convergence);
        self.lost = (!losses.is_empty()).then(|| losses.iter().map(|loss| loss.lost.len() as u64).sum());

        let is_excused = |write: &Call| {
            let window = write.done_at()..write.done_at() + self.may_lose;
            self.power_failures.iter().any(|failure| window.contains(failure))
        };
        for Loss { read, lost } in &losses {
            let write = lost.iter().find(|write| !is_excused(write));
            results.check(WRITES_SURVIVE, write.map_or(Ok(()), |write| Err(self.evidence(write, read))));
        }
    }

    fn sometimes(&self) -> Sometimes {
        let mut sometimes = Sometimes::default();
        for (name, has_matched) in &self.matched {
            sometimes.note(&format!("a log line matches facts.{name}"), *has_matched);
        }
        sometimes
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        self.lost.map(|lost| ("acknowledged writes lost", lost)).into_iter().collect()
    }
}

impl Checks {
    fn fact(&mut self, node: NodeId, fact: &Fact, results: &mut CheckResults) {
        match fact {
            Fact::Ready => self.is_ready[node.index()] = true,
            Fact::Killed => self.is_ready[node.index()] = false,
            Fact::Ended { how, is_allowed } => {
                self.is_ready[node.index()] = false;
                results.require(KEEPS_RUNNING, *is_allowed, || format!("{node} {how}"));
            }
            Fact::Acknowledged { .. } => {
                [KEEPS_RUNNING, VALUES_INTACT].into_iter().for_each(|check| results.met(check, 1))
            }
            Fact::Garbled { how } => results.check(VALUES_INTACT, Err(format!("{node} {how}"))),
            Fact::Undecided { why } => results.give_up(format!("{node} {why}")),

            Fact::Stored { entry } => _ = self.stored.entry(entry.clone()).or_default().insert(node),
            Fact::Committed { entry } => {
                self.matched.insert("committed".to_owned(), true);
                let holders: Vec<String> =
                    self.stored.get(entry).into_iter().flatten().map(NodeId::to_string).collect();
                let (count, nodes) = (holders.len(), self.is_ready.len());
                results.require(COMMIT_ON_MAJORITY, count * 2 > nodes, || {
                    format!(
                        "{node} commits without a majority: {count} of {nodes} nodes have {entry} ({})",
                        holders.join(", ")
                    )
                });
            }
            Fact::Elected { .. } => _ = self.matched.insert("leader".to_owned(), true),
            Fact::Deposed | Fact::Logged { .. } => {}
        }
    }

    fn evidence(&self, write: &Call, read: &Call) -> String {
        let describe = |call: &Call| {
            let node = call.done.as_ref().map_or(String::new(), |(_, node, _)| node.to_string());
            format!("{} {} ({node}, {})", call.id, call.op, call.done_at().rounded())
        };
        let (write, read, all) = (describe(write), describe(read), self.lost.unwrap_or(0));
        format!(
            "an acknowledged write is lost: {write} is missing from the final read {read}; the run loses {all} in all"
        )
    }
}

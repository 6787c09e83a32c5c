//! The checks after every step, and the search for lost writes at the end.

use super::store::Store;
use super::substance::Substance;
use super::writes::{Call, Writes};
use super::{Fact, Reply, Servers, Settings, operations};
use serde_json::Value;
use splitbrain_core::node::{Nanos, NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::programs::machines::NOT_READY;
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::family::{Invariant, invariant};
use splitbrain_core::spec::history_check::Failure;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_families::store::linearizable::linearizable_check;

pub const INVARIANTS: &[Invariant] = &[
    invariant(
        "keeps-running",
        "a server never ends by itself or floods its log; it may exit after an error of its disk",
        "Jepsen's checks for crashes",
    ),
    invariant(
        "values-intact",
        "a read returns only numbers that clients have written",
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
    invariant(
        "assertions",
        "no assertion of a program fails, and no driver reports a violation; each has its own name",
        "the SDKs of Antithesis",
    ),
];
const KEEPS_RUNNING: usize = 0;
const VALUES_INTACT: usize = 1;
const WRITES_SURVIVE: usize = 2;
const COMMIT_ON_MAJORITY: usize = 3;
const ASSERTIONS: usize = 4;

/// Searches give these names to other results than violations.
const RESERVED: [&str; 2] = ["stalled", "determinism"];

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
    /// The times at which a server has become ready.
    starts: Vec<Nanos>,
    /// The number of lost writes, once the final reads have been judged.
    lost: Option<u64>,
    stored: SortedMap<String, SortedSet<NodeId>>,
    /// The number of machines of clients.
    clients: usize,
    damaged: SortedSet<NodeId>,
    /// The open requests.
    open: SortedMap<RequestId, operations::Call>,
    substance: Substance,
    /// How often each excuse was needed.
    excuses: SortedMap<&'static str, u64>,
    /// They must match as soon as any server has been ready. One that never starts says nothing about them.
    needed_patterns: Vec<String>,
    sometimes: Sometimes,
}

impl Oracle<Servers> for Checks {
    fn new(nodes: u32) -> Self {
        Checks { is_ready: vec![false; nodes as usize], ..Checks::default() }
    }

    fn configured(&mut self, config: &Value) {
        let Settings { may_lose, convergence, facts, clients, .. } = Settings::read(config);
        (self.may_lose, self.convergence, self.clients) = (may_lose, convergence, clients.len());
        self.needed_patterns =
            facts.into_iter().filter(|name| ["leader", "committed"].contains(&name.as_str())).collect();
    }

    fn observe(&mut self, seen: &Observed<Servers>, results: &mut CheckResults) {
        self.now = results.time().map_or(self.now, |time| time.now);
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(id, op) => {
                if let operations::Call::Store(op) = op.call {
                    self.writes.asked(id, op, self.now);
                }
                self.open.insert(id, op.call.clone());
            }
            Observed::Answered(node, id, outcome) => self.answered(node, id, outcome),
            Observed::Crashed(node) => {
                self.is_ready[node.index()] = false;
                self.power_failures.push(self.now);
            }
            Observed::Restarted(_) | Observed::Lost(_) | Observed::Holds(..) => {}
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        // A server may refuse to start with a damaged file.
        let is_late =
            |node: &NodeId| survivors[node.index()] && !self.is_ready[node.index()] && !self.damaged.contains(node);
        NodeId::all(survivors.len() as u32)
            .find(is_late)
            .map_or(Ok(()), |node| Err(evidence!(NOT_READY, "{node} is not ready")))
    }

    fn begin_bound(&mut self) {
        self.healed.get_or_insert(self.now);
    }

    fn at_end(&mut self, _: &[bool], results: &mut CheckResults) {
        let losses = self.writes.losses(self.healed.unwrap_or(self.now) + self.convergence);

        // Where it counts, `linearizable` reports the other cases, with better evidence.
        let stands_alone = results.is_excepted("linearizable") || self.may_lose > Nanos::ZERO;

        // No replica of such a store may lag, so a loss counts even if a later write has covered it.
        let restarts = self.starts.iter().skip(self.is_ready.len() - self.clients).filter(|_| !stands_alone);
        let covered = restarts.flat_map(|at| self.writes.losses_at(*at)).flat_map(|it| self.writes.gone_for_good(it));
        let lost = losses.iter().flat_map(|loss| loss.lost.iter().copied()).chain(covered);
        let lost = SortedSet::from_iter(lost.map(|write| write.id)).len() as u64;
        self.lost = (!losses.is_empty() || lost > 0).then_some(lost);

        let is_excused = |write: &Call| {
            let window = write.done_at()..write.done_at() + self.may_lose;
            self.power_failures.iter().any(|failure| window.contains(failure))
        };
        let excused = losses.iter().flat_map(|loss| &loss.lost).filter(|write| is_excused(write)).count() as u64;

        if let Some((read, element)) = self.writes.invented().filter(|_| stands_alone) {
            let (id, op) = (read.id, read.op);
            results.check(
                VALUES_INTACT,
                Err(evidence!("invented", "{id} {op} returns {element}, which no client has written there")),
            );
        }

        // In a cluster, such a read may only have met a replica that lags.
        let is_single = self.is_ready.len() - self.clients == 1 && self.may_lose > Nanos::ZERO;
        let earlier = self.starts.iter().skip(1).filter(|_| is_single).flat_map(|start| self.writes.losses_at(*start));
        for loss in losses.into_iter().chain(earlier) {
            let write = loss.lost.iter().find(|write| !is_excused(write) && (stands_alone || loss.is_last(write)));
            results.check(WRITES_SURVIVE, write.map_or(Ok(()), |write| Err(self.evidence(write, loss.read))));
        }
        self.excuses.extend((excused > 0).then_some(("lost writes excused by may_lose", excused)));

        if self.may_lose > Nanos::ZERO && !results.is_excepted("linearizable") {
            let history = self.writes.history_before_loss(&self.power_failures, self.may_lose);
            match (linearizable_check::<Store>(true).check)(&history).verdict.map_err(Failure::into_violation) {
                Ok(()) => {}
                Err(Ok((evidence, _))) => results.fail_as(VALUES_INTACT, "linearizable", evidence),
                Err(Err(why)) => results.give_up(why),
            }
        }
    }

    fn sometimes(&self) -> Sometimes {
        self.sometimes.clone()
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        self.lost.map(|lost| ("acknowledged writes lost", lost)).into_iter().chain(self.excuses.clone()).collect()
    }
}

impl Checks {
    fn excuse(&mut self, what: &'static str) {
        *self.excuses.entry(what).or_default() += 1;
    }

    /// Faults and checks rely on these patterns, so a typo must not switch them off.
    fn note_pattern(&mut self, name: &str, has_matched: bool) {
        self.sometimes.note(&format!("a log line matches facts.{name}"), has_matched);
    }

    fn answered(&mut self, node: NodeId, id: RequestId, outcome: &Outcome<Reply>) {
        if let Some(call) = self.open.remove(&id) {
            self.substance.answered(&call, outcome, &mut self.sometimes);
        }
        if matches!(outcome, Outcome::Done(Reply::Excused)) {
            self.excuse("final reads excused by a redirect or a damaged file");
        }

        let on_store = match outcome {
            Outcome::Done(Reply::Store(reply)) => Outcome::Done(reply.clone()),
            Outcome::Done(_) | Outcome::Refused(_) | Outcome::Redirect(_) => Outcome::Refused(""),
            Outcome::Unknown => Outcome::Unknown,
        };
        self.writes.answered(id, node, &on_store, self.now);
    }

    fn fact(&mut self, node: NodeId, fact: &Fact, results: &mut CheckResults) {
        match fact {
            Fact::Ready => {
                self.is_ready[node.index()] = true;
                self.starts.push(self.now);
                std::mem::take(&mut self.needed_patterns).iter().for_each(|name| self.note_pattern(name, false));
            }
            Fact::Killed | Fact::Stopping | Fact::Stopped => self.is_ready[node.index()] = false,
            Fact::Ended { how, is_allowed } => {
                self.is_ready[node.index()] = false;
                results.require(KEEPS_RUNNING, *is_allowed, || phrase!("{node} {how}"));
                if *is_allowed {
                    self.excuse("exits of servers excused by their disk");
                }
            }
            Fact::Excused { .. } => self.excuse("failed commands excused by their disk"),
            Fact::Acknowledged { .. } => {
                [KEEPS_RUNNING, VALUES_INTACT].into_iter().for_each(|check| results.met(check, 1))
            }
            Fact::Garbled { how } => results.check(VALUES_INTACT, Err(phrase!("{node} {how}"))),
            Fact::Undecided { why } => results.give_up(format!("{node} {why}")),

            Fact::Stored { entry } => _ = self.stored.entry(entry.clone()).or_default().insert(node),
            Fact::Committed { entry } => {
                self.note_pattern("committed", true);
                let holders: Vec<String> =
                    self.stored.get(entry).into_iter().flatten().map(NodeId::to_string).collect();
                let (count, nodes) = (holders.len(), self.is_ready.len() - self.clients);
                results.require(COMMIT_ON_MAJORITY, count * 2 > nodes, || {
                    phrase!(
                        "{node} commits without a majority: {count} of {nodes} nodes have {entry} ({})",
                        holders.join(", ")
                    )
                });
            }
            Fact::Elected { .. } => self.note_pattern("leader", true),

            Fact::Asserted { name, kind, is_true, failure: None } => {
                self.sometimes.note_property(name, *kind, is_true.then_some(true));
                results.met(ASSERTIONS, u64::from(*is_true));
            }
            Fact::Asserted { name, kind, failure: Some(failure), .. } => {
                self.sometimes.note_property(name, *kind, Some(false));
                // The built-in check of this name is off or weaker, which must not seem to hold for the user's.
                let is_off = name == "durable-before-send" || name == "linearizable" && self.may_lose > Nanos::ZERO;
                let name =
                    if is_off || RESERVED.contains(&name.as_str()) { &format!("{name} (own check)") } else { name };
                results.fail_as(ASSERTIONS, name, format!("{node} {failure}").into());
            }

            // Faults can make an action fail, but one that never succeeds has a mistake.
            Fact::Acting { action } | Fact::Acted { action, .. } => {
                let succeeds = matches!(fact, Fact::Acted { succeeds: true, .. });
                self.sometimes.note(&format!("the action {action} succeeds"), succeeds);
            }
            Fact::Damaged { .. } => _ = self.damaged.insert(node),
            Fact::StoppedBadly { .. } => {}
            Fact::Deposed | Fact::Logged { .. } | Fact::Quiet { .. } | Fact::Started { .. } | Fact::Printed(_) => {}
        }
    }

    fn evidence(&self, write: &Call, read: &Call) -> Evidence {
        let describe = |call: &Call| {
            let node = call.done.as_ref().map_or(String::new(), |(_, node, _)| node.to_string());
            format!("{} {} ({node}, {})", call.id, call.op, call.done_at().rounded())
        };
        let is_final = read.asked >= self.healed.unwrap_or(self.now) + self.convergence;
        let (write, read, all) = (describe(write), describe(read), self.lost.unwrap_or(0));
        if !is_final {
            return phrase!("an acknowledged write is lost: {write} is missing from {read}, after a restart");
        }
        let others = if all > 1 { format!("; {all} writes are lost in all") } else { String::new() };
        phrase!("an acknowledged write is lost: {write} is missing from the final read {read}{others}")
    }
}

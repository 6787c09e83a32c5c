//! The checks of a coordinator's steps: its quorums, its substitutes and its read repair.
//!
//! A coordinator only says which nodes it has heard. The oracle knows from their disks what they must have answered.

use super::checks::Check;
use super::facts::Version;
use super::oracle::VersionOracle;
use super::rules::Rules;
use super::versions::Versions;
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{CheckResults, ensure};
use splitbrain_families::store::Key;
use splitbrain_families::store::sessions::Reply;

/// What a node should have in its memory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Coordinator {
    open: SortedMap<RequestId, Operation>,
    /// The replicas that have missed a timeout and have been silent since.
    pub suspects: SortedSet<NodeId>,
    /// The number of operations that the node has begun.
    begun: u64,
    /// The repairs that the node has sent to itself, each with `begun` at that time. Only these cannot get lost.
    pub own_repairs: Vec<(u64, Key, Version)>,
    /// The highest round of Paxos that the node has used, or has seen in a rejection.
    pub round: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Operation {
    /// Its position among the operations of the node.
    number: u64,
    key: Key,
    is_read: bool,
    replicas: Vec<NodeId>,
    /// The possible substitutes that have not been asked.
    unasked: Vec<NodeId>,
    /// The replicas for which the coordinator must ask substitutes in its current step.
    owed: Vec<NodeId>,
    /// For each node that was asked, the replica that it stands for.
    asked: SortedMap<NodeId, NodeId>,
    /// What each node had when it served the read. `None` if it has served duplicates with different results.
    served: SortedMap<NodeId, Option<Vec<Version>>>,
    heard: SortedSet<NodeId>,
    repaired: SortedSet<NodeId>,
    has_replied: bool,
    /// Whether a timeout has found no further node to ask.
    is_exhausted: bool,
}

impl Operation {
    /// Returns the number of answers that count, and the number that is needed.
    fn quorum(&self, rules: &Rules) -> (usize, usize) {
        let count = self.heard.iter().filter(|node| rules.sloppy || self.replicas.contains(node)).count();
        let needed = if self.is_read { rules.steps.map_or(0, |steps| steps.reads) } else { rules.writes };
        (count, needed)
    }

    fn silent(&self) -> Vec<NodeId> {
        let has_answer = |replica: &NodeId| self.heard.iter().any(|node| self.asked.get(node) == Some(replica));
        self.replicas.iter().copied().filter(|replica| !has_answer(replica)).collect()
    }

    /// Demands substitutes for these replicas, as far as the preference list reaches.
    fn owe(&mut self, replicas: impl IntoIterator<Item = NodeId>) {
        self.owed = replicas.into_iter().take(self.unasked.len()).collect();
    }

    fn check_nothing_owed(&self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        if let Some(replica) = self.owed.first() {
            let evidence =
                evidence!("no-substitute", "{node} asked no substitute for the silent {replica} in {request}");
            results.check(Check::SubstitutesAsked as usize, Err(evidence));
        }
    }

    /// Returns the answer of a node that the coordinator has heard, if it is certain.
    fn answer(&self, node: NodeId) -> Option<&[Version]> {
        self.served.get(&node)?.as_deref()
    }

    /// Iterates over the versions in all certain answers.
    fn versions(&self) -> impl Iterator<Item = &Version> + Clone {
        self.heard.iter().filter_map(|node| self.answer(*node)).flatten()
    }

    /// Checks that the result of a read merges the answers.
    fn check_read(&self, reply: &Reply, known: &Versions, has_siblings: bool) -> Result<(), Evidence> {
        let Reply::One(_, token) = reply else { return Ok(()) };
        let values = reply.values();

        if self.heard.iter().all(|node| self.answer(*node).is_some()) {
            for value in values {
                let is_read = self.versions().any(|version| version.value == Some(*value));
                ensure(is_read, || phrase!("none of {:?} had {value}", self.heard))?;
            }
        }

        if !has_siblings {
            let returned = token.read.dots().find_map(|dot| known.issued.get(&dot));
            let expected = Vec::from_iter(returned.and_then(|version| version.value));
            ensure(values == expected, || phrase!("its context {} stands for {expected:?}", token.read))?;

            let later = self.versions().max().filter(|latest| Some(*latest) > returned);
            return later.map_or(Ok(()), |latest| Err(phrase!("it has read {latest}")));
        }

        let may_omit = known.replaced_by(token.read.dots());
        let must_omit = known.replaced_by(self.versions().map(|version| version.dot));
        for version in self.versions() {
            ensure(token.read.contains(version.dot), || phrase!("its context lacks {version}, which it has read"))?;

            let Some(value) = version.value else { continue };
            if values.contains(&value) {
                ensure(!must_omit.contains(version.dot), || phrase!("it has read a write that replaces {version}"))?;
            } else {
                ensure(may_omit.contains(version.dot), || phrase!("it has read {version}"))?;
            }
        }
        Ok(())
    }

    /// Returns a version that the read has found, and that a replica has lacked in its answer.
    fn lacked_by(&self, replica: NodeId, known: &Versions, has_siblings: bool) -> Option<Version> {
        let own = self.answer(replica).filter(|_| self.heard.contains(&replica))?;
        if !has_siblings {
            return self.versions().max().filter(|latest| Some(*latest) > own.iter().max()).copied();
        }
        self.versions().find(|version| !own.contains(version) && known.live.contains_key(*version)).copied()
    }
}

/// Returns whether a reply has the value of a version, and its name in the context.
fn contains(reply: &Reply, version: &Version) -> bool {
    let is_named = matches!(reply, Reply::One(_, token) if token.read.contains(version.dot));
    is_named && version.value.is_none_or(|value| reply.values().contains(&value))
}

impl VersionOracle {
    pub(super) fn coordinated(
        &mut self,
        node: NodeId,
        request: RequestId,
        chosen: &[NodeId],
        results: &mut CheckResults,
    ) {
        let Some(asked) = self.requests.get(&request) else { return };
        let key = asked.key;
        let is_read = asked.op.action.reads_only();
        let is_repeated = asked.is_repeated;
        self.check_replicas(node, key, chosen, results);

        let mut replicas: Vec<NodeId> = self.rings.preference_list(node, &self.keys[&key]).collect();
        let mut unasked = replicas.split_off(self.rules.copies.min(replicas.len()));
        if is_read && !self.rules.sloppy {
            unasked.clear();
        }

        let coordinator = &mut self.coordinators[node.index()];
        coordinator.begun += 1;
        // After a change of the ring, an operation begins again.
        let has_replied = !is_repeated && coordinator.open.get(&request).is_some_and(|open| open.has_replied);
        let mut open = Operation {
            number: coordinator.begun,
            key,
            is_read,
            asked: replicas.iter().map(|replica| (*replica, *replica)).collect(),
            replicas: replicas.clone(),
            unasked,
            owed: Vec::new(),
            served: SortedMap::new(),
            heard: SortedSet::new(),
            repaired: SortedSet::new(),
            has_replied,
            is_exhausted: false,
        };
        open.owe(replicas.into_iter().filter(|replica| coordinator.suspects.contains(replica)));
        coordinator.open.insert(request, open);
    }

    pub(super) fn served(
        &mut self,
        node: NodeId,
        request: RequestId,
        coordinator: NodeId,
        key: Key,
        results: &mut CheckResults,
    ) {
        self.check_may_answer(node, node, key, results);

        let open = self.coordinators.get_mut(coordinator.index()).and_then(|other| other.open.get_mut(&request));
        let Some(open) = open.filter(|open| open.key == key) else { return };
        let held = Some(self.keys[&key].held(node));
        let answer = open.served.entry(node).or_insert_with(|| held.clone());
        if *answer != held {
            *answer = None;
        }
    }

    pub(super) fn heard(&mut self, node: NodeId, request: RequestId, from: NodeId, results: &mut CheckResults) {
        let Some(asked) = self.requests.get(&request) else { return };
        self.check_may_answer(from, node, asked.key, results);

        let coordinator = &mut self.coordinators[node.index()];
        let Some(open) = coordinator.open.get_mut(&request) else { return };
        open.check_nothing_owed(node, request, results);
        open.heard.insert(from);

        results.require(Check::SubstitutesAsked as usize, !coordinator.suspects.contains(&from), || {
            evidence!("still-suspected", "{node} still suspects {from}, although it has its answer for {request}")
        });
        if asked.is_repeated {
            // The earlier attempt may have produced this answer.
            open.served.insert(from, None);
            return;
        }

        let key = open.key;
        let is_true = match asked.versions.get(&node) {
            Some(version) => self.keys[&key].has_reached(version, from),
            None => open.served.contains_key(&from),
        };
        results.require(Check::QuorumHeard as usize, is_true, || {
            let verb = if open.is_read { "read" } else { "stored" };
            evidence!(
                "false-answer",
                "{node} counts an answer of {from} for {request}, but {from} has not {verb} {key}"
            )
        });

        // Messages to the node itself keep their order, so its earlier repairs have arrived.
        if from == node {
            for (_, key, version) in coordinator.own_repairs.extract_if(.., |(begun, ..)| *begun < open.number) {
                results.require(Check::ReadRepair as usize, self.keys[&key].has_reached(&version, node), || {
                    evidence!(
                        "repair-not-stored",
                        "{node} repaired its own copy of {key}, but has not stored {version}"
                    )
                });
            }
        }
    }

    pub(super) fn timed_out(&mut self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        let coordinator = &mut self.coordinators[node.index()];
        let Some(open) = coordinator.open.get_mut(&request) else { return };
        open.check_nothing_owed(node, request, results);

        let time = results.time().filter(|time| time.clocks_are_true);
        if let (Some(time), Some(arrived), Some(steps)) =
            (time, self.requests[&request].arrived, self.rules.timed_steps())
        {
            results.require(Check::TimersOnTime as usize, time.now >= arrived + steps.timeout, || {
                evidence!(
                    "early-timeout",
                    "{node} gave up waiting for {request} after {}",
                    (time.now - arrived).rounded()
                )
            });
        }

        // A crash can lose a reply and keep the facts after it, so a quorum is treated as a reply.
        let (count, needed) = open.quorum(&self.rules);
        let is_complete = open.is_read && (open.has_replied || count >= needed);
        let silent = open.silent();
        coordinator.suspects.extend(silent.iter().copied());
        if !is_complete {
            open.owe(silent);
        }
        open.is_exhausted = open.owed.is_empty();
    }

    pub(super) fn substituted(
        &mut self,
        node: NodeId,
        request: RequestId,
        replica: NodeId,
        substitute: NodeId,
        results: &mut CheckResults,
    ) {
        let Some(open) = self.coordinators[node.index()].open.get_mut(&request) else { return };
        let next = open.unasked.first();
        results.require(Check::SubstitutesAsked as usize, open.owed.contains(&replica), || {
            evidence!(
                "needless-substitute",
                "{node} asked {substitute} instead of {replica} for {request}, which needs no substitute now"
            )
        });
        results.require(Check::SubstitutesAsked as usize, next == Some(&substitute), || {
            evidence!(
                "wrong-substitute",
                "{node} asked {substitute} for {request}, but its preference list continues with {:?}",
                open.unasked
            )
        });

        open.owed.retain(|other| *other != replica);
        open.unasked.retain(|other| *other != substitute);
        open.asked.insert(substitute, replica);
    }

    pub(super) fn replied(
        &mut self,
        node: NodeId,
        request: RequestId,
        outcome: &Outcome<Reply>,
        results: &mut CheckResults,
    ) {
        let Some(asked) = self.requests.get(&request).filter(|_| self.rules.steps.is_some()) else { return };
        let Some(open) = self.coordinators[node.index()].open.get_mut(&request) else {
            let is_done = matches!(outcome, Outcome::Done(_));
            return results.require(Check::QuorumHeard as usize, !is_done, || {
                evidence!("replicas-not-asked", "{node} completed {request} without asking the replicas")
            });
        };

        let (count, needed) = open.quorum(&self.rules);
        let verdict = match outcome {
            _ if open.has_replied => Err(evidence!("answered-twice", "{node} answered {request} again")),
            Outcome::Done(_) if count != needed => {
                Err(evidence!("too-few-answers", "{node} completed {request} after {count} answers, expected {needed}"))
            }
            Outcome::Done(reply) if open.is_read => {
                let merges = open.check_read(reply, &self.keys[&asked.key], self.rules.has_siblings());
                merges.map_err(|why| {
                    evidence!("wrong-read", "{node} returned {:?} for {request}, but {why}", reply.values())
                })
            }
            Outcome::Done(reply) => match asked.versions.get(&node).filter(|own| !contains(reply, own)) {
                // The client's next write would not replace this one.
                Some(own) => Err(evidence!("other-version", "{node} wrote {own} for {request}, but returned {reply}")),
                None => Ok(()),
            },
            _ if count >= needed => {
                Err(evidence!("gave-up", "{node} gave up {request}, although {:?} had answered", open.heard))
            }
            Outcome::Unknown => Ok(()),
            Outcome::Refused(_) | Outcome::Redirect(_) => ensure(open.is_read, || {
                evidence!("wrong-refusal", "{node} refused {request}, although replicas may have stored it")
            }),
        };
        results.check(Check::QuorumHeard as usize, verdict);
        open.has_replied = true;
    }

    pub(super) fn repair_sent(&mut self, node: NodeId, request: RequestId, target: NodeId, results: &mut CheckResults) {
        let coordinator = &mut self.coordinators[node.index()];
        let Some(open) = coordinator.open.get_mut(&request) else { return };
        open.repaired.insert(target);

        let is_on = self.rules.steps.is_some_and(|steps| steps.read_repair);
        results.require(Check::ReadRepair as usize, is_on && open.is_read, || {
            evidence!("needless-repair", "{node} repaired {target} in {request}, which is not a read with read repair")
        });

        if target == node
            && let Some(version) = open.lacked_by(node, &self.keys[&open.key], self.rules.has_siblings())
        {
            coordinator.own_repairs.push((coordinator.begun, open.key, version));
        }
    }

    pub(super) fn closed(&mut self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        let Some(open) = self.coordinators[node.index()].open.remove(&request) else { return };
        open.check_nothing_owed(node, request, results);

        // An operation that ends early leaves silent replicas without hints and repairs.
        let silent = open.silent();
        results.require(Check::SubstitutesAsked as usize, silent.is_empty() || open.is_exhausted, || {
            evidence!("ended-early", "{node} ended {request} without waiting for {silent:?}")
        });

        if !open.is_read || self.rules.steps.is_none_or(|steps| !steps.read_repair) {
            return;
        }
        for replica in &open.replicas {
            if let Some(version) = open.lacked_by(*replica, &self.keys[&open.key], self.rules.has_siblings()) {
                results.require(Check::ReadRepair as usize, open.repaired.contains(replica), || {
                    evidence!(
                        "no-repair",
                        "{node} read {version} in {request}, but did not repair {replica}, which lacked it"
                    )
                });
            }
        }
    }
}

//! The oracle of the family: it passes each fact and answer to the checks that need it.

use crate::families::placement::answers::Answers;
use crate::families::placement::balance::balanced;
use crate::families::placement::configured::Configured;
use crate::families::placement::expected::{ExpectedOwners, Traits};
use crate::families::placement::facts::place;
use crate::families::placement::silence::{Silence, Times};
use crate::families::placement::views::Views;
use crate::families::placement::{Answer, Op, Placement, PlacementFact, Rules, Said, Standing, Status};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, ensure, read_config};
use splitbrain_core::spec::salt::salt_of;
use splitbrain_families::store::Key;
/// The reference implementation checks one of this many keys in a survey. The other checks cover all keys.
const SAMPLE: usize = 64;

/// The memory of all checks of the family.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PlacementOracle {
    views: Views,
    /// The configuration from the scenario. If it exists, the oracle ignores what nodes claim.
    configured: Option<Configured>,
    rules: Option<Rules>,
    traits: Vec<Traits>,
    /// Created for the first answer. By then, every node has stated its properties.
    expected: Option<ExpectedOwners>,
    answers: Answers,
    /// The requested operations, to check the answers.
    asked: Lookup<RequestId, Op>,
    config: serde_json::Value,
    /// `None` until a node reports a round of gossip.
    times: Option<Times>,
    silence: Silence,
}

impl Oracle<Placement> for PlacementOracle {
    fn new(nodes: u32) -> Self {
        PlacementOracle {
            views: Views::new(nodes),
            configured: None,
            rules: None,
            traits: vec![Traits { weight: 1, zone: 0 }; nodes as usize],
            expected: None,
            answers: Answers::default(),
            asked: Lookup::new(),
            config: serde_json::Value::Null,
            times: None,
            silence: Silence::new(nodes),
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.config = config.clone();
        self.configured = Configured::read(config, self.traits.len() as u32);
        if let Some(configured) = &self.configured {
            (self.rules, self.traits) = (Some(configured.rules), configured.traits.clone());
        }
    }

    fn observe(&mut self, seen: &Observed<Placement>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, *fact, results),
            Observed::Asked(request, op) => {
                self.asked.insert(request, *op);
                self.views.asked(op);
            }
            Observed::Answered(node, request, outcome) => {
                let Some(op) = self.asked.get(&request).copied() else { return };
                match outcome {
                    Outcome::Done(answer) => self.answered(node, op, answer, results),
                    // A change may also be passed on to another node, or take effect later.
                    Outcome::Unknown | Outcome::Redirect(_) if matches!(op, Op::Join(_) | Op::Leave(_)) => {}
                    Outcome::Refused(_) | Outcome::Unknown | Outcome::Redirect(_) => self.refused(node, op, results),
                }
            }
            Observed::Crashed(_) => {}
            Observed::Restarted(node) => self.silence.restarted(node, results),
            Observed::Lost(node) => self.views.lost(node),
            Observed::Holds(
                node,
                PlacementFact::Ordered { about, standing } | PlacementFact::Noted { about, standing },
            ) => self.views.holds(node, *about, *standing),
            Observed::Holds(..) => {}
        }
    }

    fn begin_bound(&mut self) {
        self.silence.rounds.end_faults();
    }

    fn at_end(&mut self, survivors: &[bool], results: &mut CheckResults) {
        if let Some(times) = self.times {
            self.silence.at_end(survivors, times, results);
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        self.views.is_quiescent(survivors)
    }

    fn is_at_rest(&self, survivors: &[bool]) -> bool {
        self.views.is_at_rest(survivors)
    }

    fn backlog(&self, survivors: &[bool]) -> Backlog {
        Backlog { missing: self.views.missing(survivors), unseen: 0 }
    }
}

impl PlacementOracle {
    fn fact(&mut self, node: NodeId, fact: PlacementFact, results: &mut CheckResults) {
        match fact {
            PlacementFact::Configured { .. } if self.configured.is_some() => {
                let Some(Configured { members, rules, .. }) = &self.configured else { return };
                self.views.begins(node, members[node.index()], rules.evicts);
            }
            PlacementFact::Configured { rules, member, weight, zone } => {
                let traits = Traits { weight, zone };
                if self.rules != Some(rules) || self.traits[node.index()] != traits {
                    (self.rules, self.expected) = (Some(rules), None);
                    self.traits[node.index()] = traits;
                }
                self.views.begins(node, member, rules.evicts);
            }
            PlacementFact::Ordered { about, standing } => {
                results.check(place::ORDERED_CHANGES, self.views.ordered(node, about, standing));
                if let Some(times) = self.times.filter(|_| standing.status == Status::Evicted) {
                    self.silence.evicted(node, about, times, results);
                }
                self.grows(node, about, standing, results);
            }
            PlacementFact::Noted { about, standing } => {
                results.check(place::ORDERED_CHANGES, self.views.heard(node, about, standing));
                self.grows(node, about, standing, results);
            }
            // The eviction that follows is checked.
            PlacementFact::Suspected { .. } => {}
            PlacementFact::Gossiped { .. } => {
                let times = *self.times.get_or_insert_with(|| read_config(&self.config));
                self.silence.gossiped(node, || self.views.members(self.views.of(node)), times, results);
            }
            PlacementFact::Heard { about } => self.silence.heard(node, about, results),
        }
    }

    fn grows(&mut self, node: NodeId, about: NodeId, standing: Standing, results: &mut CheckResults) {
        results.check(place::VIEWS_GROW, self.views.grows(node, about, standing));
        self.silence.changed(node, about, results);
    }

    /// Checks that a node has a reason to refuse an operation.
    fn refused(&self, node: NodeId, op: Op, results: &mut CheckResults) {
        let view = self.views.of(node);
        match op {
            Op::Lookup(_) | Op::Survey => results.require(place::TOTAL, !self.views.has_members(view), || {
                evidence!("no-owner-found", "{node} found no owner for `{op}`, although its view {view} has members")
            }),
            Op::Join(about) | Op::Leave(about) => {
                let is_unknown = about.index() >= self.traits.len();
                let is_last = op == Op::Leave(about) && self.views.members(view) == [about];
                results.require(place::CHANGES_ACCEPTED, is_unknown || is_last, || {
                    evidence!("wrong-refusal", "{node} refused `{op}`, which is possible in its view {view}")
                });
            }
        }
    }

    fn answered(&mut self, node: NodeId, op: Op, answer: &Answer, results: &mut CheckResults) {
        results.check(place::OWN_VIEW, self.own_view(node, op, answer));
        let members = self.views.members(&answer.view);
        let Some(rules) = self.rules else { return };
        if self.expected.is_none() {
            self.expected = Some(ExpectedOwners::new(rules, self.traits.clone(), salt_of(&self.config)));
        }
        match (op, &answer.said) {
            (Op::Lookup(key), Said::Replicas(replicas)) => {
                let total =
                    found(node, replicas, &members).map_err(|why| phrase!("{why}{}", self.positions(&members, key.0)));
                results.check(place::TOTAL, total);
                if !replicas.is_empty() && !members.is_empty() {
                    self.lookup(members, key.0, replicas, results);
                }
            }
            (Op::Survey, Said::Owners { owners, outside }) => {
                results.check(place::OWN_VIEW, self.all_outside(node, outside, &members));
                if self.repeats_survey(&members, owners, results) {
                    return;
                }
                if owners.is_empty() || members.is_empty() || owners.iter().any(Option::is_none) {
                    let key = owners.iter().position(Option::is_none).unwrap_or(0) as u32;
                    let total = all_found(node, owners, &members)
                        .map_err(|why| phrase!("{why}{}", self.positions(&members, key)));
                    return results.check(place::TOTAL, total);
                }
                results.met(place::TOTAL, 1);
                let owners: Vec<NodeId> = owners.iter().map(|owner| owner.unwrap_or_default()).collect();
                self.survey(members, &owners, results);
            }
            (Op::Join(_) | Op::Leave(_), Said::Changed) => results.met(place::CHANGES_ACCEPTED, 1),
            (Op::Lookup(_) | Op::Survey | Op::Join(_) | Op::Leave(_), said) => {
                results.check(place::OWN_VIEW, Err(evidence!("other-kind", "{node} answered `{op}` by {said:?}")));
            }
        }
    }

    /// Checks that an answer names the view on the node's disk, and that this view includes a requested change.
    fn own_view(&self, node: NodeId, op: Op, answer: &Answer) -> Result<(), Evidence> {
        let view = self.views.of(node);
        if *view != answer.view {
            return Err(evidence!(
                "other-view",
                "{node} answered `{op}` from the view {}, but its disk has {view}",
                answer.view
            ));
        }
        let evicted = |about| view.standing(about).is_some_and(|standing| standing.status == Status::Evicted);
        let member = |about| self.views.members(view).contains(&about);
        let so = match op {
            Op::Lookup(_) | Op::Survey => true,
            Op::Join(about) => member(about),
            // A node that was removed because it was silent could return on its own, so this does not complete the
            // request.
            Op::Leave(about) => !member(about) && !evicted(about),
        };
        if so {
            return Ok(());
        }
        Err(evidence!(
            "change-missing",
            "{node} confirmed `{op}` with the view {view}, which does not include that change"
        ))
    }

    /// Checks that a survey lists exactly the nodes that are not members.
    fn all_outside(&self, node: NodeId, outside: &[NodeId], members: &[NodeId]) -> Result<(), Evidence> {
        let all = NodeId::all(self.traits.len() as u32);
        let right: SortedSet<NodeId> = all.filter(|other| members.binary_search(other).is_err()).collect();
        ensure(outside.iter().copied().collect::<SortedSet<_>>() == right, || {
            evidence!("wrong-outsiders", "{node} says that {outside:?} could join, but its view lacks {right:?}")
        })
    }

    fn positions(&self, members: &[NodeId], key: u32) -> String {
        self.expected.as_ref().map(|expected| expected.positions(members, key)).unwrap_or_default()
    }

    fn lookup(&mut self, members: Vec<NodeId>, key: u32, replicas: &[NodeId], results: &mut CheckResults) {
        let PlacementOracle { expected: Some(expected), answers, .. } = self else { return };
        let distinct = distinct(expected, &members, key, replicas);
        let right = expected.replicas(&members, key);
        // If the owner is wrong or appears twice, another check reports it already.
        let like = distinct.is_ok() && replicas[0] == right[0];
        results.check(
            place::DISTINCT_REPLICAS,
            distinct.map_err(|why| phrase!("{why}{}", expected.positions(&members, key))),
        );
        results.check(place::ONE_OWNER, same_owner(expected, key, replicas[0], &members));
        if like {
            let list = || {
                evidence!(
                    "wrong-replicas",
                    "an answer names the replicas {replicas:?} for {} instead of {right:?}",
                    Key(key)
                )
            };
            results.check(place::PREFERENCE_LIST, if replicas == right { Ok(()) } else { Err(list()) });
        }
        let place = answers.place(members);
        results.check(place::ORDER_INDEPENDENT, answers.same_list(place, key, replicas));
        answers.monotone(expected.rules(), place, key, &replicas[..1], results);
    }

    /// Returns whether there has been an equal survey, and counts its checks again if so. It has passed all of them,
    /// and each later answer has been compared with it.
    fn repeats_survey(&self, members: &Vec<NodeId>, owners: &[Option<NodeId>], results: &mut CheckResults) -> bool {
        // Without a configuration, the rules may have changed since.
        let Some(Configured { rules, .. }) = &self.configured else { return false };
        let Some(place) = self.answers.place_of_survey(members, owners) else { return false };

        results.met(place::TOTAL, 1);
        results.met(place::ONE_OWNER, owners.len().div_ceil(SAMPLE) as u64);
        results.met(place::ORDER_INDEPENDENT, 1);
        results.met(place::MONOTONE, self.answers.comparisons(rules, place, owners.len()));
        results.met(place::BALANCED, 1);
        true
    }

    fn survey(&mut self, members: Vec<NodeId>, owners: &[NodeId], results: &mut CheckResults) {
        let PlacementOracle { expected: Some(expected), answers, .. } = self else { return };
        let place = answers.place(members.clone());

        let even = balanced(expected, &members, owners);
        for (key, owner) in (0..).zip(owners).step_by(SAMPLE) {
            results.check(place::ONE_OWNER, same_owner(expected, key, *owner, &members));
        }
        results.check(place::ORDER_INDEPENDENT, answers.same_survey(place, owners));
        answers.monotone(expected.rules(), place, 0, owners, results);
        results.check(place::BALANCED, even);
    }
}

fn found(node: NodeId, owners: &[NodeId], members: &[NodeId]) -> Result<(), Evidence> {
    match (owners.is_empty(), members.is_empty()) {
        (true, false) => Err(evidence!("no-owner", "{node} names no owner, although there are members: {members:?}")),
        (false, true) => Err(evidence!("no-members", "{node} names {owners:?}, although there are no members")),
        (true, true) | (false, false) => Ok(()),
    }
}

/// Checks that every key in a survey has an owner, unless there are no members.
fn all_found(node: NodeId, owners: &[Option<NodeId>], members: &[NodeId]) -> Result<(), Evidence> {
    let named: Vec<NodeId> = owners.iter().flatten().copied().collect();
    found(node, &named, members)?;
    match (0..).zip(owners).find(|(_, owner)| owner.is_none() && !members.is_empty()) {
        Some((key, _)) => Err(evidence!(
            "unowned-key",
            "{node} names no owner for {}, although there are members: {members:?}",
            Key(key)
        )),
        None => Ok(()),
    }
}

fn same_owner(expected: &mut ExpectedOwners, key: u32, said: NodeId, members: &[NodeId]) -> Result<(), Evidence> {
    let right = expected.owner(members, key);
    if said == right {
        return Ok(());
    }
    let (key, positions) = (Key(key), expected.positions(members, key));
    Err(evidence!(
        "wrong-owner",
        "an answer names {said} as the owner of {key}, but of the members {members:?}, {right} owns it{positions}"
    ))
}

/// Checks that the nodes that store a key are distinct members, and that there are enough of them in enough zones.
fn distinct(expected: &ExpectedOwners, members: &[NodeId], key: u32, replicas: &[NodeId]) -> Result<(), Evidence> {
    let zones = |nodes: &[NodeId]| nodes.iter().map(|node| expected.of(*node).zone).collect::<SortedSet<_>>().len();
    let different = replicas.iter().collect::<SortedSet<_>>().len();
    let due = members.len().min(expected.rules().replicas as usize);
    if let Some(stranger) = replicas.iter().find(|node| members.binary_search(node).is_err()) {
        return Err(evidence!(
            "wrong-replicas",
            "an answer names the replicas {replicas:?} for {}, but {stranger} is not a member",
            Key(key)
        ));
    }
    if different != replicas.len() || different != due {
        return Err(evidence!(
            "wrong-replicas",
            "an answer names the replicas {replicas:?} for {}, but there should be {due} distinct ones",
            Key(key)
        ));
    }
    let (met, due) = (zones(replicas), zones(members).min(due));
    if met == due {
        Ok(())
    } else {
        Err(evidence!("wrong-zones", "the replicas {replicas:?} of {} are in {met} zones instead of {due}", Key(key)))
    }
}

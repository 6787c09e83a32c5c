//! Validation of declared faults.

use crate::faults::declared::{Fault, Kind, Length, Shape, Spread, Target};
use splitbrain_core::node::{Chance, Nanos};
use splitbrain_core::spec::outline::Outline;

/// The maximum number of occurrences of a repeated fault in one run.
const OCCURRENCES_MAX: u64 = 1_000_000;

/// A key within the fault, and a sentence with the value found and the values allowed.
pub(super) type WrongKey = (&'static str, String);

impl Fault {
    /// The error for a fault without a time or a fact.
    pub const NO_TRIGGER: &'static str = "does not say when: it needs one of `at`, `every`, `when` and `whenever`";

    /// Checks the fault for a cluster whose faults end at `run_for`. An error has the wrong key and the reason.
    pub fn check_in(&self, family: &Outline, nodes: u32, run_for: Nanos) -> Result<(), (String, String)> {
        let at = |key: &str| format!("{}.{key}", self.kind.word());
        self.check_trigger(run_for)
            .map_err(|(key, why)| if key.is_empty() { (self.kind.word().to_owned(), why) } else { (at(key), why) })?;
        if let Some((pattern, again)) = self.timing.reacts_to() {
            let key = if again { "whenever" } else { "when" };
            pattern.check_in(family.facts, nodes).map_err(|why| (at(key), why))?;
        }
        match self.timing.by {
            None | Some(Target::All) => {}
            Some(_) if self.timing.reacts_to().is_none() => {
                return Err((at("by"), "only a fault with `when` or `whenever` has a `by`".to_owned()));
            }
            Some(by @ (Target::Node(_) | Target::Nodes(_))) => {
                self.check_target(by, family, nodes).map_err(|why| (at("by"), why))?;
            }
            Some(by) => return Err((at("by"), format!("found `{by}`, expected nodes by their names, or `all`"))),
        }
        for (target, key) in self.targets() {
            self.check_target(target, family, nodes).map_err(|why| (at(key), why))?;
        }
        if let Some(shape) = self.shape() {
            shape.check(nodes).and_then(|()| self.check_clients(shape)).map_err(|(key, why)| (at(key), why))?;
        }
        self.check_keys(run_for).map_err(|(key, why)| (at(key), why))?;
        self.check_length().map_err(|why| (at("for"), why))
    }

    fn check_trigger(&self, run_for: Nanos) -> Result<(), WrongKey> {
        let timing = &self.timing;
        let given = [
            // With `every` or `whenever`, it is only the time from which the fault repeats.
            ("at", timing.at.is_some() && timing.every.is_none() && timing.whenever.is_none()),
            ("every", timing.every.is_some()),
            ("when", timing.when.is_some()),
            ("whenever", timing.whenever.is_some()),
        ];
        let mut given = given.iter().filter(|(_, given)| *given).map(|(key, _)| *key);
        match (given.next(), given.next()) {
            (None, _) => return Err(("", Fault::NO_TRIGGER.to_owned())),
            (Some(first), Some(second)) => {
                return Err((second, format!("cannot be combined with `{first}`")));
            }
            (Some(_), None) => {}
        }
        if let Some(once) = timing.at
            && once.max >= run_for
        {
            return Err(("at", format!("{} is not before the faults end, at {run_for}: raise `duration`", once.max)));
        }
        if let Some(every) = timing.every {
            let mean = if every.min == Nanos::ZERO { every.min } else { Nanos(every.min.0.midpoint(every.max.0)) };
            check_interval(mean, run_for).map_err(|why| ("every", why))?;
        }
        if timing.spread_of_length == Spread::BetweenFailures {
            return Err(("for", "found `mtbf`, which belongs to `every`: expected `exponential`".to_owned()));
        }
        for (key, chance) in [("chance", timing.chance), ("seeds", timing.seeds)] {
            if chance == Some(Chance::NEVER) {
                return Err((key, "found 0, so the fault would never occur: expected more, up to 1".to_owned()));
            }
        }
        if timing.cooldown.is_some() && timing.whenever.is_none() {
            return Err(("cooldown", "only a fault with `whenever` has a `cooldown`".to_owned()));
        }
        if timing.after.is_some() && timing.reacts_to().is_none() {
            return Err(("after", "only a fault with `when` or `whenever` has an `after`".to_owned()));
        }
        Ok(())
    }

    fn check_clients(&self, shape: &Shape) -> Result<(), WrongKey> {
        let Some((party, key)) = shape.parties().into_iter().find(|(party, _)| party.is_of_clients()) else {
            return Ok(());
        };
        if !matches!(self.kind, Kind::Partition(_)) {
            return Err((
                key,
                format!("found `{party}`, expected nodes: only `partition` affects the links of clients"),
            ));
        }
        if self.timing.length == Some(Length::Forever) {
            return Err(("for", "the links of clients always heal, so that they can test the cluster".to_owned()));
        }
        Ok(())
    }

    fn check_target(&self, target: Target, family: &Outline, nodes: u32) -> Result<(), String> {
        let wrong = Err;
        let is_cut_off = self.shape().is_some_and(|shape| shape.target().is_some());
        match target {
            Target::Leader | Target::Follower if !family.has_leaders => {
                let other =
                    if family.has_groups { " of the whole cluster: expected `leader of g1`," } else { ": expected" };
                wrong(format!("this family has no leaders{other} a node or `random`"))
            }
            Target::LeaderOf(_) if !family.has_groups => {
                wrong("this family has no groups: expected a node or `random`".to_owned())
            }
            Target::Emitter if self.timing.reacts_to().is_none() && !self.kind.is_repair() => {
                wrong("`emitter` is the node that emitted the fact of `when` or `whenever`: add one of them".into())
            }
            Target::Follower if nodes < 2 => wrong("a cluster with one node has no followers".to_owned()),
            Target::Minority if nodes < 3 => wrong(format!("a minority needs at least 3 nodes, found {nodes}")),
            Target::All if is_cut_off => wrong("`all` leaves no other nodes to cut the target off from".to_owned()),
            Target::Node(node) | Target::Nodes(&[.., node]) if node.index() >= nodes as usize => {
                wrong(format!("unknown node {node}, expected n1 to n{nodes}"))
            }
            Target::Nodes(list) if is_cut_off && list.len() == nodes as usize => {
                wrong("the list leaves no other nodes to cut the target off from".to_owned())
            }
            Target::Leader
            | Target::Nodes(_)
            | Target::LeaderOf(_)
            | Target::Follower
            | Target::Random
            | Target::Minority
            | Target::All
            | Target::Next
            | Target::Emitter
            | Target::Node(_) => Ok(()),
        }
    }

    /// A request has one client, which is used once.
    pub fn check_request(&self) -> Result<(), WrongKey> {
        let once = || "a request occurs once: expected `at` or `when`, or more clients in `workload`".to_owned();
        match self.target {
            _ if self.timing.every.is_some() => Err(("every", once())),
            _ if self.timing.whenever.is_some() => Err(("whenever", once())),
            Some(several @ (Target::All | Target::Minority | Target::Nodes(&[_, _, ..]))) => {
                Err(("target", format!("found `{several}`, expected a single node")))
            }
            _ => Ok(()),
        }
    }
}

pub(super) fn check_interval(interval: Nanos, run_for: Nanos) -> Result<(), String> {
    if interval == Nanos::ZERO {
        return Err("0s is not allowed: expected more than 0s".to_owned());
    }
    if run_for.0 / interval.0 > OCCURRENCES_MAX {
        return Err(format!("would occur more than {OCCURRENCES_MAX} times in {run_for}"));
    }
    Ok(())
}

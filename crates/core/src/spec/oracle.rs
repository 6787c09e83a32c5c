//! The interface of oracles. An oracle remembers what has happened in a run and checks each new event against it.

use crate::node::{Family, Nanos, NodeId, Outcome, RequestId};
use crate::spec::evidence::Evidence;
use crate::spec::family::Invariant;
use crate::spec::sometimes::Sometimes;
use crate::text::names::unknown;
use serde::de::DeserializeOwned;
use std::hash::Hash;

mod own;

/// An event that an oracle observes. Facts arrive in the order in which they left their nodes.
#[derive(Clone, Copy, Debug)]
pub enum Observed<'a, F: Family> {
    /// A node emitted this fact.
    Fact(NodeId, &'a F::Fact),
    /// A request arrived at a node. The same request can arrive several times. The client made it at this time or
    /// earlier.
    Asked(RequestId, &'a F::Op),
    /// A node answered an attempt at a request. The answer can still get lost on its way to the client.
    Answered(NodeId, RequestId, &'a Outcome<F::Reply>),
    /// The node crashed and lost everything that was not on its disk.
    Crashed(NodeId),
    /// The node is about to start again from its disk.
    Restarted(NodeId),
    /// The node's disk lost records that had been durable, because of a fault that no protocol can notice.
    ///
    /// The facts that the disk still holds follow as [`Observed::Holds`]. The loss itself is not a mistake of the node,
    /// so do not report it. Remember it, and check only what the node does from now on.
    Lost(NodeId),
    /// The node's disk still holds this fact after [`Observed::Lost`]. It is not a new fact, so do not check it.
    Holds(NodeId, &'a F::Fact),
}

/// The memory of a family's checks. A crash makes nodes forget, but never an oracle.
///
/// The exhaustive search treats the oracle as a part of the state. Derive `Clone`, `Eq` and `Hash`.
pub trait Oracle<F: Family>: Clone + Eq + Hash {
    /// Creates the oracle of a cluster of `nodes` nodes, before anything has happened.
    fn new(nodes: u32) -> Self;
    /// Receives the configuration of the protocol from the scenario. The engine calls this function at most once,
    /// before the run. Checks that depend on the configuration should read it here, and not trust what a node claims.
    /// Use [`read_config`] or [`read_setting`], which fail instead of guessing.
    fn configured(&mut self, config: &serde_json::Value) {
        let _ = config;
    }
    /// Receives the keys of the configuration that a fault changes at a node, as a JSON object.
    fn reconfigured(&mut self, _: NodeId, _: &str) {}
    /// Observes an event and reports every check to `results`. The cost must not grow with the length of the run.
    fn observe(&mut self, seen: &Observed<F>, results: &mut CheckResults);
    /// Returns the index of the check that fails if this request has taken effect, or `None` if it has had none. The
    /// engine asks while nodes have refused or redirected every attempt at it. The exhaustive search does not ask.
    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        let _ = request;
        None
    }
    /// Makes the checks that need a whole run: the cluster has settled, and clients have read everything back.
    /// `survivors` is indexed by node. Schedules and the exhaustive search never get this far.
    fn at_end(&mut self, survivors: &[bool], results: &mut CheckResults) {
        let _ = (survivors, results);
    }
    /// Returns what the nodes have declared must happen in some run, and whether it has happened in this one.
    fn sometimes(&self) -> Sometimes {
        Sometimes::default()
    }
    /// Returns named numbers for the report and for charts, such as that of discarded writes.
    fn counted(&self) -> Vec<(&'static str, u64)> {
        Vec::new()
    }

    /// Checks whether the survivors are quiescent after the faults, that is, whether lagging replicas have caught up.
    /// `survivors` is indexed by node.
    ///
    /// # Errors
    /// Returns a description of what is still missing.
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        let _ = survivors;
        Ok(())
    }
    /// Answers the same question without a description. The engine asks after every step, until the answer is yes.
    fn is_at_rest(&self, survivors: &[bool]) -> bool {
        self.is_quiescent(survivors).is_ok()
    }
    /// Marks the start of a time limit after the faults. [`Oracle::keeps_up`] later compares the nodes with this
    /// moment.
    fn begin_bound(&mut self) {}
    /// Returns whether every survivor now knows everything that any node knew when the time limit began.
    ///
    /// A cluster that is never quiescent can still keep up. If the leader changes all the time, for example, the latest
    /// entry is always on its way to some node.
    fn keeps_up(&self, survivors: &[bool]) -> bool {
        let _ = survivors;
        false
    }
    /// Returns how much the survivors know of everything that existed when the first time limit after the faults began.
    ///
    /// Splitbrain also waits while this grows. A node that was added late can thus catch up, although the backlog grew
    /// when it was added. The result must have a maximum, or a livelock would look like progress.
    fn known(&self, survivors: &[bool]) -> u64 {
        let _ = survivors;
        0
    }
    /// Returns what the survivors still lack until they are quiescent.
    ///
    /// While this shrinks, splitbrain keeps waiting, so a node that is catching up is never reported as stalled. With
    /// the default, everything must be quiescent within the liveness bound of the protocol.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let _ = survivors;
        Backlog::default()
    }
    /// Names something that the cluster should have finished, if all nodes have been calm for the protocol's
    /// [`due_bound`](crate::node::Protocol::due_bound). Unlike quiescence, this must hold while clients work.
    fn unfinished(&self) -> Option<Evidence> {
        None
    }
    /// Returns the change of members that an administrator wants for good, if it is open and its nodes work.
    fn open_change(&self, works: &[bool]) -> Option<OpenChange> {
        let _ = works;
        None
    }
}

/// The state of a change of members at one moment. Two such states show whether it is stuck.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenChange {
    /// The wanted members and the present ones, in words.
    pub what: String,
    /// A hash that differs after each step of the change.
    pub step: u64,
    /// The longest time in which the administrator acts, and each node speaks.
    pub pause: Nanos,
    /// The number of committed items.
    pub committed: u64,
    /// How far the slowest wanted member is from the end of the log.
    pub lag: u64,
}

/// Reads the configuration of a protocol for an oracle or a generator.
///
/// # Panics
/// Panics if the configuration does not fit. An oracle that guessed would check the wrong rules and pass.
#[track_caller]
pub fn read_config<T: DeserializeOwned>(config: &serde_json::Value) -> T {
    match T::deserialize(config) {
        Ok(settings) => settings,
        Err(error) => panic!("the checks cannot read the configuration of the protocol: {error}"),
    }
}

/// Reads one key of the configuration. Use an `Option` for a key that may be missing or null.
///
/// # Panics
/// Panics in the same cases as [`read_config`].
#[track_caller]
pub fn read_setting<T: DeserializeOwned>(config: &serde_json::Value, key: &str) -> T {
    match T::deserialize(&config[key]) {
        Ok(setting) => setting,
        Err(error) => panic!("the checks cannot read `{key}` in the configuration of the protocol: {error}"),
    }
}

/// The time of an observed event, as the engine knows it.
///
/// A fact that follows a write leaves its node after the sync, so it can be later than the handler that emitted it. In
/// a schedule, timers can expire late and messages can take any time. Check here that nothing happens too early, and
/// use [`Oracle::is_quiescent`] for things that must happen in the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Time {
    /// The true time.
    pub now: Nanos,
    /// The reading of the clock at the node of the event.
    pub clock: Nanos,
    /// Whether all clocks have shown the true time since the start of the run.
    pub clocks_are_true: bool,
    /// Whether the clock at the node of the event has ever jumped.
    pub has_jumped: bool,
    /// How long the event has waited in the inbox of its node.
    pub waited: Nanos,
}

impl Time {
    /// Creates the time of a step from the true time and the clock of its node.
    pub fn new(now: Nanos, clock: Nanos, clocks_are_true: bool) -> Self {
        Time { now, clock, clocks_are_true, has_jumped: false, waited: Nanos::ZERO }
    }
}

/// Turns a condition into the result of a check.
///
/// # Errors
/// Returns the evidence if the condition is false.
#[inline]
pub fn ensure<E>(condition: bool, evidence: impl FnOnce() -> E) -> Result<(), E> {
    if condition { Ok(()) } else { Err(describe(evidence)) }
}

/// Keeps the formatting of evidence out of the code that runs for every fact.
#[cold]
#[inline(never)]
fn describe<E>(evidence: impl FnOnce() -> E) -> E {
    evidence()
}

/// The work that remains until some nodes are quiescent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Backlog {
    /// The number of missing items, such as log entries, decisions or copies. Only necessary work may reduce it.
    /// Otherwise a livelock would look like progress.
    pub missing: u64,
    /// The number of message exchanges that may pass before the first item arrives. In Raft, for example, a leader
    /// first searches for the position where a follower's log differs from its own, one entry per exchange.
    pub unseen: u64,
}

/// The state of one invariant: whether it is enabled, and how often it was checked.
#[derive(Clone, Copy, Debug)]
struct Counter {
    name: &'static str,
    enabled: bool,
    checked: u64,
}

/// Counts the checks of a run and keeps the first violation.
#[derive(Clone, Debug, Default)]
pub struct CheckResults {
    /// The counters, in the order of the family's invariants.
    counters: Vec<Counter>,
    /// Those of the user's properties, in the order of their first checks.
    own_counters: Vec<Counter>,
    /// The properties that must hold sometimes, and have.
    reached: Vec<&'static str>,
    /// The first violation: the index of the invariant, and the evidence.
    pub violated: Option<(usize, Evidence)>,
    /// The name that the user has given to that violation.
    own_name: Option<&'static str>,
    /// The names of all checks that are disabled, also of those that are no invariants.
    except: Vec<String>,
    time: Option<Time>,
    /// The number of the current step, if the family asks for it and a run numbers its steps.
    step: Option<u64>,
    /// The results for [`CheckResults::nested`], which are too expensive to create for each event.
    nested: Option<Box<CheckResults>>,
}

impl CheckResults {
    /// Creates the results for the invariants in `table`. Those named in `except` are disabled.
    pub fn new(table: &[Invariant], except: &[String]) -> Self {
        let counter = |&Invariant { name, .. }: &Invariant| Counter {
            name,
            enabled: !except.iter().any(|left_out| left_out == name),
            checked: 0,
        };
        CheckResults {
            counters: table.iter().map(counter).collect(),
            except: except.to_vec(),
            ..CheckResults::default()
        }
    }

    /// Returns whether the scenario or the protocol has turned off the check with this name.
    pub fn is_excepted(&self, name: &str) -> bool {
        self.except.iter().any(|excepted| excepted == name)
    }

    /// Returns whether the invariant at this index counts.
    #[inline]
    pub fn is_on(&self, place: usize) -> bool {
        self.counters[place].enabled
    }

    /// Runs the checks of another family inside an oracle, without counting them. Returns the first violation: the
    /// index of its invariant in `table`, and the evidence.
    #[inline]
    pub fn nested(&mut self, table: &[Invariant], check: impl FnOnce(&mut Self)) -> Option<(usize, Evidence)> {
        let nested = self.nested.get_or_insert_default();
        if nested.counters.len() != table.len() {
            **nested = CheckResults::new(table, &[]);
        }
        check(nested);
        nested.violated.take()
    }

    /// Returns the time of the current event, if the family sets
    /// [`READS_TIME`](crate::spec::family::FamilySpec::READS_TIME).
    ///
    /// Returns `None` where time means nothing: in the exhaustive search, and in a schedule from the first timer that
    /// expires early.
    #[inline]
    pub fn time(&self) -> Option<Time> {
        self.time
    }

    /// Returns the true time if all clocks show it, so that timers and the times in facts can be compared with it.
    #[inline]
    pub fn true_time(&self) -> Option<Nanos> {
        self.time.filter(|time| time.clocks_are_true).map(|time| time.now)
    }

    /// Returns the reading of the node's own clock, unless that has jumped. The node's timers keep to it at any drift.
    #[inline]
    pub fn steady_clock(&self) -> Option<Nanos> {
        self.time.filter(|time| !time.has_jumped).map(|time| time.clock)
    }

    /// Sets the time of the current step. The engine calls this.
    #[inline]
    pub fn set_time(&mut self, time: Option<Time>) {
        self.time = time;
    }

    /// Reports a check of the invariant at index `place`. For a violation, `result` contains [`Evidence`] or a
    /// sentence: what was seen, where, and what it contradicts.
    #[inline]
    pub fn check(&mut self, place: usize, result: Result<(), impl Into<Evidence>>) {
        // Disabled checks are counted too, and `counts` leaves them out.
        self.met(place, 1);
        if let Err(evidence) = result {
            self.fail(place, evidence.into());
        }
    }

    #[cold]
    fn fail(&mut self, place: usize, evidence: Evidence) {
        if self.counters[place].enabled && self.violated.is_none() {
            self.violated = Some((place, evidence));
        }
    }

    /// Reports a check that consists of one condition. Calls `evidence` only if it is false.
    #[inline]
    pub fn require<E: Into<Evidence>>(&mut self, place: usize, condition: bool, evidence: impl FnOnce() -> E) {
        self.check(place, ensure(condition, evidence));
    }

    /// Reports a check of the invariant with this name. For a violation, `result` contains a sentence of evidence.
    ///
    /// # Panics
    /// Panics if the family has no such invariant. The run then fails with the names that it has.
    #[track_caller]
    pub fn check_named(&mut self, name: &str, result: Result<(), String>) {
        let Some(place) = self.counters.iter().position(|counter| counter.name == name) else {
            let names: Vec<&str> = self.counters.iter().map(|counter| counter.name).collect();
            panic!("{}", unknown("invariant", name, &names));
        };
        self.check(place, result);
    }

    /// Reports a check of the named invariant that consists of one condition. Calls `evidence` only if it is false.
    ///
    /// # Panics
    /// Panics if the family has no such invariant.
    #[track_caller]
    pub fn require_named(&mut self, name: &str, condition: bool, evidence: impl FnOnce() -> String) {
        self.check_named(name, ensure(condition, evidence));
    }

    /// Ends the run as undecided, unless a check has already failed. The exhaustive search does not support this.
    pub fn give_up(&mut self, why: String) {
        self.violated.get_or_insert((Self::GIVEN_UP, why.into()));
    }

    /// The index in [`CheckResults::violated`] after [`CheckResults::give_up`].
    pub const GIVEN_UP: usize = usize::MAX;

    /// Adds successful checks of the invariant at index `place` that were counted elsewhere.
    #[inline]
    pub fn met(&mut self, place: usize, times: u64) {
        // No run makes 2^64 checks, so the test for an overflow would only take time.
        let checked = &mut self.counters[place].checked;
        *checked = checked.wrapping_add(times);
    }

    /// Returns the names of the enabled invariants in `table`, and how often each was checked.
    pub fn counts(&self, table: &[Invariant]) -> Vec<(&'static str, u64)> {
        let counted = table.iter().zip(&self.counters).filter(|(_, counter)| counter.enabled);
        let own = self.own_counters.iter().filter(|counter| counter.enabled).map(|it| (it.name, it.checked));
        counted.map(|(invariant, counter)| (invariant.name, counter.checked)).chain(own).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spec::family::invariant;

    const TABLE: &[Invariant] = &[invariant("agreement", "", ""), invariant("validity", "", "")];

    #[test]
    fn a_name_selects_its_invariant() {
        let mut results = CheckResults::new(TABLE, &[]);
        results.check_named("agreement", Ok(()));
        results.require_named("validity", true, String::new);
        results.require_named("validity", false, || "nobody proposed 7".to_owned());
        assert_eq!(results.counts(TABLE), [("agreement", 1), ("validity", 2)]);
        assert_eq!(results.violated, Some((1, "nobody proposed 7".into())));
    }

    #[test]
    #[should_panic = "unknown invariant `validty`, expected one of agreement, validity; did you mean `validity`?"]
    fn an_unknown_name_fails_even_if_the_check_passes() {
        CheckResults::new(TABLE, &[]).check_named("validty", Ok(()));
    }
}

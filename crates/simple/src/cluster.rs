//! The builder of a test.

use crate::evidence::Reader;
use crate::exhaustive::explore;
use crate::host::Host;
use crate::properties::{Check, Condition, Focus, Kind, Property, Rules, Seen};
use crate::seeded;
use crate::setup::{PROTOCOL, Setup, Subject};
use crate::shape::Role;
use crate::{Actor, Failure, Nodes, Passed};
use serde_json::json;
use splitbrain_core::compact::interned::intern;
use splitbrain_core::node::{Nanos, Span};
use splitbrain_registry::defined_entry;
use std::any::{Any, type_name};
use std::io::Write;
use std::ops::Range;
use std::sync::Arc;

/// A test of a cluster of actors: its properties, its faults and its limits.
///
/// [`sweep`](Cluster::sweep), [`hunt`](Cluster::hunt) and [`explore`](Cluster::explore) run the test and panic if it
/// fails. Their `try_` forms return the [`Failure`]. Invalid options are reported there too.
#[derive(Clone)]
#[must_use = "a cluster does nothing until you call `sweep`, `hunt` or `explore`"]
pub struct Cluster<A> {
    pub(crate) setup: Setup,
    /// The closure of each property in `setup`.
    conditions: Vec<Condition<Nodes<A>>>,
    settings: Option<Arc<dyn Any + Send + Sync>>,
    pub(crate) constraint: Option<Condition<A>>,
    pub(crate) reader: Option<Reader<A>>,
}

/// The cluster and its properties.
impl<A: Actor> Cluster<A> {
    /// Creates a test with this number of nodes.
    pub fn new(nodes: u32) -> Self {
        let setup = Setup::new(type_name::<A>(), nodes);
        Cluster { setup, conditions: Vec::new(), settings: None, constraint: None, reader: None }
    }

    /// Requires a condition when all nodes have started, and then after every change of a node, a crash included.
    pub fn always(self, name: &str, holds: impl Fn(&Nodes<A>) -> bool + Send + Sync + 'static) -> Self {
        self.property(Kind::Always, name, Arc::new(move |nodes| Ok(holds(nodes))))
    }

    /// Requires a condition at least once in the whole test, at a moment when all nodes are up. Otherwise the test
    /// fails as vacuous.
    pub fn sometimes(self, name: &str, holds: impl Fn(&Nodes<A>) -> bool + Send + Sync + 'static) -> Self {
        self.property(Kind::Sometimes, name, Arc::new(move |nodes| Ok(holds(nodes))))
    }

    /// Requires a condition at some moment after the faults of each run have healed, within the
    /// [time limit](Cluster::time_limit). It need not stay true.
    ///
    /// In the exhaustive search, the cluster must not come to rest or run in a cycle while the condition stays false.
    /// Timers expire and crashed nodes restart in the end, and all messages but [a few](Cluster::max_losses) arrive.
    pub fn eventually(self, name: &str, holds: impl Fn(&Nodes<A>) -> bool + Send + Sync + 'static) -> Self {
        self.property(Kind::Eventually, name, Arc::new(move |nodes| Ok(holds(nodes))))
    }

    /// Adds a property whose condition can end in an error. This is for the interpreter of scripts.
    pub fn property(mut self, kind: Kind, name: &str, holds: Condition<Nodes<A>>) -> Self {
        self.setup.properties.push(Property { kind, name: intern(name) });
        self.conditions.push(holds);
        self
    }

    /// Adds clients that get and put keys through [`Actor::on_request`]. Their history must be linearizable, and each
    /// must complete an operation after the faults.
    ///
    /// In the exhaustive search, at least two clients make one request each, for the same key and at any node. The
    /// first one puts, the second one gets, and so on.
    pub fn key_value_clients(mut self, clients: u32) -> Self {
        self.setup.shape.has_store = true;
        self.set("workload.clients", &clients.to_string())
    }

    /// Adds clients that make requests with these names through [`Actor::on_own_request`]. Each client must complete
    /// one after the faults. Their answers decide the availability.
    ///
    /// In the exhaustive search, each request is made once.
    pub fn own_requests(mut self, names: &[&'static str]) -> Self {
        self.setup.shape.own_requests.extend(names);
        self
    }

    /// Gives the next nodes a role, beginning with n1. Faults can use its name as their target. If a scenario has
    /// another number of nodes, the last role grows or shrinks.
    pub fn role(mut self, name: &'static str, nodes: u32) -> Self {
        self.setup.shape.roles.push(Role { name, nodes });
        self
    }

    /// Lets clients ask the nodes with this role. Without any such role, they ask all nodes.
    pub fn clients_at(mut self, role: &'static str) -> Self {
        self.setup.shape.asked.push(role);
        self
    }

    /// Gives the nodes a value, which they read with [`Cx::settings`](crate::Cx::settings).
    pub fn settings(mut self, settings: impl Any + Send + Sync) -> Self {
        self.settings = Some(Arc::new(settings));
        self
    }

    /// Leaves out all crashes, for a protocol that is not meant to survive them.
    pub fn no_crashes(mut self) -> Self {
        self.setup.shape.has_crashes = false;
        self
    }

    /// Leaves out all crashes, partitions, losses and duplicates. Messages can still overtake each other.
    pub fn no_faults(mut self) -> Self {
        self.setup.assumes.no_loss = true;
        self.no_crashes().plan("calm").loss(0.0).duplication(0.0).max_losses(0)
    }
}

/// The options of sweeps and hunts.
impl<A: Actor> Cluster<A> {
    /// Sets the seeds. The default is `0..1000`. The environment variable `SPLITBRAIN_SEED` replaces them by one seed.
    pub fn seeds(mut self, seeds: Range<u64>) -> Self {
        self.setup.seeds = seeds;
        self
    }

    /// Selects a plan of faults; `splitbrain list plans` describes them. Without one, a sweep uses `default`, and a
    /// hunt uses all.
    pub fn plan(mut self, name: &str) -> Self {
        self.setup.plan = Some(name.to_owned());
        self
    }

    /// Sets the probability that the network loses a message. Partitions lose messages in addition.
    pub fn loss(self, probability: f64) -> Self {
        self.set("network.loss", &probability.to_string())
    }

    /// Sets the probability that the network delivers a message twice. With 0, neither does the exhaustive search.
    pub fn duplication(mut self, probability: f64) -> Self {
        self.setup.bounds.at_most_once = probability == 0.0;
        self.setup.assumes.no_duplicates = probability == 0.0;
        self.set("network.duplication", &probability.to_string())
    }

    /// Sets the shortest and the longest time that a message takes. Without a plan, they are 1 ms and 10 ms.
    pub fn latency(self, min: Nanos, max: Nanos) -> Self {
        self.set("network.latency", &json!({ "uniform": Span { min, max } }).to_string())
    }

    /// Sets the simulated time until the faults heal. The default is 100 base timeouts.
    pub fn duration(self, duration: Nanos) -> Self {
        self.set("run.for", &duration.to_string())
    }

    /// Sets the time after the faults within which `eventually` must hold. The default is 10 s.
    pub fn time_limit(mut self, limit: Nanos) -> Self {
        self.setup.shape.time_limit = limit;
        self
    }

    /// Sets the time to which plans scale their faults. Use the main timeout of the protocol. The default is 100 ms.
    pub fn base_timeout(mut self, timeout: Nanos) -> Self {
        self.setup.shape.base_timeout = timeout;
        self
    }

    /// Declares that the protocol is safe only if messages and timers are on time, as with leases. Hunts and shrinking
    /// then keep the network as it is, and shrinking removes only steps that leave the evidence as it is.
    pub fn relies_on_timing(mut self) -> Self {
        self.setup.assumes.timing = true;
        self
    }

    /// Sets a value of the scenario below `network`, `disk`, `faults`, `workload` or `run`, as `--set` does:
    /// `set("disk.sync", "5ms")`. The value is JSON or a plain string. `expect.except` can be set too.
    pub fn set(mut self, path: &str, value: &str) -> Self {
        self.setup.overrides.push(format!("{path}={value}"));
        self
    }
}

/// The options of the exhaustive search.
impl<A: Actor> Cluster<A> {
    /// Chooses the requests, each of a client of its own: `["put", "get", "get at n2"]`. A request without a node may
    /// arrive at any.
    pub fn requests(mut self, requests: &[&str]) -> Self {
        self.setup.bounds.requests = requests.iter().map(|request| (*request).to_owned()).collect();
        self
    }

    /// Sets the number of crashes in the whole cluster. The default is 1.
    pub fn max_crashes(mut self, crashes: u32) -> Self {
        self.setup.bounds.crashes = crashes;
        self
    }

    /// Sets the number of messages that may be lost before `eventually` must hold. The default is 1. For all other
    /// properties, any message may be lost.
    pub fn max_losses(mut self, losses: u32) -> Self {
        self.setup.bounds.losses = losses;
        self
    }

    /// Treats states as one if they differ only in the names of interchangeable nodes. The search finds these nodes
    /// itself. It does not use them for `eventually`.
    pub fn symmetry(mut self) -> Self {
        self.setup.bounds.symmetry = true;
        self
    }

    /// Continues only from states in which every node meets a condition, such as `node.term <= 2`. This makes the
    /// search finite. A pass then covers only these states.
    pub fn constraint(self, within: impl Fn(&A) -> bool + Send + Sync + 'static) -> Self {
        self.fallible_constraint(Arc::new(move |node| Ok(within(node))))
    }

    /// Sets a constraint that can end in an error. This is for the interpreter of scripts.
    pub fn fallible_constraint(mut self, within: Condition<A>) -> Self {
        self.constraint = Some(within);
        self
    }

    /// Delivers each message at most once. By default, a message can arrive any number of times.
    pub fn at_most_once(mut self) -> Self {
        self.setup.bounds.at_most_once = true;
        self
    }

    /// Gives up as undecided at this number of distinct states. The default is 1,000,000.
    pub fn max_states(mut self, states: usize) -> Self {
        self.setup.bounds.states = states;
        self
    }

    /// Gives up as undecided if a state needs more steps than this. The default is no limit.
    pub fn max_depth(mut self, steps: u32) -> Self {
        self.setup.bounds.steps = steps;
        self
    }

    /// Gives up as undecided at this number of bytes. The default is 1 GiB.
    pub fn max_memory(mut self, bytes: usize) -> Self {
        self.setup.bounds.memory = bytes;
        self
    }
}

/// The ways to run the test.
impl<A: Actor> Cluster<A> {
    /// Runs all seeds with one plan of faults, on all cores.
    ///
    /// # Panics
    /// Panics with the report of the lowest seed that fails.
    #[track_caller]
    pub fn sweep(&self) -> Passed {
        passed(self.try_sweep())
    }

    /// Searches as the command `hunt` does: with plans of faults, a guided walk, and every order of a few events. The
    /// number of nodes and the options that you set stay.
    ///
    /// # Panics
    /// Panics with the report of the lowest seed that fails.
    #[track_caller]
    pub fn hunt(&self) -> Passed {
        passed(self.try_hunt())
    }

    /// Visits every order of messages, timers and crashes. Time plays no part: a timer can expire at any moment.
    ///
    /// # Panics
    /// Panics with a shortest path to a failure, or if the search reaches a limit.
    #[track_caller]
    pub fn explore(&self) -> Passed {
        passed(self.try_explore())
    }

    /// Runs all seeds with one plan of faults, on all cores. Unlike [`Cluster::sweep`], it does not panic.
    ///
    /// # Errors
    /// Returns the failure.
    pub fn try_sweep(&self) -> Result<Passed, Box<Failure>> {
        seeded::sweep(&self.subject())
    }

    /// Searches as the command `hunt` does. Unlike [`Cluster::hunt`], it does not panic.
    ///
    /// # Errors
    /// Returns the failure.
    pub fn try_hunt(&self) -> Result<Passed, Box<Failure>> {
        seeded::hunt(&self.subject())
    }

    /// Visits every order of messages, timers and crashes. Unlike [`Cluster::explore`], it does not panic.
    ///
    /// # Errors
    /// Returns the failure.
    pub fn try_explore(&self) -> Result<Passed, Box<Failure>> {
        explore(self)
    }

    /// Returns the test without its types, with nothing seen yet.
    pub(crate) fn subject(&self) -> Subject {
        let seen = Seen::new(self.conditions.len());
        let (rules, design) = (Arc::new(self.rules(&|_| true, &seen)), self.design());
        let mut entry = defined_entry::<Host<A>>(PROTOCOL, move |config| {
            (config.rules, config.design) = (rules.clone(), Some(design.clone()));
        });
        entry.family.operations = self.setup.shape.operations();
        Subject { setup: self.setup.clone(), seen, entry }
    }

    pub(crate) fn rules(&self, focus: Focus, seen: &Arc<Seen>) -> Rules<A> {
        let mut checks = Vec::new();
        for (place, property) in self.setup.properties.iter().enumerate() {
            if focus(property) {
                checks.push(Check { place, property: *property, holds: self.conditions[place].clone() });
            }
        }
        let (settings, constraint, reader) = (self.settings.clone(), self.constraint.clone(), self.reader.clone());
        Rules { shape: self.setup.shape.clone(), checks, settings, constraint, reader, seen: seen.clone() }
    }
}

#[track_caller]
fn passed(result: Result<Passed, Box<Failure>>) -> Passed {
    match result {
        Ok(passed) => {
            // The test harness captures `println!` and drops it for a test that passes.
            _ = writeln!(std::io::stderr(), "{passed}");
            passed
        }
        Err(failure) => panic!("{failure}"),
    }
}

//! Connects the search to the types of one protocol.

use crate::bounds::Bounds;
use crate::breadth::explore_any;
use crate::history::Calls;
use crate::intern::{AnyValue, Interner};
use crate::judge::{Broken, Emitted, Tally};
use crate::model::{AnySearch, Event, ItemView, Model, Status, Successor};
use crate::options::{Findings, Options};
use crate::plan::{Explorable, Search};
use crate::report::Report;
use crate::step::{self, Item, Link, Local, Observation, Stepped};
use splitbrain_core::node::sign::{AfterStep, Sign};
use splitbrain_core::node::{Choices, Digest, NodeId, Op, Outcome, Reply, RequestId};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::family::{FamilySpec, kind};
use splitbrain_core::spec::oracle::{Observed, Oracle};
use splitbrain_core::spec::outline::Outline;
use splitbrain_engine::cluster::panics::Panic;
use splitbrain_engine::run::schedule::ScheduleStep;
use std::cell::{Cell, RefCell};
use std::fmt::Debug;

/// Searches every interleaving, breadth first, until it finds a violation, reaches a limit, or has visited all states.
/// Uses one thread; see [`explore_with`] for more.
///
/// # Panics
/// Panics if a request is addressed to a node that does not exist. A panic in a node is reported as a violation
/// instead. So is a type whose `Hash` ignores a field that its `Eq` compares, if the search notices it.
pub fn explore<N: Explorable>(search: &Search<N>) -> Report {
    explore_with(search, &Options { jobs: 1, ..Options::default() }).report
}

/// Searches like [`explore`], with more threads, symmetry or further properties.
///
/// # Panics
/// Panics in the same case as [`explore`], and if the options have a [conflict](Options::conflict).
pub fn explore_with<N: Explorable>(search: &Search<N>, options: &Options) -> Findings {
    explore_given(search, options, &Given { start: None, requests: Vec::new(), signs: Vec::new() })
}

/// What only the search of a scenario has.
pub(super) struct Given<N: Explorable> {
    /// The schedule from whose end the search begins.
    pub start: Option<Vec<ScheduleStep<usize>>>,
    /// Its requests. Their indexes follow those of the search.
    pub requests: Vec<(NodeId, RequestId, Op<N>)>,
    pub signs: Vec<Sign<N>>,
}

pub(super) fn explore_given<N: Explorable>(search: &Search<N>, options: &Options, given: &Given<N>) -> Findings {
    if let Some(conflict) = options.conflict() {
        panic!("{conflict}");
    }
    let idle = RefCell::new(given.signs.iter().collect());
    let typed = Typed { search, options, given, idle, now_read: Cell::new(false) };
    let mut findings = explore_any(&AnySearch {
        model: &typed,
        start: given.start.as_deref(),
        family: Outline::of::<N::Family>(),
        nodes: search.nodes,
        messages: search.messages,
        crashes: search.crashes,
        requests: search.requests.len(),
        depth: search.depth,
        states: search.states,
        memory: search.memory,
        except: &search.except,
        watched: &search.watched,
        options,
        history_checks: history_checks(search, options),
    });
    findings.bounds = Bounds { start: given.start.as_ref().map(Vec::len), ..Bounds::of(search, options) };
    findings.reads_clock = typed.now_read.get();
    findings.idle_options = typed.idle.borrow().iter().map(|sign| (sign.option, sign.missing)).collect();
    findings
}

/// Returns the names of the history checks to run.
fn history_checks<N: Explorable>(search: &Search<N>, options: &Options) -> Vec<&'static str> {
    let mut names = Vec::new();
    for check in N::Family::HISTORY_CHECKS.iter().filter(|_| options.histories) {
        let name = check.invariant.name;
        let is_in = |names: &[String]| names.iter().any(|other| other == name);
        let counts = (check.guaranteed || is_in(&options.holds)) && !is_in(&search.except);
        if counts && N::Family::applies(name, N::configuration(&search.config).as_ref(), false) {
            names.push(name);
        }
    }
    names
}

/// A search with its options.
pub(super) struct Typed<'a, N: Explorable> {
    pub search: &'a Search<N>,
    pub options: &'a Options,
    given: &'a Given<N>,
    /// The signs that no step has shown yet.
    idle: RefCell<Vec<&'a Sign<N>>>,
    /// Whether some handler has read its clock.
    pub now_read: Cell<bool>,
}

impl<N: Explorable> Typed<'_, N> {
    fn requests(&self) -> impl Iterator<Item = &(NodeId, RequestId, Op<N>)> {
        self.search.requests.iter().chain(&self.given.requests)
    }

    fn look_for_signs(&self, Stepped { local, sent, observed, .. }: &Stepped<N>) {
        let Some(node) = &local.node else { return };
        let mut step =
            AfterStep { node, disk: &local.stable, sent: Vec::new(), facts: Vec::new(), has_answered_read: false };
        for item in sent {
            if let Item::<N>::Message { message, .. } = item.get() {
                step.sent.push(message);
            }
        }
        for observation in observed {
            match observation {
                Observation::Fact(fact) => step.facts.push(fact),
                Observation::Answered(request, Outcome::Done(_)) => {
                    step.has_answered_read |=
                        self.requests().any(|(_, id, op)| id == request && N::Family::reads_only(op));
                }
                _ => {}
            }
        }
        self.idle.borrow_mut().retain(|sign| !(sign.is_in)(&step));
    }
}

/// The observations of one step, and the node that took it.
#[derive(PartialEq, Eq, Hash)]
struct Observations<N: Explorable> {
    node: NodeId,
    observed: Vec<Observation<N>>,
}

/// The memory of the invariants in a state.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Judgement<O, C> {
    oracle: O,
    emitted: Emitted,
    /// The history of the clients. It stays empty without history checks.
    calls: C,
}

type JudgementOf<N> = Judgement<OracleOf<N>, Calls<Op<N>, Reply<N>>>;

type OracleOf<N> = <<N as splitbrain_core::node::Node>::Family as FamilySpec>::Oracle;

impl<N: Explorable> Model for Typed<'_, N> {
    fn unstarted(&self, id: NodeId) -> AnyValue {
        let links = vec![Link::default(); self.options.order.map_or(0, |_| self.search.nodes as usize)];
        AnyValue::new(Local::<N> { id, node: None, stable: N::Stable::default(), timers: Vec::new(), links })
    }

    fn request(&self, place: usize) -> AnyValue {
        let (to, request, op) = self.requests().nth(place).expect("the index of a request").clone();
        AnyValue::new(Item::<N>::Request { to, request, op })
    }

    fn status(&self, local: &AnyValue) -> Status {
        let local: &Local<N> = local.get();
        Status { id: local.id, is_up: local.node.is_some(), timers: local.timers.len() as u32 }
    }

    fn timer<'v>(&self, local: &'v AnyValue, place: u32) -> &'v dyn Debug {
        &local.get::<Local<N>>().timers[place as usize]
    }

    fn item<'v>(&self, item: &'v AnyValue) -> ItemView<'v> {
        match item.get::<Item<N>>() {
            Item::Message { from, to, message, .. } => ItemView::Message { from: *from, to: *to, message },
            Item::Request { to, request, op } => ItemView::Request { to: *to, request: *request, op },
        }
    }

    fn step(
        &self,
        items: &Interner,
        before: &AnyValue,
        event: Event,
        cut: Option<u32>,
        choices: &mut Choices,
    ) -> Successor {
        let stepped = step::step(self, items, before.get(), event, cut, choices);
        if stepped.within && !self.idle.borrow().is_empty() {
            self.look_for_signs(&stepped);
        }
        successor(stepped)
    }

    fn panicked(&self, before: &AnyValue, panic: Panic) -> Successor {
        successor(step::panicked::<N>(before.get(), panic))
    }

    fn first_judgement(&self) -> AnyValue {
        let mut oracle = OracleOf::<N>::new(self.search.nodes);
        if let Some(config) = N::configuration(&self.search.config) {
            oracle.configured(&config);
        }
        AnyValue::new(JudgementOf::<N> { oracle, emitted: Emitted::default(), calls: Calls::new() })
    }

    fn judge(&self, before: &AnyValue, observations: &AnyValue, tally: &mut Tally) -> Result<AnyValue, Broken> {
        let mut after = before.get::<JudgementOf<N>>().clone();
        let Observations::<N> { node, observed } = observations.get();
        for observation in observed {
            hear(&mut after, *node, observation, tally)?;
            tally.verdict_of_oracle()?;

            match observation {
                _ if tally.histories.is_empty() => {}
                Observation::Asked(request, op) => after.calls.begin(*request, op),
                Observation::Answered(request, Outcome::Done(reply)) => {
                    after.calls.end::<N::Family>(*request, reply, tally)?;
                }
                _ => {}
            }
        }
        Ok(AnyValue::new(after))
    }

    fn waits_for(&self, judgement: &AnyValue, up: &[bool]) -> Option<Evidence> {
        judgement.get::<JudgementOf<N>>().oracle.is_quiescent(up).err()
    }
}

fn successor<N: Explorable>(Stepped { local, sent, observed, within, cuts, is_lazy }: Stepped<N>) -> Successor {
    let observations = (!observed.is_empty()).then(|| AnyValue::new(Observations { node: local.id, observed }));
    Successor { local: AnyValue::new(local), sent, observations, within, cuts, is_lazy }
}

/// Passes one observation to the check that it concerns.
fn hear<N: Explorable>(
    judgement: &mut JudgementOf<N>,
    node: NodeId,
    observation: &Observation<N>,
    tally: &mut Tally,
) -> Result<(), Broken> {
    let seen = match observation {
        Observation::Fact(fact) => {
            let digest = Digest::of(fact);
            tally.count_fact(kind::<N::Family>(fact), digest, fact);
            if N::Family::can_be_required(fact) {
                judgement.emitted.insert(digest, node);
            }
            Observed::Fact(node, fact)
        }
        Observation::Asked(request, op) => Observed::Asked(*request, op),
        Observation::Answered(request, _) if !tally.was_made(*request) => return tally.unrequested(node, *request),
        Observation::Answered(request, outcome) => Observed::Answered(node, *request, outcome),
        Observation::Crashed => Observed::Crashed(node),
        Observation::Restarted => Observed::Restarted(node),
        Observation::Requirement { kind, fact, by } => {
            if !N::Family::can_be_required(fact) {
                return tally.untracked(node, kind, fact);
            }
            if !judgement.emitted.contains(Digest::of(fact), *by) {
                return tally.unannounced(node, kind, fact, *by);
            }
            return Ok(());
        }
        Observation::Broken(broken) => return tally.report(broken.clone()),
    };

    judgement.oracle.observe(&seen, &mut tally.results);
    if let (true, Observed::Crashed(_)) = (N::FORGETS_FACTS, &seen) {
        judgement.oracle.observe(&Observed::Lost(node), &mut tally.results);
    }
    Ok(())
}

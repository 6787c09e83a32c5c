//! Several instances of one problem in one cluster, such as the Raft groups of a sharded store. Each instance is a
//! *scope*. Facts carry their scope, and every scope is checked separately.

use crate::node::{ClientId, Family, Outcome, RequestId, SortedMap, Stream};
use crate::spec::evidence::{Evidence, phrase};
use crate::spec::family::{FactRoles, FactShape, FamilySpec, Generator, Invariant, Leadership, ReadBack};
use crate::spec::oracle::{Backlog, CheckResults, Observed, Oracle};
use serde::Serialize;
use std::fmt;
use std::marker::PhantomData;

/// The number of an instance, counted from 0.
pub type Scope = u32;

/// A value that belongs to a scope.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct In<T> {
    /// The scope.
    pub scope: Scope,
    /// The value.
    pub inner: T,
}

/// Prints `g1:Vote { … }`. The first word, `g1:Vote`, is the kind of the message, which schedules refer to.
impl<T: fmt::Debug> fmt::Debug for In<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "g{}:{:?}", u64::from(self.scope) + 1, self.inner)
    }
}

impl<T: fmt::Display> fmt::Display for In<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "g{} {}", u64::from(self.scope) + 1, self.inner)
    }
}

/// A family that consists of one instance of `F` per scope.
#[derive(Clone, Copy, Debug)]
pub struct Scoped<F>(PhantomData<F>);

impl<F: Family> Family for Scoped<F> {
    type Op = In<F::Op>;
    type Reply = In<F::Reply>;
    type Fact = In<F::Fact>;
}

/// One oracle per scope, created when the first event of the scope arrives.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PerScope<L> {
    nodes: u32,
    scopes: SortedMap<Scope, L>,
}

impl<F: FamilySpec> Oracle<Scoped<F>> for PerScope<F::Oracle> {
    fn new(nodes: u32) -> Self {
        PerScope { nodes, scopes: SortedMap::new() }
    }

    fn observe(&mut self, seen: &Observed<Scoped<F>>, results: &mut CheckResults) {
        let nodes = self.nodes;
        let mut of = |scope: Scope, seen: Observed<F>| {
            self.scopes.entry(scope).or_insert_with(|| F::Oracle::new(nodes)).observe(&seen, results);
            // Scopes use the same names of nodes and terms, so the evidence must name the scope.
            if let Some((_, evidence)) = &mut results.violated {
                *evidence = phrase!("in g{}: {evidence}", u64::from(scope) + 1);
            }
        };
        match seen {
            Observed::Fact(node, fact) => of(fact.scope, Observed::Fact(*node, &fact.inner)),
            Observed::Asked(request, op) => of(op.scope, Observed::Asked(*request, &op.inner)),
            Observed::Answered(node, request, Outcome::Done(reply)) => {
                let outcome = Outcome::Done(reply.inner.clone());
                of(reply.scope, Observed::Answered(*node, *request, &outcome));
            }
            // An attempt without a result gives a scope nothing to check.
            Observed::Answered(_, _, Outcome::Refused(_) | Outcome::Unknown | Outcome::Redirect(_)) => {}
            Observed::Crashed(node) => self.everywhere(Observed::Crashed(*node), results),
            Observed::Lost(node) => self.everywhere(Observed::Lost(*node), results),
            Observed::Holds(node, fact) => of(fact.scope, Observed::Holds(*node, &fact.inner)),
            Observed::Restarted(node) => self.everywhere(Observed::Restarted(*node), results),
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        self.scopes.values().find_map(|oracle| oracle.contradicts_refusal(request))
    }

    fn at_end(&mut self, survivors: &[bool], results: &mut CheckResults) {
        for oracle in self.scopes.values_mut() {
            oracle.at_end(survivors, results);
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        let in_scope = |(scope, oracle): (&Scope, &F::Oracle)| {
            oracle.is_quiescent(survivors).map_err(|why| phrase!("in g{}: {why}", u64::from(*scope) + 1))
        };
        self.scopes.iter().try_for_each(in_scope)
    }

    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let backlogs = self.scopes.values().map(|oracle| oracle.backlog(survivors));
        backlogs.fold(Backlog::default(), |sum, one| Backlog {
            missing: sum.missing + one.missing,
            unseen: sum.unseen.max(one.unseen),
        })
    }
}

impl<L> PerScope<L> {
    fn everywhere<F: FamilySpec<Oracle = L>>(&mut self, seen: Observed<F>, results: &mut CheckResults)
    where
        L: Oracle<F>,
    {
        for oracle in self.scopes.values_mut() {
            oracle.observe(&seen, results);
        }
    }
}

impl<F: FamilySpec> FamilySpec for Scoped<F> {
    const NAME: &'static str = F::NAME;
    const ABOUT: &'static str = F::ABOUT;
    const INVARIANTS: &'static [Invariant] = F::INVARIANTS;
    const FACTS: &'static [FactShape] = F::FACTS;
    const OPERATIONS: &'static [&'static str] = F::OPERATIONS;
    const PROVING: &'static [&'static str] = F::PROVING;
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = F::READS_TIME;
    const FACT_ROLES: FactRoles = F::FACT_ROLES;
    type Oracle = PerScope<F::Oracle>;
    type Generator = ScopedGenerator<F>;

    fn fact_kind(fact: &Self::Fact) -> usize {
        F::fact_kind(&fact.inner)
    }
    fn can_be_required(fact: &Self::Fact) -> bool {
        F::can_be_required(&fact.inner)
    }
    fn is_annotation(fact: &Self::Fact) -> bool {
        F::is_annotation(&fact.inner)
    }
    /// Always `None`: a node can lead one scope and follow in another, so the cluster as a whole has no leader.
    fn leads(_: &Self::Fact) -> Option<Leadership> {
        None
    }
    fn serves(reply: &Self::Reply) -> bool {
        F::serves(&reply.inner)
    }
    fn is_success(reply: &Self::Reply) -> bool {
        F::is_success(&reply.inner)
    }
    fn is_progress(op: &Self::Op) -> bool {
        F::is_progress(&op.inner)
    }
    fn reads_only(op: &Self::Op) -> bool {
        F::reads_only(&op.inner)
    }
    fn check_request(op: &Self::Op) -> Result<(), String> {
        F::check_request(&op.inner)
    }
    fn parse_op(text: &str) -> Result<Self::Op, String> {
        let wrong = || format!("`{text}` names no scope: expected `g1 ` and an operation");
        let (scope, op) = text.split_once(' ').ok_or_else(wrong)?;
        let number = scope.strip_prefix('g').and_then(|n| n.parse::<u32>().ok()).and_then(|n| n.checked_sub(1));
        Ok(In { scope: number.ok_or_else(wrong)?, inner: F::parse_op(op)? })
    }
}

/// The number of scopes that a workload uses.
pub const SCOPES: Scope = 2;

/// Distributes a workload over [`SCOPES`] scopes. Each has its own keys.
pub struct ScopedGenerator<F: FamilySpec> {
    scopes: Vec<F::Generator>,
}

impl<F: FamilySpec> Generator<Scoped<F>> for ScopedGenerator<F> {
    fn new(keys: u32) -> Self {
        ScopedGenerator { scopes: (0..SCOPES).map(|_| F::Generator::new(keys)).collect() }
    }
    fn draw(&mut self, kind: usize, client: ClientId, draws: &mut Stream) -> In<F::Op> {
        let scope = draws.below(u64::from(SCOPES)) as Scope;
        In { scope, inner: self.scopes[scope as usize].draw(kind, client, draws) }
    }
    fn draw_fresh(&mut self, kind: usize, client: ClientId, draws: &mut Stream) -> In<F::Op> {
        let scope = draws.below(u64::from(SCOPES)) as Scope;
        In { scope, inner: self.scopes[scope as usize].draw_fresh(kind, client, draws) }
    }
    fn read_back(&mut self, survivors: &[bool]) -> Vec<ReadBack<In<F::Op>>> {
        let mut reads = Vec::new();
        for (scope, generator) in (0..).zip(&mut self.scopes) {
            for read in generator.read_back(survivors) {
                reads.push(read.map(|inner| In { scope, inner }));
            }
        }
        reads
    }
    fn learn(&mut self, op: &In<F::Op>, reply: Option<&In<F::Reply>>) {
        self.scopes[op.scope as usize].learn(&op.inner, reply.map(|reply| &reply.inner));
    }
}

//! The former interface of families, for code that was written against an earlier release.
//!
//! An alias cannot rename an associated type. The former traits are therefore separate, and blanket implementations
//! connect them to the current ones.

#![expect(deprecated, reason = "former names refer to each other")]

use crate::node::{Family, NodeId, Stream};
use crate::spec::evidence::Evidence;
use crate::spec::family::{FactRoles, FamilySpec};
use crate::spec::history::{Event, History};
use crate::spec::history_check::{Checked, HistoryCheck};
use crate::spec::oracle::{CheckResults, Oracle};
use serde::Serialize;
use std::convert::Infallible;
use std::fmt::Display;
use std::hash::Hash;

pub use crate::spec::family::{Doubt, FactShape, Generator, Invariant, Leadership, fact};
pub use crate::spec::oracle::Observed;

#[deprecated = "use `spec::oracle::CheckResults`"]
pub type Findings = CheckResults;

#[deprecated = "use `spec::family::FactRoles`"]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Moments {
    pub append: Option<&'static str>,
    pub promise: Option<&'static str>,
    pub lead: Option<&'static str>,
}

#[deprecated = "use `spec::oracle::Oracle`"]
pub trait Ledger<F: Family>: Clone + Eq + Hash {
    fn new(nodes: u32) -> Self;
    fn observe(&mut self, seen: &Observed<F>, findings: &mut Findings);
    fn at_rest(&self, _core: &[bool]) -> Result<(), Evidence> {
        Ok(())
    }
}

/// An old family can contain a built-in oracle.
impl<F: Family, O: Oracle<F>> Ledger<F> for O {
    fn new(nodes: u32) -> Self {
        Oracle::new(nodes)
    }
    fn observe(&mut self, seen: &Observed<F>, findings: &mut Findings) {
        Oracle::observe(self, seen, findings);
    }
    fn at_rest(&self, core: &[bool]) -> Result<(), Evidence> {
        self.is_quiescent(core)
    }
}

/// The oracle of a family that implements [`Judged`].
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct LedgerOracle<L>(L);

impl<F: Judged> Oracle<F> for LedgerOracle<F::Ledger> {
    fn new(nodes: u32) -> Self {
        LedgerOracle(Ledger::new(nodes))
    }
    fn observe(&mut self, seen: &Observed<F>, results: &mut CheckResults) {
        self.0.observe(seen, results);
    }
    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        self.0.at_rest(survivors)
    }
}

#[deprecated = "use `spec::family::FamilySpec`"]
pub trait Judged: Family<Fact: Serialize, Op: Display, Reply: Serialize + Display> {
    const NAME: &'static str;
    const ABOUT: &'static str;
    const INVARIANTS: &'static [Invariant];
    const FACTS: &'static [FactShape];
    const OPERATIONS: &'static [&'static str];
    const HAS_LEADERS: bool;
    const HAS_DOUBTS: bool = false;
    const MOMENTS: Moments = Moments { append: None, promise: None, lead: None };
    const PROMISE: Option<Promise> = None;
    const BEYOND: &'static [Promise] = &[];

    type Ledger: Ledger<Self>;
    type Generator: Generator<Self>;

    fn fact_kind(fact: &Self::Fact) -> usize;
    fn presupposable(fact: &Self::Fact) -> bool;
    fn leads(fact: &Self::Fact) -> Option<Leadership>;
    fn reads_only(op: &Self::Op) -> bool;
    fn parse_op(text: &str) -> Result<Self::Op, String>;

    fn doubt(_: &Self::Fact) -> Option<Doubt> {
        None
    }
    fn core(_: &Self::Ledger, nodes: u32, _lost: &[bool], _: &mut Stream) -> Vec<NodeId> {
        NodeId::all(nodes).collect()
    }

    // The types of these events belong to higher layers, so only an implementation can name them.
    fn on_a_store(_: &History<Self>) -> Option<&[impl CheckedEvent]> {
        None::<&[Infallible]>
    }
    fn as_transactions(_: &History<Self>) -> Option<&[impl CheckedEvent]> {
        None::<&[Infallible]>
    }
    /// Has no effect. Charts use [`FamilySpec::MEASURES`].
    fn as_placement(_: &History<Self>) -> Option<&[impl Sized]> {
        None::<&[Infallible]>
    }
}

#[doc(hidden)]
#[diagnostic::do_not_recommend]
impl<F: Judged> FamilySpec for F {
    const NAME: &'static str = <F as Judged>::NAME;
    const ABOUT: &'static str = <F as Judged>::ABOUT;
    const INVARIANTS: &'static [Invariant] = <F as Judged>::INVARIANTS;
    const FACTS: &'static [FactShape] = <F as Judged>::FACTS;
    const OPERATIONS: &'static [&'static str] = <F as Judged>::OPERATIONS;
    const HAS_LEADERS: bool = <F as Judged>::HAS_LEADERS;
    const HAS_DOUBTS: bool = <F as Judged>::HAS_DOUBTS;

    const FACT_ROLES: FactRoles =
        FactRoles { append: F::MOMENTS.append, promise: F::MOMENTS.promise, lead: F::MOMENTS.lead, suspect: None };
    const HISTORY_CHECKS: &'static [HistoryCheck<F>] = {
        // The length of an array cannot depend on `F`, but only three promises exist.
        let padded = &const { [history_check::<F>(0), history_check::<F>(1), history_check::<F>(2)] };
        padded.split_at(F::PROMISE.is_some() as usize + F::BEYOND.len()).0
    };

    type Oracle = LedgerOracle<F::Ledger>;
    type Generator = <F as Judged>::Generator;

    fn fact_kind(fact: &F::Fact) -> usize {
        <F as Judged>::fact_kind(fact)
    }
    fn can_be_required(fact: &F::Fact) -> bool {
        F::presupposable(fact)
    }
    fn leads(fact: &F::Fact) -> Option<Leadership> {
        <F as Judged>::leads(fact)
    }
    fn doubt(fact: &F::Fact) -> Option<Doubt> {
        <F as Judged>::doubt(fact)
    }
    fn survivors(oracle: &Self::Oracle, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        F::core(&oracle.0, nodes, lost, draws)
    }
    fn reads_only(op: &F::Op) -> bool {
        <F as Judged>::reads_only(op)
    }
    fn parse_op(text: &str) -> Result<F::Op, String> {
        <F as Judged>::parse_op(text)
    }
}

#[deprecated = "use `FamilySpec::HISTORY_CHECKS`"]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Promise {
    Linearizable,
    StrictSerializable,
    Regular,
}

impl Promise {
    pub const fn invariant(self) -> &'static Invariant {
        match self {
            Promise::Linearizable => &Invariant {
                name: "linearizable",
                meaning: "one order of all operations explains all results and respects real time",
                source: "Herlihy & Wing 1990, section 2",
            },
            Promise::StrictSerializable => &Invariant {
                name: "strict-serializable",
                meaning: "one order of all transactions explains all results and respects real time",
                source: "Papadimitriou 1979",
            },
            Promise::Regular => &Invariant {
                name: "regular",
                meaning: "no read returns a value that was certainly overwritten before the read began",
                source: "Lamport 1986, part II, section 2",
            },
        }
    }
}

/// Returns the check at `index` in the sequence of `PROMISE`, `BEYOND` and padding.
const fn history_check<F: Judged>(index: usize) -> HistoryCheck<F> {
    let promised = F::PROMISE.is_some() as usize;
    let promise = match F::PROMISE {
        Some(promise) if index == 0 => promise,
        _ if index - promised < F::BEYOND.len() => F::BEYOND[index - promised],
        _ => Promise::Linearizable,
    };

    HistoryCheck {
        invariant: *promise.invariant(),
        guaranteed: index < promised,
        check: match promise {
            Promise::Linearizable => |history| check(Promise::Linearizable, F::on_a_store(history)),
            Promise::StrictSerializable => |history| check(Promise::StrictSerializable, F::as_transactions(history)),
            Promise::Regular => |history| check(Promise::Regular, F::on_a_store(history)),
        },
    }
}

fn check<E: CheckedEvent>(promise: Promise, history: Option<&[E]>) -> Checked {
    E::check(promise, history.unwrap_or_default())
}

/// An event of a history that can keep or break a [`Promise`].
pub trait CheckedEvent: Sized {
    fn check(promise: Promise, history: &[Self]) -> Checked;
}

/// The operation of such an event. The orphan rule lets higher layers implement only this trait.
pub trait CheckedOp<R>: Sized {
    fn check(promise: Promise, history: &[Event<Self, R>]) -> Checked;
}

impl<O: CheckedOp<R>, R> CheckedEvent for Event<O, R> {
    fn check(promise: Promise, history: &[Self]) -> Checked {
        O::check(promise, history)
    }
}

impl CheckedEvent for Infallible {
    fn check(_: Promise, _: &[Self]) -> Checked {
        Checked { count: 0, verdict: Ok(()) }
    }
}

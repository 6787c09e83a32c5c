//! The family of all actors. Its facts are copies of the nodes.

use crate::Actor;
use crate::oracle::Observer;
use crate::properties::Rules;
use crate::requests::{Answer, OF_STORE, OPERATIONS_KEY, Request, Workload, check_store};
use serde::{Serialize, Serializer};
use serde_json::Value;
use splitbrain_core::node::Family;
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, fact};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::story::{Narrator, Setting};
use splitbrain_families::store::Op;
use splitbrain_families::store::linearizable::LINEARIZABLE;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::rc::Rc;
use std::sync::Arc;

/// The family of the actors of type `A`.
pub struct Actors<A>(PhantomData<A>);

/// A value that is not a part of a state: the exhaustive search neither compares nor hashes it.
#[derive(Clone)]
pub(crate) struct Ignored<T>(pub T);

impl<T> PartialEq for Ignored<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Ignored<T> {}

impl<T> Hash for Ignored<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// A copy of an actor on its way to the oracle.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Copied<A> {
    pub(crate) actor: Rc<A>,
    pub(crate) from: Source<A>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Source<A> {
    /// The memory after a start. It brings the closures along, because an oracle is configured only with JSON.
    Start(Ignored<Arc<Rules<A>>>),
    /// The memory after any other handler.
    Memory,
    /// The disk after a sync.
    Disk,
    /// The memory before a handler that has failed with this message.
    Failure(Rc<str>),
}

impl<A: Actor> fmt::Debug for Copied<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(Actors::<A>::FACTS[Actors::fact_kind(self)].name)
    }
}

impl<A: Actor> Serialize for Copied<A> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{self:?}"))
    }
}

impl<A: Actor> Family for Actors<A> {
    type Op = Request;
    type Reply = Answer;
    type Fact = Copied<A>;
}

impl<A: Actor> FamilySpec for Actors<A> {
    const NAME: &'static str = "actors";
    const ABOUT: &'static str = "nodes that bring their own properties";
    const INVARIANTS: &'static [Invariant] = &[];
    const FACTS: &'static [FactShape] = &[fact("Changed", &[]), fact("Saved", &[])];
    const OPERATIONS: &'static [&'static str] = OF_STORE;
    // An actor then needs no sessions to execute a request only once.
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Saved"), promise: Some("Saved"), lead: None, suspect: None };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] =
        &[HistoryCheck { invariant: LINEARIZABLE, guaranteed: true, check: |history| check_store(history) }];
    type Oracle = Observer<A>;
    type Generator = Workload;

    fn fact_kind(fact: &Copied<A>) -> usize {
        usize::from(fact.from == Source::Disk)
    }
    fn can_be_required(_: &Copied<A>) -> bool {
        false
    }
    fn is_annotation(fact: &Copied<A>) -> bool {
        Self::is_snapshot(fact)
    }
    fn is_snapshot(fact: &Copied<A>) -> bool {
        fact.from != Source::Disk
    }
    fn leads(_: &Copied<A>) -> Option<Leadership> {
        None
    }
    fn reads_only(request: &Request) -> bool {
        matches!(request, Request::Store(Op::Get(_)))
    }
    fn applies(_: &str, config: Option<&Value>, _: bool) -> bool {
        config.is_none_or(|config| config[OPERATIONS_KEY][0] == OF_STORE[0])
    }
    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        crate::story::narrator()
    }
    fn parse_op(text: &str) -> Result<Request, String> {
        Request::parse(text)
    }
}

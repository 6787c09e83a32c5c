//! The family of all actors. Most of its facts are copies of the nodes.

use crate::Actor;
use crate::oracle::Observer;
use crate::properties::Rules;
use crate::requests::{Answer, OF_STORE, OPERATIONS_KEY, Request, Workload, check_store};
use crate::view::shortened;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};
use splitbrain_core::node::{Family, NodeId, RequestId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, UNKNOWN_TERM, fact};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::story::{Narrator, Setting};
use splitbrain_families::store::Op;
use splitbrain_families::store::linearizable::LINEARIZABLE;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::rc::Rc;
use std::sync::Arc;

/// The number of characters of a saved state in a step.
const SAVED_MAX: usize = 120;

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

/// The values of a node's role with which it is the target `leader`.
pub const LEADING_ROLES: [&str; 3] = ["leader", "primary", "master"];

/// What a node tells the oracle and the faults.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Fact<A> {
    Copied(Copied<A>),
    /// The handler with this name has run.
    Handled(&'static str),
    /// The node has another role. If it has led, it no longer does.
    Became(&'static str),
    /// Its new role is one of the [`LEADING_ROLES`].
    Elected,
    /// The next answer to this request has this result.
    Result(RequestId, Rc<A>),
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

impl<A: Actor> fmt::Debug for Fact<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(Actors::<A>::FACTS[Actors::fact_kind(self)].name)
    }
}

impl<A: Actor> Serialize for Fact<A> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Fact::Handled(name) => json!({ "Handled": { "name": name } }).serialize(serializer),
            Fact::Became(role) => json!({ "Became": { "role": role } }).serialize(serializer),
            Fact::Copied(_) | Fact::Elected | Fact::Result(..) => serializer.collect_str(&format_args!("{self:?}")),
        }
    }
}

impl<A: Actor> Family for Actors<A> {
    type Op = Request;
    type Reply = Answer;
    type Fact = Fact<A>;
}

impl<A: Actor> FamilySpec for Actors<A> {
    const NAME: &'static str = "actors";
    const ABOUT: &'static str = "nodes that bring their own properties";
    const INVARIANTS: &'static [Invariant] = &[];
    const FACTS: &'static [FactShape] = &[
        fact("Changed", &[]),
        fact("Saved", &[]),
        fact("Handled", &["name"]),
        fact("Became", &["role"]),
        fact("Elected", &[]),
    ];
    const OPERATIONS: &'static [&'static str] = OF_STORE;
    // An actor then needs no sessions to execute a request only once.
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Saved"), promise: Some("Saved"), lead: Some("Elected"), suspect: None };
    const READS_STEPS: bool = true;
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] =
        &[HistoryCheck { invariant: LINEARIZABLE, guaranteed: true, check: |history| check_store(history) }];
    type Oracle = Observer<A>;
    type Generator = Workload;

    fn fact_kind(fact: &Fact<A>) -> usize {
        match fact {
            Fact::Copied(Copied { from: Source::Disk, .. }) => 1,
            Fact::Copied(_) | Fact::Result(..) => 0,
            Fact::Handled(_) => 2,
            Fact::Became(_) => 3,
            Fact::Elected => 4,
        }
    }
    fn fact_in_words(_: NodeId, fact: &Fact<A>) -> Option<String> {
        let Fact::Copied(Copied { actor, from: Source::Disk }) = fact else { return None };
        Some(format!("has saved {}", shortened(actor, SAVED_MAX)))
    }
    fn can_be_required(_: &Fact<A>) -> bool {
        false
    }
    fn is_annotation(fact: &Fact<A>) -> bool {
        Self::is_snapshot(fact)
    }
    fn is_snapshot(fact: &Fact<A>) -> bool {
        !matches!(fact, Fact::Copied(Copied { from: Source::Disk, .. }))
    }
    fn leads(fact: &Fact<A>) -> Option<Leadership> {
        match fact {
            Fact::Became(_) => Some(Leadership::Ends(0)),
            Fact::Elected => Some(Leadership::Begins(UNKNOWN_TERM)),
            Fact::Copied(_) | Fact::Handled(_) | Fact::Result(..) => None,
        }
    }
    fn leads_group(fact: &Fact<A>) -> Option<(u32, Leadership)> {
        Some((0, Self::leads(fact)?))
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

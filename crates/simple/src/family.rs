//! The family of all actors. Its oracle keeps a copy of each node and calls the closures of the test.

use crate::properties::{Kind, Rules};
use crate::{Actor, Nodes};
use serde::{Serialize, Serializer};
use splitbrain_core::node::{Family, NodeId, SortedSet};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, fact, invariant};
use splitbrain_core::spec::history_check::HistoryCheck;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_core::spec::story::{Narrator, Setting};
use splitbrain_families::store::linearizable::linearizable_check;
use splitbrain_families::store::{self, Op, Reply};
use std::cell::RefCell;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::rc::Rc;
use std::sync::Arc;

/// The operations of the clients. They are the first ones of the store, whose generator takes an index.
pub(crate) const OPERATIONS: &[&str] = store::OPERATIONS.split_at(2).0;

/// The index of the only invariant, which stands for all `always` properties.
const ALWAYS: usize = 0;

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
    type Op = Op;
    type Reply = Reply;
    type Fact = Copied<A>;
}

impl<A: Actor> FamilySpec for Actors<A> {
    const NAME: &'static str = "actors";
    const ABOUT: &'static str = "nodes whose properties are closures";
    const INVARIANTS: &'static [Invariant] = &[invariant("always", "every `always` property holds", "the test")];
    const FACTS: &'static [FactShape] = &[fact("Changed", &[]), fact("Saved", &[])];
    const OPERATIONS: &'static [&'static str] = OPERATIONS;
    // An actor then needs no sessions to execute a request only once.
    const RETRIES: bool = false;
    const HAS_LEADERS: bool = false;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Saved"), promise: Some("Saved"), lead: None, suspect: None };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[linearizable_check(true)];
    type Oracle = Observer<A>;
    type Generator = store::Load;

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
    fn reads_only(op: &Op) -> bool {
        matches!(op, Op::Get(_))
    }
    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        crate::story::narrator()
    }
    fn parse_op(text: &str) -> Result<Op, String> {
        store::parse_op(text)
    }
}

/// The oracle.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Observer<A> {
    nodes: Nodes<A>,
    /// The nodes that have not had their first start. While there are any, the cluster has no state to check.
    unstarted: SortedSet<NodeId>,
    rules: Ignored<Option<Arc<Rules<A>>>>,
    /// The places of the `eventually` properties that have held since the faults ended. `None` before that, and in the
    /// exhaustive search.
    reached: Ignored<RefCell<Option<Vec<usize>>>>,
}

impl<A: Actor> Observer<A> {
    fn receive(&mut self, id: NodeId, Copied { actor, from }: &Copied<A>) {
        let copies = if *from == Source::Disk { &mut self.nodes.disks } else { &mut self.nodes.memories };
        copies[id.index()] = Some(actor.clone());
        if let Source::Start(Ignored(rules)) = from {
            self.rules = Ignored(Some(rules.clone()));
            self.unstarted.remove(&id);
        }
    }

    fn check(&self, rules: &Rules<A>, results: &mut CheckResults) {
        for check in rules.of_kind(Kind::Always) {
            let evidence = || format!("{}; {}", check.property.failure(), self.nodes.describe());
            results.require(ALWAYS, (check.holds)(&self.nodes), evidence);
        }

        // A condition about all nodes would otherwise be met just because the nodes that fail it are down.
        if self.nodes.all_up() {
            for check in rules.of_kind(Kind::Sometimes).filter(|check| (check.holds)(&self.nodes)) {
                rules.seen.note_held(check.place);
            }
        }
    }

    /// Returns the nodes without those that have failed for good, which cannot catch up.
    fn only(&self, survivors: &[bool]) -> Nodes<A> {
        let mut nodes = self.nodes.clone();
        for (memory, survives) in nodes.memories.iter_mut().zip(survivors) {
            memory.take_if(|_| !survives);
        }
        nodes
    }
}

impl<A: Actor> Oracle<Actors<A>> for Observer<A> {
    fn new(nodes: u32) -> Self {
        let nothing = vec![None; nodes as usize];
        Observer {
            nodes: Nodes { memories: nothing.clone(), disks: nothing },
            unstarted: NodeId::all(nodes).collect(),
            rules: Ignored(None),
            reached: Ignored(RefCell::new(None)),
        }
    }

    fn observe(&mut self, seen: &Observed<Actors<A>>, results: &mut CheckResults) {
        match seen {
            Observed::Fact(id, copied) => self.receive(*id, copied),
            Observed::Crashed(id) => self.nodes.memories[id.index()] = None,
            // The copies that a damaged disk still holds follow one by one, so these states are not real.
            Observed::Lost(id) => return self.nodes.disks[id.index()] = None,
            Observed::Holds(id, copied) => return self.receive(*id, copied),
            Observed::Asked(..) | Observed::Answered(..) | Observed::Restarted(_) => return,
        }
        if let (true, Some(rules)) = (self.unstarted.is_empty(), &self.rules.0) {
            self.check(rules, results);
        }
    }

    fn begin_bound(&mut self) {
        self.reached.0.get_mut().get_or_insert_default();
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        let Some(rules) = &self.rules.0 else { return Ok(()) };
        let nodes = self.only(survivors);
        let mut reached = self.reached.0.borrow_mut();

        // The properties need not hold at the same moment, so each one is looked at even if another is missing.
        let mut missing = None;
        for check in rules.of_kind(Kind::Eventually) {
            if reached.as_ref().is_some_and(|places| places.contains(&check.place)) {
                continue;
            }
            if !(check.holds)(&nodes) {
                missing = missing.or(Some(check));
            } else if let Some(places) = reached.as_mut() {
                places.push(check.place);
            }
        }
        missing.map_or(Ok(()), |check| Err(check.property.failure()))
    }
}

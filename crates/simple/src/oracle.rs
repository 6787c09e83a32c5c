//! The oracle of actors. It keeps a copy of each node, and calls the properties.

use crate::evidence::{Changes, Origin};
use crate::family::{Actors, Copied, Fact, Ignored, Source};
use crate::history::History;
use crate::properties::{Check, Kind, Rules};
use crate::{Actor, Nodes};
use splitbrain_core::design::{FALSE_WITH, never_true};
use splitbrain_core::node::{NodeId, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, phrase};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle, ensure};
use splitbrain_core::spec::sometimes::{PropertyKind, Sometimes};
use std::borrow::Cow;
use std::cell::RefCell;
use std::sync::Arc;

/// The check that reports panics. A script that fails violates it too.
const NO_PANIC: &str = "no-panic";

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Observer<A> {
    nodes: Nodes<A>,
    /// The nodes that have not had their first start. While there are any, the cluster has no state to check.
    unstarted: SortedSet<NodeId>,
    /// The rules, which the first start brings.
    rules: Ignored<Option<Arc<Rules<A>>>>,
    /// The places of the properties that the scenario leaves out.
    excepted: Ignored<Vec<usize>>,
    /// Those of the `sometimes` properties that have held.
    held: Ignored<Vec<usize>>,
    /// Those of the `eventually` properties that have held since the faults ended. `None` before that, and in the
    /// exhaustive search.
    reached: Ignored<RefCell<Option<Vec<usize>>>>,
    /// Why one of those has failed to give a result, until a check can report it.
    mistake: Ignored<RefCell<Option<String>>>,
    /// Empty unless the evidence can name the steps that have changed a value.
    changes: Ignored<Changes<A>>,
}

impl<A: Actor> Observer<A> {
    fn receive(&mut self, id: NodeId, Copied { actor, from }: &Copied<A>, results: &CheckResults) {
        let is_first_start = self.unstarted.contains(&id);
        if let Source::Start(Ignored(rules)) = from {
            let excepted = rules.checks.iter().filter(|check| results.is_excepted(check.property.name));
            self.excepted = Ignored(excepted.map(|check| check.place).collect());
            self.rules = Ignored(Some(rules.clone()));
            self.unstarted.remove(&id);
        }

        // Copies that nobody reads would only take the memory of the exhaustive search.
        if self.rules.0.as_ref().is_none_or(|rules| !rules.checks.is_empty()) {
            let copies = if *from == Source::Disk { &mut self.nodes.disks } else { &mut self.nodes.memories };
            copies[id.index()] = Some(actor.clone());
        }
        if let Some(step) = results.step().filter(|_| self.rules.0.as_ref().is_some_and(|rules| rules.reader.is_some()))
        {
            let origin = if *from == Source::Disk { Origin::Disk(id) } else { Origin::Memory(id) };
            self.changes.0.note(origin, (!is_first_start).then_some(step), actor);
        }
    }

    /// Returns the history, if a property looks at it.
    fn history(&mut self) -> Option<&mut History<A>> {
        self.rules.0.as_ref().is_some_and(|rules| rules.shape.keeps_history).then_some(&mut self.nodes.history)
    }

    /// Describes the values that a property reads, if these can be seen.
    fn values_of(&self, check: &Check<A>, nodes: &Nodes<A>) -> Option<Evidence> {
        let reader = self.rules.0.as_ref()?.reader.as_ref()?;
        Some(self.changes.0.describe(&reader(check.place, nodes), nodes))
    }

    /// Returns the first `eventually` property that has not held since the faults ended.
    fn first_unreached(&self, nodes: &Nodes<A>) -> Result<Option<&Check<A>>, String> {
        let Some(rules) = &self.rules.0 else { return Ok(None) };
        let mut reached = self.reached.0.borrow_mut();

        // The properties need not hold at the same moment, so each one is looked at even if another is missing.
        let mut missing = None;
        for check in rules.of_kind(Kind::Eventually).filter(|check| !self.excepted.0.contains(&check.place)) {
            if reached.as_ref().is_some_and(|places| places.contains(&check.place)) {
                continue;
            }
            match ((check.holds)(nodes), reached.as_mut()) {
                (Ok(false), _) => missing = missing.or(Some(check)),
                (Ok(true), places) => places.into_iter().for_each(|places| places.push(check.place)),
                // The run stops waiting, so that its next check reports the mistake.
                (Err(why), Some(_)) => _ = self.mistake.0.borrow_mut().get_or_insert(why),
                (Err(why), None) => return Err(why),
            }
        }
        Ok(missing)
    }

    fn report_mistake(&mut self, results: &mut CheckResults) {
        if let Some(why) = self.mistake.0.get_mut().take() {
            results.fail_own(NO_PANIC, why.into());
        }
    }

    /// Returns the message of a property that has failed to give a result.
    fn check(&mut self, results: &mut CheckResults) -> Result<(), String> {
        let Some(rules) = self.rules.0.as_ref().filter(|_| self.unstarted.is_empty()) else { return Ok(()) };
        let counted = |kind| rules.of_kind(kind).filter(|check| !self.excepted.0.contains(&check.place));

        for check in counted(Kind::Always) {
            let values = || self.values_of(check, &self.nodes).unwrap_or_else(|| phrase!("{}", self.nodes.describe()));
            let evidence = || phrase!("{FALSE_WITH}{}", values());
            results.check_own(check.property.name, ensure((check.holds)(&self.nodes)?, evidence));
        }

        // A condition about all nodes would otherwise be met just because the nodes that fail it are down.
        for check in counted(Kind::Sometimes).filter(|_| self.nodes.all_up()) {
            if self.held.0.contains(&check.place) {
                continue;
            }
            results.check_own(check.property.name, Ok(()));
            if (check.holds)(&self.nodes)? {
                self.held.0.push(check.place);
                results.note_reached(check.property.name);
                rules.seen.note_held(check.place);
            }
        }
        Ok(())
    }

    /// Returns the nodes without those that have failed for good, which cannot catch up.
    fn only(&self, survivors: &[bool]) -> Cow<'_, Nodes<A>> {
        if !survivors.contains(&false) {
            return Cow::Borrowed(&self.nodes);
        }
        let mut nodes = self.nodes.clone();
        for (memory, survives) in nodes.memories.iter_mut().zip(survivors) {
            memory.take_if(|_| !survives);
        }
        Cow::Owned(nodes)
    }
}

impl<A: Actor> Oracle<Actors<A>> for Observer<A> {
    fn new(nodes: u32) -> Self {
        let nothing = vec![None; nodes as usize];
        Observer {
            nodes: Nodes { memories: nothing.clone(), disks: nothing, history: History::default() },
            unstarted: NodeId::all(nodes).collect(),
            rules: Ignored(None),
            excepted: Ignored(Vec::new()),
            held: Ignored(Vec::new()),
            reached: Ignored(RefCell::new(None)),
            mistake: Ignored(RefCell::new(None)),
            changes: Ignored(Changes::new()),
        }
    }

    fn observe(&mut self, seen: &Observed<Actors<A>>, results: &mut CheckResults) {
        self.report_mistake(results);
        match *seen {
            Observed::Fact(id, Fact::Copied(Copied { from: Source::Failure(why), .. })) => {
                return results.fail_own(NO_PANIC, format!("{id} {why}").into());
            }
            Observed::Fact(id, Fact::Copied(copied)) => self.receive(id, copied, results),
            Observed::Fact(_, Fact::Result(request, result)) => return self.nodes.history.prepare(*request, result),
            Observed::Crashed(id) => self.nodes.memories[id.index()] = None,
            // The copies that a damaged disk still holds follow one by one, so these states are not real.
            Observed::Lost(id) => return self.nodes.disks[id.index()] = None,
            Observed::Holds(id, Fact::Copied(copied)) => return self.receive(id, copied, results),
            Observed::Asked(id, request) => {
                if !self.history().is_some_and(|history| history.ask(id, *request)) {
                    return;
                }
            }
            Observed::Answered(node, id, outcome) => {
                if !self.history().is_some_and(|history| history.answer(node, id, outcome)) {
                    return;
                }
            }
            Observed::Fact(..) | Observed::Holds(..) | Observed::Restarted(_) => return,
        }
        if let Err(why) = self.check(results) {
            results.fail_own(NO_PANIC, why.into());
        }
    }

    fn at_end(&mut self, _: &[bool], results: &mut CheckResults) {
        self.report_mistake(results);
        // The cluster has settled, so all of these have held.
        for check in self.rules.0.iter().flat_map(|rules| rules.of_kind(Kind::Eventually)) {
            results.check_own(check.property.name, Ok(()));
        }
    }

    fn sometimes(&self) -> Sometimes {
        let mut all = Sometimes::default();
        for check in self.rules.0.iter().flat_map(|rules| rules.of_kind(Kind::Sometimes)) {
            if !self.excepted.0.contains(&check.place) {
                let has_held = self.held.0.contains(&check.place);
                all.note_property(check.property.name, PropertyKind::Sometimes, has_held.then_some(true));
            }
        }
        all
    }

    fn begin_bound(&mut self) {
        self.reached.0.get_mut().get_or_insert_default();
    }

    fn is_at_rest(&self, survivors: &[bool]) -> bool {
        matches!(self.first_unreached(&self.only(survivors)), Ok(None))
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        let nodes = self.only(survivors);
        let Some(check) = self.first_unreached(&nodes)? else { return Ok(()) };
        let values = self.values_of(check, &nodes).map(|values| phrase!(": {FALSE_WITH}{values}"));
        Err(phrase!("{}{}", never_true(check.property.name), values.unwrap_or_default()))
    }
}

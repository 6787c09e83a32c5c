//! Computes the successors of a state from the remembered results of handlers and oracles. This needs only numbers, so
//! any thread can do it.

use crate::memory::{Leaving, NOTHING, Reach, Results, Span, Transition};
use crate::pairs::Pairs;
use crate::states::{CRASHES_LEFT, JUDGEMENT, LOCALS, LOSSES_LEFT, State, TIMERS_LEFT};
use crate::symmetry::Symmetry;

/// What each remaining crash, loss and timer adds to a fingerprint. Any large odd numbers will do.
pub(super) const PER_CRASH: u128 = 0x9E37_79B9_7F4A_7C15_F39C_C060_5CED_C835;
pub(super) const PER_LOSS: u128 = 0xD6E8_FEB8_6659_FD93_2545_F491_4F6C_DD1D;
pub(super) const PER_TIMER: u128 = 0xC2B2_AE3D_27D4_EB4F_1656_67B1_9E37_79F9;

/// What can make a node take a step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// The first start.
    Boot,
    /// Its timers, its crash or its restart.
    Own,
    /// The item with this number.
    Item(u32),
}

/// A step from a state.
#[derive(Clone, Copy)]
pub(super) struct Step {
    pub transition: u32,
    /// The judgement after the step.
    pub judgement: u32,
    /// The fingerprint after the step, with all messages in flight.
    pub fingerprint: u128,
}

/// Receives the steps from a state.
pub(super) trait Visitor {
    fn step(&mut self, step: Step);
    /// A step that changes nothing, such as the delivery of an old message. Many steps are of this kind.
    fn idle(&mut self, State { fingerprint, words }: State, transition: u32) {
        self.step(Step { transition, judgement: words[JUDGEMENT], fingerprint });
    }
    /// Some results of this cause at this node are not known yet.
    fn unknown(&mut self, node: usize, cause: Cause);
}

/// Everything that the search knows about steps so far.
#[derive(Clone, Copy)]
pub(super) struct Tables<'t> {
    pub nodes: usize,
    /// Whether the network is a set.
    pub set: bool,
    pub in_flight_max: Option<u32>,
    /// The node that starts next, while the nodes are started.
    pub booting: Option<usize>,
    pub results: &'t Results,
    /// For each judgement and each set of observations, the judgement after them.
    pub judged: &'t Pairs<u32>,
    pub local_prints: &'t [u128],
    pub item_prints: &'t [u128],
    pub judgement_prints: &'t [u128],
    pub symmetry: &'t Symmetry,
}

impl Tables<'_> {
    /// Visits every possible step: first each node's own events, then the delivery of each item in flight.
    #[inline(always)]
    pub fn visit(&self, state: State, visitor: &mut impl Visitor) {
        let (locals, in_flight) = state.words[LOCALS..].split_at(self.nodes);
        if let Some(node) = self.booting {
            return self.visit_all(state, (node, Cause::Boot), self.results.of(locals[node], Cause::Boot), visitor);
        }

        for (node, local) in locals.iter().enumerate() {
            self.visit_all(state, (node, Cause::Own), self.results.of(*local, Cause::Own), visitor);
        }

        let mut last = NOTHING;
        for item in in_flight {
            // A bag may contain an item twice, but both deliveries lead to the same state.
            if std::mem::replace(&mut last, *item) != *item {
                let (node, cause) = (self.results.address(*item).to as usize, Cause::Item(*item));
                self.visit_all(state, (node, cause), self.results.of(locals[node], cause), visitor);
            }
        }
    }

    #[inline(always)]
    fn visit_all(&self, state: State, (node, cause): (usize, Cause), span: Option<Span>, visitor: &mut impl Visitor) {
        let Some(span) = span else { return visitor.unknown(node, cause) };
        for number in span.numbers() {
            let transition = self.results.transition(number);
            let fingerprint = match transition.reach {
                Reach::Nothing => {
                    visitor.idle(state, number);
                    continue;
                }
                Reach::Node => state.fingerprint,
                Reach::Cluster if transition.is_possible(state.words) => self.with_sent(state, transition),
                Reach::Cluster => continue,
            };
            match self.judged(State { fingerprint, ..state }, number, transition) {
                Some(step) => visitor.step(step),
                None => return visitor.unknown(node, cause),
            }
        }
    }

    /// Takes a transition. Returns `None` if its observations have not been judged in this state.
    pub fn step(&self, state: State, number: u32) -> Option<Step> {
        let transition = self.results.transition(number);
        self.judged(State { fingerprint: self.with_sent(state, transition), ..state }, number, transition)
    }

    /// Returns the fingerprint of a state with the messages that a transition sends.
    #[inline(always)]
    fn with_sent(&self, state: State, transition: &Transition) -> u128 {
        let (mut fingerprint, in_flight) = (state.fingerprint, &state.words[LOCALS + self.nodes..]);
        for item in self.results.sent_messages(transition) {
            if !self.set || in_flight.binary_search(item).is_err() {
                fingerprint = fingerprint.wrapping_add(self.item_prints[*item as usize]);
            }
        }
        fingerprint
    }

    /// Adds the other changes of a transition.
    #[inline(always)]
    fn judged(&self, state: State, number: u32, transition: &Transition) -> Option<Step> {
        let (mut judgement, mut fingerprint) =
            (state.words[JUDGEMENT], state.fingerprint.wrapping_add(transition.change));
        if transition.observations != NOTHING {
            let after = self.judged.get(judgement, transition.observations)?;
            if after != judgement {
                fingerprint = fingerprint
                    .wrapping_add(self.judgement_prints[after as usize])
                    .wrapping_sub(self.judgement_prints[judgement as usize]);
                judgement = after;
            }
        }
        Some(Step { transition: number, judgement, fingerprint })
    }

    /// Writes the state after a transition to `after`.
    #[inline]
    pub fn successor(&self, before: &[u32], transition: &Transition, judgement: u32, after: &mut Vec<u32>) {
        after.clear();
        after.extend_from_slice(before);
        after[JUDGEMENT] = judgement;
        after[CRASHES_LEFT] -= u32::from(transition.crashes);
        after[LOSSES_LEFT] -= u32::from(transition.loses);
        after[TIMERS_LEFT] -= u32::from(transition.fires);
        after[LOCALS + transition.node.index()] = transition.local;

        let in_flight = LOCALS + self.nodes;
        if let Some(Leaving { first, count }) = transition.leaves {
            let place = in_flight + after[in_flight..].binary_search(&first).expect("what is delivered is in flight");
            after.drain(place..place + count as usize);
        }
        for item in self.results.sent_messages(transition) {
            match after[in_flight..].binary_search(item) {
                Ok(_) if self.set => {}
                Ok(place) | Err(place) => after.insert(in_flight + place, *item),
            }
        }
    }

    /// Computes the fingerprint of a state from all its parts. The items may be in any order.
    pub fn fingerprint(&self, words: &[u32]) -> u128 {
        let (locals, in_flight) = words[LOCALS..].split_at(self.nodes);
        let mut sum = self.judgement_prints[words[JUDGEMENT] as usize]
            .wrapping_add(PER_CRASH.wrapping_mul(words[CRASHES_LEFT].into()))
            .wrapping_add(PER_LOSS.wrapping_mul(words[LOSSES_LEFT].into()))
            .wrapping_add(PER_TIMER.wrapping_mul(words[TIMERS_LEFT].into()));
        for local in locals {
            sum = sum.wrapping_add(self.local_prints[*local as usize]);
        }
        for item in in_flight {
            sum = sum.wrapping_add(self.item_prints[*item as usize]);
        }
        sum
    }

    /// Returns whether the fingerprint of a [`Step`] is all that identifies the next state.
    #[inline]
    pub fn is_plain(&self) -> bool {
        self.in_flight_max.is_none() && !self.is_symmetric()
    }

    /// States in which only some nodes have started are never compared under symmetry.
    #[inline]
    pub fn is_symmetric(&self) -> bool {
        self.booting.is_none() && !self.symmetry.is_trivial()
    }
}

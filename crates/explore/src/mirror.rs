//! Learns and verifies a symmetry by running the code, so protocols need not say how to rename a node.
//!
//! For each step that the search takes, the learner also takes its mirror image: the step in which two nodes have
//! swapped their names. The results of the two steps become each other's images. If a part ever gets two different
//! images, the nodes are not interchangeable. Otherwise every execution has a mirror image with the same verdict.
//! That holds even if a mirror image is guessed wrongly: the worst result is a search without symmetry.

use crate::learner::{Learner, Stop};
use crate::memory::{Memory, NOTHING, Span, Transition};
use crate::model::{Event, ItemView};
use crate::states::{JUDGEMENT, LOCALS};
use crate::successors::Cause;
use crate::symmetry::Swap;
use splitbrain_core::node::NodeId;

impl Learner<'_> {
    /// Sets the images of the state in which no node has started.
    pub fn mirror_start(&mut self, words: &[u32]) -> Result<(), Stop> {
        let (locals, requests) = words[LOCALS..].split_at(self.search.nodes as usize);
        let memory = &self.memory;
        let content = |item: u32| match memory.view(item) {
            ItemView::Request { to, request, op } => (to, request, op.to_string()),
            ItemView::Message { .. } => unreachable!("no message is sent before the start"),
        };

        for swap in &mut self.symmetry.swaps {
            swap.judgements.join(words[JUDGEMENT], words[JUDGEMENT]);
            for (node, local) in NodeId::all(self.search.nodes).zip(locals) {
                swap.locals.join(*local, locals[swap.node(node).index()]);
            }

            let contents: Vec<_> = requests.iter().map(|item| content(*item)).collect();
            for (item, (to, request, op)) in requests.iter().zip(&contents) {
                let mirrored = (swap.node(*to), *request, op.clone());
                let image = contents.iter().position(|other| *other == mirrored);
                if !image.is_some_and(|place| swap.items.join(*item, requests[place])) {
                    return Err(Stop::Asymmetry(swap.nodes));
                }
            }
        }
        Ok(())
    }

    /// Takes the mirror images of all new steps and checks, and then theirs, until none is missing.
    pub fn mirror(&mut self) -> Result<(), Stop> {
        if self.symmetry.is_trivial() {
            self.memory.fresh.clear();
            self.judge.fresh.clear();
            return Ok(());
        }

        // First in, first out: a step comes after the one that gave its local state and its item their images.
        while let Some((local, cause, span)) = self.memory.fresh.pop_front() {
            for swap in 0..self.symmetry.swaps.len() {
                self.mirror_steps(swap, local, cause, span)?;
            }
        }
        while let Some(check) = self.judge.fresh.pop_front() {
            self.check_limits()?;
            for swap in 0..self.symmetry.swaps.len() {
                self.mirror_check(swap, check)?;
            }
        }
        self.symmetry.extend_orbits(self.memory.locals.len(), self.memory.items.len());
        Ok(())
    }

    fn mirror_steps(&mut self, place: usize, local: u32, cause: Cause, span: Span) -> Result<(), Stop> {
        let swap = &self.symmetry.swaps[place];
        let mirrored = match cause {
            Cause::Item(item) => Cause::Item(swap.items.of(item)),
            Cause::Boot | Cause::Own => cause,
        };
        let others = self.results_of(swap.locals.of(local), mirrored)?;

        let (swap, memory) = (&mut self.symmetry.swaps[place], &self.memory);
        for (number, index) in span.numbers().zip(0..) {
            let transition = memory.results.transition(number);
            let image = find_image(swap, memory, transition, others, index);
            if !image.is_some_and(|image| join(swap, memory, transition, image)) {
                return Err(Stop::Asymmetry(swap.nodes));
            }
        }
        Ok(())
    }

    fn mirror_check(&mut self, place: usize, [before, observations, after]: [u32; 3]) -> Result<(), Stop> {
        let swap = &mut self.symmetry.swaps[place];
        let observations = swap.observations.of(observations);
        let value = self.memory.all_observations.value(observations);
        match self.judge.judge(swap.judgements.of(before), observations, value) {
            Ok(image) if swap.judgements.join(after, image) => Ok(()),
            Ok(_) | Err(_) => Err(Stop::Asymmetry(swap.nodes)),
        }
    }
}

/// Guesses the mirror image of a transition among `others`. It usually has the same index.
fn find_image<'m>(
    swap: &Swap,
    memory: &'m Memory,
    transition: &Transition,
    others: Span,
    index: usize,
) -> Option<&'m Transition> {
    let timer = timer_text(memory, transition).map(|text| swap_names(&text, swap));
    let receivers = sent_by_receiver(memory, transition, |to| swap.node(to));
    let is_alike = |other: &&Transition| {
        let other_receivers = sent_by_receiver(memory, other, |to| to);
        std::mem::discriminant(&other.event) == std::mem::discriminant(&transition.event)
            && other.cut == transition.cut
            && other_receivers.iter().map(|(to, _)| to).eq(receivers.iter().map(|(to, _)| to))
    };

    let at_index = others.numbers().nth(index);
    let alike = at_index.into_iter().chain(others.numbers()).map(|number| memory.results.transition(number));
    let mut alike = alike.filter(is_alike);
    alike.clone().find(|other| timer_text(memory, other) == timer).or_else(|| alike.next())
}

/// Makes the results of two transitions each other's images. Returns false if they cannot be.
fn join(swap: &mut Swap, memory: &Memory, transition: &Transition, image: &Transition) -> bool {
    let is_within = |transition: &Transition| memory.results.is_within(transition.local);
    let have_same_effect = is_within(transition) == is_within(image)
        && transition.leaves.is_some() == image.leaves.is_some()
        && (transition.observations == NOTHING) == (image.observations == NOTHING);

    let sent = sent_by_receiver(memory, transition, |to| swap.node(to));
    let mut pairs = sent.into_iter().zip(sent_by_receiver(memory, image, |to| to));
    have_same_effect
        && swap.locals.join(transition.local, image.local)
        && pairs.all(|((_, item), (_, other))| swap.items.join(item, other))
        && (image.observations == NOTHING || swap.observations.join(transition.observations, image.observations))
}

/// Returns the sent items with their renamed receivers, ordered by receiver, and then as they were sent.
fn sent_by_receiver(memory: &Memory, transition: &Transition, rename: impl Fn(NodeId) -> NodeId) -> Vec<(NodeId, u32)> {
    let receiver = |item: u32| rename(NodeId::new(memory.results.address(item).to));
    let mut sent: Vec<_> = memory.results.sent(transition).iter().map(|item| (receiver(*item), *item)).collect();
    sent.sort_by_key(|(to, _)| *to);
    sent
}

fn timer_text(memory: &Memory, transition: &Transition) -> Option<String> {
    let Event::Fire { local, timer } = transition.event else { return None };
    Some(memory.timer_text(local, timer))
}

/// Swaps the names of the two nodes in the text of a timer, such as `Retry(n2)`.
fn swap_names(text: &str, swap: &Swap) -> String {
    let mut swapped = String::new();
    for piece in text.split_inclusive(|c: char| !c.is_alphanumeric()) {
        let word = piece.trim_end_matches(|c: char| !c.is_alphanumeric());
        match word.parse::<NodeId>() {
            Ok(node) => swapped += &format!("{}{}", swap.node(node), &piece[word.len()..]),
            Err(_) => swapped += piece,
        }
    }
    swapped
}

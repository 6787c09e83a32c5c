//! The source of a node's random choices: a random stream in normal runs, a list in schedules and the exhaustive
//! search.

use crate::node::{Chance, SortedMap, Stream};
use std::collections::VecDeque;

/// The source of the results of [`Context::choose`](crate::node::Context::choose).
#[derive(Clone, Debug)]
pub enum Choices {
    /// The results are drawn from the node's own stream.
    Seeded(Stream),
    /// The same, but some choices have another result.
    Changed {
        /// The node's stream.
        stream: Stream,
        /// The new results, by the number of the choice, from 1.
        results: SortedMap<u64, u64>,
    },
    /// The results come from a list, and are 0 after its end. `asked` records the bound of every choice, so the
    /// exhaustive search can enumerate all combinations of results.
    Scripted {
        /// The remaining results.
        script: VecDeque<u64>,
        /// The bounds of all choices so far.
        asked: Vec<u64>,
        /// The first result that was not below its bound, and that bound. This is a mistake in the list and not in the
        /// node, so the node gets 0 instead.
        wrong: Option<(u64, u64)>,
    },
}

impl Choices {
    /// Creates a source that returns these results in order.
    pub fn scripted(answers: impl IntoIterator<Item = u64>) -> Self {
        Choices::Scripted { script: answers.into_iter().collect(), asked: Vec::new(), wrong: None }
    }

    /// Changes all random choices from now on. Those from a list stay the same.
    pub fn rekey(&mut self, salt: u64) {
        match self {
            Choices::Seeded(stream) | Choices::Changed { stream, .. } => stream.rekey(salt),
            Choices::Scripted { .. } => {}
        }
    }

    /// Returns the new results that were never used, with the numbers of their choices.
    pub fn unused(&self) -> Vec<(u64, u64)> {
        match self {
            Choices::Changed { results, .. } => results.iter().map(|(number, result)| (*number, *result)).collect(),
            Choices::Seeded(_) | Choices::Scripted { .. } => Vec::new(),
        }
    }

    /// Returns the number of choices so far.
    pub(crate) fn made(&self) -> u64 {
        match self {
            Choices::Seeded(stream) | Choices::Changed { stream, .. } => stream.drawn(),
            Choices::Scripted { asked, .. } => asked.len() as u64,
        }
    }

    /// Returns whether a rare event happens. A list says so itself, with 1 for yes.
    pub fn sometimes(&mut self, chance: Chance) -> bool {
        match self {
            Choices::Seeded(stream) => chance.happens(stream.next_word() as u32),
            Choices::Changed { stream, results } => {
                let happens = chance.happens(stream.next_word() as u32);
                replaced(results, stream.drawn(), 2).map_or(happens, |result| result == 1)
            }
            Choices::Scripted { .. } => self.choose(2) == 1,
        }
    }

    /// Returns a number from 0 to `bound - 1`.
    ///
    /// # Panics
    /// Panics if `bound` is 0.
    #[track_caller]
    pub fn choose(&mut self, bound: u64) -> u64 {
        match self {
            Choices::Seeded(stream) => stream.below(bound),
            Choices::Changed { stream, results } => {
                let result = stream.below(bound);
                replaced(results, stream.drawn(), bound).unwrap_or(result)
            }
            Choices::Scripted { script, asked, wrong } => {
                assert!(bound > 0, "a choice among nothing");
                asked.push(bound);
                let answer = script.pop_front().unwrap_or(0);
                if answer < bound {
                    return answer;
                }
                wrong.get_or_insert((answer, bound));
                0
            }
        }
    }
}

/// Takes the new result of choice `number`, if there is one and it is below `bound`.
fn replaced(results: &mut SortedMap<u64, u64>, number: u64, bound: u64) -> Option<u64> {
    results.get(&number).filter(|result| **result < bound)?;
    results.remove(&number)
}

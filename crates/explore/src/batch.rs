//! Expands a batch of states with several threads, with the result that one thread would have.
//!
//! 1. Threads expand the chunks of the batch, as far as the steps are known.
//! 2. The calling thread runs the missing handlers and checks, in the order of the states.
//! 3. Threads fill the gaps.
//! 4. Threads record the candidates, each in its own shards of the visited states.
//! 5. Threads write the new states of their chunks.
//!
//! The sizes of batches and chunks never depend on the number of threads.

use crate::breadth::Breadth;
use crate::chunk::{Chunk, Origin, Short};
use crate::learner::Stop;
use crate::successors::{Cause, Step, Visitor};

/// The maximum number of chunks in a batch, and therefore of threads.
pub(super) const CHUNKS: usize = 32;
/// The maximum numbers of states and of candidates in a chunk. A batch should fit into the caches.
pub(super) const STATES_PER_CHUNK: u32 = 64;
const CANDIDATES_PER_CHUNK: usize = 8192;

impl Breadth<'_> {
    /// Expands the next states before the one with the number `end`.
    pub fn expand_batch(&mut self, end: u32) -> Result<(), Stop> {
        self.learner.budget = self.search.memory.saturating_sub(self.bytes_beside_learner(&[]));
        self.learner.check_limits()?;

        let mut chunks = std::mem::take(&mut self.chunks);
        let count = self.divide(&mut chunks, end);
        let result = self.expand_chunks(&mut chunks[..count]);
        self.chunks = chunks;
        result
    }

    /// Assigns states to the chunks. Returns the number of chunks in use.
    fn divide(&self, chunks: &mut [Chunk], end: u32) -> usize {
        // Close to the limit, batches get small, so that few handlers run for states behind it.
        let left = u32::try_from((self.states_max() - self.distinct) / 16 + 1).unwrap_or(u32::MAX);
        let end = end.min(self.expanded.saturating_add(left));

        let (mut start, mut count) = (self.expanded, 0);
        while start < end && count < chunks.len() {
            chunks[count].states = start..end.min(start.saturating_add(self.chunk_length));
            (start, count) = (chunks[count].states.end, count + 1);
        }
        count
    }

    fn expand_chunks(&mut self, chunks: &mut [Chunk]) -> Result<(), Stop> {
        // The candidates may take about a tenth of the memory.
        let room = (self.search.memory / CHUNKS / 1024).clamp(16, CANDIDATES_PER_CHUNK);

        let (tables, queue) = (self.learner.tables(), &self.queue);
        self.threads.each(chunks.len(), chunks, &|_, chunk| chunk.expand(&tables, queue, room));
        let mut chunks = up_to_first_short(chunks);

        let violation = match self.learn(chunks) {
            Ok(()) => None,
            Err(violation @ Stop::Violation(..)) => Some(violation),
            Err(other) => return Err(other),
        };

        let incomplete = chunks.iter().filter(|chunk| !chunk.unknown.is_empty()).count();
        let (tables, queue) = (self.learner.tables(), &self.queue);
        self.threads.each(incomplete, chunks, &|_, chunk| chunk.fill_gaps(&tables, queue, room));
        chunks = up_to_first_short(chunks);

        self.record(chunks)?;
        let last = chunks.last().expect("a batch has a chunk");
        self.chunk_length = match last.short {
            Some(Short::Unknown) => {
                self.generated += 1;
                return Err(violation.expect("only a violation leaves a step unknown"));
            }
            // If a violation lies behind this chunk, a later batch finds it again.
            Some(Short::Full) => (last.states.len() as u32).div_ceil(2),
            None => STATES_PER_CHUNK.min(self.chunk_length + self.chunk_length.div_ceil(4)),
        };

        let expanded = last.states.end;
        self.store(chunks);
        self.expanded = expanded;
        Ok(())
    }

    fn learn(&mut self, chunks: &[Chunk]) -> Result<(), Stop> {
        for (state, node, cause) in chunks.iter().flat_map(|chunk| &chunk.unknown) {
            self.learner.learn((*state, self.queue.state(*state).words), *node, *cause)?;
        }
        Ok(())
    }

    /// Finds out which candidates are new, and counts them.
    fn record(&mut self, chunks: &mut [Chunk]) -> Result<(), Stop> {
        let segments: usize = chunks.iter().map(Chunk::segment_bytes_max).sum();
        if self.bytes_beside_learner(chunks) + self.learner.bytes() + segments > self.search.memory {
            return Err(Stop::Memory);
        }
        let recorded = &*chunks;
        self.threads.each(chunks.len(), &mut self.seen, &|place, shard| shard.record(place, recorded));

        let (tables, queue, seen) = (self.learner.tables(), &self.queue, &self.seen);
        self.threads.each(chunks.len(), chunks, &|place, chunk| chunk.collect(place, seen, &tables, queue));

        for chunk in chunks {
            let allowed = self.states_max() - self.distinct;
            if allowed > 0 && !chunk.new.is_empty() {
                self.depth = self.level + 1;
            }
            if chunk.new.len() > allowed {
                self.count_up_to(chunk, allowed);
                return Err(Stop::States);
            }
            self.distinct += chunk.new.len();
            self.beyond += chunk.new.len() - chunk.origins.len();
            self.generated += chunk.generated;
            self.truncated |= chunk.truncated;
        }
        Ok(())
    }

    /// Counts the first `allowed` new states of a chunk, and its steps up to the next one.
    fn count_up_to(&mut self, chunk: &Chunk, allowed: usize) {
        let tables = self.learner.tables();
        let origin = |index: &u32| chunk.candidates[*index as usize].origin;
        let is_beyond = |at: &Origin| !tables.results.is_within(tables.results.transition(at.transition).local);
        self.distinct += allowed;
        self.beyond += chunk.new[..allowed].iter().map(origin).filter(is_beyond).count();

        let last = origin(&chunk.new[allowed]);
        let mut counter = Counter { steps: 0, last: None, is_done: false };
        for state in chunk.states.start..=last.parent {
            counter.last = (state == last.parent).then_some(last.transition);
            tables.visit(self.queue.state(state), &mut counter);
        }
        self.generated += counter.steps;
    }

    /// Adds the new states within the state constraint to the queue.
    fn store(&mut self, chunks: &mut [Chunk]) {
        for chunk in chunks {
            self.queue.append(std::mem::take(&mut chunk.segment));
            self.origins.extend_from_slice(&chunk.origins);
        }
    }
}

/// A batch has no holes, so the chunks after a short one wait for the next batch.
fn up_to_first_short(chunks: &mut [Chunk]) -> &mut [Chunk] {
    let count = chunks.iter().position(|chunk| chunk.short.is_some()).map_or(chunks.len(), |place| place + 1);
    &mut chunks[..count]
}

/// Counts steps up to and including a transition.
struct Counter {
    steps: u64,
    last: Option<u32>,
    is_done: bool,
}

impl Visitor for Counter {
    fn step(&mut self, step: Step) {
        self.steps += u64::from(!self.is_done);
        self.is_done |= self.last == Some(step.transition);
    }

    fn unknown(&mut self, _: usize, _: Cause) {}
}

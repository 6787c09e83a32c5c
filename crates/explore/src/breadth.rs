//! The breadth-first search. It visits states in the order of their depth, so the first violation has a shortest path.

use crate::batch::{CHUNKS, STATES_PER_CHUNK};
use crate::canonical::Canonical;
use crate::chunk::{Chunk, Origin};
use crate::judge::{Broken, NO_PANIC};
use crate::learner::{Learner, Stop};
use crate::model::AnySearch;
use crate::options::Findings;
use crate::path::{Written, schedule};
use crate::report::{Ended, Report, Violation};
use crate::seen::{Shard, shard_of};
use crate::states::{Queue, Segment, State};
use crate::symmetry::Symmetry;
use crate::threads::Threads;
use crate::{liveness, room, start};
use splitbrain_core::spec::evidence::phrase;
use splitbrain_engine::cluster::panics::{Panic, catch_panic};

/// Runs a search to its end.
pub(super) fn explore_any(search: &AnySearch) -> Findings {
    let threads = Threads::new(search.options.jobs);
    let mut asymmetries = Vec::new();
    loop {
        let symmetry = match search.options.symmetry {
            true => Symmetry::despite(search.nodes, &asymmetries),
            false => Symmetry::default(),
        };
        let mut breadth = Breadth::new(search, &threads, symmetry);
        let searched = catch_panic(|| breadth.boot().and_then(|()| breadth.search()));
        let findings = match searched.unwrap_or_else(|panic| Err(panicked(panic))) {
            Err(Stop::Asymmetry(asymmetry)) => {
                asymmetries.push(asymmetry);
                None
            }
            searched => Some(breadth.conclude(searched.err())),
        };

        // Nodes and messages may panic when they are dropped, but there is nothing left to find.
        if let Err(panic) = catch_panic(|| drop(breadth)) {
            panic.of_others();
        }
        if let Some(findings) = findings {
            return findings;
        }
    }
}

/// Describes a panic outside a step. Panics during a step are caught there.
fn panicked(panic: Panic) -> Stop {
    Stop::Panicked(format!("code of the protocol or its family panicked: {}", panic.of_others()))
}

pub(super) struct Breadth<'a> {
    pub search: &'a AnySearch<'a>,
    pub threads: &'a Threads,
    pub learner: Learner<'a>,
    pub seen: Vec<Shard>,
    /// The lines that lead to the first state.
    pub start: Written,
    /// The states within the state constraint. Those that are expanded stay only for the check of `eventually`.
    pub queue: Queue,
    /// For each state that is or was in the queue, how it was reached.
    pub origins: Vec<Origin>,
    /// The numbers of the first state in which all nodes have started, and of the next state to expand.
    pub started: u32,
    pub expanded: u32,
    pub chunks: Vec<Chunk>,
    pub chunk_length: u32,
    /// The depth of the states that are being expanded, and that of the deepest state found.
    pub level: u32,
    pub depth: u32,
    pub distinct: usize,
    pub generated: u64,
    pub beyond: usize,
    /// Whether some step had more ways to lose messages than were tried.
    pub truncated: bool,
}

impl<'a> Breadth<'a> {
    fn new(search: &'a AnySearch, threads: &'a Threads, symmetry: Symmetry) -> Self {
        Breadth {
            search,
            threads,
            learner: Learner::new(search, symmetry),
            seen: Shard::all(),
            start: Written::default(),
            queue: Queue::default(),
            origins: Vec::new(),
            started: u32::MAX,
            expanded: 0,
            chunks: (0..CHUNKS).map(|_| Chunk::default()).collect(),
            chunk_length: STATES_PER_CHUNK,
            level: 0,
            depth: 0,
            distinct: 0,
            generated: 0,
            beyond: 0,
            truncated: false,
        }
    }

    /// Starts all nodes, in order. If a node makes a choice when it starts, there are several initial states.
    fn boot(&mut self) -> Result<(), Stop> {
        let mut words = self.learner.all_down()?;
        if let Some(lines) = self.search.start {
            words = start::play(&mut self.learner, words, lines, &mut self.start)?;
        }
        let mut first = Segment::default();
        first.push(State { fingerprint: self.learner.tables().fingerprint(&words), words: &words });
        self.queue.append(first);
        self.origins.push(Origin { parent: 0, transition: 0 });

        for node in (0..self.search.nodes as usize).filter(|_| self.search.start.is_none()) {
            self.learner.booting = Some(node);
            self.expand_level()?;
        }
        self.learner.booting = None;
        self.learner.judge.tally.started();

        // States in which only some nodes have been started do not count.
        (self.seen, self.distinct) = (Shard::all(), 0);
        let (tables, mut canonical) = (self.learner.tables(), Canonical::default());
        for state in self.queue.states(self.expanded..self.queue.end()) {
            let key = if tables.is_symmetric() { canonical.key(&tables, state.words) } else { state.fingerprint };
            self.distinct += usize::from(self.seen[shard_of(key)].insert(key));
        }
        self.started = self.expanded;
        self.generated = u64::from(self.queue.end() - self.expanded);
        (self.level, self.depth) = (1, 1);
        Ok(())
    }

    fn search(&mut self) -> Result<(), Stop> {
        while self.expanded < self.queue.end() {
            if self.level >= self.search.depth {
                return Err(Stop::Depth);
            }
            self.expand_level()?;
            self.level += 1;
        }
        Ok(())
    }

    /// Expands the states that are in the queue now.
    fn expand_level(&mut self) -> Result<(), Stop> {
        let end = self.queue.end();
        while self.expanded < end {
            self.expand_batch(end)?;
            if !self.search.options.eventually {
                self.queue.forget_before(self.expanded);
            }
        }
        Ok(())
    }

    /// States have numbers of 32 bits.
    pub fn states_max(&self) -> usize {
        self.search.states.min(u32::MAX as usize - self.search.nodes as usize - 1)
    }

    /// Returns the size in bytes of everything except the learner, with room for the candidates of these chunks.
    pub fn bytes_beside_learner(&self, chunks: &[Chunk]) -> usize {
        let mut bytes = self.queue.bytes() + self.chunks.iter().chain(chunks).map(Chunk::bytes).sum::<usize>();
        for (place, shard) in self.seen.iter().enumerate() {
            bytes += shard.bytes(chunks.iter().map(|chunk| chunk.of_shard(place).0.len()).sum());
        }
        if self.search.options.eventually {
            bytes += self.origins.len() * liveness::BYTES_PER_STATE;
        }
        bytes + room::of_list(&self.origins, chunks.iter().map(|chunk| chunk.candidates.len()).sum())
    }

    /// Reports the search, and then checks `eventually` on the states that it has expanded.
    fn conclude(&mut self, stop: Option<Stop>) -> Findings {
        let Learner { memory, judge, symmetry, .. } = &self.learner;
        let mut findings = Findings::of(Report {
            distinct: self.distinct,
            generated: self.generated,
            runs: memory.runs,
            depth: self.depth,
            local_states: memory.locals.len(),
            ended: if memory.truncated || self.truncated { Ended::Choices } else { Ended::Exhausted },
            beyond: self.beyond,
            reached: judge.tally.reached(),
            beyond_start: judge.tally.beyond_start(),
            watched: judge.tally.watched(),
            checked: judge.tally.checked(),
            violation: None,
        });
        findings.interchangeable = symmetry.groups().to_vec();
        findings.has_lazy_writes = memory.has_lazy_writes;
        findings.checks_after_start = judge.tally.checks_after_start();
        findings.histories.clone_from(&judge.tally.histories);
        findings.reached = judge.tally.results.reached().to_vec();
        findings.undecided.clone_from(&judge.tally.undecided);
        if let Some(stop) = stop {
            self.end(&mut findings, stop);
        }

        // A step that was not tried may end a cycle, so the search must not have skipped any choice.
        let has_ended = matches!(findings.report.ended, Ended::Violation | Ended::Interrupted);
        if self.search.options.eventually && !has_ended && !self.learner.memory.truncated {
            let checked = catch_panic(|| liveness::check(self, &mut findings));
            if let Err(stop) = checked.unwrap_or_else(|panic| Err(panicked(panic))) {
                self.end(&mut findings, stop);
            }
        }
        findings
    }

    fn end(&self, Findings { report, unplayable, .. }: &mut Findings, stop: Stop) {
        report.ended = match stop {
            Stop::Depth => Ended::Depth,
            Stop::States => Ended::States,
            Stop::Memory => Ended::Memory,
            Stop::Interrupted => Ended::Interrupted,
            Stop::Violation(Origin { parent, transition }, broken) => {
                report.violation = Some(self.violation(&[self.path_to(parent), vec![transition]].concat(), broken));
                Ended::Violation
            }
            Stop::ViolationInSchedule(broken) => {
                report.violation = Some(self.violation(&[], broken));
                Ended::Violation
            }
            Stop::Unplayable(line, why) => {
                *unplayable = Some((line, why));
                Ended::Interrupted
            }
            Stop::Panicked(evidence) => {
                report.violation = Some(Violation {
                    invariant: NO_PANIC.to_owned(),
                    evidence: phrase!("{evidence}"),
                    schedule: Vec::new(),
                });
                Ended::Violation
            }
            Stop::Asymmetry(_) => unreachable!("the search starts again after an asymmetry"),
        };
    }

    /// Returns a violation with the schedule of a path. The schedule is empty if its steps cannot be written as text.
    pub fn violation(&self, path: &[u32], broken: Broken) -> Violation {
        let Broken { invariant, mut evidence } = broken;
        let schedule =
            catch_panic(|| schedule(self.search, &self.learner.memory, &self.start, path)).unwrap_or_else(|panic| {
                evidence = phrase!("{evidence} (its schedule cannot be written: {})", panic.of_others());
                Vec::new()
            });
        Violation { invariant: invariant.to_owned(), evidence, schedule }
    }

    /// Returns the transitions of a shortest path to a state.
    pub fn path_to(&self, mut state: u32) -> Vec<u32> {
        let mut path = Vec::new();
        while state != 0 {
            let Origin { parent, transition } = self.origins[state as usize];
            assert!(parent < state, "a state is found after the one before it");
            path.push(transition);
            state = parent;
        }
        path.reverse();
        path
    }
}

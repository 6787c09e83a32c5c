//! The oracle of the family.

use super::facts::Check;
use super::reference::expected;
use super::{BatchJobs, JobFact, Output, Program, Task};
use serde::Deserialize;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle, ensure};
use std::collections::BTreeMap;

/// What the family reads from the configuration of a protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
struct Rules {
    maps: u32,
    records_per_map: u32,
    bad_records: Vec<u32>,
}

/// The memory of the checks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct JobOracle {
    rules: Rules,
    references: SortedMap<Program, BTreeMap<String, String>>,
    asked: SortedMap<RequestId, Program>,
    /// The program of each job, and the output committed so far.
    jobs: SortedMap<u32, (Program, BTreeMap<String, String>)>,
    committed: SortedSet<(u32, Task)>,
    running: SortedMap<Task, u32>,
    completed: SortedSet<Task>,
    completed_maps: u32,
    counts: SortedMap<&'static str, u64>,
}

fn pairs(output: &Output) -> impl Iterator<Item = (&str, &str)> {
    output.0.iter().map(|line| line.split_once('=').unwrap_or((line, "")))
}

/// Adds lines to the output so far, and describes the first one that the reference does not have.
fn compare(
    output: &Output,
    so_far: &mut BTreeMap<String, String>,
    reference: &BTreeMap<String, String>,
) -> Result<(), String> {
    pairs(output).try_for_each(|(key, found)| {
        match (so_far.insert(key.to_owned(), found.to_owned()), reference.get(key)) {
            (_, None) => Err(format!("key `{key}`: expected nothing, found `{found}`")),
            (Some(first), Some(expected)) => {
                Err(format!("key `{key}`: expected `{expected}` once, found `{first}` and `{found}`"))
            }
            (None, Some(expected)) => {
                ensure(expected == found, || format!("key `{key}`: expected `{expected}`, found `{found}`"))
            }
        }
    })
}

impl JobOracle {
    fn count(&mut self, name: &'static str, happened: bool) {
        *self.counts.entry(name).or_default() += u64::from(happened);
    }

    fn prepare(&mut self, program: Program) {
        let Rules { maps, records_per_map, bad_records } = &self.rules;
        self.references.entry(program).or_insert_with(|| expected(program, maps * records_per_map, bad_records));
    }

    fn committed(&mut self, (job, task): (u32, Task), maps: &[u32], output: &Output, results: &mut CheckResults) {
        let Some((program, so_far)) = self.jobs.get_mut(&job) else { return };
        let name = format!("{task} of job {job} ({program})");
        results.check(
            Check::Reference as usize,
            compare(output, so_far, &self.references[program]).map_err(|why| format!("{name}: {why}")),
        );
        let mut sorted = maps.to_vec();
        sorted.compact_sort();
        results.require(Check::ExactlyOnce as usize, sorted.iter().copied().eq(0..self.rules.maps), || {
            format!("{name} has used the map tasks {sorted:?}")
        });
        results.require(Check::CommitOnce as usize, self.committed.insert((job, task)), || {
            format!("{name} was committed twice")
        });
        results
            .require(Check::Sorted as usize, pairs(output).is_sorted(), || format!("{name} is not sorted: {output}"));
    }

    fn answered(&self, request: RequestId, output: &Output, results: &mut CheckResults) {
        let Some(program) = self.asked.get(&request) else { return };
        let (reference, mut found) = (&self.references[program], BTreeMap::new());
        let equal = compare(output, &mut found, reference).and_then(|()| {
            reference.iter().try_for_each(|(key, value)| {
                ensure(found.contains_key(key), || format!("key `{key}`: expected `{value}`, found nothing"))
            })
        });
        results.check(Check::Reference as usize, equal.map_err(|why| format!("{request} ({program}): {why}")));
        if *program == Program::Sort {
            results.require(Check::Sorted as usize, pairs(output).is_sorted(), || {
                format!("{request} is not sorted: {output}")
            });
        }
    }

    fn fact(&mut self, fact: &JobFact, results: &mut CheckResults) {
        const STATES: usize = Check::TaskStates as usize;
        match *fact {
            JobFact::Began { job, program, .. } => {
                self.prepare(program);
                self.jobs.entry(job).or_insert((program, BTreeMap::new()));
                (self.running, self.completed, self.completed_maps) = Default::default();
            }
            JobFact::Started { task, backup, local, .. } => {
                let (attempts, is_early) = (
                    self.running.entry(task).or_default(),
                    matches!(task, Task::Reduce(_)) && self.completed_maps < self.rules.maps,
                );
                *attempts += 1;
                results.require(STATES, *attempts <= 2, || format!("{task} runs on {attempts} workers"));
                results.require(STATES, !self.completed.contains(&task), || {
                    format!("{task} started although it is complete")
                });
                results.require(STATES, !is_early, || format!("{task} started before all map tasks were complete"));
                self.count("map attempts", matches!(task, Task::Map(_)));
                self.count("map attempts next to their input", local);
                self.count("backup attempts", backup);
            }
            JobFact::Stopped { task, .. } => {
                if let Some(attempts) = self.running.get_mut(&task) {
                    *attempts = attempts.saturating_sub(1);
                }
            }
            JobFact::Completed { task } => {
                self.completed_maps += u32::from(self.completed.insert(task) && matches!(task, Task::Map(_)))
            }
            JobFact::Reopened { task } => {
                let was_complete_map = self.completed.remove(&task) && matches!(task, Task::Map(_));
                results.require(STATES, was_complete_map, || {
                    format!("{task} was reopened, but it is not a completed map task")
                });
                self.completed_maps -= u32::from(was_complete_map);
            }
            JobFact::Committed { job, task, ref maps, ref output } => {
                self.committed((job, task), maps, output, results)
            }
            JobFact::Finished { took } => {
                self.counts.entry("milliseconds of the first job").or_insert(took.0 / 1_000_000);
            }
            JobFact::Skipped { .. } => {}
        }
    }
}

impl Oracle<BatchJobs> for JobOracle {
    fn new(_: u32) -> Self {
        Self::default()
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = Rules::deserialize(config).unwrap_or_default();
    }

    fn observe(&mut self, seen: &Observed<BatchJobs>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(_, fact) => self.fact(fact, results),
            Observed::Asked(request, program) => {
                self.prepare(*program);
                self.asked.insert(request, *program);
            }
            Observed::Answered(_, request, Outcome::Done(output)) => self.answered(request, output, results),
            _ => {}
        }
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        self.counts.clone().into_iter().collect()
    }
}

//! The checks of the output: of each file when it gets its name, and of everything that a client receives.

use super::checks::Check;
use super::names::{as_output, output_file};
use super::oracle::JobOracle;
use super::reference::{Input, expected};
use super::{Output, Program, Task};
use crate::families::chunked_files::{Op, Path};
use splitbrain_core::node::{RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{CheckResults, ensure};
use std::collections::BTreeMap;

type Pairs = BTreeMap<String, String>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Job {
    pub program: Program,
    pub input: Input,
    pub is_finished: bool,
    reference: Pairs,
    /// The output that is visible so far, and the tasks that it comes from.
    visible: Pairs,
    published: SortedSet<Task>,
    /// The tasks that a worker claims to have committed.
    claimed: SortedSet<Task>,
}

impl Job {
    pub fn new(program: Program, input: Input, bad_records: &[u32]) -> Self {
        Job {
            program,
            input,
            is_finished: false,
            reference: expected(program, input, bad_records),
            visible: Pairs::new(),
            published: SortedSet::new(),
            claimed: SortedSet::new(),
        }
    }

    /// Checks that an output is complete and right.
    fn equals(&self, output: &Output) -> Result<(), Evidence> {
        let mut found = Pairs::new();
        compare(output, &mut found, &self.reference)?;
        match self.reference.iter().find(|(key, _)| !found.contains_key(*key)) {
            Some((key, value)) => Err(phrase!("key `{key}`: expected `{value}`, found nothing")),
            None => Ok(()),
        }
    }

    /// Checks that each map task has contributed to a file as often as it should. Counts of words do not show this.
    fn has_each_map_once(&self, output: &Output, records_per_map: u32) -> Result<(), Evidence> {
        let mut surplus: SortedMap<u32, i64> = SortedMap::new();
        let mut count = |value: &str, step: i64| {
            for record in value.split([' ', '+']).filter_map(|number| number.parse::<u32>().ok()) {
                *surplus.entry(record / records_per_map).or_default() += step;
            }
        };
        for (key, value) in pairs(output).filter(|_| self.program != Program::WordCount) {
            count(value, 1);
            count(self.reference.get(key).map_or("", String::as_str), -1);
        }

        match surplus.iter().find(|(_, surplus)| **surplus != 0) {
            Some((map, ..0)) => Err(phrase!("lacks records of {}", Task::Map(*map))),
            Some((map, _)) => Err(phrase!("has too many records of {}", Task::Map(*map))),
            None => Ok(()),
        }
    }
}

fn pairs(output: &Output) -> impl Iterator<Item = (&str, &str)> {
    output.0.iter().map(|line| line.split_once('=').unwrap_or((line, "")))
}

/// Adds lines to the output so far, and describes the first one that the reference does not have.
fn compare(output: &Output, so_far: &mut Pairs, reference: &Pairs) -> Result<(), Evidence> {
    for (key, found) in pairs(output) {
        let Some(expected) = reference.get(key) else {
            return Err(phrase!("key `{key}`: expected nothing, found `{found}`"));
        };
        if let Some(first) = so_far.insert(key.to_owned(), found.to_owned()) {
            return Err(phrase!("key `{key}`: expected `{expected}` once, found `{first}` and `{found}`"));
        }
        ensure(expected == found, || phrase!("key `{key}`: expected `{expected}`, found `{found}`"))?;
    }
    Ok(())
}

impl JobOracle {
    /// Checks an operation that has changed the file system.
    pub(super) fn changed(&mut self, op: &Op, results: &mut CheckResults) {
        if let Op::Delete(path) | Op::Rename(path, _) | Op::Write(path, ..) | Op::Append(path, _) = *op
            && let Some((job, partition)) = as_output(path)
        {
            let task = Task::Reduce(partition);
            let is_published = self.jobs.get(&job).is_some_and(|job| job.published.contains(&task));
            results.require(Check::CommitOnce as usize, !is_published, || {
                evidence!(
                    "output-changed",
                    "`{op}` changed the committed output of {task} of job {job}, which clients may be reading"
                )
            });
        }

        if let Op::Rename(_, path) = *op
            && let Some((job, partition)) = as_output(path)
        {
            self.published(job, Task::Reduce(partition), &self.content(path), results);
        }
    }

    fn content(&self, path: Path) -> Output {
        Output(self.files.content(path))
    }

    /// Checks the output of a reduce task when it becomes visible.
    fn published(&mut self, number: u32, task: Task, output: &Output, results: &mut CheckResults) {
        let Some(job) = self.jobs.get_mut(&number) else { return };
        let name = format!("{task} of job {number} ({})", job.program);

        let is_first = job.published.insert(task);
        results.require(Check::CommitOnce as usize, is_first, || {
            evidence!("committed-twice", "{name} was committed twice")
        });
        if !is_first {
            return;
        }

        let equal = compare(output, &mut job.visible, &job.reference);
        results.check(Check::Reference as usize, equal.map_err(|why| evidence!("wrong-output", "{name}: {why}")));
        let once = job.has_each_map_once(output, self.rules.records_per_map);
        results.check(Check::ExactlyOnce as usize, once.map_err(|why| evidence!("wrong-records", "{name} {why}")));
        let is_sorted = pairs(output).is_sorted();
        results.require(Check::Sorted as usize, is_sorted, || evidence!("unsorted", "{name} is not sorted: {output}"));
    }

    /// Verifies a worker's claim that it has committed a task. Without a file system, the claim is all there is.
    pub(super) fn committed(
        &mut self,
        (number, task): (u32, Task),
        maps: &[u32],
        output: &Output,
        results: &mut CheckResults,
    ) {
        let name = format!("{task} of job {number}");
        if let (Some(_), Task::Reduce(partition)) = (&self.rules.file_system, task) {
            let stored = self.content(output_file(number, partition));
            results.require(Check::Reference as usize, stored == *output, || {
                evidence!("wrong-file", "{name} should have committed {output}, but its file contains {stored}")
            });
        } else {
            self.published(number, task, output, results);
        }

        let mut sorted = maps.to_vec();
        sorted.sort_unstable();
        results.require(Check::ExactlyOnce as usize, sorted.iter().copied().eq(0..self.rules.maps), || {
            evidence!("wrong-inputs", "{name} has used the map tasks {sorted:?}")
        });
        let is_first = self.jobs.get_mut(&number).is_some_and(|job| job.claimed.insert(task));
        results.require(Check::CommitOnce as usize, is_first, || {
            evidence!("committed-twice", "{name} was committed twice")
        });
    }

    /// Checks a reply. A new job must return the output of the job that has just run, and not that of an earlier one.
    pub(super) fn answered(&self, request: RequestId, output: &Output, results: &mut CheckResults) {
        let Some(&program) = self.asked.get(&request) else { return };
        let job = match program {
            Program::Reread(job) => self.jobs.get(&job).filter(|job| job.is_finished || !output.0.is_empty()),
            _ => self.jobs.get(&self.job).filter(|job| job.program == program),
        };

        let equal = match (job, program) {
            (Some(job), _) => job.equals(output),
            (None, Program::Reread(_)) => ensure(output.0.is_empty(), || phrase!("expected nothing, found {output}")),
            (None, _) => Err(phrase!("no such job is running, but the reply is {output}")),
        };
        results.check(
            Check::Reference as usize,
            equal.map_err(|why| evidence!("wrong-output", "{request} ({program}): {why}")),
        );

        if job.is_some_and(|job| job.program == Program::Sort) {
            let is_sorted = pairs(output).is_sorted();
            results.require(Check::Sorted as usize, is_sorted, || {
                evidence!("unsorted", "{request} is not sorted: {output}")
            });
        }
    }
}

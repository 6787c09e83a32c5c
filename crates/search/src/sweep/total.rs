//! Adds up the results of seeds.

use super::seed::{Fault, Numbers, Repetition, SeedResult};
use super::{BugTotal, Counted, Group, Operations, Repeated, SEEDS_NAMED, SweepReport};
use crate::measured::Measured;
use crate::outcomes::{Outcomes, Shown};
use splitbrain_core::node::{Digest, Nanos, SortedMap};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_core::text::sheet::count;
use splitbrain_engine::observe::summary::FaultCount;
use splitbrain_results::Record;
use splitbrain_scenario::{Expect, SeedRange, Seeded, TIME_LIMITS, VerdictKind, Waiver};
use std::collections::BTreeMap;
use std::hash::Hasher;
use std::ops::Range;

/// The totals of all seeds so far.
#[derive(Default)]
pub(super) struct Total {
    pub count: u64,
    /// Whether the caller ended the sweep early.
    pub stopped: bool,
    pub passed: u64,
    pub vacuous: u64,
    /// The first seed that would be vacuous on its own, and the reason.
    pub first_vacuous: Option<(u64, String)>,
    pub outcomes: Outcomes,
    pub steps: u64,
    pub operations: Operations,
    pub faults: Vec<FaultCount>,
    /// The indexes of the faults that need not act.
    pub chosen_faults: Range<usize>,
    /// The lines of the waivers that apply to every seed, and the number of seeds for each of the others.
    waived: Vec<String>,
    waived_in_seeds: BTreeMap<Waiver, u64>,
    pub bugs: Vec<BugTotal>,
    pub counted: BTreeMap<&'static str, Counted>,
    pub reached: Vec<u64>,
    pub sometimes: Sometimes,
    /// For each entry in `reaches`, whether a seed had already reached it when its nodes had started.
    pub reached_at_start: Vec<bool>,
    pub groups: SortedMap<(u8, String), Group>,
    pub twice: Repeated,
    pub digest: Digest,
}

impl Total {
    pub fn new(expect: &Expect, ready: &dyn Seeded) -> Self {
        Total {
            chosen_faults: ready.chosen_faults(),
            waived: ready.waivers().lines_of_waivers(),
            reached: vec![0; expect.reaches.len()],
            reached_at_start: vec![false; expect.reaches.len()],
            ..Total::default()
        }
    }

    /// Adds the result of a seed, and returns its measurements.
    pub fn add(
        &mut self,
        seed: u64,
        Record { digest, failure, mut result }: Record<SeedResult>,
        expect: &Expect,
    ) -> Measured {
        let (measured, Numbers(_, [latency_sum, longest_gap, _], _)) = (result.measured(seed), result.numbers);
        self.count += 1;
        self.digest.write(digest.as_bytes());
        if let Some(twice) = result.twice.take() {
            self.repeated(seed, twice);
        }

        self.steps += measured.steps;
        self.operations.begun += measured.begun;
        self.operations.done += measured.done;
        self.operations.latency_sum += Nanos(latency_sum);
        self.operations.longest_gap = self.operations.longest_gap.max(Nanos(longest_gap));
        self.add_counters(&result, expect);

        if expect.violates.is_some() {
            self.outcomes.add(result.shown.unwrap_or(Shown::AsExpected), seed, measured.steps);
        }
        if result.verdict == VerdictKind::Vacuous {
            self.vacuous += 1;
            self.first_vacuous.get_or_insert_with(|| (seed, result.cause.clone()));
        }
        match failure {
            Some(_) => self.failed(&measured, result.evidence),
            None => self.passed += 1,
        }
        measured
    }

    fn add_counters(&mut self, result: &SeedResult, expect: &Expect) {
        self.sometimes.merge(&result.sometimes);
        result.waived.iter().for_each(|waiver| *self.waived_in_seeds.entry(*waiver).or_default() += 1);
        self.faults.resize(result.faults.len(), FaultCount::default());
        for (sum, Fault(fault, counts)) in self.faults.iter_mut().zip(&result.faults) {
            sum.fault.clone_from(fault);
            let sums = [
                &mut sum.scheduled,
                &mut sum.applied,
                &mut sum.effective,
                &mut sum.deferred,
                &mut sum.withheld,
                &mut sum.absent,
            ];
            sums.into_iter().zip(counts).for_each(|(sum, count)| *sum += count);
        }

        for ((count, reach), seen) in self.reached.iter_mut().zip(&expect.reaches).zip(&result.watched) {
            *count += u64::from(*seen >= reach.times);
        }
        for (any, at_start) in self.reached_at_start.iter_mut().zip(&result.reached_at_start) {
            *any |= at_start;
        }

        let new = |(bug, _): &(String, u64)| BugTotal { bug: bug.clone(), acted: 0, seeds: 0 };
        self.bugs.extend(result.bugs.iter().skip(self.bugs.len()).map(new));
        for (sum, (_, acted)) in self.bugs.iter_mut().zip(&result.bugs) {
            sum.acted += acted;
            sum.seeds += u64::from(*acted > 0);
        }

        for (name, count) in &result.counted {
            let counted = self.counted.entry(name.0).or_default();
            counted.most = counted.most.max(*count);
            counted.seeds += u64::from(*count > 0);
        }
    }

    fn repeated(&mut self, seed: u64, twice: Repetition) {
        self.twice.seeds += 1;
        let Some(difference) = twice.difference() else { return };
        self.twice.differing += 1;
        if self.twice.named.len() < SEEDS_NAMED {
            self.twice.named.push(seed.to_string());
        }
        self.twice.difference.get_or_insert(Box::new(difference));
    }

    fn failed(&mut self, run: &Measured, evidence: Vec<String>) {
        let group = self.groups.entry((run.verdict.badness(), run.cause.clone())).or_insert_with(|| Group {
            kind: run.verdict,
            cause: run.cause.clone(),
            count: 0,
            seeds: Vec::new(),
            shortest: String::new(),
            shortest_steps: u64::MAX,
            evidence: Vec::new(),
        });
        group.count += 1;
        if group.seeds.len() < SEEDS_NAMED {
            group.seeds.push(run.seed.to_string());
        }
        if run.steps < group.shortest_steps {
            group.shortest = run.seed.to_string();
            group.shortest_steps = run.steps;
            group.evidence = evidence;
        }
    }

    pub fn report(mut self, asked: SeedRange, expect: &Expect) -> SweepReport {
        let interrupted = u128::from(self.count) < asked.count() && !self.stopped;
        let mut failures: Vec<Group> = std::mem::take(&mut self.groups).into_values().collect();
        failures.sort_by(|a, b| (a.shortest_steps, &a.cause).cmp(&(b.shortest_steps, &b.cause)));
        let record = self.record(&failures, asked, expect);
        let reached = expect.reaches.iter().map(ToString::to_string).zip(self.reached).collect();
        for (waiver, seeds) in self.waived_in_seeds {
            self.waived.push(format!("in {}, {}", count(seeds, "seed"), waiver.line(TIME_LIMITS)));
        }
        SweepReport {
            seeds: match self.count {
                0 => "none".to_owned(),
                count => SeedRange { first: asked.first, last: asked.first + (count - 1) }.to_string(),
            },
            asked,
            interrupted,
            count: self.count,
            passed: self.passed,
            vacuous: self.vacuous,
            found: expect.violates.is_some().then(|| self.outcomes.count(Shown::AsExpected)),
            outcomes: self.outcomes.list(),
            failures,
            steps: self.steps,
            operations: self.operations,
            faults: self.faults,
            bugs: self.bugs,
            counted: self.counted,
            reached,
            twice: self.twice,
            digest: self.digest.to_string(),
            verdict: record.kind(),
            reasons: record.reasons(),
            record,
            waived: self.waived,
            sometimes: self.sometimes,
        }
    }
}

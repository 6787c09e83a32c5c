//! Adds up the results of seeds.

use super::{BugTotal, Counted, Group, Operations, Repeated, SEEDS_NAMED, SeedResult, SweepReport};
use crate::measured::Measured;
use crate::outcomes::{Outcomes, Shown};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::{BugCount, Digest, SortedMap};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::FaultCount;
use splitbrain_scenario::{Expect, SeedRange, Twice, VerdictKind};
use std::collections::BTreeMap;
use std::hash::Hasher;

/// The totals of all seeds so far.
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
    pub allows_idle_faults: bool,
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
    pub fn new(expect: &Expect, allows_idle_faults: bool) -> Self {
        Total {
            count: 0,
            stopped: false,
            passed: 0,
            vacuous: 0,
            first_vacuous: None,
            outcomes: Outcomes::default(),
            steps: 0,
            operations: Operations::default(),
            faults: Vec::new(),
            allows_idle_faults,
            bugs: Vec::new(),
            counted: BTreeMap::new(),
            reached: vec![0; expect.reaches.len()],
            reached_at_start: vec![false; expect.reaches.len()],
            sometimes: Sometimes::default(),
            groups: SortedMap::new(),
            twice: Repeated::default(),
            digest: Digest::default(),
        }
    }

    /// Adds the result of a seed, and returns its measurements.
    pub fn add(&mut self, mut result: SeedResult, expect: &Expect) -> Measured {
        let measured = result.measured.clone();
        self.count += 1;
        if let Some(twice) = result.twice.take() {
            self.repeated(result.seed, twice);
        }
        self.sometimes.merge(&result.sometimes);
        self.steps += result.steps;
        self.operations.begun += result.begun;
        self.operations.done += result.done;
        self.operations.latency_sum += result.latency_sum;
        self.operations.longest_gap = self.operations.longest_gap.max(result.longest_gap);
        self.digest.write(result.digest.as_bytes());
        self.faults.resize(result.faults.len(), FaultCount::default());
        for (sum, fault) in self.faults.iter_mut().zip(&result.faults) {
            sum.fault.clone_from(&fault.fault);
            sum.scheduled += fault.scheduled;
            sum.applied += fault.applied;
            sum.effective += fault.effective;
            sum.deferred += fault.deferred;
            sum.withheld += fault.withheld;
            sum.absent += fault.absent;
        }
        for ((count, reach), seen) in self.reached.iter_mut().zip(&expect.reaches).zip(&result.watched) {
            *count += u64::from(*seen >= reach.times);
        }
        for (any, at_start) in self.reached_at_start.iter_mut().zip(&result.reached_at_start) {
            *any |= at_start;
        }
        let new = |bug: &BugCount| BugTotal { bug: bug.bug.clone(), acted: 0, seeds: 0 };
        self.bugs.extend(result.bugs.iter().skip(self.bugs.len()).map(new));
        for (sum, bug) in self.bugs.iter_mut().zip(&result.bugs) {
            sum.acted += bug.acted;
            sum.seeds += u64::from(bug.acted > 0);
        }
        for (name, count) in &result.counted {
            let counted = self.counted.entry(name).or_default();
            counted.most = counted.most.max(*count);
            counted.seeds += u64::from(*count > 0);
        }
        if expect.violates.is_some() {
            self.outcomes.add(result.shown, result.seed, result.steps);
        }
        if result.kind == VerdictKind::Vacuous {
            self.vacuous += 1;
            self.first_vacuous.get_or_insert_with(|| (result.seed, result.cause.clone()));
        }
        // A bug or a rare fact need not appear with every seed. Over many seeds, only what never happened counts as
        // missing.
        match result.kind {
            VerdictKind::Pass | VerdictKind::Vacuous => self.passed += 1,
            VerdictKind::Unmet if result.unmet == Some("violates") => self.passed += 1,
            VerdictKind::Unmet
            | VerdictKind::Violated
            | VerdictKind::Nondeterministic
            | VerdictKind::Stalled
            | VerdictKind::Undecided
            | VerdictKind::Unplayable => self.failed(result),
        }
        measured
    }

    fn repeated(&mut self, seed: u64, twice: Twice) {
        self.twice.seeds += 1;
        let Twice::Differs(difference) = twice else { return };
        self.twice.differing += 1;
        if self.twice.named.len() < SEEDS_NAMED {
            self.twice.named.push(seed.to_string());
        }
        self.twice.difference.get_or_insert(difference);
    }

    fn failed(&mut self, result: SeedResult) {
        let group = self.groups.entry((result.kind.badness(), result.cause.clone())).or_insert_with(|| Group {
            kind: result.kind,
            cause: result.cause.clone(),
            count: 0,
            seeds: Vec::new(),
            shortest: String::new(),
            shortest_steps: u64::MAX,
            evidence: Vec::new(),
        });
        group.count += 1;
        if group.seeds.len() < SEEDS_NAMED {
            group.seeds.push(result.seed.to_string());
        }
        if result.steps < group.shortest_steps {
            group.shortest = result.seed.to_string();
            group.shortest_steps = result.steps;
            group.evidence = result.evidence;
        }
    }

    pub fn report(mut self, asked: SeedRange, expect: &Expect) -> SweepReport {
        let interrupted = u128::from(self.count) < asked.count() && !self.stopped;
        let mut failures: Vec<Group> = std::mem::take(&mut self.groups).into_values().collect();
        failures.compact_sort_by(|a, b| (a.shortest_steps, &a.cause).cmp(&(b.shortest_steps, &b.cause)));
        let (verdict, reasons) = self.verdict(&failures, asked, expect);
        let reached = expect.reaches.iter().map(ToString::to_string).zip(self.reached).collect();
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
            verdict,
            reasons,
        }
    }
}

//! The family's part of a story: who competes for a decree, and how many rounds it takes.

use super::{Ballot, Consensus, ConsensusFact, Decree, Value};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::phrase;
use splitbrain_core::spec::measure::{Measure, MeasureInfo, Sample, Unit};
use splitbrain_core::spec::oracle::Observed;
use splitbrain_core::spec::story::{Moment, Narrator, Sentence, by_number, grouped, some_of};

pub(super) const ROUNDS: Measure<Consensus> = Measure {
    info: MeasureInfo {
        name: "rounds",
        about: "The rounds of ballots for each chosen value: 1 if a first ballot wins. It needs clients that propose. \
                They spread over `workload.keys` decrees and seldom compete unless that is 1, as in the chart \
                `paxos-proposers`",
        title: "rounds to decide",
        unit: Unit::Number,
        is_root: false,
        times: &[],
    },
    // Clients see no ballots, so the narrator takes the sample.
    sample: |_, _| Sample::Nothing,
};

#[derive(Default)]
pub(super) struct Contests {
    /// The number of votes that choose a value.
    quorum: usize,
    decrees: SortedMap<Decree, Contest>,
}

/// The ballots of a decree until a value is chosen.
#[derive(Default)]
struct Contest {
    began: Moment,
    proposers: SortedSet<NodeId>,
    ballots: usize,
    highest_round: u64,
    voters: SortedMap<Ballot, SortedSet<NodeId>>,
    choice: Option<Choice>,
}

struct Choice {
    at: Moment,
    ballot: Ballot,
    value: Value,
}

impl Contest {
    fn rounds(&self) -> u64 {
        self.choice.as_ref().map_or(self.highest_round, |choice| choice.ballot.round)
    }

    fn sentence(&self, decree: Decree) -> Sentence {
        let result = match &self.choice {
            Some(Choice { at, ballot, value }) => phrase!("ballot {ballot} chooses the value {value} at {at}"),
            None => phrase!("no value is chosen"),
        };
        let verb = by_number(self.proposers.len(), "proposes", "compete");
        let ballots = format!("{} {}", self.ballots, by_number(self.ballots, "ballot", "ballots"));
        Sentence::event(
            self.began,
            phrase!("{} {verb} for decree {decree} in {ballots}; {result}", some_of(&self.proposers)),
        )
    }
}

impl Contests {
    fn decided(&self) -> usize {
        self.decrees.values().filter(|contest| contest.choice.is_some()).count()
    }
}

impl Narrator<Consensus> for Contests {
    fn observe(&mut self, now: Moment, seen: &Observed<Consensus>) {
        let Observed::Fact(node, fact) = *seen else { return };
        match *fact {
            ConsensusFact::Configured { phase2, .. } => self.quorum = phase2 as usize,
            ConsensusFact::Began { decree, ballot } => {
                let contest = self.decrees.entry(decree).or_insert(Contest { began: now, ..Contest::default() });
                if contest.choice.is_none() {
                    contest.proposers.insert(node);
                    contest.ballots += 1;
                    contest.highest_round = contest.highest_round.max(ballot.round);
                }
            }
            ConsensusFact::Accepted { decree, ballot, value } => {
                let Some(contest) = self.decrees.get_mut(&decree).filter(|open| open.choice.is_none()) else { return };
                let voters = contest.voters.entry(ballot).or_default();
                voters.insert(node);
                if voters.len() >= self.quorum {
                    contest.choice = Some(Choice { at: now, ballot, value });
                    contest.voters.clear();
                }
            }
            _ => {}
        }
    }

    /// Tells the first decree, and the one with the most ballots.
    fn sentences(&mut self) -> Vec<Sentence> {
        let first = self.decrees.iter().min_by_key(|(_, contest)| contest.began);
        let hardest = self.decrees.iter().max_by_key(|(_, contest)| contest.ballots);
        let told = first.into_iter().chain(hardest.filter(|(_, contest)| contest.ballots > 1));
        let mut sentences: Vec<Sentence> = told.map(|(decree, contest)| contest.sentence(*decree)).collect();
        sentences.dedup();

        let (decided, all) = (self.decided(), self.decrees.len());
        let ballots: usize = self.decrees.values().map(|contest| contest.ballots).sum();
        let [decided, all, lost, ballots] = [decided, all, ballots - all, ballots].map(|count| grouped(count as u64));
        let summary =
            format!("decrees decided: {decided} of {all}; ballots preempted or timed out: {lost} of {ballots}");
        sentences.push(Sentence::summary(summary));
        sentences
    }

    /// The rounds of open decrees count too. Otherwise an endless duel would cost nothing.
    fn sample(&mut self, _: &str) -> Sample {
        match self.decrees.values().map(Contest::rounds).sum() {
            0 => Sample::Nothing,
            rounds => Sample::Ratio(rounds, self.decided().max(1) as u64),
        }
    }
}

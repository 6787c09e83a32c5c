//! The state of a single decree: promises, votes, chosen values, and the nodes that have learned them.

use crate::consensus::oracle::Rules;
use crate::consensus::{Ballot, Value, Vote};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use std::cmp::Reverse;
/// The promises and votes of an acceptor. They stay here even if the acceptor forgets them, because other nodes rely on
/// them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Acceptor {
    promised: Ballot,
    /// The votes, ordered by ballot.
    votes: Vec<Vote>,
}

impl Acceptor {
    fn vote_in(&self, ballot: Ballot) -> Option<Value> {
        let place = self.votes.binary_search_by_key(&ballot, |vote| vote.ballot).ok()?;
        Some(self.votes[place].value)
    }

    /// Returns the last vote in a lower ballot. It can no longer change once the acceptor has promised `ballot`.
    fn last_vote_below(&self, ballot: Ballot) -> Option<Vote> {
        let below = self.votes.partition_point(|vote| vote.ballot < ballot);
        self.votes[..below].last().copied()
    }
}

/// The state of a decree.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Progress {
    /// The values that clients have proposed.
    proposed: SortedSet<Value>,
    /// The value of each ballot that has reached phase 2.
    ballots: SortedMap<Ballot, Value>,
    acceptors: Vec<Acceptor>,
    /// The chosen values. Two of them are a violation.
    chosen: Vec<Value>,
    /// The first value that a node has learned, and that node.
    first: Option<(NodeId, Value)>,
    /// The value that each node has learned.
    learnt: Vec<Option<Value>>,
}

impl Progress {
    pub fn new(nodes: usize) -> Self {
        Progress { acceptors: vec![Acceptor::default(); nodes], learnt: vec![None; nodes], ..Progress::default() }
    }

    pub fn proposed(&mut self, value: Value) {
        self.proposed.insert(value);
    }

    /// Checks that a client has proposed the value. Nothing else may be issued or learned.
    pub fn valid(&self, node: NodeId, value: Value) -> Result<(), Evidence> {
        if self.proposed.contains(&value) {
            return Ok(());
        }
        Err(evidence!("unproposed-value", "{node} uses the value {value}, but no client has proposed it"))
    }

    /// Checks that an acceptor's promise is higher than its earlier ones.
    pub fn promised(&mut self, node: NodeId, ballot: Ballot) -> Result<(), Evidence> {
        let acceptor = &mut self.acceptors[node.index()];
        let before = acceptor.promised;
        acceptor.promised = before.max(ballot);
        if ballot > before {
            return Ok(());
        }
        if ballot == before {
            return Err(evidence!(
                "repeated-promise",
                "{node} promised {ballot} a second time, but a new promise must be higher"
            ));
        }
        Err(evidence!("lower-promise", "{node} promised {ballot}, but had promised {before}"))
    }

    /// Checks that an acceptor does not vote below its promise. Its promise must also include the ballot of the vote.
    pub fn keeps_promise(&self, node: NodeId, vote: Vote) -> Result<(), Evidence> {
        let promised = self.acceptors[node.index()].promised;
        if vote.ballot == promised {
            return Ok(());
        }
        let ballot = vote.ballot;
        Err(if ballot < promised {
            evidence!("broken-promise", "{node} voted in {ballot}, but had promised {promised}")
        } else {
            evidence!(
                "broken-promise",
                "{node} voted in {ballot}, but its promise is still {promised}, so it could vote in a lower ballot \
                 later"
            )
        })
    }

    /// Checks that all votes in a ballot are for the same value.
    pub fn one_value(&mut self, node: NodeId, Vote { ballot, value }: Vote) -> Result<(), Evidence> {
        let known = *self.ballots.entry(ballot).or_insert(value);
        if known == value {
            Ok(())
        } else {
            Err(evidence!("two-values", "the value of {ballot} is {known}, but {node} uses {value}"))
        }
    }

    /// Returns `None` if the acceptor has not voted in this ballot yet. Otherwise, checks that it votes for the same
    /// value.
    pub fn voted_before(&self, node: NodeId, Vote { ballot, value }: Vote) -> Option<Result<(), Evidence>> {
        let before = self.acceptors[node.index()].vote_in(ballot)?;
        let twice = || evidence!("two-votes", "{node} voted for two values in {ballot}: {before} and {value}");
        Some(if before == value { Ok(()) } else { Err(twice()) })
    }

    /// Returns whether this would be the first vote in the ballot. If the first vote is safe, all later ones are safe
    /// too.
    pub fn is_first(&self, ballot: Ballot) -> bool {
        self.acceptors.iter().all(|acceptor| acceptor.vote_in(ballot).is_none())
    }

    /// Checks that a vote is safe: `ShowsSafeAt(Q, b, v)` of Voting.tla for some phase 1 quorum Q.
    ///
    /// All acceptors in Q must have promised b. Either none of them has voted below b, or their highest vote below b,
    /// in some ballot c, was for v.
    ///
    /// Only the last vote of an acceptor below b matters, and it can no longer change after the promise. It is
    /// therefore enough to try the ballot of each such vote for v as c. The largest possible Q consists of all
    /// acceptors whose last vote is not later than c.
    pub fn safe_at(&self, node: NodeId, Vote { ballot, value }: Vote, rules: &Rules) -> Result<(), Evidence> {
        let promised = self
            .acceptors
            .iter()
            .enumerate()
            .filter(|(place, acceptor)| rules.is_acceptor(*place) && acceptor.promised >= ballot);
        let last: Vec<Option<Vote>> = promised.map(|(_, acceptor)| acceptor.last_vote_below(ballot)).collect();
        let shows = |c: Option<Ballot>| {
            let quorum = last.iter().filter(|vote| vote.map(|vote| vote.ballot) <= c).count();
            quorum >= rules.phase1 as usize
        };
        let for_value = last.iter().flatten().filter(|vote| vote.value == value);
        if shows(None) || for_value.map(|vote| vote.ballot).any(|c| shows(Some(c))) {
            return Ok(());
        }

        let (have, need) = (last.len(), rules.phase1 as usize);
        let promisers = NodeId::all(self.acceptors.len() as u32)
            .zip(&self.acceptors)
            .filter(|(_, acceptor)| acceptor.promised >= ballot);
        let reports = promisers.filter_map(|(promiser, acceptor)| Some((promiser, acceptor.last_vote_below(ballot)?)));
        let why = match reports.min_by_key(|(_, vote)| Reverse(vote.ballot)).filter(|_| have >= need) {
            Some((promiser, Vote { ballot: earlier, value: reported })) => {
                phrase!(
                    "had to propose {reported}, because {promiser} voted for {reported} in {earlier} before its promise"
                )
            }
            None => phrase!("has {have} of the {need} promises that it needs"),
        };
        Err(evidence!("unsafe-vote", "{node} voted for {value} in {ballot}, but {ballot} {why}"))
    }

    /// Records a vote, and checks that at most one value is chosen.
    pub fn voted(&mut self, node: NodeId, vote: Vote, rules: &Rules) -> Result<(), Evidence> {
        let acceptor = &mut self.acceptors[node.index()];
        acceptor.promised = acceptor.promised.max(vote.ballot);
        let place = acceptor.votes.partition_point(|other| other.ballot < vote.ballot);
        acceptor.votes.insert(place, vote);
        let voters =
            self.acceptors.iter().enumerate().filter(|(place, acceptor)| {
                rules.is_acceptor(*place) && acceptor.vote_in(vote.ballot) == Some(vote.value)
            });
        if voters.count() < rules.phase2 as usize || self.chosen.contains(&vote.value) {
            return Ok(());
        }
        self.chosen.push(vote.value);
        match self.chosen.as_slice() {
            [_] => Ok(()),
            chosen => Err(evidence!(
                "two-chosen",
                "{} is chosen in {}, but {} was already chosen",
                vote.value,
                vote.ballot,
                chosen[0]
            )),
        }
    }

    /// Returns the lowest ballot with a vote, and its value.
    pub fn first_vote(&self) -> Option<Vote> {
        self.ballots.iter().next().map(|(ballot, value)| Vote { ballot: *ballot, value: *value })
    }

    /// Returns whether an acceptor has voted for the value.
    pub fn has_vote_for(&self, value: Value) -> bool {
        self.ballots.values().any(|voted| *voted == value)
    }

    pub fn has_chosen(&self, value: Value) -> bool {
        self.chosen.contains(&value)
    }

    /// Checks that a learned value is chosen.
    pub fn is_chosen(&self, node: NodeId, value: Value, rules: &Rules) -> Result<(), Evidence> {
        if self.chosen.contains(&value) {
            return Ok(());
        }
        let most =
            |ballot: Ballot| self.acceptors.iter().filter(|acceptor| acceptor.vote_in(ballot) == Some(value)).count();
        let most = self.ballots.keys().map(|ballot| most(*ballot)).max().unwrap_or(0);
        let need = rules.phase2;
        Err(evidence!(
            "wrong-lesson",
            "{node} learned {value}, which is not chosen: it has {most} of the {need} votes that it needs in one ballot"
        ))
    }

    /// Checks that all nodes learn the same value.
    pub fn agrees(&mut self, node: NodeId, value: Value) -> Result<(), Evidence> {
        let (first, learnt) = *self.first.get_or_insert((node, value));
        if learnt == value {
            Ok(())
        } else {
            Err(evidence!("wrong-lesson", "{first} learned {learnt}, but {node} learned {value}"))
        }
    }

    /// Checks that a node learns only once.
    pub fn learnt(&mut self, node: NodeId, value: Value) -> Result<(), Evidence> {
        match self.learnt[node.index()].replace(value) {
            None => Ok(()),
            Some(before) => {
                Err(evidence!("wrong-lesson", "{node} learned {value}, but it had already learned {before}"))
            }
        }
    }

    /// Returns the value that the node has learned.
    pub fn known_to(&self, node: NodeId) -> Option<Value> {
        self.learnt[node.index()]
    }

    /// Forgets what the node has learned, because its disk has lost records.
    pub fn lost(&mut self, node: NodeId) {
        self.learnt[node.index()] = None;
    }

    /// Restores what the node has learned, because its disk still contains it.
    pub fn holds(&mut self, node: NodeId, value: Value) {
        self.learnt[node.index()] = Some(value);
    }
}

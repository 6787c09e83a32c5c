//! The sentinels. The oracle follows what each of them has heard, and works out what it may and must do.

use crate::families::asynchronous_replication::invariants::place;
use crate::families::asynchronous_replication::rules::Mechanisms;
use crate::families::asynchronous_replication::timers::not_before;
use crate::families::asynchronous_replication::{Epoch, Position, ReplicationOracle};
use splitbrain_core::node::{Nanos, NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{CheckResults, ensure};

/// What a sentinel has heard since its start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Sentinel {
    /// For each server, the heartbeats since its last answer, and the position in that answer. Servers that have never
    /// answered count from the start of the sentinel.
    servers: SortedMap<NodeId, (u64, Option<Position>)>,
    /// The number of heartbeats since the master last answered as the master.
    silent: u64,
    /// Whether it has announced that the master is down.
    suspects: bool,
    /// The other sentinels that have agreed with it since.
    agreeing: SortedSet<NodeId>,
    /// The epoch in which it is a candidate, with the other sentinels whose votes it has received.
    candidacy: Option<(Epoch, SortedSet<NodeId>)>,
    /// The earliest time of its last vote about the current master.
    voted: Option<Nanos>,
    /// The number of heartbeats since its last vote for which a quorum has agreed.
    idle: u64,
    /// The epoch of the failover that an operator has ordered.
    ordered: Option<Epoch>,
}

impl Sentinel {
    /// Forgets the suspicion of the master.
    fn trust(&mut self) {
        self.silent = 0;
        self.suspects = false;
        self.agreeing.clear();
        self.idle = 0;
    }

    /// Begins to watch another master.
    pub fn adopt(&mut self) {
        self.trust();
        self.candidacy = None;
        self.voted = None;
    }

    /// Returns the number of sentinels that it knows to consider the master down, with itself.
    fn agreement(&self) -> u32 {
        if self.suspects { self.agreeing.len() as u32 + 1 } else { 0 }
    }
}

impl ReplicationOracle {
    /// Counts a heartbeat of a sentinel, and checks that it has done what the last one demanded.
    pub(super) fn sentinel_ticked(&mut self, node: NodeId, settings: &Mechanisms, results: &mut CheckResults) {
        let sentinel = self.sentinels.entry(node).or_default();
        let down = settings.ticks_in(settings.down_after);
        results.require(place::DOWN_AFTER_SILENCE, sentinel.suspects || sentinel.silent < down, || {
            evidence!("no-suspicion", "{node} does not suspect its master after {down} heartbeats without an answer")
        });

        // The counters stop where no rule needs more, so that the exhaustive search ends.
        let longest = settings.ticks_in(settings.down_after + settings.failover_timeout);
        sentinel.silent = (sentinel.silent + 1).min(longest);
        for server in NodeId::all(self.rules.servers) {
            let (silent, _) = sentinel.servers.entry(server).or_default();
            *silent = (*silent + 1).min(down);
        }

        if sentinel.agreement() >= settings.quorum && results.time().is_some() {
            sentinel.idle += 1;
            let wait = if sentinel.voted.is_some() { settings.failover_timeout * 2 } else { settings.ping };
            if sentinel.idle > settings.overdue_after(wait) {
                let evidence = || {
                    evidence!(
                        "no-failover",
                        "{node} had known for over {wait} that its master is down, and did nothing"
                    )
                };
                self.timers.note_overdue(results, evidence);
            }
        }
    }

    /// Handles the answer of a server, which must describe a state that the server has had.
    pub(super) fn heard_server(
        &mut self,
        node: NodeId,
        server: NodeId,
        leads: Option<Epoch>,
        position: Option<Position>,
        results: &mut CheckResults,
    ) {
        results.check(place::MOST_RECENT_PROMOTED, self.has_reached(server, position));

        let is_master = leads == Some(self.known_master(node).epoch);
        let sentinel = self.sentinels.entry(node).or_default();
        sentinel.servers.insert(server, (0, position));
        if is_master {
            sentinel.trust();
        }
    }

    /// Checks that a sentinel suspects its own master, and only after `down_after`.
    pub(super) fn suspected(&mut self, node: NodeId, epoch: Epoch, master: NodeId, results: &mut CheckResults) {
        let Some(settings) = self.rules.mechanisms else { return };
        let known = self.known_master(node);
        results.require(place::DOWN_AFTER_SILENCE, known.epoch == epoch && known.master == master, || {
            evidence!(
                "other-master",
                "{node} suspects {master} in {epoch}, but its master is {} in {}",
                known.master,
                known.epoch
            )
        });

        let sentinel = self.sentinels.entry(node).or_default();
        let needed = settings.ticks_in(settings.down_after);
        results.require(place::DOWN_AFTER_SILENCE, sentinel.silent >= needed, || {
            evidence!(
                "suspected-early",
                "{node} suspects {master} after {} of {needed} heartbeats without an answer",
                sentinel.silent
            )
        });
        sentinel.suspects = true;
    }

    /// Returns whether a sentinel considers the master of this epoch down.
    fn suspects(&self, node: NodeId, epoch: Epoch) -> bool {
        self.known_master(node).epoch == epoch && self.sentinels.get(&node).is_some_and(|sentinel| sentinel.suspects)
    }

    /// Checks that a sentinel confirms only its own suspicion.
    pub(super) fn agreed(&self, node: NodeId, epoch: Epoch, results: &mut CheckResults) {
        if self.rules.mechanisms.is_none() {
            return;
        }
        results.require(place::DOWN_AFTER_SILENCE, self.suspects(node, epoch), || {
            evidence!(
                "false-agreement",
                "{node} agrees that the master of {epoch} is down, but it does not suspect that master"
            )
        });
    }

    /// Counts the agreement of another sentinel, if it concerns the current suspicion.
    pub(super) fn heard_down(&mut self, node: NodeId, other: NodeId, epoch: Epoch) {
        if self.suspects(node, epoch) {
            self.sentinels.entry(node).or_default().agreeing.insert(other);
        }
    }

    /// Checks that the scenario has ordered a failover, and that its time has come.
    pub(super) fn ordered(&mut self, node: NodeId, epoch: Epoch, results: &mut CheckResults) {
        let Some(settings) = self.rules.mechanisms else { return };
        results.require(place::FAILOVER_BY_QUORUM, settings.planned_failover.is_some(), || {
            evidence!("not-ordered", "{node} starts a planned failover in {epoch}, but nobody has ordered one")
        });
        not_before(settings.planned_failover.unwrap_or_default(), results, || {
            evidence!("early-timer", "the planned failover of {node}")
        });
        self.sentinels.entry(node).or_default().ordered = Some(epoch);
    }

    /// Checks a vote. A vote for the sentinel itself starts a failover.
    pub(super) fn voted(&mut self, node: NodeId, epoch: Epoch, candidate: NodeId, results: &mut CheckResults) {
        let first = *self.votes.entry((node, epoch)).or_insert(candidate);
        results.require(place::ONE_VOTE_PER_EPOCH, first == candidate, || {
            evidence!("two-votes", "{node} voted for {candidate} in {epoch}, but had already voted for {first}")
        });

        let Some(settings) = self.rules.mechanisms else { return };
        let known = self.known_master(node).epoch;
        results.require(place::FOLLOWS_LATEST_MASTER, epoch > known, || {
            evidence!("old-vote", "{node} voted in {epoch}, but it already knows the master of {known}")
        });

        let sentinel = self.sentinels.entry(node).or_default();
        if candidate == node && sentinel.ordered != Some(epoch) {
            let agreeing = sentinel.agreement();
            results.require(place::FAILOVER_BY_QUORUM, agreeing >= settings.quorum, || {
                evidence!(
                    "no-quorum",
                    "{node} starts a failover in {epoch}, but only {agreeing} of {} sentinels agree",
                    settings.quorum
                )
            });
            if let Some(voted) = sentinel.voted {
                not_before(voted + settings.failover_timeout, results, || {
                    evidence!("early-timer", "the failover of {node} in {epoch}")
                });
            }
        }

        sentinel.candidacy = (candidate == node).then(|| (epoch, SortedSet::new()));
        sentinel.voted = results.time().map(|_| self.timers.earliest(node));
        sentinel.idle = 0;
    }

    /// Counts a vote that a candidate has received, if the voter has really cast it.
    pub(super) fn heard_vote(&mut self, node: NodeId, voter: NodeId, epoch: Epoch, results: &mut CheckResults) {
        results.require(place::FAILOVER_BY_QUORUM, self.votes.get(&(voter, epoch)) == Some(&node), || {
            evidence!("false-vote", "{node} received the vote of {voter} in {epoch}, but {voter} has not voted for it")
        });
        if let Some((own, voters)) = &mut self.sentinels.entry(node).or_default().candidacy
            && *own == epoch
        {
            voters.insert(voter);
        }
    }

    /// Checks the choice of the next master.
    pub(super) fn chosen(&mut self, node: NodeId, epoch: Epoch, server: NodeId, results: &mut CheckResults) {
        let Some(settings) = self.rules.mechanisms else { return };
        self.promoted.insert(epoch, server);

        let behind = settings.applications + u32::from(self.rules.is_cache);
        let sentinels = self.nodes.saturating_sub(self.rules.servers + behind);
        let master = self.known_master(node).master;
        let sentinel = self.sentinels.entry(node).or_default();
        let votes =
            sentinel.candidacy.take().filter(|(own, _)| *own == epoch).map_or(0, |(_, voters)| voters.len() + 1);
        let is_elected = votes * 2 > sentinels as usize && votes >= settings.quorum as usize;
        results.require(place::FAILOVER_BY_QUORUM, is_elected, || {
            let quorum = settings.quorum;
            evidence!(
                "too-few-votes",
                "{node} promoted {server} in {epoch} with {votes} of {sentinels} votes and a quorum of {quorum}"
            )
        });

        let is_best = is_best_choice(sentinel, server, (sentinel.ordered == Some(epoch)).then_some(master), &settings);
        results.check(
            place::MOST_RECENT_PROMOTED,
            is_best.map_err(|why| evidence!("wrong-choice", "in {epoch}, {node} promoted {server}, {why}")),
        );
    }
}

/// Checks that a server answers the sentinel, and that no other server that answers has more recent data. A planned
/// failover does not consider the master that is `replaced`.
fn is_best_choice(
    sentinel: &Sentinel,
    chosen: NodeId,
    replaced: Option<NodeId>,
    settings: &Mechanisms,
) -> Result<(), Evidence> {
    let down = settings.ticks_in(settings.down_after);
    let (silent, position) = sentinel.servers.get(&chosen).copied().unwrap_or_default();
    ensure(silent < down, || phrase!("which has not answered {down} heartbeats"))?;

    for (other, (silent, theirs)) in sentinel.servers.iter().filter(|(other, _)| Some(**other) != replaced) {
        ensure(*silent >= down || *theirs <= position, || {
            phrase!("which has {}, but {other} has {}", describe(position), describe(*theirs))
        })?;
    }

    // An empty master makes all replicas drop their data, so a server with data gets time to return.
    let patience = settings.ticks_in(settings.down_after + settings.failover_timeout);
    ensure(position.is_some() || sentinel.silent >= patience, || {
        phrase!("which has no data, without waiting for a server that has some")
    })
}

/// Describes the data of a server.
pub(super) fn describe(position: Option<Position>) -> String {
    position.map_or_else(|| "no data".to_owned(), |position| position.to_string())
}

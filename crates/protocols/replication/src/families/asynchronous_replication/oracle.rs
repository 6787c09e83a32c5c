//! The oracle of the family.

use crate::families::asynchronous_replication::branches::Branches;
use crate::families::asynchronous_replication::database::Database;
use crate::families::asynchronous_replication::facts::place;
use crate::families::asynchronous_replication::servers::Servers;
use crate::families::asynchronous_replication::{AsynchronousReplication, Epoch, Position, ReplicationFact, Write};
use serde::Deserialize;
use splitbrain_core::node::{ClientId, NodeId, Outcome, RequestId, SortedMap};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle};
use splitbrain_families::store::{Key, Model, Op, Reply};

/// Follows the histories of the masters, and the data of each server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ReplicationOracle {
    rules: Rules,
    branches: Branches,
    servers: Servers,
    masters: SortedMap<Epoch, NodeId>,
    votes: SortedMap<(NodeId, Epoch), NodeId>,
    /// The last operation of each client.
    asked: SortedMap<ClientId, (u32, Op)>,
    /// The database behind a cache.
    database: Database,
    /// The last position when the current time limit began, after the faults.
    due: Option<Position>,
}

/// What the scenario says about the servers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
#[serde(default)]
struct Rules {
    /// The number of servers: the first nodes.
    servers: u32,
    /// The number of replicas that must have a write before the client gets its answer.
    wait: u32,
    /// The largest number of keys.
    max_keys: Option<u32>,
    /// Whether applications answer the clients.
    is_cache: bool,
}

impl Oracle<AsynchronousReplication> for ReplicationOracle {
    fn new(_: u32) -> Self {
        ReplicationOracle {
            rules: Rules::default(),
            branches: Branches::default(),
            servers: Servers::new(),
            masters: SortedMap::new(),
            votes: SortedMap::new(),
            asked: SortedMap::new(),
            database: Database::default(),
            due: None,
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = Rules::deserialize(config).unwrap_or_default();
    }

    fn observe(&mut self, seen: &Observed<AsynchronousReplication>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => self.ask(request, *op),
            Observed::Answered(node, request, Outcome::Done(reply)) => self.answered(node, request, reply, results),
            Observed::Answered(_, _, Outcome::Refused(_) | Outcome::Unknown | Outcome::Redirect(_)) => {}
            Observed::Crashed(node) => {
                if let Some(server) = self.servers.get_mut(&node) {
                    server.crash();
                }
            }
            Observed::Restarted(_) | Observed::Holds(..) => {}
            Observed::Lost(node) => self.servers.entry(node).or_default().has_lost = true,
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        if self.branches.is_empty() {
            return Ok(());
        }
        let Some((master, end)) = self.current(survivors) else { return Err("no server is the master".to_owned()) };
        for node in self.surviving(survivors) {
            let server = self.servers.get(&node);
            if node != master && server.is_some_and(|server| server.leads.is_some()) {
                return Err(format!("{node} still considers itself the master, although {master} is"));
            }
            match server.and_then(|server| server.position) {
                Some(position) if position == end => {}
                Some(position) => return Err(format!("{node} has the data of {position}, but {master} that of {end}")),
                None => return Err(format!("{node} has no data, but {master} has that of {end}")),
            }
        }
        let cached = self.branches.get(end.id).map(|branch| &branch.content.cached);
        let is_old = |(key, version): &(&Key, &u64)| self.database.is_newer(**key, **version);
        match cached.and_then(|cached| cached.iter().find(is_old)) {
            Some((key, _)) => Err(format!("the value of {key} in the cache is older than in the database")),
            None => Ok(()),
        }
    }

    fn begin_bound(&mut self) {
        self.due = self.current(&[]).map(|(_, end)| end);
    }

    fn keeps_up(&self, survivors: &[bool]) -> bool {
        let Some((_, end)) = self.current(survivors) else { return false };
        let due = self.due.filter(|due| due.id == end.id).map_or(0, |due| due.offset);
        let position = |node: NodeId| self.servers.get(&node).and_then(|server| server.position);
        self.surviving(survivors).all(|node| position(node).is_some_and(|at| at.id == end.id && at.offset >= due))
    }

    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let Some((_, end)) = self.current(survivors) else { return Backlog::default() };
        let lag = |node: NodeId| match self.servers.get(&node).and_then(|server| server.position) {
            Some(at) if at.id == end.id => end.offset - at.offset.min(end.offset),
            Some(_) | None => end.offset + 1,
        };
        Backlog { missing: self.surviving(survivors).map(lag).sum(), unseen: 0 }
    }
}

impl ReplicationOracle {
    /// Returns the servers that survive the faults.
    fn surviving(&self, survivors: &[bool]) -> impl Iterator<Item = NodeId> {
        NodeId::all(self.rules.servers.min(survivors.len() as u32)).filter(|node| survivors[node.index()])
    }

    /// Returns the master with the latest history, and the last position there. If `survivors` is not empty, only
    /// survivors count.
    fn current(&self, survivors: &[bool]) -> Option<(NodeId, Position)> {
        let counts = |node: &NodeId| survivors.is_empty() || survivors[node.index()];
        let masters = self.servers.iter().filter(|(node, _)| counts(node));
        let (id, master) = masters.filter_map(|(node, server)| Some((server.leads?, *node))).max()?;
        Some((master, Position { id, offset: self.branches.get(id)?.end() }))
    }

    /// Notes the last operation of a client. A late copy of an earlier request changes nothing.
    fn ask(&mut self, request: RequestId, op: Op) {
        let last = self.asked.entry(request.client).or_insert((0, op));
        if last.0 < request.sequence {
            *last = (request.sequence, op);
        }
    }

    fn fact(&mut self, node: NodeId, fact: &ReplicationFact, results: &mut CheckResults) {
        match fact {
            ReplicationFact::Began { epoch, position, continues, state } => {
                results.check(place::ONE_MASTER_PER_EPOCH, self.master(node, *epoch));
                self.begin(node, *position, *continues, *state, results);
            }
            ReplicationFact::Changed { position, write, state } => {
                match write {
                    Write::Fill { key, version, .. } => {
                        results.check(place::NO_LATE_FILL, self.fill(*position, *key, *version));
                    }
                    Write::Expire { .. } | Write::Evict(_) => {
                        let may = self.branches.may_remove(*position, write, self.rules.max_keys);
                        results.check(place::REMOVED_FOR_A_REASON, may.map_err(|why| format!("{node}: {why}")));
                    }
                    Write::Execute { .. } | Write::Invalidate { .. } => {}
                }
                results.check(place::SAME_DATA, self.branches.write(node, *position, write, *state));
                self.servers.entry(node).or_default().at(*position);
            }
            ReplicationFact::Replicated { position, state }
            | ReplicationFact::Copied { position, state }
            | ReplicationFact::Restored { position, state } => {
                results.check(place::SAME_DATA, self.branches.check(node, *position, *state));
                self.servers.entry(node).or_default().at(*position);
            }
            ReplicationFact::Demoted { .. } => self.servers.entry(node).or_default().leads = None,
            ReplicationFact::Voted { epoch, candidate } => {
                results.check(place::ONE_VOTE_PER_EPOCH, self.vote(node, *epoch, *candidate));
            }
            ReplicationFact::Chosen { epoch, server, position, highest } => {
                let words = |position: &Option<Position>| position.map_or("no data".to_owned(), |at| at.to_string());
                let worse = || {
                    let (has, best) = (words(position), words(highest));
                    format!("in {epoch}, {node} promoted {server}, which has {has}, but another server has {best}")
                };
                results.check(place::MOST_RECENT_PROMOTED, (position >= highest).then_some(()).ok_or_else(worse));
            }
            ReplicationFact::Stored { write, version } => self.database.execute(write, *version),
            ReplicationFact::Suspected { .. } | ReplicationFact::Loaded { .. } => {}
        }
    }

    fn master(&mut self, node: NodeId, epoch: Epoch) -> Result<(), String> {
        let master = *self.masters.entry(epoch).or_insert(node);
        if master == node { Ok(()) } else { Err(format!("{node} is the master of {epoch}, but so is {master}")) }
    }

    fn vote(&mut self, node: NodeId, epoch: Epoch, candidate: NodeId) -> Result<(), String> {
        let first = *self.votes.entry((node, epoch)).or_insert(candidate);
        let twice = || format!("{node} voted for {candidate} in {epoch}, but had already voted for {first}");
        (first == candidate).then_some(()).ok_or_else(twice)
    }

    /// Begins a history. If the same master has begun one before in this epoch, there was no failover.
    fn begin(&mut self, node: NodeId, at: Position, from: Option<Position>, state: u64, results: &mut CheckResults) {
        if let Some(from) = from {
            results.check(place::SAME_DATA, self.branches.check(node, from, state));
        }
        let server = self.servers.entry(node).or_default();
        if let Some((id, before)) = self.branches.before(at.id)
            && !server.has_lost
        {
            let kept = from.map_or(0, |from| from.offset);
            let known = before.acknowledged;
            let lost = || {
                format!(
                    "{node} restarted with {kept} writes as the master, but the write at {id}:{known} was acknowledged"
                )
            };
            results.check(place::LOST_ONLY_BY_FAILOVER, (kept >= known).then_some(()).ok_or_else(lost));
        }
        self.branches.begin(node, at, from, state);
        server.at(at);
        server.leads = Some(at.id);
    }

    /// Checks that a value from the database is not older than one that has already become invalid.
    fn fill(&self, position: Position, key: Key, version: u64) -> Result<(), String> {
        let invalid = self.branches.get(position.id).and_then(|branch| branch.invalid.get(&key));
        match invalid {
            Some(since) if *since > version => Err(format!(
                "the value of {key} from v{version} entered the cache at {position}, but v{since} had changed it"
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// Checks the answer of a master or of an application.
    fn answered(&mut self, node: NodeId, request: RequestId, reply: &Reply, results: &mut CheckResults) {
        let Some((sequence, op)) = self.asked.get(&request.client).copied() else { return };
        if sequence != request.sequence {
            return;
        }
        if self.rules.is_cache {
            let answer = self.database.check(node, request, &op, reply);
            return results.check(place::REPLIES_MATCH_DATA, answer);
        }
        let Some(id) = self.servers.get(&node).and_then(|server| server.leads) else { return };
        let Some(branch) = self.branches.get_mut(id) else { return };
        results.check(place::REPLIES_MATCH_DATA, matches(node, request, &op, reply, &branch.content.model));
        let Some(offset) = branch.content.executed.get(&request.client).map(|(_, offset)| *offset) else { return };
        if matches!(op, Op::Get(_)) {
            return;
        }
        branch.acknowledged = branch.acknowledged.max(offset);
        if self.rules.wait > 0
            && let Some(write) = self.branches.origin(Position { id, offset })
        {
            let replicas = self.servers.iter().filter(|(other, _)| **other != node);
            let count = replicas.filter(|(_, server)| server.had(write, &self.branches)).count();
            let wait = self.rules.wait;
            let few = || format!("{node} acknowledged {request}, but only {count} of {wait} required replicas have it");
            let enough = count >= wait as usize;
            results.check(place::CONFIRMED_BY_REPLICAS, enough.then_some(()).ok_or_else(few));
        }
    }
}

/// Compares an answer with that of the model.
fn matches(node: NodeId, request: RequestId, op: &Op, reply: &Reply, model: &Model) -> Result<(), String> {
    let read;
    let expected = if let Op::Get(key) = op {
        read = Reply::Value(model.value(*key).to_vec());
        Some(&read)
    } else {
        model.answer(request)
    };
    match expected {
        Some(expected) if expected == reply => Ok(()),
        Some(expected) => Err(format!("{node} answered {request} with {reply}, but its data says {expected}")),
        None => Err(format!("{node} answered {request} with {reply}, but has not executed it")),
    }
}

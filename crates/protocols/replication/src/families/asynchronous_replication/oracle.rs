//! The oracle of the family.

use crate::families::asynchronous_replication::branches::Branches;
use crate::families::asynchronous_replication::database::Database;
use crate::families::asynchronous_replication::invariants::place;
use crate::families::asynchronous_replication::replies::Asked;
use crate::families::asynchronous_replication::rules::Rules;
use crate::families::asynchronous_replication::sentinels::{Sentinel, describe};
use crate::families::asynchronous_replication::servers::{Known, Servers};
use crate::families::asynchronous_replication::timers::Timers;
use crate::families::asynchronous_replication::{AsynchronousReplication, Epoch, Position, ReplicationFact, Write};
use splitbrain_core::node::{ClientId, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, Oracle, read_config};

/// Follows the histories of the masters, the data of each server, and the knowledge of each sentinel.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ReplicationOracle {
    pub(super) nodes: u32,
    pub(super) rules: Rules,
    pub(super) branches: Branches,
    pub(super) servers: Servers,
    pub(super) sentinels: SortedMap<NodeId, Sentinel>,
    /// The master that each node has on its disk.
    pub(super) known: SortedMap<NodeId, Known>,
    /// The master of each epoch.
    pub(super) masters: SortedMap<Epoch, NodeId>,
    /// The server that a sentinel has chosen in each epoch.
    pub(super) promoted: SortedMap<Epoch, NodeId>,
    /// The candidate of each sentinel in each epoch.
    pub(super) votes: SortedMap<(NodeId, Epoch), NodeId>,
    /// The last request of each client.
    pub(super) asked: SortedMap<ClientId, Asked>,
    /// The sequence numbers of each client's acknowledged writes.
    pub(super) acknowledged: SortedMap<ClientId, Vec<u32>>,
    /// The database behind a cache.
    pub(super) database: Database,
    pub(super) timers: Timers,
    /// The last position when the current time limit began, after the faults.
    due: Option<Position>,
}

impl Oracle<AsynchronousReplication> for ReplicationOracle {
    fn new(nodes: u32) -> Self {
        ReplicationOracle {
            nodes,
            rules: Rules::default(),
            branches: Branches::default(),
            servers: Servers::new(),
            sentinels: SortedMap::new(),
            known: SortedMap::new(),
            masters: SortedMap::new(),
            promoted: SortedMap::new(),
            votes: SortedMap::new(),
            asked: SortedMap::new(),
            acknowledged: SortedMap::new(),
            database: Database::default(),
            timers: Timers::default(),
            due: None,
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        // A protocol without settings describes its configuration as `null`.
        self.rules = read_config::<Option<Rules>>(config).unwrap_or_default();
    }

    fn observe(&mut self, seen: &Observed<AsynchronousReplication>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => self.ask(request, *op),
            Observed::Answered(node, request, outcome) => {
                self.timers.note_time(results);
                self.answered(node, request, outcome, results);
            }
            Observed::Crashed(node) => {
                self.timers.crashed(node, results);
                self.step_down(node);
                self.sentinels.remove(&node);
                if let Some(server) = self.servers.get_mut(&node) {
                    server.crash();
                }
            }
            Observed::Restarted(node) => self.timers.restarted(node, results),
            Observed::Lost(node) => {
                self.servers.entry(node).or_default().has_lost = true;
                self.known.remove(&node);
            }
            Observed::Holds(node, &ReplicationFact::Configured { epoch, master }) => {
                self.known.insert(node, Known { epoch, master });
            }
            Observed::Holds(..) => {}
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        (self.branches.has_executed(request) || self.database.has_executed(request))
            .then_some(place::REPLIES_MATCH_DATA)
    }

    fn at_end(&mut self, survivors: &[bool], results: &mut CheckResults) {
        if let Some(settings) = self.rules.mechanisms {
            self.timers.check_at_end(survivors, settings.ping, results);
        }
    }

    /// The database behind a cache never loses a write.
    fn counted(&self) -> Vec<(&'static str, u64)> {
        if self.rules.is_cache { Vec::new() } else { vec![("acknowledged writes lost", self.lost_writes())] }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        if self.branches.is_empty() {
            return Ok(());
        }
        let Some((master, end)) = self.current(survivors) else { return Err(phrase!("no server is the master")) };
        for node in self.surviving(survivors) {
            let server = self.servers.get(&node);
            if node != master && server.is_some_and(|server| server.leads.is_some()) {
                return Err(phrase!("{node} still considers itself the master, although {master} is"));
            }
            match server.and_then(|server| server.position) {
                Some(position) if position == end => {}
                Some(position) => {
                    return Err(phrase!("{node} has the data of {position}, but {master} that of {end}"));
                }
                None => return Err(phrase!("{node} has no data, but {master} has that of {end}")),
            }
        }

        let Some(branch) = self.branches.get(end.id) else { return Ok(()) };
        match branch.content.cached.iter().find(|(key, cached)| self.database.is_newer(**key, cached.version)) {
            Some((key, _)) => Err(phrase!("the value of {key} in the cache is older than in the database")),
            None => Ok(()),
        }
    }

    fn begin_bound(&mut self) {
        self.timers.end_faults();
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

    /// Passes a fact to the checks that need it.
    fn fact(&mut self, node: NodeId, fact: &ReplicationFact, results: &mut CheckResults) {
        let duty = self.take_duty(node, fact, results);
        match *fact {
            ReplicationFact::Began { epoch, position, continues, state } => {
                self.began(node, epoch, (position, continues), state, results);
            }
            ReplicationFact::Changed { position, ref write, state } => {
                self.changed(node, (position, state), write, duty, results);
            }
            ReplicationFact::Replicated { position, state } | ReplicationFact::Copied { position, state } => {
                results.check(place::SAME_DATA, self.branches.check(node, position, state));
                self.received(node, position, matches!(fact, ReplicationFact::Copied { .. }), results);
            }
            ReplicationFact::Restored { position, state } => {
                results.check(place::SAME_DATA, self.branches.check(node, position, state));
                self.restored(node, position, results);
            }
            ReplicationFact::Demoted { .. } => self.step_down(node),
            ReplicationFact::Configured { epoch, master } => {
                self.configured_master(node, Known { epoch, master }, results);
            }
            ReplicationFact::Ticked { .. } => self.ticked(node, results),
            ReplicationFact::Reported { is_master, position } => self.reported(node, is_master, position, results),
            ReplicationFact::HeardReplica { replica } => self.heard_replica(node, replica),
            ReplicationFact::Resynced { position, is_full } => self.resynced(node, position, is_full, results),

            ReplicationFact::HeardServer { server, leads, position } => {
                self.heard_server(node, server, leads, position, results);
            }
            ReplicationFact::Suspected { epoch, master } => self.suspected(node, epoch, master, results),
            ReplicationFact::Ordered { epoch } => self.ordered(node, epoch, results),
            ReplicationFact::Agreed { epoch } => self.agreed(node, epoch, results),
            ReplicationFact::HeardDown { sentinel, epoch } => self.heard_down(node, sentinel, epoch),
            ReplicationFact::Voted { epoch, candidate } => self.voted(node, epoch, candidate, results),
            ReplicationFact::HeardVote { voter, epoch } => self.heard_vote(node, voter, epoch, results),
            ReplicationFact::Chosen { epoch, server, position, highest } => {
                results.require(place::MOST_RECENT_PROMOTED, position >= highest, || {
                    let (has, best) = (describe(position), describe(highest));
                    evidence!(
                        "not-most-recent",
                        "in {epoch}, {node} promoted {server}, which has {has}, but another server has {best}"
                    )
                });
                results.check(place::MOST_RECENT_PROMOTED, self.has_reached(server, position));
                self.chosen(node, epoch, server, results);
            }

            ReplicationFact::Requested { key } => self.requested(node, key),
            ReplicationFact::Sampled { ref keys } => self.sampled(node, keys, results),
            ReplicationFact::Missed { key, lease } => self.missed(node, key, lease, results),
            ReplicationFact::Offered { key, id, lease, version } => {
                self.offered(node, key, (id, lease), version, results);
            }
            ReplicationFact::LeaseEnded { key } => self.lease_ended(node, key, results),
            ReplicationFact::Stored { ref write, version } => self.stored(node, write, version, results),
            ReplicationFact::Loaded { version, .. } => {
                results.require(place::REPLIES_MATCH_DATA, version == self.database.version(), || {
                    evidence!(
                        "future-version",
                        "{node} returned a value of v{version}, but it is at v{}",
                        self.database.version()
                    )
                });
            }
        }
    }

    fn ticked(&mut self, node: NodeId, results: &mut CheckResults) {
        let Some(settings) = self.rules.mechanisms else { return };
        self.timers.ticked(node, settings.ping, results);
        if node.index() < self.rules.servers as usize {
            self.server_ticked(node, &settings, results);
        } else {
            self.sentinel_ticked(node, &settings, results);
        }
    }

    /// Handles a write that is on the disk of the database.
    fn stored(&mut self, node: NodeId, write: &Write, version: u64, results: &mut CheckResults) {
        let Write::Execute { request, op, .. } = write else { return };
        results.check(place::REPLIES_MATCH_DATA, self.was_asked(node, *request, op));
        results.check(place::REPLIES_MATCH_DATA, self.database.execute(node, *request, op, version));
    }
}

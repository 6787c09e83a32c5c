//! The servers: which data each of them has, which master it follows, and what survives its crash.

use crate::families::asynchronous_replication::branches::Branches;
use crate::families::asynchronous_replication::invariants::place;
use crate::families::asynchronous_replication::masters::Master;
use crate::families::asynchronous_replication::rules::Persistence;
use crate::families::asynchronous_replication::sentinels::describe;
use crate::families::asynchronous_replication::{Epoch, Position, ReplicationId, ReplicationOracle};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{CheckResults, ensure};
use splitbrain_families::store::Key;

/// What the checks know about a server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Server {
    /// The position of its data. `None` if it has none.
    pub position: Option<Position>,
    /// The history that it writes as the master.
    pub leads: Option<ReplicationId>,
    /// What it has seen since it became the master.
    pub master: Master,
    /// For each history, the highest offset that the server has ever reached.
    reached: SortedMap<ReplicationId, u64>,
    /// A position that is certain to be on its disk.
    saved: Option<Position>,
    /// The offset at which it has last loaded or copied its data. It has seen all later writes.
    loaded: u64,
    /// The keys that have been used since its start, the least recently used one first, if keys are evicted.
    pub used: Vec<Key>,
    /// Whether its disk has lost records, so that it may lack writes without a mistake.
    pub has_lost: bool,
}

/// The latest master that a server or a sentinel has on its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Known {
    pub epoch: Epoch,
    pub master: NodeId,
}

impl Server {
    /// Returns whether the server has ever had the write with this origin. It is usually in the last history.
    pub fn had(&self, write: Position, branches: &Branches) -> bool {
        let mut later = self.reached.range(write.id..).rev();
        later.any(|(id, offset)| branches.includes(Position { id: *id, offset: *offset }, write))
    }

    /// Forgets what was in its memory.
    pub fn crash(&mut self) {
        self.position = None;
        self.loaded = 0;
        self.used.clear();
    }
}

/// All servers that have had data.
pub(super) type Servers = SortedMap<NodeId, Server>;

impl ReplicationOracle {
    /// Returns the master that a node knows. The first server begins as the master.
    pub(super) fn known_master(&self, node: NodeId) -> Known {
        self.known.get(&node).copied().unwrap_or(Known { epoch: Epoch(1), master: NodeId::new(0) })
    }

    fn persistence(&self) -> Option<Persistence> {
        self.rules.mechanisms.map(|settings| settings.persistence)
    }

    /// Moves a server to another position.
    pub(super) fn move_to(&mut self, node: NodeId, position: Position) {
        let is_saved = self.persistence() == Some(Persistence::Always);
        let server = self.servers.entry(node).or_default();
        server.position = Some(position);
        if is_saved {
            server.saved = Some(position);
        }

        let highest = server.reached.entry(position.id).or_insert(0);
        *highest = (*highest).max(position.offset);
    }

    /// Checks that a server has been at a position at some time.
    pub(super) fn has_reached(&self, node: NodeId, position: Option<Position>) -> Result<(), Evidence> {
        let Some(position) = position else { return Ok(()) };
        let highest = self.servers.get(&node).and_then(|server| server.reached.get(&position.id));
        ensure(highest.is_some_and(|highest| *highest >= position.offset), || {
            evidence!(
                "false-belief",
                "a sentinel believes that {node} has {position}, but {node} has never reached that position"
            )
        })
    }

    /// Checks that an epoch has one master, and that a sentinel has chosen it.
    fn check_master(&mut self, node: NodeId, epoch: Epoch, results: &mut CheckResults) {
        let master = *self.masters.entry(epoch).or_insert(node);
        results.require(place::ONE_MASTER_PER_EPOCH, master == node, || {
            evidence!("two-masters", "{node} is the master of {epoch}, but so is {master}")
        });

        if self.rules.mechanisms.is_some() {
            let chosen = if epoch == Epoch(1) { Some(NodeId::new(0)) } else { self.promoted.get(&epoch).copied() };
            results.require(place::FAILOVER_BY_QUORUM, chosen == Some(node), || {
                evidence!(
                    "not-promoted",
                    "{node} is treated as the master of {epoch}, but no sentinel has promoted it in that epoch"
                )
            });
        }
    }

    /// Checks that a node moves on only to the real master of a later epoch.
    pub(super) fn configured_master(&mut self, node: NodeId, next: Known, results: &mut CheckResults) {
        let before = self.known_master(node).epoch;
        results.require(place::FOLLOWS_LATEST_MASTER, next.epoch > before, || {
            evidence!(
                "older-master",
                "{node} adopted the master of {}, but it already knew that of {before}",
                next.epoch
            )
        });
        self.check_master(next.master, next.epoch, results);
        self.known.insert(node, next);

        if let Some(sentinel) = self.sentinels.get_mut(&node) {
            sentinel.adopt();
        }
        let is_lazy = self.persistence() == Some(Persistence::Lazy);
        if let Some(server) = self.servers.get_mut(&node) {
            server.master.waiting.clear();

            // The sync of this record has also made all earlier ones durable.
            if is_lazy {
                server.saved = server.saved.max(server.position);
            }
        }
    }

    /// Ends the role of master, if the server has it.
    pub(super) fn step_down(&mut self, node: NodeId) {
        let Some(server) = self.servers.get_mut(&node) else { return };
        server.master = Master::default();
        let Some(branch) = server.leads.take().and_then(|id| self.branches.get(id)) else { return };
        for cached in branch.content.cached.values() {
            self.database.retire(cached.hash);
        }
    }

    /// Begins a history.
    pub(super) fn began(
        &mut self,
        node: NodeId,
        epoch: Epoch,
        (position, continues): (Position, Option<Position>),
        state: u64,
        results: &mut CheckResults,
    ) {
        self.check_master(node, epoch, results);
        if let Some(continues) = continues {
            results.check(place::SAME_DATA, self.branches.check(node, continues, state));
        }

        // If the master has begun a history before in this epoch, there was no failover.
        let has_lost = self.servers.entry(node).or_default().has_lost;
        let kept = continues.map_or(0, |continues| continues.offset);
        if let Some((id, before)) = self.branches.before(position.id).filter(|_| !has_lost) {
            let known = before.acknowledged;
            results.require(place::LOST_ONLY_BY_FAILOVER, kept >= known, || {
                evidence!(
                    "acknowledged-write-lost",
                    "{node} restarted with {kept} writes as the master, but the write at {id}:{known} was acknowledged"
                )
            });
        }
        if self.rules.mechanisms.is_some() && !has_lost {
            self.check_kept(node, results);
            results.check(place::SAME_DATA, self.is_new_history(node, epoch, position, continues));
        }

        self.step_down(node);
        self.branches.begin(node, position, continues, state);
        self.move_to(node, position);
        self.servers.entry(node).or_default().leads = Some(position.id);
    }

    /// Checks that a history has a new ID of the master's epoch, and continues the data that the master really has.
    fn is_new_history(&self, node: NodeId, epoch: Epoch, at: Position, from: Option<Position>) -> Result<(), Evidence> {
        let is_new = self.branches.get(at.id).is_none() && at.id.epoch == epoch;
        ensure(is_new && self.known_master(node).epoch == epoch, || {
            evidence!("history-reused", "{node} began the history {}, which is not a new one of its epoch", at.id)
        })?;

        let has = self.servers.get(&node).and_then(|server| server.position);
        ensure(from == has && at.offset == has.map_or(0, |has| has.offset), || {
            evidence!("wrong-start", "{node} began at {at} with {}, but it has {}", describe(from), describe(has))
        })
    }

    /// Handles data that a replica has received. `is_copy` says whether it has replaced all of its data.
    pub(super) fn received(&mut self, node: NodeId, position: Position, is_copy: bool, results: &mut CheckResults) {
        if self.rules.mechanisms.is_some() {
            self.check_kept(node, results);
            results.check(place::FOLLOWS_LATEST_MASTER, self.is_from_master(node, position));
        }

        self.move_to(node, position);
        if is_copy {
            self.servers.entry(node).or_default().loaded = position.offset;
        }
    }

    /// Checks that a replica takes only newer data, and only from the master that it follows.
    fn is_from_master(&self, node: NodeId, position: Position) -> Result<(), Evidence> {
        let followed = self.known_master(node).master;
        let writer = self.branches.get(position.id).map_or(followed, |branch| branch.master);
        ensure(writer == followed && followed != node, || {
            evidence!("not-from-master", "{node} accepted {position} from {writer}, but its master is {followed}")
        })?;

        let before = self.servers.get(&node).and_then(|server| server.position);
        ensure(before < Some(position), || {
            evidence!("went-back", "{node} went from {} back to {position}", describe(before))
        })
    }

    /// Handles the data that a server has loaded after a restart.
    pub(super) fn restored(&mut self, node: NodeId, position: Position, results: &mut CheckResults) {
        if self.persistence() == Some(Persistence::None) {
            let evidence =
                evidence!("restored-without-disk", "{node} restarted with {position}, but `persistence` is `none`");
            results.check(place::KEPT_ON_DISK, Err(evidence));
        }

        self.servers.entry(node).or_default().position = Some(position);
        self.check_kept(node, results);

        self.move_to(node, position);
        let server = self.servers.entry(node).or_default();
        server.saved = Some(position);
        server.loaded = position.offset;
    }

    /// Checks that a server has not lost data that was on its disk.
    fn check_kept(&self, node: NodeId, results: &mut CheckResults) {
        let Some(server) = self.servers.get(&node).filter(|server| !server.has_lost) else { return };
        if let Some(saved) = server.saved.filter(|_| self.rules.mechanisms.is_some()) {
            results.require(place::KEPT_ON_DISK, server.position >= Some(saved), || {
                evidence!(
                    "not-on-disk",
                    "{node} restarted with {}, but {saved} must have been on its disk",
                    describe(server.position)
                )
            });
        }
    }

    /// Checks what a server tells a sentinel about itself.
    pub(super) fn reported(
        &self,
        node: NodeId,
        is_master: bool,
        position: Option<Position>,
        results: &mut CheckResults,
    ) {
        self.check_kept(node, results);

        let server = self.servers.get(&node);
        let has = server.and_then(|server| server.position);
        results.require(place::MOST_RECENT_PROMOTED, position == has, || {
            evidence!(
                "wrong-position",
                "{node} tells a sentinel that it has {}, but it has {}",
                describe(position),
                describe(has)
            )
        });

        let leads = server.and_then(|server| server.leads).map(|id| id.epoch);
        let known = self.known_master(node).epoch;
        results.require(place::FOLLOWS_LATEST_MASTER, leads == is_master.then_some(known), || {
            evidence!("wrong-role", "{node} tells a sentinel a role that it does not have in {known}")
        });
    }

    /// Checks that a master sends a replica only the missing writes if it can, and all data if it must.
    pub(super) fn resynced(&self, node: NodeId, replica: Option<Position>, is_full: bool, results: &mut CheckResults) {
        let Some(settings) = self.rules.mechanisms else { return };
        let Some(server) = self.servers.get(&node) else { return };
        let Some(end) = server.position.filter(|_| server.leads.is_some()) else {
            let evidence = evidence!("not-master", "{node} sends its data to a replica, but it is not a master");
            return results.check(place::FOLLOWS_LATEST_MASTER, Err(evidence));
        };
        let kept = end.offset.saturating_sub(server.loaded).min(settings.backlog);
        let is_in_backlog = replica.is_some_and(|at| at.offset + kept >= end.offset);

        if is_full {
            // A master remembers only its own history and the one before.
            let parent = self.branches.get(end.id).and_then(|branch| branch.continues);
            let reaches = |tip: Position| replica.is_some_and(|at| at.id == tip.id && at.offset <= tip.offset);
            let can_continue = is_in_backlog && (reaches(end) || parent.is_some_and(reaches));
            return results.require(place::PARTIAL_RESYNC, !can_continue, || {
                evidence!(
                    "needless-full-sync",
                    "{node} sent all data to a replica at {}, but it has the writes up to {end}",
                    describe(replica)
                )
            });
        }

        let origin = replica.and_then(|at| self.branches.origin(at));
        results.require(place::SAME_DATA, origin.is_some_and(|origin| self.branches.includes(end, origin)), || {
            evidence!(
                "wrong-partial-sync",
                "{node} continued a replica at {}, which is not in the past of {end}",
                describe(replica)
            )
        });
        results.require(place::PARTIAL_RESYNC, is_in_backlog, || {
            evidence!(
                "wrong-partial-sync",
                "{node} continued a replica at {}, but its backlog has {kept} writes up to {end}",
                describe(replica)
            )
        });
    }
}

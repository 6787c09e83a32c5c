//! New versions of a chunk: for a lease (sections 3.1 and 4.5), a clone (4.3) or a snapshot (3.4).
//!
//! The master waits until the old lease is released or has expired. It logs a new version number, and sends it to the
//! current replicas. From then on, no mutation of the old lease can succeed, so a clone has all acknowledged data.
//! When every chosen replica has the version, the master logs that it is current. If one is silent, it starts again
//! with another number. A replica with at least the logged version is therefore always up to date.

use super::Bug;
use super::config::PATIENCE;
use super::master::Master;
use super::message::{Message, ToServer, Versioned};
use super::metadata::Command;
use super::node::Cx;
use crate::families::chunked_files::{Chunk, FileFact};
use splitbrain_core::node::{Nanos, NodeId, SortedMap};

/// A lease. Its first replica is the primary.
#[derive(Clone, Debug)]
pub struct Lease {
    pub version: u32,
    pub replicas: Vec<NodeId>,
    pub until: Nanos,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Goal {
    Lease,
    Clone,
    Seal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Step {
    Revoking,
    Reserving,
    Announcing,
    Committing,
}

#[derive(Clone, Debug)]
pub struct Renewal {
    goal: Goal,
    step: Step,
    version: u32,
    base: Option<Versioned>,
    /// The servers that have the data, and the one that gets a clone.
    holders: Vec<NodeId>,
    target: Option<NodeId>,
    /// The servers that have the version, with the times on their clocks.
    answers: SortedMap<NodeId, Nanos>,
    ticks: u64,
}

impl Renewal {
    fn announce(&self, chunk: Chunk, cx: Cx) {
        let chunk = (chunk, self.version);
        for holder in self.holders.iter().filter(|holder| !self.answers.contains_key(*holder)) {
            cx.send(*holder, Message::Server(ToServer::SetVersion { chunk, base: self.base }));
        }
        if let Some(target) = self.target.filter(|_| self.answers.len() == self.holders.len()) {
            cx.send(self.holders[0], Message::Server(ToServer::CloneTo(chunk, target)));
        }
    }
}

impl Master {
    pub fn renew(&mut self, chunk: Chunk, goal: Goal, cx: Cx) {
        if self.renewals.contains_key(&chunk) {
            return;
        }
        self.renewals.insert(
            chunk,
            Renewal {
                goal,
                step: Step::Revoking,
                version: 0,
                base: None,
                holders: Vec::new(),
                target: None,
                answers: SortedMap::new(),
                ticks: 0,
            },
        );
        self.revoke(chunk, cx);
    }

    /// Returns the end of the last lease. A master does not know the leases of its predecessor, and assumes the worst.
    fn leased_until(&self, chunk: Chunk, cx: Cx) -> Nanos {
        let unknown = self.took_over.filter(|_| self.metadata.chunks.get(&chunk).is_some_and(|info| info.leased));
        self.leases
            .get(&chunk)
            .map(|lease| lease.until)
            .or(unknown.map(|at| at + cx.config().lease))
            .unwrap_or_default()
    }

    fn revoke(&mut self, chunk: Chunk, cx: Cx) {
        if self.leased_until(chunk, cx) > cx.now() && !cx.config().bugs.makes(Bug::LeaseNotAwaited) {
            if let Some(lease) = self.leases.get(&chunk) {
                cx.send(lease.replicas[0], Message::Server(ToServer::Revoke((chunk, lease.version))));
            }
        } else if let Some(renewal) = self.renewals.get_mut(&chunk).filter(|renewal| renewal.step == Step::Revoking) {
            renewal.step = Step::Reserving;
            cx.fact(FileFact::Reclaimed { chunk, at: cx.now() });
            if let Some(lease) = self.leases.get_mut(&chunk) {
                lease.until = Nanos::ZERO;
            }
            self.append(Command::Reserve(chunk), cx);
        }
    }

    pub fn on_released(&mut self, from: NodeId, (chunk, version): Versioned, cx: Cx) {
        if let Some(lease) =
            self.leases.get_mut(&chunk).filter(|lease| (lease.version, lease.replicas[0]) == (version, from))
        {
            lease.until = Nanos::ZERO;
            self.revoke(chunk, cx);
        }
    }

    pub fn on_reserved(&mut self, chunk: Chunk, cx: Cx) {
        let (Some(mut renewal), Some(info)) = (self.renewals.remove(&chunk), self.metadata.chunks.get(&chunk)) else {
            return;
        };
        let (copies, base) = (cx.config().copies as usize, self.metadata.base(chunk));
        let mut holders: Vec<NodeId> = base.into_iter().flat_map(|base| self.locations.of(base)).take(copies).collect();
        while base.is_none()
            && holders.len() < copies
            && let Some(server) = self.locations.choose(&holders)
        {
            holders.push(server);
        }
        if renewal.goal == Goal::Clone && holders.len() < copies {
            renewal.target = self.locations.choose(&holders);
        }
        if holders.is_empty() || renewal.target.is_none() && holders.len() < cx.config().min_copies as usize {
            return;
        }
        // Another replica is the primary or the source each time, in case this one has bad links.
        let turn = info.reserved as usize % holders.len();
        holders.rotate_left(turn);
        let renewal = Renewal { step: Step::Announcing, version: info.reserved, base, holders, ..renewal };
        renewal.announce(chunk, cx);
        self.renewals.insert(chunk, renewal);
    }

    pub fn on_version_set(&mut self, from: NodeId, (chunk, version): Versioned, at: Nanos, cx: Cx) {
        let Some(renewal) =
            self.renewals.get_mut(&chunk).filter(|one| (one.step, one.version) == (Step::Announcing, version))
        else {
            return;
        };
        renewal.answers.insert(from, at);
        let replicas: Vec<NodeId> = renewal.holders.iter().copied().chain(renewal.target).collect();
        if replicas.iter().all(|replica| renewal.answers.contains_key(replica)) {
            renewal.step = Step::Committing;
            let leased = renewal.goal == Goal::Lease;
            if leased && cx.config().bugs.makes(Bug::LeaseBeforeLog) {
                self.grant((chunk, version), replicas.clone(), at, cx);
            }
            self.append(Command::Commit { chunk: (chunk, version), replicas, leased }, cx);
        } else if renewal.answers.len() == renewal.holders.len() {
            renewal.announce(chunk, cx);
        }
    }

    pub fn on_committed(&mut self, (chunk, version): Versioned, cx: Cx) {
        let Some(Renewal { goal, holders, answers, .. }) = self.renewals.remove(&chunk) else { return };
        if self.metadata.chunks.get(&chunk).is_some_and(|info| info.leased && info.version == version) {
            let since = answers[&holders[0]];
            self.grant((chunk, version), holders, since, cx);
        } else if goal == Goal::Clone {
            self.replicate(cx);
        }
    }

    fn grant(&mut self, (chunk, version): Versioned, replicas: Vec<NodeId>, since: Nanos, cx: Cx) {
        cx.fact(FileFact::Granted { chunk, version, at: cx.now(), since });
        cx.send(
            replicas[0],
            Message::Server(ToServer::Lease { chunk: (chunk, version), secondaries: replicas[1..].to_vec(), since }),
        );
        self.leases.insert(chunk, Lease { version, replicas, until: cx.now() + cx.config().lease });
    }

    pub fn extend(&mut self, (chunk, version): Versioned, since: Nanos, cx: Cx) {
        let valid = self.leases.get(&chunk).filter(|lease| lease.version == version && cx.now() < lease.until);
        if let Some(lease) = valid.filter(|_| !self.renewals.contains_key(&chunk)) {
            self.grant((chunk, version), lease.replicas.clone(), since, cx);
        }
    }

    pub fn repeat_renewals(&mut self, cx: Cx) {
        let (patience, mut revoking) = (PATIENCE + cx.config().clone_time.0 / cx.config().heartbeat.0, Vec::new());
        self.renewals.retain(|chunk, renewal| {
            match renewal.step {
                Step::Revoking => revoking.push(*chunk),
                Step::Announcing => {
                    renewal.ticks += 1;
                    renewal.announce(*chunk, cx);
                }
                Step::Reserving | Step::Committing => {}
            }
            renewal.ticks <= patience
        });
        revoking.into_iter().for_each(|chunk| self.revoke(chunk, cx));
    }

    /// Counts the current replicas of a chunk on live servers.
    fn replicas_of(&self, chunk: Chunk) -> u32 {
        self.locations.of((chunk, self.metadata.chunks[&chunk].version)).count() as u32
    }

    /// Starts clones up to the limit. The chunks with the fewest replicas come first.
    pub fn replicate(&mut self, cx: Cx) {
        let goal = self.locations.alive().take(cx.config().copies as usize).count();
        let mut lacking = Vec::new();
        let mut unfinished = Vec::new();
        for (chunk, info) in self.metadata.chunks.iter().filter(|(chunk, _)| !self.renewals.contains_key(chunk)) {
            let count = self.locations.of((*chunk, info.version)).count();
            if info.parent.is_some() {
                unfinished.push(*chunk);
            } else if info.version > 0 && (1..goal).contains(&count) {
                lacking.push((count, *chunk));
            }
        }
        lacking.sort_unstable();

        // Clones must leave bandwidth for the clients.
        let limit = cx.config().clones as usize;
        let mut running = self.renewals.values().filter(|renewal| renewal.goal == Goal::Clone).count();
        if running > 0 && !lacking.is_empty() && cx.config().bugs.makes(Bug::RunningClonesNotCounted) {
            running = 0;
        }
        let (chosen, waiting) = lacking.split_at(limit.saturating_sub(running).min(lacking.len()));
        for &(_, chunk) in chosen {
            if let Some(fewest) = waiting.iter().map(|(_, other)| self.replicas_of(*other)).min() {
                cx.fact(FileFact::Preferred { chunk, replicas: self.replicas_of(chunk), fewest });
            }
            self.renew(chunk, Goal::Clone, cx);
        }

        // A copy whose client has gone would keep its original for ever.
        for chunk in unfinished {
            self.renew(chunk, Goal::Seal, cx);
        }
    }
}

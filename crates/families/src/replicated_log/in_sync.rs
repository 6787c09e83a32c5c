//! The rules of in-sync sets, for primary-backup and chain replication. A service outside of the log names the primary
//! and the servers in sync. Each term is one of its views, and the primary's first entry lists the members.

use crate::replicated_log::committed::{Claim, Committed};
use crate::replicated_log::early::EarlyReplies;
use crate::replicated_log::failover::{self, Detectors, Replacement};
use crate::replicated_log::invariants::place;
use crate::replicated_log::logs::Logs;
use crate::replicated_log::spares::Spares;
use crate::replicated_log::{Command, Entry, Index, LogFact, NodeSet, Term};
use crate::store::{Op, Reply};
use serde::Deserialize;
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{CheckResults, ensure};

/// The value of the key `in_sync_sets` in the configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Rules {
    /// The smallest in-sync set that may accept operations and commit entries.
    min_in_sync: u32,
    /// The number of backups that must have an entry before its reply. `None` if replies wait for the commit.
    early_copies: Option<u32>,
    /// Whether a server confirms its view before it answers a read that bypasses the log.
    confirms_reads: bool,
    /// Whether each backup copies the primary itself. In a chain, it copies its predecessor.
    copies_primary: bool,
    /// The settings of the failure detectors, if the protocol emits their annotations.
    failover: Option<failover::Rules>,
}

/// What the other checks know about the disks.
#[derive(Clone, Copy)]
pub(super) struct Disks<'a> {
    pub logs: &'a Logs,
    pub committed: &'a Committed,
    /// The nodes whose disks have lost synced records.
    pub lost: &'a SortedSet<NodeId>,
}

/// A view that its primary has begun.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct View {
    primary: NodeId,
    members: NodeSet,
    /// The members in the order in which they joined.
    line: Vec<NodeId>,
}

/// The views of a run, and the view that each node is in.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct InSync {
    rules: Rules,
    views: SortedMap<Term, View>,
    terms: Vec<Term>,
    early: EarlyReplies,
    detectors: Option<Detectors>,
    /// Only the end of a timed run asks for these. Their counters would multiply the states of `explore`.
    pub spares: Cached<Spares>,
}

impl InSync {
    pub fn new(rules: Rules, nodes: u32) -> Self {
        InSync {
            rules,
            views: SortedMap::new(),
            terms: vec![Term(0); nodes as usize],
            early: EarlyReplies::default(),
            detectors: rules.failover.map(|rules| Detectors::new(rules, nodes)),
            spares: Cached::default(),
        }
    }

    /// Returns the members of the latest view that has begun.
    pub fn latest_members(&self) -> Option<NodeSet> {
        self.views.last_key_value().map(|(_, view)| view.members)
    }

    /// Handles the arrival of a request.
    pub fn asked(&mut self, request: RequestId, op: Op) {
        if self.rules.early_copies.is_some() {
            self.early.asked(request, op);
        }
    }

    /// Forgets what was in the memory of a node.
    pub fn crashed(&mut self, node: NodeId) {
        if let Some(detectors) = &mut self.detectors {
            detectors.crashed(node);
        }
    }

    /// Returns whether a read must see every entry that was committed before it arrived.
    pub fn confirms_reads(&self) -> bool {
        self.rules.confirms_reads
    }

    /// Sets the view of a node whose disk has lost records.
    pub fn reset_term(&mut self, node: NodeId, term: Term) {
        self.terms[node.index()] = term;
    }

    /// Checks a fact before the copies of the logs reflect it.
    pub fn fact(&mut self, node: NodeId, fact: LogFact, disks: Disks, results: &mut CheckResults) {
        match fact {
            LogFact::TermAdopted { term } => self.terms[node.index()] = term,
            LogFact::Appended { index, entry } => self.appended(node, index, entry, disks, results),
            LogFact::Truncated { last } | LogFact::Installed { index: last, kept: false, .. } => {
                results.check(place::COMMITTED_NEVER_TRUNCATED, self.may_delete(node, last.next(), disks));
            }
            LogFact::Committed { index, entry_term, term } if index > disks.committed.last() => {
                let claim = Claim { node, index, entry_term, term };
                results.check(place::COMMITTED_IS_DURABLE, self.is_large_enough(node, term, index));
                results.check(place::COMMITTED_IS_DURABLE, self.is_in_later_views(claim, disks));
            }
            _ => self.annotation(node, fact, results),
        }

        match (fact, self.views.last_key_value()) {
            (LogFact::Pinged { server, .. }, _) => self.spares.0.add_server(server),
            (LogFact::Ticked { .. }, Some((_, view))) if view.primary == node => {
                self.spares.0.ticked(view.members, disks.logs.last(node), disks.committed.last(), |server| {
                    disks.logs.last(server)
                });
            }
            _ => {}
        }
    }

    /// Follows the inputs of the failure detectors, and checks their decisions.
    fn annotation(&mut self, node: NodeId, fact: LogFact, results: &mut CheckResults) {
        let Some(detectors) = &mut self.detectors else { return };
        match fact {
            LogFact::Pinged { server, index, entry_term } => detectors.heard(node, server, Some((entry_term, index))),
            LogFact::Heard { server } => detectors.heard(node, server, None),
            LogFact::Watched { primary, in_sync } => detectors.watched(node, primary, in_sync),
            LogFact::Ticked { watches } => {
                results.check(place::LEADER_COMPLETENESS, detectors.has_replaced(node));
                detectors.ticked(node, watches);
            }
            LogFact::Suspected { server } => {
                results.check(place::LEADER_COMPLETENESS, detectors.may_remove(node, server));
            }
            LogFact::Replaced { term, old, new, before, after } => {
                // The primary may have died before it began its view.
                let last = self.views.get(&Term(term.0.saturating_sub(1)));
                let line = last.filter(|view| view.members == before).map_or(&[][..], |view| &view.line);
                let replacement = Replacement { old, new, before, after };
                results.check(place::LEADER_COMPLETENESS, detectors.may_replace(node, replacement, line));
            }
            _ => {}
        }
    }

    /// Orders the members of a new view by the time at which they joined, and then by their numbers.
    fn line_of(&self, members: NodeSet, term: Term) -> Vec<NodeId> {
        let earlier = self.views.range(..term).next_back().map_or(&[][..], |(_, view)| &view.line);
        let staying = earlier.iter().copied().filter(|member| members.has(*member));
        staying.chain(members.nodes().filter(|member| !earlier.contains(member))).collect()
    }

    fn appended(&mut self, node: NodeId, index: Index, entry: Entry, disks: Disks, results: &mut CheckResults) {
        let term = self.terms[node.index()];
        let primary = self.views.get(&term).map(|view| view.primary);

        match (primary, entry.command) {
            // Backups copy from the disk of the primary, so its own copy of the first entry is the earliest.
            (None, Command::Configure(configuration)) if entry.term == term => {
                let members = configuration.voters;
                let line = self.line_of(members, term);
                self.views.insert(term, View { primary: node, members, line });
                results.check(place::LEADER_COMPLETENESS, are_complete(members, term, disks));
            }
            (Some(primary), command) if primary == node => {
                results.check(place::COMMITTED_IS_DURABLE, self.is_large_enough(node, term, index));

                // With early replies, `linearizable` is off and cannot notice an invented operation.
                if let (Command::Apply(request, op), Some(_)) = (command, self.rules.early_copies) {
                    results.check(place::REPLIES_MATCH_MODEL, self.early.was_asked(node, request, op));
                }
            }
            _ => results.check(place::LOG_TERMS_MONOTONE, self.is_from_primary(node, index, entry, disks)),
        }
    }

    /// Returns the primary of a view, if its disk still shows the log that it had in this view.
    fn witness(&self, term: Term, disks: Disks) -> Option<NodeId> {
        let primary = self.views.get(&term)?.primary;
        (self.terms[primary.index()] == term && !disks.lost.contains(&primary)).then_some(primary)
    }

    /// Checks that a backup copies only the log of the primary of its own view.
    fn is_from_primary(&self, node: NodeId, index: Index, entry: Entry, disks: Disks) -> Result<(), Evidence> {
        let term = self.terms[node.index()];
        ensure(entry.term <= term, || {
            evidence!("future-entry", "{node} wrote {entry} at {index}, but it has only entered {term}")
        })?;

        let Some(primary) = self.witness(term, disks) else { return Ok(()) };
        ensure(disks.logs.term_at(primary, index) == Some(entry.term), || {
            evidence!(
                "not-from-primary",
                "{node} wrote {entry} at {index} in {term}, but its primary {primary} has no such entry"
            )
        })
    }

    /// Checks that a server in sync deletes an entry only if it is neither committed nor in the log of the primary.
    fn may_delete(&self, node: NodeId, index: Index, disks: Disks) -> Result<(), Evidence> {
        let term = self.terms[node.index()];
        let is_member = self.views.get(&term).is_some_and(|view| view.members.has(node));
        let Some(deleted) = disks.logs.term_at(node, index) else { return Ok(()) };

        // The server that this one copies may be the one whose disk has lost the entry.
        if !is_member || !disks.lost.is_empty() {
            return Ok(());
        }

        // A later view can commit the entry without this server, which does not know yet that it was removed.
        ensure(disks.committed.known_in(term, index) != Some(deleted), || {
            evidence!(
                "deleted-in-sync",
                "{node} is in sync in {term}, but it deleted {index} of {deleted}, which is committed"
            )
        })?;

        // A predecessor can lack an entry that the head has. Its successor then deletes the entry, and gets it again.
        if !self.rules.copies_primary {
            return Ok(());
        }
        let Some(primary) = self.witness(term, disks).filter(|primary| *primary != node) else { return Ok(()) };
        ensure(disks.logs.term_at(primary, index) != Some(deleted), || {
            evidence!(
                "deleted-in-sync",
                "{node} is in sync in {term}, but it deleted {index} of {deleted}, which its primary {primary} has"
            )
        })
    }

    /// Checks that a view in which a node appends or commits an entry has `min_in_sync` members.
    fn is_large_enough(&self, node: NodeId, term: Term, index: Index) -> Result<(), Evidence> {
        let Some(View { members, .. }) = self.views.get(&term) else { return Ok(()) };
        let least = self.rules.min_in_sync;
        ensure(members.count() >= least, || {
            evidence!(
                "too-few-in-sync",
                "{node} accepted {index} in {term} with only {members} in sync, but `min_in_sync` is {least}"
            )
        })
    }

    /// Checks that an entry which is committed late is on all members of the views that have begun since.
    fn is_in_later_views(&self, claim: Claim, disks: Disks) -> Result<(), Evidence> {
        let Claim { node, index, entry_term, term } = claim;
        for (later, view) in self.views.range(term.next()..) {
            for member in view.members.nodes().filter(|member| !disks.lost.contains(member)) {
                ensure(disks.logs.term_at(member, index) == Some(entry_term), || {
                    evidence!(
                        "missing-in-later-view",
                        "{node} committed {index} in {term}, but {member} is in sync in {later} without it"
                    )
                })?;
            }
        }
        Ok(())
    }

    /// Checks that the server which answers a read has not missed a view that had committed `known` before the read.
    pub fn may_read(&self, node: NodeId, request: RequestId, known: Index, disks: Disks) -> Result<(), Evidence> {
        let term = self.terms[node.index()];
        let is_member = self.views.get(&term).is_none_or(|view| view.members.has(node));
        ensure(is_member, || {
            evidence!("read-out-of-sync", "{node} answered the read {request}, but it is not in sync in {term}")
        })?;

        let Some(newest) = disks.committed.term_at(known).filter(|_| self.rules.confirms_reads) else { return Ok(()) };
        ensure(newest <= term, || {
            evidence!(
                "stale-read",
                "{node} answered the read {request} in {term}, but {known} of {newest} was committed before it"
            )
        })
    }

    /// Checks a reply that does not wait for the commit. Returns `None` if replies must wait.
    ///
    /// A failover can lose such a write. But the reply must still follow from the log on the disk of the primary.
    pub fn answered_early(
        &mut self,
        node: NodeId,
        request: RequestId,
        reply: &Reply,
        disks: Disks,
    ) -> Option<Result<(), Evidence>> {
        let copies = self.rules.early_copies?;
        Some(self.check_early(node, request, reply, copies, disks))
    }

    fn check_early(
        &mut self,
        node: NodeId,
        request: RequestId,
        reply: &Reply,
        copies: u32,
        disks: Disks,
    ) -> Result<(), Evidence> {
        let term = self.terms[node.index()];
        let Some(view) = self.views.get(&term).filter(|view| view.primary == node) else {
            return Err(evidence!(
                "wrong-reply",
                "{node} answered {request} with `{reply}`, but it is not the primary of {term}"
            ));
        };
        let backups = view.members.without(NodeSet::default().with(node));

        // The entries of an earlier view were counted against its members, and a repeated reply needs no new copies.
        let Some(index) = self.early.answered(node, request, reply, disks)? else { return Ok(()) };
        if disks.logs.term_at(node, index) != Some(term) {
            return Ok(());
        }

        // If fewer backups are enough, the reply leaves before the last one has acknowledged the entry.
        let (commit, _) = disks.committed.reached(node);
        if index <= commit {
            return ensure(backups.count() <= copies, || {
                evidence!(
                    "late-reply",
                    "{node} answered {request} only after the commit, but it should wait for {copies} of {backups}"
                )
            });
        }

        // A backup in a later view may have deleted the entry since it acknowledged it.
        let may_have_had = |backup: &NodeId| {
            let has_left = self.terms[backup.index()] > term || disks.lost.contains(backup);
            has_left || disks.logs.term_at(*backup, index) == Some(term)
        };
        let holders = backups.nodes().filter(may_have_had).count() as u32;
        ensure(holders >= copies, || {
            evidence!(
                "too-few-copies",
                "{node} answered {request}, but only {holders} of {copies} required backups have {index} on disk"
            )
        })
    }

    /// Returns the numbers for the report, if replies do not wait for the commit.
    pub fn counted(&self, disks: Disks) -> Vec<(&'static str, u64)> {
        if self.rules.early_copies.is_none() {
            return Vec::new();
        }
        let primary = self.views.last_key_value().map(|(_, view)| view.primary);
        vec![
            ("replies before the commit", self.early.count()),
            ("acknowledged writes lost", self.early.lost(primary, disks)),
        ]
    }
}

/// Checks that every member of a new view has all entries that earlier views have committed.
fn are_complete(members: NodeSet, term: Term, disks: Disks) -> Result<(), Evidence> {
    for member in members.nodes().filter(|member| !disks.lost.contains(member)) {
        ensure(disks.committed.complete(member, term, disks.logs).is_ok(), || {
            let last = disks.logs.last(member);
            evidence!(
                "incomplete-log",
                "{member} is in sync in {term}, but its log up to {last} lacks an entry that was committed before"
            )
        })?;
    }
    Ok(())
}

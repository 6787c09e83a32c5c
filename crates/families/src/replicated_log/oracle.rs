//! The oracle of the family: it passes each fact to the checks that need it.

mod losses;
mod slots;
mod survivors;

use crate::replicated_log::applied::Applied;
use crate::replicated_log::committed::{Claim, Committed};
use crate::replicated_log::deposed::Deposed;
use crate::replicated_log::elections::Elections;
use crate::replicated_log::in_sync::{Disks, InSync, Rules};
use crate::replicated_log::invariants::place;
use crate::replicated_log::logs::Logs;
use crate::replicated_log::slots::Slots;
use crate::replicated_log::{Command, Configuration, Entry, Index, LogFact, ReplicatedLog, Term, members};
use crate::store::{Op, Reply};
use splitbrain_core::node::{NodeId, Outcome, RequestId, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::{Backlog, CheckResults, Observed, OpenChange, Oracle, read_setting};
use survivors::Wishes;

/// The memory of all checks of the family.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LogOracle {
    logs: Logs,
    slots: Slots,
    elections: Elections,
    committed: Committed,
    applied: Applied,
    /// Nodes whose disks have lost synced records. A leader may still believe that they have them.
    lost: SortedSet<NodeId>,
    /// The members that an administrator may want. `None` if the configuration of the scenario permits no changes.
    wishes: Option<Wishes>,
    deposed: Deposed,
    /// The last committed index when the current time limit began, after the faults.
    due: Index,
    /// The last index in any log when the first of these time limits began.
    end: Option<Index>,
    /// The further rules of primary-backup and chain replication, if the configuration names them.
    in_sync: Option<Box<InSync>>,
}

impl Oracle<ReplicatedLog> for LogOracle {
    fn new(nodes: u32) -> Self {
        LogOracle {
            logs: Logs::new(nodes),
            slots: Slots::new(nodes),
            elections: Elections::new(nodes),
            committed: Committed::new(nodes),
            applied: Applied::default(),
            lost: SortedSet::new(),
            wishes: None,
            deposed: Deposed::default(),
            due: Index(0),
            end: None,
            in_sync: None,
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.wishes = Wishes::of(config);
        if read_setting::<Option<String>>(config, "quorums").as_deref() == Some("all") {
            self.committed.need_all();
        }
        self.committed.reconfigures_at_append =
            read_setting::<Option<bool>>(config, "reconfigures_at_append") == Some(true);
        let rules: Option<Rules> = read_setting(config, "in_sync_sets");
        self.in_sync = rules.map(|rules| Box::new(InSync::new(rules, self.committed.nodes())));
    }

    fn reconfigured(&mut self, _: NodeId, change: &str) {
        if let (Some(wishes), Ok(change)) = (&mut self.wishes, serde_json::from_str(change)) {
            wishes.add(&change);
        }
    }

    // The caller knows the kind of the event, so only one call remains.
    #[inline(always)]
    fn observe(&mut self, seen: &Observed<ReplicatedLog>, results: &mut CheckResults) {
        match *seen {
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => self.asked(request, op, results),
            Observed::Answered(node, request, Outcome::Done(reply)) => {
                results.check(place::REPLIES_MATCH_MODEL, self.answered(node, request, reply));
                if self.deposed.has_reads() {
                    self.read_answered(node, request, results);
                }
            }
            Observed::Answered(_, _, Outcome::Refused(_) | Outcome::Unknown | Outcome::Redirect(_)) => {}
            Observed::Crashed(node) => self.crashed(node),
            Observed::Restarted(_) => {}
            Observed::Lost(node) => self.lost(node),
            Observed::Holds(node, fact) => self.holds(node, fact),
        }
    }

    fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        self.applied.has_executed(request).then_some(place::REPLIES_MATCH_MODEL)
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        let disks = Disks { logs: &self.logs, committed: &self.committed, lost: &self.lost };
        self.in_sync.as_ref().map_or_else(Vec::new, |in_sync| in_sync.counted(disks))
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        self.known_to(survivors, self.committed.last())
    }

    fn begin_bound(&mut self) {
        self.due = self.committed.last();
        let logs = NodeId::all(self.committed.nodes()).map(|node| self.logs.last(node));
        self.end = self.end.or_else(|| logs.chain([self.due]).max());
    }

    fn known(&self, survivors: &[bool]) -> u64 {
        let nodes = NodeId::all(survivors.len() as u32).filter(|node| survivors[node.index()]);
        let end = self.end.unwrap_or_default().0;

        // A leader that has restarted announces no commits until a majority has caught up.
        let stored = |node: NodeId| self.logs.last(node).0 - self.committed.departs(node, &self.logs);
        nodes.map(|node| self.committed.reached(node).0.0.min(end) + stored(node).min(end)).sum()
    }

    fn keeps_up(&self, survivors: &[bool]) -> bool {
        self.known_to(survivors, self.due).is_ok()
    }

    /// Counts the committed entries that each member does not know to be committed, and the slots that wait for a
    /// decision. A leader may first have to search through the uncommitted entries at the end of a member's log.
    fn backlog(&self, survivors: &[bool]) -> Backlog {
        let configured = self.applied.configuration().map(|configuration| configuration.members());
        let counts = |node: &NodeId| survivors[node.index()] && configured.is_none_or(|members| members.has(*node));
        let members = || NodeId::all(survivors.len() as u32).filter(counts);
        let last = self.committed.last();

        let lags = members().map(|node| last.0.saturating_sub(self.committed.reached(node).0.0));
        let open = members().map(|node| self.slots.after(node, last)).max();
        let unseen = members().map(|node| self.committed.departs(node, &self.logs)).max();
        Backlog { missing: lags.chain(open).sum(), unseen: unseen.unwrap_or(0) }
    }

    fn unfinished(&self) -> Option<Evidence> {
        self.in_sync.as_ref()?.spares.0.overdue()
    }

    fn open_change(&self, works: &[bool]) -> Option<OpenChange> {
        self.change_of_members(works)
    }
}

impl LogOracle {
    /// Checks that every surviving member knows that the log is committed up to `index`.
    fn known_to(&self, survivors: &[bool], index: Index) -> Result<(), Evidence> {
        let members = self.applied.configuration().map(|configuration| configuration.members());
        self.committed.known_to(survivors, members, index)
    }

    fn asked(&mut self, request: RequestId, op: &Op, results: &CheckResults) {
        if matches!(op, Op::Get(_)) && results.is_on(place::NO_DEPOSED_READS) {
            self.deposed.read_arrives(request, self.elections.highest());
        }
        if let Some(in_sync) = &mut self.in_sync {
            if matches!(op, Op::Get(_)) && in_sync.confirms_reads() {
                self.applied.publish();
            }
            in_sync.asked(request, *op);
        }
        self.applied.asked(request, op);
    }

    fn read_answered(&self, node: NodeId, request: RequestId, results: &mut CheckResults) {
        let bypasses_log = self.applied.read_must_include(request).is_some();
        let own = self.elections.leads(node).filter(|_| bypasses_log);
        if let Some(verdict) = own.and_then(|own| self.deposed.answered(node, own, request)) {
            results.check(place::NO_DEPOSED_READS, verdict);
        }
    }

    /// Checks a reply. A primary that answers early is compared with its own log, and not with the committed one.
    fn answered(&mut self, node: NodeId, request: RequestId, reply: &Reply) -> Result<(), Evidence> {
        if let Some(in_sync) = &mut self.in_sync {
            let disks = Disks { logs: &self.logs, committed: &self.committed, lost: &self.lost };
            if let Some(verdict) = in_sync.answered_early(node, request, reply, disks) {
                return verdict;
            }
            if let Some(known) = self.applied.read_must_include(request) {
                in_sync.may_read(node, request, known, disks)?;
            }
        }
        self.applied.answered(node, request, reply, &self.committed, &self.logs)
    }

    fn fact(&mut self, node: NodeId, fact: &LogFact, results: &mut CheckResults) {
        if let Some(in_sync) = &mut self.in_sync {
            let disks = Disks { logs: &self.logs, committed: &self.committed, lost: &self.lost };
            in_sync.fact(node, *fact, disks, results);
        }
        match *fact {
            LogFact::Elected { term } => {
                results.check(place::ELECTION_SAFETY, self.elections.elected(node, term));
                // With independent slots, a leader has been told what may be chosen, but does not have to store it yet.
                if !self.slots.are_used() {
                    results.check(place::LEADER_COMPLETENESS, self.committed.complete(node, term, &self.logs));
                }
            }
            LogFact::TermAdopted { term } => {
                results.check(place::TERM_MONOTONE, self.elections.adopted(node, term));
            }
            LogFact::Voted { term, candidate } => {
                results.check(place::ONE_VOTE_PER_TERM, self.elections.voted(node, term, candidate));
            }
            LogFact::Appended { index, entry } => {
                self.appended(node, index, entry, results);
                if self.wishes.is_some() {
                    self.electable(results);
                }
            }
            LogFact::Truncated { last } => {
                self.kept(node, last, results);
                self.logs.truncate(node, last);
            }
            LogFact::Accepted { index, entry } => self.accepted(node, index, entry, results),
            LogFact::Decided { index, entry } => {
                self.learned(node, index, results);
                results.check(place::LOG_MATCHING, self.logs.know(node, index, entry));
                results.check(place::STATE_MACHINE_SAFETY, self.slots.decided(node, index, entry));
            }
            LogFact::Committed { index, entry_term, term } if self.slots.are_used() => {
                self.commit_slots(Claim { node, index, entry_term, term }, results);
            }
            LogFact::Committed { index, entry_term, term } => {
                self.commit(Claim { node, index, entry_term, term }, results);
            }
            LogFact::Applied { index, state } => {
                results.check(place::EQUAL_STATE, self.applied.equal_state(node, index, state, &self.logs));
            }
            LogFact::Compacted { index, entry_term, state, members } => {
                self.snapshot(node, (index, entry_term), (state, members), results);
            }
            LogFact::Installed { index, entry_term, state, members, kept } => {
                self.installed(node, (index, entry_term), kept, results);
                self.snapshot(node, (index, entry_term), (state, members), results);
            }
            // The oracle reads the members from the log itself, and it does not measure time.
            LogFact::Reconfigured { .. } | LogFact::HandedOver { .. } => {}
            // Only the rules of in-sync sets read the annotations.
            LogFact::Pinged { .. }
            | LogFact::Heard { .. }
            | LogFact::Ticked { .. }
            | LogFact::Suspected { .. }
            | LogFact::Watched { .. }
            | LogFact::Replaced { .. } => {}
        }
    }

    #[inline(never)]
    fn snapshot(
        &mut self,
        node: NodeId,
        (index, entry_term): (Index, Term),
        (state, members): (u64, Option<Configuration>),
        results: &mut CheckResults,
    ) {
        let (covers, committed) = if self.slots.are_used() {
            (self.slots.covers(node, index, self.committed.last()), self.slots.configured_by(index))
        } else {
            (self.committed.covers(node, index, entry_term), self.logs.configured_by(node, index))
        };
        let covers = covers.and_then(|()| match members {
            Some(members) if Some(members) != committed => {
                let committed = committed.map_or_else(|| "none".to_owned(), |committed| committed.to_string());
                Err(evidence!(
                    "wrong-members",
                    "the snapshot of {node} up to {index} holds the members {members}; the last configuration \
                     committed by then is {committed}"
                ))
            }
            Some(_) | None => Ok(()),
        });
        results.check(place::SNAPSHOT_IS_COMMITTED, covers);
        results.check(place::EQUAL_STATE, self.applied.equal_state(node, index, state, &self.logs));
    }

    /// Checks that installing a snapshot deletes no committed entries that are missing from it, and that the entries
    /// kept after the snapshot fit to it.
    #[inline(never)]
    fn installed(&mut self, node: NodeId, (index, entry_term): (Index, Term), kept: bool, results: &mut CheckResults) {
        if self.slots.are_used() {
            self.learned(node, index, results);
            return self.slots.install(node, index);
        }
        let before = self.logs.last(node);
        if kept {
            let matching = match self.logs.term_at(node, index) {
                Some(term) if term != entry_term && before > index => Err(evidence!(
                    "kept-after-snapshot",
                    "{node} kept its log behind {index}, although its own entry there is from {term}, and that of the \
                     snapshot from {entry_term}"
                )),
                Some(_) | None => Ok(()),
            };
            results.check(place::LOG_MATCHING, matching);
        } else {
            self.kept(node, index, results);
        }
        self.logs.install(node, index, kept, &self.committed);
    }

    /// Checks that a node may delete the entries after `last`.
    fn kept(&mut self, node: NodeId, last: Index, results: &mut CheckResults) {
        let before = self.logs.last(node);
        results.check(place::COMMITTED_NEVER_TRUNCATED, self.committed.kept(node, last, before));
        results.check(place::LEADER_APPEND_ONLY, self.elections.rewrote(node, last, before));
    }

    fn appended(&mut self, node: NodeId, index: Index, entry: Entry, results: &mut CheckResults) {
        if self.logs.repeats(node, index, &entry) {
            results.met(place::COMMITTED_NEVER_TRUNCATED, 1);
            results.met(place::LEADER_APPEND_ONLY, 1);
            results.met(place::LOG_TERMS_MONOTONE, 1);
            return results.met(place::LOG_MATCHING, 1);
        }
        self.appended_first(node, index, entry, results);
    }

    /// Checks an entry that no other node has appended to the same log.
    #[inline(never)]
    fn appended_first(&mut self, node: NodeId, index: Index, entry: Entry, results: &mut CheckResults) {
        if let Command::Configure(configuration) = entry.command
            && self.elections.leads(node) == Some(entry.term)
        {
            results.check(
                place::NEWCOMERS_CAUGHT_UP,
                members::caught_up(node, index, configuration, &self.logs, &self.lost),
            );
        }
        // Overwriting an entry with a different one deletes it. Writing the same entry again changes nothing.
        let overwrites = self.logs.overwrites(node, index, entry);
        self.kept(node, if overwrites { index.previous() } else { self.logs.last(node) }, results);
        let (monotone, matching) = self.logs.append(node, index, entry);
        results.check(place::LOG_TERMS_MONOTONE, monotone);
        results.check(place::LOG_MATCHING, matching);
        // If a service outside of the log decides on the members, it also puts their changes in order.
        if let (Command::Configure(_), false) = (entry.command, self.committed.needs_all()) {
            results.check(place::ONE_CHANGE_AT_A_TIME, self.committed.one_change(node, &self.logs));
        }
    }

    /// Checks that an open change of members blocks no election.
    #[inline(never)]
    fn electable(&self, results: &mut CheckResults) {
        let (nodes, committed) = (self.committed.nodes(), self.committed.last());
        let is_open = |node: NodeId| self.logs.configurations(node).last().is_some_and(|(at, _)| *at > committed);
        let applies = results.is_on(place::SOME_NODE_ELECTABLE) && self.committed.reconfigures_at_append;
        if applies && self.lost.is_empty() && NodeId::all(nodes).any(is_open) {
            results.check(place::SOME_NODE_ELECTABLE, members::electable(nodes, &self.logs));
        }
    }

    fn commit(&mut self, claim: Claim, results: &mut CheckResults) {
        if self.elections.leads(claim.node) == Some(claim.term)
            && let Some(resigned) = self.committed.resigned(claim, &self.logs)
        {
            results.check(place::REMOVED_LEADER_RESIGNS, resigned);
        }
        let newest = self.elections.newest();
        if newest.is_none_or(|(_, leads)| leads <= claim.term) && self.committed.repeats(claim, &self.logs) {
            results.met(place::COMMIT_MONOTONE, 1);
            results.met(place::COMMIT_WITHIN_LOG, 1);
            results.met(place::STATE_MACHINE_SAFETY, 1);
            return results.met(place::LEADER_COMPLETENESS, u64::from(newest.is_some()));
        }
        self.commit_first(claim, results);
    }

    /// Checks a commit that does not merely repeat what is known.
    #[inline(never)]
    fn commit_first(&mut self, claim: Claim, results: &mut CheckResults) {
        let newest = self.elections.newest();
        results.check(place::COMMIT_MONOTONE, self.committed.advanced(claim));
        let leads = self.elections.leads(claim.node);
        results.check(place::COMMIT_WITHIN_LOG, self.committed.within(claim, &self.logs, leads));
        results.check(place::STATE_MACHINE_SAFETY, self.committed.agrees(claim, &self.logs));
        if let Some(durable) = self.committed.durable(claim, &self.logs) {
            results.check(place::COMMITTED_IS_DURABLE, durable);

            // While all nodes have the same quorums, the check above implies this one.
            if self.committed.reconfigures_at_append && self.logs.members_change() && self.lost.is_empty() {
                let held = members::held_by_candidates(claim, self.committed.nodes(), &self.logs);
                results.check(place::LEADER_COMPLETENESS, held);
            }
        }
        if let Some(newest) = newest {
            results.check(place::LEADER_COMPLETENESS, Committed::complete_already(claim, newest, &self.logs));
        }
        self.committed.extend(claim, &self.logs);
        self.applied.catch_up(&self.committed, &self.logs);
    }
}

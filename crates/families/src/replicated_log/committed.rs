//! The committed log, and what each node knows about it.

use crate::replicated_log::logs::Logs;
use crate::replicated_log::{Configuration, Index, NodeSet, Term};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};

/// A committed entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Chosen {
    /// The term of the entry itself.
    term: Term,
    /// The term in which a node first considered it committed.
    since: Term,
    /// That node.
    by: NodeId,
}

/// The committed log and the commit index of every node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Committed {
    log: Vec<Chosen>,
    /// The commit index of each node.
    nodes: Vec<Reached>,
    /// Whether all voters must have an entry, not only a majority.
    by_all: bool,
    /// Whether nodes use a configuration as soon as it is in their log (section 6). Some libraries wait until they
    /// apply it, and the checks cannot see that moment.
    pub reconfigures_at_append: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Reached {
    now: Index,
    ever: Index,
}

/// The claim of a node that its log is committed up to `index`.
#[derive(Clone, Copy)]
pub(super) struct Claim {
    pub node: NodeId,
    pub index: Index,
    pub entry_term: Term,
    pub term: Term,
}

impl Committed {
    pub fn new(nodes: u32) -> Self {
        Committed {
            log: Vec::new(),
            nodes: vec![Reached::default(); nodes as usize],
            by_all: false,
            reconfigures_at_append: false,
        }
    }

    /// Requires that all voters have an entry before it is committed.
    pub fn need_all(&mut self) {
        self.by_all = true;
    }

    /// Whether all voters must have an entry before it is committed.
    pub fn needs_all(&self) -> bool {
        self.by_all
    }

    /// Returns the number of nodes.
    pub fn nodes(&self) -> u32 {
        self.nodes.len() as u32
    }

    /// Returns the highest committed index that any node knows of.
    pub fn last(&self) -> Index {
        Index(self.log.len() as u64)
    }

    /// Returns the term of the committed entry at `index`.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        self.log.get((index.0 as usize).checked_sub(1)?).map(|chosen| chosen.term)
    }

    /// Returns the term of the entry at `index`, if it was committed in `term` or earlier.
    pub fn known_in(&self, term: Term, index: Index) -> Option<Term> {
        let chosen = self.log.get((index.0 as usize).checked_sub(1)?)?;
        (chosen.since <= term).then_some(chosen.term)
    }

    /// Records a claim that only repeats what is known, about an entry that the node has. Most claims are like this,
    /// and no check can fail for them. Returns false if the claim is different, and then records nothing.
    #[inline]
    pub fn repeats(&mut self, claim: Claim, logs: &Logs) -> bool {
        let Claim { node, index, entry_term, term } = claim;
        let reached = &mut self.nodes[node.index()];
        let known = self.log.get((index.0 as usize).wrapping_sub(1));
        let same = known.is_some_and(|chosen| chosen.term == entry_term && chosen.since <= term);
        if same && index >= reached.now && logs.term_at(node, index) == Some(entry_term) {
            (reached.now, reached.ever) = (index, reached.ever.max(index));
            return true;
        }
        false
    }

    /// Checks that a node's commit index does not decrease between restarts.
    pub fn advanced(&mut self, claim: Claim) -> Result<(), Evidence> {
        let reached = &mut self.nodes[claim.node.index()];
        let before = reached.now;
        reached.now = claim.index;
        reached.ever = reached.ever.max(claim.index);
        if claim.index >= before {
            return Ok(());
        }
        Err(evidence!("commit-decreased", "{} decreased its commit index from {before} to {}", claim.node, claim.index))
    }

    /// Checks that a node's commit index refers to an entry of its own log.
    ///
    /// A leader is an exception. It can commit an entry that other nodes hold before its own lazy write is durable. The
    /// entry must then have the leader's term, and some disk must have held it.
    pub fn within(&self, claim: Claim, logs: &Logs, leads: Option<Term>) -> Result<(), Evidence> {
        let Claim { node, index, entry_term, .. } = claim;
        match logs.term_at(node, index) {
            Some(term) if term == entry_term => Ok(()),
            Some(term) => Err(evidence!(
                "other-entry",
                "{node} considers {index} of {entry_term} committed, but its own entry there is from {term}"
            )),
            None if leads == Some(entry_term) && logs.prefix(index, entry_term).is_some() => Ok(()),
            None => {
                let last = logs.last(node);
                Err(evidence!(
                    "beyond-log",
                    "{node} considers the log committed up to {index}, but its own log ends at {last}"
                ))
            }
        }
    }

    /// Checks that no two nodes commit different entries at the same index.
    pub fn agrees(&self, claim: Claim, logs: &Logs) -> Result<(), Evidence> {
        let Claim { node, index, entry_term, .. } = claim;
        let shared = index.min(self.last());
        if shared.0 == 0 {
            return Ok(());
        }
        let chosen = self.log[shared.0 as usize - 1];
        // If the claim reaches further than the known log, the node's own log says which entry it has committed there.
        let own = if index == shared { Some(entry_term) } else { logs.term_at(node, shared) };
        match own {
            Some(term) if term != chosen.term => Err(evidence!(
                "entries-differ",
                "two different entries are committed at {shared}: one of {} at {}, and one of {term} at {node}",
                chosen.term,
                chosen.by
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// Checks that when an entry is first committed, every quorum has a member with the entry on disk. Returns `None`
    /// if the entry was committed before.
    pub fn durable(&self, claim: Claim, logs: &Logs) -> Option<Result<(), Evidence>> {
        let Claim { node, index, entry_term, term } = claim;
        if index <= self.last() {
            return None;
        }
        if let Some((since, configuration)) = logs.in_use(node, term) {
            return Some(self.durable_in(configuration, *since, claim, logs));
        }
        let nodes = self.nodes.len();
        // A set that intersects every majority excludes fewer nodes than a majority contains.
        let needed = nodes - nodes / 2;
        let holders = logs.holders(index, entry_term);
        Some(if holders >= needed {
            Ok(())
        } else {
            Err(evidence!(
                "too-few-disks",
                "{node} considers {index} of {entry_term} committed, but only {holders} of {nodes} disks hold it; it \
                 needs {needed}"
            ))
        })
    }

    /// Checks the same with the configuration that the node uses. A quorum of a joint configuration consists of a
    /// majority of the old voters and a majority of the new ones. A set therefore intersects every quorum if it
    /// intersects every majority of one of the two groups.
    fn durable_in(
        &self,
        configuration: &Configuration,
        since: Index,
        claim: Claim,
        logs: &Logs,
    ) -> Result<(), Evidence> {
        let Claim { node, index, entry_term, .. } = claim;
        let meets = |set: NodeSet| {
            let holders = set.nodes().filter(|member| logs.term_at(*member, index) == Some(entry_term)).count() as u32;
            holders >= if self.by_all { set.count() } else { set.count() - set.count() / 2 }
        };
        let meets_every_quorum = match (configuration.is_joint(), self.reconfigures_at_append) {
            (false, _) => meets(configuration.voters),
            (true, false) => meets(configuration.voters) || meets(configuration.joining),
            // Until it is committed, the old voters alone can elect a leader too. From then on, the new ones can.
            (true, true) => meets(if since <= self.last() { configuration.joining } else { configuration.voters }),
        };
        if meets_every_quorum {
            return Ok(());
        }
        Err(evidence!(
            "too-few-disks",
            "{node} considers {index} of {entry_term} committed, but too few members of {configuration} have it on disk"
        ))
    }

    /// Checks that a snapshot covers only committed entries.
    pub fn covers(&self, node: NodeId, index: Index, entry_term: Term) -> Result<(), Evidence> {
        match self.term_at(index) {
            Some(term) if term == entry_term => Ok(()),
            Some(term) => Err(evidence!(
                "other-term",
                "{node} has a snapshot up to {index} of {entry_term}, but the committed entry there is of {term}"
            )),
            None => {
                let last = self.last();
                Err(evidence!(
                    "beyond-commit",
                    "{node} has a snapshot up to {index}, but the log is committed only up to {last}"
                ))
            }
        }
    }

    /// Checks that at most one configuration in a node's log is not committed yet. Configurations of t0 do not count,
    /// because all logs begin with them.
    pub fn one_change(&self, node: NodeId, logs: &Logs) -> Result<(), Evidence> {
        let all = logs.configurations(node);
        let uncommitted = all[all.partition_point(|(at, _)| *at <= self.last())..].iter();
        let open = uncommitted.filter(|(at, _)| logs.term_at(node, *at) != Some(Term(0)));
        if open.clone().count() < 2 {
            return Ok(());
        }
        let open: Vec<String> = open.map(|(at, configuration)| format!("{configuration} at {at}")).collect();
        Err(evidence!(
            "several-changes",
            "the log of {node} contains several configurations that are not committed: {}",
            open.join(", ")
        ))
    }

    /// Checks that a leader commits nothing more after it has been removed from the cluster, that is, after it learned
    /// that a configuration without it is committed. A later configuration in its log suspends the check.
    ///
    /// Returns `None` if its log contains no configuration. Appended entries are not checked, because an earlier lazy
    /// write may become durable later.
    pub fn resigned(&self, claim: Claim, logs: &Logs) -> Option<Result<(), Evidence>> {
        let Claim { node: leader, index, term, .. } = claim;
        let (at, members) = logs.configurations(leader).last()?;
        let known = self.nodes[leader.index()].now;
        if *at > known || index <= known || members.votes(leader) {
            return Some(Ok(()));
        }
        Some(Err(evidence!(
            "removed-leader",
            "{leader} leads {term} and committed up to {index}, although it knew the log committed up to {known}, and \
             the members are {members} since {at}"
        )))
    }

    /// Adds new entries from a claim to the committed log. Their terms come from the log of the node that makes the
    /// claim.
    pub fn extend(&mut self, claim: Claim, logs: &Logs) {
        if let Some(chosen) = self.log.get_mut((claim.index.0 as usize).wrapping_sub(1)) {
            // A late claim from an earlier term shows that the entry was already committed then.
            chosen.since = chosen.since.min(claim.term);
        }
        // A claim beyond the end of every log has already failed a check, and its index may be any number.
        for at in self.last().0 + 1..=claim.index.min(logs.furthest()).0 {
            let own = logs.term_at(claim.node, Index(at)).unwrap_or(claim.entry_term);
            let term = if at == claim.index.0 { claim.entry_term } else { own };
            self.log.push(Chosen { term, since: claim.term, by: claim.node });
        }
    }

    /// Returns the node's commit index since its last start, and its highest one ever.
    pub fn reached(&self, node: NodeId) -> (Index, Index) {
        let reached = &self.nodes[node.index()];
        (reached.now, reached.ever)
    }

    /// Adds the next committed slot. Only for logs with independent slots.
    pub fn extend_by(&mut self, claim: Claim, term: Term) {
        self.log.push(Chosen { term, since: claim.term, by: claim.node });
    }

    /// Checks that a new leader's log contains all entries that were committed in earlier terms.
    ///
    /// What matters is the term in which an entry was committed, not the term of the entry itself. Otherwise the check
    /// would report correct runs of Raft: a leader of term 2 with delayed votes may be elected after an entry of term 1
    /// was committed in term 3.
    pub fn complete(&self, leader: NodeId, term: Term, logs: &Logs) -> Result<(), Evidence> {
        // Later entries were usually committed in later terms, so this search ends almost at once. Because of log
        // matching, it is enough to check the last such entry.
        let found = self.log.iter().enumerate().rev().find(|(_, chosen)| chosen.since < term);
        let Some((place, chosen)) = found else { return Ok(()) };
        has((leader, term), Index(place as u64 + 1), chosen.term, chosen.since, logs)
    }

    /// Checks the same in the opposite order: an entry is recognised as committed late, when the leader of a later term
    /// is already active. The log of that leader must contain the entry.
    pub fn complete_already(claim: Claim, (leader, leads): (NodeId, Term), logs: &Logs) -> Result<(), Evidence> {
        if claim.term >= leads {
            return Ok(());
        }
        has((leader, leads), claim.index, claim.entry_term, claim.term, logs)
    }

    /// Checks that a node never deletes committed entries, not even after a restart. Its log ended at `before`, and it
    /// kept the entries up to `last`. Entries that a crash removed because they were not synced do not count as
    /// deleted.
    pub fn kept(&self, node: NodeId, last: Index, before: Index) -> Result<(), Evidence> {
        let ever = self.nodes[node.index()].ever;
        if last >= ever.min(before) {
            return Ok(());
        }
        Err(evidence!(
            "truncated",
            "{node} truncated its log to {last}, but it had considered the log committed up to {ever}"
        ))
    }

    /// Checks that every surviving member knows that the log is committed up to `last`.
    pub fn known_to(&self, survivors: &[bool], members: Option<NodeSet>, last: Index) -> Result<(), Evidence> {
        let mut nodes = NodeId::all(self.nodes.len() as u32).zip(&self.nodes);
        let counts = |node: NodeId| survivors[node.index()] && members.is_none_or(|members| members.has(node));
        match nodes.find(|(node, reached)| counts(*node) && reached.now < last) {
            None => Ok(()),
            Some((node, reached)) => {
                Err(phrase!("{node} knows that the log is committed up to {}, but not up to {last}", reached.now))
            }
        }
    }

    /// Counts the entries in a node's log after the last one that agrees with the committed log in index and term.
    pub fn departs(&self, node: NodeId, logs: &Logs) -> u64 {
        let last = logs.last(node).0;
        let agrees = |index: &u64| {
            let index = Index(*index);
            index.0 == 0 || logs.term_at(node, index).is_some_and(|term| self.term_at(index) == Some(term))
        };
        let agreed = (0..=last.min(self.last().0)).rev().find(agrees).unwrap_or(0);
        last - agreed
    }

    pub fn crashed(&mut self, node: NodeId) {
        self.nodes[node.index()].now = Index(0);
    }
}

/// Checks that a leader's log contains the entry of `entry_term` at `index`, which was committed in the term `since`.
fn has(
    (leader, leads): (NodeId, Term),
    index: Index,
    entry_term: Term,
    since: Term,
    logs: &Logs,
) -> Result<(), Evidence> {
    let what = match logs.term_at(leader, index) {
        Some(held) if held == entry_term => return Ok(()),
        Some(held) => format!("its own entry there is from {held}"),
        None if logs.last(leader) == Index(0) => "its log is empty".to_owned(),
        None => format!("its log ends at {}", logs.last(leader)),
    };
    Err(evidence!(
        "lacks-entry",
        "{leader} leads {leads}, but it lacks {index} of {entry_term}, which was committed in {since}: {what}"
    ))
}

//! A copy of every node's durable log, built from facts, and the checks about logs.

use crate::replicated_log::committed::Committed;
use crate::replicated_log::{Command, Configuration, Entry, Index, Term};
use splitbrain_core::node::{Digest, NodeId, SortedMap, mix};
use splitbrain_core::spec::evidence::{Evidence, evidence};
/// An entry in a node's log: its term, and a digest of the log up to and including this entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Place {
    term: Term,
    prefix: u64,
}

/// An entry that some node's log contained, with the digests of the log before it and up to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Known {
    entry: Entry,
    before: u64,
    prefix: u64,
}

/// The durable logs of all nodes, and all entries that any log has ever contained.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Logs {
    nodes: Vec<Vec<Place>>,
    /// For each index, the first entry that any log contained there. `None` if logs have contained only later entries
    /// so far.
    first: Vec<Option<Known>>,
    /// Entries with other terms at the same indexes.
    others: SortedMap<(Index, Term), Known>,
    /// The configurations in each node's log, with their indexes.
    configurations: Vec<Vec<(Index, Configuration)>>,
    /// For each term, the last configuration that its leader appended and that has reached any disk.
    of_terms: SortedMap<Term, (Index, Configuration)>,
}

/// The highest valid index. Higher ones are mistakes, and storing them would use too much memory.
pub(super) const FURTHEST: u64 = 1 << 24;

/// The digest of the empty log.
const EMPTY: u64 = 0;

impl Logs {
    pub fn new(nodes: u32) -> Self {
        let nodes = nodes as usize;
        Logs {
            nodes: vec![Vec::new(); nodes],
            first: Vec::new(),
            others: SortedMap::new(),
            configurations: vec![Vec::new(); nodes],
            of_terms: SortedMap::new(),
        }
    }

    /// Returns the last index in a node's log.
    pub fn last(&self, node: NodeId) -> Index {
        Index(self.nodes[node.index()].len() as u64)
    }

    /// Returns the term of a node's entry at `index`. It is 0 before the first entry, and `None` after the last one.
    pub fn term_at(&self, node: NodeId, index: Index) -> Option<Term> {
        if index.0 == 0 {
            return Some(Term(0));
        }
        self.nodes[node.index()].get(index.0 as usize - 1).map(|place| place.term)
    }

    fn prefix_at(&self, node: NodeId, index: Index) -> u64 {
        if index.0 == 0 { EMPTY } else { self.nodes[node.index()][index.0 as usize - 1].prefix }
    }

    /// Returns the command of the entry with this index and term, whichever log contained it.
    pub fn command(&self, index: Index, term: Term) -> Option<Command> {
        self.known(index, term).map(|known| known.entry.command)
    }

    /// Returns the digest of the log up to the entry with this index and term. Equal digests mean equal logs.
    pub fn prefix(&self, index: Index, term: Term) -> Option<u64> {
        self.known(index, term).map(|known| known.prefix)
    }

    #[inline]
    fn known(&self, index: Index, term: Term) -> Option<&Known> {
        let first = self.first.get((index.0 as usize).checked_sub(1)?)?.as_ref()?;
        if first.entry.term == term { Some(first) } else { self.others.get(&(index, term)) }
    }

    /// Records an entry in an independent slot, and checks that there is only one command per slot and term.
    pub fn know(&mut self, node: NodeId, index: Index, entry: Entry) -> Result<(), Evidence> {
        if let Some(known) = self.known(index, entry.term) {
            if known.entry.command == entry.command {
                return Ok(());
            }
            let other = known.entry.command;
            return Err(evidence!(
                "entries-differ",
                "{node} has {entry} at {index}, but `{other}` was accepted there in {}",
                entry.term
            ));
        }
        if index.0 == 0 || index.0 > FURTHEST {
            return Err(evidence!("entries-differ", "{node} has {entry} at {index}, which is not a valid index"));
        }
        let place = index.0 as usize - 1;
        if self.first.len() <= place {
            self.first.resize(place + 1, None);
        }
        let known = Known { entry, before: EMPTY, prefix: EMPTY };
        if self.first[place].is_none() {
            self.first[place] = Some(known);
        } else {
            self.others.insert((index, entry.term), known);
        }
        Ok(())
    }

    /// Returns how many nodes have the entry with this index and term on disk.
    pub fn holders(&self, index: Index, term: Term) -> usize {
        let place = index.0 as usize - 1;
        self.nodes.iter().filter(|log| log.get(place).is_some_and(|p| p.term == term)).count()
    }

    /// Returns the configurations in a node's log with their indexes, in ascending order.
    pub fn configurations(&self, node: NodeId) -> &[(Index, Configuration)] {
        &self.configurations[node.index()]
    }

    /// Returns the configuration that a leader of `term` uses with its index, or `None` if all nodes are members.
    ///
    /// A leader uses the latest configuration in its log "regardless of whether the entry is committed" (section 6),
    /// and even if its own lazy write of the entry is not durable yet. Its log contains everything on its disk, and all
    /// entries of its own term that are on any disk.
    ///
    /// The leader may have appended one more configuration that has not reached any disk. It cannot be more than one,
    /// because the previous one must be committed first. Quorums of two successive configurations always intersect, so
    /// the previous one can take its place.
    pub fn in_use(&self, node: NodeId, term: Term) -> Option<&(Index, Configuration)> {
        let own = self.configurations(node).last();
        own.into_iter().chain(self.of_terms.get(&term)).max_by_key(|(at, _)| *at)
    }

    /// Returns whether any disk has contained a configuration that is not at the start of all logs.
    pub fn members_change(&self) -> bool {
        self.of_terms.keys().any(|term| *term > Term(0))
    }

    /// Returns the last configuration in a node's log up to `index`.
    pub fn configured_by(&self, node: NodeId, index: Index) -> Option<Configuration> {
        let known = self.configurations(node).iter().rev().find(|(at, _)| *at <= index);
        known.map(|(_, configuration)| *configuration)
    }

    /// Returns the highest index at which any log has contained an entry.
    pub fn furthest(&self) -> Index {
        Index(self.first.len() as u64)
    }

    /// Returns the digest that the node's log would have with `entry` at `index`.
    fn prefix_with(&self, node: NodeId, index: Index, entry: Entry) -> u64 {
        let before = self.prefix_at(node, index.previous());
        match self.known(index, entry.term) {
            // Usually, another node has already reported the same entry.
            Some(known) if known.before == before && known.entry == entry => return known.prefix,
            Some(_) | None => {}
        }
        mix(before ^ Digest::fingerprint(&entry)) | 1
    }

    /// Returns whether the entry would replace a different one.
    pub fn overwrites(&self, node: NodeId, index: Index, entry: Entry) -> bool {
        (1..=self.last(node).0).contains(&index.0)
            && self.prefix_at(node, index) != self.prefix_with(node, index, entry)
    }

    /// Appends an entry that another node has already appended to an identical log. Most entries are like this, and no
    /// check can fail for them. Returns false if the entry is different, and then does nothing.
    #[inline]
    pub fn repeats(&mut self, node: NodeId, index: Index, entry: &Entry) -> bool {
        let log = &mut self.nodes[node.index()];
        let end = log.last().copied().unwrap_or(Place { term: Term(0), prefix: EMPTY });
        let known = match self.first.get(log.len()) {
            Some(Some(known)) if index.0 == log.len() as u64 + 1 => known,
            Some(_) | None => return false,
        };
        let same = known.before == end.prefix && known.entry == *entry && end.term <= entry.term;
        if same && !matches!(entry.command, Command::Configure(_)) {
            log.push(Place { term: entry.term, prefix: known.prefix });
            return true;
        }
        false
    }

    /// Records an entry on a node's disk. Returns the results of two checks: its position and term must fit into the
    /// log, and the log up to it must match all other logs.
    pub fn append(&mut self, node: NodeId, index: Index, entry: Entry) -> (Result<(), Evidence>, Result<(), Evidence>) {
        let last = self.last(node);
        if index.0 == 0 || index > last.next() {
            let gap = evidence!(
                "misplaced-entry",
                "{node} wrote {entry} at {index}, but its log ends at {last}, which leaves a gap"
            );
            return (Err(gap), Ok(()));
        }
        let monotone = self.fits(node, index, entry);
        let prefix = self.prefix_with(node, index, entry);
        let damaged = index < last && self.prefix_at(node, index) != prefix;
        self.configure(node, index, entry.command);
        let place = Place { term: entry.term, prefix };
        let log = &mut self.nodes[node.index()];
        if index == last.next() {
            log.push(place);
        } else {
            log[index.0 as usize - 1] = place;
        }
        let mut matching = self.matches(node, index, entry, prefix);
        // The node has overwritten an entry and kept the entries after it. Those were appended to a different log, so
        // they no longer belong there.
        if damaged && matching.is_ok() {
            let kept = index.next();
            matching = Err(evidence!(
                "kept-tail",
                "{node} overwrote another entry with {entry} at {index}, but kept its log from {kept} on"
            ));
        }
        (monotone, matching)
    }

    /// Restores an entry that is still on a node's disk after the disk has lost records.
    pub fn hold(&mut self, node: NodeId, index: Index, entry: Entry) {
        let prefix = self.prefix_with(node, index, entry);
        self.truncate(node, index.previous());
        self.configure(node, index, entry.command);
        self.nodes[node.index()].push(Place { term: entry.term, prefix });
    }

    /// Updates the configurations after a command was written at `index`: removes the old one there, and adds the new
    /// one, if any.
    fn configure(&mut self, node: NodeId, index: Index, command: Command) {
        let known = &mut self.configurations[node.index()];
        if known.last().is_some_and(|(last, _)| *last >= index) {
            known.retain(|(at, _)| *at != index);
        }
        if let Command::Configure(configuration) = command {
            known.insert(known.partition_point(|(at, _)| *at < index), (index, configuration));
        }
    }

    /// Replaces a node's log up to `index` with a snapshot of the committed log. The copy still contains the replaced
    /// entries. `kept` says whether the node kept its entries after the snapshot.
    pub fn install(&mut self, node: NodeId, index: Index, kept: bool, committed: &Committed) {
        let mut log = Vec::with_capacity(index.min(committed.last()).0 as usize * 2);
        let mut configurations = Vec::new();
        for at in (0..index.0).map(|before| Index(before + 1)) {
            let Some(known) = committed.term_at(at).and_then(|term| self.known(at, term)) else { break };
            if let Command::Configure(configuration) = known.entry.command {
                configurations.push((at, configuration));
            }
            log.push(Place { term: known.entry.term, prefix: known.prefix });
        }
        if kept {
            log.extend(self.nodes[node.index()].iter().skip(index.0 as usize));
            configurations.extend(self.configurations(node).iter().filter(|(at, _)| *at > index));
        }
        (self.nodes[node.index()], self.configurations[node.index()]) = (log, configurations);
    }

    /// Checks that terms never decrease along the log, neither before nor after this entry.
    fn fits(&self, node: NodeId, index: Index, entry: Entry) -> Result<(), Evidence> {
        if let Some(before) = self.term_at(node, index.previous())
            && before > entry.term
        {
            return Err(evidence!("misplaced-entry", "{node} wrote {entry} at {index}, after an entry of {before}"));
        }
        if let Some(after) = self.term_at(node, index.next())
            && after < entry.term
        {
            return Err(evidence!(
                "misplaced-entry",
                "{node} wrote {entry} at {index}, before an existing entry of {after}"
            ));
        }
        Ok(())
    }

    /// Checks that logs with the same entry (index and term) are identical up to it.
    fn matches(&mut self, node: NodeId, index: Index, entry: Entry, prefix: u64) -> Result<(), Evidence> {
        let place = index.0 as usize - 1;
        if self.first.len() <= place {
            self.first.resize(place + 1, None);
        }
        let Some(known) = self.known(index, entry.term) else {
            let known = Known { entry, before: self.prefix_at(node, index.previous()), prefix };
            if let Command::Configure(configuration) = entry.command
                && self.of_terms.get(&entry.term).is_none_or(|(at, _)| *at < index)
            {
                self.of_terms.insert(entry.term, (index, configuration));
            }
            if self.first[place].is_none() {
                self.first[place] = Some(known);
            } else {
                self.others.insert((index, entry.term), known);
            }
            return Ok(());
        };
        if known.prefix == prefix {
            return Ok(());
        }
        let what = if known.entry.command == entry.command {
            "the entries before it differ".to_owned()
        } else {
            format!("another log has `{}` there", known.entry.command)
        };
        Err(evidence!(
            "entries-differ",
            "{node} has {entry} at {index}, but {what}: the index and the term are the same, but the logs differ"
        ))
    }

    /// Truncates a node's log after `last`.
    pub fn truncate(&mut self, node: NodeId, last: Index) {
        self.nodes[node.index()].truncate(last.0 as usize);
        self.configurations[node.index()].retain(|(at, _)| *at <= last);
    }
}

//! Logs with independent slots, as in Multi-Paxos: nodes accept entries in any order and replace them in place.
//!
//! Some checks have a second form here. An entry says nothing about the entries before it, so *log-matching* requires a
//! single command per slot and term. A new leader proposes commands again, with its own term, if they may already be
//! chosen. Therefore, *leader-completeness* requires that after a command is chosen in a slot, no later term accepts a
//! different one there. A committed entry is identified by its command and not by its term. The oracle itself counts
//! the votes: a command is chosen when a majority has accepted it in the same term.
//!
//! If the members change, the majority is one of the members that decide in the slot. The log says who they are,
//! through the commands that were chosen at least α slots earlier (Lamport, Malkhi & Zhou 2010). Until all of these are
//! chosen, nobody can know who decides.

use crate::replicated_log::logs::FURTHEST;
use crate::replicated_log::{Command, Configuration, Entry, Index, Term};
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};

/// The slots on every disk, and the chosen entries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Slots {
    nodes: Vec<Vec<Option<Entry>>>,
    /// The nodes that have accepted the entry of a term, for slots without a chosen entry.
    votes: SortedMap<(Index, Term), Vec<NodeId>>,
    /// The chosen entry of each slot, with the first term in which it was chosen.
    chosen: Vec<Option<Entry>>,
    /// Whether the logs of this run have independent slots.
    used: bool,
    /// All slots up to this one are chosen.
    chosen_to: Index,
    /// The chosen configurations, each with the first slot in which it decides. Empty if all nodes are members.
    configurations: Vec<(Index, Configuration)>,
    /// How many slots after its own a configuration takes effect.
    after: Option<u32>,
    /// For each node, a slot up to which it is known to hold the chosen commands.
    agreed: Cached<Vec<Index>>,
}

/// The results of the checks on an accepted entry.
pub(super) struct Verdicts {
    /// Whether the terms in the slot never decrease.
    pub monotone: Result<(), Evidence>,
    /// Whether a chosen entry keeps its command.
    pub complete: Result<(), Evidence>,
}

impl Slots {
    pub fn new(nodes: u32) -> Self {
        let agreed = Cached(vec![Index(0); nodes as usize]);
        Slots { nodes: vec![Vec::new(); nodes as usize], agreed, ..Slots::default() }
    }

    /// Returns whether the logs of this run have independent slots.
    pub fn are_used(&self) -> bool {
        self.used
    }

    /// Returns the entry that the node holds in the slot.
    pub fn held(&self, node: NodeId, index: Index) -> Option<Entry> {
        at(&self.nodes[node.index()], index)
    }

    /// Counts the slots after `index`, up to the last one in which the node holds an entry.
    pub fn after(&self, node: NodeId, index: Index) -> u64 {
        (self.nodes[node.index()].len() as u64).saturating_sub(index.0)
    }

    /// Returns the chosen entry of the slot.
    pub fn chosen(&self, index: Index) -> Option<Entry> {
        at(&self.chosen, index)
    }

    fn hold(&mut self, node: NodeId, index: Index, entry: Entry) {
        self.used = true;
        put(&mut self.nodes[node.index()], index, entry);
        let agreed = &mut self.agreed.0[node.index()];
        agreed.0 = agreed.0.min(index.0.saturating_sub(1));
    }

    /// Returns the slot up to which the node holds the chosen command in every slot. [`Slots::committed`] cannot fail
    /// for these. After each restart, the node commits them again.
    pub fn agreed(&mut self, node: NodeId) -> Index {
        let agreed = &mut self.agreed.0[node.index()];
        let slots = self.nodes[node.index()].iter().zip(&self.chosen).skip(agreed.0 as usize);
        for slot in slots {
            match slot {
                (Some(held), Some(chosen)) if held.command == chosen.command => *agreed = agreed.next(),
                _ => break,
            }
        }
        *agreed
    }

    /// Records an accepted entry, which replaces the previous one in the slot.
    pub fn accepted(&mut self, node: NodeId, index: Index, entry: Entry) -> Verdicts {
        let monotone = match self.held(node, index) {
            Some(held) if held.term > entry.term => Err(evidence!(
                "wrong-accept",
                "{node} accepted {entry} at {index}, but it had already accepted {held} there"
            )),
            Some(_) | None => Ok(()),
        };
        self.hold(node, index, entry);
        let complete = match self.chosen(index) {
            None => {
                self.count(node, index, entry);
                Ok(())
            }
            Some(chosen) if entry.term > chosen.term && entry.command != chosen.command => {
                Err(evidence!("wrong-accept", "{node} accepted {entry} at {index}, but {chosen} is chosen there"))
            }
            Some(_) => Ok(()),
        };
        Verdicts { monotone, complete }
    }

    fn count(&mut self, node: NodeId, index: Index, entry: Entry) {
        let majority = self.nodes.len() / 2 + 1;
        let configuration = self.configuration(index).copied();
        let votes = self.votes.entry((index, entry.term)).or_default();
        if !votes.contains(&node) {
            votes.push(node);
        }
        let suffice = match configuration {
            Some(configuration) => configuration.is_quorum(|member| votes.contains(&member)),
            None => votes.len() >= majority,
        };
        if !suffice {
            return;
        }
        self.choose(index, entry);
        while let Some((&key, _)) = self.votes.range((index, Term(0))..).next().filter(|((at, _), _)| *at == index) {
            self.votes.remove(&key);
        }
    }

    /// Records a chosen entry. A new configuration takes effect only after all slots before it are chosen.
    fn choose(&mut self, index: Index, entry: Entry) {
        put(&mut self.chosen, index, entry);
        while let Some(next) = self.chosen(self.chosen_to.next()) {
            self.chosen_to = self.chosen_to.next();
            if let Command::Reconfigure(configuration, after) = next.command {
                let behind = if next.term == Term(0) { 0 } else { after };
                self.configurations.push((Index(self.chosen_to.0 + u64::from(behind)), configuration));
                self.after.get_or_insert(after);
            }
        }
    }

    /// Returns the configuration that decides in a slot, as far as it is known. `None` if all nodes are members.
    fn configuration(&self, index: Index) -> Option<&Configuration> {
        let known = self.configurations.iter().rev().find(|(from, _)| *from <= index);
        known.map(|(_, configuration)| configuration)
    }

    /// Returns whether any disk has contained a configuration that is not at the start of all logs.
    pub fn members_change(&self) -> bool {
        self.nodes
            .iter()
            .flatten()
            .flatten()
            .any(|entry| entry.term > Term(0) && matches!(entry.command, Command::Reconfigure(..)))
    }

    /// Returns the last configuration that is chosen in the slots up to `index`, even if it takes effect later.
    pub fn configured_by(&self, index: Index) -> Option<Configuration> {
        let after = u64::from(self.after.unwrap_or_default());
        // The first configuration takes effect in its own slot.
        let slot = |place: usize, from: Index| if place == 0 { from.0 } else { from.0 - after };
        let known =
            self.configurations.iter().enumerate().rev().find(|(place, (from, _))| slot(*place, *from) <= index.0);
        known.map(|(_, (_, configuration))| *configuration)
    }

    /// Returns the configurations that decide, or may decide, in this slot or a later one.
    pub fn configurations_from(&self, index: Index) -> Vec<Configuration> {
        let later =
            self.configurations.iter().filter(|(from, _)| *from > index).map(|(_, configuration)| configuration);
        let held = self.nodes.iter().flat_map(|slots| slots.iter().skip(self.chosen_to.0 as usize).flatten());
        let proposed = held.filter_map(|entry| match &entry.command {
            Command::Reconfigure(configuration, _) => Some(configuration),
            Command::Noop | Command::Opaque(_) | Command::Apply(..) | Command::Configure(_) => None,
        });
        self.configuration(index).into_iter().chain(later).chain(proposed).copied().collect()
    }

    /// Checks that a node accepts an entry only when the members that decide in its slot are known. Returns `None` if
    /// the members do not change, or if a change ends the configuration. In this case, slots can be chosen in any order
    /// before it.
    pub fn settled(&self, node: NodeId, index: Index, entry: Entry) -> Option<Result<(), Evidence>> {
        let (after, chosen) = (self.after.filter(|after| *after > 0)?, self.chosen_to);
        if index.0 <= chosen.0.saturating_add(u64::from(after)) {
            return Some(Ok(()));
        }
        Some(Err(evidence!(
            "wrong-accept",
            "{node} accepted {entry} at {index}, although it is not known who decides there: the log is chosen only up \
             to {chosen}, and a change of members takes effect {after} slots later"
        )))
    }

    /// Records an entry that the node has learned to be chosen, and checks that it is.
    pub fn decided(&mut self, node: NodeId, index: Index, entry: Entry) -> Result<(), Evidence> {
        let newer = self.held(node, index).is_none_or(|held| held.term <= entry.term);
        if newer {
            self.hold(node, index, entry);
        }
        // Nobody has voted for the entry that all logs begin with.
        let first = (index, entry.term) == (Index(1), Term(0)) && self.chosen(index).is_none();
        if let (true, Command::Reconfigure(..)) = (first, entry.command) {
            self.choose(index, entry);
        }
        self.agrees(node, index, entry.command)
    }

    /// Checks that the command is the chosen one, if there is one.
    fn agrees(&self, node: NodeId, index: Index, command: Command) -> Result<(), Evidence> {
        match self.chosen(index) {
            Some(chosen) if chosen.command != command => Err(evidence!(
                "other-command",
                "{node} considers `{command}` committed at {index}, but {chosen} is chosen there"
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// Checks a slot that a node considers committed. The node must hold an entry there, it must be the chosen one, and
    /// there must be a chosen one.
    pub fn committed(&self, node: NodeId, index: Index) -> [Result<(), Evidence>; 3] {
        let held = self.held(node, index);
        let within = match held {
            Some(_) => Ok(()),
            None => Err(evidence!("not-chosen", "{node} considers {index} committed, but it has no entry there")),
        };
        let agrees = held.map_or(Ok(()), |held| self.agrees(node, index, held.command));
        let durable = match self.chosen(index) {
            Some(_) => Ok(()),
            None => Err(self.unchosen(node, index)),
        };
        [within, agrees, durable]
    }

    fn unchosen(&self, node: NodeId, index: Index) -> Evidence {
        let took = format!("{node} considers {index} committed, but no majority");
        match self.configuration(index) {
            Some(configuration) => {
                evidence!("not-chosen", "{took} of its members ({configuration}) has accepted the same entry")
            }
            None => evidence!("not-chosen", "{took} has accepted the same entry there"),
        }
    }

    /// Checks that a node does not write a different command into a slot up to `ever`, its highest commit index.
    pub fn kept(&self, node: NodeId, index: Index, entry: Entry, ever: Index) -> Result<(), Evidence> {
        match self.held(node, index) {
            Some(held) if index <= ever && held.command != entry.command => Err(evidence!(
                "overwritten",
                "{node} overwrote {held} with {entry} at {index}, although it had considered that slot committed"
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// Restores all chosen entries up to `upto`, because a snapshot contains them.
    pub fn install(&mut self, node: NodeId, upto: Index) {
        if !self.used {
            return;
        }
        let covered = &self.chosen[..upto.0.min(self.chosen.len() as u64) as usize];
        let end = covered.iter().rposition(Option::is_some).map_or(0, |last| last + 1);
        let slots = &mut self.nodes[node.index()];
        slots.resize(slots.len().max(end), None);
        for (slot, chosen) in slots.iter_mut().zip(covered).filter(|(_, chosen)| chosen.is_some()) {
            *slot = *chosen;
        }
    }

    /// Checks that a snapshot contains only chosen entries, without a gap.
    pub fn covers(&self, node: NodeId, upto: Index, committed: Index) -> Result<(), Evidence> {
        if upto <= committed {
            return Ok(());
        }
        Err(evidence!(
            "beyond-commit",
            "{node} has a snapshot up to {upto}, but the log is committed only up to {committed}"
        ))
    }

    /// Clears a node's slots, because its disk has lost records.
    pub fn lost(&mut self, node: NodeId) {
        self.nodes[node.index()].clear();
        self.agreed.0[node.index()] = Index(0);
    }

    /// Restores an entry that is still on a node's disk.
    pub fn holds(&mut self, node: NodeId, index: Index, entry: Entry) {
        self.hold(node, index, entry);
    }
}

fn at(slots: &[Option<Entry>], index: Index) -> Option<Entry> {
    *slots.get((index.0 as usize).checked_sub(1)?)?
}

fn put(slots: &mut Vec<Option<Entry>>, index: Index, entry: Entry) {
    let place = index.0.min(FURTHEST) as usize;
    if slots.len() + 1 == place {
        return slots.push(Some(entry));
    }
    if slots.len() < place {
        slots.resize(place, None);
    }
    if let Some(slot) = place.checked_sub(1) {
        slots[slot] = Some(entry);
    }
}

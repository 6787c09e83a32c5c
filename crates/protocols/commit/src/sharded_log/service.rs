//! The configuration service: a list of configurations, each derived from the one before.

use super::message::{Command, Output};
use super::{Bug, Config, Edit, ShardedLog};
use crate::families::sharded_store::{Assignment, Group, Placement, ShardFact};
use splitbrain_core::node::{Context, Digest, NodeId};
use std::cmp::Reverse;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Service {
    pub configurations: Vec<Arc<Assignment>>,
    /// The number of requests from the administrator so far.
    pub requests: usize,
}

/// Returns the next configuration, or the reason why the request is impossible.
pub fn edited(old: &Assignment, edit: Edit, config: &Config) -> Result<Assignment, String> {
    let mut new = Assignment { number: old.number + 1, ..old.clone() };
    match edit {
        Edit::Join(group) if group.0 > config.groups => return Err(format!("expected g1 to g{}", config.groups)),
        Edit::Join(group) if old.groups.contains(&group) => return Err(format!("{group} has joined already")),
        Edit::Leave(group) | Edit::Move(_, group) if !old.groups.contains(&group) => {
            return Err(format!("{group} has not joined"));
        }
        Edit::Leave(_) if old.groups.len() == 1 => return Err("the last group cannot leave".to_owned()),
        Edit::Move(shard, _) if !old.owners.contains_key(&shard) => return Err(format!("{shard} does not exist")),
        Edit::Split(_) if config.placement != Placement::Range => return Err("only ranges can be split".to_owned()),
        Edit::Split(shard) if old.owners.contains_key(&shard) => return Err(format!("{shard} exists already")),
        Edit::Join(group) => new.groups.push(group),
        Edit::Leave(group) if config.bugs.makes(Bug::LeaveKeepsLeaver) => new.groups.retain(|other| *other == group),
        Edit::Leave(group) => new.groups.retain(|other| *other != group),
        Edit::Move(shard, group) => drop(new.owners.insert(shard, group)),
        Edit::Split(shard) => drop(new.owners.insert(shard, old.find(shard).1)),
        Edit::Balance => {}
    }

    // The administrator chooses the owner in a move, and a split leaves both halves where they are.
    if !matches!(edit, Edit::Move(..) | Edit::Split(_)) {
        balance(&mut new, config);
    }
    new.groups.sort_unstable();
    Ok(new)
}

/// Gives each group its share. The largest groups get the remainder, so that as few shards as possible move.
fn balance(assignment: &mut Assignment, config: &Config) {
    let mut groups = assignment.groups.clone();
    groups.sort_by_cached_key(|group| Reverse(assignment.shards_of(*group).count()));
    let mut places: Vec<Group> = groups.into_iter().cycle().take(assignment.owners.len()).collect();

    // A shard stays if its owner has a place left.
    let mut moving = Vec::new();
    for owner in assignment.owners.values_mut() {
        match places.iter().position(|group| group == owner).filter(|_| !config.bugs.makes(Bug::BalanceStartsAfresh)) {
            Some(place) => drop(places.remove(place)),
            None => moving.push(owner),
        }
    }

    assert_eq!(moving.len(), places.len(), "there is one place for each shard");
    for (owner, group) in moving.into_iter().zip(places) {
        *owner = group;
    }
}

impl Service {
    fn latest(&self) -> &Assignment {
        self.configurations.last().expect("there is a first configuration")
    }

    /// Executes a request. An impossible one has no effect.
    pub fn apply(&mut self, edit: Edit, number: Option<usize>, node: NodeId, out: &mut Output) {
        out.facts.push(ShardFact::Requested { edit, number });

        // Successive leaders may each have appended a request with the same number.
        if number.is_some_and(|number| number != self.requests) {
            return;
        }
        self.requests += usize::from(number.is_some());

        let mut old = self.latest().clone();
        if out.config.bugs.makes(Bug::BalanceUsesHashOrder) {
            old.groups.sort_by_key(|group| Digest::fingerprint(&(node, group)));
        }
        let Ok(assignment) = edited(&old, edit, out.config) else { return };

        let change = match edit {
            Edit::Join(_) => "join",
            Edit::Leave(_) => "leave",
            Edit::Move(..) => "move",
            Edit::Split(_) => "split",
            Edit::Balance => "balance",
        };
        self.configurations.push(Arc::new(assignment.clone()));
        out.facts.push(ShardFact::Published {
            group: Group::SERVICE,
            event: assignment.number.into(),
            assignment,
            change,
        });
    }

    /// Returns the next request of the administrator, if it has one left.
    pub fn next_request(&self, cx: &mut Context<ShardedLog>) -> Option<Command> {
        let config = cx.config();
        if self.requests >= config.changes.len() + config.random_changes as usize {
            return None;
        }
        let edit = config.changes.get(self.requests).copied().unwrap_or_else(|| self.draw_edit(cx));
        Some(Command::Edit(edit, Some(self.requests)))
    }

    /// Draws a request for a random group. Half of those for a joined group make it leave, which moves many shards.
    fn draw_edit(&self, cx: &mut Context<ShardedLog>) -> Edit {
        let Assignment { groups, owners, .. } = self.latest();
        let group = Group(cx.choose(cx.config().groups.into()) as u32 + 1);
        let shard = *owners.keys().nth(cx.choose(owners.len() as u64) as usize).expect("the position is in range");
        if !groups.contains(&group) {
            return Edit::Join(group);
        }

        let edits = [Edit::Leave(group), Edit::Leave(group), Edit::Move(shard, group), Edit::Balance];
        edits[cx.choose(edits.len() as u64) as usize]
    }
}

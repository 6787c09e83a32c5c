//! Faults that destroy synced data or replace a disk, and the budget that limits them.

use crate::erased::Blueprint;
use crate::faults::declared::{Kind, RestartDisk};
use crate::observe::summary::BEYOND_BUDGET;
use crate::run::{Setup, World};
use serde_json::Value;
use splitbrain_core::node::{Need, NodeId, below};

pub(crate) struct Disks {
    /// For each node, the occurrences that have corrupted records on its disk.
    corrupted: Vec<Vec<usize>>,
    /// For each node, whether its disk may have lost synced records.
    is_lossy: Vec<bool>,
    /// The groups in which some disks must stay intact. Without any, `budget` limits the number of lossy disks.
    groups: Vec<Need>,
    budget: u32,
    /// Whether a fault that names its nodes damages their disks even beyond the budget, and how often one did.
    damages_named_disks: bool,
    beyond_budget: u64,
}

impl Disks {
    pub fn new(setup: &Setup, blueprint: &Blueprint) -> Self {
        Disks {
            corrupted: vec![Vec::new(); setup.nodes as usize],
            is_lossy: vec![false; setup.nodes as usize],
            groups: blueprint.disk_groups.clone(),
            budget: setup.disk_budget,
            damages_named_disks: blueprint.damages_named_disks,
            beyond_budget: 0,
        }
    }

    /// Corrupts a record on each of the disks.
    pub fn corrupt(&mut self, world: &mut World, by: usize, nodes: &[NodeId], word: u64) {
        for node in nodes {
            if !self.may_lose(world, by, *node) {
                continue;
            }
            let records = world.nodes.disk(*node).records();
            if records > 0 {
                world.cluster.corrupt(*node, below(word, records) + 1, &mut *world.nodes);
                self.corrupted[node.index()].push(by);
            }
        }
    }

    /// Counts the corruptions of a disk as effective, because its node has started and found one.
    pub fn on_corruption_found(&mut self, world: &mut World, node: NodeId) {
        world.transport.effective.append(&mut self.corrupted[node.index()]);
    }

    /// Silently damages a piece of data at each of the nodes that is up.
    pub fn rot(&mut self, world: &mut World, by: usize, nodes: &[NodeId], draw: u64) {
        for node in nodes {
            let was_lossy = self.is_lossy[node.index()];
            if !world.cluster.is_up(*node) || !self.may_lose(world, by, *node) {
                continue;
            }
            if world.nodes.rot(*node, draw, &mut world.cluster, &mut world.transport) {
                world.transport.effective.push(by);
            } else {
                // A node without data must not use up the budget.
                self.is_lossy[node.index()] = was_lossy;
            }
        }
    }

    /// Runs `harm` on the files of a machine if the budget allows it. `harm` returns whether it has found a file.
    pub fn damage_files(&mut self, world: &mut World, by: usize, node: NodeId, harm: impl FnOnce(&mut World) -> bool) {
        let was_lossy = self.is_lossy[node.index()];
        // A minority of one server is nobody, but the scenario asks for this fault by name.
        self.is_lossy[node.index()] |= world.setup.disk.budget.is_none() && !self.is_any_lossy();

        // A pattern without a file must not use up the budget.
        if self.may_lose(world, by, node) && !harm(world) {
            self.is_lossy[node.index()] = was_lossy;
        }
    }

    /// Gives a node the disk and the settings that its crash declares. Returns whether anything has changed.
    pub fn refit(&mut self, world: &mut World, node: NodeId, by: usize) -> bool {
        let Kind::Crash(crash) = &world.agenda.declared(by).kind else { return false };

        if let Some(choice) = crash.choice {
            world.failpoints().disk_states.entry(node).or_insert(choice);
        }

        let is_emptied = crash.disk == RestartDisk::Empty && self.may_lose(world, by, node);
        if is_emptied {
            world.nodes.empty_disk(node, &mut world.cluster);
            if let Some(change) = world.harness.on_new_disk {
                world.nodes.configure(node, change, &mut world.cluster);
            }
        }
        let change = Value::Object(crash.config.clone()).to_string();
        let is_changed = !crash.config.is_empty() && world.nodes.configure(node, &change, &mut world.cluster);
        if is_changed {
            world.cluster.narrate_settings(node, &change);
        }
        is_emptied || is_changed
    }

    /// Does not count a crash as effective if it should empty a disk, but the limit of damaged disks forbids that.
    pub fn discount_kept_disks(&self, world: &mut World) {
        for (node, by) in &world.transport.crashed_nodes {
            let Some(by) = by else { continue };
            let Kind::Crash(crash) = &world.agenda.declared(*by).kind else { continue };
            if crash.disk == RestartDisk::Empty
                && !self.may_damage(world, *by, *node)
                && let Some(index) = world.transport.effective.iter().position(|counted| counted == by)
            {
                world.transport.effective.remove(index);
            }
        }
    }

    /// Returns whether this disk may lose synced data. If so, it counts against the budget from now on.
    pub fn may_lose(&mut self, world: &mut World, by: usize, node: NodeId) -> bool {
        let allowed = self.may_damage(world, by, node);
        if allowed {
            self.beyond_budget += u64::from(!self.is_within_budget(node));
            self.is_lossy[node.index()] = true;
        } else {
            world.agenda.count_of(by).withheld += 1;
            world.cluster.note_fault(Some(node), || "skipped: the limit of damaged disks is reached".to_owned());
        }
        allowed
    }

    /// Returns whether this occurrence may damage this disk.
    fn may_damage(&self, world: &World, by: usize, node: NodeId) -> bool {
        self.is_within_budget(node) || self.damages_named_disks && world.agenda.declared(by).damages_named_disks()
    }

    pub fn is_any_lossy(&self) -> bool {
        self.is_lossy.contains(&true)
    }

    /// Returns a line for the report if faults have damaged more disks than the protocol tolerates.
    pub fn beyond_budget(&self) -> Option<(&'static str, u64)> {
        (self.beyond_budget > 0).then_some((BEYOND_BUDGET, self.beyond_budget))
    }

    /// Returns whether this disk is damaged already, or one more may be.
    fn is_within_budget(&self, node: NodeId) -> bool {
        self.is_lossy[node.index()] || self.has_budget_for(node)
    }

    /// Returns whether every group of this node keeps enough intact disks without it.
    fn has_budget_for(&self, node: NodeId) -> bool {
        if self.groups.is_empty() {
            let damaged = self.is_lossy.iter().filter(|is_lossy| **is_lossy).count();
            return damaged < self.budget as usize;
        }

        let stays_intact = |other: NodeId| other != node && !self.is_lossy[other.index()];
        let survives = |group: &Need| !group.nodes.contains(&node) || group.missing(stays_intact) == 0;
        self.groups.iter().all(survives)
    }
}

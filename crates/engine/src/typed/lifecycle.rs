//! The start and the crash of a node, and damage to its data while it runs.

use crate::cluster::panics::Running;
use crate::cluster::state::Cluster;
use crate::cluster::transport::Transport;
use crate::faults::plan::Remains;
use crate::typed::disk::Released;
use crate::typed::nodes::Typed;
use splitbrain_core::node::input::Input;
use splitbrain_core::node::{Effect, Node, NodeId, Stable};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::Observed;

impl<N: Node<Family: FamilySpec>> Typed<N> {
    #[cold]
    pub(super) fn on_start(&mut self, id: NodeId, cluster: &mut Cluster, transport: &mut dyn Transport) {
        cluster.begin_start(id);
        if cluster.boot(id) > 0 {
            self.checks.observe(id, &Observed::Restarted(id), cluster);
        }
        if self.members[id.index()].disk.damage_silently() {
            cluster.judge.on_disk_lost(id, 0, 1);
            self.replay_facts(id, cluster);
        }

        let corrupted = self.read_disk(id);
        let started = self.create_node(id, corrupted, cluster);
        if let Some(record) = corrupted {
            cluster.found_corruption(id, record, started.is_some());
        }
        if started.is_none() {
            cluster.running = Running::Engine;
            return self.effects.clear();
        }

        // The node has recovered, so its disk drops the corrupted record and all later ones.
        if let Some(record) = corrupted {
            let lost = self.members[id.index()].disk.give_up_from(record);
            cluster.judge.on_disk_lost(id, 0, lost);
            self.replay_facts(id, cluster);
        }

        self.members[id.index()].node = started;
        cluster.slots[id.index()].is_up = true;
        self.end_of_handler(id, cluster, transport);
    }

    /// Gives a starting node the records of its disk, up to the first corrupted one. Returns the number of that record.
    fn read_disk(&mut self, id: NodeId) -> Option<u64> {
        let member = &mut self.members[id.index()];
        if let Some((record, before)) = member.disk.find_corruption() {
            member.stable = before;
            return Some(record);
        }
        if let Some(image) = &member.disk.shadow.image {
            member.stable = image.clone();
        }
        None
    }

    /// Runs the first handler of a node. Returns `None` if it cannot recover from the corrupted record.
    fn create_node(&mut self, id: NodeId, corrupted: Option<u64>, cluster: &mut Cluster) -> Option<N> {
        let input = || corrupted.map_or(Input::Start, Input::Recover);
        if self.twins.is_some() {
            self.note_input(id, input(), cluster);
        }
        let node = input().handle(None, &mut self.enter(id, cluster).1);
        self.compare_with_twin(id, cluster);
        node
    }

    /// Writes the record of a damage like any other. Earlier writes thus come before it in both images of the disk, and
    /// the oracle learns of it before any reaction of the node leaves.
    #[cold]
    pub(super) fn on_rot(
        &mut self,
        id: NodeId,
        draw: u64,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) -> bool {
        (cluster.actor, cluster.running) = (id, Running::Node);
        let damage = self.members[id.index()].stable.rot(draw);
        cluster.running = Running::Engine;
        let Some(damage) = damage else { return false };

        cluster.begin_rot(id, draw);
        self.enter(id, cluster).1.write(damage);
        self.end_of_handler(id, cluster, transport);
        true
    }

    #[cold]
    pub(super) fn on_crash(
        &mut self,
        id: NodeId,
        remains: Remains,
        cluster: &mut Cluster,
        transport: &mut dyn Transport,
    ) {
        let inside_step = cluster.begin_crash(id);
        self.members[id.index()].node = None;

        let (upto, mut loss) = self.members[id.index()].disk.crash(remains);
        let mut kept_records = 0;
        // A fact survives if all records before it survive. Waiting messages and replies are always lost.
        while let Some(released) = self.members[id.index()].disk.release(upto) {
            match released {
                Released::Record(record) => {
                    kept_records += 1;
                    self.durable(id, record, cluster, transport);
                }
                Released::Leaving(Effect::Fact(fact)) => self.checks.emit(id, &fact, cluster, transport),
                Released::Leaving(_) => {}
            }
        }
        self.members[id.index()].disk.lose_unsynced();
        loss.claimed = self.members[id.index()].disk.lose_claimed();
        cluster.count_losses(id, loss, kept_records, inside_step);

        self.checks.observe(id, &Observed::Crashed(id), cluster);
        if loss.claimed > 0 {
            cluster.judge.on_disk_lost(id, loss.claimed, 0);
            self.replay_facts(id, cluster);
        } else if N::FORGETS_FACTS {
            self.checks.observe(id, &Observed::Lost(id), cluster);
        }
        transport.on_crashed(cluster.now, id, cluster.boot(id), loss);
    }

    /// Rebuilds the oracle's copy of the node's disk after the disk has lost durable records.
    #[cold]
    fn replay_facts(&mut self, id: NodeId, cluster: &mut Cluster) {
        self.checks.observe(id, &Observed::Lost(id), cluster);

        let mut facts = Vec::new();
        cluster.running = Running::Node;
        for record in self.members[id.index()].disk.kept_records() {
            N::facts_of(record, &mut |fact| facts.push(fact));
        }
        cluster.running = Running::Engine;

        for fact in &facts {
            self.checks.observe(id, &Observed::Holds(id, fact), cluster);
        }
    }
}

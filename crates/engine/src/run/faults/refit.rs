//! Changes to a node: an empty disk, other settings, and other planted bugs.

use crate::faults::declared::{Kind, RestartDisk};
use crate::run::timed::TimedRun;
use serde_json::Value;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::some_of;

impl TimedRun<'_> {
    /// Makes the changes that the occurrence of a crash declares. Returns whether there were any.
    pub fn refit(&mut self, node: NodeId, by: usize) -> bool {
        let fault = self.plan[by].fault;
        let Kind::Crash(crash) = &self.setup.faults[fault].kind else { return false };

        if let Some(choice) = crash.choice {
            self.failpoints().disk_states.entry(node).or_insert(choice);
        }

        let is_emptied = crash.disk == RestartDisk::Empty && self.may_lose(fault, node);
        if is_emptied {
            self.nodes.empty_disk(node, &mut self.cluster);
        }
        let change = Value::Object(crash.config.clone()).to_string();
        let is_changed = !crash.config.is_empty() && self.nodes.configure(node, &change, &mut self.cluster);
        if is_changed {
            self.cluster.narrate_settings(node, &change);
        }
        is_emptied || is_changed
    }

    /// Replaces the planted bugs of nodes. Unlike other settings, these need no restart.
    pub fn plant(&mut self, by: usize, nodes: &[NodeId], bugs: &[String]) {
        let bugs = if bugs.is_empty() { "none".to_owned() } else { bugs.join(", ") };
        let text = format!("the planted bugs of {} are now: {bugs}", some_of(nodes));
        self.cluster.narrate(|chronicle, now| chronicle.strikes(now, text));

        let change = self.change_of_config(by);
        for &node in nodes {
            if self.nodes.configure(node, &change, &mut self.cluster) {
                self.transport.effective.push(by);
            }
        }
    }

    fn change_of_config(&self, by: usize) -> String {
        Value::Object(self.setup.faults[self.plan[by].fault].change_of_config(None)).to_string()
    }

    /// Does not count a crash as effective if it should empty a disk, but the limit of damaged disks forbids that.
    #[cold]
    pub fn discount_kept_disks(&mut self) {
        for (node, by) in &self.transport.crashed_nodes {
            let Some(by) = by else { continue };
            let Kind::Crash(crash) = &self.setup.faults[self.plan[*by].fault].kind else { continue };
            if crash.disk == RestartDisk::Empty
                && !self.may_damage(self.plan[*by].fault, *node)
                && let Some(place) = self.transport.effective.iter().position(|counted| counted == by)
            {
                self.transport.effective.remove(place);
            }
        }
    }
}

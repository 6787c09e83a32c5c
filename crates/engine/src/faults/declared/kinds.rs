//! The kinds of faults that a scenario can declare under `faults`.

use super::macros::{fault_kinds, fault_structs, swap_common_fields};
use crate::config::LinkChange;
use crate::faults::declared::{ClockChange, Inside, Length, Party, Shape, Target, Timing};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::failpoints::{Blow, Side};
use splitbrain_core::node::order::Harm;
use splitbrain_core::node::places::{CallKind, PlaceId};
use splitbrain_core::node::{Chance, Nanos, NodeId, Span};
use splitbrain_core::spec::pattern::Pattern;

fault_kinds! {
    /// A node crashes and restarts with nothing but the data on its disk.
    Crash "crash" {
        /// The affected node or nodes.
        target: Target,
        /// Crashes inside a step instead of between two steps.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        inside: Option<Inside>,
        /// Crashes a second time, at this point after the restart.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        again: Option<Inside>,
        /// The fate of records that were not synced.
        #[serde(default, skip_serializing_if = "Unsynced::is_lost")]
        unsynced: Unsynced,
        /// The disk with which the node restarts.
        #[serde(default, skip_serializing_if = "RestartDisk::is_same")]
        disk: RestartDisk,
        /// The keys of `config` that have other values at this node from the restart on.
        #[serde(default, skip_serializing_if = "Map::is_empty")]
        config: Map<String, Value>,
    }
    /// A node freezes and resumes later without noticing (SIGSTOP, a long GC pause). Incoming events wait, and the
    /// node's clock continues to run.
    Pause "pause" {
        /// The affected node or nodes.
        target: Target,
    }
    /// Each step of a node takes longer, and incoming events wait for the previous step.
    Slow "slow" {
        /// The affected node or nodes.
        target: Target,
        /// The duration of a step.
        takes: Span,
    }
    /// Links are cut: messages in transit and new messages are lost.
    Partition "partition" {
        /// The links.
        shape: Shape,
    }
    /// Links hold their messages back and deliver all of them at once when the fault ends.
    Hold "hold" {
        /// The links that a partition of this shape would cut.
        shape: Shape,
    }
    /// Links temporarily get other properties, such as more loss, delay or duplication.
    Degrade "degrade" {
        /// The links that a partition of this shape would cut. Default: all links.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        shape: Option<Shape>,
        /// The properties that change.
        network: LinkChange,
        /// The kinds of messages that the change affects, such as `Vote`, `g2:Vote` or `g2`. Default: all.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        messages: Vec<String>,
    }
    /// No sync of a node's disk completes while the fault lasts.
    DiskStall "disk-stall" {
        /// The affected node or nodes.
        target: Target,
    }
    /// Syncs of a node's disk take longer.
    DiskSlow "disk-slow" {
        /// The affected node or nodes.
        target: Target,
        /// The duration of a sync.
        sync: Span,
    }
    /// A node's disk has no room for new records. Records written earlier still reach the disk. New ones wait until
    /// there is room again.
    DiskFull "disk-full" {
        /// The affected node or nodes.
        target: Target,
    }
    /// A node's disk reports syncs as complete without performing them. A crash loses the affected records, unless an
    /// honest sync has completed before it.
    DiskLie "disk-lie" {
        /// The affected node or nodes.
        target: Target,
    }
    /// A synced record on a node's disk becomes corrupted. The node finds it at its next start and stays down, unless
    /// its protocol can recover.
    DiskCorrupt "disk-corrupt" {
        /// The affected node or nodes.
        target: Target,
    }
    /// A node's clock is wrong, and its timers follow it.
    Clock "clock" {
        /// The affected node or nodes.
        target: Target,
        /// The error of the clock.
        change: ClockChange,
    }
    /// A piece of data on a running node's disk changes silently. Only a checksum reveals it. The fault has an effect
    /// on protocols that store blocks, such as `file-system`.
    BitRot "bit-rot" {
        /// The affected node or nodes.
        target: Target,
    }
    /// The processes of a server die (SIGKILL), and start again when the fault ends. The machine keeps its page cache
    /// and resets its connections. Only the protocol `servers` supports this fault.
    Kill "kill" {
        /// The affected node or nodes.
        target: Target,
    };

    /// A server gets SIGTERM, and SIGKILL after `config.grace`. It starts again when it has ended and the fault is
    /// over. Only the protocol `servers` supports this fault.
    Stop "stop" {
        /// The affected node or nodes.
        target: Target,
    }

    /// A command of an administrator runs next to a server. Only the protocol `servers` supports this fault.
    Action "action" {
        /// The affected node or nodes.
        target: Target,
        /// The name of the command in `config.actions`.
        run: String,
    }

    /// A file in the data folder of a server is damaged. It counts against `disk.budget`. Only the protocol `servers`
    /// supports this fault.
    Damage "damage" {
        /// The affected node or nodes.
        target: Target,
        /// A pattern such as `wal/*.log`, of whose files one is drawn. Without a `/`, it matches in every folder.
        files: String,
        /// What happens to the file.
        #[serde(default)]
        how: Harm,
        /// A number that selects the file and the place in it. Default: a random one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        choice: Option<u32>,
    }

    /// A fault strikes at a system call of a server. The trigger arms the failpoint, by default at the start, and it
    /// strikes once. `for` counts from then. Only the protocol `servers` supports this fault.
    Failpoint "failpoint" {
        /// The nodes whose calls count. The fault strikes the one that makes the call. Default: all.
        #[serde(default = "all_nodes")]
        target: Target,
        /// What happens.
        #[serde(alias = "do", alias = "effect", alias = "action")]
        does: Blow,
        /// Whether it happens before or after the call.
        #[serde(default)]
        side: Side,
        /// The kind of the call.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        call: Option<CallKind>,
        /// A pattern for its file in the data folder, such as `wal/*.log`. Without a `/`, it matches in every folder.
        #[serde(default, alias = "files", skip_serializing_if = "Option::is_none")]
        file: Option<String>,
        /// A part of the name of one of its callers.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        function: Option<String>,
        /// A part of the text that it logs.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        line: Option<String>,
        /// The ID of its place, from `run --show places`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        place: Option<PlaceId>,
        /// The number of matching calls that pass first. Default: 0.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        skip: Option<u32>,
        /// A number that selects what a power failure leaves of unsynced changes. 0 leaves none. Default: a random one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        choice: Option<u32>,
    }

    /// A node that has crashed or was killed starts now, whatever the length of that fault.
    Restart "restart" {
        /// The affected node or nodes.
        target: Target,
    }

    /// A paused node runs again, whatever the length of the pause.
    Resume "resume" {
        /// The affected node or nodes.
        target: Target,
    }

    /// Links that are cut work again, in both directions. Without `target` and `peer`, every partition ends.
    Heal "heal" {
        /// The nodes at one end of the links. Default: all.
        #[serde(default = "all_nodes")]
        target: Target,
        /// The node at the other end. Default: all.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        peer: Option<NodeId>,
    }

    /// An additional client performs one operation. It follows redirects and retries like the others.
    Request "request" {
        /// The node that it asks first.
        target: Target,
        /// The operation as in a trace, such as `get k1`. For a name of `workload.mix`, the rest is drawn.
        op: String,
    }

    /// Nodes get other planted bugs, without a restart.
    Plant "plant" {
        /// The affected node or nodes. Default: all.
        #[serde(default = "all_nodes")]
        target: Target,
        /// The list that replaces `config.bugs` from now on.
        bugs: Vec<String>,
    }
}

fn all_nodes() -> Target {
    Target::All
}

/// The fate of records that were not synced before a crash.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Unsynced {
    /// All of them are lost.
    #[default]
    Lost,
    /// The first few reached the disk. Their number is random, from none to all.
    Partly,
    /// The first few reached the disk, and the next one only in part. The node detects the torn record at its start and
    /// discards it.
    Torn,
    /// One of the three above, with equal probability.
    Any,
}

impl Unsynced {
    fn is_lost(&self) -> bool {
        *self == Unsynced::Lost
    }
}

/// The disk with which a crashed node restarts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RestartDisk {
    /// The one that it had.
    #[default]
    Same,
    /// A new one without any data. It counts against `disk.budget`.
    Empty,
}

impl RestartDisk {
    fn is_same(&self) -> bool {
        *self == RestartDisk::Same
    }
}

impl Crash {
    fn headline(&self) -> String {
        let mut details = Vec::new();
        details.extend(self.inside.map(|_| "inside a step"));
        details.extend(self.again.map(|_| "twice"));
        details.extend((self.disk == RestartDisk::Empty).then_some("with an empty disk"));
        details.extend((!self.config.is_empty()).then_some("with other settings"));
        format!("crash {} {}", self.target, details.join(", ")).trim_end().to_owned()
    }
}

impl Fault {
    /// Summarizes the fault for reports: `crash leader`, `partition majority-minority`.
    pub fn headline(&self) -> String {
        let kind = self.kind();
        let what = match self {
            Fault::Crash(crash) => self.carried().map_or_else(|| crash.headline(), |own| own.headline(crash.target)),
            Fault::Pause(pause) => format!("{kind} {}", pause.target),
            Fault::Kill(kill) => format!("{kind} {}", kill.target),
            Fault::Slow(slow) => format!("{kind} {}", slow.target),
            Fault::Partition(partition) => format!("{kind} {}", partition.shape),
            Fault::Hold(hold) => format!("{kind} {}", hold.shape),
            Fault::Degrade(degrade) => {
                let changes = degrade.network.changes().join(", ");
                match &degrade.shape {
                    Some(shape) => format!("{kind} {shape}: {changes}"),
                    None => format!("{kind} all links: {changes}"),
                }
            }
            Fault::DiskStall(disk) => format!("{kind} {}", disk.target),
            Fault::DiskSlow(disk) => format!("{kind} {}", disk.target),
            Fault::DiskFull(disk) => format!("{kind} {}", disk.target),
            Fault::DiskLie(disk) => format!("{kind} {}", disk.target),
            Fault::DiskCorrupt(disk) => format!("{kind} {}", disk.target),
            Fault::BitRot(rot) => format!("{kind} {}", rot.target),
            Fault::Clock(clock) => format!("{kind} {} {}", clock.target, clock.change),
        };
        match self.timing().name {
            Some(name) => format!("{name}: {what}"),
            None => what,
        }
    }

    /// Returns the target and the key that defines it. Returns `None` if the fault affects links and its shape has no
    /// target.
    pub fn target(&self) -> Option<(Target, &'static str)> {
        match self {
            Fault::Crash(fault) => Some((fault.target, "target")),
            Fault::Pause(fault) => Some((fault.target, "target")),
            Fault::Kill(fault) => Some((fault.target, "target")),
            Fault::Slow(fault) => Some((fault.target, "target")),
            Fault::Partition(fault) => fault.shape.target(),
            Fault::Hold(fault) => fault.shape.target(),
            Fault::Degrade(fault) => fault.shape.as_ref().and_then(Shape::target),
            Fault::DiskStall(fault) => Some((fault.target, "target")),
            Fault::DiskSlow(fault) => Some((fault.target, "target")),
            Fault::DiskFull(fault) => Some((fault.target, "target")),
            Fault::DiskLie(fault) => Some((fault.target, "target")),
            Fault::DiskCorrupt(fault) => Some((fault.target, "target")),
            Fault::BitRot(fault) => Some((fault.target, "target")),
            Fault::Clock(fault) => Some((fault.target, "target")),
        }
    }

    /// Returns all targets with their keys, including those in lists of groups and links.
    pub fn targets(&self) -> Vec<(Target, &'static str)> {
        let mut targets = Vec::from_iter(self.target());
        for (party, key) in self.shape().map(Shape::parties).unwrap_or_default() {
            if let Party::Nodes(target) = party {
                targets.push((target, key));
            }
        }
        if let Some(CarriedFault::Heal(Heal { peer: Some(peer), .. })) = self.carried() {
            targets.push((Target::Node(peer), "peer"));
        }
        targets
    }

    /// Returns whether the fault affects syncs or records. The engine then runs syncs one by one, and keeps records.
    pub fn is_on_disks(&self) -> bool {
        match self {
            Fault::DiskStall(_)
            | Fault::DiskSlow(_)
            | Fault::DiskFull(_)
            | Fault::DiskLie(_)
            | Fault::DiskCorrupt(_) => true,
            Fault::Crash(_)
            | Fault::Pause(_)
            | Fault::Kill(_)
            | Fault::Slow(_)
            | Fault::Partition(_)
            | Fault::Hold(_)
            | Fault::Degrade(_)
            | Fault::BitRot(_)
            | Fault::Clock(_) => false,
        }
    }

    /// Returns the affected links, if the fault affects links.
    pub fn shape(&self) -> Option<&Shape> {
        match self {
            Fault::Partition(fault) => Some(&fault.shape),
            Fault::Hold(fault) => Some(&fault.shape),
            Fault::Degrade(fault) => fault.shape.as_ref(),
            Fault::Crash(_)
            | Fault::Pause(_)
            | Fault::Kill(_)
            | Fault::Slow(_)
            | Fault::DiskStall(_)
            | Fault::DiskSlow(_)
            | Fault::DiskFull(_)
            | Fault::DiskLie(_)
            | Fault::DiskCorrupt(_)
            | Fault::BitRot(_)
            | Fault::Clock(_) => None,
        }
    }
}

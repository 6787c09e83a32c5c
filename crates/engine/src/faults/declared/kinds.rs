//! The kinds of faults that a scenario can declare under `faults`: their keys, their headlines and their rules.

use super::check::{WrongKey, check_interval};
use super::macros::fault_kinds;
use super::spread::Drawn;
use super::{ClockChange, Fault, Inside, KindInfo, Length, RestartDisk, Shape, Target, Timing, Unsynced};
use crate::config::LinkChange;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_core::node::order::{Harm, StopSignal};
use splitbrain_core::node::{Chance, Nanos, NodeId, Span};
use splitbrain_core::programs::failpoints::{FailpointAction, Side};
use splitbrain_core::programs::places::check_pattern;
use splitbrain_core::programs::places::{CallKind, PlaceId};
use splitbrain_core::spec::pattern::Pattern;
use std::collections::BTreeSet;

const NODES: &str = "The affected node or nodes.";

fault_kinds! {
    /// A node crashes and restarts with nothing but the data on its disk.
    "crash" => Crash(), target: NODES {
        /// Crashes inside a step instead of between two steps.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        inside: Option<Inside>,
        /// Crashes a second time, at this point after the restart.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        again: Option<Inside>,
        /// The fate of records that were not synced. Default: `lost`, but the files of programs keep a random part.
        #[serde(default, skip_serializing_if = "Unsynced::is_lost")]
        unsynced: Unsynced,
        /// The disk with which the node restarts.
        #[serde(default, skip_serializing_if = "RestartDisk::is_same")]
        disk: RestartDisk,
        /// The keys of `config` that have other values at this node from the restart on.
        #[serde(default, skip_serializing_if = "Map::is_empty")]
        config: Map<String, Value>,
        /// For servers and programs: the unsynced changes of files that survive, as a number or as `none` (0), `data`,
        /// `metadata`, `all-but-one`, `one`, `last` or `some`. Default: a random number.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        choice: Option<u32>,
        /// For a crash without `for`: whether the node stays down after the faults too, unless the protocol needs it.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        stays_down: bool,
        /// For a script: whether the crash spares a node that would exceed the script's `failures`.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        within_failures: bool,
    }

    /// A node freezes and resumes later without noticing (SIGSTOP, a long GC pause). Incoming events wait, and the
    /// node's clock continues to run.
    "pause" => Pause(), target: NODES {}

    /// Each step of a node takes time before it has any effect, and incoming events wait for the previous step.
    "slow" => Slow(takes: Span), target: NODES {
        /// The duration of a step.
        takes: Span,
    }

    /// Links are cut: messages in transit and new messages are lost.
    "partition" => Partition(shape: Shape) {
        /// The links.
        shape: Shape,
    }

    /// Links hold their messages back and deliver all of them at once when the fault ends.
    "hold" => Hold(shape: Shape) {
        /// The links that a partition of this shape would cut.
        shape: Shape,
    }

    /// Links temporarily get other properties, such as more loss, delay or duplication.
    "degrade" => Degrade(network: LinkChange) {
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
    "disk-stall" => DiskStall(), target: NODES {}

    /// Syncs of a node's disk take longer.
    "disk-slow" => DiskSlow(sync: Span), target: NODES {
        /// The duration of a sync.
        sync: Span,
    }

    /// A node's disk has no room for new records. Records written earlier still reach the disk. New ones wait until
    /// there is room again.
    "disk-full" => DiskFull(), target: NODES {}

    /// A node's disk reports syncs as complete without performing them. A crash loses the affected records, unless an
    /// honest sync has completed before it.
    "disk-lie" => DiskLie(), target: NODES {}

    /// A synced record on a node's disk becomes corrupted. The node finds it at its next start and stays down, unless
    /// its protocol can recover.
    "disk-corrupt" => DiskCorrupt(), target: NODES {}

    /// A node's clock is wrong, and its timers follow it.
    "clock" => Clock(change: ClockChange), target: NODES {
        /// The error of the clock.
        change: ClockChange,
    }

    /// A piece of data on a running node's disk changes silently. Only a checksum reveals it. The fault has an effect
    /// on protocols that store blocks, such as `file-system`.
    "bit-rot" => BitRot(), target: NODES {}

    /// The processes of a server die (SIGKILL), and start again when the fault ends. The machine keeps its page cache
    /// and resets its connections. For other protocols without TCP, this is a `crash`.
    "kill" => Kill(), target: NODES {}

    /// A server gets a signal, and SIGKILL after `config.grace`. It starts again when it has ended and the fault is
    /// over. For other protocols without TCP, this is a `crash`.
    "stop" => Stop(), target: NODES {
        /// The signal that asks it to end.
        #[serde(default, skip_serializing_if = "StopSignal::is_usual")]
        signal: StopSignal,
    }

    /// A command of an administrator runs next to a server. Only the protocol `servers` supports this fault.
    "action" => Action(run: String), target: NODES {
        /// The name of the command in `config.actions`.
        run: String,
    }

    /// A file in the data folder of a server is damaged. It counts against `disk.budget`. Only the protocol `servers`
    /// supports this fault.
    "damage" => Damage(files: String), target: NODES {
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
    "failpoint" => Failpoint(does: FailpointAction),
    target: "The nodes whose calls count. The fault strikes the one that makes the call. Default: all." or "all_nodes" {
        /// What happens.
        #[serde(alias = "do", alias = "effect", alias = "action")]
        does: FailpointAction,
        /// Whether it happens before or after the call.
        #[serde(default)]
        side: Side,
        /// The kind of the call.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        call: Option<CallKind>,
        /// A pattern for its file in the data folder, such as `wal/*.log`. Without a `/`, it matches in every folder.
        #[serde(default, alias = "files", skip_serializing_if = "Option::is_none")]
        file: Option<String>,
        /// A part of the name of one of its callers, or of several with the innermost first: `save < main`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        function: Option<String>,
        /// A part of the text that it logs, or its words as `run --show places` has them.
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

    /// A node that has crashed or was killed starts now, whatever the length of that fault. If all nodes of the target
    /// are running, they stop and start again at once.
    "restart" => Restart(), target: NODES {
        /// Whether running nodes are left alone.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        only_down: bool,
    }

    /// A paused node runs again, whatever the length of the pause. So do the threads that a failpoint has stopped.
    "resume" => Resume(), target: NODES {}

    /// Links that are cut, held or degraded work again, in both directions. Without `target` and `peer`, every fault of
    /// links ends.
    "heal" => Heal(), target: "The nodes at one end of the links. Default: all." or "all_nodes" {
        /// The node at the other end. Default: all nodes and clients.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        peer: Option<NodeId>,
        /// Further nodes at the other end.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        peers: Vec<NodeId>,
        /// Whether only the links from `target` to `peer` heal.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        one_way: bool,
    }

    /// An additional client performs one operation. It follows redirects and retries like the others.
    "request" => Request(op: String), target: "The node that it asks first." {
        /// The operation as in a trace, such as `get k1`. For a name of `workload.mix`, the rest is drawn.
        op: String,
    }

    /// Nodes get other planted bugs, without a restart.
    "plant" => Plant(bugs: Vec<String>), target: "The affected node or nodes. Default: all." or "all_nodes" {
        /// The list that replaces `config.bugs` from now on.
        bugs: Vec<String>,
    }

    /// The next timer of a node expires now. Its clock jumps ahead to that moment, as with the fault `clock`.
    "timeout" => Timeout(), target: NODES {}

    /// The administrator wants other members, and the cluster changes to them.
    "members" => Members(), target: "All nodes that should be members from then on." {}

    /// A node becomes a member. Unless it has left before, it begins outside, and `nodes` need not count it.
    "join" => Join(), target: NODES {}

    /// A node stops being a member. It keeps running.
    "leave" => Leave(), target: NODES {}

    /// The leader hands its role over to another node. If there is no leader, the fault waits for one.
    "transfer" => Transfer(), target: "The node that should lead next. Default: a follower." or "a_follower" {}

    /// Faults are drawn at every arrival of a message. Links fail, nodes crash, messages are late, and any earlier
    /// message can arrive again. The walk also decides when clients begin an operation.
    "walk" => Walk(pace: Nanos) {
        /// The time to which outages and delays are scaled, such as the election timeout.
        pace: Nanos,
        /// Whether only single messages get lost, and none is late.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        in_time: bool,
        /// Whether links lose nothing.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        no_loss: bool,
        /// Whether no message arrives twice.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        no_duplicates: bool,
        /// Whether no node crashes.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        no_crashes: bool,
    }
}

fn a_follower() -> Target {
    Target::Follower
}

fn all_nodes() -> Target {
    Target::All
}

impl Heal {
    /// Returns the nodes of `peer` and `peers`, if there are any.
    pub(crate) fn other_end(&self) -> Option<Target> {
        Target::of_nodes(BTreeSet::from_iter(self.peer.iter().chain(&self.peers).copied()).into_iter().collect()).ok()
    }
}

impl Kind {
    /// Returns whether it affects syncs or records. The engine then runs syncs one by one, and keeps records.
    pub fn is_on_disks(&self) -> bool {
        use Kind::{DiskCorrupt, DiskFull, DiskLie, DiskSlow, DiskStall};
        matches!(self, DiskStall(_) | DiskSlow(_) | DiskFull(_) | DiskLie(_) | DiskCorrupt(_))
    }

    /// Returns whether only the protocol `servers` supports it.
    pub fn needs_servers(&self) -> bool {
        matches!(self, Kind::Stop(_) | Kind::Action(_) | Kind::Damage(_) | Kind::Failpoint(_))
    }

    /// Returns whether it ends other faults, so that its target is a node that one of them has hit.
    pub fn is_repair(&self) -> bool {
        matches!(self, Kind::Restart(_) | Kind::Resume(_) | Kind::Heal(_) | Kind::Join(_))
    }

    /// Summarizes the fault. The subject is its target or its links.
    pub(super) fn headline(&self, subject: &str) -> String {
        match self {
            Kind::Crash(crash) => crash.headline(subject),
            Kind::Degrade(degrade) => format!("degrade {subject}: {}", degrade.network.changes().join(", ")),
            Kind::Clock(Clock { change }) => format!("clock {subject} {change}"),
            Kind::Action(Action { run }) => format!("action {run} on {subject}"),
            Kind::Damage(Damage { files, how, .. }) => format!("damage {subject}: {} {files}", how.word()),
            Kind::Failpoint(failpoint) => failpoint.headline(subject),
            Kind::Heal(heal) if let Some(peers) = heal.other_end() => {
                format!("heal {subject}{}{peers}", if heal.one_way { "->" } else { " " })
            }
            Kind::Transfer(_) => format!("transfer leadership to {subject}"),
            Kind::Walk(_) => "walk".to_owned(),
            Kind::Request(Request { op }) => format!("request {subject} {op}"),
            Kind::Plant(Plant { bugs }) if bugs.is_empty() => format!("plant no bugs on {subject}"),
            Kind::Plant(Plant { bugs }) => format!("plant {} on {subject}", bugs.join(", ")),
            _ => format!("{} {subject}", self.word()),
        }
    }
}

impl Fault {
    /// Checks the keys that only this kind has.
    pub(super) fn check_keys(&self, run_for: Nanos) -> Result<(), WrongKey> {
        match &self.kind {
            Kind::Slow(slow) if slow.takes.max == Nanos::ZERO => {
                Err(("takes", "0s is not allowed: expected more than 0s".to_owned()))
            }
            Kind::Walk(walk) => check_interval(walk.pace, run_for).map_err(|why| ("pace", why)),
            Kind::Degrade(degrade) if degrade.network.is_empty() => {
                Err(("network", "the object is empty: expected at least one key".to_owned()))
            }
            Kind::Clock(Clock { change: ClockChange::Strobe(strobe) }) => {
                let lasts = match self.timing.length {
                    Some(Length::For(span)) => span.max.min(run_for),
                    Some(Length::Forever) | None => run_for,
                };
                check_interval(strobe.period, lasts).map_err(|why| ("change.strobe.period", why))
            }
            Kind::Damage(damage) => check_pattern(&damage.files).map_err(|why| ("files", why)),
            Kind::Crash(crash) if crash.choice.is_some() && !crash.unsynced.is_lost() => Err((
                "unsynced",
                "`choice` already says what survives: leave one of the two out, or set it to null".to_owned(),
            )),
            Kind::Failpoint(failpoint) => failpoint.check(self.timing.length),
            Kind::Request(_) => self.check_request(),
            Kind::Transfer(_) => match self.target {
                Some(Target::Node(_) | Target::Follower | Target::Random | Target::Next | Target::Emitter) | None => {
                    Ok(())
                }
                Some(other) => Err((
                    "target",
                    format!("found `{other}`, expected the one node that should lead: `n2` or `follower`"),
                )),
            },
            Kind::Members(_) => match self.target {
                Some(Target::Node(_) | Target::Nodes(_)) | None => Ok(()),
                Some(other) => Err(("target", format!("found `{other}`, expected nodes by their names: `n1,n2,n4`"))),
            },
            _ => Ok(()),
        }
    }

    /// Checks that this kind can last as long as `for` says.
    pub(super) fn check_length(&self) -> Result<(), String> {
        let Some(length) = self.timing.length else { return Ok(()) };
        let is_forever = length == Length::Forever;

        let why = match &self.kind {
            Kind::DiskCorrupt(_) => "a corrupted record stays corrupted: leave `for` out",
            Kind::BitRot(_) => "damaged data stays damaged: leave `for` out",
            Kind::Damage(_) => "a damaged file stays damaged: leave `for` out",
            Kind::Clock(Clock { change: ClockChange::Jump(_) }) => {
                "a jump is never reversed: leave `for` out, or use `offset`"
            }
            Kind::Transfer(_) => "a transfer is not reversed: leave `for` out, or add one back",
            Kind::Restart(_)
            | Kind::Resume(_)
            | Kind::Heal(_)
            | Kind::Request(_)
            | Kind::Plant(_)
            | Kind::Timeout(_)
            | Kind::Join(_)
            | Kind::Leave(_)
            | Kind::Members(_) => "this takes no time: leave `for` out",
            Kind::Crash(crash) if is_forever && (crash.disk == RestartDisk::Empty || !crash.config.is_empty()) => {
                "found `forever`, expected a time: `disk` and `config` act at the restart"
            }
            Kind::Crash(crash) if crash.stays_down => "`stays_down` decides when the node returns: leave `for` out",
            Kind::Walk(_) if is_forever => "a walk ends with the faults: leave `for` out, or give it a time",
            Kind::Hold(_) if is_forever => "messages that are held forever are lost: use `partition`",
            Kind::Partition(_) | Kind::Degrade(_) if is_forever => match self.shape() {
                None => "not all links can stay faulty forever: add a `shape`",
                Some(shape @ (Shape::Swizzle | Shape::Any)) => {
                    return Err(format!("`{shape}` cannot last forever: expected a time, or another shape"));
                }
                Some(_) => return Ok(()),
            },
            _ => return Ok(()),
        };
        Err(why.to_owned())
    }
}

//! The kinds of faults in a profile, and their levels.

use crate::chosen::shuffled;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;

/// A kind of fault that a profile makes stronger step by step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Stress {
    /// The percentage of the messages between nodes that are lost.
    Loss,
    /// The number of nodes that are down.
    Crashes,
    /// The percentage of the time in which a minority is cut off.
    Partitions,
    /// The milliseconds that a sync takes on every disk.
    SlowDisks,
    /// The percentage by which one clock is slow and all others are fast.
    Drift,
}

impl Stress {
    /// All stresses, in the order of the page.
    pub const ALL: [Stress; 5] = [Stress::Loss, Stress::Crashes, Stress::Partitions, Stress::SlowDisks, Stress::Drift];

    /// Returns the name in files.
    pub fn name(self) -> &'static str {
        ["loss", "crashes", "partitions", "slow-disks", "clock-drift"][self as usize]
    }

    /// Returns the title of the axis, without a unit.
    pub fn title(self) -> &'static str {
        ["message loss", "crashed nodes", "time partitioned", "disk sync", "clock drift"][self as usize]
    }

    /// Returns the unit of the levels. It is empty for a count.
    pub fn unit(self) -> &'static str {
        ["%", "", "%", "ms", "%"][self as usize]
    }

    /// Returns the title of its chart.
    pub fn question(self) -> &'static str {
        match self {
            Stress::Loss => "What happens when messages are lost?",
            Stress::Crashes => "What happens when nodes crash?",
            Stress::Partitions => "What happens when the network splits?",
            Stress::SlowDisks => "What happens when disks are slow?",
            Stress::Drift => "What happens when clocks drift?",
        }
    }

    /// Returns a sentence that says what happens to the cluster.
    pub fn about(self) -> &'static str {
        match self {
            Stress::Loss => "Messages between nodes are lost at random, but not those of clients.",
            Stress::Crashes => "Nodes crash together and stay down until the faults end. Each seed chooses them.",
            Stress::Partitions => {
                "Four times, a random minority is cut off from the other nodes, but not from clients."
            }
            Stress::SlowDisks => "Every disk takes this long for each sync.",
            Stress::Drift => "One random clock runs this much too slowly, and all others this much too fast.",
        }
    }

    /// Returns a level with its unit, such as `30 %`.
    pub fn amount(self, level: u64) -> String {
        format!("{level} {}", self.unit()).trim_end().to_owned()
    }

    /// Returns a level with the title, such as `message loss 30 %`.
    pub fn describe(self, level: u64) -> String {
        format!("{} {}", self.title(), self.amount(level))
    }

    /// Returns the levels for a cluster, in rising order.
    pub(super) fn levels(self, nodes: u32) -> Vec<u64> {
        match self {
            // A single node has no links.
            Stress::Loss | Stress::Partitions if nodes == 1 => vec![0],
            Stress::Loss => vec![0, 5, 10, 20, 30, 40, 50, 60, 75, 90],
            Stress::Crashes => (0..=7).chain([10, 15, 20, 30, 50]).filter(|count| *count <= u64::from(nodes)).collect(),
            Stress::Partitions => vec![0, 10, 25, 50, 75, 95],
            Stress::SlowDisks => vec![1, 3, 10, 30, 100, 300, 1000],
            Stress::Drift => vec![0, 5, 10, 20, 40],
        }
    }

    /// Returns the faults of a level. They begin at `from`, which is a fifth of the run.
    pub(super) fn faults(self, level: u64, nodes: u32, from: Nanos, seed: u64) -> Vec<Value> {
        if level == 0 {
            return Vec::new();
        }
        match self {
            Stress::Loss => vec![json!({ "degrade": { "at": from, "network": { "loss": level as f64 / 100.0 } } })],
            Stress::Crashes => {
                let crash = |node: u32| json!({ "crash": { "at": from, "target": format!("n{node}") } });
                shuffled(nodes, seed).into_iter().take(level as usize).map(crash).collect()
            }
            Stress::Partitions => {
                let shape = if nodes == 2 { "split" } else { "majority-minority" };
                vec![json!({ "partition": { "every": from, "shape": shape, "for": Nanos(from.0 / 100 * level) } })]
            }
            Stress::SlowDisks => {
                vec![json!({ "disk-slow": { "at": from, "target": "all", "sync": Nanos::from_millis(level) } })]
            }
            Stress::Drift => {
                let drift =
                    |target, drift| json!({ "clock": { "at": from, "target": target, "change": { "drift": drift } } });
                // The two drifts of the slow clock add up.
                vec![drift("all", format!("{}ppm", level * 10_000)), drift("random", format!("-{}ppm", level * 20_000))]
            }
        }
    }
}

//! The surroundings of the nodes.

use crate::node::{Chance, Leaders, Nanos, NodeId};

/// The surroundings for which an external program was written, if they differ from the usual ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Harness {
    /// The number of nodes at the end of the cluster that only provide services to the others. No client asks them, and
    /// no fault chooses them or cuts their links.
    pub helpers: u32,
    /// Whether each client runs next to one node. It then asks no other, and its messages are quick and never lost.
    pub has_local_clients: bool,
    /// Whether the nodes work on their own. Runs then have no clients, whatever the workload says.
    pub has_no_clients: bool,
    /// Whether a run can pass although its faults had no effect, because the program may not use the network at all.
    pub allows_idle_faults: bool,
    /// Whether two runs differ so seldom that a long run is repeated only if it does not pass. See
    /// [`Protocol::may_differ`](crate::node::Protocol::may_differ).
    pub seldom_differs: bool,
    /// The lowest share of the operations that must complete.
    pub availability: Option<Chance>,
    /// The name by which the program knows each node. Empty if these are the usual names.
    pub names: Vec<String>,
    /// Why a correct program may fail here, although nothing in the run would show it.
    pub warning: Option<&'static str>,
    /// Whether each node is a machine with a real server. Hunts then use shorter runs, and shrinking keeps the times
    /// of faults and operations.
    pub runs_servers: bool,
    /// Whether the nodes have processes that the fault `kill` can end.
    pub has_processes: bool,
    /// What the nodes can do if they run real programs.
    pub abilities: crate::programs::external::Abilities,
    /// Why no leader is ever known although the family has leaders. Plans then hit random nodes instead, and a scenario
    /// must not target one.
    pub hides_leaders: Option<&'static str>,
    /// The names that the fact `Logged` can have, if the nodes run servers.
    pub logged: Vec<String>,
    /// The files with the code that the nodes run. A failure file has a hash of each.
    pub executables: Vec<std::path::PathBuf>,
    /// The nodes that the targets `leader` and `follower` mean, if the family has no leader of the whole cluster.
    pub leaders: Option<Leaders>,
    /// The sets of nodes that can replace each other, unless all can. A `follower` is in that of the leader.
    pub peers: Vec<Vec<NodeId>>,
    /// The nodes that facts and violations call by another name, such as `s2`.
    pub aliases: Vec<(NodeId, String)>,
    /// The letters of short names, each with the noun that reports use instead: `t3` is term 3. With `None`, reports
    /// leave all texts of the protocol as they are.
    pub notation: Option<&'static [(char, &'static str)]>,
    /// A key of `config` that plans an action, and its time. Splitbrain warns if the run is too short for it.
    pub planned: Option<(&'static str, Nanos)>,
    /// Whether the limits on time hold while a deposed leader, which hears nobody, keeps sending to the other nodes.
    pub ignores_deposed_leaders: bool,
    /// The nodes that notice no offset or jump of their clocks.
    pub with_monotonic_clocks: Vec<NodeId>,
    /// The nodes that go on while their disks are stalled or slow.
    pub ignoring_slow_disks: Vec<NodeId>,
    /// Whether a leader can have a lower term than its predecessor, because new members have promised nothing yet.
    pub terms_can_fall: bool,
    /// The key of `config` whose `sets` the fault `members` replaces, if this configuration has an administrator.
    pub administrator: Option<&'static str>,
    /// The time after which a leader gives up a transfer of its role. `None` if it takes no such order.
    pub transfer_timeout: Option<Nanos>,
    /// The change of `config` with which an operator starts a node on a new disk, as JSON.
    pub on_new_disk: Option<&'static str>,
    /// The checks that a swarm adds, because the protocol keeps them although its family does not demand it.
    pub stricter_checks: &'static [&'static str],
    /// The default workload, unless it is the demanding one.
    pub plain_workload: Option<super::workload::PlainWorkload>,
    /// The settings that a measure needs to show anything. A chart adds them if its scenario lacks them.
    pub measure_needs: &'static [super::workload::MeasureNeeds],
    /// `None` unless the nodes are actors.
    pub design: Option<crate::design::Design>,
}

impl Harness {
    /// Returns what observes the names in the code of the nodes, if no compiler has checked them.
    pub fn watcher(&self) -> Option<&dyn crate::design::Watcher> {
        Some(&*self.design.as_ref()?.watch.as_ref()?.0)
    }

    /// Returns the faults that the nodes rule out.
    pub fn assumptions(&self) -> crate::design::Assumptions {
        self.design.as_ref().map(|design| design.assumes).unwrap_or_default()
    }
}

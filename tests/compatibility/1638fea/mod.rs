//! The library interface of 1638fea, by feature.

#[rustfmt::skip]
#[allow(clippy::all, reason = "generated code")]
mod paths {
    mod base;
    #[cfg(feature = "cli")]
    mod cli;
    #[cfg(feature = "formats")]
    mod formats;
}

use splitbrain::node::{Context, Hosts, Node};
use splitbrain::protocols::multi_paxos::MultiPaxos;
use splitbrain::protocols::raft::{Consensus, HostsLog, Raft, Replica};

fn require_host<P: Node, N: Hosts<P, Key = K>, K>() {}

/// A user implements only `HostsLog`, and gets `Hosts` from a blanket implementation.
fn a_node_with_a_log_hosts_raft<N: HostsLog>() {
    require_host::<Raft, N, N::Group>();
}

fn a_node_with_a_log_hosts_multi_paxos<N: HostsLog<MultiPaxos>>() {
    require_host::<MultiPaxos, N, N::Group>();
}

/// For other protocols, the orphan rule allows no blanket implementation. A replica needs none.
fn a_node_with_a_log_runs_any_protocol<P: Consensus, N: HostsLog<P>>(group: N::Group, cx: &mut Context<N>) {
    Replica::<P>::start(group, cx);
}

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

use splitbrain::node::{Hosts, Node};
use splitbrain::protocols::raft::{Consensus, HostsLog, Raft};

fn require_host<P: Node, N: Hosts<P, Key = K>, K>() {}

/// A user implements only `HostsLog`, and gets `Hosts` from a blanket implementation.
fn a_node_with_a_log_hosts_raft<N: HostsLog>() {
    require_host::<Raft, N, N::Group>();
}

fn a_node_with_a_log_hosts_its_protocol<P: Consensus, N: HostsLog<P>>() {
    require_host::<P, N, N::Group>();
}

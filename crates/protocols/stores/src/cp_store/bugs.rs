//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    AnyReplicaReads = "any-replica-reads" {
        about: "every node answers reads from its own copy, even on the minority side",
        caught_by: "linearizable",
        source: "Kingsbury 2014, Jepsen: etcd and Consul",
    }
}

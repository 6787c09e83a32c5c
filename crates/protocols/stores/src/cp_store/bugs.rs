//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    AnyReplicaReads = "any-replica-reads" {
        about: "every node answers reads from its own copy, even on the minority side",
        caught_by: "linearizable",
        source: "Kingsbury 2014, Jepsen: etcd and Consul",
    }
    ForwardedRequestRefused = "forwarded-request-refused" {
        about: "a node that no longer leads refuses a forwarded request, although another copy of it can run",
        caught_by: "true-refusals",
        source: "Ongaro's thesis 2014, section 6.3: the network can duplicate a request",
    }
}

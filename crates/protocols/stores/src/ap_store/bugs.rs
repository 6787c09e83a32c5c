//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    LastArrivalWins = "last-arrival-wins" {
        about: "of two concurrent writes, a node keeps the one that arrives last",
        caught_by: "strong-convergence",
        source: "Shapiro et al. 2011, section 2.3: a merge must be commutative",
    }
    TieKeepsOwnValue = "tie-keeps-own-value" {
        about: "if two writes have the same timestamp, each node keeps the one that it has",
        caught_by: "strong-convergence",
        source: "Lamport 1978: ties between timestamps need a fixed order",
    }
    SetsMergedByUnion = "sets-merged-by-union" {
        about: "a merge keeps all elements of a set, so removed elements stay",
        caught_by: "no-lost-update",
        source: "DeCandia et al. 2007, section 4.4: deleted items return to the shopping cart",
    }
    FirstValueKept = "first-value-kept" {
        about: "a register acknowledges every write, but keeps the value that it has",
        caught_by: "latest-write-wins",
        source: "Shapiro et al. 2011, section 3.2: an assignment replaces the values that it has seen",
    }
    ReadReturnsOnePart = "read-returns-one-part" {
        about: "a read returns one node's share of a counter, or one element of a set",
        caught_by: "reads-match-state",
        source: "Shapiro et al. 2011, sections 3.1 and 3.3: a query combines all entries",
    }
}

//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    SessionsStayBehind = "sessions-stay-behind" {
        about: "a shard moves without its sessions, so a repeated request is executed again",
        caught_by: "exact-hand-off",
        source: "Michael et al. 2019 (DSLabs), lab 4",
    }
    OwnerCheckedAtProposal = "owner-checked-at-proposal" {
        about: "a group checks that it owns a key when it proposes an operation, but not when it applies it",
        caught_by: "nothing-after-freeze",
        source: "MIT 6.5840, lab on a sharded key/value service",
    }
    NewLeaderReclaims = "new-leader-reclaims" {
        about: "a new leader serves every shard whose data it finds, including those that its group has frozen",
        caught_by: "one-serving-owner",
        source: "ArangoDB pull request 12476",
    }
    DeletedWhenSent = "deleted-when-sent" {
        about: "a group deletes a shard as soon as it has sent it",
        caught_by: "deleted-after-install",
        source: "ScalienDB issue 103",
    }
    CopiedBeforeFreeze = "copied-before-freeze" {
        about: "a leader sends a shard before its group has stopped serving it",
        caught_by: "exact-hand-off",
        source: "CouchDB documentation, Moving a shard",
    }
    BalanceUsesHashOrder = "balance-uses-hash-order" {
        about: "balancing visits the groups in the order of a hash table, which differs between replicas",
        caught_by: "deterministic-groups",
        source: "MIT 6.5840, lab on a sharded key/value service",
    }
    BalanceStartsAfresh = "balance-starts-afresh" {
        about: "balancing ignores the current owners, so too many shards move",
        caught_by: "minimal-moves",
        source: "MIT 6.5840, lab on a sharded key/value service",
    }
    ConfigurationsSkipped = "configurations-skipped" {
        about: "a group that is behind jumps to the latest configuration",
        caught_by: "configurations-in-order",
        source: "MIT 6.5840, lab on a sharded key/value service",
    }
    OldInstallAccepted = "old-install-accepted" {
        about: "a group that waits for a shard accepts a late copy from an earlier move",
        caught_by: "exact-hand-off",
        source: "MIT 6.5840, lab on a sharded key/value service",
    }
    RestartForgetsMove = "restart-forgets-move" {
        about: "a snapshot omits the shards that the group has given away, so a restart forgets their moves",
        caught_by: "stalls",
        source: "MIT 6.5840, lab on a sharded key/value service",
    }
    TransactionSpansMove = "transaction-spans-move" {
        about: "a group prepares a transaction that began in another configuration",
        caught_by: "one-configuration",
        source: "Michael et al. 2019 (DSLabs), lab 4",
    }
    LeaveKeepsLeaver = "leave-keeps-leaver" {
        about: "`leave` keeps the group that leaves, and removes all others",
        caught_by: "requested-change",
        source: "MIT 6.5840, lab on a sharded key/value service",
    }
    SplitDropsSessions = "split-drops-sessions" {
        about: "the upper half of a split range starts without sessions, so a repeated request is executed again",
        caught_by: "exact-hand-off",
        source: "Michael et al. 2019 (DSLabs), lab 4",
    }
}

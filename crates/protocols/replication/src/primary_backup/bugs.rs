//! Planted bugs: mistakes that implementers have made or could make. Each changes one line of the protocol.

use crate::views::Mistake;
use splitbrain_core::node::planted_bugs;

planted_bugs! {
    AnsweredTooEarly = "answered-too-early" {
        about: "the primary answers before its backups have the entry, although replication is synchronous",
        caught_by: "replies-match-model",
        source: "Budhiraja et al. 1993, section 2: the primary answers after its backups have the update",
    }
    ReadsUnconfirmed = "reads-unconfirmed" {
        about: "the primary answers reads alone, although there may be a new primary",
        caught_by: "replies-match-model",
        source: "van Renesse & Schneider 2004, section 4 (queries in primary/backup); tests of dslabs, lab 2",
    }
    OldViewAccepted = "old-view-accepted" {
        about: "a backup accepts entries from the primary of an earlier view, as without fencing",
        caught_by: "log-terms-monotone",
        source: "KIP-101, motivation; Kleppmann 2016, How to Do Distributed Locking (fencing)",
    }
    UncleanElection = "unclean-election" {
        about: "if no server in sync is alive, the view service promotes another one",
        caught_by: "leader-completeness",
        source: "Apache Kafka, unclean.leader.election.enable; Kingsbury 2013, Jepsen: Kafka",
    }
    ViewWithoutQuorum = "view-without-quorum" {
        about: "a view server announces a new view before the others have agreed",
        caught_by: "election-safety",
        source: "elastic/elasticsearch issue 2488 (split brain through intersecting partitions)",
    }
    AddedTooEarly = "added-too-early" {
        about: "the primary proposes a server for the in-sync set before it has caught up",
        caught_by: "leader-completeness",
        source: "tests of dslabs, lab 2: an uninitialized server must not become the primary",
    }
    OldCommitTrusted = "old-commit-trusted" {
        about: "a new primary adds a server that has everything up to its commit index, which is out of date",
        caught_by: "leader-completeness",
        source: "KAFKA-7128: lagging high watermark can lead to committed data loss after ISR expansion",
    }
    BackupDropped = "backup-dropped" {
        about: "the primary ignores a silent backup without asking the view service",
        caught_by: "committed-is-durable",
        source: "Lin et al. 2008 (PacificA), section 2.3: the primary asks the configuration manager first",
    }
    SessionsNotTransferred = "sessions-not-transferred" {
        about: "the transferred state has no session table, so requests may be executed twice",
        caught_by: "equal-state",
        source: "tests of dslabs, lab 2: at most once with backups",
    }
    OldTransferAccepted = "old-transfer-accepted" {
        about: "a backup installs a transferred state that is older than its own log",
        caught_by: "committed-never-truncated",
        source: "Ongaro & Ousterhout 2014, figure 13, without section 7's rule for old snapshots",
    }
    AppendNotSynced = "append-not-synced" {
        about: "a backup acknowledges entries before they are on its disk",
        caught_by: "durable-before-send",
        source: "Alagappan et al. 2018, Fault-Tolerance, Fast and Slow (memory-durable protocols)",
    }
    TruncatedToCommit = "truncated-to-commit" {
        about: "a restarted backup deletes everything that it does not know to be committed",
        caught_by: "committed-never-truncated",
        source: "KIP-101, scenario 1 (truncation to the high watermark)",
    }
    TermNotCompared = "term-not-compared" {
        about: "a backup truncates its log where the primary says, although the primary has named an earlier term",
        caught_by: "log-matching",
        source: "KIP-279, fix log divergence between leader and follower after fast leader fail over",
    }
    RestartKeepsView = "restart-keeps-view" {
        about: "a restarted primary continues in its view, and has forgotten which servers it had proposed",
        caught_by: "state-machine-safety",
        source: "KIP-497, section on the maximal in-sync set",
    }
}

/// Returns the planted bug that makes a mistake in the shared part.
pub(super) fn of(mistake: Mistake) -> Option<Bug> {
    Some(match mistake {
        Mistake::AnsweredTooEarly => Bug::AnsweredTooEarly,
        Mistake::ReadsUnconfirmed => Bug::ReadsUnconfirmed,
        Mistake::OldViewAccepted => Bug::OldViewAccepted,
        Mistake::UncleanElection => Bug::UncleanElection,
        Mistake::ViewWithoutQuorum => Bug::ViewWithoutQuorum,
        Mistake::AddedTooEarly => Bug::AddedTooEarly,
        Mistake::OldCommitTrusted => Bug::OldCommitTrusted,
        Mistake::BackupDropped => Bug::BackupDropped,
        Mistake::SessionsNotTransferred => Bug::SessionsNotTransferred,
        Mistake::OldTransferAccepted => Bug::OldTransferAccepted,
        Mistake::AppendNotSynced => Bug::AppendNotSynced,
        Mistake::TruncatedToCommit => Bug::TruncatedToCommit,
        Mistake::TermNotCompared => Bug::TermNotCompared,
        Mistake::RestartKeepsView => Bug::RestartKeepsView,
        Mistake::CommittedByAnyone | Mistake::CommitNotAsked | Mistake::OldAnswerCounted => return None,
    })
}

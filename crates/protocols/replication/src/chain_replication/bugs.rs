//! Planted bugs: mistakes that implementers have made or could make. Each changes one line of the protocol.

use crate::views::Mistake;
use splitbrain_core::node::planted_bugs;

planted_bugs! {
    CommittedBeforeTail = "committed-before-tail" {
        about: "a server in the chain commits an update when its successor has it, and not when the tail has it",
        caught_by: "committed-is-durable",
        source: "van Renesse & Schneider 2004, section 3 (the tail replies)",
    }
    LatestVersionIgnored = "latest-version-ignored" {
        about: "a server asks the tail for the latest version of a key, but ignores the answer and returns its own",
        caught_by: "replies-match-model",
        source: "Terrace & Freedman 2009 (CRAQ), section 2.3 (version queries)",
    }
    OldAnswerCounted = "old-answer-counted" {
        about: "a restarted server counts confirmations that it had asked for before the restart",
        caught_by: "replies-match-model",
        source: "etcd-io/etcd issue 20418 (an old heartbeat answer confirms a new read)",
    }
    TailAddedTooEarly = "tail-added-too-early" {
        about: "the tail proposes a new tail before this has all updates",
        caught_by: "leader-completeness",
        source: "van Renesse & Schneider 2004, section 3 (extending a chain)",
    }
    RestartKeepsView = "restart-keeps-view" {
        about: "a restarted head or tail continues in its view, and has forgotten which servers it had proposed",
        caught_by: "state-machine-safety",
        source: "van Renesse & Schneider 2004, section 3 (extending a chain); compare KIP-497",
    }
    AppendNotSynced = "append-not-synced" {
        about: "a server acknowledges updates before they are on its disk",
        caught_by: "durable-before-send",
        source: "Alagappan et al. 2018, Fault-Tolerance, Fast and Slow (memory-durable protocols)",
    }
}

/// Returns the planted bug that makes a mistake in the shared part.
pub(super) fn of(mistake: Mistake) -> Option<Bug> {
    Some(match mistake {
        Mistake::CommittedByAnyone => Bug::CommittedBeforeTail,
        Mistake::CommitNotAsked => Bug::LatestVersionIgnored,
        Mistake::OldAnswerCounted => Bug::OldAnswerCounted,
        Mistake::AddedTooEarly => Bug::TailAddedTooEarly,
        Mistake::RestartKeepsView => Bug::RestartKeepsView,
        Mistake::AppendNotSynced => Bug::AppendNotSynced,
        Mistake::AnsweredTooEarly
        | Mistake::ReadsUnconfirmed
        | Mistake::UncleanElection
        | Mistake::ViewWithoutQuorum
        | Mistake::OldCommitTrusted
        | Mistake::BackupDropped
        | Mistake::SessionsNotTransferred
        | Mistake::OldTransferAccepted
        | Mistake::TruncatedToCommit
        | Mistake::TermNotCompared
        | Mistake::OldViewAccepted => return None,
    })
}

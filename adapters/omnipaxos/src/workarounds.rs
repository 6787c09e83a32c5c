//! Two bugs and a limitation of OmniPaxos 0.2.4, and how this crate avoids them. Each has a file in `scenarios/`.
//!
//! **Bug: a delta snapshot loses decided entries** (`delta-snapshot.json`). The guide to compaction says that snapshots
//! discard no data. A leader can send a follower only the changes since the follower's last decided entry. The follower
//! must merge them into its own snapshot up to that entry. But `InternalStorage::sync_log` raises the decided index
//! first, and so asks the storage for entries that it does not have. `Storage::get_entries` returns nothing then, as
//! its documentation demands. With the workaround, the storage returns the entries that are decided.
//!
//! **Bug: a stop sign counts twice** (`stop-sign.json`). The accepted index of a node includes the stop sign. If a
//! follower already has the stop sign, `SequencePaxos::send_accsync` starts the changes after it and sends it again.
//! The follower then acknowledges one entry too many. The leader's `get_decided_idx` can return an index that no log
//! contains. With the workaround, the changes start at the end of the log.
//!
//! **Limitation: an abandoned ballot leaves a node behind** (`abandoned-ballot.json`). A candidate promises its own
//! ballot first. If it crashes then, the others can continue with a lower ballot. Their leader ignores the restarted
//! node, which learns no entry until the next election. The majority makes progress, and the library promises no more.
//! With the workaround, a node that has waited for ten rounds of heartbeats tries to lead with a higher ballot.

use crate::disk::Request;
use crate::storage::Store;
use omnipaxos::OmniPaxos;
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::messages::sequence_paxos::PaxosMsg;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One switch per workaround, so that a scenario can show a single problem of the library.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Workarounds {
    /// The storage returns only decided entries when the library builds a snapshot.
    pub delta_snapshot: bool,
    /// The node corrects messages that count the stop sign twice.
    pub stop_sign: bool,
    /// The node tries to lead if the leader of its promised ballot does not answer.
    pub abandoned_ballot: bool,
}

impl Default for Workarounds {
    fn default() -> Self {
        Workarounds { delta_snapshot: true, stop_sign: true, abandoned_ballot: true }
    }
}

/// Returns the end of a range of entries that the library asks for.
pub(crate) fn end_of_range(to: u64, decided: u64) -> u64 {
    to.min(decided)
}

/// Corrects the start of the changes in a message to a node whose log ends at `last`, without the stop sign.
pub(crate) fn correct_start(message: &mut Message<Request>, last: u64) {
    let Message::SequencePaxos(message) = message else { return };
    let sync = match &mut message.msg {
        PaxosMsg::AcceptSync(accept) => Some(&mut accept.log_sync),
        PaxosMsg::Promise(promise) => promise.log_sync.as_mut(),
        _ => None,
    };
    if let Some(sync) = sync.filter(|sync| sync.stopsign.is_some() && sync.decided_snapshot.is_none()) {
        sync.sync_idx = sync.sync_idx.min(last as usize);
    }
}

/// Notices that a node waits in vain for the leader of the ballot that it has promised.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Waiting {
    promise: Ballot,
    ticks: u64,
}

impl Waiting {
    /// Counts a tick. Returns whether the node has waited for `limit` ticks.
    pub fn is_too_long(&mut self, library: &OmniPaxos<Request, Store>, limit: u64) -> bool {
        let promise = library.get_promise();
        let is_waiting = matches!(library.get_current_leader(), Some((_, false))) && promise == self.promise;
        *self = Waiting { promise, ticks: if is_waiting { self.ticks + 1 } else { 0 } };
        self.ticks >= limit
    }
}

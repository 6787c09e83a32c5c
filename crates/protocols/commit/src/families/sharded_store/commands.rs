//! What groups are asked to do, and the stages of a transaction between groups.

use super::{Group, Shard};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Digest, RequestId, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use splitbrain_families::atomic_commit::{Decision, Op, Step, Txn, Value};
use splitbrain_families::replicated_log::Command;
use std::fmt;

/// A request to the configuration service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Edit {
    /// Adds a group, and balances.
    Join(Group),
    /// Removes a group, and balances.
    Leave(Group),
    /// Gives a shard to a group.
    Move(Shard, Group),
    /// Divides a range, so that this shard exists.
    Split(Shard),
    /// Gives all groups the same number of shards.
    Balance,
}

/// A command in the log of a group, without the data that it carries.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[non_exhaustive]
pub enum GroupCommand {
    /// Changes the configuration.
    Edit(Edit),
    /// Adopts the configuration with this number.
    Configure(u32),
    /// Installs a shard from another group.
    Install(Shard, Group),
    /// Notes that the new owner has installed a shard.
    Installed(Shard),
    /// Deletes the shards that their new owners have installed.
    Collect,
    /// Executes a request, or begins a transaction for it.
    Execute(RequestId, Op),
    /// Prepares a part of a transaction.
    Prepare(Txn, Vec<Step>),
    /// Counts the vote of a group.
    Vote(Txn, Group, Decision),
    /// Carries out a decision.
    Finish(Txn, Decision),
    /// Notes that a group has carried out a decision.
    Finished(Txn, Group),
    /// Replaces the state with a snapshot.
    Restore,
}

/// The name by which an entry of a log refers to its command, printed as `#1f3a5c`.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct CommandId(pub RequestId);

impl CommandId {
    /// Returns the content of the entry for the checks of the log, which only compare it.
    pub fn in_entry(self) -> Command {
        Command::Opaque(Digest::fingerprint(&self.0))
    }
}

impl fmt::Display for CommandId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.in_entry(), f)
    }
}

/// What a group has done in a transaction between groups.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Stage {
    /// The coordinator has begun the transaction for this request.
    Began(RequestId, Op),
    /// A participant has locked the keys of these steps, has read these values, and votes for a commit.
    Prepared(Vec<Step>, Vec<Value>),
    /// A participant votes against a commit.
    Refused,
    /// The coordinator has decided.
    Decided(Decision),
    /// A participant has carried out the decision and released its locks.
    Finished(Decision),
    /// The coordinator has forgotten the transaction.
    Forgotten,
}

debug_is_display!(CommandId);
serialised_as_text!(CommandId);
field_values! {
    Edit: [];
    GroupCommand: [];
    CommandId: [];
    Stage: [];
}

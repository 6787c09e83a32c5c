//! What each model requires of a commit order.

use crate::transactions::Model;

/// The reads that see exactly the transactions that have committed by some moment.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Snapshot {
    None,
    /// Each read has its own snapshot, which is no older than that of the read before it.
    PerRead,
    /// All reads of a transaction share a snapshot.
    PerTransaction,
    /// The same, and it contains every earlier transaction that writes one of the same keys.
    WithoutConflicts,
    /// A transaction reads the keys that it writes at the moment of its commit.
    WrittenKeysAtCommit,
    /// A transaction that writes anything reads all keys at that moment.
    UpdatesAtCommit,
    /// Every transaction does.
    AtCommit,
}

/// The dependencies that make a transaction visible, as a set of bits.
pub(super) mod sees {
    /// A transaction sees those that it reads from,
    pub const READ: u8 = 1;
    /// those that it overwrites,
    pub const OVERWRITTEN: u8 = 2;
    /// the earlier ones of its session,
    pub const SESSION: u8 = 4;
    /// and the updates that have read a version that it overwrites.
    pub const UPDATES: u8 = 8;
    /// It also sees everything that these see.
    pub const TRANSITIVELY: u8 = 16;
    /// It sees each of them only from the step on that depends on it.
    pub const FROM_THEN_ON: u8 = 32;
}

pub(super) fn axioms(model: Model) -> (Snapshot, u8) {
    use sees::{FROM_THEN_ON, OVERWRITTEN, READ, SESSION, TRANSITIVELY, UPDATES};
    match model {
        Model::ReadUncommitted
        | Model::StrongSessionReadUncommitted
        | Model::StrongReadUncommitted
        | Model::CutIsolation
        | Model::ReadCommitted
        | Model::StrongSessionReadCommitted
        | Model::StrongReadCommitted => (Snapshot::None, 0),
        Model::CursorStability => (Snapshot::WrittenKeysAtCommit, 0),
        Model::MonotonicAtomicView => (Snapshot::None, READ | FROM_THEN_ON),
        Model::MonotonicView => (Snapshot::None, READ | OVERWRITTEN | TRANSITIVELY | FROM_THEN_ON),
        Model::MonotonicSnapshotRead => (Snapshot::PerRead, 0),
        Model::ReadAtomic => (Snapshot::None, READ),
        Model::StrongSessionReadAtomic => (Snapshot::None, READ | SESSION),
        Model::UpdateAtomic => (Snapshot::WrittenKeysAtCommit, READ | OVERWRITTEN),
        Model::CausalCerone => (Snapshot::None, READ | TRANSITIVELY),
        Model::Causal => (Snapshot::None, READ | SESSION | TRANSITIVELY),
        Model::ParallelSnapshotIsolation => (Snapshot::WrittenKeysAtCommit, READ | OVERWRITTEN | TRANSITIVELY),
        Model::UpdateSerializable => (Snapshot::UpdatesAtCommit, READ | OVERWRITTEN | UPDATES | TRANSITIVELY),
        Model::Prefix | Model::StrongSessionPrefix => (Snapshot::PerTransaction, 0),
        Model::SnapshotIsolation | Model::StrongSessionSnapshotIsolation | Model::StrongSnapshotIsolation => {
            (Snapshot::WithoutConflicts, 0)
        }
        Model::RepeatableRead | Model::Serializable | Model::StrongSessionSerializable | Model::StrictSerializable => {
            (Snapshot::AtCommit, 0)
        }
    }
}

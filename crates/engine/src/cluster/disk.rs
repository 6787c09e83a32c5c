//! A disk as faults and schedules see it. `typed/disk.rs` contains its records.

/// The records lost in a crash.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct Loss {
    /// The number of records that were not synced.
    pub unsynced: u64,
    /// Whether one of them was partly written.
    pub torn: bool,
    /// The number of records that the disk had falsely reported as durable.
    pub claimed: u64,
}

/// The disk of a node of any protocol.
pub(crate) trait AnyDisk {
    /// Keeps a list of all records from now on.
    fn keep_persisted_log(&mut self);
    /// Sets whether the disk reports syncs as complete without performing them.
    fn set_lying(&mut self, lies: bool);
    fn set_full(&mut self, is_full: bool);
    /// Corrupts a record, numbered from 1. If several records are corrupted, a start finds the first one.
    fn corrupt_record(&mut self, record: u64);
    /// Returns whether the disk has a corrupted record that no start has found yet.
    fn is_corrupted(&self) -> bool;
    /// Returns the number of records that would survive a crash now.
    fn records(&self) -> u64;
    /// Returns the number of records and effects that wait for a sync.
    fn waiting(&self) -> usize;
    /// Returns whether new messages must wait for a sync.
    fn holds_effects(&self) -> bool;
    /// Returns the last record that the running sync covers, or `None` if no sync is running.
    fn syncing(&self) -> Option<u64>;
}

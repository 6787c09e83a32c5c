//! The first ten workloads of histories.

use splitbrain_consistency::history::{BadLine, History};
use splitbrain_consistency::workloads::{self as inner, Options, Report};

/// A workload with a checker of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Workload {
    /// Transfers between accounts, and reads of all balances.
    Bank,
    /// A set whose final reads must contain every acknowledged element.
    Set,
    /// A set that must also keep every element that a read has returned.
    SetFull,
    /// A counter whose reads must include every earlier addition.
    Counter,
    /// A counter of which only final reads must include every earlier addition.
    EventualCounter,
    /// A queue that must deliver every element, in any order.
    TotalQueue,
    /// A generator of IDs.
    UniqueIds,
    /// Append-only logs with offsets.
    Kafka,
    /// Numbers that only grow.
    Monotonic,
    /// Replicas that return only written values, and agree in the end.
    Convergent,
}

impl Workload {
    /// All workloads with their names on the command line, in the order in which they are detected.
    pub const ALL: &'static [(&'static str, Workload)] = &[
        ("bank", Workload::Bank),
        ("counter", Workload::Counter),
        ("eventual-counter", Workload::EventualCounter),
        ("set", Workload::Set),
        ("set-full", Workload::SetFull),
        ("total-queue", Workload::TotalQueue),
        ("unique-ids", Workload::UniqueIds),
        ("kafka", Workload::Kafka),
        ("monotonic", Workload::Monotonic),
        ("convergent", Workload::Convergent),
    ];

    /// Returns the name on the command line.
    pub fn word(self) -> &'static str {
        self.to_inner().word()
    }

    /// Returns the names of the operations.
    pub fn operations(self) -> &'static [&'static str] {
        self.to_inner().operations()
    }

    /// Checks a history. Operations with different keys belong to independent objects.
    ///
    /// # Errors
    /// Returns the first operation that the workload does not have, or whose value has the wrong form.
    pub fn check(self, history: &History, options: Options) -> Result<Report, BadLine> {
        self.to_inner().check(history, options)
    }

    /// Returns the workload that the operations and their results suggest. Registers and plain queues have none.
    pub fn of(history: &History) -> Option<Workload> {
        let found = inner::Workload::of(history)?;
        Workload::ALL.iter().map(|(_, workload)| *workload).find(|workload| workload.to_inner() == found)
    }

    pub(super) fn to_inner(self) -> inner::Workload {
        match self {
            Workload::Bank => inner::Workload::Bank,
            Workload::Set => inner::Workload::Set,
            Workload::SetFull => inner::Workload::SetFull,
            Workload::Counter => inner::Workload::Counter,
            Workload::EventualCounter => inner::Workload::EventualCounter,
            Workload::TotalQueue => inner::Workload::TotalQueue,
            Workload::UniqueIds => inner::Workload::UniqueIds,
            Workload::Kafka => inner::Workload::Kafka,
            Workload::Monotonic => inner::Workload::Monotonic,
            Workload::Convergent => inner::Workload::Convergent,
        }
    }
}

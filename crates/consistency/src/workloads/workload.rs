//! The list of workloads, and the detection of a history's workload.

use super::report::Report;
use super::{bank, convergent, counter, kafka, lease, monotonic, queue, set, unique_ids, watch};
use crate::history::{BadLine, History, Operation, Value};
use splitbrain_core::compact::Lookup;

/// The name of a read after the system has had time to converge.
pub const FINAL_READ: &str = "final-read";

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
    /// Locks that expire, with fencing tokens.
    Lease,
    /// Streams of the changes of keys.
    Watch,
}

/// Settings of the checkers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// The initial value of a counter, or the total of all accounts. Defaults: 0, and the most frequent total.
    pub initial: Option<i64>,
    /// Whether accounts may be overdrawn.
    pub negative_balances: bool,
    /// Whether a stale read of a set is an anomaly.
    pub linearizable: bool,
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
        ("lease", Workload::Lease),
        ("watch", Workload::Watch),
    ];

    /// Returns the name on the command line.
    pub fn word(self) -> &'static str {
        Workload::ALL.iter().find(|(_, workload)| *workload == self).map_or("", |(word, _)| word)
    }

    /// Returns the names of the operations.
    pub fn operations(self) -> &'static [&'static str] {
        match self {
            Workload::Bank => &["transfer", "read", FINAL_READ],
            Workload::Set | Workload::SetFull => &["add", "broadcast", "read", FINAL_READ],
            Workload::Counter | Workload::EventualCounter => &["add", "inc", "read", FINAL_READ],
            Workload::TotalQueue => &["enqueue", "dequeue", "drain"],
            Workload::UniqueIds => &["generate"],
            Workload::Kafka => kafka::OPERATIONS,
            Workload::Convergent => convergent::OPERATIONS,
            Workload::Monotonic => &["inc", "read", FINAL_READ],
            Workload::Lease => &["renew", "acquire", "release"],
            Workload::Watch => &["watch", "change", FINAL_READ],
        }
    }

    /// Returns the workload that the operations and their results suggest. Registers and plain queues have none.
    pub fn of(history: &History) -> Option<Workload> {
        let all = || history.operations.iter();
        let has = |f: &str| all().any(|operation| operation.f == f);
        let reads = |form: fn(&Value) -> bool| all().filter(|one| is_read(one)).filter_map(Operation::result).any(form);
        // Tests of sets add each element once, and tests of counters often add only 1.
        let adds_ones = || all().nth(1).is_some() && all().all(|one| one.asked.int() == Some(1));
        // In the monotonic workload, an increment returns the new value instead of its request.
        let repeats = |one: &Operation| is_read(one) || one.result().is_none_or(|result| *result == one.asked);
        let adds = || has("add") || (has("inc") && all().all(repeats));
        let counts = || adds() && (reads(|value| value.int().is_some()) || adds_ones());
        let is_typical = |workload| match workload {
            Workload::Bank => has("transfer") || reads(|value| value.pairs().is_some()),
            Workload::Counter => counts() && !has(FINAL_READ),
            Workload::EventualCounter => counts(),
            Workload::Set => has("broadcast") || (has("add") && all().filter(|one| one.f == "read").count() < 2),
            Workload::SetFull => has("add"),
            Workload::TotalQueue => has("drain"),
            Workload::UniqueIds => true,
            Workload::Kafka => all().any(kafka::sends_or_polls),
            Workload::Monotonic => has("inc"),
            Workload::Convergent => has(FINAL_READ) && has("put"),
            // Without a renewal, the operations are those of a plain lock.
            Workload::Lease => has("renew"),
            Workload::Watch => has("watch"),
        };
        let mut workloads = Workload::ALL.iter().map(|(_, workload)| *workload);
        workloads
            .find(|workload| all().all(|one| workload.operations().contains(&one.f.as_str())) && is_typical(*workload))
    }

    /// Checks a history.
    ///
    /// # Errors
    /// Returns the first operation that the workload does not have, or whose value has the wrong form.
    pub fn check(self, history: &History, options: Options) -> Result<Report, BadLine> {
        let allowed = self.operations();
        if let Some(other) = history.operations.iter().find(|one| !allowed.contains(&one.f.as_str())) {
            let message =
                format!("{} has no operation `{}`: expected one of {}", self.word(), other.f, allowed.join(", "));
            return Err(BadLine { line: other.line, message });
        }

        let mut report = Report::default();
        for (_, operations) in self.by_object(history).sorted() {
            match self {
                Workload::Bank => bank::check(operations, options, &mut report)?,
                Workload::Set | Workload::SetFull => {
                    set::check(operations, self == Workload::SetFull, options, &mut report)?;
                }
                Workload::Counter | Workload::EventualCounter => {
                    counter::check(operations, self == Workload::EventualCounter, options, &mut report)?;
                }
                Workload::TotalQueue => queue::check(operations, &mut report)?,
                Workload::UniqueIds => unique_ids::check(operations, &mut report),
                Workload::Kafka => kafka::check(operations, &mut report)?,
                Workload::Convergent => convergent::check(operations, history, &mut report)?,
                Workload::Monotonic => monotonic::check(operations, &mut report)?,
                Workload::Lease => lease::check(operations, &mut report)?,
                Workload::Watch => watch::check(operations, &mut report)?,
            }
        }
        report.visible_after.sort_unstable();
        Ok(report)
    }

    /// Groups the operations, with their indexes, by the independent objects that they use.
    fn by_object(self, history: &History) -> Lookup<Option<&Value>, Vec<(usize, &Operation)>> {
        let mut objects: Lookup<_, Vec<_>> = Lookup::new();
        for (index, operation) in history.operations.iter().enumerate() {
            // All keys of a watched store share one sequence of revisions.
            let object = if self == Workload::Watch { None } else { operation.key.as_ref() };
            objects.entry(object).or_default().push((index, operation));
        }
        objects
    }
}

pub(super) fn is_read(operation: &Operation) -> bool {
    operation.f == "read" || operation.f == FINAL_READ
}

//! The requests that a coordinator has received from clients, with their transactions.

use splitbrain_core::node::{ClientId, RequestId, SortedMap};
use splitbrain_families::atomic_commit::{Op, Site, Step, Txn, Value};
/// The requests for which transactions are running. They are lost in a crash, and clients then repeat them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct TransactionRequests {
    running: SortedMap<RequestId, Txn>,
    /// The latest request of each client, with the first transaction for it.
    first: SortedMap<ClientId, (u32, Txn)>,
}

impl TransactionRequests {
    /// Returns the transaction that is running for a request.
    pub fn running(&self, request: RequestId) -> Option<Txn> {
        self.running.get(&request).copied()
    }

    /// Records that a transaction begins for a request. Returns the id that determines its age, which is that of the
    /// first transaction for the same request. A transaction that aborts again and again therefore becomes the oldest
    /// at some point.
    pub fn begin(&mut self, request: RequestId, txn: Txn) -> Txn {
        self.running.insert(request, txn);
        let first = self.first.entry(request.client).or_insert((request.sequence, txn));
        if first.0 < request.sequence {
            *first = (request.sequence, txn);
        }
        if first.0 == request.sequence { first.1 } else { txn }
    }

    /// Records that the transaction for a request has ended.
    pub fn end(&mut self, request: RequestId) {
        self.running.remove(&request);
    }
}

/// Combines what the sites have read into the results of the transaction, in the order of its steps.
///
/// Values that no site has reported are omitted. This can happen after a disk has lost the epoch of a coordinator:
/// votes may then belong to another transaction with the same id.
pub fn gather(op: &Op, sites: u32, read: &SortedMap<Site, Vec<Value>>) -> Vec<Value> {
    gather_from(op.steps.iter().map(|step| (*step, step.key().site(sites))), read)
}

/// Combines what participants of any kind have read into the results of a transaction. Each step comes with the
/// participant that has executed it.
pub(crate) fn gather_from<P: Ord + Copy>(
    steps: impl Iterator<Item = (Step, P)>,
    read: &SortedMap<P, Vec<Value>>,
) -> Vec<Value> {
    if read.values().all(Vec::is_empty) {
        return Vec::new();
    }
    let mut left: SortedMap<P, _> = read.iter().map(|(participant, values)| (*participant, values.iter())).collect();
    let reading = steps.filter(|(step, _)| step.only_reads());
    reading.filter_map(|(_, participant)| left.get_mut(&participant)?.next().cloned()).collect()
}

/// Lists groups of transactions in the view of a node, such as `collects votes on t1.3; in doubt about t1.1, t1.2`.
/// Empty groups are left out.
pub fn listed<'a>(groups: impl IntoIterator<Item = (&'a str, &'a Vec<Txn>)>) -> String {
    const SHOWN: usize = 3;
    let words = |(what, txns): (&str, &Vec<Txn>)| {
        let shown: Vec<String> = txns.iter().take(SHOWN).map(Txn::to_string).collect();
        let more = if txns.len() > SHOWN { ", …" } else { "" };
        (!txns.is_empty()).then(|| format!("{what} {}{more}", shown.join(", ")))
    };
    let words: Vec<String> = groups.into_iter().filter_map(words).collect();
    words.join("; ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::spec::family::FamilySpec;
    use splitbrain_families::atomic_commit::AtomicCommit;

    #[test]
    fn who_asks_again_is_as_old_as_before() {
        let request = |sequence| RequestId { client: ClientId::new(0), sequence };
        let txn = |number| Txn { epoch: 1, number };
        let mut intake = TransactionRequests::default();
        assert_eq!(intake.begin(request(1), txn(1)), txn(1));
        intake.end(request(1));
        assert_eq!(intake.running(request(1)), None);
        assert_eq!(intake.begin(request(1), txn(5)), txn(1));
        assert_eq!(intake.begin(request(2), txn(6)), txn(6));
        assert_eq!(intake.begin(request(1), txn(7)), txn(7), "it was given up, and comes late");
        assert_eq!((intake.running(request(1)), intake.running(request(2))), (Some(txn(7)), Some(txn(6))));
    }

    #[test]
    fn reads_that_nobody_reported_are_left_out() {
        let op = AtomicCommit::parse_op("read a1; read a2; read a3").unwrap();
        let read = SortedMap::from([(op.steps[1].key().site(2), vec![Value::Number(7)])]);
        assert_eq!(gather(&op, 2, &read), [Value::Number(7)]);
    }

    #[test]
    fn reads_are_put_in_the_order_of_the_steps() {
        let op = AtomicCommit::parse_op("read a3; append k1 1; read a2; read a1; read a4").unwrap();
        let read = SortedMap::from([
            (Site(0), vec![Value::Number(3), Value::Number(1)]),
            (Site(1), vec![Value::Number(2), Value::Number(4)]),
        ]);
        assert_eq!(gather(&op, 2, &read), [3, 2, 1, 4].map(Value::Number));
    }
}

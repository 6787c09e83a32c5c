//! The input of the search: the transactions that can have taken effect, and the possible sources of each read.

use crate::transactions::history::{Ending, Shape};
use crate::transactions::index::{self, Index, NONE};
use crate::transactions::orders::{Doubt, Order};
use splitbrain_core::compact::Lookup;
use std::collections::BTreeMap;
use std::rc::Rc;

/// The source of a key's initial value.
pub(super) const INITIAL: u32 = NONE;

#[derive(Clone)]
pub(super) struct Read {
    pub key: u32,
    /// The position among the steps of its transaction.
    pub place: u32,
    /// Whether it is the first read of the key, and agrees with the transaction's own writes.
    pub external: bool,
    /// The transactions that have written what it returned, ascending. Its own transaction can be among them.
    pub writers: Rc<[u32]>,
}

#[derive(Clone)]
pub(super) struct Transaction {
    /// The index in the history.
    pub id: u32,
    pub process: u64,
    pub begin: u32,
    pub end: Option<u32>,
    pub reads: Vec<Read>,
    /// The keys that it writes, ascending, each with the position of the first write.
    pub writes: Vec<(u32, u32)>,
    /// A key that it has read twice with different results, although it has not written it in between.
    pub unrepeatable: Option<u32>,
}

impl Transaction {
    pub fn writes_to(&self, key: u32) -> bool {
        self.writes.binary_search_by_key(&key, |(written, _)| *written).is_ok()
    }
}

/// The writers of a key whose order is known, and others that come after all of them.
pub(super) struct Chain {
    pub key: u32,
    pub ordered: Vec<u32>,
    pub later: Vec<u32>,
}

pub(in crate::transactions) struct Problem {
    pub(super) transactions: Vec<Transaction>,
    pub(super) chains: Vec<Chain>,
    /// Whether it contains all reads. If not, it can show a violation, but prove nothing.
    pub is_exact: bool,
}

impl Problem {
    pub fn new(index: &Index, orders: &[Order]) -> Problem {
        let history = index.history;
        // A transaction of unknown outcome can always come last, so including one rules nothing out.
        let may_be_read = |id: u32| index.writes_by(id).iter().any(|write| index.ambiguous.contains_key(&write.key));
        let mut numbers = vec![NONE; history.len()];
        let mut transactions = Vec::new();
        for (one, id) in history.transactions.iter().zip(0..) {
            if index.committed[id as usize] || (one.ending == Ending::Unknown && may_be_read(id)) {
                let mut writes: Vec<_> = index.writes_by(id).iter().map(|write| (write.key, write.place)).collect();
                writes.sort_unstable();
                writes.dedup_by_key(|(key, _)| *key);
                numbers[id as usize] = transactions.len() as u32;
                let (process, begin, end, unrepeatable) =
                    (one.process, one.span.begin, one.span.end, history.unrepeatable(id));
                transactions.push(Transaction { id, process, begin, end, reads: Vec::new(), writes, unrepeatable });
            }
        }
        let mut problem = Problem { transactions, chains: Vec::new(), is_exact: true };
        for order in orders {
            problem.is_exact &= order.register || order.is_sound();
            if order.doubt != Some(Doubt::Broken) {
                problem.add_reads(index, order.key, &numbers);
                problem.add_chains(index, order, &numbers);
            }
        }
        problem.transactions.iter_mut().for_each(|one| one.reads.sort_by_key(|read| read.place));
        problem
    }

    fn add_reads(&mut self, index: &Index, key: u32, numbers: &[u32]) {
        let mut writers: BTreeMap<Option<u32>, Vec<u32>> = BTreeMap::new();
        for write in index.writes_to(key).iter().map(|write| &index.writes[*write as usize]) {
            let writer = Some(numbers[write.transaction as usize]).filter(|writer| write.last && *writer != NONE);
            writers.entry(Some(write.value)).or_default().extend(writer);
        }
        writers.entry(index.initial(key)).or_default().push(INITIAL);
        let writers: Lookup<_, Rc<[u32]>> = writers.into_iter().map(|(value, all)| (value, all.into())).collect();
        let reads = index.reads_of(key).iter().filter(|read| !read.mixed || !index.ambiguous.contains_key(&key));
        for read @ &index::Read { transaction, place, external, .. } in reads {
            let writers = writers.get(&index.of_others(read).last().copied()).cloned().unwrap_or_default();
            self.transactions[numbers[transaction as usize] as usize].reads.push(Read {
                key,
                place,
                external,
                writers,
            });
        }
    }

    fn add_chains(&mut self, index: &Index, order: &Order, numbers: &[u32]) {
        let (key, chains) = (order.key, &mut self.chains);
        let link = |(first, second): &(u32, u32)| renumbered(&[*first, *second], numbers);
        chains.extend(order.links.iter().map(|pair| Chain { key, ordered: link(pair), later: Vec::new() }));
        if index.shape(key) == Shape::List {
            let writers = index.writes_to(key).iter().map(|write| index.writes[*write as usize].transaction);
            let later: Vec<u32> =
                writers.filter(|id| !index.committed[*id as usize]).chain(order.tail.clone()).collect();
            chains.push(Chain { key, ordered: renumbered(&order.chain, numbers), later: renumbered(&later, numbers) });
        }
    }

    /// Returns the transactions that a read can have read from.
    pub(super) fn sources(&self, reader: u32, read: usize) -> impl Iterator<Item = u32> + Clone {
        let writers = self.transactions[reader as usize].reads[read].writers.iter().copied();
        writers.filter(move |writer| *writer != reader)
    }

    /// Returns the transactions near one, with the sources of their reads, in ascending order.
    pub(super) fn around(&self, centre: u32, distance: u32) -> Vec<u32> {
        let near = centre.saturating_sub(distance)..(centre + distance).min(self.transactions.len() as u32);
        let reads = near.clone().flat_map(|reader| &self.transactions[reader as usize].reads);
        let mut all: Vec<u32> = reads.flat_map(|read| read.writers.iter().copied()).chain(near).collect();
        all.sort_unstable();
        all.dedup();
        all.pop_if(|last| *last == INITIAL);
        all
    }

    /// Returns the problem with only these transactions, in ascending order. Reads that may come from others are left
    /// out, so every order of the whole problem is also one of the part.
    pub(super) fn part(&self, kept: &[u32]) -> Problem {
        let mut numbers = vec![NONE; self.transactions.len()];
        kept.iter().zip(0..).for_each(|(old, new)| numbers[*old as usize] = new);
        let source = |old: &u32| numbers.get(*old as usize).map_or(Some(INITIAL), |new| (*new != NONE).then_some(*new));
        let read =
            |read: &Read| Some(Read { writers: read.writers.iter().map(source).collect::<Option<_>>()?, ..*read });
        let transaction = |old: &u32| {
            let old = &self.transactions[*old as usize];
            Transaction { reads: old.reads.iter().filter_map(read).collect(), writes: old.writes.clone(), ..*old }
        };
        let chain = |Chain { key, ordered, later }: &Chain| Chain {
            key: *key,
            ordered: renumbered(ordered, &numbers),
            later: renumbered(later, &numbers),
        };
        let chains = self.chains.iter().map(chain).filter(|chain| !chain.ordered.is_empty()).collect();
        Problem { transactions: kept.iter().map(transaction).collect(), chains, is_exact: false }
    }
}

fn renumbered(transactions: &[u32], numbers: &[u32]) -> Vec<u32> {
    transactions.iter().filter_map(|old| numbers.get(*old as usize).copied()).filter(|new| *new != NONE).collect()
}

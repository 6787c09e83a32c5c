//! Checks recorded histories of transactions on accounts and rings.
//!
//! A read of a list shows all earlier appends, so lists need no search. The balance of an account does not show which
//! transfers led to it. This check therefore tries orders of the transactions, with the search for linearizability: a
//! history is strictly serializable if it is linearizable as a history of one object that holds all keys (Herlihy &
//! Wing 1990, section 3.3).

use crate::atomic_commit::audits::{Preserved, account, bank_total, one_cycle};
use crate::atomic_commit::model::execute;
use crate::atomic_commit::words::parse_op;
use crate::atomic_commit::{Element, Key, Op, Step, Value};
use splitbrain_consistency::history::{End, History, Operation, Value as Recorded};
use splitbrain_consistency::linearizable::model::{Object, Span, Traits};
use splitbrain_consistency::linearizable::search::{Found, Preference, Search};
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::history_check::Failure;
use std::collections::BTreeMap;

/// The maximum number of steps of the search, and of states in memory.
const STEPS_MAX: u64 = 20_000_000;
const STATES_MAX: usize = 2_000_000;

/// A transaction that may have taken effect.
struct Transaction {
    op: Op,
    /// The results of its reads. `None` if the client received no answer.
    returned: Option<Vec<Value>>,
    span: Span,
    /// The line of its call, and the line of its end.
    lines: (u32, u32),
}

/// A history of transactions that use accounts or rings.
pub struct RecordedTransactions {
    all: Vec<Transaction>,
}

impl RecordedTransactions {
    /// Returns the transactions of a history. Returns `None` if they use only lists, or if it is a history of something
    /// else.
    pub fn of(history: &History) -> Option<Self> {
        let mut all = Vec::with_capacity(history.operations.len());
        for operation in history.operations.iter().filter(|operation| !matches!(operation.end, End::Failed(_))) {
            let op = parse_op(&text(operation)?).ok()?;
            let returned = match &operation.end {
                End::Done(value) => Some(reads(value)?),
                End::Failed(_) | End::Unknown => None,
            };
            let span = Span { call: operation.call, ret: operation.ret };
            let lines = (operation.line, operation.end_line.unwrap_or(operation.line));
            all.push(Transaction { op, returned, span, lines });
        }
        let is_list = |step: &Step| matches!(step.key(), Key::List(_));
        let only_lists = all.iter().flat_map(|transaction| &transaction.op.steps).all(is_list);
        (!only_lists).then_some(RecordedTransactions { all })
    }

    /// Returns the number of transactions that may have taken effect.
    pub fn count(&self) -> usize {
        self.all.len()
    }

    /// Checks whether the transactions are strictly serializable.
    ///
    /// # Errors
    /// Returns evidence of a violation and the line that completes it, or the reason why the check gave up.
    pub fn check(&self) -> Result<(), Failure> {
        self.check_audits()?;
        match self.search(u32::MAX) {
            Found::Order => Ok(()),
            Found::Unknown => {
                let why = format!("the search for an order of the transactions stopped at {STEPS_MAX} steps");
                Err(Failure::Undecided(why))
            }
            Found::NoOrder => Err(self.shortest_prefix()),
        }
    }

    /// Checks the transactions that read all accounts or a whole ring. A wrong total is easier to understand than a
    /// missing order.
    fn check_audits(&self) -> Result<(), Failure> {
        let steps = || self.all.iter().flat_map(|transaction| &transaction.op.steps);
        let accounts = steps().filter_map(|step| account(step.key())).max().map_or(0, |last| last + 1);
        let preserved = self.all.iter().map(|transaction| &transaction.op).fold(Preserved::ALL, Preserved::after);
        for Transaction { op, returned, lines, .. } in &self.all {
            let Some(returned) = returned else { continue };
            let total = bank_total(accounts, op, returned).filter(|_| preserved.total);
            let cycle = one_cycle(op, returned).filter(|_| preserved.circle);
            for result in [total, cycle].into_iter().flatten() {
                let (from, to) = *lines;
                let returned =
                    |why: Evidence| evidence!("failed-audit", "in the transaction on lines {from} and {to}, {why}");
                result.map_err(|why| Failure::Refuted(returned(why), to as usize))?;
            }
        }
        Ok(())
    }

    /// Searches for an order of the transactions that were called up to the event `end`. What returned later has an
    /// unknown outcome.
    fn search(&self, end: u32) -> Found {
        let called = self.all.iter().filter(|transaction| transaction.span.call <= end);
        let is_known = |transaction: &&Transaction| transaction.span.ret.is_some_and(|ret| ret <= end);
        let known = called.map(|transaction| (transaction, is_known(&transaction)));
        // A transaction that only reads changes nothing, so it matters only with its results.
        let known = known.filter(|(transaction, known)| *known || !only_reads(&transaction.op));
        let known: Vec<(&Transaction, bool)> = known.collect();
        let span = |(transaction, known): &(&Transaction, bool)| Span {
            ret: transaction.span.ret.filter(|_| *known),
            ..transaction.span
        };
        let spans: Vec<Span> = known.iter().map(span).collect();
        let mut search = Search::new(Database::new(&known), &spans, Preference::Returned);
        loop {
            let found = search.run(100_000);
            if found != Found::Unknown || search.steps >= STEPS_MAX || search.size() >= STATES_MAX {
                return found;
            }
        }
    }

    /// Finds the shortest prefix of the history without a valid order. It ends with the return of a transaction.
    fn shortest_prefix(&self) -> Failure {
        let mut returns: Vec<(u32, &Transaction)> =
            self.all.iter().filter_map(|transaction| Some((transaction.span.ret?, transaction))).collect();
        returns.sort_unstable_by_key(|(ret, _)| *ret);
        let first = returns.partition_point(|(ret, _)| self.search(*ret) != Found::NoOrder);
        let (_, last) = returns[first.min(returns.len() - 1)];
        let (from, to) = last.lines;
        let returned = last.returned.as_deref().unwrap_or_default();
        let evidence = evidence!(
            "no-order",
            "no order of the transactions up to line {to} agrees with what they read; the last one, on lines {from} \
             and {to}, is `{}`, which read {returned:?}",
            last.op
        );
        Failure::Refuted(evidence, to as usize)
    }
}

fn only_reads(op: &Op) -> bool {
    op.steps.iter().all(|step| step.only_reads())
}

/// Returns the request of a transaction in the notation of the family, such as `add a1 -5; read a2`.
fn text(operation: &Operation) -> Option<String> {
    let step = |step: &Recorded| {
        let words: Vec<String> = step.list()?.iter().map(Recorded::name).collect();
        match words.as_slice() {
            [f, key, ..] if f == "r" => Some(format!("read {key}")),
            words => Some(words.join(" ")),
        }
    };
    let steps: Vec<String> = operation.asked.list()?.iter().map(step).collect::<Option<_>>()?;
    Some(steps.join("; "))
}

/// Returns the results of the reads in a completed transaction.
fn reads(done: &Recorded) -> Option<Vec<Value>> {
    let value = |seen: &Recorded| match seen {
        Recorded::Int(number) => Some(Value::Number(*number)),
        Recorded::List(elements) => {
            let element = |element: &Recorded| match element {
                Recorded::Int(element) => u64::try_from(*element).ok().map(Element),
                _ => None,
            };
            elements.iter().map(element).collect::<Option<_>>().map(Value::List)
        }
        _ => None,
    };
    let steps = done.list()?.iter().filter_map(Recorded::list);
    steps.filter(|step| step.first().is_some_and(|f| f.name() == "r")).map(|step| value(step.get(2)?)).collect()
}

/// All keys as one object.
#[derive(Clone)]
struct Database {
    transactions: Vec<(Vec<Step>, Option<Vec<Value>>)>,
    states: Vec<SortedMap<Key, Value>>,
    known: BTreeMap<SortedMap<Key, Value>, u32>,
    traits: Vec<Traits>,
}

impl Database {
    /// Creates the object. The flag says whether the result of a transaction is known.
    fn new(transactions: &[(&Transaction, bool)]) -> Self {
        let keys = transactions.iter().flat_map(|(transaction, _)| &transaction.op.steps).map(|step| step.key());
        let initial: SortedMap<Key, Value> = keys.map(|key| (key, key.initial())).collect();
        let of = |(number, (transaction, _)): (usize, &(&Transaction, bool))| Traits {
            pure: only_reads(&transaction.op),
            class: number as u32,
            ..Traits::default()
        };
        let returned = |(transaction, known): &(&Transaction, bool)| {
            (transaction.op.steps.clone(), transaction.returned.clone().filter(|_| *known))
        };
        Database {
            transactions: transactions.iter().map(returned).collect(),
            states: vec![initial.clone()],
            known: BTreeMap::from([(initial, 0)]),
            traits: transactions.iter().enumerate().map(of).collect(),
        }
    }
}

impl Object for Database {
    fn traits(&self) -> &[Traits] {
        &self.traits
    }

    fn step(&mut self, state: u32, operation: u32) -> Option<u32> {
        let (steps, returned) = &self.transactions[operation as usize];
        let mut values = self.states[state as usize].clone();
        let read = execute(&mut values, steps).ok()?;
        if returned.as_ref().is_some_and(|returned| *returned != read) {
            return None;
        }
        let number = match self.known.get(&values) {
            Some(number) => *number,
            None => {
                let fresh = self.states.len() as u32;
                self.states.push(values.clone());
                self.known.insert(values, fresh);
                fresh
            }
        };
        // A transaction of unknown outcome that changes nothing need not have happened.
        (returned.is_some() || number != state).then_some(number)
    }

    fn size(&self) -> usize {
        self.states.len()
    }
}

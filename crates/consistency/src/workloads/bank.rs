//! A bank: `transfer` moves money between accounts, and `read` returns all balances, as a map or a list.
//!
//! Every read must show the same total. A read that mixes two snapshots does not.

use super::report::{Operations, Report, expected};
use super::workload::{Options, is_read};
use crate::history::{BadLine, Value};
use std::cmp::Reverse;
use std::collections::BTreeMap;

pub(super) fn check(all: &Operations, options: Options, report: &mut Report) -> Result<(), BadLine> {
    let mut totals: BTreeMap<i128, Vec<usize>> = BTreeMap::new();
    for &(index, read) in all.iter().filter(|(_, operation)| is_read(operation)) {
        let balances: Vec<(Value, &Value)> = match read.result() {
            None => continue,
            Some(Value::Map(pairs)) => pairs.iter().map(|(account, balance)| (account.clone(), balance)).collect(),
            Some(Value::List(balances)) => (0..).map(Value::Int).zip(balances).collect(),
            Some(other) => return Err(expected(read, other, "the balances, such as {0 10, 1 5}")),
        };
        report.checked += u64::from(!balances.is_empty());
        for (account, balance) in &balances {
            match balance {
                Value::Nil => report.note("nil-balance", &[index], || format!("account {account} has no balance")),
                Value::Int(..0) if !options.negative_balances => {
                    report.note("negative-balance", &[index], || {
                        format!("the balance of account {account} is {balance}")
                    });
                }
                Value::Int(_) => {}
                other => return Err(expected(read, other, "an integer as the balance")),
            }
        }
        let total = balances.iter().filter_map(|(_, balance)| balance.int()).map(i128::from).sum();
        totals.entry(total).or_default().push(index);
    }
    let usual = totals.iter().max_by_key(|(_, reads)| (reads.len(), Reverse(reads[0]))).map(|(total, _)| *total);
    let Some(right) = options.initial.map(i128::from).or(usual) else { return Ok(()) };
    if let Ok(total) = usize::try_from(right) {
        report.count(if options.initial.is_some() { "total" } else { "most frequent total" }, total);
    }
    let example = totals.remove(&right).filter(|_| options.initial.is_none()).map(|reads| reads[0]);
    let wrong = totals.iter().flat_map(|(total, reads)| reads.iter().map(move |read| (*read, total)));
    let mut wrong: Vec<(usize, &i128)> = wrong.collect();
    wrong.sort_unstable();
    for (read, total) in wrong {
        let sentence = || format!("the balances add up to {total} instead of {right}");
        report.note("wrong-total", &[example.unwrap_or(read), read], sentence);
    }
    Ok(())
}

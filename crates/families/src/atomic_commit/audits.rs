//! Checks of transactions that read all accounts or a whole ring.

use crate::atomic_commit::{Key, OPENING_BALANCE, Op, Step, Value};
use splitbrain_core::node::SortedSet;

/// Returns the number of an account, or `None` for other keys.
pub(super) fn account(key: Key) -> Option<u32> {
    match key {
        Key::Account(number) => Some(number),
        Key::List(_) | Key::Ring { .. } => None,
    }
}

/// Returns a number as an integer, and 0 for a list.
fn number(value: &Value) -> i64 {
    match value {
        Value::Number(number) => *number,
        Value::List(_) => 0,
    }
}

/// Checks that a transaction which only reads, and reads all accounts, finds all the money. `returned` contains what it
/// read. Returns `None` for other transactions.
pub(super) fn bank_total(accounts: u32, op: &Op, returned: &[Value]) -> Option<Result<(), String>> {
    let read: SortedSet<u32> = op.steps.iter().filter_map(|step| account(step.key())).collect();
    let all = accounts > 0 && read.len() == op.steps.len() && read == (0..accounts).collect();
    if !all || !op.steps.iter().all(|step| step.only_reads()) {
        return None;
    }
    let (found, right) = (returned.iter().map(number).sum::<i64>(), OPENING_BALANCE * i64::from(accounts));
    Some(match found == right {
        true => Ok(()),
        false => Err(format!("the balances of all {accounts} accounts add up to {found} instead of {right}")),
    })
}

/// Checks that a transaction which reads a whole ring, and nothing else, finds a single circle. `returned` contains the
/// values that it read. Returns `None` for other transactions.
pub(super) fn one_cycle(op: &Op, returned: &[Value]) -> Option<Result<(), String>> {
    let place = |step: &Step| match step {
        Step::Read(Key::Ring { place, length }) => Some((*place, *length)),
        Step::Read(_) | Step::Append(..) | Step::Add(..) | Step::Relink(..) => None,
    };
    let places: Vec<(u32, u32)> = op.steps.iter().map(place).collect::<Option<_>>()?;
    let length = places.first()?.1;
    if !places.iter().copied().eq((0..length).map(|place| (place, length))) || returned.len() != places.len() {
        return None;
    }
    let next: Vec<i64> = returned.iter().map(number).collect();
    let after = |at: usize| usize::try_from(next[at] - 1).ok().filter(|place| *place < next.len());
    // Follow the links from the first place. All others must appear before it comes up again.
    let mut met = 1;
    let mut at = after(0);
    while let Some(place) = at.filter(|place| *place != 0 && met < next.len()) {
        (met, at) = (met + 1, after(place));
    }
    Some(match at == Some(0) && met == next.len() {
        true => Ok(()),
        false => Err(format!("the links of the ring do not form a single circle: {next:?}")),
    })
}

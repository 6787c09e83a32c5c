//! Checks of transactions that read all accounts or a whole ring.

use crate::atomic_commit::{Key, OPENING_BALANCE, Op, Step, Value};
use splitbrain_core::node::SortedSet;
use splitbrain_core::spec::evidence::{Evidence, evidence};

/// What every transaction so far has preserved. Drawn ones preserve everything, but a user can write others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Preserved {
    pub total: bool,
    pub circle: bool,
}

impl Preserved {
    pub const ALL: Self = Preserved { total: true, circle: true };

    pub fn after(self, op: &Op) -> Self {
        let amount = |step: &Step| if let Step::Add(_, amount) = step { i128::from(*amount) } else { 0 };
        let is_balanced = op.steps.iter().map(amount).sum::<i128>() == 0;
        Preserved { total: self.total && is_balanced, circle: self.circle && keeps_circle(op) }
    }
}

/// Returns whether a transaction changes no link, or only turns a, b, c, d into a, c, b, d.
fn keeps_circle(op: &Op) -> bool {
    let links = || op.steps.iter().filter(|step| matches!(step, Step::Relink(..)));
    let begins_swap = |step: &Step| {
        let Step::Relink(Key::Ring { place, length }, b, c) = *step else { return false };
        let at = |number: u32| Key::Ring { place: number.wrapping_sub(1), length };
        let completes = |second: &Step| {
            let Step::Relink(_, _, d) = *second else { return false };
            *second == Step::Relink(at(b), c, d) && op.steps.contains(&Step::Relink(at(c), d, b))
        };
        place + 1 != b && place + 1 != c && b != c && links().any(completes)
    };

    match links().count() {
        0 => true,
        3 => links().any(begins_swap),
        _ => false,
    }
}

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
pub(super) fn bank_total(accounts: u32, op: &Op, returned: &[Value]) -> Option<Result<(), Evidence>> {
    if accounts == 0 || op.steps.len() != accounts as usize || !op.steps.iter().all(|step| step.only_reads()) {
        return None;
    }
    let read: SortedSet<u32> = op.steps.iter().filter_map(|step| account(step.key())).collect();
    if !read.into_iter().eq(0..accounts) {
        return None;
    }
    let (found, right) = (returned.iter().map(number).sum::<i64>(), OPENING_BALANCE * i64::from(accounts));
    Some(match found == right {
        true => Ok(()),
        false => Err(evidence!(
            "wrong-total",
            "the balances of all {accounts} accounts add up to {found} instead of {right}"
        )),
    })
}

/// Checks that a transaction which reads a whole ring, and nothing else, finds a single circle. `returned` contains the
/// values that it read. Returns `None` for other transactions.
pub(super) fn one_cycle(op: &Op, returned: &[Value]) -> Option<Result<(), Evidence>> {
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
        false => Err(evidence!("broken-ring", "the links of the ring do not form a single circle: {next:?}")),
    })
}

//! Implements the definition of linearizability directly. It searches for an order of all completed operations and some
//! of those with unknown outcome. The order must respect real time, and each operation must be legal. This checker
//! tries all permutations.

use super::plain::{State, step};
use splitbrain_consistency::linearizable::part::{Part, Placed};

/// Returns whether such an order exists.
pub fn linearizable(part: &Part) -> bool {
    let mut order: Vec<&Placed> = Vec::new();
    extend(&part.operations.iter().collect::<Vec<_>>(), &mut order, &State::default())
}

fn extend<'a>(left: &[&'a Placed], order: &mut Vec<&'a Placed>, state: &State) -> bool {
    if left.iter().all(|placed| placed.span.ret.is_none()) {
        return true;
    }
    for (place, next) in left.iter().enumerate() {
        let precedes = |other: &&Placed| other.span.ret.is_some_and(|ret| ret < next.span.call);
        if left.iter().any(precedes) {
            continue;
        }
        let Some(after) = step(state, &next.action, next.span.ret.is_some()) else { continue };
        let rest: Vec<&Placed> =
            left.iter().enumerate().filter(|(other, _)| *other != place).map(|(_, p)| *p).collect();
        order.push(next);
        if extend(&rest, order, &after) {
            return true;
        }
        order.pop();
    }
    false
}

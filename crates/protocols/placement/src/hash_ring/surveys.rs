//! The owners of all keys. Gossip leads the nodes through the same placements, so they share this work.

use crate::parts::placement::Placed;
use splitbrain_core::node::NodeId;
use std::cell::RefCell;

/// The number of surveys that are kept for other nodes.
const SURVEYS_KEPT: usize = 32;
/// In a larger cluster, copies of placements would take too much memory.
const NODES_MAX: u32 = 100;

type Owners = Vec<Option<NodeId>>;

thread_local! {
    /// The latest surveys, each with the whole placement. A node whose placement is wrong thus gets its own result.
    static SURVEYS: RefCell<Vec<(Placed, Owners)>> = const { RefCell::new(Vec::new()) };
}

/// Returns the owners of the first `keys` keys.
pub(super) fn owners_in(placed: &Placed, keys: u32, nodes: u32) -> Owners {
    if nodes > NODES_MAX {
        return placed.owners(keys);
    }

    SURVEYS.with_borrow_mut(|surveys| {
        let known = surveys.iter().position(|(other, owners)| owners.len() == keys as usize && other == placed);
        let survey = match known {
            Some(index) => surveys.remove(index),
            None => (placed.clone(), placed.owners(keys)),
        };

        surveys.truncate(SURVEYS_KEPT - 1);
        surveys.insert(0, survey);
        surveys[0].1.clone()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parts::placement::{Member, Ring};

    #[test]
    fn earlier_surveys_change_no_result() {
        for (nodes, points, keys) in [(3, 8, 50), (4, 8, 50), (3, 2, 50), (3, 8, 90), (3, 8, 50)] {
            let placed = Placed::Ring(Ring::of(NodeId::all(nodes).map(Member::plain), points, 64));
            assert_eq!(owners_in(&placed, keys, nodes), placed.owners(keys));
        }
    }
}

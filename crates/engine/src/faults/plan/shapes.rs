//! The groups of nodes for each shape of a partition. All arrangements of a shape are equally likely.

use crate::faults::declared::Shape;
use splitbrain_core::node::{Nanos, NodeId, Stream};

/// Directed links: from each node of the first list to each node of the second list.
type OneWay = (Vec<NodeId>, Vec<NodeId>);

/// Moves a random selection of `size` nodes to the front. Each selection is equally likely.
fn draw_front(all: &mut [NodeId], size: usize, stream: &mut Stream) {
    for place in 0..size {
        let other = place + stream.below((all.len() - place) as u64) as usize;
        all.swap(place, other);
    }
}

pub(super) fn shuffled(nodes: u32, stream: &mut Stream) -> Vec<NodeId> {
    let mut all: Vec<NodeId> = NodeId::all(nodes).collect();
    let size = all.len();
    draw_front(&mut all, size, stream);
    all
}

/// Returns a random group of `size` nodes and the rest. Each group is equally likely.
pub(super) fn group_and_rest(nodes: u32, size: usize, stream: &mut Stream) -> Vec<Vec<NodeId>> {
    let mut all: Vec<NodeId> = NodeId::all(nodes).collect();
    draw_front(&mut all, size, stream);
    let mut rest = all.split_off(size);
    all.sort_unstable();
    rest.sort_unstable();
    vec![all, rest]
}

/// Splits all nodes except the first into two halves. The first node is in neither and keeps all its links.
pub(super) fn bridge(order: &[NodeId]) -> Vec<Vec<NodeId>> {
    let others = &order[1..];
    let (one, other) = others.split_at(others.len() / 2);
    vec![one.to_vec(), other.to_vec()]
}

/// Puts each node except the first into its own group. The first node is in no group and keeps all its links.
pub(super) fn all_but_hub(order: &[NodeId]) -> Vec<Vec<NodeId>> {
    order[1..].iter().map(|node| vec![*node]).collect()
}

/// Arranges the nodes in a ring, where each one receives messages only from the majority around it. If a majority is an
/// even number, this window has one node more on one side, so some links are cut in only one direction.
pub(super) fn majorities_ring(order: &[NodeId]) -> Vec<OneWay> {
    let nodes = order.len();
    let majority = nodes / 2 + 1;
    let unheard = |place: usize| {
        // The nodes outside the window, from its end around the ring to its beginning.
        let end = place + majority / 2;
        (1..=nodes - majority).map(|step| order[(end + step) % nodes]).collect()
    };
    (0..nodes).map(|place| (unheard(place), vec![order[place]])).collect()
}

/// Arranges the nodes in a line, where each one receives messages only from its neighbors.
pub(super) fn chained(order: &[NodeId]) -> Vec<OneWay> {
    let unheard = |place: usize| {
        let far = order.iter().enumerate().filter(|(other, _)| other.abs_diff(place) > 1);
        far.map(|(_, node)| *node).collect::<Vec<_>>()
    };
    let all = (0..order.len()).map(|place| (unheard(place), vec![order[place]]));
    all.filter(|(from, _)| !from.is_empty()).collect()
}

/// Draws some nodes and, for each, when it is isolated and when it returns. Both times are relative to the start of the
/// fault.
pub(super) fn swizzle(nodes: u32, length: Nanos, stream: &mut Stream) -> Vec<(NodeId, Nanos, Nanos)> {
    let size = 1 + stream.below(u64::from(nodes) - 1) as usize;
    let mut leaving = shuffled(nodes, stream);
    leaving.truncate(size);
    let mut returning: Vec<usize> = (0..size).collect();
    for place in (1..size).rev() {
        returning.swap(place, stream.below(place as u64 + 1) as usize);
    }
    // All selected nodes are isolated by the middle of the fault. They return in the second half.
    let half = length.0 / 2;
    let step = (half / size as u64).max(1);
    let back = |rank: usize| Nanos((half + step * (rank as u64 + 1)).min(length.0));
    let left = leaving.iter().zip(returning).enumerate();
    left.map(|(place, (node, rank))| (*node, Nanos(step * place as u64), back(rank))).collect()
}

/// Draws a shape for which a cluster of `nodes` nodes is large enough. The weights reflect how often such partitions
/// cause failures: most failures need only one isolated node, and many need a partial partition. (Alquraan et al. 2018,
/// OSDI.)
pub(super) fn any(nodes: u32, has_leaders: bool, stream: &mut Stream) -> Shape {
    use crate::faults::declared::Target::{Leader, Random};
    let someone = |stream: &mut Stream| {
        // Draw a word in any case, so that families with and without leaders make the same number of draws.
        let word = stream.below(2);
        if has_leaders && word == 0 { Leader } else { Random }
    };
    let whom = someone(stream);
    let weights: [(u64, Shape); 11] = [
        (25, Shape::Isolate(whom)),
        (15, Shape::MajorityMinority),
        (5, Shape::MinorityThird),
        (5, Shape::Split),
        (8, Shape::OneWayIn(whom)),
        (7, Shape::OneWayOut(whom)),
        (10, Shape::Bridge),
        (10, Shape::MajoritiesRing),
        (5, Shape::Chained),
        (5, Shape::QuorumLoss),
        (5, Shape::Swizzle),
    ];
    let possible = || weights.iter().filter(|(_, shape)| shape.nodes_min() <= nodes);
    let mut rest = stream.below(possible().map(|(weight, _)| weight).sum());
    for (weight, shape) in possible() {
        if rest < *weight {
            return shape.clone();
        }
        rest -= weight;
    }
    unreachable!("a number below the sum of the weights")
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Purpose;

    #[test]
    fn a_minority_is_any_set_of_its_size() {
        let mut stream = Stream::new(1, Purpose::Fault, 0);
        let mut seen = std::collections::BTreeSet::new();
        for _ in 0..300 {
            let groups = group_and_rest(5, 2, &mut stream);
            assert_eq!((groups[0].len(), groups[1].len()), (2, 3));
            seen.insert(groups[0].clone());
        }
        assert_eq!(seen.len(), 10, "all pairs of five");
    }

    /// Returns the nodes that each node receives messages from, including itself, after `links` are cut.
    fn heard(nodes: u32, links: &[(Vec<NodeId>, Vec<NodeId>)]) -> Vec<std::collections::BTreeSet<NodeId>> {
        let hears = |to: NodeId| {
            let cut = |from: &NodeId| links.iter().any(|(f, t)| f.contains(from) && t.contains(&to));
            NodeId::all(nodes).filter(|from| *from == to || !cut(from)).collect()
        };
        NodeId::all(nodes).map(hears).collect()
    }

    #[test]
    fn around_the_ring_everyone_hears_another_majority() {
        let mut stream = Stream::new(1, Purpose::Fault, 0);
        for nodes in 3..=9 {
            let heard = heard(nodes, &majorities_ring(&shuffled(nodes, &mut stream)));
            assert!(heard.iter().all(|heard| heard.len() as u32 == nodes / 2 + 1), "{nodes}: {heard:?}");
            let different: std::collections::BTreeSet<_> = heard.iter().collect();
            assert_eq!(different.len() as u32, nodes, "{heard:?}");
        }
    }

    #[test]
    fn in_a_line_everyone_hears_its_neighbours() {
        let mut stream = Stream::new(1, Purpose::Fault, 0);
        for nodes in 3..=9 {
            let mut heard: Vec<usize> =
                heard(nodes, &chained(&shuffled(nodes, &mut stream))).iter().map(|heard| heard.len()).collect();
            heard.sort_unstable();
            assert_eq!((heard[0], heard[1]), (2, 2), "the two ends");
            assert!(heard[2..].iter().all(|count| *count == 3));
        }
    }

    #[test]
    fn a_bridge_stays_in_touch_with_both_halves() {
        let order: Vec<NodeId> = NodeId::all(6).collect();
        let halves = bridge(&order);
        assert_eq!(halves.iter().map(Vec::len).collect::<Vec<_>>(), [2, 3]);
        assert!(halves.iter().all(|half| !half.contains(&order[0])));
        assert_eq!(all_but_hub(&order).len(), 5);
    }

    #[test]
    fn a_swizzle_takes_nodes_away_and_brings_all_back_in_time() {
        let mut stream = Stream::new(1, Purpose::Fault, 0);
        let mut another_order = 0;
        for _ in 0..100 {
            let windows = swizzle(5, Nanos(1000), &mut stream);
            assert!((1..5).contains(&windows.len()));
            assert!(windows.iter().all(|(_, gone, back)| gone.0 < 500 && back.0 > 500 && back.0 <= 1000));
            another_order += u64::from(!windows.iter().map(|window| window.2).is_sorted());
        }
        assert!(another_order > 30, "{another_order} of 100 come back in another order");
    }

    #[test]
    fn any_shape_is_one_that_the_cluster_is_large_enough_for() {
        let mut stream = Stream::new(1, Purpose::Fault, 0);
        let mut kinds = std::collections::BTreeSet::new();
        for _ in 0..500 {
            assert!(any(2, true, &mut stream).nodes_min() <= 2);
            kinds.insert(any(5, true, &mut stream).to_string());
        }
        assert_eq!(kinds.len(), 14, "{kinds:?}");
    }
}

//! The groups of interchangeable nodes, and what a swap of two of them turns each part of a state into.

use crate::room;
use splitbrain_core::node::NodeId;

/// The start of n interchangeable nodes can take 2^n checks, so groups are limited.
const GROUP_MAX: usize = 12;

/// Two nodes that have turned out not to be interchangeable, in ascending order.
pub(super) type Asymmetry = [NodeId; 2];

/// For each number of a part, the number of its image. The image of the image is the part itself.
#[derive(Default)]
pub(super) struct Images(Vec<u32>);

const UNKNOWN: u32 = u32::MAX;

impl Images {
    #[inline]
    pub fn of(&self, part: u32) -> u32 {
        let image = self.0[part as usize];
        assert_ne!(image, UNKNOWN, "a part gets its images before the search uses it");
        image
    }

    /// Makes two parts the images of each other. Returns false if one of them has a different image.
    pub fn join(&mut self, part: u32, image: u32) -> bool {
        let length = self.0.len().max(part.max(image) as usize + 1);
        self.0.resize(length, UNKNOWN);

        let fits = |of: u32, expected: u32| [UNKNOWN, expected].contains(&self.0[of as usize]);
        if !fits(part, image) || !fits(image, part) {
            return false;
        }
        (self.0[part as usize], self.0[image as usize]) = (image, part);
        true
    }
}

/// The swap of two neighbours in a group. Such swaps generate all permutations of the group.
pub(super) struct Swap {
    pub nodes: Asymmetry,
    pub locals: Images,
    pub items: Images,
    pub observations: Images,
    pub judgements: Images,
}

impl Swap {
    pub fn node(&self, node: NodeId) -> NodeId {
        match self.nodes {
            [first, second] | [second, first] if node == first => second,
            _ => node,
        }
    }
}

#[derive(Default)]
pub(super) struct Symmetry {
    groups: Vec<Vec<NodeId>>,
    /// The swaps of each group, in ascending order.
    pub swaps: Vec<Swap>,
    /// For each local state and each item, the lowest number that swaps can turn it into.
    pub local_orbits: Vec<u32>,
    pub item_orbits: Vec<u32>,
}

impl Symmetry {
    /// Assumes that nodes are interchangeable unless an asymmetry says otherwise.
    pub fn despite(nodes: u32, asymmetries: &[Asymmetry]) -> Self {
        let mut groups: Vec<Vec<NodeId>> = Vec::new();
        for node in NodeId::all(nodes) {
            let differs = |member: &NodeId| asymmetries.contains(&[*member, node]);
            match groups.iter_mut().find(|group| group.len() < GROUP_MAX && !group.iter().any(differs)) {
                Some(group) => group.push(node),
                None => groups.push(vec![node]),
            }
        }
        groups.retain(|group| group.len() > 1);

        let swap = |pair: &[NodeId]| Swap {
            nodes: [pair[0], pair[1]],
            locals: Images::default(),
            items: Images::default(),
            observations: Images::default(),
            judgements: Images::default(),
        };
        let swaps = groups.iter().flat_map(|group| group.windows(2).map(swap)).collect();
        Symmetry { groups, swaps, ..Symmetry::default() }
    }

    pub fn groups(&self) -> &[Vec<NodeId>] {
        &self.groups
    }

    #[inline]
    pub fn is_trivial(&self) -> bool {
        self.swaps.is_empty()
    }

    /// Finds the orbits of the new local states and items. All their images must be known.
    pub fn extend_orbits(&mut self, locals: usize, items: usize) {
        extend_orbits(&mut self.local_orbits, locals, &self.swaps, |swap| &swap.locals);
        extend_orbits(&mut self.item_orbits, items, &self.swaps, |swap| &swap.items);
    }

    /// Returns the size in bytes.
    pub fn bytes(&self) -> usize {
        let mut bytes = room::of_list(&self.local_orbits, 0) + room::of_list(&self.item_orbits, 0);
        for swap in &self.swaps {
            for images in [&swap.locals, &swap.items, &swap.observations, &swap.judgements] {
                bytes += room::of_list(&images.0, 1);
            }
        }
        bytes
    }
}

fn extend_orbits(orbits: &mut Vec<u32>, count: usize, swaps: &[Swap], images: fn(&Swap) -> &Images) {
    let known = orbits.len();
    orbits.resize(count, UNKNOWN);

    for lowest in known as u32..count as u32 {
        let mut open = vec![lowest];
        while let Some(part) = open.pop() {
            if orbits[part as usize] == UNKNOWN {
                orbits[part as usize] = lowest;
                open.extend(swaps.iter().map(|swap| images(swap).of(part)));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn asymmetries_split_the_groups() {
        let [a, b, c, d] = [0, 1, 2, 3].map(NodeId::new);
        assert_eq!(Symmetry::despite(4, &[]).groups(), [[a, b, c, d]]);
        assert_eq!(Symmetry::despite(4, &[[a, b], [c, d]]).groups(), [[a, c], [b, d]]);
        assert_eq!(Symmetry::despite(3, &[[a, b], [a, c]]).groups(), [[b, c]]);
    }

    #[test]
    fn a_part_has_one_image() {
        let mut images = Images::default();
        assert!(images.join(0, 2) && images.join(2, 0) && images.join(1, 1));
        assert!(!images.join(0, 3) && !images.join(3, 1));
        assert_eq!([0, 1, 2].map(|part| images.of(part)), [2, 1, 0]);
    }
}

//! Planted bugs: mistakes that implementers have made or could make. Each is one mark `planted!` in the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    ToyLookup = "toy-lookup" {
        about: "the lookup takes the first point not above the key, so nearly all keys go to the lowest point's node",
        caught_by: "one-owner",
        source: "a lookup found in many tutorials; Karger et al. 1997, section 4: the closest point clockwise",
    }
    NoWraparound = "no-wraparound" {
        about: "a key after the last point has no owner, although the ring should wrap around to the first point",
        caught_by: "total",
        source: "dakatsuka/node-consistent-hashing PR 1; Kong 14958 and carbon-c-relay 260 went wrong at the last \
            position",
    }
    CollisionOverwrites = "collision-overwrites" {
        about: "a point replaces another one at the same position, so the ring depends on the order of joins",
        caught_by: "order-independent",
        source: "apache/pekko 3279; pragmatica 1324; ringpop-node 317",
    }
    LabelWithoutSeparator = "label-without-separator" {
        about: "point labels have no separator, so `n1` with number 11 collides with `n11` with number 1",
        caught_by: "balanced",
        source: "ringpop-node 241",
    }
    PointsCounted = "points-counted" {
        about: "the preference list takes the next points clockwise, even if several belong to one node",
        caught_by: "distinct-replicas",
        source: "DeCandia et al. 2007, section 4.3: skipping positions, to contain only distinct physical nodes",
    }
    ModuloBehindRing = "modulo-behind-ring" {
        about: "the owner is the hash modulo the number of members, so each join or leave moves nearly all keys",
        caught_by: "monotone",
        source: "Karger et al. 1997, section 1.3: a linear hash function moves nearly every item",
    }
    RemovalTakesSharedPoints = "removal-takes-shared-points" {
        about: "a member that leaves also removes other members' points at the same positions",
        caught_by: "one-owner",
        source: "serialx/hashring and stathat/consistent: a map from token to node, from which a removal deletes the \
            token",
    }
    WeightsIgnored = "weights-ignored" {
        about: "every node gets the same share of the points, whatever its configured weight",
        caught_by: "one-owner",
        source: "DeCandia et al. 2007, section 4.2: the number of virtual nodes depends on a node's capacity",
    }
    ZonesIgnored = "zones-ignored" {
        about: "replicas are chosen as if all nodes were in one zone",
        caught_by: "distinct-replicas",
        source: "DeCandia et al. 2007, section 4.6: the preference list is spread across several data centers",
    }
    HashComparedWithItself = "hash-compared-with-itself" {
        about: "the lookup compares the key's hash with itself, finds no point, and returns the first node",
        caught_by: "one-owner",
        source: "sample code in overviews; Karger et al. 1997, section 4",
    }
}

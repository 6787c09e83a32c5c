//! Laws: what theory predicts, and what is often claimed. A law computes a number for each position on a chart from the
//! position alone. It cannot see the measurement.

#[cfg(feature = "formulas")]
mod formula;

#[cfg(feature = "formulas")]
use formula::evaluate;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A position on a chart, with everything that a law may know.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ChartPoint {
    /// The position on the x axis.
    pub x: f64,
    /// The position on the y axis; 0 if there is no y axis.
    pub y: f64,
    /// The number of nodes in the scenario at this point.
    pub nodes: u32,
}

/// A law. In the formulas, n is the number of nodes in the scenario, and x is the position on the x axis.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Law {
    /// floor((n-1)/2): the number of nodes that may fail while a majority remains (Lamport 1998). Fischer, Lynch &
    /// Paterson (1985) show why no more are possible.
    Minority {},
    /// floor(n/3): the number of failures that a protocol would tolerate if its quorums were two thirds.
    Third {},
    /// n/(2(n-1)), read as a number of nodes: a common claim.
    ClaimedCount {},
    /// n/(2(n-1)), read as a share of the n nodes: the other reading of this claim.
    ClaimedShare {},
    /// The same value everywhere.
    Constant {
        /// The value.
        value: f64,
    },
    /// The probability that more than half of n nodes are up, if each is down with probability x, independently of the
    /// others. This is the sum of the upper half of a binomial distribution.
    MajorityUp {},
    /// The probability that at least two thirds of n nodes are up, under the same conditions.
    TwoThirdsUp {},
    /// n/2^n: the probability that exactly one of n fair coins shows heads.
    OneHead {},
    /// 1 - 1/2^n: the probability that at least one of n fair coins shows heads.
    AnyHead {},
    /// 1 - (n+1)/2^n: the probability that two or more of n fair coins show heads.
    SeveralHeads {},
    /// x (1 + 1/n): the expected value of the shortest of n-1 election timeouts between x and 2x. These are the
    /// timeouts of the followers of a crashed leader.
    ShortestTimeout {},
    /// The relative standard deviation of a member's load on a hash ring, if each of its n members has x points. A
    /// member's share of the ring depends on n·x random points (Dirichlet distribution), with a deviation of
    /// sqrt((n-1)/(n·x+1)). The random choice of k keys adds (n-1)/k to its square.
    RingDeviation {
        /// The number n of members.
        members: u32,
        /// The number k of keys.
        keys: u32,
    },
    /// sqrt((n-1)/k): the same deviation if each key is equally likely to be at each member.
    EvenDeviation {
        /// The number n of members.
        members: u32,
        /// The number k of keys.
        keys: u32,
    },
    /// 1/(n+1): the share of the keys that move to a new node that joins n members, if no other keys move.
    NewcomersShare {
        /// The number n of members, without the new one.
        members: u32,
    },
    /// n/(n+1): the share of the keys whose hash modulo n+1 differs from their hash modulo n.
    Rehashed {
        /// The number n of members, without the new one.
        members: u32,
    },
    /// C(n-w,r)/C(n,r): the probability that a read of r random copies out of n misses all w copies that a write has
    /// reached. r is the position on the x axis.
    MissedByReads {
        /// The number n of copies.
        copies: u32,
        /// The number w of copies that the write has reached.
        writes: u32,
    },
    /// 0 up to one position, 1 from another one on, and a straight line in between: the probability that a time drawn
    /// at random from this range is shorter than x.
    Ramp {
        /// The last position with the value 0.
        from: f64,
        /// The first position with the value 1.
        to: f64,
    },
    /// A fixed multiple of x.
    Proportional {
        /// The value for x = 1.
        factor: f64,
    },
    /// A formula, such as `n / (n - x)` or `exp(-x / T) / 2`. It can use `x`, `y`, `n` and its own constants.
    Formula {
        /// The formula, with `+`, `-`, `*`, `/`, `^` and functions such as `exp`, `ln`, `floor` and `abs`.
        is: String,
        /// The values of the constants.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        with: BTreeMap<String, f64>,
    },
    /// A vertical line. Something happens on one side of this position, and never on the other.
    Cliff {
        /// The position on the x axis.
        place: f64,
        /// The side on which nothing happens. The expectations `falls` and `rises` imply it. With `refuted`, the
        /// default is `falls`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        direction: Option<Direction>,
    },
}

/// The side of a cliff on which nothing happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Direction {
    /// Nothing happens from the position on.
    Falls,
    /// Nothing happens up to the position.
    Rises,
}

/// The expected result of comparing a law with the measurement.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Expectation {
    /// Every single run equals the law.
    Exactly,
    /// The law lies within the 99.9 % confidence interval of every point. Where it is 0, every run must be.
    Agrees,
    /// Every point differs from the law by no more than this share of it.
    Within(f64),
    /// Every run from the cliff on gives 0, and some run just below it gives more.
    Falls,
    /// Every run up to the cliff gives 0, and some run just beyond it gives more.
    Rises,
    /// The law is a wrong claim, and at least one point clearly contradicts it. A cliff is contradicted by a value
    /// above 0 on the side where nothing should happen.
    Refuted,
    /// The law is only shown for reference, and not tested.
    #[serde(alias = "nothing")]
    Reference,
}

impl Law {
    /// Returns the prediction at a position; `None` for vertical lines and where the law is undefined.
    pub fn at(&self, spot: ChartPoint) -> Option<f64> {
        let nodes = f64::from(spot.nodes);
        Some(match self {
            Law::Minority {} => f64::from(spot.nodes.saturating_sub(1) / 2),
            Law::Third {} => f64::from(spot.nodes / 3),
            // For n = 1, the claim divides by zero and predicts nothing.
            Law::ClaimedCount {} if spot.nodes > 1 => nodes / (2.0 * (nodes - 1.0)),
            Law::ClaimedShare {} if spot.nodes > 1 => nodes * nodes / (2.0 * (nodes - 1.0)),
            Law::ClaimedCount {} | Law::ClaimedShare {} => return None,
            Law::Constant { value } => *value,
            Law::MajorityUp {} => at_least_up(spot.nodes, spot.nodes / 2 + 1, spot.x),
            Law::TwoThirdsUp {} => at_least_up(spot.nodes, (2 * spot.nodes).div_ceil(3), spot.x),
            Law::OneHead {} => nodes / libm::exp2(nodes),
            Law::AnyHead {} => 1.0 - 1.0 / libm::exp2(nodes),
            Law::SeveralHeads {} => 1.0 - (nodes + 1.0) / libm::exp2(nodes),
            Law::ShortestTimeout {} => spot.x * (1.0 + 1.0 / nodes),
            Law::RingDeviation { members, keys } => {
                let n = f64::from(*members);
                ((n - 1.0) / (n * spot.x + 1.0) + (n - 1.0) / f64::from(*keys)).sqrt()
            }
            Law::EvenDeviation { members, keys } => ((f64::from(*members) - 1.0) / f64::from(*keys)).sqrt(),
            Law::NewcomersShare { members } => 1.0 / (f64::from(*members) + 1.0),
            Law::Rehashed { members } => f64::from(*members) / (f64::from(*members) + 1.0),
            Law::MissedByReads { copies, writes } => {
                // Each copy that is read must be among the remaining ones that the write missed. This product needs no
                // factorials.
                let (n, missed) = (f64::from(*copies), f64::from(copies.saturating_sub(*writes)));
                (0..spot.x as u32).map(f64::from).map(|i| ((missed - i) / (n - i)).max(0.0)).product()
            }
            Law::Ramp { from, to } if from < to => ((spot.x - from) / (to - from)).clamp(0.0, 1.0),
            Law::Formula { is, with } => evaluate(is, with, spot).ok().filter(|value| value.is_finite())?,
            Law::Proportional { factor } => spot.x * factor,
            Law::Ramp { .. } | Law::Cliff { .. } => return None,
        })
    }

    /// Returns what is wrong with a formula, if anything.
    pub fn mistake(&self) -> Option<String> {
        let Law::Formula { is, with } = self else { return None };
        evaluate(is, with, ChartPoint { x: 1.0, y: 1.0, nodes: 1 }).err()
    }

    /// Returns the position of the vertical line; `None` if the law is not a vertical line.
    pub fn cliff(&self) -> Option<f64> {
        if let Law::Cliff { place, .. } = self { Some(*place) } else { None }
    }

    /// Returns the side of the vertical line on which nothing happens, if the law or the expectation defines it.
    pub fn direction(&self, expectation: Expectation) -> Option<Direction> {
        match (self, expectation) {
            (Law::Cliff { .. }, Expectation::Falls) => Some(Direction::Falls),
            (Law::Cliff { .. }, Expectation::Rises) => Some(Direction::Rises),
            (Law::Cliff { direction: None, .. }, Expectation::Refuted) => Some(Direction::Falls),
            (Law::Cliff { direction, .. }, _) => *direction,
            _ => None,
        }
    }
}

#[cfg(not(feature = "formulas"))]
fn evaluate(_: &str, _: &BTreeMap<String, f64>, _: ChartPoint) -> Result<f64, String> {
    Err("this program was built without formulas: enable the feature `charts` of splitbrain-base".to_owned())
}

/// Returns the probability that at least `needed` of `nodes` are up, if each is down with probability `down`.
fn at_least_up(nodes: u32, needed: u32, down: f64) -> f64 {
    // The distribution of the number of nodes that are up, computed node by node with only sums and products.
    let mut up = vec![0.0; nodes as usize + 1];
    up[0] = 1.0;
    for count in 1..=nodes as usize {
        for k in (0..=count).rev() {
            let one_more = if k > 0 { up[k - 1] * (1.0 - down) } else { 0.0 };
            up[k] = up[k] * down + one_more;
        }
    }
    up[needed as usize..].iter().rev().sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(law: &Law, nodes: u32, x: f64) -> Option<f64> {
        law.at(ChartPoint { x, y: 0.0, nodes })
    }

    #[test]
    fn laws_are_as_textbooks_print_them() {
        let tolerated: Vec<_> = (1..=9).filter_map(|n| at(&Law::Minority {}, n, 0.0)).collect();
        assert_eq!(tolerated, [0.0, 0.0, 1.0, 1.0, 2.0, 2.0, 3.0, 3.0, 4.0]);
        assert_eq!(at(&Law::ClaimedCount {}, 2, 0.0), Some(1.0));
        assert_eq!(at(&Law::ClaimedCount {}, 3, 0.0), Some(0.75));
        assert_eq!(at(&Law::ClaimedShare {}, 3, 0.0), Some(2.25));
        assert_eq!(at(&Law::ClaimedCount {}, 1, 0.0), None);
        assert_eq!(at(&Law::ShortestTimeout {}, 5, 150.0), Some(180.0));
    }

    #[test]
    fn a_ramp_rises_between_its_ends() {
        let ramp = Law::Ramp { from: 0.5, to: 1.5 };
        assert_eq!([0.25, 0.5, 1.0, 1.5, 2.0].map(|x| at(&ramp, 1, x).unwrap()), [0.0, 0.0, 0.5, 1.0, 1.0]);
        assert_eq!(at(&Law::Ramp { from: 1.0, to: 1.0 }, 1, 1.0), None);
        assert_eq!(at(&Law::Proportional { factor: 1.5 }, 1, 2.0), Some(3.0));
    }

    #[test]
    fn coins_fall_as_in_every_textbook() {
        // Three coins show 0, 1, 2 and 3 heads in 1, 3, 3 and 1 ways.
        assert_eq!(at(&Law::OneHead {}, 3, 0.0), Some(0.375));
        assert_eq!(at(&Law::AnyHead {}, 3, 0.0), Some(0.875));
        assert_eq!(at(&Law::SeveralHeads {}, 3, 0.0), Some(0.5));
        assert_eq!(at(&Law::OneHead {}, 1, 0.0), Some(0.5));
        assert_eq!(at(&Law::SeveralHeads {}, 1, 0.0), Some(0.0));
    }

    #[test]
    fn laws_of_placement_and_quorums() {
        let near = |found: Option<f64>, right: f64| (found.unwrap() - right).abs() < 1e-12;
        // sqrt(9/161 + 9/4000)
        assert!((at(&Law::RingDeviation { members: 10, keys: 4000 }, 1, 16.0).unwrap() - 0.24114).abs() < 1e-5);
        assert!(near(at(&Law::EvenDeviation { members: 10, keys: 900 }, 1, 1.0), 0.1));
        assert!(near(at(&Law::NewcomersShare { members: 10 }, 1, 1.0), 1.0 / 11.0));
        assert!(near(at(&Law::Rehashed { members: 10 }, 1, 1.0), 10.0 / 11.0));
        let missed = |copies, writes, reads| at(&Law::MissedByReads { copies, writes }, 1, f64::from(reads));
        // C(2,1)/C(3,1), C(2,2)/C(3,2), C(3,2)/C(5,2); and 0 if R + W > N.
        assert!(near(missed(3, 1, 1), 2.0 / 3.0) && near(missed(3, 1, 2), 1.0 / 3.0) && near(missed(5, 2, 2), 0.3));
        assert_eq!([missed(3, 2, 2), missed(3, 3, 1), missed(5, 2, 4), missed(3, 1, 3)], [Some(0.0); 4]);
    }

    #[test]
    fn majorities_follow_the_binomial_distribution() {
        // 0.9^3 + 3 * 0.1 * 0.9^2
        let three = at(&Law::MajorityUp {}, 3, 0.1).unwrap();
        assert!((three - 0.972).abs() < 1e-12, "{three}");
        assert_eq!(at(&Law::MajorityUp {}, 5, 0.0), Some(1.0));
        assert_eq!(at(&Law::MajorityUp {}, 5, 1.0), Some(0.0));
        let half = at(&Law::MajorityUp {}, 7, 0.5).unwrap();
        assert!((half - 0.5).abs() < 1e-12, "an odd number is as likely to have a majority up as down: {half}");
        let five = at(&Law::MajorityUp {}, 5, 0.1).unwrap();
        assert!(at(&Law::TwoThirdsUp {}, 5, 0.1).unwrap() < five);
    }
}

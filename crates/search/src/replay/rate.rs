//! How often a failure shows, and what passing runs prove against that.

use serde::{Deserialize, Serialize};
use std::fmt;

/// A result counts as certain if chance explains it at most this often.
const CHANCE_MAX: PerMillion = PerMillion(10_000);

/// A wrong fix often narrows the window of its bug. So the runs must also exclude a rate this many times lower.
const NARROWING: u64 = 4;

/// A failure has become far more frequent if its odds have grown by this factor.
const ODDS_FACTOR: u128 = 4;

const MILLION: u128 = 1_000_000;
/// The value of 1 in fractions that are multiplied many times.
const ONE: u128 = 1 << 40;

/// A probability, rounded up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct PerMillion(pub u32);

impl PerMillion {
    fn of(part: u128, whole: u128) -> Self {
        PerMillion(part.saturating_mul(MILLION).div_ceil(whole).clamp(1, MILLION) as u32)
    }
}

/// The share of some seeds that have failed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Counts")]
pub struct Rate {
    /// The number of seeds that have failed.
    pub failed: u32,
    /// The number of all seeds.
    pub seeds: u32,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Counts {
    failed: u32,
    seeds: u32,
}

impl TryFrom<Counts> for Rate {
    type Error = String;

    fn try_from(Counts { failed, seeds }: Counts) -> Result<Self, String> {
        match failed <= seeds {
            true => Ok(Rate { failed, seeds }),
            false => Err(format!("found {failed} failed seeds, expected at most all {seeds}")),
        }
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} {}", self.failed, self.seeds, if self.seeds == 1 { "seed" } else { "seeds" })
    }
}

impl Rate {
    /// Cuts counts down to what a file can hold.
    pub fn of(failed: u64, seeds: u64) -> Rate {
        let [failed, seeds] = [failed.min(seeds), seeds].map(|count| u32::try_from(count).unwrap_or(u32::MAX));
        Rate { failed, seeds }
    }

    pub(super) fn passed(self) -> u32 {
        self.seeds - self.failed
    }

    /// Returns whether this rate is far above an earlier one, and more so than chance explains.
    pub fn is_far_above(self, earlier: Rate) -> bool {
        let cross = |one: Rate, other: Rate| u128::from(one.failed) * u128::from(other.passed());
        cross(self, earlier) >= ODDS_FACTOR * cross(earlier, self) && self.chance_against(earlier) <= CHANCE_MAX
    }

    /// Fisher's exact test: the chance that these seeds get at least their share of all failures, if both groups have
    /// one rate.
    fn chance_against(self, other: Rate) -> PerMillion {
        // The weights of the tables with the same margins. The observed one has `ONE`.
        let cells = [self.failed, self.passed(), other.failed, other.passed()].map(u128::from);
        let further = |[failed, passed, other_failed, other_passed]: [u128; 4]| {
            let (mut weight, mut sum) = (ONE, 0_u128);
            for moved in 0..passed.min(other_failed) {
                let (from, to) =
                    ((passed - moved) * (other_failed - moved), (failed + moved + 1) * (other_passed + moved + 1));
                weight = weight.saturating_mul(from) / to;
                sum += weight;
                // The other tables no longer matter then.
                if weight == 0 || sum > ONE * MILLION * MILLION {
                    break;
                }
            }
            sum
        };

        let (above, below) = (further(cells), further([cells[2], cells[3], cells[0], cells[1]]));
        PerMillion::of(ONE + above, ONE + above + below)
    }
}

/// What the runs of a changed program must exclude.
#[derive(Clone, Copy, Debug)]
pub enum Hypothesis {
    /// The failure shows as in the control, or up to `NARROWING` times less often.
    Measured(Rate),
    /// It shows in one of this many seeds.
    Assumed(u64),
}

impl Hypothesis {
    /// Returns the chance that so many seeds pass although it holds.
    fn chance_after(self, seeds: u64) -> PerMillion {
        match self {
            Hypothesis::Measured(control) => control.chance_against(Rate::of(0, seeds / NARROWING)),
            Hypothesis::Assumed(one_in) => {
                let one_in = u128::from(one_in);
                let all_pass = (0..seeds.min(MILLION as u64)).fold(ONE, |all, _| (all * (one_in - 1)).div_ceil(one_in));
                PerMillion::of(all_pass, ONE)
            }
        }
    }

    /// Returns the number of passing seeds that exclude it. No number excludes a control without a failure.
    pub fn seeds_needed(self) -> Option<u64> {
        let is_enough = |seeds: &u64| self.chance_after(*seeds) <= CHANCE_MAX;
        let mut enough = (0..u32::BITS).map(|bit| 1 << bit).find(is_enough)?;

        let mut too_few = enough / 2;
        while too_few + 1 < enough {
            let middle = too_few.midpoint(enough);
            if is_enough(&middle) { enough = middle } else { too_few = middle }
        }
        Some(enough)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_chances_are_those_of_fishers_test() {
        // The tea tasting: 1 of 70 for four right cups, and 17 of 70 for three.
        assert_eq!(Rate::of(4, 4).chance_against(Rate::of(0, 4)), PerMillion(14_286));
        assert_eq!(Rate::of(3, 4).chance_against(Rate::of(1, 4)), PerMillion(242_858));
        assert_eq!(Rate::of(0, 9).chance_against(Rate::of(5, 9)), PerMillion(1_000_000));
        assert_eq!(Rate::of(1, 98).chance_against(Rate::of(0, 1)), PerMillion(989_899));

        let all = u64::from(u32::MAX);
        assert_eq!(Rate::of(all / 2, all).chance_against(Rate::of(5, all)), PerMillion(1));
    }

    #[test]
    fn a_rarer_failure_needs_more_seeds() {
        let needed = |failed, seeds| Hypothesis::Measured(Rate::of(failed, seeds)).seeds_needed();
        // Three further seeds give 1 of 165, and one failure in ten seeds needs 990 to give 1 of 100.
        assert_eq!([needed(8, 8), needed(1, 10), needed(0, 80)], [Some(3 * NARROWING), Some(990 * NARROWING), None]);
        // The logarithm of 0.01 to the base 59/60 is 274.001.
        assert_eq!(Hypothesis::Assumed(60).seeds_needed(), Some(275));
    }

    #[test]
    fn only_a_large_and_certain_rise_is_far_above() {
        assert!(Rate::of(16, 16).is_far_above(Rate::of(8, 16)));
        assert!(Rate::of(40, 300).is_far_above(Rate::of(1, 300)));
        assert!(!Rate::of(3, 30).is_far_above(Rate::of(0, 30)), "chance explains it");
        assert!(!Rate::of(2_000, 100_000).is_far_above(Rate::of(1_000, 100_000)), "it is too small");
        assert!(!Rate::of(16, 16).is_far_above(Rate::of(16, 16)));
    }
}

//! A sequential test of whether choices are uniform, with integers only.
//!
//! The test bets on each choice, in proportion to how often each option has won so far. Against uniform choices the
//! game is fair, so the wealth ever reaches x times the stake with a probability of at most 1/x (Ville's inequality).
//! That holds however long the run is. Against any bias, the wealth grows exponentially. Rounding only lowers it.

use super::checks::Check;
use splitbrain_core::node::SortedMap;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// The wins that each option has before the first choice. More of them favour the search for small biases.
const PRIOR: u64 = 16;

/// All tests of a run together raise a false alarm with a probability of at most 2^-30, which is below 10^-9.
const ODDS_BITS: i64 = 30;

/// The tests of a run: one for each kind of choice and number of options.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Uniformity {
    tests: SortedMap<(&'static str, usize), Test>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Test {
    wins: Vec<u64>,
    choices: u64,
    /// The wealth is `mantissa` · 2^(`exponent` − 63). The highest bit of the mantissa is set.
    mantissa: u64,
    exponent: i64,
    /// The exponent at which the test fails.
    limit: i64,
}

impl Uniformity {
    /// Notes that a choice among `options` has taken the one at `place`. `what` names the options, in the plural.
    pub fn note(&mut self, what: &'static str, place: usize, options: usize, results: &mut CheckResults) {
        if options < 2 {
            return;
        }

        let number = self.tests.len() as u64 + 1;
        let test = self.tests.entry((what, options)).or_insert_with(|| Test::new(options, number));
        test.bet(place);

        results.require(Check::Uniform as usize, test.exponent < test.limit, || {
            let least = test.wins.iter().min().expect("there are options");
            let most = test.wins.iter().max().expect("there are options");
            evidence!(
                "not-uniform",
                "{options} {what} got between {least} and {most} of {} random choices each",
                test.choices
            )
        });
    }
}

impl Test {
    /// Creates test `number` of a run, from 1. It gets 1 / (`number` · (`number` + 1)) of the risk, and these parts add
    /// up to 1.
    fn new(options: usize, number: u64) -> Self {
        let part_bits = (number * (number + 1)).next_power_of_two().ilog2();
        let limit = ODDS_BITS + i64::from(part_bits);
        Test { wins: vec![0; options], choices: 0, mantissa: 1 << 63, exponent: 0, limit }
    }

    fn bet(&mut self, place: usize) {
        let options = self.wins.len() as u64;
        let paid = u128::from(options * (self.wins[place] + PRIOR));
        let staked = u128::from(self.choices + options * PRIOR);
        let wealth = u128::from(self.mantissa) * paid / staked;

        let highest_bit = wealth.ilog2();
        self.mantissa = ((wealth << (127 - highest_bit)) >> 64) as u64;
        self.exponent += i64::from(highest_bit) - 63;

        self.wins[place] += 1;
        self.choices += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(options: usize, places: impl IntoIterator<Item = usize>) -> Test {
        let mut test = Test::new(options, 1);
        for place in places {
            test.bet(place);
        }
        test
    }

    /// The bound on false alarms rests on this: over all sequences of choices, the mean wealth is at most the stake.
    #[test]
    fn the_game_is_fair() {
        let sequences = 3_usize.pow(8);
        let mut total = 0;
        for sequence in 0..sequences {
            let test = after(3, (0..8).map(|digit| sequence / 3_usize.pow(digit) % 3));
            total += u128::from(test.mantissa) << (test.exponent + 16);
        }

        let stakes = (sequences as u128) << (63 + 16);
        assert!(total <= stakes && total > stakes - (stakes >> 50), "{total} of {stakes}");
    }

    #[test]
    fn a_share_of_two_fifths_among_three_options_fails() {
        let biased = after(3, [0, 1, 2, 0, 1, 2, 0, 1, 2, 0].into_iter().cycle().take(3000));
        assert!(biased.exponent >= biased.limit, "{biased:?}");

        let even = after(3, (0..3).cycle().take(3000));
        assert!(even.exponent < 0, "{even:?}");
    }
}

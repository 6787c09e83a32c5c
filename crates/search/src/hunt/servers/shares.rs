//! Divides the runs of a hunt among their kinds. A kind gets up to three times its least share while it reaches new
//! places.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Turn {
    Branch,
    Short,
    /// An episode that has led to a rare place, with other times, targets and clients.
    Again,
    /// A run whose packets overtake each other.
    Reordering,
    Plan,
    Own,
}

const LEAST: [(Turn, u64); 6] =
    [(Turn::Branch, 5), (Turn::Short, 4), (Turn::Again, 2), (Turn::Reordering, 1), (Turn::Plan, 1), (Turn::Own, 1)];

/// The yield of a kind all of whose recent runs have reached something new.
const FULL: u64 = 1 << 10;
/// The latest run makes up one of this many parts of a yield.
const MEMORY: u64 = 6;

pub struct Shares {
    yields: [u64; LEAST.len()],
    /// What each kind has earned and not yet used.
    credits: [i64; LEAST.len()],
}

impl Default for Shares {
    fn default() -> Self {
        Shares { yields: [FULL / 2; LEAST.len()], credits: [0; LEAST.len()] }
    }
}

impl Shares {
    /// Chooses among the kinds that have something to try, as in a smooth weighted round robin.
    pub fn next(&mut self, is_possible: impl Fn(Turn) -> bool) -> Turn {
        let possible = Vec::from_iter((0..LEAST.len()).filter(|kind| is_possible(LEAST[*kind].0)));
        let mut sum = 0;
        for &kind in &possible {
            let weight = (LEAST[kind].1 * (FULL + 2 * self.yields[kind])) as i64;
            self.credits[kind] += weight;
            sum += weight;
        }

        let kind = possible.into_iter().min_by_key(|kind| -self.credits[*kind]).expect("a short run is possible");
        self.credits[kind] -= sum;
        LEAST[kind].0
    }

    /// A fault at a place where it has never struck is half as good as a new place.
    pub fn learn(&mut self, turn: Turn, has_new_place: bool, has_new_pair: bool) {
        let gain = if has_new_place { FULL } else { u64::from(has_new_pair) * FULL / 2 };
        let kind = LEAST.iter().position(|(other, _)| *other == turn).expect("all kinds are listed");
        self.yields[kind] = (self.yields[kind] * (MEMORY - 1) + gain) / MEMORY;
    }
}

/// The basic episodes come first. One try often misses a bug that an episode can show, and chance would seldom draw it
/// again. So they then take turns with random ones.
pub struct Episodes<T> {
    basic: Vec<T>,
    count: usize,
}

impl<T: Clone> Episodes<T> {
    /// Begins after `count` turns.
    pub fn new(basic: Vec<T>, count: usize) -> Self {
        Episodes { basic, count }
    }

    /// Returns `None` if it is the turn of a random episode.
    pub fn next_basic(&mut self) -> Option<T> {
        let index = match self.count.checked_sub(self.basic.len()) {
            None => Some(self.count),
            Some(later) => later.is_multiple_of(2).then_some(later / 2 % self.basic.len()),
        };
        self.count += 1;
        index.map(|index| self.basic[index].clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_basic_episodes_come_first_and_then_in_every_second_run() {
        let mut episodes = Episodes::new(vec!['a', 'b', 'c'], 0);
        assert_eq!(String::from_iter((0..11).map(|_| episodes.next_basic().unwrap_or('?'))), "abca?b?c?a?");
    }

    #[test]
    fn the_kind_that_reaches_new_places_gets_more_runs_and_none_starves() {
        let runs_of = |fruitful: Turn, counted: Turn| {
            let mut shares = Shares::default();
            let turn = |_| {
                let turn = shares.next(|turn| turn != Turn::Own && turn != Turn::Reordering);
                shares.learn(turn, turn == fruitful, false);
                turn
            };
            (0..1400).map(turn).filter(|turn| *turn == counted).count()
        };
        assert!((280..=300).contains(&runs_of(Turn::Plan, Turn::Plan)));
        assert!((60..=75).contains(&runs_of(Turn::Branch, Turn::Plan)));
        assert_eq!(runs_of(Turn::Own, Turn::Own), 0);
    }
}

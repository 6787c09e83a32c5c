//! Percentiles by the nearest-rank method: the lowest value that a percentage of all values do not exceed.

/// Returns the rank of a percentile among `count` values. The lowest value has rank 1.
pub fn rank(count: u64, percent: u64) -> u64 {
    (count * percent).div_ceil(100).max(1)
}

/// Returns a percentile of values in ascending order, or `None` if there are none.
pub fn of<T: Copy>(sorted: &[T], percent: u64) -> Option<T> {
    sorted.get(rank(sorted.len() as u64, percent) as usize - 1).copied()
}

#[cfg(test)]
mod tests {
    use super::of;

    #[test]
    fn a_percentile_is_one_of_the_values() {
        let found = [0, 25, 26, 50, 99, 100].map(|percent| of(&[10, 20, 30, 40], percent));
        assert_eq!(found, [10, 10, 20, 20, 40, 40].map(Some));
        assert_eq!(of::<u64>(&[], 50), None);
    }
}

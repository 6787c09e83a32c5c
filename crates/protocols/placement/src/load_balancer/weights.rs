//! The three weighted policies. Each gives every backend as many turns as its weight, and they differ in the order.

use super::{Bug, Config};
use crate::families::load_balancing::Policy;

/// Returns the turns of one window, as positions in `weights`.
pub fn window(weights: &[u32], config: &Config) -> Vec<usize> {
    let weights = reduce(weights);
    if config.policy == Policy::EarliestDeadline {
        by_deadline(&weights)
    } else if config.policy == Policy::SmoothWeighted && !config.bugs.makes(Bug::WeightsServedInBursts) {
        smooth(&weights)
    } else {
        turns(&weights).map(|(place, _)| place).collect()
    }
}

/// Divides the weights by their greatest common divisor, which keeps the window short.
fn reduce(weights: &[u32]) -> Vec<i64> {
    let least = weights.iter().copied().min().expect("a backend is healthy");
    let divides_all = |divisor: &u32| weights.iter().all(|weight| weight.is_multiple_of(*divisor));
    let divisor = (1..=least).rfind(divides_all).expect("a healthy backend has a weight");
    weights.iter().map(|weight| (weight / divisor).into()).collect()
}

/// Iterates over the turns of one backend after the other, each with its number from 1.
fn turns(weights: &[i64]) -> impl Iterator<Item = (usize, i64)> {
    weights.iter().enumerate().flat_map(|(place, weight)| (1..=*weight).map(move |turn| (place, turn)))
}

/// Turn k of a backend with weight w has the deadline k / w.
fn by_deadline(weights: &[i64]) -> Vec<usize> {
    let mut turns: Vec<(usize, i64)> = turns(weights).collect();
    turns.sort_by(|one, other| (one.1 * weights[other.0]).cmp(&(other.1 * weights[one.0])));
    turns.into_iter().map(|(place, _)| place).collect()
}

/// In each turn, every backend gains its weight. The richest one is chosen, and pays the sum of all weights.
fn smooth(weights: &[i64]) -> Vec<usize> {
    let sum: i64 = weights.iter().sum();
    let mut credits = vec![0; weights.len()];
    let mut order = Vec::new();

    for _ in 0..sum {
        for (credit, weight) in credits.iter_mut().zip(weights) {
            *credit += weight;
        }

        let richest = (0..credits.len()).rev().max_by_key(|place| credits[*place]).expect("a backend is healthy");
        credits[richest] -= sum;
        order.push(richest);
    }
    order
}

//! The rules that define the order of turns under the three weighted policies.

use super::facts::Policy;

/// Returns whether the turns of a window follow the policy from one of them on, because a balancer may begin anywhere.
/// `turns` contains positions in `weights`. The search begins at `hint`, and returns the turn that it has found.
pub(super) fn find_start(policy: Policy, weights: &[u64], turns: &[usize], hint: usize) -> Option<usize> {
    let mut starts = (0..turns.len()).map(|offset| (hint + offset) % turns.len());
    starts.find(|start| follows(policy, weights, turns[*start..].iter().chain(&turns[..*start])))
}

fn follows<'a>(policy: Policy, weights: &[u64], turns: impl Iterator<Item = &'a usize>) -> bool {
    let sum: u64 = weights.iter().sum();
    let mut had = vec![0; weights.len()];

    for (number, &chosen) in (1..).zip(turns) {
        let precedes = |other: usize| match policy {
            // The backend that lags furthest behind its share of the turns comes first.
            Policy::SmoothWeighted => {
                number * weights[other] + had[chosen] * sum > number * weights[chosen] + had[other] * sum
            }
            // The next deadline of a backend is (its turns + 1) / its weight.
            Policy::EarliestDeadline => (had[other] + 1) * weights[chosen] < (had[chosen] + 1) * weights[other],
            // A backend gets all its turns before the next one gets any.
            _ => other < chosen && had[other] < weights[other],
        };
        if (0..weights.len()).any(precedes) {
            return false;
        }
        had[chosen] += 1;
    }
    true
}

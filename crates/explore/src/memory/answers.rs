//! Counts through the choices of a step.

/// Advances to the next combination of answers, like an odometer. Increases the last answer that can grow, and removes
/// those after it, because different questions may follow. Returns false after the last combination.
pub(super) fn next_answers(answers: &mut Vec<u64>, asked: &[u64]) -> bool {
    assert_eq!(answers.len(), asked.len(), "every question has been answered");
    let Some(place) = (0..asked.len()).rev().find(|place| answers[*place] + 1 < asked[*place]) else { return false };
    answers.truncate(place + 1);
    answers[place] += 1;
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_are_counted_through_even_where_one_decides_what_is_asked_next() {
        // The first choice has 3 options. After the second option, there is another choice with 2 options.
        let asked = |answers: &[u64]| if answers.first() == Some(&1) { vec![3, 2] } else { vec![3] };
        let (mut answers, mut seen) = (vec![], vec![]);
        loop {
            let asked = asked(&answers);
            answers.resize(asked.len(), 0);
            seen.push(answers.clone());
            if !next_answers(&mut answers, &asked) {
                break;
            }
        }
        assert_eq!(seen, [vec![0], vec![1, 0], vec![1, 1], vec![2]]);
    }
}

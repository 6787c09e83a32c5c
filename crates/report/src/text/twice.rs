//! Reports the result of running a seed twice.

use crate::text::trace::{entry, seconds};
use serde_json::{Value, json};
use splitbrain_scenario::{Difference, Divergence, Twice};

/// Formats the details of a difference. The caller writes the sentence that introduces them.
pub(crate) fn lines(difference: &Difference) -> Vec<String> {
    let Difference { digests: [first, second], verdicts: [one, other], parting: divergence, .. } = difference;
    let mut lines = vec![format!("first run   {first}, {one}"), format!("second run  {second}, {other}")];
    match divergence {
        None => lines.push("the two traces are equal: the protocol may keep state from one run to the next".to_owned()),
        Some(divergence) => {
            let [first, second] = entries(divergence);
            lines.push(format!(
                "they differ from step {} on, at entry {} of the trace{}",
                divergence.step(),
                divergence.entry,
                at(divergence)
            ));
            lines.push(format!("first run   {first}"));
            lines.push(format!("second run  {second}"));
        }
    }
    lines
}

fn at(divergence: &Divergence) -> String {
    let time = divergence.lines.iter().flatten().map(|line| line.time).min();
    time.map_or_else(String::new, |time| format!(", at {}s", seconds(time)))
}

fn entries(divergence: &Divergence) -> [String; 2] {
    divergence.lines.each_ref().map(|line| line.as_ref().map_or_else(|| "(has ended)".to_owned(), entry))
}

/// Returns the result as JSON. It is null if no two runs were compared.
pub fn json(twice: Option<&Twice>) -> Value {
    match twice {
        None | Some(Twice::Interrupted) => Value::Null,
        Some(Twice::Same) => json!({ "same": true }),
        Some(Twice::Differs(difference)) => difference_json(difference),
    }
}

/// Returns a difference as JSON.
pub fn difference_json(difference: &Difference) -> Value {
    let divergence = difference.parting.as_ref().map(|found| {
        let [first, second] = entries(found);
        let time = found.lines.iter().flatten().map(|line| line.time.0).min();
        json!({ "step": found.step(), "entry": found.entry, "time_ns": time, "first": first, "second": second })
    });
    json!({
        "same": false,
        "differs": difference.parts,
        "digests": difference.digests,
        "verdicts": difference.verdicts,
        "parting": divergence,
    })
}

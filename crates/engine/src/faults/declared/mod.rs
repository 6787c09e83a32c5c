//! Faults as declared in a scenario, with a trigger, a target and a duration. They are plain data.
//! [`plan`](crate::faults::plan) draws their times and targets, before the run if possible.

mod check;
mod clock;
mod crash;
mod failpoint;
mod fault;
mod inside;
pub mod kinds;
mod macros;
mod party;
mod sentence;
mod shape;
mod spread;
mod target;
mod timing;

pub use clock::{ClockChange, Ppm, Shift, Strobe};
pub use crash::{RestartDisk, Unsynced};
pub(crate) use fault::wish;
pub use fault::{Fault, KindInfo};
pub use inside::{Count, Inside};
pub use kinds::*;
pub(crate) use party::Parties;
pub use party::{Party, Route};
pub use shape::{OneWay, Shape};
pub use spread::Spread;
pub use target::Target;
pub use timing::{Length, Timing};

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{from_value, json};

    /// Every word that `list` prints is valid in a scenario, and no word is missing.
    #[test]
    fn words_are_what_a_scenario_writes() {
        for (word, _) in Target::words() {
            assert_eq!(from_value::<Target>(json!(word)).unwrap().to_string(), word);
        }
        for (word, _) in Shape::words() {
            let written = match *word {
                "isolate" | "one-way-in" | "one-way-out" => json!({ (*word): "n1" }),
                "groups" => json!({ "groups": [["n1"], ["n2"]] }),
                "links" => json!({ "links": [{ "from": ["n1"], "to": ["n2"] }] }),
                simple => json!(simple),
            };
            let shape: Shape = from_value(written.clone()).unwrap();
            assert_eq!(serde_json::to_value(&shape).unwrap(), written);
        }
        for KindInfo { word, about, keys } in KINDS {
            assert!(about.ends_with('.') && !keys.is_empty(), "{word}");
        }
        let unknown = from_value::<Fault>(json!({ "explode": {} })).unwrap_err().to_string();
        assert!(KINDS.iter().all(|KindInfo { word, .. }| unknown.contains(&format!("`{word}`"))), "{unknown}");
    }
}

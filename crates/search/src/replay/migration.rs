//! Converts the control in a failure file of an earlier release while it is read.

use super::{Control, Rate};
use crate::hunt::StoredPlace;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Map, Value};
use splitbrain_engine::faults::declared::{Fault, Kind};

/// The keys of a [`Control`] in any release.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct StoredControl {
    rate: Rate,
    #[serde(default)]
    shared: bool,
    #[serde(default)]
    places: Vec<StoredPlace>,
    written: Option<Map<String, Value>>,
    near: Option<StoredPlace>,
    /// 9de6826a measured `rate` with a failpoint instead of a restart, and this one as we do.
    unanchored: Option<Rate>,
    /// That failpoint.
    anchor: Option<Anchor>,
    /// The time of its strike.
    #[serde(rename = "strike")]
    _strike: Option<IgnoredAny>,
}

#[derive(Deserialize)]
struct Anchor {
    fault: Fault,
}

impl From<StoredControl> for Control {
    fn from(stored: StoredControl) -> Control {
        let near = match stored.anchor.map(|anchor| anchor.fault.kind) {
            Some(Kind::Failpoint(failpoint)) => StoredPlace::of_failpoint(&failpoint),
            _ => stored.near,
        };
        let rate = stored.unanchored.unwrap_or(stored.rate);
        Control { rate, shared: stored.shared, places: stored.places, written: stored.written, near }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_anchor_becomes_a_place_and_takes_its_rate_with_it() {
        let fault = json!({ "failpoint": { "does": "crash", "call": "sync", "file": "state" } });
        let old = json!({
            "rate": { "failed": 9, "seeds": 10 },
            "unanchored": { "failed": 1, "seeds": 10 },
            "anchor": { "fault": fault },
            "strike": "1s",
        });

        let control: Control = splitbrain_scenario::json_of(&old.to_string()).unwrap();
        assert_eq!((control.rate.failed, &json!(control)["near"]["subject"]), (1, &json!("state")));
        assert_eq!(serde_json::from_value::<Control>(json!(control)).unwrap(), control);
    }
}

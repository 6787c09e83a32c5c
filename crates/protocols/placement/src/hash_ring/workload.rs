//! The workload of a ring by default, and what its measures need.

use splitbrain_core::node::workload::{MeasureNeeds, PlainWorkload};

pub(super) const PLAIN_WORKLOAD: PlainWorkload = PlainWorkload {
    about: "the clients look keys up, and change no members",
    mix: &[("lookup", 9), ("survey", 1)],
    keys: None,
    single_clients: None,
};

/// With few keys, chance would add an imbalance of its own. A survey of many keys is costly, so it is rare.
const SURVEYS_OF_MANY_KEYS: &[(&str, &str)] = &[
    ("config.keys", "65536"),
    ("workload.mix", r#"{ "survey": 1 }"#),
    ("workload.clients", "1"),
    ("workload.think", r#""1s""#),
];

pub(super) const MEASURE_NEEDS: &[MeasureNeeds] = &[
    MeasureNeeds {
        measures: &["imbalance", "load-max", "load-p99", "load-p90", "load-p50", "load-p10", "load-p1"],
        settings: SURVEYS_OF_MANY_KEYS,
        needs_change: false,
        changed_by: &[],
    },
    MeasureNeeds { measures: &["moved"], settings: &[], needs_change: true, changed_by: &["evict_after"] },
];

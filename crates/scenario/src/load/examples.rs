//! The examples that follow the errors in a section. They are fixed, so none is a guess at what the user means.

use crate::text::problem::{Problem, ProblemKind};
use crate::text::sections::lies_in;
use splitbrain_core::text::escape::QUOTE;

/// The examples of each section. The first ones are for an unknown key outside of all sections.
#[rustfmt::skip]
const EXAMPLES: [(&str, [&str; 3]); 6] = [
    ("", [
        "disk: { sync: 1ms..5ms }",
        "network: { zones: { east: [n1, n2], west: [n3] }, rtt: { east: { west: 80ms } } }",
        "expect: { availability-at-least: 99% }  # all guarantees are checked without it too",
    ]),
    ("network", [
        "network: { latency: 10ms..30ms, loss: 2%, duplication: 1%, transport: tcp }",
        "network: { zones: { east: [n1, n2], west: [n3] }, rtt: { east: { west: 80ms } } }",
        "network: { overrides: [{ between: [n1, all], network: { latency: 50ms } }] }",
    ]),
    ("run", [
        "duration: 12s",
        "run: { for: 12s, after_faults: 2s }",
        "run: { survivors: all }  # every node heals when the faults end",
    ]),
    ("disk", [
        "disk: { sync: 2ms }",
        "disk: { sync: 1ms..5ms }",
        "disk: { sync: { p50: 1ms, p99: 10ms, max: 50ms } }",
    ]),
    ("workload", [
        "workload: { clients: 4, operations: 100, think: 10ms }  # each client waits for its answer",
        "workload: { rate: 100, deadline: 1s }  # so many requests arrive in a second",
        "workload: { keys: 10, mix: { get: 4, put: 1 } }  # whole weights, for this protocol's operations",
    ]),
    ("expect", [
        "expect: { holds: [all] }  # the default: every guarantee of safety and of progress",
        "expect: { availability-at-least: 99%, latency-p99-at-most: 200ms, unavailable-at-most: 2s }",
        "expect: { violates: durable-before-send }  # the name of one check that must fail",
    ]),
];

/// Adds the examples of each section to its last error.
pub(crate) fn add_examples(problems: &mut [Problem]) {
    for (section, examples) in EXAMPLES {
        let is_in_section = |problem: &&mut Problem| match &problem.kind {
            ProblemKind::UnknownKey(key) if *key == problem.key => section.is_empty(),
            _ => !section.is_empty() && lies_in(&problem.key, section),
        };
        if let Some(last) = problems.iter_mut().rfind(is_in_section) {
            last.message += &format!("{QUOTE}examples:{QUOTE}  {}", examples.join(&format!("{QUOTE}  ")));
        }
    }
}

//! The scenarios of a sweep, and the parts of the campaign that they form.

use crate::args::SweepArgs;
use crate::shared::campaign::{Part, Stops, Work, input};
use crate::shared::open::Opened;
use serde_json::json;
use splitbrain_scenario::{Prepared, SeedRange};
use std::path::Path;

/// A scenario with one combination of the values of `--vary`.
pub(super) struct Swept<'s> {
    pub opened: Opened<'s>,
    /// The same scenario without faults.
    pub baseline: Option<Box<Prepared>>,
    pub path: &'s Path,
    pub set: &'s [String],
    /// The number of scenarios before this one.
    pub place: usize,
}

impl Swept<'_> {
    pub fn name(&self) -> String {
        [&self.opened.scenario.id].into_iter().chain(self.set).cloned().collect::<Vec<_>>().join(" ")
    }

    pub fn seeds(&self, args: &SweepArgs) -> SeedRange {
        let file = &self.opened.scenario.file;
        args.seeds.filter(|_| file.schedule.is_none()).unwrap_or_else(|| file.seeds_to_sweep())
    }

    /// Returns the number of its part. The runs without faults are the next part.
    pub fn part(&self) -> usize {
        self.place * (1 + usize::from(self.baseline.is_some()))
    }
}

/// Returns the number of failures after which the sweep of a scenario stops.
pub(super) fn failures_max(args: &SweepArgs) -> Option<u64> {
    if args.until_failure { Some(1) } else { args.max_fail }
}

/// Describes a sweep in which each file has `variants` combinations of values.
pub(super) fn of<'s>(all: &'s [Swept], variants: usize, args: &SweepArgs) -> Work<'s> {
    let mut work = Work { json: args.json, ..Work::default() };
    for swept in all {
        let (scenario, seeds) = (&swept.opened.scenario, swept.seeds(args));
        let (name, ready) = (swept.name(), Some(&*swept.opened.ready));
        work.parts.push(Part { name: name.clone(), seeds, ready, scenario: Some(scenario) });
        if swept.baseline.is_some() {
            work.parts.push(Part { name: format!("{name} without faults"), seeds, ready: None, scenario: None });
        }
        work.content.push(json!(scenario.file).to_string());
        if swept.place.is_multiple_of(variants) {
            work.inputs.push(input(swept.path, &scenario.origin, &scenario.text));
        }
    }

    work.options = args.changes.overrides().iter().map(|change| format!("--set {change}")).collect();
    work.options.extend(args.changes.swarm.then(|| "--swarm".to_owned()));
    work.options.extend(args.twice.then(|| "--twice".to_owned()));
    if let Some(most) = failures_max(args) {
        work.options.push(format!("--max-fail {most}"));
        work.stops = Stops::Somewhere;
    }
    work
}

//! A generator of IDs: `generate` returns a value of any type, and never the same one twice.

use super::report::{Operations, Report};
use splitbrain_core::compact::Lookup;

pub(super) fn check(all: &Operations, report: &mut Report) {
    let mut first = Lookup::new();
    for (index, id) in all.iter().filter_map(|(index, operation)| Some((*index, operation.result()?))) {
        report.checked += u64::from(!first.is_empty());
        let earlier = *first.entry(id).or_insert(index);
        if earlier != index {
            report.note("duplicate", &[earlier, index], || format!("an ID was generated twice: {id}"));
        }
    }
    report.count("distinct IDs", first.len());
}

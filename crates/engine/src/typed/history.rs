//! The history of a completed run, with the checks and measures of its family.

use crate::erased::FamilyHistory;
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::history::{History, json_line};
use splitbrain_core::spec::history_check::Checked;
use splitbrain_core::spec::measure::{Arguments, Sample};
use std::any::Any;

pub(crate) struct TypedHistory<F: FamilySpec>(pub History<F>);

impl<F: FamilySpec> FamilyHistory for TypedHistory<F> {
    fn checker(&self) -> Box<dyn FnMut(usize) -> Checked + '_> {
        Box::new(F::history_checker(&self.0))
    }

    fn sample(&self, place: usize, events: usize, arguments: &Arguments) -> Sample {
        let measure = &F::MEASURES[place];
        let events = if F::MEASURED_WITH_READ_BACK.contains(&measure.info.name) { self.0.len() } else { events };
        (measure.sample)(&self.0[..events].to_vec(), arguments)
    }

    fn counted(&self, config: Option<&serde_json::Value>) -> Vec<(&'static str, u64)> {
        F::counted(&self.0, config)
    }

    fn json_line(&self, event: usize) -> String {
        json_line::<F>(&self.0[event])
    }

    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref::<Self>().is_some_and(|other| self.0 == other.0)
    }
}

//! Compares a run with the limits on metrics.

use crate::judge::metric::Metric;
use crate::judge::outcome::{AnyRun, Finished};
use crate::judge::verdict::{Verdict, VerdictKind};
use crate::prepare::prepared::Prepared;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::summary::Ending;

impl Prepared {
    /// Compares a run that has ended well with the limits on metrics.
    pub(crate) fn with_limits(&self, run: AnyRun) -> AnyRun {
        if self.limits.is_empty() || run.summary.ending != Ending::Completed {
            return run;
        }
        let AnyRun { verdict, summary, history, recording, observations } = run;
        let (lines, operations, measured, twice) = Default::default();
        let mut run =
            Finished { verdict, summary, history: lines, recording, operations, measured, twice, observations };

        let (file, mut missed) = (&self.scenario.file, Vec::new());
        for limit in &self.limits {
            if let Metric::OfFamily(family) = &limit.metric {
                let place = self.protocol().measures().iter().position(|measure| measure.name == family.name());
                run.measured = place.map(|place| match history.sample(place, &family.arguments(file.nodes)) {
                    Sample::Nothing => run.observations.story.sample(place),
                    sample => sample,
                });
            }
            missed.extend(limit.judge(limit.metric.sample_from(&run, file, Nanos::ZERO), file.workload.deadline));
        }

        let Finished { mut verdict, summary, recording, observations, .. } = run;
        if let Some(kind) = missed.iter().map(|(kind, _)| *kind).max_by_key(|kind| kind.badness()) {
            if kind.badness() > verdict.kind.badness() {
                verdict = Verdict { kind, reasons: Vec::new(), unmet: (kind == VerdictKind::Unmet).then_some("limit") };
            }
            verdict.reasons.extend(missed.into_iter().map(|(_, why)| why));
        }
        AnyRun { verdict, summary, history, recording, observations }
    }
}

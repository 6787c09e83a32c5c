//! Compares a run with the limits on metrics.

use crate::judge::metric::Metric;
use crate::judge::outcome::{AnyRun, Finished};
use crate::judge::record::{Judgement, Subject};
use crate::judge::vacuous::without_load;
use crate::judge::verdict::VerdictKind;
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

        let (file, mut record) = (&self.scenario.file, std::mem::take(&mut run.verdict.record));
        for limit in &self.limits {
            if let Metric::OfFamily(family) = &limit.metric {
                let place = self.protocol().measures().iter().position(|measure| measure.name == family.name());
                run.measured = place.map(|place| match history.sample(place, &family.arguments(file.nodes)) {
                    Sample::Nothing => run.observations.story.sample(place),
                    sample => sample,
                });
            }
            let missed = limit.judge(limit.metric.sample_from(&run, file, Nanos::ZERO), file.workload.deadline);
            let unseen = || without_load(&limit.key, &run.summary).filter(|_| limit.metric.is_about_clients());
            let (kind, why) = missed.or_else(|| Some((VerdictKind::Undecided, unseen()?))).unzip();

            let judgement = kind.map_or(Judgement::Held, Judgement::giving);
            let key = (kind == Some(VerdictKind::Unmet)).then_some("limit");
            record.add(Subject::Limit, limit.key.clone(), judgement, why).key = key;
        }

        let (Finished { summary, recording, observations, .. }, verdict) = (run, record.verdict());
        AnyRun { verdict, summary, history, recording, observations }
    }
}

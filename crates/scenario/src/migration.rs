//! Finds the behaviour of its protocol that a schedule or a failure file was written for.
//!
//! A schedule does not name its release, so it is tried with each behaviour. The current one wins unless a former one
//! fits better. A violation in the current protocol is never traded for a pass.

mod predates;

use crate::{Prepared, Runnable, Scenario, ScenarioFile, Seed, VerdictKind};
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{FormerBehaviour, Revision};
use splitbrain_engine::erased::AnyOp;
use splitbrain_engine::faults::declared::{Fault, Kind, Target};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::schedule::{Line, ScheduleStep};

/// The releases, as they name themselves in the `source` of a file that they write.
const RELEASES: [(&str, Revision); 5] = [
    ("b049b61", Revision::Fourth),
    ("1638fea", Revision::Fourth),
    ("47a0bbad", Revision::Fourth),
    ("cb24a9e2", Revision::Fourth),
    ("39550568", Revision::Fifth),
];

/// Any protocol can have a replicated log as a part.
const FORMER_PARTS: FormerBehaviour = FormerBehaviour {
    revision: Revision::Fifth,
    difference: "the leader of a log does not pipeline, refills no empty disk, and counts confirmations of old terms",
    is_mistake: false,
};

/// How well a schedule fits a behaviour, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// A line is impossible. The behaviour that gets furthest names the line that is really wrong.
    Until {
        line: usize,
    },
    /// All lines are possible, but the violation that the file expects does not occur.
    WithoutViolation,
    Whole,
}

impl ScenarioFile {
    /// Iterates over the versions in the stamps of `source`: "written by version 0.1.0 (cb24a9e2) with `splitbrain …`".
    /// Returns the commit of each, which may be empty.
    fn stamps(&self) -> impl Iterator<Item = &str> {
        let stamps = self.source.iter().flat_map(|source| source.split("written by version ").skip(1));
        let versions = stamps.filter_map(|stamp| Some(stamp.split_once(" with `")?.0));
        let numbered = versions.filter(|version| version.starts_with(|first: char| first.is_ascii_digit()));
        numbered.map(|version| version.split_once('(').map_or("", |(_, commit)| commit))
    }

    /// Returns whether splitbrain has written this file.
    pub(crate) fn is_generated(&self) -> bool {
        self.stamps().next().is_some()
    }

    /// Returns the engine of the earliest release that has done so.
    pub(crate) fn written_by(&self) -> Option<Revision> {
        let release = |commit: &str| RELEASES.iter().find(|(name, _)| commit.starts_with(name));
        self.stamps().filter_map(release).map(|(_, revision)| *revision).min()
    }
}

impl Scenario {
    /// Returns whether this is a prepared failure file that runs with a former behaviour of its protocol.
    pub fn has_former_behaviour(&self) -> bool {
        self.former.is_some()
    }

    /// Returns whether one of the releases up to 39550568 has written this file. Their servers had a simpler TCP.
    pub fn predates_model_of_tcp(&self) -> bool {
        self.file.written_by().is_some_and(|release| release <= Revision::Fifth)
    }

    /// Returns a resolved scenario as the site of 39550568 ran it, for a link that it has made.
    #[must_use]
    pub fn of_former_link(mut self) -> Self {
        if let Some(workload) = self.before_plain.take().filter(|_| !self.changes_members()) {
            self.file.workload = *workload;
        }

        // The loader of that release gave these sentences their meaning, and its engine would not.
        let mut sentences = self.unresolved.short_faults.iter().filter_map(|place| self.file.faults.get(*place));
        if !sentences.any(|fault| matches!(fault.kind, Kind::Degrade(_) | Kind::Restart(_))) {
            let source = self.file.source.take().map_or(String::new(), |source| source + "; ");
            self.file.source = Some(source + "written by version 0.1.0 (39550568) with `splitbrain play`");
        }
        self
    }
}

impl Prepared {
    /// Selects the behaviour that fits a stored run. With `lenient`, the user asks what the current protocol does.
    pub(crate) fn migrated(self) -> Self {
        match &self.schedule {
            // The protocol of servers is their own code, and the timers in a schedule need their machine.
            Some(_) if self.kind().has_drivers && self.scenario.file.written_by().is_some() => {
                self.with_former_engine()
            }
            _ if self.scenario.file.lenient => self,
            Some(_) if !self.kind().has_former_behaviours => self,
            Some(_) => self.with_best_fit(),
            None => self.with_recorded_digest(),
        }
    }

    /// Iterates over the former behaviours of the protocol, beginning with those that differ least.
    fn former_behaviours(&self) -> impl Iterator<Item = FormerBehaviour> + use<> {
        let of_parts = self.kind().has_former_behaviours.then_some(FORMER_PARTS);
        of_parts.into_iter().chain(self.protocol().former_behaviours.iter().copied())
    }

    /// Returns how the engine of the release that has written this file ran it, if that can make a difference.
    fn former_engine(&self) -> Option<FormerBehaviour> {
        let is_fifth = self.scenario.file.written_by() == Some(Revision::Fifth);
        self.fourth_engine().filter(|_| !is_fifth).or(self.fifth_engine())
    }

    fn fifth_engine(&self) -> Option<FormerBehaviour> {
        let difference = "a random target can be down, `heal` ends only partitions, clients ask nodes that have not \
                          joined, and faults of one instant have another order";
        let has_faults = !self.scenario.file.faults.is_empty();
        has_faults.then_some(FormerBehaviour { revision: Revision::Fifth, difference, is_mistake: false })
    }

    fn fourth_engine(&self) -> Option<FormerBehaviour> {
        let file = &self.scenario.file;
        let repeats = |fault: &Fault| fault.timing.every.is_some() || fault.timing.whenever.is_some();
        let is_for_follower = |fault: &Fault| fault.targets().iter().any(|(target, _)| *target == Target::Follower);
        let difference = if self.protocol().uses_salt {
            "all seeds place the keys in the same way"
        } else if file.disk.budget.is_none() && file.faults.iter().any(Fault::damages_named_disks) {
            "the default of `disk.budget` also spares disks that a fault names"
        } else if file.faults.iter().any(|fault| matches!(fault.kind, Kind::Slow(_))) {
            "a slow node answers at once, and rests afterwards"
        } else if file.faults.len() > 1 || file.faults.iter().any(repeats) {
            "a fault can cut another one short"
        } else if self.kind().has_drivers {
            "the start of a driver and `gettimeofday` take turns"
        } else if file.faults.iter().any(is_for_follower) && self.kind().has_former_behaviours {
            "a `follower` can be any node but the leader"
        } else if self.kind().has_files && file.faults.iter().any(|fault| matches!(fault.kind, Kind::Crash(_))) {
            "a crash loses all changes that wait for `disk.sync`"
        } else {
            return None;
        };
        Some(FormerBehaviour { revision: Revision::Fourth, difference, is_mistake: false })
    }

    /// Returns whether an earlier release has saved this scenario with a seed, for example as a branch.
    fn is_saved_by_release(&self) -> bool {
        self.scenario.file.seed.is_some() && self.scenario.file.written_by().is_some()
    }

    /// Selects the behaviour with which the seed of a failure file gives the recorded run.
    fn with_recorded_digest(mut self) -> Self {
        // The variants of a prepared failure, such as its other futures, keep its behaviour.
        if self.scenario.former.is_some() {
            return Prepared { former: self.scenario.former, ..self };
        }

        let (Some(digest), Some(Seed(seed))) = (self.scenario.recorded_digest.clone(), self.scenario.file.seed) else {
            // A saved branch has no digest, but it names its release.
            if self.is_saved_by_release() {
                return self.with_former_engine();
            }
            return self.with_expected_failure();
        };

        // To compare digests, the nodes must be able to start.
        let can_run = !self.kind().needs_programs || self.scenario.needs_programs && self.is_saved_by_release();
        let is_fifth = self.scenario.file.written_by() == Some(Revision::Fifth);
        let engines = [self.fifth_engine(), self.fourth_engine().filter(|_| !is_fifth)];
        let of_engine: Vec<FormerBehaviour> = engines.into_iter().flatten().filter(|_| can_run).collect();
        if of_engine.is_empty() && !self.kind().has_former_behaviours {
            return self;
        }

        // A failure that a corrected mistake has caused must not come back. Earlier behaviours had that mistake too.
        let is_planted = self.scenario.file.without_bugs().is_some();
        let former = self.former_behaviours().take_while(|former| is_planted || !former.is_mistake);

        for behaviour in [None].into_iter().chain(of_engine.into_iter().chain(former).map(Some)) {
            self.former = behaviour;
            if self.run_from(seed, false).summary.digest == digest {
                self.scenario.former = behaviour;
                return self;
            }
        }
        Prepared { former: None, ..self }
    }

    /// Selects the engine of earlier releases, unless the seed gives the same run without it.
    fn with_former_engine(mut self) -> Self {
        let seed = self.scenario.file.seed.filter(|_| self.kind().is_cheap_to_repeat && self.former_engine().is_some());
        let digest = |prepared: &Self| seed.map(|Seed(seed)| prepared.run_from(seed, false).summary.digest);

        let current = digest(&self);
        self.former = self.former_engine();
        if current.is_some() && current == digest(&self) {
            self.former = None;
        }
        self
    }

    /// Keeps the verdict of a scenario that names the seed of a failure, if cb24a9e2 or an earlier release may have
    /// found that seed. This is the only choice that depends on a verdict, and it must not grow.
    fn with_expected_failure(mut self) -> Self {
        let Scenario { file, overrides, drawn, is_variant, .. } = &self.scenario;
        let is_as_written = overrides.is_empty() && drawn.is_none() && !is_variant;
        let expects_failure = file.expect.violates.is_some() || file.expect.stalls.is_some();
        let (Some(Seed(seed)), Some(former)) = (file.seed, self.fourth_engine()) else { return self };
        let can_compare = is_as_written && expects_failure && self.kind().is_cheap_to_repeat;
        if !can_compare || !predates::fifth_release(&self.scenario) {
            return self;
        }

        for behaviour in [None, Some(former)] {
            self.former = behaviour;
            if self.run_from(seed, false).verdict.kind == VerdictKind::Pass {
                self.scenario.former = behaviour;
                return self;
            }
        }
        Prepared { former: None, ..self }
    }

    fn with_best_fit(mut self) -> Self {
        let mut best = self.fit();
        for behaviour in self.former_behaviours() {
            if best == Fit::Whole {
                break;
            }

            let before = self.former.replace(behaviour);
            match self.fit() {
                fit if fit > best => best = fit,
                _ => self.former = before,
            }
        }
        self
    }

    fn fit(&self) -> Fit {
        let lines = self.schedule.as_deref().expect("only a schedule is migrated");
        let run = self.judged(self.play_strictly(lines, false, self.scripted_blueprint()));

        let expects_violation = self.scenario.file.expect.violates.is_some();
        match run.summary.ending {
            Ending::Unplayable(line) => Fit::Until { line: line.place },
            Ending::Completed if expects_violation && run.verdict.kind != VerdictKind::Pass => Fit::WithoutViolation,
            Ending::Completed | Ending::Violated(_) | Ending::Stalled(_) | Ending::Undecided(_) => Fit::Whole,
        }
    }

    /// Says that the verdict is not about the current protocol.
    pub(crate) fn warning_of_migration(&self) -> Option<String> {
        let difference = self.former?.difference;
        let origin = &self.scenario.origin;
        let protocol = &self.scenario.file.protocol;
        let runs = match (&self.schedule, self.scenario.has_former_behaviour()) {
            (Some(_), _) => "schedule plays",
            (None, true) => "failure repeats",
            (None, false) => "saved run repeats",
        };
        Some(format!("{origin}: this {runs} with `{protocol}` of an earlier release, in which {difference}"))
    }
}

/// Converts the orders in a schedule of servers from cb24a9e2, which wrote them as timers: `fire n1 order(stop)`.
pub(crate) fn convert_orders(lines: &mut [Line<AnyOp>]) {
    for line in lines {
        if let ScheduleStep::Fire(node, timer) = &line.what
            && let Some(order) = order_in_timer(timer)
        {
            line.what = ScheduleStep::Order(*node, order);
        }
    }
}

fn order_in_timer(name: &str) -> Option<Order> {
    let mut words: Vec<String> = name.strip_prefix("order(")?.strip_suffix(')')?.split(':').map(Into::into).collect();
    if let [_, _, files] = &mut words[..] {
        *files = serde_json::Value::from(percent_decoded(files)?).to_string();
    }
    words.join(" ").parse().ok()
}

fn percent_decoded(text: &str) -> Option<String> {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next()?);
    for part in parts {
        let (digits, rest) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(digits, 16).ok()?);
        bytes.extend(rest.bytes());
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::order::Harm;

    #[test]
    fn orders_that_were_timers_are_read() {
        let damage = Order::Damage { files: "Aä :/*.log", how: Harm::Truncate, draw: 7 };
        assert_eq!(order_in_timer("order(truncate:7:%41%c3%a4%20%3a/*.log)"), Some(damage));
        assert_eq!(order_in_timer("order(action:fail-over)"), Some(Order::Act("fail-over")));
        assert_eq!(order_in_timer("order(stop)"), Some(Order::Stop(Default::default())));
        assert_eq!(order_in_timer("wake"), None);
    }
}

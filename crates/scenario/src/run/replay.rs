//! Plays parts of a recorded run.

use crate::judge::observations::RunOptions;
use crate::judge::outcome::AnyRun;
use crate::prepare::prepared::{Prepared, delays};
use splitbrain_core::node::RequestId;
use splitbrain_engine::erased::{AnyOp, AnyOutcome, Blueprint};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::observe::trace::Recording;
use splitbrain_engine::run::schedule::{self, Line};
use splitbrain_engine::run::scripted::Calm;
use splitbrain_engine::run::subset::{AnySteps, Playing};

/// The steps of a run, any part of which can be played again.
pub trait Replay: Send + Sync {
    /// Returns the number of steps.
    fn count(&self) -> usize;
    /// Returns groups of steps that belong together, such as all steps of a client, with the largest group first.
    fn groups(&self) -> Vec<Vec<usize>>;
    /// Plays the steps with the indexes `kept`, in ascending order. Skips steps that are impossible without the others.
    fn play(&self, kept: &[usize], record: bool) -> Replayed;
    /// Returns whether these steps violate a check even without the planted bugs, although the original run does not.
    /// They then show something else, such as a timer that never expires.
    fn fails_without_bugs(&self, kept: &[usize]) -> bool;

    /// Returns, for each step, the earlier one without which it is impossible, if that is known.
    fn causes(&self) -> Vec<Option<usize>> {
        vec![None; self.count()]
    }
    /// Returns the request of a client to which a step refers.
    fn request_of(&self, _step: usize) -> Option<RequestId> {
        None
    }
    /// Lets later plays deliver a similar message if the recorded one was never sent. See [`Playing::is_loose`].
    fn loosen(&mut self) {}
    /// Lets a calm follow the steps of later plays, or no longer. They then stall if the nodes do not recover in it.
    fn end_in_calm(&mut self, _has_calm: bool) {}
}

/// The result of playing a part of a run.
#[derive(Debug)]
pub struct Replayed {
    /// Counters and the ending of the run.
    pub summary: Summary,
    /// The indexes of the steps that took place.
    pub steps: Vec<usize>,
    /// The trace, if it was recorded.
    pub recording: Option<Recording>,
}

struct RecordedSteps<'s> {
    simulation: &'s Prepared,
    /// The scenario without its planted bugs, if it has any and needs them to fail.
    correct: Option<Prepared>,
    steps: AnySteps,
    is_loose: bool,
    calm: Option<Calm>,
}

impl RecordedSteps<'_> {
    fn play_with(&self, scenario: &Prepared, kept: &[usize], record: bool) -> Replayed {
        let playing = Playing { record, is_loose: self.is_loose, calm: self.calm };
        let (outcome, steps) = self.steps.play(kept, playing, scenario.config.blueprint());
        let AnyRun { summary, recording, .. } = scenario.judged(outcome);
        Replayed { summary, steps, recording }
    }
}

impl Replay for RecordedSteps<'_> {
    fn count(&self) -> usize {
        self.steps.count()
    }

    fn groups(&self) -> Vec<Vec<usize>> {
        self.steps.groups()
    }

    fn play(&self, kept: &[usize], record: bool) -> Replayed {
        self.play_with(self.simulation, kept, record)
    }

    fn fails_without_bugs(&self, kept: &[usize]) -> bool {
        let fails = |correct| matches!(self.play_with(correct, kept, false).summary.ending, Ending::Violated(_));
        self.correct.as_ref().is_some_and(fails)
    }

    fn causes(&self) -> Vec<Option<usize>> {
        self.steps.causes()
    }

    fn request_of(&self, step: usize) -> Option<RequestId> {
        self.steps.request_of(step)
    }

    fn loosen(&mut self) {
        self.is_loose = true;
    }

    fn end_in_calm(&mut self, has_calm: bool) {
        let Prepared { config, scenario, network, .. } = self.simulation;
        let nodes = scenario.file.nodes;
        self.calm = has_calm.then(|| Calm {
            limit: config.liveness_bound(nodes, &delays(&scenario.file, network)),
            loses_messages: !config.harness(nodes).assumptions().no_loss,
        });
    }
}

impl Prepared {
    /// Plays a schedule and skips its impossible lines.
    pub(crate) fn play_leniently(&self, lines: &[Line<AnyOp>], record: bool, blueprint: Blueprint) -> AnyOutcome {
        // Finding the steps plays the schedule too, so it needs the same yield points.
        let mut rehearsal = self.config.blueprint();
        rehearsal.surroundings.monitor = blueprint.surroundings.monitor.clone();
        let steps = AnySteps::of(self.script(lines, false), rehearsal);

        let all: Vec<usize> = (0..steps.count()).collect();
        let (mut outcome, steps) = steps.play(&all, Playing { record, ..Playing::default() }, blueprint);
        // A violation ends the run before the remaining lines.
        let ended = matches!(outcome.summary.ending, Ending::Violated(_));
        let reached = steps.last().filter(|_| ended).map_or(all.len(), |last| last + 1);
        outcome.summary.skipped = (reached - steps.len()) as u64;
        outcome
    }

    /// Runs from `seed` and returns the steps of the run.
    pub(crate) fn replay(&self, seed: u64) -> Result<Box<dyn Replay + '_>, String> {
        if self.protocol().safe_only_in_time {
            return Err(
                "the protocol is safe only if messages arrive in time, and a schedule delays them freely".into()
            );
        }
        let lines = match &self.schedule {
            Some(lines) => lines.to_vec(),
            None => {
                let nodes = self.scenario.file.nodes;
                let recording =
                    self.run_once(seed, &mut RunOptions::recording(true)).recording.ok_or("the run could not start")?;
                let lines = schedule::of_recording(&recording, nodes);
                let lines = lines.iter().map(|line| schedule::parse_with(line, nodes, self.protocol().parse_op));
                lines.collect::<Result<Vec<_>, _>>()?
            }
        };
        let steps = AnySteps::of(self.script(&lines, false), self.config.blueprint());
        let is_correct = |correct: &Prepared| {
            !matches!(correct.run(seed, RunOptions::default()).summary.ending, Ending::Violated(_))
        };
        Ok(Box::new(RecordedSteps {
            simulation: self,
            correct: self.without_bugs().filter(is_correct),
            steps,
            is_loose: false,
            calm: None,
        }))
    }

    fn without_bugs(&self) -> Option<Prepared> {
        let mut scenario = self.declared.clone();
        scenario.file = scenario.file.without_bugs()?;
        let mut correct = Prepared::of(self.protocol(), scenario).ok()?;
        // A planted bug can switch checks off. Both runs must have the same ones.
        correct.except.clone_from(&self.except);
        Some(correct)
    }
}

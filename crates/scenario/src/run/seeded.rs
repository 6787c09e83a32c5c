//! The call that makes a run.

use crate::judge::observations::{Repeat, RunOptions};
use crate::judge::outcome::{AnyRun, Divergence, Finished};
use crate::judge::record::Record;
use crate::judge::verdict::Verdict;
use crate::prepare::prepared::Prepared;
use splitbrain_core::spec::measure::{Arguments, Sample};
use splitbrain_engine::cluster::panics::catch_panic;
use splitbrain_engine::observe::checks::outside_of_steps;
use std::ops::Range;

/// Something that can run from any seed: a scenario, or a swarm that draws a different scenario for each seed.
pub trait Seeded: Send + Sync {
    /// Runs from `seed`.
    fn run(&self, seed: u64, options: RunOptions) -> Finished;
    /// Returns the indexes of the faults that need not act, because the user has not written them.
    fn chosen_faults(&self) -> Range<usize>;
    /// Returns a record with the waivers that apply to every seed.
    fn waivers(&self) -> Record;
    /// Records runs from `seed` until two traces differ, and returns the first difference. Returns `None` if no traces
    /// differ.
    fn find_divergence(&self, seed: u64) -> Option<Divergence>;
}

impl Seeded for Prepared {
    fn run(&self, seed: u64, options: RunOptions) -> Finished {
        Prepared::run(self, seed, options)
    }

    fn chosen_faults(&self) -> Range<usize> {
        Prepared::chosen_faults(self, &self.harness())
    }

    fn waivers(&self) -> Record {
        Prepared::waivers(self)
    }

    fn find_divergence(&self, seed: u64) -> Option<Divergence> {
        self.record_until_divergence(seed)
    }
}

impl Prepared {
    /// Runs from `seed`.
    pub fn run(&self, seed: u64, mut options: RunOptions) -> Finished {
        assert!(options.line_sink.is_none() || options.repeat == Repeat::Never, "a comparison needs whole traces");

        let first = self.run_once(seed, &mut options);
        if !self.needs_second_run(&first, options.repeat) {
            return self.finished(first, seed, &options);
        }

        let (run, twice) = self.compare(first, self.run_once(seed, &mut options), seed);
        self.finished(run, seed, &options).with(twice)
    }

    /// Takes from the history of a run what the options ask for.
    fn finished(&self, run: AnyRun, seed: u64, options: &RunOptions) -> Finished {
        let measured = options.measure.as_ref().and_then(|(name, arguments)| self.sample(&run, seed, name, arguments));
        let AnyRun { mut verdict, mut summary, recording, history, observations } = run;
        let operations =
            if options.operations { history.operations(&summary.clients.unknown_reads) } else { Vec::new() };

        // The family's own code formats the operations, and it may panic.
        let has_lines = options.history || recording.is_some();
        let lines = || if has_lines { self.named_by_promise(history.json_lines()) } else { Vec::new() };
        let history = catch_panic(lines).unwrap_or_else(|panic| {
            summary.ending = outside_of_steps(self.protocol().family, panic, summary.steps, summary.time);
            verdict = Verdict::of_spoiled_run(&summary.ending, &self.scenario.file.expect);
            Vec::new()
        });
        Finished { verdict, summary, history, recording, operations, measured, twice: None, observations }
    }

    /// Takes a sample of a measure of the family. Returns `None` if it has no measure with this name.
    fn sample(&self, run: &AnyRun, seed: u64, name: &str, arguments: &Arguments) -> Option<Sample> {
        let place = self.measures().iter().position(|measure| measure.name == name)?;
        let sample = run.history.sample(place, arguments);

        // Some measures come from the facts instead of the history, and only a story keeps those.
        if sample == Sample::Nothing && self.kind().is_cheap_to_repeat {
            let told = self.run(seed, RunOptions { story: true, ..RunOptions::default() });
            return Some(told.observations.story.sample(place));
        }
        Some(sample)
    }

    /// Writes the consistency model of a history into its first line, if the model is weaker than `check` assumes.
    fn named_by_promise(&self, mut lines: Vec<String>) -> Vec<String> {
        const ASSUMED: [&str; 4] = ["linearizable", "strict-serializable", "counts-rise", "replicas-agree"];
        let names = self.protocol().history_checks().map(|(check, _)| check.name);
        let config = self.config.configuration();
        let names = names.filter(|name| (self.protocol().applies)(name, config.as_ref(), true));
        let counted: Vec<&str> = names.filter(|name| !self.except.iter().any(|except| except == name)).collect();
        let only = counted.first().copied().filter(|name| counted.len() == 1 && !ASSUMED.contains(name));
        if let Some(weaker) = (self.protocol().exported_model)(config.as_ref()).or(only) {
            lines.iter_mut().take(1).for_each(|line| *line = promising(line, weaker));
        }
        lines
    }
}

/// Adds the declared model to a line of `history.jsonl`.
fn promising(line: &str, model: &str) -> String {
    format!("{{\"consistency\":\"{model}\",{}", line.trim_start_matches('{'))
}

//! Failure files: a failing run with everything that is needed to repeat it, and to notice that it has changed.

use crate::files::json::ENGINE;
use crate::text::trace::{begins_step, entry};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use splitbrain_core::node::Digest;
use splitbrain_core::programs::host::HostRecord;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_scenario::Seed;
use splitbrain_search::hunt::Cause;
use splitbrain_search::replay::{Control, Rate};
use splitbrain_search::shrink::Reason;
use std::collections::BTreeMap;
use std::hash::Hasher;

/// The content of a failure file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FailureFile {
    /// The name and version of the program that found the failure.
    pub engine: String,
    /// The id of the scenario.
    pub id: String,
    /// The check that failed, or `stalled`.
    pub check: String,
    /// The way in which it failed. The files of earlier releases lack this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
    /// What was observed.
    pub evidence: String,
    /// The seed of the run.
    pub seed: Seed,
    /// The number of steps until the failure.
    pub steps: u64,
    /// The digest of the run.
    pub digest: String,
    /// Fingerprints of the trace up to some steps. They show where a later run differs.
    pub milestones: Vec<(u64, String)>,
    /// The version with which the run no longer failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fixed: Option<String>,
    /// A hash of each file with code that the nodes have run, by the name of the file.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub executables: BTreeMap<String, String>,
    /// The indexes of the faults that have had an effect. The files of earlier releases lack this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub struck: Option<Vec<usize>>,
    /// What the programs have taken from the host, if they run under the supervisor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<HostRecord>,
    /// What tells it from other failures of its check, if a hunt for servers has found it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    /// How often the search of `replay` has found it in the recorded programs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub control: Option<Control>,
    /// How often the hunt that has recorded it has found it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hunted: Option<Rate>,
    /// Why a user has accepted it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accepted: Option<String>,
    /// The scenario, with every default filled in.
    pub scenario: Value,
}

/// The maximum number of milestones is twice this number.
const MILESTONES: u64 = 64;

impl FailureFile {
    /// Describes the failure of a recorded run.
    pub fn new(
        scenario: Value,
        (id, seed, digest): (&str, u64, &str),
        (reason, evidence): (&Reason, &str),
        recording: &Recording,
    ) -> Self {
        let steps = recording.lines.last().map_or(0, |line| line.step);
        FailureFile {
            engine: ENGINE.to_owned(),
            id: id.to_owned(),
            check: reason.check.clone(),
            kind: Some(reason.kind.clone()),
            evidence: evidence.to_owned(),
            seed: Seed(seed),
            steps,
            digest: digest.to_owned(),
            milestones: milestones(&recording.lines, interval(steps)),
            fixed: None,
            struck: None,
            cause: None,
            control: None,
            hunted: None,
            accepted: None,
            host: None,
            executables: BTreeMap::new(),
            scenario,
        }
    }

    /// Returns the name of the file: the scenario, the check and the seed.
    pub fn name(&self) -> String {
        // A program can give its check any name.
        let safe = |letter: char| if letter.is_ascii_alphanumeric() { letter } else { '-' };
        let check: String = self.check.chars().take(80).map(safe).collect();
        // File systems allow 255 bytes in a name.
        let id = &self.id[..self.id.floor_char_boundary(120)];
        format!("{}-{check}-{}.json", id.replace('/', "-"), self.seed.0)
    }

    /// Returns the steps between which another run of the same scenario differs for the first time. Returns `None` if
    /// all milestones agree.
    pub fn differs(&self, recording: &Recording) -> Option<(u64, u64)> {
        // A failure that was recorded without a read-back says nothing about one.
        let is_beyond = |line: &Line| line.what == TraceEvent::ReadBack && line.step >= self.steps;
        let known = recording.lines.iter().position(is_beyond).unwrap_or(recording.lines.len());

        let now = milestones(&recording.lines[..known], interval(self.steps));
        let place =
            (0..self.milestones.len().max(now.len())).find(|place| self.milestones.get(*place) != now.get(*place))?;
        let step = |place: usize| self.milestones.get(place).or(now.get(place)).map_or(0, |(step, _)| *step);
        Some((if place == 0 { 1 } else { step(place - 1) + 1 }, step(place)))
    }
}

/// Returns the distance between two milestones, a power of 2.
fn interval(steps: u64) -> u64 {
    (steps / MILESTONES).max(1).next_power_of_two()
}

/// Returns a fingerprint of the trace up to every `interval`-th step, and up to its end.
fn milestones(lines: &[Line], interval: u64) -> Vec<(u64, String)> {
    let (mut digest, mut milestones, mut latest) = (Digest::default(), Vec::new(), 0);
    for line in lines {
        if line.step > latest && begins_step(&line.what) {
            if latest > 0 && (line.step - 1) / interval > (latest - 1) / interval {
                milestones.push((latest, format!("{:016x}", digest.finish())));
            }
            latest = line.step;
        }
        digest.write_u64(line.time.0);
        digest.write(entry(line).as_bytes());
    }
    milestones.push((latest, format!("{:016x}", digest.finish())));
    milestones
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Nanos;

    fn recording(times: impl Iterator<Item = u64>) -> Recording {
        let mut recording = Recording::default();
        times.zip(1..).for_each(|(time, step)| recording.add(Nanos(time), step, None, TraceEvent::Started));
        recording
    }

    #[test]
    fn milestones_enclose_the_first_difference() {
        let whole = recording(0..1000);
        let reason = Reason { check: "x".to_owned(), ..Reason::default() };
        let file = FailureFile::new(Value::Null, ("x", 0, ""), (&reason, ""), &whole);
        assert!((32..=129).contains(&file.milestones.len()), "{}", file.milestones.len());
        assert_eq!(file.differs(&whole), None);
        let other = recording((0..1000).map(|time| time + u64::from(time > 500)));
        let (from, to) = file.differs(&other).unwrap();
        assert!(from <= 502 && 502 <= to && to - from < 20, "{from} to {to}");
        assert!(file.differs(&recording(0..900)).is_some_and(|(from, _)| (850..=901).contains(&from)));
    }

    #[test]
    fn a_read_back_after_the_recorded_steps_is_no_difference() {
        let mut later = recording(0..100);
        let file = FailureFile::new(Value::Null, ("x", 0, ""), (&Reason::default(), ""), &later);
        later.add(Nanos(100), 100, None, TraceEvent::ReadBack);
        later.add(Nanos(101), 101, None, TraceEvent::Started);
        assert_eq!(file.differs(&later), None);
    }
}

//! Repeats a run in which a planted bug no longer acts from one step on.

use splitbrain_core::node::correction::{Replaced, correct_from};
use splitbrain_engine::observe::trace::Recording;
use splitbrain_scenario::{Prepared, RunOptions};

/// A run whose nodes are correct from one step on.
pub struct Corrected {
    /// Its trace.
    pub recording: Recording,
    /// The values that a planted bug would have changed in that step.
    pub replaced: Vec<Replaced>,
}

impl Corrected {
    /// Repeats the run from `seed`. Returns `None` if its schedule cannot be played.
    pub fn from_step(ready: &Prepared, seed: u64, step: u64) -> Option<Self> {
        let (recording, replaced) = correct_from(step, || again(ready, seed));
        Some(Corrected { recording: recording?, replaced })
    }
}

fn again(ready: &Prepared, seed: u64) -> Option<Recording> {
    let file = &ready.scenario().file;
    if file.schedule.is_none() {
        return ready.run(seed, RunOptions { words: true, ..RunOptions::recording(true) }).recording;
    }
    // A correct node makes later lines impossible, which must not change the revision that plays them.
    let mut replay = ready.steps(0).ok()?;
    replay.end_in_calm(file.expect.stalls.is_some());
    replay.play(&Vec::from_iter(0..replay.count()), true).recording
}

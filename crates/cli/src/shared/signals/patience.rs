//! Decides when an interrupted command has had enough time for its report.
//!
//! It counts the time that the command computes or sleeps, but not the time that it waits for a processor. A busy
//! machine therefore delays a report, but does not prevent it. Without Linux's `/proc`, all time counts.
#![expect(clippy::disallowed_methods, reason = "a person waits, outside of every run")]

use crate::shared::output::pieces_printed;
use std::path::Path;
use std::time::Duration;

/// The time that a command has for its report, or for the next piece of it.
const PATIENCE: Duration = Duration::from_millis(1800);
/// The time between two inspections.
const TICK: Duration = Duration::from_millis(100);
/// The unit of the times in `/proc`.
const CLOCK_TICK: Duration = Duration::from_millis(10);

/// Returns when the command has printed nothing for [`PATIENCE`].
pub(super) fn wait_until_stuck() {
    let (mut used, mut printed, mut computed) = (Duration::ZERO, pieces_printed(), processor_time());
    while used < PATIENCE {
        std::thread::sleep(TICK);
        let computed_before = std::mem::replace(&mut computed, processor_time());
        used += match computed.zip(computed_before).filter(|_| is_another_thread_awake()) {
            // Many threads that compute at once must not shorten the time.
            Some((now, before)) => now.saturating_sub(before).min(TICK),
            None => TICK,
        };

        if std::mem::replace(&mut printed, pieces_printed()) != printed {
            used = Duration::ZERO;
        }
    }
}

/// Returns the processor time of all threads.
fn processor_time() -> Option<Duration> {
    let fields = status(Path::new("/proc/self"))?;
    let time = |index: usize| Some(CLOCK_TICK * fields.get(index)?.parse::<u32>().ok()?);
    Some(time(11)? + time(12)?)
}

/// Returns whether a thread other than the calling one computes, or waits for a processor or a disk.
fn is_another_thread_awake() -> bool {
    let threads = std::fs::read_dir("/proc/self/task").into_iter().flatten().flatten();
    let states = threads.filter_map(|thread| status(&thread.path())?.into_iter().next());
    states.filter(|state| state == "R" || state == "D").count() > 1
}

/// Returns the fields of the file `stat` that follow the name of a process or a thread.
fn status(folder: &Path) -> Option<Vec<String>> {
    let text = std::fs::read(folder.join("stat")).ok()?;
    Some(String::from_utf8_lossy(&text).rsplit_once(") ")?.1.split(' ').map(str::to_owned).collect())
}

//! Checks interrupted charts.

use crate::release::{Release, read};
use splitbrain::experiment::{Checkpoint, Experiment, Identity, Unmeasured, measure};
use splitbrain::registry::built_in;
use std::sync::atomic::AtomicBool;

/// Resumes a measurement that the release's library began.
///
/// A checkpoint is valid only for the program that wrote it. The stored one uses the name of the release as the
/// identity of its program, so that this test can use the same identity.
pub fn check_stored_checkpoint(release: &Release) {
    let folder = release.copy_files("checkpoint").join("interrupted");
    let experiment = Experiment::read(&built_in(), &folder.join("loss.json"), None).unwrap();
    let points = experiment.points.len();

    let file = folder.join("library.partial");
    let stored_points = read(&file).lines().count();
    assert!(0 < stored_points && stored_points < points, "the checkpoint must contain only some of the points");

    let identity = Identity::of(release.name.as_bytes()).unwrap();
    let mut checkpoint = Checkpoint::in_file(&file, Some(identity)).unwrap();

    // The release measured with closed-loop clients. Its samples must not end up in a chart of the open load. An
    // interrupted measurement runs nothing, so all its progress comes from the file.
    let interrupted = measure(&experiment, &mut checkpoint, 1, &AtomicBool::new(true), |_, _| {});
    assert_eq!(interrupted.err(), Some(Unmeasured::Interrupted(0, points)));

    let resumed = measure(&experiment, &mut checkpoint, 1, &AtomicBool::new(false), |_, _| {}).unwrap();
    assert_eq!(read(&file).lines().count(), stored_points + points, "each point must be measured exactly once");

    // The new lines count, although they follow those of the release.
    let mut checkpoint = Checkpoint::in_file(&file, Some(identity)).unwrap();
    let stored = measure(&experiment, &mut checkpoint, 1, &AtomicBool::new(true), |_, _| {}).unwrap();
    let fresh = measure(&experiment, &mut Checkpoint::disabled(), 1, &AtomicBool::new(false), |_, _| {}).unwrap();
    assert!(resumed == fresh && stored == fresh);
}

/// Interrupts a long measurement as Ctrl-C does.
#[cfg(unix)]
#[expect(clippy::disallowed_methods, reason = "the test waits for another process")]
pub fn check_exit_code(release: &Release) {
    use std::process::{Command, Stdio};
    use std::time::Duration;

    let folder = release.copy_files("interrupt");
    let line = "splitbrain chart interrupted/loss.json --seeds 0..10000 --jobs 1 --out out";
    let mut chart = release.command(line, &folder).stderr(Stdio::null()).spawn().unwrap();

    // The program installs its signal handler before it creates the folder.
    while !folder.join("out").exists() {
        assert_eq!(chart.try_wait().unwrap(), None, "`{line}` ended before the interrupt");
        std::thread::sleep(Duration::from_millis(5));
    }

    let kill = format!("kill -INT {}", chart.id());
    assert!(Command::new("sh").args(["-c", &kill]).status().unwrap().success());
    assert_eq!(chart.wait().unwrap().code(), Some(130));
}

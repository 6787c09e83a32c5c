//! Compares runs with golden traces. `golden/<protocol>/<behaviour>.txt` contains a title, a schedule and the expected
//! trace. `golden/faults/<kind>.txt` contains a scenario with simulated time, its trace and the counters of its faults.
//!
//! With `SNAPSHOTS=overwrite`, the test rewrites the traces. Read every changed line before you commit it,
//! because a changed trace means that the protocol behaves differently.

use crate::golden_file::Golden;
use snapbox::{Data, assert_data_eq};
use splitbrain::scenario::VerdictKind;

#[test]
fn golden_files_give_their_traces() {
    let files = Golden::files();
    assert!(files.len() >= 40, "only {} golden files", files.len());
    for path in files {
        let golden = Golden::read(&path);
        let played = std::panic::catch_unwind(|| golden.run(&[]));
        let finished = played.unwrap_or_else(|_| panic!("{} cannot be played", path.display()));
        let verdict = &finished.verdict;
        assert_eq!(verdict.kind, VerdictKind::Pass, "{}: {:?}", path.display(), verdict.reasons);
        assert_data_eq!(golden.with_trace(&Golden::text(&finished)), Data::read_from(&path, None).raw());
    }
}

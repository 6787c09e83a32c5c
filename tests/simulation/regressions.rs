//! Replays the failures in `tests/regressions/`. `shrink` has found them, and none is ever deleted.
//!
//! With the planted bug, a schedule must fail as it did. Without the bug, the same steps must be harmless.

use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, VerdictKind};
use splitbrain_scenario::RunOptions;

#[test]
fn each_failure_needs_its_bug() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/regressions");
    let mut count = 0;
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let verdict = |changes: &[&str]| {
            let changes: Vec<String> = changes.iter().map(|change| (*change).to_owned()).collect();
            let scenario = Scenario::read(&path, &changes).unwrap();
            find(&built_in(), &scenario).unwrap().load(scenario).unwrap().run(0, RunOptions::default())
        };
        let failed = verdict(&[]).verdict;
        assert_eq!(failed.kind, VerdictKind::Pass, "{}: {:?}", path.display(), failed.reasons);
        // A node without the bug may not send a message that the schedule delivers. The rest must be harmless too.
        let correct = verdict(&["config.bugs=[]", "expect={}", "lenient=true"]);
        let (reasons, steps) = (&correct.verdict.reasons, correct.summary.steps);
        assert!(correct.shows_no_violation() && steps > 0, "{}: {reasons:?}", path.display());
        count += 1;
    }
    assert!(count >= 3, "only {count} regressions");
}

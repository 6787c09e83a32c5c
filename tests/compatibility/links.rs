//! Opens the links that the site of 39550568 has made. Later releases have theirs in transcripts.

use crate::release::{Release, program, read_lines};
use serde_json::Value;

/// The only link whose run has a failure.
const FAILING: &str = "future";

#[test]
fn links_keep_their_verdicts() {
    let release = Release { name: "39550568" };
    let folder = release.copy_files("links");

    for (_, line) in read_lines(&release.folder().join("links.txt")) {
        let [name, _digest, fragment] = line.split(' ').collect::<Vec<_>>()[..] else {
            panic!("`{line}`: expected a name, a digest and a fragment");
        };

        let output = program(&format!("splitbrain run {fragment} --json"), &folder).output().unwrap();
        let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{name}: {output:?}"));
        let expected = if name == FAILING { "violated" } else { "pass" };
        assert_eq!(report["verdict"]["kind"], expected, "{name}");
    }
}

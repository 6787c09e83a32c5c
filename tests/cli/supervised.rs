//! Runs one program under the supervisor. It is a shell script, so the test needs nothing but Linux.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::folder;
use crate::shards::run;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;

/// A node for Maelstrom's workload `echo`. It logs the time and a random number, which the supervisor decides.
pub const NODE: &str = r#"#!/bin/sh
echo "simulated: $(date +%s%N) $(od -An -N8 -tx8 /dev/urandom)" >&2
while read -r line; do
    printf '%s\n' "$line" | sed -e 's/"src"/"DEST"/; s/"dest"/"src"/; s/"DEST"/"dest"/; s/"msg_id"/"in_reply_to"/' \
        -e 's/"type":"\([a-z]*\)"/"type":"\1_ok"/; s/"node_id":"[^"]*",//; s/"node_ids":[^]]*],//'
done
"#;

#[test]
fn the_clock_and_the_random_numbers_of_a_process_follow_the_seed() {
    let place = folder("supervised");
    std::fs::write(place.join("node"), NODE).unwrap();
    std::fs::set_permissions(place.join("node"), PermissionsExt::from_mode(0o755)).unwrap();

    let command = "maelstrom test -w echo --bin ./node --node-count 1 --time-limit 2 --log-stderr";
    let runs = [1, 1, 2].map(|seed| run(&place, &format!("{command} --seed {seed}")));

    // `.ci/run servers` fails on such a host. The test harness would hide what `eprintln!` prints.
    let said = format!("{}{}", runs[0].out, runs[0].err);
    if ["with user namespaces", "it needs ptrace"].iter().any(|need| said.contains(need)) {
        return writeln!(std::io::stderr(), "skipped, because this host allows no supervised process:\n{said}")
            .unwrap();
    }

    let [first, again, other] = runs.each_ref().map(|ran| {
        assert_eq!((ran.code, ran.value("verdict")), (0, "pass"), "{}{}", ran.out, ran.err);
        assert!(ran.out.contains(" successful answers: "), "{}", ran.out);
        ran.err.lines().find_map(|line| line.split("simulated: ").nth(1)).expect("the node logs a line")
    });
    let ignored = run(&place, &format!("{command} --nemesis partition --topology line")).err;
    assert!(ignored.contains("warning: --nemesis partition has no") && ignored.contains("--topology"), "{ignored}");
    assert!(!runs[0].err.contains("warning"), "{}", runs[0].err);

    assert_eq!(first, again);
    assert_ne!(first, other);
}

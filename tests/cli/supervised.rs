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

/// `.ci/run servers` fails on such a host. The test harness would hide what `eprintln!` prints.
fn is_skipped(said: &str) -> bool {
    let is_skipped = ["with user namespaces", "it needs ptrace"].iter().any(|need| said.contains(need));
    if is_skipped {
        _ = writeln!(std::io::stderr(), "skipped, because this host allows no supervised process:\n{said}");
    }
    is_skipped
}

#[test]
fn the_clock_and_the_random_numbers_of_a_process_follow_the_seed() {
    let place = folder("supervised");
    std::fs::write(place.join("node"), NODE).unwrap();
    std::fs::set_permissions(place.join("node"), PermissionsExt::from_mode(0o755)).unwrap();

    let command = "maelstrom test -w echo --bin ./node --node-count 1 --time-limit 2 --log-stderr";
    let runs = [1, 1, 2].map(|seed| run(&place, &format!("{command} --seed {seed}")));

    if is_skipped(&format!("{}{}", runs[0].out, runs[0].err)) {
        return;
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

/// Each command before the loop takes several steps, and the failure needs them all.
#[test]
fn the_slow_start_of_a_program_shrinks_to_one_step() {
    let place = folder("slow-start");
    let slow = NODE.replace("while read", "for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do date >/dev/null; done\nwhile read");
    std::fs::write(place.join("node"), slow.replace("sed -e", "sed -e s/Please/Never/ -e")).unwrap();
    std::fs::set_permissions(place.join("node"), PermissionsExt::from_mode(0o755)).unwrap();

    let hunted = run(&place, "maelstrom test -w echo --bin ./node --node-count 1 --time-limit 2 --hunt");
    let said = format!("{}{}", hunted.out, hunted.err);
    if is_skipped(&said) {
        return;
    }

    let whole = run(&place, "maelstrom test -w echo --bin ./node --node-count 1 --time-limit 2 --json").json();
    let is_step = |line: &&str| line.get(..4).is_some_and(|number| number.trim().parse::<u64>().is_ok());
    let steps = hunted.out.lines().filter(is_step).count();
    assert!(whole["steps"].as_u64().unwrap() > 20 && (1..=4).contains(&steps), "{said}");
    assert!(std::fs::read_to_string(place.join(hunted.value("written"))).unwrap().contains("until_idle"));
    let again = run(&place, hunted.value("repeat").split_once(' ').unwrap().1);
    assert!(again.value("verdict").starts_with("as expected: "), "{}", again.out);
}

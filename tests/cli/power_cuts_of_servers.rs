//! `exec --hunt`: power failures under one program, without a scenario or a driver.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::inspection_of_servers::shell;
use super::servers::Project;
use super::{Ran, folder, program};

/// The file `f` must have its old or its new text, and the new one once anything is printed.
const OLD_OR_NEW: [&str; 4] =
    ["--setup", "echo old >f", "--check", "if read _; then grep -qx new f; else grep -qx -e old -e new f; fi"];

fn project(name: &str) -> Project {
    Project(folder(&format!("power cuts {name}")))
}

#[track_caller]
fn hunt(project: &Project, options: &[&str], line: &str, code: i32, part: &str) -> String {
    let mut command = program();
    command.current_dir(&project.0).args(["exec", "--hunt"]).args(options).args(["--", "sh", "-ec", line]);
    let ran: Ran = command.output().unwrap().into();
    assert!(ran.code == code && ran.err.contains(part), "{line}: exit code {}, `{part}`?\n{}", ran.code, ran.err);
    ran.err
}

#[test]
#[ignore = "needs namespaces"]
fn only_a_replacement_with_both_syncs_is_safe() {
    let project = project("replacement");
    for (line, code, part) in [
        ("echo new >t; sync t; mv t f; sync .; echo done", 0, "the check passes in all"),
        ("echo new >t; sync t; mv t f", 0, "the check passes in all"),
        ("echo new >t; sync t; mv t f; sleep 40; echo done", 0, "the check passes in all"),
        ("echo new >t; sync t; mv t f; sleep 1; echo done", 1, "the renaming of t to f"),
        ("echo new >t; mv t f", 1, "after the program has ended"),
        ("echo new >f; sync f", 1, "lost: nothing, so a kill has the same effect"),
        // No call with a place lies between the change and the moment at which it is durable.
        ("echo new >t; mv t f; sync", 1, "on their way to the disk"),
        ("echo new >t; mv t f; sleep 100", 1, "on their way to the disk"),
    ] {
        hunt(&project, &OLD_OR_NEW, line, code, part);
    }

    // Both real file systems keep the name of a file that is synced.
    let with = |name| ["--check", "! read _ || test -s f", "--file-system", name];
    for (name, code) in [("journaled", 0), ("ext4", 0), ("XFS", 0), ("posix", 1)] {
        hunt(&project, &with(name), "echo new >f; sync f; echo done", code, "");
    }
}

#[test]
#[ignore = "needs a C compiler and namespaces"]
fn threads_and_mappings_lose_what_is_not_synced_yet() {
    let project = project("ledger");
    std::fs::write(project.0.join("ledger.c"), include_str!("servers/inside/ledger.c")).unwrap();
    let options = ["--setup", "printf 0 >n", "--check", r#"test "$(cat n)" -ge "$(wc -l)""#];

    for (how, code) in [(0, 0), (1, 1), (2, 0), (3, 1)] {
        shell(&project, &format!("cc -Wall -Wextra -Werror -pthread -DHOW={how} -o ledger ledger.c"));
        hunt(&project, &options, "./ledger", code, if code == 0 { "passes" } else { "which is `1`" });
    }
}

/// SQLite documents these results under `PRAGMA synchronous`.
#[test]
#[ignore = "needs Python and namespaces"]
fn sqlite_keeps_what_its_settings_promise() {
    let project = project("sqlite");
    std::fs::write(project.0.join("rows.py"), include_str!("servers/inside/rows.py")).unwrap();
    let options = ["--check", "python3 -S rows.py check", "--per-place", "1"];

    for (settings, code, part) in [
        ("wal full", 0, "passes"),
        ("delete extra", 0, "passes"),
        ("wal normal", 1, "rows.db-wal"),
        ("delete full", 1, "the removal of rows.db-journal"),
    ] {
        hunt(&project, &options, &format!("python3 -S rows.py {settings}"), code, part);
    }
}

#[test]
#[ignore = "needs namespaces"]
fn a_failure_has_its_files_and_a_command_that_repeats_it() {
    let project = project("report");
    let line = r#"echo new >"t'$x"; sync t*; mv t* f; echo 'is $done'"#;
    let report = hunt(&project, &[&OLD_OR_NEW[..], &["-o", "left", "--seeds", "3..9"]].concat(), line, 1, "--seed 3");
    assert_eq!(shell(&project, "cat left/files/f left/printed"), "old\nis $done\n");
    hunt(&project, &["--check", "true", "-o", "left"], "echo >f", 2, "already exists");

    let repeat = report.lines().find_map(|line| line.strip_prefix("repeat: splitbrain")).unwrap();
    let again = shell(&project, &format!("'{}'{repeat} 2>&1 || true", env!("CARGO_BIN_EXE_splitbrain")));
    assert_eq!(again.split("files:").next(), report.split("written:").next());
}

#[test]
#[ignore = "needs namespaces"]
fn a_hunt_that_proves_nothing_says_so() {
    let project = project("nothing");
    std::fs::write(project.0.join("mine"), "text").unwrap();
    let unflushed = "echo >a; sync; echo >b; sync; echo a; echo b";

    for (check, line, code, part) in [
        ("true", "echo >/tmp/f", 5, "changes no file"),
        ("false", "echo >f", 2, "the check fails even without a power failure"),
        ("true", "echo >f; exit 3", 2, "exits with code 3"),
        ("true", "echo >>mine", 2, "let --setup copy it"),
        ("true", "echo >f", 0, "the check also passes if all changes are lost"),
        ("xargs -r cat", unflushed, 0, "flush each at once"),
        ("until test -e f; do sleep 10; done", "echo >f", 1, "has not ended after"),
    ] {
        hunt(&project, &["--check", check], line, code, part);
    }
    assert_eq!(shell(&project, "cat *"), "text");

    hunt(&project, &[], "true", 2, "--check");
    hunt(&project, &["--check", "true", "--file-system", "zfs"], "true", 2, "expected ext4, xfs");
    hunt(&project, &["--check", "true", "--setup", "exit 4"], "true", 2, "the set-up fails");
}

#[test]
#[ignore = "needs namespaces"]
fn the_cuts_at_a_place_spread_over_the_run() {
    // The check fails only between the fifth and the sixth line.
    let line = "touch f; for n in 1 2 3 4 5 6 7 8 9 10 11; do echo line; done";
    let with = |count| ["--check", "test $(wc -l) != 5", "--per-place", count];

    let project = project("spread");
    hunt(&project, &with("2"), line, 0, "after 4 of 13 cuts at 2 places");
    hunt(&project, &with("3"), line, 1, "up to line 5");
}

#[test]
#[ignore = "needs namespaces"]
fn every_run_of_the_program_gets_the_input() {
    let hunt = |then: &str| {
        let store = format!("touch log; sync; while read -r line; do echo $line >>log; {then}; echo $line; done");
        let check = "while read -r line; do grep -qx $line log || exit 1; done";
        let line =
            format!("printf 'a\\nb\\n' | splitbrain exec --hunt --seeds 0..2 --check '{check}' -- sh -c '{store}'");
        super::shards::shell(&project("input").0, &line)
    };
    let (unsynced, synced) = (hunt(":"), hunt("sync"));
    assert!(unsynced.code == 1 && unsynced.err.contains("which is `a`"), "{}", unsynced.err);
    assert_eq!(synced.code, 0, "{}", synced.err);
}

/// The states are those that images of both file systems have.
#[test]
#[ignore = "needs a C compiler and namespaces"]
fn what_bypasses_the_cache_is_durable_after_a_commit() {
    let project = project("bypass");
    std::fs::write(project.0.join("bypass.c"), include_str!("servers/inside/bypass.c")).unwrap();
    shell(&project, "cc -Wall -Wextra -Werror -o bypass bypass.c");

    for (how, expected, codes) in [
        ("punch", "cmp -n 4096 a /dev/zero", [0, 0, 1]),
        ("direct", "[ $(head -c 1 a) = N ]", [0, 0, 1]),
        ("append", "[ $(tail -c 1 a) = N ]", [0, 0, 1]),
        ("buffered", "[ $(head -c 1 a) = N ]", [1, 1, 1]),
        ("sync", "[ -e t ]", [0, 0, 1]),
        ("copy", "cmp a t", [1, 0, 1]),
    ] {
        let (setup, check) = ("head -c 8192 /dev/zero | tr '\\0' o >a", format!("! read _ || {expected}"));
        for (file_system, code) in ["ext4", "xfs", "posix"].into_iter().zip(codes) {
            let options = ["--file-system", file_system, "--setup", setup, "--check", &check];
            hunt(&project, &options, &format!("./bypass {how}; echo done"), code, "");
        }
    }
    project.expect("exec -- ./bypass unaligned", 0, "");
}

//! No code of a script can take endless time or memory.

use crate::bad_scripts::with;
use crate::{Ran, expect_in, folder};
use std::path::PathBuf;

const FLOOD: &str = "logs, sends, saves or copies more than 32 MiB";
const LOOP: &str = "does not end within 1000000 turns";

fn saved(script: &str) -> PathBuf {
    let folder = folder("limits");
    std::fs::write(folder.join("s.js"), script).unwrap();
    folder
}

/// Runs a script with 4 GB of addresses, so that a missing limit cannot exhaust the machine.
#[cfg(unix)]
#[track_caller]
fn expect_violation(script: &str, part: &str) -> String {
    let mut shell = crate::as_of_user("sh");
    shell.args(["-c", r#"ulimit -v 4000000; exec "$0" run s.js"#, env!("CARGO_BIN_EXE_splitbrain")]);
    let Ran { code, out, err } = shell.current_dir(saved(script)).output().unwrap().into();
    assert!(code == 1 && out.contains("no-panic") && out.contains(part), "{script}\n{code}: {out}{err}");
    out + &err
}

#[cfg(unix)]
#[test]
fn a_call_cannot_pass_endless_data_to_the_simulator() {
    const TEXTS: &str = "const long = 'x'.repeat(1e6), other = 'y'.repeat(1e6);";
    const LONG_SET: &str = "node.set ??= new Set(Array(200).keys()); if (node.n > 1)";
    for (body, part) in [
        ("for (let i = 0; i < 9000; i++) console.log(long);", FLOOD),
        ("for (let i = 0; i < 9000; i++) try { console.log(long); } catch {}", FLOOD),
        ("for (;;) try { cx.choose(2); } catch {}", "may choose at most 100 times"),
        ("for (;;) try { cx.broadcast('Ping'); } catch {}", "at most 10000 times"),
        ("for (let i = 0; i < 9000; i++) cx.send('n2', 'Ping', long);", FLOOD),
        ("cx.send(Array(9000).fill('n2'), 'Ping', long);", FLOOD),
        ("for (let i = 0; i < 9000; i++) cx.save(i % 2 ? long : other);", FLOOD),
        ("const all = []; for (;;) all.push(structuredClone({ long }));", FLOOD),
        (&format!("{LONG_SET} for (let i = 0; ; i++) node.set.add(long + i);"), FLOOD),
        ("for (let i = 0; ; i++) node[long.slice(-2000) + i] = 1;", FLOOD),
        ("node.list = Array.from({ length: 9000 }, (_, i) => (i % 2 ? long : other));", "more than 100000 values"),
    ] {
        expect_violation(&with(TEXTS, body), part);
    }
}

#[test]
fn a_long_log_line_is_cut() {
    let trace = expect_in(&saved(&with("", "console.log('é'.repeat(5000));")), "trace s.js", 0, "");
    assert!(trace.contains(&format!("{}…", "é".repeat(2000))) && !trace.contains(&"é".repeat(2001)));
}

/// The search for misspelt names evaluates properties too, and must not go on after the first loop.
#[cfg(unix)]
#[test]
fn an_endless_loop_in_a_property_is_a_violation_with_its_line() {
    let endless = "=> {\n    for (let i = 0; i < nodes.length; ) if (nodes[i].n < 0) return false;\n  }";
    for kind in ["always", "sometimes", "eventually"] {
        let script = with("", "").replace("always", kind).replace("=> true", endless);
        let report = expect_violation(&script, LOOP);
        assert!(report.contains("`fine` fails at s.js:13:") && !report.contains("warning"), "{report}");
    }
}

#[test]
fn a_property_that_loops_only_in_some_states_fails_only_there() {
    let script = with("", "node.late = Math.random() < 0.1;")
        .replace("=> true", "=> { while (nodes.some((node) => node.late)); return true; }");
    let failing = |script: &str| {
        let lines = expect_in(&saved(script), "sweep s.js --seeds 0..8 --jobs 1 --per-seed csv", 1, "");
        Vec::from_iter(lines.lines().map(|line| line.contains("violated")))
    };

    let expected = failing(
        &script
            .replace("while (nodes.some((node) => node.late));", "if (nodes.some((node) => node.late)) return false;"),
    );
    assert!((2..8).contains(&expected.iter().filter(|fails| **fails).count()), "{expected:?}");
    assert_eq!(failing(&script), expected);
}

#[test]
fn an_endless_constraint_ends_only_the_exhaustive_search() {
    // The missing field makes `sweep` search for misspelt names.
    let script = with("", "if (node.got) return;").replace("nodes: 2,", "nodes: 2, constraint() { for (;;); },");
    expect_in(&saved(&script), "sweep s.js --seeds 0..1", 0, "pass");
    expect_in(&saved(&script), "explore s.js --out found.json", 1, LOOP);
}

#[cfg(unix)]
#[test]
fn code_that_the_simulator_calls_has_the_same_limits() {
    for body in [
        "throw { toString() { for (;;); } };",
        "throw Object.defineProperty(new Error(), 'message', { get() { for (;;); } });",
        "console.log({ toJSON() { for (;;); } });",
        "cx.save({ get n() { for (;;); } });",
        "node.list = [{ get n() { for (;;); } }];",
    ] {
        expect_violation(&with("", body), LOOP);
    }
}

#[test]
fn an_endless_loop_after_the_protocol_has_its_own_line() {
    let folder = folder("template");
    expect_in(&folder, "new --script s.js", 0, "");
    let script = std::fs::read_to_string(folder.join("s.js")).unwrap() + "for (;;) {}\n";
    std::fs::write(folder.join("s.js"), &script).unwrap();
    expect_in(&folder, "run s.js", 2, &format!("--> s.js:{}:1", script.lines().count()));
}

//! Gives every option that names an output an input, a foreign file and its own earlier output.
#![cfg(unix)]

use crate::commands::all_arguments;
use crate::{Ran, expect_in, folder, program};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

const SCENARIO: &str = "# A comment that the user would miss
protocol: raft
nodes: 3
duration: 2s
config: { bugs: [no-up-to-date-check] }
faults:
  - isolate follower at 500ms for 1s
  - crash leader at 1500ms for 1s
";
const CALM: &str = "protocol: raft\nnodes: 3\nduration: 200ms\n";
const HISTORY: &str = "{:index 0, :time 0, :process 0, :type :invoke, :f :txn, :value [[:append 1 1]]}
{:index 1, :time 1, :process 0, :type :fail, :f :txn, :value [[:append 1 1]]}
{:index 2, :time 2, :process 1, :type :invoke, :f :txn, :value [[:r 1 nil]]}
{:index 3, :time 3, :process 1, :type :ok, :f :txn, :value [[:r 1 [1]]]}
";
const SERVER: &str = r#"{ "protocol": "servers", "nodes": 1, "run": { "for": "2s" },
  "config": { "command": "python3 -S ./store.py no-sync ${peers( )}", "driver": "python3 -S ./store.py driver",
    "ready": { "port": 7000 }, "operations": ["get", "put"] },
  "workload": { "clients": 1, "keys": 1, "think": "200ms", "mix": { "put": 1 } } }"#;
const EXITS: &str =
    "protocol: servers\nnodes: 1\nduration: 2s\nconfig: { command: ./exits.sh, ready: { log: ready } }\n";
const ECHO: &str = r#"#!/usr/bin/env -S python3 -S
import json, sys
for line in sys.stdin:
    print("got", line, file=sys.stderr, flush=True)
    m = json.loads(line); b = m["body"]
    b.update(type=b["type"] + "_ok", in_reply_to=b.pop("msg_id"))
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": b}), flush=True)
"#;

/// What a command does with the files of its earlier call.
#[derive(Clone, Copy, PartialEq)]
enum Again {
    Replaces,
    /// It adds files under free names.
    Adds,
    /// The output is the start of the user's own work.
    Refuses,
}
use Again::{Adds, Refuses, Replaces};

/// The option, the command without it, the name of the output, and what a second call does. The second word of a
/// command is its input, if that is a file.
type Case = (&'static str, &'static str, &'static str, Again);

const CASES: &[Case] = &[
    ("--out", "new raft", "o.yaml", Refuses),
    ("--script", "new", "o.js", Refuses),
    ("--crate", "new", "o", Refuses),
    ("--out", "run s.yaml", "o", Replaces),
    ("--junit", "sweep s.yaml --seeds 0..2", "o.xml", Replaces),
    ("--failures", "sweep s.yaml --seeds 0..1", "o", Adds),
    ("--results", "sweep s.yaml --seeds 0..2", "o", Adds),
    ("--out", "hunt s.yaml", "o.json", Replaces),
    ("--failures", "hunt s.yaml --seeds 0..20 --no-shrink", "o", Adds),
    ("--coverage", "hunt calm.yaml --seeds 0..2", "o", Replaces),
    ("--results", "hunt calm.yaml --seeds 0..2", "o", Adds),
    ("--out", "merge hunted", "o.json", Replaces),
    ("--junit", "merge swept", "o.xml", Replaces),
    ("--failures", "merge swept", "o", Adds),
    ("--out", "explore s.yaml --set config.bugs=[half-is-a-majority] --set nodes=2", "o.json", Replaces),
    ("--out", "shrink s.yaml", "o.json", Replaces),
    ("--out", "trace calm.yaml", "o.txt", Replaces),
    ("--out", "trace s.yaml --why", "o.txt", Replaces),
    ("--out", "trace calm.yaml --format json", "o.json", Replaces),
    ("--out", "trace calm.yaml --format schedule", "o.json", Replaces),
    ("--out", "trace calm.yaml --format draws", "o.txt", Replaces),
    ("--out", "trace calm.yaml --format jepsen", "o.edn", Replaces),
    ("--out", "trace calm.yaml --format mermaid --last 20", "o.md", Replaces),
    ("--out", "trace calm.yaml --format perfetto", "o.json", Replaces),
    ("--out", "trace calm.yaml --format shiviz", "o.log", Replaces),
    ("--out", "view calm.yaml", "o.html", Replaces),
    ("--html", "check h.edn", "o.html", Replaces),
    ("--dot", "check h.edn", "o.dot", Replaces),
    ("", "man", "o", Replaces),
];

const CASES_OF_CHARTS: &[Case] = &[
    ("--out", "chart calm.yaml --vary loss=0,0.1 --seeds 0..1 --scale 1 --html", "o", Replaces),
    ("--out", "chart calm.yaml --timeline --scale 1", "o", Replaces),
    ("--out", "chart calm.yaml --distribution --seeds 0..1 --scale 1", "o", Replaces),
    ("--out", "chart s.yaml --vary loss=0,0.1 --seeds 0..20 --scale 1", "o", Replaces),
    ("--name", "chart calm.yaml --vary loss=0,0.1 --seeds 0..1 --scale 1 --out .", "o", Replaces),
    ("--save", "chart calm.yaml --vary loss=0,0.1 --seeds 0..1 --scale 1", "o.json", Replaces),
    ("--runs", "chart calm.yaml --vary loss=0,0.1 --seeds 0..1 --scale 1", "o", Replaces),
    ("--results", "chart calm.yaml --vary loss=0,0.1 --seeds 0..1 --scale 1", "o", Adds),
    ("--out", "profile calm.yaml --seeds 0..1 --scale 1", "o", Replaces),
    ("--out", "nines calm.yaml --mtbf 30d --mttr 1h --precision 50% --scale 1", "o", Replaces),
    ("--out", "claims 58", "o", Replaces),
];

const CASES_OF_PROGRAMS: &[Case] = &[
    ("--out", "run server.json", "o", Replaces),
    ("--out", "trace server.json --format pcap", "o.pcap", Replaces),
    ("--out", "inspect server.json --at 1s", "o", Replaces),
    ("--out", "pack exits.yaml", "o.tar.gz", Replaces),
    ("--out", "maelstrom --bin ./echo.py -w echo --time-limit 1", "o", Replaces),
    ("--out", "exec --hunt --check ./check.sh -- ./write.sh", "o", Refuses),
];

/// The other arguments whose value is called a file, a folder, a path or a name.
const NO_OUTPUTS: &[&str] = &[
    "new --source",
    "explain ",
    "hunt --skip-plan",
    "merge ",
    "explore --constraint",
    "trace --about",
    "replay ",
    "chart --statistic",
    "nines --method",
    "check ",
    "maelstrom --bin",
    "maelstrom --nodes-file",
    "exec --file-system",
];

fn verb(command: &str) -> &str {
    command.split(' ').next().unwrap()
}

#[test]
fn every_option_that_names_an_output_has_a_case() {
    let takes_name = |syntax: &str| {
        let value = syntax.trim_end_matches(['.', '>', ']']).rsplit(['<', '[']).next().unwrap();
        ["FILE", "DIR", "FOLDER", "PATH", "NAME"].contains(&value)
    };
    let long = |syntax: &str| syntax.split(' ').find(|word| word.starts_with("--")).unwrap_or_default().to_owned();
    let arguments = all_arguments().into_iter().filter(|(_, syntax)| takes_name(syntax));
    let defined = BTreeSet::from_iter(arguments.map(|(command, syntax)| format!("{command} {}", long(&syntax))));

    let cases = [CASES, CASES_OF_CHARTS, CASES_OF_PROGRAMS].concat();
    let outputs = cases.iter().map(|(option, command, ..)| format!("{} {option}", verb(command)));
    let known = BTreeSet::from_iter(outputs.chain(NO_OUTPUTS.iter().map(ToString::to_string)));
    assert_eq!(defined, known);
}

/// Returns a folder with the inputs of a command.
fn inputs_of(command: &str) -> PathBuf {
    use std::os::unix::fs::PermissionsExt;
    let root = folder("outputs");
    for (name, text) in [
        ("s.yaml", SCENARIO),
        ("calm.yaml", CALM),
        ("h.edn", HISTORY),
        ("server.json", SERVER),
        ("store.py", include_str!("servers/store.py")),
        ("exits.yaml", EXITS),
        ("exits.sh", "#!/bin/sh\necho ready; sleep 1; exit 1\n"),
        ("echo.py", ECHO),
        ("write.sh", "#!/bin/sh\necho new >f; echo done\n"),
        ("check.sh", "#!/bin/sh\n! read _ || test -s f\n"),
    ] {
        fs::write(root.join(name), text).unwrap();
        fs::set_permissions(root.join(name), fs::Permissions::from_mode(0o755)).unwrap();
    }
    if verb(command) == "merge" {
        expect_in(&root, "sweep s.yaml --seeds 0..1 --results swept", 1, "");
        expect_in(&root, "hunt s.yaml --results hunted", 1, "");
    }
    root
}

/// Returns the content of all files below a folder. It leaves out the usual folder, which no case names.
fn files_in(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut files = BTreeMap::new();
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_symlink() || path.ends_with("output") {
            continue;
        }
        files.extend(if path.is_dir() { files_in(&path) } else { [(path.clone(), fs::read(path).unwrap())].into() });
    }
    files
}

fn call(root: &Path, (option, command, ..): &Case, output: &str) -> Ran {
    let (before, after) = command.split_at(command.find(" -- ").unwrap_or(command.len()));
    let line = format!("{before} {option} {output} {after}");
    program().current_dir(root).args(line.split_whitespace()).output().unwrap().into()
}

/// Requires an error that comes before the work, and no change to any file.
fn refuses(root: &Path, case: &Case, output: &str, why: &str) {
    let before = files_in(root);
    let ran = call(root, case, output);
    let place = format!("`{} {} {output}`: {}{}", case.1, case.0, ran.out, ran.err);
    assert!(ran.code == 2 && ran.out.is_empty() && ran.err.contains(why), "`{why}`? {place}");
    assert!(files_in(root) == before, "{place}");
}

fn check(case @ &(option, command, output, again): &Case) {
    let root = inputs_of(command);
    let inputs = files_in(&root);

    if let Some(input) = command.split(' ').nth(1).filter(|word| root.join(word).is_file() && option != "--name") {
        refuses(&root, case, input, input);
    }
    if option != "--name" {
        fs::write(root.join(output), "mine\n").unwrap();
        refuses(&root, case, output, output);
        fs::remove_file(root.join(output)).unwrap();
        refuses(&root, case, "picture.png", "picture.png");
    }

    let first = call(&root, case, output);
    let mut written = files_in(&root);
    written.retain(|path, _| !inputs.contains_key(path));
    assert!(first.code != 2 && !written.is_empty(), "`{command} {option}`: {}{}", first.out, first.err);
    if again == Refuses {
        return refuses(&root, case, output, "exists");
    }
    let second = call(&root, case, output);
    assert_eq!(second.code, first.code, "`{command} {option}` again: {}{}", second.out, second.err);

    // An inspection has the files of a simulated machine, which can be anything.
    written.retain(|path, _| !path.iter().any(|part| part == "n1"));
    for (path, own) in &written {
        fs::write(path, "mine\n").unwrap();
        if again == Replaces {
            refuses(&root, case, output, "cannot be written");
        } else {
            call(&root, case, output);
            assert_eq!(fs::read(path).unwrap(), b"mine\n", "`{command} {option}`");
        }
        fs::write(path, own).unwrap();
    }
}

#[test]
fn an_output_replaces_only_its_own_kind() {
    CASES.iter().for_each(check);
}

#[test]
#[ignore = "core: it draws many charts"]
fn an_output_of_a_measurement_replaces_only_its_own_kind() {
    CASES_OF_CHARTS.iter().for_each(check);
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "needs Python and namespaces"]
fn an_output_about_real_programs_replaces_only_its_own_kind() {
    CASES_OF_PROGRAMS.iter().for_each(check);

    let inspect = &CASES_OF_PROGRAMS[2];
    let root = inputs_of(inspect.1);
    assert_eq!(call(&root, inspect, "o").code, 0);
    fs::write(root.join("o/n1/notes.txt"), "mine\n").unwrap();
    refuses(&root, inspect, "o", "o/n1/notes.txt");

    fs::copy(root.join("server.json"), root.join("o/n1/files/copy.json")).unwrap();
    refuses(&root, &("--out", "inspect o/n1/files/copy.json", "", Replaces), "o", "it has an input of this command");
}

/// Only here is the input of the same kind as the output, so that nothing but its identity protects it.
#[test]
fn no_spelling_of_an_input_is_replaced() {
    let root = inputs_of("");
    expect_in(&root, "shrink s.yaml --out bug.json", 0, "written");
    fs::create_dir(root.join("sub")).unwrap();
    fs::hard_link(root.join("bug.json"), root.join("hard.json")).unwrap();
    std::os::unix::fs::symlink(".", root.join("here")).unwrap();
    std::os::unix::fs::symlink("bug.json", root.join("link.json")).unwrap();

    let absolute = root.join("bug.json").display().to_string();
    let spellings = ["bug.json", "./bug.json", "sub/../bug.json", "here/bug.json", "hard.json", "link.json", &absolute];
    for command in ["shrink bug.json", "shrink bug", "shrink link.json", "explore here/bug.json"] {
        for output in spellings {
            refuses(&root, &("--out", command, "", Replaces), output, "it is an input of this command");
        }
    }
    // The path begins to lead to the input only when the command creates `absent`.
    refuses(&root, &("--out", "shrink bug.json", "", Replaces), "absent/../bug.json", "absent");

    let mut piped = program();
    piped.current_dir(&root).args(["shrink", "-", "--out", "bug.json"]).stdin(fs::File::open(&absolute).unwrap());
    let ran: Ran = piped.output().unwrap().into();
    assert!(ran.code == 2 && ran.err.contains("it is an input of this command"), "{}", ran.err);
}

#[test]
fn the_same_format_from_another_program_is_foreign() {
    let root = inputs_of("");
    let page = "<!doctype html>\n<html lang=\"en\">\n<head>\n<title>splitbrain notes</title>\n<style>\n";
    let junit = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"pytest\" tests=\"1\">\n</testsuite>\n";
    for (option, command, text) in [
        ("--out", "view calm.yaml", page),
        ("--junit", "sweep calm.yaml --seeds 0..1", junit),
        ("--out", "trace calm.yaml --format jepsen", HISTORY),
        ("--out", "trace calm.yaml --format mermaid", "sequenceDiagram\n    Alice->>Bob: Hello\n"),
        ("--dot", "check h.edn", "digraph anomalies {\n  a -> b;\n}\n"),
        ("--out", "shrink s.yaml", "{\n  \"source\": \"written by me\",\n  \"protocol\": \"raft\"\n}\n"),
    ] {
        fs::write(root.join("theirs"), text).unwrap();
        refuses(&root, &(option, command, "", Replaces), "theirs", "splitbrain has not written it as");
    }
}

#[test]
fn one_kind_of_output_does_not_replace_another() {
    let root = inputs_of("");
    expect_in(&root, "shrink s.yaml --out bug.json", 0, "written");
    expect_in(&root, "sweep s.yaml --seeds 0..1 --failures known", 1, "new        known/");
    let recorded = files_in(&root.join("known")).into_keys().next().unwrap();

    refuses(&root, &("--out", "trace s.yaml --format schedule", "", Replaces), "bug.json", "the schedule of a run");
    refuses(&root, &("--out", "shrink s.yaml", "", Replaces), recorded.to_str().unwrap(), "a shrunk failure");
    refuses(&root, &("--dot", "check h.edn --html both", "", Replaces), "both", "this command also writes");
}

#[test]
fn a_forgotten_or_a_usual_name_destroys_nothing() {
    let root = inputs_of("");
    refuses(&root, &("--junit", "sweep calm.yaml --seeds 0..1", "", Replaces), "s.yaml", "a JUnit report");

    expect_in(&root, "trace s.yaml --format schedule --out index.json", 1, "");
    fs::write(root.join("index.html"), "mine\n").unwrap();
    refuses(&root, &("", "view index.json", "", Replaces), "", "index.html cannot be written");

    refuses(&root, &("--out", "shrink s.yaml", "", Replaces), "new/", "add the name of a file");
    refuses(&root, &("--out", "view index.json", "", Replaces), ".PNG", "its name ends in `.png`");

    // As from `mktemp`.
    fs::write(root.join("index.html"), "").unwrap();
    expect_in(&root, "view index.json", 0, "written    index.html");
}

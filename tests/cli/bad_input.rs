//! Tests invalid input. Each mistake must cause exactly one error, which names the position, the key, the value found
//! and the values allowed.

use crate::{HAPPY_PATH, Ran, file, folder, program, raft, splitbrain};
use std::process::Command;

/// Runs a scenario with little memory and CPU time, where the operating system supports such limits.
fn run(path: &str, more: &[&str]) -> Ran {
    if !cfg!(unix) {
        return splitbrain(&[&["run", path], more].concat());
    }
    let limited = "ulimit -v 2000000 2>/dev/null; ulimit -t 20; exec \"$0\" \"$@\"";
    let mut command = Command::new("sh");
    command.current_dir(env!("CARGO_MANIFEST_DIR")).args(["-c", limited]).arg(program().get_program());
    command.args(["run", path]).args(more).output().unwrap().into()
}

/// Checks that the command printed a single error and nothing else. The position, if any, is compared as if it came
/// first.
fn refused(ran: &Ran, what: &str, begins: &str, says: &str) {
    assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{what}: {}", ran.err);
    let error = ran.err.strip_prefix("error: ").unwrap_or_else(|| panic!("{what}: {}", ran.err));
    assert!(!error.contains("\nerror: "), "{what}: more than one thing is wrong: {error}");
    let place = error.lines().nth(1).and_then(|line| line.trim_start().strip_prefix("--> "));
    let error = &place.map_or(error.to_owned(), |place| format!("{place}: {error}"));
    assert!(error.starts_with(begins), "{what}: expected `{begins}…`, found {error}");
    assert!(error.contains(says), "{what}: expected `…{says}…`, found {error}");
    assert!(error.len() < 3000 && !error.contains("panicked"), "{what}: {error}");
}

/// The third line of a scenario, the expected position of the error, and a part of the message.
const LINES: &[(&str, &str, &str)] = &[
    // Keys and types.
    (r#""latancy": 1"#, "3:3: `latancy`", "unknown key `latancy`, expected one of `$schema`, `about`"),
    (r#""network": {"loos": 0.1}"#, "3:15: `network.loos`", "did you mean `loss`?"),
    (r#""nodes": 4"#, "3:3: `nodes`", "duplicate key; the first one is in line 2"),
    (r#""config": {"batch": 1, "batch": 2}"#, "3:26: `config.batch`", "duplicate key"),
    (r#""config": {"max_inflight": 0}"#, "3:30: `config.max_inflight`", "found 0, expected at least 1"),
    (r#""workload": {"clients": "a"}"#, "3:27: `workload.clients`", "found string \"a\", expected a whole number"),
    (r#""workload": {"clients": -4}"#, "3:27: `workload.clients`", "found integer `-4`, expected a whole number"),
    (r#""workload": {"clients": 1e999}"#, "3:27: `workload.clients`", "expected a whole number below 2^32"),
    (
        r#""workload": {"clients": 1000000000000000000}"#,
        "3:27: `workload.clients`",
        "expected a whole number below 2^32",
    ),
    (r#""network": [{"constant": "1ms"}, 0, 0, "fifo"]"#, "3:14: `network`", "found a list, expected an object"),
    (r#""network": {"straggle": [0.1, "1s"]}"#, "3:27: `network.straggle`", "found a list, expected an object"),
    (r#""expect": {"blocks": []}"#, "3:24: `expect.blocks`", "found a list, expected an object"),
    (r#""run": {"survivors": nope}"#, "3:24: `run.survivors`", "expected `drawn`, `all` or a list of nodes"),
    (r#""workload": {"think": ["1s"]}"#, "3:25: `workload.think`", "found a list of 1, expected a duration"),
    (r#""config": [1]"#, "3:13: `config`", "found a list, expected an object"),
    // Durations and probabilities.
    (r#""run": {"for": 10}"#, "3:18: `run.for`", "expected a duration with a unit"),
    (r#""run": {"for": "10x"}"#, "3:18: `run.for`", "needs one of the units ns, us, ms, s, m, h, d"),
    (r#""run": {"for": "1.5ns"}"#, "3:18: `run.for`", "not a whole number of nanoseconds"),
    (r#""run": {"for": "0,25ms"}"#, "3:18: `run.for`", "a comma could separate thousands or decimals"),
    (r#""run": {"for": "0.1ns"}"#, "3:18: `run.for`", "`0.1ns` is not a duration: it is not a whole number"),
    (r#""workload": {"think": "1.s"}"#, "3:25: `workload.think`", "expected a number and a unit"),
    (r#""run": {"for": "1000000y"}"#, "3:18: `run.for`", "`1000000y` is too long"),
    (r#""run": {"for": "525600000000m"}"#, "3:18: `run.for`", "too long: a duration is at most 100 years"),
    (r#""workload": {"think": "99999999999999999999s"}"#, "3:25: `workload.think`", "at most 100 years"),
    (r#""run": {"for": "0s"}"#, "3:18: `run.for`", "0s is not allowed"),
    (
        r#""network": {"loss": 1.5}"#,
        "3:23: `network.loss`",
        "`1.5` is not a probability: expected a number from 0 to 1",
    ),
    (
        r#""network": {"latency": {"uniform": ["9ms", "1ms"]}}"#,
        "3:38: `network.latency.uniform`",
        "is empty: write the",
    ),
    (
        r#""config": {"heartbeat": "1s"}"#,
        "3:13: `config.election_timeout`",
        "150ms is not longer than `heartbeat` (1s)",
    ),
    // Names.
    (r#""expect": {"holds": ["election-safty"]}"#, "3:24: `expect.holds[0]`", "did you mean `election-safety`?"),
    (r#""expect": {"reaches": ["Electd x2"]}"#, "3:26: `expect.reaches[0]`", "did you mean `Elected`?"),
    (r#""expect": {"reaches": ["Elected 2"]}"#, "3:26: `expect.reaches[0]`", "such as `Elected x2`"),
    (r#""expect": {"holds": []}"#, "3:23: `expect.holds`", "nothing would be checked"),
    (r#""workload": {"mix": {"putt": 1}}"#, "3:24: `workload.mix.putt`", "did you mean `put`?"),
    (r#""workload": {"mix": {"put": 0}}"#, "3:23: `workload.mix`", "no operation could be issued"),
    (r#""config": {"bugs": ["vote-not-kept"]}"#, "3:23: `config.bugs[0]`", "did you mean `vote-not-persisted`?"),
    (r#""config": {"hartbeat": "1ms"}"#, "3:14: `config.hartbeat`", "did you mean `heartbeat`?"),
    // Numbers.
    (r#""workload": {"operations": 0}"#, "3:30: `workload.operations`", "expected at least 1 operation"),
    (r#""workload": {"clients": 10001}"#, "3:27: `workload.clients`", "expected 1 to 10000 clients"),
    (r#""workload": {"keys": 4294967295}"#, "3:24: `workload.keys`", "expected 1 to 1000000 keys"),
    (r#""workload": {"timeout": "9s"}"#, "3:27: `workload.timeout`", "at most the deadline, 5s"),
    // Faults.
    (r#""faults": [{"crash": {"at": "1s", "target": "n4"}}]"#, "3:47: `faults[0].crash.target`", "unknown node n4"),
    (
        r#""faults": [{"crash": {"at": "1s", "target": "leeder"}}]"#,
        "3:47: `faults[0].crash.target`",
        "unknown name `leeder`, expected a node such as `n3`, `leader`",
    ),
    (r#""faults": [{"crsh": {}}]"#, "3:14: `faults[0]`", "did you mean `crash`?"),
    (r#""faults": [{"crash": {"target": "n1"}}]"#, "3:24: `faults[0].crash`", "does not say when: it needs one of"),
    (
        r#""faults": [{"crash": {"target": "n1", "at": "1s", "when": "Elected"}}]"#,
        "3:61: `faults[0].crash.when`",
        "cannot be combined with `at`",
    ),
    (r#""faults": [{"crash": {"target": "n1", "every": "0s"}}]"#, "3:50: `faults[0].crash.every`", "0s is not allowed"),
    (
        r#""faults": [{"crash": {"target": "n1", "at": "10s"}}]"#,
        "3:47: `faults[0].crash.at`",
        "not before the faults end",
    ),
    (
        r#""faults": [{"partition": {"at": "1s", "shape": {"groups": [["n1"], ["n2", "n4"]]}}}]"#,
        "3:61: `faults[0].partition.shape.groups`",
        "unknown node n4, expected n1 to n3",
    ),
    (
        "\"faults\": [{\"crash\": {\"name\": \"x\", \"target\": \"n1\", \"at\": \"1s\"}},\n\
         {\"pause\": {\"name\": \"x\", \"target\": \"n2\", \"at\": \"1s\"}}]",
        "4:20: `faults[1].pause.name`",
        "`x` is used twice",
    ),
    (
        r#""faults": [{"crash": {"at": "1s", "target": "n1", "for": "ever"}}]"#,
        "3:60: `faults[0].crash.for`",
        "`ever` is not a duration",
    ),
    (
        r#""faults": [{"crash": {"when": "Electd", "target": "n1"}}]"#,
        "3:33: `faults[0].crash.when`",
        "did you mean `Elected`?",
    ),
    (
        r#""faults": [{"crash": {"at": "1s", "target": "emitter"}}]"#,
        "3:47: `faults[0].crash.target`",
        "`emitter` is the node that emitted the fact of `when`",
    ),
    (
        r#""faults": [{"crash": {"at": "1s", "target": "n1", "seeds": 2}}]"#,
        "3:62: `faults[0].crash.seeds`",
        "`2` is not a probability",
    ),
    (
        r#""faults": [{"crash": {"at": "1s", "target": "n1", "seeds": 0}}]"#,
        "3:62: `faults[0].crash.seeds`",
        "found 0, so the fault would never occur",
    ),
    (
        r#""faults": [{"crash": {"at": "1s", "target": "n1", "unsynced": "some"}}]"#,
        "3:65: `faults[0].crash.unsynced`",
        "expected one of `lost`, `partly`, `torn`, `any`",
    ),
    (
        r#""faults": [{"degrade": {"at": "1s", "network": {}}}]"#,
        "3:50: `faults[0].degrade.network`",
        "the object is empty",
    ),
    (r#""faults": [{"disk-slow": {"at": "1s", "target": "n1"}}]"#, "3:28: `faults[0].disk-slow`", "missing key `sync`"),
    (
        r#""faults": [{"clock": {"at": "1s", "target": "n1", "change": {"drift": "fast"}}}]"#,
        "3:73: `faults[0].clock.change.drift`",
        "expected parts per million, such as `200ppm`",
    ),
    (
        r#""faults": [{"clock": {"at": "1s", "target": "n1", "change": {"jump": "1s"}, "for": "1s"}}]"#,
        "3:86: `faults[0].clock.for`",
        "a jump is never reversed",
    ),
    (
        r#""faults": [{"clock": {"at": "1s", "target": "n1", "change": {"strobe": {"by": "1s", "period": "0s"}}}}]"#,
        "3:97: `faults[0].clock.change.strobe.period`",
        "0s is not allowed",
    ),
    (
        r#""faults": [{"partition": {"at": "1s", "shape": "ring"}}]"#,
        "3:50: `faults[0].partition.shape`",
        "expected one of `majority-minority`",
    ),
    (
        r#""faults": [{"partition": {"at": "1s", "shape": "any", "for": "forever"}}]"#,
        "3:64: `faults[0].partition.for`",
        "`any` cannot last forever",
    ),
    (r#""plan": "defualt""#, "3:11: `plan`", "did you mean `default`?"),
    (r#""plan": "calm", "schedule": ["crash n1"]"#, "3:11: `plan`", "cannot be combined with `schedule`"),
    // The network, disks and survivors.
    (r#""network": {"bandwidth": "1kb"}"#, "3:28: `network.bandwidth`", "such as `1MB/s`"),
    (r#""network": {"straggle": {"chance": 0.1}}"#, "3:27: `network.straggle`", "missing key `for`"),
    (
        r#""network": {"latency": {"pareto": {"min": "0s", "p99": "1s"}}}"#,
        "3:45: `network.latency.pareto.min`",
        "0s is not allowed",
    ),
    (
        r#""network": {"overrides": [{"between": ["n1", "east"], "network": {"loss": 1}}]}"#,
        "3:48: `network.overrides[0].between[1]`",
        "unknown zone `east`",
    ),
    (r#""disk": {"budget": -1}"#, "3:22: `disk.budget`", "found integer `-1`"),
    (r#""run": {"survivors": ["n9"]}"#, "3:24: `run.survivors`", "unknown node n9, expected n1 to n3"),
    (r#""run": {"survivors": []}"#, "3:24: `run.survivors`", "expected at least one node"),
    // Expectations.
    (r#""expect": {"leader-within": 5}"#, "3:31: `expect.leader-within`", "expected a duration with a unit"),
    (r#""expect": {"blocks": {"while": "x"}}"#, "3:34: `expect.blocks.while`", "unknown fault named `x`"),
    (
        r#""expect": {"stalls": "x", "violates": "no-panic"}"#,
        "3:24: `expect.stalls`",
        "cannot be combined with `violates`",
    ),
    (r#""expect": {"except": ["no-panic"]}"#, "3:25: `expect.except[0]`", "`no-panic` cannot be left out"),
    // Schedules and seeds.
    (r#""schedule": []"#, "3:15: `schedule`", "is empty"),
    (r#""schedule": ["crash n1", "explode n1"]"#, "3:28: `schedule[1]`", "expected `fire n1 election`"),
    (r#""schedule": ["@1s"]"#, "3:16: `schedule[0]`", "nothing happens in `@1s`"),
    (
        r#""schedule": ["crash n1"], "faults": [{"crash": {"at": "1s", "target": "n1"}}]"#,
        "3:39: `faults`",
        "cannot be combined with `schedule`",
    ),
    (r#""seed": 18446744073709551616"#, "3:11: `seed`", "a whole number below 2^64"),
    (r#""seeds": "9..3""#, "3:12: `seeds`", "the first must be less than the second"),
];

#[test]
fn a_scenario_that_says_something_wrong_is_told_where() {
    for (place, (line, begins, says)) in LINES.iter().enumerate() {
        let path = file(&format!("line-{place}"), raft(line));
        refused(&run(&path, &[]), line, &format!("{path}:{begins}: "), says);
    }
}

/// Files that contain no scenario at all.
#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_file_that_is_no_scenario_is_told_so() {
    let deep = format!("{}\"config\": {}1{}}}", &raft("")[..50], "{\"a\": ".repeat(200), "}".repeat(200));
    let good = raft(r#""seed": 1"#);
    let texts: &[(&str, Vec<u8>, &str, &str)] = &[
        ("empty", vec![], ":1:1: ", "the file is empty: a scenario is a JSON object"),
        ("white", b" \n\n ".to_vec(), ":1:1: ", "the file is empty"),
        ("truncated", b"{\"about\": \"x\",\n \"nodes\":".to_vec(), ":2:9: ", "the file ends too early"),
        ("brackets", vec![b'['; 10_000_000], ":1:", "nested too deep"),
        ("deep", deep.into_bytes(), ":3:", "nested too deep"),
        ("latin", b"{\"about\":\n\"\xe9\"}".to_vec(), ": line 2: ", "found the byte 0xe9, expected text in UTF-8"),
        (
            "mark",
            [b"\xff\xfe\0\0", good.as_bytes()].concat(),
            ": line 1: ",
            "found the byte 0x00, expected text in UTF-8",
        ),
        ("no-mark", good.encode_utf16().flat_map(u16::to_le_bytes).collect(), ": line 1: ", "with a byte order mark"),
        ("returns", good.replace('\n', "\r").into_bytes(), ": line 1: ", "found lines that end in CR, expected LF"),
        ("nul", good.replace('x', "x\0").into_bytes(), ":2:14: `about`: ", "control character"),
        ("nuls", vec![0; 1000], ": line 1: ", "found the byte 0x00"),
        ("garbage", format!("{good}}}").into_bytes(), ":5:1: ", "unexpected text after the JSON object"),
        ("comment", b"{\n # why\n // and why not\n}".to_vec(), ":2:2: ", "a comment begins with `//`"),
        ("list", b"[1, 2]".to_vec(), ":1:1: ", "found a list, expected an object"),
        ("no-protocol", b"{\"about\": \"x\", \"nodes\": 3}".to_vec(), ":1:1: ", "missing key `protocol`"),
        ("protocol", good.replace("raft", "rafft").into_bytes(), ":2:29: `protocol`: ", "did you mean `raft`?"),
        ("escape", good.replace("raft", "\\u001b[2J").into_bytes(), ":2:29: `protocol`: ", "`\\u{1b}[2J`"),
        (
            "long",
            good.replace("raft", &"r".repeat(100_000)).into_bytes(),
            ":2:29: `protocol`: ",
            "expected one of ap-store, chain-replication, compare-and-swap-lock",
        ),
        ("nodes", good.replace('3', "1000000000000000000").into_bytes(), ":2:46: `nodes`: ", "below 2^32"),
        ("no-node", good.replace('3', "0").into_bytes(), ":2:46: `nodes`: ", "expected 1 to 10000 nodes"),
    ];
    for (name, text, begins, says) in texts {
        let path = file(name, text);
        refused(&run(&path, &[]), name, &format!("{path}{begins}"), says);
    }
    refused(&run("nowhere.json", &[]), "missing", "nowhere.json: ", "no such file or directory");
    refused(&run("scenarios", &[]), "folder", "scenarios: ", "is a directory");
    let endless = if cfg!(unix) { "/dev/zero" } else { "nowhere.json" };
    refused(&run(endless, &[]), "endless", endless, "");
    let folder = folder("folder");
    refused(&run(folder.to_str().unwrap(), &[]), "folder", folder.to_str().unwrap(), "is a directory");
}

#[test]
fn line_ends_of_another_system_are_fine() {
    let unix = run(&file("unix", raft(r#""seed": 1"#)), &[]);
    let windows = run(&file("windows", raft(r#""seed": 1"#).replace('\n', "\r\n")), &[]);
    assert_eq!((unix.code, unix.value("digest")), (0, windows.value("digest")));
}

#[test]
fn arguments_that_make_no_sense_are_refused() {
    let rows: &[(&[&str], &str, &str)] = &[
        (&["--set", "nodes"], HAPPY_PATH, "`nodes` is not an override: expected a path and a value, such as"),
        (
            &["--set", "nodes.x=1"],
            HAPPY_PATH,
            "`nodes.x` does not exist: the value before it is not an object or a list",
        ),
        (&["--set", "faults[0].crash.at=1s"], HAPPY_PATH, "does not exist: the value before [0] is not a list"),
        (&["--set", "expect.reaches[7]=x"], HAPPY_PATH, "does not exist: the list has 3 elements, counted from 0"),
        (&["--set", "netwrk.loss=1"], HAPPY_PATH, "did you mean `network`? (after --set)"),
        (&["--set", "network.loss=2"], HAPPY_PATH, "`network.loss`: `2` is not a probability"),
        (&["--set", "nodes=0"], HAPPY_PATH, "`nodes`: found 0, expected 1 to"),
        (&["--seeds", "5..5"], "invalid value '5..5' for '--seeds <A..B>': ", "contains no seeds"),
        (&["--seeds", "9..3"], "invalid value '9..3'", "the first must be less than the second"),
        (&["--seeds", "x"], "invalid value 'x'", "expected `0..1000` (1000 excluded) or `0..=999`"),
        (&["--seeds", "9..=3"], "invalid value '9..=3'", "the first must not be greater than the last"),
        (&["--seeds", "0..0"], "invalid value '0..0'", "the first must be less than the second"),
        (&["--seed", "18446744073709551616"], "invalid value", "expected a whole number below 2^64"),
        (&["--seed", "-1"], "invalid value '-1'", "expected a whole number below 2^64"),
        (&["--seed", "1", "--seeds", "0..2"], "the argument '--seed <SEED>' cannot be used with '--seeds <A..B>'", ""),
        (&["--sed", "1"], "unexpected argument '--sed' found", "'--seed'"),
    ];
    for (args, begins, says) in rows {
        refused(&run(HAPPY_PATH, args), &args.join(" "), begins, says);
    }
    let sideways = splitbrain(&["explore", HAPPY_PATH, "--constraint", "elektions"]);
    refused(
        &sideways,
        "constraint",
        "",
        "unknown state constraint `elektions`, expected one of elections, replication",
    );
    for args in [["--crashes", "4294967295"], ["--requests", "4294967295"], ["--states", "0"], ["--depth", "x"]] {
        let ran = splitbrain(&["explore", HAPPY_PATH, args[0], args[1]]);
        refused(&ran, args[0], "invalid value", args[1]);
    }
}

/// A file with an error in every section. All errors must be reported together, but no follow-on errors.
#[test]
fn everything_that_is_wrong_is_said_at_once() {
    let path = file(
        "many",
        r#"{
  "about": "x", "protocol": "raft", "nodes": 3, "nodes": 3,
  "network": {"loos": 0.1, "latency": {"uniform": ["9ms", "1ms"]}},
  "config": {"hartbeat": "1ms", "bugs": ["vote-not-kept"]},
  "faults": [{"crsh": {}}, {"crash": {"at": 5, "target": "n9"}}, {"pause": {"at": "1s", "target": "n4"}}],
  "workload": {"clients": -4, "keys": 0, "mix": {"putt": 1}},
  "run": {"for": "10x"},
  "expect": {"holds": ["election-safty"], "blocks": {"while": "x"}},
  "latancy": 1
}
"#,
    );
    let ran = run(&path, &[]);
    assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{}", ran.err);
    let places: Vec<&str> =
        ran.err.lines().filter_map(|line| line.trim_start().strip_prefix("--> ")?.strip_prefix(&path)).collect();
    let expected = [
        ":2:49", ":3:15", ":3:51", ":4:14", ":4:42", ":5:14", ":5:45", ":5:99", ":6:27", ":6:39", ":6:50", ":7:18",
        ":8:24", ":9:3",
    ];
    assert_eq!(places, expected, "{}", ran.err);
    let line = r#"  "workload": {"clients": -4, "keys": 0, "mix": {"putt": 1}},"#;
    let mark = format!("{}^^^^^^ did you mean `put`?", " ".repeat(49));
    let excerpt = format!(" --> {path}:6:50\n  |\n6 | {line}\n  | {mark}\n");
    assert!(ran.err.contains(&excerpt), "{excerpt}\n{}", ran.err);
    assert!(ran.err.ends_with(&format!("\nerror: 14 problems in {path}\n")), "{}", ran.err);
    assert!(!ran.err.contains('\x1b'), "no colours where no terminal is");
}

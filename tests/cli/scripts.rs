//! Scripts and actors as protocols: every command takes them, and stored runs carry their script.

use crate::examples::example;
use crate::{expect_in, folder, splitbrain};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use serde_json::{Value, json};
use std::fs::{read_to_string, write};
use std::io::Write;
use std::path::{Path, PathBuf};

/// Each script, the mistake that its comment suggests, the check that catches it, and the options of `explore`.
pub const MISTAKES: [(&str, [&str; 2], &str, &str); 5] = [
    ("saga", FORGETS, HOLDS_NOTHING, "--requests 1"),
    ("election", [", votedFor: node.votedFor }", " }"], "one leader in a term", "--crashes 1"),
    ("abd", ["store(node, open, cx); // Why", "finish(node, open, cx); //"], "linearizable", "--requests put,get,get"),
    ("paxos", ["attempt.highest?.value ?? cx.id", "cx.id"], "all learn the same value", "--crashes 0"),
    ("two-phase-commit", ["cx.save(node.committed);", ""], "no transaction both commits and aborts", "--requests 1"),
];
const FORGETS: [&str; 2] = ["node.holds[order] = false;", "delete node.holds[order];"];
const HOLDS_NOTHING: &str = "a cancelled order holds nothing";

/// Creates a folder with a built-in script as `s.js`.
fn with_script(test: &str, name: &str) -> PathBuf {
    let folder = folder(&format!("script-{test}"));
    expect_in(&folder, &format!("new --script s.js --from {name}"), 0, "hunt s.js");
    folder
}

fn edit(folder: &Path, [from, to]: [&str; 2]) {
    let text = read_to_string(folder.join("s.js")).unwrap();
    assert!(text.contains(from), "{from}");
    write(folder.join("s.js"), text.replacen(from, to, 1)).unwrap();
}

/// Returns the end of a link with this content.
pub fn fragment(content: &[u8]) -> String {
    let mut packed = flate2::write::ZlibEncoder::new(Vec::new(), flate2::Compression::best());
    packed.write_all(content).unwrap();
    format!("#run={}", BASE64_URL_SAFE_NO_PAD.encode(packed.finish().unwrap()))
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn each_script_is_short_and_passes_until_it_has_its_mistake() {
    for (name, mistake, check, bounds) in MISTAKES {
        let folder = with_script(name, name);
        assert!(read_to_string(folder.join("s.js")).unwrap().lines().count() < 100);
        assert!(folder.join("splitbrain.d.ts").is_file());
        assert!(!expect_in(&folder, "hunt s.js --seeds 0..25", 0, "verdict    pass").contains("warning"));

        edit(&folder, mistake);
        let quoted = if check.contains(' ') { format!("`{check}`") } else { check.to_owned() };
        let report = expect_in(&folder, "hunt s.js --out small.json", 1, &format!("violated {quoted}"));
        assert!(report.contains("without any one of these steps"), "{report}");
        expect_in(&folder, "run small.json", 0, check);
        expect_in(&folder, &format!("explore s.js {bounds} --out path.json"), 1, &format!("violated: {check}"));
        expect_in(&folder, "run path.json", 0, check);
    }
}

/// `site/digests.mjs` requires the same of WebAssembly.
#[test]
fn the_scripts_have_their_pinned_digests() {
    let line = |path: String| format!("{path} 42 {}\n", splitbrain(&["run", &path, "--seed", "42"]).value("digest"));
    let paths = MISTAKES.iter().map(|(name, ..)| format!("examples/scripts/{name}.js"));
    let paths = paths.chain(["tests/cli/scripts/mathematics.js".to_owned()]);
    let (found, path) = (paths.map(line).collect::<String>(), "tests/script-digests.txt");

    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    if std::env::var_os("UPDATE_DIGESTS").is_some() {
        write(&path, &found).unwrap();
    }
    assert_eq!(found, read_to_string(path).unwrap());
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn the_saga_has_the_same_verdicts_in_rust_and_as_a_script() {
    let folder = with_script("twin", "saga");
    let out = folder.join("small.json").display().to_string();
    let outage = r#"faults=["crash stock at 1s for 2s"]"#;
    let commands: [(&[&str], [&str; 2]); 5] = [
        (&["hunt", "--seeds", "0..30", "--no-shrink"], ["pass", "violated"]),
        (&["explore", "--requests", "1", "--eventually"], ["pass", "violated"]),
        (&["explore"], ["vacuous"; 2]),
        (&["sweep", "--seeds", "0..3", "--set", "faults=[]"], ["vacuous"; 2]),
        (&["run", "--set", outage], ["pass"; 2]),
    ];

    for (place, protocol) in ["saga", "forgetful-saga"].into_iter().enumerate() {
        for (command, verdicts) in commands {
            let (code, in_rust, err) = example("saga", &[command, &[protocol, "--json"]].concat());
            let script = splitbrain(&[command, &[folder.join("s.js").to_str().unwrap(), "--json"]].concat());
            let in_rust: Value = serde_json::from_str(&in_rust).expect(&err);

            let verdict = |report: &Value| {
                let verdict = &report.get("sweep").unwrap_or(report)["verdict"];
                verdict.get("kind").unwrap_or(verdict).clone()
            };
            let both = [(code, verdict(&in_rust)), (script.code, verdict(&script.json()))];
            assert!(both[0] == both[1] && both[0].1 == verdicts[place], "{protocol} {command:?}: {both:?}");
        }
        if place == 0 {
            edit(&folder, FORGETS);
        }
    }

    let (_, report, _) = example("saga", &["hunt", "forgetful-saga", "--out", &out]);
    assert!(report.contains(HOLDS_NOTHING) && report.contains(": Undoing -> Cancelled"), "{report}");
    assert_eq!(example("saga", &["run", &out]).0, 0);
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn requests_give_an_actor_availability_and_nines() {
    let folder = with_script("measures", "saga");
    expect_in(&folder, "chart s.js --vary loss=0,0.6 --measure availability --seeds 0..2 --scale 1", 0, "s.csv");
    let table = read_to_string(folder.join("output/charts/s.csv")).unwrap();
    let column = table.lines().next().unwrap().split(',').position(|name| name == "value").expect(&table);
    let shares =
        Vec::from_iter(table.lines().skip(1).map(|row| row.split(',').nth(column).unwrap().parse::<f64>().unwrap()));
    // Its own scenario takes the stock down for one of the eight measured seconds.
    let (over_tcp, without_tcp) = shares.split_at(2);
    assert!((0.85..0.95).contains(&without_tcp[0]) && without_tcp[1] < 0.5, "{table}");
    // TCP must also connect again.
    assert!((0.75..without_tcp[0]).contains(&over_tcp[0]) && over_tcp[1] < 0.5, "{table}");
    expect_in(
        &folder,
        "chart s.js --vary loss=0,0.1 --measure messages --seeds 0..2 --scale 1 -v",
        0,
        "operations: order",
    );

    // Each of the three nodes is needed, and each is down for a thousandth of the time.
    let (code, out, err) =
        example("saga", &["nines", "saga", "-v", "--mtbf", "999h", "--mttr", "1h", "--out", folder.to_str().unwrap()]);
    let parts = ["99.7", "textbook   2.52 nines", "stock down", "500ms: order"];
    assert!(code == 0 && parts.iter().all(|part| out.contains(part)), "{out}{err}");

    let folder = with_script("no-requests", "election");
    expect_in(&folder, "nines s.js --mtbf 30d --mttr 1h", 2, "these nodes take no requests");
    expect_in(&folder, "chart s.js --vary loss=0 --measure availability --seeds 0..1 --scale 1", 5, "take none");
}

#[test]
fn a_scenario_names_a_script_its_roles_its_properties_and_its_settings() {
    let folder = with_script("named", "saga");
    edit(&folder, ["  roles: {", "  settings: { forgets: false },\n  roles: {"]);
    edit(&folder, [FORGETS[0], "node.holds[order] = false; if (cx.settings.forgets) delete node.holds[order];"]);
    std::fs::create_dir(folder.join("below")).unwrap();
    let scenario = |rest: &str| {
        let head =
            "protocol: ../s.js\nnodes: 3\nfaults: [crash payments at 6s for 1s, latency 1ms..400ms at 0s for 5s]\n";
        write(folder.join("below/it.yaml"), format!("{head}{rest}")).unwrap();
    };
    let forgets = "settings: { forgets: true }";

    for (rest, code, part) in [
        (String::new(), 0, "n2 crashes"),
        (forgets.to_owned(), 1, HOLDS_NOTHING),
        (format!("{forgets}\nexpect: {{ violates: {HOLDS_NOTHING} }}"), 0, "as expected"),
        (format!("{forgets}\nexpect: {{ except: [{HOLDS_NOTHING}] }}"), 0, "pass"),
        ("expect: { except: [a canceled order holds nothing] }".to_owned(), 2, "did you mean"),
        ("config: { forget: true }".to_owned(), 2, "did you mean `forgets`?"),
        ("config: { forgets: 1 }".to_owned(), 2, "expected a value like false"),
        ("node_config: { n2: { forgets: true } }".to_owned(), 2, "node_config"),
    ] {
        scenario(&rest);
        expect_in(&folder, "run below/it.yaml", code, part);
    }

    scenario("");
    expect_in(&folder, "run below/it.yaml --set forgets=true", 1, HOLDS_NOTHING);
    expect_in(&folder, "run below/it.yaml --set nodes=2", 2, "so that the role `stock` has one");
    edit(&folder, ["protocol({", "protocol({{"]);
    expect_in(&folder, "run below/it.yaml", 2, "s.js:37:");
    std::fs::remove_file(folder.join("s.js")).unwrap();
    expect_in(&folder, "run below/it.yaml", 2, "it.yaml:1:");
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn a_failure_file_carries_its_script_and_replay_tests_the_repair() {
    let (folder, (_, [right, wrong], check, _)) = (with_script("failure", "election"), MISTAKES[1]);
    let correct = read_to_string(folder.join("s.js")).unwrap();
    edit(&folder, [right, wrong]);
    expect_in(&folder, "hunt s.js --failures found --no-shrink", 1, check);
    let failure = std::fs::read_dir(folder.join("found")).unwrap().next().unwrap().unwrap().file_name();
    let run = format!("run found/{}", failure.display());
    expect_in(&folder, "replay found", 1, "still fails");

    write(folder.join("s.js"), correct).unwrap();
    assert!(expect_in(&folder, &run, 1, check).contains("runs its own copy of s.js"));
    assert!(expect_in(&folder, "replay found", 0, "fixed").contains("differs from the recorded file"));

    std::fs::remove_file(folder.join("s.js")).unwrap();
    assert!(!expect_in(&folder, &run, 1, check).contains("warning"));
    expect_in(&folder, "replay found", 1, "the stored copy has run");
}

#[test]
fn a_shrunk_run_cannot_confirm_a_repair() {
    let (folder, (_, [right, wrong], check, _)) = (with_script("shrunk", "election"), MISTAKES[1]);
    edit(&folder, [right, wrong]);
    expect_in(&folder, "hunt s.js --out small.json", 1, check);
    let broken = read_to_string(folder.join("s.js")).unwrap();

    for (script, code, answer) in [
        (format!("{broken}// A comment."), 1, "still fails"),
        (broken.replace("RequestVote", "Ask"), 4, "no longer takes these steps"),
        (broken.replace("=== terms.length", ">= 0"), 4, "these steps pass now"),
    ] {
        write(folder.join("s.js"), script).unwrap();
        let line = expect_in(&folder, "replay small.json", code, answer);
        assert_eq!(line.contains("hunt s.js` tries others"), code == 4, "{line}");
    }
}

#[test]
fn searches_keep_to_the_assumptions() {
    let folder = folder("script-assumptions");
    let counter = "protocol({
        nodes: 2,
        assumes: [ASSUMED],
        start(cx) { cx.setTimer('tick', 100); return { sent: 0, got: 0, late: false }; },
        timers: {
          tick(node, _, cx) { cx.broadcast('One', cx.now()); if (++node.sent < LAST) cx.setTimer('tick', 100); },
        },
        messages: { One(node, sentAt, cx) { node.got++; node.late ||= Math.abs(cx.now() - sentAt) > 50; } },
        always: {
          'at most once': (nodes) => nodes.length === 2 && nodes.n1.got <= nodes.n2.sent,
          'on time': (nodes) => nodes.every((node) => !node.late),
        },
        eventually: { 'at least once': (nodes) => nodes.every((node) => node.got >= LAST) },
    });";
    let all = ["no-crashes", "no-loss", "no-duplicates", "timing"];
    let assume = |left_out: &str, last: &str| {
        let names = Vec::from_iter(all.iter().filter(|name| **name != left_out).map(|name| format!("'{name}'")));
        write(folder.join("s.js"), counter.replace("ASSUMED", &names.join(",")).replace("LAST", last)).unwrap();
    };

    assume("", "50");
    expect_in(&folder, "hunt s.js --seeds 0..100", 0, "verdict    pass");
    for (left_out, failure) in all.into_iter().zip(["at most once", "at least once", "at most once", "on time"]) {
        assume(left_out, "50");
        expect_in(&folder, "hunt s.js --no-shrink", if left_out == "no-loss" { 3 } else { 1 }, failure);
    }

    assume("", "2");
    expect_in(&folder, "explore s.js --eventually", 0, "limits     2 nodes; no crash; a message arrives at most once");
}

#[test]
fn a_pass_of_explore_states_its_bounds() {
    let folder = with_script("bounds", "abd");
    edit(&folder, MISTAKES[2].1);
    let report =
        expect_in(&folder, "explore s.js --requests 2", 0, "requests   put k1 1 at any node; get k1 at any node");
    assert!(report.contains("limits     3 nodes; at most 1 crash, also within a step;"), "{report}");
    expect_in(&folder, "explore s.js --requests put,gte", 2, "unknown operation `gte`");

    let ran = splitbrain(&["explore", "paxos", "--crashes", "0", "--requests", "propose d1 5 at n1", "--json"]);
    assert_eq!(ran.json()["bounds"]["requests"], json!([{ "op": "propose d1 5", "at": ["n1"] }]));
    assert_eq!(splitbrain(&["explore", "paxos", "--requests", "propose at n9"]).code, 2);

    let folder = with_script("untested", "saga");
    expect_in(&folder, "explore s.js --requests 1", 0, "untested   `every order ends`");
}

#[test]
fn a_link_is_a_scenario_unless_it_would_start_a_program() {
    let link = |text: &str, script: Value| {
        let start = json!({ "version": 1, "text": text, "seed": "7", "interventions": "[]", "script": script });
        format!("https://example.org/{}&step=3", fragment(start.to_string().as_bytes()))
    };
    let path = "examples/scripts/abd.js";
    let whole = link(&read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap(), json!("abd.js"));
    assert_eq!(splitbrain(&["run", &whole]).value("digest"), splitbrain(&["run", path, "--seed", "7"]).value("digest"));

    let folder = folder("script-link");
    let program = "protocol: maelstrom\nnodes: 1\nconfig: { workload: echo, bin: /bin/true }";
    for (address, message) in [
        (whole[..whole.len() - 30].to_owned(), "damaged"),
        ("https://example.org/#lesson=raft".to_owned(), "Copy link"),
        (fragment(&vec![b' '; 3_000_000]), "more than 1048576 bytes"),
        (link(program, Value::Null), "maelstrom"),
        (link("protocol: servers\nnodes: 1", Value::Null), "servers"),
    ] {
        expect_in(&folder, &format!("run {address}"), 2, message);
    }
}

//! Tests files as people save and type them: each gives the same run as the clean file, and the schema agrees.

use crate::{Ran, as_saved, file, folder, splitbrain};

const CLEAN: &str = r#"{
  "about": "Größe, // and /* stay */ text,]",
  "protocol": "raft",
  "nodes": 5,
  "config": { "heartbeat": "50ms", "bugs": ["vote-not-persisted"] },
  "network": { "loss": 0.05 },
  "plan": "calm",
  "faults": [
    { "crash": { "at": "150ms", "target": "n1", "for": "90s", "unsynced": "torn" } },
    { "pause": { "when": "Elected x1", "target": "leader", "for": "3600s" } },
    { "partition": { "at": "700ms", "shape": { "isolate": ["n2", "n3"] }, "for": "864000s" } },
    { "hold": { "at": "1s", "shape": "split", "for": ["10ms", "20ms"] } }
  ],
  "workload": { "clients": 2, "operations": 1000, "mix": { "get": 1, "put": 2 } },
  "run": { "for": "1500ms", "survivors": "all" },
  "expect": { "holds": ["election-safety"], "reaches": ["Elected"] }
}
"#;

fn run(content: impl AsRef<[u8]>) -> Ran {
    splitbrain(&["run", &file(std::thread::current().name().unwrap().rsplit(':').next().unwrap(), content)])
}

fn changed(from: &str, to: &str) -> String {
    assert!(CLEAN.contains(from), "{from}");
    CLEAN.replace(from, to)
}

fn schema() -> impl Fn(&str) -> bool {
    let validator = jsonschema::validator_for(&splitbrain(&["schema"]).json()).unwrap();
    move |text| validator.is_valid(&serde_json::from_str(text).unwrap())
}

#[test]
fn values_and_names_may_be_typed_in_other_ways() {
    let (clean, is_valid) = (run(CLEAN), schema());
    let names = ["raft", "n1", "leader", "calm", "crash", "torn", "isolate", "split", "all", "get", "Elected"];
    let names = names.into_iter().chain(["vote-not-persisted", "election-safety", "Elected x1"]);
    let capitals = names.map(|name| (format!("{name:?}"), format!("{:?}", name.to_uppercase().replace(" X", " x"))));
    let values = [
        ("1500ms", "1.5s"),
        ("150ms", "150 ms"),
        ("90s", "1m30s"),
        ("3600s", "1h"),
        ("864000s", "10d"),
        ("20ms", "0.02 Seconds"),
        ("0.05", "\"5%\""),
        ("\"n1\"", "[\"n1\"]"),
        ("\"n2\", \"n3\"", "\"N3\", \"n2\""),
    ];
    for (from, to) in capitals.chain(values.map(|(from, to)| (from.to_owned(), to.to_owned()))) {
        let typed = changed(&from, &to);
        let ran = run(&typed);
        assert_eq!((ran.code, ran.err.as_str()), (clean.code, ""), "{to}");
        assert_eq!(ran.value("digest"), clean.value("digest"), "{to}");
        assert!(is_valid(&typed), "{to}");
    }
}

#[test]
fn what_is_ambiguous_or_wrong_gets_its_cause() {
    let is_valid = schema();
    for (from, to, cause) in [
        ("90s", "1M", "could mean months"),
        ("90s", "1,5s", "a comma could separate"),
        ("90s", "1m30", "each number needs one of the units"),
        ("0.05", "5", "not a probability"),
        ("0.05", "\"105%\"", "`0%` to `100%`"),
        ("\"n1\"", "[]", "the list is empty"),
        ("\"n1\"", "[\"n1\", \"n1\"]", "n1 is listed twice"),
        ("\"n1\"", "[\"n1\", \"leader\"]", "`leader` is not a valid node"),
        ("\"raft\"", "\"etcd\"", "its model is `raft`"),
        ("\"raft\"", "\"RAFTS\"", "did you mean `raft`?"),
        ("\"crash\"", "\"Crush\"", "did you mean `crash`?"),
        ("\"raft\",\n  \"nodes\": 5,\n  \"config\": { \"h", "\"Raft\", \"nodes\": 5, \"config\": { \"", "unknown key"),
    ] {
        let ran = run(changed(from, to));
        assert!(ran.code == 2 && ran.err.contains(cause), "{to}: {}", ran.err);
        assert!(!is_valid(&changed(from, to)), "{to}");
    }
    for (from, to, cause) in [
        ("\"n1\"", "[\"n9\", \"n1\"]", "unknown node n9"),
        ("\"n2\", \"n3\"", "\"n1\", \"n2\", \"n3\", \"n4\", \"n5\"", "leaves no other nodes"),
        ("\"nodes\": 5,", "\"nodes\": 5, # five", "a comment begins with `//`"),
        ("\"nodes\": 5,", "\"nodes\": 5, /* five", "this comment never ends"),
        ("\"raft\"", "“raft”", "straight double quotes"),
        ("\"nodes\": 5,", "\"nodes\": 5,,", "expected a key"),
        ("[\"Elected\"]", "[,]", "expected a value"),
        ("\"nodes\": 5,", "/* ä */ \"nodes\": \"five\",", "scenario.json:4:20"),
    ] {
        let ran = run(changed(from, to));
        assert!(ran.code == 2 && ran.err.contains(cause), "{to}: {}", ran.err);
    }
}

#[test]
fn a_scenario_may_have_comments_and_be_saved_in_any_way() {
    let clean = run(CLEAN);
    let commented = changed("\n  \"nodes\": 5,", " // why, }\n\u{a0} \"nodes\" /* of \"all\"\n */: 5,")
        .replace("[\"Elected\"] }\n}\n", "[\"Elected\", /* last */ ], },\n} // the end");
    for saved in as_saved(&commented).into_iter().chain([commented.clone().into()]) {
        let ran = run(saved);
        assert_eq!((ran.err.as_str(), &ran.out), ("", &clean.out));
    }
    let set = splitbrain(&["validate", &file("typed-set", &commented), "--set", "network.loss=1%"]);
    assert_eq!(set.code, 0, "{}", set.err);
}

#[test]
fn overrides_accept_the_same_spellings() {
    let path = file("typed-overrides", CLEAN);
    let clean = splitbrain(&["run", &path]);
    for same in ["workload.mix.PUT=2", "faults[0].Crash.at=.15s", "run.for = 1.5s", "faults[0].crash.target=[\"n1\",]"]
    {
        assert_eq!(splitbrain(&["run", &path, "--set", same]).value("digest"), clean.value("digest"), "{same}");
    }
    let varied = splitbrain(&["sweep", "echo", "--seeds", "0..1", "--vary", "network.loss=0%:10%:5%"]);
    assert!(varied.out.contains("network.loss=5%"), "{}{}", varied.out, varied.err);
    assert!(!run(changed("\"n1\"", "[1, 2]")).err.contains("missing"));
}

#[test]
fn experiments_and_failure_files_have_the_same_reader() {
    let failures = folder("typed-failures");
    let bug = "config.bugs=[\"no-up-to-date-check\"]";
    splitbrain(&["hunt", "raft", "--set", bug, "--no-shrink", "--failures", failures.to_str().unwrap()]);
    let failure = failures.read_dir().unwrap().next().unwrap().unwrap().path();
    for (command, path) in [("validate", "scenarios/charts/tolerated-crashes.json".into()), ("replay", failure)] {
        let text = std::fs::read_to_string(std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap();
        let clean = splitbrain(&[command, &file("typed-others", &text)]);
        assert!(clean.code < 2, "{}", clean.err);
        for saved in as_saved(&format!("// Mine.\n{},}}\n", text.trim_end().strip_suffix('}').unwrap())) {
            let ran = splitbrain(&[command, &file("typed-others", saved)]);
            assert_eq!((ran.code, &ran.out, &ran.err), (clean.code, &clean.out, &clean.err));
        }
    }
}

#[test]
fn protocols_have_short_names() {
    let is_valid = schema();
    for (short, full) in [("2pc", "two-phase-commit"), ("3PC", "three-phase-commit")] {
        let text = |name| format!(r#"{{"about": "x", "protocol": "{name}", "nodes": 3}}"#);
        assert_eq!(run(text(short)).out, run(text(full)).out);
        assert!(is_valid(&text(short)));
        assert_eq!(splitbrain(&["run", short]).value("digest"), splitbrain(&["run", full]).value("digest"));
        assert_eq!(splitbrain(&["new", short]).json()["protocol"], full);
    }
}

#[test]
fn a_list_of_nodes_fails_together_and_is_written_back() {
    let scenario = crate::raft(r#""faults": [{ "crash": { "at": "1s", "target": ["n3", "n1"], "for": "1s" } }]"#);
    let path = file("typed-list", scenario);
    let trace = splitbrain(&["trace", &path]).out;
    let crashes: Vec<&str> = trace.lines().filter(|line| line.contains("crashes")).collect();
    assert!(crashes.len() == 2 && crashes[0].contains("n1") && crashes[1].contains("n3"), "{crashes:?}");

    let written = splitbrain(&["validate", &path, "--resolved"]).json();
    assert_eq!(written["faults"][0]["crash"]["target"], serde_json::json!(["n1", "n3"]));
}

//! Faults as sentences and flat objects, and scenarios in YAML. Each gives the run of its usual form.

use crate::{Ran, as_saved, file, folder, splitbrain};
use serde_json::{Value, json};

fn path(content: impl AsRef<[u8]>) -> String {
    file(std::thread::current().name().unwrap().rsplit(':').next().unwrap(), content)
}

fn with_faults(command: &[&str], protocol: &str, faults: &Value) -> Ran {
    let scenario = json!({ "protocol": protocol, "nodes": 5, "duration": "4s", "faults": faults });
    splitbrain(&[command, &[&path(format!("{scenario:#}"))]].concat())
}

#[test]
fn a_missing_key_does_not_make_a_role_unknown() {
    for (mut scenario, missing) in [(json!({ "protocol": "2pc" }), "nodes"), (json!({ "nodes": 3 }), "protocol")] {
        scenario["faults"] = json!(["crash coordinator when Prepared"]);
        let err = splitbrain(&["run", &path(scenario.to_string())]).err;
        assert!(err.contains(&format!("missing key `{missing}`")) && !err.contains("unknown name"), "{err}");
    }
}

#[test]
fn a_sentence_and_a_flat_object_mean_the_usual_form() {
    let links = |shape, network| json!({ "degrade": { "at": "1s", "shape": shape, "network": network } });
    let partition = |shape| json!({ "partition": { "at": "1s", "shape": shape } });
    let cases = [
        (
            json!({ "crash": { "at": "1s", "target": "leader", "for": "2s" } }),
            json!([
                "crash leader at 1s for 2s", "Crash the leader after 1 s, until 3s", "crash leader from 1s to 3s",
                { "at": "1s", "crash": "leader", "for": "2s" },
                { "time": "1s", "action": "crash", "node": "leader", "restart_at": "3s" },
                { "at": "1s", "crash": { "target": "leader", "duration": "2s" } },
            ]),
        ),
        (
            json!({ "crash": { "at": "1s", "target": ["n2", "n3"], "for": "forever" } }),
            json!([
                "crash n2 and n3 at 1s forever",
                "crash n2,n3 at 1s for forever",
                { "at": "1s", "crash": ["n2", "n3"], "permanent": true },
            ]),
        ),
        (
            partition(json!({ "groups": [["n1", "n2"], ["others"]] })),
            json!([
                "partition n1, n2 from the rest at 1s",
                "split n1 n2 | others at 1s",
                { "at": "1s", "partition": [["n1", "n2"], ["others"]] },
            ]),
        ),
        (
            partition(json!({ "isolate": "n1" })),
            json!(["isolate n1 at 1s", "partition n1 at 1s", { "at": "1s", "type": "isolate", "target": "n1" }]),
        ),
        (partition(json!({ "links": [{ "from": "n1", "to": "n2" }] })), json!(["cut n1 -> n2 at 1s"])),
        (partition(json!("bridge")), json!(["partition bridge at 1s", { "partition": "bridge", "at": "1s" }])),
        (
            json!({ "heal": { "at": "1s" } }),
            json!(["heal at 1s", "heal the partition at 1s", { "heal": "1s" }, { "at": "1s", "heal": true }]),
        ),
        (
            links(Value::Null, json!({ "loss": 0.2 })),
            json!([
                "loss 20% at 1s",
                "drop 20% of all messages at 1s",
                { "at": "1s", "loss": 0.2 },
                { "at": "1s", "type": "loss", "rate": 0.2 },
            ]),
        ),
        (links(json!({ "one-way-in": "n1" }), json!({ "latency": "9ms" })), json!(["latency 9ms to n1 at 1s"])),
        (
            links(json!({ "links": [{ "from": "n1", "to": "n2" }] }), json!({ "loss": 1 })),
            json!(["lose 100% from n1 to n2 at 1s"]),
        ),
    ];
    assert_alike(&cases);
}

#[test]
fn faults_of_one_node_can_be_said_in_many_ways() {
    let clock = |change| json!({ "clock": { "at": "1s", "target": "n2", "change": change } });
    let cases = [
        (
            clock(json!({ "offset": "-300ms" })),
            json!([
                "skew n2 by -300ms at 1s", "clock skew n2 -300ms at 1s", "clock of n2 300ms behind at 1s",
                { "type": "clock_skew", "node": "n2", "offset": "-300ms", "at_ms": 1000 },
            ]),
        ),
        (
            clock(json!({ "jump": "2s" })),
            json!(["clock n2 jumps +2s at 1s", { "at": "1s", "clock": "n2", "jump": "2s" }]),
        ),
        (
            clock(json!({ "drift": "50000ppm" })),
            json!(["drift n2 5% at 1s", { "at": "1s", "clock": "n2", "drift": "5%" }]),
        ),
        (
            json!({ "crash": { "at": "1s", "target": "n2", "for": "2s" } }),
            json!(["n2 crashes at 1s for 2s", "kill n2 between 1s and 3s"]),
        ),
        (json!({ "crash": { "at": "1s", "target": "n2", "for": "0s" } }), json!(["reboot n2 at 1s"])),
        (json!({ "restart": { "at": "1s", "target": "n2" } }), json!(["restart n2 at 1s"])),
        (json!({ "slow": { "every": "1s", "target": "n2", "takes": "5ms" } }), json!(["slow n2 by 5ms every 1s"])),
        (
            json!({ "pause": { "when": "Elected x2", "after": "1ms", "target": "emitter" } }),
            json!(["pause emitter when Elected x2 after 1ms"]),
        ),
        (json!({ "request": { "at": "1s", "target": "n1", "op": "get k1" } }), json!(["request n1 GET k1 at 1s"])),
    ];
    assert_alike(&cases);

    // After a crash, a restart only ends it.
    let ran = with_faults(&["run"], "raft", &json!(["crash n2 at 1s", "restart n2 at 2s", "restart n3 at 3s"]));
    assert!(ran.code == 0 && ran.out.matches(" crashes").count() == 2, "{}", ran.out);
}

fn assert_alike(cases: &[(Value, Value)]) {
    let resolved = |fault: &Value| {
        let ran = with_faults(&["validate", "--resolved"], "raft", &json!([fault]));
        assert_eq!(ran.code, 0, "{fault}: {}", ran.err);
        ran.json()
    };
    for (usual, others) in cases {
        let expected = resolved(usual);
        others.as_array().unwrap().iter().for_each(|other| assert_eq!(resolved(other), expected, "{other}"));
    }
}

#[test]
fn an_ambiguous_fault_gets_a_text_that_works() {
    for (protocol, fault, corrected) in [
        ("raft", json!({ "at": "1s", "restart": "n1", "for": "2s" }), "crash n1 at 1s for 2s"),
        (
            "raft",
            json!({ "at": "1s", "loss": "1 on n2", "seeds": "50%" }),
            r#"{"at":"1s","loss":"1% on n2","seeds":"50%"}"#,
        ),
        ("raft", json!("loss 5% n1 and n2 every 1s"), "loss 5% between n1 and n2 every 1s"),
    ] {
        let ran = with_faults(&["validate"], protocol, &json!([fault]));
        assert!(ran.code == 2 && ran.err.contains(corrected), "{fault}: {}", ran.err);
        let pasted = serde_json::from_str(corrected).unwrap_or(json!(corrected));
        let again = with_faults(&["validate"], protocol, &json!([pasted]));
        assert_eq!(again.code, 0, "{}", again.err);
    }

    for (fault, cause) in [
        (json!("crash 2 nodes at 1s"), "could be a node or a number of nodes"),
        (json!("partition n1 and n2 at 1s"), "`partition n1,n2 from others at 1s` or `partition n1 | n2 at 1s`"),
        (json!("crash n1 at 1s at 2s"), "`at` twice"),
        (json!("crash n1 at"), "`at` has no value"),
        (json!("crash n1"), "does not say when"),
        (json!("crash n9 at 1s"), "unknown node n9"),
        (json!("loss at 1s"), "does not say by how much"),
        (json!({ "at": "1s", "crash": "n1", "restart": "2s" }), "`for` or `until` ends a fault"),
        (json!("crash 2 random nodes at 1s"), "`minority`"),
        (json!({ "at": "1s", "crush": "n1" }), "did you mean `crash`?"),
    ] {
        let ran = with_faults(&["validate"], "raft", &json!([fault]));
        assert!(ran.code == 2 && ran.err.contains(cause) && ran.err.contains("scenario.json:"), "{fault}: {}", ran.err);
    }
}

#[test]
fn the_named_node_leaves_and_joins_and_no_other() {
    let told = |ran: Ran| {
        let story = ran.json()["story"].take();
        let texts = story.as_array().unwrap().iter().map(|line| line["text"].as_str().unwrap());
        Vec::from_iter(texts.filter(|text| text.contains("of the keys move")).map(|text| text[..8].to_owned()))
    };
    for leave in ["leave n3 at 1s", "request n3 leave at 1s"] {
        let ran = with_faults(&["run", "--json"], "consistent-hashing", &json!([leave, { "at": "2s", "join": "n3" }]));
        assert_eq!(told(ran), ["n3 leave", "n3 joins"], "{leave}");
    }

    let joins = json!(["n5 joins at 1s", "join n6 at 2s", "leave n6 at 3s"]);
    assert_eq!(told(with_faults(&["run", "--json"], "ring", &joins)), ["n5 joins", "n6 joins", "n6 leave"]);
}

#[test]
fn a_timeout_starts_an_election_at_its_node() {
    for node in ["n1", "n4"] {
        let ran = with_faults(&["run"], "raft", &json!([format!("timeout {node} at 1ms")]));
        assert!(ran.code == 0 && ran.out.contains(&format!("{node} leads in term 1")), "{}", ran.out);
    }
}

#[test]
fn a_heal_or_a_new_amount_ends_a_change_of_links() {
    let faults = ["loss 12.5% at 1s", "loss 5% at 1.5s", "at 2s loss 0%", "delay 20ms..40ms at 2s", "heal at 3s"];
    let ran = with_faults(&["run"], "raft", &json!(faults));
    for words in ["(loss 12.5 %) until 1.50s", "(loss 5 %) until 2.00s", "(a delay of 20ms to 40ms) until 3.00s"] {
        assert!(ran.code == 0 && ran.out.contains(words), "{words}: {}", ran.out);
    }

    let ran = with_faults(&["run"], "raft", &json!(["isolate n1 at 1s", "loss 5% at 1s", "heal at 2s"]));
    assert!(ran.code == 0 && ran.out.matches("until 2.00s").count() >= 2, "{}", ran.out);

    let ran = with_faults(&["run"], "raft", &json!(["loss 5% at 1s", "heal at 2s", "crash n9 at 3s"]));
    assert!(ran.err.contains(r#"|     "crash n9"#), "{}", ran.err);
}

#[test]
fn a_cluster_changes_its_members_at_the_given_times() {
    let faults = json!(["join n6 at 1s", "leave n1 at 2s"]);
    let without_n1 = "{n2,n3,n4,n5,n6}";
    for (protocol, second) in [("raft", without_n1), ("multi-paxos", without_n1), ("hash-table", "ring v4")] {
        let ran = with_faults(&["run", "--json"], protocol, &faults);
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);

        // These lines come from the facts of the nodes, not from the faults.
        let story = ran.json()["story"].take();
        let first = |words: &str| {
            let is_it = |line: &&Value| {
                let text = line["text"].as_str().unwrap().replace(", ", ",");
                text.contains(words) && !text.contains("administrator")
            };
            let line = story.as_array().unwrap().iter().find(is_it).unwrap_or_else(|| panic!("{words}: {story:#}"));
            line["time_ns"].as_u64().unwrap() / 1_000_000
        };
        assert!((1000..2000).contains(&first("n6")), "{story:#}");
        assert!(first(second) >= 2000, "{story:#}");
    }
}

#[test]
fn a_change_of_members_that_cannot_happen_never_passes() {
    for (protocol, faults, code, words) in [
        ("raft", json!(["leave n1 at 1s", "leave n1 at 2s"]), 5, "`leave n1 at 2s` had no effect"),
        ("raft", json!(["join n6 when Installed"]), 5, "join n6 when Installed"),
        ("raft", json!(["leave n1 at 1s for 1s"]), 2, "takes no time"),
        ("paxos", json!(["members n1,n2 at 1s"]), 2, "has no administrator"),
        ("raft", json!(["leave n1 at 1s", "members leader at 2s"]), 2, "by their names"),
        ("hash-table", json!(["leave n1 at 1s", "leave n2 at 1s", "leave n3 at 1s"]), 5, "the members cannot become"),
        ("paxos", json!(["join n6 at 1s"]), 2, "never change"),
    ] {
        let ran = with_faults(&["run"], protocol, &faults);
        assert!(ran.code == code && (ran.out.clone() + &ran.err).contains(words), "{faults}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn a_role_can_be_a_target() {
    let ran = splitbrain(&["run", &path("protocol: primary-backup\nnodes: 3\nfaults: [crash primary at 1s for 2s]")]);
    assert!(ran.code == 0 && ran.out.contains("n3 leads"), "{}{}", ran.out, ran.err);
}

#[test]
fn sites_that_wait_for_their_coordinator_are_a_result_if_that_is_expected() {
    let crash = json!(["crash coordinator when Prepared"]);
    assert_eq!(with_faults(&["run"], "2pc", &crash).code, 5);
    let blocked = with_faults(&["run", "--set", "expect.in-doubt-at-least=1s"], "2pc", &crash);
    assert!(blocked.code == 0 && blocked.out.contains("blocked, in doubt"), "{}", blocked.out);

    // Here no transaction ever begins.
    assert_eq!(with_faults(&["run"], "2pc", &json!(["crash coordinator at 0s"])).code, 5);
}

#[test]
fn keys_from_memory_mean_the_usual_ones() {
    for (typed, usual) in [
        (
            json!({ "protocol": "raft", "cluster": { "size": 3 }, "duration_ms": 900, "heartbeat_ms": 20, "keys": 2 }),
            json!({
                "protocol": "raft", "nodes": 3, "run": { "for": "900ms" }, "config": { "heartbeat": "20ms" },
                "workload": { "keys": 2 },
            }),
        ),
        (
            json!({
                "protocol": "hash-table", "num_nodes": 3, "params": { "r": 3 }, "write_quorum": 1,
                "network": { "latency": "20ms", "jitter_ms": 5 }, "workload": { "read_ratio": 0.9 },
            }),
            json!({
                "protocol": "hash-table", "nodes": 3, "config": { "reads": 3, "writes": 1 },
                "network": { "latency": "15ms..25ms" }, "workload": { "mix": { "get": 900, "put": 100 } },
            }),
        ),
        (
            json!({ "protocol": "raft", "nodes": 3, "clients": { "count": 2, "reads": "100%" } }),
            json!({ "protocol": "raft", "nodes": 3, "workload": { "clients": 2, "mix": { "get": 1000 } } }),
        ),
        (json!({ "protocol": "2pc", "participants": 3 }), json!({ "protocol": "2pc", "nodes": 4 })),
        (
            json!({
                "protocol": "hash-table",
                "nodes": ["n1", "n2", "n3"],
                "config": { "n": 3, "r": 1, "w": 3, "vnodes": 4 },
            }),
            json!({
                "protocol": "hash-table",
                "nodes": 3,
                "config": { "copies": 3, "reads": 1, "writes": 3, "virtual_nodes": 4 },
            }),
        ),
        (
            json!({
                "protocol": "raft",
                "nodes": 3,
                "latency": "2ms",
                "regions": { "eu": ["n1"] },
                "network": { "drop_rate": 0.1 },
            }),
            json!({
                "protocol": "raft",
                "nodes": 3,
                "network": { "latency": "2ms", "zones": { "eu": ["n1"] }, "loss": 0.1 },
            }),
        ),
    ] {
        let [one, other] =
            [&typed, &usual].map(|text| splitbrain(&["validate", "--resolved", &path(text.to_string())]));
        assert_eq!((one.code, one.out), (0, other.out), "{typed}: {}", one.err);
    }

    let ran = splitbrain(&["validate", &path(r#"{ "protocol": "paxos", "nodes": 5, "config": { "proposers": 2 } }"#)]);
    let roles = ran.err.split("write ").nth(1).unwrap().lines().next().unwrap();
    let corrected = format!(r#"{{ "protocol": "paxos", "nodes": 5, "config": {{ {roles} }} }}"#);
    assert_eq!(splitbrain(&["validate", &path(corrected)]).code, 0, "{roles}");
}

#[test]
fn what_survives_a_failpoint_has_a_name() {
    let faults = |choice: Value| {
        let fault = json!({ "failpoint": { "call": "write", "does": "crash", "choice": choice } });
        let text = json!({ "protocol": "servers", "nodes": 1, "faults": [fault] }).to_string();
        splitbrain::scenario::Scenario::parse(&text, "it", &[]).unwrap().file.faults
    };
    assert_eq!(faults(json!("metadata")), faults(json!(2)));
    assert_ne!(faults(json!("none")), faults(json!(2)));
}

const YAML: &str = "# Größe
about: no
protocol: raft
nodes: 5
network: { loss: 5%, latency: &slow [1ms, 20ms] }
disk:
  sync: *slow
faults:
  - crash leader at 1s for 1s
  - at: 2.5s
    isolate: n2
duration: 4s
";

#[test]
fn yaml_gives_the_run_of_json() {
    let json = json!({
        "about": "no", "protocol": "raft", "nodes": 5, "run": { "for": "4s" }, "disk": { "sync": ["1ms", "20ms"] },
        "network": { "loss": 0.05, "latency": { "uniform": ["1ms", "20ms"] } },
        "faults": [
            { "crash": { "at": "1s", "target": "leader", "for": "1s" } },
            { "partition": { "at": "2500ms", "shape": { "isolate": "n2" } } },
        ],
    });
    let clean = splitbrain(&["run", &path(json.to_string())]);
    for saved in as_saved(YAML).into_iter().chain([YAML.into(), format!("---\n{YAML}...\n").into()]) {
        let ran = splitbrain(&["run", &path(saved)]);
        assert_eq!((ran.err.as_str(), &ran.out), ("", &clean.out));
    }

    let here = folder("yaml-folder");
    std::fs::write(here.join("mine.yml"), YAML).unwrap();
    std::fs::write(here.join("workflow.yaml"), "on: push\n").unwrap();
    let swept = splitbrain(&["sweep", here.to_str().unwrap(), "--seeds", "0..2", "--set", "nodes=3"]);
    assert!(swept.code == 0 && swept.out.contains("mine"), "{}{}", swept.out, swept.err);
}

#[test]
fn an_error_in_yaml_has_its_place() {
    let copies = (1..12).map(|level| format!("k{level}: &a{level} [{}]\n", format!("*a{}, ", level - 1).repeat(9)));
    let bomb = format!("k0: &a0 text\n{}", String::from_iter(copies));
    for (text, cause) in [
        (YAML.replace("isolate: n2", "isolate: n7"), "scenario.json:10:5"),
        (YAML.replace("at: 2.5s", "at: 2.5"), "scenario.json:10:9"),
        (YAML.replace("  sync", "  snyc"), "scenario.json:7:3"),
        (YAML.replace("nodes: 5", "nodes: 5\nnodes: 3"), "duplicate key; the first one is in line 4"),
        (YAML.replace("*slow", "*fast"), "not valid YAML"),
        (YAML.replace("  sync", "\tsync"), "not valid YAML"),
        (YAML.replace("nodes: 5", "nodes: !!int 5"), "found a tag"),
        (format!("{YAML}---\n{YAML}"), "second document"),
        ("nodes: &a [*a]".to_owned(), "inside the value that it names"),
        (bomb, "aliases copy more than"),
        (format!("nodes:\n{}3", "- ".repeat(200)), "nested too deeply"),
        (format!("about: {}", "x".repeat(1 << 20)), "expected at most 1048576"),
    ] {
        let ran = splitbrain(&["run", &path(&text)]);
        assert!(ran.code == 2 && ran.err.contains(cause), "{cause}: {}", ran.err);
    }
}

#[test]
fn explain_has_a_sentence_that_runs_for_each_verb_without_a_kind() {
    for verb in ["reboot", "isolate", "cut", "loss", "latency", "delay", "duplication", "recover"] {
        let explained = splitbrain(&["explain", verb]).out;
        let example = explained.lines().find_map(|line| line.strip_prefix(r#"  example: "faults": "#)).unwrap();
        let ran = with_faults(&["run"], "raft", &serde_json::from_str(example).unwrap());
        assert!(example.contains(verb) && ran.code == 0, "{example}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn a_new_scenario_in_yaml_has_sentences_and_runs_like_that_in_json() {
    let here = crate::folder("new-yaml");
    let [yaml, json] = ["x.yaml", "x.json"].map(|name| {
        crate::expect_in(&here, &format!("new raft --out {name}"), 0, name);
        let report = crate::expect_in(&here, &format!("run {name}"), 0, "Every guarantee held");
        report.lines().find(|line| line.starts_with("digest")).unwrap().to_owned()
    });
    let text = std::fs::read_to_string(here.join("x.yaml")).unwrap();
    assert!(text.contains("\nprotocol: raft\n") && text.contains("\n  - crash random every "), "{text}");
    assert_eq!(yaml, json);
}

//! Tests the other names of the keys of programs and servers.

use crate::load::scenario::Scenario;
use serde_json::{Value, json};

fn scenario(protocol: &str, config: &Value) -> Value {
    json!({ "protocol": protocol, "nodes": 1, "config": config })
}

fn loaded(scenario: &Value, overrides: &[&str]) -> Result<Value, String> {
    let overrides: Vec<String> = overrides.iter().map(|change| (*change).to_owned()).collect();
    let mut scenario =
        Scenario::parse(&scenario.to_string(), "s.json", &overrides).map_err(|error| error.to_string())?;

    let own = if scenario.file.protocol == "servers" { ["command", "environment"] } else { ["bin", "env"] };
    let renamed = super::rename_keys_to(&mut scenario.file, &|key| own.contains(&key));
    renamed.map_err(|problem| format!("`{}`: {}", problem.key, problem.message))?;
    Ok(json!(scenario.file))
}

fn of_program() -> Value {
    json!({
        "bin": "./node", "args": ["a b"], "env": { "A": "1" },
        "workload": "txn-list-append", "consistency_models": ["serializable"],
    })
}

fn of_server() -> Value {
    json!({
        "command": ["./node", "a b"], "environment": { "A": "1" },
        "workload": "list-append", "isolation": "serializable",
    })
}

#[test]
fn each_takes_the_keys_of_the_other_in_every_place() {
    let nested = |keys: Value| json!({ "restart": keys, "roles": { "a": { "nodes": ["n1"], "restart": keys } } });
    for (protocol, foreign, own) in [
        ("servers", of_program(), of_server()),
        ("servers", nested(json!({ "bin": "x", "args": [] })), nested(json!({ "command": ["x"] }))),
        ("maelstrom", of_server(), of_program()),
        ("maelstrom-log", json!({ "command": "./node 'a b'" }), json!({ "bin": "./node", "args": ["a b"] })),
    ] {
        let everywhere = |config: &Value| {
            let mut all = scenario(protocol, config);
            all["node_config"] = json!({ "n1": config });
            all["faults"] = json!([{ "crash": { "at": "1s", "for": "1s", "target": "n1", "config": config } }]);
            all
        };
        let resolved = loaded(&everywhere(&foreign), &[]).unwrap();
        assert_eq!(resolved["config"], own);
        assert_eq!(Ok(resolved), loaded(&everywhere(&own), &[]));
    }
}

#[test]
fn an_override_can_have_either_spelling() {
    for (protocol, change, key, expected) in [
        ("servers", "config.bin=./new", "command", json!(["./new", "a b"])),
        ("servers", "config.args=[x,3.20]", "command", json!(["./node", "x", "3.20"])),
        ("servers", "config.env.B=x", "environment", json!({ "A": "1", "B": "x" })),
        ("servers", "config.env={B:x}", "environment", json!({ "B": "x" })),
        ("maelstrom", "config.command=./new", "args", json!([])),
        ("maelstrom", "config.environment.A=x", "env", json!({ "A": "x" })),
        ("maelstrom", "config.isolation=causal", "consistency_models", json!(["causal"])),
    ] {
        let mut as_one_line = of_server();
        as_one_line["command"] = json!("./node 'a b'");
        for config in [of_program(), of_server(), as_one_line] {
            assert_eq!(loaded(&scenario(protocol, &config), &[change]).unwrap()["config"][key], expected, "{change}");
        }
    }

    let appended = loaded(&scenario("servers", &of_server()), &["config.args+=x"]).unwrap();
    assert_eq!(appended["config"]["command"], json!(["./node", "a b", "x"]));
}

#[test]
fn a_key_without_a_clear_meaning_is_an_error() {
    for (protocol, config, part) in [
        ("servers", json!({ "bin": "a", "command": "b" }), "`config.bin`: is another way to write `command`"),
        ("servers", json!({ "env": {}, "environment": {} }), "expected only one"),
        ("servers", json!({ "args": ["a"] }), "`bin` together with"),
        ("servers", json!({ "restart": { "bin": "a" } }), "`config.restart.bin`"),
        ("servers", json!({ "consistency_models": ["causal", "serializable"] }), "a list of one level"),
        ("maelstrom", json!({ "command": "a", "args": [] }), "another way to write `args`"),
        ("maelstrom", json!({ "command": "" }), "is empty"),
        ("maelstrom", json!({ "command": 5 }), "expected a command"),
        ("maelstrom", json!({ "command": "a > log" }), "no shell runs"),
        ("maelstrom", json!({ "command": "a ${name}" }), "only servers"),
        ("maelstrom", json!({ "environment": { "A": "${name}" } }), "only servers"),
    ] {
        let error = loaded(&scenario(protocol, &config), &[]).unwrap_err();
        assert!(error.contains(part), "{config}: {error}");
    }
}

//! Lets Maelstrom programs and servers accept each other's keys of `config`.
//!
//! The keys are rewritten in the JSON, like short forms. Overrides, the settings of single nodes and resolved scenarios
//! then all have one spelling, and can be merged.

use super::short_forms::items;
use crate::Problem;
use serde_json::{Map, Value, json};

/// Keys with the same meaning: that of programs, and that of servers.
const KEYS: [[&str; 2]; 4] =
    [["bin", "command"], ["args", "command"], ["env", "environment"], ["consistency_models", "isolation"]];
/// The same for values of `workload`. All others differ in their operations or their checks.
const WORKLOADS: [[&str; 2]; 2] = [["txn-list-append", "list-append"], ["txn-rw-register", "rw-register"]];

const SHELL_OPERATORS: [&str; 10] = [">", ">>", "2>", "2>&1", "<", "|", "||", "&", "&&", ";"];

/// Returns the pairs that apply to a protocol, each as the synonym and the protocol's own name.
fn synonyms(protocol: &str, pairs: &[[&'static str; 2]]) -> Vec<[&'static str; 2]> {
    match protocol {
        "servers" => pairs.to_vec(),
        "maelstrom" | "maelstrom-log" => pairs.iter().map(|[own, synonym]| [*synonym, *own]).collect(),
        _ => Vec::new(),
    }
}

/// Rewrites all configurations of a scenario. `overridden` is the path that `--set` has just changed, or empty.
pub(super) fn resolve(scenario: &mut Value, overridden: &str) -> Result<(), Problem> {
    let protocol = scenario["protocol"].as_str().unwrap_or_default();
    let rewriter = Rewriter { keys: synonyms(protocol, &KEYS), workloads: synonyms(protocol, &WORKLOADS), overridden };
    if rewriter.keys.is_empty() {
        return Ok(());
    }

    rewriter.rewrite(scenario.get_mut("config"), "config")?;
    for (node, config) in entries(scenario.get_mut("node_config")) {
        rewriter.rewrite(Some(config), &format!("node_config.{node}"))?;
    }
    for (index, fault) in items(scenario.get_mut("faults")).enumerate() {
        rewriter.rewrite(fault.pointer_mut("/crash/config"), &format!("faults[{index}].crash.config"))?;
    }
    Ok(())
}

fn entries(object: Option<&mut Value>) -> impl Iterator<Item = (&String, &mut Value)> {
    object.and_then(Value::as_object_mut).into_iter().flatten()
}

struct Rewriter<'a> {
    keys: Vec<[&'static str; 2]>,
    workloads: Vec<[&'static str; 2]>,
    overridden: &'a str,
}

impl Rewriter<'_> {
    fn rewrite(&self, config: Option<&mut Value>, place: &str) -> Result<(), Problem> {
        let Some(Value::Object(config)) = config else { return Ok(()) };

        // An override replaces a value under either name. It cannot append to one, because the forms differ.
        for [synonym, own] in &self.keys {
            let is_replaced = self.overridden.split('.').any(|key| key == *synonym);
            if config.contains_key(*synonym) && config.contains_key(*own) && !is_replaced {
                let why = format!("is another way to write `{own}`: expected only one of them");
                return Err(Problem::at(format!("{place}.{synonym}"), why));
            }
        }

        for [synonym, own] in &self.keys {
            self.convert(config, synonym, own, place).map_err(|why| Problem::at(format!("{place}.{synonym}"), why))?;
        }
        for [synonym, own] in &self.workloads {
            if config.get("workload").is_some_and(|workload| workload == synonym) {
                config["workload"] = json!(own);
            }
        }

        for (name, role) in entries(config.get_mut("roles")) {
            self.rewrite(Some(role), &format!("{place}.roles.{name}"))?;
        }
        self.rewrite(config.get_mut("restart"), &format!("{place}.restart"))
    }

    /// Moves the value of a synonym to the protocol's own key, in the form of that key.
    fn convert(&self, config: &mut Map<String, Value>, synonym: &str, own: &str, place: &str) -> Result<(), String> {
        let Some(value) = config.remove(synonym) else { return Ok(()) };
        let former = match config.remove(own) {
            // `bin` and `args` each replace a part of the command, so they need its words.
            Some(Value::String(line)) if own == "command" => Some(json!(split_command(&line)?)),
            other => other,
        };

        let converted = match (synonym, value, former) {
            ("command" | "environment", value, _) if value.to_string().contains("${") => {
                return Err("has a placeholder, which only servers support".to_owned());
            }
            ("command", command, _) => {
                let words = words_of(command)?;
                let (program, arguments) = words.split_first().ok_or("is empty: expected a program")?;
                config.insert("args".to_owned(), json!(arguments));
                program.clone()
            }

            // A command is replaced as a whole, so half of one would silently drop the other half.
            ("bin", program, None) if place == "config" || config.contains_key("args") => json!([program]),
            ("bin", program, Some(Value::Array(words))) => {
                [program].into_iter().chain(words.into_iter().skip(1)).collect()
            }
            ("args", Value::Array(arguments), Some(Value::Array(words))) => {
                words.into_iter().take(1).chain(arguments).collect()
            }
            ("bin" | "args", ..) => {
                return Err("expected `bin` together with a list in `args`, or `command`".to_owned());
            }

            ("isolation", level, _) => json!([level]),
            ("consistency_models", Value::Array(mut levels), _) if levels.len() == 1 => levels.remove(0),
            ("consistency_models", other, _) => return Err(format!("found {other}, expected a list of one level")),

            // The override of one variable keeps the others.
            (_, Value::Object(new), Some(Value::Object(old))) if !self.overridden.ends_with(&format!(".{synonym}")) => {
                old.into_iter().chain(new).collect()
            }
            (_, variables, _) => variables,
        };
        config.insert(own.to_owned(), converted);
        Ok(())
    }
}

fn words_of(command: Value) -> Result<Vec<Value>, String> {
    match command {
        Value::String(line) => Ok(split_command(&line)?.into_iter().map(Value::from).collect()),
        Value::Array(words) => Ok(words),
        other => Err(format!("found {other}, expected a command as a string or as a list of strings")),
    }
}

/// Splits a command into words, as a shell does.
///
/// # Errors
/// If a quote is not closed, or if the command needs a real shell.
pub fn split_command(line: &str) -> Result<Vec<String>, String> {
    let words = shlex::split(line).ok_or("has an open quote")?;
    if let Some(word) = words.iter().find(|word| SHELL_OPERATORS.contains(&word.as_str())) {
        return Err(format!("has `{word}`, but no shell runs: expected `sh -c '…'` or a list of words"));
    }
    Ok(words)
}

/// Adds the synonyms to the JSON Schema of a protocol's configuration.
pub(crate) fn add_to_schema(protocol: &str, schema: &mut Value) {
    for [synonym, own] in synonyms(protocol, &KEYS) {
        let (form, about) = match synonym {
            "command" => (json!(["string", "array"]), "`bin` and `args` as one command".to_owned()),
            "bin" => (json!("string"), "The program of `command`".to_owned()),
            "args" => (json!("array"), "The arguments of `command`".to_owned()),
            "isolation" => (json!("string"), format!("The only level in `{own}`")),
            "consistency_models" => (json!("array"), format!("`{own}` as a list of one level")),
            _ => (json!("object"), format!("The same as `{own}`")),
        };
        for object in ["/properties", "/$defs/Role/properties", "/$defs/Restart/properties"] {
            if let Some(keys) = schema.pointer_mut(object).filter(|keys| keys.get(own).is_some()) {
                keys[synonym] = json!({ "type": form, "description": format!("{about}. Give only one spelling.") });
            }
        }
    }

    for [synonym, _] in synonyms(protocol, &WORKLOADS) {
        if let Some(Value::Array(forms)) = schema.pointer_mut("/properties/workload/anyOf") {
            forms.push(json!({ "const": synonym }));
        }
    }
}

//! Lets the protocols of external programs accept each other's keys of `config`. One has `bin` and `args`, and another
//! has `command`.

use crate::file::scenario_file::ScenarioFile;
use crate::load::resolve::config::has_key;
use crate::protocol::erased::ProtocolType;
use crate::text::document::Object;
use crate::text::problem::Problem;
use serde_json::{Value, json};
use splitbrain_engine::faults::declared::Kind;

/// Keys with the same meaning: that of a protocol with `bin`, and that of one with `command`.
const KEYS: [[&str; 2]; 4] =
    [["bin", "command"], ["args", "command"], ["env", "environment"], ["consistency_models", "isolation"]];
/// The same for values of `workload`. All others differ in their operations or their checks.
const WORKLOADS: [[&str; 2]; 2] = [["txn-list-append", "list-append"], ["txn-rw-register", "rw-register"]];

const SHELL_OPERATORS: [&str; 10] = [">", ">>", "2>", "2>&1", "<", "|", "||", "&", "&&", ";"];

/// Returns the pairs that apply to a protocol, each as the synonym and the protocol's own name.
fn synonyms(has_key: impl Fn(&str) -> bool, pairs: &[[&'static str; 2]]) -> Vec<[&'static str; 2]> {
    match (has_key("command") && has_key("environment"), has_key("bin") && has_key("env")) {
        (true, false) => pairs.to_vec(),
        (false, true) => pairs.iter().map(|[own, synonym]| [*synonym, *own]).collect(),
        _ => Vec::new(),
    }
}

/// Rewrites all configurations of a scenario.
pub(super) fn rename_keys(file: &mut ScenarioFile, protocol: &ProtocolType) -> Result<(), Problem> {
    rename_keys_to(file, &|key| has_key(protocol, key))
}

fn rename_keys_to(file: &mut ScenarioFile, has_key: &dyn Fn(&str) -> bool) -> Result<(), Problem> {
    let rewriter = Rewriter { keys: synonyms(has_key, &KEYS), workloads: synonyms(has_key, &WORKLOADS) };

    rewriter.rewrite(&mut file.config, "config")?;
    for (node, config) in &mut file.node_config {
        rewriter.rewrite(config, &format!("node_config.{node}"))?;
    }
    for (index, fault) in file.faults.iter_mut().enumerate() {
        if let Kind::Crash(crash) = &mut fault.kind {
            rewriter.rewrite(&mut crash.config, &format!("faults[{index}].crash.config"))?;
        }
    }
    Ok(())
}

struct Rewriter {
    keys: Vec<[&'static str; 2]>,
    workloads: Vec<[&'static str; 2]>,
}

impl Rewriter {
    fn rewrite(&self, config: &mut Object, place: &str) -> Result<(), Problem> {
        let has_both = |pair: &&[&str; 2]| pair.iter().all(|key| config.contains_key(*key));
        if let Some([synonym, own]) = self.keys.iter().find(has_both) {
            let why = format!("is another way to write `{own}`: expected only one of them");
            return Err(Problem::at(format!("{place}.{synonym}"), why));
        }
        for [synonym, own] in &self.keys {
            convert(config, synonym, own, place).map_err(|why| Problem::at(format!("{place}.{synonym}"), why))?;
        }
        for [synonym, own] in &self.workloads {
            if config.get("workload").is_some_and(|workload| workload == synonym) {
                config["workload"] = json!(own);
            }
        }

        for (name, role) in config.get_mut("roles").and_then(Value::as_object_mut).into_iter().flatten() {
            role.as_object_mut()
                .into_iter()
                .try_for_each(|role| self.rewrite(role, &format!("{place}.roles.{name}")))?;
        }
        let restart = config.get_mut("restart").and_then(Value::as_object_mut);
        restart.map_or(Ok(()), |restart| self.rewrite(restart, &format!("{place}.restart")))
    }
}

/// Moves the value of a synonym to the protocol's own key, in the form of that key.
fn convert(config: &mut Object, synonym: &str, own: &str, place: &str) -> Result<(), String> {
    let Some(value) = config.remove(synonym) else { return Ok(()) };

    let converted = match (synonym, value) {
        ("command" | "environment", value) if value.to_string().contains("${") => {
            return Err("has a placeholder, which only servers support".to_owned());
        }
        ("command", command) => {
            let words = words_of(command)?;
            let (program, arguments) = words.split_first().ok_or("is empty: expected a program")?;
            config.insert("args".to_owned(), json!(arguments));
            program.clone()
        }
        // A command is replaced as a whole, so half of one would silently drop the other half.
        ("bin", program) if place == "config" && !config.contains_key("args") => json!([program]),
        ("bin", program) if let Some(Value::Array(arguments)) = config.remove("args") => {
            [program].into_iter().chain(arguments).collect()
        }
        ("bin" | "args", _) => return Err("expected `bin` together with a list in `args`, or `command`".to_owned()),
        ("isolation", level) => json!([level]),
        ("consistency_models", Value::Array(mut levels)) if levels.len() == 1 => levels.remove(0),
        ("consistency_models", other) => return Err(format!("found {other}, expected a list of one level")),
        (_, variables) => variables,
    };
    config.insert(own.to_owned(), converted);
    Ok(())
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
pub(crate) fn add_to_schema(schema: &mut Value) {
    let has_key = |key: &str| schema["properties"].get(key).is_some();
    let (keys, workloads) = (synonyms(has_key, &KEYS), synonyms(has_key, &WORKLOADS));
    for [synonym, own] in keys {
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

    for [synonym, _] in workloads {
        if let Some(Value::Array(forms)) = schema.pointer_mut("/properties/workload/anyOf") {
            forms.push(json!({ "const": synonym }));
        }
    }
}

#[cfg(test)]
mod tests;

//! The second step of loading: overrides edit the document, as the user would edit the file.

use crate::file::scenario_file::ScenarioFile;
use crate::load::aliases::{CONFIG_KEYS, FAULT_KEYS, full_path, is_of_protocol, rename_keys, without_unit};
use crate::load::fault::{SHAPES, Statement};
use crate::load::resolve::programs::split_command;
use crate::load::values::{DISTRIBUTIONS, LINK_KEYS};
use crate::text::document::{Object, move_into, rename};
use crate::text::json;
use crate::text::problem::Problem;
use crate::text::sections::lies_in;
use crate::text::verbatim::{is_text, reaches_program};
use crate::text::yaml::plain_scalar;
use serde_json::{Value, json};
use splitbrain_core::node::NodeRole;
use splitbrain_core::text::names::meant;

/// The maximum number of keys in the path of an override.
const OVERRIDE_DEPTH_MAX: usize = 64;

/// Applies an override such as `config.bugs=[]` or `faults[0].crash.at=3s`. `faults+={…}` appends to a list. A value
/// that is not JSON is treated as a string.
///
/// # Errors
/// If `change` is not of the form `path=value`, or if `scenario` has no place for the path.
pub fn apply_override(scenario: &mut Value, change: &str) -> Result<(), Problem> {
    let wrong = || format!("`{change}` is not an override: expected a path and a value, such as `network.loss=0.2`");
    let (path, text) = change.split_once('=').ok_or_else(|| Problem::at("--set", wrong()))?;
    let (path, text) = if path.ends_with(' ') { (path.trim_end(), text.trim_start()) } else { (path, text) };
    if path.split(['.', '[']).any(str::is_empty) {
        return Err(Problem::at("--set", wrong()));
    }
    set_value(scenario, path, value_of_text(path, text)).map_err(|why| Problem::at("--set", why))
}

/// Sets the value at a path such as `faults[0].crash.at`. Both the document and the path may use other names of keys.
///
/// # Errors
/// If the path is invalid, or if a list has no such element. The message says why.
pub fn set_value(scenario: &mut Value, path: &str, mut value: Value) -> Result<(), String> {
    rename_keys(scenario);

    let mut path = path;
    if let Some((usual, unit)) = without_unit(path).filter(|_| value.is_number())
        && !["config", "node_config"].iter().any(|section| lies_in(path, section))
    {
        (path, value) = (usual, json!(format!("{value}{unit}")));
    }
    let full = if path == "clients" && value.is_object() { "workload".to_owned() } else { full_path(path) };

    // A key of the protocol stays where the file has it: at the top, or in `config`.
    let inner = full.strip_prefix("config.").unwrap_or(&full);
    let key = inner.split(['.', '[', '+']).next().unwrap_or_default();
    let is_same =
        |other: &String| other == key || CONFIG_KEYS.iter().any(|row| row.contains(&key) && row.contains(&&**other));
    let has_key = |section: &Value| section.as_object().is_some_and(|keys| keys.keys().any(is_same));
    let path = &if inner != full && has_key(scenario) && !ScenarioFile::KEYS.contains(&key) {
        inner.to_owned()
    } else if is_of_protocol(key) && has_key(&scenario["config"]) {
        format!("config.{inner}")
    } else {
        full.clone()
    };

    let Some(list) = path.strip_suffix('+') else { return apply_value(scenario, path, value) };
    let items = place(scenario, list)?;
    if items.is_null() || items.as_object().is_some_and(Object::is_empty) {
        *items = json!([]);
    }
    items.as_array_mut().ok_or_else(|| format!("`{list}` is not a list, so nothing can be appended"))?.push(value);
    Ok(())
}

/// Sets the value at a path of a scenario. Creates missing keys of objects, but no elements of lists.
///
/// # Errors
/// If the path is invalid, or if a list has no such element. The message says why.
pub fn apply_value(scenario: &mut Value, path: &str, value: Value) -> Result<(), String> {
    *place(scenario, path)? = value;
    Ok(())
}

/// Reads the value for a path from the command line. The shell may have removed its quotes: `[150ms,300ms]`.
pub fn value_of_text(path: &str, text: &str) -> Value {
    let parse = |json: &str| json::read(json, reaches_program(path)).ok().map(|document| document.value);
    let has_brackets = text.starts_with(['[', '{']) && !text.contains('"') && !is_text(path);
    let requoted =
        || ["[]{},:", "[],"].iter().filter(|_| has_brackets).find_map(|marks| parse(&with_quotes(text, marks)));
    let plain = || {
        if reaches_program(path) || is_text(path) || ["", "~"].contains(&text) {
            text.into()
        } else {
            plain_scalar(text)
        }
    };

    // In a text, `//` begins no comment, and spaces count.
    let is_shortened = |value: &Value| (value.is_number() || value.is_boolean()) && value.to_string().as_str() != text;
    parse(text).filter(|value| !(is_text(path) && is_shortened(value))).or_else(requoted).unwrap_or_else(plain)
}

/// Quotes the words between the `marks`, except for numbers and the other literals of JSON.
fn with_quotes(text: &str, marks: &str) -> String {
    let is_mark = |c: char| marks.contains(c);
    let quoted = |part: &str| {
        let (word, mark) = part.split_at(part.trim_end_matches(is_mark).len());
        let is_literal = word.trim().is_empty() || serde_json::from_str::<Value>(word).is_ok();
        if is_literal { part.to_owned() } else { format!("{}{mark}", json!(word.trim().trim_matches('\''))) }
    };
    text.split_inclusive(is_mark).map(quoted).collect()
}

/// Returns the value at a path. Creates missing keys of objects, with an empty object as their value.
fn place<'v>(scenario: &'v mut Value, path: &str) -> Result<&'v mut Value, String> {
    let path_text = path.replace('[', ".").replace(']', "");
    let nowhere = |why: String| format!("`{path}` does not exist: {why}");
    let mut steps: Vec<&str> = path_text.split('.').collect();
    if steps.len() > OVERRIDE_DEPTH_MAX {
        return Err(nowhere(format!("the limit is {OVERRIDE_DEPTH_MAX} keys")));
    }
    if steps.contains(&"") {
        return Err(nowhere("a key is empty".to_owned()));
    }

    if let ["faults", number, _, ..] = steps[..] {
        let zones = crate::load::resolve::faults::zones(scenario);
        let fault = number.parse::<usize>().ok().and_then(|number| scenario.get_mut("faults")?.get_mut(number));
        if let Some(fault) = fault {
            let inner = path_in_fault(fault, steps.split_off(2), &zones).map_err(nowhere)?;
            steps.extend(inner);
        }
    }

    let mut here = scenario;
    let is_in_config = lies_in(path, "config");
    for (depth, &key) in steps.iter().enumerate() {
        let outer = depth.checked_sub(1).filter(|_| !is_in_config).map_or("", |outer| steps[outer]);
        let is_delay = ["latency", "sync"].contains(&outer);

        // These have exactly one key, so another one replaces it.
        let is_choice = ["shape", "change"].contains(&outer) || is_delay && meant(key, &DISTRIBUTIONS).is_some();
        if here.is_null() || is_choice && here.get(key).is_none() && !here.is_array() {
            *here = json!({});
        }
        // A path need not name the distribution.
        let mut names =
            here.as_object().into_iter().flat_map(Object::keys).filter(|name| meant(name, &DISTRIBUTIONS).is_some());
        if let Some(name) = names.next_back().filter(|_| is_delay && !is_choice).cloned() {
            here = &mut here[name];
        }

        let place = key.parse::<usize>().ok();
        here = match here {
            Value::Object(_) if place.is_some() => {
                return Err(nowhere(format!("the value before [{key}] is not a list")));
            }
            Value::Object(keys) => {
                if !keys.contains_key(key) && !steps[..depth].iter().any(|step| reaches_program(step)) {
                    take_over(keys, key);
                }
                // A name such as `crash` may have letters of any case. In `config`, keys can be names of files.
                let existing: Vec<&str> = keys.keys().map(String::as_str).collect();
                let key = meant(key, &existing).filter(|_| !is_in_config).unwrap_or(key).to_owned();
                keys.entry(key).or_insert(json!({}))
            }
            Value::Array(list) => {
                let count = list.len();
                let missing = || nowhere(format!("the list has {count} elements, counted from 0"));
                list.get_mut(place.unwrap_or(count)).ok_or_else(missing)?
            }
            _ => return Err(nowhere("the value before it is not an object or a list".to_owned())),
        };
    }
    Ok(here)
}

/// Lets a new key replace the keys that say the same in another way.
fn take_over(keys: &mut Object, key: &str) {
    for other in
        CONFIG_KEYS.iter().chain(&[&["environment", "env"][..]]).filter(|row| row.contains(&key)).copied().flatten()
    {
        rename(keys, other, key);
    }
    let replaced: &[&str] = match key {
        "for" => &["until"],
        "until" => &["for"],
        "nodes" => &["participants"],
        "participants" if keys.contains_key("protocol") => &["nodes"],
        "mix" => &["read_ratio"],
        "command" => &["bin", "args"],
        "isolation" => &["consistency_models"],
        "consistency_models" => &["isolation"],
        _ => &[],
    };
    let without = |key| without_unit(key).map_or(key, |(usual, _)| usual);
    keys.retain(|other, _| {
        let has_other_unit = other != key && without_unit(other).map_or(&**other, |(it, _)| it) == without(key);
        !replaced.contains(&other.as_str()) && !has_other_unit
    });

    // `bin` and `args` each replace a part of the command.
    let words = match keys.get("command").filter(|_| ["bin", "args"].contains(&key)) {
        Some(Value::String(line)) => split_command(line).unwrap_or_default().into_iter().map(Value::from).collect(),
        Some(Value::Array(words)) => words.clone(),
        _ => Vec::new(),
    };
    if let Some((program, arguments)) = words.split_first() {
        keys.remove("command");
        keys.extend([("bin".to_owned(), program.clone()), ("args".to_owned(), json!(arguments))]);
    }
}

/// Returns the steps to a key of a fault. Unless the fault has that key as it is written, it first gets the keys of its
/// kind. A path need not name the kind.
fn path_in_fault<'p>(fault: &mut Value, mut steps: Vec<&'p str>, zones: &[NodeRole]) -> Result<Vec<&'p str>, String> {
    if fault.get(steps[0]).is_some_and(|value| steps.len() == 1 || !value.is_string() && !value.is_object()) {
        return Ok(steps);
    }
    let mut statement = Statement::read(fault, zones).map_err(|refusal| refusal.why)?;
    let kind = statement.kind;
    if steps[0].eq_ignore_ascii_case(kind.word) {
        steps.remove(0);
        statement.is_nested |= steps.is_empty();
    }

    let names_straggle = steps.contains(&"straggle");
    if let Some(first) = steps.first_mut() {
        *first = FAULT_KEYS.iter().find(|(others, _)| others.contains(first)).map_or(*first, |(_, usual)| usual);
        let key = *first;
        if key == "at" && statement.bare_delay().is_some() {
            statement.keys.remove("after");
        }
        if kind.keys.contains(&"network") {
            if names_straggle {
                statement.add_delay();
            }
            LINK_KEYS.iter().for_each(|key| move_into(&mut statement.keys, key, "network"));
        }

        let is_isolation = statement.keys.get("shape").is_some_and(|shape| shape.get("isolate").is_some());
        let sections = [("network", &LINK_KEYS[..]), ("shape", &SHAPES), ("change", &["offset", "jump", "drift"])];
        if let Some((section, _)) = sections.iter().find(|(it, keys)| kind.keys.contains(it) && keys.contains(&key)) {
            steps.insert(0, section);
        } else if key == "target" && is_isolation {
            steps.splice(..1, ["shape", "isolate"]);
        }
    }

    if statement.is_nested {
        steps.insert(0, kind.word);
    }
    *fault = statement.into_value();
    Ok(steps)
}

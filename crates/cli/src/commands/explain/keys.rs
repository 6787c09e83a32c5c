//! Explains the keys of scenarios and experiments, from the descriptions in their JSON Schema.

mod example;

use crate::shared::article::Article;
use crate::shared::catalog::Catalog;
use serde_json::{Map, Value};
use splitbrain_core::spec::story::some_of;
use splitbrain_scenario::json_of;

/// Returns an article for each metric and law. `experiments` is the schema of experiments.
pub(crate) fn metrics_and_laws(experiments: &Value) -> Vec<Article> {
    let kinds = [("Metric", "a metric for charts"), ("Law", "a law for charts")];
    kinds.into_iter().flat_map(|(definition, what)| variants(&experiments["$defs"][definition], what)).collect()
}

/// Returns the built-in files, which provide the examples.
pub(crate) fn built_in(catalog: &Catalog) -> Vec<Value> {
    catalog.built_in.iter().filter_map(|(_, text)| json_of(text).ok()).collect()
}

/// A key at one place of a file.
struct Key<'v> {
    /// The names that lead to it, without the indexes of lists.
    path: Vec<&'v str>,
    /// The kind of file.
    owner: String,
    about: String,
    schema: &'v Value,
    /// Its values in the built-in files.
    written: Vec<&'v Value>,
}

/// All keys of scenarios, of the configurations of protocols, and of experiments.
pub(crate) struct Keys<'v> {
    definitions: &'v Value,
    all: Vec<Key<'v>>,
}

impl<'v> Keys<'v> {
    /// Walks the schema of experiments, which contains that of scenarios.
    pub fn of(experiments: &'v Value, files: &'v [Value]) -> Self {
        let mut keys = Keys { definitions: &experiments["$defs"], all: Vec::new() };
        let scenario = &experiments["$defs"]["Scenario"];
        let with = |key: &str| files.iter().filter(|file| file.get(key).is_some()).collect::<Vec<_>>();

        keys.add_below(scenario, "a scenario", &[], &with("protocol"));
        for rule in scenario["allOf"].as_array().into_iter().flatten() {
            let protocol = &rule["if"]["properties"]["protocol"]["const"];
            let configs: Vec<&Value> =
                files.iter().filter(|file| file["protocol"] == *protocol).map(|file| &file["config"]).collect();
            let owner = format!("a scenario of {}", protocol.as_str().unwrap_or_default());
            keys.add_below(&rule["then"]["properties"]["config"], &owner, &["config"], &configs);
        }
        keys.add_below(experiments, "an experiment", &[], &with("question"));
        keys
    }

    fn add_below(&mut self, schema: &'v Value, owner: &str, path: &[&'v str], written: &[&'v Value]) {
        for form in forms(schema, self.definitions) {
            if let Some(item) = form.get("items") {
                let items: Vec<&Value> = written.iter().filter_map(|list| list.as_array()).flatten().collect();
                self.add_below(item, owner, path, &items);
            }
            if let Some(entry) = form.get("additionalProperties") {
                let entries: Vec<&Value> =
                    written.iter().filter_map(|map| map.as_object()).flat_map(Map::values).collect();
                self.add_below(entry, owner, path, &entries);
            }

            for (name, schema) in form["properties"].as_object().into_iter().flatten() {
                let written: Vec<&Value> = written.iter().filter_map(|object| object.get(name)).collect();
                let is_recursive = path == ["below"] || path.is_empty() && name == "scenario";
                let path = [path, &[name]].concat();
                // The description of a variant is that of the object around it.
                let about = description(if schema.get("description").is_some() { schema } else { form });

                self.all.push(Key {
                    path: path.clone(),
                    owner: owner.to_owned(),
                    about,
                    schema,
                    written: written.clone(),
                });
                if !is_recursive {
                    self.add_below(schema, owner, &path, &written);
                }
            }
        }
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.all.iter().filter_map(|key| key.path.last().copied())
    }

    /// Returns the articles about the keys whose path ends with `name`. Keys with the same meaning share one.
    pub fn articles(&self, name: &str, with_config: bool) -> Vec<Article> {
        let steps = name.split(['.', '[', ']']).filter(|step| !step.chars().all(|c| c.is_ascii_digit()));
        let steps: Vec<String> = steps.map(plain).collect();
        let is_meant = |key: &&Key| {
            !steps.is_empty() && key.path.iter().map(|step| plain(step)).collect::<Vec<_>>().ends_with(&steps)
        };

        let mut groups: Vec<Vec<&Key>> = Vec::new();
        for key in self.all.iter().filter(is_meant).filter(|key| with_config || key.path[0] != "config") {
            let is_same = |other: &Key| other.about == key.about && other.schema["default"] == key.schema["default"];
            match groups.iter_mut().find(|group| is_same(group[0])) {
                Some(group) => group.push(key),
                None => groups.push(vec![key]),
            }
        }
        groups.iter().map(|group| self.article(group)).collect()
    }

    fn article(&self, group: &[&Key]) -> Article {
        // The usual place of a key is the one where files use it most.
        let key = group.iter().rev().max_by_key(|key| key.written.len()).expect("a group has a key");
        let last = key.path[key.path.len() - 1];
        let (name, what) = match key.path[..] {
            ["faults", _] => (last.to_owned(), "a fault".to_owned()),
            ["faults", fault, _] if group.len() == 1 => {
                (format!("{fault}.{last}"), format!("a key of the fault {fault}"))
            }
            _ => (last.to_owned(), format!("a key of {}: `{}`", key.owner, key.path.join("."))),
        };

        let mut lines = vec![key.about.clone()];
        lines.extend(default_of(key.schema).map(|default| format!("default: {default}")));
        lines.extend(choices(key.schema, self.definitions));
        let example = example::by_path(&key.path).map(str::to_owned);
        let example = example.unwrap_or_else(|| example::of(key.schema, &key.written, self.definitions));
        lines.push(format!("example: \"{last}\": {example}"));

        let others =
            group.iter().filter(|other| !std::ptr::eq(**other, *key)).map(|other| match other.owner == key.owner {
                true => other.path[..other.path.len() - 1].join("."),
                false => other.owner.trim_start_matches("a scenario of ").to_owned(),
            });
        let mut others: Vec<String> = others.collect();
        others.dedup();
        lines.extend((group.len() > 1).then(|| format!("also in: {}", some_of(others))));
        Article { name, what, lines }
    }
}

/// Returns a name in the form in which names are compared: `Pre Vote`, `pre_vote` and `pre-vote` differ only in this.
pub(crate) fn plain(name: &str) -> String {
    name.to_lowercase().replace(['_', ' '], "-")
}

/// Returns the forms that a value can have, without references and alternatives.
fn forms<'v>(schema: &'v Value, definitions: &'v Value) -> Vec<&'v Value> {
    if let Some(name) = schema["$ref"].as_str().and_then(|reference| reference.strip_prefix("#/$defs/")) {
        return forms(&definitions[name], definitions);
    }
    match schema["oneOf"].as_array().or(schema["anyOf"].as_array()) {
        Some(all) => all.iter().flat_map(|one| forms(one, definitions)).filter(|form| form["type"] != "null").collect(),
        None => vec![schema],
    }
}

/// Lists the keys of an object, or the variants of an enum.
fn choices(schema: &Value, definitions: &Value) -> Option<String> {
    let forms = forms(schema, definitions);
    let mut names: Vec<String> = Vec::new();
    for form in &forms {
        names.extend(form["properties"].as_object().into_iter().flatten().map(|(key, schema)| {
            match default_of(schema) {
                _ if forms.len() > 1 => format!("{{{key}: …}}"),
                Some(default) => format!("{key} ({default})"),
                None => key.clone(),
            }
        }));
        names.extend(form["const"].as_str().map(str::to_owned));
    }
    let label = if forms.len() > 1 { "values" } else { "keys" };
    (!names.is_empty()).then(|| format!("{label}: {}", names.join(", ")))
}

/// Returns the default of a key, unless it has none, or has keys with their own.
pub(super) fn default_of(schema: &Value) -> Option<String> {
    match &schema["default"] {
        Value::Null => None,
        Value::Object(keys) if keys.len() != 1 => None,
        default => Some(splitbrain_report::files::scenario::flow(default)),
    }
}

pub(super) fn description(value: &Value) -> String {
    value["description"].as_str().unwrap_or_default().replace('\n', " ")
}

/// Returns an article for each variant of an enum.
fn variants(definition: &Value, what: &str) -> Vec<Article> {
    let all = ["oneOf", "anyOf"].into_iter().filter_map(|key| definition[key].as_array()).flatten();
    let named = all.filter_map(|variant| Some((variant["properties"].as_object()?, variant)));
    let article = |(keys, variant): (&Map<String, Value>, &Value)| {
        let name = keys.keys().next()?.clone();
        Some(Article { name, what: what.to_owned(), lines: vec![description(variant)] })
    };
    named.filter_map(article).collect()
}

//! Recognises a file of Docker Compose, and says how to describe the same system.

use splitbrain_core::spec::escape::QUOTE;

/// The keys of a service, and what replaces them in its role.
const KEYS: [[&str; 2]; 10] = [
    ["services.NAME", "config.roles.NAME, which is also its host name"],
    ["image, build", "nothing: install the program on this machine"],
    ["command, entrypoint", "command"],
    ["environment", "environment"],
    ["volumes, configs", "files, or mounts; the folder ${data} is durable"],
    ["healthcheck", "ready"],
    ["deploy.replicas", "nodes"],
    ["depends_on", "nothing: all start together; one-off services become setup or config.cluster_setup"],
    ["ports, networks", "nothing: every node reaches every port"],
    ["a service with tests", r#""client": true, with tests or driver"#],
];

/// Returns the error for a Compose file, in YAML or in JSON.
pub(super) fn advice(text: &str) -> Option<String> {
    let services = in_yaml(text).or_else(|| in_json(text))?;

    let mut lines = vec![format!(r#"{{ "protocol": "servers", "nodes": {}, "config": {{ "roles": {{"#, services.len())];
    for (name, number) in services.iter().zip(1..) {
        let comma = if number < services.len() { "," } else { "" };
        lines.push(format!(r#"  {name:?}: {{ "nodes": ["n{number}"], "command": "…" }}{comma}"#));
    }
    lines.push("} } }".to_owned());
    lines.extend(KEYS.map(|[theirs, ours]| format!("{theirs:<20} -> {ours}")));

    let head = "this is a Compose file, and splitbrain runs no containers: expected a scenario with these keys, as in \
        `splitbrain new shop`";
    Some(lines.iter().fold(head.to_owned(), |text, line| text + QUOTE + line))
}

/// Returns the keys one level below `services`.
fn in_yaml(text: &str) -> Option<Vec<String>> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let is_content = |line: &&str| !line.trim().is_empty() && !line.trim_start().starts_with('#');
    let mut lines = text.trim_start_matches('\u{feff}').lines().filter(is_content).peekable();
    lines.find(|line| line.starts_with("services:"))?;

    let level = lines.peek().map_or(0, |line| indent(line));
    let keys = lines.take_while(|line| indent(line) > 0).filter(|line| indent(line) == level);
    Some(keys.filter_map(|line| Some(line.split_once(':')?.0.trim().trim_matches(['"', '\'']).to_owned())).collect())
}

fn in_json(text: &str) -> Option<Vec<String>> {
    let file: serde_json::Value = text.contains(r#""services""#).then(|| super::json_of(text).ok())??;
    Some(file["services"].as_object().filter(|_| file["protocol"].is_null())?.keys().cloned().collect())
}

//! Recognises a file of Docker Compose, and says how to describe the same system.

use serde_json::Value;
use splitbrain_core::text::escape::QUOTE;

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

/// Returns the error for a Compose file.
pub(crate) fn advice(document: &Value) -> Option<String> {
    let services = document["services"].as_object().filter(|_| document["protocol"].is_null())?;

    let mut lines = vec![format!(r#"{{ "protocol": "servers", "nodes": {}, "config": {{ "roles": {{"#, services.len())];
    for (name, number) in services.keys().zip(1..) {
        let comma = if number < services.len() { "," } else { "" };
        lines.push(format!(r#"  {name:?}: {{ "nodes": ["n{number}"], "command": "…" }}{comma}"#));
    }
    lines.push("} } }".to_owned());
    lines.extend(KEYS.map(|[theirs, ours]| format!("{theirs:<20} -> {ours}")));

    let head = "this is a Compose file, and splitbrain runs no containers: expected a scenario with these keys, as in \
        `splitbrain new shop`";
    Some(lines.iter().fold(head.to_owned(), |text, line| text + QUOTE + line))
}

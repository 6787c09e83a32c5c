//! Finds election timeouts that a scenario has made equal for all nodes.

use crate::prepare::prepared::Prepared;
use crate::text::reader::read;
use serde_json::{Map, Value, json};
use splitbrain_core::node::Span;

const KEY: &str = "election_timeout";

impl Prepared {
    /// Says why no leader may be elected, if a single time has replaced a range.
    pub(crate) fn equal_timeouts(&self) -> Option<String> {
        let file = &self.scenario.file;
        if file.nodes == 1 || file.schedule.is_some() || !file.node_config.is_empty() {
            return None;
        }
        let (path, Span { min, .. }) = fixed_timeout(&file.config)?;

        // A protocol whose default is a single time has other means to break a tie.
        let defaults = self.protocol().read_config(&json!({})).ok()?.to_json().ok()?;
        let usual: Span = read(path.split('.').fold(&defaults, |section, key| &section[key])).ok()?;
        (usual.min < usual.max).then(|| {
            format!(
                "`config.{path}` is {min} at every node, so they campaign at once and may never elect a leader: give \
                 a range such as {min}..{}",
                min * 2
            )
        })
    }
}

/// Returns the path and the value of an election timeout that is no range. It may be that of a hosted protocol.
fn fixed_timeout(config: &Map<String, Value>) -> Option<(String, Span)> {
    config.iter().find_map(|(key, value)| match value {
        Value::Object(inner) => fixed_timeout(inner).map(|(path, span)| (format!("{key}.{path}"), span)),
        _ if key == KEY => read::<Span>(value).ok().filter(|span| span.min == span.max).map(|span| (key.clone(), span)),
        _ => None,
    })
}

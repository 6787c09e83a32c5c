//! The names by which a program knows the nodes. Scenarios and reports always call them n1, n2 and so on.

use crate::config::Config;
use splitbrain_core::node::NodeId;
use std::collections::BTreeSet;

/// The nodes that run the program with their names, in the order in which the program gets them.
pub struct Names(pub Vec<(NodeId, String)>);

impl Names {
    /// A name such as `n2` belongs to that node, so that reports and logs agree. Other names get the nodes that are
    /// left. Of n0, n1 and n2, only n0 thus has another name in reports: n3.
    pub fn of(config: &Config, nodes: u32) -> Names {
        let count = config.programs(nodes);
        let mut names = config.names.clone();
        if names.is_empty() {
            names.extend((0..count).map(|place| format!("n{}", place + config.first_node)));
        }

        let own = |name: &String| NodeId::all(count).find(|node| node.to_string() == *name);
        let taken: BTreeSet<NodeId> = names.iter().filter_map(own).collect();
        let mut left = NodeId::all(count).filter(|node| !taken.contains(node));
        Names(names.into_iter().filter_map(|name| Some((own(&name).or_else(|| left.next())?, name))).collect())
    }

    pub fn name(&self, node: NodeId) -> &str {
        self.0.iter().find(|(other, _)| *other == node).map_or("", |(_, name)| name)
    }

    pub fn node(&self, name: &str) -> Option<NodeId> {
        self.0.iter().find(|(_, other)| other == name).map(|(node, _)| *node)
    }

    pub fn all(&self) -> Vec<&str> {
        self.0.iter().map(|(_, name)| name.as_str()).collect()
    }
}

/// Checks `config.names`.
pub fn check(config: &Config, nodes: u32) -> Result<(), String> {
    let (names, count) = (&config.names, config.programs(nodes) as usize);
    if !names.is_empty() && names.len() != count {
        return Err(format!("found {} names, expected one for each of the {count} nodes of the program", names.len()));
    }
    for (place, name) in names.iter().enumerate() {
        let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
        let is_reserved =
            name.starts_with(['c', '.']) || name == "sim-clock" || super::services::NAMES.contains(&&**name);
        let expected = match name.len() {
            _ if names[..place].contains(name) => "different names",
            _ if is_reserved => {
                "a name that no service has, and that begins neither with `.` nor, like clients, with `c`"
            }
            1..=64 if is_plain => continue,
            _ => "1 to 64 letters, digits, `-`, `_` and `.`",
        };
        return Err(format!("found `{name}`, expected {expected}"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_stays_with_its_node_if_there_is_one() {
        let pairs = |config| Names::of(&config, 3).0.into_iter().map(|(node, name)| format!("{name}={node}"));
        assert!(pairs(Config { first_node: 0, ..Config::default() }).eq(["n0=n3", "n1=n1", "n2=n2"]));
        let names = ["a", "n1", "n7"].map(str::to_owned).into();
        assert!(pairs(Config { names, ..Config::default() }).eq(["a=n2", "n1=n1", "n7=n3"]));
    }
}

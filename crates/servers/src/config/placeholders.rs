//! Replaces `${name}`, and lists such as `${nodes:${name}=http://${address}:2380}`.

use super::Config;
use splitbrain_core::node::NodeId;
use splitbrain_core::text::names::unknown;
use splitbrain_supervisor::WORKING_DIRECTORY;
use std::net::Ipv4Addr;

/// The placeholders that stand for one value, and the groups that exist in every cluster.
pub const RESERVED: [&str; 8] = ["name", "address", "number", "count", "data", "here", "nodes", "peers"];

/// Each level of lists multiplies the length of a text.
const DEPTH_MAX: usize = 5;

/// Returns how many placeholders lie within each other.
fn depth(text: &str) -> usize {
    let inner = text.match_indices("${").map(|(start, _)| start + 2);
    let spans: Vec<_> = inner.filter_map(|start| Some(start..start + closing_brace(&text[start..])?)).collect();
    spans.iter().map(|one| spans.iter().filter(|other| other.contains(&one.start)).count()).max().unwrap_or(0)
}

/// Returns the address of a node: 10.0.0.1 for n1.
pub fn address(node: NodeId) -> Ipv4Addr {
    Ipv4Addr::from_bits(0x0a00_0001 + node.index() as u32)
}

/// The meaning of the placeholders at one node.
#[derive(Clone, Copy)]
pub struct Placeholders<'a> {
    pub config: &'a Config,
    pub nodes: u32,
    pub node: NodeId,
    /// The current directory of splitbrain.
    pub here: &'a str,
    /// Whether the name of a program is replaced by its path on this host.
    pub finds_programs: bool,
}

impl Placeholders<'_> {
    pub fn fill(self, text: &str) -> Result<String, String> {
        let (mut filled, mut rest) = (String::new(), text);
        while let Some((before, after)) = rest.split_once("${") {
            filled += before;
            if before.ends_with('$') {
                filled.push('{');
                rest = after;
                continue;
            }
            let end = closing_brace(after).ok_or_else(|| format!("`${{{after}` lacks its closing brace"))?;
            if depth(&after[..end]) >= DEPTH_MAX {
                return Err(format!("placeholders are nested too deeply: the limit is {DEPTH_MAX} levels"));
            }
            filled += &self.value(&after[..end])?;
            rest = &after[end + 1..];
        }
        Ok(filled + rest)
    }

    fn value(self, inner: &str) -> Result<String, String> {
        match inner {
            "name" => return Ok(self.node.to_string()),
            "address" => return Ok(address(self.node).to_string()),
            "number" => return Ok((self.node.index() + 1).to_string()),
            "count" => return Ok(self.nodes.to_string()),
            "data" => return Ok(WORKING_DIRECTORY.to_owned()),
            "here" => return Ok(self.here.to_owned()),
            _ => {}
        }

        let (group, rest) = inner.split_at(inner.find(['(', ':']).unwrap_or(inner.len()));
        let members = self.group(group)?;
        let (separator, rest) = match rest.strip_prefix('(') {
            Some(rest) => {
                rest.split_once(')').ok_or_else(|| format!("`${{{inner}}}` lacks its closing parenthesis"))?
            }
            None => (",", rest),
        };
        let template = if rest.is_empty() { Some("${name}") } else { rest.strip_prefix(':') };
        let template = template.ok_or_else(|| format!("found `{rest}` in `${{{inner}}}`, expected `:` and a text"))?;

        let each = members.into_iter().map(|node| Placeholders { node, ..self }.fill(template));
        Ok(each.collect::<Result<Vec<_>, _>>()?.join(separator))
    }

    fn group(self, name: &str) -> Result<Vec<NodeId>, String> {
        let all = NodeId::all(self.nodes);
        match (name, self.config.roles.get(name), name.parse::<NodeId>()) {
            ("nodes", ..) => Ok(all.collect()),
            ("peers", ..) => Ok(all.filter(|node| *node != self.node).collect()),
            (_, Some(role), _) => Ok(role.nodes.clone()),
            (.., Ok(node)) => Ok(vec![node.in_cluster(self.nodes)?]),
            _ => {
                let known: Vec<&str> =
                    RESERVED.into_iter().chain(self.config.roles.keys().map(String::as_str)).collect();
                Err(format!("{} (`$${{` gives a plain `${{`)", unknown("placeholder", name, &known)))
            }
        }
    }
}

fn closing_brace(text: &str) -> Option<usize> {
    let mut depth = 1;
    text.bytes().position(|byte| {
        depth += i32::from(byte == b'{') - i32::from(byte == b'}');
        depth == 0
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filled(text: &str) -> Result<String, String> {
        let config = serde_json::from_str(r#"{"roles": {"master": {"nodes": ["n3"]}}}"#).unwrap();
        Placeholders { config: &config, nodes: 3, node: NodeId::new(1), here: "/a ${b}", finds_programs: true }
            .fill(text)
    }

    #[test]
    fn each_placeholder_has_its_value() {
        for (text, expected) in [
            ("${name} ${address} ${number}/${count} ${data} ${here}", "n2 10.0.0.2 2/3 /run/node /a ${b}"),
            ("${nodes:${name}=http://${address}:1}", "n1=http://10.0.0.1:1,n2=http://10.0.0.2:1,n3=http://10.0.0.3:1"),
            ("${peers} ${peers(; ):{id: ${number}}}", "n1,n3 {id: 1}; {id: 3}"),
            ("${master} ${n1:${address}}", "n3 10.0.0.1"),
            ("$HOME $$ $${name} {name}", "$HOME $$ ${name} {name}"),
        ] {
            assert_eq!(filled(text).as_deref(), Ok(expected));
        }
    }

    #[test]
    fn a_mistake_is_named() {
        for (text, part) in [
            ("${nmae}", "did you mean `name`"),
            ("${n4}", "n1 to n3"),
            ("${nodes:${name}", "brace"),
            ("${nodes(}", "paren"),
            (&format!("{}x{}", "${nodes:".repeat(30), "}".repeat(30)), "nested too deeply"),
        ] {
            assert!(filled(text).is_err_and(|why| why.contains(part)), "{text}: {:?}", filled(text));
        }
    }
}

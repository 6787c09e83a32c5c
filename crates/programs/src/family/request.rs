//! The bodies of messages, and their notation in Jepsen's histories.

use serde::Serialize;
use serde_json::{Map, Value, json};
use splitbrain_consistency::workloads::FINAL_READ;
use splitbrain_core::node::{NodeId, debug_is_display};
use std::fmt;

/// The body of a message: a JSON object, usually with a `type`. It prints as `write {"key":1,"value":2}`.
#[derive(Clone, PartialEq, Eq, Hash, Serialize)]
pub struct Body(pub Value);

impl Body {
    pub fn kind(&self) -> &str {
        self.0["type"].as_str().filter(|kind| !kind.is_empty()).unwrap_or("message")
    }
}

impl fmt::Display for Body {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Schedules name a message by its kind, which must be one word.
        f.write_str(&self.kind().replace(|c: char| !c.is_alphanumeric(), "_"))?;
        let mut separator = " {";
        for (name, value) in self.0.as_object().into_iter().flatten().filter(|(name, _)| *name != "type") {
            write!(f, "{}{name:?}:{value}", std::mem::replace(&mut separator, ","))?;
        }
        f.write_str(if separator == "," { "}" } else { "" })
    }
}

debug_is_display!(Body);

/// An operation of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    pub body: Body,
    /// The node that a final read asks.
    pub final_at: Option<NodeId>,
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.final_at {
            Some(node) => write!(f, "{FINAL_READ} {node}"),
            None => self.body.fmt(f),
        }
    }
}

impl Request {
    pub fn new(body: Value) -> Self {
        Request { body: Body(body), final_at: None }
    }

    pub fn final_read(node: NodeId) -> Self {
        Request { final_at: Some(node), ..Request::new(json!({ "type": "read" })) }
    }

    /// Parses the text that `Display` prints.
    pub fn parse(text: &str) -> Result<Self, String> {
        let (kind, fields) = text.split_once(' ').unwrap_or((text, "{}"));
        if kind == FINAL_READ {
            return fields.parse().map(Request::final_read);
        }
        let wrong =
            |_| format!(r#"`{text}` is not a request: expected a type and its fields, as in `read {{"key":1}}`"#);
        let mut fields: Map<String, Value> = serde_json::from_str(fields).map_err(wrong)?;
        fields.insert("type".to_owned(), json!(kind));
        Ok(Request::new(Value::Object(fields)))
    }

    pub fn reads_only(&self) -> bool {
        matches!(self.body.kind(), "read" | "poll" | "list_committed_offsets" | "echo")
    }

    /// Checks that a reply has the type and the field that Maelstrom requires. The error says what was expected.
    pub fn accepts(&self, reply: &Body) -> Result<(), String> {
        let kind = self.body.kind();
        let code = reply.0["code"].as_u64();
        if reply.kind() == "error" && matches!((kind, code), ("read", Some(20)) | ("cas", Some(20 | 22))) {
            return Ok(());
        }
        if reply.kind().strip_suffix("_ok") != Some(kind) {
            return Err(format!("the type `{kind}_ok`"));
        }
        let has = |field: &str| reply.0.get(field).is_some();
        let (is_there, field) = match kind {
            "echo" => (has("echo"), "the field `echo`"),
            "generate" => (has("id"), "the field `id`"),
            "read" => (has("value") || has("messages"), "the field `value`, or `messages` for broadcasts"),
            "txn" => (reply.0["txn"].is_array(), "a list in the field `txn`"),
            "send" => (reply.0["offset"].is_i64(), "an integer in the field `offset`"),
            "poll" => (has("msgs"), "the field `msgs`"),
            "list_committed_offsets" => (has("offsets"), "the field `offsets`"),
            _ => (true, ""),
        };
        if is_there { Ok(()) } else { Err(field.to_owned()) }
    }

    /// Returns the name, the key and the value of the call in Jepsen's notation, or those of its return.
    pub fn event(&self, reply: Option<&Body>) -> (&str, Option<&Value>, Value) {
        let asked = &self.body.0;
        let latest = reply.map_or(asked, |reply| &reply.0);
        let (f, value) = match (self.body.kind(), reply) {
            ("echo", _) => ("say", latest["echo"].clone()),
            ("generate", _) => ("generate", latest["id"].clone()),
            ("broadcast", _) => ("broadcast", asked["message"].clone()),
            ("add", _) => ("add", asked.get("delta").unwrap_or(&asked["element"]).clone()),
            ("read", _) => {
                let f = if self.final_at.is_some() { FINAL_READ } else { "read" };
                (f, latest.get("messages").unwrap_or(&latest["value"]).clone())
            }
            ("cas", None) => ("cas", json!([asked["from"], asked["to"]])),
            ("cas", Some(reply)) => ("cas", json!(reply.kind() != "error")),
            ("txn", _) => ("txn", latest["txn"].clone()),
            ("send", None) => ("send", json!([["send", asked["key"], asked["msg"]]])),
            ("send", Some(_)) => ("send", json!([["send", asked["key"], [latest["offset"], asked["msg"]]]])),
            ("poll", None) => ("poll", json!([["poll", asked["offsets"]]])),
            ("poll", Some(_)) => ("poll", json!([["poll", latest["msgs"]]])),
            ("commit_offsets", _) => ("commit", asked["offsets"].clone()),
            ("list_committed_offsets", _) => ("committed", latest.get("offsets").unwrap_or(&asked["keys"]).clone()),
            (kind, _) => (kind, asked["value"].clone()),
        };
        (f, asked.get("key").filter(|_| f != "send"), value)
    }
}

//! The JSON Schemas of times, probabilities and names.

use crate::node::{Chance, Nanos, NodeId, RequestId, Span, duration_pattern};

/// Implements `JsonSchema` for types that parse strings or numbers themselves.
#[macro_export]
macro_rules! schemas {
    ($($type:ty, $name:literal, $schema:tt;)*) => { $(
        impl schemars::JsonSchema for $type {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                $name.into()
            }
            fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
                schemars::json_schema!($schema)
            }
        }
    )* };
}

schemas! {
    Nanos, "Duration", {
        "description": "A length of time with its unit: `150ms`, `1.5s`, `1m30s`.",
        "type": "string", "pattern": format!("^{}$", duration_pattern())
    };
    Span, "Interval", {
        "description": "A length of time, or an interval from which it is drawn: `[\"150ms\", \"300ms\"]`.",
        "anyOf": [
            { "type": "string", "pattern": format!("^{0}( *(-|[.][.]) *{0})?$", duration_pattern()) },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": format!("^{}$", duration_pattern()) } }
        ]
    };
    Chance, "Chance", {
        "description": "A probability: `0.05` or `5%`.", "type": ["number", "string"], "minimum": 0, "maximum": 1,
        "pattern": "^ *0*([0-9]{1,2}|[0-9]{0,2}[.][0-9]+|100([.]0+)?) *%$|^(0([.][0-9]+)?|1([.]0+)?)$"
    };
    NodeId, "Node", { "description": "A node: `n1`.", "type": "string", "pattern": "^[nN][1-9][0-9]*$" };
    RequestId, "Request", {
        "description": "An operation of a client: `c1#4`.",
        "type": "string", "pattern": "^[cC][1-9][0-9]*#[1-9][0-9]*$"
    };
}

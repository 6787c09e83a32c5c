//! The JSON Schemas of times, probabilities and names.

use crate::node::{Chance, Nanos, NodeId, RequestId, Span};

/// Implements `JsonSchema` for types that parse strings or numbers themselves.
#[doc(hidden)]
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
        "description": "A length of time with its unit: `150ms`.", "type": "string", "pattern": "^[0-9]+(ns|us|ms|s|m)$"
    };
    Span, "Interval", {
        "description": "A length of time, or an interval from which it is drawn: `[\"150ms\", \"300ms\"]`.",
        "anyOf": [
            { "type": "string", "pattern": "^[0-9]+(ns|us|ms|s|m)$" },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": "^[0-9]+(ns|us|ms|s|m)$" } }
        ]
    };
    Chance, "Chance", { "description": "A probability.", "type": "number", "minimum": 0, "maximum": 1 };
    NodeId, "Node", { "description": "A node: `n1`.", "type": "string", "pattern": "^n[1-9][0-9]*$" };
    RequestId, "Request", {
        "description": "An operation of a client: `c1#4`.", "type": "string", "pattern": "^c[1-9][0-9]*#[1-9][0-9]*$"
    };
}

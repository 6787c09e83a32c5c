//! The JSON Schemas of the values in faults and settings that parse their own text.

use crate::faults::declared::{Count, Length, Parties, Party, Ppm, Shift, Target};
use crate::faults::survivors::Survivors;
use crate::overrides::End;
use crate::units::{Rate, Size};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};
use splitbrain_core::node::duration_pattern;
use splitbrain_core::schemas;
use splitbrain_core::text::names::any_case;
use std::borrow::Cow;

schemas! {
    Length, "Length", {
        "description": "A length of time such as `2s`, an interval, or `forever`.",
        "anyOf": [
            { "type": "string", "pattern": format!("^({}|{})$", duration_pattern(), any_case("forever")) },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": format!("^{}$", duration_pattern()) } }
        ]
    };
    Shift, "Shift", {
        "description": "A length of time with a sign, or an interval of such: `-200ms`.",
        "anyOf": [
            { "type": "string", "pattern": format!("^[+-]?{}$", duration_pattern()) },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": format!("^[+-]?{}$", duration_pattern()) } }
        ]
    };
    Ppm, "Ppm", {
        "description": "Parts per million, or an interval of such: `200ppm`.",
        "anyOf": [
            { "type": "string", "pattern": "^[+-]?[0-9]+ *[pP][pP][mM]$" },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": "^[+-]?[0-9]+ *[pP][pP][mM]$" } }
        ]
    };
    Count, "Count", {
        "description": "A number from 1, or an interval: `[1, 8]`.",
        "anyOf": [
            { "type": "integer", "minimum": 1 },
            { "type": "array", "minItems": 2, "maxItems": 2, "items": { "type": "integer", "minimum": 1 } }
        ]
    };
    Size, "Size", { "description": "An amount of data with its unit: `64kB`.", "type": "string" };
    Rate, "Rate", { "description": "An amount of data per second, with its unit: `1MB/s`.", "type": "string" };
    End, "End", {
        "description": "A node or a client: `n1`, `c1`.", "type": "string", "pattern": "^[ncNC][1-9][0-9]*$"
    };
    Survivors, "Core", {
        "description": "Which nodes heal when the faults end.",
        "anyOf": [
            { "enum": ["drawn", "all"] },
            { "type": "array", "items": { "type": "string", "pattern": "^[nN][1-9][0-9]*$" } }
        ]
    };
}

impl JsonSchema for Target {
    fn schema_name() -> Cow<'static, str> {
        "Target".into()
    }
    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let words = Target::words();
        let mut any: Vec<Value> = words.map(|(word, about)| json!({ "const": word, "description": about })).collect();
        let node = json!({ "type": "string", "pattern": "^[nN][1-9][0-9]*$", "description": "This node." });
        let of_group = format!("^{}[0-9]+$", any_case("leader of g"));
        any.push(node);
        any.push(json!({ "type": "string", "pattern": of_group, "description": "A group's leader." }));
        // Any other text is more often a typing mistake than a zone.
        let roles = "^(coordinator|participant|site|proposer|acceptor|learner|primary|master|head|backend|balancer|\
                     sentinel|worker|(chunk-|view-)?server|s[0-9]+)s?$";
        any.push(json!({ "type": "string", "pattern": roles, "description": "A role in the protocol." }));
        let words: Vec<&str> = Target::words().map(|(word, _)| word).collect();
        let fixed = json!({ "type": "string", "not": { "enum": words } });
        any.push(json!({ "type": "array", "items": fixed, "minItems": 1, "uniqueItems": true }));
        json_schema!({ "description": "The nodes that a fault affects.", "anyOf": any })
    }
}

impl JsonSchema for Party {
    fn schema_name() -> Cow<'static, str> {
        "Party".into()
    }
    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        json_schema!({ "description": "A member of a group, or an end of a link.", "type": "string", "anyOf": [
            generator.subschema_for::<Target>(),
            { "const": "others", "description": "the nodes that the shape does not name" },
            { "const": "clients", "description": "the clients that the shape does not name" },
            { "pattern": "^[cC][1-9][0-9]*$", "description": "This client." }
        ] })
    }
}

impl JsonSchema for Parties {
    fn schema_name() -> Cow<'static, str> {
        "Parties".into()
    }
    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let party = generator.subschema_for::<Party>();
        json_schema!({ "anyOf": [party, { "type": "array", "items": party }] })
    }
}

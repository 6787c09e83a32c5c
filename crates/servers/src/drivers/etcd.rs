//! etcd 3.4 and later, through the JSON gateway of the service `KV`.
//!
//! The gateway writes bytes in Base64 and 64-bit numbers as strings. It omits fields that are empty, zero or false.

use super::command::{Client, Connection, Operation, fail, ok};
use super::http;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use std::io;

/// An append is a read and a conditional write. It is given up after this many conflicts.
const ATTEMPTS: u32 = 5;

const OK: u16 = 200;
const NOT_FOUND: u16 = 404;

pub struct Etcd {
    pub connection: Connection,
    /// Whether a member may answer a read from its own data.
    pub is_serializable: bool,
}

/// The state of a key. A missing key is empty and has the revision 0.
struct Stored {
    value: String,
    /// The revision of the last change.
    revision: String,
}

impl Client for Etcd {
    fn call(&mut self, operation: &Operation) -> io::Result<Value> {
        match operation {
            Operation::Get { key } => Ok(ok(json!(self.read(key, self.is_serializable)?.value))),
            Operation::Put { key, value } => {
                self.request("put", &put(key, &value.to_string()))?;
                Ok(ok(Value::Null))
            }
            Operation::Delete { key } => {
                self.request("deleterange", &json!({ "key": encoded(key) }))?;
                Ok(ok(Value::Null))
            }
            Operation::Cas { key, expected, value } => {
                let expected = encoded(&expected.to_string());
                let has_value = json!({ "key": encoded(key), "target": "VALUE", "value": expected });
                Ok(ok(json!(self.put_if(&has_value, key, &value.to_string())?)))
            }
            Operation::Append { key, value } => self.append(key, *value),
        }
    }
}

fn encoded(text: &str) -> String {
    BASE64_STANDARD.encode(text)
}

fn put(key: &str, value: &str) -> Value {
    json!({ "key": encoded(key), "value": encoded(value) })
}

impl Etcd {
    /// Calls a method. No error counts as definite: a proposal that has timed out can still be committed.
    fn request(&mut self, method: &str, request: &Value) -> io::Result<Value> {
        let http::Response { status, body } =
            http::post(&mut self.connection, &format!("/v3/kv/{method}"), &request.to_string())?;
        let response: Value = serde_json::from_slice(&body).unwrap_or_default();

        // Without this test of the header, any other server's answer would read as an empty key.
        if status == OK && response["header"].is_object() {
            return Ok(response);
        }
        Err(io::Error::other(match response["message"].as_str() {
            Some(message) => message.to_owned(),
            None if status == NOT_FOUND => "found no JSON gateway: set etcd's `enable-grpc-gateway` to true".to_owned(),
            None => format!("found {status} `{}`, expected a response of etcd", String::from_utf8_lossy(&body).trim()),
        }))
    }

    fn read(&mut self, key: &str, is_serializable: bool) -> io::Result<Stored> {
        let response = self.request("range", &json!({ "key": encoded(key), "serializable": is_serializable }))?;
        let found = &response["kvs"][0];

        let value = BASE64_STANDARD.decode(found["value"].as_str().unwrap_or_default()).map_err(io::Error::other)?;
        let revision = found["mod_revision"].as_str().unwrap_or("0").to_owned();
        Ok(Stored { value: String::from_utf8_lossy(&value).into_owned(), revision })
    }

    fn put_if(&mut self, condition: &Value, key: &str, value: &str) -> io::Result<bool> {
        let transaction = json!({ "compare": [condition], "success": [{ "request_put": put(key, value) }] });
        Ok(self.request("txn", &transaction)?["succeeded"] == true)
    }

    fn append(&mut self, key: &str, value: u64) -> io::Result<Value> {
        for _ in 0..ATTEMPTS {
            // The condition makes a stale read harmless.
            let old = self.read(key, true)?;
            let is_unchanged = json!({ "key": encoded(key), "target": "MOD", "mod_revision": old.revision });
            if self.put_if(&is_unchanged, key, format!("{} {value}", old.value).trim_start())? {
                return Ok(ok(Value::Null));
            }
        }
        Ok(fail("other clients have changed the key"))
    }
}

//! etcd 3.4 and later, through its JSON gateway.

use super::command::{Connection, Operation, fail, line, ok};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use std::io::{self, Read, Write};

/// An append is a read and a conditional write. It is given up after this many conflicts.
const ATTEMPTS: u32 = 5;

fn encoded(text: impl ToString) -> String {
    BASE64_STANDARD.encode(text.to_string())
}

pub fn call<const SERIALIZABLE: bool>(connection: &mut Connection, operation: &Operation) -> io::Result<Value> {
    match operation {
        Operation::Get { key } => read(connection, key, SERIALIZABLE).map(|(value, _)| ok(json!(value))),
        Operation::Put { key, value } => {
            post(connection, "put", &json!({ "key": encoded(key), "value": encoded(value) })).map(|_| ok(Value::Null))
        }
        Operation::Delete { key } => {
            post(connection, "deleterange", &json!({ "key": encoded(key) })).map(|_| ok(Value::Null))
        }
        Operation::Cas { key, expected, value } => {
            let condition = json!({ "target": "VALUE", "value": encoded(expected) });
            put_if(connection, key, condition, &value.to_string()).map(|succeeded| ok(json!(succeeded)))
        }
        Operation::Append { key, value } => {
            for _ in 0..ATTEMPTS {
                // The condition makes a stale read harmless.
                let (old, revision) = read(connection, key, true)?;
                let condition = json!({ "target": "MOD", "mod_revision": revision });
                if put_if(connection, key, condition, format!("{old} {value}").trim_start())? {
                    return Ok(ok(Value::Null));
                }
            }
            Ok(fail("other clients have changed the key"))
        }
    }
}

/// Returns the value of a key and the revision of its last change. A missing key is empty and has the revision 0.
fn read(connection: &mut Connection, key: &str, is_serializable: bool) -> io::Result<(String, String)> {
    let found = &post(connection, "range", &json!({ "key": encoded(key), "serializable": is_serializable }))?["kvs"][0];
    let value = BASE64_STANDARD.decode(found["value"].as_str().unwrap_or_default()).map_err(io::Error::other)?;
    Ok((String::from_utf8_lossy(&value).into_owned(), found["mod_revision"].as_str().unwrap_or("0").to_owned()))
}

fn put_if(connection: &mut Connection, key: &str, mut condition: Value, value: &str) -> io::Result<bool> {
    (condition["key"], condition["result"]) = (json!(encoded(key)), json!("EQUAL"));
    let put = json!({ "request_put": { "key": encoded(key), "value": encoded(value) } });
    Ok(post(connection, "txn", &json!({ "compare": [condition], "success": [put] }))?["succeeded"] == true)
}

fn post(connection: &mut Connection, method: &str, request: &Value) -> io::Result<Value> {
    let body = request.to_string();
    let head = format!("POST /v3/kv/{method} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {}\r\n\r\n", body.len());
    connection.get_mut().write_all((head + &body).as_bytes())?;

    let status = line(connection)?;
    let body = response_body(connection)?;
    if status.split(' ').nth(1) != Some("200") {
        return Err(io::Error::other(format!("{status}: {}", String::from_utf8_lossy(&body))));
    }
    Ok(serde_json::from_slice(&body)?)
}

/// Reads the headers and the body, which has a length or comes in chunks.
fn response_body(connection: &mut Connection) -> io::Result<Vec<u8>> {
    let (mut body, mut length) = (Vec::new(), None);
    for header in lines_until_blank(connection)? {
        length = length.or_else(|| header.to_lowercase().strip_prefix("content-length:")?.trim().parse().ok());
    }
    if let Some(length) = length {
        return connection.take(length).read_to_end(&mut body).map(|_| body);
    }

    while let length @ 1.. = u64::from_str_radix(&line(connection)?, 16).map_err(io::Error::other)? {
        connection.take(length).read_to_end(&mut body)?;
        line(connection)?;
    }
    lines_until_blank(connection).map(|_| body)
}

fn lines_until_blank(connection: &mut Connection) -> io::Result<Vec<String>> {
    std::iter::repeat_with(|| line(connection)).take_while(|line| !line.as_ref().is_ok_and(String::is_empty)).collect()
}

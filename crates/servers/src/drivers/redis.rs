//! Redis and Valkey, through RESP. Only a master answers, a replica names its master, and a node of a cluster
//! the owner of the key.

use super::command::{Client, Connection, Operation, fail, ok};
use serde_json::{Value, json};
use std::io::{self, BufRead, Read, Write};
use std::net::TcpStream;

const COMPARE_AND_SET: &str =
    "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) return 1 end return 0";

/// The errors with which Redis refuses a command before it executes it.
const REFUSALS: [&str; 10] =
    ["READONLY", "LOADING", "NOREPLICAS", "MASTERDOWN", "MISCONF", "OOM", "NOAUTH", "CLUSTERDOWN", "TRYAGAIN", "MOVED"];

pub struct Redis(pub Connection);

impl Client for Redis {
    fn call(&mut self, operation: &Operation) -> io::Result<Value> {
        let element = |number: &u64| format!(" {number}");
        let command = match operation {
            Operation::Get { key } => encoded(&["GET", key]),
            Operation::Put { key, value } => encoded(&["SET", key, &element(value)]),
            Operation::Delete { key } => encoded(&["DEL", key]),
            Operation::Append { key, value } => encoded(&["APPEND", key, &element(value)]),
            Operation::Cas { key, expected, value } => {
                encoded(&["EVAL", COMPARE_AND_SET, "1", key, &element(expected), &element(value)])
            }
        };

        // Redis handles the commands of one packet without a break, so the role is that during the command.
        self.0.get_mut().write_all((encoded(&["ROLE"]) + &command).as_bytes())?;
        let (role, mut result) = (reply(&mut self.0)?, reply(&mut self.0)?);

        match result["error"].as_str().unwrap_or_default().split(' ').collect::<Vec<_>>()[..] {
            // A node that has just started may not know the address of the owner.
            ["MOVED", _, owner] if !owner.starts_with([':', '?']) => {
                return Ok(json!({ "type": "fail", "error": result["error"], "redirect": owner }));
            }
            ["ASK", _, importer] => result = ask(importer, &command)?,
            _ => {}
        }
        if role[0] != "master" {
            return Ok(without_master(&role, &result, operation));
        }
        match (result["error"].as_str(), operation) {
            (Some(error), _) if REFUSALS.iter().any(|start| error.starts_with(start)) => Ok(fail(error)),
            (Some(error), _) => Err(io::Error::other(error)),
            (None, Operation::Get { .. }) => Ok(ok(result)),
            (None, Operation::Cas { .. }) => Ok(ok(json!(result == "1"))),
            (None, _) => Ok(ok(Value::Null)),
        }
    }
}

/// Sends one command to the node that imports the slot of its key.
fn ask(importer: &str, command: &str) -> io::Result<Value> {
    let mut connection = Connection::new(TcpStream::connect(importer)?);
    connection.get_mut().write_all((encoded(&["ASKING"]) + command).as_bytes())?;
    reply(&mut connection)?;
    reply(&mut connection)
}

/// Returns the answer if the server is not known to be a master. A replica can be configured to take writes.
fn without_master(role: &Value, result: &Value, operation: &Operation) -> Value {
    let is_refused =
        result["error"].as_str().is_some_and(|error| REFUSALS.iter().any(|start| error.starts_with(start)));
    let kind = if is_refused || matches!(operation, Operation::Get { .. }) { "fail" } else { "unknown" };
    if role[0] == "slave" {
        json!({ "type": kind, "error": "this is a replica", "redirect": role[1] })
    } else {
        json!({ "type": kind, "error": format!("found {role} as the reply to ROLE, expected a master or a replica") })
    }
}

fn encoded(words: &[&str]) -> String {
    words.iter().fold(format!("*{}\r\n", words.len()), |text, word| format!("{text}${}\r\n{word}\r\n", word.len()))
}

/// Reads a reply. Numbers stay text, and an error becomes an object.
fn reply(connection: &mut Connection) -> io::Result<Value> {
    let mut line = String::new();
    connection.read_line(&mut line)?;
    let line = line.strip_suffix("\r\n").ok_or_else(|| io::Error::other("the server has closed the connection"))?;
    let (kind, rest) = line.split_at_checked(1).unwrap_or_default();
    match (kind, rest.parse::<u64>()) {
        ("+" | ":", _) => Ok(json!(rest)),
        ("-", _) => Ok(json!({ "error": rest })),
        ("$" | "*", Err(_)) if rest == "-1" => Ok(Value::Null),
        ("*", Ok(count)) => (0..count).map(|_| reply(connection)).collect(),
        ("$", Ok(length)) => {
            let mut bytes = Vec::new();
            connection.take(length).read_to_end(&mut bytes)?;
            connection.read_exact(&mut [0; 2])?;
            Ok(json!(String::from_utf8_lossy(&bytes)))
        }
        _ => Err(io::Error::other(format!("found `{line}`, expected a reply of Redis"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_refusal_proves_that_a_replica_has_not_written() {
        let (put, get) = (Operation::Put { key: "k".into(), value: 1 }, Operation::Get { key: "k".into() });
        for role in [json!(["slave", "n1"]), json!({ "error": "NOPERM" })] {
            assert_eq!(without_master(&role, &json!("OK"), &put)["type"], "unknown");
            assert_eq!(without_master(&role, &json!({ "error": "READONLY" }), &put)["type"], "fail");
            assert_eq!(without_master(&role, &json!("1"), &get)["type"], "fail");
        }
    }
}

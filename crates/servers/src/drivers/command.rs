//! The command `driver`: reads operations, passes them to a server, and prints the answers.

use super::etcd::Etcd;
use super::redis::Redis;
use serde::Deserialize;
use serde_json::{Value, json};
use splitbrain_core::node::SortedMap;
use std::io::{self, BufReader, Write};
use std::net::TcpStream;

pub type Connection = BufReader<TcpStream>;

/// A line of the input.
#[derive(Deserialize)]
struct Request {
    #[serde(flatten)]
    operation: Operation,
    node: Option<String>,
}

/// The server stores a list as its numbers with spaces between them.
#[derive(Deserialize)]
#[serde(tag = "f", rename_all = "lowercase")]
pub enum Operation {
    Get { key: String },
    Put { key: String, value: u64 },
    Delete { key: String },
    Append { key: String, value: u64 },
    Cas { key: String, expected: u64, value: u64 },
}

pub fn ok(value: Value) -> Value {
    json!({ "type": "ok", "value": value })
}

/// Returns the answer for an operation that has certainly had no effect.
pub fn fail(error: impl ToString) -> Value {
    json!({ "type": "fail", "error": error.to_string() })
}

/// A connection to one kind of server.
pub trait Client {
    /// Returns the answer. After an error, the operation may have had an effect, and the connection is dropped.
    fn call(&mut self, operation: &Operation) -> io::Result<Value>;
}

type Connect<'a> = &'a dyn Fn(Connection) -> Box<dyn Client>;

/// A built-in driver.
#[derive(Clone, Copy, Debug)]
pub enum Driver {
    /// For etcd 3.
    Etcd {
        /// Whether etcd may answer reads without its leader.
        is_serializable: bool,
    },
    /// For Redis.
    Redis,
}

impl Driver {
    /// Serves the standard input. The default address is the usual port on the operation's `node`, or on 127.0.0.1.
    ///
    /// # Errors
    /// Returns an error if a line is no operation, or if a standard stream fails.
    pub fn serve(self, address: Option<&str>) -> io::Result<()> {
        let place = |port| {
            move |node: Option<&str>| address.map_or(format!("{}:{port}", node.unwrap_or("127.0.0.1")), str::to_owned)
        };
        match self {
            Driver::Etcd { is_serializable } => {
                serve(&|it| Box::new(Etcd { connection: it, is_serializable }), &place(2379))
            }
            Driver::Redis => serve(&|it| Box::new(Redis(it)), &place(6379)),
        }
    }
}

fn serve(connect: Connect, address_of: &dyn Fn(Option<&str>) -> String) -> io::Result<()> {
    let mut open: SortedMap<String, Box<dyn Client>> = SortedMap::new();
    for line in io::stdin().lines() {
        let line = line?;
        let wrong = |why| io::Error::other(format!("found `{line}`, expected an operation of `key-value`: {why}"));
        let Request { operation, node } = serde_json::from_str(&line).map_err(wrong)?;
        let address = address_of(node.as_deref());

        let answer = match open
            .remove(&address)
            .map_or_else(|| TcpStream::connect(&address).map(BufReader::new).map(connect), Ok)
        {
            Err(error) => fail(format!("{address}: {error}")),
            Ok(mut client) => match client.call(&operation) {
                Ok(answer) => {
                    open.insert(address, client);
                    answer
                }
                Err(error) if matches!(operation, Operation::Get { .. }) => fail(error),
                Err(error) => json!({ "type": "unknown", "error": error.to_string() }),
            },
        };
        io::stdout().write_all(format!("{answer}\n").as_bytes())?;
    }
    Ok(())
}

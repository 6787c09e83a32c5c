//! The command `driver`: reads operations, passes them to a server, and prints the answers.

use super::etcd::Etcd;
use super::grpc::Channel;
use super::redis::Redis;
use serde::Deserialize;
use serde_json::{Value, json};
use std::ffi::OsString;
use std::io::{self, BufReader, Write};
use std::net::TcpStream;
use std::process::ExitCode;

const USAGE: &str = "Usage: splitbrain driver etcd [HOST:PORT] [--serializable]
       splitbrain driver redis [HOST:PORT]

Reads one operation per line, such as {\"f\":\"put\",\"key\":\"k1\",\"value\":5}, and prints the server's answer.
A scenario of the protocol `servers` names this command in `config.driver`. The default is the usual port on 127.0.0.1.
With --serializable, etcd may answer reads without its leader.";

pub type Connection = BufReader<TcpStream>;

/// A line of the input. The server stores a list as its numbers with spaces between them.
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

type Connect = fn(Connection) -> Box<dyn Client>;

/// Runs `splitbrain driver` with these arguments.
pub fn drive(arguments: &[OsString]) -> ExitCode {
    let mut words: Vec<&str> = arguments.iter().map(|word| word.to_str().unwrap_or("-")).collect();
    let place = words.iter().skip(1).position(|word| word.contains(':'));
    let address = place.map(|place| words.remove(place + 1));

    let (connect, usual): (Connect, _) = match words[..] {
        ["etcd"] => (|it| Box::new(Etcd { channel: Channel::new(it), is_serializable: false }), "127.0.0.1:2379"),
        ["etcd", "--serializable"] => {
            (|it| Box::new(Etcd { channel: Channel::new(it), is_serializable: true }), "127.0.0.1:2379")
        }
        ["redis"] => (|it| Box::new(Redis(it)), "127.0.0.1:6379"),
        [.., "--help" | "-h"] => return ExitCode::from(writeln!(io::stdout(), "{USAGE}").map_or(2, |()| 0)),
        _ => return error(&format!("found the arguments `{}`\n\n{USAGE}", words.join(" ").escape_debug())),
    };
    serve(connect, address.unwrap_or(usual)).map_or_else(|why| error(&why.to_string()), |()| ExitCode::SUCCESS)
}

fn error(why: &str) -> ExitCode {
    let _ = writeln!(io::stderr(), "error: {why}");
    ExitCode::from(2)
}

fn serve(connect: Connect, address: &str) -> io::Result<()> {
    let mut open: Option<Box<dyn Client>> = None;
    for line in io::stdin().lines() {
        let operation: Operation = serde_json::from_str(&line?)?;
        let answer = match open.take().map_or_else(|| TcpStream::connect(address).map(BufReader::new).map(connect), Ok)
        {
            Err(error) => fail(format!("{address}: {error}")),
            Ok(mut client) => match client.call(&operation) {
                Ok(answer) => {
                    open = Some(client);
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

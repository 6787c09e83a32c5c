//! `store` serves one request at a time, and `store driver` passes the lines of its standard input to it. Each write is
//! made durable as the engine's documentation says, before it is acknowledged.

#[cfg_attr(feature = "redb", path = "redb.rs")]
#[cfg_attr(feature = "fjall", path = "fjall.rs")]
#[cfg_attr(not(any(feature = "redb", feature = "fjall")), path = "hiqlite.rs")]
mod engine;

use engine::Engine;
use serde_json::{Value, json};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const ADDRESS: &str = "127.0.0.1:7000";

fn main() -> Result<()> {
    if std::env::args().nth(1).is_some_and(|word| word == "driver") { drive() } else { serve() }
}

fn serve() -> Result<()> {
    let mut engine = Engine::open()?;
    for mut stream in TcpListener::bind(ADDRESS)?.incoming().flatten() {
        let Ok(line) = read_line(&stream) else { continue };
        let request: Value = serde_json::from_str(&line)?;
        let key = request["key"].as_str().ok_or("a request needs a key")?;

        let value = match request["value"].as_u64() {
            Some(number) => engine.put(key, &padded(number)).map(|()| None)?,
            None => engine.get(key)?,
        };

        // The client may have gone.
        let answer = json!({ "type": "ok", "value": value.as_deref().map(str::trim) });
        let _ = stream.write_all(format!("{answer}\n").as_bytes());
    }
    Ok(())
}

/// Values have up to 32 KiB, so that files grow and logs rotate within a short run.
fn padded(number: u64) -> String {
    number.to_string() + &" ".repeat(256 << (number % 8))
}

fn drive() -> Result<()> {
    for request in io::stdin().lines() {
        let ask = || {
            let mut stream = TcpStream::connect(ADDRESS)?;
            stream.write_all((request? + "\n").as_bytes())?;
            read_line(&stream)
        };
        println!(
            "{}",
            ask().unwrap_or_else(|error| json!({ "type": "unknown", "error": error.to_string() }).to_string())
        );
    }
    Ok(())
}

fn read_line(stream: &TcpStream) -> io::Result<String> {
    BufReader::new(stream).lines().next().unwrap_or_else(|| Err(io::ErrorKind::UnexpectedEof.into()))
}

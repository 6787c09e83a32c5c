//! Answers like `crash.c`, and aborts in its third request.

use std::io::{Read, Write};
use std::net::TcpListener;

struct Ledger {
    requests: u32,
    owner: String,
}

fn count(ledger: &mut Ledger) {
    ledger.requests += 1;
    if ledger.requests == 3 && !ledger.owner.is_empty() {
        std::process::abort();
    }
}

fn main() -> std::io::Result<()> {
    let mut ledger = Ledger { requests: 0, owner: "n1".to_owned() };
    for client in TcpListener::bind("0.0.0.0:7000")?.incoming() {
        let mut client = client?;
        let _ = client.read(&mut [0; 32])?;
        count(&mut ledger);
        client.write_all(b".")?;
    }
    Ok(())
}

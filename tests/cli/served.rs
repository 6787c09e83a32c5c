//! Starts `splitbrain play`, and talks to it as its page does.

use serde_json::Value;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};

pub struct Served {
    process: Child,
    pub url: String,
    /// The address and the port.
    pub host: String,
    /// The path and the token.
    pub target: String,
}

#[derive(Debug)]
pub struct Answer {
    pub status: u16,
    pub head: String,
    pub body: String,
}

impl Served {
    pub fn start(arguments: &[&str]) -> Served {
        // The benchmark of pages includes this file, so it cannot use `program`.
        let mut command = Command::new(env!("CARGO_BIN_EXE_splitbrain"));
        command.current_dir(env!("CARGO_MANIFEST_DIR")).env_remove("LD_LIBRARY_PATH").arg("play").args(arguments);
        let mut process = command.stdout(Stdio::piped()).spawn().unwrap();

        let mut lines = BufReader::new(process.stdout.as_mut().unwrap()).lines();
        let url = lines.find_map(|line| Some(line.ok()?.strip_prefix("open")?.trim().to_owned())).expect("it starts");
        let (host, query) = url.trim_start_matches("http://").split_once('/').unwrap();
        Served { host: host.to_owned(), target: format!("/{query}"), url, process }
    }

    /// Returns the text of a valid POST.
    pub fn request(&self, body: &str) -> String {
        let Served { host, target, .. } = self;
        let headers = format!("Host: {host}\r\nOrigin: http://{host}\r\nContent-Length: {}", body.len());
        format!("POST {target} HTTP/1.1\r\n{headers}\r\nConnection: close\r\n\r\n{body}")
    }

    pub fn send(&self, request: &str) -> Answer {
        let (mut stream, mut bytes) = (TcpStream::connect(&self.host).unwrap(), Vec::new());
        stream.write_all(request.as_bytes()).unwrap();
        // A server that has not read the whole request resets the connection after its answer.
        let _ = stream.read_to_end(&mut bytes);

        let text = String::from_utf8_lossy(&bytes);
        let (head, body) = text.split_once("\r\n\r\n").unwrap();
        Answer { status: head[9..12].parse().unwrap(), head: head.to_owned(), body: body.to_owned() }
    }

    pub fn post(&self, request: &Value) -> Answer {
        self.send(&self.request(&request.to_string()))
    }

    pub fn ask(&self, request: &Value) -> Value {
        let answer = self.post(request);
        serde_json::from_str(&answer.body).unwrap_or_else(|_| panic!("{request}: {answer:?}"))
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

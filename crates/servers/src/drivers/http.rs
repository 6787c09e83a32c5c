//! Sends HTTP/1.1 requests, one at a time, over a connection that stays open.

use super::command::Connection;
use httparse::Status;
use std::io::{self, BufRead, Read, Write};

/// The maximum number of headers in a response. etcd sends about ten.
const HEADERS_MAX: usize = 64;

pub struct Response {
    pub status: u16,
    pub body: Vec<u8>,
}

/// Posts JSON, and waits for the whole response. It never repeats a request, because a write could then happen twice.
pub fn post(connection: &mut Connection, path: &str, json: &str) -> io::Result<Response> {
    let headers = format!("Host: localhost\r\nContent-Type: application/json\r\nContent-Length: {}", json.len());
    connection.get_mut().write_all(format!("POST {path} HTTP/1.1\r\n{headers}\r\n\r\n{json}").as_bytes())?;
    read_response(connection)
}

fn read_response(input: &mut dyn BufRead) -> io::Result<Response> {
    let text = read_headers(input)?;
    let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
    let mut head = httparse::Response::new(&mut headers);
    head.parse(text.as_bytes()).map_err(io::Error::other)?;
    let status = head.code.ok_or_else(|| io::Error::other("found an empty line, expected an HTTP response"))?;

    // On a connection that stays open, a body without a length comes in chunks.
    let body = match head.headers.iter().find(|header| header.name.eq_ignore_ascii_case("content-length")) {
        Some(length) => read_bytes(input, String::from_utf8_lossy(length.value).parse().map_err(io::Error::other)?)?,
        None => read_chunks(input)?,
    };
    Ok(Response { status, body })
}

fn read_chunks(input: &mut dyn BufRead) -> io::Result<Vec<u8>> {
    let mut body = Vec::new();
    loop {
        let line = read_line(input)?;
        let Ok(Status::Complete((_, length))) = httparse::parse_chunk_size(line.as_bytes()) else {
            return Err(io::Error::other(format!("found `{}`, expected the size of a chunk", line.trim_end())));
        };
        if length == 0 {
            // Trailers may follow, which must not be mistaken for the next response.
            read_headers(input)?;
            return Ok(body);
        }

        body.extend(read_bytes(input, length)?);
        read_line(input)?;
    }
}

/// Reads lines up to and including an empty one.
fn read_headers(input: &mut dyn BufRead) -> io::Result<String> {
    let mut text = read_line(input)?;
    while text != "\r\n" && !text.ends_with("\r\n\r\n") {
        text += &read_line(input)?;
    }
    Ok(text)
}

fn read_line(input: &mut dyn BufRead) -> io::Result<String> {
    let mut line = String::new();
    input.read_line(&mut line)?;
    if line.ends_with('\n') { Ok(line) } else { Err(closed()) }
}

fn read_bytes(input: &mut dyn BufRead, length: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    input.take(length).read_to_end(&mut bytes)?;
    if bytes.len() as u64 == length { Ok(bytes) } else { Err(closed()) }
}

fn closed() -> io::Error {
    io::Error::other("the server has closed the connection")
}

#[cfg(test)]
mod tests {
    use super::read_response;

    const WITH_LENGTH: &str = "HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\nabc";
    const IN_CHUNKS: &str =
        "HTTP/1.1 503 Busy\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\nGrpc-Trailer: x\r\n\r\n";

    #[test]
    fn a_response_ends_where_the_next_one_begins() {
        let all = [WITH_LENGTH, IN_CHUNKS, WITH_LENGTH].concat();
        let mut input = all.as_bytes();
        for status in [200, 503, 200] {
            let response = read_response(&mut input).unwrap();
            assert_eq!(response.status, status);
            assert_eq!(response.body, b"abc");
        }
    }

    #[test]
    fn a_response_that_is_cut_off_is_an_error() {
        for whole in [WITH_LENGTH, IN_CHUNKS] {
            for end in 0..whole.len() {
                assert!(read_response(&mut &whole.as_bytes()[..end]).is_err(), "{}", &whole[..end]);
            }
        }
    }
}

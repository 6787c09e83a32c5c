//! Unary gRPC calls, one at a time, over HTTP/2 without TLS (RFC 9113), and the wire format of protocol buffers.

use super::command::Connection;
use httlib_hpack::{Decoder, Encoder};
use std::io::{self, Read, Write};

// The types of frames, and their flags.
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RESET: u8 = 3;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const GO_AWAY: u8 = 7;
const WINDOW_UPDATE: u8 = 8;
const END_STREAM: u8 = 1;
const ACK: u8 = 1;
const END_HEADERS: u8 = 4;

/// The maximum number of bytes in a frame that every server accepts.
const FRAME_MAX: usize = 1 << 14;

pub struct Channel {
    connection: Connection,
    decoder: Decoder<'static>,
    /// The frames that leave with the next call.
    pending: Vec<u8>,
    next_stream: u32,
}

fn invalid(what: impl ToString) -> io::Error {
    io::Error::other(what.to_string())
}

impl Channel {
    pub fn new(connection: Connection) -> Self {
        let pending = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".to_vec();
        let mut channel = Channel { connection, decoder: Decoder::default(), pending, next_stream: 1 };

        // The windows of each stream (setting 4) and of the connection are larger than any run needs.
        let window = (1_u32 << 30).to_be_bytes();
        channel.queue(SETTINGS, 0, 0, &[&[0, 4], &window[..]].concat());
        channel.queue(WINDOW_UPDATE, 0, 0, &window);
        channel
    }

    fn queue(&mut self, kind: u8, flags: u8, stream: u32, payload: &[u8]) {
        let length = (payload.len() as u32).to_be_bytes();
        self.pending.extend([&length[1..], &[kind, flags], &stream.to_be_bytes(), payload].concat());
    }

    /// Sends a request, and returns the response. A status other than 0 is an error.
    pub fn call(&mut self, path: &str, request: &Message) -> io::Result<Message> {
        let (stream, mut headers, mut encoder) = (self.next_stream, Vec::new(), Encoder::default());
        self.next_stream += 2;
        let fields = [(":method", "POST"), (":scheme", "http"), (":path", path), (":authority", "localhost")];
        for (name, value) in fields.into_iter().chain([("content-type", "application/grpc"), ("te", "trailers")]) {
            encoder.encode((Vec::from(name), Vec::from(value), 0_u8), &mut headers).map_err(invalid)?;
        }
        self.queue(HEADERS, END_HEADERS, stream, &headers);

        let body = [&[0][..], &(request.0.len() as u32).to_be_bytes(), &request.0].concat();
        let mut parts = body.chunks(FRAME_MAX).peekable();
        while let Some(part) = parts.next() {
            self.queue(DATA, if parts.peek().is_none() { END_STREAM } else { 0 }, stream, part);
        }
        self.connection.get_mut().write_all(&std::mem::take(&mut self.pending))?;
        self.response(stream)
    }

    fn response(&mut self, stream: u32) -> io::Result<Message> {
        let (mut body, mut headers) = (Vec::new(), Vec::new());
        loop {
            let mut head = [0; 9];
            self.connection.read_exact(&mut head)?;
            let [high, middle, low, kind, flags, of @ ..] = head;
            let mut payload = vec![0; u32::from_be_bytes([0, high, middle, low]) as usize];
            self.connection.read_exact(&mut payload)?;

            match kind {
                DATA => body.extend(payload),
                HEADERS => _ = self.decoder.decode(&mut payload, &mut headers).map_err(invalid)?,
                SETTINGS if flags & ACK == 0 => self.queue(SETTINGS, ACK, 0, &[]),
                PING if flags & ACK == 0 => self.queue(PING, ACK, 0, &payload),
                RESET if u32::from_be_bytes(of) == stream => return Err(invalid("the server has cancelled the call")),
                GO_AWAY => return Err(invalid("the server closes the connection")),
                _ => {}
            }
            if kind == HEADERS && flags & END_STREAM != 0 {
                break;
            }
        }

        let header =
            |name: &str| headers.iter().find(|(other, ..)| other == name.as_bytes()).map(|(_, value, _)| value);
        match (header("grpc-status").map(Vec::as_slice), body.get(5..)) {
            (Some(b"0"), Some(message)) => Ok(Message(message.to_vec())),
            _ => Err(invalid(header("grpc-message").map_or("not gRPC".into(), |text| String::from_utf8_lossy(text)))),
        }
    }
}

/// A protocol buffer.
#[derive(Default)]
pub struct Message(pub Vec<u8>);

impl Message {
    fn varint(mut self, mut number: u64) -> Self {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.0.push(number as u8);
        self
    }

    pub fn with_number(self, field: u64, number: u64) -> Self {
        self.varint(field << 3).varint(number)
    }

    pub fn with_bytes(self, field: u64, bytes: impl AsRef<[u8]>) -> Self {
        let mut message = self.varint(field << 3 | 2).varint(bytes.as_ref().len() as u64);
        message.0.extend(bytes.as_ref());
        message
    }

    /// Returns a field as a number, or as bytes. One that is missing is 0 and empty.
    pub fn field(&self, wanted: u64) -> (u64, Message) {
        let mut rest = self.0.as_slice();
        while let (Some(key), Some(number)) = (take_varint(&mut rest), take_varint(&mut rest)) {
            let length = if key & 7 == 2 { number as usize } else { 0 };
            let bytes = rest.split_off(..length).unwrap_or_default();
            if key >> 3 == wanted {
                return (number, Message(bytes.to_vec()));
            }
        }
        (0, Message::default())
    }
}

fn take_varint(bytes: &mut &[u8]) -> Option<u64> {
    let last = bytes.iter().position(|byte| *byte < 0x80)?;
    Some(bytes.split_off(..=last)?.iter().rfold(0, |number, byte| number << 7 | u64::from(byte & 0x7f)))
}

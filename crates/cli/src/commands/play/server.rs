//! The HTTP server. It has one address: GET returns the page, and POST takes a [`PageRequest`]. It opens no file.

use super::guard::{Guard, secret};
use crate::shared::output::Failure;
use oxhttp::model::{Body, Method, Request, Response, StatusCode, header};
use splitbrain_report::page::{self, PageRequest};
use splitbrain_scenario::json_of;
use std::io::{self, Read};
use std::net::{Ipv4Addr, TcpListener};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::Duration;

const BODY_BYTES_MAX: u64 = 4096;
const CONNECTIONS_MAX: usize = 64;
/// The time for which a connection may be silent. It does not limit a run.
const TIMEOUT: Duration = Duration::from_secs(60);

pub(super) struct Server {
    pub url: String,
    pub jobs: Receiver<Job>,
}

pub(super) struct Job {
    pub request: PageRequest,
    pub reply: Sender<Result<Vec<u8>, String>>,
}

struct Handler {
    guard: Guard,
    nonce: String,
    jobs: Sender<Job>,
}

struct Answer {
    status: StatusCode,
    media_type: &'static str,
    body: Vec<u8>,
}

pub(super) fn start(port: Option<u16>) -> Result<Server, Failure> {
    let port = port.unwrap_or(0);
    let unusable =
        |error: io::Error| Failure::Bad(format!("cannot listen on 127.0.0.1:{port}: {error}; try another `--port`"));
    let secret = || secret().map_err(|error| Failure::Bad(format!("cannot draw a token: {error}")));

    // The library does not tell which port it has got.
    let address =
        TcpListener::bind((Ipv4Addr::LOCALHOST, port)).and_then(|free| free.local_addr()).map_err(unusable)?;
    let (sender, jobs) = channel();
    let handler = Handler { guard: Guard { port: address.port(), token: secret()? }, nonce: secret()?, jobs: sender };
    let url = handler.guard.url();

    let server = oxhttp::Server::new(move |request| handler.respond(request)).bind(address);
    server.with_global_timeout(TIMEOUT).with_max_concurrent_connections(CONNECTIONS_MAX).spawn().map_err(unusable)?;
    Ok(Server { url, jobs })
}

impl Handler {
    fn respond(&self, request: &mut Request<Body>) -> Response<Body> {
        let (Ok(answer) | Err(answer)) = self.answer(request);

        // The library would otherwise read all of a refused body, and then wait for another request.
        if ![StatusCode::OK, StatusCode::BAD_REQUEST].contains(&answer.status) {
            *request.body_mut() = Body::default();
            request.headers_mut().insert(header::CONNECTION, header::HeaderValue::from_static("close"));
        }

        let policy = format!(
            "default-src 'none'; script-src 'nonce-{}'; style-src 'unsafe-inline'; connect-src 'self'; \
             base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            self.nonce
        );
        Response::builder()
            .status(answer.status)
            .header(header::CONTENT_TYPE, answer.media_type)
            .header(header::CONTENT_SECURITY_POLICY, policy)
            .header(header::X_CONTENT_TYPE_OPTIONS, "nosniff")
            .header(header::REFERRER_POLICY, "same-origin")
            .header(header::CACHE_CONTROL, "no-store")
            .body(answer.body.into())
            .expect("the headers are valid")
    }

    fn answer(&self, request: &mut Request<Body>) -> Result<Answer, Answer> {
        self.guard.admit(request).map_err(|why| refusal(StatusCode::FORBIDDEN, why))?;
        if request.uri().path() != "/" {
            return Err(refusal(StatusCode::NOT_FOUND, "this server has only the path /"));
        }

        let (media_type, body) = match *request.method() {
            Method::GET => ("text/html; charset=utf-8", page::for_play(&self.nonce).into_bytes()),
            Method::POST => ("application/octet-stream", self.carry_out(read(request.body_mut())?)?),
            _ => return Err(refusal(StatusCode::METHOD_NOT_ALLOWED, "expected GET or POST")),
        };
        Ok(Answer { status: StatusCode::OK, media_type, body })
    }

    fn carry_out(&self, request: PageRequest) -> Result<Vec<u8>, Answer> {
        let (reply, result) = channel();
        let result = self.jobs.send(Job { request, reply }).ok().and_then(|()| result.recv().ok());

        let result = result.ok_or_else(|| refusal(StatusCode::INTERNAL_SERVER_ERROR, "splitbrain itself failed"))?;
        result.map_err(|why| refusal(StatusCode::BAD_REQUEST, &why))
    }
}

fn read(body: &mut Body) -> Result<PageRequest, Answer> {
    let bad = |why: String| refusal(StatusCode::BAD_REQUEST, &why);
    let mut bytes = Vec::new();
    body.take(BODY_BYTES_MAX + 1).read_to_end(&mut bytes).map_err(|error| bad(error.to_string()))?;

    if bytes.len() as u64 > BODY_BYTES_MAX {
        let why = format!("the request is too long: expected at most {BODY_BYTES_MAX} bytes");
        return Err(refusal(StatusCode::PAYLOAD_TOO_LARGE, &why));
    }
    json_of(&String::from_utf8_lossy(&bytes)).map_err(bad)
}

fn refusal(status: StatusCode, why: &str) -> Answer {
    Answer { status, media_type: "text/plain; charset=utf-8", body: why.into() }
}

//! Decides who may talk to the server. Other users of the machine and other web pages can reach its port too.

use oxhttp::model::header::{HOST, ORIGIN};
use oxhttp::model::{Body, Method, Request};

pub(super) struct Guard {
    pub port: u16,
    pub token: String,
}

impl Guard {
    pub fn url(&self) -> String {
        format!("http://127.0.0.1:{}/?token={}", self.port, self.token)
    }

    /// Returns the reason if the request must be refused.
    pub fn admit(&self, request: &Request<Body>) -> Result<(), &'static str> {
        let header = |name| request.headers().get(name).map(|value| value.to_str().unwrap_or_default());

        // A page can point a name of its own at 127.0.0.1, and is then its own origin.
        let host = header(HOST).filter(|host| self.is_own(host));
        let host = host.ok_or("`Host` is not the address that splitbrain has printed")?;

        // Browsers name the origin of every POST.
        match header(ORIGIN) {
            Some(origin) if origin.strip_prefix("http://") == Some(host) => {}
            None if request.method() == Method::GET => {}
            _ => return Err("`Origin` is not the page of this server"),
        }

        let token = request.uri().query().and_then(|query| query.strip_prefix("token=")).unwrap_or_default();
        if !are_equal(token, &self.token) {
            return Err("the token is missing or wrong: open the whole address that splitbrain has printed");
        }
        Ok(())
    }

    fn is_own(&self, host: &str) -> bool {
        let (name, port) = host.split_once(':').unwrap_or((host, "80"));
        ["127.0.0.1", "localhost"].contains(&name) && port == self.port.to_string()
    }
}

/// Takes the same time wherever the first difference is.
fn are_equal(one: &str, other: &str) -> bool {
    let difference = one.bytes().zip(other.bytes()).fold(0, |bits, (a, b)| std::hint::black_box(bits | (a ^ b)));
    one.len() == other.len() && difference == 0
}

/// Returns 128 random bits from the operating system.
pub(super) fn secret() -> Result<String, getrandom::Error> {
    Ok(format!("{:016x}{:016x}", getrandom::u64()?, getrandom::u64()?))
}

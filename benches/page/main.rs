//! Measures the pages of `play` and `view`. It needs Chromium and GNU time.

#[cfg(unix)]
#[expect(dead_code, reason = "the tests use the rest")]
#[path = "../../tests/cli"]
mod helpers {
    pub mod chromium;
    pub mod served;
}

#[cfg(unix)]
mod measure;

fn main() {
    #[cfg(unix)]
    measure::all();
}

//! Runs the commands and stored files of all releases with the current program.

mod complete;
mod drivers;
mod internal_error;
mod json;
mod links;
mod release;
mod transcript;

use release::Release;

/// Gives each release its own test, so that they run in parallel.
macro_rules! releases {
    ($($test:ident: $name:literal,)*) => {
        const RELEASES: &[Release] = &[$(Release { name: $name }),*];

        $(
            #[test]
            fn $test() {
                transcript::check(&[Release { name: $name }], false);
            }
        )*
    };
}

releases! {
    transcripts_of_b049b61_hold: "b049b61",
    transcripts_of_1638fea_hold: "1638fea",
    transcripts_of_47a0bbad_hold: "47a0bbad",
    transcripts_of_cb24a9e2_hold: "cb24a9e2",
    transcripts_of_39550568_hold: "39550568",
    transcripts_of_9de6826a_hold: "9de6826a",
    transcripts_of_077ffa20_hold: "077ffa20",
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[ignore = "needs Python and namespaces"]
fn transcripts_with_servers_hold() {
    transcript::check(RELEASES, true);
}

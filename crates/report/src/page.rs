//! Writes a recorded run, two runs side by side, or a history as a web page, which needs no server and no network.
//!
//! The page contains the runs packed and compressed, and draws everything itself: see the files in `page/`.
//! It inserts all names and texts of a run as text, never as HTML.
//!
//! A row describes one event: its kind, time, step, node and text, and then the values that the diagram needs, such
//! as the receiver of a message. The texts are those of `splitbrain trace`.

use base64::engine::GeneralPurpose;
use base64::prelude::BASE64_STANDARD;
use base64::write::EncoderStringWriter;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};
use splitbrain_engine::observe::trace::{Line, Recording};
use splitbrain_engine::transcript::packed::{self, Packer};
use std::io;

pub mod link;
mod session;
mod shown;

pub use session::{PageRequest, Session};
pub use shown::{explained, explanation, heading, of_history, of_run};

const PAGE: &str = include_str!("page/page.html");
const STYLES: [&str; 3] =
    [include_str!("page/style.css"), include_str!("page/stage.css"), include_str!("page/failure.css")];
const SCRIPTS: [&str; 19] = [
    include_str!("page/run.js"),
    include_str!("page/typed/rows.js"),
    include_str!("page/typed/packed.js"),
    include_str!("page/diagram.js"),
    include_str!("page/draw.js"),
    include_str!("page/panels.js"),
    include_str!("page/latency.js"),
    include_str!("page/typed/shapes.js"),
    include_str!("page/typed/scene.js"),
    include_str!("page/typed/flights.js"),
    include_str!("page/typed/dial.js"),
    include_str!("page/typed/traffic.js"),
    include_str!("page/typed/cluster.js"),
    include_str!("page/typed/table.js"),
    include_str!("page/typed/ring.js"),
    include_str!("page/typed/player.js"),
    include_str!("page/typed/sequence.js"),
    include_str!("page/typed/failure.js"),
    include_str!("page/main.js"),
];
const SCRIPT_OF_FILE: &str = include_str!("page/typed/file.js");
const SCRIPTS_OF_PLAY: [&str; 2] = [include_str!("page/typed/menu.js"), include_str!("page/typed/play.js")];
const SCRIPT_OF_SERVER: &str = include_str!("page/typed/served.js");
const SCRIPTS_OF_SITE: [&str; 13] = [
    include_str!("page/typed/link.js"),
    include_str!("page/typed/door.js"),
    include_str!("page/typed/moves.js"),
    include_str!("page/typed/simulator.js"),
    include_str!("page/typed/lesson.js"),
    include_str!("page/typed/written.js"),
    include_str!("page/typed/drafts.js"),
    include_str!("page/typed/draft-list.js"),
    include_str!("page/typed/editor.js"),
    include_str!("page/typed/charts.js"),
    include_str!("page/typed/places.js"),
    include_str!("page/typed/address.js"),
    include_str!("page/typed/site.js"),
];

/// Higher levels take much longer, and save little.
const LEVEL: u32 = 3;

/// Returns a page with what [`of_run`] or [`of_history`] describes. The page can compare two runs. `divergence` is the
/// number of the first line at which they differ, from 0.
///
/// # Errors
/// If the runs cannot be compressed, which does not happen in memory.
pub fn html(shown: &[Value], divergence: Option<usize>) -> io::Result<String> {
    let runs = shown.iter().map(|run| {
        let mut gzip = compressor();
        packed::write_json(run, &mut gzip)?;
        Ok(gzip.finish()?.into_inner())
    });
    Ok(with_runs(&runs.collect::<io::Result<Vec<_>>>()?, divergence))
}

/// Prepares a run for [`with_runs`]. Unlike [`of_run`], this includes its picture, and needs little memory.
pub struct RunWriter {
    packer: Packer,
    gzip: Compressor,
}

impl Default for RunWriter {
    fn default() -> Self {
        RunWriter { packer: Packer::default(), gzip: compressor() }
    }
}

impl RunWriter {
    /// Adds lines that the recording does not keep.
    pub fn add_lines(&mut self, lines: &[Line]) {
        self.packer.add_lines(lines, &mut self.gzip).expect("writing to memory does not fail");
    }

    /// `header` is the result of [`explained`], with the description of the run under `run`.
    pub fn finish(mut self, header: &Value, recording: &Recording) -> io::Result<String> {
        self.packer.finish(header, recording, &mut self.gzip)?;
        Ok(self.gzip.finish()?.into_inner())
    }
}

type Compressor = GzEncoder<EncoderStringWriter<'static, GeneralPurpose, String>>;

fn compressor() -> Compressor {
    GzEncoder::new(EncoderStringWriter::new(&BASE64_STANDARD), Compression::new(LEVEL))
}

/// Returns a page like [`html`], with runs from a [`RunWriter`].
pub fn with_runs(runs: &[String], divergence: Option<usize>) -> String {
    // Base64 cannot contain a placeholder, so the data comes last.
    with_script(SCRIPT_OF_FILE).replacen("<!-- run -->", &format!("{} {}", json!(divergence), runs.join(" ")), 1)
}

/// Returns the page of `play`, which asks its server for runs. The browser runs only scripts with this `nonce`.
pub fn for_play(nonce: &str) -> String {
    playground(SCRIPT_OF_SERVER).replacen("<script>", &format!("<script nonce=\"{nonce}\">"), 1)
}

/// Returns the same page for the static site, where a worker computes the runs.
pub fn for_site() -> String {
    let page = playground(&SCRIPTS_OF_SITE.concat()).replacen("<!-- site -->", include_str!("page/site.html"), 1);
    let page = page.replacen("<title>splitbrain</title>\n", include_str!("page/site-head.html"), 1);
    page.replacen("</style>", concat!(include_str!("page/site.css"), "</style>"), 1)
}

fn playground(back_end: &str) -> String {
    with_script(&(SCRIPTS_OF_PLAY.concat() + back_end)).replacen("<!-- play -->", include_str!("page/play.html"), 1)
}

fn with_script(last: &str) -> String {
    PAGE.replacen("/* style */", &STYLES.concat(), 1).replacen("/* script */", &(SCRIPTS.concat() + last), 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::{Nanos, NodeId};
    use splitbrain_engine::observe::trace::TraceEvent;

    #[test]
    fn nothing_in_a_run_can_leave_its_place_in_the_page() {
        let mut recording = Recording::default();
        let hostile = "</script><script>alert(1)</script><!-- run -->/* script */";
        recording.add(Nanos(1), 1, NodeId::new(0), TraceEvent::Fact { fact: hostile.to_owned(), leads: None });
        let page = html(&[of_run(&json!({ "scenario": hostile }), &recording, &[])], None).unwrap();
        assert!(!page.contains("alert(1)") && !page.contains("<!-- run -->") && !page.contains("/* style */"));
        assert_eq!(page.matches("</script>").count(), 2);
    }
}

//! A web page with many charts. It needs only their files, in the same folder.

use crate::files::markup::escaped;
use crate::text::experiment::{Results, of_law};
use splitbrain_experiment::{Expectation, Experiment};

const HEAD: &str = r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>splitbrain: gallery</title>
<style>
:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
body { max-width: 960px; margin: auto; padding: 1em; }
section { margin-top: 4em; }
img { width: 100%; }
pre { overflow: auto; padding: 1em; background: #8882; }
.refuted { color: light-dark(#c8001e, #ff6e6e); }
</style>
<h1>Gallery</h1>
"#;

/// The charts of a page.
#[derive(Debug, Default)]
pub struct Gallery {
    contents: String,
    sections: String,
}

impl Gallery {
    /// Adds a chart whose files are called `stem`, with the command that draws it.
    pub fn add(&mut self, experiment: &Experiment, stem: &str, command: &str, results: &Results) {
        let [question, command] = [&experiment.file.question, command].map(escaped);
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
        let in_url = |byte| if is_plain(byte) { char::from(byte).to_string() } else { format!("%{byte:02X}") };
        let name: String = stem.bytes().map(in_url).collect();
        self.contents += &format!("<li><a href=\"#{name}\">{question}</a></li>\n");
        self.sections += &format!("<section id=\"{name}\">\n<h2>{question}</h2>\n");
        self.sections += &format!("<img src=\"{name}.svg\" alt=\"{question}\">\n<ul>\n");
        let refuted = results.findings.iter().filter(|finding| finding.expectation == Expectation::Refuted);
        let refuted: Vec<String> = refuted.map(of_law).collect();
        let notes = results.caveats.iter().map(|caveat| ("note", caveat.clone()));
        for (heading, text) in results.details(experiment).into_iter().chain(notes) {
            let class = if refuted.contains(&text) { " class=\"refuted\"" } else { "" };
            self.sections += &format!("<li{class}><b>{heading}:</b> {}</li>\n", escaped(&text));
        }
        self.sections += &format!("</ul>\n<pre>{command}</pre>\n");
        self.sections += &format!("<a href=\"{name}.png\">PNG</a> · <a href=\"{name}.csv\">CSV</a>\n</section>\n");
    }

    /// Returns the page.
    pub fn html(&self) -> String {
        format!("{HEAD}<ol>\n{}</ol>\n{}</html>\n", self.contents, self.sections)
    }
}

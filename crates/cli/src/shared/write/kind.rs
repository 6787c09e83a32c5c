//! The kinds of output, and how to recognise a file that splitbrain has written as one of them.

use regex_lite::Regex;
use splitbrain_core::text::escape;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// What a command writes to a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A file that replaces nothing, such as the start of the user's own work, or a new recorded failure.
    New,
    /// A file with this text that the user may edit. Only an unedited one is replaced.
    Template(String),
    /// The next state of a file that the command has read and understood, such as a recorded failure.
    Update,
    /// A file in this format.
    File(Format),
    /// A folder that may also hold other files. Each file in it needs a claim of its own.
    Folder,
    /// A folder that must not exist yet, or must be empty.
    NewFolder,
    /// A folder whose whole content is ours. The file with this name and format shows that.
    OwnFolder(&'static str, Format),
}

impl Kind {
    /// Returns the kind of a file for the user that has this data.
    pub fn template(text: &str) -> Kind {
        Kind::Template(escape::data(text).into_owned())
    }

    pub(super) fn is_folder(&self) -> bool {
        matches!(self, Kind::Folder | Kind::NewFolder | Kind::OwnFolder(..))
    }

    pub(super) fn name(&self) -> &'static str {
        match self {
            Kind::New | Kind::Template(_) | Kind::Update => "a text file",
            Kind::File(format) => format.traits().name,
            Kind::Folder | Kind::NewFolder | Kind::OwnFolder(..) => "a folder",
        }
    }

    /// Returns the extension of a path if it makes other programs expect a format that this kind does not have.
    pub(super) fn wrong_extension(&self, path: &Path) -> Option<&'static str> {
        const PROMISING: [&str; 14] =
            ["png", "svg", "jpg", "jpeg", "gif", "webp", "pdf", "html", "htm", "pcap", "pcapng", "gz", "tgz", "zip"];
        let name = path.file_name()?.to_string_lossy();
        let (_, extension) = name.rsplit_once('.')?;
        let promised = PROMISING.into_iter().find(|known| extension.eq_ignore_ascii_case(known))?;
        let is_kept = matches!(self, Kind::File(format) if format.traits().extensions.contains(&promised));
        if is_kept { None } else { Some(promised) }
    }
}

/// The content of an output file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    Page,
    Gallery,
    Profile,
    Svg,
    Png,
    Table,
    Checkpoint,
    Junit,
    Graph,
    ManPage,
    Shrunk,
    Schedule,
    MeasuredRun,
    Archive,
    Coverage,
    Results,
    JobScript,
    Inspection,
    Verdict,
    History,
    Requests,
    Log,
    Trace,
    Events,
    Draws,
    Jepsen,
    Mermaid,
    Perfetto,
    Shiviz,
    Pcap,
}

struct Traits {
    name: &'static str,
    /// The extensions that promise this format.
    extensions: &'static [&'static str],
    /// A regular expression that matches the start of our files, and not that of other programs' files in the same
    /// format. Each character stands for one byte.
    signature: &'static str,
}

/// Matches the stamp that [`crate::shared::provenance`] gives the scenarios of these commands. Up to
/// 077ffa20, it was a part of `source`.
macro_rules! stamp_of {
    ($commands:literal) => {
        concat!(
            r#"\n  ("written_by": \{.* "command": "|"source": ".*written by version \d.* with `)('[^']*'|\S+) ("#,
            $commands,
            r")\b"
        )
    };
}

/// The number of bytes in which a signature must be found.
const HEAD_BYTES: u64 = 1 << 18;

impl Format {
    fn traits(self) -> Traits {
        let file = |name, extensions, signature| Traits { name, extensions, signature };
        let page = |name, signature| file(name, &["html", "htm"], signature);
        let text = |name, signature| file(name, &[], signature);
        match self {
            Format::Page => page(
                "the web page of a run or a history",
                r"^<!doctype html>\n(.*\n){1,9}<title>splitbrain</title>\n<style>",
            ),
            Format::Gallery => {
                page("a web page of charts", r"^<!doctype html>\n(.*\n){1,9}<title>splitbrain: gallery<")
            }
            Format::Profile => page("the web page of a profile", r"\n\.unsafe, .*\n</style>\n<title>Profile of "),
            Format::Svg => file("a chart in SVG", &["svg"], r#"^<svg width="960" .* role="img">\n<title>"#),
            Format::Png => file("a chart in PNG", &["png"], r"(?s)^\x89PNG.{33}iTXtTitle\x00.*iTXtDescription\x00"),
            Format::Table => text("the numbers of a chart", TABLES),
            Format::Checkpoint => text("the samples of an interrupted chart", r#"^\["[0-9a-f]{0,32}("|$)"#),
            Format::Junit => text("a JUnit report", r#"^<\?xml .*\n<testsuite name="splitbrain" "#),
            Format::Graph => text("a graph for Graphviz", r"^digraph anomalies \{\n  node \[shape=box\];\n"),
            Format::ManPage => text("a man page", r#"^(\..*\n)*\.TH splitbrain\S* 1 +"splitbrain "#),
            Format::Shrunk => text("a shrunk failure", stamp_of!("hunt|shrink|sweep|explore|replay")),
            Format::Schedule => text("the schedule of a run", stamp_of!("run|trace|replay")),
            Format::MeasuredRun => text("the scenario of a measured run", MEASURED_RUNS),
            Format::Archive => {
                file("a packed failure", &["gz", "tgz"], r#"(?s)^failure\.json\x00.{499}\{\n  "engine": "splitbrain "#)
            }
            Format::Coverage => text("the coverage of hunts", r"splitbrain-coverage"),
            Format::Results => text("the results of a shard", r#"^(\xEF\xBB\xBF)?\{"format":"splitbrain-results""#),
            Format::JobScript => text("the files of Slurm jobs", r"(?s)^#!/bin/bash\n.*\nexec .* --results\b"),
            Format::Inspection => text("an inspection", r"^stopped    after step "),
            Format::Verdict => text("the verdict of a run", r#"\n  "ending": .*\n( .*\n)*?  "engine": "splitbrain "#),
            Format::History => text("the history of a run", r#"^\{.*"request":"\w+#\d+".*"time_ns":"#),
            Format::Requests => text("the requests of a run", r"^arrival_ns,end_ns,outcome,"),
            Format::Log => text("the log of a node", r"^\d+\.\d{9} "),
            Format::Trace => text("a trace", r"^ +time +step  node\n|\n--verbose shows all lines of these steps\n$"),
            Format::Events => text("a trace in JSON", r#"^\{"time_ns":\d+,"step":\d+,"node":"#),
            Format::Draws => text("a list of random draws", r#"^\d+\.\d{9}  \{""#),
            Format::Jepsen => text("a history in EDN", r"^\{:index 0, .*, :simulator :splitbrain\}\n"),
            Format::Mermaid => text("a diagram for Mermaid", r"^sequenceDiagram\n    participant n1\n"),
            Format::Perfetto => text("a trace for Perfetto", r#"^\{"displayTimeUnit":"ms",.{1,30}"name":"n1"\}"#),
            Format::Shiviz => text("a trace for ShiViz", r#"^.*\nn\d+ \{"n\d+":1\}\n"#),
            // The packets are raw IP, and the first one is from 1970.
            Format::Pcap => file("packets", &["pcap"], r"(?s)^\xD4\xC3\xB2\xA1.{16}e\x00\x00\x00(...\x00|$)"),
        }
    }

    /// Returns whether splitbrain has written a regular file in this format. An empty file, as from `mktemp`, has
    /// nothing to lose.
    pub(super) fn is_format_of(self, path: &Path) -> io::Result<bool> {
        let file = File::open(path)?;
        if file.metadata()?.len() == 0 {
            return Ok(true);
        }

        let mut head = Vec::new();
        if self == Format::Archive {
            // What is not in gzip has no signature.
            let _ = flate2::read::GzDecoder::new(file).take(HEAD_BYTES).read_to_end(&mut head);
        } else {
            file.take(HEAD_BYTES).read_to_end(&mut head)?;
        }

        // Git may have changed the line ends of a committed output.
        let mut text = String::from_iter(head.into_iter().map(char::from));
        if !matches!(self, Format::Png | Format::Pcap) {
            text = text.replace("\r\n", "\n");
        }
        let signature = Regex::new(self.traits().signature).expect("the signatures are valid");
        Ok(signature.is_match(&text))
    }
}

const TABLES: &str = concat!(
    r"^(kind,name,x,y,samples,value,low,high\b|name,value,share\n|kind,from_ns,to_ns,done,|name,x,y,seed,file\n",
    r"|layout,figure,part,value,low,high\n|scenario,fault,level,metric,samples,)"
);

const MEASURED_RUNS: &str = concat!(stamp_of!("chart|claims|nines"), r#"|^\{\n  "about": "An incident that leads to "#);

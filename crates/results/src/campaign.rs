//! The first line of a file: what its results are the results of.

use crate::Shard;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Digest;
use splitbrain_scenario::SeedRange;
use std::hash::Hasher;

/// The beginning of every file.
pub(crate) const MARK: &str = r#"{"format":"splitbrain-results""#;
/// The version of the format.
const VERSION: u64 = 1;

/// An option of `hunt` up to 077ffa20, which stored commands may have.
const DELETED_OPTION: &str = "--guide";

/// Everything that the results depend on, and everything that a report on them needs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Campaign {
    /// The name and the version of splitbrain.
    pub engine: String,
    /// A hash of its executable. Two builds may have the same version and different nodes.
    pub build: String,
    /// The names of the scenarios or experiments.
    pub names: Vec<String>,
    /// The seeds of each part.
    pub parts: Vec<SeedRange>,
    /// The options that change the results.
    pub options: Vec<String>,
    /// A hash of the scenarios or experiments, whatever their spelling is.
    pub content: String,
    /// The name and the hash of each program that the nodes run.
    pub programs: Vec<String>,
    /// The command as it runs on one machine, without the name of the program.
    pub command: Vec<String>,
    /// The files that the command has read.
    pub inputs: Vec<Input>,
}

/// A scenario or an experiment, as it was when the campaign began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Input {
    /// The name by which the command finds it.
    pub name: String,
    /// Its path in reports.
    pub origin: String,
    /// Its text.
    pub text: String,
}

#[derive(Serialize, Deserialize)]
struct Header<C> {
    format: String,
    version: u64,
    shard: String,
    campaign: C,
}

impl Campaign {
    /// Returns the name of the command: `sweep`, `hunt` or `chart`.
    pub fn verb(&self) -> &str {
        self.command.first().map_or("", String::as_str)
    }

    /// Returns the campaign as today's command describes it. Its results need the fingerprint of the stored one.
    #[must_use]
    pub fn without_deleted_options(&self) -> Campaign {
        let mut campaign = self.clone();
        campaign.options.retain(|option| option != DELETED_OPTION);
        campaign
    }

    /// Returns what must be equal for results to belong together, with the most telling difference first.
    fn traits(&self) -> [(&'static str, String); 8] {
        let mut seeds: Vec<String> = self.parts.iter().map(ToString::to_string).collect();
        seeds.dedup();
        [
            ("another version", self.engine.clone()),
            ("another command", self.verb().to_owned()),
            ("another scenario", self.names.join(" ")),
            ("other options", self.options.join(" ")),
            ("other seeds", seeds.join(" ")),
            ("another scenario of the same name", format!("hash {}", self.content)),
            ("another build of a program that the nodes run", self.programs.join(" ")),
            ("another build of this version", format!("hash {}", self.build)),
        ]
    }

    /// Says how this campaign differs from the expected one, if it does.
    pub fn difference(&self, expected: &Campaign) -> Option<String> {
        let shown = |text: &str| match text.char_indices().nth(200) {
            _ if text.is_empty() => "none".to_owned(),
            Some((end, _)) => format!("`{} …`", &text[..end]),
            None => format!("`{text}`"),
        };
        let mut pairs = self.traits().into_iter().zip(expected.traits());
        let ((what, found), (_, expected)) = pairs.find(|(found, expected)| found != expected)?;
        Some(format!("{what}: found {}, expected {}", shown(&found), shown(&expected)))
    }

    /// Returns a number that differs between campaigns whose results do not belong together.
    pub fn fingerprint(&self) -> u64 {
        let mut digest = Digest::default();
        self.traits().iter().for_each(|(_, text)| digest.write(text.as_bytes()));
        digest.finish()
    }

    /// Returns the first line of a shard's file. A file with only this line reserves a folder for the campaign.
    pub fn header(&self, shard: Shard) -> String {
        let header = Header {
            format: "splitbrain-results".to_owned(),
            version: VERSION,
            shard: shard.to_string(),
            campaign: self,
        };
        serde_json::to_string(&header).expect("texts and numbers are valid JSON") + "\n"
    }

    /// Reads the first line of a file. Returns `None` if it is not complete.
    pub(crate) fn of_header(line: &[u8]) -> Result<Option<(Shard, Campaign)>, String> {
        let Ok(header) = serde_json::from_slice::<serde_json::Value>(line) else { return Ok(None) };
        if header["version"] != VERSION {
            return Err(format!("found version {} of the format, expected {VERSION}", header["version"]));
        }
        let mut header: Header<Campaign> = serde_json::from_value(header).map_err(|error| error.to_string())?;
        header.campaign.command.retain(|word| word != DELETED_OPTION);
        Ok(Some((header.shard.parse()?, header.campaign)))
    }
}

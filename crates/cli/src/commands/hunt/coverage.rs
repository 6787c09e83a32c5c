//! The file in which the hunts of a scenario note what they have covered.

use crate::shared::files::on_disk;
use crate::shared::open::Opened;
use crate::shared::output::{Failure, plain, say};
use crate::shared::write::{Format, Kind, claim, write_files};
use crate::shared::{executables, read};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Digest;
use splitbrain_report::text::table::count;
use splitbrain_scenario::{SeedRange, json_of};
use splitbrain_search::hunt::{Covered, Hunt, LatestHunt};
use std::path::{Path, PathBuf};

const FORMAT: &str = "splitbrain-coverage";
const VERSION: u32 = 1;

/// Says what a file is about. It is read first, because the rest of another version may differ.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Header {
    format: String,
    version: u32,
    /// A fault that one cluster has survived says little about another.
    about: String,
}

#[derive(Serialize, Deserialize)]
struct Body<T> {
    covered: T,
}

#[derive(Serialize)]
struct Whole<'a> {
    #[serde(flatten)]
    header: &'a Header,
    #[serde(flatten)]
    body: Body<&'a Covered>,
}

pub struct CoverageFile {
    path: PathBuf,
    header: Header,
    pub earlier: Covered,
    /// Whether a file is in the way that this hunt cannot use.
    is_unusable: bool,
    /// Whether the latest hunt has had the same programs.
    is_same_build: bool,
}

impl CoverageFile {
    pub fn read(folder: &Path, opened: &Opened) -> Result<Self, Failure> {
        if on_disk(folder) && !folder.is_dir() {
            return Err(Failure::Bad(format!("--coverage: {} is a file, expected a folder", folder.display())));
        }
        let (id, file) = (&opened.scenario.id, &opened.scenario.file);
        let path = folder.join(format!("{}.coverage", id.replace('/', "-")));
        let about = format!("{id}: {} on {}", opened.entry.name, count(file.nodes.into(), "node"));
        let header = Header { format: FORMAT.to_owned(), version: VERSION, about };

        let content = if on_disk(&path) { content(&path, &header) } else { Ok(Covered::default()) };
        if let Err(why) = &content {
            // Only a file of ours may be moved aside.
            claim(&path, Format::Coverage)?;
            say(&format!("warning: {}: {why}; the coverage starts afresh, and known failures stay", path.display()));
        }
        let build = format!("{:032x}", Digest::of(&executables::hashes(&opened.ready)));
        let (is_unusable, earlier) = (content.is_err(), content.unwrap_or_default());
        let is_same_build = earlier.build == build;
        Ok(CoverageFile { path, header, earlier: earlier.for_build(build), is_unusable, is_same_build })
    }

    /// Stores what a hunt of these seeds has added.
    pub fn add(&self, hunt: &mut Hunt, seeds: SeedRange) -> Result<(), Failure> {
        let Some(covered) = &mut hunt.covered else { return Ok(()) };

        // The same results can be merged twice.
        let own = Some(LatestHunt { seeds, count: hunt.count });
        if self.earlier.latest == own && self.is_same_build {
            covered.clone_from(&self.earlier);
            return Ok(());
        }
        covered.latest = own;

        if self.is_unusable {
            let numbered = (1..).map(|number| self.path.with_extension(format!("coverage.{number}")));
            let aside = numbered.into_iter().find(|path| !on_disk(path)).expect("the numbers do not end");
            let cannot = |error| Failure::Bad(format!("{} cannot be moved: {}", self.path.display(), plain(&error)));
            std::fs::rename(&self.path, &aside).map_err(cannot)?;
            say(&format!("note: the former {} is now {}", self.path.display(), aside.display()));
        }

        let text = serde_json::to_string(&Whole { header: &self.header, body: Body { covered } });
        let text = text.map_err(|error| Failure::Internal(error.to_string()))?;
        write_files(&[claim(&self.path, Kind::Update)?.data(&format!("{text}\n"))])
    }
}

fn content(path: &Path, expected: &Header) -> Result<Covered, String> {
    let text = read::text(path)?;
    let damaged = |error| format!("it is damaged: {error}");
    let Header { format, version, about } = json_of(&text).map_err(damaged)?;

    if format != FORMAT || version != VERSION {
        return Err(format!("found version {version} of `{format}`, expected version {VERSION} of `{FORMAT}`"));
    }
    if about != expected.about {
        return Err(format!("found the coverage of `{about}`, expected that of `{}`", expected.about));
    }
    json_of(&text).map(|Body { covered }| covered).map_err(damaged)
}

//! Saves the samples of finished points, so that an interrupted experiment can continue.
//!
//! The file has one line per point. A line contains a fingerprint of everything that the samples depend on (the
//! program, the scenario, the seeds and the metric), the samples, and a checksum of both. It is ignored if it is
//! damaged, has too few samples or belongs to another program. A version number would not be enough, because two builds
//! may share it.

use crate::load::{Experiment, Point};
use crate::measure::Reading;
use serde_json::json;
use splitbrain_core::node::Digest;
use splitbrain_core::spec::measure::Sample;
use splitbrain_core::text::reading::plain;
use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::hash::Hasher;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// The identity of a program: a digest of its executable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Identity(u128);

impl Identity {
    /// Returns the identity of the running program; `None` if its file cannot be read.
    pub fn of_this_program() -> Option<Self> {
        static FOUND: OnceLock<Option<Identity>> = OnceLock::new();
        *FOUND.get_or_init(|| {
            // On Linux, this path leads to the running program even if its file was replaced.
            let running = File::open("/proc/self/exe").or_else(|_| File::open(std::env::current_exe()?));
            Self::of(running.ok()?).ok()
        })
    }

    /// Computes the identity of a program with this content.
    ///
    /// # Errors
    /// Returns an error if the content cannot be read.
    pub fn of(mut program: impl Read) -> io::Result<Self> {
        let mut digest = Digest::default();
        let mut part = vec![0; 1 << 16];
        loop {
            match program.read(&mut part)? {
                0 => return Ok(Identity(digest.value())),
                count => digest.write(&part[..count]),
            }
        }
    }
}

impl std::fmt::Display for Identity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

/// The samples of finished points. They are kept in a file until the experiment is complete.
#[derive(Debug)]
pub struct Checkpoint {
    path: PathBuf,
    program: Option<Identity>,
    file: Option<File>,
    found: BTreeMap<String, Vec<Reading>>,
}

impl Checkpoint {
    /// Reads the samples in a file, if the file exists. Without the identity of the program, no samples are found or
    /// saved.
    ///
    /// # Errors
    /// Returns an error if the path is not a regular file, or if the file cannot be read.
    pub fn in_file(path: &Path, program: Option<Identity>) -> Result<Self, String> {
        let bytes = regular(path).and_then(|exists| if exists { std::fs::read(path) } else { Ok(Vec::new()) });
        let bytes = bytes.map_err(|error| format!("{} cannot be read: {}", path.display(), plain(&error)))?;
        let text = String::from_utf8_lossy(&bytes);
        Ok(Checkpoint {
            path: path.to_owned(),
            program,
            file: None,
            found: text.lines().filter_map(undamaged).collect(),
        })
    }

    /// Creates a checkpoint that saves nothing.
    pub fn disabled() -> Self {
        Checkpoint { path: PathBuf::new(), program: None, file: None, found: BTreeMap::new() }
    }

    /// Returns the path of the file, if it contains samples and exists. Another process may have finished the same
    /// experiment and removed it.
    pub fn path(&self) -> Option<&Path> {
        let holds_some = self.file.is_some() || !self.found.is_empty();
        (self.program.is_some() && holds_some && self.path.exists()).then_some(self.path.as_path())
    }

    /// Returns the samples of a point, if the same program has already measured all of them.
    pub fn get(&self, experiment: &Experiment, point: &Point) -> Option<Vec<Sample>> {
        Some(self.readings(experiment, point)?.iter().map(Reading::sample).collect())
    }

    pub(crate) fn readings(&self, experiment: &Experiment, point: &Point) -> Option<Vec<Reading>> {
        let found = self.found.get(&fingerprint(self.program?, experiment, point))?;
        (found.len() as u128 == experiment.file.seeds.count()).then(|| found.clone())
    }

    /// Saves the samples of a point.
    ///
    /// # Errors
    /// Returns a message with the path and the reason if the file cannot be written.
    pub fn keep(&mut self, experiment: &Experiment, point: &Point, samples: &[Sample]) -> Result<(), String> {
        self.keep_readings(experiment, point, &Vec::from_iter(samples.iter().copied().map(Reading::Alone)))
    }

    pub(crate) fn keep_readings(
        &mut self,
        experiment: &Experiment,
        point: &Point,
        samples: &[Reading],
    ) -> Result<(), String> {
        let Some(program) = self.program else { return Ok(()) };
        let fingerprint = fingerprint(program, experiment, point);
        let line = format!("{}\n", json!((&fingerprint, samples, checksum(&fingerprint, samples))));
        self.add(&line).map_err(|error| format!("{} cannot be written: {}", self.path.display(), plain(&error)))?;
        self.found.insert(fingerprint, samples.to_vec());
        Ok(())
    }

    fn add(&mut self, line: &str) -> io::Result<()> {
        let file = match &mut self.file {
            Some(file) => file,
            none => none.insert(opened(&self.path)?),
        };
        // Each line is written in one call. If an interrupt cuts it off, the line is ignored later.
        let written = file.write_all(line.as_bytes());
        if written.is_err() && !std::fs::read(&self.path).is_ok_and(|bytes| bytes.contains(&b'\n')) {
            // The disk was full before one line was complete, so the file contains nothing useful.
            let _ = std::fs::remove_file(&self.path);
        }
        written
    }

    /// Removes the file after the experiment is complete and its results are written.
    pub fn done(self) {
        if self.program.is_some() {
            // If the file cannot be removed, this does no harm. Its samples are correct and may be read again.
            let _ = std::fs::remove_file(&self.path);
        }
    }
}

/// Parses a line of the file; `None` if it is damaged.
fn undamaged(line: &str) -> Option<(String, Vec<Reading>)> {
    let (fingerprint, samples, sum): (String, Vec<Reading>, String) = serde_json::from_str(line).ok()?;
    (sum == checksum(&fingerprint, &samples)).then_some((fingerprint, samples))
}

fn checksum(fingerprint: &str, samples: &[Reading]) -> String {
    format!("{:032x}", Digest::of(&(fingerprint, json!(samples).to_string())))
}

/// Returns whether the path is an existing regular file. Other files must not be read: a FIFO has no end.
fn regular(path: &Path) -> io::Result<bool> {
    match std::fs::symlink_metadata(path) {
        Ok(found) if found.is_file() => Ok(true),
        Ok(_) => Err(io::Error::new(io::ErrorKind::InvalidInput, "it is not a regular file")),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// Opens the file to append lines. If its last line was cut off, the next one starts on a new line.
fn opened(path: &Path) -> io::Result<File> {
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder)?;
    }
    regular(path)?;
    let mut file = OpenOptions::new().create(true).append(true).open(path)?;
    if std::fs::read(path)?.last().is_some_and(|last| *last != b'\n') {
        file.write_all(b"\n")?;
    }
    Ok(file)
}

/// Returns a fingerprint of everything that the samples of a point depend on.
fn fingerprint(program: Identity, experiment: &Experiment, point: &Point) -> String {
    let file = &experiment.file;
    let mut metric = serde_json::to_string(&file.metric).unwrap_or_default();
    if file.from.0 > 0 {
        metric += &file.from.to_string();
    }
    metric.extend(file.operation.clone());
    metric.extend(file.pools().map(|_| "pooled"));
    let draw = serde_json::to_string(&file.series[point.series].draw).unwrap_or_default();
    let all = (program, (&point.text, draw), file.seeds.first, file.seeds.last, metric);
    format!("{:032x}", Digest::of(&all))
}

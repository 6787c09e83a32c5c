//! The reports of `nines`.

pub(crate) mod amounts;
mod data;
mod text;

pub use amounts::downtime;
pub use data::{csv, json};
pub use text::text;

use crate::text::table::count;
use amounts::{chance, time};
use splitbrain_core::spec::story::some_of;
use splitbrain_nines::{Cluster, Method, Nines, Options, Row};
use splitbrain_results::shell::{permission, program, quoted_path};
use splitbrain_scenario::ScenarioFile;
use splitbrain_scenario::failures::{Part, PartKind};
use std::path::{Path, PathBuf};

/// A cluster with its results.
pub struct Layout {
    /// Its name in tables and charts.
    pub name: String,
    /// The folder for the scenarios of its incidents.
    pub folder: PathBuf,
    /// What was measured.
    pub cluster: Cluster,
    /// How.
    pub options: Options,
    /// The results.
    pub nines: Nines,
}

/// A row in the table of lost writes.
struct Loss<'l> {
    name: String,
    rate: f64,
    path: PathBuf,
    example: &'l ScenarioFile,
}

/// Turns a text into the name of a file that stays in its folder.
pub fn file_name(text: &str) -> String {
    const LETTERS_MAX: usize = 60;
    let words: Vec<&str> = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    if words.is_empty() { "layout".to_owned() } else { words.join("-").chars().take(LETTERS_MAX).collect() }
}

fn command(verb: &str, path: &Path) -> String {
    format!("{} {verb} {}{}", program(), quoted_path(&path.display().to_string()), permission())
}

impl Layout {
    /// Returns the scenarios that the reports name.
    pub fn examples(&self) -> Vec<(PathBuf, &ScenarioFile)> {
        let incidents = self.nines.rows.iter().map(|row| (self.path_of(row, ""), &row.example));
        incidents.chain(self.losses().into_iter().map(|loss| (loss.path, loss.example))).collect()
    }

    fn path_of(&self, row: &Row, prefix: &str) -> PathBuf {
        // The names of two zones can differ only in what a file name lacks.
        let stem = file_name(&row.name).to_lowercase();
        let earlier = self.nines.rows.iter().take_while(|other| !std::ptr::eq(*other, row));
        let suffix = "_".repeat(earlier.filter(|other| file_name(&other.name).to_lowercase() == stem).count());
        self.folder.join(format!("{prefix}{stem}{suffix}.json"))
    }

    /// Returns the causes of lost writes, with the most frequent first.
    fn losses(&self) -> Vec<Loss<'_>> {
        let mut losses = Vec::new();
        if let Some(copies) = self.nines.durability.as_ref().and_then(|durability| durability.copies.as_ref()) {
            let name = format!("all disks of a key ({})", count(copies.sets.round() as u64, "replica set"));
            let path = self.folder.join("loss-all-disks-of-a-key.json");
            losses.push(Loss { name, rate: copies.loss_rate, path, example: &copies.example });
        }
        for row in &self.nines.rows {
            if let Some(example) = &row.example_of_loss {
                losses.push(Loss {
                    name: row.name.clone(),
                    rate: row.loss_rate,
                    path: self.path_of(row, "loss-"),
                    example,
                });
            }
        }
        losses.sort_by(|one, other| other.rate.total_cmp(&one.rate));
        losses
    }

    pub(crate) fn load(&self) -> String {
        let workload = &self.cluster.scenario.file.workload;
        let rate = workload.rate.expect("a cluster has an open load");
        format!("open load of {rate} requests a second, deadline {}", workload.deadline)
    }

    /// Returns a phrase for each kind of part and each rate.
    pub(crate) fn rates(&self) -> Vec<(u64, &'static str, String)> {
        let mut rates: Vec<(u64, &str, String)> = Vec::new();
        for Part { kind, mtbf, mttr, .. } in &self.cluster.parts {
            let noun = match kind {
                PartKind::Node(_) => "node",
                PartKind::Disk(_) => "disk",
                PartKind::Zone(_) => "zone",
                PartKind::Link(_) => "link",
            };
            let times = format!("every {} for {}", time(*mtbf as f64 / 1e9), time(mttr.0 as f64 / 1e9));
            match rates.iter_mut().find(|(_, other, known)| *other == noun && *known == times) {
                Some((parts, ..)) => *parts += 1,
                None => rates.push((1, noun, times)),
            }
        }
        rates
    }

    /// Says what limits the figures of availability.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let Nines { healthy, is_precise, rows, .. } = &self.nines;
        let mut warnings = Vec::new();
        if healthy.part > 0 {
            let share = chance(healthy.part as f64 / healthy.whole as f64);
            warnings
                .push(format!("{share} of the requests fail without any failure: it is slow or overloaded, not down"));
        }

        let infallible = some_of(self.cluster.infallible_nodes());
        if !infallible.is_empty() {
            warnings.push(format!("{infallible} can never fail: no rate of `nodes`, `disks` or `zones` applies there"));
        }

        let unsteady = some_of(rows.iter().filter(|row| !row.is_steady).map(|row| &row.name));
        if !unsteady.is_empty() {
            warnings.push(format!("the share of failing requests never became steady with {unsteady}"));
        }
        if !is_precise {
            let (steps, precision) = (count(self.options.steps_max, "step"), chance(self.options.precision));
            warnings.push(format!("{steps} did not give a precision of {precision}: raise --max-steps"));
        }
        warnings
    }

    fn all_warnings(&self) -> Vec<String> {
        let mut warnings = self.warnings();
        if let Some(check) = self.nines.violated.first() {
            let runs = count(self.nines.violated.len() as u64, "run");
            warnings.push(format!(
                "the protocol is not safe with an empty disk: {runs} violated a check, such as `{check}`"
            ));
        }
        if let Some(keys) = self.nines.durability.as_ref().and_then(|durability| durability.copies.as_ref()?.keys) {
            warnings.push(format!(
                "the data loss holds for {}: more keys have more replica sets",
                count(keys as u64, "key")
            ));
        }
        warnings
    }

    fn assumptions(&self) -> Vec<&'static str> {
        let mut all = vec![
            "parts fail independently, and all times are exponential",
            "a repair includes the time to catch up; moving keys to other nodes is as quick as with few keys",
        ];
        if self.cluster.has_failing_disks() {
            all.push("if too few nodes are left to restore a lost disk, the repair rebuilds the cluster");
        }
        if self.nines.method == Method::Incidents {
            all.push("a cluster that has settled stays as it is until the next failure or repair");
            all.push("a state has no lasting outage and loses no write if none of its runs does");
        }
        all
    }
}

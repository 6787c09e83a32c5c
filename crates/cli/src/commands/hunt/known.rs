//! Compares the failures of a hunt with those that its folder already has.

use crate::args::HuntArgs;
use crate::shared::control::Searcher;
use crate::shared::failures::{self, kind_of, of_found, of_known, store, update};
use crate::shared::host::changed_files;
use crate::shared::open::Opened;
use crate::shared::output::Failure;
use splitbrain_registry::Entry;
use splitbrain_report::files::failure::FailureFile;
use splitbrain_scenario::Scenario;
use splitbrain_search::hunt::{FailureKind, Filed, Found, Hunt, Standing};
use splitbrain_search::replay::Rate;
use std::path::{Path, PathBuf};

pub struct Known<'a> {
    folder: Option<&'a Path>,
    allows_known: bool,
    /// The open failures of the scenario before the hunt.
    earlier: Vec<(PathBuf, FailureFile)>,
    /// For each failure of the hunt so far, its file. One that does not repeat has none.
    stored: Vec<Option<(Filed, FailureFile)>>,
    /// The first file that could not be written.
    trouble: Option<Failure>,
}

impl<'a> Known<'a> {
    pub fn read(args: &'a HuntArgs, scenario: &Scenario) -> Self {
        let folder = args.failures.as_deref();
        let earlier = folder.map(|folder| failures::known(folder, scenario)).unwrap_or_default();
        Known { folder, allows_known: args.allow_known, earlier, stored: Vec::new(), trouble: None }
    }

    pub fn kinds(&self) -> Vec<FailureKind> {
        self.earlier.iter().map(|(_, file)| kind_of(file)).collect()
    }

    /// Writes the files of the failures that are new. A hunt can end at any time.
    pub fn record(&mut self, hunt: &Hunt, opened: &Opened) {
        let Some(folder) = self.folder else { return };
        for found in &hunt.found[self.stored.len()..] {
            let stored = of_found(opened, found)
                .and_then(|file| file.map(|file| store(folder, &file, opened.entry)).transpose());
            let stored = self.noted(stored).flatten();
            self.stored.push(stored);
        }
    }

    /// Returns the file of each failure of a shard, which leaves writing and measuring to the merge.
    pub fn look_up(&self, hunt: &Hunt) -> Vec<Option<Filed>> {
        let filed = |found: &Found| {
            let (path, file) = self.earlier.iter().find(|(_, file)| kind_of(file).accounts_for(&found.kind()))?;
            Some(self.judged(of_known(path.clone(), file)))
        };
        hunt.found.iter().map(filed).collect()
    }

    /// Measures the control of each new failure, and the rates of the others. Returns the file of each failure.
    pub fn settle(&mut self, hunt: &Hunt, opened: &Opened, searcher: Searcher) -> Vec<Option<Filed>> {
        self.record(hunt, opened);
        let stored = std::mem::take(&mut self.stored);
        let paths = Vec::from_iter(stored.iter().map(|it| it.as_ref().map(|(filed, _)| filed.path.clone())));

        let mut all: Vec<Filed> = Vec::new();
        for (mut filed, file) in stored.into_iter().flatten() {
            // Several checks can report one bug.
            if all.iter().any(|earlier| earlier.path == filed.path) {
                continue;
            }
            let own = hunt.found.iter().zip(&paths).filter(|(_, path)| path.as_ref() == Some(&filed.path));
            let hunted = Rate::of(own.flat_map(|(found, _)| &found.by_plan).sum(), hunt.count);

            let mut changed = FailureFile { hunted: file.hunted.or(Some(hunted)), ..file.clone() };
            match filed.standing {
                Standing::New => changed.control = searcher.first_control(opened.entry, &file),
                Standing::Ongoing | Standing::Accepted
                    if let Some(rise) = rise(&file, hunted, opened.entry, searcher) =>
                {
                    (filed.standing, filed.remark) = (Standing::MoreFrequent, Some(rise));
                }
                _ => {}
            }
            if changed != file {
                self.noted(update(&filed.path, &changed));
            }
            all.push(self.judged(filed));
        }
        if let Some(folder) = self.folder.filter(|_| all.iter().any(|filed| filed.standing == Standing::New)) {
            self.noted(failures::mark_shared_controls(folder));
        }
        paths.into_iter().map(|path| all.iter().find(|it| Some(&it.path) == path.as_ref()).cloned()).collect()
    }

    /// Returns an error if a file could not be written. The report comes first, so that it is not lost too.
    pub fn check(self) -> Result<(), Failure> {
        self.trouble.map_or(Ok(()), Err)
    }

    fn judged(&self, filed: Filed) -> Filed {
        let is_allowed =
            filed.standing == Standing::Accepted || filed.standing == Standing::Ongoing && self.allows_known;
        Filed { is_allowed, ..filed }
    }

    fn noted<T>(&mut self, result: Result<T, Failure>) -> Option<T> {
        result.map_err(|why| _ = self.trouble.get_or_insert(why)).ok()
    }
}

/// Says how a known failure has become far more frequent, if it has. A new bug may then hide behind it.
fn rise(file: &FailureFile, hunted: Rate, entry: &Entry, searcher: Searcher) -> Option<String> {
    if let Some(earlier) = file.hunted.filter(|earlier| hunted.is_far_above(*earlier)) {
        return Some(format!("far more frequent: it shows in {hunted} of this hunt, and did in {earlier}"));
    }

    // A hunt turns away from a frequent failure, so its own count can hide a rise. Only an edit changes the control.
    let earlier = file.control.as_ref()?.rate;
    // An interrupt has left a control with only its places.
    if earlier.seeds == 0 {
        return None;
    }
    if file.host.as_ref().is_some_and(|recorded| changed_files(recorded).is_empty()) {
        return None;
    }
    let now = searcher.rate(entry, file).filter(|now| now.is_far_above(earlier))?;
    Some(format!("far more frequent: its stored faults show it in {now}, and did in {earlier}"))
}

//! `sweep --junit`: the report for CI servers, which is written however the sweep ends.

use super::work::Swept;
use crate::shared::output::{Failure, say};
use crate::shared::signals::{IfStuck, if_stuck};
use crate::shared::write::{Destination, write_files};
use splitbrain_report::files::junit;
use splitbrain_search::sweep::SweepReport;
use std::sync::{Arc, Mutex, PoisonError};

pub(super) struct Junit {
    file: Arc<JunitFile>,
    _if_stuck: IfStuck,
}

struct JunitFile {
    destination: Destination,
    /// The name of each sweep, and its report once it has ended.
    cases: Mutex<Vec<(String, Option<SweepReport>)>>,
}

impl Junit {
    pub fn new(destination: Destination, all: &[Swept]) -> Self {
        let cases = all.iter().map(|swept| (name_of(swept, all), None)).collect();
        let file = Arc::new(JunitFile { destination, cases: Mutex::new(cases) });

        let shared = Arc::clone(&file);
        let _if_stuck = if_stuck(move || shared.write().unwrap_or_else(|why| say(&format!("error: {why}"))));
        Junit { file, _if_stuck }
    }

    pub fn add(&self, swept: &Swept, report: &SweepReport) {
        self.file.cases.lock().unwrap_or_else(PoisonError::into_inner)[swept.place].1 = Some(report.clone());
    }

    pub fn write(self) -> Result<(), Failure> {
        self.file.write()
    }
}

impl JunitFile {
    fn write(&self) -> Result<(), Failure> {
        let text = junit::text(&self.cases.lock().unwrap_or_else(PoisonError::into_inner));
        write_files(&[self.destination.text(&text)])
    }
}

/// Of the cases with one name, GitLab shows only the first.
fn name_of(swept: &Swept, all: &[Swept]) -> String {
    let scenario = &swept.opened.scenario;
    let is_shared = all.iter().any(|other| other.opened.scenario.id == scenario.id && other.path != swept.path);
    if is_shared { swept.name().replacen(&scenario.id, &scenario.origin, 1) } else { swept.name() }
}

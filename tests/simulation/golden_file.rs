//! Reads golden files. Each contains a title, the keys of a scenario, a schedule or the word `run`, and the expected
//! trace.

use splitbrain::registry::{built_in, find};
use splitbrain::scenario::Scenario;
use splitbrain_report::text::trace;
use splitbrain_scenario::{Finished, RunOptions};
use std::path::{Path, PathBuf};

const SCHEDULE: &str = "--- schedule\n";
const RUN: &str = "--- run\n";
const TRACE: &str = "--- trace\n";

/// A parsed golden file.
pub struct Golden {
    /// The path of the file.
    pub path: PathBuf,
    /// The title, which says what the file shows.
    pub title: String,
    /// The keys of the scenario, on one or more lines.
    keys: String,
    /// The steps of the schedule. `None` if the scenario runs with simulated time.
    schedule: Option<Vec<String>>,
    /// The text before the trace.
    head: String,
}

impl Golden {
    pub fn read(path: &Path) -> Golden {
        let text = std::fs::read_to_string(path).unwrap();
        let (head, _) = text.split_once(TRACE).unwrap_or((&text, ""));
        let (settings, schedule) = match head.split_once(SCHEDULE) {
            Some((settings, schedule)) => (settings, Some(schedule)),
            None => (head.strip_suffix(RUN).expect("a golden file has a schedule, or is run"), None),
        };
        let (title, keys) = settings.split_once('\n').expect("a golden file begins with a title");
        let lines = |lines: &str| {
            let lines = lines.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
            lines.map(str::to_owned).collect()
        };
        Golden {
            path: path.to_owned(),
            title: title.trim_start_matches("# ").to_owned(),
            keys: keys.to_owned(),
            schedule: schedule.map(lines),
            head: head.to_owned(),
        }
    }

    /// Returns the paths of all golden files.
    pub fn files() -> Vec<PathBuf> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden");
        let entries = |folder: &Path| {
            let mut paths: Vec<PathBuf> =
                std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
            paths.sort();
            paths
        };
        entries(&root).iter().flat_map(|folder| entries(folder)).collect()
    }

    /// Runs the scenario with `changes` applied.
    pub fn run(&self, changes: &[&str]) -> Finished {
        let mut keys = vec![format!("\"about\": {:?}", self.title)];
        if !self.keys.contains("\"protocol\"") {
            let folder = self.path.parent().unwrap().file_name().unwrap();
            keys.push(format!("\"protocol\": {folder:?}"));
        }
        if let Some(schedule) = &self.schedule {
            keys.push(format!("\"schedule\": {}", serde_json::to_string(schedule).unwrap()));
        }
        let given = self.keys.trim_end();
        if !given.is_empty() {
            // With a schedule, each line contains one key.
            let one_a_line = self.schedule.is_some();
            keys.push(if one_a_line { given.replace('\n', ",\n") } else { given.to_owned() });
        }
        let text = format!("{{ {} }}", keys.join(",\n"));
        let changes: Vec<String> = changes.iter().map(|change| (*change).to_owned()).collect();
        let scenario = Scenario::parse(&text, "golden", &changes).unwrap_or_else(|error| panic!("{error}\n{text}"));
        let entries = built_in();
        let ready = find(&entries, &scenario).and_then(|entry| entry.load(scenario.clone()));
        ready.unwrap_or_else(|error| panic!("{}: {error}", self.path.display())).run(0, RunOptions::recording(true))
    }

    /// Returns the trace of a run, with the counters of each declared fault.
    pub fn text(finished: &Finished) -> String {
        let mut text = trace::text(finished.recording.as_ref().unwrap());
        for fault in &finished.summary.faults {
            let (scheduled, applied, effective) = (fault.scheduled, fault.applied, fault.effective);
            text += &format!("{}: {scheduled} scheduled, {applied} applied, {effective} effective\n", fault.fault);
        }
        text
    }

    /// Returns the text that the file must have if the run gives this trace.
    pub fn with_trace(&self, trace: &str) -> String {
        format!("{}{TRACE}{trace}", self.head)
    }
}

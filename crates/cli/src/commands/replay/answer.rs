//! The answer of `replay` for one file, as text and as JSON.

use crate::shared::host::Differences;
use crate::shared::open::Opened;
use serde_json::{Value, json};
use splitbrain_core::text::sheet::Sheet;
use splitbrain_report::text::table::count;
use splitbrain_report::text::vocabulary::Vocabulary;
use splitbrain_scenario::Finished;
use std::path::Path;

/// Another distribution differs in every library.
const DIFFERENCES_SHOWN: usize = 8;

/// From best to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Answer {
    Fixed,
    CannotTell,
    StillFails,
}

/// What has become of a recorded failure.
pub(super) struct Replayed {
    pub answer: Answer,
    /// The answer in more exact words.
    pub state: &'static str,
    pub check: Option<String>,
    pub details: String,
    /// The number of runs.
    pub runs: u64,
    /// How the host differs from the recorded one.
    pub differences: Vec<String>,
    /// That of the stored seed's run.
    pub digest: String,
    /// What a hunt has done, as labelled lines and as JSON.
    pub evidence: (Vec<String>, Value),
    /// The places that it has reached, as labelled lines.
    pub places: Vec<String>,
    /// The value of `--search` that would decide.
    pub budget: Option<u64>,
    /// The command for a failing run that has another scenario than the stored one.
    pub repeat: Option<String>,
    /// Why a user has accepted the failure.
    pub accepted: Option<String>,
    /// The words of its protocol, for the details.
    pub vocabulary: Option<Vocabulary>,
}

impl Replayed {
    pub fn of_run(run: &Finished, check: Option<String>) -> Replayed {
        Replayed {
            answer: Answer::CannotTell,
            state: "cannot tell",
            check,
            details: String::new(),
            vocabulary: None,
            runs: 1,
            differences: Vec::new(),
            digest: run.summary.digest.clone(),
            evidence: Default::default(),
            places: Vec::new(),
            budget: None,
            repeat: None,
            accepted: None,
        }
    }

    pub fn in_words_of(self, opened: &Opened) -> Replayed {
        Replayed { vocabulary: Some(Vocabulary::of(&opened.ready.harness())), ..self }
    }

    /// Returns the answer as far as the exit code is concerned.
    pub fn weight(&self) -> Answer {
        if self.accepted.is_some() && self.state != "fails differently" { Answer::Fixed } else { self.answer }
    }

    pub fn compare(&mut self, Differences { of_programs, of_machine }: Differences, is_same_run: bool) {
        // Only another host can have taken the failure away.
        if self.answer != Answer::StillFails && of_programs.is_empty() {
            (self.answer, self.state) = (Answer::CannotTell, "cannot tell");
            self.details.insert_str(0, "no program has changed, but the recorded run cannot be repeated here; ");
        }

        self.differences = of_programs.into_iter().chain(of_machine.into_iter().filter(|_| !is_same_run)).collect();
        self.details.extend(self.differences.iter().take(DIFFERENCES_SHOWN).map(|clause| format!("; {clause}")));
        if let further @ 1.. = self.differences.len().saturating_sub(DIFFERENCES_SHOWN) {
            self.details += &format!("; `--json` has {}", count(further as u64, "further difference"));
        }
    }

    pub fn lines(&self, path: &Path, verbose: bool) -> Vec<String> {
        let (Replayed { state, details, .. }, path) = (self, path.display());
        let sentence = match (self.answer, self.check.as_deref()) {
            (Answer::Fixed, Some(check)) => format!("{path} is fixed: {check} {state}"),
            (Answer::CannotTell, _) => format!("We cannot tell whether {path} is fixed"),
            (Answer::StillFails, Some(check)) if *state == "fails differently" => {
                format!("{path} {state} than with {check}")
            }
            (Answer::StillFails, Some("stalled")) => format!("{path} {state}: it has stalled"),
            (Answer::StillFails, Some(check)) => format!("{path} {state}: {check} was violated"),
            (_, None) => format!("{path}: {state}"),
        };

        let mut lines = vec![format!("{sentence}.")];
        let details = self.vocabulary.as_ref().map_or_else(|| details.clone(), |words| words.spell(details));
        lines.extend((!details.is_empty()).then(|| Sheet::item("details", details)));
        let places = self.places.iter().filter(|_| verbose);
        lines.extend(self.evidence.0.iter().chain(places).map(|line| format!("  {line}")));
        lines.extend(self.accepted.iter().map(|reason| Sheet::item("accepted", reason)));
        lines.extend(self.repeat.iter().map(|command| Sheet::item("repeat", command)));
        lines
    }

    pub fn json(&self, path: &Path) -> Value {
        let Replayed { answer, state, check, details, runs, differences, digest, .. } = self;
        let (fails, answer) =
            (*answer == Answer::StillFails, ["fixed", "cannot tell", "still fails"][*answer as usize]);
        json!({
            "file": path.display().to_string(), "check": check, "answer": answer, "fails": fails, "state": state,
            "details": details, "runs": runs, "differences": differences, "digest": digest,
            "search": self.budget, "hunted": self.evidence.1, "repeat": self.repeat, "accepted": self.accepted,
        })
    }
}

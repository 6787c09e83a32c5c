//! Claims: sentences about distributed systems, with the runs that decide them.

use serde::{Deserialize, Serialize};
use splitbrain_scenario::{Problem, ScenarioError, SeedRange, Strict};
use std::fmt;
use std::path::{Path, PathBuf};

/// A file in `scenarios/claims`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Claim {
    /// The claim in its own language, or the code that makes it.
    pub sentence: String,
    /// The claim in English.
    pub gloss: String,
    /// The text that makes the claim, such as `overview 1, section 6.4`.
    #[serde(default)]
    pub origin: Option<String>,
    /// What we would see if the claim were true.
    pub implies: String,
    /// The verdict that the runs must confirm.
    pub verdict: Truth,
    /// Runs that behave as the claim says.
    #[serde(default)]
    pub examples: Vec<Evidence>,
    /// Runs that contradict the claim.
    #[serde(default)]
    pub counterexamples: Vec<Evidence>,
    /// The reason for the verdict, in two sentences.
    pub explanation: String,
    /// The conclusion in Chinese.
    #[serde(default)]
    pub chinese: Option<String>,
    /// A text that gets it right.
    pub source: String,
}

/// The verdict on a claim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Truth {
    /// There are examples and no counterexamples. This supports the claim, but does not prove it.
    True,
    /// There are counterexamples.
    False,
    /// There are examples that meet this condition, and counterexamples that do not.
    TrueOnlyIf(String),
    /// No run can decide the claim, for this reason.
    NotTestable(String),
    /// The claim is false for this reason, which needs no run: for example, the cited paper contradicts it.
    FalseWithoutRun(String),
}

impl Truth {
    /// Returns whether the verdict rests on runs.
    pub fn is_tested(&self) -> bool {
        match self {
            Truth::True | Truth::False | Truth::TrueOnlyIf(_) => true,
            Truth::NotTestable(_) | Truth::FalseWithoutRun(_) => false,
        }
    }
}

impl fmt::Display for Truth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Truth::True => f.write_str("true"),
            Truth::False => f.write_str("false"),
            Truth::TrueOnlyIf(condition) => write!(f, "true only if {condition}"),
            Truth::NotTestable(why) => write!(f, "not testable: {why}"),
            Truth::FalseWithoutRun(why) => write!(f, "false without a run: {why}"),
        }
    }
}

/// Something to run. Paths start at the working directory. The command line also accepts built-in names.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Evidence {
    /// A scenario, which must end as it expects.
    Scenario(PathBuf),
    /// A law of an experiment, which must agree or be refuted as the experiment expects.
    Experiment {
        /// The experiment.
        file: PathBuf,
        /// The name of the law.
        law: String,
        /// The seeds of each point, instead of those in the experiment.
        #[serde(default)]
        seeds: Option<SeedRange>,
    },
}

impl Claim {
    /// Reads a claim.
    ///
    /// # Errors
    /// Returns an error if the file is invalid, or if its verdict would not follow from its runs.
    pub fn read(path: &Path) -> Result<Strict<Claim>, ScenarioError> {
        Self::checked(Strict::read(path)?)
    }

    /// Checks that the verdict of a parsed claim would follow from its runs.
    pub fn checked(strict: Strict<Claim>) -> Result<Strict<Claim>, ScenarioError> {
        let (needed, why) = match strict.file.verdict {
            Truth::True => ((true, false), "`examples` and no `counterexamples`"),
            Truth::False => ((false, true), "`counterexamples` and no `examples`"),
            Truth::TrueOnlyIf(_) => ((true, true), "both `examples` and `counterexamples`"),
            Truth::NotTestable(_) | Truth::FalseWithoutRun(_) => {
                ((false, false), "neither `examples` nor `counterexamples`")
            }
        };
        if needed != (!strict.file.examples.is_empty(), !strict.file.counterexamples.is_empty()) {
            return Err(
                strict.error(vec![Problem::at("verdict", format!("a claim with this verdict must have {why}"))])
            );
        }
        Ok(strict)
    }

    /// Returns the counterexamples and then the examples, each with the word `against` or `for`.
    pub fn evidence(&self) -> impl Iterator<Item = (&'static str, &Evidence)> {
        self.counterexamples.iter().map(|one| ("against", one)).chain(self.examples.iter().map(|one| ("for", one)))
    }
}

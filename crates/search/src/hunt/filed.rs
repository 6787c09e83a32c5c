//! How a failure relates to those that a folder has.

use serde::Serialize;
use splitbrain_core::text::sheet::Sheet;
use std::fmt;
use std::path::PathBuf;

/// What a folder has known about a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Standing {
    /// Nothing.
    New,
    /// It has the failure.
    Ongoing,
    /// A user has also accepted it.
    Accepted,
    /// It had marked the failure as fixed.
    Regressed,
    /// It has the failure with a far lower rate.
    #[serde(rename = "frequent")]
    MoreFrequent,
}

/// The file of a failure.
#[derive(Clone, Debug)]
pub struct Filed {
    /// Where it is.
    pub path: PathBuf,
    /// What its folder has known.
    pub standing: Standing,
    /// The reason of a user, or the rates.
    pub remark: Option<String>,
    /// Whether the hunt passes despite the failure.
    pub is_allowed: bool,
}

impl Filed {
    /// Describes a failure that is not allowed.
    pub fn new(path: PathBuf, standing: Standing) -> Self {
        Filed { path, standing, remark: None, is_allowed: false }
    }
}

impl fmt::Display for Filed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = match self.standing {
            Standing::New => "new",
            Standing::Ongoing => "ongoing",
            Standing::Accepted => "accepted",
            Standing::Regressed => "regressed",
            Standing::MoreFrequent => "frequent",
        };
        f.write_str(&Sheet::line(word, self.path.display()))?;
        self.remark.iter().try_for_each(|remark| write!(f, " ({remark})"))
    }
}

//! Assertions in the format of the SDKs of Antithesis.

use serde::Deserialize;
use serde_json::Value;
use splitbrain_core::spec::sometimes::PropertyKind;

/// The value of `antithesis_assert`. One that is not `hit` only declares that the assertion exists.
#[derive(Deserialize)]
pub struct Assertion {
    assert_type: AssertType,
    pub message: String,
    hit: bool,
    pub must_hit: bool,
    condition: bool,
    #[serde(default)]
    details: Value,
    #[serde(default)]
    location: Value,
}

#[derive(PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum AssertType {
    Always,
    Sometimes,
    Reachability,
}

impl Assertion {
    pub fn kind(&self) -> PropertyKind {
        match (&self.assert_type, self.must_hit) {
            (AssertType::Always, true) => PropertyKind::Always,
            (AssertType::Always, false) => PropertyKind::AlwaysOrUnreachable,
            (AssertType::Sometimes, _) => PropertyKind::Sometimes,
            (AssertType::Reachability, true) => PropertyKind::Reachable,
            (AssertType::Reachability, false) => PropertyKind::Unreachable,
        }
    }

    /// Returns whether the program has evaluated it, with the result that it wants.
    pub fn is_true(&self) -> bool {
        self.hit && if self.assert_type == AssertType::Reachability { self.must_hit } else { self.condition }
    }

    /// If it is violated, returns its place and its values as the end of a sentence.
    pub fn failure(&self) -> Option<String> {
        (self.hit && !self.is_true() && self.assert_type != AssertType::Sometimes).then(|| {
            let place =
                self.location["file"].as_str().map(|file| format!(" at {file}:{}", self.location["begin_line"]));
            let values = (!self.details.is_null()).then(|| format!(", with {}", self.details));
            place.into_iter().chain(values).collect()
        })
    }
}

//! Former names, for code that was written against an earlier release.

use crate::Expectation;

impl Expectation {
    #[deprecated = "use `Reference`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Nothing: Self = Self::Reference;
}

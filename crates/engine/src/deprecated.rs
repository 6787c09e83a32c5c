//! Former names, for code that was written against an earlier release.

use crate::faults::declared::Target;
use crate::faults::plan::Whom;

impl Target {
    #[deprecated = "use `Emitter`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Teller: Self = Self::Emitter;
}

impl Whom {
    #[deprecated = "use `Emitter`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Teller: Self = Self::Emitter;
}

//! Former names, for code that was written against an earlier release.

use crate::{ChartPoint, Checkpoint, DrawnNodes, Expectation, Metric};

#[doc(hidden)]
pub use crate::Expectation as Promise;

#[deprecated = "use `DrawnNodes`"]
#[doc(hidden)]
pub type Draw = DrawnNodes;

#[deprecated = "use `Checkpoint`"]
#[doc(hidden)]
pub type Kept = Checkpoint;

#[deprecated = "use `ChartPoint`"]
#[doc(hidden)]
pub type Spot = ChartPoint;

impl Expectation {
    #[deprecated = "use `Reference`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Nothing: Self = Self::Reference;
}

impl Checkpoint {
    #[deprecated = "use `disabled`"]
    #[doc(hidden)]
    pub fn nowhere() -> Self {
        Self::disabled()
    }
}

impl Metric {
    #[deprecated = "use `finds_maximum`"]
    #[doc(hidden)]
    pub fn is_climb(&self) -> bool {
        self.finds_maximum()
    }
}

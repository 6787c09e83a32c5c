//! Former names, for code that was written against an earlier release.

#[deprecated = "use `StateConstraint`"]
#[doc(hidden)]
pub type Horizon<N> = splitbrain_core::node::StateConstraint<N>;

//! Values that are no part of a state.

use std::hash::{Hash, Hasher};

/// A value that follows from the rest of its owner, or that only timed runs use. It does not count in comparisons, so
/// it adds no states to the exhaustive search.
#[derive(Clone, Debug, Default)]
pub struct Cached<T>(pub T);

impl<T> PartialEq for Cached<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Cached<T> {}

impl<T> Hash for Cached<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

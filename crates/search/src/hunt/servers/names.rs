//! Recognises generated names that happen to look like words, such as `log.be` next to `log.1f`. Each would seem to be
//! a new and rare place, and take the branches of the real ones.

use splitbrain_core::node::{SortedMap, SortedSet};
use splitbrain_core::programs::failpoints::Observed;
use splitbrain_core::programs::places::{Place, PlaceId, matches_pattern};
use std::sync::Arc;

/// The paths of one place in a run.
struct Series<'a> {
    place: &'a Arc<Place>,
    paths: SortedSet<&'a str>,
}

impl Series<'_> {
    /// Returns whether the same code has made the paths of a shorter series in the same way.
    fn includes(&self, other: &Series) -> bool {
        self.place.site == other.place.site
            && self.paths.len() > other.paths.len()
            && other.paths.iter().all(|path| continues(&self.place.subject, &self.paths, path))
    }
}

/// Returns whether a path has the form of some others, the beginning that they share, and the layout of one of them.
fn continues(form: &str, others: &SortedSet<&str>, path: &str) -> bool {
    let Some(first) = others.iter().next() else { return false };
    let shared = |path: &str| first.bytes().zip(path.bytes()).take_while(|(one, other)| one == other).count();

    matches_pattern(form, path)
        && others.iter().any(|other| shared(other) <= shared(path))
        && others.iter().any(|other| layout(other).eq(layout(path)))
}

/// Keeps only the punctuation. Python also draws `_` for its temporary names.
fn layout(path: &str) -> impl Iterator<Item = Option<char>> {
    path.chars().map(|letter| (!letter.is_alphanumeric() && letter != '_').then_some(letter))
}

/// Moves the calls with such names to the place of their series.
pub fn join_generated(Observed { calls, strikes, .. }: &mut Observed) {
    let mut all: SortedMap<PlaceId, Series> = SortedMap::new();
    for call in calls.iter() {
        let Some(path) = call.path() else { continue };
        let new = || Series { place: &call.place, paths: SortedSet::new() };
        all.entry(call.place.id).or_insert_with(new).paths.insert(path);
    }

    let mut moves = SortedMap::new();
    for (id, series) in all.iter() {
        let longest = all.values().filter(|other| other.includes(series)).max_by_key(|other| other.paths.len());
        moves.extend(longest.map(|longest| (*id, longest.place.clone())));
    }

    for call in calls.iter_mut().chain(strikes.iter_mut().map(|strike| &mut strike.call)) {
        if let Some(place) = moves.get(&call.place.id) {
            call.place = place.clone();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::programs::places::form_of_path;

    #[test]
    fn a_name_continues_a_series_only_if_its_generator_could_have_made_it() {
        for (others, path, expected) in [
            (["db/log.1", "db/log.2f"], "db/log.be", true),
            (["tmp3kd9aaxz", "tmpq0d1mmvc"], "tmpqwhzkfan", true),
            (["state-3kd9aaxz.new", "state-q0d1mmvc.new"], "state-k2_xzqpa.new", true),
            (["db/log.1", "db/log.2f"], "db/log.old", false),
            (["000001.log", "000002.log"], "commit.log", false),
            (["000001.log", "000002.log"], "000003.sst", false),
            (["tmp3kd9aaxz", "tmpq0d1mmvc"], "currentTerm", false),
        ] {
            assert_eq!(continues(&form_of_path(others[0]), &others.into_iter().collect(), path), expected, "{path}");
        }
    }
}

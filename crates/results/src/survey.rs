//! Finds out which seeds are missing, which have failed, and which have two results.

use crate::line::{Key, Line};
use crate::shard::share;
use crate::{Folder, Parts, Shard};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The maximum number of conflicts, and of kinds of failures, that are kept with their details.
const DETAILS_MAX: usize = 10;

/// A seed with two different results.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conflict {
    /// The seed.
    pub key: Key,
    /// The file and the digest of each result. The digests are equal if only the measurements differ.
    pub copies: [(PathBuf, String); 2],
}

/// The seeds of one part that have failed in the same way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failures {
    /// What went wrong.
    pub failure: String,
    /// The first seed.
    pub first: Key,
    /// The number of seeds.
    pub count: u64,
}

/// What the files of a campaign have.
#[derive(Clone, Debug)]
pub struct Survey {
    /// The number of seeds with two different results.
    pub conflicting: u64,
    /// The first of these seeds.
    pub conflicts: Vec<Conflict>,
    /// The first kinds of failures.
    pub failures: Vec<Failures>,
    parts: Parts,
    /// For each shard, the number of its recorded seeds, and the place of its first failure among all seeds.
    shards: Vec<(u128, Option<u128>)>,
}

impl Survey {
    /// Reads all lines, and counts them for a division into `shards`.
    ///
    /// # Errors
    /// If a file cannot be read.
    pub fn of(folder: &Folder, shards: u32) -> Result<Survey, String> {
        let (parts, shards) = (Parts::new(&folder.campaign.parts), vec![(0, None); shards as usize]);
        let mut survey = Survey { conflicting: 0, conflicts: Vec::new(), failures: Vec::new(), parts, shards };

        let mut lines = folder.lines()?;
        while let Some(first) = lines.pop()? {
            let mut differing = None;
            while lines.peek() == Some(first.0.key) {
                let differs =
                    |(line, _): &(Line, _)| (line.sum, &line.record.digest) != (first.0.sum, &first.0.record.digest);
                differing = differing.or(lines.pop()?.filter(differs));
            }
            survey.add(&first.0);
            differing.into_iter().for_each(|second| survey.add_conflict([&first, &second]));
        }
        Ok(survey)
    }

    fn add(&mut self, Line { key, record, .. }: &Line) {
        let Some(place) = self.parts.place(*key) else { return };
        let shard = (place % self.shards.len() as u128) as usize;
        self.shards[shard].0 += 1;

        let Some(failure) = &record.failure else { return };
        self.shards[shard].1.get_or_insert(place);
        match self.failures.iter().position(|known| known.first.part == key.part && known.failure == *failure) {
            Some(known) => self.failures[known].count += 1,
            None if self.failures.len() < DETAILS_MAX => {
                self.failures.push(Failures { failure: failure.clone(), first: *key, count: 1 });
            }
            None => {}
        }
    }

    fn add_conflict(&mut self, copies: [&(Line, Arc<Path>); 2]) {
        self.conflicting += 1;
        if self.conflicts.len() < DETAILS_MAX {
            let key = copies[0].0.key;
            self.conflicts.push(Conflict {
                key,
                copies: copies.map(|(line, path)| (path.to_path_buf(), line.record.digest.clone())),
            });
        }
    }

    /// Returns the number of recorded seeds.
    pub fn recorded(&self) -> u128 {
        self.shards.iter().map(|(recorded, _)| recorded).sum()
    }

    /// Returns whether a shard has recorded any seed.
    pub fn has_begun(&self, shard: Shard) -> bool {
        self.shards[shard.number as usize - 1].0 > 0
    }

    /// Returns the shards that lack seeds, each with their number. With `ends_at_failure`, a shard needs no seeds after
    /// its first failure.
    pub fn missing(&self, ends_at_failure: bool) -> Vec<(Shard, u128)> {
        let mut missing = Vec::new();
        for ((recorded, failure), number) in self.shards.iter().zip(1..) {
            let shard = Shard { number, count: self.shards.len() as u32 };
            let needed = match failure {
                Some(place) if ends_at_failure => share(place + 1, shard),
                _ => self.parts.count(shard),
            };
            if needed > *recorded {
                missing.push((shard, needed - recorded));
            }
        }
        missing
    }
}

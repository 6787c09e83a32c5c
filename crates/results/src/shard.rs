//! Divides the seeds of a campaign among shards.

use crate::Key;
use splitbrain_scenario::SeedRange;
use std::fmt;
use std::path::Path;
use std::str::FromStr;

/// The maximum number of shards.
pub const SHARDS_MAX: u32 = 100_000;

/// One of several equal shares of a campaign. Written `3/64`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shard {
    /// The number of this shard, from 1.
    pub number: u32,
    /// The number of all shards.
    pub count: u32,
}

impl Shard {
    /// The only shard of a campaign that is not divided.
    pub const WHOLE: Shard = Shard { number: 1, count: 1 };

    /// Creates shard `number` of `count`.
    ///
    /// # Errors
    /// If there is no such shard.
    pub fn new(number: u64, count: u64) -> Result<Shard, String> {
        match (u32::try_from(number), u32::try_from(count)) {
            (_, Ok(0)) => Err("found 0 shards, expected at least 1".to_owned()),
            (Ok(number), Ok(count @ ..=SHARDS_MAX)) if (1..=count).contains(&number) => Ok(Shard { number, count }),
            (_, Ok(..=SHARDS_MAX)) => Err(format!("found shard {number} of {count}, expected 1 to {count}")),
            _ => Err(format!("found {count} shards, expected at most {SHARDS_MAX}")),
        }
    }

    /// Returns the name of this shard's files, without their ending.
    pub(crate) fn stem(self) -> String {
        format!("shard-{:05}-of-{:05}", self.number, self.count)
    }

    /// Returns the shard that the name of a file claims.
    pub(crate) fn of_file(path: &Path) -> Option<Shard> {
        let name = path.file_name()?.to_str()?;
        let (number, count) = name.strip_prefix("shard-")?.split('.').next()?.split_once("-of-")?;
        Shard::new(number.parse().ok()?, count.parse().ok()?).ok()
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.count)
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Shard, String> {
        let numbers =
            text.split_once('/').and_then(|(number, count)| number.trim().parse().ok().zip(count.trim().parse().ok()));
        let (number, count) =
            numbers.ok_or_else(|| format!("`{text}` is not a shard: expected I/N, such as `3/64`"))?;
        Shard::new(number, count)
    }
}

/// The seeds of each part of a campaign.
///
/// All seeds form one sequence, of which each shard takes every Nth. Slow and quick parts are thus spread evenly, even
/// if they have fewer seeds than there are shards.
#[derive(Clone, Debug, Default)]
pub struct Parts {
    /// The seeds of each part, and the number of seeds before it.
    list: Vec<(SeedRange, u128)>,
    total: u128,
}

impl Parts {
    /// Creates the parts with these seeds.
    pub fn new(seeds: &[SeedRange]) -> Self {
        let mut parts = Parts::default();
        for range in seeds {
            parts.list.push((*range, parts.total));
            parts.total += range.count();
        }
        parts
    }

    /// Returns the number of seeds that a shard has in all parts.
    pub fn count(&self, shard: Shard) -> u128 {
        share(self.total, shard)
    }

    /// Returns the place of a seed in the whole sequence, or `None` if it does not belong to the campaign.
    pub(crate) fn place(&self, key: Key) -> Option<u128> {
        let (seeds, before) = self.list.get(key.part)?;
        seeds.all().contains(&key.seed).then(|| before + u128::from(key.seed - seeds.first))
    }

    /// Returns the number of seeds that other shards have in a part before this shard's first one.
    pub(crate) fn skipped(&self, part: usize, shard: Shard) -> usize {
        let (before, count) = (self.list.get(part).map_or(0, |(_, before)| *before), u128::from(shard.count));
        ((u128::from(shard.number - 1) + count - before % count) % count) as usize
    }
}

/// Returns how many of the first `total` seeds belong to a shard.
pub(crate) fn share(total: u128, shard: Shard) -> u128 {
    total.saturating_sub(u128::from(shard.number - 1)).div_ceil(u128::from(shard.count))
}

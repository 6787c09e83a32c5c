//! The line of one seed.
//!
//! ```text
//! {"part":0,"seed":"42","digest":"d4:…","failure":"stalled","result":{…},"sum":"1f0c9a7e"}
//! ```
//!
//! The sum covers the campaign and everything but the digest, which is compared between the copies of a seed instead.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use splitbrain_core::node::Digest;
use std::hash::Hasher;

/// A seed of a campaign. Files list their seeds in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key {
    /// The number of the part, from 0.
    pub part: usize,
    /// The seed.
    pub seed: u64,
}

/// The result of a seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record<T> {
    /// The digest of its run.
    pub digest: String,
    /// What went wrong, such as the name of a check.
    pub failure: Option<String>,
    /// Everything else that the report needs.
    pub result: T,
}

/// An intact line.
pub(crate) struct Line {
    pub key: Key,
    pub record: Record<Box<RawValue>>,
    pub sum: u32,
}

#[derive(Deserialize)]
struct Written<'l> {
    part: usize,
    seed: &'l str,
    digest: String,
    failure: Option<String>,
    result: Box<RawValue>,
    sum: &'l str,
}

fn sum(campaign: u64, key: Key, failure: Option<&str>, result: &[u8]) -> u32 {
    let mut digest = Digest::default();
    [campaign, key.part as u64, key.seed].into_iter().for_each(|word| digest.absorb(word));
    digest.write(failure.unwrap_or_default().as_bytes());
    digest.write(result);
    digest.finish() as u32
}

fn put(line: &mut Vec<u8>, before: &str, value: &impl Serialize) {
    line.extend_from_slice(before.as_bytes());
    serde_json::to_writer(line, value).expect("a result is valid JSON");
}

impl<T: Serialize> Record<T> {
    /// Returns the line of this result in the campaign with this fingerprint.
    pub(crate) fn line(&self, campaign: u64, key: Key) -> Vec<u8> {
        let mut line = Vec::with_capacity(512);
        put(&mut line, r#"{"part":"#, &key.part);
        put(&mut line, r#","seed":""#, &key.seed);
        put(&mut line, r#"","digest":"#, &self.digest);
        if let Some(failure) = &self.failure {
            put(&mut line, r#","failure":"#, failure);
        }

        line.extend_from_slice(br#","result":"#);
        let begin = line.len();
        put(&mut line, "", &self.result);
        let sum = sum(campaign, key, self.failure.as_deref(), &line[begin..]);

        line.extend_from_slice(br#","sum":""#);
        line.extend((0..8).rev().map(|digit| b"0123456789abcdef"[(sum >> (4 * digit) & 15) as usize]));
        line.extend_from_slice(b"\"}\n");
        line
    }
}

impl Line {
    /// Reads a line. Returns `None` if it is torn or damaged, or belongs to another campaign.
    pub fn parse(campaign: u64, text: &[u8]) -> Option<Line> {
        let Written { part, seed, digest, failure, result, sum: stated } = serde_json::from_slice(text).ok()?;
        let key = Key { part, seed: seed.parse().ok()? };
        let sum = sum(campaign, key, failure.as_deref(), result.get().as_bytes());
        (u32::from_str_radix(stated, 16) == Ok(sum)).then_some(Line {
            key,
            record: Record { digest, failure, result },
            sum,
        })
    }

    pub fn decode<T: DeserializeOwned>(self) -> Result<Record<T>, String> {
        let Record { digest, failure, result } = self.record;
        let wrong = |error| format!("the result of seed {} cannot be read: {error}", self.key.seed);
        Ok(Record { digest, failure, result: serde_json::from_str(result.get()).map_err(wrong)? })
    }
}

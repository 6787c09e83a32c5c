//! The map, combine, partition and reduce functions of the four programs (sections 2.1, 2.3 and 4).

use super::{Bug, Config};
use crate::families::batch_jobs::{Output, Program};
use splitbrain_core::node::Digest;
use std::collections::BTreeMap;
use std::sync::Arc;

/// An intermediate key with a count or the number of a record.
pub type Pair = (Arc<str>, u32);

pub fn map(program: Program, record: &str, emit: &mut Vec<Pair>) {
    let mut fields = record.splitn(3, ' ');
    let (Some(Ok(line)), Some(key), Some(text)) = (fields.next().map(str::parse), fields.next(), fields.next()) else {
        return;
    };
    match program {
        Program::WordCount => emit.extend(text.split(' ').map(|word| (word.into(), 1))),
        Program::InvertedIndex => emit.extend(text.split(' ').map(|word| (word.into(), line))),
        Program::Sort => emit.push((text.into(), line)),
        Program::Join => emit.push((key.into(), line)),
        Program::Reread(_) => unreachable!("`{program}` starts no job"),
    }
}

fn grouped(pairs: Vec<Pair>) -> BTreeMap<Arc<str>, Vec<u32>> {
    let mut groups: BTreeMap<_, Vec<u32>> = BTreeMap::new();
    pairs.into_iter().for_each(|(key, value)| groups.entry(key).or_default().push(value));
    groups
}

pub fn combine(program: Program, pairs: Vec<Pair>, config: &Config) -> Vec<Pair> {
    if program != Program::WordCount || !config.combiner {
        return pairs;
    }
    grouped(pairs).into_iter().map(|(word, counts)| (word, counts.iter().sum())).collect()
}

/// Returns the reduce task of a key. `sort` divides the alphabet into ranges, so its output files are in order.
pub fn partition(program: Program, key: &str, reduces: u32, seed: u32) -> u32 {
    if program == Program::Sort {
        const LETTERS: u32 = 26;
        return key.bytes().next().map_or(0, |letter| u32::from(letter.clamp(b'a', b'z') - b'a') * reduces / LETTERS);
    }
    (Digest::fingerprint(&(seed, key)) % u64::from(reduces)) as u32
}

pub fn reduce(program: Program, pairs: Vec<Pair>, config: &Config) -> Output {
    let line = |(key, mut values): (Arc<str>, Vec<u32>)| {
        values.sort_unstable();
        let parts: Vec<String> = match program {
            Program::WordCount if config.bugs.makes_if(Bug::ReduceCountsValues, || values.last() > Some(&1)) => {
                vec![values.len().to_string()]
            }
            Program::WordCount => vec![values.iter().sum::<u32>().to_string()],
            Program::InvertedIndex => values.chunk_by(u32::eq).map(|same| same[0].to_string()).collect(),
            Program::Sort => values.iter().map(u32::to_string).collect(),
            Program::Join => {
                let (left, right): (Vec<u32>, Vec<u32>) = values.iter().partition(|line| line.is_multiple_of(2));
                left.iter().flat_map(|left| right.iter().map(move |right| format!("{left}+{right}"))).collect()
            }
            Program::Reread(_) => unreachable!("`{program}` starts no job"),
        };
        (!parts.is_empty()).then(|| format!("{key}={}", parts.join(" ")).into())
    };
    Output(grouped(pairs).into_iter().filter_map(line).collect())
}

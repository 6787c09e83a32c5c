//! The input of all jobs, and their correct output.

use super::Program;
use splitbrain_core::node::mix;
use std::collections::BTreeMap;

const WORDS: [&str; 12] = ["ant", "bee", "cat", "dog", "elk", "fox", "owl", "pig", "rat", "seal", "wolf", "yak"];

fn words(line: u32) -> [&'static str; 3] {
    [1, 2, 3].map(|place| WORDS[(mix(u64::from(line) * 4 + place) % WORDS.len() as u64) as usize])
}

fn join_key(line: u32, lines: u32) -> u64 {
    mix(u64::from(line) * 4) % u64::from(lines / 3 + 1)
}

/// Returns a record of an input with `lines` records: its number, its key for joins, and three words. Records with even
/// numbers form the left table of a join.
pub fn input_line(line: u32, lines: u32) -> String {
    format!("{line} {} {}", join_key(line, lines), words(line).join(" "))
}

/// Computes the output of a program without the bad records.
pub(super) fn expected(program: Program, lines: u32, bad: &[u32]) -> BTreeMap<String, String> {
    let mut lines_of: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for line in (0..lines).filter(|line| !bad.contains(line)) {
        let keys = match program {
            Program::WordCount | Program::InvertedIndex => words(line).map(str::to_owned).to_vec(),
            Program::Sort => vec![words(line).join(" ")],
            Program::Join => vec![join_key(line, lines).to_string()],
        };
        keys.into_iter().for_each(|key| lines_of.entry(key).or_default().push(line));
    }
    let value = |mut found: Vec<u32>| -> Vec<String> {
        match program {
            Program::WordCount => vec![found.len().to_string()],
            Program::InvertedIndex | Program::Sort => {
                found.dedup();
                found.iter().map(u32::to_string).collect()
            }
            Program::Join => {
                let pairs = found.iter().flat_map(|left| found.iter().map(move |right| (left, right)));
                pairs
                    .filter(|(left, right)| *left % 2 < *right % 2)
                    .map(|(left, right)| format!("{left}+{right}"))
                    .collect()
            }
        }
    };
    lines_of
        .into_iter()
        .map(|(key, found)| (key, value(found).join(" ")))
        .filter(|(_, value)| !value.is_empty())
        .collect()
}

//! The input of each job, and its correct output.

use super::Program;
use splitbrain_core::node::mix;
use std::collections::BTreeMap;

const WORDS: [&str; 12] = ["ant", "bee", "cat", "dog", "elk", "fox", "owl", "pig", "rat", "seal", "wolf", "yak"];

/// Returns a record of the input with seed 0 and `lines` records: its number, its key for joins, and three words.
/// Records with even numbers form the left table of a join.
pub fn input_line(line: u32, lines: u32) -> String {
    Input { seed: 0, lines }.line(line)
}

/// The input of a job. All its records follow from a seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Input {
    pub seed: u64,
    pub lines: u32,
}

impl Input {
    fn draw(self, line: u32, field: u64, bound: u64) -> u64 {
        mix(self.seed << 32 ^ (u64::from(line) * 4 + field)) % bound
    }

    fn words(self, line: u32) -> [&'static str; 3] {
        [1, 2, 3].map(|field| WORDS[self.draw(line, field, WORDS.len() as u64) as usize])
    }

    fn join_key(self, line: u32) -> u64 {
        self.draw(line, 0, u64::from(self.lines / 3 + 1))
    }

    /// Returns a record in the form of [`input_line`].
    pub fn line(self, line: u32) -> String {
        format!("{line} {} {}", self.join_key(line), self.words(line).join(" "))
    }

    /// Returns the keys under which a program counts or lists a record.
    pub(super) fn keys(self, program: Program, line: u32) -> Vec<String> {
        match program {
            Program::WordCount | Program::InvertedIndex => self.words(line).map(str::to_owned).to_vec(),
            Program::Sort => vec![self.words(line).join(" ")],
            Program::Join => vec![self.join_key(line).to_string()],
            Program::Reread(_) => Vec::new(),
        }
    }
}

/// Computes the output of a program without the bad records.
pub(super) fn expected(program: Program, input: Input, bad: &[u32]) -> BTreeMap<String, String> {
    let mut lines_of: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for line in (0..input.lines).filter(|line| !bad.contains(line)) {
        for key in input.keys(program, line) {
            lines_of.entry(key).or_default().push(line);
        }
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
            Program::Reread(_) => Vec::new(),
        }
    };
    lines_of
        .into_iter()
        .map(|(key, found)| (key, value(found).join(" ")))
        .filter(|(_, value)| !value.is_empty())
        .collect()
}

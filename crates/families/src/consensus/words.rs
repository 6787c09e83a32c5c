//! Decrees, ballots, values and operations, with their text forms.

use serde::{Serialize, Serializer};
use splitbrain_core::node::{NodeId, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use std::fmt;

/// An instance of consensus, printed as `d1`, `d2`, …
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Decree(pub u32);

/// A value that can be chosen. Every proposal in a run has a different value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Value(pub u64);

/// The number of a proposal, such as `b3.n2`. Ballots are ordered by round and then by node, so two nodes never have
/// the same ballot. Rounds start at 1. Round 0 is lower than every ballot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Ballot {
    /// The round. The proposer increases it with each attempt and skips rounds that it has heard of.
    pub round: u64,
    /// The proposer.
    pub node: NodeId,
}

/// A vote: an acceptor has accepted this value in this ballot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Vote {
    /// The ballot.
    pub ballot: Ballot,
    /// The value.
    pub value: Value,
}

/// An operation that a client can request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Op {
    /// Proposes a value and returns the value that is chosen.
    Propose(Decree, Value),
    /// Returns the value that is chosen. Waits if nobody has proposed one yet.
    Learn(Decree),
}

/// The result that a client receives: the chosen value of a decree.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Decided {
    /// The decree.
    pub decree: Decree,
    /// The chosen value.
    pub value: Value,
}

impl Op {
    /// Returns the decree of the operation.
    pub fn decree(&self) -> Decree {
        match self {
            Op::Propose(decree, _) | Op::Learn(decree) => *decree,
        }
    }
}

impl Decree {
    /// Returns the next decree.
    pub fn next(self) -> Decree {
        Decree(self.0 + 1)
    }
}

impl fmt::Display for Decree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "d{}", u64::from(self.0) + 1)
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.round == 0 { f.write_str("b0") } else { write!(f, "b{}.{}", self.round, self.node) }
    }
}

impl fmt::Display for Decided {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} is {}", self.decree, self.value)
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Propose(decree, value) => write!(f, "propose {decree} {value}"),
            Op::Learn(decree) => write!(f, "learn {decree}"),
        }
    }
}

debug_is_display!(Decree, Value, Ballot, Op, Decided);
serialised_as_text!(Decree, Ballot, Op);
field_values! {
    Decree: ["d1"];
    Value: ["5"];
    Ballot: ["b0", "b3.n2"];
    Op: ["propose d1 5", "learn d1"];
}

/// Serialises only the value, because the operation already contains the decree.
impl Serialize for Decided {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.value.serialize(serializer)
    }
}

/// Parses an operation from its `Display` text.
///
/// # Errors
/// Returns a sentence that names the text found and the values allowed.
pub fn parse_op(text: &str) -> Result<Op, String> {
    let wrong = || format!("`{text}` is not an operation: expected `propose d1 5` or `learn d1`");
    let words: Vec<&str> = text.split_whitespace().collect();
    let decree = |word: &str| {
        let number = word.strip_prefix('d').and_then(|number| number.parse::<u32>().ok());
        number.and_then(|number| number.checked_sub(1)).map(Decree).ok_or_else(wrong)
    };
    match words.as_slice() {
        ["propose", name, value] => Ok(Op::Propose(decree(name)?, Value(value.parse().map_err(|_| wrong())?))),
        ["learn", name] => Ok(Op::Learn(decree(name)?)),
        _ => Err(wrong()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_operation_is_read_as_it_is_written() {
        for text in ["propose d1 5", "propose d30 0", "learn d2"] {
            assert_eq!(parse_op(text).map(|op| op.to_string()), Ok(text.to_owned()));
        }
        for wrong in ["", "propose", "propose d1", "propose d0 5", "propose k1 5", "learn", "learn d1 5", "learn d-1"] {
            assert!(parse_op(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn ballots_are_ordered_by_round_then_by_node() {
        let ballot = |round, node| Ballot { round, node: NodeId::new(node) };
        assert!(ballot(1, 2) < ballot(2, 0) && ballot(2, 0) < ballot(2, 1));
        assert!(Ballot::default() < ballot(1, 0), "before every ballot");
        assert_eq!((Ballot::default().to_string(), ballot(3, 1).to_string()), ("b0".to_owned(), "b3.n2".to_owned()));
    }
}

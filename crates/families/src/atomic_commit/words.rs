//! Transactions, sites, keys and values, with their text forms.

use serde::{Serialize, Serializer};
use splitbrain_core::node::{SortedSet, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use std::fmt;

pub use crate::store::Element;

/// The id of a transaction: `t2.5` is the fifth transaction of epoch 2.
///
/// A single coordinator starts a new epoch at each restart, and a group starts one with each new leader. If a client
/// repeats a request, this can create another transaction, but at most one of them commits. A lower id means an *older*
/// transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Txn {
    /// The epoch, counted from 1.
    pub epoch: u32,
    /// The number in the epoch, counted from 1.
    pub number: u32,
}

/// A site, printed as `s1`, `s2`, …: a node or a group of nodes that holds some of the keys.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Site(pub u32);

/// The name of a value. Numbers start at 0 in code and at 1 in text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Key {
    /// A list, such as `k1`.
    List(u32),
    /// An account, such as `a1`.
    Account(u32),
    /// A place in a ring, such as `r1/8`. The length of the ring is part of the name, so every node knows its initial
    /// order.
    Ring {
        /// The number of the place.
        place: u32,
        /// The length of the ring.
        length: u32,
    },
}

/// The value of a key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    /// The elements of a list.
    List(Vec<Element>),
    /// The balance of an account, or the next place in a ring, counted from 1.
    Number(i64),
}

/// The initial balance of every account.
pub const OPENING_BALANCE: i64 = 100;

/// A step of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Step {
    /// Reads a key.
    Read(Key),
    /// Appends an element to a list. Elements are unique in a run.
    Append(Key, Element),
    /// Adds an amount, which can be negative, to an account. If the balance would become negative, the site votes
    /// against a commit.
    Add(Key, i64),
    /// Changes the next place after a place in a ring. The first number is the expected next place and the second one
    /// the new next place, both counted from 1. If the expected one is wrong, the site votes against a commit.
    Relink(Key, u32, u32),
}

/// A transaction that a client requests. Either all of its steps are executed, or none.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Op {
    /// The steps, in order.
    pub steps: Vec<Step>,
}

/// The result that a client receives.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Reply {
    /// The transaction was executed. Contains the results of its reads, in order.
    Committed(Vec<Value>),
    /// The transaction had no effect and never will, for example because a site could not execute its part.
    Aborted,
}

/// The decision on a transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Decision {
    /// All sites execute their parts.
    Commit,
    /// No site executes its part.
    Abort,
}

impl Key {
    /// Returns the site that holds the key. The cluster has `sites` sites.
    pub fn site(self, sites: u32) -> Site {
        match self {
            Key::List(number) | Key::Account(number) | Key::Ring { place: number, .. } => Site(number % sites),
        }
    }

    /// Returns the initial value.
    pub fn initial(self) -> Value {
        match self {
            Key::List(_) => Value::List(Vec::new()),
            Key::Account(_) => Value::Number(OPENING_BALANCE),
            Key::Ring { place, length } => Value::Number(i64::from((place + 1) % length) + 1),
        }
    }
}

impl Step {
    /// Returns the key that the step uses.
    pub fn key(self) -> Key {
        match self {
            Step::Read(key) | Step::Append(key, _) | Step::Add(key, _) | Step::Relink(key, ..) => key,
        }
    }

    /// Returns whether the step changes nothing.
    pub fn only_reads(self) -> bool {
        match self {
            Step::Read(_) => true,
            Step::Append(..) | Step::Add(..) | Step::Relink(..) => false,
        }
    }
}

impl Op {
    /// Returns the sites that the transaction touches. The cluster has `sites` sites.
    pub fn sites(&self, sites: u32) -> SortedSet<Site> {
        self.steps.iter().map(|step| step.key().site(sites)).collect()
    }

    /// Returns the steps of one site. The cluster has `sites` sites.
    pub fn part(&self, site: Site, sites: u32) -> Vec<Step> {
        self.steps.iter().copied().filter(|step| step.key().site(sites) == site).collect()
    }
}

impl fmt::Display for Txn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "t{}.{}", self.epoch, self.number)
    }
}

impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "s{}", u64::from(self.0) + 1)
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Key::List(number) => write!(f, "k{}", u64::from(*number) + 1),
            Key::Account(number) => write!(f, "a{}", u64::from(*number) + 1),
            Key::Ring { place, length } => write!(f, "r{}/{length}", u64::from(*place) + 1),
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::List(elements) => write!(f, "{elements:?}"),
            Value::Number(number) => fmt::Display::fmt(number, f),
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Read(key) => write!(f, "read {key}"),
            Step::Append(key, element) => write!(f, "append {key} {element}"),
            Step::Add(key, amount) => write!(f, "add {key} {amount}"),
            Step::Relink(key, expected, next) => write!(f, "relink {key} {expected} {next}"),
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps: Vec<String> = self.steps.iter().map(Step::to_string).collect();
        f.write_str(&steps.join("; "))
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Reply::Committed(values) => {
                let values: Vec<String> = values.iter().map(Value::to_string).collect();
                write!(f, "committed{}{}", if values.is_empty() { "" } else { ", read " }, values.join(" "))
            }
            Reply::Aborted => f.write_str("aborted"),
        }
    }
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Decision::Commit => "commit",
            Decision::Abort => "abort",
        })
    }
}

debug_is_display!(Txn, Site, Key, Value, Step, Op, Reply, Decision);
serialised_as_text!(Txn, Site, Key, Step, Op);
field_values! {
    Txn: ["t2.5"];
    Site: ["s1"];
    Key: ["k1"];
    Op: [];
    Decision: ["commit", "abort"];
}

impl Serialize for Value {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Value::List(elements) => elements.serialize(serializer),
            Value::Number(number) => serializer.serialize_i64(*number),
        }
    }
}

impl Serialize for Reply {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Reply::Committed(values) => values.serialize(serializer),
            Reply::Aborted => serializer.serialize_str("aborted"),
        }
    }
}

fn counted(word: &str) -> Option<u32> {
    word.parse::<u32>().ok()?.checked_sub(1)
}

fn key(word: &str) -> Option<Key> {
    let (kind, number) = (word.get(..1)?, word.get(1..)?);
    match (kind, number.split_once('/')) {
        ("k", None) => counted(number).map(Key::List),
        ("a", None) => counted(number).map(Key::Account),
        ("r", Some((place, length))) => {
            let (place, length) = (counted(place)?, length.parse().ok()?);
            (place < length).then_some(Key::Ring { place, length })
        }
        _ => None,
    }
}

fn step(text: &str) -> Option<Step> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let place = |word: &str| counted(word).map(|place| place + 1);
    match words.as_slice() {
        ["read", name] => Some(Step::Read(key(name)?)),
        ["append", name, element] => {
            { key(name).filter(|key| matches!(key, Key::List(_))).zip(element.parse().ok().map(Element)) }
                .map(|(key, element)| Step::Append(key, element))
        }
        ["add", name, amount] => key(name)
            .filter(|key| matches!(key, Key::Account(_)))
            .zip(amount.parse().ok())
            .map(|(key, amount)| Step::Add(key, amount)),
        ["relink", name, expected, next] => {
            let key = key(name)?;
            let (expected, next) = (place(expected)?, place(next)?);
            let fits = matches!(key, Key::Ring { length, .. } if expected <= length && next <= length);
            fits.then_some(Step::Relink(key, expected, next))
        }
        _ => None,
    }
}

/// Parses a transaction from its `Display` text.
///
/// # Errors
/// Returns a sentence that names the text found and the values allowed.
pub fn parse_op(text: &str) -> Result<Op, String> {
    let read = |part: &str| {
        step(part).ok_or_else(|| {
            format!(
                "`{}` is not a step of a transaction: expected `read k1`, `append k1 5`, `add a1 -5` or \
                 `relink r1/8 2 3`, joined by `; `",
                part.trim()
            )
        })
    };
    let steps = text.split(';').map(read).collect::<Result<Vec<_>, _>>()?;
    Ok(Op { steps })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transaction_is_read_as_it_is_written() {
        for text in [
            "read k1",
            "append k1 5; read k2",
            "add a1 -5; add a2 5",
            "relink r1/8 2 3; relink r8/8 1 2; read r3/8; read a4",
        ] {
            assert_eq!(parse_op(text).map(|op| op.to_string()), Ok(text.to_owned()));
        }
        for wrong in [
            "",
            "read",
            "read k0",
            "read r9/8",
            "read r1",
            "append a1 5",
            "append k1",
            "add k1 5",
            "add a1 x",
            "relink r1/8 9 1",
            "relink k1 1 2",
            "read k1;",
            "get k1",
            "rééad k1",
            "read é1",
        ] {
            assert!(parse_op(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn keys_lie_at_sites() {
        let op = parse_op("append k1 5; read k2; read k3; read r2/4").unwrap();
        assert_eq!(op.sites(2).into_iter().collect::<Vec<_>>(), [Site(0), Site(1)]);
        assert_eq!(op.part(Site(1), 2), parse_op("read k2; read r2/4").unwrap().steps);
    }

    #[test]
    fn a_ring_begins_as_a_circle() {
        let next = |place| Key::Ring { place, length: 3 }.initial();
        assert_eq!([next(0), next(1), next(2)], [Value::Number(2), Value::Number(3), Value::Number(1)]);
        assert_eq!(Key::Account(7).initial(), Value::Number(100));
    }
}

//! What a failed check has seen, as data.
//!
//! [`evidence!`] takes a kind and a format string. It keeps the arguments apart from the words, and all decisions read
//! only the kind and the arguments: whether two failures are the same, what shrinking keeps, and which steps a report
//! shows. The words can thus change freely.

mod arguments;
mod text;

pub use arguments::{Argument, AsValue, Probe, split_sentence};
pub use text::{first_clause, names_in};

use crate::node::{Nanos, NodeId, RequestId, SortedSet};
use crate::spec::story::Moment;
use std::borrow::{Borrow, Cow};
use std::fmt::{self, Write};
use std::hash::{Hash, Hasher};
use std::ops::Deref;

/// Creates [`Evidence`] from the name of its kind and a format string.
///
/// ```
/// # use splitbrain_core::node::NodeId;
/// # use splitbrain_core::spec::evidence::evidence;
/// let (first, second) = (NodeId::new(3), NodeId::new(0));
/// let found = evidence!("two-leaders", "two leaders in term {}: {first} and {second}", 7);
/// assert_eq!(found.to_string(), "two leaders in term 7: n4 and n1");
/// assert_eq!(Vec::from_iter(found.nodes()), [second, first]);
/// ```
///
/// The kind tells apart the ways in which one check can fail. Failure files store it, so it must never change.
#[macro_export]
macro_rules! evidence {
    ($kind:expr, $format:literal $(, $argument:expr)* $(,)?) => {
        $crate::spec::evidence::Evidence::new(
            $kind,
            &$crate::spec::evidence::split_sentence!(($crate::evidence_argument!) $format $(($argument))*),
        )
    };
}
pub use evidence;

/// Creates [`Evidence`] without a kind of its own: a part of a sentence, a frame around one, or a reason for a stall.
/// It takes the kind of the last evidence among its arguments, if there is any.
#[macro_export]
macro_rules! phrase {
    ($format:literal $(, $argument:expr)* $(,)?) => {
        $crate::evidence!("", $format $(, $argument)*)
    };
}
pub use phrase;

/// The kind of a violation, the things that it is about, and a sentence that says so.
///
/// It compares, hashes and serialises like its sentence, and dereferences to it.
#[derive(Clone, Default)]
// With a box, the result of a check fits into a register.
pub struct Evidence(Box<Content>);

#[derive(Clone, Default)]
struct Content {
    kind: Cow<'static, str>,
    parts: Vec<Part>,
    /// The parts, written one after the other.
    sentence: String,
}

#[derive(Clone, PartialEq)]
enum Part {
    Words(&'static str),
    Node(NodeId),
    Request(RequestId),
    /// Anything else, in the notation of traces: `t3`, `[t1 c2#4 put k1 5]`.
    Value(String),
    Moment(Moment),
    Since(Since),
}

/// The step that has last changed a value. It follows that value, in brackets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Since(pub u64);

impl Evidence {
    /// Use [`evidence!`].
    #[cold]
    #[inline(never)]
    pub fn new(kind: impl Into<Cow<'static, str>>, arguments: &[Argument]) -> Self {
        Evidence::of_arguments(kind.into(), arguments)
    }

    fn of_arguments(kind: Cow<'static, str>, arguments: &[Argument]) -> Self {
        let mut inherited = Cow::Borrowed("");
        let mut parts = Vec::with_capacity(arguments.len());
        for argument in arguments {
            match *argument {
                Argument::Words(words) => parts.push(Part::Words(words)),
                Argument::Node(node) => parts.push(Part::Node(node)),
                Argument::Request(request) => parts.push(Part::Request(request)),
                Argument::Value(value) => parts.push(Part::Value(value.to_string())),
                Argument::Moment(moment) => parts.push(Part::Moment(*moment)),
                Argument::Since(since) => parts.push(Part::Since(since)),
                Argument::Evidence(inner) => {
                    parts.extend_from_slice(&inner.0.parts);
                    if !inner.kind().is_empty() {
                        inherited.clone_from(&inner.0.kind);
                    }
                }
            }
        }
        Evidence::of_parts(if kind.is_empty() { inherited } else { kind }, parts)
    }

    fn of_parts(kind: Cow<'static, str>, parts: Vec<Part>) -> Self {
        let sentence = sentence(&parts, &Some);
        Evidence(Box::new(Content { kind, parts, sentence }))
    }

    /// Joins several sentences into one.
    pub fn join(all: &[Evidence], separator: &'static str) -> Self {
        let separated = all.iter().flat_map(|one| [Argument::Words(separator), Argument::Evidence(one)]);
        Evidence::new("", &Vec::from_iter(separated.skip(1)))
    }

    /// Returns the name of its kind. It is empty if the check can fail in only one way.
    pub fn kind(&self) -> &str {
        &self.0.kind
    }

    /// Returns the nodes that it is about.
    pub fn nodes(&self) -> SortedSet<NodeId> {
        let mut nodes = SortedSet::from_iter(self.values().into_iter().filter_map(|name| name.parse().ok()));
        for part in &self.0.parts {
            if let Part::Node(node) = part {
                nodes.insert(*node);
            }
        }
        nodes
    }

    /// Returns the requests that it is about.
    pub fn requests(&self) -> SortedSet<RequestId> {
        let mut requests = SortedSet::from_iter(self.values().into_iter().filter_map(|name| name.parse().ok()));
        for part in &self.0.parts {
            if let Part::Request(request) = part {
                requests.insert(*request);
            }
        }
        requests
    }

    /// Returns everything that it is about, as a trace writes it: nodes, requests, terms, keys and numbers.
    pub fn names(&self) -> SortedSet<String> {
        let mut names = SortedSet::from_iter(self.values().into_iter().map(str::to_owned));
        names.extend(self.nodes().iter().map(NodeId::to_string));
        names.extend(self.requests().iter().map(RequestId::to_string));
        names
    }

    /// Returns the names within the other arguments. A log entry, for example, contains a term and a request.
    fn values(&self) -> Vec<&str> {
        let mut names = Vec::new();
        for part in &self.0.parts {
            if let Part::Value(value) = part {
                names.extend(names_in(value));
            }
        }
        names
    }

    /// Returns whether other evidence has the same arguments. Steps do not count, because their numbers change when
    /// earlier steps go.
    pub fn has_arguments_of(&self, other: &Evidence) -> bool {
        let counts = |part: &&Part| matches!(part, Part::Node(_) | Part::Request(_) | Part::Value(_));
        self.0.parts.iter().filter(counts).eq(other.0.parts.iter().filter(counts))
    }

    /// Returns the sentence with other numbers for its steps. A step without a number is a node's first start.
    pub fn renumbered(&self, number: &dyn Fn(u64) -> Option<u64>) -> String {
        sentence(&self.0.parts, number)
    }

    /// Returns the same evidence with other nodes and values. An oracle within another one has its own names for them.
    #[must_use]
    pub fn renamed(&self, node: &dyn Fn(NodeId) -> NodeId, value: &dyn Fn(&str) -> String) -> Self {
        let rename = |part: &Part| match part {
            Part::Node(own) => Part::Node(node(*own)),
            Part::Value(own) => Part::Value(value(own)),
            other => other.clone(),
        };
        Evidence::of_parts(self.0.kind.clone(), self.0.parts.iter().map(rename).collect())
    }
}

fn sentence(parts: &[Part], number: &dyn Fn(u64) -> Option<u64>) -> String {
    let mut text = String::with_capacity(128);
    for part in parts {
        let written = match part {
            Part::Words(words) => text.write_str(words),
            Part::Value(value) => text.write_str(value),
            Part::Node(node) => write!(text, "{node}"),
            Part::Request(request) => write!(text, "{request}"),
            Part::Moment(moment) if moment.time > Nanos::ZERO => text.write_str(&moment.time.rounded()),
            Part::Moment(moment) => match number(moment.step) {
                Some(step) => write!(text, "step {step}"),
                None => text.write_str("start"),
            },
            Part::Since(Since(step)) => match number(*step) {
                Some(step) => write!(text, " (since step {step})"),
                None => Ok(()),
            },
        };
        written.expect("a string accepts all text");
    }
    text
}

/// Reads the sentence of a user's own check. Its first clause is the kind, and all its names count as arguments.
impl From<String> for Evidence {
    fn from(sentence: String) -> Self {
        Evidence::of_parts(first_clause(&sentence).into(), vec![Part::Value(sentence)])
    }
}

impl From<&str> for Evidence {
    fn from(sentence: &str) -> Self {
        sentence.to_owned().into()
    }
}

impl Deref for Evidence {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0.sentence
    }
}

impl Borrow<str> for Evidence {
    fn borrow(&self) -> &str {
        self
    }
}

impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.sentence.fmt(f)
    }
}

impl fmt::Debug for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.sentence.fmt(f)
    }
}

impl PartialEq for Evidence {
    fn eq(&self, other: &Self) -> bool {
        self.0.sentence == other.0.sentence
    }
}

impl Eq for Evidence {}

impl PartialEq<&str> for Evidence {
    fn eq(&self, sentence: &&str) -> bool {
        self.0.sentence == *sentence
    }
}

impl Hash for Evidence {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.sentence.hash(state);
    }
}

crate::serialised_as_text!(Evidence);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::ClientId;

    const REQUEST: RequestId = RequestId { client: ClientId::new(1), sequence: 4 };

    #[test]
    fn only_the_arguments_are_data() {
        let node = &NodeId::new(2);
        let entry = "[t1 c7#9 put k1 5]";
        let found = evidence!("lost", "unlike n9 and c9#9, {node} lacks {entry} for {} on {:?}", REQUEST, [node]);

        assert_eq!(found, "unlike n9 and c9#9, n3 lacks [t1 c7#9 put k1 5] for c2#4 on [n3]");
        assert_eq!(found.kind(), "lost");
        assert_eq!(Vec::from_iter(found.nodes()), [*node]);
        assert_eq!(Vec::from_iter(found.requests()), [REQUEST, "c7#9".parse().unwrap()]);
        assert_eq!(Vec::from_iter(found.names()), ["5", "c2#4", "c7#9", "k1", "n3", "put", "t1"]);
    }

    #[test]
    fn an_outer_sentence_keeps_the_data_of_the_inner_one() {
        let inner = evidence!("late", "{REQUEST} is late");
        assert_eq!(phrase!("in g2: {inner}").kind(), "late");
        assert_eq!(evidence!("of-group", "in g2: {inner}").kind(), "of-group");
        assert_eq!(phrase!("in g2: {inner}").names(), inner.names());
    }

    #[test]
    fn steps_get_other_numbers_but_words_that_look_like_them_do_not() {
        let name = "step 5";
        let at = Moment::new(Nanos::ZERO, 5);
        let found = phrase!("`{name}` is 1{} and 2{} until {at}", Since(5), Since(1));

        assert_eq!(found, "`step 5` is 1 (since step 5) and 2 (since step 1) until step 5");
        let renumbered = found.renumbered(&|step| (step == 5).then_some(2));
        assert_eq!(renumbered, "`step 5` is 1 (since step 2) and 2 until step 2");
    }

    #[test]
    fn the_text_of_a_user_has_a_kind_and_names() {
        let found = Evidence::from("n2 gives ticket 7 to c2#4, but c1#1 already has it");
        assert_eq!(found.kind(), "_ gives ticket _ to _");
        assert_eq!((found.nodes().len(), found.requests().len()), (1, 2));
    }
}

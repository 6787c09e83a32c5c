//! Messages and records that contain types of other libraries.
//!
//! Splitbrain hashes and prints every message and record. Types that cannot do that themselves, such as generated
//! protocol buffers, need only implement [`Foreign`].

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;

/// A type of another library that can be encoded.
pub trait Foreign: Clone + 'static {
    /// Returns the kind, such as the type of a message. Traces and schedules name messages by it.
    fn kind(&self) -> String;
    /// Returns the whole content as bytes. Equal values must have equal bytes.
    fn bytes(&self) -> Vec<u8>;
    /// Describes the content for people, without the kind.
    fn text(&self) -> String;
}

/// A value of another library, as a part of a message or a record.
#[derive(Clone)]
pub struct Wrapped<T>(pub T);

impl<T> Deref for Wrapped<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T: Foreign> Hash for Wrapped<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.bytes().hash(state);
    }
}

impl<T: Foreign> PartialEq for Wrapped<T> {
    fn eq(&self, other: &Self) -> bool {
        self.0.bytes() == other.0.bytes()
    }
}

impl<T: Foreign> Eq for Wrapped<T> {}

impl<T: Foreign> fmt::Debug for Wrapped<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {{ {} }}", self.0.kind(), self.0.text())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::Digest;

    /// It can neither be printed nor compared.
    #[derive(Clone)]
    struct Ping {
        round: u8,
    }

    impl Foreign for Ping {
        fn kind(&self) -> String {
            "Ping".to_owned()
        }
        fn bytes(&self) -> Vec<u8> {
            vec![self.round]
        }
        fn text(&self) -> String {
            format!("round: {}", self.round)
        }
    }

    #[test]
    fn a_wrapped_value_can_be_hashed_compared_and_printed() {
        let [one, same, two] = [1, 1, 2].map(|round| Wrapped(Ping { round }));
        assert_eq!((Digest::fingerprint(&one), &one), (Digest::fingerprint(&same), &same));
        assert!(Digest::fingerprint(&one) != Digest::fingerprint(&two) && one != two);
        assert_eq!((format!("{two:?}"), two.round), ("Ping { round: 2 }".to_owned(), 2));
    }
}

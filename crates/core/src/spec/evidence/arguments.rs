//! Sorts the arguments of `evidence!` by their types.

pub use splitbrain_macros::split_sentence;

use super::{Evidence, Since};
use crate::node::{NodeId, RequestId};
use crate::spec::story::Moment;
use std::fmt::Display;
use std::ops::Deref;

/// Turns one piece of a format string into an [`Argument`].
#[macro_export]
macro_rules! evidence_argument {
    ($words:literal) => {
        $crate::spec::evidence::Argument::Words($words)
    };
    ("{}", $value:expr) => {
        $crate::spec::evidence::Probe($crate::spec::evidence::AsValue(&$value)).argument()
    };
    ($style:literal, $value:expr) => {
        $crate::spec::evidence::Argument::Value(&format_args!($style, $value))
    };
}

/// A piece of a sentence.
#[derive(Clone, Copy)]
pub enum Argument<'a> {
    /// A piece of the format string.
    Words(&'static str),
    /// A node.
    Node(NodeId),
    /// A request.
    Request(RequestId),
    /// A time, or a step.
    Moment(&'a Moment),
    /// The step of a change.
    Since(Since),
    /// A part of the sentence that has its own arguments.
    Evidence(&'a Evidence),
    /// A value of any other type.
    Value(&'a dyn Display),
}

/// A type that has its own variant in [`Argument`].
pub trait Typed {
    /// Returns that variant.
    fn argument(&self) -> Argument<'_>;
}

impl Typed for NodeId {
    fn argument(&self) -> Argument<'_> {
        Argument::Node(*self)
    }
}

impl Typed for RequestId {
    fn argument(&self) -> Argument<'_> {
        Argument::Request(*self)
    }
}

impl Typed for Moment {
    fn argument(&self) -> Argument<'_> {
        Argument::Moment(self)
    }
}

impl Typed for Since {
    fn argument(&self) -> Argument<'_> {
        Argument::Since(*self)
    }
}

impl Typed for Evidence {
    fn argument(&self) -> Argument<'_> {
        Argument::Evidence(self)
    }
}

impl<T: Typed> Typed for &T {
    fn argument(&self) -> Argument<'_> {
        T::argument(self)
    }
}

impl<T: Typed> Typed for &mut T {
    fn argument(&self) -> Argument<'_> {
        T::argument(self)
    }
}

/// Has a method `argument` only if `T` is `Typed`. For other types, the compiler dereferences it and finds the method
/// of [`AsValue`]. Two implementations of one trait would overlap.
pub struct Probe<'a, T>(pub AsValue<'a, T>);

/// See [`Probe`].
pub struct AsValue<'a, T>(pub &'a T);

impl<'a, T: Typed> Probe<'a, T> {
    /// Returns the variant for this type.
    pub fn argument(&self) -> Argument<'a> {
        self.0.0.argument()
    }
}

impl<'a, T> Deref for Probe<'a, T> {
    type Target = AsValue<'a, T>;

    fn deref(&self) -> &AsValue<'a, T> {
        &self.0
    }
}

impl<'a, T: Display> AsValue<'a, T> {
    /// Returns the variant for all other types.
    pub fn argument(&self) -> Argument<'a> {
        Argument::Value(self.0)
    }
}

//! Former names, for code that was written against an earlier release.

#![expect(deprecated, reason = "former names refer to each other")]

use crate::node::{DurableShadow, Nanos, NotDurable, Protocol, Purpose, Requires, StepEnv};
use std::cell::Cell;

/// Whether the compiler generates code for functions that nothing calls.
///
/// The default of a renamed method calls the former method, whose default stops the build. Normally, this affects only
/// a node that implements neither. With dead code it would affect every node, so the default panics at run time.
pub(super) const LINKS_DEAD_CODE: bool = cfg!(link_dead_code);

thread_local! {
    static CALLED_PACE: Cell<bool> = const { Cell::new(false) };
}

/// The default of [`Protocol::base_timeout`].
pub(super) fn call_pace<N: Protocol>(config: &N::Config) -> Nanos {
    CALLED_PACE.set(true);
    N::pace(config)
}

/// Returns whether a protocol's `base_timeout` comes from `pace`. Such a protocol is older than [`Protocol::bugs`].
///
/// Rust cannot ask which methods a type overrides, so this function observes a call. That also works through wrappers.
#[doc(hidden)]
pub fn predates_bug_counts(base_timeout: impl FnOnce() -> Nanos) -> bool {
    CALLED_PACE.set(false);
    base_timeout();
    CALLED_PACE.get()
}

#[deprecated = "use `DurableShadow`"]
#[doc(hidden)]
pub type Behind<S> = DurableShadow<S>;

#[deprecated = "use `StepEnv`"]
#[doc(hidden)]
pub type Surroundings<'a, N> = StepEnv<'a, N>;

#[deprecated = "use `NotDurable`"]
#[doc(hidden)]
pub type Unbacked = NotDurable;

impl Purpose {
    #[deprecated = "use `Survivors`"]
    #[doc(hidden)]
    #[expect(non_upper_case_globals, reason = "replaces a variant")]
    pub const Core: Self = Self::Survivors;
}

/// A separate type, because an alias cannot rename variants in patterns.
#[deprecated = "use `Requires`"]
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Presupposes<F> {
    Nothing,
    OfSender(F),
    OfAnyone(F),
}

impl<F> Presupposes<F> {
    pub fn map<G>(self, wrap: impl FnOnce(F) -> G) -> Presupposes<G> {
        Requires::from(self).map(wrap).into()
    }
}

impl<F> From<Presupposes<F>> for Requires<F> {
    #[inline]
    fn from(claim: Presupposes<F>) -> Self {
        match claim {
            Presupposes::Nothing => Self::Nothing,
            Presupposes::OfSender(fact) => Self::FactOfSender(fact),
            Presupposes::OfAnyone(fact) => Self::FactOfAnyNode(fact),
        }
    }
}

impl<F> From<Requires<F>> for Presupposes<F> {
    #[inline]
    fn from(claim: Requires<F>) -> Self {
        match claim {
            Requires::Nothing => Self::Nothing,
            Requires::FactOfSender(fact) => Self::OfSender(fact),
            Requires::FactOfAnyNode(fact) => Self::OfAnyone(fact),
        }
    }
}

/// Lets old code call the former items of a trait on a node that implements the current ones. New nodes do not need it.
#[doc(hidden)]
#[macro_export]
macro_rules! former_names {
    (Node) => {
        #[expect(deprecated, reason = "the former method returns the former type")]
        fn backed(
            message: &Self::Message,
            from: $crate::node::NodeId,
            to: $crate::node::NodeId,
            durable: &Self::Stable,
        ) -> Result<$crate::node::Presupposes<$crate::node::Fact<Self>>, $crate::node::NotDurable> {
            Self::check_durable(message, from, to, durable).map(Into::into)
        }
    };
    (Protocol) => {
        fn pace(config: &Self::Config) -> $crate::node::Nanos {
            Self::base_timeout(config)
        }
    };
}

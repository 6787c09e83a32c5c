//! The closures of a test, and what the runs have shown about them.

use crate::Nodes;
use crate::evidence::Reader;
use crate::shape::Shape;
use splitbrain_core::design::never_true;
use std::any::Any;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) use splitbrain_core::design::{Property, PropertyKind as Kind};

/// Returns the beginning of the evidence if a property fails.
pub(crate) fn failure_of(Property { kind, name }: &Property) -> String {
    match kind {
        Kind::Always => format!("`{name}` is false"),
        Kind::Sometimes => format!("`{name}` was never true while all nodes were up"),
        Kind::Eventually => never_true(name).to_string(),
    }
}

/// A condition of the user. That of a script can fail without a panic.
pub(crate) type Condition<T> = Arc<dyn Fn(&T) -> Result<bool, String> + Send + Sync>;

/// Selects the properties that a run checks.
pub(crate) type Focus<'f> = &'f (dyn Fn(&Property) -> bool + Sync);

/// A property with its closure.
pub(crate) struct Check<A> {
    /// The index among all properties of the test.
    pub place: usize,
    pub property: Property,
    pub holds: Condition<Nodes<A>>,
}

/// The parts of a test that JSON cannot describe.
pub(crate) struct Rules<A> {
    pub shape: Shape,
    pub checks: Vec<Check<A>>,
    pub settings: Option<Arc<dyn Any + Send + Sync>>,
    pub constraint: Option<Condition<A>>,
    /// `None` if nobody can see what a property reads.
    pub reader: Option<Reader<A>>,
    pub seen: Arc<Seen>,
}

impl<A> Rules<A> {
    pub fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &Check<A>> {
        self.checks.iter().filter(move |check| check.property.kind == kind)
    }
}

impl<A> Default for Rules<A> {
    fn default() -> Self {
        let (shape, seen) = (Shape::default(), Seen::new(0));
        Rules { shape, checks: Vec::new(), settings: None, constraint: None, reader: None, seen }
    }
}

/// What has happened in any run of a test. Runs only write to it, so they stay independent of each other.
#[derive(Default)]
pub(crate) struct Seen {
    /// Whether a message, a timer or a request has changed a node.
    change: AtomicBool,
    /// Whether a node has answered a read.
    pub read: AtomicBool,
    /// Whether the exhaustive search is running, and whether a node has asked it for a generator.
    pub is_searching: AtomicBool,
    pub wants_rng: AtomicBool,
    /// For each property, whether it has held. Only `sometimes` uses this.
    held: Vec<AtomicBool>,
}

impl Seen {
    pub fn new(properties: usize) -> Arc<Self> {
        let held = (0..properties).map(|_| AtomicBool::new(false)).collect();
        Arc::new(Seen { held, ..Seen::default() })
    }

    pub fn note_change(&self) {
        raise(&self.change);
    }

    pub fn note_held(&self, place: usize) {
        raise(&self.held[place]);
    }

    pub fn has_change(&self) -> bool {
        self.change.load(Ordering::Relaxed)
    }

    pub fn has_held(&self, place: usize) -> bool {
        self.held[place].load(Ordering::Relaxed)
    }
}

pub(crate) fn is_raised(flag: &AtomicBool) -> bool {
    flag.load(Ordering::Relaxed)
}

/// Reads first, because a write in every step would make the cores compete for the cache line.
pub(crate) fn raise(flag: &AtomicBool) {
    if !flag.load(Ordering::Relaxed) {
        flag.store(true, Ordering::Relaxed);
    }
}

//! The optional kinds of search, and what they find.

use crate::bounds::Bounds;
use crate::report::Report;
use splitbrain_core::design::{Review, Usage};
use splitbrain_core::node::NodeId;

/// The name of the violation that [`Options::eventually`] reports.
pub const EVENTUALLY: &str = "eventually";

/// Options in addition to a [`Search`](super::Search). Start with the default, which only uses all cores, and set the
/// fields that differ.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Options {
    /// The number of threads; 0 for one per core. It changes no result. Handlers and oracles always run on the calling
    /// thread.
    pub jobs: usize,
    /// Treats states as one if they differ only in the names of interchangeable nodes. The search finds out which nodes
    /// these are, and verifies it for every step that it takes.
    pub symmetry: bool,
    /// Runs the history checks of the family, such as `linearizable`, whenever a request completes.
    pub histories: bool,
    /// The history checks to run although the family does not guarantee them.
    pub holds: Vec<String>,
    /// Lets nodes also crash between the effects of a step.
    pub crashes_in_steps: bool,
    /// Checks under weak fairness that the running nodes never wait forever. They wait while
    /// [`Oracle::is_quiescent`](splitbrain_core::spec::oracle::Oracle::is_quiescent) returns an error.
    pub eventually: bool,
    /// With `eventually`: assumes that a crashed node restarts at some time. Otherwise it may stay down.
    pub fair_restarts: bool,
    /// With `eventually`: the number of messages that may be lost. All others arrive if their receiver is up.
    pub losses: u32,
    /// The maximum number of messages in flight. If a step sends more, the search tries every way to lose the excess.
    pub in_flight: Option<u32>,
    /// With [`Messages::Bag`](super::Messages::Bag): leaves a message in the network if its delivery would have no
    /// effect. This saves states and hides no violation of an invariant.
    pub skips_ignored: bool,
    /// In the search of a scenario: the nodes at which requests arrive. Empty for all nodes.
    pub requests_at: Vec<NodeId>,
    /// In the search of a scenario: the requests, such as `put` or `get k1 at n2`. They replace the drawn ones.
    pub requests: Vec<String>,
    /// The maximum number of timers that fire, over all nodes. In the search of a scenario, it replaces the default
    /// state constraint of a built-in protocol.
    pub timers: Option<u32>,
    /// In the search of a scenario: begins at the end of its schedule. All limits count from there.
    pub after_schedule: bool,
    /// Whether a request arrives at only one of its nodes, because its client never repeats it.
    pub requests_arrive_once: bool,
    /// Whether the caller judges what the search has used of a script, together with other runs.
    pub skips_review: bool,
    /// The nodes that never crash.
    pub(crate) spared: Vec<NodeId>,
    /// `None` if messages can overtake each other.
    pub(crate) order: Option<LinkOrder>,
}

/// What may happen to the messages on links that keep their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LinkOrder {
    pub may_lose: bool,
    pub may_repeat: bool,
}

impl LinkOrder {
    /// Returns whether the message with this number can arrive after the one that has arrived `last`.
    pub fn admits(self, number: u32, last: u32) -> bool {
        number == last + 1 || self.may_lose && number > last || self.may_repeat && number == last
    }
}

impl Options {
    /// Returns the reason why these options cannot be combined, if there is one.
    pub fn conflict(&self) -> Option<&'static str> {
        if self.eventually && self.symmetry {
            Some("`eventually` cannot be combined with `symmetry`: fairness must tell the nodes apart")
        } else if self.eventually && self.in_flight.is_some() {
            Some("`eventually` cannot be combined with `in_flight`: that limit would lose messages forever")
        } else if self.eventually && self.skips_ignored {
            Some("`eventually` cannot be combined with `skips_ignored`: a message that comes too early must count")
        } else if self.eventually && self.timers.is_some() {
            Some("`eventually` cannot be combined with `timers`: a node may need one more to recover")
        } else if self.symmetry && self.after_schedule {
            Some("`symmetry` cannot be combined with `after_schedule`: the schedule tells the nodes apart")
        } else if self.order.is_some() && (self.symmetry || self.losses > 0 || self.after_schedule) {
            Some("links that keep their order cannot be combined with `symmetry`, `losses` or `after_schedule`")
        } else if self.in_flight == Some(0) {
            Some("`in_flight` is 0, so no message could arrive: expected at least 1")
        } else {
            None
        }
    }
}

/// The result of a search with [`Options`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Findings {
    /// What every search reports.
    pub report: Report,
    /// For a violation of [`EVENTUALLY`], the index of the line of its schedule at which the cycle begins. The cycle
    /// is empty if no step is possible.
    pub cycle_start: Option<usize>,
    /// The reason why `eventually` or a history check has no verdict.
    pub undecided: Option<String>,
    /// If `eventually` is undecided: a schedule after which the search found no way to end the wait.
    pub unresolved: Vec<String>,
    /// Whether a node has written a record without waiting for it. The search makes it durable at once.
    pub has_lazy_writes: bool,
    /// The number of checks of the family's invariants after all nodes had started.
    pub checks_after_start: u64,
    /// With `eventually`: the number of states in which running nodes wait.
    pub waiting: usize,
    /// With `symmetry`: the groups of interchangeable nodes.
    pub interchangeable: Vec<Vec<NodeId>>,
    /// With `histories`: the history checks that apply, and how many histories each has checked.
    pub histories: Vec<(&'static str, u64)>,
    /// What the search has covered.
    pub bounds: Bounds,
    /// The properties of a design that must hold sometimes, and have.
    pub reached: Vec<&'static str>,
    /// Those that must hold eventually, if the search has not checked that.
    pub unchecked: Vec<&'static str>,
    /// Whether the design assumes that messages are on time, which the search does not.
    pub assumes_timing: bool,
    /// Whether a node has read its clock, which stands still in the search although timers fire.
    pub reads_clock: bool,
    /// What the search has used of a script.
    pub usage: Usage,
    /// What that says about a pass.
    pub review: Review,
    /// The options that have never acted, each with what is missing.
    pub(crate) idle_options: Vec<(&'static str, &'static str)>,
    /// The index of the first line of the schedule that cannot be played, and the reason.
    pub(crate) unplayable: Option<(usize, String)>,
}

impl Findings {
    pub(super) fn of(report: Report) -> Self {
        Findings {
            report,
            cycle_start: None,
            undecided: None,
            unresolved: Vec::new(),
            has_lazy_writes: false,
            checks_after_start: 0,
            waiting: 0,
            interchangeable: Vec::new(),
            histories: Vec::new(),
            bounds: Bounds::default(),
            reached: Vec::new(),
            unchecked: Vec::new(),
            assumes_timing: false,
            reads_clock: false,
            usage: Usage::new(),
            review: Review::default(),
            idle_options: Vec::new(),
            unplayable: None,
        }
    }
}

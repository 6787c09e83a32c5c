//! The failpoints of a run. The engine arms them, a supervisor stops its program at one, and the engine then carries
//! out the fault.
//!
//! Arming is no step of a node, so a run stays exactly the same until a failpoint strikes.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::node::{Nanos, NodeId, SortedSet};
use crate::programs::places::{CallKind, Place, PlaceId, matches_pattern};
use crate::spec::evidence::Evidence;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::rc::Rc;
use std::sync::Arc;

/// When a failpoint strikes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Side {
    /// The call has not begun.
    #[default]
    Before,
    /// The call is complete, but has not returned.
    After,
}

impl Side {
    /// Returns its name in a scenario.
    pub fn word(self) -> &'static str {
        match self {
            Side::Before => "before",
            Side::After => "after",
        }
    }
}

/// What happens at a failpoint.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FailpointAction {
    /// The processes of the server die.
    #[default]
    Kill,
    /// The node loses power.
    Crash,
    /// All nodes lose power.
    CrashAll,
    /// The call fails with `EIO`, or a send with `ENOBUFS`.
    Error,
    /// The thread stops, and all others continue.
    Stall,
    /// All threads of the server stop. Its machine still receives packets.
    Pause,
}

impl FailpointAction {
    /// Returns its name in a scenario.
    pub fn word(self) -> &'static str {
        match self {
            FailpointAction::Kill => "kill",
            FailpointAction::Crash => "crash",
            FailpointAction::CrashAll => "crash-all",
            FailpointAction::Error => "error",
            FailpointAction::Stall => "stall",
            FailpointAction::Pause => "pause",
        }
    }

    /// Returns whether it cuts the power, so that unsynced data can be lost.
    pub fn is_power_failure(self) -> bool {
        matches!(self, FailpointAction::Crash | FailpointAction::CrashAll)
    }
}

/// The conditions that a call must meet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selector {
    pub place: Option<PlaceId>,
    pub call: Option<CallKind>,
    pub file: Option<String>,
    pub function: Option<String>,
    pub line: Option<String>,
}

impl Selector {
    pub fn matches(&self, ObservedCall { place: at, object, .. }: &ObservedCall) -> bool {
        let Selector { place, call, file, function, line } = self;
        let is_logged = |part: &String| object.contains(part) || at.subject.trim_matches('"') == part;
        // Failpoints of earlier releases must not begin to count reads.
        let is_any_call = at.call != CallKind::Read || place.is_some();
        place.is_none_or(|id| id == at.id || id == at.former_id)
            && call.map_or(is_any_call, |call| call == at.call)
            && file.as_ref().is_none_or(|file| at.call.is_on_disk() && matches_pattern(file, object))
            && function.as_ref().is_none_or(|function| has_callers(function, &at.functions))
            && line.as_ref().is_none_or(|part| at.call == CallKind::Log && is_logged(part))
    }
}

/// Stands between two callers in the `function` of a failpoint.
pub const CALLED_BY: &str = " < ";

/// Returns whether each part of a `function` is in the name of a caller, in this order. The innermost is the first.
pub fn has_callers(function: &str, callers: &[String]) -> bool {
    let mut callers = callers.iter();
    function.split(CALLED_BY).all(|part| callers.any(|name| name.contains(part)))
}

/// A failpoint that waits for its call.
#[derive(Debug)]
pub struct Armed {
    /// The number of its occurrence among all faults of the run.
    pub by: usize,
    pub nodes: Vec<NodeId>,
    pub selector: Selector,
    /// The number of matching calls that may still pass.
    pub spared: u32,
    pub side: Side,
    pub action: FailpointAction,
}

/// A call at a place.
#[derive(Clone, Debug)]
pub struct ObservedCall {
    pub time: Nanos,
    pub node: NodeId,
    pub place: Arc<Place>,
    /// Its exact path in the data folder, its text, or a phrase for its receiver.
    pub object: String,
}

impl ObservedCall {
    pub fn path(&self) -> Option<&str> {
        self.place.call.is_on_disk().then_some(&self.object)
    }
}

/// A call at which a failpoint strikes.
#[derive(Clone, Debug)]
pub struct Strike {
    pub by: usize,
    pub side: Side,
    pub action: FailpointAction,
    pub call: ObservedCall,
}

impl Strike {
    pub fn describe(&self) -> String {
        format!("{} {} {}", self.action.word(), self.side.word(), self.call.place)
    }
}

/// What has happened at the places of a run.
#[derive(Debug, Default)]
pub struct Observed {
    pub calls: Vec<ObservedCall>,
    pub strikes: Vec<Strike>,
    /// See [`Monitor::work`](crate::programs::monitor::Monitor::work).
    pub work: u64,
    pub landmarks: Vec<Landmark>,
    pub disks: Option<Arc<dyn CrashStates>>,
}

/// An event from which a hunt learns what a node was doing at a call.
#[derive(Clone, Copy, Debug)]
pub struct Landmark {
    pub time: Nanos,
    pub node: NodeId,
    pub event: Milestone,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Milestone {
    /// It has acknowledged an operation that changes data.
    Acknowledges,
    /// Its server has been started, and is not ready yet.
    Starts,
    IsReady,
    /// Its server has ended, by itself or not.
    Ends,
    Leads,
}

/// The disks that a run would have left if it had ended at one of its calls. A restart of a single node from such a
/// disk costs a small part of a run (Pillai et al. 2014, "All File Systems Are Not Created Equal").
pub trait CrashStates: Debug + Send + Sync {
    /// Starts only the node of the call with this index in [`Observed::calls`]. With a `choice`, it has lost power
    /// there, and otherwise it has been killed. Returns `None` if an earlier restart has had the same disk.
    fn restart(&self, call: usize, side: Side, choice: Option<u32>) -> Option<Restart>;
}

/// The result of [`CrashStates::restart`].
#[derive(Clone, Debug)]
pub struct Restart {
    /// How the server has ended, or that it has not become ready. Perhaps that is only because it is alone.
    pub failure: Option<Evidence>,
    pub work: u64,
}

pub type SharedFailpoints = Rc<RefCell<Failpoints>>;

/// Looks at the latest of the observed calls, and may arm a failpoint for it.
pub struct Ambush(pub Box<OnCall>);

type OnCall = dyn FnMut(&Observed) -> Option<Armed>;

impl Debug for Ambush {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Ambush")
    }
}

#[derive(Debug, Default)]
pub struct Failpoints {
    /// The true time of the current step.
    pub now: Nanos,
    pub armed: Vec<Armed>,
    /// The strikes that the engine has not carried out yet.
    pub struck: Vec<Strike>,
    /// The occurrences that keep threads from running.
    pub holding: BTreeSet<usize>,
    /// For each node that has lost power, the number that selects what its disk has kept, if the fault has one.
    pub disk_states: BTreeMap<NodeId, u32>,
    /// The hashes of the paths that servers have created as mkstemp(3) does.
    pub temporary_files: SortedSet<u64>,
    pub observed: Option<Observed>,
    /// It sees each call at which no other failpoint is due.
    pub ambush: Option<Ambush>,
}

impl Failpoints {
    /// Returns whether the calls of a node need their places, which take time to find.
    pub fn needs_places(&self, node: NodeId) -> bool {
        self.observed.is_some() || self.armed.iter().any(|armed| armed.nodes.contains(&node))
    }

    pub fn note(&mut self, node: NodeId, event: Milestone) {
        if let Some(observed) = &mut self.observed {
            observed.landmarks.push(Landmark { time: self.now, node, event });
        }
    }

    /// Counts a call, and returns the strike that is due at it.
    pub fn count_call(&mut self, node: NodeId, place: Arc<Place>, object: String) -> Option<Strike> {
        let call = ObservedCall { time: self.now, node, place, object };
        let strike_of = |it: &Armed| Strike { by: it.by, side: it.side, action: it.action, call: call.clone() };

        let mut due = None;
        for armed in self.armed.iter_mut().filter(|it| it.nodes.contains(&node) && it.selector.matches(&call)) {
            if armed.spared > 0 {
                armed.spared -= 1;
            } else if due.is_none() {
                due = Some(strike_of(armed));
            }
        }

        let Some(observed) = &mut self.observed else { return due };
        observed.calls.push(call.clone());
        if let (None, Some(Ambush(look))) = (&due, &mut self.ambush)
            && let Some(armed) = look(observed)
        {
            due = Some(strike_of(&armed));
            self.armed.push(armed);
        }
        due
    }

    /// Returns false if the failpoint is no longer armed. A call can outlast the faults, or another one can end first.
    pub fn strike(&mut self, strike: &Strike) -> bool {
        if self.armed.extract_if(.., |armed| armed.by == strike.by).count() == 0 {
            return false;
        }

        // After an error, the thread continues at once.
        if strike.action != FailpointAction::Error {
            self.holding.insert(strike.by);
        }
        self.struck.push(strike.clone());
        if let Some(observed) = &mut self.observed {
            observed.strikes.push(strike.clone());
        }
        true
    }
}

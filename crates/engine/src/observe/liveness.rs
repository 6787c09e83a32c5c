//! Liveness checks during a run: clients must be served while enough nodes work.
//!
//! In a *stable period*, enough nodes for the family are up, connected and free of faults. Every other node is down or
//! disconnected from all of them. The cluster is in the same state when it settles at the end of a run, so the
//! protocol's time limits apply. Any change of a fault ends the stable period and may begin a new one.
//!
//! *Calm* begins one base timeout after the last lost or late message. Until then, a node may not have noticed what it
//! has missed. All limits count from there. The time that a client spends at a node that cannot serve it does not
//! count.
//!
//! At first the protocol has time to recover: to elect a leader, to resolve transactions in doubt, and to bring lagging
//! nodes up to date. If one of the fault-free nodes leads, the protocol has recovered. From then on:
//!
//! - Every client completes an operation within the protocol's time limit (`progress`).
//! - On average, clients wait no longer than the protocol's message rounds take (`throughput`).
//! - Clients do not give up on one kind of operation again and again without completing any (`every-kind-served`).
//! - Nodes meet their obligations. For example, they complete a transfer of leadership that they have started
//!   (`in-due-time`).
//!
//! In families with leaders, a leader must be elected within the time for recovery (`leader-elected`). A leader that
//! all nodes have heard from must keep leading until the stable period ends (`leader-kept`).
//!
//! A check is counted only if its result is known: what it waits for has happened, or the stable period has lasted
//! longer than its limit.
//!
//! The limits allow for retries, back-off and redirects. A lossy network gets longer limits, or none if it loses too
//! many messages. What a run has not judged by the strict limits, it judges in overtime: see `run/phases/overtime.rs`.

mod judged;
mod leader;
mod members;
mod obligations;
mod service;

pub(crate) use judged::DueChecks;

use crate::observe::checks::Violation;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::family::Invariant;

/// The liveness checks during a run. They depend on time, so they do not apply to schedules.
pub const LIVENESS: &[Invariant] = &[
    Invariant {
        name: "progress",
        meaning: "while enough nodes are up, connected and undisturbed, every client completes an operation within \
                  the protocol's limit",
        source: "the protocol's own timeouts; Dwork, Lynch & Stockmeyer 1988 (partial synchrony)",
    },
    Invariant {
        name: "every-kind-served",
        meaning: "while enough nodes are up, connected and undisturbed, clients complete operations of every kind \
                  that they request",
        source: "the protocol's own timeouts; Alpern & Schneider 1985 (starvation freedom)",
    },
    Invariant {
        name: "in-due-time",
        meaning: "while enough nodes are up, connected and undisturbed, every action that a node starts, such as a \
                  transfer of leadership, completes",
        source: "the protocol's own rules; Ongaro's thesis 2014, section 3.10",
    },
    Invariant {
        name: "throughput",
        meaning: "while enough nodes are up, connected and undisturbed, operations take on average at most twice as \
                  long as the protocol's rounds of messages and syncs",
        source: "the number of message delays in the protocol's normal case; Little's law",
    },
    Invariant {
        name: "leader-elected",
        meaning: "while enough nodes are up, connected and undisturbed, one of them becomes the leader within the \
                  protocol's limit",
        source: "Ongaro & Ousterhout 2014, section 5.2 (randomized timeouts end split votes)",
    },
    Invariant {
        name: "leader-kept",
        meaning: "while enough nodes are up, connected and undisturbed, a leader that all of them know keeps leading",
        source: "Ongaro & Ousterhout 2014, section 5.6 (broadcast time well below the election timeout)",
    },
];

const PROGRESS: usize = 0;
pub(crate) const EVERY_KIND_SERVED: usize = 1;
const IN_DUE_TIME: usize = 2;
const THROUGHPUT: usize = 3;
const LEADER_ELECTED: usize = 4;
const LEADER_KEPT: usize = 5;

/// The time limits of a protocol in a stable period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LivenessBounds {
    /// The maximum time until the protocol serves clients again after a disturbance, and until it has a leader.
    pub recovery: Nanos,
    /// The maximum time that a client waits for an operation after the recovery, if the nodes that it asks reply.
    pub steady: Nanos,
    /// The time that a client loses on a node that does not reply, before it asks another one.
    pub attempt: Nanos,
    /// The maximum average waiting time of the clients. `None` means no limit.
    pub average: Option<Nanos>,
    /// The maximum time until all nodes have heard from a leader, which then keeps leading until the next disturbance.
    /// `None` if leaders also change for other reasons.
    pub heard: Option<Nanos>,
    /// The time from the last lost or late message until calm begins.
    pub unnoticed: Nanos,
    /// The maximum time until a node meets an obligation, such as a transfer of leadership that it has started.
    pub due: Nanos,
    /// The time until a missing item arrives, for example a log entry.
    pub exchange: Nanos,
    /// The number of missing items that arrive together.
    pub batch: u64,
}

/// A client that waits for an operation to complete, and since when.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Wait {
    pub client: u32,
    pub since: Nanos,
}

/// An operation that has ended: its client, its kind, its start, and whether it completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ended {
    pub client: u32,
    pub kind: usize,
    pub begun: Nanos,
    pub done: bool,
}

/// A stable period, in which enough nodes work without faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StablePeriod {
    /// The end of the last disturbance.
    pub since: Nanos,
    /// The time from which the limits count.
    pub calm: Nanos,
    /// The time by which the protocol must have recovered, even if no leader is known.
    pub ready: Nanos,
    /// For each node, whether it is free of faults.
    pub nodes: Vec<bool>,
    /// For each node, whether it is also a member. A spare node may know no leader.
    pub serving: Vec<bool>,
    /// Whether other nodes are still connected to some of these. Clients may then wait, and the only promise is that
    /// the leader keeps its role.
    pub only_leader: bool,
}

impl StablePeriod {
    /// Returns whether all nodes are free of faults.
    fn is_whole(&self) -> bool {
        self.nodes.iter().all(|liveness| *liveness)
    }
}

/// The search of a client for a node that serves it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Search {
    /// The start of its current attempt, if that is at a node that cannot serve.
    astray_since: Option<Nanos>,
    /// The time of its earlier such attempts, since it last completed an operation.
    lost: Nanos,
}

/// The failures of one kind of operation since the last one that completed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Unserved {
    /// The number of operations that clients gave up.
    given_up: u64,
    /// The total time that clients have waited for them in the stable period.
    waited: Nanos,
}

/// The state of the liveness checks.
#[derive(Clone, Debug, Default)]
pub(crate) struct LivenessMonitor {
    /// `None` if there are no time limits, for example because the network loses too many messages.
    bounds: Option<LivenessBounds>,
    deadline: Nanos,
    names: &'static [&'static str],
    has_leaders: bool,
    /// The current stable period.
    period: Option<StablePeriod>,
    /// For each client, whether an operation of it has completed in this stable period.
    served: Vec<bool>,
    /// The number of clients that work.
    clients: u64,
    searches: Vec<Search>,
    /// The number of operations that began after the recovery and completed, and the total time that clients waited for
    /// them.
    done: u64,
    waited: Nanos,
    /// Failures by kind of operation.
    unserved: Vec<Unserved>,
    /// The leader among the fault-free nodes with the start of its term, and the time since which this has been the
    /// case in the current stable period.
    leads: Option<(NodeId, Nanos)>,
    leads_since: Nanos,
    /// A leader that all nodes had heard from before some links were cut. It must keep its role.
    known_to_all: Option<NodeId>,
    /// The open obligations of nodes: number, description and start.
    obligations: Vec<(u64, String, Nanos)>,
    /// Obligations with a lower number are obsolete.
    met_before: u64,
    /// The latest look at an open change of members.
    look: Option<members::Look>,
    /// The number of times that each check was made, in the order of [`LIVENESS`]. Checks that could not have failed
    /// are not counted: in a stable period that is shorter than the limit, no client can have waited too long.
    pub checked: [u64; LIVENESS.len()],
    /// The same at the beginning of the current stable period.
    checked_before: [u64; LIVENESS.len()],
    /// The waiting time that came closest to its limit, and this limit. Covers only waits in stable periods, after the
    /// recovery.
    longest_wait: (Nanos, Nanos),
    /// The first failure of each check.
    pub found: [Option<Violation>; LIVENESS.len()],
    /// The failed checks, in the order of their failures.
    finds: Vec<usize>,
}

/// The time and the circumstances of a check.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Circumstances {
    pub now: Nanos,
    /// The current step, or 0 if it is not known.
    pub step: u64,
    /// The current leader and the time since which it has led without interruption, in families with leaders.
    pub led: Option<(NodeId, Nanos)>,
}

impl LivenessMonitor {
    pub fn new(
        bounds: Option<LivenessBounds>,
        clients: u32,
        deadline: Nanos,
        names: &'static [&'static str],
        has_leaders: bool,
    ) -> Self {
        LivenessMonitor {
            bounds,
            deadline,
            names,
            has_leaders,
            served: vec![false; clients as usize],
            clients: clients.into(),
            searches: vec![Search::default(); clients as usize],
            unserved: vec![Unserved::default(); names.len()],
            ..LivenessMonitor::default()
        }
    }

    /// Returns whether there are any time limits to check.
    pub fn is_on(&self) -> bool {
        self.bounds.is_some()
    }

    /// Replaces the time limits. Called after the faults, when the network no longer loses messages.
    pub fn go_by(&mut self, bounds: Option<LivenessBounds>) {
        self.bounds = bounds;
    }

    /// Returns when calm begins, given the arrival of the last late message.
    pub fn calm(&self, disturbed_until: Nanos) -> Nanos {
        disturbed_until + self.bounds.map_or(Nanos::ZERO, |bounds| bounds.unnoticed)
    }

    /// Returns when the protocol must have recovered if calm begins at `since`. `missing` and `unseen`
    /// describe what the nodes lack, as in `Backlog`.
    pub fn ready(&self, since: Nanos, missing: u64, unseen: u64) -> Nanos {
        let Some(bounds) = self.bounds else { return Nanos(u64::MAX) };
        let exchanges = missing.div_ceil(bounds.batch.max(1)).saturating_add(unseen);
        since + bounds.recovery + bounds.exchange * exchanges
    }

    /// Starts a new stable period, or none.
    pub fn begin(&mut self, period: Option<StablePeriod>, moment: Circumstances) {
        // A node that returns from a fault has not heard from the leader, nor the leader from it.
        let only_shrinks = match (&self.period, &period) {
            (Some(old), Some(new)) => new.only_leader && new.nodes.iter().zip(&old.nodes).all(|(is, was)| is <= was),
            (None, _) | (_, None) => false,
        };
        self.known_to_all = self.known_to_all(moment).filter(|_| only_shrinks);
        self.period = period;
        self.checked_before = self.checked;
        self.obligations.clear();
        self.look = None;
        self.served.fill(false);
        self.searches.fill(Search::default());
        (self.done, self.waited) = (0, Nanos::ZERO);
        self.unserved.fill(Unserved::default());
        (self.leads, self.leads_since) = (self.led_by(moment), moment.now);
    }

    /// Makes the pending checks at the end of a stable period or of the faults.
    pub fn end(&mut self, waits: Vec<Wait>, moment: Circumstances) {
        for wait in waits {
            self.on_wait(wait, moment);
        }
        self.close_leader(moment);
        self.check_obligations(moment);
    }

    /// Returns the time from which the protocol must serve clients, which may be in the future. Returns `None` outside
    /// of stable periods.
    pub fn serves_since(&self, moment: Circumstances) -> Option<Nanos> {
        let period = self.period.as_ref().filter(|period| !period.only_leader)?;
        let lag = period.ready.saturating_sub(period.calm + self.bounds?.recovery);
        let led = self.led_by(moment).map(|(_, since)| since.max(period.calm) + lag);
        Some(led.unwrap_or(period.ready).min(period.ready))
    }

    /// Returns for each node whether it is free of faults. Returns `None` outside of stable periods.
    pub fn nodes(&self) -> Option<&Vec<bool>> {
        self.period.as_ref().map(|period| &period.nodes)
    }

    /// Names the fault-free nodes and the start of the stable period, for use as evidence.
    fn circumstances(&self, moment: Circumstances) -> String {
        let Some(period) = &self.period else { return String::new() };
        let named = NodeId::all(period.nodes.len() as u32).filter(|node| period.nodes[node.index()]);
        let who = match period.nodes.len() {
            count if period.is_whole() && count > 5 => format!("all {count} nodes"),
            _ => named.map(|node| node.to_string()).collect::<Vec<_>>().join(", "),
        };
        let led = match self.led_by(moment) {
            Some((leader, since)) => format!(" and {leader} had led since {}", since.rounded()),
            None => String::new(),
        };
        let since = if period.since == Nanos::ZERO { "the start".to_owned() } else { period.since.rounded() };
        format!("although {who} had been up and connected since {since}{led}")
    }

    #[cold]
    fn find(&mut self, place: usize, evidence: Evidence, moment: Circumstances) {
        let invariant = LIVENESS[place].name;
        let violation = Violation { invariant, evidence, step: moment.step, time: moment.now, node: None };
        self.found[place] = Some(violation);
        self.finds.push(place);
    }

    /// Returns the number of failed checks.
    #[inline]
    pub fn finds(&self) -> usize {
        self.finds.len()
    }

    /// Withdraws all failures except the first `kept`, because it has turned out that too few nodes were free of
    /// faults.
    #[cold]
    pub fn take_back(&mut self, kept: usize) {
        for place in self.finds.drain(kept..) {
            self.found[place] = None;
        }
        if self.longest_wait.0 > self.longest_wait.1 {
            self.longest_wait = (Nanos::ZERO, Nanos::ZERO);
        }
    }

    /// Returns the first failure of each check. A failure that was detected through a fact has no step yet and gets the
    /// last step, `steps`.
    pub fn found(&self, steps: u64) -> Vec<Violation> {
        let at_last = |found: &Violation| match found.step {
            0 => Violation { step: steps, ..found.clone() },
            _ => found.clone(),
        };
        self.found.iter().flatten().map(at_last).collect()
    }

    /// Returns the names of the checks that were made, and how often.
    pub fn counts(&self) -> Vec<(&'static str, u64)> {
        let names = LIVENESS.iter().map(|invariant| invariant.name);
        names.zip(self.checked).filter(|(_, checked)| *checked > 0).collect()
    }
}

#[cfg(test)]
mod tests;

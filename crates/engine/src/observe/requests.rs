//! The table of a run's requests. Every figure about clients is a function of it.

use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::values::percentile;
use std::ops::Range;

/// How a request ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It did what its client wanted.
    Ok,
    /// The data did not allow it, like a transfer from an empty account. That is a correct answer, and so a success.
    Aborted,
    /// Its answer was of no use, like a list of dead nodes.
    Failed,
    /// Its client gave up, and knows that it had no effect.
    Refused,
    /// Its client gave up, and does not know whether it had an effect.
    Unknown,
    /// It found all clients of `workload.arrivals` busy.
    Dropped,
    /// The run ended first.
    Waiting,
}

impl Outcome {
    /// Returns whether the cluster has given a correct and final answer.
    pub fn is_success(self) -> bool {
        matches!(self, Outcome::Ok | Outcome::Aborted)
    }

    /// Returns its name in `requests.csv`.
    pub fn word(self) -> &'static str {
        match self {
            Outcome::Ok => "ok",
            Outcome::Aborted => "aborted",
            Outcome::Failed => "failed",
            Outcome::Refused => "refused",
            Outcome::Unknown => "unknown",
            Outcome::Dropped => "dropped",
            Outcome::Waiting => "waiting",
        }
    }
}

/// What a request needs in order to succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needs {
    /// Several nodes.
    Cluster,
    /// One node, like a local read.
    Node,
    /// A change by another client. A correct cluster may leave it waiting, so no figure counts it.
    Client,
}

impl Needs {
    /// Returns its name in `requests.csv`.
    pub fn word(self) -> &'static str {
        match self {
            Needs::Cluster => "cluster",
            Needs::Node => "node",
            Needs::Client => "client",
        }
    }
}

/// A row of the table: a request with all its attempts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// The time at which it arrived.
    pub arrival: Nanos,
    /// The time at which its client stopped waiting.
    pub end: Nanos,
    /// What its client got.
    pub outcome: Outcome,
    /// The name of its operation. It is empty for a dropped request.
    pub kind: &'static str,
    /// What it needs.
    pub needs: Needs,
    /// Whether it is a read that has found no data.
    pub finds_nothing: bool,
    /// The number of its attempts that a node refused, or answered with an unknown outcome. A redirect is no error.
    pub errors: u32,
    /// The node that its client asked last.
    pub node: NodeId,
    /// The index of its entry in `workload.zones`, if there are any.
    pub zone: Option<u16>,
}

impl Request {
    /// Returns a request of which only the times and the outcome are known.
    pub(crate) fn bare(arrival: Nanos, end: Nanos, outcome: Outcome) -> Request {
        let (needs, node) = (Needs::Cluster, NodeId::new(0));
        Request { arrival, end, outcome, kind: "", needs, finds_nothing: false, errors: 0, node, zone: None }
    }

    /// Returns the time from the arrival to the answer; `None` without success.
    pub fn latency(&self) -> Option<Nanos> {
        self.outcome.is_success().then(|| self.end - self.arrival)
    }
}

/// A part of a whole.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Share {
    /// The part.
    pub part: u64,
    /// The whole.
    pub whole: u64,
}

/// A time, which is only a lower bound if the run ended before what it measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Measurement {
    /// The time.
    pub time: Nanos,
    /// Whether the true time is longer.
    pub is_lower_bound: bool,
}

/// The requests of a run, without its read-back.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Requests {
    /// The requests in the order in which they ended.
    pub rows: Vec<Request>,
    /// The time that the figures cover: from the warm-up to `run.for`, or to the end of a workload that is used up.
    pub window: Range<Nanos>,
    /// The time within which a request must succeed.
    pub deadline: Nanos,
    /// The time that a client waits for one node.
    pub timeout: Nanos,
    /// Whether requests arrive whatever the cluster does. Otherwise, an outage also keeps them from arriving.
    pub is_open: bool,
}

impl Requests {
    /// Returns the table with a window that begins at `from` or later.
    #[must_use]
    pub fn since(mut self, from: Nanos) -> Self {
        self.window.start = self.window.start.max(from);
        self
    }

    /// Returns the table with one kind of request.
    #[must_use]
    pub fn of_kind(mut self, kind: &str) -> Self {
        self.rows.retain(|request| request.kind == kind);
        self
    }

    /// Returns the table with the requests from one zone. `zones` is `workload.zones`.
    #[must_use]
    pub fn of_zone(mut self, zone: &str, zones: &[String]) -> Self {
        self.rows.retain(|request| request.zone.is_some_and(|entry| zones[usize::from(entry)] == zone));
        self
    }

    /// Returns the length of the window.
    pub fn length(&self) -> Nanos {
        self.window.end.saturating_sub(self.window.start)
    }

    /// Returns the requests that count, whenever they arrived.
    pub fn counted(&self) -> impl DoubleEndedIterator<Item = &Request> + Clone {
        self.rows.iter().filter(|request| request.needs != Needs::Client)
    }

    /// Returns the requests that count and arrive in the window.
    pub fn measured(&self) -> impl Iterator<Item = &Request> {
        self.counted().filter(|request| self.window.contains(&request.arrival))
    }

    /// Returns the share of the measured requests that succeed within the deadline.
    pub fn availability(&self) -> Share {
        let mut good = Share::default();
        for request in self.measured() {
            good.part += u64::from(request.latency().is_some_and(|latency| latency <= self.deadline));
            good.whole += 1;
        }
        good
    }

    /// Returns the share of the answers to the measured requests that refuse or abort an attempt.
    pub fn aborts(&self) -> Share {
        let mut aborts = Share::default();
        for request in self.measured() {
            aborts.part += u64::from(request.errors) + u64::from(request.outcome == Outcome::Aborted);
            aborts.whole += u64::from(request.errors) + u64::from(request.outcome.is_success());
        }
        aborts
    }

    /// Returns the latencies of the measured requests.
    pub fn latencies(&self) -> Latencies {
        let mut latencies = Latencies { deadline: self.deadline.0, ..Latencies::default() };
        for request in self.measured() {
            match request.latency() {
                Some(latency) => latencies.sorted.push(latency.0),
                None => latencies.unserved += 1,
            }
        }
        latencies.sorted.sort_unstable();
        latencies
    }

    /// Returns the number of requests that end with `ok` in the window.
    pub fn completed(&self) -> u64 {
        let is_completed = |request: &&Request| request.outcome == Outcome::Ok && self.window.contains(&request.end);
        self.counted().filter(is_completed).count() as u64
    }

    /// Returns the longest outage in the window, or the first of several. It is empty if there is none.
    pub fn longest_outage(&self) -> Range<Nanos> {
        let mut longest = Nanos::ZERO..Nanos::ZERO;
        self.for_each_outage(&mut |outage| {
            let (length, record) = (outage.end - outage.start, longest.end - longest.start);
            if length > record || (length == record && outage.start < longest.start) {
                longest = outage;
            }
            longest.end - longest.start
        });
        longest
    }

    /// Returns the times that lie in an outage of at least this length, in their order.
    pub fn outages(&self, at_least: Nanos) -> Vec<Range<Nanos>> {
        let mut found = Vec::new();
        self.for_each_outage(&mut |outage| {
            if outage.end - outage.start >= at_least {
                found.push(outage);
            }
            at_least
        });
        found.sort_unstable_by_key(|outage| outage.start);

        let mut joined: Vec<Range<Nanos>> = Vec::new();
        for outage in found {
            match joined.last_mut() {
                Some(last) if outage.start < last.end => last.end = last.end.max(outage.end),
                Some(_) | None => joined.push(outage),
            }
        }
        joined
    }

    /// Returns the time in outages that outlast the timeout of the clients.
    pub fn downtime(&self) -> Nanos {
        Nanos(self.outages(self.timeout).iter().map(|outage| (outage.end - outage.start).0).sum())
    }

    /// Cuts the time into intervals. Returns how many of them have a success, out of those that have one or lie in an
    /// outage.
    pub fn intervals_served(&self, length: Nanos) -> Share {
        let length = length.0.max(1);
        let successes = self.counted().filter(|request| request.outcome.is_success());
        let ends = successes.map(|request| request.end).filter(|end| self.window.contains(end));
        let mut served: Vec<u64> = ends.map(|end| end.0 / length).collect();
        served.dedup();

        let mut silent = 0;
        for outage in self.outages(Nanos(length)) {
            let inside = outage.start.0.div_ceil(length)..outage.end.0 / length;
            silent += inside.end.saturating_sub(inside.start);
            // Local reads may succeed in an outage.
            served.retain(|interval| !inside.contains(interval));
        }
        Share { part: served.len() as u64, whole: served.len() as u64 + silent }
    }

    /// Visits the part of each outage that lies in the window. An outage is a time between two successes, from when a
    /// request first waits in it. Local reads must not hide blocked writes, so it looks again without them.
    fn for_each_outage(&self, visit: &mut dyn FnMut(Range<Nanos>) -> Nanos) {
        let mut shortest = Nanos::ZERO;
        let mut clipped = |outage: Range<Nanos>| {
            let inside = outage.start.max(self.window.start)..outage.end.min(self.window.end);
            if !inside.is_empty() {
                shortest = visit(inside);
            }
            shortest
        };

        outages_among(&self.rows, |request| request.needs != Needs::Client, &mut clipped);
        if self.rows.iter().any(|request| request.needs == Needs::Node) {
            outages_among(&self.rows, |request| request.needs == Needs::Cluster, &mut clipped);
        }
    }
}

/// Visits the outages among some rows, but leaves out those that are shorter than the last result of `visit`.
fn outages_among(rows: &[Request], counts: fn(&Request) -> bool, visit: &mut dyn FnMut(Range<Nanos>) -> Nanos) {
    // Going backwards, these are the next success, and the first arrival among the requests that have not ended.
    let mut next_success = NEVER;
    let mut waiting_since = NEVER;
    let (mut shortest, mut longest_wait) = (Nanos::ZERO, Nanos::ZERO);
    for (index, request) in rows.iter().enumerate().rev().filter(|(_, request)| counts(request)) {
        if request.outcome.is_success() {
            let at_most = next_success.saturating_sub(waiting_since.max(request.end));
            if at_most >= shortest.max(Nanos(1)) {
                let latest = latest_served(&rows[..=index], counts);
                let later = rows[index + 1..].iter().filter(|later| counts(later) && later.end > request.end);

                // A request that a later one has overtaken does not show that the cluster is still down.
                let first = if waiting_since >= latest {
                    waiting_since
                } else {
                    let near = later.take_while(|later| later.end.saturating_sub(longest_wait) <= next_success);
                    near.map(|later| later.arrival).filter(|arrival| *arrival >= latest).min().unwrap_or(NEVER)
                };
                shortest = visit(first.max(request.end)..next_success);
            }
            next_success = request.end;
        }
        waiting_since = waiting_since.min(request.arrival);
        longest_wait = longest_wait.max(request.end - request.arrival);
    }
    visit(waiting_since..next_success);
}

/// Returns the latest arrival among the successes. The rows are in the order of their ends.
fn latest_served(rows: &[Request], counts: fn(&Request) -> bool) -> Nanos {
    let mut latest = Nanos::ZERO;
    for request in rows.iter().rev() {
        if request.end < latest {
            break;
        }
        if counts(request) && request.outcome.is_success() {
            latest = latest.max(request.arrival);
        }
    }
    latest
}

const NEVER: Nanos = Nanos(u64::MAX);

/// The latencies of some requests. A request without success counts as beyond the deadline.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Latencies {
    /// The latencies of the successes in nanoseconds, in ascending order.
    pub sorted: Vec<u64>,
    /// The number of the other requests.
    pub unserved: u64,
    deadline: u64,
}

impl Latencies {
    /// Returns a percentile by the nearest-rank method; `None` without requests.
    pub fn percentile(&self, percent: u64) -> Option<Measurement> {
        self.at_rank(percentile::rank(self.count(), percent))
    }

    /// Returns the mean; `None` without requests. A request without success has no latency and adds nothing, which
    /// leaves a lower bound.
    pub fn mean(&self) -> Option<Measurement> {
        let sum: u128 = self.sorted.iter().map(|latency| u128::from(*latency)).sum();
        let mean = sum.checked_div(self.count().into())?;
        Some(Measurement { time: Nanos(mean as u64), is_lower_bound: self.unserved > 0 })
    }

    /// Returns the number of requests.
    pub fn count(&self) -> u64 {
        self.sorted.len() as u64 + self.unserved
    }

    /// Returns the latency of the request with this rank, where the fastest has rank 1.
    pub fn at_rank(&self, rank: u64) -> Option<Measurement> {
        let last = self.count().checked_sub(1)?;
        Some(match self.sorted.get(rank.saturating_sub(1).min(last) as usize) {
            Some(latency) => Measurement { time: Nanos(*latency), is_lower_bound: false },
            None => Measurement { time: self.beyond(), is_lower_bound: true },
        })
    }

    /// Returns the latencies of several runs together.
    pub fn pooled(runs: &[Latencies]) -> Latencies {
        let mut all = Latencies::default();
        for run in runs {
            all.sorted.extend(&run.sorted);
            all.unserved += run.unserved;
            all.deadline = all.deadline.max(run.deadline);
        }
        all.sorted.sort_unstable();
        all
    }

    /// Returns the time that stands for a request without success. A client that waits for an attempt can succeed after
    /// its deadline, and a failure must not look faster than that.
    fn beyond(&self) -> Nanos {
        Nanos(self.deadline.max(self.sorted.last().copied().unwrap_or(0)))
    }
}

#[cfg(test)]
mod tests;

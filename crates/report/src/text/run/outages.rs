//! The times in which a run has not served its clients.

use crate::text::account::BETWEEN_STEPS;
use crate::text::table::{count, number};
use crate::text::vocabulary::listed;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::evidence::phrase;
use splitbrain_core::spec::story::{Moment, Sentence};
use splitbrain_engine::observe::requests::{Outcome, Requests};
use splitbrain_engine::observe::summary::Summary;
use std::ops::Range;

/// Nobody notices a shorter outage, nor one that is less than so many times as long as a usual request.
const NOTICED_MIN: Nanos = Nanos::from_millis(100);
const NOTICED_FACTOR: u64 = 10;
/// A sentence names no more outages.
const NAMED_MAX: usize = 3;

/// The outages that a client would notice.
pub(crate) struct Outages<'r> {
    requests: &'r Requests,
    all: Vec<Range<Nanos>>,
    /// The time up to which outages count.
    until: Nanos,
}

impl<'r> Outages<'r> {
    pub fn of(requests: &'r Requests, summary: &Summary) -> Self {
        let usual = summary.clients.percentile(50).unwrap_or(requests.timeout);
        let noticed = (usual * NOTICED_FACTOR).max(NOTICED_MIN).min(requests.timeout);

        // If a violation stops the run, the figures leave out the requests that wait. Their wait is an outage though.
        let window = &requests.window;
        let cut_off = requests.rows.iter().find(|it| it.outcome == Outcome::Waiting && it.arrival == window.end);
        let until = cut_off.map_or(window.end, |request| request.end);
        let mut all = match cut_off {
            Some(_) => Requests { window: window.start..until, ..requests.clone() }.outages(noticed),
            None => requests.outages(noticed),
        };

        // Every cluster needs a moment for its first election.
        let first_success = requests.counted().find(|request| request.outcome.is_success()).map(|request| request.end);
        let is_start = |outage: &Range<Nanos>| Some(outage.end) == first_success && length(outage) < requests.timeout;
        all.retain(|outage| !is_start(outage));
        Outages { requests, all, until }
    }

    pub fn longest(&self) -> Option<&Range<Nanos>> {
        self.all.iter().max_by_key(|outage| length(outage))
    }

    /// Returns a clause such as "no request succeeded from 3.00s to 8.01s".
    pub fn clause(&self) -> Option<String> {
        let longest = self.longest()?;
        let subject = if self.all.iter().any(|it| self.has_reads(it)) { "only local reads" } else { "no request" };
        if self.all.len() <= NAMED_MAX {
            let stretches = self.all.chunk_by(|one, next| one.end == next.start);
            return Some(format!("{subject} succeeded {}", listed(stretches.map(|stretch| self.stretch(stretch)))));
        }
        Some(format!("{subject} succeeded during {}, the longest {}", self.total()?, self.period(longest)))
    }

    /// Returns a phrase such as "5 outages of 2.77s in all", if there are several.
    pub fn total(&self) -> Option<String> {
        let (count, total) = (self.all.len() as u64, Nanos(self.all.iter().map(|it| length(it).0).sum()));
        (count > 1).then(|| format!("{} outages of {} in all", number(count), total.rounded()))
    }

    /// Returns the longest outages as events of the story.
    pub fn events(&self) -> Vec<Sentence> {
        let mut longest = self.all.clone();
        longest.sort_by_key(|outage| std::cmp::Reverse(length(outage)));
        let event = |outage: &Range<Nanos>| {
            let subject = if self.has_reads(outage) { "only local reads succeed" } else { "no request succeeds" };
            Sentence::event(Moment::new(outage.start, BETWEEN_STEPS), format!("{subject} until {}", self.end(outage)))
        };
        let mut events = Vec::from_iter(longest.iter().take(NAMED_MAX).map(event));
        if let (Some(last), others @ 1..) =
            (events.iter_mut().max_by_key(|it| it.at), longest.len().saturating_sub(NAMED_MAX))
        {
            last.text = phrase!("{}; the story leaves out {}", last.text, count(others as u64, "shorter outage"));
        }
        events
    }

    /// Returns the longest latency, if clients would notice it and no outage explains it.
    pub fn long_wait(&self) -> Option<Nanos> {
        let longest = self.requests.measured().filter_map(|request| request.latency()).max()?;
        let explained = self.all.iter().map(length).max().unwrap_or_default();
        (longest > (explained + self.requests.timeout) * 2).then_some(longest)
    }

    fn has_reads(&self, outage: &Range<Nanos>) -> bool {
        self.requests.counted().any(|it| it.outcome.is_success() && outage.start < it.end && it.end < outage.end)
    }

    /// Describes outages between which only single requests have succeeded, such as a retry of a committed write.
    fn stretch(&self, outages: &[Range<Nanos>]) -> String {
        let period = self.period(&(outages[0].start..outages[outages.len() - 1].end));
        if outages.len() == 1 {
            return period;
        }
        format!("{period} (except at {})", listed(outages[1..].iter().map(|outage| outage.start.rounded())))
    }

    fn period(&self, outage: &Range<Nanos>) -> String {
        let start = if outage.start == Nanos::ZERO { "the start".to_owned() } else { outage.start.rounded() };
        format!("from {start} to {}", self.end(outage))
    }

    fn end(&self, outage: &Range<Nanos>) -> String {
        let time = outage.end.rounded();
        if outage.end == self.until { format!("the end at {time}") } else { time }
    }
}

/// Returns whether a client would notice a wait.
pub(super) fn is_noticed(wait: Nanos, usual: Nanos) -> bool {
    wait >= (usual * NOTICED_FACTOR).max(NOTICED_MIN)
}

fn length(outage: &Range<Nanos>) -> Nanos {
    outage.end - outage.start
}

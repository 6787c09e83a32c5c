//! Measurements while faults are active: the times without a leader, the number of new terms, and how long sites were
//! in doubt about a decision.

use crate::observe::summary::DoubtTimes;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::family::Doubt;

/// Measurements of leaders in one run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Measures {
    /// The start of the current time without a leader.
    pub leaderless_since: Option<Nanos>,
    /// The longest time without a leader, and its start.
    pub longest_leaderless: (Nanos, Nanos),
    /// The start and end of each completed time without a leader.
    pub leaderless: Vec<(Nanos, Nanos)>,
    elected: bool,
    highest_term: u64,
    /// The number of times that the highest term rose after the first election.
    pub bumps: u64,
    /// The node that was elected last.
    last: Option<NodeId>,
    /// The number of elections won by a different node than the one before.
    pub leader_changes: u64,
    closed: bool,
    /// The end of an open load. What an idle cluster does afterwards says nothing about a busy one.
    idle_from: Option<Nanos>,
}

impl Measures {
    /// Creates the measurements at the start of a run, when there is no leader.
    pub fn new() -> Self {
        Measures { leaderless_since: Some(Nanos::ZERO), ..Measures::default() }
    }

    pub fn until(idle_from: Option<Nanos>) -> Self {
        Measures { idle_from, ..Measures::new() }
    }

    pub fn is_busy(&self, now: Nanos) -> bool {
        self.idle_from.is_none_or(|idle_from| now < idle_from)
    }

    /// Registers whether there is a leader now.
    pub fn on_leader_known(&mut self, now: Nanos, there_is: bool) {
        if self.closed {
            return;
        }
        self.elected |= there_is;
        match (self.leaderless_since, there_is) {
            (Some(since), true) => {
                self.note(since, now);
                self.leaderless.push((since, now));
                self.leaderless_since = None;
            }
            (None, false) => self.leaderless_since = self.is_busy(now).then_some(now),
            (Some(_), false) | (None, true) => {}
        }
    }

    /// Registers the election of a node in the highest term so far.
    pub fn on_elected(&mut self, node: NodeId) {
        if !self.closed {
            let before = self.last.replace(node);
            self.leader_changes += u64::from(before.is_some_and(|before| before != node));
        }
    }

    /// Registers that a node has entered a term.
    pub fn on_entered(&mut self, term: u64) {
        if term > self.highest_term && !self.closed {
            self.highest_term = term;
            self.bumps += u64::from(self.elected);
        }
    }

    /// Ends the measurements, because the faults have ended.
    pub fn close(&mut self, now: Nanos) {
        if let (Some(since), false) = (self.leaderless_since, self.closed) {
            self.note(since, now);
        }
        self.closed = true;
    }

    fn note(&mut self, since: Nanos, now: Nanos) {
        let long = now.saturating_sub(since);
        if long > self.longest_leaderless.0 {
            self.longest_leaderless = (long, since);
        }
    }
}

/// A doubt that has not ended.
#[derive(Clone, Copy, Debug)]
struct OpenDoubt {
    since: Nanos,
    /// The node of the site. A replicated site has none, because it outlives each of its nodes.
    node: Option<NodeId>,
}

/// The sites that are in doubt, and the times for which others were.
#[derive(Clone, Debug, Default)]
pub(crate) struct Doubts {
    /// The doubt of each key, or `None` once it has ended.
    known: Lookup<(u64, u64), Option<OpenDoubt>>,
    ended: Vec<Nanos>,
    last_crashes: Lookup<NodeId, Nanos>,
}

impl Doubts {
    /// Registers the start or the end of a doubt.
    pub fn see(&mut self, now: Nanos, node: NodeId, doubt: Doubt) {
        match doubt {
            Doubt::Begins(key) => {
                let first = OpenDoubt { since: now, node: Some(node) };
                if let Some(open) = self.known.entry(key.into()).or_insert(Some(first)) {
                    open.node = open.node.filter(|first| *first == node);
                }
            }
            Doubt::Ends(key) => {
                if let Some(open) = self.known.insert(key.into(), None).flatten() {
                    self.ended.push(now.saturating_sub(open.since));
                }
            }
        }
    }

    /// Registers a crash.
    pub fn on_crashed(&mut self, now: Nanos, node: NodeId) {
        self.last_crashes.insert(node, now);
    }

    /// Returns the durations of all doubts. A doubt that still lasts is treated as if it ended now.
    ///
    /// Only an operational site can be blocked (Skeen 1981), so the doubt of one that stays down ends with its crash.
    pub fn times(mut self, now: Nanos, is_up: impl Fn(NodeId) -> bool) -> DoubtTimes {
        let mut lasting = 0;
        for open in self.known.sorted_where(|_, open| open.is_some()).into_iter().filter_map(|(_, open)| *open) {
            let crash = open.node.filter(|node| !is_up(*node)).and_then(|node| self.last_crashes.get(&node));
            lasting += u64::from(crash.is_none());
            self.ended.push(crash.unwrap_or(&now).saturating_sub(open.since));
        }
        self.ended.sort_unstable();
        DoubtTimes { lasting, times: self.ended }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_that_is_elected_again_is_no_change() {
        let mut measures = Measures::new();
        [0, 0, 1, 1, 0].into_iter().for_each(|node| measures.on_elected(NodeId::new(node)));
        assert_eq!(measures.leader_changes, 2);
        measures.close(Nanos::ZERO);
        measures.on_elected(NodeId::new(2));
        assert_eq!(measures.leader_changes, 2, "what comes after the faults does not count");
    }

    #[test]
    fn a_doubt_is_as_long_as_from_its_first_fact_to_its_end() {
        let mut doubts = Doubts::default();
        let ms = Nanos::from_millis;
        doubts.see(ms(1), NodeId::new(0), Doubt::Begins([0, 1]));
        doubts.see(ms(3), NodeId::new(0), Doubt::Begins([0, 1]));
        doubts.see(ms(6), NodeId::new(0), Doubt::Ends([0, 1]));
        // A lagging node emits the fact again, and one doubt ends without a start.
        doubts.see(ms(7), NodeId::new(0), Doubt::Begins([0, 1]));
        doubts.see(ms(8), NodeId::new(0), Doubt::Ends([0, 1]));
        doubts.see(ms(8), NodeId::new(0), Doubt::Ends([0, 2]));
        doubts.see(ms(9), NodeId::new(0), Doubt::Begins([1, 1]));
        let times = doubts.times(ms(19), |_| true);
        assert_eq!((times.lasting, times.times.clone()), (1, vec![ms(5), ms(10)]));
        assert_eq!((times.shortest(), times.median(), times.longest()), (Some(ms(5)), Some(ms(5)), Some(ms(10))));
    }

    #[test]
    fn a_site_that_stays_down_is_not_blocked_unless_it_has_replicas() {
        let (mut doubts, ms) = (Doubts::default(), Nanos::from_millis);
        let [dead, alive] = [0, 1].map(NodeId::new);
        doubts.see(ms(1), dead, Doubt::Begins([0, 1]));
        doubts.see(ms(2), dead, Doubt::Begins([1, 1]));
        doubts.see(ms(3), alive, Doubt::Begins([1, 1]));
        doubts.on_crashed(ms(5), dead);

        assert_eq!(doubts.clone().times(ms(20), |_| true).times, [ms(18), ms(19)], "it has restarted");
        let times = doubts.times(ms(20), |node| node == alive);
        assert_eq!((times.lasting, times.times), (1, vec![ms(4), ms(18)]));
    }
}

//! The availability of a cluster: the share of the time in which it would serve a new request soon enough.

use crate::observe::service::{Answer, Service};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::Sample;
use std::ops::Range;

/// A healthy cluster declines some operations, such as a transfer from an empty account, but never so many in a row.
const DECLINED_MAX: usize = 20;

/// The results of the probes of one run. Each probe stands for the time until the next one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Availability {
    deadline: Nanos,
    measured: Range<Nanos>,
    outages: Vec<Range<Nanos>>,
}

impl Availability {
    /// Judges the operations of probes. Returns `None` if there were none.
    pub(crate) fn of(Service { mut calls, start, known_from, end, .. }: Service, deadline: Nanos) -> Option<Self> {
        calls.compact_sort_by_key(|call| call.begun);
        let next_begins = calls.get(1..)?.iter().map(|call| call.begun).chain([end]);

        let mut verdicts = Vec::new();
        for row in calls.chunk_by(|one, next| one.answer == Answer::Declined && next.answer == Answer::Declined) {
            let is_up = match row[0].answer {
                Answer::Served => row[0].ended - row[0].begun <= deadline,
                Answer::Failed => false,
                // One node can decline an operation alone, so this tells nothing new about the cluster.
                Answer::Declined => row.len() <= DECLINED_MAX && verdicts.last() != Some(&false),
            };
            verdicts.extend(std::iter::repeat_n(is_up || row[0].begun < start, row.len()));
        }

        let periods = calls.iter().zip(next_begins).map(|(call, next)| call.begun..next);
        let outages = periods.zip(verdicts).filter(|(_, is_up)| !is_up).map(|(period, _)| period).collect();
        Some(Availability { deadline, measured: known_from..end, outages })
    }

    /// Returns the time within which a probe had to be served.
    pub fn deadline(&self) -> Nanos {
        self.deadline
    }

    /// Returns the time that was measured from `from` on.
    pub fn measured(&self, from: Nanos) -> Nanos {
        self.measured.end.saturating_sub(from.max(self.measured.start))
    }

    /// Returns the part of this time in which probes were not served.
    pub fn downtime(&self, from: Nanos) -> Nanos {
        let from = from.max(self.measured.start);
        Nanos(self.outages.iter().map(|outage| outage.end.saturating_sub(from.max(outage.start)).0).sum())
    }

    /// Returns the available share of the time from `from` on.
    pub fn sample(&self, from: Nanos) -> Sample {
        match self.measured(from) {
            Nanos::ZERO => Sample::Nothing,
            all => Sample::Share((all - self.downtime(from)).0, all.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::service::Call;

    /// Returns the number of probes that count as down. Each letter is one: served, late, failed or declined.
    fn down(probes: &str) -> u64 {
        let call = |(letter, number): (char, u64)| {
            let answer = match letter {
                'f' => Answer::Failed,
                'd' => Answer::Declined,
                _ => Answer::Served,
            };
            let ended = Nanos(number + if letter == 'l' { 6 } else { 5 });
            Call { begun: Nanos(number), ended, answer, is_progress: true }
        };
        let calls = probes.chars().zip(0..).map(call).collect();
        let service = Service { calls, end: Nanos(probes.len() as u64), ..Service::default() };
        Availability::of(service, Nanos(5)).unwrap().downtime(Nanos::ZERO).0
    }

    #[test]
    fn late_and_failed_probes_are_downtime() {
        assert_eq!([down("sss"), down("sls"), down("fsf")], [0, 1, 2]);
    }

    #[test]
    fn declined_probes_keep_the_state_unless_there_is_nothing_else() {
        assert_eq!([down("sdds"), down("fdds"), down(&format!("s{}s", "d".repeat(30)))], [0, 3, 30]);
    }
}

//! How often a walk does what. Each walk has its own rates, because one fault often hides another (Groce et al. 2012).

use crate::faults::declared::Walk;
use splitbrain_core::node::Stream;

/// Unless a field says otherwise, it is a chance for each arrival, in parts of a thousand.
#[derive(Clone, Copy)]
pub(super) struct Style {
    /// That other links are cut, in a cluster of three.
    pub changes: u64,
    pub loss: u64,
    pub delays: u64,
    pub crashes: u64,
    /// For each crash, that it lasts until the faults end.
    pub deaths: u64,
    pub requests: u64,
    /// For each request, that a client with an open operation gives it up instead of repeating it.
    pub impatience: u64,
    /// For each request, that it is a copy of an earlier one.
    pub old_requests: u64,
    pub old_messages: u64,
    /// For each time that old messages arrive, that they are among those that the walk has stopped.
    pub stopped: u64,
    /// For each old message, that it is one of the latest of its kind.
    pub recent: u64,
    /// The highest number of old messages that arrive together.
    pub burst: u64,
    /// For each answer to an old message, that it passes the cuts too.
    pub follow_ups: u64,
}

impl Style {
    pub fn draw(rules: &Walk, draws: &mut Stream) -> Style {
        let mut rate = |is_ruled_out: bool, rates: &[u64]| pick(rates, draws) * u64::from(!is_ruled_out);
        let Walk { in_time, no_loss, no_duplicates, no_crashes, .. } = *rules;
        Style {
            changes: rate(in_time || no_loss, &[33, 12, 5]),
            loss: rate(no_loss, &[0, 0, 50, 250]),
            delays: rate(in_time, &[0, 20, 100, 300]),
            crashes: rate(no_crashes, if in_time { &[3, 15, 40] } else { &[0, 0, 3, 15] }),
            deaths: rate(false, &[0, 0, 0, 300]),
            requests: rate(false, &[10, 40, 150]),
            impatience: rate(false, &[0, 500, 900]),
            old_requests: rate(in_time || no_duplicates, &[0, 0, 200, 500]),
            old_messages: rate(in_time || no_duplicates, &[0, 25, 100, 375]),
            stopped: rate(false, &[0, 150, 600]),
            recent: rate(false, &[0, 500]),
            burst: rate(false, &[2, 8, 24, 80]),
            follow_ups: rate(false, &[0, 500, 1000]),
        }
    }
}

pub(super) fn pick<T: Copy>(among: &[T], draws: &mut Stream) -> T {
    among[draws.below(among.len() as u64) as usize]
}

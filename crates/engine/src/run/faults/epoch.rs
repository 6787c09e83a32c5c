//! The reading at which all clocks start.
//!
//! No clock reads less than zero, so the clocks start ahead if a fault could set one back that far. In all other runs
//! they start at zero, and show the true time.

use crate::faults::declared::{ClockChange, Fault, Kind, Strobe};
use crate::faults::plan::{Action, NodeFault, Planned, Window};
use splitbrain_core::node::{LONGEST, Nanos};

/// The number of times for which a fault that reacts to every fact of a kind gets room.
const REACTIONS: u64 = 1000;

/// Returns the epoch for the declared faults, and for their occurrences that are known before the run.
pub(super) fn epoch(declared: &[Fault], plan: &[Planned]) -> Nanos {
    const SECOND: u64 = Nanos::from_secs(1).0;

    let mut of_clocks = Vec::from_iter(plan.iter().filter_map(|planned| match planned.action {
        Action::Node(fault) if fault.is_of_clock() => Some((planned, fault)),
        _ => None,
    }));
    of_clocks.sort_by_key(|(planned, _)| planned.at);

    // A fault that reacts to a fact can come at any time. All faults may hit the same node.
    let mut for_good = declared.iter().map(set_back_by_reactions).fold(Nanos::ZERO, |sum, back| sum + back);
    let mut for_a_while: Vec<(Nanos, Nanos)> = Vec::new();
    let (mut needed, mut slow_since) = (for_good, Nanos(u64::MAX));
    for (planned, fault) in of_clocks {
        let end = if let Window::For(length) = planned.length { planned.at + length } else { Nanos(u64::MAX) };
        match fault {
            NodeFault::Jumped(by @ ..0) => for_good += Nanos(by.unsigned_abs()),
            NodeFault::Offset(by @ ..0) | NodeFault::Strobes { by: by @ ..0, .. } => {
                for_a_while.push((end, Nanos(by.unsigned_abs())));
            }
            NodeFault::Frozen | NodeFault::Drifts(..0) => {
                slow_since = slow_since.min(planned.at);
                continue;
            }
            _ => continue,
        }

        for_a_while.retain(|(end, _)| *end >= planned.at);
        let back = for_a_while.iter().fold(for_good, |sum, (_, back)| sum + *back);
        needed = needed.max(back.saturating_sub(planned.at.min(slow_since)));
    }
    Nanos(needed.min(LONGEST * 2).0.next_multiple_of(SECOND))
}

/// Returns how far a fault that reacts to facts can set a clock back.
fn set_back_by_reactions(fault: &Fault) -> Nanos {
    let (Kind::Clock(clock), Some((_, repeats))) = (&fault.kind, fault.timing.reacts_to()) else { return Nanos::ZERO };
    match clock.change {
        ClockChange::Offset(by) | ClockChange::Jump(by) | ClockChange::Strobe(Strobe { by, .. }) => {
            by.furthest_back() * if repeats { REACTIONS } else { 1 }
        }
        ClockChange::Drift(_) | ClockChange::Freeze => Nanos::ZERO,
    }
}

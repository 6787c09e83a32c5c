//! The clocks of a machine. The engine knows only its wall clock, which faults can set.

use splitbrain_core::node::{Context, Nanos, Node};

/// A machine takes a new one at its boot and after each step. A stored schedule that lacks these events thus keeps the
/// times of its timers.
#[derive(Clone, Copy, Default)]
pub struct Clock {
    /// How far the wall clock has been set ahead in all.
    pub steps: i64,
}

impl Clock {
    pub fn of<N: Node>(cx: &Context<N>) -> Clock {
        Clock { steps: cx.surroundings().map_or(0, |surroundings| surroundings.clock_steps) }
    }

    pub fn monotonic<N: Node>(self, cx: &Context<N>) -> Nanos {
        let epoch = cx.surroundings().map_or(Nanos::ZERO, |surroundings| surroundings.epoch);
        Nanos(cx.now().0.saturating_sub_signed(self.steps)).saturating_sub(epoch)
    }
}

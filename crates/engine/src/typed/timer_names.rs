//! Numbers for the timers of a node. The rest of the engine knows only these numbers.

use crate::cluster::nodes::TimerId;
use splitbrain_core::compact::Lookup;
use std::hash::Hash;

/// Up to this number of timers, a linear search is faster than the index. A protocol with one timer per transaction can
/// have thousands.
const FEW: usize = 8;

/// All timers that a node has ever set.
pub(super) struct TimerNames<T> {
    timers: Vec<T>,
    index: Lookup<T, TimerId>,
}

impl<T: Copy + Eq + Hash> TimerNames<T> {
    pub fn new() -> Self {
        TimerNames { timers: Vec::new(), index: Lookup::new() }
    }

    pub fn get(&self, id: TimerId) -> T {
        self.timers[id.0 as usize]
    }

    pub fn all(&self) -> &[T] {
        &self.timers
    }

    pub fn find(&self, timer: T) -> Option<TimerId> {
        if self.timers.len() > FEW {
            return self.index.get(&timer).copied();
        }
        self.timers.iter().position(|known| *known == timer).map(|place| TimerId(place as u32))
    }

    #[inline(never)]
    pub fn add(&mut self, timer: T) -> TimerId {
        let id = TimerId(self.timers.len() as u32);
        self.index.insert(timer, id);
        self.timers.push(timer);
        id
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Clone, Copy, PartialEq, Eq)]
    struct Colliding(u32);

    impl Hash for Colliding {
        fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
            state.write_u32(self.0 % 7);
        }
    }

    #[test]
    fn each_of_many_timers_is_found_even_if_their_hashes_collide() {
        let mut names = TimerNames::new();
        for new in 0..100 {
            assert!(names.find(Colliding(new)).is_none());
            names.add(Colliding(new));
            for old in 0..=new {
                assert_eq!(names.find(Colliding(old)).map(|id| id.0), Some(old));
            }
        }
    }
}

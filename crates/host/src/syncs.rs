//! Turns the requests of a process into records, and says when its threads can continue.

use crate::disk::{HasFolder, Record};
use splitbrain_core::node::{Chance, Context, Nanos, Node, Stream};
use splitbrain_core::programs::places::matches_pattern;
use splitbrain_kernel::files::Request;
use std::collections::VecDeque;

/// After this many syncs in one instant, the next one takes a moment. A program can sync in a loop.
const BURST_MAX: u32 = 100;

#[derive(Clone, Default)]
pub struct Syncs {
    waiting: VecDeque<Waiting>,
    /// The time of the last sync, and the number of syncs at that time.
    latest: Nanos,
    burst: u32,
}

/// A sync that a thread waits for.
#[derive(Clone)]
struct Waiting {
    id: u64,
    succeeds: bool,
    /// The count of syncs on the disk that includes it.
    count: u64,
}

impl Syncs {
    /// Returns whether the request succeeds. A failed sync of one of the `survivors` still writes its data.
    pub fn submit<N: Node<Stable: HasFolder>>(
        &mut self,
        request: Request,
        failures: Chance,
        survivors: &[String],
        random: &mut Stream,
        cx: &mut Context<N>,
    ) -> bool {
        match request {
            Request::Change { path, change, time } => {
                cx.write_lazy(Record::Change { path, change, time, is_damaged: false }.into());
                true
            }
            Request::Sync { id, file, time } => {
                let succeeds = file.is_none() || !failures.happens(random.next_word() as u32);
                let true_time = cx.surroundings().map_or(Nanos::ZERO, |around| around.failpoints.borrow().now);
                let survives = file.as_ref().is_some_and(|it| survivors.iter().any(|to| matches_pattern(to, &it.path)));
                cx.write_lazy(Record::Sync { file, succeeds: succeeds || survives, time, true_time }.into());
                self.waiting.push_back(Waiting { id, succeeds, count: cx.stable().folder().syncs });
                succeeds
            }
        }
    }

    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Ends the syncs up to a count. Returns when the process runs again, if there were any.
    pub fn complete(&mut self, count: u64, now: Nanos, mut end: impl FnMut(u64, bool)) -> Option<Nanos> {
        self.waiting.front().filter(|oldest| oldest.count <= count)?;
        while let Some(Waiting { id, succeeds, .. }) = self.waiting.pop_front_if(|oldest| oldest.count <= count) {
            end(id, succeeds);
        }

        self.burst = if std::mem::replace(&mut self.latest, now) == now { self.burst + 1 } else { 1 };
        Some(if self.burst < BURST_MAX { now } else { now + Nanos::from_millis(1) })
    }
}

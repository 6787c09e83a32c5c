//! Keeps the history of each disk during a run, so that a hunt can restart one server from any state that a crash would
//! have left.
//!
//! This is only a filter, so the history leaves out write-back and damage, and sees the writes to a mapped file only at
//! its syncs.

use super::Server;
use super::setup::restart_alone;
use crate::config::Config;
use splitbrain_core::node::{Context, Nanos, NodeId, SortedMap, SortedSet, Stable};
use splitbrain_core::programs::failpoints::{CrashStates, Restart, Side};
use splitbrain_host::disk::{Disk, Image, Record};
use splitbrain_host::process::Event;
use splitbrain_kernel::files::Request;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

#[derive(Default)]
pub struct Histories(Mutex<Inner>);

#[derive(Default)]
struct Inner {
    lives: Vec<Life>,
    /// By their index among the observed calls.
    calls: SortedMap<usize, Position>,
    /// The fingerprints of the disks from which a server has been restarted.
    tried: SortedSet<u128>,
}

/// The time from a start of a server to its end.
struct Life {
    node: NodeId,
    nodes: u32,
    config: Config,
    /// The disk at its beginning, and what the server has done to it since.
    disk: Disk,
    requests: Vec<Request>,
    latest_call: Option<usize>,
}

/// The place of a call in a life.
struct Position {
    life: usize,
    /// The number of requests before it, and before the next call.
    before: usize,
    after: Option<usize>,
    /// On the clock of the node.
    time: Nanos,
}

impl Server {
    /// Adds what the server has done in one step to the history, if the caller of the run observes places.
    pub(super) fn keep_history(&mut self, events: &[Event], now: Nanos, cx: &Context<Self>) {
        let (Some(service), Some(surroundings)) = (&mut self.service, cx.surroundings()) else { return };
        let Some(observed) = &mut surroundings.failpoints.borrow_mut().observed else { return };
        let histories = &self.shared.borrow().histories;
        observed.disks.get_or_insert_with(|| histories.clone());

        let Inner { lives, calls, .. } = &mut *histories.inner();
        let index = *service.life.get_or_insert_with(|| {
            let (config, disk) = (cx.config().clone(), cx.stable().clone());
            lives.push(Life {
                node: cx.id(),
                nodes: cx.nodes(),
                config,
                disk,
                requests: Vec::new(),
                latest_call: None,
            });
            lives.len() - 1
        });

        let life = &mut lives[index];
        for event in events {
            match event {
                Event::Disk(request) => life.requests.push(request.clone()),
                Event::Reached(call) => {
                    let before = life.requests.len();
                    if let Some(previous) = life.latest_call.replace(*call).and_then(|call| calls.get_mut(&call)) {
                        previous.after = Some(before);
                    }
                    calls.insert(*call, Position { life: index, before, after: None, time: now });
                }
                _ => {}
            }
        }
    }
}

impl Histories {
    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Life {
    /// Returns what is left after so many requests. See [`CrashStates::restart`].
    fn folder(&self, requests: usize, choice: Option<u32>) -> Image {
        let mut disk = self.disk.clone();
        for request in self.requests[..requests].iter().cloned() {
            disk.apply(match request {
                Request::Change { path, change, time } => Record::Change { path, change, time, is_damaged: false },
                Request::Sync { file, time, .. } => Record::Sync { file, succeeds: true, time, true_time: Nanos::ZERO },
            });
        }

        let remains = choice.and_then(|choice| disk.chosen_remains(choice, self.node, self.config.medium()));
        Image(Arc::new(remains.map_or(disk.files.cached, |remains| remains.tree)))
    }
}

impl CrashStates for Histories {
    fn restart(&self, call: usize, side: Side, choice: Option<u32>) -> Option<Restart> {
        let Inner { lives, calls, tried } = &mut *self.inner();
        let position = &calls[&call];
        let life = &lives[position.life];

        let requests = if side == Side::Before { Some(position.before) } else { position.after };
        let folder = life.folder(requests.unwrap_or(life.requests.len()), choice);
        let configs = vec![life.config.clone(); life.nodes as usize];
        tried.insert(folder.fingerprint()).then(|| restart_alone(&configs, life.node, folder, position.time))
    }
}

impl fmt::Debug for Histories {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Histories")
    }
}

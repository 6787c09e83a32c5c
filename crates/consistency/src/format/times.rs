//! Compares the times of events with the order of their lines, which is what the checkers use.
//!
//! The two may differ a little in a correct record, because a thread reads the clock before it gets its turn to write.
//! They *contradict* each other if one operation is completely before another by its lines, and completely after it by
//! its times. That happens when the logs of several clients are joined.

use super::stamp::{Stamp, stamp};
use crate::history::{BadLine, Event, Kind, Value};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::SortedMap;

/// The times of the events so far.
#[derive(Default)]
pub(super) struct Timeline {
    /// The time of each event.
    pub stamps: Vec<Option<Stamp>>,
    latest: Option<Stamp>,
    /// The first line whose time is earlier than one above it.
    pub first_early: Option<u32>,
    /// Among the operations that have ended, the time and the line of the latest call.
    latest_ended: Option<(Stamp, u32)>,
    /// For each process, the time and the line of its open call, and `latest_ended` at that line.
    open: SortedMap<u64, [Option<(Stamp, u32)>; 2]>,
}

impl Timeline {
    /// Adds the next events. Those without one of the `stamps` have only their own time.
    pub fn add_all(&mut self, events: &[Event], stamps: Vec<Option<Stamp>>, allows_any: bool) -> Result<(), BadLine> {
        let mut stamps = stamps.into_iter();
        for event in events {
            let stamp = stamps.next().unwrap_or_else(|| stamp(&Value::Int(event.time?)));
            self.add(event, stamp).or_else(|bad| if allows_any { Ok(()) } else { Err(bad) })?;
        }
        Ok(())
    }

    /// Adds the next event. Returns an error if its time contradicts its line.
    fn add(&mut self, event: &Event, stamp: Option<Stamp>) -> Result<(), BadLine> {
        self.stamps.push(stamp);
        if stamp.is_some() && stamp < self.latest {
            self.first_early.get_or_insert(event.line);
        }
        self.latest = self.latest.max(stamp);

        if event.kind == Kind::Invoke {
            self.open.insert(event.process, [stamp.zip(Some(event.line)), self.latest_ended]);
            return Ok(());
        }
        let [call, above] = self.open.remove(&event.process).unwrap_or_default();
        self.latest_ended = self.latest_ended.max(call);
        match (stamp, above) {
            (Some(end), Some((begin, line))) if end < begin => {
                let message = format!(
                    "the times contradict the order of the lines: this operation ends before the one on line {line} \
                     begins. Use `--order time` to sort the events, or `--order lines` if the clocks are wrong"
                );
                Err(BadLine { line: event.line, message })
            }
            _ => Ok(()),
        }
    }

    /// Sorts all events by their times. Also returns those.
    pub fn sorted(&self, events: Vec<Event>) -> Result<(Vec<Event>, Vec<Stamp>), BadLine> {
        assert_eq!(events.len(), self.stamps.len(), "all events of the stream are sorted together");
        let mut timed = Vec::with_capacity(events.len());
        for (event, stamp) in events.into_iter().zip(&self.stamps) {
            let message = || {
                "this event cannot be sorted by time: it has no time as a number, a date or a time of day".to_owned()
            };
            timed.push(((stamp.ok_or_else(|| BadLine { line: event.line, message: message() })?, 0), event));
        }
        timed.sort_by_key(|(key, _)| *key);

        // Equal times prove no order, so calls go before the returns of other processes where they can.
        let mut previous: Lookup<u64, (Stamp, u64)> = Lookup::new();
        for ((stamp, rank), event) in &mut timed {
            *rank = match previous.get(&event.process) {
                Some((before, rank)) if before == stamp => rank + 1,
                _ => u64::from(event.kind != Kind::Invoke),
            };
            previous.insert(event.process, (*stamp, *rank));
        }
        timed.sort_by_key(|(key, _)| *key);
        Ok(timed.into_iter().map(|((stamp, _), event)| (event, stamp)).unzip())
    }
}

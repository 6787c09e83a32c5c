//! Compares the times of events with the order of their lines, which is what the checkers use.
//!
//! The two may differ a little in a correct record, because a thread reads the clock before it gets its turn to write.
//! They *contradict* each other if one operation is completely before another by its lines, and completely after it by
//! its times. That happens when the logs of several clients are joined.

use crate::history::{BadLine, Event, Kind, Value};
use splitbrain_core::compact::{CompactSort, Lookup};
use splitbrain_core::node::{SortedMap, scaled};

/// A time, in billionths of whatever unit the file uses. Dates count in seconds.
pub(super) type Stamp = i128;

const BILLION: u64 = 1_000_000_000;

/// Reads an integer, a decimal number, a date or a time of day.
pub(super) fn stamp(time: &Value) -> Option<Stamp> {
    match time {
        Value::Int(time) => Some(Stamp::from(*time) * Stamp::from(BILLION)),
        Value::Other(text) | Value::Text(text) => decimal(text).or_else(|| within(text)),
        _ => None,
    }
}

/// Reads a decimal number, and drops all digits after the ninth decimal place.
fn decimal(text: &str) -> Option<Stamp> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    let billionths = scaled(&format!(".{}", fraction.get(..9).unwrap_or(fraction)), BILLION).ok()?;
    let is_plain = fraction.bytes().all(|byte| byte.is_ascii_digit());
    is_plain.then_some(Stamp::from(whole.parse::<u64>().ok()?) * Stamp::from(BILLION) + Stamp::from(billionths))
}

/// Finds a time among other text: a date, or else a time of day, or else a number that is as large as a Unix time.
pub(super) fn within(text: &str) -> Option<Stamp> {
    let from = |marks: &[char], before: usize, read: &dyn Fn(&str) -> Option<Stamp>| {
        text.match_indices(marks).find_map(|(at, _)| read(text.get(at.checked_sub(before)?..)?))
    };
    let mut numbers = text.split(|c: char| !c.is_ascii_digit() && c != '.').filter_map(decimal);
    from(&['-', '/'], 4, &date)
        .or_else(|| from(&[':'], 2, &|rest| date(&format!("2000-01-01 {rest}"))))
        .or_else(|| numbers.find(|number| *number >= Stamp::from(BILLION).pow(2)))
}

/// Reads the date at the start of a text: `2024-03-05 10:00:00,123`, or `2024-03-05T10:00:00.123+01:00`.
fn date(text: &str) -> Option<Stamp> {
    let number = |text: &str, at: usize, digits: usize| text.get(at..at + digits)?.parse::<u16>().ok().map(i64::from);
    let [_, _, _, _, b'-' | b'/', _, _, b'-' | b'/', _, _, b' ' | b'T', _, _, b':', _, _, b':', ..] = text.as_bytes()
    else {
        return None;
    };

    // If the year begins in March, the leap day is its last.
    let months = number(text, 0, 4)? * 12 + number(text, 5, 2)? - 3;
    let (year, month) = (months / 12, months % 12);
    let days = year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + number(text, 8, 2)?;
    let mut minutes = (days * 24 + number(text, 11, 2)?) * 60 + number(text, 14, 2)?;

    let seconds = text.get(17..)?;
    let end = seconds.find(|c: char| !c.is_ascii_digit() && c != '.' && c != ',').unwrap_or(seconds.len());
    let (seconds, zone) = seconds.split_at(end);
    if let (Some(sign @ ("+" | "-")), Some(hours)) = (zone.get(..1), number(zone, 1, 2)) {
        let ahead = hours * 60 + number(zone, 3, 2).or_else(|| number(zone, 4, 2)).unwrap_or(0);
        minutes -= if sign == "+" { ahead } else { -ahead };
    }
    Some(Stamp::from(minutes * 60) * Stamp::from(BILLION) + decimal(&seconds.replace(',', "."))?)
}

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

    /// Sorts all events by their times.
    pub fn sorted(&self, events: Vec<Event>) -> Result<Vec<Event>, BadLine> {
        assert_eq!(events.len(), self.stamps.len(), "all events of the stream are sorted together");
        let mut timed = Vec::with_capacity(events.len());
        for (event, stamp) in events.into_iter().zip(&self.stamps) {
            let message = || {
                "this event cannot be sorted by time: it has no time as a number, a date or a time of day".to_owned()
            };
            timed.push(((stamp.ok_or_else(|| BadLine { line: event.line, message: message() })?, 0), event));
        }
        timed.compact_sort_by_key(|(key, _)| *key);

        // Equal times prove no order, so calls go before the returns of other processes.
        let mut previous: Lookup<u64, (Stamp, u64)> = Lookup::new();
        for ((stamp, rank), event) in &mut timed {
            *rank = match previous.get(&event.process) {
                Some((before, rank)) if before == stamp => rank + 1,
                _ => u64::from(event.kind != Kind::Invoke),
            };
            previous.insert(event.process, (*stamp, *rank));
        }
        timed.compact_sort_by_key(|(key, _)| *key);
        Ok(timed.into_iter().map(|(_, event)| event).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_as_far_apart_as_in_the_calendar() {
        let millis = |from: &str, to: &str| (date(to).unwrap() - date(from).unwrap()) / 1_000_000;
        assert_eq!(millis("2024-02-28 23:59:59,900{GMT}", "2024-03-01T00:00:00.1Z"), 86_400_200);
        assert_eq!(millis("1970-01-01 00:00:00", "2025-01-01 00:00:00"), 1_735_689_600_000);
        assert_eq!(millis("2023-12-31T23:00:00-01:30", "2024-01-01T02:30:00+0200"), 0);
        assert_eq!([date("2024-03-05"), date("10:00:00"), date("2024-03-05 10:00:é")], [None; 3]);
    }
}

//! Reads the time of an event. It is read whole or not at all, because a part of it can give another order.

use crate::history::Value;
use jiff::civil::{DateTime, Time};
use jiff::fmt::strtime;

/// A time, in billionths of whatever unit the file uses. Dates count in seconds.
pub(super) type Stamp = i128;

const BILLION: Stamp = 1_000_000_000;
pub(super) const HALF_A_DAY: Stamp = 12 * 3600 * BILLION;

/// The formats of dates besides RFC 3339, without their zones. `01/02/2025` is missing, because it has two meanings.
const DATES: [&str; 30] = [
    "%Y/%m/%d %H:%M:%S%.f",
    "%Y.%m.%d %H:%M:%S%.f",
    "%Y-%m-%d %H:%M:%S%.f",
    "%Y-%m-%d %I:%M:%S%.f %p",
    "%d/%b/%Y:%H:%M:%S%.f",
    "%d-%b-%Y %H:%M:%S%.f",
    "%d %b %Y %H:%M:%S%.f",
    "%d %B %Y %H:%M:%S%.f",
    "%a, %d %b %Y %H:%M:%S%.f",
    "%a %b %d %Y %H:%M:%S%.f",
    "%a %b %d %H:%M:%S%.f %Y",
    "%b %d, %Y %H:%M:%S%.f",
    "%b %d, %Y %I:%M:%S%.f %p",
    "%B %d, %Y %I:%M:%S%.f %p",
    "%a %b %d %I:%M:%S%.f %p %Y",
    "%a %d %b %Y %I:%M:%S%.f %p",
    "%a %d %b %H:%M:%S%.f %Y",
    "%A, %B %d, %Y %I:%M:%S%.f %p",
    "%A, %d %B %Y %H:%M:%S%.f",
    "%B %d, %Y %H:%M:%S%.f",
    "%b %d, %Y, %I:%M:%S%.f %p",
    "%b %d, %Y @ %H:%M:%S%.f",
    "%b %d %Y %H:%M:%S%.f",
    "%d/%b/%Y %H:%M:%S%.f",
    "%Y-%b-%d %H:%M:%S%.f",
    "%Y/%m/%d %I:%M:%S%.f %p",
    "%Y/%m/%d - %H:%M:%S%.f",
    "%Y-%m-%d_%H:%M:%S%.f",
    "%Y-%m-%d, %H:%M:%S%.f",
    "%d %b %Y, %H:%M:%S%.f",
];
const TIMES_OF_DAY: [&str; 2] = ["%H:%M:%S%.f", "%I:%M:%S%.f %p"];
const OFFSETS: [&str; 3] = ["%:z", "%z", "%:::z"];

/// Times of different scales cannot be compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scale {
    Number,
    Universal,
    Local,
    OfDay,
}

impl Scale {
    pub fn words(self) -> &'static str {
        match self {
            Scale::Number => "a number",
            Scale::Universal => "a date with a zone",
            Scale::Local => "a date without a zone",
            Scale::OfDay => "a time of day",
        }
    }
}

/// Reads a number, a date or a time of day.
pub(super) fn read(time: &Value) -> Option<(Stamp, Scale)> {
    match time {
        Value::Int(time) => Some((Stamp::from(*time) * BILLION, Scale::Number)),
        Value::Other(text) | Value::Text(text) => {
            let text = text.trim().trim_start_matches("#inst").trim_matches([' ', '"']);
            number(text).map(|stamp| (stamp, Scale::Number)).or_else(|| date(text))
        }
        _ => None,
    }
}

pub(super) fn stamp(time: &Value) -> Option<Stamp> {
    read(time).map(|(stamp, _)| stamp)
}

/// Reads a number such as `12.5` or `1.7e+18`. Dropping the digits after the ninth place can only make times equal.
fn number(text: &str) -> Option<Stamp> {
    let (sign, text) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
    let (digits, exponent) = text.trim_end_matches(['N', 'M']).split_once(['e', 'E']).unwrap_or((text, "0"));
    let (whole, fraction) =
        digits.trim_end_matches(['N', 'M']).split_once('.').unwrap_or((digits.trim_end_matches(['N', 'M']), ""));
    if whole.is_empty() || !whole.bytes().chain(fraction.bytes()).all(|byte| byte.is_ascii_digit()) {
        return None;
    }

    let kept = usize::try_from(whole.len() as i64 + 9 + i64::from(exponent.parse::<i8>().ok()?)).unwrap_or(0);
    let mut digits = whole.bytes().chain(fraction.bytes()).chain(std::iter::repeat(b'0')).take(kept);
    let stamp = digits.try_fold(0, |sum: Stamp, digit| sum.checked_mul(10)?.checked_add((digit - b'0').into()))?;
    Some(sign * stamp)
}

/// Finds a time among the words of a log: a date, a time of day, or a number that is as large as a Unix time.
pub(super) fn within(text: &str) -> Option<Stamp> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let Some(place) = words.iter().position(|word| seconds_end(word).is_some()) else {
        let numbers = text.split(|c: char| !c.is_ascii_digit() && c != '.');
        return numbers.filter_map(number).find(|number| *number >= BILLION.pow(2));
    };

    let is_day =
        |word: &&&str| word.contains(|c: char| c.is_ascii_digit()) && word.matches(['-', '/', '.']).count() == 2;
    let first = place - usize::from(words[..place].last().filter(is_day).is_some());
    let read = |last: usize| {
        let text = words.get(first..=last)?.join(" ");
        date(text.trim_start_matches(|c: char| !c.is_ascii_digit()).trim_end_matches(|c: char| !c.is_alphanumeric()))
    };
    let has_zone = words.get(place + 1).is_some_and(|word| word.starts_with(['+', '-']) || word.get(1..2) == Some("M"));
    let with_zone = if has_zone { read(place + 1) } else { None };
    let (stamp, _) = with_zone.or_else(|| read(place))?;
    Some(stamp)
}

/// Returns the position after the minutes and seconds of a time such as `10:00:00`.
fn seconds_end(text: &str) -> Option<usize> {
    // A leap second would coincide with the one before it.
    let is_clock = |part: &[u8]| matches!(part, [b':', b'0'..=b'5', b'0'..=b'9', b':', b'0'..=b'5', b'0'..=b'9']);
    Some(text.as_bytes().windows(6).position(is_clock)? + 6)
}

/// Returns a time without its zone and with a decimal point, and the offset of the zone in seconds.
fn split_zone(text: &str) -> Option<(String, Option<i32>)> {
    // Go, Java and JavaScript add the name of the zone, which says no more than the offset.
    let text = text.split('[').next()?;
    let (start, rest) = text.split_at(seconds_end(text)?);
    let (rest, zone) = rest.split_at(rest.find(['+', '-']).unwrap_or(rest.len()));
    let rest = rest.replace(['{', '}'], " ");
    let without_name = ["GMT", "UTC", "Z", "z"].into_iter().find_map(|name| rest.split_once(name));
    let (rest, after_name) = without_name.unwrap_or((&rest, ""));
    let local = format!("{start}{}{}", rest.trim_end().replacen(',', ".", 1), after_name.trim_end());
    if zone.is_empty() {
        return Some((local, without_name.map(|_| 0)));
    }

    let offset = zone.split(' ').next()?;
    let offset = OFFSETS.into_iter().find_map(|format| strtime::parse(format, offset).ok()?.offset())?;
    Some((local, Some(offset.seconds())))
}

/// Reads a date with a time, or a time of day.
fn date(text: &str) -> Option<(Stamp, Scale)> {
    let (local, zone) = split_zone(text)?;
    let offset = Stamp::from(zone.unwrap_or(0)) * BILLION;

    let in_format = |format| strtime::parse(format, &local).ok();
    let in_rfc_3339 = local.parse::<DateTime>().ok();
    if in_rfc_3339.is_none()
        && let Some(time) = TIMES_OF_DAY.into_iter().find_map(|format| in_format(format)?.to_time().ok())
    {
        return Some((time.duration_since(Time::midnight()).as_nanos() - offset, Scale::OfDay));
    }

    let date = in_rfc_3339.or_else(|| DATES.into_iter().find_map(|format| in_format(format)?.to_datetime().ok()))?;

    // In `01/02/25`, each of the numbers could be the year.
    if date.year() < 1000 {
        return None;
    }
    let scale = if zone.is_some() { Scale::Universal } else { Scale::Local };
    Some((date.duration_since(DateTime::ZERO).as_nanos() - offset, scale))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(text: &str) -> Option<Stamp> {
        stamp(&Value::Text(text.to_owned()))
    }

    #[test]
    fn dates_are_as_far_apart_as_in_the_calendar() {
        let millis = |from: &str, to: &str| (of(to).unwrap() - of(from).unwrap()) / 1_000_000;
        assert_eq!(millis("2024-02-28 23:59:59,900{GMT}", "2024-03-01T00:00:00.1Z"), 86_400_200);
        assert_eq!(millis("1970-01-01 00:00:00", "2025-01-01 00:00:00"), 1_735_689_600_000);
        assert_eq!(millis("2023-12-31T23:00:00-01:30", "2024-01-01T02:30:00+0200"), 0);
    }

    #[test]
    fn the_dates_of_common_tools_and_locales_are_read() {
        for text in [
            "Fri Jan 31 03:00:01 PM UTC 2025",
            "Fri 31 Jan 2025 03:00:01 PM UTC",
            "Fri 31 Jan 15:00:01 UTC 2025",
            "Friday, January 31, 2025 03:00:01 PM",
            "Friday, 31 January 2025 15:00:01",
            "January 31, 2025 15:00:01",
            "Jan 31, 2025, 03:00:01 PM",
            "Jan 31, 2025 @ 15:00:01.000",
            "Jan 31 2025 15:00:01",
            "31/Jan/2025 15:00:01",
            "2025-Jan-31 15:00:01.000000",
            "2025/01/31 03:00:01 PM",
            "2025/01/31 - 15:00:01",
            "2025-01-31_15:00:01",
            "2025-01-31, 15:00:01",
            "31 Jan 2025, 15:00:01",
        ] {
            assert_eq!(of(text), Some(of("2025-01-31T15:00:01Z").unwrap()), "{text}");
        }
    }

    #[test]
    fn a_time_has_many_spellings() {
        for text in [
            "2024-12-31 18:00:05 -0500 EST m=+0.25",
            "2024-12-31 20:00:05 -0300 -03",
            "2025-01-01T00:00:05+01:00[Europe/Paris]",
            "Tue, 31 Dec 2024 23:00:05 GMT",
            "Tue Dec 31 23:00:05 UTC 2024",
            "31/Dec/2024:23:00:05 +0000",
            "Wed Jan 01 2025 00:00:05 GMT+0100 (Central European Standard Time)",
            "December 31, 2024 11:00:05 PM UTC",
            "Dec 31, 2024 11:00:05 PM UTC",
            "Dec 31, 2024 23:00:05 UTC",
            "31-Dec-2024 23:00:05.000 UTC",
            "31 Dec 2024 23:00:05 +0000",
            "31 December 2024 23:00:05 +00",
            "2024/12/31 23:00:05 UTC",
            "2024.12.31 23:00:05,0 UTC",
            "2024-12-31 11:00:05 PM UTC",
            "2025-1-1 0:00:05 +01:00",
            "20241231T23:00:05Z",
            "2024-12-31T23:00:05Z[UTC]",
        ] {
            assert_eq!(of(text), of("2024-12-31T23:00:05Z"), "{text}");
        }
        assert_eq!([of("1.25e+3"), of("12500E-1"), of("1250N")], [Some(1250 * BILLION); 3]);
    }

    #[test]
    fn a_time_of_day_has_no_date() {
        for text in ["13:00:05.5", "13:00:05,500", "1:00:05.5 PM", "14:00:05.5+01:00"] {
            assert_eq!(read(&Value::Text(text.to_owned())), Some((46_805_500_000_000, Scale::OfDay)), "{text}");
        }
    }

    #[test]
    fn no_part_of_a_time_is_dropped() {
        for text in [
            "31/12/2024 23:59:58",
            "01/02/25 23:59:58",
            "2024-12-31 18:00:05 EST",
            "Dec 31 23:00:05",
            "2024-03-05",
            "2024-13-05 10:00:00",
            "2025-02-29 10:00:00",
            "2016-12-31 23:59:60.1",
            "2024-03-05 10:00:é",
            "day 2 10:00:00",
            "1700000000s",
            "1e99",
        ] {
            assert_eq!(of(text), None, "{text}");
        }
        assert_eq!(within("INFO [2025-01-01 05:00:05 -0500] worker"), of("2025-01-01T10:00:05Z"));
        assert_eq!(within("31/12/2024 23:59:58 INFO"), None);
    }
}

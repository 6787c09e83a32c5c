//! Lays out the steps of a failure for a terminal.

use super::{Row, Steps};
use crate::text::table::count;
use splitbrain_core::node::Nanos;

impl Steps {
    /// Says for each row whether it is among those that fit into so many lines. The earliest rows that are no key rows
    /// go first, and then the earliest key rows. The mistakes and the violation always stay.
    pub(crate) fn selection(&self, lines_max: usize) -> Vec<bool> {
        let lengths = Vec::from_iter(self.rows.iter().map(|row| row.text(false).len()));
        let (mut is_shown, mut length) = (vec![true; lengths.len()], lengths.iter().sum::<usize>());
        let may_go = |row: &Row| row.mistake.is_empty() && row.violation.is_none();
        for is_key in [false, true] {
            for (place, _) in self.rows.iter().enumerate().filter(|(_, row)| row.is_key == is_key && may_go(row)) {
                if length > lines_max {
                    // Each gap takes a line too.
                    let neighbours = [place.wrapping_sub(1), place + 1].map(|other| is_shown.get(other).copied());
                    let gaps = neighbours.iter().filter(|is_shown| **is_shown == Some(false)).count();
                    (is_shown[place], length) = (false, length + 1 - gaps - lengths[place]);
                }
            }
        }
        is_shown
    }

    /// Formats the rows that fit into so many lines.
    pub fn text(&self, lines_max: usize) -> Vec<String> {
        let (has_times, is_shown) = (self.rows.iter().any(|row| row.time > Nanos::ZERO), self.selection(lines_max));
        let (mut text, mut hidden) = (Vec::new(), 0);
        for place in 0..=self.rows.len() {
            let cycle = self.cycle.filter(|(first, _)| *first == place);
            if hidden > 0 && (cycle.is_some() || is_shown.get(place) != Some(&false)) {
                text.push(format!("      {} not shown", count(std::mem::take(&mut hidden), "step")));
            }
            text.extend(cycle.map(|(_, about)| format!("      {about}")));
            match is_shown.get(place) {
                Some(true) => text.extend(self.rows[place].text(has_times)),
                Some(false) => hidden += 1,
                None => {}
            }
        }
        text
    }
}

impl Row {
    fn text(&self, has_times: bool) -> Vec<String> {
        let milliseconds = self.time.0 / 1_000_000;
        let time = format!("{:>3}.{:03}s  ", milliseconds / 1000, milliseconds % 1000);
        let (time, indent) = if has_times { (time.as_str(), 18) } else { ("", 8) };

        let mistake = match &self.mistake[..] {
            [] => self.bugs.iter().map(|bug| format!("the planted bug {bug} takes effect")).collect(),
            [first, rest @ ..] => {
                let rest = rest.iter().map(|sentence| format!("        {sentence}"));
                Vec::from_iter([format!("MISTAKE {first}")].into_iter().chain(rest))
            }
        };
        let violation = self.violation.as_deref().map(|check| match check {
            "stalled" => "STALLED".to_owned(),
            _ => format!("VIOLATED {check}"),
        });
        let below = self.effects.iter().cloned().chain(mistake).chain(violation);
        let first = format!("{:>4}  {time}{}", self.number, self.event);
        [first].into_iter().chain(below.map(|line| format!("{:indent$}{line}", ""))).collect()
    }
}

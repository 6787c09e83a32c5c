//! Reports how quickly the default hunt finds planted bugs, as text and CSV.

use crate::files::csv::Csv;

/// What the hunts for a bug have shown.
#[derive(Clone, Debug)]
pub struct Row {
    /// The name of the protocol.
    pub protocol: &'static str,
    /// The name of the bug.
    pub bug: &'static str,
    /// The check that should find it.
    pub expected: &'static str,
    /// The checks that found it, the first one first.
    pub found_by: Vec<String>,
    /// For each hunt, the number of seeds until the first failure. `None` if there was none.
    pub seeds: Vec<Option<u64>>,
    /// The same without the check durable-before-send, if that found the bug.
    pub seeds_without: Option<Vec<Option<u64>>>,
    /// The number of steps of a failure after shrinking.
    pub steps: Option<u64>,
}

impl Row {
    /// Returns the median number of seeds, or `None` if most hunts found nothing.
    pub fn median(&self) -> Option<u64> {
        median(&self.seeds)
    }
}

/// Returns the median, where hunts without a result count as infinite.
fn median(seeds: &[Option<u64>]) -> Option<u64> {
    let mut sorted: Vec<u64> = seeds.iter().map(|seeds| seeds.unwrap_or(u64::MAX)).collect();
    sorted.sort();
    sorted.get(sorted.len() / 2).copied().filter(|median| *median < u64::MAX)
}

/// Returns the title of the table.
pub fn head() -> String {
    cells(["protocol", "planted bug", "expected check", "seeds", "without*", "steps", "found by"]).trim_end().to_owned()
}

/// Formats the results for a bug as a line of the table.
pub fn line(row: &Row) -> String {
    let number = |number: Option<u64>| number.map_or("-".to_owned(), |number| number.to_string());
    let without = row.seeds_without.as_ref().map_or(String::new(), |seeds| number(median(seeds)));
    let (seeds, steps, found_by) = (number(row.median()), number(row.steps), row.found_by.join(", "));
    cells([row.protocol, row.bug, row.expected, &seeds, &without, &steps, &found_by]).trim_end().to_owned()
}

/// Aligns the cells. The table is printed line by line, so the columns have a fixed width.
fn cells([protocol, bug, expected, seeds, without, steps, found_by]: [&str; 7]) -> String {
    format!("{protocol:<18} {bug:<36} {expected:<28} {seeds:>6} {without:>8} {steps:>6}  {found_by}")
}

/// Formats the results for a bug as a line of CSV. Without a row, returns the names of the columns.
pub fn csv(row: Option<&Row>) -> String {
    let Some(row) = row else {
        let columns = "protocol,bug,expected,found_by,median_seeds,seeds,median_seeds_without,seeds_without,steps";
        return Csv::new(columns.split(',')).finish();
    };
    let number = |number: Option<u64>| number.map_or(String::new(), |number| number.to_string());
    let list = |seeds: &[Option<u64>]| seeds.iter().map(|seeds| number(*seeds)).collect::<Vec<_>>().join(" ");
    let without = row.seeds_without.as_deref().unwrap_or_default();
    let columns = [
        row.protocol.to_owned(),
        row.bug.to_owned(),
        row.expected.to_owned(),
        row.found_by.join(" "),
        number(row.median()),
        list(&row.seeds),
        number(median(without)),
        list(without),
        number(row.steps),
    ];
    Csv::new(columns).finish()
}

#[cfg(test)]
mod tests {
    use super::median;

    #[test]
    fn a_hunt_that_finds_nothing_counts_as_infinite() {
        assert_eq!(median(&[Some(9), None, Some(2)]), Some(9));
        assert_eq!(median(&[None, None, Some(2)]), None);
        assert_eq!(median(&[]), None);
    }
}

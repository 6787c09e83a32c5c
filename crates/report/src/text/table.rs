//! Formats numbers and columns for all reports.

pub use splitbrain_core::text::sheet::count;

/// Formats a whole number with commas between groups of three digits: `48,211`.
pub fn number(number: u64) -> String {
    splitbrain_core::spec::story::grouped(number)
}

/// Aligns cells in columns with two spaces in between. The first column is aligned to the left, the others to the
/// right.
pub fn columns(rows: &[Vec<String>]) -> Vec<String> {
    aligned(rows, 1)
}

/// Aligns the first `left` columns to the left, and the others to the right.
fn aligned(rows: &[Vec<String>], left: usize) -> Vec<String> {
    let count = rows.iter().map(Vec::len).max().unwrap_or(0);
    let width = |column: usize| rows.iter().filter_map(|row| row.get(column)).map(|c| c.chars().count()).max();
    let widths: Vec<usize> = (0..count).map(|column| width(column).unwrap_or(0)).collect();
    let line = |row: &Vec<String>| {
        let cells = row.iter().enumerate().map(|(column, cell)| {
            let width = widths[column];
            if column < left { format!("{cell:<width$}") } else { format!("{cell:>width$}") }
        });
        cells.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    rows.iter().map(line).collect()
}

/// Aligns cells in columns with two spaces in between, all to the left.
pub fn left_aligned(rows: &[Vec<String>]) -> Vec<String> {
    aligned(rows, usize::MAX)
}

/// Aligns terms and their descriptions in two columns, both on the left.
pub fn definitions(rows: &[Vec<String>]) -> Vec<String> {
    let width = rows.iter().map(|row| row[0].chars().count()).max().unwrap_or(0);
    rows.iter().map(|row| format!("{:<width$}  {}", row[0], row[1])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_in_groups_of_three() {
        assert_eq!([0, 999, 1000, 1234567].map(number), ["0", "999", "1,000", "1,234,567"]);
    }

    #[test]
    fn columns_line_up() {
        let row = |cells: [&str; 2]| cells.map(str::to_owned).to_vec();
        assert_eq!(columns(&[row(["a", "100"]), row(["long", "2"])]), ["a     100", "long    2"]);
    }
}

//! Writes tables as CSV, with one line per row.

use splitbrain_core::text::escape;

/// A table whose rows all have the same number of fields.
pub struct Csv(csv::Writer<Vec<u8>>);

impl Csv {
    /// Starts a table with its first row, which usually names the columns.
    pub fn new(first: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        // Some spreadsheets also split at semicolons. The writer quotes each field with the character of comments.
        let mut table = Csv(csv::WriterBuilder::new().comment(Some(b';')).from_writer(Vec::new()));
        table.row(first);
        table
    }

    /// Adds a row.
    ///
    /// # Panics
    /// Panics if it has another length than the first.
    pub fn row(&mut self, fields: impl IntoIterator<Item = impl AsRef<str>>) {
        self.write(fields.into_iter().map(|field| harmless(field.as_ref())).collect());
    }

    fn write(&mut self, fields: Vec<String>) {
        self.0.write_record(fields).expect("all rows have the same length");
    }

    /// Returns the text of the table.
    pub fn finish(self) -> String {
        let bytes = self.0.into_inner().expect("a vector can grow");
        String::from_utf8(bytes).expect("all fields are text")
    }
}

/// Escapes control characters, and disarms formulas.
///
/// A spreadsheet would evaluate a text that begins like a formula, even in quotes. Such a text gets an apostrophe in
/// front. Numbers with a sign stay numbers.
fn harmless(field: &str) -> String {
    let text = escape::line(field);
    let is_number = text.parse::<f64>().is_ok_and(f64::is_finite) && !text.starts_with('+');
    let is_formula = text.trim_start().starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
    if is_formula && !is_number { format!("'{text}") } else { text.into_owned() }
}

#[cfg(test)]
mod tests {
    use super::Csv;

    #[test]
    fn text_stays_text_and_numbers_stay_numbers() {
        let texts = Csv::new(["=1+1", "+A1", "-2ms", "@SUM(A1)", " =1", "=1,2", "a;=1", "-inf", "a\n\"b\""]);
        assert_eq!(texts.finish().trim_end(), r#"'=1+1,'+A1,'-2ms,'@SUM(A1),' =1,"'=1,2","a;=1",'-inf,"a\n""b""""#);
        assert_eq!(Csv::new(["-2", "-0.5", "a=b", "", "3"]).finish(), "-2,-0.5,a=b,,3\n");
    }
}

//! Cuts what a process writes to the report into JSON values. Programs need no line feed after a value, and may have
//! some within it.

use serde_json::Deserializer;
use serde_json::value::Value;

/// The start of a value that is not complete yet.
#[derive(Clone, Default)]
pub struct Report(Vec<u8>);

impl Report {
    /// Returns each value that these bytes complete as one line. So it does with the rest of a line that is no JSON.
    pub fn add(&mut self, bytes: &[u8]) -> Vec<u8> {
        self.0.extend(bytes);

        let (mut lines, mut rest) = (Vec::new(), self.0.trim_ascii_start());
        while let Some(length) = length_of_next(rest) {
            lines.extend(as_line(&rest[..length]));
            rest = rest[length..].trim_ascii_start();
        }
        self.0 = rest.to_vec();
        lines
    }

    /// Returns the incomplete value as a line, if there is one.
    pub fn rest(&self) -> Option<Vec<u8>> {
        (!self.0.is_empty()).then(|| as_line(&self.0).collect())
    }
}

fn length_of_next(bytes: &[u8]) -> Option<usize> {
    let mut values = Deserializer::from_slice(bytes).into_iter::<Value>();
    match values.next()? {
        Ok(Value::Object(_)) => Some(values.byte_offset()),
        Err(error) if error.is_eof() => None,
        Ok(_) | Err(_) => bytes.iter().position(|byte| *byte == b'\n').map(|end| end + 1),
    }
}

fn as_line(bytes: &[u8]) -> impl Iterator<Item = u8> {
    bytes.trim_ascii_end().iter().map(|byte| if *byte == b'\n' { b' ' } else { *byte }).chain(*b"\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pieces_of_the_writes_make_no_difference() {
        let written = "{\"a\":\"}\"}{\n  \"b\": [1]\n}\r\n\nno json\n{\"c\":1}";
        for size in 1..written.len() {
            let mut report = Report::default();
            let lines: Vec<u8> = written.as_bytes().chunks(size).flat_map(|piece| report.add(piece)).collect();
            assert_eq!(str::from_utf8(&lines), Ok("{\"a\":\"}\"}\n{   \"b\": [1] }\nno json\n{\"c\":1}\n"), "{size}");
            assert_eq!(report.rest(), None);
        }
    }
}

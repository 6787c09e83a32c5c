//! Reads text files as editors and shells save them: in UTF-8, or in UTF-16 with a byte order mark.

use encoding_rs_io::{DecodeReaderBytes, DecodeReaderBytesBuilder};
use std::fmt;
use std::io::Read;

/// A stream without its byte order mark, and in UTF-8 if that mark says UTF-16. Other bytes pass unchanged.
pub type Decoded<R> = DecodeReaderBytes<R, Vec<u8>>;

/// Wraps a stream. Pass its bytes to [`check_start`] and [`complete`].
pub fn decoded<R: Read>(input: R) -> Decoded<R> {
    DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(input)
}

/// The reason why bytes are not text.
#[derive(Debug, PartialEq, Eq)]
pub struct NotText {
    /// The line of the byte, from 1.
    pub line: u32,
    byte: u8,
}

impl NotText {
    fn at(bytes: &[u8], place: usize) -> Self {
        let breaks = bytes[..place].iter().filter(|byte| **byte == b'\n').count();
        NotText { line: breaks as u32 + 1, byte: bytes[place] }
    }
}

impl fmt::Display for NotText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.byte == b'\r' {
            return f.write_str("found lines that end in CR, expected LF or CRLF");
        }
        let expected = "text in UTF-8, or in UTF-16 with a byte order mark";
        write!(f, "found the byte {:#04x}, expected {expected}: convert or unpack the file", self.byte)
    }
}

/// Rejects the first block of a file that would be valid UTF-8 by accident.
///
/// # Errors
/// Returns an error for UTF-32, for UTF-16 without a mark, and for lines that end in CR alone.
pub fn check_start(start: &[u8]) -> Result<(), NotText> {
    // All our formats begin with ASCII, to which wider encodings add null bytes.
    if let Some(place) = start.iter().take(2).position(|byte| *byte == 0) {
        return Err(NotText::at(start, place));
    }

    // Otherwise a comment would hide the rest of the file.
    if start.contains(&b'\r') && !start.contains(&b'\n') && str::from_utf8(start).is_ok() {
        return Err(NotText { line: 1, byte: b'\r' });
    }
    Ok(())
}

/// Returns the complete characters of a block, with `\n` instead of `\r\n`. A block can end within a character, and so
/// can a file whose writer was killed.
///
/// # Errors
/// Returns the first byte that is not UTF-8.
pub fn complete(block: &[u8]) -> Result<String, NotText> {
    match str::from_utf8(block) {
        Ok(text) if text.contains('\r') => Ok(text.replace("\r\n", "\n")),
        Ok(text) => Ok(text.to_owned()),
        Err(error) if error.error_len().is_none() => complete(&block[..error.valid_up_to()]),
        Err(error) => Err(NotText::at(block, error.valid_up_to())),
    }
}

/// Converts a whole file.
///
/// # Errors
/// Returns the first byte that is not text.
pub fn decode(file: &[u8]) -> Result<String, NotText> {
    let mut bytes = Vec::with_capacity(file.len());
    decoded(file).read_to_end(&mut bytes).expect("reading from memory cannot fail");
    check_start(&bytes)?;
    str::from_utf8(&bytes).map_err(|error| NotText::at(&bytes, error.valid_up_to()))?;
    complete(&bytes)
}

/// Formats an error without the error number of the operating system.
pub fn plain(error: &std::io::Error) -> String {
    let text = error.to_string();
    text.split(" (os error").next().unwrap_or(&text).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_names_the_encoding() {
        let saved = "\u{feff}a\r\né😀\n";
        let little: Vec<u8> = saved.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = saved.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for file in [&little[..], &big, saved.as_bytes(), &saved.as_bytes()[3..]] {
            assert_eq!(decode(file).unwrap(), "a\né😀\n", "{file:?}");
        }
    }

    #[test]
    fn other_encodings_are_errors() {
        let files: [(&[u8], u32, u8); 6] = [
            (b"a\n\xe9b", 2, 0xe9),
            (b"a\n\xe9", 2, 0xe9),
            (b"a\0b\0", 1, 0),
            (b"\0a\0b", 1, 0),
            (b"\xff\xfe\0\0a\0\0\0", 1, 0),
            (b"a\rb\r", 1, b'\r'),
        ];
        for (file, line, byte) in files {
            assert_eq!(decode(file), Err(NotText { line, byte }), "{file:?}");
        }
    }

    #[test]
    fn a_block_may_end_within_a_character() {
        assert_eq!(complete(&"aé".as_bytes()[..2]).unwrap(), "a");
    }
}

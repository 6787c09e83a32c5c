//! Converts files as editors and shells save them to UTF-8, without a byte order mark and with `\n` after each line.

/// Stands for a part of a UTF-16 file that is no character. It is not valid in UTF-8 either, so the caller finds it.
const INVALID: u8 = 0xff;

#[derive(Clone, Copy)]
enum Encoding {
    Utf8,
    /// UTF-16, with the function that reads a code unit in its byte order.
    Utf16(fn([u8; 2]) -> u16),
}

/// Converts a stream block by block. Bytes that are not valid UTF-8 stay in the result.
pub struct Decoder {
    encoding: Encoding,
    /// The number of bytes of the byte order mark that have not been skipped yet.
    mark: usize,
    /// The start of a character in UTF-16 whose end is in the next block.
    unfinished: Vec<u8>,
    follows_return: bool,
}

impl Decoder {
    /// Detects the encoding from the start of a file, which must have four bytes unless the file is shorter.
    ///
    /// # Errors
    /// Returns a message if the start shows that the file is not text in UTF-8 or UTF-16.
    pub fn new(start: &[u8]) -> Result<Decoder, String> {
        let (little, big) = (Encoding::Utf16(u16::from_le_bytes), Encoding::Utf16(u16::from_be_bytes));
        let packed = |name: &str| Err(format!("the file is packed with {name}: unpack it first"));
        let (encoding, mark) = match start {
            [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => {
                return Err("the file is in UTF-32: save it as UTF-8 or UTF-16".to_owned());
            }
            [0x1f, 0x8b, ..] => return packed("gzip"),
            [0x28, 0xb5, 0x2f, 0xfd, ..] => return packed("zstd"),
            [0xfd, b'7', b'z', b'X', ..] => return packed("xz"),
            [b'B', b'Z', b'h', b'1'..=b'9', ..] => return packed("bzip2"),
            [b'P', b'K', 3, 4, ..] => return packed("zip"),

            [0xef, 0xbb, 0xbf, ..] => (Encoding::Utf8, 3),
            [0xff, 0xfe, ..] => (little, 2),
            [0xfe, 0xff, ..] => (big, 2),
            // All our formats begin with ASCII, and none has a null byte.
            [1..=255, 0, 1..=255, 0, ..] => (little, 0),
            [0, 1..=255, 0, 1..=255, ..] => (big, 0),
            _ => (Encoding::Utf8, 0),
        };
        Ok(Decoder { encoding, mark, unfinished: Vec::new(), follows_return: false })
    }

    /// Appends the text of the next block to `text`.
    pub fn push(&mut self, block: &[u8], is_last: bool, text: &mut Vec<u8>) {
        let skipped = self.mark.min(block.len());
        self.mark -= skipped;
        match self.encoding {
            Encoding::Utf8 => self.push_lines(&block[skipped..], text),
            Encoding::Utf16(unit) => {
                let converted = self.utf16(&block[skipped..], unit, is_last);
                self.push_lines(&converted, text);
            }
        }
    }

    fn utf16(&mut self, block: &[u8], unit: fn([u8; 2]) -> u16, is_last: bool) -> Vec<u8> {
        self.unfinished.extend_from_slice(block);
        let mut units: Vec<u16> = self.unfinished.as_chunks().0.iter().copied().map(unit).collect();
        // The first half of a surrogate pair waits for the second.
        units.pop_if(|last| !is_last && (0xd800..0xdc00).contains(last));
        self.unfinished.drain(..2 * units.len());

        let mut converted = Vec::with_capacity(units.len());
        for decoded in char::decode_utf16(units) {
            match decoded {
                Ok(character) => converted.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes()),
                Err(_) => converted.push(INVALID),
            }
        }
        if is_last && !std::mem::take(&mut self.unfinished).is_empty() {
            converted.push(INVALID);
        }
        converted
    }

    /// Appends bytes, with `\n` instead of `\r\n` and of a single `\r`.
    fn push_lines(&mut self, bytes: &[u8], text: &mut Vec<u8>) {
        if !self.follows_return && !bytes.contains(&b'\r') {
            return text.extend_from_slice(bytes);
        }
        for &byte in bytes {
            if byte != b'\n' || !self.follows_return {
                text.push(if byte == b'\r' { b'\n' } else { byte });
            }
            self.follows_return = byte == b'\r';
        }
    }
}

/// Converts a whole file. See [`Decoder`].
///
/// # Errors
/// Returns the errors of [`Decoder::new`].
pub fn decode(file: &[u8]) -> Result<Vec<u8>, String> {
    let mut text = Vec::with_capacity(file.len());
    Decoder::new(file)?.push(file, true, &mut text);
    Ok(text)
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
    fn blocks_may_end_anywhere() {
        let saved = "\u{feff}a\r\né\r😀\n\r\r\n".encode_utf16();
        let little: Vec<u8> = saved.clone().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = saved.clone().flat_map(u16::to_be_bytes).collect();
        let plain = String::from_utf16(&saved.collect::<Vec<_>>()).unwrap().into_bytes();
        for file in [&little[..], &little[2..], &big, &big[2..], &plain, &plain[3..]] {
            for end in 0..=file.len() {
                let (mut decoder, mut text) = (Decoder::new(file).unwrap(), Vec::new());
                decoder.push(&file[..end], false, &mut text);
                decoder.push(&file[end..], true, &mut text);
                assert_eq!(String::from_utf8(text).unwrap(), "a\né\n😀\n\n\n", "{file:?} at {end}");
            }
        }
    }

    #[test]
    fn broken_utf16_does_not_become_valid_text() {
        assert_eq!(decode(b"\xff\xfea\0\x3d\xd8b\0c"), Ok(b"a\xffb\xff".to_vec()));
        assert!(decode(b"\xff\xfe\0\0a\0\0\0").unwrap_err().contains("UTF-32"));
    }
}

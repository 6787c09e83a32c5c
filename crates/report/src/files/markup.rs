//! Escapes text for SVG and HTML.

use quick_xml::escape::partial_escape;
use splitbrain_core::text::escape;

/// Escapes the text between two tags. XML allows no control characters, not even as entities.
pub(crate) fn escaped(text: &str) -> String {
    partial_escape(escape::lines(text)).into_owned()
}

#[cfg(test)]
mod tests {
    #[test]
    fn texts_are_escaped() {
        assert_eq!(super::escaped("a < \"b\" & c\u{7}\n"), "a &lt; \"b\" &amp; c\\u{7}\n");
    }
}

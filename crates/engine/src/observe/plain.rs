//! Rewrites the debug text of a message or a fact for people.

/// A number with this many digits is a hash, which tells a reader nothing.
const HASH_DIGITS: usize = 15;

/// Rewrites each structure in a text: `Vote { last_term: t1, granted: true }` becomes `Vote (last term t1, granted)`.
/// Hashes are left out. Strings, and all that is no structure, stay as they are.
pub fn without_braces(text: &str) -> String {
    let Some((open, close)) = first_structure(text) else { return text.to_owned() };
    let fields: Vec<String> = split(&text[open + 2..close - 1]).into_iter().filter_map(field).collect();

    let (name, rest) = (&text[..open - 1], without_braces(&text[close + 1..]));
    if fields.is_empty() { format!("{name}{rest}") } else { format!("{name} ({}){rest}", fields.join(", ")) }
}

fn field(text: &str) -> Option<String> {
    let Some((name, value)) = text.split_once(": ") else { return Some(text.to_owned()) };
    let name = name.replace('_', " ");
    let value = value.strip_prefix("Some(").and_then(|value| value.strip_suffix(')')).unwrap_or(value);

    Some(match value {
        "true" => name,
        "false" => match name.split_once(' ') {
            Some(("is", rest)) => format!("is not {rest}"),
            Some(("has", _)) => format!("{name}: no"),
            _ if name.ends_with('s') => format!("{name}: no"),
            _ => format!("not {name}"),
        },
        "None" => format!("no {name}"),
        hash if hash.len() >= HASH_DIGITS && hash.bytes().all(|digit| digit.is_ascii_digit()) => return None,
        _ => format!("{name} {}", without_braces(value)),
    })
}

/// Returns the places of the braces in the first `Name { field: value }`.
fn first_structure(text: &str) -> Option<(usize, usize)> {
    let is_name = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    let begins = |place: usize| {
        let follows_name = text[..place].strip_suffix(' ').is_some_and(|before| before.ends_with(is_name));
        let rest = text[place..].strip_prefix("{ ").map(|rest| rest.trim_start_matches(is_name));
        follows_name && rest.is_some_and(|rest| rest.starts_with(": "))
    };

    let mut marks = marks(text);
    let open = marks.find(|mark| mark.byte == b'{' && begins(mark.place))?;
    let close = marks.find(|mark| mark.depth <= open.depth)?;
    text[open.place + 2..=close.place].ends_with(" }").then_some((open.place, close.place))
}

/// Splits a list at the commas outside of brackets.
pub(super) fn split(list: &str) -> Vec<&str> {
    let commas = marks(list).filter(|mark| mark.byte == b',' && mark.depth == 0).map(|mark| mark.place);
    let (mut parts, mut start) = (Vec::new(), 0);
    for end in commas.chain([list.len()]) {
        parts.push(list[start..end].trim_start());
        start = end + 1;
    }
    parts
}

/// A bracket, a comma or a colon outside of strings.
pub(super) struct Mark {
    pub place: usize,
    pub byte: u8,
    /// The number of brackets around it.
    pub depth: i32,
}

pub(super) fn marks(text: &str) -> impl Iterator<Item = Mark> {
    let (mut open, mut is_string, mut is_escaped) = (0, false, false);
    text.bytes().enumerate().filter_map(move |(place, byte)| {
        let was_string = is_string;
        is_string ^= byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;

        let change = match byte {
            _ if was_string => return None,
            b'(' | b'[' | b'{' => 1,
            b')' | b']' | b'}' => -1,
            b',' | b':' => 0,
            _ => return None,
        };
        open += change;
        Some(Mark { place, byte, depth: open - change.max(0) })
    })
}

#[cfg(test)]
mod tests {
    use super::without_braces;

    #[test]
    fn structures_lose_their_braces_and_hashes() {
        for (debug, plain) in [
            ("Vote#1 { last_term: t1, granted: false }", "Vote#1 (last term t1, not granted)"),
            (
                "A { b: [C { d: Some(1), e: None }, F { g: true }], h: {n1,n2} }",
                "A (b [C (d 1, no e), F (g)], h {n1,n2})",
            ),
            ("Applied { index: i2, state: 4348463913139213701 }", "Applied (index i2)"),
            ("Served { is_final: false, writes: false }", "Served (is not final, writes: no)"),
            ("Sum { of: 4348463913139213701 } to n1", "Sum to n1"),
        ] {
            assert_eq!(without_braces(debug), plain);
        }
    }

    #[test]
    fn other_text_stays() {
        assert_eq!(without_braces(r#"Say { text: "A { b_c: \"}, é" }"#), r#"Say (text "A { b_c: \"}, é")"#);
        for text in [r#"echo {"a": 1}"#, "members {n1,n2}", "Cut { off: 1", "A { b: ) }", "} ) { "] {
            assert_eq!(without_braces(text), text);
        }
    }
}

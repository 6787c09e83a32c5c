//! Reads the debug text of a state as fields, so that reports can show only those that have changed.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use super::plain::{marks, split};

/// A collection up to this length is shown whole when it changes.
const SHORT: usize = 24;

/// The text `Name { a: 1 }`, `{1: 2}`, `[1, 2]` or `{1, 2}`.
pub struct Composite<'t> {
    /// All that precedes the bracket.
    pub name: &'t str,
    items: Vec<&'t str>,
}

impl<'t> Composite<'t> {
    /// Returns `None` for any other text.
    pub fn of(text: &'t str) -> Option<Self> {
        let mut outermost = marks(text).filter(|mark| mark.depth == 0);
        let (open, close) = (outermost.next()?, outermost.next()?);
        let is_whole = matches!([open.byte, close.byte], [b'{', b'}'] | [b'[', b']']) && close.place + 1 == text.len();

        let inside = text.get(open.place + 1..close.place).filter(|_| is_whole)?.trim();
        let items = if inside.is_empty() { Vec::new() } else { split(inside) };
        Some(Composite { name: text[..open.place].trim_end(), items })
    }

    /// Returns the items, unless one of them has no name.
    pub fn fields(&self) -> Option<Vec<Field<'t>>> {
        let field = |item: &&'t str| {
            let is_colon = |place: &usize| item[*place..].starts_with(": ");
            let colon = marks(item).filter(|mark| mark.depth == 0).map(|mark| mark.place).find(is_colon)?;
            Some(Field { name: &item[..colon], value: &item[colon + 2..] })
        };
        self.items.iter().map(field).collect()
    }
}

/// An item of a structure or a map.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Field<'t> {
    pub name: &'t str,
    pub value: &'t str,
}

/// Describes how a state with fields has changed: `term: 1 -> 2`. Returns `None` for any other states.
pub fn changes(before: &str, after: &str) -> Option<Vec<String>> {
    let mut changes = Vec::new();
    compare_fields("", &Composite::of(before)?, &Composite::of(after)?, &mut changes)?;
    Some(changes).filter(|changes| !changes.is_empty())
}

fn compare_fields(path: &str, before: &Composite, after: &Composite, changes: &mut Vec<String>) -> Option<()> {
    let (mut old, mut new) = (before.fields().filter(|_| before.name == after.name)?, after.fields()?);
    let path_of = |field: &Field| format!("{path}{}{}", if path.is_empty() { "" } else { "." }, field.name);
    let find = |fields: &[Field], name: &str| fields.binary_search_by(|field| field.name.cmp(name)).ok();

    old.sort_unstable();
    for field in &new {
        match find(&old, field.name).map(|place| old[place].value) {
            Some(value) if value == field.value => {}
            Some(value) => compare(&path_of(field), value, field.value, changes),
            None => changes.push(format!("{}: {}", path_of(field), field.value)),
        }
    }

    new.sort_unstable();
    let removed = old.iter().filter(|field| find(&new, field.name).is_none());
    changes.extend(removed.map(|field| format!("{} is removed", path_of(field))));
    Some(())
}

fn compare(path: &str, before: &str, after: &str, changes: &mut Vec<String>) {
    let known = changes.len();
    if let (Some(old), Some(new)) = (Composite::of(before), Composite::of(after))
        && compare_fields(path, &old, &new, changes).is_none()
        && before.len().max(after.len()) > SHORT
        && old.name == new.name
    {
        changes.extend(compare_items(&old.items, &new.items).map(|change| format!("{path}: {change}")));
    }
    if changes.len() == known {
        changes.push(format!("{path}: {before} -> {after}"));
    }
}

/// Describes what differs between the common beginning and the common end of two lists.
fn compare_items(old: &[&str], new: &[&str]) -> Option<String> {
    let start = old.iter().zip(new).take_while(|(one, other)| one == other).count();
    let (old, new) = (&old[start..], &new[start..]);
    let end = old.iter().rev().zip(new.iter().rev()).take_while(|(one, other)| one == other).count();

    match (&old[..old.len() - end], &new[..new.len() - end]) {
        ([], []) => None,
        ([], added) => Some(format!("adds {}", added.join(", "))),
        (removed, []) => Some(format!("removes {}", removed.join(", "))),
        (removed, added) => Some(format!("replaces {} with {}", removed.join(", "), added.join(", "))),
    }
}

#[cfg(test)]
mod tests {
    use super::changes;

    #[test]
    fn only_the_fields_that_differ_are_named() {
        for (before, after, expected) in [
            ("A { x: 1, y: 2 }", "A { x: 1, y: 3 }", &["y: 2 -> 3"][..]),
            ("A { m: {1: a, 2: b} }", "A { m: {2: c, 3: d} }", &["m.2: b -> c", "m.3: d", "m.1 is removed"]),
            ("A { s: {} }", "A { s: {n1} }", &["s: {} -> {n1}"]),
            ("{ log: [100, 200, 300, 400] }", "{ log: [100, 200, 300, 400, 500, 6] }", &["log: adds 500, 6"]),
            ("{ l: [1000, 2000, 3000, 4000, 5] }", "{ l: [1000, 7, 4000, 5] }", &["l: replaces 2000, 3000 with 7"]),
            (r#"A { t: "a, b: }" }"#, r#"A { t: "é" }"#, &[r#"t: "a, b: }" -> "é""#]),
            ("A { p: Run { n: 1 } }", "A { p: Done { n: 1 } }", &["p: Run { n: 1 } -> Done { n: 1 }"]),
        ] {
            assert_eq!(changes(before, after).unwrap(), expected);
        }
    }

    #[test]
    fn other_states_have_no_fields() {
        for (before, after) in [("follower t1", "leader t1"), ("down", "A { x: 1 }"), ("A(1)", "A(2)"), ("{1}", "{2}")]
        {
            assert_eq!(changes(before, after), None);
        }
        assert_eq!(changes("A { x: 1 }", "B { x: 1 }"), None);
        assert_eq!(changes("} {", "A { x: 1 } more"), None);
    }
}

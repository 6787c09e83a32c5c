//! The form of the values in the fields of facts. A scenario whose pattern has a misspelt value would otherwise wait
//! for a fact that can never occur, or exclude one.

use crate::node::{ClientId, Nanos, NodeId, RequestId};

/// A type of field in a fact.
pub trait FieldValue {
    /// An example of each form that a pattern can use for a value, such as `3` and `t3`. All numbers in it can be
    /// replaced by others. If the list is empty, every text is allowed.
    const FORMS: &'static [&'static str] = &[];
}

/// Implements [`FieldValue`] for types with the given forms: `field_values! { Term: ["3", "t3"]; Word: []; }`.
#[macro_export]
macro_rules! field_values {
    ($($type:ty: [$($form:literal),*];)*) => { $(
        impl $crate::spec::field::FieldValue for $type {
            const FORMS: &'static [&'static str] = &[$($form),*];
        }
    )* };
}
pub use field_values;

field_values! {
    bool: ["true", "false"];
    u8: ["3"];
    u16: ["3"];
    u32: ["3"];
    u64: ["3"];
    usize: ["3"];
    i32: ["3", "-3"];
    i64: ["3", "-3"];
    String: [];
    ClientId: ["c1"];
    Nanos: [];
    NodeId: ["n1"];
    RequestId: ["c1#4"];
    &'static str: [];
}

impl<T> FieldValue for Vec<T> {}

impl<T> FieldValue for Option<T> {}

/// Returns whether a text has one of these forms.
pub fn has_form(text: &str, forms: &[&str]) -> bool {
    forms.is_empty() || forms.iter().any(|form| without_numbers(form) == without_numbers(text))
}

/// Replaces every number in a text by 0.
fn without_numbers(text: &str) -> String {
    let mut outline = String::with_capacity(text.len());
    for c in text.chars() {
        match c.is_ascii_digit() {
            true if outline.ends_with('0') => {}
            true => outline.push('0'),
            false => outline.push(c),
        }
    }
    outline
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_numbers_have_the_same_form() {
        for (text, forms, has) in [
            ("n12", &["n1"][..], true),
            ("12", &["n1"], false),
            ("n", &["n1"], false),
            ("b10.n2", &["b0", "b3.n2"], true),
            ("b10", &["b0", "b3.n2"], true),
            ("comit", &["commit", "abort"], false),
            ("anything", &[], true),
        ] {
            assert_eq!(has_form(text, forms), has, "{text} {forms:?}");
        }
    }
}

//! TODO

pub fn covered() -> std::collections::BTreeSet<&'static str> {
    Default::default()
}

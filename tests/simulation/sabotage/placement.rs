//! TODO

pub fn victims() -> Vec<super::victim::Victim> {
    Vec::new()
}

//! How the exhaustive search sees that an option has acted.

use crate::hash_table::{Config, HashTable};
use splitbrain_core::node::sign::Sign;

pub(super) fn signs(config: &Config) -> Vec<Sign<HashTable>> {
    let signs = [
        Sign::<HashTable>::of(
            "administrator",
            config.administrator.is_some(),
            "no change of the ring was completed",
            |step| {
                step.disk.wanted.as_ref() == Some(&step.node.view.members)
                    && step.node.view.ring.0 > 1
                    && step.node.view.joining.is_none()
            },
        ),
        Sign::<HashTable>::of("write_back", config.write_back, "no read wrote a value back", |step| {
            step.has_answered_read && step.disk.copies().next().is_some()
        }),
    ];
    signs.into_iter().flatten().collect()
}

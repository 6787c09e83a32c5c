//! The hash ring, the hash table and the load balancer as victims.

use super::saboteur::{Sabotage, Vocabulary};
use super::store::Store;
use super::victim::Victim;
use splitbrain::protocols::{hash_ring::HashRing, hash_table::HashTable, load_balancer::LoadBalancer};
use splitbrain::spec::load_balancing::LoadBalancing;
use splitbrain::spec::placement::{Answer, Op, Placement, Said, View};
use splitbrain_placement::families::load_balancing::{self};

struct Lookups;

impl Vocabulary<Placement> for Lookups {
    fn acknowledgement(op: &Op) -> Option<Answer> {
        matches!(op, Op::Join(_) | Op::Leave(_)).then(|| Answer { view: View::default(), said: Said::Changed })
    }

    /// The answer keeps the right view, which makes it harder to notice.
    fn nothing(_: &Op, answer: &Answer) -> Option<Answer> {
        let said = match &answer.said {
            Said::Replicas(_) => Said::Replicas(Vec::new()),
            Said::Owners { owners, outside } => {
                Said::Owners { owners: vec![None; owners.len()], outside: outside.clone() }
            }
            Said::Changed => return None,
        };
        Some(Answer { view: answer.view.clone(), said })
    }
}

/// A `post` is a write, and a `get` is a read.
struct Requests;

impl Vocabulary<LoadBalancing> for Requests {
    fn acknowledgement(op: &load_balancing::Op) -> Option<u64> {
        (!op.is_idempotent).then_some(op.number)
    }

    fn nothing(op: &load_balancing::Op, _: &u64) -> Option<u64> {
        op.is_idempotent.then_some(0)
    }

    fn subject(op: &load_balancing::Op) -> String {
        op.key.to_string()
    }
}

pub fn victims() -> Vec<Victim> {
    vec![
        Victim::of::<HashRing, Lookups>("hash-ring").exempt(
            Sabotage::ExecuteTwice,
            "a membership change takes effect at least once, because nodes do not remember requests",
        ),
        Victim::of::<HashTable, Store>("hash-table"),
        Victim::of::<LoadBalancer, Requests>("load-balancer"),
    ]
}

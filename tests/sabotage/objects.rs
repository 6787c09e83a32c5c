//! The stores of shared objects as victims.

use super::saboteur::Vocabulary;
use super::victim::Victim;
use splitbrain::protocols::{ap_store::ApStore, cp_store::CpStore, model_store::ModelStore};
use splitbrain::spec::shared_objects::SharedObjects;
use splitbrain::spec::store;
use splitbrain_families::store::sessions::{Action, Op, Reply};

struct Objects;

/// A falsified reply keeps a token, so that the saboteur is not noticed merely for a missing one.
impl Vocabulary<SharedObjects> for Objects {
    fn acknowledgement(op: &Op) -> Option<Reply> {
        let reply = match op.action {
            Action::Store(store::Op::Get(_)) | Action::FinalRead => return None,
            Action::TestAndSet(..) => store::Reply::Value(Vec::new()),
            Action::Store(_) | Action::Increment(..) | Action::Add(..) | Action::Remove(..) => store::Reply::Written,
        };
        Some(Reply::One(reply, op.token.clone()))
    }

    fn nothing(_: &Op, reply: &Reply) -> Option<Reply> {
        match reply {
            Reply::One(store::Reply::Value(_), token) => {
                Some(Reply::One(store::Reply::Value(Vec::new()), token.clone()))
            }
            Reply::One(store::Reply::Written | store::Reply::Swapped(_), _) => None,
            Reply::All(_) => Some(Reply::All(Default::default())),
        }
    }

    fn subject(op: &Op) -> String {
        op.action.to_string()
    }
}

pub fn victims() -> Vec<Victim> {
    vec![
        Victim::of::<ApStore, Objects>("ap-store"),
        Victim::of::<CpStore, Objects>("cp-store"),
        Victim::of::<ModelStore, Objects>("model-store"),
    ]
}

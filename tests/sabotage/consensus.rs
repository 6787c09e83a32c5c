//! Raft, Multi-Paxos, Paxos and the echo protocol as victims.

use super::saboteur::{Sabotage, Vocabulary};
use super::store::Store;
use super::victim::Victim;
use splitbrain::protocols::multi_paxos::MultiPaxos;
use splitbrain::protocols::paxos::Paxos;
use splitbrain::protocols::raft::Raft;
use splitbrain::spec::consensus::{Consensus, Decided, Op, Value};
use splitbrain::spec::echo::Echo;
use splitbrain_echo::echo;

pub fn victims() -> Vec<Victim> {
    let stores_nothing = "echo stores nothing: it has no writes";
    let clients_drive = "no time for recovery is promised beyond a client's retry, which starts the work anew";
    vec![
        Victim::of::<Raft, Store>("raft"),
        Victim::of::<MultiPaxos, Store>("multi-paxos"),
        Victim::of::<Paxos, Decrees>("paxos")
            .exempt(Sabotage::TenTimesSlower, clients_drive)
            .exempt(Sabotage::FirstValue, "a decree never changes: its first value is the right one")
            .exempt(Sabotage::ExecuteTwice, "proposals need not run once: a second one changes nothing"),
        Victim::of::<echo::Echo, Words>("echo")
            .exempt(Sabotage::RefuseWrite, "no client can see the effect of a word")
            .exempt(Sabotage::TenTimesSlower, clients_drive)
            .exempt(Sabotage::DropWrite, stores_nothing)
            .exempt(Sabotage::ExecuteTwice, stores_nothing),
    ]
}

struct Decrees;

impl Vocabulary<Consensus> for Decrees {
    fn acknowledgement(op: &Op) -> Option<Decided> {
        match *op {
            Op::Propose(decree, value) => Some(Decided { decree, value }),
            Op::Learn(_) => None,
        }
    }

    fn nothing(op: &Op, _: &Decided) -> Option<Decided> {
        Some(Decided { decree: op.decree(), value: Value(0) })
    }
}

struct Words;

impl Vocabulary<Echo> for Words {
    fn acknowledgement(_: &u64) -> Option<u64> {
        None
    }

    fn nothing(_: &u64, _: &u64) -> Option<u64> {
        Some(0)
    }

    fn subject(_: &u64) -> String {
        "the word".to_owned()
    }
}

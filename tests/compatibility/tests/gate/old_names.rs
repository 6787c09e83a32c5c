//! Checks calls between the names of b049b61 and the current ones, in both directions.

#[path = "../../b049b61/programs/old_names.rs"]
#[expect(dead_code, reason = "the transcripts run its function `main`")]
mod program;

use splitbrain::node::{ClientId, Nanos, Node, NodeId, Presupposes, Protocol, Replayed, RequestId, Requires, Stable};
use splitbrain::protocols::*;
use splitbrain::spec::replicated_log::Term;

#[test]
fn replayed_calls_the_old_methods() {
    type Server = Replayed<program::Server>;
    let request = RequestId { client: ClientId::new(0), sequence: 1 };
    let check = |message| Server::check_durable(&message, NodeId::new(0), NodeId::new(1), &Default::default());
    let stored = program::StoreFact::Stored { request };

    assert_eq!(check(program::Message::Stored(request)), Err("the operation is not on its disk"));
    assert_eq!(check(program::Message::Claimed(request)), Ok(Requires::FactOfSender(stored)));
    assert_eq!(Server::base_timeout(&Default::default()), Nanos::from_millis(123));
    const { assert!(Server::NOTIFY_ON_SYNC) }
}

#[test]
fn built_in_protocols_answer_to_the_old_names() {
    fn check<N: Protocol<Config: Default>>() {
        let config = N::Config::default();
        assert_eq!(N::pace(&config), N::base_timeout(&config));
        assert_eq!(N::HEARS_SYNCS, N::NOTIFY_ON_SYNC);
        // The default of `backed` does not build for a node with a disk.
        std::hint::black_box(N::backed as fn(_, _, _, _) -> _);
    }

    check::<echo::Echo>();
    check::<hash_ring::HashRing>();
    check::<hash_table::HashTable>();
    check::<multi_paxos::MultiPaxos>();
    check::<paxos::Paxos>();
    check::<raft::Raft>();
    check::<replicated_commit::ReplicatedCommit>();
    check::<three_phase_commit::ThreePhaseCommit>();
    check::<two_phase_commit::TwoPhaseCommit>();
}

#[test]
fn backed_checks_the_disk_of_raft() {
    let message = raft::Message::TimeoutNow { term: Term(1) };
    let backed = |disk: &raft::Disk| raft::Raft::backed(&message, NodeId::new(0), NodeId::new(1), disk);
    let mut disk = raft::Disk::default();
    assert!(backed(&disk).is_err());

    disk.apply(raft::Change::Term(Term(1)));
    assert!(matches!(backed(&disk), Ok(Presupposes::OfSender(_))));
}

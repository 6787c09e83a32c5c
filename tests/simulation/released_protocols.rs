//! Tests the released types of Raft and Multi-Paxos against the protocols that they wrap.

use splitbrain::node::{Bugs, Nanos, Node, Protocol, Stable};
use splitbrain::protocols::multi_paxos::MultiPaxos;
use splitbrain::protocols::raft::{Bug, Change, Config, Disk, Raft};
use splitbrain::registry::{built_in, entry, named};
use splitbrain::scenario::{Simulation, VerdictKind};
use splitbrain::spec::replicated_log::Term;

const NEWER_BUG: &str = "scenarios/raft/bugs/old-round-confirmed.json";

#[test]
fn a_simulation_has_the_bugs_and_faults_that_its_types_lack() {
    let simulation = Simulation::<Raft>::from_file(NEWER_BUG).unwrap();
    assert_eq!(simulation.run().verdict.kind, VerdictKind::Pass);
    assert!(simulation.config().bugs.is_empty());
    assert_eq!(simulation.config().heartbeat, Nanos::from_millis(400));

    // A change of the released part keeps the rest.
    let changed = Config { batch: 3, bugs: Bugs::from([Bug::NoCheckQuorum]), ..simulation.config().clone() };
    let simulation = simulation.with_config(changed.clone()).unwrap();
    assert_eq!(*simulation.config(), changed);
    let planted = Vec::from_iter(simulation.run().summary.bugs.into_iter().map(|count| count.bug));
    assert_eq!(planted, ["no-check-quorum", "old-round-confirmed"]);

    assert_eq!(entry::<Raft>("mine").bugs, named(&built_in(), "raft").unwrap().bugs);
}

#[test]
fn each_released_bug_has_the_name_in_its_table() {
    fn check<N: Protocol>() {
        let names = Vec::from_iter(N::BUGS.iter().map(|bug| bug.name));
        let config: N::Config = serde_json::from_value(serde_json::json!({ "bugs": names })).unwrap();
        assert_eq!(Vec::from_iter(N::bugs(&config).into_iter().map(|count| count.bug)), names);

        let schema = N::config_schema().unwrap();
        let described = schema["$defs"]["Bug"]["oneOf"].as_array().unwrap();
        assert_eq!(Vec::from_iter(described.iter().map(|bug| bug["const"].as_str().unwrap())), names);
    }
    check::<Raft>();
    check::<MultiPaxos>();
    assert!(serde_json::from_str::<Bug>(r#""old-round-confirmed""#).is_err());
}

#[test]
fn a_change_to_a_field_of_the_disk_reaches_the_protocol() {
    let message = splitbrain::protocols::raft::Message::Vote { term: Term(7), granted: false };
    let [from, to] = [0, 1].map(splitbrain::node::NodeId::new);

    let mut disk = Disk::default();
    assert!(Raft::check_durable(&message, from, to, &disk).is_err());
    disk.term = Term(7);
    assert!(Raft::check_durable(&message, from, to, &disk).is_ok());

    disk.apply(Change::Vote { term: Term(7), candidate: to });
    assert_eq!((disk.term, disk.voted_for), (Term(7), Some(to)));
}

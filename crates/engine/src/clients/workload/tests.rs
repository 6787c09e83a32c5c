//! Tests: which node a client asks, and when.

use super::*;
use splitbrain_core::node::Outcome;
use splitbrain_core::spec::echo::Echo;

/// Creates clients whose ledger contains one result, with the number 0.
fn echo_clients(config: WorkloadConfig, nodes: u32) -> Clients {
    let ledger = crate::typed::operations::Ledger::<Echo>::new();
    ledger.start_workload(config.keys, None);
    ledger.keep_reply(Outcome::Done(0));
    Clients::new(Outline::of::<Echo>(), Rc::new(ledger), config, nodes, 1, Draws::default())
}

fn begun(config: WorkloadConfig, nodes: u32, operations: u32) -> (Clients, Vec<NodeId>) {
    let mut clients = echo_clients(config, nodes);
    let (id, mut asked) = (ClientId::new(0), Vec::new());
    for _ in 0..operations {
        let ClientAction::Ask(node) = clients.begin(id, Nanos::ZERO) else { panic!("it has something to ask") };
        asked.push(node);
        clients.end(id, Stage::Fail, Nanos::ZERO);
    }
    (clients, asked)
}

#[test]
fn clients_stay_unless_they_roam() {
    let config = WorkloadConfig { clients: 1, ..WorkloadConfig::default() };
    let (_, asked) = begun(config.clone(), 5, 50);
    assert!(asked.iter().all(|node| *node == asked[0]), "{asked:?}");
    let (_, asked) = begun(WorkloadConfig { roam: Chance::ALWAYS, ..config }, 5, 50);
    assert!(NodeId::all(5).all(|node| asked.contains(&node)), "{asked:?}");
}

#[test]
fn a_bound_client_asks_one_node_until_the_faults_end() {
    let config = WorkloadConfig { clients: 1, bound: 1, roam: Chance::ALWAYS, ..WorkloadConfig::default() };
    let (mut clients, asked) = begun(config, 3, 10);
    let (id, first) = (ClientId::new(0), NodeId::new(0));
    assert_eq!(asked, [first; 10]);
    clients.begin(id, Nanos::ZERO);
    let (request, ..) = clients.attempt(id).unwrap();
    for outcome in [Outcome::Redirect(NodeId::new(1)), Outcome::Refused("no")] {
        assert!(matches!(clients.on_answered(request, first, first, 1, outcome, Nanos::ZERO), ClientAction::AskAt(_)));
        assert_eq!(clients.on_woken(request, clients.attempt(id).unwrap().2, Nanos::ZERO), ClientAction::Ask(first));
    }
    assert_eq!(clients.on_timed_out(request, clients.attempt(id).unwrap().2, Nanos::ZERO), ClientAction::Ask(first));
    clients.end_faults(Nanos::ZERO, &[true; 3]);
    let asks = clients.on_timed_out(request, clients.attempt(id).unwrap().2, Nanos::ZERO);
    assert!(matches!(asks, ClientAction::Ask(node) if node != first));
}

/// The workload limits operations only while faults are active. Settling takes as many operations as it needs.
#[test]
fn clients_go_on_without_limit_once_the_faults_have_ended() {
    let config = WorkloadConfig { clients: 2, operations: 2, ..WorkloadConfig::default() };
    let (mut clients, _) = begun(config, 3, 2);
    let (first, second) = (ClientId::new(0), ClientId::new(1));
    assert_eq!(clients.begin(first, Nanos::ZERO), ClientAction::Rest);
    // The second client has not yet asked for another operation, so it is not idle yet.
    assert_eq!(clients.end_faults(Nanos::ZERO, &[true; 3]), [first]);
    for id in [first, second, first] {
        assert!(matches!(clients.begin(id, Nanos::ZERO), ClientAction::Ask(_)));
        clients.end(id, Stage::Fail, Nanos::ZERO);
    }
    assert!(!clients.are_settling());
}

/// Two nodes that redirect to each other delay a client but do not cause an endless loop at one instant.
#[test]
fn nodes_that_send_a_client_around_do_not_spin_with_it() {
    let config = WorkloadConfig { clients: 1, ..WorkloadConfig::default() };
    let mut clients = echo_clients(config, 2);
    let id = ClientId::new(0);
    let ClientAction::Ask(first) = clients.begin(id, Nanos::ZERO) else { panic!("it has something to ask") };
    let second = NodeId::new(1 - first.index() as u32);
    let (request, ..) = clients.attempt(id).unwrap();
    let mut redirect = |from, to| clients.on_answered(request, from, from, 1, Outcome::Redirect(to), Nanos::ZERO);
    assert_eq!(redirect(first, second), ClientAction::Ask(second));
    assert!(matches!(redirect(second, first), ClientAction::AskAt(at) if at > Nanos::ZERO));
    // A late reply from a node that the client no longer asks changes nothing.
    assert_eq!(redirect(second, first), ClientAction::Rest);
    assert_eq!((clients.count.redirects, clients.count.retries), (3, 1));
}

/// An operation that began before the faults ended does not prove that the cluster is available, however late it
/// completes.
#[test]
fn only_an_operation_that_is_begun_after_the_faults_is_fresh() {
    let config = WorkloadConfig { clients: 1, ..WorkloadConfig::default() };
    let mut clients = echo_clients(config, 2);
    let (id, end) = (ClientId::new(0), Nanos::from_secs(1));
    let do_one = |clients: &mut Clients, begin: Nanos, done: Nanos| {
        clients.begin(id, begin);
        let (request, ..) = clients.attempt(id).unwrap();
        if begin < end && done >= end {
            clients.end_faults(end, &[true; 3]);
            clients.settle(end);
        }
        let node = clients.clients[0].asks;
        clients.on_answered(request, node, node, 1, Outcome::Done(ReplyId(0)), done);
    };
    do_one(&mut clients, Nanos::ZERO, Nanos::from_millis(10));
    do_one(&mut clients, Nanos::from_millis(20), Nanos::from_secs(2));
    assert!(!clients.settled(), "{:?}", clients.unsettled());
    do_one(&mut clients, Nanos::from_secs(2), Nanos::from_secs(3));
    assert!(clients.settled(), "{:?}", clients.unsettled());
}

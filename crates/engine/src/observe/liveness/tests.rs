//! Tests of the individual time limits.

use super::*;
use splitbrain_core::spec::family::Obligation;

const PACE: LivenessBounds = LivenessBounds {
    unnoticed: Nanos::ZERO,
    recovery: Nanos::from_millis(1000),
    steady: Nanos::from_millis(100),
    attempt: Nanos::from_millis(20),
    average: Some(Nanos::from_millis(40)),
    heard: Some(Nanos::from_millis(60)),
    due: Nanos::from_millis(30),
    exchange: Nanos::from_millis(10),
    batch: 4,
};

fn of(bounds: LivenessBounds) -> LivenessMonitor {
    LivenessMonitor::new(Some(bounds), 2, Nanos::from_millis(50), &["get", "put"], true)
}

fn period(since: u64, nodes: &[bool]) -> Option<StablePeriod> {
    Some(StablePeriod {
        since: ms(since),
        calm: ms(since),
        ready: ms(since + 1000),
        nodes: nodes.to_vec(),
        serving: nodes.to_vec(),
        only_leader: false,
    })
}

/// Creates a monitor for three nodes, one of which does not reply. A client may wait 100 ms, plus 20 ms for each of two
/// attempts.
fn liveness() -> LivenessMonitor {
    let mut liveness = of(PACE);
    assert_eq!(liveness.ready(ms(0), 0, 0), ms(1000));
    liveness.begin(period(0, &[true, true, false]), at(0, None));
    liveness
}

fn ms(count: u64) -> Nanos {
    Nanos::from_millis(count)
}

fn at(now: u64, led: Option<(u32, u64)>) -> Circumstances {
    Circumstances { now: ms(now), step: 7, led: led.map(|(node, since)| (NodeId::new(node), ms(since))) }
}

fn found(liveness: &LivenessMonitor) -> Vec<&'static str> {
    liveness.found.iter().flatten().map(|violation| violation.invariant).collect()
}

fn wait(client: u32, since: u64) -> Wait {
    Wait { client, since: ms(since) }
}

fn done(client: u32, begun: u64) -> Ended {
    Ended { client, kind: 0, begun: ms(begun), done: true }
}

#[test]
fn a_wait_counts_from_when_the_protocol_has_recovered() {
    let mut liveness = liveness();
    liveness.on_wait(wait(0, 0), at(1140, None));
    assert_eq!((found(&liveness), liveness.longest_wait), (vec![], (ms(140), ms(140))));
    liveness.on_wait(wait(1, 500), at(1141, None));
    assert_eq!(found(&liveness), ["progress"]);
    let evidence = &liveness.found[PROGRESS].as_ref().unwrap().evidence;
    assert!(evidence.contains("completed no operation from 1.00s to 1.14s, although n1, n2 had been up"), "{evidence}");
}

#[test]
fn a_leader_among_the_undisturbed_shows_that_it_has() {
    let mut liveness = liveness();
    // The third node has a fault, so its leadership proves nothing.
    liveness.on_wait(wait(0, 0), at(500, Some((2, 0))));
    assert_eq!(found(&liveness), Vec::<&str>::new());
    liveness.on_wait(wait(0, 0), at(340, Some((1, 200))));
    assert_eq!(found(&liveness), Vec::<&str>::new());
    liveness.on_wait(wait(0, 0), at(341, Some((1, 200))));
    assert_eq!(found(&liveness), ["progress"]);
    assert!(liveness.found[PROGRESS].as_ref().unwrap().evidence.contains("n2 had led since 200ms"));
}

/// If all nodes reply, a client that has completed an operation loses no more time on silent nodes.
#[test]
fn a_client_that_was_served_waits_no_longer_than_the_protocol_takes() {
    let mut liveness = of(PACE);
    liveness.begin(period(0, &[true; 3]), at(0, None));
    let led = Some((0, 0));
    liveness.on_ended(done(0, 0), Some(ms(0)), at(120, led));
    assert_eq!(found(&liveness), Vec::<&str>::new());
    liveness.on_wait(wait(1, 120), at(221, led));
    assert_eq!(found(&liveness), Vec::<&str>::new(), "it may still ask a node that was silent before");
    liveness.on_wait(wait(0, 120), at(221, led));
    assert_eq!(found(&liveness), ["progress"]);
}

#[test]
fn what_nodes_lack_takes_time_batch_by_batch() {
    let liveness = liveness();
    assert_eq!(liveness.ready(ms(5), 9, 2), ms(5 + 1000 + 10 * (3 + 2)));
    let without = LivenessMonitor::new(None, 1, ms(1), &[], false);
    assert_eq!(without.ready(ms(5), 0, 0), Nanos(u64::MAX));
}

#[test]
fn only_attempts_at_nodes_that_cannot_serve_extend_a_wait() {
    let (serving, silent) = (NodeId::new(0), NodeId::new(2));
    for (node, sent_by, expected) in
        [(silent, None, vec![]), (serving, None, vec!["progress"]), (silent, Some(serving), vec!["progress"])]
    {
        let mut liveness = liveness();
        liveness.on_attempt(0, node, sent_by, at(1000, None));
        liveness.on_attempt(0, serving, None, at(1040, None));
        liveness.on_ended(done(0, 1040), Some(ms(1000)), at(1180, None));
        assert_eq!(found(&liveness), expected);

        // The next wait has the usual limit again.
        liveness.on_wait(wait(0, 1180), at(1321, None));
        assert_eq!(found(&liveness), ["progress"]);
    }
}

#[test]
fn a_kind_that_is_given_up_again_and_again_is_starved() {
    let mut liveness = liveness();
    // Each of the two clients may wait for the limit and a deadline, 380 ms in total.
    let ended = |begun, done, kind| Ended { client: 0, kind, begun: ms(begun), done };
    for round in 0..7 {
        let begun = 2000 + round * 50;
        liveness.on_ended(ended(begun, false, 1), None, at(begun + 50, None));
        liveness.on_ended(ended(begun, true, 0), None, at(begun + 50, None));
    }
    assert_eq!(found(&liveness), Vec::<&str>::new());
    liveness.on_ended(ended(2350, false, 1), None, at(2381, None));
    assert_eq!(found(&liveness), ["every-kind-served"]);
    assert!(liveness.found[EVERY_KIND_SERVED].as_ref().unwrap().evidence.contains("8 operations `put`"));
}

/// No single waiting time is too long, but their average is.
#[test]
fn clients_that_always_wait_are_found_out_by_their_average() {
    let mut liveness = of(PACE);
    liveness.begin(period(0, &[true; 3]), at(0, None));
    let mut operations = 0;
    for round in 0..100 {
        let begun = round * 80;
        for client in 0..2 {
            liveness.on_ended(done(client, begun), Some(ms(begun)), at(begun + 80, Some((0, 0))));
            operations += 1;
        }
        if liveness.finds() > 0 {
            break;
        }
    }
    assert_eq!(found(&liveness), ["throughput"]);
    // Each operation takes 80 ms, and 40 ms are allowed. The tolerance for the first operations is used up after ten.
    assert_eq!(operations, 10);
    assert!(liveness.found[THROUGHPUT].as_ref().unwrap().evidence.contains("the first 10 operations, until"));
    // With half the waiting time, the check never fails.
    liveness.take_back(0);
    liveness.begin(period(8000, &[true; 3]), at(8000, None));
    for round in 0..1000 {
        let begun = 8000 + round * 40;
        liveness.on_ended(done(0, begun), Some(ms(begun)), at(begun + 40, Some((0, 0))));
    }
    assert_eq!(found(&liveness), Vec::<&str>::new());
    assert!(liveness.checked[THROUGHPUT] > 900);
}

#[test]
fn an_undisturbed_leader_is_elected_in_time() {
    let mut liveness = liveness();
    liveness.note_leader(at(900, Some((2, 900))));
    liveness.note_leader(at(1000, Some((0, 1000))));
    assert_eq!((found(&liveness), liveness.checked[LEADER_ELECTED]), (vec![], 0));
    let mut liveness = super::tests::liveness();
    liveness.end(vec![], at(1001, None));
    assert_eq!((found(&liveness), liveness.checked[LEADER_ELECTED]), (vec!["leader-elected"], 1));
    // Families without leaders and protocols without a recovery time do not need a leader.
    for (bounds, has_leaders) in [(PACE, false), (LivenessBounds { recovery: Nanos::ZERO, ..PACE }, true)] {
        let mut liveness = LivenessMonitor::new(Some(bounds), 2, ms(50), &[], has_leaders);
        liveness.begin(period(0, &[true; 3]), at(0, None));
        liveness.end(vec![], at(5000, None));
        assert_eq!(found(&liveness), Vec::<&str>::new());
    }
}

#[test]
fn a_leader_that_all_have_heard_leads_on() {
    let led = Some((0, 10));
    let mut liveness = liveness();
    liveness.note_leader(at(10, led));
    // A node that has not heard from the leader may still replace it.
    liveness.note_leader(at(70, None));
    liveness.note_leader(at(100, Some((1, 100))));
    assert_eq!((found(&liveness), liveness.checked[LEADER_KEPT]), (vec![], 0));
    liveness.note_leader(at(161, Some((0, 161))));
    assert_eq!((found(&liveness), liveness.checked[LEADER_KEPT]), (vec!["leader-kept"], 1));
    let evidence = &liveness.found[LEADER_KEPT].as_ref().unwrap().evidence;
    assert!(evidence.starts_with("n2 led only from 100ms to 161ms, although n1, n2"), "{evidence}");
    // The node still leads when a fault ends the stable period, so the check passes.
    let mut liveness = super::tests::liveness();
    liveness.note_leader(at(10, led));
    liveness.end(vec![], at(500, led));
    assert_eq!((found(&liveness), liveness.checked[LEADER_KEPT]), (vec![], 1));
}

/// It turns out that too few nodes were free of faults.
#[test]
fn findings_are_taken_back() {
    let mut liveness = liveness();
    liveness.on_wait(wait(0, 0), at(2000, None));
    let finds = liveness.finds();
    liveness.note_leader(at(2000, Some((0, 2000))));
    assert_eq!(found(&liveness), ["progress", "leader-elected"]);
    liveness.take_back(finds);
    assert_eq!(found(&liveness), ["progress"]);
    liveness.take_back(0);
    assert_eq!((found(&liveness), liveness.longest_wait), (vec![], (ms(0), ms(0))));
}

#[test]
fn what_is_set_in_motion_must_come_about() {
    let node = NodeId::new(0);
    let made = |number| Obligation::Made { number, what: "moved" };
    let mut liveness = liveness();
    let led = Some((0, 0));
    liveness.begin(period(0, &[true; 3]), at(0, led));
    liveness.note_leader(at(0, led));
    // Soon after a disturbance, another node may already be ahead of the leader, so the obligation does not count.
    liveness.obligation(node, made(0), at(10, led));
    liveness.check_obligations(at(200, led));
    assert_eq!(found(&liveness), Vec::<&str>::new());
    liveness.obligation(node, made(1), at(210, led));
    liveness.obligation(node, Obligation::MetBefore(2), at(240, led));
    liveness.obligation(node, made(2), at(250, led));
    // `MetBefore(2)` does not cover the obligation with number 2.
    liveness.obligation(node, Obligation::MetBefore(2), at(260, led));
    assert_eq!(found(&liveness), Vec::<&str>::new());
    liveness.obligation(node, Obligation::MetBefore(3), at(281, led));
    assert_eq!(found(&liveness), ["in-due-time"]);
    // One node has a fault when the obligation begins, so no limit applies.
    let mut liveness = super::tests::liveness();
    liveness.obligation(node, made(1), at(10, None));
    liveness.check_obligations(at(500, None));
    assert_eq!(found(&liveness), Vec::<&str>::new());
    // A later disturbance also removes the limit.
    liveness.begin(period(0, &[true; 3]), at(0, led));
    liveness.note_leader(at(0, led));
    liveness.obligation(node, made(1), at(600, led));
    liveness.begin(None, at(610, None));
    liveness.check_obligations(at(900, None));
    assert_eq!(found(&liveness), Vec::<&str>::new());
}

/// A check that could not fail is not counted.
#[test]
fn a_check_counts_once_the_calm_has_lasted_longer_than_its_bound() {
    let mut liveness = liveness();
    for now in [900, 1000, 1140] {
        liveness.on_wait(wait(0, 0), at(now, None));
        liveness.on_ended(done(0, 1000), None, at(now, None));
    }
    // A success shows at any time that its kind is served.
    assert_eq!((liveness.counts(), liveness.longest()), (vec![("every-kind-served", 3)], None));
    liveness.on_wait(wait(0, 1090), at(1141, None));
    liveness.on_ended(done(0, 1000), None, at(1190, None));
    assert_eq!(liveness.counts(), [("progress", 1), ("every-kind-served", 4)]);
    assert!(liveness.longest().is_some());
    liveness.begin(period(2000, &[true; 3]), at(2000, None));
    let led = Some((0, 2000));
    liveness.note_leader(at(2000, led));
    for (now, checked) in [(2030, 0), (2031, 1)] {
        liveness.obligation(NodeId::new(0), Obligation::Made { number: now, what: "moved" }, at(now, led));
        liveness.check_obligations(at(now, led));
        assert_eq!(liveness.checked[IN_DUE_TIME], checked);
    }
    liveness.obligation(NodeId::new(0), Obligation::MetBefore(3000), at(2130, led));
    liveness.obligation(NodeId::new(0), Obligation::Made { number: 3000, what: "moved" }, at(2131, led));
    liveness.checked[IN_DUE_TIME] = 0;
    liveness.check_obligations(at(2131, led));
    assert_eq!(liveness.checked[IN_DUE_TIME], 1);
}

//! Tests with histories whose answers can be worked out by hand. All times are in milliseconds.

use super::Answer::{Declined, Failed, Served};
use super::*;

fn ms(millis: u64) -> Nanos {
    Nanos::from_millis(millis)
}

/// Creates a run of 10 s, whose clients would begin an operation every 100 ms.
fn service(calls: impl IntoIterator<Item = (u64, u64, Answer)>) -> Service {
    let call = |(begun, ended, answer)| Call { begun: ms(begun), ended: ms(ended), answer, is_progress: true };
    let mut calls: Vec<Call> = calls.into_iter().map(call).collect();
    calls.sort_by_key(|call| call.ended);
    let end = ms(10_000);
    Service {
        calls,
        start: Nanos::ZERO,
        known_from: Nanos::ZERO,
        end,
        last_step: end,
        demand_until: end,
        grace: ms(100),
        slow: ms(100),
        first_fault: None,
        cycle: Some(ms(100)),
    }
}

/// Returns an operation of 20 ms for every 100 ms.
fn healthy(from: u64, until: u64) -> impl Iterator<Item = (u64, u64, Answer)> {
    (from..until).step_by(100).map(|begun| (begun, begun + 20, Served))
}

fn dead_for_eight_seconds() -> Service {
    service(healthy(0, 1000).chain([(1000, 9000, Served)]).chain(healthy(9000, 10_000)))
}

#[test]
fn idle_time_is_no_gap() {
    let slow = service([(0, 20, Served), (4000, 4030, Served), (8000, 8020, Served)]);
    assert_eq!(slow.downtime(Nanos::ZERO, None), (Nanos::ZERO, ms(10_000)));
    assert_eq!(slow.longest_gap(Nanos::ZERO), (ms(30), ms(4000)));
    assert_eq!(slow.windows(ms(100), Nanos::ZERO), (3, 0));
}

#[test]
fn one_waiting_operation_shows_the_whole_outage() {
    let dead = dead_for_eight_seconds();
    assert_eq!(dead.downtime(Nanos::ZERO, None), (ms(8000), ms(10_000)));
    assert_eq!(dead.downtime(ms(5000), None), (ms(4000), ms(5000)));
    assert_eq!(dead.downtime(Nanos::ZERO, Some(ms(8000))).0, Nanos::ZERO);
    assert_eq!(dead.longest_gap(Nanos::ZERO), (ms(8000), ms(1000)));
    assert_eq!(dead.windows(ms(100), Nanos::ZERO), (20, 80));
    assert_eq!(dead.throughput(Nanos::ZERO), (21, ms(10_000)));
}

#[test]
fn a_slow_operation_stands_for_those_that_its_client_left_out() {
    // 20 operations take 20 ms, and 80 take 100, 200, … 8,000 ms.
    let latencies = dead_for_eight_seconds().latencies(Nanos::ZERO);
    let percentiles = [20, 21, 50, 99, 100].map(|percent| latencies.percentile(percent).unwrap().time);
    assert_eq!(percentiles, [20, 100, 3000, 7900, 8000].map(ms));
    assert_eq!(latencies.mean(), Some(Measurement { time: ms(3244), is_lower_bound: false }));

    // From 5 s on, there are 10 of 20 ms, and 40 of 100 to 4,000 ms.
    let late = dead_for_eight_seconds().latencies(ms(5000));
    assert_eq!([50, 100].map(|percent| late.percentile(percent).unwrap().time), [1500, 4000].map(ms));

    // Operations that arrive on their own are all in the history.
    let open = Service { cycle: None, ..dead_for_eight_seconds() };
    assert_eq!(open.latencies(Nanos::ZERO).percentile(95).unwrap().time, ms(20));
}

#[test]
fn the_service_is_down_between_quick_failures() {
    let refusals = (2000..6000).step_by(100).map(|begun| (begun, begun + 1, Failed));
    let refused = service(healthy(0, 2000).chain(refusals).chain(healthy(6000, 10_000)));
    assert_eq!(refused.downtime(Nanos::ZERO, None).0, ms(4020));
    assert_eq!(refused.latencies(Nanos::ZERO).percentile(100).unwrap().time, ms(4020));
}

#[test]
fn one_abort_is_no_outage_but_nothing_except_aborts_is() {
    let once = service([(0, 20, Served), (3000, 3020, Declined), (6000, 6020, Served)]);
    assert_eq!((once.downtime(Nanos::ZERO, None).0, once.longest_gap(Nanos::ZERO).0), (Nanos::ZERO, ms(40)));

    let aborts = healthy(2000, 10_000).map(|(begun, ended, _)| (begun, ended, Declined));
    let always = service(healthy(0, 2000).chain(aborts));
    assert_eq!(always.downtime(Nanos::ZERO, None).0, ms(8000));
    assert_eq!(always.throughput(Nanos::ZERO).0, 20);
}

#[test]
fn an_outage_without_an_end_gives_lower_bounds() {
    let dead = service(healthy(0, 6000).chain([(6000, 10_000, Failed)]));
    let latencies = dead.latencies(Nanos::ZERO);
    assert_eq!(dead.downtime(Nanos::ZERO, None).0, ms(4000));
    assert_eq!(latencies.percentile(60), Some(Measurement { time: ms(20), is_lower_bound: false }));
    assert_eq!(latencies.percentile(100), Some(Measurement { time: ms(4000), is_lower_bound: true }));
    assert!(latencies.mean().unwrap().is_lower_bound);
}

#[test]
fn what_happens_after_the_faults_does_not_change_the_bound_of_an_unanswered_operation() {
    let stuck = |last_step, more: &[(u64, u64, Answer)]| {
        let calls = healthy(0, 6000).chain([(6000, last_step, Failed)]).chain(more.iter().copied());
        Service { last_step: ms(last_step), ..service(calls) }.latencies(Nanos::ZERO).percentile(100)
    };
    let bounds = [stuck(20_000, &[]), stuck(27_000, &[]), stuck(20_000, &[(11_000, 11_020, Served)])];
    assert_eq!(bounds, [Some(Measurement { time: ms(4000), is_lower_bound: true }); 3]);
}

#[test]
fn local_reads_do_not_hide_an_outage_of_writes_and_stuck_reads_are_one() {
    let mut writes_stuck = service(healthy(0, 10_000).chain([(1010, 4010, Served)]));
    writes_stuck.calls.iter_mut().for_each(|call| call.is_progress = call.begun == ms(1010));
    assert_eq!(writes_stuck.downtime(Nanos::ZERO, None).0, ms(3000));

    let mut reads_stuck = dead_for_eight_seconds();
    reads_stuck.calls.iter_mut().for_each(|call| call.is_progress = call.begun != ms(1000));
    assert_eq!(reads_stuck.downtime(Nanos::ZERO, None).0, ms(8000));
}

#[test]
fn the_start_up_is_no_outage() {
    let started = Service { start: ms(700), ..service([(0, 700, Served)].into_iter().chain(healthy(700, 10_000))) };
    assert_eq!(started.downtime(Nanos::ZERO, None).0, Nanos::ZERO);
    assert_eq!(started.latencies(Nanos::ZERO).percentile(100).unwrap().time, ms(20));
    assert_eq!(started.throughput(Nanos::ZERO), (93, ms(9300)));
}

#[test]
fn a_failure_during_the_start_up_does_not_make_idle_time_an_outage() {
    let early = Service { start: ms(3000), ..service([(0, 100, Failed), (5000, 5020, Served)]) };
    assert_eq!(early.downtime(Nanos::ZERO, None).0, Nanos::ZERO);
}

#[test]
fn operations_that_a_slow_service_keeps_from_beginning_would_be_as_slow() {
    // Half of the operations are slow, but they cover four fifths of the time.
    let slow = (2000..10_000).step_by(400).map(|begun| (begun, begun + 400, Served));
    let latencies = service(healthy(0, 2000).chain(slow)).latencies(Nanos::ZERO);
    assert_eq!([20, 21].map(|percent| latencies.percentile(percent).unwrap().time), [20, 400].map(ms));
}

#[test]
fn the_usual_latency_is_that_of_the_healthy_cluster() {
    let frozen = (1000..10_000).step_by(500).map(|begun| (begun, begun + 450, Served));
    let calls = service(
        [(0, 300, Served), (300, 310, Served), (400, 420, Served), (500, 530, Served)].into_iter().chain(frozen),
    )
    .calls;
    assert_eq!(usual::usual_latency(&calls, ms(300), ms(1000)), Some(ms(20)));
    assert_eq!(usual::usual_latency(&calls, ms(300), Nanos::ZERO), Some(ms(10)));
}

#[test]
fn the_grace_is_short_only_if_something_is_broken() {
    let grace = |usual| [true, false].map(|is_broken| usual::grace(ms(usual), ms(500), is_broken));
    assert_eq!([20, 60, 2000].map(grace), [[100, 500], [180, 500], [6000, 10_000]].map(|both| both.map(ms)));
}

#[test]
fn an_unknown_start_is_not_time_in_which_the_service_was_up() {
    let dead =
        Service { start: ms(2000), known_from: ms(2000), ..service([(0, 2000, Served), (2000, 10_000, Failed)]) };
    assert_eq!(dead.downtime(Nanos::ZERO, None), (ms(8000), ms(8000)));
}

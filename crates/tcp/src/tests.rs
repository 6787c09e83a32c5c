use super::*;
use splitbrain_core::node::{Nanos, Purpose, Stream};
use std::collections::BTreeMap;

enum Event {
    Write(u64),
    Segment(Block, Nanos),
    Ack(Ack),
}

/// A stream over a path whose round trip takes 2 ms. Its functions return the delay of the nth segment or
/// acknowledgement in milliseconds, or `None` for a loss.
struct Path {
    /// The time of each transmission in milliseconds, with its bytes.
    sent: Vec<(u64, Block)>,
    /// The same for each time that the stream has advanced at the receiver.
    received: Vec<(u64, u64)>,
}

fn ms(count: u64) -> Nanos {
    Nanos::from_millis(count)
}

fn path(
    writes: &[(u64, u64)],
    mut forth: impl FnMut(usize) -> Option<u64>,
    mut back: impl FnMut(usize) -> Option<u64>,
) -> Path {
    let (mut sender, mut receiver) = (Sender::default(), Receiver::default());
    sender.measure(ms(2));
    let mut events =
        BTreeMap::from_iter(writes.iter().zip(0..).map(|((at, size), n)| ((ms(*at), n), Event::Write(*size))));
    let (mut path, mut written, mut acks, mut order) = (Path { sent: Vec::new(), received: Vec::new() }, 0, 0, 1 << 20);

    while let Some(now) = events.keys().next().map(|(at, _)| *at).into_iter().chain(sender.deadline()).min() {
        let mut later = Vec::new();
        match events.first_entry().filter(|first| first.key().0 == now).map(|first| first.remove()) {
            None => _ = sender.on_timer(now),
            Some(Event::Write(size)) => written += size,
            Some(Event::Ack(ack)) => sender.on_ack(&ack, now),
            Some(Event::Segment(bytes, stamp)) => {
                let before = receiver.rcv_nxt();
                receiver.on_segment(bytes, stamp);
                path.received.extend((receiver.rcv_nxt() > before).then(|| (now.0 / 1_000_000, receiver.rcv_nxt())));
                later.push((back(acks), Event::Ack(receiver.acknowledge())));
                acks += 1;
            }
        }
        while let Some(bytes) = sender.next_segment(written, now) {
            later.push((forth(path.sent.len()), Event::Segment(bytes, now)));
            path.sent.push((now.0 / 1_000_000, bytes));
        }
        for (delay, event) in later {
            order += 1;
            events.extend(delay.map(|delay| ((now + ms(delay), order), event)));
        }
        assert!(path.sent.len() < 100_000, "the sender makes no progress");
    }
    assert_eq!((sender.snd_una(), receiver.rcv_nxt()), (written, written));
    path
}

fn losing(lost: &[usize]) -> impl FnMut(usize) -> Option<u64> {
    |number| (!lost.contains(&number)).then_some(1)
}

fn times(path: &Path) -> Vec<u64> {
    path.sent.iter().map(|(at, _)| *at).collect()
}

#[test]
fn a_later_segment_repairs_a_loss_in_one_round_trip() {
    let path = path(&[(0, 100), (50, 100)], losing(&[0]), losing(&[]));
    assert_eq!(path.received, [(53, 200)]);
}

#[test]
fn a_single_segment_gets_a_probe_and_then_timeouts_that_double() {
    let path = path(&[(0, 100)], losing(&[0, 1, 2, 3]), losing(&[]));
    assert_eq!(times(&path), [0, 202, 404, 808, 1616]);
}

#[test]
fn the_tail_of_a_flight_gets_a_probe_after_two_round_trips() {
    let path = path(&[(0, 2 * MSS)], losing(&[0, 1]), losing(&[]));
    assert_eq!(times(&path), [0, 0, 6, 8]);
}

#[test]
fn new_data_waits_behind_a_lost_retransmission_and_small_segments_join() {
    let path = path(&[(0, 100), (50, 100), (100, 100), (150, 100)], losing(&[0, 2]), losing(&[]));
    assert_eq!(times(&path), [0, 50, 52, 254, 256]);
    assert_eq!(path.sent[4].1, Block { start: 200, end: 400 });
}

#[test]
fn the_window_doubles_in_each_round_trip_and_halves_after_a_loss() {
    let flights = |lost| {
        let all = times(&path(&[(0, 400 * MSS)], losing(lost), losing(&[])));
        Vec::from_iter(all.chunk_by(|one, next| one == next).map(<[u64]>::len))
    };
    assert_eq!(flights(&[])[..4], [10, 20, 40, 80]);
    assert_eq!(flights(&[10])[2..6], [10, 11, 11, 12]);
}

#[test]
fn a_lost_acknowledgement_does_not_shrink_the_window() {
    let writes = [(0, 100), (1000, 10 * MSS)];
    let flight = |path: Path| times(&path).into_iter().filter(|at| *at == 1000).count();
    assert_eq!(flight(path(&writes, losing(&[]), losing(&[0, 1]))), 10);
    assert_eq!(flight(path(&writes, losing(&[0, 1]), losing(&[]))), 2);
}

#[test]
fn every_byte_arrives_over_a_path_that_loses_and_reorders() {
    for seed in 0..300 {
        let [mut draws, mut forth, mut back] = [0, 1, 2].map(|part| Stream::new(seed, Purpose::Link, part));
        let writes =
            Vec::from_iter((0..100).map(|_| (draws.below(3000), 1 + draws.below(2).pow(2) * draws.below(9000))));
        let (loss, jitter) = (draws.below(40), 1 + draws.below(3) * 10);
        let fate = |draws: &mut Stream| (draws.below(100) >= loss).then(|| 1 + draws.below(jitter));
        path(&writes, |_| fate(&mut forth), |_| fate(&mut back));
    }
}

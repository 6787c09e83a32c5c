//! The draws of a fault depend on no other fault.

use super::*;
use crate::faults::declared::{Crash, Partition};
use splitbrain_core::node::Span;

fn draw(faults: &[Fault]) -> Vec<Planned> {
    Draws::new(faults, 5, true, Nanos(10_000), 3).ahead(faults)
}

fn crash(target: Target) -> Fault {
    Crash::new().on(target).every(Span::new(Nanos(1), Nanos(50))).lasting(Nanos(5))
}

/// Returns two equal faults, a named one, two with many random draws per occurrence, and one that most seeds leave
/// out.
fn some() -> Vec<Fault> {
    let timed = |fault: Fault| fault.every(Span::new(Nanos(100), Nanos(200))).lasting(Span::new(Nanos(1), Nanos(90)));
    let partition = |shape| timed(Partition::new(shape).into());
    let named = Fault { name: Some("named".to_owned()), ..timed(crash(Target::Random)) };
    let mut seldom = timed(crash(Target::Random));
    seldom.timing.seeds = Some(Chance::from_decimal("0.4").unwrap());
    vec![crash(Target::Random), partition(Shape::Any), crash(Target::Random), named, partition(Shape::Swizzle), seldom]
}

/// Returns each fault with its occurrences, independent of the fault's position in the file.
fn drawn(faults: &[Fault], nodes: u32, seed: u64) -> Vec<(String, Vec<Planned>)> {
    let planned = Draws::new(faults, nodes, true, Nanos(10_000), seed).ahead(faults);
    let of = |(place, fault): (usize, &Fault)| {
        let own = planned.iter().filter(|planned| planned.fault == place);
        (format!("{fault:?}"), own.map(|planned| Planned { fault: 0, ..planned.clone() }).collect())
    };
    let mut drawn: Vec<(String, Vec<Planned>)> = faults.iter().enumerate().map(of).collect();
    drawn.sort_by_key(|(fault, occurrences)| (fault.clone(), format!("{occurrences:?}")));
    drawn
}

#[test]
fn a_fault_draws_the_same_whatever_faults_are_around_it() {
    let all = some();
    for seed in 0..20 {
        let whole = drawn(&all, 5, seed);
        for place in 0..all.len() {
            let mut fewer = all.clone();
            fewer.remove(place);
            let fewer = drawn(&fewer, 5, seed);
            let kept = fewer.iter().filter(|fault| whole.contains(fault)).count();
            assert_eq!(kept, all.len() - 1, "without fault {place}, from seed {seed}");
            // The check above also covers the insertion of a fault. The next one covers moved faults.
            let mut moved = all.clone();
            moved.rotate_left(place);
            assert_eq!(whole, drawn(&moved, 5, seed), "turned by {place}, from seed {seed}");
        }
    }
    let occurrences: usize = drawn(&all, 5, 3).iter().map(|(_, planned)| planned.len()).sum();
    assert!(occurrences > 400, "{occurrences}");
}

#[test]
fn equal_faults_draw_apart_and_a_name_keeps_the_draws() {
    let pair = [crash(Target::Random), crash(Target::Random)];
    let drawn_apart = drawn(&pair, 5, 3);
    assert_ne!(drawn_apart[0].1, drawn_apart[1].1);
    let named = |takes| {
        let fault = crash(Target::Random).every(Span::new(Nanos(100), Nanos(200))).lasting(Nanos(takes));
        let fault = Fault { name: Some("it".to_owned()), ..fault };
        let of = |planned: Planned| (planned.at, planned.whom, planned.action);
        draw(&[fault]).into_iter().map(of).collect::<Vec<_>>()
    };
    assert_eq!(named(5), named(6), "a named fault may be edited");
}

#[test]
fn another_node_draws_other_targets_and_all_else_as_before() {
    let times = |nodes| {
        let planned = drawn(&some(), nodes, 3).into_iter().flat_map(|(_, planned)| planned);
        planned.map(|planned| (planned.at, planned.length)).collect::<Vec<_>>()
    };
    assert_eq!(times(5), times(6));
}

#[test]
fn the_faults_of_one_instant_keep_the_order_of_the_file() {
    let once = |target| Crash::new().on(target).at(Nanos(10));
    let order = |faults: [Fault; 3]| {
        let planned = draw(&faults);
        planned.into_iter().map(|planned| planned.whom).collect::<Vec<_>>()
    };
    let [one, two, all] = [once(Target::Node(NodeId::new(0))), once(Target::Node(NodeId::new(1))), once(Target::All)];
    let mut forth = order([one.clone(), two.clone(), all.clone()]);
    assert_eq!(forth[0], Some(Whom::Nodes(vec![NodeId::new(0)])));

    forth.reverse();
    assert_eq!(forth, order([all, two, one]));
}

#[test]
fn targets_go_around_and_minorities_are_small() {
    let nodes_of = |target| {
        let hit = |planned: Planned| match planned.whom {
            Some(Whom::Nodes(nodes)) => nodes,
            other => panic!("{other:?} names no nodes"),
        };
        draw(&[crash(target)]).into_iter().map(hit).collect::<Vec<_>>()
    };
    let next = nodes_of(Target::Next);
    assert!(next.len() > 100 && next.iter().enumerate().all(|(place, hit)| hit[0].index() == place % 5));
    assert!(nodes_of(Target::Minority).iter().all(|hit| hit.len() == 2));
    assert!(nodes_of(Target::All).iter().all(|hit| hit.len() == 5));
}

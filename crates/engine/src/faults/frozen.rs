//! Declares a fault as it has occurred: at one time, on certain nodes.
//!
//! A fault may depend on chance or react to an event. To understand a run, it is easier to read what has happened. The
//! results of some draws cannot be declared, such as the number of unsynced records that survive a crash. They are
//! drawn again.

use crate::faults::declared::{ClockChange, Fault, Kind, Length, OneWay, Ppm, Shape, Shift, Target, Unsynced};
use crate::faults::plan::{Action, Links, NodeFault, Planned, Remains, Window};
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Nanos, NodeId};

/// Declares an occurrence of `fault` that began at `now` and affected `nodes`, in a cluster of `count` nodes.
pub(crate) fn frozen(fault: &Fault, planned: &Planned, nodes: &[NodeId], now: Nanos, count: u32) -> Vec<Fault> {
    // A planned fault precedes all other events of its time, but this one followed the event to which it reacted.
    let at = if planned.emitter.is_some() || now > planned.at { now + Nanos(1) } else { now };
    let length = match planned.length {
        Window::For(length) => Some(Length::For(length.into())),
        Window::UntilSettling => None,
        Window::Forever => Some(Length::Forever),
    };

    let mut fault = fault.clone().once(at, length);
    write_draws(&mut fault.kind, &planned.action);

    match &planned.action {
        Action::Cut(links) | Action::Hold(links) | Action::Degrade(Some(links)) => {
            let Links::Swizzled(windows) = links else { return vec![with_shape(fault, shape(links, nodes, count))] };
            let isolation = |&(node, gone, back): &(NodeId, Nanos, Nanos)| {
                with_shape(fault.clone(), Shape::Isolate(Target::Node(node))).at(at + gone).lasting(back - gone)
            };
            windows.iter().map(isolation).collect()
        }
        // These stay one fault. A failpoint strikes only one of its nodes, and `heal` of all nodes includes clients.
        Action::Arm(_) | Action::Restart { .. } | Action::Resume | Action::Heal(_) | Action::Plant(_)
            if nodes.len() > 1 =>
        {
            vec![fault]
        }
        Action::Members => vec![fault],
        Action::Join | Action::Leave if let Ok(target) = Target::of_nodes(nodes.to_vec()) => {
            vec![Fault { target: Some(target), ..fault }]
        }
        _ if nodes.is_empty() => vec![fault],
        _ => nodes.iter().map(|node| Fault { target: Some(Target::Node(*node)), ..fault.clone() }).collect(),
    }
}

/// Returns the shape with exactly these links.
fn shape(links: &Links, nodes: &[NodeId], count: u32) -> Shape {
    match (links, nodes) {
        (Links::Named(resolved, _), _) => resolved.clone().simplified(),
        (Links::Between(groups), _) => Shape::Groups(groups.clone()),
        (Links::Of { inbound: true, outbound: true, .. }, [node]) => Shape::Isolate(Target::Node(*node)),
        (Links::Of { inbound: true, outbound: false, .. }, [node]) => Shape::OneWayIn(Target::Node(*node)),
        (Links::Of { inbound: false, outbound: true, .. }, [node]) => Shape::OneWayOut(Target::Node(*node)),
        (Links::Of { .. } | Links::OneWay(_) | Links::Swizzled(_), _) => {
            let ends = links.clone().ends(count, nodes);
            Shape::Links(ends.into_iter().map(|(from, to)| OneWay { from, to }).collect())
        }
    }
}

fn with_shape(mut fault: Fault, shape: Shape) -> Fault {
    match &mut fault.kind {
        Kind::Partition(partition) => partition.shape = shape,
        Kind::Hold(hold) => hold.shape = shape,
        Kind::Degrade(degrade) => degrade.shape = Some(shape),
        other => unreachable!("`{}` affects no links", other.word()),
    }
    fault
}

/// Replaces the intervals and the random choices in the keys of a fault by what was drawn.
fn write_draws(kind: &mut Kind, action: &Action) {
    match (kind, action) {
        (Kind::Crash(crash), Action::Crash { inside, again, remains }) => {
            crash.inside = inside.map(Into::into);
            crash.again = again.map(Into::into);
            crash.unsynced = match remains {
                Remains::Nothing => Unsynced::Lost,
                Remains::Exactly(_) | Remains::First(_) => Unsynced::Partly,
                Remains::Torn(_) => Unsynced::Torn,
            };
        }
        (Kind::Clock(clock), Action::Node(drawn)) => match (&mut clock.change, *drawn) {
            (ClockChange::Offset(shift), NodeFault::Offset(by)) => *shift = Shift::new(by, by),
            (ClockChange::Jump(shift), NodeFault::Jumped(by)) => *shift = Shift::new(by, by),
            (ClockChange::Strobe(strobe), NodeFault::Strobes { by, .. }) => strobe.by = Shift::new(by, by),
            (ClockChange::Drift(drift), NodeFault::Drifts(ppm)) => *drift = Ppm::new(ppm, ppm),
            _ => {}
        },
        (Kind::Damage(damage), Action::Order { order: Order::Damage { draw, .. }, .. }) => damage.choice = Some(*draw),
        (Kind::Failpoint(failpoint), Action::Arm(armed)) => failpoint.choice = armed.choice,
        _ => {}
    }
}

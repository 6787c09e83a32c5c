//! Declares a fault as it has occurred: at one time, on certain nodes.
//!
//! A fault may depend on chance or react to an event. To understand a run, it is easier to read what has happened. The
//! results of some draws cannot be declared, such as the number of unsynced records that survive a crash. They are
//! drawn again.

use crate::faults::declared::{
    BitRot, CarriedFault, Clock, ClockChange, Crash, Degrade, DiskCorrupt, DiskFull, DiskLie, DiskSlow, DiskStall,
    Fault, Hold, Kill, Length, OneWay, Partition, Pause, Ppm, Shape, Shift, Slow, Strobe, Target, Unsynced,
};
use crate::faults::plan::{Action, Links, NodeFault, Planned, Remains, Window};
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
    match &planned.action {
        // It strikes only one of its nodes, so it stays one fault.
        Action::Rot(_, draw) if let (Some(mut failpoint), Fault::Crash(carrier)) = (fault.as_failpoint(), fault) => {
            failpoint.choice = failpoint.choice.or(failpoint.does.is_power_failure().then_some(*draw as u32));
            let target = if let [node] = nodes { Target::Node(*node) } else { carrier.target };
            vec![CarriedFault::Failpoint(failpoint).stored_in(Crash { target, ..carrier.clone() }).once(at, length)]
        }
        // For all nodes, `heal` also means the links of clients.
        Action::Rot(..) if nodes.len() > 1 && fault.carried().is_some_and(|own| !own.needs_servers()) => {
            vec![fault.clone().once(at, length)]
        }
        Action::Cut(links) | Action::Hold(links) | Action::Degrade(Some(links)) => {
            let windows = match links {
                Links::Swizzled(windows) => windows.as_slice(),
                Links::Between(_) | Links::OneWay(_) | Links::Of { .. } | Links::Named(..) => {
                    return vec![with_shape(fault, shape(links, nodes, count)).once(at, length)];
                }
            };
            let alone = |(node, gone, back): &(NodeId, Nanos, Nanos)| {
                let length = Some(Length::For((*back - *gone).into()));
                with_shape(fault, Shape::Isolate(Target::Node(*node))).once(at + *gone, length)
            };
            windows.iter().map(alone).collect()
        }
        Action::Crash { .. } | Action::Node(..) | Action::Corrupt(..) | Action::Rot(..) | Action::Degrade(None)
            if nodes.is_empty() =>
        {
            vec![fault.clone().once(at, length)]
        }
        Action::Crash { .. } | Action::Node(..) | Action::Corrupt(..) | Action::Rot(..) | Action::Degrade(None) => {
            let on = |node: &NodeId| on_node(fault, &planned.action, Target::Node(*node)).once(at, length);
            nodes.iter().map(on).collect()
        }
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

fn with_shape(fault: &Fault, shape: Shape) -> Fault {
    match fault.clone() {
        Fault::Partition(fault) => Fault::Partition(Partition { shape, ..fault }),
        Fault::Hold(fault) => Fault::Hold(Hold { shape, ..fault }),
        Fault::Degrade(fault) => Fault::Degrade(Degrade { shape: Some(shape), ..fault }),
        other => other,
    }
}

/// Returns the fault on a single node, with what was drawn for it.
fn on_node(fault: &Fault, action: &Action, target: Target) -> Fault {
    match fault.clone() {
        Fault::Crash(carrier)
            if let (Some(CarriedFault::Damage(mut damage)), Action::Rot(_, draw)) = (fault.carried(), action) =>
        {
            damage.choice.get_or_insert(*draw as u32);
            CarriedFault::Damage(damage).stored_in(Crash { target, ..carrier })
        }
        Fault::Crash(crash) => Fault::Crash(exact_crash(Crash { target, ..crash }, action)),
        Fault::Clock(clock) => Fault::Clock(Clock { target, change: exact_change(&clock.change, action), ..clock }),
        Fault::Pause(fault) => Fault::Pause(Pause { target, ..fault }),
        Fault::Kill(fault) => Fault::Kill(Kill { target, ..fault }),
        Fault::Slow(fault) => Fault::Slow(Slow { target, ..fault }),
        Fault::DiskStall(fault) => Fault::DiskStall(DiskStall { target, ..fault }),
        Fault::DiskSlow(fault) => Fault::DiskSlow(DiskSlow { target, ..fault }),
        Fault::DiskFull(fault) => Fault::DiskFull(DiskFull { target, ..fault }),
        Fault::DiskLie(fault) => Fault::DiskLie(DiskLie { target, ..fault }),
        Fault::DiskCorrupt(fault) => Fault::DiskCorrupt(DiskCorrupt { target, ..fault }),
        Fault::BitRot(fault) => Fault::BitRot(BitRot { target, ..fault }),
        links @ (Fault::Partition(_) | Fault::Hold(_) | Fault::Degrade(_)) => links,
    }
}

fn exact_crash(crash: Crash, action: &Action) -> Crash {
    let Action::Crash { inside, again, remains, .. } = action else { return crash };
    let unsynced = match remains {
        Remains::Nothing => Unsynced::Lost,
        Remains::Exactly(_) | Remains::First(_) => Unsynced::Partly,
        Remains::Torn(_) => Unsynced::Torn,
    };
    Crash { inside: inside.map(Into::into), again: again.map(Into::into), unsynced, ..crash }
}

fn exact_change(change: &ClockChange, action: &Action) -> ClockChange {
    let Action::Node(_, drawn) = action else { return change.clone() };
    match (change, drawn) {
        (_, NodeFault::Offset(by)) => ClockChange::Offset(Shift::new(*by, *by)),
        (_, NodeFault::Jumped(by)) => ClockChange::Jump(Shift::new(*by, *by)),
        (_, NodeFault::Drifts(ppm)) => ClockChange::Drift(Ppm::new(*ppm, *ppm)),
        (ClockChange::Strobe(strobe), NodeFault::Strobes { by, .. }) => {
            ClockChange::Strobe(Strobe { by: Shift::new(*by, *by), ..strobe.clone() })
        }
        _ => change.clone(),
    }
}

//! What a walk can do before a message arrives.

use super::archive::Pile;
use super::style::{Style, pick};
use crate::clients::workload::ClientAction;
use crate::config::Order;
use crate::faults::crash_point::CrashPoint;
use crate::faults::declared;
use crate::faults::plan::{Remains, Window};
use crate::run::faults::Injector;
use crate::run::{Event, PendingCrash, World};
use splitbrain_core::node::{ClientId, NodeId};

/// While two nodes believe that they lead, at least so many in a thousand draws are requests.
const REQUESTS_WITH_RIVAL: u64 = 100;

impl Injector {
    /// Draws at most one fault, each with so many `times` its usual chance.
    pub(super) fn draw_faults(&mut self, world: &mut World, by: usize, times: u64) {
        let (leader, now, members) = (world.leader(), world.cluster.now, u64::from(world.members));
        let has_rival = world.transport.rival_leaders().next().is_some();
        let term = world.transport.highest_term();
        let walk = world.walk();
        if let Some(leader) = leader {
            walk.note_leader(leader, term);
        }
        let Style { changes, crashes, requests, old_messages, .. } = walk.style;
        let requests = if has_rival { requests.max(REQUESTS_WITH_RIVAL) } else { requests };

        // More nodes send more messages in the same time.
        if changes > 0 && walk.draws.below(1000 * members) < changes * 3 {
            walk.cuts.change(leader, &mut walk.draws);
        } else if walk.happens(crashes * times.min(2)) {
            self.crash_some_node(world, by);
        } else if walk.is_crowded(now) {
        } else if walk.happens(requests * times) {
            match walk.happens(walk.style.old_requests) {
                true => world.repeat_request(),
                false => world.send_request(),
            }
        } else if walk.happens(old_messages * times.min(2)) {
            world.repeat_messages();
        }
    }

    fn crash_some_node(&mut self, world: &mut World, by: usize) {
        let (members, latest) = (world.members, world.cluster.actor);
        let are_all_up = NodeId::all(members).all(|node| world.cluster.is_up(node));
        let walk = world.walk();

        // The node of the latest step has the most to lose.
        let any = NodeId::new(walk.draws.below(members.into()) as u32);
        let node = if latest.index() < members as usize { pick(&[latest, any], &mut walk.draws) } else { any };
        let length = match are_all_up && walk.happens(walk.style.deaths) {
            true => Window::UntilSettling,
            false => Window::For(walk.some_time(if walk.rules.in_time { &[1, 20, 60] } else { &[0, 0, 1, 20] })),
        };
        let inside = walk.happens(250).then(|| CrashPoint::Effects(1 + walk.draws.below(6) as u32));
        let remains = pick(&[Remains::Nothing, Remains::First(walk.draws.next_word())], &mut walk.draws);

        let is_free = world.cluster.is_up(node) && world.transport.pending_crashes[node.index()].is_none();
        if is_free && self.reserve_failure(world, node) {
            self.crash_target(world, node, PendingCrash { by, length, inside, again: None, remains });
        }
    }
}

impl World<'_> {
    /// Returns the nodes that believe that they lead. One that does not know of its successor can do the most harm, so
    /// it counts twice.
    fn leaders(&self) -> Vec<NodeId> {
        let rivals = self.transport.rival_leaders().flat_map(|rival| [rival, rival]);
        rivals.chain(self.transport.leader()).collect()
    }

    /// Lets some old messages of one kind arrive at one node.
    fn repeat_messages(&mut self) {
        let (members, latest) = (self.members, self.cluster.actor);
        let leaders = self.leaders();
        let walk = self.walk();
        let any = NodeId::new(walk.draws.below(members.into()) as u32);
        let to = match walk.draws.below(100) {
            ..30 if !leaders.is_empty() => pick(&leaders, &mut walk.draws),
            65.. => latest,
            _ => any,
        };
        let pile = if walk.happens(walk.style.stopped) { Pile::Stopped } else { Pile::Arrived };
        for message in walk.archive.draw(to, pile, &walk.style, &mut walk.draws) {
            if self.cluster.judge.violation.is_some() {
                return;
            }
            self.walk().arrivals += 1;
            self.transport.network.traffic.replayed += 1;
            self.deliver_and_mark(message, true);
        }
    }

    /// Lets a client repeat its operation, or begin another.
    fn send_request(&mut self) {
        let clients = self.setup.workload.clients;
        if clients == 0 {
            return;
        }

        let leaders = self.leaders();
        let (members, now) = (self.members, self.cluster.now);
        let walk = self.walk();
        let client = ClientId::new(walk.draws.below(clients.into()) as u32);
        let node = match walk.draws.below(4) {
            0 => Some(NodeId::new(walk.draws.below(members.into()) as u32)),
            _ if !leaders.is_empty() => Some(pick(&leaders, &mut walk.draws)),
            1 => Some(NodeId::new(walk.draws.below(members.into()) as u32)),
            _ => None,
        };
        let gives_up = walk.happens(walk.style.impatience);

        let action = self.of_clients(|clients| clients.urge(client, node, gives_up, now));
        self.note_ended();
        if let (ClientAction::Ask(node), Some((request, op, _))) = (action, self.clients.attempt(client))
            && self.walk_repeats_requests()
        {
            self.walk().requests.push(Event::Request { node, request, op });
        }
        self.perform(client, action);
    }

    /// A protocol must expect copies of a request only if its clients repeat requests anyway.
    pub(super) fn walk_repeats_requests(&mut self) -> bool {
        let declared::Walk { in_time, no_duplicates, .. } = self.walk().rules;
        self.clients.retries && !in_time && !no_duplicates && self.setup.network.clients.order != Order::Fifo
    }

    /// Lets an earlier request arrive again, although its client may have gone on.
    fn repeat_request(&mut self) {
        let walk = self.walk();
        let all = walk.requests.len() as u64;
        if all > 0 {
            let among = pick(&[all, all.min(8)], &mut walk.draws);
            let request = walk.requests[(all - 1 - walk.draws.below(among)) as usize];
            self.transport.queue.push(self.cluster.now, request);
        }
    }
}

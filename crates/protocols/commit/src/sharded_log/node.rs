//! A node: its replicas of some groups, and the router for its clients.

use super::Config;
use super::logs::{self, AnyLog, Change, Disk, Duty, Start, Timer};
use super::member::{Member, start_log, tell};
use super::message::{Command, Direct, In, Message, Output, Request, State};
use super::service::Service;
use super::shards::{Phase, Shards};
use crate::families::sharded_store::{Assignment, Group, ShardFact, ShardedStore};
use splitbrain_consensus::hosted::Log;
use splitbrain_consensus::multi_paxos::MultiPaxos;
use splitbrain_consensus::raft::Raft;
use splitbrain_core::node::{Context, Nanos, Node, NodeId, NotDurable, Outcome, RequestId, Requires, SortedMap, Span};
use splitbrain_families::atomic_commit::{Op, Reply};
use splitbrain_parts::status::Status;
use splitbrain_parts::waiting::Waiting;
use std::sync::Arc;

/// A request whose client waits at this node.
#[derive(Clone, Debug)]
struct Open {
    op: Op,
    /// Whether it was already open at the previous `Retry`, so that its group has had a whole period to answer.
    is_overdue: bool,
}

/// A node of the cluster.
#[derive(Clone, Debug)]
pub struct ShardedLog {
    members: SortedMap<Group, Member>,
    /// The configurations that the node has heard of. The index of each is its number.
    known: Vec<Arc<Assignment>>,
    open: Waiting<Open>,
    /// How many times the node has asked for new configurations.
    queries: u32,
}

impl ShardedLog {
    fn step(&mut self, group: Group, cx: &mut Context<Self>, handle: impl FnOnce(&mut Member, &mut Context<Self>)) {
        self.members.get_mut(&group).expect("only members hear from a group").step(cx, handle);
    }

    /// Sends a request to the owner of its first key in the latest known configuration.
    fn route(&self, request: RequestId, op: &Op, cx: &mut Context<Self>) {
        let latest = self.known.last().expect("there is a first configuration");
        let (_, owner) = latest.find(cx.config().position(op.steps[0].key()));
        tell(In(owner, Command::Execute(Request(request, op.clone(), cx.id()))), cx);
    }

    fn on_retry(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Own(Duty::Retry), cx.config().retry);
        self.ask_for_configurations(cx);
        self.repeat_requests(cx);
        self.drive_groups(cx);
    }

    /// Asks the replicas of the service in turn, because some of them may be down.
    fn ask_for_configurations(&mut self, cx: &mut Context<Self>) {
        self.queries += 1;
        let replica = NodeId::new(self.queries % cx.config().replicas);
        cx.send(replica, Message::Direct(Direct::Query(self.known.len())));
    }

    /// Routes overdue requests again. A group drops a request without an answer if it cannot serve it now.
    fn repeat_requests(&mut self, cx: &mut Context<Self>) {
        for (request, open) in self.open.iter().filter(|(_, open)| open.is_overdue) {
            self.route(*request, &open.op, cx);
        }
        for open in self.open.states_mut() {
            open.is_overdue = true;
        }
    }

    /// Does the periodic work of the groups that this node leads.
    fn drive_groups(&self, cx: &mut Context<Self>) {
        let mut out = Output::new(cx.config());
        for member in self.members.values().filter(|member| member.leads()) {
            if let State::Shards(shards) = &member.state {
                shards.drive(&self.known, &mut out);
            }
        }

        for fact in out.facts {
            cx.fact(fact);
        }
        for command in out.commands {
            tell(command, cx);
        }
    }

    fn on_direct(&mut self, from: NodeId, message: Direct, cx: &mut Context<Self>) {
        match message {
            Direct::Query(first) => {
                if let State::Service(service) = &self.members[&Group::SERVICE].state
                    && first < service.configurations.len()
                {
                    cx.send(from, Message::Direct(Direct::Configurations(service.configurations[first..].to_vec())));
                }
            }
            Direct::Configurations(new) => {
                // A late answer may begin with configurations that the node has already.
                let next = self.known.len();
                self.known.extend(new.into_iter().skip_while(|one| one.number as usize != next));
                assert_eq!(self.known.last().map(|last| last.number as usize + 1), Some(self.known.len()));
            }
            Direct::Result(request, reply) => {
                let was_open = self.open.remove(request).is_some();
                // `Aborted` means here that the client has already sent a later request.
                if was_open && reply != Reply::Aborted {
                    cx.reply(request, Outcome::Done(reply));
                }
            }
        }
    }

    fn shards(&self) -> impl Iterator<Item = &Shards> {
        self.members
            .values()
            .filter_map(|member| if let State::Shards(shards) = &member.state { Some(&**shards) } else { None })
    }
}

impl Node for ShardedLog {
    type Family = ShardedStore;
    type Config = Config;
    type Stable = Disk;
    type Message = Message;
    type Timer = Timer;
    type View = Status;
    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        let config = cx.config();
        let life = cx.stable().start.life + 1;
        cx.write(Change::Start(Start { life, replicas: config.replicas, nodes: cx.nodes() }));
        cx.set_timer(Timer::Own(Duty::Retry), Span::new(Nanos::ZERO, config.retry));

        let first = Arc::new(config.first());
        let mut members = SortedMap::new();
        for group in (0..=config.groups).map(Group) {
            if !group.members(config.replicas, cx.nodes()).any(|node| node == cx.id()) {
                continue;
            }

            let log = start_log(group, cx);
            let state = if group == Group::SERVICE {
                cx.set_timer(Timer::Own(Duty::Administrator), config.change_every);
                State::Service(Service { configurations: vec![first.clone()], requests: 0 })
            } else {
                State::Shards(Box::new(Shards::new(group, first.clone())))
            };
            members.insert(group, Member::new(group, log, state, cx));
        }
        ShardedLog { members, known: vec![first], open: Waiting::default(), queries: 0 }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Raft(In(group, message)) => self.step(group, cx, |member, cx| {
                if let AnyLog::Raft(log) = &mut member.log {
                    log.on_message(group, from, message, cx);
                }
            }),
            Message::Paxos(In(group, message)) => self.step(group, cx, |member, cx| {
                if let AnyLog::Paxos(log) = &mut member.log {
                    log.on_message(group, from, message, cx);
                }
            }),
            Message::Propose(In(group, command)) => self.step(group, cx, |member, cx| member.on_command(command, cx)),
            Message::Direct(message) => self.on_direct(from, message, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Raft(In(group, timer)) => self.step(group, cx, |member, cx| {
                if let AnyLog::Raft(log) = &mut member.log {
                    log.on_timer(group, timer, cx);
                }
            }),
            Timer::Paxos(In(group, timer)) => self.step(group, cx, |member, cx| {
                if let AnyLog::Paxos(log) = &mut member.log {
                    log.on_timer(group, timer, cx);
                }
            }),
            Timer::Own(Duty::Retry) => self.on_retry(cx),
            Timer::Own(Duty::Administrator) => self.step(Group::SERVICE, cx, |member, cx| {
                cx.set_timer(timer, cx.config().change_every);
                if let State::Service(service) = &member.state
                    && member.leads()
                    && let Some(request) = service.next_request(cx)
                {
                    member.propose(request, cx);
                }
            }),
        }
    }

    /// Multi-Paxos does not wait for its lazy writes.
    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        for (group, durable) in durable.raft.iter() {
            self.step(*group, cx, |member, cx| {
                if let AnyLog::Raft(log) = &mut member.log {
                    log.on_synced(*group, durable, cx);
                }
            });
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.route(request, &op, cx);
        self.open.insert(request, Open { op, is_overdue: false });
    }

    fn view(&self, _: &Disk) -> Status {
        let count = |phase| self.shards().map(|shards| shards.in_phase(phase).len()).sum();
        let leads = self.members.values().filter(|member| member.leads()).count();
        Status::of(
            "node",
            &[
                ("configuration", self.known.len() - 1),
                ("leads", leads),
                ("serving", count(Phase::Serving)),
                ("pulling", count(Phase::Pulling)),
                ("pushing", count(Phase::Pushing)),
            ],
        )
    }

    fn waits_for(&self, _: NodeId, _: u32, _: &Disk) -> Option<String> {
        let describe = |one: &Shards| {
            format!(
                "{} is in configuration {}, pulls {:?} and pushes {:?}",
                one.group,
                one.current.number,
                one.in_phase(Phase::Pulling),
                one.in_phase(Phase::Pushing)
            )
        };
        self.shards().map(describe).reduce(|all, one| format!("{all}; {one}"))
    }

    fn configuration(config: &Config) -> Option<serde_json::Value> {
        let mut described = serde_json::to_value(config).expect("a configuration has a JSON form");
        described["reports_transactions"] = true.into();
        Some(described)
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(ShardFact)) {
        match change {
            Change::Raft(In(group, change)) => logs::facts_of::<Raft>(*group, change, emit),
            Change::Paxos(In(group, change)) => logs::facts_of::<MultiPaxos>(*group, change, emit),
            Change::Start(_) => {}
        }
    }

    fn check_durable(
        message: &Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<ShardFact>, NotDurable> {
        let Start { replicas, nodes, .. } = disk.start;
        let place = |node: NodeId, group: &Group| node.counted_from(group.first_node(replicas, nodes), nodes);
        match message {
            Message::Raft(In(group, message)) => {
                disk.raft.get(group).unwrap_or(&Log::default()).check_durable(
                    message,
                    place(from, group),
                    place(to, group),
                )?;
            }
            Message::Paxos(In(group, message)) => {
                disk.multi_paxos.get(group).unwrap_or(&Log::default()).check_durable(
                    message,
                    place(from, group),
                    place(to, group),
                )?;
            }
            Message::Propose(_) | Message::Direct(_) => {}
        }
        Ok(Requires::Nothing)
    }
}

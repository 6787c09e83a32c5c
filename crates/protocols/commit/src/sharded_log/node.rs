//! A node: its replicas of some groups, and the router for its clients.

use super::logs::{AnyLog, Change, Disk, Duty, Start, Timer, either};
use super::message::{Command, Direct, In, Message, Output, Request, State};
use super::service::Service;
use super::shards::{Phase, Shards};
use super::{Config, Via};
use crate::families::sharded_store::{Assignment, Group, ShardFact, ShardedStore};
use splitbrain_consensus::multi_paxos::MultiPaxos;
use splitbrain_consensus::raft::{Log, LogChange, Next, Raft, Replica};
use splitbrain_core::node::{Context, Nanos, Node, NodeId, NotDurable, Outcome, RequestId, Requires, SortedMap, Span};
use splitbrain_families::atomic_commit::{Op, Reply};
use splitbrain_parts::status::Status;
use splitbrain_parts::waiting::Waiting;
use std::sync::Arc;

/// A node's replica of one group.
#[derive(Clone, Debug)]
struct Member {
    log: AnyLog,
    state: State,
    /// The leader's commands that are not applied yet. It does not append repetitions of them.
    proposed: Vec<Command>,
    /// Whether the node was the leader at the previous `Retry`.
    has_led: bool,
}

/// A node of the cluster.
#[derive(Clone, Debug)]
pub struct ShardedLog {
    members: SortedMap<Group, Member>,
    /// The configurations that the node has heard of.
    known: Vec<Arc<Assignment>>,
    /// The requests of its clients, and whether they were already open at the previous `Retry`.
    open: Waiting<(Op, bool)>,
    queries: u32,
}

fn tell(In(group, command): In<Command>, cx: &mut Context<ShardedLog>) {
    for node in group.members(cx.config().replicas, cx.nodes()) {
        cx.send(node, Message::Propose(In(group, command.clone())));
    }
}

impl Member {
    fn leads(&self) -> bool {
        either!(&self.log, log => log.leads())
    }

    /// Appends a command, unless it is certain to have no effect now.
    fn propose(&mut self, group: Group, command: Command, cx: &mut Context<ShardedLog>) {
        if !self.leads() || self.proposed.contains(&command) {
            return;
        }
        if let State::Shards(shards) = &self.state {
            let is_elsewhere = |op: &Op| shards.phase_of(op.steps[0].key(), cx.config()) != Some(Phase::Serving);
            if shards.transactions.has(&command)
                || matches!(&command, Command::Execute(request) if is_elsewhere(&request.1))
            {
                return;
            }
        }
        self.proposed.push(command.clone());
        either!(&mut self.log, log => log.append(group, cx.stable().start.life, command, cx));
    }

    /// Applies the committed commands.
    fn apply(&mut self, group: Group, cx: &mut Context<ShardedLog>) {
        let mut out = Output::new(cx.config());
        while let Some(Next::Execute(command)) = either!(&mut self.log, log => log.next(group, cx)) {
            self.proposed.retain(|other| *other != *command);
            match (&mut self.state, &*command) {
                (state, Command::Restore(snapshot)) => state.clone_from(snapshot),
                (State::Shards(shards), command) => shards.apply(command, &mut out),
                (State::Service(service), Command::Edit(edit, number)) => {
                    service.apply(*edit, *number, cx.id(), &mut out)
                }
                (State::Service(_), other) => unreachable!("{other:?} is not a command for the service"),
            }
        }
        out.facts.into_iter().for_each(|fact| cx.fact(fact));
        if self.leads() {
            out.commands.into_iter().for_each(|command| tell(command, cx));
            for (origin, request, reply) in out.results {
                cx.send(origin, Message::Direct(Direct::Result(request, reply)));
            }
        } else {
            self.proposed.clear();
        }
        either!(&mut self.log, log => log.compact(group, cx, || Command::Restore(Box::new(self.state.clone()))));
    }
}

impl ShardedLog {
    fn step(&mut self, group: Group, cx: &mut Context<Self>, step: impl FnOnce(&mut Member, &mut Context<Self>)) {
        let member = self.members.get_mut(&group).expect("only members hear from a group");
        step(member, cx);
        member.apply(group, cx);
    }

    fn route(&self, request: RequestId, op: &Op, cx: &mut Context<Self>) {
        let (_, owner) = self.known[self.known.len() - 1].find(cx.config().position(op.steps[0].key()));
        tell(In(owner, Command::Execute(Request(request, op.clone(), cx.id()))), cx);
    }

    fn retry(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Own(Duty::Retry), cx.config().retry);
        self.queries += 1;
        cx.send(NodeId::new(self.queries % cx.config().replicas), Message::Direct(Direct::Query(self.known.len())));
        self.open.iter().filter(|(_, (_, is_old))| *is_old).for_each(|(request, (op, _))| self.route(*request, op, cx));
        self.open.states_mut().for_each(|(_, is_old)| *is_old = true);
        let mut out = Output::new(cx.config());
        for member in self.members.values_mut() {
            if let State::Shards(shards) = &member.state
                && member.leads()
            {
                shards.drive(&self.known, !member.has_led, cx.stable().start.life > 1, &mut out);
            }
            member.has_led = member.leads();
        }
        out.commands.into_iter().for_each(|command| tell(command, cx));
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
                let next = self.known.len();
                self.known.extend(new.into_iter().skip_while(|one| one.number as usize != next));
            }
            Direct::Result(request, reply) => {
                // `Aborted` means here that the client has already sent a later request.
                if self.open.remove(request).is_some() && reply != Reply::Aborted {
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

    fn start(cx: &mut Context<Self>) -> Self {
        let (config, nodes, me) = (cx.config(), cx.nodes(), cx.id());
        cx.write(Change::Start(Start { life: cx.stable().start.life + 1, replicas: config.replicas, nodes }));
        cx.set_timer(Timer::Own(Duty::Retry), Span::new(Nanos::ZERO, config.retry));
        let (known, mut members) = (vec![Arc::new(config.first())], SortedMap::new());
        for group in
            (0..=config.groups).map(Group).filter(|group| group.members(config.replicas, nodes).any(|node| node == me))
        {
            let log = match config.via {
                Via::Raft => AnyLog::Raft(Box::new(Replica::start(group, cx))),
                Via::MultiPaxos => AnyLog::Paxos(Box::new(Replica::start(group, cx))),
            };
            let state = if group == Group::SERVICE {
                cx.set_timer(Timer::Own(Duty::Administrator), config.change_every);
                State::Service(Service { configurations: known.clone(), requests: 0 })
            } else {
                State::Shards(Box::new(Shards::new(group, known[0].clone())))
            };
            members
                .entry(group)
                .or_insert(Member { log, state, proposed: Vec::new(), has_led: false })
                .apply(group, cx);
        }
        ShardedLog { members, known, open: Waiting::default(), queries: 0 }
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
            Message::Propose(In(group, command)) => {
                self.step(group, cx, |member, cx| member.propose(group, command, cx))
            }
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
            Timer::Own(Duty::Retry) => self.retry(cx),
            Timer::Own(Duty::Administrator) => self.step(Group::SERVICE, cx, |member, cx| {
                cx.set_timer(timer, cx.config().change_every);
                if let State::Service(service) = &member.state
                    && member.leads()
                    && let Some(request) = service.next_request(cx)
                {
                    member.propose(Group::SERVICE, request, cx);
                }
            }),
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.route(request, &op, cx);
        self.open.insert(request, (op, false));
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
        serde_json::to_value(config).ok()
    }

    fn facts_of(change: &Change, emit: &mut impl FnMut(ShardFact)) {
        match change {
            Change::Raft(In(group, LogChange::Entries(change))) => {
                Raft::facts_of(change, &mut |fact| emit(ShardFact::of_log(*group, fact)));
            }
            Change::Paxos(In(group, LogChange::Entries(change))) => {
                MultiPaxos::facts_of(change, &mut |fact| emit(ShardFact::of_log(*group, fact)));
            }
            Change::Start(_) | Change::Raft(_) | Change::Paxos(_) => {}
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

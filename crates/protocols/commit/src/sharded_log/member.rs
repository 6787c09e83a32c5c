//! A node's replica of one group: it appends commands to the log, and applies those that are committed.

use super::logs::{AnyLog, either};
use super::message::{Command, Direct, In, Message, Output, State};
use super::shards::Phase;
use super::{Bug, ShardedLog, Via};
use crate::families::sharded_store::Group;
use splitbrain_consensus::hosted::{Next, Replica};
use splitbrain_core::node::Context;

#[derive(Clone, Debug)]
pub struct Member {
    group: Group,
    pub log: AnyLog,
    pub state: State,
    /// The leader's commands that are not applied yet. It does not append repetitions of them.
    proposed: Vec<Command>,
    /// The latest commands that this node has received as a follower.
    seen: Vec<Command>,
}

/// The number of commands that a follower remembers.
const SEEN_MAX: usize = 64;

/// Sends a command to all replicas of its group, because any of them may be the leader.
pub fn tell(In(group, command): In<Command>, cx: &mut Context<ShardedLog>) {
    for node in group.members(cx.config().replicas, cx.nodes()) {
        cx.send(node, Message::Propose(In(group, command.clone())));
    }
}

/// Starts the protocol that replicates a group.
pub fn start_log(group: Group, cx: &mut Context<ShardedLog>) -> AnyLog {
    match cx.config().via {
        Via::Raft => AnyLog::Raft(Box::new(Replica::start(group, cx))),
        Via::MultiPaxos => AnyLog::Paxos(Box::new(Replica::start(group, cx))),
    }
}

impl Member {
    /// Creates a replica in the group's first state, and applies what its log knows to be committed.
    pub fn new(group: Group, log: AnyLog, state: State, cx: &mut Context<ShardedLog>) -> Self {
        let mut member = Member { group, log, state, proposed: Vec::new(), seen: Vec::new() };
        member.apply(cx);
        member
    }

    pub fn leads(&self) -> bool {
        either!(&self.log, log => log.leads())
    }

    /// Handles an event, and applies the commands that it has committed.
    pub fn step(&mut self, cx: &mut Context<ShardedLog>, handle: impl FnOnce(&mut Self, &mut Context<ShardedLog>)) {
        let has_led = self.leads();
        handle(self, cx);
        self.apply(cx);

        if self.leads() && !has_led {
            self.take_office(cx);
        }
    }

    /// Resets the state that only a leader has. Other leaders may have overwritten its earlier proposals.
    fn take_office(&mut self, cx: &mut Context<ShardedLog>) {
        self.proposed.clear();

        if let State::Shards(shards) = &mut self.state
            && cx.config().bugs.makes_if(Bug::NewLeaderReclaims, || shards.is_moving())
        {
            let mut out = Output::new(cx.config());
            for shard in shards.in_phase(Phase::Pushing) {
                shards.serve(shard, shards.shards[&shard].1.clone(), &mut out);
            }
            self.carry_out(out, cx);
        }
    }

    /// Handles a command that another node has sent to all replicas.
    pub fn on_command(&mut self, command: Command, cx: &mut Context<ShardedLog>) {
        if self.leads() {
            return self.propose(command, cx);
        }

        // A sender that repeats itself may be unable to reach the leader.
        let Some(place) = self.seen.iter().position(|seen| *seen == command) else {
            self.seen.truncate(SEEN_MAX - 1);
            return self.seen.insert(0, command);
        };
        self.seen.remove(place);

        let mut members = self.group.members(cx.config().replicas, cx.nodes());
        if let Some(leader) = either!(&self.log, log => log.leader()).and_then(|leader| members.nth(leader.index())) {
            cx.send(leader, Message::Propose(In(self.group, command)));
        }
    }

    /// Appends a command, unless it is certain to have no effect now.
    pub fn propose(&mut self, command: Command, cx: &mut Context<ShardedLog>) {
        if !self.leads() || self.proposed.contains(&command) {
            return;
        }
        if let State::Shards(shards) = &self.state
            && shards.would_ignore(&command, cx.config())
        {
            return;
        }

        self.proposed.push(command.clone());
        either!(&mut self.log, log => log.append(self.group, cx.stable().start.life, command, cx));
    }

    /// Applies the committed commands, and takes a snapshot if one is due.
    fn apply(&mut self, cx: &mut Context<ShardedLog>) {
        let config = cx.config();
        let mut out = Output::new(config);
        while let Some(Next::Execute(command)) = either!(&mut self.log, log => log.next(self.group, cx)) {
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
        self.carry_out(out, cx);

        let snapshot = || match &self.state {
            State::Service(service) => State::Service(service.clone()),
            State::Shards(shards) => State::Shards(Box::new(shards.snapshot(config))),
        };
        either!(&mut self.log, log => log.compact(self.group, cx, || Command::Restore(Box::new(snapshot()))));
    }

    /// Emits the facts. Only the leader sends messages, or each would arrive once per replica.
    fn carry_out(&self, out: Output, cx: &mut Context<ShardedLog>) {
        for fact in out.facts {
            cx.fact(fact);
        }
        if !self.leads() {
            return;
        }

        for command in out.commands {
            tell(command, cx);
        }
        for (origin, request, reply) in out.results {
            cx.send(origin, Message::Direct(Direct::Result(request, reply)));
        }
    }
}

//! A node that contains other nodes: a server with two shards. Each shard is a Raft group of the same servers.
//!
//! Messages, timers, records and facts carry the number of their group. The family is [`Scoped`], so each group must
//! satisfy the invariants of a replicated log on its own.

use splitbrain::node::{
    BugCount, Context, Delays, Fact, Hosts, Nanos, Node, NodeId, NotDurable, Op, Outcome, PlantedBug, Protocol, Record,
    RequestId, Requires, Stable,
};
use splitbrain::protocols::raft::Raft;
use splitbrain::spec::replicated_log::ReplicatedLog;
use splitbrain_consensus::raft::{self};
use splitbrain_core::spec::scoped::{In, SCOPES, Scope, Scoped};
use std::fmt;
use std::marker::PhantomData;

/// How a host wraps the facts and records of its parts. Mistakes here are mistakes of the host, not of the parts.
pub trait Wrapping: 'static {
    /// Returns the scope for the facts of a group.
    fn scope(group: Scope) -> Scope {
        group
    }
    /// Returns the group whose storage the records of a group change.
    fn storage(group: Scope) -> Scope {
        group
    }
}

/// The correct wrapping.
pub struct Right;
impl Wrapping for Right {}

/// Wrong: all facts have the same scope, as if there were only one group.
pub struct OneScope;
impl Wrapping for OneScope {
    fn scope(_: Scope) -> Scope {
        0
    }
}

/// Wrong: after a restart, each group finds the records of the other one.
pub struct Crossed;
impl Wrapping for Crossed {
    fn storage(group: Scope) -> Scope {
        1 - group
    }
}

/// An item of a group. Its debug text is a single word with the group in front, such as `g1_RequestVote { … }`, so that
/// schedules can name it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Of<T> {
    pub group: Scope,
    pub inner: T,
}

impl<T: fmt::Debug> fmt::Debug for Of<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "g{}_{:?}", self.group + 1, self.inner)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub groups: [raft::Disk; SCOPES as usize],
}

impl Stable for Disk {
    type Record = Of<raft::Change>;
    fn apply(&mut self, Of { group, inner }: Self::Record) {
        self.groups[group as usize].apply(inner);
    }
}

/// A server with its part in each group.
pub struct Sharded<W = Right> {
    groups: [Raft; SCOPES as usize],
    wrapping: PhantomData<W>,
}

impl<W: Wrapping> Sharded<W> {
    /// Runs a step of this server's part in `group`. Its requests come from clients, so its answers go back to them.
    fn in_group(&mut self, group: Scope, cx: &mut Context<Self>, step: impl FnOnce(&mut Raft, &mut Context<Raft>)) {
        let part = &mut self.groups[group as usize];
        let ((), answers) = cx.lend(group, &mut Default::default(), |cx| step(part, cx));
        for (request, outcome) in answers {
            cx.reply(
                request,
                match outcome {
                    Outcome::Done(inner) => Outcome::Done(In { scope: group, inner }),
                    Outcome::Refused(why) => Outcome::Refused(why),
                    Outcome::Unknown => Outcome::Unknown,
                    Outcome::Redirect(leader) => Outcome::Redirect(leader),
                },
            );
        }
    }
}

impl<W: Wrapping> Node for Sharded<W> {
    type Family = Scoped<ReplicatedLog>;
    /// The configuration of both groups.
    type Config = raft::Config;
    type Stable = Disk;
    type Message = Of<raft::Message>;
    type Timer = Of<raft::Timer>;
    type View = String;

    fn start(cx: &mut Context<Self>) -> Self {
        let groups = std::array::from_fn(|group| cx.lend(group as Scope, &mut Default::default(), Raft::start).0);
        Sharded { groups, wrapping: PhantomData }
    }
    fn on_message(&mut self, from: NodeId, Of { group, inner }: Self::Message, cx: &mut Context<Self>) {
        self.in_group(group, cx, |part, cx| part.on_message(from, inner, cx));
    }
    fn on_timer(&mut self, Of { group, inner }: Self::Timer, cx: &mut Context<Self>) {
        self.in_group(group, cx, |part, cx| part.on_timer(inner, cx));
    }
    fn on_request(&mut self, request: RequestId, In { scope, inner }: Op<Self>, cx: &mut Context<Self>) {
        self.in_group(scope, cx, |part, cx| part.on_request(request, inner, cx));
    }
    fn view(&self, disk: &Disk) -> String {
        let [first, second] = &self.groups;
        format!("g1 {}; g2 {}", first.view(&disk.groups[0]), second.view(&disk.groups[1]))
    }
    fn facts_of(record: &Record<Self>, tell: &mut impl FnMut(Fact<Self>)) {
        let scope = W::scope(record.group);
        Raft::facts_of(&record.inner, &mut |inner| tell(In { scope, inner }));
    }
    fn check_durable(
        message: &Self::Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk,
    ) -> Result<Requires<Fact<Self>>, NotDurable> {
        let presupposed = Raft::check_durable(&message.inner, from, to, &disk.groups[message.group as usize])?;
        Ok(presupposed.map(|inner| In { scope: W::scope(message.group), inner }))
    }
}

impl<W: Wrapping> Hosts<Raft> for Sharded<W> {
    type Key = Scope;

    fn part_config(_: Scope, config: &raft::Config) -> &raft::Config {
        config
    }
    fn part_stable(group: Scope, disk: &mut Disk) -> &mut raft::Disk {
        &mut disk.groups[group as usize]
    }
    fn message(group: Scope, inner: raft::Message, _: &Disk) -> Self::Message {
        Of { group, inner }
    }
    fn timer(group: Scope, inner: raft::Timer) -> Self::Timer {
        Of { group, inner }
    }
    fn record(group: Scope, inner: raft::Change) -> Record<Self> {
        Of { group: W::storage(group), inner }
    }
    fn fact(group: Scope, inner: Fact<Raft>) -> Option<Fact<Self>> {
        Some(In { scope: W::scope(group), inner })
    }
}

impl Protocol for Sharded {
    const ABOUT: &'static str = "two Raft groups among the same servers";
    const SOURCE: &'static str = "a model for tests";
    const BUGS: &'static [PlantedBug] = &[];

    fn bugs(config: &raft::Config) -> Vec<BugCount> {
        Raft::bugs(config)
    }
    fn check_config(config: &raft::Config, nodes: u32) -> Result<(), (&'static str, String)> {
        Raft::check_config(config, nodes)
    }
    fn base_timeout(config: &raft::Config) -> Nanos {
        Raft::base_timeout(config)
    }
    /// The groups work in parallel but share the clients. A client may have to retry with each group in turn.
    fn liveness_bound(config: &raft::Config, nodes: u32, delays: &Delays) -> Nanos {
        Raft::liveness_bound(config, nodes, delays) * u64::from(SCOPES)
    }
}

//! A node of any lock protocol: the dispatch of events, what must be on disk, and the limits of time.

use crate::families::mutual_exclusion::{LockFact, MutualExclusion, Op, checks_of_decisions};
use crate::parts::critical_section::locking::Locking;
use crate::parts::critical_section::resource::fact_of;
use crate::parts::critical_section::{Change, Disk, LockUser, Message, ResourceMessage, Role, Stage, Timer, View};
use serde_json::json;
use splitbrain_consensus::{hosted, raft};
use splitbrain_core::node::{
    BugCount, Context, Deadline, Delays, Fact, Feature, Harness, Nanos, Need, Node, NodeId, NotDurable, Outcome,
    PlantedBug, Protocol, Record, RequestId, Requires, SortedMap, SortedSet, StateConstraint, schema_of,
};
use std::cmp::Ordering;

impl<L: Locking> Node for LockUser<L> {
    type Family = MutualExclusion;
    type Config = L::Config;
    type Stable = Disk<L::Disk>;
    type Message = Message<L::Message>;
    type Timer = Timer<L::Timer>;
    type View = View;
    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        cx.write(Change::Life(cx.stable().life + 1));
        let locking = L::start(cx);
        let role = match cx.id().cmp(&L::shared(cx.config()).resource()) {
            Ordering::Less => Role::Server,
            Ordering::Equal => Role::Resource,
            Ordering::Greater => Role::Clients,
        };
        LockUser { role, locking, sections: SortedMap::new(), attempts: 0, accessed: SortedSet::new() }
    }

    fn on_message(&mut self, from: NodeId, message: Self::Message, cx: &mut Context<Self>) {
        match message {
            Message::Lock(message) => {
                if let Some(event) = self.locking.on_message(from, message, cx) {
                    self.on_event(event, cx);
                }
            }
            Message::Resource(message) => match message {
                ResourceMessage::Enter { .. } | ResourceMessage::Write { .. } => self.on_access(from, &message, cx),
                ResourceMessage::Rejected { owner } if self.role == Role::Server => L::on_rejection(owner, cx),
                ResourceMessage::Counter { .. }
                | ResourceMessage::Written { .. }
                | ResourceMessage::Rejected { .. }
                | ResourceMessage::Outdated { .. } => self.on_answer(&message, cx),
            },
        }
    }

    fn on_timer(&mut self, timer: Self::Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Lock(timer) => {
                if let Some(event) = self.locking.on_timer(timer, cx) {
                    self.on_event(event, cx);
                }
            }
            Timer::Work(number) => self.on_worked(number, cx),
            Timer::Answer(number) => self.on_no_answer(number, cx),
        }
    }

    fn on_synced(&mut self, durable: &Self::Stable, cx: &mut Context<Self>) {
        self.locking.on_synced(&durable.lock, cx);
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        let roles = L::shared(cx.config());
        if cx.id() <= roles.resource() {
            let workers: Vec<NodeId> = roles.workers(cx.nodes()).collect();
            let chosen = cx.choose(workers.len() as u64) as usize;
            return cx.reply(request, Outcome::Redirect(workers[chosen]));
        }
        self.on_client_request(request, op.0, cx);
    }

    fn view(&self, disk: &Disk<L::Disk>) -> View {
        let owners = |inside: bool| {
            let is_inside = |stage| !matches!(stage, Stage::Acquiring | Stage::Rejected);
            let chosen = self.sections.values().filter(|section| is_inside(section.stage) == inside);
            chosen.map(|section| section.owner).collect()
        };
        View { role: self.role, held: self.locking.held(&disk.lock), waiting: owners(false), inside: owners(true) }
    }

    fn configuration(config: &L::Config) -> Option<serde_json::Value> {
        Some(json!({
            "replicated": L::REPLICATED,
            "servers_expire_locks": L::SERVERS_EXPIRE_LOCKS,
            "lease_terms": L::lease_terms(config),
        }))
    }

    fn waits_for(&self, _: NodeId, _: u32, disk: &Disk<L::Disk>) -> Option<String> {
        let Some(section) = self.sections.values().next() else { return Some(self.view(disk).to_string()) };
        let what = match section.stage {
            Stage::Acquiring => "waits for",
            Stage::Entering { .. } | Stage::Writing { .. } => "waits for the resource, and holds",
            Stage::Working { .. } => "works, and holds",
            Stage::Rejected => "was rejected, and will try again to get",
        };
        Some(format!("{} {what} {}", section.owner, section.lock))
    }

    fn facts_of(record: &Record<Self>, emit: &mut impl FnMut(Fact<Self>)) {
        match record {
            Change::Life(_) => {}
            Change::Lock(change) => L::facts_of(change, emit),
            Change::Resource(change) => emit(fact_of(change)),
        }
    }

    fn check_durable(
        message: &Self::Message,
        from: NodeId,
        to: NodeId,
        disk: &Disk<L::Disk>,
    ) -> Result<Requires<LockFact>, NotDurable> {
        match message {
            Message::Lock(message) => L::check_durable(message, from, to, &disk.lock)?,
            Message::Resource(ResourceMessage::Enter { owner, .. }) if owner.life != disk.life => {
                return Err("its number of starts is not on its disk");
            }
            Message::Resource(message) => disk.resource.check_durable(message)?,
        }
        Ok(Requires::Nothing)
    }
}

impl<L: Locking> Protocol for LockUser<L> {
    const ABOUT: &'static str = L::ABOUT;
    const SOURCE: &'static str = L::SOURCE;
    const BUGS: &'static [PlantedBug] = L::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = L::NODE_OPTIONS;
    const SIZES: &'static [u32] = L::SIZES;
    const NOT_UNDER: &'static [&'static str] = L::NOT_UNDER;
    const SAFE_ONLY_IN_TIME: bool = L::SAFE_ONLY_IN_TIME;
    const INAPPLICABLE_CHECKS: &'static [&'static str] = L::INAPPLICABLE_CHECKS;
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = L::FEATURE_SIGNS;
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[StateConstraint {
        name: "one-attempt",
        text: L::SMALL,
        within: |node, disk| node.attempts <= 1 && node.locking.is_small(&disk.lock),
    }];

    fn features() -> Vec<Feature> {
        L::features()
    }

    fn bugs(config: &L::Config) -> Vec<BugCount> {
        let mut bugs = L::bugs(config);
        if let Some(raft) = L::raft(config) {
            bugs.extend(raft.bugs.counts().into_iter().map(|count| count.of_part("raft")));
        }
        bugs
    }

    fn mixed_configuration(config: &L::Config) -> Option<serde_json::Value> {
        let mut described = Self::configuration(config)?;
        described["lease_terms"].take();
        Some(described)
    }

    fn harness(config: &L::Config, _: u32) -> Harness {
        let mut harness = Harness::from(L::leaders(config));
        if let Some(raft) = L::raft(config) {
            raft.describe_machines(L::shared(config).servers, &mut harness);
        }
        harness
    }

    fn check_config(config: &L::Config, nodes: u32) -> Result<(), (&'static str, String)> {
        L::check_config(config, nodes)?;
        if let Some(raft) = L::raft(config) {
            hosted::check_config(raft, L::shared(config).servers)?;
        }
        Ok(())
    }

    fn unused_options(config: &L::Config) -> Vec<(&'static str, &'static str)> {
        L::unused_options(config)
    }

    fn not_guaranteed(config: &L::Config) -> Vec<&'static str> {
        let shows_harm = L::bugs(config).iter().any(|planted| L::SHOWN_BY_HARM.contains(&planted.bug.as_str()));
        if shows_harm { checks_of_decisions() } else { Vec::new() }
    }

    /// As many lock servers must keep their disks as are needed to grant a lock. The resource has the only copy of the
    /// counters, and the disk of a client makes the names of its attempts unique.
    fn disk_groups(config: &L::Config, nodes: u32) -> Vec<Need> {
        let roles = L::shared(config);
        vec![
            L::needs(config),
            Need::all("nodes with the guarded resource:", [roles.resource()]),
            Need::all("nodes with clients:", roles.workers(nodes)),
        ]
    }

    /// The lock servers, the resource, and a node with clients.
    fn needs(config: &L::Config, nodes: u32) -> Vec<Need> {
        let roles = L::shared(config);
        vec![
            L::needs(config),
            Need::all("nodes with the guarded resource:", [roles.resource()]),
            Need::of("nodes with clients:", roles.workers(nodes), 1),
        ]
    }

    fn deadlines(config: &L::Config, _: u32) -> Vec<Deadline> {
        let of_raft = L::raft(config).map(hosted::deadlines).unwrap_or_default();
        [of_raft, L::deadlines(config)].concat()
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<L::Config>())
    }

    fn base_timeout(config: &L::Config) -> Nanos {
        L::time_to_live(config)
    }

    /// The time until the next client finishes, because the limit starts again with each one.
    ///
    /// A server takes over and gives each lock its full time again. A late request of a crashed client can take the
    /// lock once more, and so can an attempt that is then abandoned. Meanwhile the client finds a node that works. In a
    /// queue, it waits for the open and the last operation of each other client. Without a queue, it needs luck.
    fn liveness_bound(config: &L::Config, _: u32, delays: &Delays) -> Nanos {
        let recovery = L::takes_over_within(config, delays) + L::time_to_live(config) * 3 + delays.retry_max * 2;
        recovery + round::<L>(config, delays) * if L::IS_FAIR { 2 } else { 4 }
    }

    /// A server takes over, and abandoned locks expire: one from before, and one that a late request has taken.
    fn recovery_bound(config: &L::Config, _: u32, delays: &Delays) -> Nanos {
        L::takes_over_within(config, delays) + L::time_to_live(config) * 2 + delays.retry_max
    }

    /// A client that repeats its request at other nodes has several places in the queue, so a round can take four times
    /// as long. If others can overtake a client, it also needs luck: about one in a thousand waits longer than that.
    fn steady_bound(config: &L::Config, _: u32, delays: &Delays) -> Option<Nanos> {
        // Transfers of the leadership can delay a client again and again.
        if !L::raft(config).is_none_or(raft::Config::keeps_leaders) {
            return None;
        }
        let bad_luck = if L::IS_FAIR { 1 } else { 3 };
        Some(round::<L>(config, delays) * 4 * bad_luck + delays.refusal_max)
    }

    /// Some client finishes in every turn, so on average each waits for one turn of all others, in whatever order
    /// (Little's law).
    fn average_bound(config: &L::Config, _: u32, delays: &Delays) -> Option<Nanos> {
        if !L::raft(config).is_none_or(raft::Config::keeps_leaders) {
            return None;
        }
        Some(round::<L>(config, delays))
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        let own = L::message_kinds();
        if own.is_empty() { own } else { [own, super::resource::message_kinds()].concat() }
    }
}

/// Returns the time in which every client gets one turn at the same lock, with two more turns as a margin.
///
/// In a turn, a client acquires the lock, works, and exchanges five messages: two to read, two to write, and the
/// release. The resource writes twice, and each record can just miss a sync.
fn round<L: Locking>(config: &L::Config, delays: &Delays) -> Nanos {
    let section = L::shared(config).work + delays.message_max * 5 + delays.sync_max * 4;
    let turn = L::acquires_within(config, delays) + section;
    turn * u64::from(delays.clients + 2)
}

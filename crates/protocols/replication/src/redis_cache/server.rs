//! A Redis server: the roles of master and replica, and how they change.

use crate::families::asynchronous_replication::{Epoch, ReplicationFact, ReplicationId};
use crate::redis_cache::cache::Leases;
use crate::redis_cache::handover::Handover;
use crate::redis_cache::history::History;
use crate::redis_cache::node::Cx;
use crate::redis_cache::replication::{Follower, Inbox};
use crate::redis_cache::wait::Waiting;
use crate::redis_cache::{Bug, Change, Configuration, Data, Message, Persistence, Timer};
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_families::store::Key;

/// The role of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Role {
    /// Executes the commands of clients.
    Master,
    /// Copies the data of the master.
    Replica,
    /// Was the master, and may have lost writes in a crash. It waits until the sentinels choose a master.
    Restarted,
}

/// A Redis server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub(super) role: Role,
    pub(super) data: Data,
    pub(super) history: History,
    /// Master: the replicas that receive its writes.
    pub(super) followers: SortedMap<NodeId, Follower>,
    /// Master: the writes whose clients wait for replicas.
    pub(super) waiting: SortedMap<RequestId, Waiting>,
    /// Master: the planned end of its role.
    pub(super) handover: Handover,
    /// Replica: what it has received from the master.
    pub(super) inbox: Inbox,
    /// Master of a cache: the permissions to fill it.
    pub(super) leases: Leases,
    /// When each key was last used, counted in uses, if keys are evicted.
    pub(super) used: SortedMap<Key, u64>,
    /// The number of uses.
    pub(super) uses: u64,
}

impl Server {
    pub(super) fn start(cx: Cx<'_, '_>) -> Self {
        let (position, data) = match cx.stable().saved.clone() {
            Some((position, data)) => (Some(position), data),
            None => (None, Data::default()),
        };
        if let Some(position) = position {
            cx.fact(ReplicationFact::Restored { position, state: data.hash() });
        }
        let mut server = Server {
            role: Role::Replica,
            data,
            history: History::at(position),
            followers: SortedMap::new(),
            waiting: SortedMap::new(),
            handover: Handover::default(),
            inbox: Inbox::default(),
            leases: Leases::default(),
            used: SortedMap::new(),
            uses: 0,
        };
        cx.set_timer(Timer::Tick, cx.config().ping);
        let is_first_start = cx.stable().starts == 1;
        if cx.stable().configuration.master != cx.id() {
            server.ask(cx);
        } else if is_first_start
            || cx.config().persistence == Persistence::Always
            || cx.config().bugs.makes(Bug::EmptyMasterReturns)
        {
            server.begin(cx);
        } else {
            server.role = Role::Restarted;
        }
        server
    }

    /// Writes a change of the data to disk, if the configuration wants that.
    pub(super) fn save(change: Change, cx: Cx<'_, '_>) {
        match cx.config().persistence {
            Persistence::None => {}
            Persistence::Lazy => cx.write_lazy(change),
            Persistence::Always => cx.write(change),
        }
    }

    /// Becomes the master, and begins a new history with the data that it has.
    fn begin(&mut self, cx: Cx<'_, '_>) {
        let (epoch, start) = (cx.stable().configuration.epoch, cx.stable().starts);
        let (position, continues) = self.history.begin(ReplicationId { epoch, start });
        Self::save(Change::Renamed(position), cx);

        // Leases and confirmations belong to the history in which they were given.
        self.role = Role::Master;
        self.leases = Leases::default();
        self.followers.clear();
        cx.fact(ReplicationFact::Began { epoch, position, continues, state: self.data.hash() });
        self.watch_all(cx);

        // The replicas notice the new history, and ask for what they miss.
        let me = cx.id();
        for replica in cx.config().servers().filter(|server| *server != me) {
            cx.send(replica, Message::Stream { after: position, write: None, confirm: false });
        }
    }

    /// Follows the order of a sentinel to become the master.
    fn on_promote(&mut self, epoch: Epoch, cx: Cx<'_, '_>) {
        // A repeated or late order must not begin a second history in an epoch.
        if epoch > cx.stable().configuration.epoch {
            cx.write(Change::Configured(Configuration { epoch, master: cx.id() }));
            self.give_up(cx);
            self.begin(cx);
        }
    }

    /// Follows another master, which was promoted later than the one that it knows.
    pub(super) fn on_known(&mut self, configuration: Configuration, cx: Cx<'_, '_>) {
        let Configuration { epoch, master } = configuration;
        // Only `Promote` makes a server the master, and the news of an earlier failover may arrive late.
        if epoch > cx.stable().configuration.epoch && master != cx.id() {
            cx.write(Change::Configured(configuration));
            self.give_up(cx);
            self.role = Role::Replica;
            cx.fact(ReplicationFact::Demoted { epoch, master });
            self.ask(cx);
        }
    }

    /// Ends the role of master. Clients that wait for replicas do not learn whether their writes remain.
    fn give_up(&mut self, cx: Cx<'_, '_>) {
        for (request, waiting) in std::mem::take(&mut self.waiting).iter() {
            cx.cancel_timer(Timer::Wait(*request));
            waiting.give_up(*request, cx);
        }
        for (key, _) in self.data.expiring() {
            cx.cancel_timer(Timer::Expiry(key));
        }
        if self.handover.successor.take().is_some() {
            cx.cancel_timer(Timer::HandOver);
        }
        self.inbox = Inbox::default();
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: Cx<'_, '_>) {
        match message {
            Message::Psync { epoch, position } => self.on_psync(from, epoch, position, cx),
            Message::Continue { after, id, writes } => self.on_continue(from, (after, id), writes, cx),
            Message::Copy { position, data } => self.on_copy(from, position, data, cx),
            Message::Stream { after, write, confirm } => self.on_stream(from, after, write, confirm, cx),
            Message::Ack(position) => self.on_ack(from, position, cx),
            Message::Ping => self.on_ping(from, cx),
            Message::Promote { epoch } => self.on_promote(epoch, cx),
            Message::HandOver(successor) => self.on_hand_over(successor, cx),
            Message::Known(configuration) => self.on_known(configuration, cx),
            Message::Lookup { request, key } => self.on_lookup(from, request, key, cx),
            Message::Fill { key, value, version, lease } => self.on_fill((key, value, version), lease, cx),
            Message::Invalidate { request, key, version } => self.on_invalidate(from, request, (key, version), cx),
            message => panic!("{message:?} from {from} is not for a server"),
        }
    }

    /// Answers a sentinel.
    fn on_ping(&self, from: NodeId, cx: Cx<'_, '_>) {
        let is_master = self.role == Role::Master;
        let position = self.history.position();
        cx.fact(ReplicationFact::Reported { is_master, position });
        cx.send(from, Message::Pong { configuration: cx.stable().configuration, is_master, position });
    }

    pub(super) fn on_tick(&mut self, cx: Cx<'_, '_>) {
        cx.set_timer(Timer::Tick, cx.config().ping);
        match self.role {
            Role::Master => self.show_life(cx),
            Role::Replica => self.look_for_gaps(cx),
            Role::Restarted => {}
        }
    }
}

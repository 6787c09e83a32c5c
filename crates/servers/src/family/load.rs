//! Draws the operations of each workload.

use super::{ACCOUNTS, Call, Lease, Op, Reply, Servers, Settings, Step};
use crate::config::{Prefix, TestCommand, Workload};
use serde_json::Value;
use splitbrain_core::node::{ClientId, Nanos, SortedMap, SortedSet, Stream};
use splitbrain_core::spec::family::Generator;
use splitbrain_families::store::{self, Key};

/// As in Jepsen, transactions are short, and a new key replaces one with many writes.
const STEPS_MAX: u64 = 4;
const WRITES_PER_KEY: u32 = 32;
/// A holder that draws a release keeps its lock in all but one of this many cases, so that leases get old.
const HOLDING: u64 = 8;

pub struct Load {
    workload: Workload,
    /// The last value, element or holder. Each is used once.
    last_number: u64,
    slots: Vec<Slot>,

    store: store::Load,
    supported: Vec<String>,

    reads_first: bool,
    /// The keys that clients have written, and those of them that nobody has read since the last possible loss.
    written: SortedSet<Key>,
    unread: Option<SortedSet<Key>>,

    ttl: Nanos,
    /// The lock that each client believes it has.
    held: SortedMap<ClientId, Lease>,

    /// The test commands that are left to run, once a node has listed them.
    commands: Option<Vec<TestCommand>>,
    /// The latest command of each client.
    running: SortedMap<ClientId, String>,
}

struct Slot {
    key: Key,
    writes: u32,
}

impl Generator<Servers> for Load {
    fn new(keys: u32) -> Self {
        Load {
            workload: Workload::KeyValue,
            last_number: 0,
            slots: (0..keys).map(|key| Slot { key: Key(key), writes: 0 }).collect(),
            store: store::Load::on(keys),
            supported: Vec::new(),
            reads_first: false,
            written: SortedSet::new(),
            unread: None,
            ttl: Nanos::ZERO,
            held: SortedMap::new(),
            commands: None,
            running: SortedMap::new(),
        }
    }

    fn configured(&mut self, config: &Value) {
        Settings {
            workload: self.workload,
            operations: self.supported,
            ttl: self.ttl,
            reads_first: self.reads_first,
            ..
        } = Settings::read(config);
    }

    fn draw(&mut self, kind: usize, client: ClientId, draws: &mut Stream) -> Op {
        let call = match (self.workload, self.workload.operations().mixed[kind]) {
            (Workload::KeyValue, name) => {
                let is_supported = |name: &&str| self.supported.iter().any(|other| other == name);
                Call::Store(self.store.next([name, "put"].into_iter().find(is_supported).unwrap_or("append"), draws))
            }
            (Workload::ListAppend, name) => self.transaction(name == "read", Step::Append, draws),
            (Workload::RwRegister, name) => self.transaction(name == "read", Step::Write, draws),

            (Workload::Set | Workload::Counter | Workload::EventualCounter, "read") => {
                Call::Read(Some(self.key(draws)))
            }
            (Workload::Set, _) => Call::Add(self.key(draws), self.number()),
            (Workload::Counter | Workload::EventualCounter, _) => Call::Add(self.key(draws), 1 + draws.below(5)),
            (Workload::Queue, "dequeue") => Call::Dequeue(self.key(draws)),
            (Workload::Queue, _) => Call::Enqueue(self.key(draws), self.number()),
            (Workload::Bank, "read") => Call::Read(None),
            (Workload::Bank, _) => self.transfer(draws),

            (Workload::Lock, name) => self.lock(name == "release", client, draws),
            (Workload::Watch, "write") => Call::Write(self.key(draws), self.number()),
            (Workload::Watch, "remove") => Call::Remove(self.key(draws)),
            // Every other client keeps its stream, because some bugs need an old one.
            (Workload::Watch, "resume") if client.index().is_multiple_of(2) => {
                Call::Resume { watcher: client, back: (1 << draws.below(7)) - 1 }
            }
            (Workload::Watch, _) => Call::Watch(client),
            (Workload::Tests, _) => {
                self.command([Prefix::Parallel, Prefix::Serial, Prefix::Anytime][kind], client, draws)
            }
        };
        if self.reads_first && !call.reads_only() {
            self.written.extend(keys_of(&call));
        }
        Op { call, finally_at: None }
    }

    fn draw_fresh(&mut self, kind: usize, client: ClientId, draws: &mut Stream) -> Op {
        match self.workload {
            Workload::Tests => Op { call: Call::Finish, finally_at: None },
            _ if self.reads_first => {
                self.unread.get_or_insert_with(|| self.written.clone());
                let drawn = self.draw(kind, client, draws);
                self.read_before(&drawn.call).map_or(drawn, |call| Op { call, finally_at: None })
            }
            _ => self.draw(kind, client, draws),
        }
    }

    fn on_possible_loss(&mut self) {
        self.unread = Some(self.written.clone());
    }

    fn learn_for(&mut self, client: ClientId, op: &Op, reply: Option<&Reply>) {
        if let Some(unread) = self.unread.as_mut().filter(|_| reply.is_some() && op.call.reads_only()) {
            keys_of(&op.call).iter().for_each(|key| _ = unread.remove(key));
        }

        match (&op.call, reply) {
            (Call::Store(op), Some(Reply::Store(reply))) => self.store.ended(op, Some(reply)),
            (Call::Store(op), None) => self.store.ended(op, None),
            (Call::Acquire(lease), Some(Reply::Value(Value::Number(_)))) => _ = self.held.insert(client, *lease),
            (Call::Renew(_), Some(Reply::Value(Value::Bool(false)))) => _ = self.held.remove(&client),
            (Call::List, Some(Reply::Commands(commands))) => _ = self.commands.get_or_insert_with(|| commands.clone()),
            (Call::Run { name, .. }, Some(_)) => {
                let is_used_up = |command: &TestCommand| command.prefix == Prefix::Singleton && command.name == *name;
                self.commands.iter_mut().for_each(|commands| commands.retain(|command| !is_used_up(command)));
            }
            _ => {}
        }
    }
}

/// Returns the keys of an operation on values that a write replaces.
fn keys_of(call: &Call) -> Vec<Key> {
    match call {
        Call::Store(op) => vec![op.key()],
        Call::Txn(steps) => steps.iter().map(|step| step.key()).collect(),
        _ => Vec::new(),
    }
}

impl Load {
    /// Returns the read that must come before an operation.
    fn read_before(&self, call: &Call) -> Option<Call> {
        let unread = self.unread.as_ref()?;
        let key = keys_of(call).into_iter().find(|key| unread.contains(key))?;
        match self.workload {
            Workload::KeyValue if self.supported.iter().any(|name| name == "get") => {
                Some(Call::Store(store::Op::Get(key)))
            }
            Workload::RwRegister => Some(Call::Txn(vec![Step::Read(key)])),
            _ => None,
        }
    }

    fn number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    fn key(&self, draws: &mut Stream) -> Key {
        self.slots[draws.below(self.slots.len() as u64) as usize].key
    }

    /// Draws a transaction. Only its last step is sure to read, or to write.
    fn transaction(&mut self, ends_with_read: bool, write: fn(Key, u64) -> Step, draws: &mut Stream) -> Call {
        let (last, keys) = (draws.below(STEPS_MAX), self.slots.len() as u32);
        let step = |place| {
            let reads = if place == last { ends_with_read } else { draws.below(2) == 0 };
            let slot = &mut self.slots[draws.below(keys.into()) as usize];
            if reads {
                return Step::Read(slot.key);
            }
            if slot.writes == WRITES_PER_KEY {
                *slot = Slot { key: Key(slot.key.0 + keys), writes: 0 };
            }
            slot.writes += 1;
            write(slot.key, self.number())
        };
        Call::Txn((0..=last).map(step).collect())
    }

    fn transfer(&self, draws: &mut Stream) -> Call {
        let accounts = (self.slots.len() as u64).clamp(2, ACCOUNTS.into());
        let from = draws.below(accounts);
        let to = (from + 1 + draws.below(accounts - 1)) % accounts;
        Call::Transfer { from: from as u32, to: to as u32, amount: 1 + draws.below(50) }
    }

    fn lock(&mut self, may_release: bool, client: ClientId, draws: &mut Stream) -> Call {
        match self.held.get(&client).copied() {
            None => Call::Acquire(Lease { key: self.key(draws), holder: self.number(), ttl: self.ttl }),
            Some(lease) if may_release && draws.below(HOLDING) == 0 => {
                self.held.remove(&client);
                Call::Release(Lease { ttl: Nanos::ZERO, ..lease })
            }
            Some(lease) => Call::Renew(lease),
        }
    }

    /// Draws a command with the wanted prefix, or else any that can be repeated. The first client runs a singleton.
    ///
    /// An `anytime_` command may never end, and must not take all clients. So it has one copy, and a driver comes
    /// first.
    fn command(&mut self, wanted: Prefix, client: ClientId, draws: &mut Stream) -> Call {
        let Some(commands) = &self.commands else { return Call::List };
        let is_first = self.running.remove(&client).is_none();
        let is_free =
            |one: &&TestCommand| one.prefix != Prefix::Anytime || self.running.values().all(|name| *name != one.name);

        let is_due =
            |prefix: Prefix| client.index() == 0 && (prefix == Prefix::Singleton || is_first && prefix.is_driver());
        let preferences: [&dyn Fn(Prefix) -> bool; 3] =
            [&is_due, &|prefix| prefix == wanted, &|prefix| prefix != Prefix::Singleton];
        let fitting =
            preferences.map(|fits| Vec::from_iter(commands.iter().filter(is_free).filter(|one| fits(one.prefix))));
        let Some(fitting) = fitting.iter().find(|commands| !commands.is_empty()) else { return Call::Wait };

        let name = fitting[draws.below(fitting.len() as u64) as usize].name.clone();
        self.running.insert(client, name.clone());
        Call::Run { name, number: draws.below(1_000_000_000) }
    }
}

//! The programs of the clients: random operations, or a lock around a critical section.
//!
//! Every written value is unique, so the lowest bit of a value is the truth value that a lock needs.

use super::SharedObjects;
use super::memory::MACHINE;
use super::settings::{Model, Settings};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use splitbrain_core::node::{ClientId, NodeId, SortedMap, SortedSet, Stream};
use splitbrain_core::spec::family::{Generator, ReadBack};
use splitbrain_families::store::Op::{Get, Put};
use splitbrain_families::store::sessions::{Action, Op, Reply, Token};
use splitbrain_families::store::{Element, Key};

/// The data type of all keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Object {
    /// A single value. The last write wins.
    #[default]
    Register,
    /// A number that grows.
    Counter,
    /// A set. If an element is added and removed concurrently, it stays.
    Set,
}

/// What the clients do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Program {
    /// Random reads and writes, as the workload says.
    #[default]
    Random,
    /// Each pair of clients shares a lock made of three registers (Peterson 1981).
    Peterson,
    /// Each pair of clients shares a spin lock.
    TestAndSet,
}

/// A lock has four keys: two flags, the turn, and the data that it guards.
pub(super) const KEYS_PER_LOCK: u32 = 4;
const TURN: u32 = 2;
pub(super) const GUARDED: u32 = 3;

/// The next instruction of a client.
#[derive(Clone, Copy, Default)]
enum Line {
    #[default]
    Acquire,
    GiveWay,
    ReadFlag,
    ReadTurn,
    ReadData,
    WriteData,
    Release,
}

/// A lock and its two clients.
struct Lock {
    number: u32,
    lines: [Line; 2],
}

/// The state of all clients.
#[derive(Default)]
pub struct Clients {
    keys: u32,
    settings: Settings,
    drawn: u64,
    tokens: SortedMap<ClientId, Token>,
    /// The current lock of each pair.
    locks: SortedMap<usize, Lock>,
    locks_created: u32,
    /// The keys that clients have tried to write.
    written: SortedSet<Key>,
    /// The highest position in a log that any client has seen.
    position: u64,
    /// The number of rounds of the read-back so far.
    rounds: usize,
}

impl Clients {
    fn random(&self, is_read: bool, draws: &mut Stream) -> Action {
        let (key, small) = (Key(draws.below(self.keys.into()) as u32), Element(1 + draws.below(4)));
        match self.settings.object {
            _ if is_read => Action::Store(Get(key)),
            Object::Register => Action::Store(Put(key, Element(self.drawn))),
            Object::Counter => Action::Increment(key, small),
            Object::Set if draws.below(2) == 0 => Action::Add(key, small),
            Object::Set => Action::Remove(key, small),
        }
    }

    fn instruction(&mut self, client: ClientId) -> Action {
        let lock = self.locks.entry(client.index() / 2).or_insert_with(|| {
            self.locks_created += 1;
            Lock { number: self.locks_created - 1, lines: Default::default() }
        });
        let (me, spins) = (client.index() as u32 % 2, self.settings.program == Program::TestAndSet);
        let key = |offset| Key(lock.number * KEYS_PER_LOCK + offset);
        let bit = |bit: u32| Element(self.drawn * 2 + u64::from(bit));
        Action::Store(match lock.lines[me as usize] {
            Line::Acquire if spins => return Action::TestAndSet(key(0), bit(1)),
            Line::Acquire => Put(key(me), bit(1)),
            Line::GiveWay => Put(key(TURN), bit(1 - me)),
            Line::ReadFlag => Get(key(1 - me)),
            Line::ReadTurn => Get(key(TURN)),
            Line::ReadData => Get(key(GUARDED)),
            Line::WriteData => Put(key(GUARDED), bit(0)),
            Line::Release => Put(key(if spins { 0 } else { me }), bit(0)),
        })
    }

    fn advance(&mut self, client: ClientId, action: Action, reply: Option<&Reply>) {
        let (pair, me) = (client.index() / 2, client.index() % 2);
        let number = action.key().map(|key| key.0 / KEYS_PER_LOCK);
        let Some(lock) = self.locks.get_mut(&pair).filter(|lock| Some(lock.number) == number) else { return };
        let Some(reply) = reply else {
            // No lock survives a write that can happen at any later time, so the pair takes a new one.
            self.locks.remove(&pair);
            return;
        };
        let bit = reply.values().first().map_or(0, |value| value.0 % 2) as usize;
        lock.lines[me] = match lock.lines[me] {
            Line::Acquire if self.settings.program == Program::Peterson => Line::GiveWay,
            Line::Acquire | Line::ReadFlag if bit == 0 => Line::ReadData,
            Line::ReadTurn if bit == me => Line::ReadData,
            Line::GiveWay | Line::ReadTurn => Line::ReadFlag,
            Line::ReadFlag => Line::ReadTurn,
            Line::ReadData => Line::WriteData,
            Line::WriteData => Line::Release,
            Line::Acquire | Line::Release => Line::Acquire,
        };
    }

    /// Returns the node for each round of the read-back. `None` is any node.
    fn replicas(&self, survivors: &[bool]) -> Vec<Option<NodeId>> {
        let surviving = NodeId::all(survivors.len() as u32).filter(|node| survivors[node.index()]);
        match self.settings.design.as_ref().map(|design| design.model) {
            Some(Model::Linearizable | Model::LinearizableLog | Model::Sequential | Model::Eventual) => {
                surviving.map(Some).collect()
            }
            Some(Model::SharedMemory | Model::StoreBuffers) => vec![Some(MACHINE)],
            // A `get` would need the token of its client. The final reads have returned all keys of every survivor.
            Some(Model::Causal | Model::Pram | Model::Session | Model::None) => Vec::new(),
            None if self.settings.promises.as_deref() == Some("linearizable") => vec![None],
            // A weaker model may need the token of the client that happens to get the read.
            None => Vec::new(),
        }
    }
}

impl Generator<SharedObjects> for Clients {
    fn new(keys: u32) -> Self {
        Clients { keys, ..Clients::default() }
    }

    fn configured(&mut self, config: &Value) {
        self.settings = Settings::of(Some(config));
    }

    fn draw(&mut self, kind: usize, client: ClientId, draws: &mut Stream) -> Op {
        self.drawn += 1;
        let action = match self.settings.program {
            Program::Random => self.random(kind == 0, draws),
            Program::Peterson | Program::TestAndSet => self.instruction(client),
        };
        if !action.reads_only() {
            self.written.extend(action.key());
        }
        Op { action, token: self.tokens.get(&client).cloned().unwrap_or_default() }
    }

    fn final_read(&mut self, _: NodeId) -> Option<Op> {
        Some(Op { action: Action::FinalRead, token: Token::default() })
    }

    /// Reads every key at one replica in each round. Any client can get any of these reads, so their token covers what
    /// all clients have seen. That is enough within a round too, because one replica never goes back.
    fn read_back(&mut self, survivors: &[bool]) -> Vec<ReadBack<Op>> {
        let Some(node) = self.replicas(survivors).get(self.rounds).copied() else { return Vec::new() };
        self.rounds += 1;

        let token = Token { time: self.position, ..Token::default() };
        let read = |key: &Key| ReadBack { op: Op { action: Action::Store(Get(*key)), token: token.clone() }, node };
        self.written.iter().map(read).collect()
    }

    fn learn_for(&mut self, client: ClientId, op: &Op, reply: Option<&Reply>) {
        self.advance(client, op.action, reply);

        if let Some(Reply::One(_, token)) = reply {
            self.position = self.position.max(token.time);
            self.tokens.insert(client, token.clone());
        } else {
            self.tokens.remove(&client);
        }
    }
}

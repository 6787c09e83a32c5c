//! The programs of the clients: random operations, or a lock around a critical section.
//!
//! Every written value is unique, so the lowest bit of a value is the truth value that a lock needs.

use super::SharedObjects;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use splitbrain_core::node::{ClientId, NodeId, SortedMap, Stream};
use splitbrain_core::spec::family::Generator;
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

/// What the family reads from the configuration of a protocol.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Settings {
    pub object: Object,
    pub program: Program,
    /// The strongest model that the protocol guarantees.
    pub promises: Option<String>,
}

impl Settings {
    pub fn of(config: Option<&Value>) -> Self {
        config.and_then(|config| Self::deserialize(config).ok()).unwrap_or_default()
    }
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
        Op { action, token: self.tokens.get(&client).cloned().unwrap_or_default() }
    }

    fn final_read(&mut self, _: NodeId) -> Option<Op> {
        Some(Op { action: Action::FinalRead, token: Token::default() })
    }

    fn learn_for(&mut self, client: ClientId, op: &Op, reply: Option<&Reply>) {
        self.advance(client, op.action, reply);
        match reply {
            Some(Reply::One(_, token)) => self.tokens.insert(client, token.clone()),
            Some(Reply::All(_)) | None => self.tokens.remove(&client),
        };
    }
}

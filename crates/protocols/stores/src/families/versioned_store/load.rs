//! The clients: each write carries the context that its client last received for the key.

use super::facts::VersionedStore;
use super::rules::Rules;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{ClientId, Stream};
use splitbrain_core::spec::family::{FamilySpec, Generator, ReadBack};
use splitbrain_families::store::sessions::{Action, Op, Reply, Token};
use splitbrain_families::store::{self, Key, Load};

/// The state of all clients.
pub struct Clients {
    load: Load,
    rules: Rules,
    contexts: Lookup<(ClientId, Key), Token>,
}

impl Generator<VersionedStore> for Clients {
    fn new(keys: u32) -> Self {
        Clients { load: Load::on(keys), rules: Rules::default(), contexts: Lookup::new() }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = Rules::of(Some(config));
    }

    /// Without transactions, the `cas` of the demanding workload becomes `put`. A scenario that asks for it is invalid.
    fn draw(&mut self, kind: usize, client: ClientId, draws: &mut Stream) -> Op {
        let name = VersionedStore::OPERATIONS[kind];
        let op = self.load.next(if name == "cas" && !self.rules.has_transactions() { "put" } else { name }, draws);
        let context = self.contexts.get(&(client, op.key())).filter(|_| name != "get");
        Op { action: Action::Store(op), token: context.cloned().unwrap_or_default() }
    }

    /// Reads every written key, unless the failed nodes may leave some key without a quorum.
    fn read_back(&mut self, survivors: &[bool]) -> Vec<ReadBack<Op>> {
        let failed = survivors.iter().filter(|survives| !**survives).count();
        if failed > self.rules.tolerated_by_reads() {
            return Vec::new();
        }

        let get = |key| Op { action: Action::Store(store::Op::Get(key)), token: Token::default() };
        self.load.take_written().into_iter().map(|key| ReadBack::anywhere(get(key))).collect()
    }

    fn learn_for(&mut self, client: ClientId, op: &Op, reply: Option<&Reply>) {
        let Action::Store(op) = op.action else { return };
        if let Some(Reply::One(reply, token)) = reply {
            self.contexts.insert((client, op.key()), token.clone());
            self.load.ended(&op, Some(reply));
        } else {
            self.load.ended(&op, None);
        }
    }
}

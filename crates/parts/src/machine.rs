//! The replicated state machine: a store with many keys and a session table (Schneider 1990; Ongaro's thesis, section
//! 6.3).
//!
//! Replicas report a hash of their state after every entry. It covers values and sessions. Updating it costs only as
//! much as the change itself.

use crate::session::{Sessions, Standing};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Digest, RequestId, SortedMap};
use splitbrain_families::replicated_log::Command;
use splitbrain_families::store::{Element, Key, Op, Reply};

/// A store with sessions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Machine {
    values: SortedMap<Key, Hashed<Vec<Element>>>,
    sessions: Sessions<Hashed<Reply>>,
    /// The sum of the hashes of all values and sessions. The order of the changes therefore does not matter.
    hash: u64,
}

/// A value with its hash, so that replacing the value does not require hashing the old one again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Hashed<T> {
    what: T,
    hash: u64,
}

/// A store as it is encoded.
#[derive(Serialize, Deserialize)]
struct Saved {
    values: Vec<(Key, Vec<Element>)>,
    sessions: Vec<(RequestId, Reply)>,
}

/// The reply to the client after a command was applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// No client is waiting for a reply.
    None,
    /// The reply from the first execution of the request, which may have been earlier.
    Reply(RequestId, Reply),
    /// The client has already moved on to a later request, so this one was not executed.
    Stale(RequestId),
}

impl Machine {
    /// Returns a hash of the whole state.
    pub fn hash(&self) -> u64 {
        self.hash
    }

    /// Returns whether a request has been executed.
    #[inline]
    pub fn standing(&self, request: RequestId) -> Standing<'_, Reply> {
        match self.sessions.standing(request) {
            Standing::Executed(reply) => Standing::Executed(&reply.what),
            Standing::Stale => Standing::Stale,
            Standing::Fresh => Standing::Fresh,
        }
    }

    /// Applies the next committed command.
    pub fn apply(&mut self, command: &Command) -> Answer {
        let (request, op) = match command {
            Command::Noop | Command::Opaque(_) | Command::Configure(_) | Command::Reconfigure(..) => {
                return Answer::None;
            }
            Command::Apply(request, op) => (*request, op),
        };
        match self.standing(request) {
            Standing::Executed(reply) => return Answer::Reply(request, reply.clone()),
            Standing::Stale => return Answer::Stale(request),
            Standing::Fresh => {}
        }
        let reply = self.execute(op);
        self.remember(request, reply.clone());
        Answer::Reply(request, reply)
    }

    /// Returns the value of a key, for a read that bypasses the log.
    pub fn value(&self, key: Key) -> Vec<Element> {
        self.values.get(&key).map(|value| value.what.clone()).unwrap_or_default()
    }

    /// Replaces a value without the request of a client, as when a key expires. An empty value removes the key.
    pub fn replace(&mut self, key: Key, value: Vec<Element>) {
        self.change(key, |old| *old = value);
    }

    /// Returns a copy with an empty session table, as in a snapshot that omits the sessions.
    pub fn without_sessions(&self) -> Machine {
        let hash = self.values.values().fold(0_u64, |sum, value| sum.wrapping_add(value.hash));
        Machine { values: self.values.clone(), sessions: Sessions::default(), hash }
    }

    /// Encodes the whole state, for a library whose snapshots are bytes.
    pub fn to_bytes(&self) -> Vec<u8> {
        let values = self.values.iter().map(|(key, value)| (*key, value.what.clone())).collect();
        let sessions = self.sessions.iter().map(|(request, reply)| (request, reply.what.clone())).collect();
        serde_json::to_vec(&Saved { values, sessions }).expect("a store is plain data")
    }

    /// Decodes a state from [`Machine::to_bytes`].
    ///
    /// # Errors
    /// Returns the reason if the bytes are not such a state.
    pub fn from_bytes(bytes: &[u8]) -> Result<Machine, String> {
        let Saved { values, sessions } = serde_json::from_slice(bytes).map_err(|why| why.to_string())?;
        let mut machine = Machine::default();
        values.into_iter().for_each(|(key, value)| machine.replace(key, value));
        sessions.into_iter().for_each(|(request, reply)| machine.remember(request, reply));
        Ok(machine)
    }

    /// Notes the reply to the latest request of a session.
    #[inline(always)]
    fn remember(&mut self, request: RequestId, reply: Reply) {
        let hash = Digest::fingerprint(&(request.client, request.sequence, &reply));
        let before = self.sessions.executed(request, Hashed { what: reply, hash });
        let before = before.map_or(0, |(_, before)| before.hash);
        self.hash = self.hash.wrapping_sub(before).wrapping_add(hash);
    }

    fn execute(&mut self, op: &Op) -> Reply {
        match *op {
            Op::Get(key) => Reply::Value(self.value(key)),
            Op::Put(key, element) => {
                self.change(key, |value| {
                    value.clear();
                    value.push(element);
                });
                Reply::Written
            }
            Op::Delete(key) => {
                self.change(key, Vec::clear);
                Reply::Written
            }
            Op::Append(key, element) => {
                self.change(key, |value| value.push(element));
                Reply::Written
            }
            Op::Cas(key, expected, new) => {
                let found = self.values.get(&key).is_some_and(|value| value.what == [expected]);
                if found {
                    self.change(key, |value| value[0] = new);
                }
                Reply::Swapped(found)
            }
        }
    }

    fn change(&mut self, key: Key, how: impl FnOnce(&mut Vec<Element>)) {
        let value = self.values.entry_dense(key, key.0 as usize).or_default();
        how(&mut value.what);
        let before = value.hash;
        // A key with an empty value is the same as a missing key.
        value.hash = if value.what.is_empty() { 0 } else { Digest::fingerprint(&(key, &value.what)) };
        self.hash = self.hash.wrapping_sub(before).wrapping_add(value.hash);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::{ClientId, Purpose, Stream};
    use splitbrain_core::spec::family::Generator;
    use splitbrain_families::replicated_log::ReplicatedLog;
    use splitbrain_families::store::{Load, Model, OPERATIONS};

    /// The store and the reference model share no code. They must agree, even for repeated and outdated requests.
    #[test]
    fn the_machine_does_what_the_model_does() {
        let mut draws = Stream::new(3, Purpose::Client, 0);
        let mut load = <Load as Generator<ReplicatedLog>>::new(3);
        let (mut machine, mut model) = (Machine::default(), Model::default());
        for _ in 0..5000 {
            let client = ClientId::new(draws.below(3) as u32);
            let kind = draws.below(OPERATIONS.len() as u64) as usize;
            let op = <Load as Generator<ReplicatedLog>>::draw(&mut load, kind, client, &mut draws);
            let request = RequestId { client, sequence: 1 + draws.below(400) as u32 };
            let expected = model.execute(request, &op);
            let answer = machine.apply(&Command::Apply(request, op));
            assert_eq!(Machine::from_bytes(&machine.to_bytes()).as_ref(), Ok(&machine));
            assert_eq!(answer, expected.clone().map_or(Answer::Stale(request), |r| Answer::Reply(request, r)));
            <Load as Generator<ReplicatedLog>>::learn(&mut load, &op, expected.as_ref());
        }
    }

    #[test]
    fn sessions_are_a_part_of_the_state() {
        let mut machine = Machine::default();
        let (request, element) = (RequestId { client: ClientId::new(0), sequence: 1 }, Element(7));
        machine.apply(&Command::Apply(request, Op::Put(Key(0), element)));
        machine.apply(&Command::Apply(RequestId { sequence: 2, ..request }, Op::Put(Key(1), element)));
        machine.apply(&Command::Apply(RequestId { sequence: 3, ..request }, Op::Delete(Key(1))));
        let bare = machine.without_sessions();
        assert_eq!((bare.value(Key(0)), bare.value(Key(1))), (vec![element], vec![]));
        assert_ne!(bare.hash(), machine.hash());
        // The hash of the copy contains exactly the part of the values.
        let mut other = Machine::default();
        other.change(Key(0), |value| value.push(element));
        assert_eq!(bare.hash(), other.hash());
    }

    #[test]
    fn the_hash_is_a_function_of_the_state_alone() {
        let request = |client, sequence| RequestId { client: ClientId::new(client), sequence };
        let put = |client, sequence, key, element| {
            Command::Apply(request(client, sequence), Op::Put(Key(key), Element(element)))
        };
        let run = |commands: &[Command]| {
            let mut machine = Machine::default();
            commands.iter().for_each(|c| drop(machine.apply(c)));
            machine.hash()
        };
        let (a, b) = (put(0, 1, 0, 7), put(1, 1, 1, 8));
        assert_eq!(run(&[a, b]), run(&[b, a]));
        assert_ne!(run(&[a]), run(&[b]));
        assert_ne!(run(&[put(0, 1, 0, 7), put(0, 2, 0, 9)]), run(&[put(0, 1, 0, 7), put(0, 2, 0, 8)]));
        // The same values, written in another session, must give another hash.
        assert_ne!(run(&[put(0, 1, 0, 7)]), run(&[put(1, 1, 0, 7)]));
    }
}

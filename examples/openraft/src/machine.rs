//! The lists, and their snapshots. A restart loads the last snapshot, and Raft applies the rest again.

use crate::Types;
use crate::log::Stored;
use openraft::storage::RaftStateMachine;
use openraft::{EmptyNode, Entry, EntryPayload, LogId, RaftSnapshotBuilder, Snapshot, SnapshotMeta};
use openraft::{StorageIOError, StoredMembership};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Cursor};
use std::sync::{Arc, Mutex, MutexGuard};

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "lowercase")]
pub enum Operation {
    Get { key: String },
    Put { key: String, value: u64 },
    Delete { key: String },
    Append { key: String, value: u64 },
    Cas { key: String, expected: u64, value: u64 },
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct State {
    applied: Option<LogId<u64>>,
    members: StoredMembership<u64, EmptyNode>,
    lists: BTreeMap<String, Vec<u64>>,
}

impl State {
    fn execute(&mut self, operation: Operation) -> Value {
        match operation {
            Operation::Get { key } => return json!(self.lists.get(&key)),
            Operation::Put { key, value } => _ = self.lists.insert(key, vec![value]),
            Operation::Delete { key } => _ = self.lists.remove(&key),
            Operation::Append { key, value } => self.lists.entry(key).or_default().push(value),
            Operation::Cas { key, expected, value } => {
                let found = self.lists.get_mut(&key).filter(|list| **list == [expected]);
                return json!(found.map(|list| *list = vec![value]).is_some());
            }
        }
        Value::Null
    }

    fn snapshot(&self) -> Snapshot<Types> {
        let (last_log_id, last_membership) = (self.applied, self.members.clone());
        let meta = SnapshotMeta { last_log_id, last_membership, snapshot_id: format!("{last_log_id:?}") };
        Snapshot { meta, snapshot: Box::new(Cursor::new(serde_json::to_vec(self).expect("it is plain data"))) }
    }
}

#[derive(Clone)]
pub struct Machine {
    state: Arc<Mutex<State>>,
    saved: Arc<Mutex<State>>,
}

fn locked(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().expect("no thread panics with the lock")
}

impl Machine {
    pub fn open() -> io::Result<Machine> {
        let state: State = match fs::read("snapshot") {
            Err(error) if error.kind() == io::ErrorKind::NotFound => State::default(),
            bytes => serde_json::from_slice(&bytes?)?,
        };
        Ok(Machine { saved: Arc::new(Mutex::new(state.clone())), state: Arc::new(Mutex::new(state)) })
    }

    pub fn get(&self, key: &str) -> Value {
        json!(locked(&self.state).lists.get(key))
    }

    /// Replaces the snapshot on the disk, unless that is newer.
    fn save(&self, state: &State) -> io::Result<()> {
        let mut saved = locked(&self.saved);
        if state.applied > saved.applied {
            fs::write("snapshot.new", serde_json::to_vec(state)?)?;
            File::open("snapshot.new")?.sync_all()?;
            fs::rename("snapshot.new", "snapshot")?;
            File::open(".")?.sync_all()?;
            *saved = state.clone();
        }
        Ok(())
    }
}

impl RaftSnapshotBuilder<Types> for Machine {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        let state = locked(&self.state).clone();
        self.save(&state).map_err(|error| StorageIOError::write_snapshot(None, &error))?;
        Ok(state.snapshot())
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotBuilder = Machine;

    async fn applied_state(&mut self) -> Stored<(Option<LogId<u64>>, StoredMembership<u64, EmptyNode>)> {
        let state = locked(&self.state);
        Ok((state.applied, state.members.clone()))
    }

    async fn apply<I: IntoIterator<Item = Entry<Types>> + Send>(&mut self, entries: I) -> Stored<Vec<Value>> {
        let (mut state, mut results) = (locked(&self.state), Vec::new());
        for Entry { log_id, payload } in entries {
            println!("applies {log_id}");
            state.applied = Some(log_id);
            results.push(match payload {
                EntryPayload::Normal(operation) => state.execute(operation),
                EntryPayload::Blank => Value::Null,
                EntryPayload::Membership(members) => {
                    state.members = StoredMembership::new(Some(log_id), members);
                    Value::Null
                }
            });
        }
        Ok(results)
    }

    async fn get_snapshot_builder(&mut self) -> Machine {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    async fn install_snapshot(&mut self, _: &SnapshotMeta<u64, EmptyNode>, data: Box<Cursor<Vec<u8>>>) -> Stored<()> {
        let state =
            serde_json::from_slice(data.get_ref()).map_err(|error| StorageIOError::read_snapshot(None, &error))?;
        self.save(&state).map_err(|error| StorageIOError::write_snapshot(None, &error))?;
        *locked(&self.state) = state;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        let saved = locked(&self.saved);
        Ok(saved.applied.map(|_| saved.snapshot()))
    }
}

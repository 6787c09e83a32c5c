//! The log of hiqlite-wal, used as by a single Raft node: each start is a new term, and each write is an entry.

use crate::Result;
use hiqlite_wal::{LogStore, LogSync};
use openraft::storage::{RaftLogStorage, RaftLogStorageExt};
use openraft::{CommittedLeaderId, Entry, EntryPayload, LogId, RaftLogReader, Vote};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::Cursor;
use tokio::runtime::{Builder, Runtime};

openraft::declare_raft_types!(Types: D = (String, String), R = ());

const NODE: u64 = 1;
const SEGMENT_BYTES: u32 = 256 << 10;

pub struct Engine {
    runtime: Runtime,
    log: LogStore<Types>,
    next: LogId<u64>,
    values: BTreeMap<String, String>,
}

impl Engine {
    pub fn open() -> Result<Engine> {
        let runtime = Builder::new_current_thread().build()?;
        let mut log =
            runtime.block_on(LogStore::<Types>::start("log".to_owned(), LogSync::Immediate, SEGMENT_BYTES))?;
        File::open(".")?.sync_all()?;

        let last = runtime.block_on(log.get_log_state())?.last_log_id;
        let term = runtime.block_on(log.read_vote())?.map_or(0, |vote| vote.leader_id.term);
        if last.is_some_and(|last| last.leader_id.term > term) {
            return Err("the vote is older than the log".into());
        }
        runtime.block_on(log.save_vote(&Vote::new_committed(term + 1, NODE)))?;

        let mut values = BTreeMap::new();
        if let Some(last) = last {
            for entry in runtime.block_on(log.try_get_log_entries(1..=last.index))? {
                if let EntryPayload::Normal((key, value)) = entry.payload {
                    values.insert(key, value);
                }
            }
        }

        let next = LogId::new(CommittedLeaderId::new(term + 1, NODE), last.map_or(1, |last| last.index + 1));
        Ok(Engine { runtime, log, next, values })
    }

    pub fn get(&mut self, key: &str) -> Result<Option<String>> {
        Ok(self.values.get(key).cloned())
    }

    pub fn put(&mut self, key: &str, value: &str) -> Result<()> {
        let entry = Entry { log_id: self.next, payload: EntryPayload::Normal((key.to_owned(), value.to_owned())) };
        self.runtime.block_on(self.log.blocking_append([entry]))?;

        self.next.index += 1;
        self.values.insert(key.to_owned(), value.to_owned());
        Ok(())
    }
}

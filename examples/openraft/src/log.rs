//! The vote, the log and its commit index, in one file with a line for each change.

use crate::Types;
use openraft::storage::{LogFlushed, RaftLogStorage};
use openraft::{Entry, LogId, LogState, RaftLogReader, StorageError, StorageIOError, Vote};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Write};
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

pub type Stored<T> = Result<T, StorageError<u64>>;

#[derive(Serialize, Deserialize)]
enum Change {
    Vote(Vote<u64>),
    Append(Entry<Types>),
    Commit(Option<LogId<u64>>),
    Truncate(u64),
    Purge(LogId<u64>),
}

#[derive(Default)]
struct State {
    vote: Option<Vote<u64>>,
    committed: Option<LogId<u64>>,
    purged: Option<LogId<u64>>,
    entries: BTreeMap<u64, Entry<Types>>,
}

impl State {
    fn apply(&mut self, change: Change) {
        match change {
            Change::Vote(vote) => self.vote = Some(vote),
            Change::Append(entry) => _ = self.entries.insert(entry.log_id.index, entry),
            Change::Commit(last) => self.committed = last,
            Change::Truncate(first) => _ = self.entries.split_off(&first),
            Change::Purge(last) => {
                (self.purged, self.entries) = (Some(last), self.entries.split_off(&(last.index + 1)))
            }
        }
    }
}

#[derive(Clone)]
pub struct Log {
    file: Arc<File>,
    state: Arc<Mutex<State>>,
}

impl Log {
    pub fn open() -> io::Result<Log> {
        let mut file = File::options().read(true).append(true).create(true).open("log")?;
        let (mut text, mut state) = (String::new(), State::default());
        file.read_to_string(&mut text)?;

        // A power failure can tear the last write, and leave zeros in it. After a kill, it may not be durable yet.
        text.truncate(text.find('\0').unwrap_or(text.len()));
        text.truncate(text.rfind('\n').map_or(0, |end| end + 1));
        file.set_len(text.len() as u64)?;
        file.sync_all()?;
        File::open(".")?.sync_all()?;

        for line in text.lines() {
            state.apply(serde_json::from_str(line)?);
        }
        Ok(Log { file: Arc::new(file), state: Arc::new(Mutex::new(state)) })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no thread panics with the lock")
    }

    async fn write(&self, changes: Vec<Change>) -> Stored<()> {
        let line = |change| serde_json::to_string(change).expect("a change is plain data") + "\n";
        let (text, file): (String, _) = (changes.iter().map(line).collect(), self.file.clone());

        let write = move || (&*file).write_all(text.as_bytes()).and_then(|()| file.sync_data());
        let written = tokio::task::spawn_blocking(write).await.expect("a write does not panic");
        written.map_err(|error| StorageIOError::write_logs(&error))?;

        changes.into_iter().for_each(|change| self.state().apply(change));
        Ok(())
    }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<R: RangeBounds<u64> + Send>(&mut self, range: R) -> Stored<Vec<Entry<Types>>> {
        Ok(self.state().entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Log;

    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let state = self.state();
        let last_log_id = state.entries.values().next_back().map(|entry| entry.log_id).or(state.purged);
        Ok(LogState { last_purged_log_id: state.purged, last_log_id })
    }

    async fn get_log_reader(&mut self) -> Log {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Stored<()> {
        self.write(vec![Change::Vote(*vote)]).await
    }

    async fn read_vote(&mut self) -> Stored<Option<Vote<u64>>> {
        Ok(self.state().vote)
    }

    /// A leader that restarts leads on in its term. Without this, it would answer reads from its last snapshot.
    async fn save_committed(&mut self, last: Option<LogId<u64>>) -> Stored<()> {
        self.write(vec![Change::Commit(last)]).await
    }

    async fn read_committed(&mut self) -> Stored<Option<LogId<u64>>> {
        Ok(self.state().committed)
    }

    async fn append<I: IntoIterator<Item = Entry<Types>> + Send>(
        &mut self,
        entries: I,
        done: LogFlushed<Types>,
    ) -> Stored<()> {
        // This line comes before the write, or a crash between the two would hide an entry from the check.
        let entries = entries.into_iter().inspect(|entry| println!("stores {}", entry.log_id));
        let changes = entries.map(Change::Append).collect();
        self.write(changes).await?;
        done.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, first: LogId<u64>) -> Stored<()> {
        self.write(vec![Change::Truncate(first.index)]).await
    }

    async fn purge(&mut self, last: LogId<u64>) -> Stored<()> {
        self.write(vec![Change::Purge(last)]).await
    }
}

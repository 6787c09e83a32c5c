//! One keyspace of fjall, with a synced batch for each write.

use crate::Result;
use fjall::{Database, Keyspace, KeyspaceCreateOptions, PersistMode};
use std::fs::{self, File};

const MEMTABLE_BYTES: u64 = 256 << 10;

pub struct Engine {
    database: Database,
    values: Keyspace,
}

impl Engine {
    pub fn open() -> Result<Engine> {
        // fjall promises nothing about a crash during the creation, and does not sync the folder above its own.
        if !fs::exists("created")? {
            if fs::exists("db")? {
                fs::remove_dir_all("db")?;
            }
            Engine::load()?.put("first", "")?;
            File::create("created")?;
        }
        File::open(".")?.sync_all()?;

        Engine::load()
    }

    fn load() -> Result<Engine> {
        // With several workers, one of them spins, and the simulator needs ten CPU seconds to notice that.
        let database = Database::builder("db").worker_threads(1).open()?;
        let options = || KeyspaceCreateOptions::default().max_memtable_size(MEMTABLE_BYTES);
        let values = database.keyspace("values", options)?;
        Ok(Engine { database, values })
    }

    pub fn get(&mut self, key: &str) -> Result<Option<String>> {
        Ok(self.values.get(key)?.map(|value| String::from_utf8(value.to_vec())).transpose()?)
    }

    pub fn put(&mut self, key: &str, value: &str) -> Result<()> {
        let mut batch = self.database.batch().durability(Some(PersistMode::SyncAll));
        batch.insert(&self.values, key, value);
        Ok(batch.commit()?)
    }
}

//! One table of redb, with a transaction for each write.

use crate::Result;
use redb::*;
use std::fs::{self, File};

const TABLE: TableDefinition<&str, &str> = TableDefinition::new("values");

pub struct Engine(Database);

impl Engine {
    pub fn open() -> Result<Engine> {
        // redb promises nothing about a crash during the creation, and does not sync the folder.
        if !fs::exists("db")? {
            File::create("new")?;
            Engine(Database::create("new")?).put("", "")?;
            fs::rename("new", "db")?;
        }
        File::open(".")?.sync_all()?;

        Ok(Engine(Database::open("db")?))
    }

    pub fn get(&mut self, key: &str) -> Result<Option<String>> {
        Ok(self.0.begin_read()?.open_table(TABLE)?.get(key)?.map(|found| found.value().to_owned()))
    }

    pub fn put(&mut self, key: &str, value: &str) -> Result<()> {
        let transaction = self.0.begin_write()?;
        transaction.open_table(TABLE)?.insert(key, value)?;
        Ok(transaction.commit()?)
    }
}

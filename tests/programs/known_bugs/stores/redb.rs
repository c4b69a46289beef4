//! The adapter of redb 2 to 5.
mod seedbed_store;

use redb::*;
use seedbed_store::{Change, Result, Settings, Store};
use std::sync::RwLock;

const TABLE: TableDefinition<&[u8], &[u8]> = TableDefinition::new("values");

type Compacted = std::result::Result<bool, CompactionError>;

/// `Database::compact`, which takes a mode since redb 5.
trait Compact<Arguments> {
    fn apply(self, database: &mut Database) -> Compacted;
}

impl<F: Fn(&mut Database) -> Compacted> Compact<()> for F {
    fn apply(self, database: &mut Database) -> Compacted {
        self(database)
    }
}

impl<Mode: Default, F: Fn(&mut Database, Mode) -> Compacted> Compact<(Mode,)> for F {
    fn apply(self, database: &mut Database) -> Compacted {
        self(database, Mode::default())
    }
}

struct Redb(RwLock<Database>);

impl Store for Redb {
    fn open(settings: &Settings) -> Result<Self> {
        let path = settings.directory.join("db");
        let is_new = !path.exists();
        let database = Builder::new().set_cache_size(settings.buffer_bytes * 4).create(path)?;
        let store = Redb(RwLock::new(database));
        if is_new {
            store.commit(&[])?;
        }
        Ok(store)
    }

    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        let database = self.0.read().unwrap();
        let table = database.begin_read()?.open_table(TABLE)?;
        let value = table.get(key)?.map(|value| value.value().to_vec());
        Ok(value)
    }

    fn commit(&self, changes: &[Change]) -> Result<()> {
        let database = self.0.read().unwrap();
        let transaction = database.begin_write()?;
        let mut table = transaction.open_table(TABLE)?;
        for (key, value) in changes {
            match value {
                Some(value) => table.insert(key, value)?,
                None => table.remove(key)?,
            };
        }
        drop(table);
        Ok(transaction.commit()?)
    }

    fn compact(&self) -> Result<()> {
        Database::compact.apply(&mut self.0.write().unwrap())?;
        Ok(())
    }
}

fn main() {
    seedbed_store::serve::<Redb>();
}

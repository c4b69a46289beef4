//! The adapter of fjall 3.
mod seedbed_store;

use fjall::{Database, Keyspace, KeyspaceCreateOptions, KvSeparationOptions, PersistMode};
use seedbed_store::{Change, Result, Settings, Store};

/// Keys are spread over two keyspaces, which are flushed at different times.
struct Fjall([Keyspace; 2], Database);

impl Fjall {
    fn keyspace(&self, key: &[u8]) -> &Keyspace {
        &self.0[usize::from(key[key.len() - 1] % 2)]
    }
}

impl Store for Fjall {
    fn open(settings: &Settings) -> Result<Self> {
        // With more workers, the first spins while a compaction waits, which is slow to simulate.
        let database = Database::builder(&settings.directory).worker_threads(1).open()?;
        let options = || {
            KeyspaceCreateOptions::default()
                .max_memtable_size(settings.buffer_bytes as u64)
                .with_kv_separation((settings.variant % 2 == 1).then(KvSeparationOptions::default))
        };
        let keyspaces = [database.keyspace("a", options)?, database.keyspace("b", options)?];
        Ok(Fjall(keyspaces, database))
    }

    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.keyspace(key).get(key)?.map(|value| value.to_vec()))
    }

    fn commit(&self, changes: &[Change]) -> Result<()> {
        let mut batch = self.1.batch().durability(Some(PersistMode::SyncAll));
        for &(key, value) in changes {
            match value {
                Some(value) => batch.insert(self.keyspace(key), key, value),
                None => batch.remove(self.keyspace(key), key),
            }
        }
        Ok(batch.commit()?)
    }

    fn compact(&self) -> Result<()> {
        Ok(self.0.iter().try_for_each(Keyspace::major_compact)?)
    }

    fn keys(&self) -> Result<Option<Vec<Vec<u8>>>> {
        let entries = self.0.iter().flat_map(Keyspace::iter);
        entries.map(|entry| Ok(Some(entry.key()?.to_vec()))).collect()
    }
}

fn main() {
    seedbed_store::serve::<Fjall>();
}

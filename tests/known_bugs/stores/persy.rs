//! The adapter of Persy.
mod seedbed_store;

use persy::{ByteVec, Config, Persy, PersyId, ValueMode};
use seedbed_store::{Change, Result, Settings, Store};
use std::sync::Mutex;

/// Values are records, and an index has their ids. The lock keeps transactions from conflicting.
struct Records(Persy, Mutex<()>);

impl Store for Records {
    fn open(settings: &Settings) -> Result<Self> {
        let path = settings.directory.join("db");
        let persy = Persy::open_or_create_with(path, Config::new(), |persy| {
            let mut transaction = persy.begin()?;
            transaction.create_segment("values")?;
            transaction.create_index::<ByteVec, PersyId>("keys", ValueMode::Replace)?;
            Ok(transaction.prepare()?.commit()?)
        })?;
        Ok(Records(persy, Mutex::new(())))
    }

    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.0.one::<ByteVec, PersyId>("keys", &key.to_vec().into())? {
            Some(id) => Ok(Some(self.0.read("values", &id)?.ok_or("no such record")?)),
            None => Ok(None),
        }
    }

    fn commit(&self, changes: &[Change]) -> Result<()> {
        let _only_writer = self.1.lock();
        let mut transaction = self.0.begin()?;
        for &(key, value) in changes {
            let key = ByteVec::from(key.to_vec());
            match (transaction.one::<_, PersyId>("keys", &key)?, value) {
                (Some(id), Some(value)) => transaction.update("values", &id, value)?,
                (Some(id), None) => {
                    transaction.delete("values", &id)?;
                    transaction.remove::<_, PersyId>("keys", key, None)?;
                }
                (None, Some(value)) => {
                    let id = transaction.insert("values", value)?;
                    transaction.put("keys", key, id)?;
                }
                (None, None) => {}
            }
        }
        Ok(transaction.prepare()?.commit()?)
    }
}

fn main() {
    seedbed_store::serve::<Records>();
}

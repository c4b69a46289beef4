//! The adapter of jammdb.
mod seedbed_store;

use seedbed_store::{Change, Result, Settings, Store};

struct Jamm(jammdb::DB);

impl Store for Jamm {
    fn open(settings: &Settings) -> Result<Self> {
        let path = settings.directory.join("db");
        let is_new = !path.exists();
        let store = Jamm(jammdb::DB::open(path)?);
        if is_new {
            store.commit(&[])?;
        }
        Ok(store)
    }

    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        let transaction = self.0.tx(false)?;
        let pair = transaction.get_bucket("values")?.get_kv(key);
        Ok(pair.map(|pair| pair.value().to_vec()))
    }

    fn commit(&self, changes: &[Change]) -> Result<()> {
        let transaction = self.0.tx(true)?;
        let bucket = transaction.get_or_create_bucket("values")?;
        for &(key, value) in changes {
            if let Some(value) = value {
                bucket.put(key, value)?;
            } else if bucket.get_kv(key).is_some() {
                bucket.delete(key)?;
            }
        }
        Ok(transaction.commit()?)
    }
}

fn main() {
    seedbed_store::serve::<Jamm>();
}

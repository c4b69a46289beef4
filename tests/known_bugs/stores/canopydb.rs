//! The adapter of canopydb.
mod seedbed_store;

use canopydb::{Database, DbOptions, EnvOptions};
use seedbed_store::{Change, Result, Settings, Store};

struct Canopy(Database);

impl Store for Canopy {
    fn open(settings: &Settings) -> Result<Self> {
        let mut environment = EnvOptions::new(&settings.directory);
        environment.page_cache_size = 4 << 20;
        environment.wait_bg_threads_on_drop = true;
        let mut options = DbOptions::new();
        options.checkpoint_target_size = settings.buffer_bytes * 4;
        Ok(Canopy(Database::with_options(environment, options)?))
    }

    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        let transaction = self.0.begin_read()?;
        let Some(tree) = transaction.get_tree(b"values")? else {
            return Ok(None);
        };
        Ok(tree.get(key)?.map(|value| value.to_vec()))
    }

    fn commit(&self, changes: &[Change]) -> Result<()> {
        let transaction = self.0.begin_write()?;
        let mut tree = transaction.get_or_create_tree(b"values")?;
        for &(key, value) in changes {
            match value {
                Some(value) => tree.insert(key, value)?,
                None => _ = tree.delete(key)?,
            }
        }
        drop(tree);
        transaction.commit_with(true)?;
        Ok(())
    }

    fn compact(&self) -> Result<()> {
        Ok(self.0.compact()?)
    }
}

fn main() {
    seedbed_store::serve::<Canopy>();
}

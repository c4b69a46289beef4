//! A tiny store with its adapter. Replace the bodies of the methods with calls of your store.

mod seedbed_store;

use seedbed_store::{Change, Result, Settings, Store};
use std::fs::{self, File};
use std::path::PathBuf;

const SYNCS_DIRECTORY: bool = false; // the bug

/// Keeps each value in a file of its own, so its commits are not atomic.
struct Files(PathBuf);

impl Files {
    fn path_of(&self, key: &[u8]) -> PathBuf {
        self.0.join(String::from_utf8_lossy(key).replace('/', "-"))
    }
}

impl Store for Files {
    const ATOMIC: bool = false;

    fn open(settings: &Settings) -> Result<Self> {
        Ok(Files(settings.directory.clone()))
    }

    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        let path = self.path_of(key);
        Ok(path.exists().then(|| fs::read(path)).transpose()?)
    }

    fn commit(&self, changes: &[Change]) -> Result<()> {
        for (key, value) in changes {
            let path = self.path_of(key);
            if let Some(value) = value {
                let new = path.with_extension("new");
                fs::write(&new, value)?;
                File::open(&new)?.sync_all()?;
                fs::rename(new, path)?;
            } else if path.exists() {
                fs::remove_file(path)?;
            }
        }
        if SYNCS_DIRECTORY {
            File::open(&self.0)?.sync_all()?;
        }
        Ok(())
    }
}

fn main() {
    seedbed_store::serve::<Files>();
}

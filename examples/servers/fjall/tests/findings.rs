//! Shows the findings of results/findings/fjall.md without vopr, with fjall's default options. Each test asserts the wrong
//! result, so it fails once its bug is fixed.

use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::Path;

use fjall::{Database, Error, JournalRecoveryError, Keyspace, KeyspaceCreateOptions, PersistMode, Result};
use tempfile::tempdir;

/// Opens the store, does the work, syncs, and closes the store.
fn with_store<T>(folder: &Path, work: impl FnOnce(&Database) -> Result<T>) -> Result<T> {
    let store = Database::builder(folder).open()?;
    let result = work(&store)?;
    store.persist(PersistMode::SyncAll)?;
    Ok(result)
}

fn keyspace(store: &Database, name: &str) -> Result<Keyspace> {
    store.keyspace(name, KeyspaceCreateOptions::default)
}

fn has_key(store: &Database) -> Result<bool> {
    keyspace(store, "data")?.contains_key("key")
}

#[test]
fn an_ingestion_after_a_clear_is_lost() -> Result<()> {
    for clears in [false, true] {
        let folder = tempdir()?;
        assert!(with_store(folder.path(), |store| {
            let data = keyspace(store, "data")?;
            if clears {
                data.clear()?;
            }
            let mut ingestion = data.start_ingestion()?;
            ingestion.write("key", "value")?;
            ingestion.finish()?;
            has_key(store)
        })?);
        assert_eq!(with_store(folder.path(), has_key)?, !clears);
    }
    Ok(())
}

#[test]
fn a_keyspace_with_the_id_of_a_deleted_one_is_lost() -> Result<()> {
    for deletes in [false, true] {
        let folder = tempdir()?;
        let old_path = with_store(folder.path(), |store| {
            keyspace(store, "first")?;
            let old = keyspace(store, "old")?;
            let path = old.path().to_owned();
            if deletes {
                store.delete_keyspace(old)?;
            }
            Ok(path)
        })?;
        assert!(with_store(folder.path(), |store| {
            let data = keyspace(store, "data")?;
            assert_eq!(data.path() == old_path, deletes);
            data.insert("key", "value")?;
            // This leads to a compaction of the tree that has the names.
            keyspace(store, "last")?;
            has_key(store)
        })?);
        assert_eq!(with_store(folder.path(), |store| Ok(store.keyspace_exists("data")))?, !deletes);
        assert_eq!(with_store(folder.path(), has_key)?, !deletes);
    }
    Ok(())
}

#[test]
fn an_error_at_the_start_brings_cleared_data_back() -> Result<()> {
    for fails in [false, true] {
        let folder = tempdir()?;
        let path = with_store(folder.path(), |store| {
            let data = keyspace(store, "data")?;
            data.insert("key", "value")?;
            data.clear()?;
            Ok(data.path().to_owned())
        })?;
        if fails {
            // The next version file cannot be created, as on a full disk.
            fs::create_dir(path.join("v2"))?;
        }
        assert_eq!(with_store(folder.path(), has_key)?, fails);
    }
    Ok(())
}

#[test]
fn a_key_comes_back_after_an_ingestion_has_removed_it() -> Result<()> {
    for compacts in [false, true] {
        let folder = tempdir()?;
        assert!(!with_store(folder.path(), |store| {
            let data = keyspace(store, "data")?;
            data.insert("key", "value")?;
            let mut ingestion = data.start_ingestion()?;
            ingestion.write_tombstone("key")?;
            ingestion.finish()?;
            if compacts {
                // A worker does this by itself once there are enough tables.
                data.major_compact()?;
            }
            has_key(store)
        })?);
        assert_eq!(with_store(folder.path(), has_key)?, compacts);
    }
    Ok(())
}

#[test]
fn a_torn_last_write_keeps_the_store_from_opening() -> Result<()> {
    let folder = tempdir()?;
    with_store(folder.path(), |store| {
        let data = keyspace(store, "data")?;
        data.insert("key", "value")?;
        data.insert("last", [1; 2_000])
    })?;
    // As if one sector of the last value had not reached the disk.
    let journal = File::options().write(true).open(folder.path().join("0.jnl"))?;
    journal.write_all_at(&[0; 512], 512)?;
    let result = with_store(folder.path(), has_key);
    assert!(matches!(result, Err(Error::JournalRecovery(JournalRecoveryError::ChecksumMismatch))));
    journal.set_len(512)?;
    assert!(with_store(folder.path(), has_key)?);
    Ok(())
}

//! The library's files and the application's blocks, in the host's log. A crash loses what was written to a file since its last sync.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use commonware_runtime::{Blob, Error};
use commonware_utils::{StableBuf, StableBufMut};
use serde::{Deserialize, Serialize};
use vopr::async_host::Port;

use crate::message::{Link, Message};

#[derive(Serialize, Deserialize)]
pub enum Record {
    /// The name of a file, and its content unless it is removed.
    File(Vec<u8>, Option<Vec<u8>>),
    Block(Link),
}

/// What is stored.
#[derive(Default)]
pub struct Stored {
    pub files: BTreeMap<Vec<u8>, Vec<u8>>,
    pub blocks: BTreeMap<u64, Link>,
}

impl Stored {
    fn apply(&mut self, record: Record) {
        match record {
            Record::File(name, Some(content)) => drop(self.files.insert(name, content)),
            Record::File(name, None) => drop(self.files.remove(&name)),
            Record::Block(link) => drop(self.blocks.insert(link.id(), link)),
        }
    }
}

#[derive(Clone)]
pub struct Store(Port<Message>, Arc<Mutex<Stored>>);

impl Store {
    pub fn load(port: Port<Message>, records: &[Vec<u8>]) -> Self {
        let mut stored = Stored::default();
        records.iter().for_each(|it| stored.apply(postcard::from_bytes(it).expect("a record of this program")));
        Store(port, Arc::new(Mutex::new(stored)))
    }

    pub fn stored(&self) -> MutexGuard<'_, Stored> {
        self.1.lock().expect("a panic ends the run")
    }

    /// The future ends when the record and all before it are durable.
    pub fn write(&self, record: Record) -> impl Future<Output = ()> + use<> {
        let written = self.0.write(postcard::to_vec(&record).expect("a record has a length"));
        self.stored().apply(record);
        written
    }
}

/// A file, by its name.
#[derive(Clone)]
pub struct File(pub Store, pub Vec<u8>);

impl File {
    pub fn with<T>(&self, work: impl FnOnce(&mut Vec<u8>) -> T) -> T {
        work(self.0.stored().files.entry(self.1.clone()).or_default())
    }
}

impl Blob for File {
    async fn read_at<B: StableBufMut>(&self, mut into: B, offset: u64) -> Result<B, Error> {
        let range = offset as usize..offset as usize + into.len();
        self.with(|content| content.get(range).map(|bytes| into.put_slice(bytes)))
            .ok_or(Error::BlobInsufficientLength)?;
        Ok(into)
    }

    async fn write_at<B: StableBuf>(&self, bytes: B, offset: u64) -> Result<(), Error> {
        let range = offset as usize..offset as usize + bytes.len();
        self.with(|content| {
            content.resize(content.len().max(range.end), 0);
            content[range].copy_from_slice(bytes.as_ref());
        });
        Ok(())
    }

    async fn truncate(&self, length: u64) -> Result<(), Error> {
        self.with(|content| content.resize(length as usize, 0));
        Ok(())
    }

    async fn sync(&self) -> Result<(), Error> {
        self.0.write(Record::File(self.1.clone(), Some(self.with(|content| content.clone())))).await;
        Ok(())
    }

    async fn close(self) -> Result<(), Error> {
        self.sync().await
    }
}

//! A store: named objects that are written whole, in a folder or a bucket. It does not know what they mean.
//!
//! No listing and no object is read beyond a bound.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::SystemTime;

use crate::base::error::Error;
use crate::base::text;

#[cfg(feature = "cloud")]
mod cloud;
mod folder;

/// The schemes of buckets.
const CLOUDS: [&str; 3] = ["s3", "gs", "az"];

/// An object in a listing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Listed {
    /// Its name in the folder that was listed. It is untrusted.
    pub name: String,
    /// Its size in bytes.
    pub size: u64,
    /// When it was written, by the store's clock.
    pub modified: SystemTime,
}

/// The answer to a read.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Got {
    /// The whole object.
    Bytes(Vec<u8>),
    /// There is no such object.
    Gone,
    /// This object cannot be read, for this reason. Others can.
    Unreadable(String),
}

impl Got {
    fn too_large(bytes_max: u64) -> Self {
        Got::Unreadable(format!("larger than {bytes_max} bytes"))
    }
}

/// The operations of a kind of store. A key is a path with `/`, made of names that vopr chose.
trait Backend: Send + Sync {
    /// Makes what has to exist before the first write.
    fn prepare(&self, _folder: &str) -> io::Result<()> {
        Ok(())
    }
    fn list(&self, folder: &str, count_max: usize) -> io::Result<Vec<Listed>>;
    fn get(&self, key: &str, bytes_max: u64) -> io::Result<Got>;
    fn create(&self, key: &str, bytes: &[u8]) -> io::Result<bool>;
    fn put(&self, key: &str, bytes: &[u8]) -> io::Result<()>;
    fn delete(&self, key: &str) -> io::Result<()>;
}

/// A store. An error of its methods means that it is away, or that it refuses.
pub(super) struct Store {
    url: String,
    backend: Box<dyn Backend>,
    requests: AtomicU64,
    sent: AtomicU64,
    received: AtomicU64,
    is_reached: Arc<AtomicBool>,
}

impl Store {
    /// The store at a path or a URL. This makes no request.
    pub(super) fn at(url: &str) -> Result<Store, Error> {
        let wrong = |why: &str| Error::usage(format!("--share: {why}"));
        let backend: Box<dyn Backend> = match url.split_once("://") {
            None if url.is_empty() => return Err(wrong("a folder or a URL is needed")),
            None => Box::new(folder::Folder(PathBuf::from(url))),
            Some(("file", path)) if path.starts_with('/') => Box::new(folder::Folder(PathBuf::from(path))),
            Some(("file", _)) => return Err(wrong("a whole path follows file://, as in file:///mnt/vopr")),
            // The URL is printed, so it must not have secrets.
            Some((scheme, place)) if CLOUDS.contains(&scheme) && place.contains(['@', '?', '#']) => {
                return Err(wrong("the URL has only a bucket and a prefix; keys and options are variables"));
            }
            Some((scheme, place)) if CLOUDS.contains(&scheme) => bucket(scheme, place).map_err(|why| wrong(&why))?,
            Some((scheme, _)) => {
                return Err(wrong(&format!("{scheme}:// is no store; give a folder, file://, s3://, gs:// or az://")));
            }
        };
        let (requests, sent, received, is_reached) = Default::default();
        Ok(Store { url: text::printable(url), backend, requests, sent, received, is_reached })
    }

    /// Its URL, for people.
    pub(super) fn url(&self) -> &str {
        &self.url
    }

    /// The number of requests so far, and the bytes of the objects that were sent and received.
    pub(super) fn traffic(&self) -> [u64; 3] {
        [&self.requests, &self.sent, &self.received].map(|count| count.load(Ordering::Relaxed))
    }

    /// A flag that is set once the store has answered a write. Reads prove less: a wrong place may just look empty.
    pub(super) fn reached(&self) -> Arc<AtomicBool> {
        self.is_reached.clone()
    }

    /// Makes the folder that all keys begin with.
    pub(super) fn prepare(&self, folder: &str) -> io::Result<()> {
        self.backend.prepare(folder)
    }

    /// Up to `count_max` objects of a folder, in any order.
    pub(super) fn list(&self, folder: &str, count_max: usize) -> io::Result<Vec<Listed>> {
        self.request(0).list(folder, count_max)
    }

    /// Reads an object of at most `bytes_max` bytes.
    pub(super) fn get(&self, key: &str, bytes_max: u64) -> io::Result<Got> {
        let got = self.request(0).get(key, bytes_max)?;
        if let Got::Bytes(bytes) = &got {
            self.received.fetch_add(bytes.len() as u64, Ordering::Relaxed);
        }
        Ok(got)
    }

    /// Writes an object unless it exists. Of several writers, exactly one gets true.
    pub(super) fn create(&self, key: &str, bytes: &[u8]) -> io::Result<bool> {
        self.request(bytes.len()).create(key, bytes).inspect(|_| self.is_reached.store(true, Ordering::Relaxed))
    }

    /// Writes or replaces an object.
    pub(super) fn put(&self, key: &str, bytes: &[u8]) -> io::Result<()> {
        self.request(bytes.len()).put(key, bytes).inspect(|()| self.is_reached.store(true, Ordering::Relaxed))
    }

    /// Deletes an object if it exists.
    pub(super) fn delete(&self, key: &str) -> io::Result<()> {
        self.request(0).delete(key)
    }

    /// Counts a request that sends so many bytes.
    fn request(&self, bytes: usize) -> &dyn Backend {
        self.requests.fetch_add(1, Ordering::Relaxed);
        self.sent.fetch_add(bytes as u64, Ordering::Relaxed);
        &*self.backend
    }
}

#[cfg(feature = "cloud")]
fn bucket(scheme: &str, place: &str) -> Result<Box<dyn Backend>, String> {
    Ok(Box::new(cloud::Bucket::at(scheme, place)?))
}

#[cfg(not(feature = "cloud"))]
fn bucket(scheme: &str, _: &str) -> Result<Box<dyn Backend>, String> {
    Err(format!("{scheme}:// needs vopr's feature `cloud`; build with it, or share a folder"))
}

//! A bucket of S3, Google Cloud Storage or Azure as a store. `object_store` reads endpoint and credentials from the
//! provider's usual variables.

use std::io::{self, ErrorKind};
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt};
use object_store::aws::AmazonS3Builder;
use object_store::azure::MicrosoftAzureBuilder;
use object_store::gcp::GoogleCloudStorageBuilder;
use object_store::path::Path;
use object_store::{Error, ObjectStore, ObjectStoreExt, PutMode, RetryConfig};
use tokio::runtime::{Builder, Runtime};

use super::{Backend, Got, Listed};

pub(super) struct Bucket {
    client: Box<dyn ObjectStore>,
    prefix: Path,
    runtime: Runtime,
}

impl Bucket {
    /// The bucket of a URL; `place` is what follows `://`.
    pub(super) fn at(scheme: &str, place: &str) -> Result<Self, String> {
        let (name, prefix) = place.split_once('/').unwrap_or((place, ""));
        if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte)) {
            return Err(format!("the name of a bucket follows {scheme}://, as in {scheme}://my-bucket/vopr"));
        }
        let prefix = Path::parse(prefix).map_err(|error| error.to_string())?;
        // The next round tries again anyway.
        let retry = RetryConfig { max_retries: 2, retry_timeout: Duration::from_secs(10), ..RetryConfig::default() };
        let client = match scheme {
            "s3" => AmazonS3Builder::from_env().with_bucket_name(name).with_retry(retry).build().map(boxed),
            "gs" => GoogleCloudStorageBuilder::from_env().with_bucket_name(name).with_retry(retry).build().map(boxed),
            _ => MicrosoftAzureBuilder::from_env().with_container_name(name).with_retry(retry).build().map(boxed),
        };
        let runtime = Builder::new_current_thread().enable_all().build().map_err(|error| error.to_string())?;
        Ok(Bucket { client: client.map_err(|error| error.to_string())?, prefix, runtime })
    }

    fn path(&self, key: &str) -> Path {
        key.split('/').fold(self.prefix.clone(), Path::join)
    }

    fn wait<T>(&self, request: impl Future<Output = Result<T, Error>>) -> io::Result<T> {
        self.runtime.block_on(request).map_err(|error| {
            let kind = match error {
                Error::PermissionDenied { .. } | Error::Unauthenticated { .. } => ErrorKind::PermissionDenied,
                Error::NotFound { .. } => ErrorKind::NotFound,
                _ => ErrorKind::Other,
            };
            // Only the innermost error says why a connection failed.
            let first: &dyn std::error::Error = &error;
            let causes = std::iter::successors(Some(first), |error| error.source());
            let (words, cause) = (error.to_string(), causes.last().map_or_default(ToString::to_string));
            io::Error::new(kind, if words.contains(&cause) { words } else { format!("{cause}: {words}") })
        })
    }
}

fn boxed(client: impl ObjectStore) -> Box<dyn ObjectStore> {
    Box::new(client)
}

impl Backend for Bucket {
    fn list(&self, folder: &str, count_max: usize) -> io::Result<Vec<Listed>> {
        let folder = self.path(folder);
        let listed = self.client.list(Some(&folder)).take(count_max).map_ok(|object| {
            let key = object.location.as_ref();
            let name = key.strip_prefix(folder.as_ref()).unwrap_or(key).trim_start_matches('/').to_string();
            Listed { name, size: object.size, modified: object.last_modified.into() }
        });
        self.wait(listed.try_collect())
    }

    fn get(&self, key: &str, bytes_max: u64) -> io::Result<Got> {
        self.wait(async {
            let object = match self.client.get(&self.path(key)).await {
                Err(Error::NotFound { .. }) => return Ok(Got::Gone),
                other => other?,
            };
            if object.meta.size > bytes_max {
                return Ok(Got::too_large(bytes_max));
            }
            let (mut bytes, mut parts) = (Vec::new(), object.into_stream());
            while let Some(part) = parts.try_next().await? {
                // The stated size is untrusted, too.
                if (bytes.len() + part.len()) as u64 > bytes_max {
                    return Ok(Got::too_large(bytes_max));
                }
                bytes.extend_from_slice(&part);
            }
            Ok(Got::Bytes(bytes))
        })
    }

    fn create(&self, key: &str, bytes: &[u8]) -> io::Result<bool> {
        self.wait(async {
            match self.client.put_opts(&self.path(key), bytes.to_vec().into(), PutMode::Create.into()).await {
                Err(Error::AlreadyExists { .. } | Error::Precondition { .. }) => Ok(false),
                other => other.map(|_| true),
            }
        })
    }

    fn put(&self, key: &str, bytes: &[u8]) -> io::Result<()> {
        self.wait(self.client.put(&self.path(key), bytes.to_vec().into())).map(drop)
    }

    fn delete(&self, key: &str) -> io::Result<()> {
        self.wait(async {
            match self.client.delete(&self.path(key)).await {
                Err(Error::NotFound { .. }) => Ok(()),
                other => other,
            }
        })
    }
}

//! File storage in a folder or an S3 bucket. Both use the same keys, so one can be copied to the other.

mod bucket;
mod credentials;
mod error;
mod folder;
pub mod key;
mod presign;
mod spool;

use std::{
    io,
    ops::Range,
    path::{Path, PathBuf},
    sync::Arc,
};

use bytes::Bytes;
use futures_util::{
    StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use object_store::{
    GetOptions, GetResultPayload, ObjectStore, ObjectStoreExt, local::LocalFileSystem, path::Path as ObjectPath,
    prefix::PrefixStore,
};
use tempfile::TempPath;
use tokio::task::spawn_blocking;

pub use self::{
    bucket::{Bucket, BucketSettings},
    credentials::Credentials,
    error::StorageError,
    presign::escaped,
    spool::{Hasher, sha256_of},
};

/// The bytes of an object, in chunks of bounded size.
pub type ByteStream = BoxStream<'static, io::Result<Bytes>>;

/// An object in a listing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listed {
    pub key: String,
    /// Its size in bytes.
    pub size: u64,
    /// When it was written, in Unix milliseconds.
    pub written_ms: i64,
}

#[derive(Debug)]
enum Backend {
    Folder(PathBuf),
    Bucket(Bucket),
}

/// The file storage of an installation.
#[derive(Debug)]
pub struct Storage {
    objects: Arc<dyn ObjectStore>,
    backend: Backend,
    temp_folder: PathBuf,
}

impl Storage {
    /// Storage in `folder`, which is created when it is first written to.
    ///
    /// # Errors
    /// The path cannot be used.
    pub fn in_folder(folder: &Path) -> Result<Self, StorageError> {
        let folder = folder::resolved(folder)?;
        let prefix = ObjectPath::from_absolute_path(&folder).map_err(object_store::Error::from)?;
        let objects = Arc::new(PrefixStore::new(LocalFileSystem::new(), prefix));
        // On the same disk, so that storing a file is a link and not a copy.
        Ok(Self { objects, temp_folder: folder.join("tmp"), backend: Backend::Folder(folder) })
    }

    /// Storage in a bucket. Files are copied to `temp_folder` while they are checked.
    ///
    /// # Errors
    /// The settings cannot be used.
    pub fn in_bucket(settings: &BucketSettings, temp_folder: PathBuf) -> Result<Self, StorageError> {
        let bucket = Bucket::new(settings)?;
        Ok(Self { objects: bucket.objects(), backend: Backend::Bucket(bucket), temp_folder })
    }

    /// The bucket, if it is one.
    #[must_use]
    pub const fn bucket(&self) -> Option<&Bucket> {
        match &self.backend {
            Backend::Bucket(bucket) => Some(bucket),
            Backend::Folder(_) => None,
        }
    }

    /// The local folder for files that are being worked on.
    #[must_use]
    pub fn temp_folder(&self) -> &Path {
        &self.temp_folder
    }

    /// A new, empty local file, which is deleted when the path is dropped.
    ///
    /// # Errors
    /// [`StorageError`], like all of the following.
    pub fn temp_file(&self) -> Result<TempPath, StorageError> {
        Ok(folder::temp_file(&self.temp_folder)?.into_temp_path())
    }

    /// Writes a stream to a new local file.
    pub async fn spool(&self, bytes: ByteStream) -> Result<TempPath, StorageError> {
        Ok(spool::write(folder::temp_file(&self.temp_folder)?, bytes).await?)
    }

    /// Stores a local file from [`Storage::temp_folder`] durably, to be served as `media_type`.
    pub async fn put(&self, key: &str, file: &Path, media_type: &str) -> Result<(), StorageError> {
        match &self.backend {
            Backend::Bucket(bucket) => bucket.put(key, file, media_type).await,
            Backend::Folder(folder) => {
                let (from, to, temp_folder) = (file.to_owned(), folder.join(key), self.temp_folder.clone());
                Ok(spawn_blocking(move || folder::put(&from, &to, &temp_folder))
                    .await
                    .map_err(io::Error::from)??)
            }
        }
    }

    /// Concatenates the objects into a local file, which later writes to those keys do not affect.
    pub async fn fetch(self: &Arc<Self>, keys: Vec<String>) -> Result<TempPath, StorageError> {
        if let (Backend::Folder(folder), [key]) = (&self.backend, &keys[..]) {
            let (from, temp_folder) = (folder.join(key), self.temp_folder.clone());
            return Ok(spawn_blocking(move || folder::link(&from, &temp_folder))
                .await
                .map_err(io::Error::from)??);
        }
        let this = self.clone();
        let open = move |key: String| {
            let this = this.clone();
            async move { this.read(&key, None).await.map(|(_, bytes)| bytes).map_err(io::Error::other) }
        };
        self.spool(stream::iter(keys).then(open).try_flatten().boxed()).await
    }

    /// The size of an object, and its bytes or a range of them.
    pub async fn read(&self, key: &str, range: Option<Range<u64>>) -> Result<(u64, ByteStream), StorageError> {
        let found =
            match (self.objects.get_opts(&key.into(), GetOptions::new().with_range(range.clone())).await, range) {
                // rclone answers a range with the status 200, which the library refuses and has no error type for.
                (Err(error), Some(range)) if error.to_string().contains("non-partial response") => {
                    let whole = self.objects.get(&key.into()).await?;
                    return Ok((
                        whole.meta.size,
                        within(range, whole.into_stream().map_err(io::Error::other).boxed()),
                    ));
                }
                (found, _) => found?,
            };
        let bytes = match found.payload {
            // The library reads 8 KiB at a time, which is several times slower.
            GetResultPayload::File(file, _) => folder::read(file, found.range),
            GetResultPayload::Stream(bytes) => bytes.map_err(io::Error::other).boxed(),
        };
        Ok((found.meta.size, bytes))
    }

    /// An object, if it is there.
    pub async fn find(&self, key: &str) -> Result<Option<Listed>, StorageError> {
        match self.objects.head(&key.into()).await {
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            found => Ok(Some(listed(&found?))),
        }
    }

    /// The objects below `prefix`, in any order.
    #[must_use]
    pub fn list(&self, prefix: &str) -> BoxStream<'static, Result<Listed, StorageError>> {
        self.objects.list(Some(&prefix.into())).map(|found| Ok(listed(&found?))).boxed()
    }

    /// Deletes an object, if it is there.
    pub async fn delete(&self, key: &str) -> Result<(), StorageError> {
        match self.objects.delete(&key.into()).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }

    /// Deletes the objects below `prefix`, a folder that nothing is written to any more.
    pub async fn delete_all(&self, prefix: &str) -> Result<(), StorageError> {
        self.list(prefix).try_for_each(async |found| self.delete(&found.key).await).await?;
        if let Backend::Folder(folder) = &self.backend {
            // An empty folder that stays does no harm.
            let _ = tokio::fs::remove_dir(folder.join(prefix)).await;
        }
        Ok(())
    }

    /// Stores a short text.
    pub async fn put_text(&self, key: &str, text: String) -> Result<(), StorageError> {
        let file = self.spool(stream::iter([Ok(Bytes::from(text))]).boxed()).await?;
        self.put(key, &file, crate::media_type::TEXT).await
    }

    /// Writes and deletes a small object, to find out why nothing can be stored.
    pub async fn probe(&self, name: u64) -> Result<(), StorageError> {
        let key = key::probe(name);
        self.put_text(&key, "\n".to_owned()).await?;
        self.delete(&key).await
    }
}

/// A range of `bytes`, which are read no further than its end.
fn within(range: Range<u64>, bytes: ByteStream) -> ByteStream {
    let Range { start, end } = range;
    let next = move |(mut bytes, offset): (ByteStream, u64)| async move {
        let chunk = if offset < end { bytes.try_next().await? } else { None };
        Ok(chunk.map(|chunk| {
            let length = chunk.len() as u64;
            let index = |at: u64| usize::try_from(at.saturating_sub(offset).min(length)).unwrap_or_default();
            (chunk.slice(index(start)..index(end)), (bytes, offset + length))
        }))
    };
    stream::try_unfold((bytes, 0), next).boxed()
}

fn listed(found: &object_store::ObjectMeta) -> Listed {
    Listed { key: found.location.to_string(), size: found.size, written_ms: found.last_modified.timestamp_millis() }
}

//! Gives a command a link to its node, and starts the node's parts in this process if it is stopped.

use std::{path::Path, time::Duration};

use hubbub::node::Node;
use hubbub_base::{
    config::{NodeConfig, urls::EMBEDDED},
    datadir::{DataDir, admin_socket},
    failure::Failure,
    logs::Levels,
    output,
    store::{location, schemas::Schemas},
};
use hubbub_operations::{membership::Membership, startup::Startup, store_upgrade::upgraded_copy};
use tempfile::TempDir;

use crate::admin_link::AdminLink;

/// A link to a node's operator interface, and the node itself when this process runs it for one command.
#[derive(Debug)]
pub struct NodeLink {
    pub link: AdminLink,
    pub(super) local_node: Option<Node>,
    /// The upgraded copy that the local node runs on, and the lock on its directory.
    pub(super) _copy: Option<(TempDir, DataDir)>,
    /// Temporary data directory of a node whose store is elsewhere.
    pub(super) _folder: Option<TempDir>,
}

/// What a command does with the store of a stopped node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// It only reads, so a copy will do where the store has an older format.
    Read,
    /// It modifies existing data.
    Change,
    /// It may be the first to write, in which case it creates the data directory.
    Create,
}

impl NodeLink {
    /// A link to a remote node.
    #[must_use]
    pub const fn remote(link: AdminLink) -> Self {
        Self { link, local_node: None, _copy: None, _folder: None }
    }

    /// Connects to the node running on `data_dir`; if there is none, starts its parts in this process.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn open(data_dir: &Path, config: &NodeConfig, access: Access) -> Result<Self, Failure> {
        if let Some(link) = AdminLink::to_running(&admin_socket(data_dir)).await? {
            return Ok(Self::remote(link));
        }
        let folder = if access == Access::Create { None } else { temporary_folder(data_dir, config)? };
        let data = DataDir::lock(folder.as_ref().map_or(data_dir, TempDir::path))?;
        if Membership::load(&data)?.is_some() {
            let message = "this node is a member of a cluster and is not running: start it, or use another member";
            return Err(Failure::NotRunning(message.to_owned()));
        }
        location::check(data.path(), &config.store).await?;
        let (node, copy) = if access == Access::Read && Schemas::of(data.path(), &config.store).await?.is_older() {
            output::to_stderr(
                "(the store has the format of an earlier version: reading a temporary, upgraded copy)",
            );
            let copy = Box::pin(upgraded_copy::make(&data, config)).await?;
            let mut config = config.clone();
            EMBEDDED.clone_into(&mut config.store.url);
            config.redis.url.clear();
            (start_local(DataDir::lock(copy.path())?, &config).await?, Some((copy, data)))
        } else {
            (start_local(data, config).await?, None)
        };
        let link = AdminLink::Local(Box::new(hubbub_api::over_socket(&node.app)));
        Ok(Self { link, local_node: Some(node), _copy: copy, _folder: folder })
    }

    /// Stops the local node if there is one, and returns `done`.
    ///
    /// # Errors
    /// The error in `done`.
    pub async fn close<T>(self, done: Result<T, Failure>) -> Result<T, Failure> {
        if let Some(node) = self.local_node {
            node.close(Duration::ZERO, async {}).await;
        }
        done
    }
}

async fn start_local(data: DataDir, config: &NodeConfig) -> Result<Node, Failure> {
    Node::start(&Startup::of(data.path(), config), data, Levels::none()).await
}

/// A temporary data directory for a command that creates nothing, if no node has run here yet. All data is then in
/// a database, and the node only needs a place for its lock.
///
/// # Errors
/// [`Failure::NotFound`] when there is no database either.
fn temporary_folder(data_dir: &Path, config: &NodeConfig) -> Result<Option<TempDir>, Failure> {
    // The store file may have been copied here on its own.
    let has_store = || config.store.url == EMBEDDED && data_dir.join("hubbub.sqlite").exists();
    if DataDir::has_data(data_dir) || has_store() {
        return Ok(None);
    }
    if config.store.url == EMBEDDED {
        return Err(Failure::NotFound(format!(
            "there is no data in {}: specify the node's directory with --data-dir",
            data_dir.display()
        )));
    }
    let unmade = |error| Failure::Failed(format!("cannot create a temporary directory: {error}"));
    tempfile::tempdir_in(hubbub_base::scratch::folder(&[])).map(Some).map_err(unmade)
}

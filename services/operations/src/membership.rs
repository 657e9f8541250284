//! A node's membership of a cluster: written once when it founds or joins one, read by every `serve`.
//!
//! Everything is stored in `cluster/` in the data directory: `node.json` (the node's identity), `key.pem`,
//! `certificate.pem`, `roots.pem`, `sealing.key` (only on a node that may vote), `founding.json` (only on a founder
//! that has not served yet), `place` (distinguishes a copy from the original), `removed` (once the cluster has
//! removed the node) and `raft/`. Without `node.json` the node is not a member.
//!
//! # Invariants
//!
//! * Files with secrets have mode 0600. Every file is replaced atomically: written to a temporary file, synced,
//!   renamed.
//! * `node.json` is written last, so a directory holds either a complete membership or none.
//! * A copy of a member's directory refuses to start: two processes with one number would each act as half a node.
//!
//! Every failure is a [`Failure`]: one sentence with its remedy.

pub mod address;
pub mod appearance;
pub mod creating;
mod directory_id;
mod files;
mod founding;
mod layout;
mod removed;
mod renewed;

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

pub use directory_id::DirectoryId;
pub use founding::{FirstToken, FoundingFile};
use hubbub_base::{
    config::{ClusterSettings, StoreConfig, keys::variable, peer_address, urls::EMBEDDED},
    datadir::DataDir,
    failure::Failure,
    store::location,
};
use hubbub_cluster::{
    control::{NewMember, Role},
    identity::{ClusterId, Credentials, NodeKey, Trust},
    join::{SealingKey, cluster_id},
};
use hubbub_protocol::ids::NodeId;
use rustls::pki_types::CertificateDer;

pub use self::layout::{FORMATS, directory};
use self::{
    layout::{CERTIFICATE, FORM, KEY, NODE, NodeFile, PEM_CERTIFICATE, PEM_KEY, RAFT, ROOTS, SEALING},
    removed::{NOTE, over},
};

/// A node's membership, as stored in its data directory.
#[derive(Debug)]
pub struct Membership {
    /// The node's number.
    pub node: NodeId,
    /// The cluster's number.
    pub cluster: u128,
    /// The cluster's number as it appears in certificates.
    pub cluster_id: ClusterId,
    /// See [`Member::election_slot`](hubbub_cluster::control::Member::election_slot).
    pub election_slot: u8,
    /// See [`Member::id_slot`](hubbub_cluster::control::Member::id_slot).
    pub id_slot: u16,
    /// The role it may take.
    pub role: Role,
    /// Its name among the members.
    pub name: String,
    /// Its failure zone; empty when there is only one.
    pub zone: String,
    /// Its region; empty when there is only one.
    pub region: String,
    /// Its share of the work.
    pub capacity: u32,
    /// Where other nodes reach it, as advertised when it joined.
    pub addresses: Vec<String>,
    /// The cluster's shard count, in bits.
    pub shard_bits: u8,
    /// The number in its data directory.
    pub data_dir: u128,
    /// The root certificates it trusts.
    pub roots: Vec<CertificateDer<'static>>,
    pub certificate: CertificateDer<'static>,
    /// The key that unseals the authority's key, on a node that may vote.
    pub sealing: Option<SealingKey>,
    /// The members to contact first.
    pub seeds: Vec<(NodeId, Vec<String>)>,
    /// The data from which a founder founds the cluster on its first start.
    pub founding: Option<FoundingFile>,
    key: NodeKey,
    directory: PathBuf,
}

impl Membership {
    /// Reads the membership from `data`; `None` when the directory is not a member's.
    ///
    /// # Errors
    /// [`Failure::Damaged`] for missing or unreadable files, [`Failure::Conflict`] for a copy, [`Failure::Refused`]
    /// for a node that knows it was removed from its cluster.
    pub fn load(data: &DataDir) -> Result<Option<Self>, Failure> {
        let directory = directory(data.path());
        let Some(text) = files::read_text(&directory.join(NODE))? else { return Ok(None) };
        let damaged = || files::damaged(&directory.join(NODE));
        let file: NodeFile = serde_json::from_str(&text).map_err(|_| damaged())?;
        if file.form > FORM {
            return Err(Failure::Damaged(format!(
                "{} was written by a newer version of Hubbub: start that version",
                directory.join(NODE).display()
            )));
        }
        removed::check(&directory, file.node)?;
        files::keep_private(&directory, &[KEY, SEALING]);
        let number = |text: &str| u128::from_str_radix(text, 16).map_err(|_| damaged());
        let (cluster, data_dir) = (number(&file.cluster)?, number(&file.data_dir)?);
        DirectoryId { data_dir, inode: file.inode }.check(data.path())?;
        let key = files::read_pem(&directory.join(KEY), PEM_KEY)?;
        let key = key.first().and_then(|key| NodeKey::from_pkcs8(key).ok());
        let certificate = files::read_pem(&directory.join(CERTIFICATE), PEM_CERTIFICATE)?.into_iter().next();
        let roots = files::read_pem(&directory.join(ROOTS), PEM_CERTIFICATE)?;
        Ok(Some(Self {
            node: file.node,
            cluster,
            cluster_id: cluster_id(cluster),
            election_slot: file.election_slot,
            id_slot: file.id_slot,
            role: file.role,
            name: file.name,
            zone: file.zone,
            region: file.region,
            capacity: file.capacity,
            addresses: file.addresses,
            shard_bits: file.shard_bits,
            data_dir,
            roots: roots.into_iter().map(CertificateDer::from).collect(),
            certificate: certificate.ok_or_else(|| files::damaged(&directory.join(CERTIFICATE)))?.into(),
            sealing: sealing(&directory)?,
            seeds: file.seeds,
            founding: FoundingFile::read(&directory)?,
            key: key.ok_or_else(|| files::damaged(&directory.join(KEY)))?,
            directory,
        }))
    }

    /// The directory of this node's Raft log, created if missing.
    ///
    /// # Errors
    /// It cannot be created.
    pub fn raft_dir(&self) -> Result<PathBuf, Failure> {
        let raft = self.directory.join(RAFT);
        files::make_directory(&raft)?;
        Ok(raft)
    }

    /// The credentials that the node presents to other nodes.
    #[must_use]
    pub fn credentials(&self) -> Credentials {
        Credentials { certificate: self.certificate.clone(), key: self.key.for_tls() }
    }

    /// The node's key.
    ///
    /// # Errors
    /// Never for a key that was loaded successfully, but the library's API is fallible.
    pub fn key(&self) -> Result<NodeKey, Failure> {
        NodeKey::from_pkcs8(&self.key.to_pkcs8()).map_err(|error| Failure::Failed(error.to_string()))
    }

    /// The roots against which other nodes are verified.
    ///
    /// # Errors
    /// [`Failure::Damaged`]: the roots cannot be read.
    pub fn trust(&self) -> Result<Arc<Trust>, Failure> {
        Trust::new(self.cluster_id.clone(), &self.roots).map_err(|_| files::damaged(&self.directory.join(ROOTS)))
    }

    /// Where other nodes reach it: the configured addresses if any, otherwise those advertised when it joined.
    #[must_use]
    pub fn advertised(&self, config: &ClusterSettings) -> Vec<String> {
        peer_address::host_port(&config.advertise).map_or_else(|_| self.addresses.clone(), |set| vec![set])
    }

    /// The founder's description of itself.
    #[must_use]
    pub fn about(&self) -> NewMember {
        NewMember {
            name: self.name.clone(),
            addresses: self.addresses.clone(),
            zone: self.zone.clone(),
            region: self.region.clone(),
            capacity: self.capacity,
            role: self.role,
            versions: FORMATS,
            key_sha256: self.key.sha256(),
            data_dir: self.data_dir,
        }
    }

    /// A function that stores a renewed certificate.
    pub fn certificate_writer(
        &self,
    ) -> impl Fn(&CertificateDer<'static>) -> std::io::Result<()> + Send + Sync + use<> {
        let path = self.directory.join(CERTIFICATE);
        move |certificate| files::write_private(&path, files::to_pem(PEM_CERTIFICATE, &[certificate]).as_bytes())
    }
}

fn sealing(directory: &Path) -> Result<Option<SealingKey>, Failure> {
    let path = directory.join(SEALING);
    let Some(text) = files::read_text(&path)? else { return Ok(None) };
    files::from_hex(text.trim()).map(SealingKey::from_bytes).map(Some).ok_or_else(|| files::damaged(&path))
}

/// The certificate and roots currently stored in `data`, as far as they are readable. A renewal replaces the
/// certificate while the node runs.
#[must_use]
pub fn certificates(data: &Path) -> (Option<CertificateDer<'static>>, Vec<CertificateDer<'static>>) {
    let directory = directory(data);
    let read = |name: &str| files::read_pem(&directory.join(name), PEM_CERTIFICATE).unwrap_or_default();
    let roots = read(ROOTS).into_iter().map(CertificateDer::from).collect();
    (read(CERTIFICATE).into_iter().next().map(CertificateDer::from), roots)
}

/// Refuses to do `what` with the embedded store: a member's rooms move to other nodes, and its store cannot.
///
/// # Errors
/// [`Failure::Refused`], naming the database setting and, if there is data, the command that moves it.
pub fn needs_database(data: &Path, config: &StoreConfig, what: &str) -> Result<(), Failure> {
    if config.url != EMBEDDED {
        return Ok(());
    }
    let moved_to = location::database(data);
    let url = moved_to.as_deref().unwrap_or("postgres://USER:PASSWORD@HOST:PORT/DATABASE");
    let is_member = directory(data).join(NODE).exists();
    let remedy = if !is_member && moved_to.is_none() && data.join("hubbub.sqlite").exists() {
        let migrate = format!("hubbub --data-dir {} store migrate --from sqlite --to {url}", data.display());
        format!("move the data with `{migrate}`, then set `store.url` to that")
    } else {
        let theirs = if is_member { " to that of the other members" } else { "" };
        format!("set `store.url`{theirs}, or type `export {}={url}` before the command", variable("store.url"))
    };
    let way_back = if is_member && data.join("hubbub.sqlite").exists() {
        "; to leave the cluster and go back to the embedded store, run `hubbub store reuse`"
    } else {
        ""
    };
    Err(Failure::Refused(format!(
        "a node with the embedded store cannot {what}, since nodes share one PostgreSQL database: {remedy}{way_back}"
    )))
}

/// Checks that `data` does not belong to a member.
///
/// # Errors
/// [`Failure::Conflict`] when it does.
pub fn ensure_not_member(data: &DataDir) -> Result<(), Failure> {
    let Some(text) = files::read_text(&directory(data.path()).join(NODE))? else { return Ok(()) };
    let file: Option<NodeFile> = serde_json::from_str(&text).ok();
    let who = file.map_or_else(String::new, |file| format!(" (node {} `{}`)", file.node, file.name));
    Err(Failure::Conflict(format!(
        "the data directory {} is that of a member{who} already: `hubbub serve` runs it; choose an empty \
         --data-dir for another node",
        data.path().display()
    )))
}

/// The key and directory number of a node that is about to join. They are created once and reused on a retry.
///
/// # Errors
/// [`Failure::Conflict`] when the directory already belongs to a member.
pub fn begin(data: &DataDir) -> Result<(NodeKey, DirectoryId), Failure> {
    ensure_not_member(data)?;
    rejoin(data)
}

/// The key and directory number of a node that rejoins.
///
/// # Errors
/// A file cannot be read or written.
pub fn rejoin(data: &DataDir) -> Result<(NodeKey, DirectoryId), Failure> {
    let directory = directory(data.path());
    files::make_directory(&directory)?;
    let place = DirectoryId::make(data.path())?;
    let path = directory.join(KEY);
    let failed = |error: &dyn std::fmt::Display| Failure::Failed(error.to_string());
    if path.exists() {
        let kept = files::read_pem(&path, PEM_KEY)?;
        let key = kept.first().and_then(|key| NodeKey::from_pkcs8(key).ok());
        return Ok((key.ok_or_else(|| files::damaged(&path))?, place));
    }
    let key = NodeKey::new().map_err(|error| failed(&error))?;
    files::write_private(&path, files::to_pem(PEM_KEY, &[key.to_pkcs8()]).as_bytes())
        .map_err(|error| files::write_failure(&path, &error))?;
    Ok((key, place))
}

/// Deletes the membership in `data`, so that the node can join anew.
///
/// # Errors
/// A file cannot be removed.
pub fn forget(data: &DataDir) -> Result<(), Failure> {
    let directory = directory(data.path());
    // `node.json` first, so that no partial membership is left.
    for removed in [hubbub_disk::remove(&directory.join(NODE)), std::fs::remove_dir_all(&directory)] {
        if let Some(error) = removed.err().filter(|error| error.kind() != std::io::ErrorKind::NotFound) {
            return Err(files::write_failure(&directory, &error));
        }
    }
    Ok(())
}

/// Where the membership of a node is kept while it is back on its embedded store.
const SET_ASIDE: &str = "cluster-left";

/// Makes the node of `data` a standalone one, and keeps its membership. Returns whether it had one.
///
/// # Errors
/// The folder cannot be moved.
pub fn set_aside(data: &DataDir) -> Result<bool, Failure> {
    move_membership(&directory(data.path()), &data.path().join(SET_ASIDE))
}

/// Undoes [`set_aside`], unless the node has become a member since.
///
/// # Errors
/// The folder cannot be moved.
pub fn take_back(data: &DataDir) -> Result<(), Failure> {
    let directory = directory(data.path());
    if !directory.join(NODE).exists() {
        move_membership(&data.path().join(SET_ASIDE), &directory)?;
    }
    Ok(())
}

fn move_membership(from: &Path, to: &Path) -> Result<bool, Failure> {
    if !from.join(NODE).exists() {
        return Ok(false);
    }
    let cleared = if to.exists() { std::fs::remove_dir_all(to) } else { Ok(()) };
    cleared.and_then(|()| hubbub_disk::rename(from, to)).map_err(|error| files::write_failure(to, &error))?;
    Ok(true)
}

impl Membership {
    /// Removes the founding file, so that the cluster is not founded again.
    ///
    /// # Errors
    /// The file cannot be removed.
    pub fn remove_founding(&self) -> Result<(), Failure> {
        FoundingFile::remove(&self.directory)
    }

    /// Records that the cluster has removed this node, and returns the failure to exit with.
    pub fn end(&self) -> Failure {
        // Without the note the next start finds out from the first member that it reaches.
        let _ = files::write_private(&self.directory.join(NOTE), b"");
        over(self.node)
    }
}

#[cfg(test)]
mod tests;

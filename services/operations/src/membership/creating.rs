//! Writes a new membership: a founder's, or that of a node which a cluster has admitted.

use std::time::Duration;

use hubbub_base::{clock::SystemClock, clock::millis, datadir::DataDir, failure::Failure};
use hubbub_cluster::{
    control::{NewMember, Role, member::FOUNDER},
    identity::{Authority, NodeKey},
    join::{Admission, JoinError, JoinRefusal, JoinToken, SealingKey, cluster_id},
};
use hubbub_protocol::{ids::NodeId, ports::Clock as _};
use time::OffsetDateTime;

use super::{
    directory_id::DirectoryId,
    files,
    founding::{FirstToken, FoundingFile},
    layout::{CERTIFICATE, FORM, NODE, NodeFile, PEM_CERTIFICATE, ROOTS, SEALING, directory},
};

/// The founder's election slot and id slot.
const FOUNDER_SLOTS: (u8, u16) = (0, 1);

fn failed(error: impl std::fmt::Display) -> Failure {
    Failure::Failed(error.to_string())
}

/// A cluster about to be founded.
#[derive(Debug)]
pub struct NewCluster {
    pub number: u128,
    /// Its certificate authority.
    pub authority: Authority,
}

impl NewCluster {
    /// Creates the authority of the cluster `number`.
    ///
    /// # Errors
    /// No key can be generated.
    pub fn new(number: u128) -> Result<Self, Failure> {
        Ok(Self {
            number,
            authority: Authority::new(cluster_id(number), OffsetDateTime::now_utc()).map_err(failed)?,
        })
    }

    /// Writes all that the founder's first `serve` needs to `data`, which already holds `key`.
    ///
    /// # Errors
    /// A file cannot be written.
    pub fn write_founder(
        &self,
        data: &DataDir,
        (key, place): (&NodeKey, &DirectoryId),
        about: &NewMember,
        shard_bits: u8,
        token: FirstToken,
    ) -> Result<(), Failure> {
        let request = key.request().map_err(failed)?;
        let certificate =
            self.authority.sign_request(FOUNDER, &request, OffsetDateTime::now_utc()).map_err(failed)?;
        let sealing = SealingKey::random();
        let founding = FoundingFile { ca: sealing.seal_authority(&self.authority), token };
        let membership = NewMembership {
            node: FOUNDER,
            cluster: self.number,
            about: &NewMember { key_sha256: key.sha256(), data_dir: place.data_dir, ..about.clone() },
            election_slot: FOUNDER_SLOTS.0,
            id_slot: FOUNDER_SLOTS.1,
            shard_bits,
            certificate: &certificate,
            roots: &founding.ca.roots,
            sealing: Some(&sealing),
            seeds: &[],
            founding: Some(&founding),
        };
        membership.write(data, place)
    }
}

/// `token` as the cluster keeps it: for `uses` voters, and valid for `ttl` from now.
#[must_use]
pub fn for_voters(token: &JoinToken, uses: u32, ttl: Duration) -> FirstToken {
    let made_ms = u64::try_from(SystemClock.now().0).unwrap_or(0);
    let (id, secret_sha256) = (token.id(), token.secret_sha256());
    FirstToken { id, secret_sha256, role: Role::Voter, uses, made_ms, expires_ms: made_ms + millis(ttl) }
}

/// Writes the membership of a node that was admitted to `data`, which already holds its key.
///
/// # Errors
/// A file cannot be written.
pub fn write_admitted(
    data: &DataDir,
    place: &DirectoryId,
    about: &NewMember,
    Admission { welcome, sealing }: &Admission,
) -> Result<(), Failure> {
    let membership = NewMembership {
        node: welcome.node,
        cluster: welcome.cluster,
        about: &NewMember { role: welcome.role, ..about.clone() },
        election_slot: welcome.election_slot,
        id_slot: welcome.id_slot,
        shard_bits: welcome.shard_bits,
        certificate: &welcome.certificate,
        roots: &welcome.roots,
        sealing: sealing.as_ref(),
        seeds: &welcome.members,
        founding: None,
    };
    membership.write(data, place)
}

/// Converts a join error to a command's failure.
#[must_use]
pub fn join_failure(error: JoinError) -> Failure {
    let sentence = error.to_string();
    match error {
        JoinError::Refused(JoinRefusal::Token) | JoinError::OtherCluster { .. } => Failure::Refused(sentence),
        JoinError::OtherStore { .. } => Failure::Conflict(sentence),
        JoinError::Refused(JoinRefusal::Name(_) | JoinRefusal::Identity(_)) => Failure::Conflict(sentence),
        JoinError::Refused(JoinRefusal::Version { .. }) | JoinError::OtherProtocol { .. } => {
            Failure::Damaged(sentence)
        }
        JoinError::Silent { .. } => Failure::NotRunning(sentence),
        JoinError::NoAddress { .. } => Failure::Usage(sentence),
        _ => Failure::Failed(sentence),
    }
}

/// A membership about to be written.
#[derive(Debug)]
pub struct NewMembership<'a> {
    /// The node's number.
    pub node: NodeId,
    /// The cluster's number.
    pub cluster: u128,
    /// The node's description of itself, and the role it may take.
    pub about: &'a NewMember,
    /// See `Membership::election_slot`.
    pub election_slot: u8,
    /// See `Membership::id_slot`.
    pub id_slot: u16,
    /// See `Membership::shard_bits`.
    pub shard_bits: u8,
    /// Its certificate, DER.
    pub certificate: &'a [u8],
    /// The roots, DER.
    pub roots: &'a [Vec<u8>],
    /// Only for a node that may vote.
    pub sealing: Option<&'a SealingKey>,
    /// The members to contact first.
    pub seeds: &'a [(NodeId, Vec<String>)],
    /// Only for a founder.
    pub founding: Option<&'a FoundingFile>,
}

impl NewMembership<'_> {
    /// Writes the membership to `data`, which already holds the key; `node.json` last.
    ///
    /// # Errors
    /// A file cannot be written.
    pub fn write(&self, data: &DataDir, place: &DirectoryId) -> Result<(), Failure> {
        let directory = directory(data.path());
        let write = |name: &str, bytes: &[u8]| {
            let path = directory.join(name);
            files::write_private(&path, bytes).map_err(|error| files::write_failure(&path, &error))
        };
        write(CERTIFICATE, files::to_pem(PEM_CERTIFICATE, &[self.certificate]).as_bytes())?;
        write(ROOTS, files::to_pem(PEM_CERTIFICATE, self.roots).as_bytes())?;
        if let Some(sealing) = self.sealing {
            write(SEALING, format!("{}\n", files::to_hex(&sealing.to_bytes())).as_bytes())?;
        }
        if let Some(founding) = self.founding {
            founding.write(&directory)?;
        }
        let file = NodeFile {
            form: FORM,
            node: self.node,
            cluster: format!("{:032x}", self.cluster),
            name: self.about.name.clone(),
            zone: self.about.zone.clone(),
            region: self.about.region.clone(),
            capacity: self.about.capacity,
            role: self.about.role,
            addresses: self.about.addresses.clone(),
            election_slot: self.election_slot,
            id_slot: self.id_slot,
            shard_bits: self.shard_bits,
            data_dir: format!("{:032x}", place.data_dir),
            inode: place.inode,
            seeds: self.seeds.to_vec(),
        };
        let text = serde_json::to_string_pretty(&file).map_err(|error| Failure::Failed(error.to_string()))?;
        write(NODE, format!("{text}\n").as_bytes())
    }
}

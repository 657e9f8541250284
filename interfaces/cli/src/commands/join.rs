//! `hubbub init` and `hubbub join`: found a cluster with this node, or make this node a member of one.
//!
//! Both write to the data directory of a stopped node; `hubbub serve` then runs it as a member.

mod appearance;
mod next;

use std::{str::FromStr, time::Duration};

use clap::Args;
use hubbub_base::{
    clock::SystemClock,
    config::{NodeConfig, peer_address::host_port},
    datadir::DataDir,
    failure::Failure,
    output,
    store::location,
};
use hubbub_cluster::{
    control::{NewMember, Role, member::FOUNDER},
    identity::{Authority, ClusterId},
    join::{Admission, Applicant, JoinError, JoinRefusal, JoinToken, SealingKey, Welcome, cluster_id, join},
};
use hubbub_operations::{
    membership,
    membership::{DirectoryId, FirstToken, FoundingFile, Membership, NewMembership},
    store_cluster,
};
use hubbub_protocol::ports::Clock as _;
use hubbub_storage::{LogStore as _, PostgresUrl};
use serde_json::json;
use time::OffsetDateTime;

pub use self::{appearance::Appearance, next::NodePaths};
use self::{
    appearance::{address_conflict, apart_from},
    next::{NewCluster, is_free},
};

/// Lifetime of the first token: the first nodes are set up on the same day as the cluster.
const FIRST_TOKEN_TTL: Duration = Duration::from_hours(24);
/// How many nodes the first token admits: enough for the maximum of seven voters.
const FIRST_TOKEN_USES: u32 = 6;
/// How many numbered names are tried for a node.
const NAMES_TRIED: u32 = 20;
/// The founder's election slot and id slot.
const FOUNDER_SLOTS: (u8, u16) = (0, 1);

/// Options of `init`.
#[derive(Debug, Args)]
pub struct Init {
    /// How the node appears.
    #[command(flatten)]
    pub appearance: Appearance,
    /// The cluster that the database belongs to, if all its nodes are permanently lost and the new cluster replaces it.
    #[arg(long, value_name = "CLUSTER")]
    pub instead_of: Option<ClusterId>,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `join`.
#[derive(Debug, Args)]
pub struct Join {
    /// A join token, as printed by `hubbub init` or `hubbub token create`.
    #[arg(long, env = "HUBBUB_JOIN_TOKEN", hide_env_values = true)]
    pub token: String,
    /// The address of an existing member, as HOST:PORT; may be repeated.
    #[arg(long, value_name = "HOST:PORT", required = true)]
    pub seed: Vec<String>,
    /// How the node appears.
    #[command(flatten)]
    pub appearance: Appearance,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl Init {
    /// Founds a cluster, creating everything that its first `serve` needs.
    ///
    /// # Errors
    /// A sentence with the remedy; no cluster is founded in that case.
    pub async fn run(self, paths: NodePaths<'_>, config: &NodeConfig) -> Result<(), Failure> {
        let data_dir = paths.data_dir;
        membership::needs_database(data_dir, &config.store, "create a cluster")?;
        // A refused command leaves no new data directory behind.
        if DataDir::has_data(data_dir) {
            membership::ensure_not_member(&DataDir::lock(data_dir)?)?;
        }
        location::check(data_dir, &config.store).await?;
        // All options are checked before anything is created.
        let others: Vec<String> =
            PostgresUrl::from_str(&config.store.url).iter().filter_map(PostgresUrl::address).collect();
        let about = self.appearance.clone().of(&config.cluster, Role::Voter, &others).await?;
        store_cluster::ensure_unused(&config.store, self.instead_of.as_ref()).await?;
        let data = DataDir::lock(data_dir)?;
        let store = store_cluster::open_database(&config.store).await?;
        let (key, place) = membership::begin(&data)?;
        let about = NewMember { key_sha256: key.sha256(), data_dir: place.data_dir, ..about };
        let number = store_cluster::number(place.data_dir);
        let taken = store_cluster::claim(&store, &config.store.url, number, self.instead_of.as_ref()).await;
        store.close().await;
        taken?;
        let failed = |error: &dyn std::fmt::Display| Failure::Failed(error.to_string());
        let now = OffsetDateTime::now_utc();
        let authority = Authority::new(cluster_id(number), now).map_err(|error| failed(&error))?;
        let request = key.request().map_err(|error| failed(&error))?;
        let certificate = authority.sign_request(FOUNDER, &request, now).map_err(|error| failed(&error))?;
        let (sealing, token) = (SealingKey::random(), JoinToken::new(authority.pin()));
        let founding = FoundingFile { ca: sealing.seal_authority(&authority), token: first_token(&token) };
        NewMembership {
            node: FOUNDER,
            cluster: number,
            about: &about,
            election_slot: FOUNDER_SLOTS.0,
            id_slot: FOUNDER_SLOTS.1,
            shard_bits: config.store.shard_bits,
            certificate: &certificate,
            roots: &founding.ca.roots,
            sealing: Some(&sealing),
            seeds: &[],
            founding: Some(&founding),
        }
        .write(&data, &place)?;
        let cluster = cluster_id(number).to_string();
        if self.json {
            return output::json(&json!({
                "cluster": cluster, "node": FOUNDER, "name": about.name, "addresses": about.addresses,
                "token": token.to_string(),
            }));
        }
        let address = about.addresses.first().map_or("", String::as_str);
        output::to_stderr(&format!(
            "created cluster {cluster}; this is node {FOUNDER}, `{}`, reachable at {address}.",
            about.name
        ));
        if let Some(warning) = address_conflict(&config.cluster, address, &[]) {
            output::to_stderr(&format!("warning: {warning}"));
        }
        let token = token.to_string();
        if config.files.url.is_empty() {
            output::to_stderr(
                "note: `files.url` is not set, so other nodes cannot serve uploaded files: move them to a bucket or a \
                 shared folder, and set it on all nodes (docs/files.md)",
            );
        }
        output::to_stderr(&NewCluster { paths, config, address, token: &token }.next(is_free));
        output::to_stderr(&format!(
            "This token lets {FIRST_TOKEN_USES} nodes join as voters. It is valid for one day and is shown only \
             once:"
        ));
        output::line(&token);
        Ok(())
    }
}

fn first_token(token: &JoinToken) -> FirstToken {
    let made_ms = u64::try_from(SystemClock.now().0).unwrap_or(0);
    let ttl_ms = u64::try_from(FIRST_TOKEN_TTL.as_millis()).unwrap_or(0);
    FirstToken {
        id: token.id(),
        secret_sha256: token.secret_sha256(),
        role: Role::Voter,
        uses: FIRST_TOKEN_USES,
        made_ms,
        expires_ms: made_ms + ttl_ms,
    }
}

impl Join {
    /// Makes this node a member.
    ///
    /// # Errors
    /// A sentence with the remedy; a retry is safe.
    pub async fn run(mut self, paths: NodePaths<'_>, config: &NodeConfig) -> Result<(), Failure> {
        let data_dir = paths.data_dir;
        membership::needs_database(data_dir, &config.store, "join a cluster")?;
        let token: JoinToken = self.token.parse().map_err(|error| Failure::Usage(format!("--token: {error}")))?;
        for seed in &mut self.seed {
            *seed = host_port(seed).map_err(|why| Failure::Usage(format!("--seed: {why}")))?;
        }
        let data = DataDir::lock(data_dir)?;
        if let Some(member) = Membership::load(&data)?
            && member.expired_at(OffsetDateTime::now_utc()).is_some()
        {
            return self.rejoin(&data, member, &token, config).await;
        }
        membership::ensure_not_member(&data)?;
        let about = self.appearance.clone().of(&config.cluster, Role::Worker, &self.seed).await?;
        let cluster = cluster_of_database(&data, config).await?;
        let (key, place) = membership::begin(&data)?;
        let about = NewMember { data_dir: place.data_dir, ..about };
        let mut applicant = Applicant { key, about, cluster };
        let admitted = self.request_admission(&token, &mut applicant, config).await?;
        if !self.appearance.is_placed(&config.cluster) {
            let Welcome { node, members, .. } = &admitted.welcome;
            let others = members.iter().filter(|(other, _)| other != node).flat_map(|(_, addresses)| addresses);
            let others: Vec<&str> = others.map(String::as_str).collect();
            for address in &mut applicant.about.addresses {
                *address = apart_from(&others, address);
            }
        }
        self.write_membership(&data, &place, &applicant.about, &admitted)?;
        if !self.json {
            let address = applicant.about.addresses.first().map_or("", String::as_str);
            if let Some(warning) = address_conflict(&config.cluster, address, &self.seed) {
                output::to_stderr(&format!("warning: {warning}"));
            }
            let serve = paths.serve(config, address, is_free);
            output::to_stderr(&format!("Other nodes reach it at {address}. Start it:\n\n  {serve}\n"));
        }
        Ok(())
    }

    /// Joins the cluster. The node's name defaults to the host name, with a number added if that is taken.
    async fn request_admission(
        &self,
        token: &JoinToken,
        applicant: &mut Applicant,
        config: &NodeConfig,
    ) -> Result<Admission, Failure> {
        let (machine, mut number) = (applicant.about.name.clone(), 1);
        loop {
            match join(token, &self.seed, applicant).await {
                Err(JoinError::Refused(JoinRefusal::Name(_)))
                    if !self.appearance.is_named(&config.cluster) && number < NAMES_TRIED =>
                {
                    number += 1;
                    applicant.about.name = format!("{machine}-{number}");
                }
                admitted => return admitted.map_err(failure),
            }
        }
    }

    /// Requests a certificate to replace an expired one. The cluster identifies the node by its key, so the node
    /// keeps its number and everything else.
    async fn rejoin(
        &self,
        data: &DataDir,
        member: Membership,
        token: &JoinToken,
        config: &NodeConfig,
    ) -> Result<(), Failure> {
        let cluster = cluster_of_database(data, config).await?;
        let applicant = Applicant { key: member.key()?, about: member.about(), cluster };
        let admitted = join(token, &self.seed, &applicant).await.map_err(failure)?;
        let welcome = &admitted.welcome;
        if welcome.node != member.node {
            // It was removed while offline, and joins as a new member.
            member.forget_log()?;
            let (_, place) = membership::rejoin(data)?;
            return self.write_membership(data, &place, &applicant.about, &admitted);
        }
        member.write_renewed(&welcome.certificate, &welcome.roots)?;
        if self.json {
            return output::json(&json!({
                "cluster": member.cluster_id.to_string(), "node": member.node, "name": member.name, "renewed": true,
            }));
        }
        output::line(&format!(
            "renewed the certificate of node {}, `{}`: start it with `hubbub serve`",
            member.node, member.name
        ));
        Ok(())
    }

    fn write_membership(
        &self,
        data: &DataDir,
        place: &DirectoryId,
        about: &NewMember,
        admitted: &Admission,
    ) -> Result<(), Failure> {
        let welcome = &admitted.welcome;
        let about = NewMember { role: welcome.role, ..about.clone() };
        NewMembership {
            node: welcome.node,
            cluster: welcome.cluster,
            about: &about,
            election_slot: welcome.election_slot,
            id_slot: welcome.id_slot,
            shard_bits: welcome.shard_bits,
            certificate: &welcome.certificate,
            roots: &welcome.roots,
            sealing: admitted.sealing.as_ref(),
            seeds: &welcome.members,
            founding: None,
        }
        .write(data, place)?;
        let (cluster, node) = (cluster_id(welcome.cluster).to_string(), welcome.node);
        if self.json {
            return output::json(&json!({
                "cluster": cluster, "node": node, "name": about.name, "addresses": about.addresses,
                "role": format!("{:?}", about.role).to_lowercase(),
            }));
        }
        output::line(&format!("joined cluster {cluster} as node {node}, `{}`", about.name));
        Ok(())
    }
}

/// The cluster that this node's database belongs to.
async fn cluster_of_database(data: &DataDir, config: &NodeConfig) -> Result<ClusterId, Failure> {
    location::check(data.path(), &config.store).await?;
    let store = store_cluster::open_database(&config.store).await?;
    let cluster = store_cluster::to_join(&store, &config.store.url).await;
    store.close().await;
    cluster
}

fn failure(error: JoinError) -> Failure {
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

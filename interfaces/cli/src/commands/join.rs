//! `hubbub init` and `hubbub join`: found a cluster with this node, or make this node a member of one.
//!
//! Both write to the data directory of a stopped node; `hubbub serve` then runs it as a member.

mod appearance;
mod next;

use std::time::Duration;

use clap::Args;
use hubbub_base::{
    config::{NodeConfig, peer_address::host_port},
    datadir::DataDir,
    failure::Failure,
    output,
    store::location,
};
use hubbub_cluster::{
    control::{NewMember, Role, member::FOUNDER},
    identity::ClusterId,
    join::{Admission, Applicant, JoinError, JoinRefusal, JoinToken, Welcome, cluster_id, join},
};
use hubbub_operations::{
    membership::{
        self, DirectoryId, Membership,
        appearance::apart_from,
        creating::{self, join_failure},
    },
    store_cluster,
};
use serde_json::json;
use time::OffsetDateTime;

pub use self::{appearance::Appearance, next::NodePaths};
use self::{
    appearance::address_conflict,
    next::{NewCluster, is_free},
};

/// Lifetime of the first token: the first nodes are set up on the same day as the cluster.
const FIRST_TOKEN_TTL: Duration = Duration::from_hours(24);
/// How many nodes the first token admits: enough for the maximum of seven voters.
const FIRST_TOKEN_USES: u32 = 6;
/// How many numbered names are tried for a node.
const NAMES_TRIED: u32 = 20;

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
        let others = location::database_url(&config.store)?.addresses();
        let about = self.appearance.clone().of(&config.cluster, Role::Voter, &others).await?;
        store_cluster::ensure_unused(&config.store, self.instead_of.as_ref()).await?;
        let data = DataDir::lock(data_dir)?;
        let store = store_cluster::open_database(&config.store).await?;
        let (key, place) = membership::begin(&data)?;
        let number = store_cluster::number(place.data_dir);
        let taken = store_cluster::claim(&*store, &config.store.url, number, self.instead_of.as_ref()).await;
        store.close().await;
        taken?;
        let founded = creating::NewCluster::new(number)?;
        let token = JoinToken::new(founded.authority.pin());
        let first_token = creating::for_voters(&token, FIRST_TOKEN_USES, FIRST_TOKEN_TTL);
        founded.write_founder(&data, (&key, &place), &about, config.store.shard_bits, first_token)?;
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
                admitted => return admitted.map_err(join_failure),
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
        let admitted = join(token, &self.seed, &applicant).await.map_err(join_failure)?;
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
        creating::write_admitted(data, place, about, admitted)?;
        let (cluster, node) = (cluster_id(welcome.cluster).to_string(), welcome.node);
        if self.json {
            return output::json(&json!({
                "cluster": cluster, "node": node, "name": about.name, "addresses": about.addresses,
                "role": format!("{:?}", welcome.role).to_lowercase(),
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
    let cluster = store_cluster::to_join(&*store, &config.store.url).await;
    store.close().await;
    cluster
}

//! The parts of a node that work on its data: store, cluster membership, actors.
//!
//! [`Node::start`] starts them in this order, and [`Node::close`] closes them in the reverse.

mod sign_out;

use std::{path::Path, sync::Arc, time::Duration};

use futures_util::future::BoxFuture;
use hubbub_actors::{Hub, HubConfig, Ports};
use hubbub_app::{
    avatars::AvatarFiles,
    drill_state::DrillState,
    import_upload::UploadedExport,
    meters::Routes,
    state::{App, AppState, DoctorSettings, PERSONAL_DATA_MAX, Settings},
};
use hubbub_backup::status::Backups;
use hubbub_base::{
    clock::{MachineClock, SystemClock, millis},
    config::{NodeConfig, StoreConfig},
    datadir::DataDir,
    failure::Failure,
    limits::Limits,
    logs::Levels,
    outgoing::OutgoingClient,
    store,
};
use hubbub_cluster::SingleNode;
use hubbub_communities::{Communities, Notifications, Personal};
use hubbub_files::decoder::Decoder;
use hubbub_identity::{
    auth::{Auth, AuthConfig, resume_token::ResumeTokens},
    mail::Mailer,
    oidc::Oidc,
    security_log::HEAD_FILE,
};
use hubbub_integrations::{push::WebPush, webhooks::Webhooks};
use hubbub_media::{files::Files, link_previews::LinkPreviews};
use hubbub_operations::{
    cache,
    continuity::Continuity,
    member::Member,
    membership::{self, Membership},
    startup::Startup,
    store_cluster,
};
use hubbub_protocol::{
    ids::TsidGenerator,
    peer::{NoPeers, PeerBus},
    ports::{Clock, Placement},
    shard::ShardBits,
};
use hubbub_search_service::{SearchInbox, SearchService};
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

use self::sign_out::HubSignOut;

/// The node part of the ids that a single node generates.
const ONLY_SLOT: u16 = 1;

/// A node whose parts have started, whether or not it listens.
#[derive(Debug)]
pub struct Node {
    /// The parts, as request handlers see them.
    pub app: App,
    pub(crate) continuity: Arc<Continuity>,
    data: DataDir,
}

/// How a node reaches others, which shards it orders, and the node part of its ids.
struct ClusterPorts {
    placement: Arc<dyn Placement>,
    bus: Arc<dyn PeerBus>,
    id_slot: u16,
}

impl ClusterPorts {
    fn of_member(member: &Member) -> Self {
        let id_slot = member.cluster.id_slot().unwrap_or(member.membership.id_slot);
        Self { placement: member.cluster.clone(), bus: member.transport.clone(), id_slot }
    }

    fn of_single_node(config: &StoreConfig) -> Self {
        let single = SingleNode::new(ShardBits::new(config.shard_bits));
        let bus = Arc::new(NoPeers(single.this_node()));
        Self { placement: Arc::new(single), bus, id_slot: ONLY_SLOT }
    }
}

impl Node {
    /// Starts the parts of the node whose data is in `data`; `levels` are the process's log levels. On a cluster
    /// member, returns once the cluster has recorded this start.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub fn start(startup: &Startup, data: DataDir, levels: Arc<Levels>) -> BoxFuture<'_, Result<Self, Failure>> {
        Box::pin(async move {
            let config = &startup.config;
            let clock: Arc<dyn Clock> = Arc::new(SystemClock);

            let membership = Membership::load(&data)?;
            if membership.is_some() {
                membership::needs_database(data.path(), &config.store, "be a member of a cluster")?;
            }
            let store = store::open(&data, &config.store).await?;
            store_cluster::check(&*store, &config.store.url, membership.as_ref()).await?;
            let is_alone = membership.as_ref().is_none_or(|membership| membership.founding.is_some());
            let continuity = Arc::new(Continuity::begin(store.clone(), data.path(), is_alone).await?);

            let member = match membership {
                Some(membership) => Some(join_cluster(startup, membership, &data).await?),
                None => None,
            };
            let ClusterPorts { placement, bus, id_slot } = member.as_ref().map_or_else(
                || ClusterPorts::of_single_node(&config.store),
                |member| ClusterPorts::of_member(member),
            );

            let ids = Arc::new(TsidGenerator::new(id_slot));
            let sign_out = Arc::new(HubSignOut::default());
            let auth = Auth::open(
                store.clone(),
                clock.clone(),
                ids.clone(),
                auth_config(config, data.path()),
                sign_out.clone(),
            )
            .await?;
            let tokens = Arc::new(ResumeTokens::load(&*store).await?);
            let cache =
                cache::open(&config.redis.url, member.as_ref().map(|member| &member.membership), &*store).await?;
            let ports = Ports {
                clock: clock.clone(),
                placement: placement.clone(),
                bus: bus.clone(),
                tokens,
                ids: ids.clone(),
                cache: cache.clone(),
            };
            let hub = Hub::start(store.clone(), ports, hub_config(config)).await?;
            sign_out.connect(&hub, &auth);
            let (communities, notifications) = (Communities::new(hub.handles()), Notifications::new(hub.handles()));
            let search = SearchService::new(
                &hub,
                &communities,
                placement.clone(),
                bus,
                config.edge.rate_limits,
                &config.search,
            );

            let decoder = Decoder::of_this_program(usize::from(config.files.decoders));
            let files = Files::open(
                hub.clone(),
                communities.clone(),
                placement.clone(),
                data.path(),
                config.files.clone(),
                config.store.space_min.0,
                decoder,
            )?;
            let outgoing = || OutgoingClient::new(config.outgoing.allowed_networks.clone());
            let mail = Mailer::new(
                &config.for_mail(),
                auth.clone(),
                hub.clone(),
                communities.clone(),
                notifications.clone(),
            )?;
            let app = App::new(AppState {
                oidc: Oidc::new(
                    &config.for_oidc(),
                    auth.clone(),
                    hub.clone(),
                    communities.clone(),
                    mail.clone(),
                    Arc::new(AvatarFiles(files.clone())),
                )?,
                mail,
                link_previews: LinkPreviews::new(
                    hub.clone(),
                    files.clone(),
                    &config.outgoing,
                    config.edge.rate_limits,
                ),
                url: config.listen.public_url(),
                webhooks: Webhooks::new(hub.clone(), communities.integrations(), placement.clone(), outgoing()),
                uploaded_export: UploadedExport::new(data.path(), config.store.space_min.0),
                personal_data: Arc::new(Semaphore::new(PERSONAL_DATA_MAX)),
                files,
                store,
                clock,
                ids,
                limits: Limits::shared(config.edge.rate_limits, cache, placement.clone()),
                placement,
                auth,
                levels,
                routes: Routes::of(hubbub_api::operations(), hub.meters().clone()),
                settings: Settings::of(config),
                drills: DrillState::of(config),
                doctor_settings: DoctorSettings::of(data.path(), config),
                started: SystemClock.now(),
                backups: Backups::of(config, data.path(), SystemClock.now()),
                importing: Arc::default(),
                rollback: continuity.rollback.clone(),
                region: Arc::default(),
                proxies: startup.proxies.clone(),
                member: member.map(Into::into).unwrap_or_default(),
                search,
                push: WebPush::new(hub.clone(), notifications.clone(), outgoing()),
                personal: Personal::new(hub.handles()),
                communities,
                notifications,
                hub,
            });
            Ok(Self { app, continuity, data })
        })
    }

    /// Starts accepting shards and messages from the cluster, if the node is in one.
    pub fn serve_cluster(&self, stopping: &CancellationToken) {
        if let Some(member) = self.app.member.get() {
            let inbox = SearchInbox::before(self.app.hub.inbox(), self.app.search.clone());
            member.serve(&self.app.hub, inbox, stopping.clone());
            tracing::info!("this is node {} of its cluster", self.app.placement.this_node());
        }
    }

    /// Hands the node's shards to others, while it still serves its clients.
    pub async fn leave_cluster(&self) {
        if let Some(member) = self.app.member.get() {
            tracing::info!("stopping: handing over this node's shards");
            member.leave().await;
        }
    }

    /// Closes the parts. Clients are told to reconnect after about `reconnect_after`. `requests` must resolve once
    /// no request is in progress, since requests use the store.
    pub async fn close(self, reconnect_after: Duration, requests: impl Future<Output = ()>) {
        self.app.hub.drain(millis(reconnect_after)).await;
        requests.await;
        if let Some(member) = self.app.member.get() {
            member.close().await;
        }
        self.app.auth.log().flush().await;
        self.app.store.close().await;
        self.continuity.end();
        self.data.release();
    }
}

async fn join_cluster(startup: &Startup, membership: Membership, data: &DataDir) -> Result<Arc<Member>, Failure> {
    // TLS checks certificates by the machine's clock, so they are signed by it too.
    let started = Member::start(membership, &startup.config, Arc::new(MachineClock)).await;
    if let Err(damage @ Failure::Damaged(_)) = &started
        && !startup.config.cluster.secret.0.is_empty()
    {
        tracing::error!("{damage}; with `cluster.secret` the node does that by itself");
        membership::forget(data)?;
        startup.joins_anew.get_or_init(|| ());
    }
    let member = Arc::new(started?);
    startup.set_member(member.clone());
    member.wait_until_known().await?;
    Ok(member)
}

fn auth_config(config: &NodeConfig, data_dir: &Path) -> AuthConfig {
    AuthConfig {
        access_ttl: config.auth.access_ttl,
        refresh_ttl: config.auth.refresh_ttl,
        registration: config.auth.registration,
        cookies_secure: config.auth.cookies_secure
            || config.listen.has_tls()
            || config.listen.url.starts_with("https:"),
        refuse_common_passwords: config.auth.refuse_common_passwords,
        log_kept: config.auth.log_kept,
        log_head_file: Some(data_dir.join(HEAD_FILE)),
        ..AuthConfig::default()
    }
}

fn hub_config(config: &NodeConfig) -> HubConfig {
    HubConfig {
        appenders: store::appenders(&config.store),
        measure: config.metrics.enabled,
        community_quota: Some(config.files.community_quota.0).filter(|quota| *quota > 0),
        ..HubConfig::default()
    }
}

//! The state shared by all of a node's request handlers.

use std::{
    borrow::Borrow,
    fmt,
    ops::Deref,
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
};

use axum::http::{header, request::Parts};
use hubbub_actors::Hub;
use hubbub_backup::status::Backups;
use hubbub_base::{
    config::{
        NodeConfig, urls,
        values::{Connections, Registration},
    },
    limits::Limits,
    logs::Levels,
    net::{Proxies, proxies::OverHttps},
};
use hubbub_communities::{Communities, Notifications, Personal};
use hubbub_identity::{auth::Auth, mail::Mailer, oidc::Oidc};
use hubbub_integrations::{push::WebPush, webhooks::Webhooks};
use hubbub_jobs::Runner;
use hubbub_media::{files::Files, link_previews::LinkPreviews};
use hubbub_operations::{cache, continuity::Rollback, member::Member, regions::RegionWatch};
use hubbub_protocol::{
    ids::TsidGenerator,
    ports::{Clock, Placement},
    time::Timestamp,
};
use hubbub_search_service::SearchService;
use hubbub_storage::{Store, transfer::backup::BackupInfo};
use serde::Serialize;
use tokio::sync::{Mutex, Semaphore};

use crate::{drill_state::DrillState, erasure::Erasure, import_upload::UploadedExport, meters::Routes};

/// The settings that an operator may see: `GET /v1/admin/settings`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Settings {
    /// The product's version.
    pub version: String,
    /// Who may create an account.
    pub registration: Registration,
    /// The lifetime of an access token, in seconds.
    pub access_ttl_s: u64,
    /// Milliseconds between two heartbeats of a client.
    pub heartbeat_ms: u64,
    /// Whether rate limits are on.
    pub rate_limits: bool,
    /// Address and port for clients.
    pub listen: String,
    /// Whether that listener uses TLS.
    pub tls: bool,
    /// The store's location, without credentials: `sqlite` or the like.
    pub store: String,
}

impl Settings {
    /// The settings of a node with this configuration.
    #[must_use]
    pub fn of(config: &NodeConfig) -> Self {
        Self {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            registration: config.auth.registration,
            access_ttl_s: config.auth.access_ttl.as_secs(),
            heartbeat_ms: u64::try_from(config.edge.heartbeat.as_millis()).unwrap_or(u64::MAX),
            rate_limits: config.edge.rate_limits,
            listen: config.listen.public.to_string(),
            tls: config.listen.has_tls(),
            store: urls::display_url(&config.store.url),
        }
    }
}

/// The parts of a node, as its handlers see it.
#[derive(Debug)]
pub struct AppState {
    /// Where accounts, logs and the rest are kept.
    pub store: Arc<dyn Store>,
    /// The clock.
    pub clock: Arc<dyn Clock>,
    /// Generates ids.
    pub ids: Arc<TsidGenerator>,
    /// Which node owns what.
    pub placement: Arc<dyn Placement>,
    /// Who may sign in, and how.
    pub auth: Auth,
    /// Sign-in through other providers. It also verifies all access tokens.
    pub oidc: Oidc,
    /// Mail to members.
    pub mail: Arc<Mailer>,
    /// Previews of links.
    pub link_previews: LinkPreviews,
    /// The address at which people reach the node, if it is configured.
    pub url: Option<String>,
    /// Rate limits.
    pub limits: Limits,
    /// Identifies clients behind proxies.
    pub proxies: Arc<Proxies>,
    /// Which lines are logged.
    pub levels: Arc<Levels>,
    /// Requests by route.
    pub routes: Routes,
    /// How the node runs.
    pub settings: Settings,
    /// When it started.
    pub started: Timestamp,
    /// The additional settings that `doctor` checks.
    pub doctor_settings: DoctorSettings,
    /// What drills need.
    pub drills: DrillState,
    /// Backups of the store.
    pub backups: Arc<Backups>,
    /// Serialises imports. Two at once would both create whatever neither found, and an import whose client has
    /// disconnected may still be running when the next begins.
    pub importing: Arc<Mutex<()>>,
    /// This node's cluster member, once it is participating in a cluster.
    pub member: OnceLock<Arc<Member>>,
    /// The last time that the store went back in time, as of the start.
    pub rollback: Option<Rollback>,
    /// How far the other region is behind, if there is one.
    pub region: Arc<RegionWatch>,
    /// Searches messages.
    pub search: Arc<SearchService>,
    /// Sends notifications to browsers.
    pub push: Arc<WebPush>,
    /// Uploaded files.
    pub files: Arc<Files>,
    /// Webhooks and slash commands.
    pub webhooks: Arc<Webhooks>,
    /// The export that an operator uploads through the browser.
    pub uploaded_export: Arc<UploadedExport>,
    /// Limits the requests that read every log: for all that one user has written, and for what fills the disk.
    pub personal_data: Arc<Semaphore>,
    /// The actors.
    pub hub: Hub,
    /// Communities, with their members, rooms, roles and moderation.
    pub communities: Communities,
    pub notifications: Notifications,
    /// Favourites, drafts, and saved and scheduled messages.
    pub personal: Personal,
}

/// Exports and erasures of personal data that a node runs at once.
pub const PERSONAL_DATA_MAX: usize = 2;

/// A node's parts, shared by its handlers.
///
/// The trait object hides the deep type of [`AppState`], which the compiler would otherwise traverse for each handler.
#[derive(Clone)]
pub struct App(Arc<dyn Borrow<AppState> + Send + Sync>);

impl App {
    #[must_use]
    pub fn new(state: AppState) -> Self {
        Self(Arc::new(state))
    }

    /// Returns a function that gives this state back while it exists, without keeping it alive.
    pub fn downgrade(&self) -> impl Fn() -> Option<Self> + use<> {
        let weak = Arc::downgrade(&self.0);
        move || weak.upgrade().map(Self)
    }
}

impl Deref for App {
    type Target = AppState;

    fn deref(&self) -> &AppState {
        (*self.0).borrow()
    }
}

impl fmt::Debug for App {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("App").finish_non_exhaustive()
    }
}

impl AppState {
    /// The store.
    #[must_use]
    pub fn store(&self) -> &dyn Store {
        &*self.store
    }

    /// Erases accounts.
    #[must_use]
    pub fn erasure(&self) -> Erasure {
        Erasure::new(self.auth.clone(), self.hub.clone(), self.communities.personal_data(), self.files.clone())
    }

    /// A runner with the background work of the services.
    #[must_use]
    pub fn runner(&self) -> Runner {
        let mut runner = Runner::new(self.hub.jobs());
        self.notifications.register_jobs(&mut runner);
        self.personal.register_jobs(&mut runner);
        self.communities.register_jobs(&mut runner);
        self.auth.register_jobs(&mut runner);
        self.erasure().register_jobs(&mut runner);
        self.files.register_jobs(&mut runner);
        self.mail.register_jobs(&mut runner);
        self.push.register_jobs(&mut runner);
        self.webhooks.register_jobs(&mut runner);
        runner
    }

    /// The node's address as configured, or else as a request names it.
    #[must_use]
    pub fn origin(&self, request: &Parts) -> Option<String> {
        self.url.clone().or_else(|| {
            let host = request.uri.authority().map(|authority| authority.as_str());
            let host = host.or_else(|| request.headers.get(header::HOST)?.to_str().ok())?;
            Some(format!("{}://{host}", if self.settings.tls || OverHttps::of(request) { "https" } else { "http" }))
        })
    }

    /// The time now.
    #[must_use]
    pub fn now(&self) -> Timestamp {
        self.clock.now()
    }

    /// What a backup that begins now records about the node, and where it gets the bytes of files.
    #[must_use]
    pub fn backup_info(&self) -> BackupInfo {
        let content = Some(hubbub_backup::content::source(
            self.files.storage(),
            self.backups.settings().files,
            Some(self.hub.store().clone()),
        ));
        BackupInfo { content, ..self.backups.about(self.now()) }
    }

    /// The next raw id.
    #[must_use]
    pub fn next_id(&self) -> u64 {
        self.ids.next(u64::try_from(self.now().0).unwrap_or(0))
    }
}

/// The part of a node's configuration that `doctor` needs.
#[derive(Debug, Clone)]
pub struct DoctorSettings {
    /// The data directory.
    pub data_dir: PathBuf,
    /// `store.space_min`.
    pub space_min_bytes: u64,
    /// `limits.connections`.
    pub connections: Connections,
    /// `redis.url`, without a password; empty for none.
    pub redis: String,
}

impl DoctorSettings {
    /// The settings of the node whose data is in `data_dir`.
    #[must_use]
    pub fn of(data_dir: &Path, config: &NodeConfig) -> Self {
        Self {
            data_dir: data_dir.to_owned(),
            space_min_bytes: config.store.space_min.0,
            connections: config.limits.connections,
            redis: cache::display_url(&config.redis.url),
        }
    }
}

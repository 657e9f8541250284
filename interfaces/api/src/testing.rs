//! An in-memory node for tests, with a manual clock. Requests reach it without a socket.

mod described;
pub mod logged;
mod response;
mod unique_keys;

use std::{
    net::SocketAddr,
    sync::{Arc, OnceLock},
};

use axum::{
    Router,
    body::{Body, to_bytes},
    extract::ConnectInfo,
    http::{Request, StatusCode, header},
};
use hubbub_actors::{
    Hub, HubConfig,
    testing::{ManualClock, ports},
};
use hubbub_app::{
    avatars::AvatarFiles,
    drill_state::DrillState,
    import_upload::UploadedExport,
    meters::Routes,
    state::{App, AppState, DoctorSettings, PERSONAL_DATA_MAX, Settings},
};
use hubbub_backup::status::Backups;
use hubbub_base::{
    config::{
        FileSettings, NodeConfig, SearchSettings,
        networks::Networks,
        setting::Setting as _,
        values::{Connections, Registration},
    },
    limits::Limits,
    logs::Levels,
    outgoing::OutgoingClient,
};
use hubbub_communities::{Communities, Notifications, Personal};
use hubbub_files::decoder::Decoder;
use hubbub_identity::{
    auth::{Auth, AuthConfig, SignOut},
    mail::Mailer,
    oidc::Oidc,
};
use hubbub_integrations::{push::WebPush, webhooks::Webhooks};
use hubbub_media::{files::Files, link_previews::LinkPreviews};
use hubbub_operations::testing::cluster_status;
use hubbub_protocol::{
    ids::{DeviceId, NodeId},
    peer::{BoxFuture, NoPeers},
    ports::Clock,
};
use hubbub_search_service::SearchService;
use hubbub_storage::mem::MemStore;
use parking_lot::Mutex;
use serde_json::Value;
use tempfile::TempDir;
use tokio::sync::Semaphore;
use tower::ServiceExt;

pub use self::response::TestResponse;

use crate::admin::nodes::ClusterView;

/// A password that is long enough.
pub const PASSWORD: &str = "correct horse battery";

/// Records the devices whose sockets were to be closed.
#[derive(Debug, Default)]
pub struct SignedOut(Mutex<Vec<DeviceId>>);

impl SignOut for SignedOut {
    fn sign_out(&self, sid: DeviceId) {
        self.0.lock().push(sid);
    }
    fn delivered(&self) -> BoxFuture<()> {
        Box::pin(std::future::ready(()))
    }
}

impl SignedOut {
    /// Whether the sockets of `sid` were to be closed.
    pub fn has(&self, sid: &str) -> bool {
        self.0.lock().iter().any(|known| known.to_string() == sid)
    }
}

/// A node and its surroundings.
#[derive(Debug)]
pub struct World {
    pub app: App,
    pub store: Arc<MemStore>,
    pub clock: Arc<ManualClock>,
    pub signed_out: Arc<SignedOut>,
    router: Router,
    /// The data directory.
    pub folder: Arc<TempDir>,
    /// The configuration of the next start.
    pub config: NodeConfig,
}

impl World {
    /// A node where anyone may register.
    pub async fn new() -> Self {
        Self::with(Registration::Open, true).await
    }

    /// A node with this mode of registration, and with or without rate limits.
    pub async fn with(registration: Registration, rate_limits: bool) -> Self {
        let config = AuthConfig { registration, ..AuthConfig::default() };
        let clock = ManualClock::default();
        Self::over(
            Arc::new(MemStore::new()),
            Arc::new(clock),
            config,
            rate_limits,
            (temporary(), NodeConfig::default()),
        )
        .await
    }

    /// A node where anyone may register, with these settings for files.
    pub async fn with_files(files: FileSettings) -> Self {
        Self::configured(NodeConfig { files, ..NodeConfig::default() }).await
    }

    /// A node where anyone may register, with this configuration.
    pub async fn configured(node: NodeConfig) -> Self {
        let auth = AuthConfig { registration: Registration::Open, ..AuthConfig::default() };
        Self::over(Arc::default(), Arc::default(), auth, false, (temporary(), node)).await
    }

    /// The same node after a restart.
    pub async fn restarted(&self) -> Self {
        let (store, clock) = (Arc::clone(&self.store), Arc::clone(&self.clock));
        Self::over(store, clock, self.app.auth.config().clone(), true, (self.folder.clone(), self.config.clone()))
            .await
    }

    async fn over(
        store: Arc<MemStore>,
        clock: Arc<ManualClock>,
        config: AuthConfig,
        rate_limits: bool,
        (folder, node): (Arc<TempDir>, NodeConfig),
    ) -> Self {
        logged::begin();
        let ports = ports(clock.clone());
        let (ids, placement) = (ports.ids.clone(), ports.placement.clone());
        let signed_out = Arc::new(SignedOut::default());
        let settings = Settings {
            version: "0.0.0".to_owned(),
            registration: config.registration,
            access_ttl_s: config.access_ttl.as_secs(),
            heartbeat_ms: 30_000,
            rate_limits,
            tls: false,
            listen: "192.0.2.1:8080".to_owned(),
            store: "memory".to_owned(),
        };
        let auth = Auth::open(store.clone(), clock.clone(), ids.clone(), config, signed_out.clone());
        let community_quota = Some(node.files.community_quota.0);
        let hub = Hub::start(store.clone(), ports, HubConfig { community_quota, ..HubConfig::default() });
        let hub = hub.await.expect("actors start over a store in memory");
        let (communities, notifications) = (Communities::new(hub.handles()), Notifications::new(hub.handles()));
        let search = SearchService::new(
            &hub,
            &communities,
            placement.clone(),
            Arc::new(NoPeers(NodeId(1))),
            rate_limits,
            &SearchSettings::default(),
        );
        // Tests run their own push services and receivers of webhooks.
        let loopback = Networks::read(&"127.0.0.1".into()).expect("an address");
        let push = WebPush::new(hub.clone(), notifications.clone(), OutgoingClient::new(loopback.clone()));
        let files = Files::open(
            hub.clone(),
            communities.clone(),
            placement.clone(),
            folder.path(),
            node.files.clone(),
            node.store.space_min.0,
            Decoder::on_threads(),
        );
        let (auth, files) =
            (auth.await.expect("a store in memory opens"), files.expect("the settings can be used"));
        let mail =
            Mailer::new(&node.for_mail(), auth.clone(), hub.clone(), communities.clone(), notifications.clone())
                .expect("the settings are complete");
        let app = App::new(AppState {
            oidc: Oidc::new(
                &node.for_oidc(),
                auth.clone(),
                hub.clone(),
                communities.clone(),
                mail.clone(),
                Arc::new(AvatarFiles(files.clone())),
            )
            .expect("the providers are complete"),
            mail,
            link_previews: LinkPreviews::new(hub.clone(), files.clone(), &node.outgoing, node.edge.rate_limits),
            url: node.listen.public_url(),
            webhooks: Webhooks::new(
                hub.clone(),
                communities.integrations(),
                placement.clone(),
                OutgoingClient::new(loopback),
            ),
            uploaded_export: UploadedExport::new(folder.path(), 0),
            personal_data: Arc::new(Semaphore::new(PERSONAL_DATA_MAX)),
            push,
            files,
            auth,
            store: store.clone(),
            clock: clock.clone(),
            ids,
            placement,
            levels: Levels::none(),
            routes: Routes::of(crate::operations(), hub.meters().clone()),
            personal: Personal::new(hub.handles()),
            communities,
            notifications,
            hub,
            limits: Limits::new(rate_limits),
            settings,
            drills: DrillState::of(&node),
            doctor_settings: DoctorSettings {
                data_dir: std::env::temp_dir(),
                space_min_bytes: 0,
                connections: Connections::AtMost(1),
                redis: String::new(),
            },
            started: clock.now(),
            backups: Backups::of(&NodeConfig::default(), &std::env::temp_dir(), clock.now()),
            importing: Arc::default(),
            rollback: None,
            region: Arc::default(),
            proxies: Arc::default(),
            member: OnceLock::new(),
            search,
        });
        Self { router: crate::public(&app), app, store, clock, signed_out, folder, config: node }
    }

    /// Begins a request.
    pub fn request(&self, method: &str, path: &str) -> TestRequest<'_> {
        let request = Request::builder().method(method).uri(path);
        let address: SocketAddr = "192.0.2.1:9".parse().expect("an address");
        let request = request.body(Body::empty()).expect("a request");
        TestRequest { world: self, request }.from(address)
    }

    /// Registers a user and returns the sign-in response.
    pub async fn register(&self, name: &str) -> Value {
        let body = serde_json::json!({"name": name, "password": PASSWORD});
        let answer = self.request("POST", "/v1/auth/register").json(&body).await;
        assert_eq!(answer.status, StatusCode::CREATED, "{:?}", answer.body);
        planted(answer.body)
    }

    /// Creates an owner account and returns the sign-in response.
    pub async fn owner(&self, name: &str) -> Value {
        let token = self.app.auth.setup_token().await.expect("the store works");
        let body = serde_json::json!({
            "token": token.expect("there is no owner yet"),
            "name": name,
            "password": PASSWORD,
        });
        let answer = self.request("POST", "/v1/setup").json(&body).await;
        assert_eq!(answer.status, StatusCode::CREATED, "{:?}", answer.body);
        planted(answer.body)
    }
}

/// The cluster of [`cluster_status`], as reported to operators.
pub fn cluster_view() -> ClusterView {
    ClusterView::from_status("lab".to_owned(), &cluster_status(), 1)
}

fn temporary() -> Arc<TempDir> {
    Arc::new(tempfile::tempdir().expect("a temporary folder"))
}

fn planted(signed_in: Value) -> Value {
    logged::plant("password", PASSWORD);
    for (kind, field) in [("access-token", "access_token"), ("refresh-token", "refresh_token")] {
        if let Some(token) = signed_in[field].as_str().filter(|token| !token.is_empty()) {
            logged::plant(kind, token);
        }
    }
    signed_in
}

/// A request builder.
#[derive(Debug)]
pub struct TestRequest<'a> {
    world: &'a World,
    request: Request<Body>,
}

impl TestRequest<'_> {
    fn from(mut self, address: SocketAddr) -> Self {
        self.request.extensions_mut().insert(ConnectInfo(address));
        self
    }

    /// From this address.
    pub fn at(self, address: &str) -> Self {
        let address = SocketAddr::new(address.parse().expect("an address"), 9);
        self.from(address)
    }

    /// With a header.
    pub fn header(mut self, name: &'static str, value: &str) -> Self {
        let value = value.parse().expect("a header");
        self.request.headers_mut().append(name, value);
        self
    }

    /// Authenticates as the user of the sign-in response `signed_in`.
    pub fn by(self, signed_in: &Value) -> Self {
        let token = signed_in["access_token"].as_str().expect("a token");
        self.header("authorization", &format!("Bearer {token}"))
    }

    /// Sends the request with arbitrary bytes as its body, labelled as JSON.
    pub async fn raw(self, body: impl Into<Vec<u8>>) -> TestResponse {
        let mut this = self.header("content-type", "application/json");
        *this.request.body_mut() = Body::from(body.into());
        this.send().await
    }

    /// Sends the request with these bytes as its body.
    pub async fn bytes(mut self, body: &[u8]) -> TestResponse {
        *self.request.body_mut() = Body::from(body.to_vec());
        self.send().await
    }

    /// Sends the request with a JSON body.
    pub async fn json(self, body: &Value) -> TestResponse {
        self.raw(body.to_string()).await
    }

    /// Sends the request as it is.
    pub async fn send(self) -> TestResponse {
        let (method, path) = (self.request.method().clone(), self.request.uri().path().to_owned());
        let response = self.world.router.clone().oneshot(self.request).await;
        let response = match response {
            Ok(response) => response,
            Err(never) => match never {},
        };
        let (head, body) = response.into_parts();
        described::assert_described(&method, &path, &head);
        let bytes = to_bytes(body, usize::MAX).await.expect("a body in memory");
        let is_lines = head.headers.get(header::CONTENT_TYPE).is_some_and(|kind| kind == "application/x-ndjson");
        // Slack's scripts expect a bare `ok` from a webhook.
        let body = if bytes.is_empty()
            || bytes == "ok"
            || is_lines
            || head.headers.contains_key(header::CONTENT_DISPOSITION)
        {
            Value::Null
        } else {
            serde_json::from_slice(&bytes).expect("every answer is JSON")
        };
        if !body.is_null() {
            unique_keys::assert_unique_keys(&path, &bytes);
        }
        TestResponse { status: head.status, headers: head.headers, body, bytes: bytes.into() }
    }
}

//! Where a node listens: for clients, for health and metrics, and for commands on its own machine.

use std::{future::IntoFuture, path::Path, sync::Arc};

use axum::{Router, routing::get};
use hubbub_api::{extract::path, guard::slowdown};
use hubbub_app::state::App;
use hubbub_base::{
    clock::SystemClock,
    config::NodeConfig,
    datadir::socket,
    disk::Disk,
    failure::Failure,
    net,
    net::{ConnectionLimit, Proxies, Tls},
    output,
};
use hubbub_operations::startup::Startup;
use hubbub_pages::web;
use hubbub_protocol::{ports::Clock, time::Timestamp};
use tokio::{net::UnixListener, task::JoinHandle};
use tokio_util::sync::CancellationToken;

use super::{
    announcing::announce,
    starting::{self, StartupRouter},
};
use crate::{
    acme::{Acme, plain_http},
    edge::{handshake, shared::Edge},
    health,
    health::Readiness,
    metrics::{Metrics, Parts},
};

/// The limit on concurrent plain HTTP connections, each of which serves one redirect.
const PLAIN_CONNECTIONS_MAX: u64 = 1_024;

/// The listeners of a node.
pub(super) struct Listeners {
    startup: Arc<Startup>,
    started: Timestamp,
    limit: Arc<ConnectionLimit>,
    tls: Option<Arc<Tls>>,
    acme: Option<Arc<Acme>>,
    readiness: Arc<Readiness>,
    clients: Arc<StartupRouter>,
    operators: Arc<StartupRouter>,
    tasks: Vec<JoinHandle<()>>,
}

impl Listeners {
    /// Listens on all addresses. Until [`Listeners::open`], responses say what the node is waiting for.
    pub(super) fn start(
        data_dir: &Path,
        mut config: NodeConfig,
        stopping: &CancellationToken,
    ) -> Result<Self, Failure> {
        let limit = ConnectionLimit::configured(
            config.limits.connections,
            net::raise_open_files(),
            config.edge.rate_limits,
        );
        let tls = Tls::open(&config.listen, SystemClock.now())?;
        let public = net::listen(config.listen.public)?;
        let admin = net::listen(config.listen.admin)?;
        let socket = socket::listen(data_dir)?;
        // Port 0 has been resolved to a real port by now.
        config.listen.public = public.local_addr().map_err(|error| Failure::Failed(error.to_string()))?;
        if let Ok(address) = admin.local_addr() {
            config.listen.admin = address;
            tracing::info!("health and metrics on http://{address}");
        }

        let startup = Startup::of(data_dir, &config);
        let readiness = Readiness::starting(Disk::of(data_dir, &config.store), startup.clone());
        let (clients, operators) = (StartupRouter::new(&startup), StartupRouter::new(&startup));
        let serve = |proxies, listener, tls, limit, idle_timeout, routes| {
            tokio::spawn(net::serve(proxies, listener, tls, limit, idle_timeout, routes, stopping.clone()))
        };
        let client_routes = clients.clone().routes(health::router(&readiness));
        let operator_routes =
            operators.clone().routes(starting::operator_routes(&startup).merge(health::router(&readiness)));
        let admin_limit = ConnectionLimit::new(net::ADMIN_CONNECTIONS_MAX);
        // A separate instance, so that `doctor`'s findings about proxies cover only clients.
        let before_admin = Proxies::of(&config.edge.trusted_proxies);
        let mut tasks = vec![
            serve(before_admin, admin, None, admin_limit, net::HEAD_TIMEOUT, health::admin_router(&readiness)),
            serve(
                startup.proxies.clone(),
                public,
                tls.clone(),
                limit.clone(),
                config.edge.idle_timeout,
                client_routes,
            ),
            tokio::spawn(serve_socket(socket, operator_routes, stopping.clone())),
        ];
        let acme = Acme::of(&config.listen, &config.acme, tls.as_ref());
        if let Some(address) = config.listen.http_address() {
            let unknown = || {
                Failure::Usage(
                    "`listen.http` needs `listen.domain` or `listen.url`, to send people there: set one".to_owned(),
                )
            };
            let routes = web::with_headers(
                plain_http::router(config.listen.public_url().ok_or_else(unknown)?, acme.clone()),
                false,
            );
            let limit = ConnectionLimit::with(PLAIN_CONNECTIONS_MAX, config.edge.rate_limits);
            tasks.push(serve(
                Proxies::of(&config.edge.trusted_proxies),
                net::listen(address)?,
                None,
                limit,
                net::HEAD_TIMEOUT,
                routes,
            ));
        }
        Ok(Self { startup, started: SystemClock.now(), limit, tls, acme, readiness, clients, operators, tasks })
    }

    /// The node's startup state, including the addresses it listens on.
    pub(super) fn startup(&self) -> Arc<Startup> {
        self.startup.clone()
    }

    /// The ACME client, if enabled.
    pub(super) const fn acme(&self) -> Option<&Arc<Acme>> {
        self.acme.as_ref()
    }

    /// Passes requests to the node from now on, and says where it listens.
    pub(super) async fn open(&self, app: &App, edge: &Arc<Edge>) -> Result<(), Failure> {
        let parts =
            Parts { app: app.clone(), edge: edge.clone(), limit: self.limit.clone(), started: self.started };
        let metrics = Metrics::new(parts).map_err(|error| Failure::Failed(error.to_string()))?;
        if let Some(tls) = self.tls.as_ref().filter(|_| self.acme.is_none()) {
            tokio::spawn(tls.clone().watch(app.clock.clone(), edge.stopping.clone()));
        }
        if let Some(tls) = &self.tls {
            app.drills.tls.get_or_init(|| tls.clone());
        }
        self.operators.open(hubbub_api::over_socket(app).merge(health::router(&self.readiness)));
        self.clients.open(public_routes(app, edge, &self.readiness, hubbub_api::public(app)));
        // Last, so that a node which says that it is ready also serves.
        self.readiness.set_started(app.clone(), metrics);
        tokio::spawn(self.readiness.clone().settle());
        if cfg!(debug_assertions) {
            output::to_stderr("this build is not optimised: for real use, run `cargo run --release -- serve`");
        }
        announce(app, self.startup.config.listen.public, &edge.stopping, output::to_stderr).await
    }

    /// Makes `/readyz` report that the node is stopping, with the reason if the stop was not requested.
    pub(super) fn report_stopping(&self, why: Option<&Failure>) {
        self.readiness.stop(why);
    }

    /// Returns when the last request has been answered, once the node is stopping.
    pub(super) async fn ended(self) {
        for task in self.tasks {
            let _ = task.await;
        }
    }
}

fn public_routes(app: &App, edge: &Arc<Edge>, readiness: &Arc<Readiness>, api: Router) -> Router {
    let routes = Router::new()
        .route("/v1/ws", get(handshake::upgrade))
        .with_state(edge.clone())
        .merge(health::router(readiness))
        .fallback_service(hubbub_pages::around(app, web::around(app, api)));
    path::by_plain_paths(web::with_headers(slowdown::around(app, routes), app.settings.tls))
}

async fn serve_socket(listener: UnixListener, routes: Router, stopping: CancellationToken) {
    let until = stopping.cancelled_owned();
    if let Err(error) = axum::serve(listener, routes).with_graceful_shutdown(until).into_future().await {
        tracing::error!(%error, "the operator's socket failed");
    }
}

//! The processes of one run, on an empty store: Hubbub's nodes, or the Socket.IO peer.

use std::net::SocketAddr;

use anyhow::Result;
use hubbub_tests::postgres;
use tokio::process::Command;

use super::args::Target;
use crate::{
    peer::{
        hubbub::deployment::{Deployment, count_statements},
        installed,
    },
    processes::{Part, Role},
    server::Server,
};

#[derive(Debug)]
pub(crate) enum Servers {
    Hubbub(Box<Deployment>),
    SocketIo { server: Box<Server>, address: SocketAddr, database: postgres::Server },
}

impl Servers {
    pub(crate) async fn start(target: &Target) -> Result<Self> {
        if target.spec.kind.is_ours() {
            return Ok(Self::Hubbub(Box::new(Deployment::start(&target.spec, &target.build.binary).await?)));
        }
        installed::programs(&["node"])?;
        let modules = installed::below_target("socketio/node_modules")?;
        let database = postgres::Server::start();
        count_statements(&database);
        let address = SocketAddr::from(([127, 0, 0, 1], hubbub_tests::free_port()));
        let mut command = Command::new("node");
        command.arg(installed::source("socketio/evening.cjs")?).args([&address.port().to_string(), database.url()]);
        command.env("NODE_PATH", modules).env("NODE_ENV", "production");
        Ok(Self::SocketIo { server: Box::new(Server::start("socketio", command).await?), address, database })
    }

    pub(crate) fn hubbub(&self) -> Option<&Deployment> {
        match self {
            Self::Hubbub(deployment) => Some(deployment),
            Self::SocketIo { .. } => None,
        }
    }

    pub(crate) fn addresses(&self) -> Vec<SocketAddr> {
        match self {
            Self::Hubbub(deployment) => (0..deployment.nodes()).map(|node| deployment.address(node)).collect(),
            Self::SocketIo { address, .. } => vec![*address],
        }
    }

    pub(crate) fn parts(&self) -> Vec<Part> {
        match self {
            Self::Hubbub(deployment) => deployment.parts(),
            Self::SocketIo { server, database, .. } => {
                let database = database.pid().map(|pid| Part { role: Role::Database, pid });
                [Part::node(server.pid())].into_iter().chain(database).collect()
            }
        }
    }

    /// Runs SQL in PostgreSQL and returns what it printed; `None` with an embedded store.
    pub(crate) async fn sql(&self, sql: &str) -> Result<Option<String>> {
        let database = match self {
            Self::Hubbub(deployment) => deployment.database(),
            Self::SocketIo { database, .. } => Some(database),
        };
        let Some(database) = database else { return Ok(None) };
        let (url, sql) = (database.url().to_owned(), sql.to_owned());
        Ok(Some(tokio::task::spawn_blocking(move || postgres::sql(&url, &sql)).await?))
    }

    /// Kills the nodes: how long they take to drain is not part of these measurements.
    pub(crate) async fn stop(&self) -> Result<()> {
        match self {
            Self::Hubbub(deployment) if deployment.nodes() == 1 => deployment.kill(0).await,
            Self::Hubbub(deployment) => deployment.stop().await,
            Self::SocketIo { server, .. } => server.kill().await,
        }
    }
}

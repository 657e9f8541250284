//! Starts the servers that are compared.

use std::{path::PathBuf, sync::Arc};

use anyhow::{Result, ensure};
use clap::Args;

use super::{
    Peer, floor,
    hubbub::{self, default_binary},
    socketio,
    spec::{Kind, Spec},
};

/// Starts the server that `spec` names, empty.
pub(crate) async fn start(spec: &Spec, node: &NodeArgs) -> Result<Arc<dyn Peer>> {
    Ok(match spec.kind {
        Kind::Floor => Arc::new(floor::FloorPeer::start().await?),
        Kind::Hubbub | Kind::HubbubPg | Kind::Hubbub2 | Kind::Hubbub3 | Kind::Hubbub6 => {
            Arc::new(hubbub::HubbubPeer::start(spec, &node.binary()?).await?)
        }
        Kind::SocketIo => Arc::new(socketio::SocketIoPeer::start("socketio", 1).await?),
        Kind::SocketIo2 => Arc::new(socketio::SocketIoPeer::start("socketio2", 2).await?),
    })
}

#[derive(Debug, Args)]
pub(crate) struct NodeArgs {
    /// The node's program [default: `hubbub` beside this program]
    #[arg(long, value_name = "PATH")]
    pub(crate) hubbub: Option<PathBuf>,
}

impl NodeArgs {
    pub(crate) fn binary(&self) -> Result<PathBuf> {
        let path = self.hubbub.clone().map_or_else(default_binary, Ok)?;
        ensure!(path.is_file(), "there is no node at {}: build it, or name it by --hubbub", path.display());
        Ok(path)
    }
}

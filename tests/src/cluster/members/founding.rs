//! Founds a cluster with `init`, `token create` and `join`.

use std::path::Path;

use super::{Launch, Members, READY_TIMEOUT};
use crate::{cluster::lab::Lab, postgres::Server};

impl Members {
    /// Founds a cluster of all nodes in `lab` on `server`, and waits until it can survive losing any of them.
    ///
    /// # Errors
    /// The error output of a failed operator command.
    pub async fn found(lab: Lab, server: Server, program: &Path, folder: &Path) -> anyhow::Result<Self> {
        Self::found_with(lab, server, program, folder, Vec::new()).await
    }

    /// Like [`Members::found`], with extra environment variables for every node.
    ///
    /// # Errors
    /// As [`Members::found`].
    pub async fn found_with(
        lab: Lab,
        server: Server,
        program: &Path,
        folder: &Path,
        environment: Vec<(String, String)>,
    ) -> anyhow::Result<Self> {
        let (nodes, launch) = (lab.nodes(), Launch { program: program.to_owned(), environment });
        let members = Self::new(lab, nodes, Some(server), &launch, folder)?;
        members.init_and_join().await?;
        members.established().await?;
        Ok(members)
    }

    /// Makes all nodes members, and waits until they serve.
    ///
    /// # Errors
    /// As [`Members::found`].
    pub async fn init_and_join(&self) -> anyhow::Result<()> {
        self.run_cli(0, &["init"]).await?;
        self.start(0)?;
        self.wait_until_ready(0, READY_TIMEOUT).await?;
        for node in 1..self.len() {
            self.join(node, 0, "voter").await?;
            self.start(node)?;
        }
        for node in 1..self.len() {
            self.wait_until_ready(node, READY_TIMEOUT).await?;
        }
        Ok(())
    }

    /// Joins a stopped node through `seed`, and returns the token that it has used up.
    ///
    /// # Errors
    /// As [`Members::found`].
    pub async fn join(&self, node: usize, seed: usize, role: &str) -> anyhow::Result<String> {
        let token =
            self.run_cli(seed, &["token", "create", "--role", role, "--uses", "1"]).await?.trim().to_owned();
        self.run_cli(node, &["join", "--seed", &self.peer_address(seed), "--token", &token]).await?;
        Ok(token)
    }

    /// Where other nodes reach a node.
    #[must_use]
    pub fn peer_address(&self, node: usize) -> String {
        format!("{}:{}", self.lab.address(node), self.lab.ports(node).cluster)
    }
}
